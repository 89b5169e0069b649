//! Creating, publishing or reordering other things rebinds no formula, and closes no page.

use std::collections::BTreeMap;

use lectern_proto::v1::{AssignmentGroup, AssignmentSettings, SubmissionType};

use super::moves::{STORED, Total, UNPAIRED};
use super::{Check, Event, Judge};
use crate::book::Cell;
use crate::class::{INSTRUCTOR, LIMITED_TA, Name, TA, TEAM_SET};
use crate::client;
use crate::draw::syllabus::GROUPS;
use crate::pages::Page;
use crate::term::Term;

pub(super) const CHECKS: &[Check] = &[
    Check::always(5, "something unrelated changes no grade", unrelated),
    Check::always(8, "publishing ungraded work changes no sum", publishing),
    Check::always(3, "a draft beside a lone assignment empties no column", draft),
    Check::always(2, "a lone assignment's group means that assignment", lone_groups),
    Check::always(1, "no page closes", pages),
    Check::always(10, "new teams share no earlier grade", new_teams),
];

/// The recipes' columns that only add up points. Ungraded work adds nothing to them, published or not.
const SUMS: [&str; 7] = ["weighted", "passed", "improved", "top", "earned", "finished", "punctual"];

/// The sums over pairs of homework and retakes.
const PAIRED_SUMS: [&str; 2] = ["passed", "improved"];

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
    let loses_grade = |user: Name| event.after.loses_stored_grade(&changed, user);
    if judge.except(kind == "assignment" && event.after.students().into_iter().any(loses_grade), STORED) {
        judge.same_scores_of_others(kind, [&event.after, &changed], &[]);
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
    // A grade that was set by hand would hide the formulas' problems.
    let term = super::bounds::calculated(term, user);
    let term = &sibling.and_then(|assignment| term.scored(Cell { assignment, user }, 90, true)).unwrap_or(term);
    let old = sums(term, user).filter(|it| !it.is_empty() && term.book().assignments[assignment].overrides == 0)?;
    let toggled = term.with(client::edit(term, assignment, false, |it| {
        it.published = !it.published;
        it.due_at_ms = None;
    })?)?;
    let kind = old.keys().next()?;
    let new = sums(&toggled, user)?;
    let is_lost = old.values().chain(new.values()).any(Option::is_none);
    if judge.except(is_lost && (term.total(user)?.is_unpaired || toggled.total(user)?.is_unpaired), UNPAIRED) {
        return None;
    }
    let is_excused = term.row(user)?.cells.iter().any(|it| it.excused);
    if judge.except(
        is_lost && is_excused,
        "a formula reports a problem while a student has none of a list's published work",
    ) {
        return None;
    }
    let is_ambiguous = |lone: &Term, several: &Term| {
        let [lone, several] =
            [lone, several].map(|term| read!(term, INSTRUCTOR, get_grading_policy {}).unwrap_or_default());
        lone.meanings.iter().any(|it| it.contains("is combined with every assignment"))
            && several.rule_warnings.iter().any(|it| it.contains("has no partner"))
    };
    if judge.except(
        is_lost && (is_ambiguous(term, &toggled) || is_ambiguous(&toggled, term)),
        "a formula that takes a group for one assignment reports a problem once a second one is published",
    ) {
        return None;
    }
    let published = if toggled.settings(assignment)?.published { &toggled } else { term };
    let adds_item = judge.except(
        old != new && is_combined_with_lone(published, assignment),
        "a group's only assignment is combined with each published assignment of the other group",
    );
    let [old, new] = [&old, &new].map(|sums| {
        sums.iter().filter(|(name, _)| !(adds_item && PAIRED_SUMS.contains(&name.as_str()))).collect::<Vec<_>>()
    });
    judge.equal(&format!("{kind}{}", if is_lost { ", no value" } else { "" }), (assignment, user), &old, &new);
    let has_problem = |term: &Term| term.total(user).is_some_and(|it: Total| it.has_problem);
    let is_broken = toggled.settings(assignment)?.published && has_problem(&toggled) && !has_problem(term);
    judge.expect(!is_broken, "no longer calculated", (assignment, user));
    Some(())
}

/// Returns true if the staff are told that the only homework goes with every retake, or the reverse, and `assignment`
/// is one of the many.
fn is_combined_with_lone(term: &Term, assignment: Name) -> bool {
    let group = |slug: &str| term.group_of(slug).map(|it| it.slug);
    let meanings = read!(term, INSTRUCTOR, get_grading_policy {}).unwrap_or_default().meanings;
    meanings.iter().filter_map(|it| it.split_once(" is combined with every assignment")).any(|(lone, _)| {
        matches!(
            (group(lone).as_deref(), group(assignment).as_deref()),
            (Some("homework"), Some("retakes")) | (Some("retakes"), Some("homework"))
        )
    })
}

/// Returns the slugs of the groups that have one assignment, which the whole class has, and of those assignments.
fn lone_assignments(term: &Term) -> Vec<(String, String)> {
    let all = read!(term, INSTRUCTOR, list_assignments {}).unwrap_or_default().assignments;
    let lone = |group: AssignmentGroup| {
        let is_member = |it: &AssignmentSettings| it.group == group.group_id || it.group == group.slug;
        let mut members = all.iter().filter(|it| it.settings.as_ref().is_some_and(is_member));
        let (Some(only), None) = (members.next(), members.next()) else { return None };
        let settings = only.settings.as_ref()?;
        (settings.published && settings.sections.is_empty()).then(|| (group.slug.clone(), only.slug.clone()))
    };
    term.groups().into_iter().filter(|it| GROUPS.contains(&&*it.slug)).filter_map(lone).collect()
}

fn column_values(term: &Term, user: Name) -> Option<Vec<Option<i64>>> {
    Some(term.row(user)?.calculated.into_iter().map(|it| it.value).collect())
}

fn draft(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let user = event.student(judge)?;
    let old = column_values(term, user).filter(|it| !it.is_empty())?;
    for (group, _) in lone_assignments(term) {
        let submission_types = [SubmissionType::OnPaper as i32];
        let settings = message!(AssignmentSettings { title: "New", submission_types, group: group.clone() });
        let with_draft = term.with(command!(CreateAssignment { slug: "spare", settings }))?;
        let new = column_values(&with_draft, user)?;
        let holds = old.iter().zip(&new).all(|(old, new)| old.is_none() || new.is_some())
            || judge.except(with_draft.total(user)?.is_unpaired, UNPAIRED);
        judge.expect(holds, "no value", (group, user, &old, &new));
    }
    Some(())
}

/// Adds up lone assignments, once by their own names and once by those of their groups.
fn lone_groups(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let user = event.student(judge)?;
    let lone = lone_assignments(term);
    (lone.len() > 1).then_some(())?;
    let has_warning = !term.gradebook().rule_warnings.is_empty();
    if judge.except(has_warning, "a group with a warning may keep places for deleted assignments") {
        return None;
    }

    let sum = |names: Vec<String>| {
        let mut policy = term.policy();
        let formula = [names.join(" + "), names.join(" + ")].join(" + ");
        policy.columns.push(message!(CalculatedColumn { name: "twice", formula }));
        column_values(&term.with(command!(UpdateGradingPolicy { policy }))?, user)?.pop()?
    };
    let by_assignments = sum(lone.iter().map(|(_, assignment)| format!("assignment.{assignment}")).collect())?;
    let by_groups = sum(lone.iter().map(|(group, _)| group.clone()).collect());
    judge.equal("sum", (user, &lone), &Some(by_assignments), &by_groups);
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
