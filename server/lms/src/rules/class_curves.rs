//! Finds the curves that a student's classmates have, to compare a grade with them or to copy them.
//!
//! Curves are stored with each grade. The class's curves are therefore the list that most grades share. Curves for
//! named students are no part of it, and a section's curves apply only to that section's students. That is the section
//! that a student was in when the curve was given, or when their score was entered if that is later.

use lectern_grading::curve::{CENT, FixedCurve};
use lectern_proto::internal::v1::{AssignmentRecord, CurveRecord, CurvedRecord, EnrollmentRecord, GradeRecord};

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::access::{enrollment, sections};
use crate::records::{anonymous, curves, grade};
use crate::rules::settle;
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{Order, StoreExt, limits, paging, tables};

/// A curve for the class or a section.
#[derive(Clone)]
struct SharedCurve {
    record: CurveRecord,
    /// The effect, scaled as the score was.
    fixed: FixedCurve,
}

impl PartialEq for SharedCurve {
    fn eq(&self, other: &Self) -> bool {
        self.fixed.effect == other.fixed.effect && self.record.section_id == other.record.section_id
    }
}

impl SharedCurve {
    /// Returns a copy for a raw score out of `out_of` points. Its `change_id` is filled in when the grade is written.
    fn copy(&self, out_of: i64) -> CurveRecord {
        let mut record = CurveRecord { change_id: String::new(), out_of, is_replaceable: false, ..self.record.clone() };
        if record.original_change_id.is_empty() {
            record.original_change_id.clone_from(&self.record.change_id);
        }
        curves::with_effect(record, self.fixed)
    }
}

/// Each distinct list of curves, with the number of grades that have it.
#[derive(Default)]
struct Tally(Vec<(Vec<SharedCurve>, usize)>);

impl Tally {
    fn add(&mut self, list: Vec<SharedCurve>, grades: usize) {
        match self.0.iter_mut().find(|(known, _)| *known == list) {
            Some((_, count)) => *count += grades,
            None if list.is_empty() => {}
            None => self.0.push((list, grades)),
        }
    }
}

/// The curves on an assignment's grades, as far as the caller can see them.
pub(crate) struct ClassCurves<'a> {
    view: &'a View<'a>,
    access: &'a CourseAccess,
    assignment: &'a AssignmentRecord,
    lists: Tally,
}

impl<'a> ClassCurves<'a> {
    pub(crate) fn read(view: &'a View<'a>, access: &'a CourseAccess, assignment: &'a AssignmentRecord) -> Result<Self> {
        let mut lists = Tally::default();

        // Every curve is a bulk change, so many courses need no scan.
        if !view.store.prefix(tables::BulkChanges, access.course.id(), None, Order::Ascending, 1)?.is_empty() {
            paging::each(view.store, tables::Grades, assignment.id(), limits::STUDENTS_COUNTED, |grade| {
                if grade.curved.is_some() && access.sees_user(view.store, grade.user_id())? {
                    lists.add(shared_curves(&grade), 1);
                }
                Ok(())
            })?;
        }
        Ok(Self { view, access, assignment, lists })
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.lists.0.is_empty()
    }

    /// Returns true if a curve of the class or a section is meant for this grade.
    pub(crate) fn covers(&self, grade: &GradeRecord) -> Result<bool> {
        Ok(!self.for_grade(grade, false)?.is_empty())
    }

    /// Returns the score that the class's curves would give a curved grade, if that differs from its score.
    ///
    /// Returns `None` for a grade with a curve of its own, because that difference is intended.
    pub(crate) fn other_score(&self, grade: &GradeRecord) -> Result<Option<i64>> {
        if grade.curved.is_none() || has_own_curve(grade) {
            return Ok(None);
        }
        let wanted = self.for_grade(grade, false)?;
        if wanted == shared_curves(grade) {
            return Ok(None);
        }

        let mut curved = curves::of_grade(grade);
        curved.curves = wanted.iter().map(|curve| curve.copy(curved.out_of)).collect();
        let like_class = GradeRecord { curved: Some(curved), ..grade.clone() };
        let score = grade::score(&settle::apply_curves(self.view, &self.access.course, self.assignment, like_class)?);
        Ok(((score - grade::score(grade)).abs() >= CENT).then_some(score))
    }

