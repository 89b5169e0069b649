//! Checks that a corrected score does what its grader expects, and that the warnings of score writes are true.

use lectern_grading::curve::CENT;
use lectern_lms::Table;
use lectern_proto::POINT;
use lectern_proto::internal::v1::QuizAttemptRecord;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, KeepScore, ScoreNoteKind};
use prost::Message as _;

use super::{Check, Event, Judge, Law};
use crate::book::{Cell, Grade, Origin};
use crate::class::{INSTRUCTOR, LIMITED_TA, Name, TA};
use crate::term::{Term, username};
use crate::{client, json};

pub(super) const CHECKS: &[(Law, Check)] = &[
    (Law::Bounds, Check::effect(50, "a higher raw score never gives less", higher_raw_score)),
    (Law::Bounds, Check::effect(50, "a point on a mark is a point on the raw score", one_point)),
    (Law::Preview, Check::effect(100, "a score write warns of what it replaces or lowers", warns)),
    (Law::Preview, Check::effect(100, "only a surprise gets a warning", only_surprises)),
];

/// Picks a grade that the step has changed.
fn changed(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<(Cell, Grade)> {
    event.before.differences(&event.after).first()?;
    let cell = event.graded(judge)?;
    Some((cell, event.after.grade(cell)?))
}

/// Gives two raw scores from one state, by one route.
fn higher_raw_score(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let (cell, grade) = changed(event, judge)?;
    let route = judge.dice.pick(&["typed", "regrade"]);
    let give = |score: i64| {
        if route == "typed" {
            return event.after.with(client::rescore(cell, grade, score, true));
        }
        let (asked, number) = event.after.with_regrade_request(cell)?;
        asked.with(command!(DecideRegrade {
            number,
            grant: true,
            body: "Yes.",
            entered_score: score,
            keep_curve: true
        }))
    };

    // The rules for curves change at the raw score and at the curved one.
    let low = judge.dice.pick(&[grade.raw() - POINT, grade.raw(), grade.entered]);
    let lower = give(low)?.grade(cell)?;
    let higher = give(low + POINT)?.grade(cell)?;

    judge.expect(higher.score >= lower.score, route, (cell, grade, lower, higher));
    Some(())
}

/// Changes one criterion or essay of the graded attempt by a point.
fn one_point(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let (cell, old) = changed(event, judge)?;
    let Cell { assignment, user } = cell;
    let attempt = old.attempt;
    let marking = term.marking(cell, attempt)?;
    let mark = marking.marks.first().filter(|_| marking.complete)?;

    let step = judge.dice.pick(&[POINT, -POINT]);
    let marks =
        [message!(MarkChange { criterion: &mark.criterion, points: mark.points + step, comment: &mark.comment })];
    let body: Body = command!(SetMarks { assignment, user, attempt, marks });
    let new = term.with(body)?.grade(cell)?;

    // A quiz shares the points of a dropped question among the others.
    let answers = term.records_of::<QuizAttemptRecord>(Table::QuizAttempts, cell);
    let questions = answers.iter().filter(|it| it.attempt == attempt).flat_map(|it| &it.questions);
    let dropped: i64 = questions.filter(|it| it.dropped).map(|it| it.points).sum();
    let expected = step + step * dropped / marking.points_possible.max(1);

    let moved = new.raw() - old.raw();
    let is_share = moved.signum() == step.signum() && moved.abs() < expected.abs();
    let is_within = (0..=expected.abs()).contains(&(moved * step.signum()));

    let holds = match old.origin {
        Origin::Typed | Origin::Attendance => moved == 0,
        // Such a quiz gives its points for submitting, whatever the answers are.
        _ if !answers.is_empty() && term.settings(assignment)?.points_for_submitting => moved == 0,
        _ if (moved - expected).abs() < CENT => true,
        Origin::Minimum => is_within,
        _ if is_share && is_averaged(term, cell) => {
            judge.except(true, "each attempt of an averaged quiz adds only its share")
        }
        // The best attempt of a quiz counts, and that may now be another one.
        Origin::Automatic if step < 0 && !answers.is_empty() && new.attempt != attempt => is_within,
        Origin::Automatic if new.origin == Origin::Rubric => {
            judge.except(true, "a person's marks replace the points for submitting")
        }
        _ => judge.except(old.frozen, "a frozen score is not the total of its marks"),
    };
    judge.expect(holds, &format!("{:?}", old.origin), (cell, step, old, new));
    Some(())
}

/// Returns true if the raw score is the mean of several attempts, to which each adds its share.
fn is_averaged(term: &Term, cell: Cell) -> bool {
    let quiz = term.quiz(cell.assignment).and_then(|it| it.settings);
    quiz.is_some_and(|it| it.keep() == KeepScore::Average) && term.attempts(cell).len() > 1
}

/// Returns true if staff have given scores, and may know whose they are.
fn is_open_score_write(event: &Event<'_>, judge: &mut Judge<'_>) -> bool {
    let Event { before, after, step, .. } = event;
    [INSTRUCTOR, TA, LIMITED_TA].contains(&step.who)
        && json::descriptor("v1.ScoreWrite").get_field_by_name(step.name()).is_some()
        && !judge.except(
            before.differences(after).iter().any(|it| before.is_anonymous(it.cell.assignment)),
            "anonymous work appears only in the counts",
        )
}

/// Returns the warnings that a completed command would get, or `None` if it is refused.
fn warnings_for(term: &Term, who: Name, body: &Body) -> Option<Vec<v1::ScoreWarning>> {
    let fields = serde_json::json!({ json::name(body): json::fields(body) });
    let write = v1::ScoreWrite::decode(&*json::encode(&json::descriptor("v1.ScoreWrite"), &fields)?).ok()?;
    Some(read!(term, who, preview_score_write { write })?.warnings)
}

/// Compares the warnings and notes with the effect.
fn warns(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, sent, .. } = event;
    is_open_score_write(event, judge).then_some(())?;
    let is_undo = !step.fields["undo"].is_null();

    for change in before.differences(after) {
        let Some(old) = change.old else { continue };
        let needs_mention = change.new.map_or(old.origin != Origin::Missing, |new| {
            let replaces_typed = old.origin == Origin::Typed && new.origin != old.origin && new.raw() != old.raw();
            new.score < old.score || (replaces_typed && !is_undo)
        });
        if !needs_mention || super::preview::is_beyond_sight(event, judge, change.cell) {
            continue;
        }

        let is_about_cell = |it: &v1::ScoreWarning| {
            it.assignment_slug == change.cell.assignment
                && username(it.student.as_ref()) == client::alias(before, change.cell)
        };
        let warning = warnings_for(before, step.who, sent).into_iter().flatten().find(is_about_cell);
        let announced = warning.as_ref().map(|it| it.after.as_ref().map(|grade| grade.score));
        judge.equal(step.name(), change, &announced, &Some(change.new.map(|new| new.score)));

        if is_surprising_fall(event, change.cell)
            && !judge
                .except(!before.is_enrolled(change.cell.user), "the score of a student who has left needs only a note")
        {
            judge.expect(warning.is_none_or(|it| !it.is_expected), &format!("{}, only a note", step.name()), change);
        }
    }
    Some(())
}

