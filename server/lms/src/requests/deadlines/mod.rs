//! Extensions, which give more time, and work that is late nevertheless.

pub mod allowances;
pub mod extension_requests;
pub mod extensions;
pub mod late_work;
pub mod outages;
pub mod postponing;
