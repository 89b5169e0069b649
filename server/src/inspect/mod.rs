//! `lectern-server inspect`: prints a stopped node's data as one JSON document.
//!
//! The output is streamed, one list row per line, so the command works on a node of any size. The command writes
//! nothing to the data directory. The node cannot be started while the command runs.
//!
//! Secrets and their hashes are shown as `(secret)`. This applies to protobuf fields marked with `(lectern.v1.secret)`,
//! and to the parts of table keys that `lectern_lms::shapes` marks as secret. The genesis file contains the cluster
//! secret and is never read.

mod document;
mod log;
mod message;
mod tables;

use std::io::{self, Write};
use std::path::PathBuf;

use clap::Args;
use lectern_lms::{ALL_TABLES, Table, lookup, to_hex};
use lectern_proto::internal::v1::MembersRecord;
use lectern_raft::membership::{Record, Roster};
use lectern_raft::{Identity, LogView, decode_conf_state, eraftpb::ConfState};
use prost::Message as _;
use serde_json::{Value, json};

use crate::store::{DataDirError, DiskProblem, StateDb, StoppedNode};
use crate::subcommand::CliError;
use document::Document;
use message::Messages;

/// The text shown instead of a secret.
const SECRET: &str = "(secret)";
/// The format version of the JSON document.
const FORMAT: u32 = 1;

pub(crate) const HELP: &str = "Print the data of a stopped node as one JSON document.

Its identity, the ends of its log and state, and the members:
  lectern-server inspect --data DIR
Entries of its log:
  lectern-server inspect --data DIR --log --from 1200
Rows of some tables, or of all:
  lectern-server inspect --data DIR --table users --table submissions
  lectern-server inspect --data DIR --tables --limit 0

The command changes nothing. It shows passwords, tokens, one-time codes and
their hashes as (secret). A list that --limit shortened has \"more\": true. Long
lists have one row per line, for tools that read lines.";

#[derive(Debug, Args)]
pub(crate) struct Inspect {
    /// The data directory of a stopped node
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// Show entries of the log
    #[arg(long)]
    log: bool,
    /// The first entry to show
    #[arg(long, value_name = "INDEX", requires = "log")]
    from: Option<u64>,
    /// The last entry to show
    #[arg(long, value_name = "INDEX", requires = "log")]
    to: Option<u64>,
    /// Show the rows of all tables
    #[arg(long)]
    tables: bool,
    /// Show the rows of this table; may be given several times
    #[arg(long, value_name = "NAME", value_parser = parse_table, conflicts_with = "tables")]
    table: Vec<Table>,
    /// Show only rows whose key starts with this text, such as an id or a name
    #[arg(long, value_name = "TEXT")]
    key: Option<String>,
    /// Show at most this many log entries, and this many rows per table; 0 for all
    #[arg(long, value_name = "N", default_value_t = 1000)]
    limit: usize,
}

fn parse_table(name: &str) -> Result<Table, String> {
    let found = ALL_TABLES.iter().find(|table| tables::name(**table) == name).copied();
    found.ok_or_else(|| {
        let names: Vec<String> = ALL_TABLES.iter().map(|table| tables::name(*table)).collect();
        format!("there is no table {name}; there are {}", names.join(", "))
    })
}

impl Inspect {
    /// Writes the JSON document to `out`. A broken pipe is not an error, since the reader may stop early.
    pub(crate) fn run(&self, out: &mut impl Write) -> Result<(), CliError> {
        match self.write(out) {
            Err(problem) if is_broken_pipe(&problem) => Ok(()),
            written => written,
        }
    }

