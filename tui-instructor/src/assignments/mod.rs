//! Creating, trying and changing assignments.

pub mod assignment;
pub mod attendance;
pub mod blueprint;
pub mod builder;
pub mod rehearsal;
