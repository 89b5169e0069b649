//! `lectern-server setup`: creates a cluster of one node, with its CA and its backups.

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use lectern_certs::{AuthorityFiles, ValidityPeriod};
use lectern_raft::Identity;
use lectern_setup::{Installer, JoinTokenText, Plan, files};
use serde_json::json;

use super::{Installed, Machine, Options, Stored, parse_host};
use crate::backup::{self, first};
use crate::certs::CA_DAYS;
use crate::init::{self, Genesis, GenesisMember};
use crate::subcommand::{CliError, print_line};

/// The first administrator's username.
const ADMIN: &str = "admin";
/// The file in the data directory that holds the administrator's one-time code until it has been printed.
const CODE_FILE: &str = "admin-code";
/// The start of the line in `backup.env` that sets the backup repository's path.
const BACKUP_TO: &str = "BACKUP_TO=";

#[derive(Args, Debug)]
pub(crate) struct Setup {
    /// This machine's host name or IP address, at which people and other nodes reach it
    #[arg(long, value_name = "NAME", value_parser = parse_host)]
    host: String,
    /// The folder for nightly backups, best on another disk [default: /var/backups/lectern]
    #[arg(long, value_name = "DIR", value_parser = parse_backup_dir)]
    backup_to: Option<PathBuf>,
    /// Create an empty cluster, although this machine has an earlier cluster's server.toml or backups
    #[arg(long)]
    new_cluster: bool,
    #[command(flatten)]
    options: Options,
}

/// Refuses characters that systemd would interpret in `backup.env`.
fn parse_backup_dir(text: &str) -> Result<PathBuf, String> {
    let path = std::path::absolute(text).map_err(|error| error.to_string())?;
    let text = path.to_string_lossy();
    if text.contains(|c: char| c.is_control() || "\"'\\".contains(c)) || text.ends_with(' ') {
        return Err("choose a path without quotes, backslashes or a space at its end".into());
    }
    Ok(path)
}

impl Setup {
    pub(crate) fn run(&self) -> Result<(), CliError> {
        lectern_setup::install(&self.options.install, self)
    }

