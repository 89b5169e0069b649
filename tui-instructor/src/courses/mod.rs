//! Courses and their materials.

pub mod course;
pub mod folder;
pub mod materials;
