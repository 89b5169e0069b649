//! The grading policy's settings, and their conversion between the API and the course folder.

use lectern_grading::late_rule::{self, LATE_DAYS};
use lectern_grading::results;
use lectern_proto::v1::{self, LateInterval};

use super::Value::{Count, Custom, OneOf, OptionalPercent, Percent, Switch};
use super::{Choice, Edited, Invalid, LATE_RULE_ELSEWHERE, Settings, choice, scheme};
use crate::folder::schema::{Key, Type};
use crate::kinds::{Column, LatePolicy, Level, Policy, Units};

type Setting = super::Setting<v1::GradingPolicy>;

const COLUMN: &[Key] = &[("name", "name", Type::Text), ("formula", "formula", Type::Text)];
const INTERVALS: &[Choice] =
    &[choice("day", "day", LateInterval::Day as i32), choice("hour", "hour", LateInterval::Hour as i32)];
const IN_LATE_RULE: &str = "it is a short way to write the rule in `late`";
const DAYS_OFF_ELSEWHERE: &str = "the `late` subcommands set the days off";
const FORMULAS_ELSEWHERE: &str = "the `column` and `result` subcommands and the formulas screen edit it row by row";

const ALL: &[Setting] = &[
    Setting::new(
        "scheme",
        "Scheme",
        Custom {
            get: |it| vec![scheme::format(it)],
            set: |it, typed| scheme::set(it, typed.first().map_or("none", |it| it)),
        },
        "the percentage at which each letter begins, such as \"A=90 B=80 C=70 F=0\". For boundaries in points, add \
         that word: \"A=900 B=750 F=0 points\"",
    )
    .empty("no letters")
    .note(". A folder has a table instead, and uses `results` for points")
    .hint("such as: A=90 B=80 F=0, or A=900 B=800 F=0 points")
    .format(Type::Scheme)
    .stored_as("levels"),
    Setting::new(
        "show_points",
        "Totals in points",
        Switch(|it| &mut it.show_points),
        "whether to show course totals in points instead of percentages",
    ),
    Setting::new(
        "late_percent",
        "Late penalty",
        Percent(|it| &mut it.late.get_or_insert_default().deduct),
        "the penalty per hour or day late (rounded up), in percent of the points",
    )
    .empty("no penalty")
    .hint("% of the points per day or hour")
    .no_key(IN_LATE_RULE),
    Setting::new(
        "late_every",
        "… per",
        OneOf(INTERVALS, |it| &mut it.late.get_or_insert_default().interval),
        "whether to deduct by the hour or by the calendar day",
    )
    .no_key(IN_LATE_RULE),
    Setting::new(
        "late_floor",
        "… minimum (%)",
        Percent(|it| &mut it.late.get_or_insert_default().floor),
        "the lowest score that late penalties can lead to, in percent of the points",
    )
    .empty("no minimum")
    .hint("the penalty stops at this score; empty: 0")
    .no_key(IN_LATE_RULE),
    Setting::new(
        "missing",
        "Missing (%)",
        OptionalPercent(|it| &mut it.missing_percent),
        "the score for missing work, in percent of the points",
    )
    .empty("no score")
    .hint("the score for missing work; empty: none"),
    Setting::new(
        "late_days",
        "Late days",
        Count(|it| &mut it.late_days),
        "how many late days each student can use in the course before penalties start",
    )
    .default("0")
    .hint("free late days per student in this course"),
    Setting::folder_only(
        "late",
        Type::Late(LATE_DAYS),
        "the course's [late rule](../teaching/late-work.md), with the options of \
         [`late set`](commands/instructor/rule.md#late-set); write `steps` for `--step`",
        LATE_RULE_ELSEWHERE,
    )
    .default("no penalty")
    .stored_as("late_rule"),
    Setting::folder_only("allowance", Type::Texts, "budgets such as retakes", "the `allowance` subcommands set them")
        .no_key("each allowance has its own table"),
    Setting::folder_only(
        "weekend",
        Type::Weekdays,
        "weekdays that aren't working days, such as `[\"friday\"]`",
        DAYS_OFF_ELSEWHERE,
    )
    .default("Saturday and Sunday"),
    Setting::folder_only("holidays", Type::Days, "dates that aren't working days", DAYS_OFF_ELSEWHERE),
    Setting::folder_only(
        "results",
        Type::Texts,
        "the result table, such as `[\"failed: labs < 5\", \"{letter}\"]`",
        FORMULAS_ELSEWHERE,
    ),
    Setting::folder_only(
        "column",
        Type::Tables(COLUMN),
        "calculated columns, each with a `name` and a [`formula`](formulas.md)",
        FORMULAS_ELSEWHERE,
    )
    .stored_as("columns"),
];

