//! Who is in a course: enrolments, rosters, sections and teams.

pub mod enrollments;
pub mod invitations;
pub mod join_codes;
pub mod roster;
pub mod sections;
pub(crate) mod sis;
pub(crate) mod sis_users;
pub mod teams;
