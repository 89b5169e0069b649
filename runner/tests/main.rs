//! Integration tests of the runner, with real sandboxes.

mod common;
mod contracts;
mod isolation;
#[path = "../../tests/src/skip.rs"]
mod skip;
mod tools;
mod verify;
