//! `lectern-server backup` and `lectern-server restore`.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use jiff::Timestamp;
use lectern_lms::words;
use serde_json::{Value, json};

use super::BackupError;
use super::create::{self, Created};
use super::keys;
use super::manifest::Manifest;
use super::prune::{self, Pruned};
use super::repository::{Access, Repository};
use super::restore::{self, Choice, Made};
use super::scratch;
use super::verify::{self, Judged, Verified, Which};
use crate::config::Config;
use crate::init::{self, GenesisMember};
use crate::subcommand::{Problem, Unconfirmed, WrongUsage, say};

pub(crate) const HELP: &str = "Back up a node, and manage backups.

Once, to create the repository. If FILE does not exist, it is created with a
random passphrase:
  lectern-server backup init --to DIR --passphrase-file FILE
Then, as often as you like:
  lectern-server backup --config server.toml --to DIR --passphrase-file FILE
  lectern-server backup list --from DIR --passphrase-file FILE
  lectern-server backup verify --from DIR --passphrase-file FILE
  lectern-server backup prune --from DIR --passphrase-file FILE --keep 30

Back up any one node: each has all data. The node can run or be stopped. If it
runs and a majority answers, the backup contains everything that was
acknowledged before it. Otherwise the backup may lack recent changes, and the
command ends with exit code 3. Each backup adds only new data to the repository.

The repository is encrypted and authenticated with the passphrase. Keep a copy
of the passphrase elsewhere: without it you can't restore anything.

Backups do not contain certificates, server.toml or the cluster's secret.";

pub(crate) const RESTORE_HELP: &str = "Create a new cluster from a backup.

  lectern-server restore --from DIR --passphrase-file FILE \\
    --data /var/lib/lectern

The new cluster has all data of the backup, but a new id and a new secret, so it
does not accept nodes and certificates of the old one. It starts with this node
alone. More nodes can join with empty data directories. Everyone has to sign in
again, with the password from the time of the backup. Tokens for scripts have to
be created again. Dates between the backup and the restore are extended, as
after an outage.

The newest backup is restored if no other backup has more data, and if a
majority had confirmed that it contains everything acknowledged. To restore any
other backup, add --accept-loss.";

