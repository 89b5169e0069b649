//! Creating, publishing or reordering other things rebinds no formula, and closes no page.

use std::collections::BTreeMap;

use lectern_proto::v1::SubmissionType;

use super::moves::Total;
use super::{Check, Event, Judge};
use crate::book::Cell;
use crate::class::{INSTRUCTOR, LIMITED_TA, Name, TA, TEAM_SET};
use crate::client;
use crate::pages::Page;
use crate::term::Term;

pub(super) const CHECKS: &[Check] = &[
    Check::always(5, "something unrelated changes no grade", unrelated),
    Check::always(8, "publishing ungraded work changes no sum", publishing),
    Check::always(1, "no page closes", pages),
    Check::always(10, "new teams share no earlier grade", new_teams),
];

/// The recipes' columns that only add up points. Ungraded work adds nothing to them, published or not.
const SUMS: [&str; 7] = ["weighted", "passed", "improved", "top", "earned", "finished", "punctual"];

/// Makes a change that no formula is about. New things take names that the formulas already use for something else.
fn change(term: &Term, judge: &mut Judge<'_>) -> Option<(&'static str, Term)> {
    let slug = judge.dice.pick(&[
        "homework",
        "retakes",
        "exams",
        "final",
        "total",
        "points",
        "weighted",
        "passed",
        "hw-aaa",
        "redo-trees",
    ]);
    let (kind, body) = match judge.dice.below(6) {
        0 => (
            "group",
            command!(CreateAssignmentGroup { slug, settings: message!(AssignmentGroupSettings { name: "New" }) }),
        ),
        1 => {
            let mut policy = term.policy();
            policy.columns.reverse();
            policy.columns.insert(0, message!(CalculatedColumn { name: "unrelated", formula: "1" }));
            ("columns", command!(UpdateGradingPolicy { policy }))
        }
        kind => {
            let submission_types = [SubmissionType::Text as i32];
            let settings = message!(AssignmentSettings {
                title: "New",
                submission_types,
                published: kind > 2,
                post_manually: true,
                anonymous_grading: kind > 3
            });
            ("assignment", command!(CreateAssignment { slug, settings }))
        }
    };
    Some((kind, term.with(body)?))
}

fn sums(term: &Term, user: Name) -> Option<BTreeMap<String, Option<i64>>> {
    let mut gradebook = read!(term, INSTRUCTOR, get_student { user })?.gradebook?;
    let values = gradebook.rows.pop()?.calculated.into_iter().map(|it| it.value);
    Some(gradebook.calculated_columns.into_iter().zip(values).filter(|(name, _)| SUMS.contains(&&**name)).collect())
}

fn unrelated(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let (kind, changed) = change(&event.after, judge)?;
    let is_in_points = changed.policy().results.iter().any(|it| it.condition.starts_with("points"));
    if judge
        .except(kind == "assignment" && is_in_points, "a scheme in points has no current grade while any work is open")
    {
        let [old, new] = [&event.after, &changed].map(|term| {
            term.gradebook()
                .rows
                .iter()
                .map(|row| row.total.clone().map(|it| (it.r#final, it.final_level)))
                .collect::<Vec<_>>()
        });
        judge.equal("final grades", kind, &old, &new);
        return Some(());
    }
    judge.same_scores(kind, &event.after, &changed);
    // Saving the policy for another reason must not bind its formulas anew.
    judge.same_scores(
        &format!("{kind} and saving"),
        &event.after,
        &changed.with(command!(UpdateGradingPolicy { policy: changed.policy() }))?,
    );
    Some(())
}

fn publishing(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let is_untouched = |assignment: &Name| term.book().grades.keys().all(|it| it.assignment != *assignment);
    let assignment = judge.dice.name(term.assignments(|it| it.sections.is_empty()).into_iter().filter(is_untouched))?;
    let user = event.student(judge)?;
    // A score beside the published work shows if the formula pairs or weights it differently.
    let group = &term.settings(assignment)?.group;
    let sibling = judge
        .dice
        .name(term.assignments(|it| it.published && it.group == *group).into_iter().filter(|it| *it != assignment));
    let term = &sibling
        .and_then(|assignment| term.scored(Cell { assignment, user }, 90, true))
        .unwrap_or_else(|| term.clone());
    let old = sums(term, user).filter(|it| !it.is_empty() && term.book().assignments[assignment].overrides == 0)?;
    let toggled = term.with(client::edit(term, assignment, false, |it| {
        it.published = !it.published;
        it.due_at_ms = None;
    })?)?;
    let kind = old.keys().next()?;
    let new = sums(&toggled, user)?;
    let is_lost = old.values().chain(new.values()).any(Option::is_none);
    let is_excused = term.row(user)?.cells.iter().any(|it| it.excused);
    if judge.except(
        is_lost && is_excused,
        "a formula reports a problem while a student has none of a list's published work",
    ) {
        return None;
    }
    judge.equal(&format!("{kind}{}", if is_lost { ", no value" } else { "" }), (assignment, user), &old, &new);
    let has_problem = |term: &Term| term.total(user).is_some_and(|it: Total| it.has_problem);
    let is_broken = toggled.settings(assignment)?.published && has_problem(&toggled) && !has_problem(term);
    judge.expect(!is_broken, "no longer calculated", (assignment, user));
    Some(())
}

fn pages(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let (_, changed) = change(term, judge)?;
    let user = event.student(judge)?;
    let who = judge.dice.pick(&[INSTRUCTOR, TA, TA, LIMITED_TA, user]);
    for page in Page::all(term, event.assignment(judge)?, user) {
        judge.expect(page.read(&changed, who).is_some() || page.read(term, who).is_none(), page.name(), who);
    }
    Some(())
}

/// Grades a team's work on paper, and then moves a member to another team. A correction reaches the same students.
fn new_teams(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let assignment = "final";
    let term = &event.after;
    term.book().grades.keys().all(|it| it.assignment != assignment).then_some(())?;
    let user = event.student(judge)?;
    let stranger = judge.dice.name(term.students().into_iter().filter(|it| !term.teammates(user).contains(it)))?;
    let graded = term
        .with(client::edit(term, assignment, false, |it| it.team_set = TEAM_SET.into())?)?
        .with(command!(SetGrade { assignment, user, score: 2_i64 }))?
        .with(command!(SetGrade { assignment, user: stranger, score: 1_i64 }))?;
    let members = [user, stranger].map(String::from);
    let moved = graded.with(command!(SetTeam { team_set: TEAM_SET, team: "new", members }))?;
    let reached = |term: &Term| {
        let changes = term.differences(&term.with(command!(SetGrade { assignment, user, score: 3_i64 }))?);
        Some(changes.iter().map(|it| it.cell).filter(|it| it.assignment == assignment).collect::<Vec<_>>())
    };
    judge.equal("students", user, &reached(&graded)?, &reached(&moved)?);
    Some(())
}