    fn write(&self, out: &mut impl Write) -> Result<(), CliError> {
        let node = StoppedNode::open(&self.data).map_err(|problem| match problem {
            DiskProblem::DataDir(DataDirError::Locked(path)) => CliError::from(format!(
                "{} is in use by a running node or another command; stop that first (to look at a running node, use \
                 lectern-monitor)",
                path.display()
            )),
            problem => problem.into(),
        })?;
        let messages = Messages::new()?;
        let state = node.state()?;
        let limit = if self.limit == 0 { usize::MAX } else { self.limit };
        let mut document = Document::begin(out)?;
        document.value("format", &json!(FORMAT))?;
        document.value("identity", &identity(&node.view.identity))?;
        document.value("log", &log_json(&node.view))?;
        document.value(
            "state",
            &state.as_ref().map(|state| state_json(state, &messages)).transpose()?.unwrap_or(Value::Null),
        )?;
        if self.log {
            let from = self.from.unwrap_or(node.view.truncated.0 + 1);
            let entries = log::Entries { log: &node.log, messages: &messages, from, to: self.to, limit };
            entries.write(&mut document, state.as_ref())?;
        }
        let shown: &[Table] = if self.tables { ALL_TABLES } else { &self.table };
        if let (Some(state), false) = (&state, shown.is_empty()) {
            tables::write(&mut document, state, &messages, shown, self.key.as_deref(), limit)?;
        }
        document.end()?;
        Ok(())
    }
}

fn is_broken_pipe(problem: &CliError) -> bool {
    problem.downcast_ref::<io::Error>().is_some_and(|error| error.kind() == io::ErrorKind::BrokenPipe)
}

fn identity(identity: &Identity) -> Value {
    json!({
        "cluster_id": identity.cluster_id,
        "epoch": identity.epoch,
        "node": identity.node,
        "incarnation": identity.incarnation,
    })
}

fn log_json(view: &LogView) -> Value {
    let hard_state = &view.hard_state;
    let incarnations: serde_json::Map<String, Value> =
        view.incarnations.iter().map(|(node, incarnation)| (node.to_string(), json!(incarnation))).collect();
    json!({
        "hard_state": { "term": hard_state.term, "vote": hard_state.vote, "commit": hard_state.commit },
        "truncated": { "index": view.truncated.0, "term": view.truncated.1 },
        "last": view.last,
        "founding": view.initial_conf_state.as_ref().map(conf_state),
        "state_directory": view.state_directory,
        "recovery_unfinished": view.recovery_unfinished,
        "incarnations": incarnations,
        "removed": view.removed,
        "unmet": view.unmet,
    })
}

fn state_json(state: &StateDb, messages: &Messages) -> Result<Value, CliError> {
    let meta = state.meta()?;
    let cluster = lookup::cluster(&state.newest())?;
    Ok(json!({
        "index": meta.index,
        "term": meta.term,
        "chain": to_hex(meta.chain),
        "configuration": decode_conf_state(&meta.conf_state).as_ref().map(conf_state),
        "members": state.members()?.map(|record| members_json(messages, &record)).transpose()?,
        "cluster_id": cluster.cluster_id,
        "feature_level": cluster.feature_level,
        "now_ms": cluster.now_ms,
        "founded_at_ms": cluster.founded_at_ms,
    }))
}

/// Converts the encoded membership record to JSON. The state stores this record next to `applied`.
fn members_json(messages: &Messages, record: &[u8]) -> Result<Value, CliError> {
    let mut shown = message::to_json(&messages.decode("MembersRecord", record)?);
    let roster = Roster::decode(&MembersRecord::decode(record)?.roster)?;
    let node = |(node, record): (&u64, &Record)| -> Result<Value, CliError> {
        Ok(json!({
            "node": node,
            "stage": format!("{:?}", record.stage).to_lowercase(),
            "drained": record.drained,
            "incarnation": record.incarnation,
            "card": message::to_json(&messages.decode("MemberCard", &record.metadata)?),
        }))
    };
    shown["roster"] = roster.records().iter().map(node).collect::<Result<_, _>>()?;
    Ok(shown)
}

fn conf_state(conf_state: &ConfState) -> Value {
    json!({
        "voters": conf_state.voters,
        "learners": conf_state.learners,
        "voters_outgoing": conf_state.voters_outgoing,
        "learners_next": conf_state.learners_next,
        "auto_leave": conf_state.auto_leave,
    })
}
