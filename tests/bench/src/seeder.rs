//! Fills a stopped cluster with years' worth of data within minutes.
//!
//! Commands are applied directly to one node's state, using the same code and tables as a running node. This skips the
//! Raft log, the network and password hashing. The state is then copied to every node. The result is the same as if the
//! commands had been sent through the API, and permissions are checked as usual.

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

use crate::BenchResult;
use crate::system::NODES;

const BATCH_SIZE: usize = 256;
const CACHE_BYTES: usize = 256 << 20;
const WRITE_BUFFER_BYTES: usize = 64 << 20;
const DAY_MS: i64 = 24 * 60 * 60 * 1000;
const IMPORT_SIZE: usize = 5_000;
/// A hash that matches no password. Users who have it can only authenticate with their tokens.
const NO_PASSWORD: &str = "*";

/// The user on whose behalf a command runs, identified by their token id.
pub type Actor = Vec<u8>;

/// Writes directly to the state of a stopped cluster.
pub struct Seeder {
    state: StateDb,
    /// The log position that the node had applied when it stopped. Seeded commands never enter the log.
    applied: AppliedMeta,
    /// An index that grows with each batch of commands. The store uses this index to tell newer writes from older ones.
    write_index: u64,
    /// The password hash of new students.
    password_hash: String,
}

/// Returns the actor that `token` belongs to.
pub fn actor(token: &Secret) -> BenchResult<Actor> {
    Ok(token_id(token.expose()).ok_or("a token has another shape")?.to_vec())
}

impl Seeder {
    /// Stops all nodes and opens the state of the node with the lowest applied index. Every node's log has all entries
    /// up to that index.
    pub fn open(cluster: &mut Cluster) -> BenchResult<Self> {
        cluster.await_caught_up();
        for node in 1..=NODES {
            if cluster.terminate(node) != Some(0) {
                return Err(format!("node {node} did not stop in order").into());
            }
        }
        let mut furthest_behind = None;
        for node in 1..=NODES {
            let stopped = StoppedNode::open(&cluster.data_dir(node))?;
            if stopped.view.state_directory.is_some() {
                return Err(format!("node {node} has its state from a snapshot").into());
            }
            let applied = stopped.state()?.ok_or("a node that ran has a state")?.meta()?;
            if furthest_behind.as_ref().is_none_or(|(_, other): &(u32, AppliedMeta)| applied.index < other.index) {
                furthest_behind = Some((node, applied));
            }
        }
        let (node, applied) = furthest_behind.ok_or("there are no nodes")?;
        // Write the seeded data in node 1's directory. `close` later copies that data over the states of the other
        // nodes.
        let from = state_dir(cluster, node)?;
        let into = state_dir(cluster, 1)?;
        if node != 1 {
            copy_state_dir(&from, &into)?;
        }
        let state = StateDb::open(&into, &Caches::new(CACHE_BYTES, WRITE_BUFFER_BYTES))?;
        Ok(Self { state, write_index: applied.index, applied, password_hash: NO_PASSWORD.into() })
    }

    /// Gives later students the password of an existing account. Checking it costs as much as checking their own.
    pub fn share_password_of(&mut self, username: &str) -> BenchResult<()> {
        let account = auth::credentials(&self.state.newest(), username)?.ok_or("there is no such account")?;
        self.password_hash = account.password_hash;
        Ok(())
    }

