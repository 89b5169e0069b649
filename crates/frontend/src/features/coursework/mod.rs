//! Assignments, and the work that students write and submit for them.

pub mod assignment;
pub mod attendance;
pub mod folder;
pub mod local_drafts;
pub mod missing_files;
pub mod offline;
pub mod receipt;
pub mod sitting;
pub mod source;
pub mod starter;
pub mod starter_update;
pub mod submission;
pub mod timed;
pub mod transfer;