    fn machine(&self) -> Machine<'_> {
        Machine::new(&self.host, &self.options)
    }

    fn backup_settings(&self) -> PathBuf {
        self.machine().config_dir.join("backup.env")
    }

    /// Returns the value of a variable in `backup.env`. `prefix` is the start of the variable's line, such as
    /// `BACKUP_TO=`.
    fn backup_setting(&self, prefix: &str) -> Option<PathBuf> {
        let settings = files::read(&self.backup_settings()).ok()?;
        settings
            .lines()
            .rev()
            .find_map(|line| line.strip_prefix(prefix))
            .map(|path| path.trim().trim_matches(['"', '\'']).into())
    }

    fn passphrase_file(&self) -> PathBuf {
        let default = || self.machine().config_dir.join("backup-passphrase");
        self.backup_setting("BACKUP_PASSPHRASE_FILE=").unwrap_or_else(default)
    }

    /// Returns the path of the backup repository. Only the first node has a default path. A node that joined later has
    /// no repository unless the operator configures one.
    fn repository(&self) -> Option<PathBuf> {
        let has_joined = self.machine().data_dir.join("joined.json").exists();
        let default = || (!has_joined).then(|| self.options.install.path("/var/backups/lectern"));
        self.backup_to.clone().or_else(|| self.backup_setting(BACKUP_TO)).or_else(default)
    }

    /// Refuses a folder that the backup's systemd unit can't write to. Also refuses a folder inside the data directory,
    /// where the backups would be lost along with the node's data.
    fn check_repository(&self, repository: &Path) -> Result<(), CliError> {
        let hidden = ["/tmp", "/var/tmp", "/etc", "/usr", "/boot"].map(PathBuf::from);
        let hidden = hidden.into_iter().filter(|_| self.options.install.root.is_none());
        match hidden.chain([self.machine().data_dir]).find(|folder| repository.starts_with(folder)) {
            Some(folder) => {
                Err(format!("backups can't be kept in {}; choose another --backup-to", folder.display()).into())
            }
            None => Ok(()),
        }
    }

    /// Refuses to create a cluster on a machine that has probably lost its data.
    fn require_new_machine(&self) -> Result<(), CliError> {
        let Machine { config_file, data_dir, .. } = self.machine();
        let evidence = match self.repository().filter(|repository| first::has_backups(repository)) {
            _ if self.new_cluster => return Ok(()),
            Some(repository) => format!("{} holds a cluster's backups", repository.display()),
            None if config_file.exists() => format!("{} is left from a node", config_file.display()),
            None => return Ok(()),
        };
        Err(format!(
            "{evidence}, but {} holds no node, so no cluster was created.\n\
             If its disk is not mounted, mount it.\n\
             If other nodes are left, use `lectern-server join`; `lectern-monitor add node HOST` there prints it.\n\
             If none is left, run `lectern-server restore`, and then this command again.\n\
             To start again with an empty cluster, add --new-cluster.",
            data_dir.display()
        )
        .into())
    }

    fn create_cluster(machine: &Machine<'_>) -> Result<Identity, CliError> {
        if machine.tls_dir.join("ca.key").exists() {
            return Err("this machine has begun to join a cluster; repeat `lectern-server join` to finish that".into());
        }
        let config = machine.config()?;
        let (peer_address, client_address) = (config.peer_address().into(), config.client_address().into());
        let (genesis, code) = Genesis::new(vec![GenesisMember { node: 1, peer_address, client_address }], ADMIN)?;
        files::write(&machine.data_dir.join(CODE_FILE), &code)?;
        init::bootstrap_node(&genesis, 1, &machine.data_dir)?;
        files::step_done("log");
        Ok(crate::join::stored_identity(&machine.data_dir)?.ok_or("the new node has no identity")?)
    }

    /// Creates the CA, unless the node already has one. Fails unless the node is the cluster's only initial member and
    /// has never run. Otherwise users or other nodes may already trust a different CA.
    fn create_authority(machine: &Machine<'_>, identity: &Identity) -> Result<(), CliError> {
        let Machine { data_dir, tls_dir, .. } = machine;
        if tls_dir.join("ca.pem").exists() {
            return Ok(());
        }
        let has_run = data_dir.join(lectern_rpc::proof::OPERATOR_KEY_FILE).exists();
        if has_run || !Genesis::load(&data_dir.join("genesis.json")).is_ok_and(|genesis| genesis.members.len() == 1) {
            return Err(format!(
                "{} holds node {} of cluster {}, but not the cluster's CA; see docs/operating/certificates.md",
                data_dir.display(),
                identity.node,
                identity.cluster_id
            )
            .into());
        }
        let authority = AuthorityFiles::generate(&identity.cluster_id, ValidityPeriod::days(CA_DAYS))?;
        files::create_folder(tls_dir)?;
        files::write(&tls_dir.join("ca.key"), &authority.key)?;
        files::write(&tls_dir.join("ca.pem"), &authority.certificates)
    }

    fn write_backup_settings(&self, repository: &Path) -> Result<(), CliError> {
        first::ensure_repository(repository, &self.passphrase_file())?;
        files::step_done("repository");
        if self.backup_setting(BACKUP_TO).as_deref() == Some(repository) {
            return Ok(());
        }
        let (path, line) = (self.backup_settings(), format!("{BACKUP_TO}{}\n", repository.display()));
        let before = if path.exists() { files::read(&path)? } else { String::new() };
        let others: String = before.split_inclusive('\n').filter(|line| !line.starts_with(BACKUP_TO)).collect();
        files::write(&path, &(line + &others))
    }

    /// Waits until the newly started node has a leader, then makes the first backup.
    fn back_up(&self, node: &Installed) -> Result<(), CliError> {
        if !node.wait_until(|status| status.leader_id != 0 && status.feature_level > 0)? {
            return Err("the node runs, but has no leader; `lectern-monitor doctor` says why".into());
        }
        let Some(repository) = self.repository() else { return Ok(()) };
        first::ensure_backup(&node.config.data_dir, &repository, &self.passphrase_file())?;
        files::step_done("backup");
        // Wait a few seconds for the node to notice the backup. Until then, `lectern-monitor doctor` would report that
        // there is none.
        let made_at_ms = backup::last_backup(&node.config.data_dir).map(|backup| backup.at_ms);
        node.wait_until(|status| {
            status.self_.as_ref().and_then(|own| own.maintenance).is_some_and(|it| it.last_backup_at_ms >= made_at_ms)
        })?;
        Ok(())
    }

    fn summary(&self, node: &Installed, code: Option<&str>) -> String {
        let mut text = format!(
            "Node {} of cluster {} is set up. Connect with:\n  lectern-instructor connect '{}'\n",
            node.node,
            node.cluster_id,
            node.address()
        );
        let _ = match code {
            Some(code) => write!(
                text,
                "  lectern-instructor activate {ADMIN}\nIt asks for this one-time code, which is shown only once: {code}\n"
            ),
            None => writeln!(text, "If no administrator can sign in: sudo lectern-monitor admin-code {ADMIN}"),
        };
        text.push_str("Students give the same address to `lectern-student connect`.");
        if let Some(repository) = self.repository() {
            let _ = write!(
                text,
                "\n\nBackups go to {}.\nKeep a copy of {} elsewhere: you can't restore without it.",
                repository.display(),
                self.passphrase_file().display()
            );
        }
        text
    }
}

