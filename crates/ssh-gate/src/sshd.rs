//! Manages the gate's drop-in file in the sshd configuration, and checks that sshd keeps working for other users.
//!
//! The drop-in file contains only `Match User` blocks. The gate verifies the file's effect with `sshd -T` before it
//! reloads sshd.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use lectern_frontend::session::{Error, Result};
use rustix::process::{Pid, Signal};

use crate::system;
use crate::users::User;

/// The forced command that sshd passes to a gate user's login shell. The login shell is `lectern-ssh` itself.
pub const FORCED_COMMAND: &str = "enter";
/// The gate's drop-in file. Its name is chosen to sort first, because sshd uses the first value that it reads for each
/// setting.
const DROP_IN: &str = "/etc/ssh/sshd_config.d/00-lectern-ssh.conf";
const MAIN_CONFIG: &str = "/etc/ssh/sshd_config";

/// The sshd settings shared by both gate users. Apart from case, the names match the output of `sshd -T`.
const COMMON_SETTINGS: [(&str, &str); 15] = [
    ("ForceCommand", FORCED_COMMAND),
    ("DisableForwarding", "yes"),
    ("PermitTunnel", "no"),
    ("PermitUserRC", "no"),
    ("PermitTTY", "yes"),
    ("ChrootDirectory", "none"),
    ("AuthorizedKeysFile", "none"),
    ("TrustedUserCAKeys", "none"),
    ("KbdInteractiveAuthentication", "no"),
    ("HostbasedAuthentication", "no"),
    ("ClientAliveInterval", "60"),
    ("ClientAliveCountMax", "3"),
    // Override the machine's own allow lists, which would block the gate users.
    ("AllowUsers", "learn me"),
    ("AllowGroups", "learn me"),
    ("AcceptEnv", "LANG LC_ALL LC_CTYPE LC_TERMINAL COLORTERM NO_COLOR LECTERN_PICTURES GIT_PROTOCOL"),
];

/// Returns all sshd settings for a gate user.
fn settings(user: User, program: &Path) -> Vec<(&'static str, String)> {
    let key_lookup_command = format!("{} authorized-key %t %k", program.display());
    let user_settings: &[(&str, &str)] = match user {
        User::Learn => &[
            ("AuthenticationMethods", "none"),
            ("PasswordAuthentication", "yes"),
            ("PermitEmptyPasswords", "yes"),
            ("PubkeyAuthentication", "no"),
        ],
        User::Me => &[
            ("AuthenticationMethods", "publickey"),
            ("PasswordAuthentication", "no"),
            ("PubkeyAuthentication", "yes"),
            ("AuthorizedKeysCommand", &key_lookup_command),
            ("AuthorizedKeysCommandUser", "me"),
            ("ExposeAuthInfo", "yes"),
        ],
    };
    COMMON_SETTINGS.iter().chain(user_settings).map(|(name, value)| (*name, (*value).to_owned())).collect()
}

fn drop_in(program: &Path) -> String {
    let mut lines = vec!["# Written by `lectern-ssh install`, and deleted by `lectern-ssh remove`.".to_owned()];
    for user in User::ALL {
        lines.push(format!("Match User {}", user.name()));
        lines.extend(settings(user, program).iter().map(|(name, value)| format!("  {name} {value}")));
    }
    lines.join("\n") + "\n"
}

/// This machine's sshd, identified by the path of its executable.
pub struct Sshd(PathBuf);

/// The settings that sshd would use, as lines of `sshd -T` output with lowercase names.
type EffectiveSettings = BTreeSet<String>;

/// Parses the output of `sshd -T`. OpenSSH 10.4 and later print the names in mixed case.
fn parse_settings(output: &str) -> EffectiveSettings {
    let normalize = |line: &str| match line.split_once(' ') {
        Some((name, value)) => format!("{} {value}", name.to_lowercase()),
        None => line.to_lowercase(),
    };
    output.lines().map(normalize).collect()
}

/// Returns true if sshd blocks IP addresses after failed connections, and no address is exempt. This is the default
/// since OpenSSH 9.8.
fn penalizes_addresses(settings: &EffectiveSettings) -> bool {
    settings.iter().any(|line| line.starts_with("persourcepenalties ") && line != "persourcepenalties no")
        && settings.contains("persourcepenaltyexemptlist none")
}

