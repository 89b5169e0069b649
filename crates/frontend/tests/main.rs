//! The integration tests, linked into one program.

mod features;