impl Installer for Setup {
    fn token(&self) -> Option<&JoinTokenText> {
        None
    }

    fn plan(&self) -> Result<Plan, CliError> {
        let mut plan = self.machine().plan()?;
        if self.machine().data_dir.join("log").try_exists().is_ok_and(|exists| !exists) {
            self.require_new_machine()?;
        }
        if let Some(repository) = self.repository() {
            self.check_repository(&repository)?;
            // Don't create the folder if its path comes only from `backup.env`. The service's user can edit that file,
            // and could otherwise make root create a folder anywhere.
            if self.backup_to.is_some() || self.backup_setting(BACKUP_TO).is_none() {
                plan.folders.push(repository.clone());
            }
            plan.paths.extend([
                (repository, "nightly backups"),
                (self.passphrase_file(), "their passphrase"),
                (self.backup_settings(), "their settings"),
            ]);
            plan.units.push("lectern-backup.timer");
        }
        Ok(plan)
    }

    fn write(&self) -> Result<(), CliError> {
        let machine = self.machine();
        let identity = match machine.stored()? {
            Stored::Nothing => {
                self.require_new_machine()?;
                Some(Self::create_cluster(&machine)?)
            }
            Stored::Stopped(identity) => Some(identity),
            Stored::Running => None,
        };
        if let Some(identity) = identity {
            Self::create_authority(&machine, &identity)?;
            machine.configure(&identity)?;
        }
        machine.installed()?;
        self.repository().map_or(Ok(()), |repository| self.write_backup_settings(&repository))
    }

    fn finish(&self, is_started: bool) -> Result<(), CliError> {
        let machine = self.machine();
        let node = machine.installed()?;
        if is_started || matches!(machine.stored()?, Stored::Running) {
            self.back_up(&node)?;
        }
        let code_file = machine.data_dir.join(CODE_FILE);
        let code = code_file.exists().then(|| files::read(&code_file)).transpose()?;
        print_line(&if self.options.json {
            let backups = self.repository().map(|path| path.display().to_string());
            json!({
                "cluster_id": node.cluster_id, "node": node.node, "address": node.address(), "admin": ADMIN,
                "admin_code": code, "backups": backups, "started": is_started,
            })
            .to_string()
        } else {
            self.summary(&node, code.as_deref())
        })?;
        files::step_done("printed");
        if code.is_some() {
            fs::remove_file(code_file)?;
        }
        Ok(())
    }
}
