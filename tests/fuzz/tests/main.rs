//! Integration tests of this crate.

mod seeds;
