//! What the tests of several crates share: a harness for screens, a fake Ollama and a fake Moodle.

pub mod fake_moodle;
pub mod fake_ollama;
pub mod screens;
