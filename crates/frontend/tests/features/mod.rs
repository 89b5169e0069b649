//! Integration tests of this crate.

mod ics;