    /// Returns the grade's curves with copies of those that it lacks, in the class's order. Its own curves come last.
    ///
    /// Returns `None` if it has a shared curve that the class lacks, which the copies would add to. A grade that a
    /// curve left out gets a copy only if `is_named`.
    pub(crate) fn complete(&self, grade: &GradeRecord, is_named: bool) -> Result<Option<CurvedRecord>> {
        let stored = curves::of_grade(grade);
        let mut present = shared_curves(grade).into_iter().peekable();

        let mut curves = Vec::new();
        for wanted in self.for_grade(grade, is_named)? {
            curves.push(present.next_if_eq(&wanted).map_or_else(|| wanted.copy(stored.out_of), |curve| curve.record));
        }
        if present.next().is_some() {
            return Ok(None);
        }

        curves.extend(stored.curves.iter().filter(|curve| !is_shared(curve)).cloned());
        Ok(Some(CurvedRecord { curves, ..stored }))
    }

    /// Returns the most common list among those for the student's sections, or else among those for the class.
    /// It has the curves that leave out this grade only `with_left_out`, or if the grade has them.
    fn for_grade(&self, grade: &GradeRecord, with_left_out: bool) -> Result<Vec<SharedCurve>> {
        let has_section = |list: &[SharedCurve]| list.iter().any(|curve| !curve.record.is_for_class);

        // A section's curve would tell which section anonymous work is from.
        let mut member = None;
        if self.lists.0.iter().any(|(list, _)| has_section(list)) && !anonymous::is_active(self.assignment) {
            member = enrollment::find(self.view.store, self.access.course.id(), grade.user_id())?;
        }

        let present = shared_curves(grade);
        let applies = |curve: &&SharedCurve| {
            let record = &curve.record;
            let has_it = present.contains(curve);
            if is_left_out(grade, record.skips_zeros, &record.except_user_ids) && !with_left_out && !has_it {
                return false;
            }
            record.is_for_class || member.as_ref().is_some_and(|it| is_in_section(it, grade, record, has_it))
        };

        let mut candidates = Tally::default();
        for (list, grades) in &self.lists.0 {
            candidates.add(list.iter().filter(applies).cloned().collect(), *grades);
        }

        let best = candidates.0.into_iter().max_by_key(|(list, grades)| {
            // The ids break a tie, because the order of the grades would tell whose anonymous work they are for.
            let ids: Vec<String> = list.iter().map(|curve| curve.record.change_id.clone()).collect();
            (has_section(list), *grades, list.len(), ids)
        });
        Ok(best.map(|(list, _)| list).unwrap_or_default())
    }
}

/// Returns true if a section's curve is meant for this student's grade. `has_it` is true if the grade has the curve.
fn is_in_section(member: &EnrollmentRecord, grade: &GradeRecord, curve: &CurveRecord, has_it: bool) -> bool {
    // Up to release 0.7, a curve recorded no time.
    if curve.given_at_ms == 0 {
        return sections::contains(member, &curve.section_id);
    }
    // A correction after a move doesn't change which sitting the work is from.
    if has_it {
        return true;
    }

    let at_ms = curve.given_at_ms.max(grade::given_at_ms(grade));
    match member.former_sections.iter().find(|former| former.keeps_dates && former.until_ms > at_ms) {
        Some(former) => former.section_ids.contains(&curve.section_id),
        None => sections::contains(member, &curve.section_id),
    }
}

/// Returns true if a curve with these options leaves out the grade. A 0 stays one if an earlier curve has raised it.
pub(crate) fn is_left_out(grade: &GradeRecord, skips_zeros: bool, except_user_ids: &[String]) -> bool {
    let is_zero = curves::raw_score(grade) == 0 || grade::score(grade) == 0;
    (skips_zeros && is_zero) || except_user_ids.contains(&grade.user_id)
}

/// Returns true if the grade has a curve that was for named students.
pub(crate) fn has_own_curve(grade: &GradeRecord) -> bool {
    grade.curved.iter().flat_map(|curved| &curved.curves).any(|curve| !is_shared(curve))
}

/// Returns true if the curve was for the class or a section.
pub(crate) fn is_shared(curve: &CurveRecord) -> bool {
    curve.is_for_class || !curve.section_id.is_empty()
}

fn shared_curves(grade: &GradeRecord) -> Vec<SharedCurve> {
    let all = curves::of_grade(grade).curves.into_iter().zip(curves::to_apply(grade.curved.as_ref()));
    all.filter(|(record, _)| is_shared(record)).map(|(record, fixed)| SharedCurve { record, fixed }).collect()
}
