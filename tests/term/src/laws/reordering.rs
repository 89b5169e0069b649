//! Plays two neighbouring steps in the other order, for the law of equal routes.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{CountedRecord, MarkingRecord, SubmissionRecord};
use lectern_proto::v1::{self, SubmissionType};

use super::{Event, Judge};
use crate::book::{Cell, Origin};
use crate::class::Name;
use crate::client;
use crate::story::Step;
use crate::term::Term;

/// Returns what a step states, if it states a fact outright. Two steps commute if they state different facts.
///
/// Other steps are relative to what they find: a curve or a scaling to the scores, a final score to the penalty, a
/// postponement to the dates, a grade to the attempt that the grader saw.
fn fact(step: &Step) -> Option<(&'static str, Option<&'static str>)> {
    let kind = match &step.body {
        Body::SetGrade(it) if it.is_final => return None,
        Body::UpdateAssignment(it) if it.scale_scores => return None,
        Body::SetGrade(_)
        | Body::GiveFeedback(_)
        | Body::SetMarks(_)
        | Body::Submit(_)
        | Body::SubmitForStudent(_)
        | Body::FinishQuizAttempt(_) => "work",
        Body::UpdateAssignment(_) | Body::SetRubric(_) | Body::SetQuiz(_) | Body::SetOverride(_) => "settings",
        Body::UpdateGradingPolicy(_)
        | Body::UpdateAssignmentGroup(_)
        | Body::GiveUnits(_)
        | Body::RegradeItem(_)
        | Body::ReportCheck(_) => step.name(),
        _ => return None,
    };
    Some((kind, step.assignment()))
}

/// Returns true if a step scores a rubric with a number, whose meaning depends on the criteria's points.
fn types_points(step: &Step) -> bool {
    let Body::SetMarks(request) = &step.body else { return false };
    request.marks.iter().any(|it| it.points.is_some()) || request.overall.as_ref().is_some_and(|it| it.adjustment != 0)
}

/// Returns true if a step types the score that the work already has automatically.
fn repeats_automatic_score(term: &Term, step: &Step) -> bool {
    let (user, score) = match &step.body {
        Body::SetGrade(it) => (&it.user, Some(it.score)),
        Body::GiveFeedback(it) if !it.students.is_empty() => (&it.students[0].user, it.students[0].score),
        _ => return false,
    };
    let grade = step.assignment().and_then(|it| term.grade(client::cell(it, user)?));
    grade.is_some_and(|it| {
        matches!(it.origin, Origin::Automatic | Origin::Tests | Origin::Missing)
            && score.is_some_and(|score| score == it.entered || score == it.raw())
    })
}

/// Returns true if a step raises or repeats a member's score, and `cell` is a teammate's work with a higher one.
fn is_spared_teammate(term: &Term, step: &Step, cell: Cell) -> bool {
    let Body::SetGrade(request) = &step.body else { return false };
    let named = client::cell(&request.assignment, &request.user).filter(|it| it.assignment == cell.assignment);
    named
        .filter(|it| {
            it.user != cell.user && term.is_team_work(it.assignment) && term.teammates(it.user).contains(cell.user)
        })
        .and_then(|it| term.grade(it))
        .is_some_and(|it| it.entered <= request.score)
        && term.grade(cell).is_some_and(|it| it.posted && it.entered > request.score)
}

/// Returns true if one step submits work, and the other changes whether that is a resubmission, or what it costs. Each
/// step comes with the term after the other one.
fn changes_offer(judge: &mut Judge<'_>, start: &Term, steps: [(&Step, &Term); 2]) -> bool {
    let finds_other_offer = |(step, changed): (&Step, &Term)| {
        let Some((assignment, user)) = step.assignment().zip(step.students().pop()) else { return false };
        let terms = |term: &Term| term.offer(Cell { assignment, user }).map(|it| (it.obstacle, it.units_left));
        step.name().starts_with("submit") && terms(start) != terms(changed)
    };
    judge.except(
        steps.into_iter().any(finds_other_offer),
        "the offer of its time decides whether work is a resubmission, and what that costs",
    )
}

