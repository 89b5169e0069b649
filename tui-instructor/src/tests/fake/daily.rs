//! Fixtures for the home screen's panels, the finder (global search) and the page about one student.

use lectern_proto::v1;

use super::data::{allowances, assignments, gradebook, library, people, statistics, thread};
use super::{DAY, HOUR, NOW};
use crate::app::effects::{Agenda, Charts, Directory};
use crate::app::model::AssignmentRef;
use crate::people::student::StudentReport;

/// Returns a course's agenda. Only cs101 has assignments.
pub fn agenda(course: &str, busy: bool) -> Agenda {
    if busy && course == "cs101" { Agenda { assignments: assignments(), time_requests: 1 } } else { Agenda::default() }
}

/// Returns an assignment's charts. Only hw1 has submissions.
pub fn charts(hw: &AssignmentRef) -> Charts {
    if hw.assignment != "hw1" {
        return Charts { activity: Some(v1::GetActivityResponse::default()), ..Charts::default() };
    }
    let per_day = [(6, 1), (4, 2), (3, 1), (2, 3), (1, 5), (0, 7)];
    let times = per_day.into_iter().flat_map(|(days_ago, count)| vec![NOW - days_ago * DAY - HOUR; count]);
    let failed = [("a day", 14), ("negative input", 6), ("zero", 2)];
    let activity = v1::GetActivityResponse {
        submitted_at_ms: times.collect(),
        late: 1,
        tested: 19,
        failed_tests: failed.map(|(name, students)| v1::FailedTest { name: name.into(), students }).into(),
    };
    Charts { statistics: statistics(hw), activity: Some(activity) }
}

pub fn directory(course: &str, students: usize) -> Directory {
    if course != "cs101" {
        return Directory::default();
    }
    let mut people = people(students);
    for (index, member) in people.iter_mut().enumerate() {
        member.sis_user_id = format!("s7{index:03}");
    }
    Directory { people, materials: library().materials }
}

/// Returns the report on the student Ada, who enrolled after hw1 and hw2 were due and has an extension for hw5.
pub fn student(busy: bool) -> StudentReport {
    if !busy {
        return StudentReport::default();
    }
    let dates = |week: i64| v1::StudentDates {
        due_at_ms: Some(NOW + (week - 3) * 7 * DAY),
        extension: (week == 4)
            .then(|| v1::OverrideSettings { due: Some(v1::OverriddenDate::default()), ..Default::default() }),
        late_days: if week == 2 { 2 } else { 0 },
    };
    let member = v1::Enrollment { created_at_ms: NOW - 10 * DAY, sis_user_id: "s7001".into(), ..people(1).remove(1) };
    let mut book = gradebook(1, "");
    book.rows[0].cells[0].attempts = 1;
    let response =
        v1::GetStudentResponse { enrollment: Some(member), gradebook: Some(book), dates: (0..10).map(dates).collect() };
    StudentReport { allowances: allowances().allowances, threads: vec![thread()], ..StudentReport::new(response) }
}
