//! Integration tests of this crate.

mod files;
