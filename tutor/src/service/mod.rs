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
//!                                                                        ├──► fallback: the part without a model, shown first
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

mod agenda;
mod asker;
mod busy;
mod compose;
pub mod config;
mod context;
mod conversation;
mod corpus;
mod course_texts;
mod dates;
pub mod doctor;
mod drafter;
mod explanation_style;
mod failed_test;
mod fallback;
mod grades;
mod grounding;
mod guarded;
mod intent;
pub mod join;
mod listen;
mod material_index;
mod material_text;
mod metrics;
pub mod model_status;
mod named_work;
mod offer;
mod open_work;
mod own_work;
mod passage_finder;
mod preview;
mod published;
mod question;
mod quoting;
mod refusal;
mod reply;
mod semantic_ranker;
pub mod setup;
mod situation;
mod task_text;
#[cfg(test)]
mod test_node;
#[cfg(test)]
mod tests;
mod tls_listener;
mod usage;
mod vectors;
mod work_facts;

pub use listen::{ServiceError, run};
