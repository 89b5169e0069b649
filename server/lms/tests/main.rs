//! Integration tests of the state machine.

mod determinism;
mod learners;
mod replay;
mod source_rules;
mod upgraded_stories;
