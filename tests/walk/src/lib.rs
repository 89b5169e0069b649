//! A simulator for the student and instructor apps. See `README.md`.
//!
//! A [`User`] runs a real app against a [`Server`], which is the real domain in memory. Tests press its keys themselves,
//! and [`play`] presses them at random.

mod bug;
mod class;
mod coverage;
mod long_text;
mod machine;
mod moodle;
mod server;
mod user;
mod walk;

pub use bug::Bug;
pub use class::class;
pub use coverage::Coverage;
pub use server::{Outage, Server};
pub use user::User;
pub use walk::{Failure, play};