impl Settings for v1::GradingPolicy {
    const ALL: &'static [Setting] = ALL;

    fn finish(&mut self, before: &Self, edited: &Edited) -> Result<(), Invalid> {
        if !edited.names.iter().any(|name| name.starts_with("late_") && *name != "late_days") {
            return Ok(());
        }
        let mut late = self.late.unwrap_or_default();
        // A percentage with its interval is a whole rule, which replaces the steps.
        if has_late_steps(before) && !(late.deduct > 0 && edited.has("late_every")) {
            let message =
                "these options cannot change the steps of this course's late rule; use `late set` or `late delete`";
            return Err(Invalid::new("late_percent", message));
        }
        if late.deduct > 0 && late.interval() == LateInterval::Unspecified {
            if !edited.is_form {
                let message = "choose with --late-every whether to deduct by the hour or by the day";
                return Err(Invalid::new("late_every", message));
            }
            // The form shows this option until the user chooses.
            late.set_interval(LateInterval::Day);
        }
        let is_unused = late == v1::LatePolicy::default() || (edited.is_form && late.deduct == 0);
        self.late = (!is_unused).then_some(late);
        Ok(())
    }
}

/// Returns true if the course's late rule is more than a percentage for each hour or day.
pub fn has_late_steps(policy: &v1::GradingPolicy) -> bool {
    policy.late.is_none() && policy.late_rule.as_ref().is_some_and(|rule| !rule.steps.is_empty())
}

impl Policy {
    /// Converts an API grading policy.
    pub fn new(policy: &v1::GradingPolicy) -> Self {
        let level =
            |level: &v1::GradingLevel| Level { name: level.name.clone(), from: u32::try_from(level.from).unwrap_or(0) };
        let late = |late: &v1::LatePolicy| LatePolicy {
            deduct: late.deduct,
            every: if late.interval() == LateInterval::Hour { "hour" } else { "day" }.into(),
            floor: late.floor,
        };
        let columns = policy.columns.iter().map(|it| Column { name: it.name.clone(), formula: it.formula.clone() });
        let allowances = policy.allowances.iter().map(|it| Units { allowance: it.name.clone(), units: it.units });
        Self {
            levels: policy.levels.iter().map(level).collect(),
            columns: columns.collect(),
            results: policy.results.iter().map(results::format_row).collect(),
            show_points: policy.show_points,
            late: policy.late.as_ref().filter(|late| late.deduct > 0).map(late),
            missing: policy.missing_percent,
            late_days: policy.late_days,
            late_rule: policy.late_rule.clone(),
            allowances: allowances.collect(),
            weekend: policy.days_off.clone().unwrap_or_default().weekend,
            holidays: policy.days_off.clone().unwrap_or_default().holidays,
        }
    }

    /// Returns the grading policy for an API request. Uses the simple late policy if it can express the late rule.
    pub fn to_message(&self) -> v1::GradingPolicy {
        let late = |late: &LatePolicy| v1::LatePolicy {
            deduct: late.deduct,
            interval: if late.every == "hour" { LateInterval::Hour } else { LateInterval::Day }.into(),
            floor: late.floor,
        };
        let late = match &self.late_rule {
            Some(rule) => late_rule::simple_policy(&rule.steps),
            None => self.late.as_ref().map(late),
        };
        let simple_rule = late_rule::of_course(&v1::GradingPolicy { late, ..Default::default() });
        let levels = self.levels.iter().map(|it| v1::GradingLevel { name: it.name.clone(), from: it.from.into() });
        let columns =
            self.columns.iter().map(|it| v1::CalculatedColumn { name: it.name.clone(), formula: it.formula.clone() });
        let allowances = self.allowances.iter().map(|it| v1::Allowance { name: it.allowance.clone(), units: it.units });
        v1::GradingPolicy {
            levels: levels.collect(),
            late,
            columns: columns.collect(),
            results: self.results.iter().map(|row| results::parse_row(row)).collect(),
            show_points: self.show_points,
            missing_percent: self.missing,
            late_days: self.late_days,
            late_rule: self.late_rule.clone().filter(|rule| *rule != simple_rule),
            allowances: allowances.collect(),
            days_off: Some(v1::DaysOff { weekend: self.weekend.clone(), holidays: self.holidays.clone() })
                .filter(|days| *days != v1::DaysOff::default()),
        }
    }
}
