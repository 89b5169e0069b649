//! Integration tests of this crate.

#![cfg(target_os = "linux")]

mod mutation;
mod seeds;
