//! The screens of the full-screen program, one per module.

pub mod assignment;
pub mod assignments;
pub mod attempt;
mod check_poller;
pub mod course;
mod course_grade;
pub mod draft;
pub mod files;
pub mod grade;
pub mod grades;
pub mod header;
pub mod history;
pub mod home;
pub mod keys;
mod layout;
pub mod mark_read;
pub mod more_time;
pub mod outbox;
pub mod practice;
pub mod quiz;
pub mod receipt;
pub mod source;
pub mod submit;
pub mod syllabus;
pub mod team;
pub mod version;
pub mod workbench;
