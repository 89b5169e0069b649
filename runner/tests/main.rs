//! Integration tests of the runner, with real sandboxes.

#![cfg(target_os = "linux")]

mod common;
mod contracts;
mod doctests;
mod evidence;
mod expected;
mod first_tests;
mod frameworks;
mod hand_written;
mod hidden_tests;
mod images;
mod invariance;
mod isolation;
mod notebooks;
mod own_scores;
mod preparation;
mod projects;
mod pytest_batches;
mod questions;
mod service;
mod sheet;
#[path = "../../tests/src/skip.rs"]
mod skip;
#[path = "../../tests/src/image.rs"]
mod tiny_image;
mod tools;
mod traces;
mod verify;
mod withheld;
