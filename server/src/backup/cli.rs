//! The `lectern-server backup` and `lectern-server restore` subcommands.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use jiff::Timestamp;
use lectern_lms::phrases;
use lectern_proto::v1::BackupStep;
use serde_json::{Value, json};

use super::create::{self, CreateOptions, Created};
use super::failures::Failures;
use super::job::{self, DamageFound, Purpose, Step};
use super::keys;
use super::manifest::Manifest;
use super::prune::{self, Pruned, Retention};
use super::repository::Repository;
use super::restore::{self, RestoreOptions, RestoredNode};
use super::scratch;
use super::storage::{Access, Storage};
use super::verify::{self, Extent, Selection, Verified, VerifyResult};
use super::{BackupError, EnvFile, Interval, Location, failures};
use crate::config::Config;
use crate::init::{self, GenesisMember};
use crate::subcommand::{CliError, UnconfirmedBackup, UsageError, print_line, print_warning};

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

DIR is a folder or s3://BUCKET/PREFIX. S3 needs AWS_ACCESS_KEY_ID and
AWS_SECRET_ACCESS_KEY, with AWS_REGION for Amazon or AWS_ENDPOINT_URL for other
providers. Set them in the environment, or in backup.env beside FILE.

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
other backup, add --accept-loss. If the repository holds several clusters or
histories, the command lists them, and you choose with --backup.

The command warns if the old cluster still has a quorum. The restored node
refuses to run beside it, unless --member gives it a loopback address for a drill.";

