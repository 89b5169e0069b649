//! The domain of Lectern: commands, apply, queries, permissions, grading arithmetic.
//!
//! This crate is the state machine that the log drives. It does no I/O of its own: it reads and writes an ordered table
//! store through [`Store`], and it is handed everything else. Every node applies the same commands in the same order
//! and must arrive at the same bytes, so the following hold throughout:
//!
//! * No clock: time is [`Context::now_ms`], the leader's stamp, never running backwards.
//! * No randomness: ids come from the command's seed ([`ids::IdSource`]), secrets are made and hashed in the API layer.
//! * No hash-map order: whatever is iterated is a `BTreeMap`, a `Vec` or a table.
//! * No floating point in what is stored.
//! * A refused command changes nothing but its idempotency record: handlers write to a layer of their own, which is
//!   dropped when they refuse.
//! * Permission is decided here, in apply, from the tables as they are at that entry: a role removed a moment ago cannot
//!   write, whatever the API layer thought.
//!
//! # Layers
//!
//! Imports only go down:
//!
//! | layer | what is in it |
//! |---|---|
//! | `apply.rs`, `handlers.rs`, `jobs.rs`, `clock.rs` | the entry point, and what the schedule runs |
//! | `requests/` | commands and queries, one file a subject |
//! | `rules/` | what a change entails: counts, rows of the gradebook, missing work, the audit trail |
//! | `records/` | what is stored about one subject, and what follows from it by reading alone |
//! | `access/` | who acts, and what of a course they may see |
//! | `store/` | tables, keys, ids, refusals, limits |
//!
//! # How a command works
//!
//! `apply.rs` decodes the command, checks its version, moves time on, finds who is acting (`access/actor.rs`), answers a
//! repeated idempotency key from its record (`rules/idempotency.rs`), and calls the one handler for the body, in the
//! module named after the subject (`requests/courses.rs`, `requests/submissions.rs`, …). The handler gets a [`Tx`]: the
//! tables under a layer of changes, the actor, the time, the id source and the list of events. Queries live beside the
//! handlers and take a [`View`].
//!
//! # Tables
//!
//! [`Table`] lists them with their keys. Values are protobuf records (`lectern.internal.v1`, `records.proto`) behind a
//! byte that gives the format.

// Handlers and queries take all requests by reference, even empty ones.
#![allow(clippy::trivially_copy_pass_by_ref)]
// The parts of a table key are references and numbers, which are cheap to pass by value.
#![allow(clippy::needless_pass_by_value)]

mod access;
mod apply;
mod clock;
#[cfg(test)]
mod fixture;
#[cfg(test)]
mod fixture_files;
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
    courses, drafts, enrollments, extensions, feedback, files, gates, gradebook, graders, grades, grading_policy, home,
    identities, join_codes, links, mail, materials, notifications, outages, overrides, own_records, quizzes, receipts,
    registrar, regrades, retention, roster, rubrics, search, sections, ssh_keys, statistics, teams, terms, threads,
    tutors, uploads,
};
pub use rules::disk_purge;
pub use store::hex::{from_hex, to_hex};
pub use store::overlay::{Change, Overlay};
pub use store::paging::PageRequest;
pub use store::refusal::{Failure, Reason, Refusal, Result, refuse};
pub use store::tables::{ALL_TABLES, Table};
pub use store::{
    Order, Rows, Store, StoreError, StoreExt, decode, encode, ids, keys, levels, limits, lookup, memory, prefix_end,
    record_body, shapes, validate, words,
};
