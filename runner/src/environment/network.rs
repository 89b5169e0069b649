//! Passes the host's proxy, mirror and certificate settings to a sandbox that has network access.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use fancy_regex::Regex;
use lectern_frontend::session::{Error, Result};

use crate::environment::state::StateDir;
use crate::sandbox::{Mount, Sandbox};

/// The environment variables that the runner passes on to a sandbox with network access.
const INHERITED: [&str; 16] = [
    "http_proxy",
    "https_proxy",
    "no_proxy",
    "HTTP_PROXY",
    "HTTPS_PROXY",
    "NO_PROXY",
    "PIP_INDEX_URL",
    "PIP_EXTRA_INDEX_URL",
    "PIP_TRUSTED_HOST",
    "npm_config_registry",
    "NPM_CONFIG_REGISTRY",
    "MAVEN_OPTS",
    "GRADLE_OPTS",
    "GOPROXY",
    "GOSUMDB",
    "GOPRIVATE",
];
/// The variables that name a file of certificate authorities (CAs). Each tool has its own.
const CA_VARIABLES: [&str; 7] = [
    "SSL_CERT_FILE",
    "CURL_CA_BUNDLE",
    "GIT_SSL_CAINFO",
    "PIP_CERT",
    "REQUESTS_CA_BUNDLE",
    "NODE_EXTRA_CA_CERTS",
    "CARGO_HTTP_CAINFO",
];
/// The paths of the CA certificate bundle on Debian, Fedora and SUSE.
const CA_FILES: [&str; 3] =
    ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem"];
/// The path at which the host's CA certificates are mounted in the sandbox.
const CA_FILE_IN_SANDBOX: &str = "/run/lectern/authorities.pem";
/// The paths of Java's trust store on Debian and Fedora.
const JAVA_CA_FILES: [&str; 2] = ["/etc/ssl/certs/java/cacerts", "/etc/pki/java/cacerts"];
/// The path at which the host's Java trust store is mounted in the sandbox.
const JAVA_CA_FILE_IN_SANDBOX: &str = "/run/lectern/cacerts";

/// Matches the credentials in a URL, or a Java property with a password. The groups hold the text around the secret.
static SECRET: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"(://)[^/\s]+(@)|([pP]assword=)\S+").expect("the regex is valid"));

/// Redacts passwords from the output of a run that had the host's network settings, because instructors and students
/// may read that output.
pub fn hide_passwords(output: &str) -> String {
    SECRET.replace_all(output, "${1}${3}***${2}").into_owned()
}

/// Returns the file with the CAs that the host trusts.
pub fn ca_file() -> Option<PathBuf> {
    let chosen = std::env::var_os("SSL_CERT_FILE").map(PathBuf::from);
    chosen.into_iter().chain(CA_FILES.map(PathBuf::from)).find(|path| path.is_file())
}

/// Adds the host's proxy, mirror and certificate settings to a sandbox. Certificate files are first copied to `folder`,
/// since the sandbox's user might not be able to read the originals.
pub fn add_host_settings(sandbox: &mut Sandbox, state: &StateDir, folder: &Path) -> Result<()> {
    let unattended = [("DEBIAN_FRONTEND", "noninteractive"), ("PIP_BREAK_SYSTEM_PACKAGES", "1")];
    sandbox.variables.extend(unattended.map(|(name, value)| (name.into(), value.into())));
    sandbox.variables.extend(INHERITED.iter().filter_map(|name| Some(((*name).to_owned(), std::env::var_os(name)?))));
    if let Some(original) = ca_file() {
        let from = folder.join("authorities.pem");
        state.write(&from, &fs::read(&original).map_err(|error| Error::io(&original, error))?, false)?;
        sandbox.mounts.push(Mount::ReadOnly { from, at: CA_FILE_IN_SANDBOX.into() });
        sandbox.variables.extend(CA_VARIABLES.map(|name| (name.into(), CA_FILE_IN_SANDBOX.into())));
    }
    // Java stores CAs in its own format, and has no environment variable for the CA file.
    if let Some(authorities) = JAVA_CA_FILES.iter().find_map(|path| fs::read(path).ok()) {
        let from = folder.join("cacerts");
        state.write(&from, &authorities, false)?;
        sandbox.mounts.push(Mount::ReadOnly { from, at: JAVA_CA_FILE_IN_SANDBOX.into() });
        let own = std::env::var("JAVA_TOOL_OPTIONS").unwrap_or_default();
        let options = format!("-Djavax.net.ssl.trustStore={JAVA_CA_FILE_IN_SANDBOX} {own}");
        sandbox.variables.push(("JAVA_TOOL_OPTIONS".into(), options.into()));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passwords_in_urls_and_java_properties_are_hidden() {
        let output = "http://ada:secret@proxy:3128/ -Dhttps.proxyPassword=secret https://host/@scope/name";
        assert_eq!(hide_passwords(output), "http://***@proxy:3128/ -Dhttps.proxyPassword=*** https://host/@scope/name");
    }
}
