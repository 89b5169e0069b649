//! A university's OpenID provider for tests. Runs npm's certified `oidc-provider` as a child process on its own port.

use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::cluster::free_port;
use crate::program::ChildGuard;
use crate::{RunResult, wait};

/// The secret of the `confidential` client. The `lectern` client has no secret.
pub const CLIENT_SECRET: &str = "a secret: 100% +1";

/// An OpenID provider that runs until dropped. Its users are zoe (ID 4711), yan (ID 4712) and ines (ID 4713). Only ines
/// is in the group `staff`.
pub struct OpenId {
    port: u16,
    tls: Option<Certificate>,
    process: Option<ChildGuard>,
}

/// The files that a provider needs to serve TLS.
pub struct Certificate {
    /// The provider's certificate, issued for 127.0.0.1.
    pub cert: PathBuf,
    /// The certificate's private key.
    pub key: PathBuf,
    /// The CA certificate that the simulated browser trusts.
    pub ca: PathBuf,
}

impl OpenId {
    /// Starts a provider on a free port, with TLS if a certificate is given.
    pub fn start(tls: Option<Certificate>) -> Self {
        let mut provider = Self { port: free_port(), tls, process: None };
        provider.resume();
        provider
    }

    /// Restarts the provider on the same port, with a new signing key.
    pub fn resume(&mut self) {
        let files = self.tls.iter().flat_map(|tls| [&tls.cert, &tls.key]);
        let mut command = node();
        command.args(["serve", &self.port.to_string()]).args(files).stdout(Stdio::null()).stderr(Stdio::null());
        let child = command.spawn().expect("Node.js is installed (scripts/test installs it)");
        let process = self.process.insert(ChildGuard(child));
        wait::until("the provider to listen", Duration::from_mins(2), || {
            assert!(
                process.0.try_wait().expect("the child process can be waited for").is_none(),
                "the provider exited; run scripts/test to install oidc-provider"
            );
            TcpStream::connect(("127.0.0.1", self.port)).ok()
        });
    }

    /// Kills the provider to simulate a crash.
    pub fn kill(&mut self) {
        self.process = None;
    }

    /// Returns the provider's issuer URL.
    pub fn issuer(&self) -> String {
        format!("{}://127.0.0.1:{}", if self.tls.is_some() { "https" } else { "http" }, self.port)
    }

    /// Simulates a user signing in at `url` in a browser. The special username `decline` cancels the sign-in.
    ///
    /// Returns the URL that the browser is redirected to. There is no such URL in the device code flow, because that
    /// flow has no redirect.
    #[track_caller]
    pub fn browse(&self, username: &str, url: &str, user_code: Option<&str>) -> String {
        let mut command = node();
        command.args(["browse", username, url]).args(user_code);
        command.envs(self.tls.iter().map(|tls| ("NODE_EXTRA_CA_CERTS", &tls.ca)));
        RunResult::of(&mut command).ok().stdout.trim().to_owned()
    }
}

fn node() -> Command {
    let mut command = Command::new("node");
    command.arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("src/open_id.mjs"));
    if std::env::var_os("LECTERN_TEST_NODE_PACKAGES").is_none() {
        let home = PathBuf::from(std::env::var_os("HOME").unwrap_or_default());
        command.env("LECTERN_TEST_NODE_PACKAGES", home.join(".cache/lectern/node"));
    }
    command
}
