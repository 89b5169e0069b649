//! Nothing automatic replaces a score that a person gave, by any route. Feedback alone changes neither a score nor its
//! origin.

use std::collections::BTreeMap;

use lectern_lms::Table;
use lectern_proto::POINT;
use lectern_proto::internal::v1::GradeRecord;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, SubmissionType};

use super::{Check, Event, Judge};
use crate::book::{Cell, Difference, Grade, Origin};
use crate::class::{DAY_MS, INSTRUCTOR, RUNNER};
use crate::client;
use crate::term::Term;

pub(super) const CHECKS: &[Check] = &[
    Check::always(100, "a person's score stays", stays),
    Check::effect(50, "a new score survives what happens automatically", survives),
    Check::always(20, "feedback alone changes nothing", feedback),
];

/// The scores that people gave, each with its route. This is remembered from the story, because the server's own record
/// of an origin is what the law tests.
#[derive(Clone, Default)]
pub(crate) struct Given(BTreeMap<Cell, &'static str>);

impl Given {
    pub fn update(&mut self, event: &Event<'_>) {
        let Some(route) = route(event) else { return };
        for change in event
            .unsettled
            .differences(&event.applied)
            .into_iter()
            .filter(|it| is_rescored(it) && is_addressed(event, it.cell))
        {
            // A bulk change first finishes the running jobs. What they change isn't a person's score.
            if event.before.grade(change.cell) == change.new {
                continue;
            }
            // An essay's score or a granted regrade hands the grade back to the quiz. An undo may restore an automatic
            // score, and so may removing a mark of attendance or the last score of a rubric.
            let is_automatic = matches!(route, "undo" | "clear")
                || (route == "attendance" && event.step.fields["presence"].is_null())
                || (route == "rubric" && event.after.takes(change.cell.assignment, SubmissionType::Quiz))
                || (matches!(route, "rubric" | "regrade")
                    && change.new.is_some_and(|it| matches!(it.origin, Origin::Automatic | Origin::Missing)));
            // A curved score stays calculated, even if the curve ends a freeze or overtakes a job.
            let is_calculated =
                route == "curve" && change.new.is_some_and(|it| matches!(it.origin, Origin::Automatic | Origin::Tests));
            if change.new.is_none() || is_automatic || is_calculated {
                self.0.remove(&change.cell);
            } else {
                self.0.insert(change.cell, route);
            }
        }
    }

    /// Forgets scores that are gone, so that one fault or exception isn't reported again at every later step.
    pub fn forget_replaced(&mut self, event: &Event<'_>) {
        if !self.0.is_empty() {
            for change in event.before.differences(&event.after).iter().filter(|it| is_rescored(it)) {
                self.0.remove(&change.cell);
            }
        }
    }
}

fn is_rescored(change: &Difference) -> bool {
    let [old, new] = [change.old, change.new].map(|grade| grade.map(|it| (it.raw(), it.attempt, it.origin)));
    old != new
}

fn is_addressed(event: &Event<'_>, cell: Cell) -> bool {
    event.step.assignment().or_else(|| Some(event.cell()?.assignment)).is_none_or(|it| it == cell.assignment)
}

/// Returns the route by which the step gives a person's score, if it does.
fn route(event: &Event<'_>) -> Option<&'static str> {
    Some(match &event.step.body {
        Body::SetGrade(_) => "typed",
        Body::GiveFeedback(it) if it.students.iter().any(|student| student.score.is_some()) => "upload",
        Body::SetMarks(_) => "rubric",
        Body::DecideRegrade(_) => "regrade",
        Body::MarkAttendance(_) => "attendance",
        Body::UpdateAssignment(it) if it.scale_scores => "curve",
        Body::ChangeGrades(it) => match it.what.as_ref()? {
            What::Csv(_) => "import",
            What::Rule(_) => "curve",
            What::Undo(_) => "undo",
            What::Clear(_) => "clear",
        },
        _ => return None,
    })
}

fn stays(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    event.answer.as_ref().ok()?;
    for change in event.before.differences(&event.after) {
        if let Some(given) =
            event.given.0.get(&change.cell).filter(|_| route(event).is_none() || !is_addressed(event, change.cell))
        {
            is_kept(judge, [&event.before, &event.after], change.cell, given, event.step.name());
        }
    }
    Some(())
}

fn is_kept(judge: &mut Judge<'_>, terms: [&Term; 2], cell: Cell, route: &str, cause: &str) -> Option<()> {
    let old = terms[0].grade(cell)?;
    let new = terms[1].grade(cell);
    let by_people = |term: &Term| {
        let marking = term.marking(cell, old.attempt)?;
        let marks: Vec<_> =
            marking.marks.into_iter().filter(|it| it.grader.is_some()).map(|it| (it.criterion, it.points)).collect();
        Some((marks, marking.adjustment))
    };
    let is_same_rubric = old.origin == Origin::Rubric && new.is_some_and(|new| new.attempt == old.attempt);
    let has_grader =
        terms[1].records_of::<GradeRecord>(Table::Grades, cell).iter().any(|it| !it.grader_user_id.is_empty());
    let is_regraded = matches!(cause, "set_rubric" | "report_check" | "rerun_checks" | "set_checker")
        && terms[0].attempts(cell).iter().any(|it| it.attempt != old.attempt)
        && new.is_some_and(|new| new.attempt != old.attempt)
        && has_grader;
    let is_chosen_again = cause == "choose_attempt"
        && new.is_some_and(|new| new.attempt != old.attempt && new.attempt == client::counted(terms[1], cell))
        && has_grader;
    let holds = new.is_some_and(|new| new.raw() == old.raw())
        || judge.except(is_regraded, "an edit or the tests complete what a person gave a later attempt")
        || judge.except(
            is_same_rubric && (cause == "set_rubric" || by_people(terms[0]) == by_people(terms[1])),
            "a rubric's total follows an edited rubric, and the criteria that only the tests scored",
        )
        || judge.except(
            cause == "set_rubric" && new.is_some_and(|new| keeps_share(old, new)),
            "a person's score keeps its share when a rubric changes the points",
        )
        || judge.except(is_chosen_again, "choosing an attempt brings back the score that a person gave it")
        || judge.except(is_half_scored(terms[1], cell, old), "a rubric has no total while a criterion lacks a score")
        || judge.except(
            old.origin == Origin::Minimum && new.is_some_and(|new| new.origin == Origin::Minimum),
            "a regrade is a minimum, which keeps its share and follows a correction above it",
        )
        || judge.except(
            route == "curve" && old.origin == Origin::Missing,
            "a score that a rule gave for missing work ends when the work is no longer missing",
        )
        || judge.except(
            cause == "check_in" && old.origin == Origin::Attendance && old.raw() == 0,
            "a student who was marked absent can attend a later meeting",
        );
    judge.about(cell, terms).expect(holds, &format!("{route} {:?}, then {cause}", old.origin), (cell, old, new));
    Some(())
}

/// Returns true if `old` was a rubric's total, and that rubric now has a criterion without a score.
pub(super) fn is_half_scored(term: &Term, cell: Cell, old: Grade) -> bool {
    old.origin == Origin::Rubric && term.marking(cell, old.attempt).is_some_and(|it| !it.complete)
}

/// Follows a person's score with everything that could replace it.
fn survives(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let mut given = Given::default();
    given.update(event);
    let user = judge.dice.name(given.0.keys().map(|it| it.user))?;
    let (cell, route) = given.0.into_iter().find(|(cell, _)| cell.user == user)?;
    let assignment = cell.assignment;
    let mut term = event.after.later(DAY_MS);
    let tests = ["open", "secret"].map(|name| message!(TestResult { name, score: POINT, max_score: 10 * POINT }));
    let report = message!(CheckReport { score: 2 * POINT, max_score: 20 * POINT, tests });
    let mut causes = vec![
        (user, command!(Submit { assignment, text: "once more" })),
        (user, command!(StartQuizAttempt { assignment })),
        (user, command!(FinishQuizAttempt { assignment })),
        (INSTRUCTOR, client::edit(&term, assignment, true, |it| it.points_for_submitting = !it.points_for_submitting)?),
        (INSTRUCTOR, command!(OpenRoomCode { assignment })),
        (user, command!(CheckIn { code: assignment })),
        (INSTRUCTOR, command!(CloseRoomCode { assignment, mark_absent: true })),
        (INSTRUCTOR, client::postpone(cell, 30)),
    ];
    if term.book().assignments[assignment].checker {
        causes.push((RUNNER, Body::LeaseChecks(message!(LeaseChecksRequest { process: "runner", most: 16_u32 }))));
        causes.extend(vec![(RUNNER, Body::ReportCheck(message!(ReportCheckRequest { report }))); 4]);
    }
    for (who, body) in causes {
        let cause = crate::json::name(&body);
        if let Some(next) = term.after(who, body) {
            is_kept(judge, [&term, &next], cell, route, cause);
            let [old, new] = [term.grade(cell)?, next.grade(cell)?];
            (old.entered == new.entered && (old.origin != Origin::Missing || new.origin == old.origin)).then_some(())?;
            term = next;
        }
    }
    Some(())
}

fn feedback(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let cell = event.graded(judge)?;
    let Cell { assignment, user } = cell;
    let grade = term.grade(cell)?;
    let attempt = grade.attempt;
    let feedback = "Nicely argued.";
    let body = match judge.dice.below(4) {
        0 => command!(SetGrade {
            assignment,
            user,
            attempt,
            feedback,
            score: grade.entered,
            waive_late: grade.waived,
            only_this_student: grade.own
        }),
        1 | 2
            if matches!(grade.origin, Origin::Rubric | Origin::Automatic)
                || term.book().assignments[assignment].rubric =>
        {
            let v1::Marking { adjustment, waive_late, .. } = term.marking(cell, attempt)?;
            command!(SetMarks {
                assignment,
                user,
                attempt,
                overall: message!(OverallChange { adjustment, waive_late, feedback })
            })
        }
        route => {
            let score = (route == 1).then_some(grade.entered);
            command!(GiveFeedback {
                assignment,
                students: [message!(StudentFeedback { user, attempt, score, feedback: feedback.to_owned() })]
            })
        }
    };
    let route = crate::json::name(&body);
    let commented = term.with(body)?;
    let changed = term.differences(&commented).into_iter().find(|it| is_rescored(it) || it.changes_score());
    let kind = changed.map_or_default(|it| if it.cell == cell { it.kind() } else { "other work".into() });
    judge.expect_of([term, &commented], changed.is_none(), &format!("{route}, {kind}"), (cell, changed));
    Some(())
}

/// Compares the scores before deductions. No total exceeds twice the points.
pub(super) fn keeps_share(old: Grade, new: Grade) -> bool {
    let entered = |it: Grade| Grade { score: it.raw(), ..it };
    new.raw() == 2 * new.possible || entered(new).compare_share(entered(old)).is_eq()
}
