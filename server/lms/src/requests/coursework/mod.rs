//! Assignments, and the work that students submit for them.

pub mod activity;
pub mod assignments;
pub mod attempts;
pub mod attendance;
pub mod drafts;
pub mod files;
pub mod history;
pub mod receipts;
pub mod submissions;
pub mod uploads;
