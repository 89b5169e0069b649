//! Prints Raft log entries as JSON.

use std::collections::BTreeMap;
use std::io::Write;

use lectern_lms::{StoreExt as _, tables};
use lectern_proto::internal::v1::{Command, TokenRecord};
use lectern_raft::eraftpb::{ConfChangeSingle, Entry, EntryType};
use lectern_raft::{Mark, configuration_change, inspect_entries};
use prost::Message as _;
use serde_json::{Value, json};

use super::document::Document;
use super::message::{self, Messages};
use crate::store::{LogDb, StateDb};
use crate::subcommand::CliError;

/// The number of bytes to read from the log at a time.
const PAGE_BYTES: u64 = 4 << 20;

/// The range of log entries to show.
pub(super) struct Entries<'a> {
    pub(super) log: &'a LogDb,
    pub(super) messages: &'a Messages,
    pub(super) from: u64,
    pub(super) to: Option<u64>,
    pub(super) limit: usize,
}

/// Looks up and caches the owners of tokens, so that an entry's actor can be shown without revealing the token.
struct Actors<'a> {
    state: Option<&'a StateDb>,
    cache: BTreeMap<Vec<u8>, Option<String>>,
}

impl Entries<'_> {
    /// Writes the `entries` list. Then writes `more_entries`, which is true if the limit cut the list short.
    pub(super) fn write(
        &self,
        document: &mut Document<'_, impl Write>,
        state: Option<&StateDb>,
    ) -> Result<(), CliError> {
        let mut actors = Actors { state, cache: BTreeMap::new() };
        let (mut next, mut left) = (self.from, self.limit);
        document.list("entries")?;
        let more = 'pages: loop {
            let page = inspect_entries(self.log, next, PAGE_BYTES)?;
            if page.is_empty() {
                break false;
            }
            for (index, entry) in page {
                if self.to.is_some_and(|to| index > to) {
                    break 'pages false;
                }
                if left == 0 {
                    break 'pages true;
                }
                let row = match entry {
                    Ok(entry) => self.entry(&entry, &mut actors)?,
                    Err(problem) => json!({ "index": index, "problem": problem.to_string() }),
                };
                document.row(&row)?;
                left -= 1;
                next = index + 1;
            }
        };
        document.end_list()?;
        document.value("more_entries", &json!(more))?;
        Ok(())
    }

    fn entry(&self, entry: &Entry, actors: &mut Actors<'_>) -> Result<Value, CliError> {
        let mut row = json!({ "index": entry.index, "term": entry.term, "bytes": entry.data.len() });
        match entry.get_entry_type() {
            EntryType::EntryNormal if entry.data.is_empty() => row["kind"] = "empty".into(),
            EntryType::EntryNormal if Mark::settled_by(entry).is_some() => row["kind"] = "settlement".into(),
            EntryType::EntryNormal if self.cluster_change(&entry.data, &mut row) => {}
            EntryType::EntryNormal => {
                row["kind"] = "command".into();
                self.command(&entry.data, actors, &mut row)?;
            }
            EntryType::EntryConfChange | EntryType::EntryConfChangeV2 => {
                row["kind"] = "configuration".into();
                configuration(entry, &mut row);
            }
        }
        Ok(row)
    }

    /// If `data` is a membership change rather than a command, describes the change in `row` and returns true.
    fn cluster_change(&self, data: &[u8], row: &mut Value) -> bool {
        let Ok(shown) = self.messages.decode("ClusterEntry", data) else { return false };
        let mut shown = message::to_json(&shown);
        let Some(change) = shown.get_mut("change").map(Value::take) else { return false };
        row["kind"] = "cluster".into();
        row["actor"] = change["operator"].clone();
        row["content"] = change;
        true
    }

    fn command(&self, data: &[u8], actors: &mut Actors<'_>, row: &mut Value) -> Result<(), CliError> {
        let (Ok(shown), Ok(command)) = (self.messages.decode("Command", data), Command::decode(data)) else {
            row["problem"] = "this program cannot read the command".into();
            return Ok(());
        };
        row["actor"] = actors.name(&command.token_id)?;
        let shown = message::to_json(&shown);
        // The command's body is its only field that is a JSON object.
        let body = shown.as_object().and_then(|fields| fields.iter().find(|(_, value)| value.is_object()));
        row["command"] = body.map_or(Value::Null, |(name, _)| name.as_str().into());
        row["content"] = shown;
        Ok(())
    }
}

impl Actors<'_> {
    /// Looks up the token in the current state, and returns its owner's user id. Returns `null` if the token no longer
    /// exists or the command had no token.
    fn name(&mut self, token_id: &[u8]) -> Result<Value, CliError> {
        let Some(state) = self.state.filter(|_| !token_id.is_empty()) else { return Ok(Value::Null) };
        if !self.cache.contains_key(token_id) {
            let token: Option<TokenRecord> = state.newest().get(tables::Tokens, token_id)?;
            self.cache.insert(token_id.to_vec(), token.map(|token| token.user_id));
        }
        Ok(self.cache[token_id].clone().map_or(Value::Null, Value::from))
    }
}

fn configuration(entry: &Entry, row: &mut Value) {
    let Some(change) = configuration_change(entry) else {
        row["problem"] = "this program cannot read the change of the configuration".into();
        return;
    };
    let step =
        |step: &ConfChangeSingle| json!({ "node": step.node_id, "change": format!("{:?}", step.get_change_type()) });
    row["steps"] = change.changes.iter().map(step).collect();
    row["leaves_joint"] = change.changes.is_empty().into();
}
