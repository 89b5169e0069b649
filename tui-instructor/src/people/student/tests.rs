use lectern_proto::v1;

use super::{Student, StudentGrades, StudentReport};
use crate::tests::fake::data::{allowances, gradebook, people, thread};
use crate::tests::fake::{Call, DAY, Fake, NOW, event};
use crate::tests::start_and_press;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Student| fake.if_busy(student));
    call.query(|_: &StudentGrades| fake.if_busy(student));
}

/// Returns the report on the student Ada, who enrolled after hw1 and hw2 were due and has an extension for hw5.
fn student() -> StudentReport {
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

#[test]
fn page_reloads_after_a_grade() {
    let (mut program, _) = start_and_press("enter 2 j enter");
    program.change(event(v1::EventKind::Grade));
    assert_eq!(program.sent::<Student>(), [Student::of("cs101", "ada"), Student::of("cs101", "ada")]);
}

#[test]
fn section_is_called_a_section_unless_it_is_the_default() {
    let fact = |name: &str| super::section_fact(&v1::Enrollment { section: name.into(), ..Default::default() });
    assert_eq!(["Default", "Tuesday", "Section A"].map(fact), ["", "section Tuesday", "Section A"]);
}

#[test]
fn hidden_score_leaves_the_notes_to_the_extension() {
    let mut work = student().work.remove(4);
    work.cell = v1::GradebookCell { score: Some(0), ..Default::default() };

    assert_eq!(work.status_with_posting(), "hidden");
    assert_eq!(work.notes_beside(work.status_with_posting()), "extension");
    assert_eq!(work.notes(), "extension, not posted");
}
