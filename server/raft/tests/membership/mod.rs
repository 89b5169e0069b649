//! Tests for membership decisions: examples for each rule, and property tests for the invariants.

mod notation;
mod properties;
mod rules;
