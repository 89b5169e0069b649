//! Integration tests of the state machine.

mod determinism;
mod field_levels;
mod learners;
mod replay;
mod source_rules;
