//! Integration tests of this crate.

mod mutation;
mod seeds;