impl Sshd {
    /// Finds the sshd executable.
    pub fn find() -> Result<Self> {
        let sshd = Self(system::find("sshd", "openssh-server")?);
        // sshd needs this directory even to check its configuration. On Debian, the sshd service normally creates the
        // directory.
        system::make_folder(Path::new("/run/sshd"))?;
        Ok(sshd)
    }

    /// Returns the effective settings for `user`, or the global settings if `user` is `None`.
    fn effective_settings(&self, config: &Path, user: Option<&str>) -> Result<EffectiveSettings> {
        let mut command = std::process::Command::new(&self.0);
        command.args(["-T", "-f"]).arg(config);
        if let Some(user) = user {
            command.args(["-C", &format!("user={user},host=localhost,addr=127.0.0.1")]);
        }
        Ok(parse_settings(&system::output_of(&mut command)?))
    }

    /// Returns the settings that the gate must not change: the global settings and the settings for the machine's
    /// administrators.
    fn other_users_settings(&self) -> Result<Vec<EffectiveSettings>> {
        let caller = std::env::var("SUDO_USER").unwrap_or_else(|_| "nobody".into());
        [None, Some("root"), Some(&*caller)]
            .into_iter()
            .map(|user| self.effective_settings(Path::new(MAIN_CONFIG), user))
            .collect()
    }

    /// Fails if sshd's current configuration is invalid. Reloading an invalid configuration would stop sshd.
    pub fn require_valid(&self) -> Result<()> {
        let broken = |error| Error::local_file(format!("correct sshd's configuration first: {error}"));
        self.other_users_settings().map(drop).map_err(broken)
    }

    /// Writes the drop-in file. Restores the previous configuration if the file doesn't have exactly the intended
    /// effect.
    pub fn configure(&self, program: &Path) -> Result<()> {
        let (before, text, path) = (self.other_users_settings()?, drop_in(program), Path::new(DROP_IN));
        self.check_syntax(&text)?;
        let earlier = fs::read_to_string(path).ok();
        system::make_folder(path.parent().unwrap_or(path))?;
        system::write(path, &text, None)?;
        let checked = self.check_effect(&before, program);
        match (&checked, earlier) {
            (Ok(()), _) => {}
            (Err(_), Some(earlier)) => system::write(path, &earlier, None)?,
            (Err(_), None) => drop(system::delete(path)?),
        }
        checked
    }

    /// Writes `text` to a temporary file and asks sshd to parse it. The real configuration is not changed, so sshd
    /// can't load invalid text if it restarts during the check.
    fn check_syntax(&self, text: &str) -> Result<()> {
        let scratch = lectern_frontend::files::scratch::Scratch::new()?;
        let (ours, both) = (scratch.path().join("ours"), scratch.path().join("both"));
        system::write(&ours, text, None)?;
        system::write(&both, &format!("Include {}\nInclude {MAIN_CONFIG}\n", ours.display()), None)?;
        self.effective_settings(&both, None).map(drop)
    }

    fn check_effect(&self, before: &[EffectiveSettings], program: &Path) -> Result<()> {
        if let Some(line) =
            self.other_users_settings()?.iter().zip(before).find_map(|(now, was)| now.symmetric_difference(was).next())
        {
            return Err(Error::local_file(format!("{DROP_IN} would change `{line}` for other users")));
        }
        for user in User::ALL {
            let effective = self.effective_settings(Path::new(MAIN_CONFIG), Some(user.name()))?;
            for (name, value) in settings(user, program) {
                let has = |value: &str| effective.contains(&format!("{} {value}", name.to_lowercase()));
                // sshd prints a list setting as one line per entry.
                if !has(&value) && !value.split(' ').all(has) {
                    return Err(Error::local_file(format!(
                        "sshd would not use `{name} {value}` for the user `{}`; {MAIN_CONFIG} must begin with \
                         `Include /etc/ssh/sshd_config.d/*.conf`",
                        user.name()
                    )));
                }
            }
        }
        Ok(())
    }

