//! A state that took years to gather, put into a stopped cluster within minutes.
//!
//! Commands are applied as a node applies them, by the same code and to the same tables, but to one node's state alone and without
//! log, network and passwords. Then every node gets that state. What is in the state afterwards is what the commands would have
//! left there had they been called; what a person cannot do is refused here, too.

use std::fs;
use std::path::{Path, PathBuf};

use lectern_client::{Secret, new_key};
use lectern_lms::{Overlay, apply, auth};
use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::v1::{ActivateAccount, Command, SetCodes, UserCode, command::Body, outcome};
use lectern_proto::v1;
use lectern_server::services::secrets::{new_token, token_id};
use lectern_server::store::{AppliedMeta, Caches, DataDir, INITIAL_STATE, StateDb, StateWrite, StoppedNode};
use lectern_tests::Cluster;
use prost::Message as _;

use crate::Outcome;
use crate::system::NODES;

/// Commands that are written together.
const BATCH: usize = 256;
const CACHE_BYTES: usize = 256 << 20;
const WRITE_BUFFER_BYTES: usize = 64 << 20;
const DAY_MS: i64 = 24 * 60 * 60 * 1000;
/// People enrolled by one import.
const IMPORTED: usize = 5_000;
/// No password has this hash: these people have their tokens alone.
const NO_PASSWORD: &str = "*";

/// An actor: the id of their token.
pub type Actor = Vec<u8>;

/// The state of a stopped cluster, open for more.
pub struct Stock {
    state: StateDb,
    /// The applied index of the log, which contains nothing of this.
    applied: AppliedMeta,
    /// Counts the batches, for the store tells newer from older by it.
    written: u64,
}

/// The actor to whom a token belongs.
pub fn actor(token: &Secret) -> Outcome<Actor> {
    Ok(token_id(token.expose()).ok_or("a token has another shape")?.to_vec())
}

impl Stock {
    /// Stops every node, and opens the state of the one that is least far: whatever it has applied, all have in their logs.
    pub fn open(cluster: &mut Cluster) -> Outcome<Self> {
        cluster.await_caught_up();
        for node in 1..=NODES {
            if cluster.terminate(node) != Some(0) {
                return Err(format!("node {node} did not stop in order").into());
            }
        }
        let mut least = None;
        for node in 1..=NODES {
            let stopped = StoppedNode::open(&cluster.data_dir(node))?;
            if stopped.view.state_directory.is_some() {
                return Err(format!("node {node} has its state from a snapshot").into());
            }
            let applied = stopped.state()?.ok_or("a node that ran has a state")?.meta()?;
            if least.as_ref().is_none_or(|(_, other): &(u32, AppliedMeta)| applied.index < other.index) {
                least = Some((node, applied));
            }
        }
        let (node, applied) = least.ok_or("there are no nodes")?;
        // The other nodes' are replaced in the end.
        let from = state_of(cluster, node)?;
        let into = state_of(cluster, 1)?;
        if node != 1 {
            copy(&from, &into)?;
        }
        let state = StateDb::open(&into, &Caches::new(CACHE_BYTES, WRITE_BUFFER_BYTES))?;
        Ok(Self { state, written: applied.index, applied })
    }

    /// Applies commands in their order. One that is refused is an error.
    pub fn apply(&mut self, commands: impl IntoIterator<Item = (Actor, Body)>) -> Outcome<()> {
        let mut commands = commands.into_iter().peekable();
        while commands.peek().is_some() {
            let newest = self.state.newest();
            let mut overlay = Overlay::new(&newest);
            for (token_id, body) in commands.by_ref().take(BATCH) {
                let command = Command {
                    version: COMMAND_VERSION,
                    token_id,
                    id_seed: new_key(),
                    body: Some(body),
                    ..Command::default()
                };
                let (index, term) = (self.applied.index, self.applied.term);
                let done = apply(index, term, &command.encode_to_vec(), &mut overlay)?;
                if let Some(outcome::Result::Refusal(refusal)) = done.outcome.result {
                    return Err(format!("refused: {}", lectern_lms::words::sentence(&refusal).message).into());
                }
            }
            self.written += 1;
            let meta = AppliedMeta { index: self.written, ..self.applied.clone() };
            self.state.write(&StateWrite { changes: overlay.into_changes(), meta, members: None })?;
        }
        Ok(())
    }

