//! Chooses between this build's programs and those of an earlier release.

use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_client::{Client, ClientOptions, Secret};
use lectern_tests::Cluster;
use lectern_tests::program::bin_dir;

use crate::BenchResult;
use crate::system::NODES;

/// The programs that a release's folder must have. Today's apps refuse a server with an older data format.
const PROGRAMS: [&str; 3] = ["lectern-server", "lectern-student", "lectern-instructor"];

/// The programs that are measured.
#[derive(Clone, Debug)]
pub struct Release {
    /// The name in reports.
    pub name: &'static str,
    folder: PathBuf,
}

impl Release {
    /// Returns this build, followed by the last release if `old` names the folder with its programs.
    pub fn list(old: Option<&Path>) -> BenchResult<Vec<Self>> {
        let mut releases = vec![Self { name: "this build", folder: bin_dir() }];
        if let Some(folder) = old {
            if let Some(missing) = PROGRAMS.iter().find(|program| !folder.join(program).is_file()) {
                return Err(format!("{} has no {missing}; unpack a release there", folder.display()).into());
            }
            releases.push(Self::in_folder(std::path::absolute(folder)?)?);
        }
        Ok(releases)
    }

    /// Asks the server in `folder` for its version.
    fn in_folder(folder: PathBuf) -> BenchResult<Self> {
        let server = folder.join("lectern-server");
        let output = Command::new(&server).arg("--version").output();
        let printed = String::from_utf8(output.map_err(|error| format!("{}: {error}", server.display()))?.stdout)?;

        let version = printed.split_whitespace().nth(1).unwrap_or_default();
        Ok(Self { name: version.to_owned().leak(), folder })
    }

    /// Creates a cluster of this release's servers, without starting it.
    pub fn cluster(&self, tls: bool) -> Cluster {
        let server = self.folder.join("lectern-server");
        let mut cluster = Cluster::bootstrap_with(NODES, tls, Some(server.clone()));
        cluster.programs = (1..=NODES).map(|node| (node, server.clone())).collect();
        cluster.apps = Some(self.folder.clone());
        cluster
    }
}

/// Returns a client that uses `token` and starts at `endpoint`.
pub fn client(endpoint: &str, token: &Secret) -> BenchResult<Client> {
    Ok(Client::connect(ClientOptions::new([endpoint]).with_token(Some(token.clone())))?)
}
