//! Integration tests of the state machine.

mod determinism;
mod field_levels;
mod replay;
mod source_rules;
