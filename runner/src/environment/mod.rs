//! What tests run in: this machine, its state folder, its images, and the root file system of a run.
//!
//! Start reading at [`root`], which stacks a run's layers on a [`system`]. `preparation` builds those layers.

pub(crate) mod cache;
pub(crate) mod helper;
pub(crate) mod image;
pub(crate) mod machine;
pub(crate) mod network;
pub(crate) mod root;
pub(crate) mod runner;
pub(crate) mod state;
pub(crate) mod system;
