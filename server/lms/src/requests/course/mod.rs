//! A course, its materials and its dates, and the pages that summarise a user's courses.

pub mod calendar;
pub mod course_base;
pub mod courses;
pub mod home;
pub mod materials;
pub mod search;
pub(crate) mod zone_change;
