//! A server without Raft, disks or sockets: the real domain in memory, behind the real gRPC contract.
//!
//! A bearer token is its owner's username.

mod custom;
mod methods;
mod transport;
mod workers;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use lectern_lms::testing::World;
use lectern_lms::{ALL_TABLES, Event, Failure, Order, Reason, Store as _, Table, View, home, jobs, phrases, watch};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Advance, Refusal, outcome};
use lectern_proto::v1;
use lectern_rpc::encode;
use lectern_test_kit::fake_moodle::FakeMoodle;
use tokio::sync::mpsc;
use tonic::{Code, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

pub(crate) use custom::PASSWORD;

/// The address that the apps are given. Nothing connects to it.
pub(crate) const ADDRESS: &str = "127.0.0.1:1";

type Responses = mpsc::UnboundedSender<Result<Bytes, Status>>;

/// A handle to a server.
#[derive(Clone)]
pub struct Server(Arc<Mutex<State>>);

/// An outage that starts after some more calls.
#[derive(Clone, Copy, Debug)]
pub struct Outage {
    /// How many calls still succeed.
    pub after_calls: u32,
    /// Whether writes are still applied, so that only their answers are lost.
    pub applies_writes: bool,
}

/// A call that the server has answered.
pub(crate) struct LoggedCall {
    pub path: String,
    pub is_write: bool,
    pub request: Bytes,
    pub refusal: Option<Status>,
}

impl LoggedCall {
    /// Returns the refusal's message, if the caller's role was the reason.
    pub fn wrong_role(&self) -> Option<&str> {
        let refusal = self.refusal.as_ref()?;
        (refusal.get_details_error_info()?.reason == Reason::WrongRole.as_str()).then(|| refusal.message())
    }
}

pub(crate) struct State {
    pub world: World,
    pub outage: Option<Outage>,
    pub calls: Vec<LoggedCall>,
    /// For a seeded bug: whose rights every write has, whoever is signed in.
    pub writer: Option<&'static str>,
    /// Each server has its own, which starts without columns.
    moodle: FakeMoodle,
    /// The open watches, each with its token.
    watchers: Vec<(String, Responses)>,
}

/// The metadata of a call.
#[derive(Default)]
struct Caller {
    token: String,
    idempotency_key: String,
}

impl Caller {
    fn named(username: &str) -> Self {
        Self { token: username.into(), ..Self::default() }
    }
}

impl Server {
    /// Starts a new cluster with an administrator, a runner and a tutor.
    pub(crate) fn found() -> Self {
        let server = Self::with_world(World::new());
        server.state().found();
        server.state().add_workers();
        server
    }

    /// Returns another server with a copy of this one's data.
    pub(crate) fn fork(&self) -> Self {
        Self::with_world(self.state().world.clone())
    }

    fn with_world(world: World) -> Self {
        let moodle = FakeMoodle::in_memory(crate::moodle::site());
        Self(Arc::new(Mutex::new(State {
            world,
            outage: None,
            calls: Vec::new(),
            writer: None,
            moodle,
            watchers: Vec::new(),
        })))
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the only Moodle that the apps can reach.
    pub fn moodle(&self) -> FakeMoodle {
        self.state().moodle.clone()
    }

    /// Returns the path of the apps' first call, apart from those for the status.
    pub fn first_call(&self) -> Option<String> {
        self.state().calls.iter().map(|call| call.path.clone()).find(|path| !path.ends_with("/GetStatus"))
    }

    /// Starts or ends an outage.
    pub fn set_outage(&self, outage: Option<Outage>) {
        self.state().outage = outage;
    }

    /// Returns true if a record holds `text`. Responses that are kept for retries don't count.
    pub fn stores(&self, text: &str) -> bool {
        let state = self.state();
        ALL_TABLES.iter().filter(|table| **table != Table::Idempotency).any(|table| {
            let rows = state.world.store.range(*table, &[], None, Order::Ascending, usize::MAX);
            rows.expect("memory can be read").iter().any(|(_, value)| contains(value, text))
        })
    }
}

pub(crate) fn contains(bytes: &[u8], text: &str) -> bool {
    String::from_utf8_lossy(bytes).contains(text)
}

impl State {
    /// Moves the cluster's clock, and does the work that has become due.
    pub fn pass_time(&mut self, ms: i64) {
        self.world.now_ms += ms;
        while jobs::next_due(&self.world.store).expect("memory can be read").is_some_and(|at| at <= self.world.now_ms) {
            self.apply_internal(Body::Advance(Advance::default()));
        }
        self.run_waiting_tests();
    }

    /// Records that the cluster had no leader for the next `ms` milliseconds.
    pub fn pass_time_without_leader(&mut self, ms: i64) {
        self.apply_internal(Body::Advance(Advance::default()));
        let leaderless_since_ms = Some(self.world.now_ms);
        self.world.now_ms += ms;
        self.apply_internal(Body::Advance(Advance { leaderless_since_ms, ..Advance::default() }));
    }

    fn read<T>(&self, caller: &Caller, query: impl FnOnce(&View<'_>) -> lectern_lms::Result<T>) -> Result<T, Status> {
        self.world.query_raw(&caller.token, query).map_err(failure_status)
    }

    /// Applies a command, and returns its encoded response.
    fn apply(&mut self, caller: &Caller, command: Body) -> Result<Bytes, Status> {
        let outcome = self.world.run_with_key(&caller.token, &caller.idempotency_key, command);
        for event in &self.world.events {
            self.notify(event);
        }

        match outcome.result.expect("every command has an outcome") {
            outcome::Result::Response(response) => Ok(phrases::append_import_rows(response, &outcome.rows).into()),
            outcome::Result::Refusal(refusal) => Err(refusal_status(refusal)),
        }
    }

    fn apply_and_decode<R: prost::Message + Default>(&mut self, caller: &Caller, command: Body) -> Result<R, Status> {
        Ok(R::decode(self.apply(caller, command)?).expect("a response has its method's type"))
    }

    fn apply_internal(&mut self, command: Body) {
        self.apply(&Caller::default(), command).expect("a node's own command is accepted");
    }

    fn notify(&self, event: &Event) {
        for (token, responses) in self.watchers.iter().filter(|(_, responses)| !responses.is_closed()) {
            let visible = self.read(&Caller::named(token), |view| {
                if !watch::may_see(view.store, view.actor.user_id(), view.actor.rights().admin, event)? {
                    return Ok(None);
                }
                Ok(Some(encode(&v1::WatchEvent {
                    index: event.index,
                    kind: event.kind.into(),
                    course_id: event.course_id.clone(),
                    id: event.id.clone(),
                    at_ms: event.at_ms,
                    is_forum_post: event.is_forum_post(),
                    unread: home::unread_after_post(view, event)?.map(Box::new),
                    ..Default::default()
                })))
            });
            if let Some(response) = visible.transpose() {
                let _ = responses.send(response);
            }
        }
    }
}

fn status(code: Code, reason: &str, message: &str) -> Status {
    Status::with_error_details(code, message, ErrorDetails::with_error_info(reason, "lectern", []))
}

fn failure_status(failure: Failure) -> Status {
    match failure {
        Failure::Refused(refusal) => refusal_status(refusal.to_proto()),
        Failure::Store(error) => panic!("{error}"),
    }
}

fn refusal_status(refusal: Refusal) -> Status {
    let sentence = phrases::sentence(&refusal);
    let mut metadata: std::collections::HashMap<_, _> = refusal.metadata.into_iter().collect();
    if !sentence.advice.is_empty() {
        metadata.insert("advice".into(), sentence.advice);
    }

    let mut details = ErrorDetails::with_error_info(refusal.reason, "lectern", metadata);
    for row in &refusal.rows {
        details.add_bad_request_violation(format!("line {}", row.line), phrases::row_message(row));
    }
    Status::with_error_details(Code::from_i32(refusal.code), sentence.message, details)
}
