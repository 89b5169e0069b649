//! The demo's background programs besides the nodes: the tutor, the runner, and the rest of a first build.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use serde::Deserialize;

use super::{Account, Demo};
use crate::cluster::Cluster;
use crate::daemon::Daemon;
use crate::error::{Error, Result};
use crate::output::say;
use crate::program::Run as _;
use crate::{files, wait};

/// How long a worker can take to finish its work. A killed runner's tests run again after the next start.
const STOP_GRACE: Duration = Duration::from_secs(5);

/// The file in the runner's folder that says why it can't start.
const PROBLEM_FILE: &str = "off";

fn tutor(cluster: &Cluster) -> Daemon {
    Daemon { program: "lectern-tutor", dir: cluster.dir.join("tutor") }
}

fn runner(cluster: &Cluster) -> Daemon {
    Daemon { program: "lectern-runner", dir: cluster.dir.join("runner") }
}

fn build(cluster: &Cluster) -> Daemon {
    Daemon { program: "--start-tutor", dir: cluster.dir.join("build") }
}

/// Stops the workers. The build goes first, because it starts the others.
pub fn stop_workers(cluster: &Cluster) -> Result {
    [build(cluster), runner(cluster), tutor(cluster)].iter().try_for_each(|worker| worker.stop(STOP_GRACE))
}

/// Stops the runner. The apps wait for its `pid` file or for [`PROBLEM_FILE`], so this removes those of an earlier start.
fn reset_runner(cluster: &Cluster) -> Result<Daemon> {
    let runner = runner(cluster);
    runner.stop(STOP_GRACE)?;
    for name in ["pid", PROBLEM_FILE] {
        let _ = fs::remove_file(runner.dir.join(name));
    }
    Ok(runner)
}

/// Returns the first unmet requirement in the output of `lectern-runner check`, with the advice below it.
fn first_problem(report: &str) -> String {
    let Some((_, rest)) = report.split_once("✗ ") else { return report.to_owned() };
    let (_requirement, rest) = rest.split_once(": ").unwrap_or(("", rest));

    let mut lines = rest.lines();
    let problem = lines.next().unwrap_or_default();
    match lines.find(|line| line.starts_with(' ')) {
        Some(advice) => format!("{problem}\nTo turn it on: {}. Then start the demo again.", advice.trim()),
        None => problem.to_owned(),
    }
}

impl Demo<'_> {
    pub(super) fn has_runner(&self) -> bool {
        runner(self.cluster).is_running()
    }

    /// Returns why the runner couldn't start, and what to do about it.
    pub(super) fn runner_problem(&self) -> Option<String> {
        files::read(&runner(self.cluster).dir.join(PROBLEM_FILE)).ok()
    }

    /// Has `scripts/demo` build the remaining programs in the background, and start the runner and the tutor.
    pub(super) fn finish_build(&self) -> Result {
        let build = build(self.cluster);
        if !build.is_running() {
            reset_runner(self.cluster)?;
            let script = self.cluster.installation.checkout.clone().unwrap_or_default().join("scripts/demo");
            build.start(Command::new(script).args(["--start-tutor", "--dir"]).arg(build.dir.join("..")))?;
            build.lower_priority();
        }
        say(format!(
            "The autograder, the PDF reader, the tutor and the monitor are still being built: see {}.",
            build.log().display()
        ));
        Ok(())
    }

    /// Starts the tutor. Returns a line that names its model, or says how to get one.
    pub fn start_tutor(&self) -> Result<String> {
        #[derive(Deserialize)]
        struct Created {
            token: String,
        }
        let tutor = tutor(self.cluster);
        let _lock = wait::until("another start of the tutor", || Ok(files::lock(&self.cluster.dir, "tutor", "").ok()))?;
        tutor.stop(STOP_GRACE)?;
        let token = tutor.dir.join("token");
        if !token.exists() {
            let account = self.create_account("tutor", "Tutor")?;
            account.activate()?;
            let created: Created = account.command(&["token", "create", "tutor", "--days", "365"])?.json()?;
            files::write(&token, &created.token)?;
        }
        let config = self.tutor_config();
        let mut settings = if config.exists() { read_settings(&config)? } else { first_tutor_settings() };
        // The nodes may get other ports at each start. The rest is the user's to change.
        settings.insert("nodes".into(), self.endpoints.clone().into());
        files::write(&config, &settings.to_string())?;
        let command = || self.cluster.installation.command(tutor.program);
        tutor.start(command()?.args(["run", "--config"]).arg(&config))?;
        let model = command()?.args(["model", "--config"]).arg(&config).run();
        Ok(model.unwrap_or_else(|error| format!("note: the tutor can't run: {error}")))
    }

    pub(super) fn tutor_config(&self) -> PathBuf {
        tutor(self.cluster).dir.join("tutor.toml")
    }

    /// Runs `lectern-tutor setup`, which asks before it downloads a model.
    pub fn set_up_model(&self) -> Result {
        say("");
        self.cluster.installation.command("lectern-tutor")?.args(["setup", "--config"]).arg(self.tutor_config()).show()
    }

    /// Starts a runner if this machine can run students' programs. Otherwise records what is missing.
    pub fn start_runner(&self) -> Result {
        let runner = reset_runner(self.cluster)?;

        let command = || self.cluster.installation.command(runner.program);
        if let Err(error) = command().and_then(|mut command| command.arg("check").run()) {
            let text = if let Error::Program { message, .. } = error { message } else { error.to_string() };
            return files::write(&runner.dir.join(PROBLEM_FILE), &first_problem(&text));
        }

        let config = files::create_dir(&runner.dir)?.join("runner.toml");
        if !runner.dir.join("token").exists() {
            let code = self.create_account("runner", "Runner")?.new_code()?;
            command()?.args(["connect", &self.endpoints[0], "runner", "--config"]).arg(&config).run_with(&code)?;
        }
        runner.start(command()?.args(["serve", "--config"]).arg(config))?;
        // The class submits 38 programs at once. Testing them must not delay the first screen.
        runner.lower_priority();
        Ok(())
    }

    /// Creates a worker's account, unless it exists. `username` is also the name of its right.
    fn create_account(&self, username: &str, name: &str) -> Result<Account<'_>> {
        let admin = self.admin();
        let right = format!("--{username}");
        if admin.command(&["account", "show", username])?.run().is_err() {
            admin.command(&["account", "create", username, "--name", name, &right])?.run()?;
        }
        Ok(Account::new(self, username, username, "lectern-instructor"))
    }
}

fn first_tutor_settings() -> toml::Table {
    toml::toml! {
        token_file = "token"
        listen = "127.0.0.1:0"
        data_dir = "index"

        [ollama]
        require_test = false
    }
}

fn read_settings(path: &Path) -> Result<toml::Table> {
    files::read(path)?.parse().map_err(|error| Error::Failed(format!("{}: {error}", path.display())))
}
