//! Tests that span the whole domain.

mod class_size;
mod leaks;
mod timed;
