//! The scores that a curve for the class or a section leaves out. They aren't measured, and don't get the curve.

use lectern_proto::internal::v1::GradeRecord;
use lectern_proto::v1::GradeRule;
use lectern_proto::v1::grade_rule::How;

use super::{Plan, SkippedGrade};
use crate::access::context::View;
use crate::records::{anonymous, grade};
use crate::rules::class_curves;
use crate::store::phrases::{because, rows};
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};

/// The most students that a curve can leave out by name. Each curved grade stores their ids.
const MAX_NAMED: usize = 50;

/// What a curve leaves out.
pub(super) struct LeftOut {
    pub(super) zeros: bool,
    pub(super) user_ids: Vec<String>,
}

/// Refuses to leave scores out of anything but a new curve for the class or a section.
pub(super) fn check(how: How, rule: &GradeRule) -> Result<()> {
    if !rule.skip_zeros && rule.except_users.is_empty() {
        return Ok(());
    }

    let is_new_curve = matches!(how, How::Add(_) | How::Highest(_) | How::Mean(_) | How::AtLeast(_));
    if !is_new_curve || !rule.users.is_empty() {
        return refuse(because::left_out_of_other_rule());
    }
    if rule.except_users.len() > MAX_NAMED {
        return refuse(because::too_many_left_out(&MAX_NAMED));
    }
    Ok(())
}

impl LeftOut {
    pub(super) fn of(view: &View<'_>, plan: &Plan, rule: &GradeRule) -> Result<Self> {
        let mut user_ids = Vec::new();
        for name in &rule.except_users {
            user_ids.push(anonymous::student_by_name(view, &plan.access, &plan.assignments[0], name)?.user_id);
        }

        user_ids.sort();
        user_ids.dedup();
        Ok(Self { zeros: rule.skip_zeros, user_ids })
    }

    pub(super) fn contains(&self, grade: &GradeRecord) -> bool {
        class_curves::is_left_out(grade, self.zeros, &self.user_ids)
    }
}

/// Lists a grade in the plan as left out.
pub(super) fn skip(view: &View<'_>, plan: &mut Plan, grade: &GradeRecord) -> Result<()> {
    let student = anonymous::person(view, &plan.assignments[0], grade.user_id())?;
    let score = Some(grade::score(grade));
    plan.skipped.push(SkippedGrade { student, assignment: 0, score, reason: rows::left_out_of_curve() });
    Ok(())
}
