//! The forms, lists and wording that several features use.

pub mod charts;
pub mod course_fields;
pub mod dates;
pub mod deleted_work;
pub mod detail;
pub mod editor;
pub mod fields;
pub mod grid;
pub mod import;
pub mod import_rows;
pub mod keys;
pub mod labels;
pub mod late_example;
pub mod names;
pub mod pairs;
pub mod private_files;
pub mod records;
pub mod roles;
pub mod section_filter;
pub mod settings;
pub mod slots;
pub mod table_file;
pub mod writing;
