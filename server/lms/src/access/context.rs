//! The context that command handlers (`Tx`) and queries (`View`) run in.

use std::rc::Rc;

use lectern_proto::internal::v1::{GateConnection, ImportedRow, ScheduledRecalculation};
use lectern_proto::v1::EventKind;
use prost::Message;

use crate::access::actor::{Actor, CourseAccess, Role};
use crate::access::read_recorder::ReadRecorder;
use crate::store::encode;
use crate::store::ids::IdSource;
use crate::store::keys::Parts as _;
use crate::store::overlay::Overlay;
use crate::store::prelude::*;
use crate::store::tables::{Holds, Keyed, Prefix};

/// The log position and time at which a command is applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Context {
    /// The Raft index of the log entry.
    pub index: u64,
    /// The Raft term of the log entry.
    pub term: u64,
    /// The cluster time in Unix milliseconds. This is the leader's timestamp or the time of the last applied command,
    /// whichever is later.
    pub now_ms: i64,
    /// The leader's clock reading. Only set while the cluster time is unconfirmed. `now_ms` doesn't advance during that
    /// period.
    pub unconfirmed_at_ms: Option<i64>,
}

/// The users who may receive an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Audience {
    /// Everyone with an active enrolment in the event's course.
    Course,
    /// The course's staff, and the students who have started the quiz or timed assignment with this id.
    Examinees(String),
    /// The course's staff.
    Staff,
    /// The given user and the course's staff.
    UserAndStaff(String),
    /// The staff who can see the given student.
    StaffOf(String),
    /// The readers of a private thread that may be a similarity case.
    Case {
        /// The id of the thread's author.
        author: String,
        /// The thread's number.
        number: u64,
    },
    /// Only the given user.
    User(String),
    /// Only administrators.
    Admins,
}

/// Tells watchers that an object changed. The event doesn't carry the new content, so clients must read the object
/// again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The index of the log entry that made the change.
    pub index: u64,
    /// The kind of object that changed.
    pub kind: EventKind,
    /// The object's course, or empty if it doesn't belong to a course.
    pub course_id: String,
    /// The id of the object that changed.
    pub id: String,
    /// The time of the change, in Unix milliseconds.
    pub at_ms: i64,
    /// The users who may receive the event.
    pub audience: Audience,
}

impl Event {
    /// Returns true for a change in a thread that the whole course can read.
    pub fn is_forum_post(&self) -> bool {
        self.kind == EventKind::Thread && self.audience == Audience::Course
    }
}

impl HasCourseId for Event {
    fn course_id(&self) -> &CourseId {
        CourseId::new(&self.course_id)
    }
}

/// The transaction of a command being applied. Holds the actor, the time, and the pending writes and events.
pub struct Tx<'o, 'b> {
    /// The command's log index, term and time.
    pub context: Context,
    /// The actor who issued the command.
    pub actor: Actor,
    /// The client's idempotency key, or empty if it sent none.
    pub idempotency_key: String,
    /// The access to the request's course, if the check of the caller's role has already read it.
    pub(crate) opened_course: Option<Rc<CourseAccess>>,
    /// Generates ids for new records.
    pub ids: IdSource,
    /// The events emitted so far.
    pub events: Vec<Event>,
    /// The per-row results of an import, returned with the response.
    pub rows: Vec<ImportedRow>,
    /// True if the leader has already verified the uploaded chunk against its digest.
    pub chunk_is_checked: bool,
    /// The ssh gate connection that the command came through, if any.
    pub gate: Option<GateConnection>,
    /// The request fields that the sending client doesn't know about. See `rules/unknown_fields/`.
    pub unknown_fields: Vec<String>,
    /// The recalculations that start when the command ends. See `rules/settle/batches/`.
    pub recalculations: Vec<ScheduledRecalculation>,
    /// The tables with the changes made so far. Use [`Tx::put`] and [`Tx::delete`] to change them.
    pub store: &'o mut Overlay<'b>,
}

impl Tx<'_, '_> {
    /// Looks up a course for writing. Refuses if the actor doesn't have `role` in the course, or if the course is
    /// completed.
    pub(crate) fn course(&self, course: &str, role: Role) -> Result<CourseAccess> {
        let access = self.view().course(course, role)?;
        access.require_open()?;
        Ok(access)
    }

    /// Opens the course that the request names. Frequent writes call this first, to avoid reading the course twice.
    pub(crate) fn request_course(&mut self, course: &str) -> Result<Rc<CourseAccess>> {
        match self.opened_course.take() {
            Some(access) if access.course.slug == course || access.course.course_id == course => Ok(access),
            _ => CourseAccess::open(&*self.store, &self.actor, course).map(Rc::new),
        }
    }

    /// Encodes and stores a record.
    pub fn put<M: Message, T: Holds<M>>(&mut self, table: T, key: T::Key<'_>, record: &M) {
        self.store.put(table, key.encode(), encode(record));
    }

    /// Stores bytes without encoding them. Used for indexes and file chunks.
    pub fn put_raw<T: Keyed>(&mut self, table: T, key: T::Key<'_>, value: Vec<u8>) {
        self.store.put(table, key.encode(), value);
    }

    /// Deletes a key.
    pub fn delete<T: Keyed>(&mut self, table: T, key: T::Key<'_>) {
        self.store.delete(table, key.encode());
    }

    /// Deletes a row by the encoded key that a scan or an index returned.
    pub fn delete_row(&mut self, table: impl Keyed, key: Vec<u8>) {
        self.store.delete(table, key);
    }

    /// Deletes all rows under `prefix`, and returns their number.
    pub fn delete_prefix<T: Keyed>(&mut self, table: T, prefix: impl Prefix<T>) -> StoreResult<usize> {
        let keys = self.store.keys(table, prefix, usize::MAX)?;
        let count = keys.len();
        for key in keys {
            self.delete_row(table, key);
        }
        Ok(count)
    }

    /// Emits an event to the watchers in `audience`.
    pub fn event(&mut self, kind: EventKind, course_id: &CourseId, id: &str, audience: Audience) {
        self.events.push(Event {
            index: self.context.index,
            kind,
            course_id: course_id.into(),
            id: id.into(),
            at_ms: self.context.now_ms,
            audience,
        });
    }

    /// Returns the cluster time at which the command is applied, in Unix milliseconds.
    pub fn now_ms(&self) -> i64 {
        self.context.now_ms
    }

    /// Returns a read-only view of the transaction, e.g. to run the query that builds the response.
    pub fn view(&self) -> View<'_> {
        View { store: &*self.store, actor: &self.actor, now_ms: self.context.now_ms, recorder: None }
    }
}

/// The context of a query: a consistent view of the state, the caller and the time.
#[derive(Clone, Copy)]
pub struct View<'a> {
    /// The tables to read from.
    pub store: &'a dyn Store,
    /// The caller.
    pub actor: &'a Actor,
    /// The cluster time, in Unix milliseconds.
    pub now_ms: i64,
    /// If set, records which students' work the query returns.
    pub recorder: Option<&'a ReadRecorder>,
}

impl View<'_> {
    /// Looks up a course for reading. Refuses if the actor doesn't have `role` in the course.
    pub(crate) fn course(&self, course: &str, role: Role) -> Result<CourseAccess> {
        let access = CourseAccess::open(self.store, self.actor, course)?;
        match role {
            Role::Student => access.require_student()?,
            Role::Staff => access.require_staff()?,
            Role::Instructor => access.require_instructor()?,
        }
        Ok(access)
    }
}
