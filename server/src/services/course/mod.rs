//! The services for courses and coursework, one file for each.
//!
//! Most of their methods need no code here, because `dispatch.rs` passes them to the domain. These files hold the
//! methods that also sign, stream, extract text or search. Start with `threads.rs`, the smallest, then read
//! `submissions.rs`.

pub(super) mod accesses;
mod attendance;
mod audit;
mod bulk;
mod checks;
mod courses;
mod files;
mod grades;
mod heartbeats;
mod materials;
pub(super) mod pages;
mod quizzes;
mod receipts;
pub(super) mod search;
mod submissions;
mod teams;
mod threads;
mod tutors;
pub(super) mod watch;
