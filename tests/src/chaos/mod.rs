//! Chaos tests for Lectern. A run injects faults into a cluster of real processes while clients record their requests
//! and responses. It then checks that the recorded histories are linearizable. Start reading at `run`.
//!
//! * [`check`] verifies histories of registers, submission lists, idempotency keys and check outcomes. It doesn't
//!   depend on Lectern.
//! * [`service`] is the interface that clients call. [`school`] implements it with a real cluster, and tests implement
//!   it with deliberately broken stores.
//! * [`workload`] runs the clients, and [`round`] holds the short-lived keys that they share.
//! * [`plan`] generates faults from a seed, and [`nemesis`] injects them into the [`cluster`] and its [`network`].
//! * [`checking`] runs a second course, whose submissions are checked by [`runners`] that get killed and paused.
//! * [`coursework`] grades work, changes rules, applies a course folder and pushes with git.
//! * [`run`] ties these modules together. [`supervise`] starts a run in its own namespaces and cleans up afterwards.

pub mod availability;
pub mod call;
pub mod check;
pub mod checking;
pub mod cluster;
pub mod coursework;
pub mod dice;
pub mod isolation;
pub mod nemesis;
pub mod network;
pub mod options;
pub mod plan;
pub mod report;
pub mod retry;
pub mod round;
pub mod run;
pub mod runners;
pub mod school;
pub mod service;
pub mod supervise;
pub mod workload;
