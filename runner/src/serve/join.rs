//! `lectern-runner join`: sets up this machine as a cluster's runner.

use std::path::PathBuf;

use lectern_client::setup::{InstallArgs, Installer, JoinTokenText, Plan, Result, WorkerJoin, files};
use lectern_client::{ClusterAddress, Fingerprint, Trust, v1};
use lectern_frontend::session::{Error, output};
use serde_json::json;

use super::Config;
use super::connect::config_text;

/// Joins the cluster, and starts the runner if `install` asks for that. In that case, `check_machine` is called before
/// joining, so that a machine that can't run sandboxes doesn't use up the join token.
pub fn join(
    token: &str,
    install: &InstallArgs,
    as_json: bool,
    check_machine: &dyn Fn() -> lectern_frontend::session::Result<()>,
) -> lectern_frontend::session::Result<()> {
    let token = lectern_client::setup::read_token(token).map_err(|error| Error::usage(error.to_string()))?;
    let config = install.path("/etc/lectern-runner/runner.toml");
    let join = Join { token, config, as_json, check_machine: install.starts_units().then_some(check_machine) };
    // Return errors from the cluster unchanged, so that they keep their reason and exit code.
    lectern_client::setup::install(install, &join).map_err(|error| {
        error.downcast::<Error>().map_or_else(|other| Error::environment(other.to_string()), |own| *own)
    })
}

struct Join<'a> {
    token: JoinTokenText,
    config: PathBuf,
    as_json: bool,
    check_machine: Option<&'a dyn Fn() -> lectern_frontend::session::Result<()>>,
}

impl Join<'_> {
    fn existing_config(&self) -> Result<Option<Config>> {
        Ok(self.config.exists().then(|| Config::load(&self.config)).transpose()?)
    }

    fn token_file(&self) -> Result<PathBuf> {
        Ok(self.existing_config()?.map_or_else(|| self.config.with_file_name("token"), |config| config.token_file))
    }

    async fn redeem(&self) -> Result<()> {
        let join = WorkerJoin::new(&self.token, &self.token_file()?)?;
        if join.is_done() && self.config.exists() {
            return Ok(());
        }
        let (nodes, fingerprint) = (join.nodes().await?, self.token.authority);
        if self.existing_config()?.is_some_and(|config| !config.has_any_node(&nodes) || !trusts(&config, fingerprint)) {
            return Err(
                format!("{} names another cluster or an earlier CA; delete it first", self.config.display()).into()
            );
        }
        join.redeem(v1::WorkerKind::Runner, Vec::new()).await?;
        let nodes = nodes.iter().filter_map(|node| node.parse::<ClusterAddress>().ok());
        let nodes: Vec<_> = nodes.map(|node| ClusterAddress { fingerprint, ..node }.to_string()).collect();
        files::read_or_create(&self.config, || Ok(config_text(&nodes)))?;
        join.finish()
    }
}

/// Returns true if `config` trusts the CA with this fingerprint. It may not, even for the same nodes, because a cluster
/// gets a new CA when it is restored from a backup.
fn trusts(config: &Config, fingerprint: Option<Fingerprint>) -> bool {
    let pinned = config.nodes.iter().find_map(|node| node.parse::<ClusterAddress>().ok()?.fingerprint);
    let from_file = || config.ca.as_ref().and_then(|path| Trust::from_file(path).ok());
    let trust = pinned.map(Trust::Fingerprint).or_else(from_file).unwrap_or_default();
    trust.agrees_with(&fingerprint.map_or(Trust::Loopback, Trust::Fingerprint))
}

impl Installer for Join<'_> {
    fn token(&self) -> Option<&JoinTokenText> {
        Some(&self.token)
    }

    fn plan(&self) -> Result<Plan> {
        Ok(Plan {
            user: None,
            folders: self.config.parent().map(PathBuf::from).into_iter().collect(),
            paths: vec![
                (self.config.clone(), "the configuration"),
                (self.token_file()?, "the token of the runner's account"),
            ],
            units: vec!["lectern-runner.service"],
            restart: true,
            command: format!("lectern-runner serve --config {}", self.config.display()),
        })
    }

    fn write(&self) -> Result<()> {
        self.check_machine.map_or(Ok(()), |check| check())?;
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(self.redeem())
    }

    fn finish(&self, is_started: bool) -> Result<()> {
        let value = json!({"config": self.config.display().to_string(), "started": is_started});
        output::show(self.as_json, value, || "The runner has joined.".into());
        Ok(())
    }
}
