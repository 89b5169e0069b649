//! Builds the end-of-term warnings, for example about unposted grades or undecided regrade requests.

use std::collections::BTreeSet;

use lectern_frontend::features::grading::course_grade;
use lectern_frontend::text;
use lectern_grading::contract;
use lectern_grading::doubts::{self, Doubt};
use lectern_proto::v1;

use super::report::{Sources, Unfinished};
use super::teams;
use crate::grading::score_notes;
use crate::people::teams::latecomers::{self, Latecomer};

/// The maximum number of students or assignments that a warning lists by name. For the rest, it only gives a count.
const MAX_NAMED: usize = 8;

/// A warning about one kind of problem, such as unposted grades.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// A stable name for scripts, such as `not_counted`.
    pub kind: &'static str,
    /// A sentence that names the students or assignments.
    pub message: String,
}

/// Returns all warnings, the most serious first. None is about a student who has withdrawn.
pub(super) fn all(sources: &Sources<'_>) -> Vec<Warning> {
    let withdrawn: BTreeSet<&str> = sources.book.rows.iter().filter(|row| has_withdrawn(row)).map(username).collect();
    if withdrawn.is_empty() {
        return find(sources);
    }

    let stays = |student: Option<&v1::PersonRef>| student.is_none_or(|it| !withdrawn.contains(&*it.username));
    let mut book = sources.book.clone();
    book.rows.retain(|row| stays(row.student.as_ref()));
    let mut notes = sources.notes.to_vec();
    for column in &mut notes {
        column.retain(|note| stays(note.student.as_ref()));
    }
    find(&Sources { book: &book, notes: &notes, ..*sources })
}

/// Returns true if the student has left, and has a label such as W. No score then affects their grade.
fn has_withdrawn(row: &v1::GradebookRow) -> bool {
    row.has_left && row.total.as_ref().is_some_and(|total| !total.override_label.is_empty())
}

fn find(sources: &Sources<'_>) -> Vec<Warning> {
    let recalculating = sources.book.recalculating.then(|| Warning {
        kind: "recalculating",
        message: "Grades are being recalculated after a change of rules.".into(),
    });
    let of_cells = |doubt: Doubt, heading| (doubt.name(), heading, cells(sources.book, doubt));
    let of_notes = |doubt: Doubt, heading| (doubt.name(), heading, notes(sources, doubt));
    let lists = [
        (
            "not_calculable",
            "The export is blocked, because these grades cannot be calculated",
            not_calculable(sources.book),
        ),
        ("rules", "Check the grading rules", rule_warnings(sources.book)),
        ("corrected", "Corrected by the upgrade", students(sources.book, |row| row.correction.clone())),
        (
            "skipped_by_move",
            "Changed sections, and got neither section's work",
            students(sources.book, |row| row.skipped_by_move.join(", ")),
        ),
        of_cells(Doubt::Away, "Not enrolled at the time, and counted as 0"),
        of_cells(Doubt::Excused, "Excused, so the score doesn't count"),
        of_notes(Doubt::LostRegrade, "Lower than a granted regrade"),
        of_notes(Doubt::BelowCalculated, "Typed below what the autograder, quiz or rubric gives"),
        of_notes(Doubt::NotCurved, "Not curved, unlike the class"),
        (
            Doubt::LeftOutOfTeam.name(),
            "No work, although a teammate has submitted",
            latecomers::find(sources.team_work).iter().map(Latecomer::label).collect(),
        ),
        (Doubt::UnequalTeam.name(), "Teammates have different raw scores", teams::unequal(sources.team_work)),
        of_notes(Doubt::AboveFullMarks, "Adjusted above full marks"),
        of_cells(Doubt::NotScaled, "More than twice the assignment's points"),
        (
            "formula_lacks_work",
            "A formula uses a group in which these students have no work",
            students(sources.book, |row| doubts::groups_without_work(sources.book, row).join(", ")),
        ),
        ("not_graded_or_posted", "Not scored or not posted", not_scored_or_posted(sources)),
        ("not_counted", "Not counted in the grade", not_counted(sources)),
        (Doubt::Frozen.name(), "Frozen, although the rules give another score", frozen(sources.book)),
        of_notes(Doubt::Outdated, "Not what the late rules give now"),
        ("undecided", "Not decided yet", undecided(sources)),
        ("differs", "Work without a score counts as 0, which lowers these grades", differences(sources.book)),
    ];
    let lists = lists.into_iter().filter(|(.., items)| !items.is_empty());
    let lists = lists.map(|(kind, heading, items)| Warning { kind, message: format!("{heading}: {}.", join(&items)) });
    recalculating.into_iter().chain(lists).collect()
}

