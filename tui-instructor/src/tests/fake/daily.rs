//! Fixtures for the finder.

use super::data::{assignments, library, people};
use crate::app::places::Contents;

/// Returns what the finder offers of a course. Only cs101 has anything.
pub fn directory(course: &str, students: usize) -> Contents {
    if course != "cs101" {
        return Contents::default();
    }
    let mut people = people(students);
    for (index, member) in people.iter_mut().enumerate() {
        member.sis_user_id = format!("s7{index:03}");
    }
    Contents { people, materials: library().materials, assignments: assignments(), threads: Vec::new() }
}
