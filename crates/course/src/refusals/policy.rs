//! The server's rules for the grading policy, groups and late work.

use lectern_proto::v1::{DeductionBasis, LateRule};

use super::{DAY_SECONDS, Rules};
use crate::parts::{Kind, PartId};

/// In hundredths of a percent.
const HUNDRED_PERCENT: u32 = 10_000;
const MAX_STEPS: usize = 20;
const MAX_HOLIDAYS: usize = 400;
const MAX_DAYS: u32 = 366;
const MAX_LATE_DAYS: u32 = 365;
const MAX_DROPPED: u32 = 1_000;
pub(super) const MAX_UNITS: u32 = 10_000;

impl Rules<'_> {
    pub(super) fn policy(&mut self) {
        let course = self.course;
        let policy = &course.policy;
        self.part = PartId::single(Kind::Policy);
        self.percentage("missing", policy.missing.unwrap_or(0));
        self.at_most("late_days", policy.late_days, MAX_LATE_DAYS, "late days");
        self.at_most("holidays", policy.holidays.len(), MAX_HOLIDAYS, "holidays");
        self.require(policy.weekend.len() < 7, "weekend", "a week needs a working day");
        self.late_rule(policy.late_rule.as_ref());

        for units in &policy.allowances {
            self.part = PartId::new(Kind::Allowance, &units.allowance);
            self.require(units.allowance != "none", "key", "an allowance can't be called `none`");
            self.at_most("units", units.units, MAX_UNITS, "units");
        }

        for group in &course.groups {
            self.part = PartId::new(Kind::Group, &group.slug);
            self.percentage("weight", group.weight);
            self.at_most("drop_lowest", group.drop_lowest, MAX_DROPPED, "dropped scores");
            self.at_most("drop_highest", group.drop_highest, MAX_DROPPED, "dropped scores");
            self.late_rule(group.late_rule.as_ref());
        }
    }

    fn percentage(&mut self, field: &str, hundredths: u32) {
        self.require(hundredths <= HUNDRED_PERCENT, field, "a percentage can't be above 100");
    }

    pub(super) fn late_rule(&mut self, rule: Option<&LateRule>) {
        const FIELD: &str = "late_rule";
        let Some(rule) = rule else { return };
        self.at_most(FIELD, rule.steps.len(), MAX_STEPS, "steps");
        let is_ordered = rule.steps.is_sorted_by(|first, second| first.after_seconds < second.after_seconds);
        self.require(is_ordered, FIELD, "each step must begin after the previous one");

        let closes = rule.closes_after_seconds.unwrap_or(0);
        let automatic = rule.extensions.as_ref().map_or(0, |extensions| extensions.automatic_seconds);
        let mut longest = closes.max(rule.unit_seconds).max(automatic);
        if let Some(earning) = &rule.earn_back {
            longest = longest.max(earning.within_seconds);
            self.percentage(FIELD, earning.percent);
            self.require(earning.percent > 0, FIELD, "a time or a cost for resubmitting needs a share in `earn-back`");
        }
        for step in &rule.steps {
            longest = longest.max(step.after_seconds).max(step.every_seconds);
            self.percentage(FIELD, step.floor.max(step.cap.unwrap_or(0)));
            if step.basis() != DeductionBasis::Points {
                self.percentage(FIELD, step.deduct.max(step.base).max(step.maximum));
            }
        }
        self.at_most(FIELD, longest.div_ceil(DAY_SECONDS), MAX_DAYS, "days");

        if rule.closes_in_working_days {
            self.require(closes.is_multiple_of(DAY_SECONDS), FIELD, "working days must be whole days");
        }
        if rule.refuse_unpaid {
            self.require(!rule.allowance.is_empty(), FIELD, "refusing late work needs an `allowance`");
        }
    }
}
