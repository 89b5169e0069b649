//! To be deleted.

pub mod form;
pub mod import;
pub mod listing;
pub mod section_filter;