/// Returns true if the step lowers a posted score, or lowers any score from a file.
fn is_surprising_fall(event: &Event<'_>, cell: Cell) -> bool {
    let Some(old) = event.before.grade(cell) else { return false };
    let falls = event.after.grade(cell).is_none_or(|new| new.score < old.score);
    falls && (old.posted || is_import(&event.step.body))
}

fn is_import(body: &Body) -> bool {
    match body {
        Body::ChangeGrades(change) => matches!(change.what, Some(What::Csv(_)) | None),
        Body::GiveFeedback(feedback) => feedback.students.iter().any(|it| it.score.is_some()),
        _ => false,
    }
}

/// Counts the warnings that only repeat the command. Each is a violation, although it harms no score.
fn only_surprises(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, step, sent, .. } = event;
    is_open_score_write(event, judge).then_some(())?;

    for warning in warnings_for(before, step.who, sent)? {
        let Some(cell) = client::cell(&warning.assignment_slug, username(warning.student.as_ref())) else { continue };
        if warning.is_expected {
            judge.report.mentions.notes += 1;
            continue;
        }

        let is_needed = is_surprising_fall(event, cell) || loses_something(event, cell) || !is_meant(event, cell);
        judge.report.mentions.warnings += 1;
        judge.report.mentions.needless += u64::from(!is_needed);

        let detail = (cell, warning.kind(), before.grade(cell), event.after.grade(cell));
        judge.expect_of([before, before], is_needed, step.name(), detail);
    }
    Some(())
}

/// Returns true if the step costs a score its regrade, excuses it, or sets marks against a score that somebody typed.
fn loses_something(event: &Event<'_>, cell: Cell) -> bool {
    let Event { before, after, step, .. } = event;
    let (Some(old), new) = (before.grade(cell), after.grade(cell)) else { return false };
    let is_excused = |term: &Term| term.extension(cell).is_some_and(|it| it.excused);
    let has_note = |kind| {
        let notes =
            read!(after, INSTRUCTOR, list_score_notes { assignment: cell.assignment }).unwrap_or_default().notes;
        notes.iter().any(|note| note.kind() == kind && username(note.student.as_ref()) == cell.user)
    };

    let gives_score = matches!(
        step.body,
        Body::ChangeGrades(_)
            | Body::DecideRegrade(_)
            | Body::GiveFeedback(_)
            | Body::MarkAttendance(_)
            | Body::SetGrade(_)
    );
    let was_typed = old.frozen || matches!(old.origin, Origin::Typed | Origin::Minimum | Origin::Attendance);
    let ignores_marks = matches!(step.body, Body::SetMarks(_)) && new.is_some_and(|new| new.raw() == old.raw());

    (is_excused(after) && !is_excused(before))
        || (was_typed && !gives_score)
        || ignores_marks
        || has_note(ScoreNoteKind::LostRegrade)
}

/// Returns true if the step names this score, or a teammate's equal one. A bulk change may name the whole class.
fn is_meant(event: &Event<'_>, cell: Cell) -> bool {
    let Event { before, step, .. } = event;
    let assignment = event.cell().map(|it| it.assignment).or_else(|| step.assignment());
    let named = event.cell().map_or_else(|| step.students(), |it| vec![it.user]);
    if matches!(step.body, Body::ChangeGrades(_)) && named.is_empty() {
        return assignment.is_none_or(|it| it == cell.assignment);
    }

    let raw = |term: &Term, user| term.grade(Cell { user, ..cell }).map(Grade::raw);
    let shares_change = |user: &Name| [before, &event.after].iter().all(|term| raw(term, user) == raw(term, cell.user));
    assignment == Some(cell.assignment) && named.iter().any(shares_change)
}