pub(super) fn compare(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let (start, first) = &**event.recent.last()?;
    let second = event.step;
    (fact(first)? != fact(second)?).then_some(())?;
    start.differences(&event.after).first()?;
    let mut names = [first.name(), second.name()];
    names.sort_unstable();
    let is_same_work = first.assignment() == second.assignment();
    if judge.except(
        names[0] == "report_check" && names[1].starts_with("submit"),
        "an earlier attempt's result is shown only until the tests of the new one have run",
    ) || judge.except(
        is_same_work
            && names.contains(&"set_rubric")
            && [fact(first)?.0, fact(second)?.0].contains(&"work")
            && !names.contains(&"set_marks"),
        "an edited rubric rescores the totals and attempts that it finds",
    ) || judge.except(
        names == ["report_check", "set_rubric"]
            && start
                .book()
                .assignments
                .iter()
                .any(|(slug, it)| it.rubric != event.after.book().assignments[slug].rubric),
        "a result of the tests becomes the grade only if the assignment has no rubric at the time",
    ) {
        return None;
    }
    if is_same_work && names == ["set_marks", "set_rubric"] && [first, second].into_iter().any(types_points) {
        let changes_scale = changes_scale(first, [start, &event.after])?;
        if judge.except(changes_scale, "typed points are out of the rubric of their time") {
            return None;
        }
    }
    // Both orders are played at one instant, so that the submission times are equal.
    let halfway = [start.after_step(first)?, start.after_step(second)?];
    let one = halfway[0].after_step(second)?.thawed()?;
    let other = halfway[1].after_step(first)?.thawed()?;

    if judge.except(
        closes_before_finish(start, first, second)
            || closes_before_finish(start, second, first)
            || closes_for_a_moment(start, first, &halfway[0])
            || closes_for_a_moment(start, second, &halfway[1]),
        "a closing date in the past ends a running quiz at that date",
    ) {
        return None;
    }

    let orders = [(start, first), (start, second), (&halfway[0], second), (&halfway[1], first)];
    // A result of the tests names no assignment.
    let changes_same_work = is_same_work
        || (names.contains(&"report_check")
            && one
                .differences(&other)
                .iter()
                .all(|it| first.assignment().or(second.assignment()) == Some(it.cell.assignment)));
    if judge.except(
        changes_same_work && orders.into_iter().any(|(term, step)| repeats_automatic_score(term, step)),
        "entering an automatic score again only adds feedback, so the score stays automatic",
    ) || judge.except(
        is_same_work
            && names == ["set_marks", "update_assignment"]
            && first.assignment().is_some_and(|quiz| {
                let for_submitting = |term: &Term| term.settings(quiz).map(|it| it.points_for_submitting);
                start.takes(quiz, SubmissionType::Quiz) && for_submitting(start) != for_submitting(&event.after)
            }),
        "an essay's score replaces a typed score only while the quiz's answers give the points",
    ) {
        return None;
    }
    let spares = |(term, step)| one.differences(&other).iter().any(|it| is_spared_teammate(term, step, it.cell));
    if judge.except(orders.into_iter().any(spares), "raising a member's score lowers no teammate's posted score") {
        return None;
    }
    let submits = names.iter().any(|it| it.starts_with("submit"));
    if changes_offer(judge, start, [(first, &halfway[1]), (second, &halfway[0])]) {
        return None;
    }
    let adds_attempt = submits || names.contains(&"finish_quiz_attempt");
    for step in [first, second] {
        if let Some((assignment, user)) = step.assignment().zip(step.students().pop()) {
            let mut team = one.teammates(user).into_iter().map(|user| Cell { assignment, user });
            let has_other = |cell| {
                let switches = halfway.iter().any(|term| client::counted(term, cell) != client::counted(start, cell));
                has_other_facts(judge, [&one, &other], cell, &Effects { submits, adds_attempt, switches })
            };
            (!team.any(has_other)).then_some(())?;
        }
    }
    let replaces_typed = one.differences(&other).iter().filter_map(|it| it.old.zip(it.new)).any(|(old, new)| {
        old.origin != new.origin && [old, new].iter().any(|it| matches!(it.origin, Origin::Typed | Origin::Minimum))
    });
    if judge.except(
        ((names == ["set_marks", "set_rubric"] || names == ["report_check", "set_marks"]) && replaces_typed)
            || scored_cells([first, second], &one, &other)
                .into_iter()
                .any(|cell| was_complete_halfway(cell, &halfway, [&one, &other])),
        "rubric scores become the grade only if they complete the rubric of their time",
    ) {
        return None;
    }
    judge.same_scores(&names.join(" and "), &one, &other);
    Some(())
}

/// Returns the work whose rubric the steps may score. A result of the tests names no student, so it stands for the
/// rubric totals that only one of the two terms has.
fn scored_cells(steps: [&Step; 2], one: &Term, other: &Term) -> Vec<Cell> {
    let mut cells = Vec::new();
    for step in steps {
        match &step.body {
            Body::SetMarks(request) => cells.extend(client::cell(&request.assignment, &request.user)),
            Body::ReportCheck(_) if steps.iter().any(|it| matches!(it.body, Body::SetRubric(_))) => {
                for change in one.differences(other) {
                    let [old, new] = [change.old, change.new]
                        .map(|it| it.filter(|it| it.origin == Origin::Rubric).map(|it| it.attempt));
                    cells.extend((old != new).then_some(change.cell));
                }
            }
            _ => {}
        }
    }
    cells
}

