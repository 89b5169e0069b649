//! The gate's command parser and the modules that it needs. They form a library so that the fuzz tests can call them.
//!
//! Start at `main.rs`, which describes the program.

pub mod request;
pub mod system;
pub mod users;
