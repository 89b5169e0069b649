//! The people who are enrolled in a course.

pub mod args;
pub mod command;
pub mod form;
pub mod import;
pub mod keys;
mod known_accounts;
pub mod latecomers;
mod members;
mod new_person;
pub mod registrar;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_proto::v1;

pub use crate::ui::records::Roster;

/// Returns an update of an enrolment that changes nothing, as a base for setting single fields.
pub fn update(course: &str, user: &str, reason: String) -> v1::UpdateEnrollmentRequest {
    v1::UpdateEnrollmentRequest { course: course.to_owned(), user: user.to_owned(), reason, ..Default::default() }
}

/// Formats the sections that a member belongs to. If a teaching assistant is limited to certain sections, lists the
/// permitted sections instead.
pub fn section_of(enrollment: &v1::Enrollment) -> String {
    match &*enrollment.only_sections {
        [] => own_sections(enrollment),
        sections => format!("only {}", sections.join(", ")),
    }
}

fn own_sections(enrollment: &v1::Enrollment) -> String {
    [&enrollment.section].into_iter().chain(&enrollment.more_sections).cloned().collect::<Vec<_>>().join(", ")
}

pub fn username_of(member: &v1::Enrollment) -> &str {
    member.person.as_ref().map_or("", |person| &person.username)
}

/// Returns true if the person is a student with a row in the gradebook.
pub fn has_page(who: &v1::Enrollment) -> bool {
    who.r#type() == v1::EnrollmentType::Student
        && !matches!(who.state(), v1::EnrollmentState::Inactive | v1::EnrollmentState::Deleted)
}

fn state_label(row: &v1::Enrollment) -> &'static str {
    match row.state() {
        v1::EnrollmentState::Invited => "invited",
        v1::EnrollmentState::Active => "enrolled",
        v1::EnrollmentState::Completed => "completed",
        v1::EnrollmentState::Inactive => "inactive",
        v1::EnrollmentState::Deleted => "removed",
        v1::EnrollmentState::Unspecified => "",
    }
}
