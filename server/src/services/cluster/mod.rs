//! The services for operators: the cluster's status, its members, its time and the health check.
//!
//! Start with `status.rs`, which any node answers alone. `membership.rs` changes the members, and `operator.rs` decides
//! who may do that.

pub(super) mod health;
mod joining;
mod membership;
pub(super) mod operator;
pub(super) mod reachability;
mod status;
mod time;
