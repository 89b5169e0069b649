//! What tests run in: this machine, its state folder, its images, and the root file system of a run.
//!
//! Start reading at [`layers`], which `preparation` builds. [`root`] stacks them on a [`system`] for each run.

pub(crate) mod cache;
pub(crate) mod helper;
pub(crate) mod image;
pub(crate) mod layers;
pub(crate) mod machine;
pub(crate) mod network;
pub(crate) mod root;
pub(crate) mod runner;
pub(crate) mod state;
pub(crate) mod system;