/// The address of a repository and its passphrase.
#[derive(Debug, Args)]
struct From {
    /// The repository
    #[arg(long = "from", value_name = "DIR")]
    repository: PathBuf,
    /// A file whose first line is its passphrase
    #[arg(long, value_name = "FILE")]
    passphrase_file: PathBuf,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(crate) struct Backup {
    #[command(subcommand)]
    action: Option<Action>,
    /// The node's server.toml
    #[arg(long, value_name = "FILE", required_unless_present = "data", conflicts_with = "data")]
    config: Option<PathBuf>,
    /// The node's data directory, instead of server.toml
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// The repository, made by `backup init`
    #[arg(long, value_name = "DIR", required = true)]
    to: Option<PathBuf>,
    /// A file whose first line is its passphrase
    #[arg(long, value_name = "FILE", required = true)]
    passphrase_file: Option<PathBuf>,
    /// Read every file again, even if an earlier backup has it
    #[arg(long)]
    reread: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Create a repository, and a passphrase if FILE does not exist
    Init {
        /// An empty or new directory
        #[arg(long, value_name = "DIR")]
        to: PathBuf,
        /// A file whose first line is the passphrase; created with a random one if it does not exist
        #[arg(long, value_name = "FILE")]
        passphrase_file: PathBuf,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// List the backups in a repository, oldest first
    List(From),
    /// Verify backups by reading them back as a restore would
    Verify {
        #[command(flatten)]
        from: From,
        /// Verify this backup instead of the newest
        #[arg(long, value_name = "ID", conflicts_with = "all")]
        backup: Option<String>,
        /// Verify all backups
        #[arg(long)]
        all: bool,
        /// A directory with space for one decrypted backup, which is deleted afterwards [TMPDIR, else /var/tmp]
        #[arg(long, value_name = "DIR")]
        scratch: Option<PathBuf>,
    },
    /// Delete all but the newest backups
    Prune {
        #[command(flatten)]
        from: From,
        /// How many to keep
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
        keep: u32,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Restore {
    #[command(flatten)]
    from: From,
    /// Restore this backup instead of the newest
    #[arg(long, value_name = "ID")]
    backup: Option<String>,
    /// An empty or new directory
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// The node's number and addresses
    #[arg(long, value_name = "N=HOST:PEERPORT,HOST:CLIENTPORT", value_parser = init::parse_member, default_value = init::DEFAULT_MEMBER)]
    member: GenesisMember,
    /// Restore the backup although it may lack acknowledged changes: another backup has more, or no majority had
    /// confirmed it
    #[arg(long)]
    accept_loss: bool,
}

impl Backup {
    /// Does it and prints what came of it.
    pub(crate) fn run(self) -> Result<(), Problem> {
        if let Some(action) = self.action {
            return action.run();
        }
        let data_dir = match (self.data, self.config) {
            (Some(data), _) => Some(data),
            (None, Some(config)) => Some(Config::load(&config)?.data_dir),
            (None, None) => None,
        };
        let (Some(data_dir), Some(to), Some(passphrase_file)) = (data_dir, self.to, self.passphrase_file) else {
            return Err(WrongUsage("give --config or --data, --to and --passphrase-file".into()).into());
        };
        let created = create::create(&data_dir, &to, &keys::read_passphrase(&passphrase_file)?, self.reread)?;
        say(&if self.json { text(&created_json(&created)) } else { created_text(&created) })?;
        lacking(&created).map_or(Ok(()), |why| Err(Unconfirmed(why).into()))
    }
}

impl Action {
    fn run(self) -> Result<(), Problem> {
        match self {
            Self::Init { to, passphrase_file, json } => say(&init_repository(&to, &passphrase_file, json)?),
            Self::List(from) => {
                let listed = list(&from.repository, &keys::read_passphrase(&from.passphrase_file)?)?;
                say(&if from.json { text(&list_json(&listed)) } else { list_text(&listed) })
            }
            Self::Verify { from, backup, all, scratch } => {
                let which = match &backup {
                    _ if all => Which::All,
                    Some(id) => Which::One(id),
                    None => Which::Newest,
                };
                let scratch = scratch.unwrap_or_else(scratch::usual);
                let passphrase = keys::read_passphrase(&from.passphrase_file)?;
                let judged = verify::verify(&from.repository, &passphrase, which, &scratch)?;
                say(&if from.json { text(&judged_json(&judged)) } else { judged_text(&judged) })?;
                match judged.iter().filter(|one| one.found.is_err()).count() {
                    0 => Ok(()),
                    _ if judged.len() == 1 => Err("the backup is damaged".into()),
                    bad => Err(format!("{bad} of {} backups are damaged", judged.len()).into()),
                }
            }
            Self::Prune { from, keep } => {
                let passphrase = keys::read_passphrase(&from.passphrase_file)?;
                let pruned = prune::prune(&from.repository, &passphrase, keep as usize)?;
                say(&if from.json { text(&pruned_json(&pruned)) } else { pruned_text(&pruned) })
            }
        }
    }
}

impl Restore {
    /// Does it and prints what came of it.
    pub(crate) fn run(self) -> Result<(), Problem> {
        let passphrase = keys::read_passphrase(&self.from.passphrase_file)?;
        let choice = Choice { backup: self.backup.as_deref(), accept_loss: self.accept_loss };
        let made = restore::restore(&self.from.repository, &passphrase, choice, &self.data, self.member)?;
        if self.from.json {
            return say(&text(&json!({
                "backup": manifest_json(&made.manifest),
                "cluster_id": made.cluster_id,
                "node": made.node,
                "data": self.data.display().to_string(),
                "ended_tokens": made.ended_tokens,
            })));
        }
        let Made { manifest, cluster_id, node, .. } = made;
        say(&format!(
            "Restored {} to {}.\nIt is node {node} of the new cluster {cluster_id}. Everyone has to sign in again.\n\
             Start it with `lectern-server run` and your server.toml. More nodes can join with empty data directories.",
            one_line(&manifest),
            self.data.display()
        ))
    }
}

fn init_repository(to: &Path, passphrase_file: &Path, json: bool) -> Result<String, Problem> {
    let made = keys::make_passphrase(passphrase_file)?;
    let repository_id = Repository::init(to, &keys::read_passphrase(passphrase_file)?)?;
    if json {
        let (repository, passphrase_file) = (to.display().to_string(), passphrase_file.display().to_string());
        return Ok(text(&json!({
            "repository_id": repository_id,
            "repository": repository,
            "passphrase_file": passphrase_file,
            "passphrase_made": made,
        })));
    }
    let advice = if made { "A random passphrase was written to" } else { "Its passphrase is in" };
    Ok(format!(
        "Created a repository for backups in {}.\n{advice} {}. Keep a copy of it elsewhere: without it you can't \
         restore anything.",
        to.display(),
        passphrase_file.display()
    ))
}

/// Each backup, or why its manifest cannot be read.
type Listed = (String, Result<Manifest, BackupError>);

fn list(root: &Path, passphrase: &[u8]) -> Result<Vec<Listed>, BackupError> {
    let repository = Repository::open(root, passphrase, Access::Read)?;
    let read = |id: String| {
        let manifest = repository.manifest(&id);
        (id, manifest)
    };
    Ok(repository.backups()?.into_iter().map(read).collect())
}

fn text(value: &Value) -> String {
    value.to_string()
}

/// As the other programs write times.
fn time(ms: i64) -> String {
    Timestamp::from_millisecond(ms).map_or_else(|_| ms.to_string(), |time| time.to_string())
}

fn manifest_json(manifest: &Manifest) -> Value {
    json!({
        "backup_id": manifest.id,
        "created_at": time(manifest.created_at_ms),
        "cluster_id": manifest.cluster_id,
        "node": manifest.node,
        "epoch": manifest.epoch,
        "index": manifest.index,
        "term": manifest.term,
        "chain": manifest.chain,
        "feature_level": manifest.feature_level,
        "state_time": time(manifest.state_time_ms),
        "confirmed": manifest.confirmed,
        "version": manifest.version,
        "files": manifest.files.len(),
        "bytes": manifest.bytes(),
        "added_bytes": manifest.added_bytes,
    })
}

/// A backup in a line, without its end.
fn one_line(manifest: &Manifest) -> String {
    format!(
        "backup {} (entry {} of cluster {}, made {} at node {})",
        manifest.id,
        manifest.index,
        manifest.cluster_id,
        time(manifest.created_at_ms),
        manifest.node
    )
}

fn created_json(created: &Created) -> Value {
    let mut value = manifest_json(&created.manifest);
    value["added_files"] = created.added_files.into();
    value["missing_entries"] = created.missing_entries.into();
    value
}

fn created_text(Created { manifest, added_files, .. }: &Created) -> String {
    format!(
        "Created {}: {} files, {} bytes. {added_files} files and {} bytes are new in the repository.",
        one_line(manifest),
        manifest.files.len(),
        manifest.bytes(),
        manifest.added_bytes
    )
}

/// Returns what may be missing in a backup, and what to do about it.
fn lacking(Created { manifest, missing_entries, .. }: &Created) -> Option<String> {
    if *missing_entries > 0 {
        return Some(format!(
            "the node was stopped before it applied {missing_entries} committed entries, so this backup lacks them; \
             start the node, and back it up again"
        ));
    }
    let unconfirmed = "no majority confirmed that this node is up to date, so the backup may lack acknowledged \
                       changes; back up a running member of the cluster";
    (!manifest.confirmed).then(|| unconfirmed.into())
}

fn list_json(listed: &[Listed]) -> Value {
    let one = |(id, manifest): &Listed| match manifest {
        Ok(manifest) => manifest_json(manifest),
        Err(problem) => json!({ "backup_id": id, "problem": problem.to_string() }),
    };
    json!({ "backups": listed.iter().map(one).collect::<Vec<_>>() })
}

fn list_text(listed: &[Listed]) -> String {
    if listed.is_empty() {
        return "No backups yet.".into();
    }
    let mut lines = vec![format!(
        "{:26}  {:24}  {:>4}  {:>12}  {:>14}  {:>14}  {}",
        "backup", "made", "node", "entry", "bytes", "added", "confirmed"
    )];
    lines.extend(listed.iter().map(|(id, manifest)| match manifest {
        Ok(manifest) => format!(
            "{id}  {:24}  {:>4}  {:>12}  {:>14}  {:>14}  {}",
            time(manifest.created_at_ms),
            manifest.node,
            manifest.index,
            manifest.bytes(),
            manifest.added_bytes,
            if manifest.confirmed { "yes" } else { "no" }
        ),
        Err(problem) => format!("{id}  {problem}"),
    }));
    lines.join("\n")
}

fn judged_json(judged: &[Judged]) -> Value {
    let one = |Judged { id, found }: &Judged| match found {
        Ok(Verified { manifest, rows }) => {
            let mut value = manifest_json(manifest);
            value["good"] = true.into();
            value["rows"] = (*rows).into();
            value
        }
        Err(problem) => json!({ "backup_id": id, "good": false, "problem": problem.to_string() }),
    };
    json!({ "backups": judged.iter().map(one).collect::<Vec<_>>() })
}

fn judged_text(judged: &[Judged]) -> String {
    let lines = judged.iter().map(|Judged { id, found }| match found {
        Ok(Verified { manifest, rows }) => {
            format!("OK: {}; {} files, {rows} rows.", one_line(manifest), manifest.files.len())
        }
        Err(problem) => format!("DAMAGED: backup {id}: {problem}"),
    });
    lines.collect::<Vec<_>>().join("\n")
}

fn pruned_json(pruned: &Pruned) -> Value {
    let Pruned { backups, kept, files, bytes, oldest_ms } = pruned;
    let oldest = oldest_ms.map(time);
    json!({ "deleted": backups, "kept": kept, "deleted_files": files, "deleted_bytes": bytes, "oldest": oldest })
}

fn pruned_text(pruned: &Pruned) -> String {
    let Pruned { backups, kept, files, bytes, oldest_ms } = pruned;
    let oldest = oldest_ms.map(|ms| format!(" What was deleted before {} is in none of them.", time(ms)));
    format!(
        "Deleted {} with {} of {bytes} bytes; {} left.{}",
        words::count(backups.len(), "backup"),
        words::count(*files, "file"),
        if *kept == 1 { "1 is".to_owned() } else { format!("{kept} are") },
        oldest.unwrap_or_default()
    )
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Debug, Parser)]
    struct Program {
        #[command(flatten)]
        backup: Backup,
    }

    fn parse(args: &[&str]) -> Result<Backup, clap::Error> {
        Program::try_parse_from([&["program"], args].concat()).map(|program| program.backup)
    }

    #[test]
    fn a_backup_is_made_without_a_subcommand_and_needs_node_repository_and_passphrase() {
        let made = parse(&["--data", "d", "--to", "r", "--passphrase-file", "p", "--json"]).unwrap();
        assert!(made.action.is_none() && made.json);
        assert_eq!((made.data, made.to), (Some("d".into()), Some("r".into())));
        assert!(parse(&["--config", "c", "--to", "r", "--passphrase-file", "p"]).unwrap().config.is_some());
        for wrong in [
            &["--to", "r", "--passphrase-file", "p"][..],
            &["--data", "d", "--config", "c", "--to", "r", "--passphrase-file", "p"],
            &["--data", "d", "--passphrase-file", "p"],
            &["--data", "d", "--to", "r"],
            &[],
        ] {
            assert!(parse(wrong).is_err(), "{wrong:?}");
        }
    }

    #[test]
    fn subcommands_have_arguments_of_their_own() {
        let list = parse(&["list", "--from", "r", "--passphrase-file", "p"]).unwrap();
        assert!(matches!(list.action, Some(Action::List(_))));
        assert!(parse(&["list"]).is_err());
        assert!(parse(&["prune", "--from", "r", "--passphrase-file", "p", "--keep", "0"]).is_err());
        assert!(parse(&["--data", "d", "list", "--from", "r", "--passphrase-file", "p"]).is_err());
    }
}
