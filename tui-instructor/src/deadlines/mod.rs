//! Extensions, and work that is late nevertheless.

pub mod extensions;
pub mod late_rules;
pub mod late_work;
pub mod outages;