    /// Makes accounts, enrols them in these courses as students, and signs them in. Returns their usernames and tokens.
    pub fn students(&mut self, admin: &Actor, courses: &[String], prefix: &str, count: usize) -> Outcome<Vec<Person>> {
        let names: Vec<String> = (0..count).map(|number| format!("{prefix}{number:05}")).collect();
        for (course, names) in courses.iter().flat_map(|course| names.chunks(IMPORTED).map(move |some| (course, some)))
        {
            self.apply([(admin.clone(), Body::ImportRoster(roster(course, names)))])?;
        }
        let mut students = Vec::with_capacity(count);
        for names in names.chunks(BATCH) {
            students.extend(self.sign_in(admin, names)?);
        }
        Ok(students)
    }

    fn sign_in(&mut self, admin: &Actor, names: &[String]) -> Outcome<Vec<Person>> {
        let (mut codes, mut activations, mut students) = (Vec::new(), Vec::new(), Vec::new());
        for username in names {
            let account = auth::credentials(&self.state.newest(), username)?.ok_or("an import makes accounts")?;
            let user_id = account.user.unwrap_or_default().user_id;
            let token = new_token()?;
            // Nobody types this code, so any hash will do.
            let code_hash = token.id.clone();
            codes.push(UserCode { user_id: user_id.clone(), code_hash: code_hash.clone() });
            let activation = ActivateAccount {
                user_id,
                code_hash,
                password_hash: NO_PASSWORD.into(),
                new_token_id: token.id,
                token_name: "bench".into(),
                token_lifetime_ms: DAY_MS,
            };
            activations.push((Actor::new(), Body::ActivateAccount(activation)));
            students.push(Person { username: username.clone(), token: Secret::new(token.text) });
        }
        let codes = SetCodes { codes, lifetime_ms: DAY_MS, ..SetCodes::default() };
        self.apply([(admin.clone(), Body::SetCodes(codes))])?;
        self.apply(activations)?;
        Ok(students)
    }

    /// Gives every node this state. They go on from the entry that they had applied before.
    pub fn close(self, cluster: &Cluster) -> Outcome<()> {
        let Self { state, applied, .. } = self;
        state.write(&StateWrite { changes: Vec::new(), meta: applied, members: None })?;
        state.sync()?;
        drop(state);
        let from = state_of(cluster, 1)?;
        (2..=NODES).try_for_each(|node| copy(&from, &state_of(cluster, node)?))
    }
}

/// Somebody who can hand in.
#[derive(Clone)]
pub struct Person {
    /// Their username.
    pub username: String,
    /// The token of their session.
    pub token: Secret,
}

fn roster(course: &str, names: &[String]) -> v1::ImportRosterRequest {
    let enrollments = names.iter().map(|name| format!("{course},sis-{name},student,,active\n"));
    let users = names.iter().map(|name| format!("sis-{name},{name},{name},,active\n"));
    let csv = |head: &str, rows: &mut dyn Iterator<Item = String>| format!("{head}\n{}", rows.collect::<String>());
    v1::ImportRosterRequest {
        course: course.into(),
        enrollments_csv: csv("course_id,user_id,role,section_id,status", &mut { enrollments }).into_bytes(),
        users_csv: csv("user_id,login_id,full_name,email,status", &mut { users }).into_bytes(),
        preview: false,
        partial: false,
    }
}

/// Returns where a stopped node keeps its state.
fn state_of(cluster: &Cluster, node: u32) -> Outcome<PathBuf> {
    Ok(DataDir::lock(&cluster.data_dir(node))?.state(INITIAL_STATE))
}

/// Puts a copy of a state directory, which is flat, in the place of another.
fn copy(from: &Path, into: &Path) -> Outcome<()> {
    fs::remove_dir_all(into)?;
    fs::create_dir(into)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        fs::copy(entry.path(), into.join(entry.file_name()))?;
    }
    Ok(())
}
