//! The tutor's gRPC service, which answers questions for one cluster.
//!
//! ```text
//! program ── Ask(course, thread), a pass of the asker's ──► listen ─► question ─► asker: thread, assignment, materials
//!                                                                        │          (with the asker's pass)
//!                                                                        ├──► guarded: digests of right answers
//!                                                                        │          (with the tutor's token)
//!                                                                        ├──► grades, dates, usage, published, …: no search
//!                                                                        ├──► material_index: the materials' text, indexed
//!                                                                        │          (meaning, vectors: embeddings)
//!                                                                        ├──► translation: other languages into English
//!                                                                        ├──► open_work: the assignment that sets the limit
//!                                                                        ├──► grounding: passages
//!                                                                        ├──► model_gate, fallback: the answer without a model
//!                                                                        ├──► conversation, answer: prompt, queue, model, release
//!                                                                        └──► AnswerAsTutor (with the tutor's token)
//! ```
//!
//! Invariants
//! - All course data is read with the asker's delegation token, so an answer only contains text that the asker may
//!   read. The tutor's own account can only save the tutor's answers and fetch digests of the correct answers that must
//!   not be revealed.
//! - The client isn't trusted: the question is read from the cluster.
//! - Search only covers the materials that the cluster currently lists for the asker, even if the index holds more.
//! - An answer is saved in the thread before the asker is told that the answer is complete. Only a staff
//!   member's preview has no thread.

mod asker;
mod busy;
mod compose;
pub mod config;
mod conversation;
mod drafter;
mod fallback;
mod grounding;
mod guarded;
mod listen;
mod metrics;
mod model_gate;
pub mod model_status;
mod passage_finder;
mod preview;
pub(crate) mod question;
mod quoting;
mod refusal;
mod reply;
#[cfg(test)]
mod tests;
mod tls_listener;

pub use listen::{ServiceError, run};
