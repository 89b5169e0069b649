//! The subcommands that prepare a tutor. `main.rs` parses the command line.
//!
//! An operator runs them in this order: [`join`] connects the machine to a cluster, [`setup`] gets a model, and
//! [`doctor`] checks both.

pub mod doctor;
pub mod join;
pub mod setup;
