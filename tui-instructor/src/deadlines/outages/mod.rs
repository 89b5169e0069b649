//! Outages of the cluster, and moving the dates that they hit.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