    /// Deletes the drop-in file. Returns true if it existed.
    pub fn unconfigure() -> Result<bool> {
        system::delete(Path::new(DROP_IN))
    }

    /// Returns true if the drop-in file exists.
    pub fn is_configured() -> bool {
        Path::new(DROP_IN).exists()
    }

    /// Returns the values of a global sshd setting.
    fn global_values(&self, name: &str) -> Result<Vec<String>> {
        let effective = self.effective_settings(Path::new(MAIN_CONFIG), None)?;
        Ok(effective.iter().filter_map(|line| line.strip_prefix(name)?.strip_prefix(' ')).map(str::to_owned).collect())
    }

    /// Returns a warning if sshd blocks IP addresses after failed connections. One student could then lock out a whole
    /// lab that shares an address. The gate can't turn this off, because `Match` blocks can't change that setting.
    pub fn penalty_warning(&self) -> Result<Option<String>> {
        Ok(penalizes_addresses(&self.effective_settings(Path::new(MAIN_CONFIG), None)?).then(|| {
            format!(
                "sshd's PerSourcePenalties is on. A few unknown keys lock out everybody behind one address, such as a \
                 lab. List your networks as PerSourcePenaltyExemptList in {MAIN_CONFIG}, or set `PerSourcePenalties no`."
            )
        }))
    }

    /// Makes sshd reload its configuration, without closing open connections. Returns false if sshd is not running.
    pub fn reload(&self) -> Result<bool> {
        self.require_valid()?;
        if Path::new("/run/systemd/system").is_dir() {
            let systemctl = system::find("systemctl", "systemd")?;
            let is_active = |unit: &&str| system::run(&systemctl, ["is-active", "--quiet", unit]).is_ok();
            if let Some(unit) = ["ssh.service", "sshd.service"].into_iter().find(is_active) {
                return system::run(&systemctl, ["reload", unit]).map(|_| true);
            }
        }
        let pid = self
            .global_values("pidfile")?
            .iter()
            .find_map(|file| fs::read_to_string(file).ok()?.trim().parse::<i32>().ok());
        // The PID file may be stale, and another process may have reused the PID.
        let is_sshd =
            |pid: &i32| fs::read_to_string(format!("/proc/{pid}/comm")).is_ok_and(|name| name.trim() == "sshd");
        let Some(pid) = pid.filter(is_sshd).and_then(Pid::from_raw) else { return Ok(false) };
        rustix::process::kill_process(pid, Signal::HUP).map_err(|error| Error::io("sshd", error.into()))?;
        Ok(true)
    }

    /// Returns the host key fingerprints as ssh shows them on the first connection: `ED25519 SHA256:…`.
    pub fn fingerprints(&self) -> Result<Vec<String>> {
        let keygen = system::find("ssh-keygen", "openssh-client")?;
        let describe = |file: &String| {
            // The output looks like `256 SHA256:… comment (ED25519)`. Skip missing files, as sshd does.
            let line = system::run(&keygen, ["-l", "-f", file]).ok()?;
            let kind = line.split_whitespace().next_back()?.trim_matches(['(', ')']);
            Some(format!("{kind} {}", line.split_whitespace().nth(1)?))
        };
        Ok(self.global_values("hostkey")?.iter().filter_map(describe).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn setting_names_ignore_case() {
        let old = parse_settings("forcecommand enter\nacceptenv LANG\n");
        assert_eq!(parse_settings("ForceCommand enter\nAcceptEnv LANG\n"), old);
        assert!(old.contains("acceptenv LANG"));
    }

    #[test]
    fn detects_blocking_of_source_addresses() {
        let penalizes = |output: &str| penalizes_addresses(&parse_settings(output));
        assert!(penalizes("PerSourcePenalties crash:90 authfail:5\nPerSourcePenaltyExemptList none"));
        assert!(!penalizes("PerSourcePenalties crash:90 authfail:5\nPerSourcePenaltyExemptList 10.0.0.0/8"));
        assert!(!penalizes("persourcepenalties no\npersourcepenaltyexemptlist none"));
        assert!(!penalizes("port 22"));
    }
}
