//! The interface that the chaos clients call. A real cluster implements it. In tests, a deliberately broken store
//! implements it too.
//!
//! Clients write four kinds of objects, each with a consistency model that can be checked:
//!
//! | object | write | model |
//! |---|---|---|
//! | a user's name | unconditional | register |
//! | an assignment's title | refused if the expected revision is stale | compare-and-set register |
//! | a draft | creates a revision and reports a conflicting one | versioned register |
//! | a student's attempts | submits a text with an idempotency key | append-only list |

use std::fmt;

use crate::chaos::check::models::Version;

/// A write to one object. Each written value is unique within a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// Sets a user's name.
    Name {
        /// The round that the user belongs to.
        round: u32,
        /// The user's index within the round.
        register: u32,
        /// The new name.
        value: u64,
    },
    /// Sets the title of the round's assignment, if the assignment is at the expected revision.
    Title {
        /// The round number.
        round: u32,
        /// The revision that the assignment must have.
        expected: u64,
        /// The new title.
        value: u64,
    },
    /// Saves a student's draft for the round's assignment.
    Draft {
        /// The round number.
        round: u32,
        /// The student's index.
        student: u32,
        /// The revision that the new text is based on.
        base: u64,
        /// The new text.
        value: u64,
    },
    /// Submits a text for the round's assignment.
    Submit {
        /// The round number.
        round: u32,
        /// The student's index.
        student: u32,
        /// The submitted text.
        value: u64,
    },
}

/// The response to a successful write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WriteResult {
    /// The user's name after the write, parsed back into the number that it encodes.
    Name(u64),
    /// The title and revision after the write.
    Title(Version),
    /// The result of saving a draft.
    Draft {
        /// The new revision, starting at 1.
        revision: u64,
        /// The previous revision, if it differs from the base revision of the write.
        conflict: Option<u64>,
    },
    /// The attempt that a submission created.
    Submit {
        /// The submitted text.
        value: u64,
        /// The attempt number, starting at 1.
        position: u64,
        /// The encoded response, used to check that retries get an identical one.
        answer: Vec<u8>,
    },
}

/// A read of one object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Query {
    /// Reads a user's name.
    Name {
        /// The round that the user belongs to.
        round: u32,
        /// The user's index within the round.
        register: u32,
    },
    /// Reads the title of the round's assignment.
    Title {
        /// The round number.
        round: u32,
    },
    /// Reads a student's latest draft.
    Draft {
        /// The round number.
        round: u32,
        /// The student's index.
        student: u32,
    },
    /// Lists a student's attempts.
    Attempts {
        /// The round number.
        round: u32,
        /// The student's index.
        student: u32,
    },
}

/// The response to a successful read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReadResult {
    /// The user's name.
    Name(u64),
    /// The assignment's title and revision.
    Title(Version),
    /// The draft, if there is one.
    Draft(Option<Version>),
    /// The submitted texts, oldest first.
    Attempts(Vec<u64>),
}

/// The outcome of a single call to one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer<T> {
    /// The call succeeded.
    Done(T),
    /// The state machine refused the call. This outcome is final.
    Refused(Refusal),
    /// The call definitely had no effect: the node was unreachable, or reported that it did nothing.
    NotDone(String),
    /// The call may have taken effect, or may still take effect later.
    Unknown(String),
}

/// The reason why the state machine refused a call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// A stable, machine-readable name, such as `NOT_FOUND`.
    pub reason: String,
    /// A human-readable explanation.
    pub message: String,
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.reason, self.message)
    }
}

/// The system under test.
pub trait Service: Send + Sync + 'static {
    /// Returns the number of nodes. Nodes are numbered from 1.
    fn nodes(&self) -> u32;

    /// Returns the number of students. Students are numbered from 0.
    fn students(&self) -> u32;

    /// Creates a round's objects: one assignment, and as many users as `registers` specifies. The users' names and the
    /// assignment's title initially hold the value 0. Returns the assignment's revision.
    fn open_round(&self, round: u32, registers: u32) -> impl Future<Output = Result<u64, String>> + Send;

    /// Sends a write to one node with the idempotency key `key`. Doesn't retry.
    fn change(&self, node: u32, key: &str, change: Change) -> impl Future<Output = Answer<WriteResult>> + Send;

    /// Sends a large write to one node, to fill up disks. The write isn't retried or recorded in any history.
    fn write_ballast(&self, node: u32) -> impl Future<Output = ()> + Send;

    /// Begins the upload of a file at one node. The upload is never finished, retried or recorded in any history.
    fn begin_upload(&self, node: u32) -> impl Future<Output = Answer<()>> + Send;

    /// Sends a read to one node. Doesn't retry.
    fn read(&self, node: u32, query: Query) -> impl Future<Output = Answer<ReadResult>> + Send;
}
