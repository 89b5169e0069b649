//! What administrators manage for the whole server.

pub mod accounts;
pub mod audit;
pub mod codes;
pub mod links;
pub mod receipts;
pub mod terms;
