//! Leaving and returning, or moving after a deadline, gives the scores of somebody who stayed, for work that was due
//! while enrolled.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{EnrollmentState, EnrollmentType, change_grades_request::What, grade_rule::How};

use super::{Check, Event, Judge};
use crate::book::{Cell, Origin};
use crate::class::{HOUR_MS, INSTRUCTOR, LATECOMER, Name, SECTIONS};
use crate::client;
use crate::term::{Term, username};

pub(super) const CHECKS: &[Check] = &[
    Check::effect(50, "leaving and returning", leaving),
    Check::always(5, "moving after a deadline", moving),
    Check::always(3, "joining late", joining),
];

/// Compares one student's work that was due before `left_ms`.
fn compare(judge: &mut Judge<'_>, kind: &str, user: Name, left_ms: i64, stayed: &Term, other: &Term) -> Option<()> {
    let page = read!(stayed, INSTRUCTOR, get_student { user })?;
    let gradebook = page.gradebook?;
    let row = other.row(user)?;
    for (at, column) in gradebook.columns.iter().enumerate() {
        let cell = client::cell(&column.slug, user)?;
        let Some(due_ms) = page.dates[at].due_at_ms.filter(|due_ms| due_ms + HOUR_MS < left_ms) else { continue };
        if was_enrolled(stayed, cell, due_ms) {
            let [ours, theirs] = [&gradebook.rows[0], &row]
                .map(|row| row.cells[at])
                .map(|it| (it.score.filter(|_| !it.excused), it.excused));
            let grades = [stayed, other].map(|term| term.grade(cell));
            let origin = grades[0].or(grades[1]).map(|it| it.origin);
            judge.about(cell, [stayed, other]).equal(&format!("{kind}, {origin:?}"), (cell, grades), &ours, &theirs);
        } else if stayed.grade(cell).is_none() {
            judge.about(cell, [stayed, other]).equal(
                &format!("{kind}, due while away"),
                cell,
                &None,
                &other.grade(cell),
            );
        }
    }
    Some(())
}

/// Returns true if the student was enrolled when the work fell due. Work that is published late is due at once.
fn was_enrolled(term: &Term, cell: Cell, due_ms: i64) -> bool {
    let assignment = &term.book().assignments[cell.assignment];
    let at_ms = due_ms.max(assignment.published_at_ms.unwrap_or(assignment.created_at_ms));
    let student = term.enrollment(cell.user).unwrap_or_default();
    student.created_at_ms <= at_ms
        && !student.absences.iter().any(|it| (it.from_ms..it.until_ms.unwrap_or(i64::MAX)).contains(&at_ms))
}

/// Lets a student be away during the step.
fn leaving(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let affected = judge
        .dice
        .name(before.differences(after).iter().map(|it| it.cell.user).filter(|it| !step.students().contains(it)));
    let user = affected.or_else(|| event.student(judge).filter(|_| judge.dice.chance(10)))?;
    (before.is_enrolled(user) && !step.students().contains(&user)).then_some(())?;
    let submits = after
        .assignments(|_| true)
        .into_iter()
        .map(|assignment| Cell { assignment, user })
        .any(|it| before.attempts(it).len() != after.attempts(it).len());
    let is_relative = matches!(&step.body, Body::ChangeGrades(it) if matches!(&it.what, Some(What::Rule(rule)) if matches!(rule.how, Some(How::Mean(_) | How::Highest(_)))));
    if judge.except(submits, "work that a team submits while a member is away isn't that member's")
        || judge.except(is_relative, "a curve to a mean or a top score is measured on the students who are enrolled")
        || judge.except(
            matches!(step.body, Body::CloseRoomCode(_) | Body::DrawTeams(_)),
            "only enrolled students are marked absent or drawn into teams",
        )
    {
        return None;
    }
    let state = judge.dice.pick(&[EnrollmentState::Inactive, EnrollmentState::Deleted]);
    let away = before.with(command!(UpdateEnrollment { user, state: state as i32 }))?.after_step(step)?;
    let enrollment = read!(before, INSTRUCTOR, get_student { user })?.enrollment?;
    let back = away.with(if state == EnrollmentState::Inactive {
        command!(UpdateEnrollment { user, state: EnrollmentState::Active as i32, lower: step.consents() })
    } else {
        command!(Enroll {
            user,
            r#type: EnrollmentType::Student,
            section: enrollment.section,
            more_sections: enrollment.more_sections
        })
    })?;
    compare(judge, affected.map_or("nothing happens", |_| step.name()), user, before.now_ms, after, &back)
}

fn moving(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = event.after.later(1);
    let user = event.student(judge)?;
    let section = SECTIONS[usize::from(term.is_in_section_a(user))];
    let lower = judge.dice.chance(50);
    let body = if judge.dice.chance(70) {
        command!(UpdateEnrollment { user, section: section.to_owned(), lower })
    } else {
        client::roster(user, section, "active", lower)
    };

    let is_excused_retake = |assignment| {
        let settings = client::extension(&term, assignment, "", section).and_then(|it| it.settings);
        term.grade(Cell { assignment, user }).is_some() && settings.is_some_and(|it| it.excused)
    };
    let gets_refund = term.assignments(|it| it.retake.is_some()).into_iter().any(is_excused_retake);
    if judge.except(gets_refund, "moving into a section that is excused from a retake refunds its cost") {
        return None;
    }
    compare(judge, crate::json::name(&body), user, term.now_ms, &term, &term.with(body)?)
}

/// Nothing automatic gives a newcomer 0 for work that was over before they came.
fn joining(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let user = LATECOMER;
    let term = Some(&event.after).filter(|it| it.enrollment(user).is_none())?;
    let term =
        term.with(command!(CloseRoomCode { assignment: "meeting", mark_absent: true })).unwrap_or_else(|| term.clone());
    let joined = term
        .later(HOUR_MS)
        .with(command!(Enroll { user, r#type: EnrollmentType::Student, section: SECTIONS[0] }))?
        .thawed()?;
    for cell in joined.work_of(user) {
        judge.expect(joined.grade(cell).is_none(), "scored", (cell, joined.grade(cell)));
        if cell.assignment == "meeting" && joined.settings("meeting")?.due_at_ms.is_none() {
            // `roster excuse` finds such a meeting by the times of its marks.
            let rows = read!(joined, INSTRUCTOR, list_attendance { assignment: cell.assignment })?.rows;
            let is_marked = |row: &&lectern_proto::v1::AttendanceRow| {
                client::cell(cell.assignment, username(row.student.as_ref()))
                    .and_then(|it| joined.grade(it))
                    .is_some_and(|it| it.origin == Origin::Attendance)
            };
            let is_dated =
                rows.iter().filter(is_marked).all(|row| row.marked_at_ms.is_some_and(|at_ms| at_ms < joined.now_ms));
            let holds =
                judge.except(is_dated, "work from before a student joined counts until `roster excuse` excuses it");
            judge.expect(holds, "an earlier meeting has no date", cell);
        }
    }
    Some(())
}
