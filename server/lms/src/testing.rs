//! A test harness for the domain logic: an in-memory store, with helpers to create users and courses and to run
//! commands.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{
    ClusterRecord, Command, CourseRecord, EnrollmentRecord, GateConnection, Outcome, Refusal, TokenRecord, UserRecord,
    outcome,
};
use lectern_proto::v1::{AccountRights, CourseState, EnrollmentState, EnrollmentType, User, UserState};
use lectern_proto::{COMMAND_VERSION, FORMAT};
use prost::Message;

use crate::access::actor::Actor;
use crate::access::context::Event;
use crate::access::prelude::*;
use crate::store::keys::Parts as _;
use crate::store::memory::MemoryStore;
use crate::store::overlay::{Change, Overlay};
use crate::store::tables::{Key, Keyed};
use crate::store::{encode, phrases, refusal};

/// An in-memory state machine with a clock and a log index that tests control.
#[derive(Clone)]
pub struct World {
    /// The tables.
    pub store: MemoryStore,
    /// The timestamp for the next command.
    pub now_ms: i64,
    /// The leader's clock while cluster time is unconfirmed, otherwise 0.
    pub unconfirmed_at_ms: i64,
    /// The ssh connection that commands arrive on, if any.
    pub gate: Option<GateConnection>,
    /// The fields that the simulated client doesn't know, as if it were an older release.
    pub unknown_fields: Vec<String>,
    /// The log index of the last applied command.
    pub index: u64,
    /// The events that the last command emitted.
    pub events: Vec<Event>,
    pub(crate) seeds: u64,
}

impl Default for World {
    fn default() -> Self {
        Self::new()
    }
}

impl World {
    /// Creates an empty cluster of the current format, with the clock at 2026-09-01T12:00:00Z.
    pub fn new() -> Self {
        let mut world = Self {
            store: MemoryStore::default(),
            now_ms: 1_788_264_000_000,
            unconfirmed_at_ms: 0,
            gate: None,
            unknown_fields: Vec::new(),
            index: 1,
            events: Vec::new(),
            seeds: 0,
        };
        let cluster = ClusterRecord {
            feature_level: FORMAT,
            last_migration: crate::migrations::LAST,
            ..ClusterRecord::default()
        };
        world.put(tables::Cluster, lookup::CLUSTER_KEY, encode(&cluster));
        world
    }

    /// Returns a new id. The ids are spaced far apart, because a command counts up from its seed id and must never
    /// reach another command's ids.
    pub fn id(&mut self) -> String {
        self.seeds += 1;
        format!("01K4{:016}000000", self.seeds)
    }

    /// Adds an active account and returns its id. The account's token is `token(username)`.
    pub fn person(&mut self, username: &str, rights: AccountRights) -> String {
        let user_id = self.id();
        let user = User {
            user_id: user_id.clone(),
            username: username.into(),
            sis_user_id: format!("sis-{username}"),
            name: format!("Name of {username}"),
            email: format!("{username}@example.org"),
            time_zone: "UTC".into(),
            state: UserState::Active.into(),
            rights: Some(rights),
            created_at_ms: self.now_ms,
            ..User::default()
        };
        let record =
            UserRecord { user: Some(user), ever_activated: true, password_version: 1, ..UserRecord::default() };
        let token_id = token(username);
        let token_record = TokenRecord {
            token_id: token_id.clone(),
            user_id: user_id.clone(),
            name: "test".into(),
            created_at_ms: self.now_ms,
            expires_at_ms: self.now_ms + 365 * 24 * 3_600_000,
            last_used_at_ms: None,
            sign_in: true,
            ..TokenRecord::default()
        };
        self.put(tables::Users, UserId::new(&user_id), encode(&record));
        self.put(tables::UsersByName, username, user_id.clone().into_bytes());
        self.put(tables::UsersBySis, &format!("sis-{username}"), user_id.clone().into_bytes());
        self.put(tables::Tokens, &token_id, encode(&token_record));
        self.put(tables::TokensByUser, (UserId::new(&user_id), &token_id), Vec::new());
        user_id
    }

    /// Adds a course in the `Available` state and returns its id.
    pub fn course(&mut self, slug: &str) -> String {
        let course_id = self.id();
        let course = CourseRecord {
            course_id: course_id.clone(),
            slug: slug.into(),
            code: slug.to_uppercase(),
            title: format!("Title of {slug}"),
            time_zone: "UTC".into(),
            state: CourseState::Available.into(),
            created_at_ms: self.now_ms,
            grace_seconds: limits::GRACE_SECONDS,
            student_quota_bytes: limits::STUDENT_QUOTA,
            course_quota_bytes: limits::COURSE_QUOTA,
            default_section_id: self.id(),
            ..CourseRecord::default()
        };
        self.put(tables::Courses, CourseId::new(&course_id), encode(&course));
        self.put(tables::CoursesBySlug, slug, course_id.clone().into_bytes());
        course_id
    }

