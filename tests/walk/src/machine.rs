//! A user's computer: a temporary folder, a virtual clock, and a connection to the server.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use lectern_client::{Client, ClientOptions, ClusterTrust, Dirs, Identity, Issuer, Profiles, Secret};
use lectern_frontend::lti::Transport;
use lectern_frontend::session::Session;
use lectern_tui_kit::files;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::KitWork;
use tempfile::TempDir;
use tokio::runtime::{Builder, Runtime};
use tokio::task::LocalSet;
use tonic::transport::Channel;

use crate::bug::Bug;
use crate::server::{self, ADDRESS, Server};

/// How long a call is retried. The usual 30 seconds would only repeat the same failure.
pub(crate) const CALL_DEADLINE: Duration = Duration::from_secs(1);
const SERVER_TICK_MS: u16 = 500;

pub(crate) struct Machine {
    pub server: Server,
    /// The mistake that the app on this machine makes.
    pub bug: Option<Bug>,
    channel: Channel,
    tasks: LocalSet,
    runtime: Runtime,
    disk: TempDir,
}

impl Machine {
    pub fn new(server: &Server) -> Self {
        // A paused clock jumps ahead only when every task waits, so a busy processor changes no result.
        let runtime = Builder::new_current_thread().enable_all().start_paused(true).build().expect("a runtime starts");
        let channel = runtime.block_on(async { server.channel() });
        runtime.spawn(tick(server.clone()));

        let disk = tempfile::tempdir().expect("a temporary folder can be created");
        Self { server: server.clone(), bug: None, channel, tasks: LocalSet::new(), runtime, disk }
    }

    pub fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        self.tasks.block_on(&self.runtime, future)
    }

    /// Returns the folder with the user's own files.
    pub fn work_folder(&self) -> PathBuf {
        self.disk.path().canonicalize().expect("the folder exists").join("work")
    }

    /// Returns a session in which `username` is signed in.
    pub fn session(&self, username: &str) -> Session {
        let identity = Identity {
            profile: lectern_client::DEFAULT_PROFILE.into(),
            profile_is_known: true,
            endpoints: vec![ADDRESS.into()],
            cluster_trust: ClusterTrust::default(),
            explicit_trust: ClusterTrust::default(),
            certificate: None,
            operator: None,
            token: Some(Secret::new(username)),
            issuer: Issuer::Current,
            username: Some(username.into()),
            time_zone: "UTC".into(),
            token_is_explicit: false,
        };
        let options = ClientOptions {
            channel: Some(self.channel.clone().into()),
            call_deadline: CALL_DEADLINE,
            transfer_timeout: CALL_DEADLINE,
            ..identity.options()
        };

        let home = self.disk.path().join(username);
        let profiles = Profiles::new(Dirs { config: home.join("config"), state: home.join("state") });
        let moodle: Arc<dyn Transport> = Arc::new(self.server.moodle());
        Session::new(Client::connect(options).expect("the address is valid"), profiles, identity, false)
            .with_stand_in(moodle)
    }

    /// Stands in for editors, viewers and the clipboard. A file picker can't leave the user's folder.
    pub fn perform(&self, work: KitWork) -> Option<KitAnswer> {
        match work {
            KitWork::Edit { text, .. } => Some(KitAnswer::Edited(Ok(text + "\n# edited\n"))),
            KitWork::EditFile(path, _) => {
                self.save_new_file(&path);
                Some(KitAnswer::Edited(Ok(String::new())))
            }
            KitWork::Run(..) => Some(KitAnswer::Edited(Ok(String::new()))),
            KitWork::Open(_) => Some(KitAnswer::Opened(Ok(()))),
            KitWork::Copy(_) => None,
            KitWork::List(folder) if folder.canonicalize().is_ok_and(|it| it.starts_with(self.work_folder())) => {
                Some(KitAnswer::Listed(files::list(&folder)))
            }
            KitWork::List(_) => Some(KitAnswer::Listed(Err(Failure::local("this folder can't be read")))),
        }
    }

    /// Creates a file that doesn't exist yet, as saving it in an editor would.
    fn save_new_file(&self, path: &Path) {
        let folder = path.parent().and_then(|folder| folder.canonicalize().ok());
        if !path.exists() && folder.is_some_and(|folder| folder.starts_with(self.work_folder())) {
            fs::write(path, "").expect("the folder can be written");
        }
    }

    /// Returns true if `text` is in the name or the content of a file.
    pub fn stores(&self, text: &str) -> bool {
        holds(self.disk.path(), text)
    }
}

fn holds(path: &Path, text: &str) -> bool {
    if path.to_string_lossy().contains(text) {
        return true;
    }
    match fs::read_dir(path) {
        Ok(entries) => entries.flatten().any(|entry| holds(&entry.path(), text)),
        Err(_) => fs::read(path).is_ok_and(|bytes| server::contains(&bytes, text)),
    }
}

/// Keeps the server's clock in step with the machine's.
async fn tick(server: Server) {
    loop {
        tokio::time::sleep(Duration::from_millis(SERVER_TICK_MS.into())).await;
        server.state().pass_time(SERVER_TICK_MS.into());
    }
}
