//! A bonus adds at most its weight. An excuse keeps full marks full, or is reported. The best letter passes. Raising a
//! score never lowers a grade.

use lectern_grading::curve::CENT;
use lectern_proto::POINT;
use lectern_proto::v1::{DeductionBasis, grade_rule::How};

use super::moves::{Total, UNPAIRED};
use super::{Check, Event, Judge};
use crate::book::{Cell, Grade, Origin};
use crate::class::Name;
use crate::client;
use crate::draw::syllabus::{BEST, FAILING, levels};
use crate::term::Term;

pub(super) const CHECKS: &[Check] = &[
    Check::always(5, "a bonus adds at most its weight", bonus),
    Check::always(2, "an excuse keeps full marks full", excuse),
    Check::always(2, "the best letter passes, and the worst fails", pass_fail),
    Check::always(8, "raising a score lowers no grade", raising),
    Check::always(10, "a floor gives no more than the floor", floor),
    Check::always(10, "doubling a rubric doubles its totals", doubled_rubric),
];

fn bonus(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let cell = Cell { assignment: "challenge", user: event.student(judge)? };
    let group = term.group_of(cell.assignment)?.settings.filter(|it| it.bonus && it.weight > 0)?;
    term.policy().columns.is_empty().then_some(())?;
    let without = term.scored(cell, 0, true)?.total(cell.user)?;
    let percent = judge.dice.pick(&[100, 100, 150]);
    let with = term.scored(cell, percent, true)?.total(cell.user)?;
    for added in [with.last? - without.last?, with.current? - without.current?] {
        judge.expect(
            (0..=i64::from(group.weight) + 1).contains(&added),
            &format!("{percent} %"),
            (cell, group.weight, &without, &with),
        );
    }
    Some(())
}

/// Gives a student full marks in all required work. Returns the term and that work.
fn with_full_marks(term: &Term, user: Name) -> Option<(Term, Vec<Cell>)> {
    let mut work = term.work_of(user);
    let uses_retakes = term.policy().columns.iter().any(|it| it.formula.contains("retakes"));
    work.retain(|it| {
        !(term.is_in_group(it.assignment, "extra") || uses_retakes && term.is_in_group(it.assignment, "retakes"))
    });
    // Another section's work counts once it has a score, though the student can't see it yet.
    let unseen = term.book().grades.keys().filter(|it| it.user == user && !term.shows(user, it.assignment));
    Some((work.iter().chain(unseen).try_fold(term.clone(), |term, cell| give_full_marks(&term, *cell))?, work))
}

fn give_full_marks(term: &Term, cell: Cell) -> Option<Term> {
    let scored = term.scored(cell, 100, true)?;
    let grade = scored.grade(cell)?;
    if !scored.is_resubmission(cell, grade.attempt) {
        return Some(scored);
    }

    // A resubmission only gets all of its points if its score is final.
    let Cell { assignment, user } = cell;
    scored.with(command!(SetGrade { assignment, user, score: grade.possible, is_final: true, only_this_student: true }))
}

/// Removes a final grade that was set by hand.
pub(super) fn calculated(term: &Term, user: Name) -> Term {
    term.with(command!(SetFinalGrade { user, reason: "calculated" })).unwrap_or_else(|| term.clone())
}

fn excuse(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let user = event.student(judge)?;
    let (term, work) = with_full_marks(&calculated(&event.after, user), user)?;
    let full = term.total(user)?;
    // Such rules ignore the percentage, which may include a retake without full marks.
    let has_only_conditions =
        !term.policy().results.is_empty() && term.policy().columns.iter().all(|it| it.name != "score");
    let kind = term.policy().columns.first().map_or("no columns".into(), |it| it.name.clone());
    for &Cell { assignment, .. } in &work {
        let own = term.settings(assignment)?;
        let graded = term.book().grades.keys().filter(|it| it.user == user);
        let is_made_up = graded.filter_map(|it| term.settings(it.assignment)).any(|other| {
            other.group == own.group
                && other.sections != own.sections
                && [own, other].iter().all(|it| !it.sections.is_empty())
        });
        let total = term.excused(Cell { assignment, user })?.row(user)?.total?;
        let excused = Total::of(Some(&total));
        let is_reported = excused.has_problem || total.unmet_excuses.iter().any(|it| it == assignment);
        let keeps_percent = full.last < Some(10_000) || excused.last.is_none_or(|it| it >= 10_000);
        // A skipped retake counts in the percentage, so a letter that follows it wasn't earned with full marks.
        let had_full_marks = full.last >= Some(10_000) || !term.policy().results.is_empty();
        let keeps_letter = !had_full_marks
            || !BEST.contains(&&*full.letters[1])
            || full.letters[1] == excused.letters[1]
            || excused.last.is_none();
        let holds = is_reported
            || (keeps_percent && keeps_letter)
            || (keeps_letter && judge.except(has_only_conditions, "a table of conditions ignores the percentage"))
            || judge.except(is_made_up, "work that is made up in another section is replaced instead of credited");
        judge.expect(holds, &kind, (assignment, user, &full, &excused));
    }
    Some(())
}

