//! Integration tests of the runner, with real sandboxes.

mod common;
mod contracts;
mod isolation;
mod tools;
mod verify;
#[path = "../../tests/src/skip.rs"]
mod skip;
