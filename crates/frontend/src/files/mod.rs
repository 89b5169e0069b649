//! Local files that come from other people: archives, names that every system accepts, and private temporary folders.

pub mod archive;
pub mod git;
pub mod line_ends;
pub mod path_lock;
pub mod safe_filename;
pub mod scratch;
pub mod tar;
pub mod zip_file;