pub(super) fn join(items: &[String]) -> String {
    match items.split_at_checked(MAX_NAMED) {
        Some((named, rest)) if !rest.is_empty() => format!("{} and {} more", named.join(", "), rest.len()),
        _ => items.join(", "),
    }
}

fn username(row: &v1::GradebookRow) -> &str {
    row.student.as_ref().map_or("", |student| &student.username)
}

/// Lists the students about whom `detail` has something to say.
fn students(book: &v1::GetGradebookResponse, detail: impl Fn(&v1::GradebookRow) -> String) -> Vec<String> {
    let details = book.rows.iter().map(|row| (row, detail(row))).filter(|(_, detail)| !detail.is_empty());
    details.map(|(row, detail)| format!("{} ({})", username(row), text::clean(&detail))).collect()
}

/// Lists the students whose cells raise `doubt`, with those assignments.
fn cells(book: &v1::GetGradebookResponse, doubt: Doubt) -> Vec<String> {
    students(book, |row| {
        let cells = book.columns.iter().zip(&row.cells);
        let matching = cells.filter(|(column, cell)| Doubt::of_cell(column, cell).contains(&doubt));
        matching.map(|(column, _)| &*column.slug).collect::<Vec<_>>().join(", ")
    })
}

/// Lists the notes that raise `doubt`.
fn notes(sources: &Sources<'_>, doubt: Doubt) -> Vec<String> {
    let mut items = Vec::new();
    for (column, notes) in sources.book.columns.iter().zip(sources.notes) {
        for note in notes.iter().filter(|note| Doubt::of_note(note) == Some(doubt)) {
            let detail = match doubt {
                Doubt::NotCurved | Doubt::AboveFullMarks => column.slug.clone(),
                _ => both_scores(&column.slug, note),
            };
            items.push(format!("{} ({detail})", score_notes::username(note)));
        }
    }
    items
}

fn both_scores(slug: &str, note: &v1::ScoreNote) -> String {
    format!("{slug}, {} instead of {}", text::points(note.score), text::points(note.calculated))
}

/// Leaves out the warnings about groups that are already listed as unfinished.
fn rule_warnings(book: &v1::GetGradebookResponse) -> Vec<String> {
    let unfinished = book.rows.iter().flat_map(|row| &row.unfinished);
    let unpublished = unfinished.filter(|it| it.kind() == v1::UnfinishedKind::Unpublished);
    let listed: BTreeSet<&str> = unpublished.map(|it| &*it.slug).collect();

    let is_listed = |warning: &str| warning.split_once(" (").is_some_and(|(slug, _)| listed.contains(slug));
    book.rule_warnings.iter().filter(|it| !is_listed(it)).map(|it| text::clean(it)).collect()
}

fn not_calculable(book: &v1::GetGradebookResponse) -> Vec<String> {
    let describe = |row: &v1::GradebookRow| {
        let total = row.total.as_ref().filter(|total| contract::is_not_calculable(total))?;
        Some(format!("{} ({})", username(row), text::clean(&total.problem)))
    };
    book.rows.iter().filter_map(describe).collect()
}

/// Counts the students whose work in a column is in the given state.
fn count(sources: &Sources<'_>, index: usize, kind: Unfinished) -> usize {
    sources.book.rows.iter().filter(|row| sources.unfinished(row, index) == Some(kind)).count()
}

fn not_scored_or_posted(sources: &Sources<'_>) -> Vec<String> {
    let describe = |(index, column): (usize, &v1::GradebookColumn)| {
        let count = |kind| count(sources, index, kind);
        let mut cells = sources.book.rows.iter().filter_map(|row| row.cells.get(index));
        let mut unscored = count(Unfinished::NoGrade);
        // If nobody has done the work, the assignment was probably left in the course by mistake.
        if cells.all(|cell| cell.score.is_none() && !cell.needs_grading) {
            unscored += count(Unfinished::Missing);
        }

        let counts = [(unscored, "without a grade"), (count(Unfinished::Hidden), "hidden")];
        let parts = counts.into_iter().filter(|(count, _)| *count > 0);
        let parts: Vec<String> = parts.map(|(count, label)| format!("{count} {label}")).collect();
        (!parts.is_empty()).then(|| format!("{} ({})", column.slug, parts.join(", ")))
    };
    sources.book.columns.iter().enumerate().filter_map(describe).collect()
}

/// Returns the slugs of the assignments that don't count towards the course grade because they are in no assignment
/// group. This only happens in a course with weighted groups.
pub fn uncounted_slugs(book: &v1::GetGradebookResponse) -> Vec<String> {
    unweighted(book).filter(|(_, group)| group.is_none()).map(|(column, _)| text::clean(&column.slug)).collect()
}