    /// Applies the commands in order. Returns an error if one is refused.
    pub fn apply(&mut self, commands: impl IntoIterator<Item = (Actor, Body)>) -> BenchResult<()> {
        let mut commands = commands.into_iter().peekable();
        while commands.peek().is_some() {
            let newest = self.state.newest();
            let mut overlay = Overlay::new(&newest);
            for (token_id, body) in commands.by_ref().take(BATCH_SIZE) {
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
                    return Err(format!("refused: {}", lectern_lms::phrases::sentence(&refusal).message).into());
                }
            }
            self.write_index += 1;
            let meta = AppliedMeta { index: self.write_index, ..self.applied.clone() };
            self.state.write(&StateWrite { changes: overlay.into_changes(), meta, members: None })?;
        }
        Ok(())
    }

    /// Creates `count` accounts, enrols them as students in `courses` and signs them in. Returns their usernames and
    /// tokens.
    pub fn add_students(
        &mut self,
        admin: &Actor,
        courses: &[String],
        prefix: &str,
        count: usize,
    ) -> BenchResult<Vec<Person>> {
        let names: Vec<String> = (0..count).map(|number| username(prefix, number)).collect();
        for (course, names) in
            courses.iter().flat_map(|course| names.chunks(IMPORT_SIZE).map(move |chunk| (course, chunk)))
        {
            self.apply([(admin.clone(), Body::ImportRoster(roster_request(course, names)))])?;
        }
        let mut students = Vec::with_capacity(count);
        for names in names.chunks(BATCH_SIZE) {
            students.extend(self.sign_in(admin, names)?);
        }
        Ok(students)
    }

    fn sign_in(&mut self, admin: &Actor, names: &[String]) -> BenchResult<Vec<Person>> {
        let (mut codes, mut activations, mut students) = (Vec::new(), Vec::new(), Vec::new());
        for username in names {
            let account = auth::credentials(&self.state.newest(), username)?.ok_or("an import makes accounts")?;
            let user_id = account.user.unwrap_or_default().user_id;
            let token = new_token()?;
            // Nobody ever types this code, so any hash works.
            let code_hash = token.id.clone();
            codes.push(UserCode { user_id: user_id.clone(), code_hash: code_hash.clone() });
            let activation = ActivateAccount {
                user_id,
                code_hash,
                password_hash: self.password_hash.clone(),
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

    /// Closes the state, and starts the nodes on it.
    pub fn restart(self, cluster: &mut Cluster) -> BenchResult<()> {
        self.close(cluster)?;
        cluster.start_all();
        cluster.await_caught_up();
        Ok(())
    }

    /// Copies the seeded state to every node. On restart, the nodes resume from the applied index that `open` found.
    pub fn close(self, cluster: &Cluster) -> BenchResult<()> {
        let Self { state, applied, .. } = self;
        state.write(&StateWrite { changes: Vec::new(), meta: applied, members: None })?;
        state.sync()?;
        drop(state);
        let from = state_dir(cluster, 1)?;
        (2..=NODES).try_for_each(|node| copy_state_dir(&from, &state_dir(cluster, node)?))
    }
}

/// A signed-in student who can submit work.
#[derive(Clone)]
pub struct Person {
    pub username: String,
    /// The student's session token.
    pub token: Secret,
}

/// Returns the username of a seeded student.
pub fn username(prefix: &str, number: usize) -> String {
    format!("{prefix}{number:05}")
}

/// Returns the import that creates these accounts and enrols them as students.
pub fn roster_request(course: &str, names: &[String]) -> v1::ImportRosterRequest {
    let enrollments = names.iter().map(|name| format!("{course},sis-{name},student,,active\n"));
    let users = names.iter().map(|name| format!("sis-{name},{name},{name},,active\n"));
    let csv = |head: &str, rows: &mut dyn Iterator<Item = String>| format!("{head}\n{}", rows.collect::<String>());
    v1::ImportRosterRequest {
        course: course.into(),
        enrollments_csv: csv("course_id,user_id,role,section_id,status", &mut { enrollments }).into_bytes(),
        users_csv: csv("user_id,login_id,full_name,email,status", &mut { users }).into_bytes(),
        ..Default::default()
    }
}

fn state_dir(cluster: &Cluster, node: u32) -> BenchResult<PathBuf> {
    Ok(DataDir::lock(&cluster.data_dir(node))?.state(INITIAL_STATE))
}

/// Replaces the directory `into` with a copy of `from`. State directories have no subdirectories.
fn copy_state_dir(from: &Path, into: &Path) -> BenchResult<()> {
    fs::remove_dir_all(into)?;
    fs::create_dir(into)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        fs::copy(entry.path(), into.join(entry.file_name()))?;
    }
    Ok(())
}
