//! Checks histories for consistency. A history records each client's requests and responses, with their times.
//!
//! Keys are independent and linearizability is compositional (Herlihy and Wing, 1990), so each key is checked
//! separately. This splits a run of a million operations into many small problems.

pub mod finding;
pub mod history;
pub mod key;
pub mod linear;
pub mod list;
pub mod models;
pub mod outcomes;
pub mod shrink;

pub use finding::{Finding, Row};
pub use history::{Clock, Entry, Nanos};
pub use linear::{Model, Verdict, check};