fn pass_fail(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let user = event.student(judge)?;
    let calculated = calculated(&event.after, user);
    let (full, _) = with_full_marks(&calculated, user)?;
    let failed_exam = full.scored(Cell { assignment: "final", user }, 39, true);
    for term in [calculated, full].into_iter().chain(failed_exam) {
        let letters = term.total(user)?.letters;
        let levels = levels(&[("P", 70), ("NP", 0)]);
        let results = term.with(command!(SetFinalGrade { user, levels, reason: "pass/fail" }))?.total(user)?.letters;
        for (letter, result) in letters.iter().zip(&results) {
            judge.expect(
                !BEST.contains(&&**letter) || result == "P",
                &format!("{letter} fails"),
                (user, &letters, &results),
            );
            judge.expect(
                !FAILING.contains(&&**letter) || result != "P",
                &format!("{letter} passes"),
                (user, &letters, &results),
            );
        }
    }
    Some(())
}

/// All recipes reward higher scores, so this holds for them too.
fn raising(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let cell = event.graded(judge)?;
    let grade = event.after.grade(cell)?;
    let score = grade.entered + judge.dice.pick(&[1, 10, 40]) * POINT;
    let raised = event.after.with(client::rescore(cell, Grade { own: true, ..grade }, score, false))?;
    let old = event.after.total(cell.user)?;
    let new = raised.total(cell.user)?;
    let kind = if raised.grade(cell)?.score < grade.score { "the score falls" } else { "the total falls" };
    let loses_only_curve = (grade.score - grade.curved..grade.score).contains(&raised.grade(cell)?.score);
    let holds = (new.current >= old.current && new.last >= old.last)
        || (new.has_problem && judge.except(old.has_problem, "a course grade that can't be calculated has no value"))
        || judge.except(loses_only_curve, "a typed score replaces the curve, unless the grader keeps it")
        || judge.except(new.is_unpaired, UNPAIRED);
    if raised.grade(cell)?.score < grade.score {
        judge.about(cell, [&event.after, &raised]);
    }
    judge.expect(holds, kind, (cell, grade, score, old, new));
    Some(())
}

/// What a floor adds must not stay on top when the lateness is forgiven, or a rubric score is raised.
fn floor(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let cell = event.graded(judge)?;
    let old = term.grade(cell)?;
    let curved = term.with(client::curve(cell.assignment, How::AtLeast(old.score + 5 * POINT)))?;
    let new = curved.grade(cell)?;
    judge.expect(new.raw() <= old.raw().max(new.score), "score before deductions", (cell, old, new));
    let [before, after] = [term.marking(cell, old.attempt)?, curved.marking(cell, old.attempt)?];
    judge.equal("adjustment", cell, &before.adjustment, &after.adjustment);
    Some(())
}

fn doubled_rubric(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let cell = event.graded(judge)?;
    let assignment = cell.assignment;
    let old = term.grade(cell).filter(|it| matches!(it.origin, Origin::Rubric | Origin::Minimum) && !it.frozen)?;
    let mut criteria = term.criteria(assignment)?;
    criteria.first()?;
    for criterion in &mut criteria {
        criterion.points *= 2;
        for level in &mut criterion.levels {
            level.points *= 2;
        }
    }
    let doubled = term.with(command!(SetRubric { assignment, criteria, lower: true }))?;
    let new = doubled.grade(cell)?;
    if judge
        .except(super::origin::is_half_scored(term, cell, old), "a rubric has no total while a criterion lacks a score")
    {
        return None;
    }

    // Each criterion is rounded, and so is a curve.
    let is_twice = |old: i64, new: i64| (new - 2 * old).abs() < CENT;
    let is_late = term.attempts(cell).iter().any(|it| it.late);
    let deducts_points = term.late_rule(assignment).steps.iter().any(|step| step.basis() == DeductionBasis::Points);
    let holds = is_twice(old.entered, new.entered)
        || (is_twice(old.raw(), new.raw())
            && judge.except(
                is_late && deducts_points,
                "a late penalty in points doesn't double, and curves apply after it",
            ))
        || judge.except(old.entered > 2 * old.possible, "saving a rubric limits its totals to twice the points");
    judge.about(cell, [term, &doubled]);
    judge.expect(holds, &format!("{:?}", old.origin), (cell, old, new));
    Some(())
}