/// Returns true if the rubric of `cell` was complete between two steps, and is incomplete after both. For
/// example, the second step adds a criterion, or clears a score that the tests gave.
fn was_complete_halfway(cell: Cell, halfway: &[Term; 2], ends: [&Term; 2]) -> bool {
    let is_complete = |term: &Term| term.marking(cell, 0).map(|it| it.complete);
    halfway.iter().filter(|term| is_complete(term) == Some(true)).count() == 1
        && ends.into_iter().all(|term| is_complete(term) == Some(false))
}

/// What one of two steps does when it comes first.
struct Effects {
    submits: bool,
    /// Whether it submits, or finishes a quiz.
    adds_attempt: bool,
    /// Whether it makes another attempt count.
    switches: bool,
}

/// Returns true if the order of two steps decided what was submitted or graded.
fn has_other_facts(judge: &mut Judge<'_>, [one, other]: [&Term; 2], cell: Cell, effects: &Effects) -> bool {
    let Effects { submits, adds_attempt, switches } = *effects;
    let held = |term: &Term| {
        let choice = term.records_of::<CountedRecord>(lectern_lms::Table::Counted, cell).pop();
        choice.filter(|it| it.chosen_by() == v1::ChosenBy::Posting).map(|it| it.attempt)
    };
    let receipt = |it: SubmissionRecord| {
        let due_at_ms = it.eased.map_or(it.due_at_ms, |eased| eased.due_at_ms);
        (it.member_user_ids, it.late, due_at_ms.filter(|_| it.late))
    };
    let receipts = |term: &Term| term.attempts(cell).into_iter().map(receipt).collect::<Vec<_>>();
    let seen = |term: &Term| {
        let edits = |it: &MarkingRecord| {
            let by_people = it.marks.iter().filter(|mark| !mark.grader_user_id.is_empty());
            (it.attempt, it.overall_revision, by_people.map(|mark| mark.marked_at_ms).max())
        };
        let markings: Vec<_> = term.records_of(lectern_lms::Table::Markings, cell).iter().map(edits).collect();
        let grade = term.grade(cell).filter(|it| matches!(it.origin, Origin::Typed | Origin::Minimum | Origin::Rubric));
        (grade.map(|it| it.attempt), markings)
    };
    // The due date decides whether a member who has left was still in the team.
    let [ours, theirs] = [one, other].map(|term| term.graded_team(cell).unwrap_or_default());
    let is_disputed = |user: &Name| ours.contains(user) != theirs.contains(user) && !one.is_enrolled(user);
    judge.except(
        one.attempts(cell).is_empty() && ours.iter().chain(&theirs).any(is_disputed),
        "a score without a submission is for the team of its time",
    ) || judge.except(
        adds_attempt && receipts(one) != receipts(other),
        "a receipt keeps the team, the due date and the acceptance of its time",
    ) || judge.except(
        (adds_attempt || switches) && held(one).is_some() != held(other).is_some(),
        "once a grade is posted, a new attempt counts only if the staff enter or choose it",
    ) || judge.except(
        submits && switches && held(one) != held(other),
        "a new attempt after a posted grade fixes the attempt that counted at the time",
    ) || judge.except(switches && seen(one) != seen(other), "a grader scores the attempt that counted at the time")
        || judge.except(
            submits
                && one.attempts(cell).iter().all(|it| it.late)
                && client::counted(one, cell) != client::counted(other, cell),
            "a later extension doesn't bring back a late attempt that the student has replaced",
        )
}

/// Returns true if `finish` ends a quiz attempt, and `change` moves that quiz's closing date into the past.
fn closes_before_finish(start: &Term, change: &Step, finish: &Step) -> bool {
    let Body::FinishQuizAttempt(quiz) = &finish.body else { return false };
    let closes_at_ms = |term: &Term| term.seen(client::cell(&quiz.assignment, finish.who)?)?.mine?.lock_at_ms;

    let changed = start.after_step(change).and_then(|term| closes_at_ms(&term));
    changed != closes_at_ms(start) && changed.is_some_and(|at_ms| at_ms < start.now_ms)
}

/// Returns true if `change` is a change of rules that ends a running quiz attempt. The other step may undo that rule.
fn closes_for_a_moment(start: &Term, change: &Step, changed: &Term) -> bool {
    if !matches!(change.body, Body::UpdateAssignment(_) | Body::UpdateAssignmentGroup(_) | Body::UpdateGradingPolicy(_))
    {
        return false;
    }

    let mut cells = start.students().into_iter().flat_map(|user| start.work_of(user));
    cells.any(|cell| changed.attempts(cell).len() > start.attempts(cell).len())
}

/// Returns true if the rubric that the steps type points for differs between the terms.
fn changes_scale(first: &Step, [start, end]: [&Term; 2]) -> Option<bool> {
    // 15 of 40 points and 15 of 60 are different facts. The law of bounds checks that they keep their share.
    let assignment = first.assignment()?;
    let scale =
        |term: &Term| Some(term.criteria(assignment)?.into_iter().map(|it| (it.key, it.points)).collect::<Vec<_>>());
    Some(scale(start) != scale(end))
}