/// Options for opening an existing repository.
#[derive(Debug, Args)]
struct RepositoryArgs {
    /// The backup repository: a folder or `s3://BUCKET/PREFIX`
    #[arg(long = "from", value_name = "DIR")]
    repository: PathBuf,
    /// A file whose first line is the repository's passphrase
    #[arg(long, value_name = "FILE")]
    passphrase_file: PathBuf,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

/// Options for the steps that follow a backup in a scheduled job.
#[derive(Debug, Args)]
struct JobArgs {
    /// The server.toml of the node to tell the outcome, even if the repository can't be read
    #[arg(long, value_name = "FILE", conflicts_with = "data")]
    config: Option<PathBuf>,
    /// That node's data directory, instead of server.toml
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Wait this long, such as 6h, if another command is using the repository
    #[arg(long, value_name = "DURATION")]
    wait: Option<Interval>,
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
    /// The backup repository, created by `backup init`: a folder or `s3://BUCKET/PREFIX`
    #[arg(long, value_name = "DIR", required = true)]
    to: Option<PathBuf>,
    /// A file whose first line is the repository's passphrase
    #[arg(long, value_name = "FILE", required = true)]
    passphrase_file: Option<PathBuf>,
    /// Read every file again, even if an earlier backup has it
    #[arg(long)]
    reread: bool,
    /// How often your scheduler runs this command, such as 1h; `lectern-monitor doctor` then reports an overdue backup
    #[arg(long, value_name = "DURATION")]
    interval: Option<Interval>,
    /// Wait this long, such as 6h, if another command is using the repository
    #[arg(long, value_name = "DURATION")]
    wait: Option<Interval>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Create a repository, and a passphrase if FILE does not exist
    Init {
        /// An empty or new directory, or `s3://BUCKET/PREFIX` in an existing bucket
        #[arg(long, value_name = "DIR")]
        to: PathBuf,
        /// A file whose first line is the passphrase; if missing, it is created with a random passphrase
        #[arg(long, value_name = "FILE")]
        passphrase_file: PathBuf,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// List the backups in a repository, oldest first
    List(RepositoryArgs),
    /// Verify backups by reading them back as a restore would
    Verify {
        #[command(flatten)]
        from: RepositoryArgs,
        /// Verify this backup instead of the newest
        #[arg(long, value_name = "ID", conflicts_with = "all")]
        backup: Option<String>,
        /// Verify all backups
        #[arg(long)]
        all: bool,
        /// A directory with space for a temporary decrypted copy of one backup [TMPDIR, else /var/tmp]
        #[arg(long, value_name = "DIR")]
        scratch: Option<PathBuf>,
        /// Read back only new files, unless the last complete verification is older than this, such as 7d
        #[arg(long, value_name = "DURATION", conflicts_with_all = ["backup", "all"])]
        full_every: Option<Interval>,
        #[command(flatten)]
        job: JobArgs,
    },
    /// Delete all but the newest backups
    Prune {
        #[command(flatten)]
        from: RepositoryArgs,
        /// How many backups to keep of each cluster and history
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
        keep: u32,
        /// Also keep the last backup of each of the N latest days that have one
        #[arg(long, value_name = "N", default_value_t = 0)]
        keep_daily: usize,
        /// Also delete all backups of this cluster, if the repository holds several
        #[arg(long, value_name = "ID")]
        drop_cluster: Option<String>,
        /// Also delete this backup and all others of its history, if the repository holds several
        #[arg(long, value_name = "ID", conflicts_with = "drop_cluster")]
        drop_history: Option<String>,
        #[command(flatten)]
        job: JobArgs,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Restore {
    #[command(flatten)]
    from: RepositoryArgs,
    /// Restore this backup instead of the newest
    #[arg(long, value_name = "ID")]
    backup: Option<String>,
    /// An empty or new directory
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// The node's number and addresses
    #[arg(long, value_name = "N=HOST:PEERPORT,HOST:CLIENTPORT", value_parser = init::parse_member, default_value = init::DEFAULT_MEMBER)]
    member: GenesisMember,
    /// Restore the backup even if it may lack acknowledged changes, because it is unconfirmed by a majority or another
    /// backup has more data
    #[arg(long)]
    accept_loss: bool,
}

impl RepositoryArgs {
    fn storage(&self) -> Result<Box<dyn Storage>, CliError> {
        storage_at(&self.repository, &self.passphrase_file)
    }

    fn step(&self, kind: BackupStep, job: &JobArgs, is_one_off: bool) -> Result<Step<'_>, CliError> {
        Ok(Step {
            kind,
            location: location_of(&self.repository)?,
            passphrase_file: &self.passphrase_file,
            data_dir: data_dir_of(job.data.as_deref(), job.config.as_deref())?,
            purpose: if is_one_off { Purpose::OneOff } else { Purpose::Routine },
        })
    }
}

fn location_of(repository: &Path) -> Result<Location, UsageError> {
    Location::parse(repository).map_err(|error| UsageError(format!("name a folder, or {error}")))
}

fn storage_at(repository: &Path, passphrase_file: &Path) -> Result<Box<dyn Storage>, CliError> {
    Ok(location_of(repository)?.storage(&EnvFile::beside(passphrase_file))?)
}

fn data_dir_of(data: Option<&Path>, config: Option<&Path>) -> Result<Option<PathBuf>, CliError> {
    Ok(match (data, config) {
        (Some(data), _) => Some(data.into()),
        (None, Some(config)) => Some(Config::load(config)?.data_dir),
        (None, None) => None,
    })
}

impl Backup {
    /// Runs the subcommand, or creates a backup if none is given. Prints the result.
    pub(crate) fn run(self) -> Result<(), CliError> {
        if let Some(action) = self.action {
            return action.run();
        }
        let data_dir = data_dir_of(self.data.as_deref(), self.config.as_deref())?;
        let (Some(data_dir), Some(to), Some(passphrase_file)) = (data_dir, &self.to, &self.passphrase_file) else {
            return Err(UsageError("give --config or --data, --to and --passphrase-file".into()).into());
        };

        let step = Step {
            kind: BackupStep::Backup,
            location: location_of(to)?,
            passphrase_file,
            data_dir: Some(data_dir.clone()),
            purpose: if self.interval.is_some() { Purpose::Scheduled } else { Purpose::Routine },
        };
        step.run(|storage| self.back_up(&data_dir, storage, &keys::read_passphrase(passphrase_file)?))
    }

    fn back_up(&self, data_dir: &Path, storage: &dyn Storage, passphrase: &[u8]) -> Result<(), CliError> {
        let options = CreateOptions { reread: self.reread, interval: self.interval };
        let created = job::when_unlocked(self.wait, || create::create(data_dir, storage, passphrase, options))?;

        print_line(&if self.json { created_json(&created).to_string() } else { created_text(&created) })?;
        if let Some(other) = &created.other_history {
            print_warning(&format!(
                "this repository holds two histories. This node doesn't continue {}, which may hold work that it lacks. \
                 `prune` keeps both. See \"Two histories\" in docs/operating/emergencies.md.",
                describe_backup(other)
            ));
        }
        incomplete_warning(&created).map_or(Ok(()), |why| Err(UnconfirmedBackup(why).into()))
    }
}

impl Action {
    fn run(self) -> Result<(), CliError> {
        match self {
            Self::Init { to, passphrase_file, json } => print_line(&init_repository(&to, &passphrase_file, json)?),
            Self::List(from) => {
                let listed = list(&*from.storage()?, &keys::read_passphrase(&from.passphrase_file)?)?;
                print_line(&if from.json { list_json(&listed).to_string() } else { list_text(&listed) })
            }
            Self::Verify { from, backup, all, scratch, full_every, job } => {
                let which = match &backup {
                    _ if all => Selection::All,
                    Some(id) => Selection::One(id),
                    None => full_every.map_or(Selection::Newest, Selection::NewFiles),
                };
                let scratch = scratch.unwrap_or_else(scratch::default_parent);

                from.step(BackupStep::Verify, &job, all || backup.is_some())?.run(|storage| {
                    let passphrase = keys::read_passphrase(&from.passphrase_file)?;
                    let results =
                        job::when_unlocked(job.wait, || verify::verify(storage, &passphrase, which, &scratch))?;
                    report_verification(storage, &results, from.json)
                })
            }
            Self::Prune { from, keep, keep_daily, drop_cluster, drop_history, job } => {
                let retention = Retention {
                    days: keep_daily,
                    drop_cluster: drop_cluster.as_deref(),
                    drop_history: drop_history.as_deref(),
                    ..Retention::newest(keep as usize)
                };

                from.step(BackupStep::Prune, &job, drop_cluster.is_some() || drop_history.is_some())?.run(|storage| {
                    let passphrase = keys::read_passphrase(&from.passphrase_file)?;
                    let pruned = job::when_unlocked(job.wait, || prune::prune(storage, &passphrase, retention))?;
                    print_line(&if from.json { pruned_json(&pruned).to_string() } else { pruned_text(&pruned) })
                })
            }
        }
    }
}

/// Prints the results, and fails unless all backups are good.
fn report_verification(storage: &dyn Storage, results: &[VerifyResult], json: bool) -> Result<(), CliError> {
    print_line(&if json { verify_results_json(results).to_string() } else { verify_results_text(results) })?;

    let errors: Vec<_> = results.iter().filter_map(|result| result.outcome.as_ref().err()).collect();
    let Some(first) = errors.first() else { return Ok(()) };
    let summary = match errors.iter().filter(|error| !error.is_inaccessible()).count() {
        0 => return Err(format!("{} could not be read: {first}", phrases::count(errors.len(), "backup")).into()),
        _ if results.len() == 1 => "the backup is damaged".to_owned(),
        damaged => format!("{damaged} of {} backups are damaged", results.len()),
    };

    // A full scratch disk, for example, leaves no note of damage.
    if Failures::of(storage).data_dirs().iter().any(|data_dir| failures::any(data_dir)) {
        Err(DamageFound(summary).into())
    } else {
        Err(format!("{summary}: {first}").into())
    }
}

impl Restore {
    /// Restores the backup and prints the result.
    pub(crate) fn run(self) -> Result<(), CliError> {
        let passphrase = keys::read_passphrase(&self.from.passphrase_file)?;
        let choice = RestoreOptions { backup: self.backup.as_deref(), accept_loss: self.accept_loss };
        let restored = restore::restore(&*self.from.storage()?, &passphrase, choice, &self.data, self.member)?;
        if !restored.former.is_drill {
            restored.former.warn_if_running()?;
        }

        if self.from.json {
            let report = json!({
                "backup": manifest_json(&restored.manifest),
                "cluster_id": restored.cluster_id,
                "node": restored.node,
                "data": self.data.display().to_string(),
                "ended_tokens": restored.ended_tokens,
            });
            return print_line(&report.to_string());
        }
        let RestoredNode { manifest, cluster_id, node, .. } = restored;
        print_line(&format!(
            "Restored {} to {}.\nIt is node {node} of the new cluster {cluster_id}. Everyone has to sign in again.\n\
             Start it with `sudo lectern-server setup --host NAME` if it is in /var/lib/lectern, or else with \
             `lectern-server run`. More nodes can join with empty data directories.",
            describe_backup(&manifest),
            self.data.display()
        ))
    }
}

fn init_repository(to: &Path, passphrase_file: &Path, json: bool) -> Result<String, CliError> {
    let storage = storage_at(to, passphrase_file)?;
    let is_generated = keys::create_passphrase_file(passphrase_file)?;
    let repository_id = Repository::init(&*storage, &keys::read_passphrase(passphrase_file)?)?;
    if storage.keeps_deleted_files() {
        job::warn_of_versions(&to.display());
    }
    if json {
        let (repository, passphrase_file) = (to.display().to_string(), passphrase_file.display().to_string());
        let report = json!({
            "repository_id": repository_id,
            "repository": repository,
            "passphrase_file": passphrase_file,
            "passphrase_made": is_generated,
        });
        return Ok(report.to_string());
    }
    let advice = if is_generated { "A random passphrase was written to" } else { "Its passphrase is in" };
    Ok(format!(
        "Created a repository for backups in {}.\n{advice} {}. Keep a copy of it elsewhere: without it you can't \
         restore anything.",
        to.display(),
        passphrase_file.display()
    ))
}

/// A backup's id, with its manifest or the error from reading the manifest.
type ListedBackup = (String, Result<Manifest, BackupError>);

fn list(storage: &dyn Storage, passphrase: &[u8]) -> Result<Vec<ListedBackup>, BackupError> {
    let repository = Repository::open(storage, passphrase, Access::Read)?;
    let read = |id: String| {
        let manifest = repository.manifest(&id);
        (id, manifest)
    };
    Ok(repository.backups()?.into_iter().map(read).collect())
}

/// Formats Unix milliseconds as an RFC 3339 timestamp, like the other Lectern programs.
pub(super) fn format_time(ms: i64) -> String {
    Timestamp::from_millisecond(ms).map_or_else(|_| ms.to_string(), |time| time.to_string())
}

fn manifest_json(manifest: &Manifest) -> Value {
    json!({
        "backup_id": manifest.id,
        "created_at": format_time(manifest.created_at_ms),
        "cluster_id": manifest.cluster_id,
        "node": manifest.node,
        "epoch": manifest.epoch,
        "history": manifest.history,
        "index": manifest.index,
        "term": manifest.term,
        "chain": manifest.chain,
        "feature_level": manifest.feature_level,
        "state_time": format_time(manifest.state_time_ms),
        "confirmed": manifest.confirmed,
        "version": manifest.version,
        "files": manifest.files.len(),
        "bytes": manifest.bytes(),
        "added_bytes": manifest.added_bytes,
    })
}

/// Describes a backup in a short phrase, for use inside a sentence.
fn describe_backup(manifest: &Manifest) -> String {
    format!(
        "backup {} (entry {} of cluster {}, made {} at node {})",
        manifest.id,
        manifest.index,
        manifest.cluster_id,
        format_time(manifest.created_at_ms),
        manifest.node
    )
}

fn created_json(created: &Created) -> Value {
    let mut value = manifest_json(&created.manifest);
    value["added_files"] = created.added_files.into();
    value["missing_entries"] = created.missing_entries.into();
    value["other_cluster"] = created.other_cluster.clone().into();
    value["other_history"] = created.other_history.as_ref().map(manifest_json).into();
    value
}

fn created_text(Created { manifest, added_files, other_cluster, .. }: &Created) -> String {
    let warn = |id| format!("\nWarning: the previous backup here is of another cluster, {id}. Its backups are kept.");
    let warning = other_cluster.as_ref().map_or_default(warn);
    format!(
        "Created {}: {} files, {} bytes. {added_files} files and {} bytes are new in the repository.{warning}",
        describe_backup(manifest),
        manifest.files.len(),
        manifest.bytes(),
        manifest.added_bytes
    )
}

/// Returns a warning with advice if the backup may lack acknowledged changes.
fn incomplete_warning(Created { manifest, missing_entries, .. }: &Created) -> Option<String> {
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

fn list_json(listed: &[ListedBackup]) -> Value {
    let entry_json = |(id, manifest): &ListedBackup| match manifest {
        Ok(manifest) => manifest_json(manifest),
        Err(problem) => json!({ "backup_id": id, "problem": problem.to_string() }),
    };
    json!({ "backups": listed.iter().map(entry_json).collect::<Vec<_>>() })
}

fn list_text(listed: &[ListedBackup]) -> String {
    if listed.is_empty() {
        return "No backups yet.".into();
    }
    let clusters: BTreeSet<_> = listed.iter().flat_map(|(_, manifest)| manifest).map(cluster_label).collect();
    let last_columns = |confirmed: &str, cluster: &str| {
        if clusters.len() > 1 { format!("{confirmed:9}  {cluster}") } else { confirmed.to_owned() }
    };
    let mut lines = vec![format!(
        "{:26}  {:24}  {:>4}  {:>12}  {:>14}  {:>14}  {}",
        "backup",
        "made",
        "node",
        "entry",
        "bytes",
        "added",
        last_columns("confirmed", "cluster")
    )];
    lines.extend(listed.iter().map(|(id, manifest)| match manifest {
        Ok(manifest) => format!(
            "{id}  {:24}  {:>4}  {:>12}  {:>14}  {:>14}  {}",
            format_time(manifest.created_at_ms),
            manifest.node,
            manifest.index,
            manifest.bytes(),
            manifest.added_bytes,
            last_columns(if manifest.confirmed { "yes" } else { "no" }, &cluster_label(manifest))
        ),
        Err(problem) => format!("{id}  {problem}"),
    }));
    lines.join("\n")
}

fn cluster_label(Manifest { cluster_id, history, .. }: &Manifest) -> String {
    if history.is_empty() { cluster_id.clone() } else { format!("{cluster_id}, forked at backup {history}") }
}

fn verify_results_json(results: &[VerifyResult]) -> Value {
    let result_json = |VerifyResult { id, outcome }: &VerifyResult| match outcome {
        Ok(Verified { manifest, extent }) => {
            let mut value = manifest_json(manifest);
            value["good"] = true.into();
            value["complete"] = matches!(extent, Extent::Complete { .. }).into();
            match *extent {
                Extent::Complete { rows } => value["rows"] = rows.into(),
                Extent::NewFiles { files, bytes } => {
                    value["read_files"] = files.into();
                    value["read_bytes"] = bytes.into();
                }
            }
            value
        }
        Err(problem) => json!({ "backup_id": id, "good": false, "problem": problem.to_string() }),
    };
    json!({ "backups": results.iter().map(result_json).collect::<Vec<_>>() })
}

fn verify_results_text(results: &[VerifyResult]) -> String {
    let lines = results.iter().map(|VerifyResult { id, outcome }| match outcome {
        Ok(Verified { manifest, extent: Extent::Complete { rows } }) => {
            format!("OK: {}; {} files, {rows} rows.", describe_backup(manifest), manifest.files.len())
        }
        Ok(Verified { manifest, extent: Extent::NewFiles { files, bytes } }) => {
            format!(
                "OK: {}; read back {} of {bytes} bytes.",
                describe_backup(manifest),
                phrases::count(*files, "new file")
            )
        }
        Err(problem) if problem.is_inaccessible() => format!("NOT CHECKED: backup {id}: {problem}"),
        Err(problem) => format!("DAMAGED: backup {id}: {problem}"),
    });
    lines.collect::<Vec<_>>().join("\n")
}

fn pruned_json(pruned: &Pruned) -> Value {
    let Pruned { backups, kept, files, bytes, oldest_ms, clusters } = pruned;
    let oldest = oldest_ms.map(format_time);
    json!({
        "deleted": backups, "kept": kept, "deleted_files": files, "deleted_bytes": bytes, "oldest": oldest,
        "clusters": clusters,
    })
}

fn pruned_text(pruned: &Pruned) -> String {
    let Pruned { backups, kept, files, bytes, oldest_ms, clusters } = pruned;
    let oldest = oldest_ms.map(|ms| format!(" What was purged before {} is in none of them.", format_time(ms)));
    let of_clusters = if *clusters > 1 { format!(", of {clusters} clusters or histories") } else { String::new() };
    format!(
        "Deleted {} with {} of {bytes} bytes; {} left{of_clusters}.{}",
        phrases::count(backups.len(), "backup"),
        phrases::count(*files, "file"),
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
    fn backup_requires_node_repository_and_passphrase() {
        let backup = parse(&["--data", "d", "--to", "r", "--passphrase-file", "p", "--json"]).unwrap();
        assert!(backup.action.is_none() && backup.json);
        assert_eq!((backup.data, backup.to), (Some("d".into()), Some("r".into())));
        assert!(parse(&["--config", "c", "--to", "r", "--passphrase-file", "p"]).unwrap().config.is_some());
        for invalid_args in [
            &["--to", "r", "--passphrase-file", "p"][..],
            &["--data", "d", "--config", "c", "--to", "r", "--passphrase-file", "p"],
            &["--data", "d", "--passphrase-file", "p"],
            &["--data", "d", "--to", "r"],
            &[],
        ] {
            assert!(parse(invalid_args).is_err(), "{invalid_args:?}");
        }
    }

    #[test]
    fn subcommands_take_their_own_arguments() {
        let list = parse(&["list", "--from", "r", "--passphrase-file", "p"]).unwrap();
        assert!(matches!(list.action, Some(Action::List(_))));
        assert!(parse(&["list"]).is_err());
        assert!(parse(&["prune", "--from", "r", "--passphrase-file", "p", "--keep", "0"]).is_err());
        assert!(parse(&["--data", "d", "list", "--from", "r", "--passphrase-file", "p"]).is_err());
    }
}
