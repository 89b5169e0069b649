//! The demo's accounts. Each has a configuration folder of its own, so the user's profiles are never touched.

use std::path::PathBuf;
use std::process::Command;

use lectern_client::{Client, Secret, v1};
use serde::Deserialize;

use super::Demo;
use crate::error::{Result, fail};
use crate::program::Run as _;
use crate::{files, wait};

/// A person or a worker in the demo.
pub struct Account<'a> {
    pub(super) demo: &'a Demo<'a>,
    pub(super) dir: PathBuf,
    pub username: String,
    /// The program that the account uses.
    pub program: &'static str,
}

impl<'a> Account<'a> {
    pub(super) fn new(demo: &'a Demo<'a>, folder: &str, username: &str, program: &'static str) -> Self {
        Self { demo, dir: demo.mark(folder), username: username.into(), program }
    }

    /// Returns a command of the account's program.
    pub fn command(&self, arguments: &[&str]) -> Result<Command> {
        let mut command = self.demo.cluster.installation.command(self.program)?;
        command.args(arguments).env("LECTERN_ENDPOINTS", self.demo.endpoints.join(","));
        command.env("LECTERN_CONFIG_DIR", self.dir.join("config")).env("LECTERN_STATE_DIR", self.state_dir());
        Ok(command)
    }

    /// Returns the folder of the account's receipts, drafts and queued work.
    pub fn state_dir(&self) -> PathBuf {
        self.dir.join("state")
    }

    pub fn password(&self) -> Result<String> {
        files::read(&self.dir.join("password"))
    }

    /// Gives the account a password and signs its program in, unless that is done.
    pub fn activate(&self) -> Result {
        self.activate_with(|| self.new_code())
    }

    pub(super) fn activate_with(&self, code: impl FnOnce() -> Result<String>) -> Result {
        let active = self.dir.join("active");
        if active.exists() {
            return Ok(());
        }
        // An interrupted activation may have used up its code. It can only be repeated with the same password.
        let password = self.password().or_else(|_| new_password())?;
        files::write(&self.dir.join("username"), &self.username)?;
        files::write(&self.dir.join("password"), &password)?;
        let mut activate = self.command(&["activate", &self.username, "--code-stdin", "--password-stdin"])?;
        activate.run_with(&format!("{}\n{password}\n", code()?))?;
        files::write(&active, "")
    }

    /// Has the administrator issue a one-time code for this account.
    pub(super) fn new_code(&self) -> Result<String> {
        #[derive(Deserialize)]
        struct Issued {
            codes: [Code; 1],
        }
        #[derive(Deserialize)]
        struct Code {
            code: String,
        }
        let Issued { codes: [issued] } = self.demo.admin().command(&["account", "code", &self.username])?.json()?;
        Ok(issued.code)
    }

    /// Returns a client that is signed in to this account.
    pub fn sign_in(&self) -> Result<Client> {
        let client = self.demo.cluster.client()?;
        let username = self.username.clone();
        let request = v1::SignInRequest { username, password: self.password()?, device_label: "demo".into() };
        // A sign-in has no idempotency key, so the client doesn't repeat one that an election has interrupted.
        let sign_in = || wait::block_on(client.call(request.clone()));
        let response = sign_in().or_else(|error| if error.is_transient() { sign_in() } else { Err(error) })?;
        client.set_token(Some(Secret::new(response.token)));
        Ok(client)
    }
}

fn new_password() -> Result<String> {
    /// Letters and digits that are hard to confuse.
    const ALPHABET: &[u8] = b"abcdefghjkmnpqrstuvwxyz23456789";
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).or_else(|error| fail(format!("the system has no random numbers: {error}")))?;
    Ok(bytes.iter().map(|byte| char::from(ALPHABET[usize::from(*byte) % ALPHABET.len()])).collect())
}
