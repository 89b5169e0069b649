//! The preview equals the effect, over the whole gradebook.

use lectern_lms::handlers;
use lectern_proto::internal::v1::{ImportRows, command::Body};
use lectern_proto::v1;
use prost::Message as _;
use serde_json::json;

use super::moves::Total;
use super::{Check, Event, Judge};
use crate::book::{Cell, Difference, Grade, Origin};
use crate::class::{INSTRUCTOR, LIMITED_TA, STUDENTS, TA};
use crate::term::{response, username};
use crate::{client, json};

pub(super) const CHECKS: &[Check] = &[
    Check::always(100, "a change of rules, or a rerun of the tests", rule_change),
    Check::effect(100, "a bulk change or an import", bulk_change),
    Check::effect(100, "uploaded feedback", feedback),
    Check::effect(100, "an extension for an outage", outage),
];

/// Returns the changes of score among the students in the gradebook.
fn effects(event: &Event<'_>) -> Vec<Difference> {
    let mut changes = event.before.differences(&event.after);
    changes.retain(|it| {
        event.after.settings(it.cell.assignment).is_some_and(|settings| settings.published)
            && has_row(event, it.cell.user)
    });
    changes
}

fn has_row(event: &Event<'_>, user: &str) -> bool {
    [&event.before, &event.after]
        .iter()
        .all(|term| term.gradebook().rows.iter().any(|row| username(row.student.as_ref()) == user))
}

fn find(event: &Event<'_>, assignment: &str, student: Option<&v1::PersonRef>) -> Option<Cell> {
    let mut cells = STUDENTS.into_iter().filter_map(|user| client::cell(assignment, user));
    cells.find(|cell| client::alias(&event.before, *cell) == username(student))
}

pub(super) fn is_beyond_sight(event: &Event<'_>, judge: &mut Judge<'_>, cell: Cell) -> bool {
    let term = &event.before;
    let is_teammate = event.step.who == LIMITED_TA
        && !term.is_in_section_a(cell.user)
        && term.teammates(cell.user).iter().any(|it| term.is_in_section_a(it));
    judge.except(is_teammate, "a teaching assistant's preview doesn't show a teammate from another section")
}

fn leaves_resubmissions_unscaled(event: &Event<'_>) -> bool {
    let Body::UpdateAssignment(update) = &event.sent else { return false };
    let points = update.settings.as_ref().map(|it| it.points_possible);
    let is_affected = |(cell, grade): (&Cell, &Grade)| {
        cell.assignment == update.assignment
            && Some(grade.possible) != points
            && event.before.is_resubmission(*cell, grade.attempt)
    };
    !update.scale_scores && event.before.book().grades.iter().any(is_affected)
}

fn rule_change(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Event { before, after, step, .. } = event;
    let name = step.name();
    let descriptor = json::descriptor("v1.RuleChange");
    descriptor
        .get_field_by_name(name)
        .filter(|_| !event.was_busy && [INSTRUCTOR, TA, LIMITED_TA].contains(&step.who))?;
    let change =
        v1::RuleChange::decode(&*json::encode(&descriptor, &json!({ name: json::fields(&event.sent) }))?).ok()?;
    let preview = read!(before, step.who, preview_rule_changes { changes: [change] });
    let asks_for_scaling = event.answer.as_ref().is_err_and(|it| it.0.contains("typed scores for resubmissions"));
    if judge.except(
        asks_for_scaling && leaves_resubmissions_unscaled(event),
        "new points are previewed without scaling, although a resubmission's typed score needs it",
    ) {
        return None;
    }

    judge.equal(&format!("{name}, refusal"), event.answer.as_ref().err(), &preview.is_some(), &event.answer.is_ok());
    let preview = preview.filter(|_| event.answer.is_ok())?;

    let mut listed = Vec::new();
    for row in &preview.scores {
        let cell = client::cell(&row.assignment_slug, username(row.student.as_ref()))?;
        let actual = [before, after].map(|term| term.grade(cell).map(|it| it.score));
        judge.equal(&format!("{name}, listed score"), cell, &[row.before, row.after], &actual);
        listed.push(cell);
    }
    let mut moved = 0;
    let mut posted_down = 0;
    let mut rounded = 0;
    for change in effects(event) {
        let both = change.old.zip(change.new);
        let loses_points = both.is_some_and(|(old, new)| new.possible == 0 && old.possible > 0);
        if judge.except(loses_points, "a score out of 0 points has no share that could rise or fall")
            || is_beyond_sight(event, judge, change.cell)
        {
            return None;
        }
        let differs = both.is_none_or(|(old, new)| new.compare_share(old).is_ne());
        let falls = |old: crate::book::Grade| {
            change.new.map_or(old.attempt > 0 && old.origin != Origin::Missing, |new| new.compare_share(old).is_lt())
        };
        moved += u32::from(differs);
        rounded += u32::from(change.is_rounded());
        posted_down += u32::from(change.old.is_some_and(|old| old.posted && falls(old)));
        if differs || both.is_some_and(|(old, new)| new.frozen && !old.frozen) {
            let is_shown = listed.contains(&change.cell)
                || judge
                    .except(after.is_anonymous(change.cell.assignment), "anonymous work appears only in the counts");
            judge.expect(is_shown, &format!("{name}, unlisted score"), change);
        }
    }
    let changes_class = before.students().len() != after.students().len();
    let has_same_rows = before.gradebook().rows.len() == after.gradebook().rows.len();
    if has_same_rows || !judge.except(changes_class, "a student who joins or leaves has no total to compare") {
        // The preview may also count a score that differs by rounding.
        let counts = [(preview.up + preview.down, moved), (preview.posted_down, posted_down)];
        let holds = counts.iter().all(|&(shown, actual)| (actual..=actual + rounded).contains(&shown));
        judge.expect(holds, &format!("{name}, counts"), ("moved and posted down", counts));

        for (old, new) in before.gradebook().rows.iter().zip(&after.gradebook().rows) {
            let [old_letters, new_letters] = [old, new].map(|row| Total::of(row.total.as_ref()).letters);
            let user = STUDENTS.into_iter().find(|it| *it == username(old.student.as_ref()));
            let is_visible = step.who != LIMITED_TA || user.is_some_and(|it| before.is_in_section_a(it));
            let actual = old_letters.iter().zip(&new_letters).find(|(old, new)| old != new).filter(|_| is_visible);
            let shown =
                preview.letter_changes.iter().find(|it| it.student == old.student).map(|it| (&it.before, &it.after));
            judge.equal(&format!("{name}, letters"), username(old.student.as_ref()), &shown, &actual);

            let actual =
                total_change(&Total::of(old.total.as_ref()), &Total::of(new.total.as_ref())).filter(|_| is_visible);
            let listed = preview.total_changes.iter().find(|it| it.student == old.student);
            let shown = listed.map(|it| (it.is_final, it.before, it.after));
            judge.equal(&format!("{name}, totals"), username(old.student.as_ref()), &shown, &actual);
        }
    }
    Some(())
}

