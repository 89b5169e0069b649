//! Courses, their materials, dates and people, and the overviews across courses.

pub mod calendar;
pub mod course;
pub mod home;
pub mod ics;
pub mod material;
pub mod material_rows;
pub mod mirror_dir;
pub mod people;
pub mod search;
pub mod section;
pub mod team;
pub mod watch;
