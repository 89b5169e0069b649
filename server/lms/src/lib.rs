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
//! If the idempotency key was used before, it returns the recorded outcome (`rules/idempotency.rs`). Otherwise it calls
//! the command's handler, which is in the module for that subject (`requests/courses.rs`, `requests/submissions.rs`,
//! …). The handler gets a [`Tx`], which holds the tables with their pending changes, the actor, the time, the id source
//! and the list of events. Queries are in the same modules as the handlers, and take a [`View`].
//!
//! # Tables
//!
//! [`Table`] lists the tables and their keys. Each value is a format byte followed by a protobuf record
//! (`lectern.internal.v1`, `records.proto`).

// Handlers and queries take all requests by reference, even empty ones.
#![allow(clippy::trivially_copy_pass_by_ref)]
// The parts of a table key are references and numbers, which are cheap to pass by value.
#![allow(clippy::needless_pass_by_value)]

mod access;
mod apply;
#[cfg(test)]
mod class_size_tests;
mod clock;
#[cfg(test)]
mod fixture;
#[cfg(test)]
mod fixture_files;
#[cfg(test)]
mod fixture_late;
#[cfg(test)]
mod fixture_outline;
pub mod handlers;
pub mod jobs;
#[cfg(test)]
mod leaks_tests;
mod records;
mod requests;
pub mod restore;
mod rules;
mod store;
pub mod testing;

pub use access::actor::Actor;
pub use access::context::{Audience, Context, Event, Tx, View};
pub use access::{actor, delegation, read_recorder, watch};
pub use apply::{Applied, ApplyError, apply};
pub use records::{mastery, receipt_key};
pub use requests::{
    accesses, accounts, announcements, assignments, attempts, audit, auth, bulk, calendar, checks, codes, comments,
    course_grade, courses, drafts, enrollments, extensions, feedback, files, gates, gradebook, graders, grades,
    grading_policy, home, identities, join_codes, links, mail, materials, notifications, outages, overrides,
    own_records, quizzes, receipts, registrar, regrades, retention, roster, rubrics, search, sections, ssh_keys,
    statistics, teams, terms, threads, tutors, uploads, workers,
};
pub use rules::disk_purge;
pub use store::hex::{from_hex, to_hex};
pub use store::overlay::{Change, Overlay};
pub use store::paging::PageRequest;
pub use store::refusal::{Failure, Reason, Refusal, Result, refuse};
pub use store::tables::{ALL_TABLES, Table};
pub use store::{
    Order, Rows, Store, StoreError, StoreExt, decode, encode, ids, keys, levels, limits, lookup, memo, memory,
    prefix_end, record_body, shapes, validate, words,
};