    /// Enrols an account in a course.
    pub fn enroll(&mut self, course_id: &str, user_id: &str, kind: EnrollmentType) {
        let mut course: CourseRecord = self
            .store
            .get(tables::Courses, CourseId::new(course_id))
            .expect("the store is readable")
            .expect("the course exists");
        let enrollment = EnrollmentRecord {
            course_id: course_id.into(),
            user_id: user_id.into(),
            r#type: kind.into(),
            state: EnrollmentState::Active.into(),
            section_id: course.default_section_id.clone(),
            created_at_ms: self.now_ms,
            ..EnrollmentRecord::default()
        };
        if kind == EnrollmentType::Student {
            course.student_count += 1;
        }
        self.put(tables::Courses, CourseId::new(course_id), encode(&course));
        self.put(tables::Enrollments, (CourseId::new(course_id), UserId::new(user_id)), encode(&enrollment));
        self.put(tables::EnrollmentsByUser, (UserId::new(user_id), CourseId::new(course_id)), Vec::new());
    }

    /// Applies a command as `username` with the idempotency key `key`. An empty username sends no token, and an empty
    /// key sends no idempotency key.
    pub fn run_with_key(&mut self, username: &str, key: &str, body: Body) -> Outcome {
        let command = Command {
            version: COMMAND_VERSION,
            stamped_at_ms: self.now_ms,
            token_id: if username.is_empty() { Vec::new() } else { token(username) },
            idempotency_key: key.into(),
            request_hash: blake3::hash(format!("{body:?}").as_bytes()).as_bytes().to_vec(),
            id_seed: self.id(),
            unconfirmed_at_ms: self.unconfirmed_at_ms,
            gate: self.gate.clone(),
            unknown_fields: self.unknown_fields.clone(),
            body: Some(body),
            ..Command::default()
        };
        self.index += 1;
        let mut overlay = Overlay::new(&self.store);
        let applied = crate::apply(self.index, 1, &command.encode_to_vec(), &mut overlay).expect("the command applies");
        let changes = overlay.into_changes();
        for Change { table, key, .. } in &changes {
            assert!(table.shape().fits(key), "{table:?} has a malformed key: {key:?}");
        }
        self.store.commit(changes);
        self.events = applied.events;
        applied.outcome
    }

    /// Applies a command as `username` and decodes the response. If the command is refused, returns the reason as
    /// `Err`.
    pub fn run<R: Message + Default>(&mut self, username: &str, body: Body) -> Result<R, String> {
        let outcome = self.run_with_key(username, "", body);
        match outcome.result {
            Some(outcome::Result::Response(bytes)) => {
                Ok(R::decode(&*phrases::append_import_rows(bytes, &outcome.rows)).expect("the response decodes"))
            }
            Some(outcome::Result::Refusal(refusal)) => Err(refusal.reason),
            None => panic!("the outcome has no result"),
        }
    }

    /// Applies a command and returns its refusal with the messages rendered. Panics if the command succeeds.
    pub fn expect_refusal(&mut self, username: &str, body: Body) -> Refusal {
        match self.run_with_key(username, "", body).result {
            Some(outcome::Result::Refusal(refusal)) => with_messages(refusal),
            other => panic!("not refused: {other:?}"),
        }
    }

    /// Runs a query as `username`. If the query is refused, returns the reason as `Err`.
    pub fn query<T>(&self, username: &str, query: impl FnOnce(&View<'_>) -> refusal::Result<T>) -> Result<T, String> {
        self.query_raw(username, query).map_err(|failure| match failure {
            crate::store::refusal::Failure::Refused(refusal) => refusal.reason.as_str().to_owned(),
            crate::store::refusal::Failure::Store(error) => panic!("{error}"),
        })
    }

    /// Runs a query as `username`. If the query is refused, returns the full refusal.
    pub fn query_raw<T>(
        &self,
        username: &str,
        query: impl FnOnce(&View<'_>) -> refusal::Result<T>,
    ) -> refusal::Result<T> {
        let actor = Actor::by_token(&self.store, &token(username), self.now_ms)?;
        query(&View { store: &self.store, actor: &actor, now_ms: self.now_ms, recorder: None })
    }

    pub(crate) fn put<T: Keyed>(&mut self, table: T, key: Key<'_, T>, value: Vec<u8>) {
        self.store.commit(vec![Change { table: table.into(), key: key.encode(), value: Some(value) }]);
    }
}

/// Renders the messages of a refusal and of its rows, as a node does before it responds.
pub fn with_messages(mut refusal: Refusal) -> Refusal {
    refusal.message = phrases::sentence(&refusal).message;
    refusal.rows.iter_mut().for_each(|row| row.message = phrases::row_message(row));
    refusal
}

/// Returns the id of the token that [`World`] creates for `username`.
pub fn token(username: &str) -> Vec<u8> {
    blake3::hash(username.as_bytes()).as_bytes().to_vec()
}
