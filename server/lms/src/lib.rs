//! Lectern's domain logic: commands and how they are applied, queries, permissions and grade calculations.
//!
//! This crate is the state machine that the Raft log drives. It does no I/O of its own. It reads and writes ordered
//! tables through [`Store`], and the caller passes in all other inputs. Every node applies the same commands in the
//! same order and must produce identical bytes, so the whole crate follows these rules:
//!
//! * No clock: the time is [`Context::now_ms`], which comes from the leader's timestamp and never runs backwards.
//! * No randomness: ids come from the command's seed ([`ids::IdSource`]). The API layer generates and hashes secrets.
//! * No hash-map order: code only iterates over a `BTreeMap`, a `Vec` or a table.
//! * No floating-point numbers in stored data.
//! * A refused command changes nothing but its idempotency record. A handler writes to a separate overlay, which is
//!   dropped if the handler refuses the command.
//! * Permissions are checked when a command is applied, using the tables at that log entry. A user who has just lost a
//!   role can't write, even if the API layer accepted the request.
//!
//! # Layers
//!
//! A layer only imports from the layers below it:
//!
//! | layer | contents |
//! |---|---|
//! | `migrations/` | the conversion of data that an older release stored |
//! | `apply.rs`, `handlers.rs`, `jobs.rs`, `clock.rs` | the entry point and scheduled jobs |
//! | `requests/` | commands and queries, with one file per subject |
//! | `rules/` | the side effects of a change: counts, gradebook rows, missing work and the audit trail |
//! | `records/` | the stored data for each subject, and read-only calculations on that data |
//! | `access/` | the caller's identity, and the parts of a course that they may see |
//! | `store/` | tables, keys, ids, refusals, limits |
//!
//! # How a command works
//!
//! `apply.rs` decodes the command, checks its version, advances the time and identifies the actor (`access/actor.rs`).
//! If the idempotency key was used before, it returns the recorded outcome (`rules/idempotency/`). Otherwise it calls
//! the command's handler, which is in the module for that subject (`requests/course/courses/`, `requests/coursework/submissions/`,
//! …). The handler gets a [`Tx`], which holds the tables with their pending changes, the actor, the time, the id source
//! and the list of events. Queries are in the same modules as the handlers, and take a [`View`].
//!
//! # Tables
//!
//! [`tables`] lists the tables and their typed keys, and [`prelude`] has the typed ids. Each value is a format byte followed by a protobuf record
//! (`lectern.internal.v1`, `records.proto`).

// Handlers and queries take all requests by reference, even empty ones.
#![allow(clippy::trivially_copy_pass_by_ref)]
// The parts of a table key are references and numbers, which are cheap to pass by value.
#![allow(clippy::needless_pass_by_value)]

mod access;
mod apply;
mod clock;
#[cfg(test)]
mod fixture;
pub mod handlers;
pub mod jobs;
pub mod migrations;
mod records;
mod requests;
pub mod restore;
mod rules;
mod store;
pub mod testing;
#[cfg(test)]
mod tests;

pub use access::actor::Actor;
pub use access::context::{Audience, Context, Event, Tx, View};
pub use access::{actor, delegation, read_recorder, watch};
pub use apply::{Applied, ApplyError, apply, apply_buffer};
pub use records::{full_disks, mastery, receipt_key};
pub use requests::admin::{
    accounts, auth, codes, gates, identities, links, own_records, retention, ssh_keys, terms, tutors, workers,
};
pub use requests::course::{calendar, courses, home, materials, search};
pub use requests::coursework::{assignments, attempts, drafts, files, receipts, uploads};
pub use requests::deadlines::{extensions, late_work, outages};
pub use requests::grading::{accesses, audit, bulk, comments, feedback, graders, grades, regrades, rubrics};
pub use requests::messages::{announcements, mail, notifications, threads};
pub use requests::people::{enrollments, join_codes, roster, sections, teams};
pub use requests::results::{course_grade, gradebook, grading_policy, registrar, statistics};
pub use requests::{checks, quizzes};
pub use rules::disk_purge;
pub use store::hex::{from_hex, to_hex};
pub use store::overlay::{Change, Overlay};
pub use store::paging::PageRequest;
pub use store::refusal::{Failure, Reason, Refusal, Result, refuse};
pub use store::tables::{ALL_TABLES, Table};
pub use store::{
    DecodeShared, Order, Rows, SharedRecord, Store, StoreError, StoreExt, StoreResult, decode, encode, ids, keys,
    limits, lookup, memo, memory, phrases, prefix_end, prelude, record_body, shapes, tables, validate,
};
