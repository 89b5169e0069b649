//! What the apps and their subcommands share, apart from screens.

#![recursion_limit = "256"] // for the larger `json!` objects

pub mod bundle;
pub mod features;
pub mod files;
pub mod git;
pub mod lti;
pub mod session;
pub mod text;
