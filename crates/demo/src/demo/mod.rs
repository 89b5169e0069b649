//! The demo: a cluster with the sample course, its class, a tutor and a runner.
//!
//! Everything is done through the apps and the public API. Finished steps leave a file in `accounts/`, so an interrupted
//! start continues where it stopped.

mod account;
mod class;
mod live;
mod office_hours;
pub mod sample;
mod shell;
mod steps;
mod term;
mod workers;

use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;

use serde_json::{Value, json};

pub use self::account::Account;
pub use self::live::{failover, kill_leader, submit};
use self::sample::{COURSE, INSTRUCTOR, STUDENT, Sample, TA};
use self::steps::together;
pub use self::workers::stop_workers;
use crate::cluster::Cluster;
use crate::error::{At as _, Result};
use crate::files;
use crate::load::{Load, STEADY_PACE};
use crate::output::say;
use crate::program::Run as _;

/// How many classmates submit during a failover or the tour.
pub const SUBMITTING_STUDENTS: usize = 6;

/// The demo's accounts and workers on a running cluster.
pub struct Demo<'a> {
    pub cluster: &'a Cluster,
    endpoints: Vec<String>,
}

impl<'a> Demo<'a> {
    pub fn new(cluster: &'a Cluster) -> Result<Self> {
        Ok(Self { cluster, endpoints: cluster.endpoints()? })
    }

    /// Starts the demo. With `finish_build`, the runner and the tutor start later, when they have been built.
    pub fn start(cluster: &'a Cluster, tls: bool, finish_build: bool) -> Result<Self> {
        let programs = ["lectern-server", "lectern-student", "lectern-instructor"];
        for program in programs.into_iter().chain((!finish_build).then_some("lectern-tutor")) {
            cluster.installation.path(program)?;
        }
        cluster.start(3, tls)?;
        let demo = Self::new(cluster)?;
        demo.write_shell_file()?;
        demo.activate_admin()?;
        let sample = Sample::unpack()?;
        if !demo.mark("loaded").exists() {
            say("Loading the sample course …");
        }
        together(&[
            &|| if finish_build { demo.finish_build() } else { demo.start_tutor().map(say) },
            &|| if finish_build { Ok(()) } else { demo.start_runner() },
            &|| demo.load_course(&sample).map(|()| term::play(&demo, &sample)),
        ])?;
        Ok(demo)
    }

    pub fn activate_admin(&self) -> Result {
        self.admin().activate_with(|| files::read(&self.cluster.dir.join("admin-code")))
    }

    /// Loads the sample course, and signs in its instructor, a TA and one student.
    pub fn load_course(&self, sample: &Sample) -> Result {
        if !self.mark("loaded").exists() {
            self.admin().command(&["course", "load", &sample.path("")])?.run()?;
            files::create_dir(&self.mark("term"))?;
            files::create_dir(&self.mark("class"))?;
            files::create_dir(&self.mark("ta"))?;
            files::write(&self.mark("loaded"), "")?;
        }

        // In an older demo, the user may have given the TA a password of their own.
        let activate_ta = || if self.mark("ta").is_dir() { self.ta().activate() } else { Ok(()) };
        together(&[&|| self.instructor().activate(), &|| self.student().activate(), &activate_ta])
    }

    /// Has some classmates submit again and again.
    pub fn start_load(&self) -> Result<Load> {
        let sign_in = |classmate: &sample::Classmate| {
            let account = self.classmate(&classmate.username);
            account.activate().and_then(|()| account.sign_in())
        };
        let students = sample::classmates().iter().take(SUBMITTING_STUDENTS).map(sign_in).collect::<Result<_>>()?;
        Load::start(&self.admin().sign_in()?, students, STEADY_PACE)
    }

    pub fn admin(&self) -> Account<'_> {
        Account::new(self, "admin", "admin", "lectern-instructor")
    }

    pub fn instructor(&self) -> Account<'_> {
        Account::new(self, "instructor", INSTRUCTOR, "lectern-instructor")
    }

    pub fn ta(&self) -> Account<'_> {
        Account::new(self, "ta", TA, "lectern-instructor")
    }

    pub fn student(&self) -> Account<'_> {
        Account::new(self, "student", STUDENT, "lectern-student")
    }

    pub fn classmate(&self, username: &str) -> Account<'_> {
        Account::new(self, &format!("class/{username}"), username, "lectern-student")
    }

    /// Returns a path in `accounts/`.
    fn mark(&self, name: &str) -> PathBuf {
        self.cluster.dir.join("accounts").join(name)
    }

    fn main_accounts(&self) -> Vec<(&str, Account<'_>)> {
        let ta = self.mark("ta/active").exists().then(|| ("ta", self.ta()));
        let before = [("student", self.student()), ("instructor", self.instructor())];
        before.into_iter().chain(ta).chain([("admin", self.admin())]).collect()
    }

    /// Prints the addresses, the accounts and what to try.
    pub fn describe(&self) -> Result {
        let endpoints = self.endpoints.join(",");
        let count = if self.endpoints.len() == 3 { "Three".into() } else { self.endpoints.len().to_string() };
        say(format!("\n{count} nodes are running: {endpoints}"));
        for (role, account) in self.main_accounts() {
            say(format!("  {role:<11} {:<25} password {}", account.username, account.password()?));
        }
        let installation = &self.cluster.installation;
        let hint = |option| installation.hint("demo", option, &self.cluster.dir);
        let show_result = if self.has_runner() {
            format!("test show {COURSE}/hw1\n  lectern-student test trace {COURSE}/hw1")
        } else {
            format!("submission show {COURSE}/hello")
        };
        say(format!(
            "
Try this in bash or zsh. The first line signs the apps in, for that shell only:
  {source}
  lectern-student next
  lectern-student {show_result}
  lectern-student ask {COURSE} 'What is this course about?' --tutor
  lectern-instructor submission list {COURSE}/hw1
  lectern-monitor watch

In the demo's apps, K kills the leader, and < and > switch between student, instructor and monitor.
To open them: {open}
To set up or test the tutor's language model: {tutor}
To stop the demo: {stop}",
            source = self.source_line(),
            tutor = hint("--tutor"),
            open = hint(""),
            stop = hint("--stop"),
        ));

        // This comes last, so that it doesn't scroll out of a small terminal.
        if let Some(problem) = self.runner_problem() {
            say(format!("\nThe autograder is off: {problem}"));
        }
        Ok(())
    }

    pub fn to_json(&self) -> Result<Value> {
        let mut accounts = json!({});
        for (role, account) in self.main_accounts() {
            accounts[role] = json!({ "username": account.username, "password": account.password()? });
        }
        Ok(json!({ "nodes": self.endpoints, "accounts": accounts, "dir": self.cluster.dir.to_string_lossy() }))
    }

    /// Replaces this process with the full-screen program of `role`.
    pub fn open(&self, role: &str) -> Result {
        let mut command = match role {
            "student" => self.student().command(&[])?,
            "instructor" => self.instructor().command(&[])?,
            _ => self.cluster.operator(&[])?,
        };
        command.env("LECTERN_DEMO_DIR", &self.cluster.dir).env("LECTERN_DEMO_TUTOR", self.tutor_config());

        Err(command.exec()).at(command.get_program())
    }
}
