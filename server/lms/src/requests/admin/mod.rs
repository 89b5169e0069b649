//! What administrators manage: accounts, signing in, terms, workers, and how long data is kept.

pub mod accounts;
pub mod auth;
pub mod codes;
pub mod erasure;
pub mod gates;
pub mod identities;
pub mod links;
pub mod own_records;
pub mod retention;
pub mod ssh_keys;
pub mod terms;
pub(crate) mod time_correction;
pub mod tutors;
pub mod workers;
