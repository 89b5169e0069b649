//! Integration tests of the state machine.

mod determinism;
mod layers;
mod replay;
