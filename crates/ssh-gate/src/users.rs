//! The gate's two Unix users, `learn` and `me`. Key authentication needs a separate user (`me`), because `learn`
//! requires no authentication, and ssh never offers a key when it can log in without one.

use std::path::Path;

use lectern_frontend::session::{Error, Result};

use crate::system;

/// The `/etc/passwd` comment that marks a user as created by the gate.
const COMMENT: &str = "Lectern over ssh";

/// A Unix user that people connect as.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum User {
    /// This user needs no SSH authentication. People sign in inside the program.
    Learn,
    /// This user needs a public key that is registered with the cluster.
    Me,
}

/// A user's passwd entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Account {
    /// The user id.
    pub uid: u32,
    /// The id of the user's primary group.
    pub gid: u32,
    is_ours: bool,
}

impl User {
    /// Both users.
    pub const ALL: [Self; 2] = [Self::Learn, Self::Me];

    /// Returns the user's name.
    pub fn name(self) -> &'static str {
        match self {
            Self::Learn => "learn",
            Self::Me => "me",
        }
    }

    /// Returns the gate user that this process runs as. The user is identified by uid, because environment variables
    /// are under the caller's control.
    pub fn current() -> Result<Self> {
        let (uid, passwd) = (rustix::process::getuid().as_raw(), std::fs::read_to_string("/etc/passwd"));
        let passwd = passwd.map_err(|error| Error::io("/etc/passwd", error))?;
        let is_current = |user: &Self| {
            passwd.lines().filter_map(|line| user.parse_passwd_line(line)).any(|it| it.is_ours && it.uid == uid)
        };
        Self::ALL
            .into_iter()
            .find(is_current)
            .ok_or_else(|| Error::usage("sshd runs this for the users `learn` and `me`"))
    }

    /// Parses a line of `/etc/passwd`. Returns `None` if the line is for a different user.
    fn parse_passwd_line(self, line: &str) -> Option<Account> {
        let fields: Vec<&str> = line.split(':').collect();
        let &[name, _, uid, gid, comment, ..] = fields.as_slice() else { return None };
        let account = Account { uid: uid.parse().ok()?, gid: gid.parse().ok()?, is_ours: comment == COMMENT };
        (name == self.name()).then_some(account)
    }

    /// Looks up the user with `getent`, which also searches directory services.
    fn account(self) -> Result<Option<Account>> {
        let found = system::run(&system::find("getent", "libc-bin")?, ["passwd", self.name()]);
        Ok(found.ok().and_then(|line| self.parse_passwd_line(&line)))
    }

    /// Fails if a user with this name exists and was not created by the gate.
    pub fn require_name_available(self) -> Result<()> {
        if self.account()?.is_some_and(|account| !account.is_ours) {
            let name = self.name();
            return Err(Error::environment(format!("this machine has a user `{name}` already; use another machine")));
        }
        Ok(())
    }

    /// Creates the user without a valid password. If the user exists, only updates its shell.
    pub fn create(self, shell: &Path) -> Result<Account> {
        let shell = shell.to_string_lossy();
        if self.account()?.is_some() {
            self.modify(["--shell", &shell])?;
        } else {
            let options = ["--system", "--user-group", "--no-create-home", "--home-dir", "/", "--password", "*"];
            let user_options = ["--comment", COMMENT, "--shell", &shell, self.name()];
            system::run(&system::find("useradd", "passwd")?, options.into_iter().chain(user_options))?;
        }
        self.account()?.ok_or_else(|| Error::environment(format!("the user `{}` was not created", self.name())))
    }

    /// Gives the user an empty password, so that sshd lets anyone in without a prompt.
    pub fn open_to_everybody(self) -> Result<()> {
        self.modify(["--password", ""])
    }

    fn modify(self, option: [&str; 2]) -> Result<()> {
        system::run(&system::find("usermod", "passwd")?, option.into_iter().chain([self.name()])).map(drop)
    }

    /// Deletes the user if the gate created it. Returns true if the user was deleted.
    pub fn delete(self) -> Result<bool> {
        if !self.account()?.is_some_and(|account| account.is_ours) {
            return Ok(false);
        }
        // Use `--force` because the user may still have open connections. Those connections close shortly afterwards.
        system::run(&system::find("userdel", "passwd")?, ["--force", self.name()]).map(|_| true)
    }
}
