//! Reminders to the students who haven't submitted an assignment.

pub mod command;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;

fn request(hw: &AssignmentRef, section: Option<&str>) -> v1::RemindStudentsRequest {
    v1::RemindStudentsRequest { section: section.unwrap_or_default().to_owned(), ..hw.request() }
}

fn describe(students: u32) -> String {
    if students == 0 {
        return "Nobody was reminded: everyone has submitted, is excused or can't submit now.".into();
    }
    format!("Reminded {}.", lectern_frontend::text::count(students, "student", "students"))
}
