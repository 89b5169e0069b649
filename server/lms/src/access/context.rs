//! The context of handlers and queries.

use lectern_proto::internal::v1::{GateConnection, ImportedRow};
use lectern_proto::v1::EventKind;
use prost::Message;

use crate::access::actor::{Actor, CourseAccess, Role};
use crate::access::read_recorder::ReadRecorder;
use crate::store::ids::IdSource;
use crate::store::overlay::Overlay;
use crate::store::refusal::Result;
use crate::store::tables::{Holds, Table};
use crate::store::{Store, encode};

/// A command's index in the log, and its time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Context {
    /// Index of the entry.
    pub index: u64,
    /// Term of the entry.
    pub term: u64,
    /// Time in apply: the leader's stamp, or the last applied time where that is later. Unix milliseconds.
    pub now_ms: i64,
    /// Set while the cluster's time is not confirmed, and time in apply stands still: what the leader's clock said.
    pub unconfirmed_at_ms: Option<i64>,
    /// The cluster's feature level before the command.
    pub feature_level: u32,
}

/// The people who may learn of an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Audience {
    /// Everyone with an active enrolment in the event's course.
    Course,
    /// The course's staff.
    Staff,
    /// One person and the course's staff.
    UserAndStaff(String),
    /// The staff who see this student.
    StaffOf(String),
    /// The readers of a private thread that may be a similarity case.
    Case {
        /// The id of the thread's author.
        author: String,
        /// The thread's number.
        number: u64,
    },
    /// One person.
    User(String),
    /// Admins.
    Admins,
}

/// Something changed: an invalidation without content.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// Index of the entry that changed it.
    pub index: u64,
    /// The kind of thing.
    pub kind: EventKind,
    /// In which course; empty outside of courses.
    pub course_id: String,
    /// Which thing.
    pub id: String,
    /// When.
    pub at_ms: i64,
    /// The people who may know.
    pub audience: Audience,
}

/// A running command: the tables under its changes, who acts, when, and what watchers will be told.
pub struct Tx<'o, 'b> {
    /// Index, term, time.
    pub context: Context,
    /// The author.
    pub actor: Actor,
    /// The client's key, empty when there is none.
    pub idempotency_key: String,
    /// Fresh ids.
    pub ids: IdSource,
    /// Events so far.
    pub events: Vec<Event>,
    /// The rows of an import, for its response.
    pub rows: Vec<ImportedRow>,
    /// The leader has seen that a chunk is what its digest says.
    pub chunk_is_checked: bool,
    /// The ssh connection that the command came from.
    pub gate: Option<GateConnection>,
    /// The fields of the request that its sender doesn't know. See `rules/unknown_fields.rs`.
    pub unknown_fields: Vec<String>,
    /// The tables with the changes made so far. Use [`Tx::put`] and [`Tx::delete`] to change them.
    pub store: &'o mut Overlay<'b>,
}

impl Tx<'_, '_> {
    /// Returns the course that a command changes. Refuses people without this role there, and a completed course.
    pub(crate) fn course(&self, course: &str, role: Role) -> Result<CourseAccess> {
        let access = CourseAccess::open(&*self.store, &self.actor, course)?;
        match role {
            Role::Student => access.require_student()?,
            Role::Staff => access.require_staff()?,
            Role::Instructor => access.require_instructor()?,
        }
        access.require_open()?;
        Ok(access)
    }

    /// Stores a record.
    pub fn put<M: Message>(&mut self, table: impl Holds<M>, key: Vec<u8>, record: &M) {
        self.store.put(table, key, encode(record));
    }

    /// Stores bytes as they are: indexes and chunks.
    pub fn put_raw(&mut self, table: impl Into<Table>, key: Vec<u8>, value: Vec<u8>) {
        self.store.put(table, key, value);
    }

    /// Deletes a key.
    pub fn delete(&mut self, table: impl Into<Table>, key: Vec<u8>) {
        self.store.delete(table, key);
    }

    /// Tells watchers.
    pub fn event(&mut self, kind: EventKind, course_id: &str, id: &str, audience: Audience) {
        self.events.push(Event {
            index: self.context.index,
            kind,
            course_id: course_id.into(),
            id: id.into(),
            at_ms: self.context.now_ms,
            audience,
        });
    }

    /// Time in apply.
    pub fn now_ms(&self) -> i64 {
        self.context.now_ms
    }

    /// The same tables, actor and time for a query, such as the one that builds the reply.
    pub fn view(&self) -> View<'_> {
        View { store: &*self.store, actor: &self.actor, now_ms: self.context.now_ms, recorder: None }
    }
}

/// The input of a query: one consistent state, one person, one time.
#[derive(Clone, Copy)]
pub struct View<'a> {
    /// The tables.
    pub store: &'a dyn Store,
    /// The asker.
    pub actor: &'a Actor,
    /// Cluster time, Unix milliseconds.
    pub now_ms: i64,
    /// Hears whose work the answer holds, where somebody is to know.
    pub recorder: Option<&'a ReadRecorder>,
}
