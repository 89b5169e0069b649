//! Chooses between this build's programs and those of an earlier release.

use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_client::{Client, ClientOptions, Secret};
use lectern_lms::levels;
use lectern_tests::cluster::TIMEOUT;
use lectern_tests::program::bin_dir;
use lectern_tests::{Class, Cluster, Person, wait};

use crate::BenchResult;
use crate::system::NODES;

/// The programs that are measured.
#[derive(Clone, Debug)]
pub struct Release {
    /// The name in reports.
    pub name: &'static str,
    feature_level: u32,
    folder: PathBuf,
}

impl Release {
    /// Returns this build, followed by an earlier release if `old` names the folder with its `programs`.
    pub fn list(old: Option<&Path>, programs: &[&str]) -> BenchResult<Vec<Self>> {
        let mut releases = vec![Self { name: "this build", feature_level: levels::NEWEST, folder: bin_dir() }];
        if let Some(folder) = old {
            if let Some(missing) = programs.iter().find(|program| !folder.join(program).is_file()) {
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
        let feature_level = match version.rsplit_once('.') {
            Some(("0.5", _)) => levels::V0_5,
            Some(("0.6", _)) => levels::V0_6,
            Some(("0.7", _)) => levels::V0_7,
            Some(("0.8", _)) => levels::NEWEST,
            _ => return Err(format!("{} has version `{version}`; use 0.5 to 0.8", server.display()).into()),
        };
        Ok(Self { name: version.to_owned().leak(), feature_level, folder })
    }

    /// Creates a cluster of this release's servers, without starting it.
    pub fn cluster(&self, tls: bool) -> Cluster {
        let server = self.folder.join("lectern-server");
        let mut cluster = Cluster::bootstrap_with(NODES, tls, Some(server.clone()));
        cluster.programs = (1..=NODES).map(|node| (node, server.clone())).collect();
        cluster
    }

    /// Starts the cluster, and waits until it uses all features of this release.
    pub fn start(&self, cluster: Cluster) -> Class {
        let class = Class::with_cluster(cluster);
        let level = self.feature_level;
        wait::until("the feature level", TIMEOUT, || {
            (class.cluster.status()["feature_level"].as_u64()? >= level.into()).then_some(())
        });
        class
    }

    /// Returns `person` with this release's version of `program`.
    pub fn running(&self, person: &Person, program: &str) -> Person {
        person.with_program(self.folder.join(program).display().to_string().leak())
    }
}

/// Returns a client that uses `token` and starts at `endpoint`.
pub fn client(endpoint: &str, token: &Secret) -> BenchResult<Client> {
    Ok(Client::connect(ClientOptions::new([endpoint]).with_token(Some(token.clone())))?)
}