/// In a course with weighted assignment groups, returns the assignments that are neither in a weighted group nor used
/// by a formula. Each is paired with its group, if it has one.
fn unweighted(
    book: &v1::GetGradebookResponse,
) -> impl Iterator<Item = (&v1::GradebookColumn, Option<&v1::AssignmentGroup>)> {
    let has_weight = |group: &v1::AssignmentGroup| group.settings.as_ref().is_some_and(|it| it.weight > 0);
    let is_weighted =
        book.groups.iter().filter_map(|group| group.settings.as_ref()).any(|it| it.weight > 0 && !it.bonus);
    let columns = book.columns.iter().map(|it| (it, book.groups.iter().find(|group| group.group_id == it.group_id)));
    columns.filter(move |(column, group)| is_weighted && !column.in_formula && !group.is_some_and(has_weight))
}

fn not_counted(sources: &Sources<'_>) -> Vec<String> {
    let has_extra_credit = |column: &v1::GradebookColumn| {
        let index = sources.book.columns.iter().position(|it| it.slug == column.slug);
        sources.book.rows.iter().filter_map(|row| row.cells.get(index?)).any(|cell| cell.score > Some(0))
    };
    let unweighted =
        unweighted(sources.book).filter(|(column, _)| column.points_possible > 0 || has_extra_credit(column));
    let unweighted = unweighted.map(|(column, group)| match group {
        Some(group) => format!("{} (group {} has no weight)", column.slug, group.slug),
        None => format!("{} (in no group)", column.slug),
    });
    let unpublished = sources.assignments.iter().filter(|it| {
        it.settings.as_ref().is_some_and(|settings| !settings.published)
            && (it.counts.is_some_and(|counts| counts.graded + counts.needs_grading > 0) || fills_gap(sources.book, it))
    });
    unweighted.chain(unpublished.map(|it| format!("{} (not published)", it.slug))).collect()
}

/// Returns true if the assignment's group is left out of somebody's grade for lack of work.
fn fills_gap(book: &v1::GetGradebookResponse, assignment: &v1::Assignment) -> bool {
    let group_id = assignment.settings.as_ref().map_or("", |settings| &settings.group);
    let group = book.groups.iter().find(|group| group.group_id == group_id).and_then(|group| group.settings.as_ref());
    let mut totals = book.rows.iter().filter_map(|row| row.total.as_ref());
    group.is_some_and(|group| totals.any(|total| total.empty_groups.contains(&group.name)))
}

fn frozen(book: &v1::GetGradebookResponse) -> Vec<String> {
    let describe = |(index, column): (usize, &v1::GradebookColumn)| {
        let cells = book.rows.iter().filter_map(|row| row.cells.get(index));
        let count = cells.filter(|cell| Doubt::of_cell(column, cell).contains(&Doubt::Frozen)).count();
        (count > 0).then(|| format!("{} ({})", column.slug, text::count(count, "grade", "grades")))
    };
    book.columns.iter().enumerate().filter_map(describe).collect()
}

/// Counts the pending regrade, late-work and extension requests. Staff can't decide them once the course is completed.
fn undecided(sources: &Sources<'_>) -> Vec<String> {
    let (regrades, late_work) =
        sources.home.map_or((0, 0), |home| (home.open_regrades, home.pending_extension_requests));
    let requests = [
        (regrades as usize, "regrade request", "regrade requests"),
        (late_work as usize, "late-work request", "late-work requests"),
        (sources.time_requests, "request for an extension", "requests for an extension"),
    ];
    let open = requests.into_iter().filter(|(count, ..)| *count > 0);
    open.map(|(count, one, many)| text::count(count, one, many)).collect()
}

/// Lists the students whose final grade, which counts unscored work as 0, differs from their current grade. Compares
/// letter grades if there are any, and percentages otherwise.
fn differences(book: &v1::GetGradebookResponse) -> Vec<String> {
    let describe = |row: &v1::GradebookRow| {
        let total = row.total.as_ref().filter(|total| total.current.is_some() && !contract::is_set_by_hand(total))?;
        if contract::is_not_calculable(total) || !row.unfinished.is_empty() {
            return None;
        }
        let (current, r#final) = if total.final_level.is_empty() || total.current_level.is_empty() {
            if total.current == total.r#final {
                return None;
            }
            let current = course_grade::with_unposted(total).unwrap_or_else(|| course_grade::current_grade(total));
            (current, course_grade::final_grade(total))
        } else {
            (text::clean(&total.current_level), text::clean(&total.final_level))
        };
        (current != r#final).then(|| format!("{} ({} instead of {current})", username(row), r#final))
    };
    book.rows.iter().filter_map(describe).collect()
}