/// Returns the change of the current grade, or else that of the final grade, as `(is_final, before, after)`.
fn total_change(old: &Total, new: &Total) -> Option<(bool, Option<i64>, Option<i64>)> {
    let grades = [(false, old.current, new.current), (true, old.last, new.last)];
    grades.into_iter().find(|(_, before, after)| before != after)
}

fn bulk_change(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let name = event.step.name();
    matches!(event.sent, Body::ChangeGrades(_) | Body::ImportRoster(_) | Body::ImportTeams(_)).then_some(())?;
    let mut copy = event.before.clone();
    let answer = copy.send(event.step.who, event.step.with_field("preview", true)?);
    judge.expect(answer.is_ok(), &format!("{name}, refusal"), &answer);
    judge.equal(&format!("{name}, stored"), "tables", &event.before.tables.changed_tables(&copy.tables), &Vec::new());
    if !matches!(event.sent, Body::ChangeGrades(_)) {
        judge.equal(name, "rows", &response::<ImportRows>(&answer), &response(&event.answer));
        return Some(());
    }
    let rows = response::<v1::ChangeGradesResponse>(&answer)?.changes;
    let listed =
        rows.iter().filter_map(|row| Some((find(event, &row.assignment_slug, row.student.as_ref())?, row.after)));
    compare_rows(event, judge, &listed.collect::<Vec<_>>());
    Some(())
}

fn feedback(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Body::GiveFeedback(request) = &event.sent else { return None };
    let preview = event
        .before
        .read(event.step.who, handlers::preview_feedback, |it| it.feedback = Some(request.clone()))
        .unwrap_or_default();
    let named = preview.changes.iter().filter_map(|row| {
        Some((find(event, &request.assignment, row.student.as_ref())?, row.after.as_ref().map(|it| it.score)))
    });
    let others = preview.other_changes.iter();
    let listed = named
        .chain(others.filter_map(|row| Some((find(event, &row.assignment_slug, row.student.as_ref())?, row.after))));
    compare_rows(event, judge, &listed.collect::<Vec<_>>());
    Some(())
}

fn compare_rows(event: &Event<'_>, judge: &mut Judge<'_>, listed: &[(Cell, Option<i64>)]) {
    let route = ["undo", "csv", "rule"].into_iter().find(|it| !event.step.fields[*it].is_null()).unwrap_or("upload");
    for (cell, score) in listed {
        let actual = event.after.grade(*cell);
        judge.expect(*score == actual.map(|it| it.score), &format!("{route}, listed score"), (cell, score, actual));
    }
    let is_anonymous = |change: &Difference| event.after.is_anonymous(change.cell.assignment);
    for change in effects(event).into_iter().filter(Difference::changes_score) {
        let is_shown = listed.iter().any(|(cell, _)| *cell == change.cell)
            || is_beyond_sight(event, judge, change.cell)
            || judge.except(is_anonymous(&change), "anonymous work appears only in the counts");
        judge.expect(is_shown, &format!("{route}, unlisted score"), change);
    }
}

fn outage(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Body::ExtendForOutage(request) = &event.sent else { return None };
    let plan = event
        .before
        .read(event.step.who, handlers::plan_outage_extension, |it| it.extension.clone_from(&request.extension))?;
    judge.equal("dates", "moved", &plan.moved, &response::<v1::ExtendForOutageResponse>(&event.answer)?.moved);
    Some(())
}
