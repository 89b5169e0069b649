//! Decides where a new curve goes among a grade's curves.
//!
//! Curves normally add up. But if the raw score was entered again after a curve, the same curve takes that one's place,
//! and is measured on the score beneath it. Two curves are the same if they have the same kind, number and audience.

use lectern_grading::curve::{FixedCurve, Rule};
use lectern_proto::internal::v1::curve_record::How;
use lectern_proto::internal::v1::{CurveRecord, GradeRecord};

use super::left_out::{self, LeftOut};
use super::{Plan, kept_curves};
use crate::access::context::View;
use crate::records::{curves, grade};
use crate::rules::{class_curves, settle};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{StoreExt, tables};

/// A curve that an instructor has asked for.
pub(super) struct NewCurve<'a> {
    pub(super) rule: Rule,
    /// False if the curve is for named students or a section.
    pub(super) is_for_class: bool,
    /// The section that the curve is for, or empty.
    pub(super) section_id: &'a str,
    pub(super) left_out: &'a LeftOut,
    /// The number of scores that the curve is measured on.
    pub(super) class_size: usize,
}

impl NewCurve<'_> {
    /// Returns the position of the curve that this one replaces on `grade`.
    pub(super) fn replaces(&self, grade: &GradeRecord) -> Option<usize> {
        grade.curved.as_ref()?.curves.iter().position(|curve| curve.is_replaceable && self.is_same(curve))
    }

    /// Returns when the class or section got the curve that this one replaces, if there is one.
    pub(super) fn replaced_at_ms(&self, view: &View<'_>, class: &[&GradeRecord]) -> Result<Option<i64>> {
        for grade in class {
            let Some(position) = self.replaces(grade) else { continue };
            let replaced = &curves::of_grade(grade).curves[position];

            // A copy is younger than the class's curve.
            if class_curves::is_shared(replaced) && replaced.original_change_id.is_empty() {
                let change = view.store.get(tables::BulkChanges, (grade.course_id(), &*replaced.change_id))?;
                return Ok(change.map(|change| change.at_ms));
            }
        }
        Ok(None)
    }

    /// Returns the score that this curve applies to.
    pub(super) fn base_score(&self, view: &View<'_>, plan: &Plan, grade: &GradeRecord) -> Result<i64> {
        let Some(position) = self.replaces(grade) else { return Ok(grade::score(grade)) };

        let mut earlier = curves::of_grade(grade);
        earlier.curves.truncate(position);
        let beneath = GradeRecord { curved: Some(earlier), ..grade.clone() };
        Ok(grade::score(&settle::apply_curves(view, &plan.access.course, &plan.assignments[0], beneath)?))
    }

    /// Plans to put the curve on a grade. `is_repeat` is true if it replaces a curve on any grade of the class.
    pub(super) fn plan(
        &self,
        view: &View<'_>,
        plan: &mut Plan,
        before: GradeRecord,
        fixed: FixedCurve,
        is_repeat: bool,
    ) -> Result<()> {
        let fixed = FixedCurve { max_score: fixed.max_score.min(grade::max_score(&plan.assignments[0])), ..fixed };
        let mut curved = curves::of_grade(&before);
        let record = curves::with_effect(self.to_record(view, curved.out_of), fixed);

        let mut after = before.clone();
        let mut adds_points = false;
        if let Some(position) = self.replaces(&before) {
            let replaced = std::mem::replace(&mut curved.curves[position], record);
            plan.replaced_curves.insert(before.user_id().to_owned(), replaced);
        } else {
            curved.curves.push(record);
            // Added points count as a change even while a late rule hides them.
            adds_points =
                matches!(self.rule, Rule::Add(_)) && fixed.apply(before.entered_score) != before.entered_score;
            if is_repeat {
                self.forget_dropped(&mut after);
            }
        }

        after.curved = Some(curved);
        kept_curves::plan_adding(view, plan, before, after, adds_points)
    }

    /// Plans what happens to a grade that this curve leaves out. It loses the curve that this one replaces.
    pub(super) fn plan_left_out(&self, view: &View<'_>, plan: &mut Plan, before: GradeRecord) -> Result<()> {
        let Some(position) = self.replaces(&before) else { return left_out::skip(view, plan, &before) };

        let mut curved = curves::of_grade(&before);
        let replaced = curved.curves.remove(position);
        let remaining = curves::only(Some(&curved), |_| true);
        let after = curves::with_raw_score(before.clone(), curves::raw_score(&before), remaining);
        let after = settle::apply_curves(view, &plan.access.course, &plan.assignments[0], after)?;

        // A 0 that the earlier curve made would get this curve, and so be 0 again.
        if grade::score(&after) == grade::score(&before) || !self.left_out.contains(&after) {
            return left_out::skip(view, plan, &before);
        }

        plan.replaced_curves.insert(before.user_id().to_owned(), replaced);
        plan.uncurved.insert(before.user_id().to_owned());
        kept_curves::add_change(view, plan, before, GradeRecord { restored_revision: None, ..after })
    }

    /// Returns the record without its effect. Its `change_id` is filled in when the grade is written.
    fn to_record(&self, view: &View<'_>, out_of: i64) -> CurveRecord {
        let mut record = CurveRecord {
            out_of,
            is_for_class: self.is_for_class,
            section_id: self.section_id.into(),
            skips_zeros: self.left_out.zeros,
            except_user_ids: self.left_out.user_ids.clone(),
            ..CurveRecord::default()
        };
        if !self.section_id.is_empty() {
            record.given_at_ms = view.now_ms;
        }
        if let Rule::Mean(target) = self.rule {
            record.target_mean = target;
        }
        record
    }

    /// Forgets that a corrected score dropped this curve. Clearing that score would otherwise bring it back twice.
    fn forget_dropped(&self, grade: &mut GradeRecord) {
        if let Some(replaced) = &mut grade.replaced {
            replaced.curved = curves::only(replaced.curved.as_ref(), |curve| !self.is_same(curve));
        }
    }

    fn is_same(&self, curve: &CurveRecord) -> bool {
        if curve.is_for_class != self.is_for_class || curve.section_id != self.section_id {
            return false;
        }

        match (self.rule, curve.how) {
            (Rule::Add(ours), Some(How::Add(theirs))) | (Rule::AtLeast(ours), Some(How::AtLeast(theirs))) => {
                ours == theirs
            }
            (Rule::Highest(target), Some(How::Factor(factor))) => curve.target_mean == 0 && factor.numerator == target,
            // Up to release 0.6, only the factor was stored. Its numerator is the sum of the scores that was aimed at.
            (Rule::Mean(target), Some(How::Factor(factor))) if curve.target_mean == 0 => {
                i64::try_from(self.class_size).is_ok_and(|size| target.checked_mul(size) == Some(factor.numerator))
            }
            (Rule::Mean(target), _) => curve.target_mean == target,
            _ => false,
        }
    }
}
