//! Explains a course grade or an assignment's prerequisite: which conditions are met, and what the next grade needs.
//!
//! A higher score can lower a result, for example on a scale where 1 is best. This module therefore can't use binary
//! search or assume that full marks are best. Instead, it tries many possible scores for the *open* work, which is the
//! work that can still get a score.

use std::collections::BTreeSet;

use lectern_proto::v1::{
    Admission, ConditionState, ExplainCourseGradeResponse, ExplainedColumn, ExplainedCondition, ExplainedGroup,
    ExplainedRow, GradeRange,
};

use super::{CourseRules, Label, Row, SCORE, Standing, notes};
use crate::formula::{Evaluator, Failure, Formula, Item, ItemOp, Mode, Node, Number, Op, Operator};
use crate::late_rule::Rule;
use crate::{Level, Mark, Percent, Plan, Totals};

/// The maximum number of ungraded assignments for which `outcomes()` tries out hypothetical scores one at a time.
const MAX_VARIED: usize = 100;

/// An assignment that can still get a score, and what lateness will take from that score.
#[derive(Clone, Debug, Default)]
pub struct OpenWork {
    /// The assignment's index.
    pub index: usize,
    /// The late rule.
    pub rule: Rule,
    /// How late the work is, or 0 if nothing is deducted.
    pub late_ms: i64,
    /// The allowance units, such as late days, that pay for the lateness.
    pub units: u32,
    /// Whether formulas count the work as late.
    pub late: bool,
}

impl OpenWork {
    /// Describes work that is not late.
    pub fn on_time(index: usize) -> Self {
        Self { index, ..Self::default() }
    }

    /// Returns the mark that results if a grader gives `entered` of `possible` points.
    pub fn mark(&self, entered: i64, possible: i64) -> Mark {
        let deducted = self.rule.price(entered, possible, self.late_ms, self.units).deducted;
        Mark { score: Some(entered - deducted), done: true, late: self.late, ..Mark::default() }
    }
}

/// An assignment's compiled prerequisite.
#[derive(Debug)]
pub struct Prerequisite {
    pub(super) formula: Formula,
    /// The assignment's index, if it is published.
    assignment: Option<usize>,
}

/// A student's calculated values, both for the current scores and for hypothetical scores on the ungraded work.
struct Outcomes<'a> {
    totals: &'a Totals,
    now: Evaluator<'a>,
    others: Vec<(&'a Totals, Evaluator<'a>)>,
}

impl CourseRules {
    /// Compiles the prerequisite of the assignment `slug`.
    pub fn prerequisite(&mut self, slug: &str, formula: &str) -> Prerequisite {
        Prerequisite { formula: self.program.compile_extra(formula), assignment: self.program.catalog.assignment(slug) }
    }

    /// Decides whether a student's scores meet an assignment's prerequisite. Work without a score counts as 0.
    ///
    /// The assignment's own score is ignored. Otherwise, a student who passes a resit would no longer meet its
    /// prerequisite, such as `total < 40`.
    pub fn admission(&self, plan: &mut Plan, prerequisite: &Prerequisite, marks: &[Mark]) -> Admission {
        let mut marks = marks.to_vec();
        if let Some(own) = prerequisite.assignment {
            marks[own] = Mark::default();
        }
        let totals = plan.totals(&marks);
        let [now, current] = [Mode::Final, Mode::Current].map(|mode| Evaluator::new(&self.program, &totals, mode));
        let conditions = self.conditions(&prerequisite.formula, &now, |part| match now.single(part) {
            Ok(value) if !value.is_zero() => ConditionState::Met,
            _ if current.single(part) == Err(Failure::Open) || is_true(current.single(part)) => ConditionState::Open,
            _ => ConditionState::NotMet,
        });
        Admission { admitted: is_true(now.formula(&prerequisite.formula)), waived: false, conditions }
    }

    /// Explains a student's course grade.
    ///
    /// The caller sets the response's `student`, `total` and `completed`.
    pub fn explain(&self, plan: &mut Plan, marks: &[Mark], open: &[OpenWork]) -> ExplainCourseGradeResponse {
        let totals = plan.totals(marks);
        let others: Vec<Totals> = self.outcomes(marks, open).iter().map(|marks| plan.totals(marks)).collect();
        let evaluate = |totals| Evaluator::new(&self.program, totals, Mode::Final);
        let others = others.iter().map(|totals| (totals, evaluate(totals))).collect();
        let outcomes = Outcomes { totals: &totals, now: evaluate(&totals), others };
        let (reached, next) = self.explain_rows(&outcomes).unzip();
        let slug = |work: &OpenWork| self.program.catalog.slug(work.index).to_owned();
        let is_deducted = |work: &&OpenWork| {
            let possible = self.program.catalog.assignments[work.index].possible;
            work.mark(possible, possible).score != Some(possible)
        };
        ExplainCourseGradeResponse {
            groups: self.explain_groups(&totals),
            columns: (0..self.program.columns.len()).map(|index| self.explain_column(index, &outcomes.now)).collect(),
            outlook: if reached.is_some() { self.outlook(&outcomes) } else { Vec::new() },
            reached,
            next: next.flatten(),
            open: open.iter().map(slug).collect(),
            late: open.iter().filter(is_deducted).map(slug).collect(),
            ..ExplainCourseGradeResponse::default()
        }
    }

    /// Returns copies of `marks` with hypothetical scores for the `open` assignments.
    ///
    /// In the first 101 copies, all open assignments get the same percentage, from 0 to 100. In each remaining copy,
    /// one assignment gets full marks and the others get 0, or the reverse.
    fn outcomes(&self, marks: &[Mark], open: &[OpenWork]) -> Vec<Vec<Mark>> {
        let scored = |percent: &dyn Fn(usize) -> i64| {
            let mut marks = marks.to_vec();
            for work in open {
                let possible = self.program.catalog.assignments[work.index].possible;
                marks[work.index] = work.mark(possible * percent(work.index) / 100, possible);
            }
            marks
        };
        if open.is_empty() {
            return Vec::new();
        }
        let mut outcomes: Vec<Vec<Mark>> = (0..=100).map(|percent| scored(&|_| percent)).collect();
        for varied in open.iter().map(|work| work.index).take(MAX_VARIED) {
            outcomes.push(scored(&|index| if index == varied { 100 } else { 0 }));
            outcomes.push(scored(&|index| if index == varied { 0 } else { 100 }));
        }
        outcomes
    }

    /// Predicts the student's course grade if they score 0 %, 1 %, and so on up to 100 % on all remaining work.
    /// Percentages that give the same grade are merged into ranges. The list is empty if the grade depends on
    /// unpublished work, whose points are unknown.
    fn outlook(&self, outcomes: &Outcomes<'_>) -> Vec<GradeRange> {
        let has_unpublished = |formula: &Formula| formula.root.as_ref().is_ok_and(|root| root.shape.has_unpublished);
        let shown = self.rows.iter().filter_map(|row| match row.label {
            Label::Column { index, .. } => Some(index),
            _ => None,
        });
        let is_to_come =
            self.program.catalog.groups.iter().any(|it| it.weight > 0 && !it.bonus && it.members.is_empty());
        let awaits_group = is_to_come && self.uses_weights();
        let columns = shown.chain(self.score).map(|index| &self.program.columns[index].formula);
        if columns.chain(self.rows.iter().filter_map(|row| row.condition.as_ref())).any(has_unpublished) || awaits_group
        {
            return Vec::new();
        }
        let mut ranges: Vec<GradeRange> = Vec::new();
        for (percent, (totals, evaluator)) in (0..=100).zip(&outcomes.others) {
            let label = self.label(evaluator, self.score(evaluator, totals)).unwrap_or_default();
            match ranges.last_mut() {
                Some(last) if last.label == label => last.to = percent,
                _ => ranges.push(GradeRange { from: percent, to: percent, label }),
            }
        }
        ranges
    }

    fn explain_groups(&self, totals: &Totals) -> Vec<ExplainedGroup> {
        let catalog = &self.program.catalog;
        let groups = catalog
            .groups
            .iter()
            .zip(&totals.course.groups)
            .zip(self.group_usage())
            .filter(|((group, _), _)| group.members.iter().any(|index| !totals.marks[*index].not_assigned));
        let explained = groups.map(|((group, sums), usage)| {
            let slugs = |is_listed: &dyn Fn(usize) -> bool| {
                let listed = group.members.iter().filter(|index| is_listed(**index));
                listed.map(|index| catalog.assignments[*index].slug.clone()).collect()
            };
            let restored =
                || group.members.iter().filter(|at| totals.dropped_in_final[**at] && !self.applies_drops(**at));
            ExplainedGroup {
                name: group.name.clone(),
                weight: group.weight,
                bonus: group.bonus,
                score: sums.r#final.score + restored().filter_map(|at| totals.marks[*at].score).sum::<i64>(),
                possible: sums.r#final.possible + restored().map(|at| catalog.assignments[*at].possible).sum::<i64>(),
                dropped: slugs(&|index| totals.dropped_in_final[index] && self.applies_drops(index)),
                excused: slugs(&|index| totals.marks[index].is_excused()),
                usage: (*usage).into(),
            }
        });
        explained.collect()
    }

    fn explain_column(&self, index: usize, now: &Evaluator<'_>) -> ExplainedColumn {
        let column = &self.program.columns[index];
        ExplainedColumn {
            name: column.name.clone(),
            formula: column.formula.text.clone(),
            values: now
                .column(index)
                .iter()
                .filter(|item| !matches!(item, Err(Failure::Absent(_))))
                .map(|item| self.value(*item))
                .collect(),
            is_condition: column.formula.root.as_ref().is_ok_and(|root| root.shape.is_condition),
            notes: notes::notes(&self.program.catalog, &column.formula, now),
            unused: !self.usage.columns.contains(&index),
        }
    }

    /// Explains the grade that the student has, and the next better one if there is one.
    fn explain_rows(&self, outcomes: &Outcomes<'_>) -> Option<(ExplainedRow, Option<ExplainedRow>)> {
        let (now, score) = (&outcomes.now, self.score(&outcomes.now, outcomes.totals));
        let reached = self.reached_row(now).ok()?;
        let own_level = score.ok().and_then(|score| self.scheme.level(score));
        let own_level = self.scheme.levels().iter().position(|level| Some(&*level.name) == own_level);

        // List the possible grades in the order of the result table. A `{letter}` row contributes the grading scheme's
        // letters from the best down to the student's own, such as A, B, C. Any other row contributes its label.
        let mut grades: Vec<(usize, Option<&Level>, String)> = Vec::new();
        for (index, row) in self.rows.iter().enumerate() {
            if row.label == Label::Letter {
                let levels = own_level.map_or(&[][..], |own| &self.scheme.levels()[..=own]);
                grades.extend(levels.iter().map(|level| (index, Some(level), level.name.clone())));
            } else if let Ok(label) = self.row_label(row, now, score) {
                grades.push((index, None, label));
            }
        }
        let own = grades.iter().rposition(|(row, ..)| *row == reached)?;
        // An earlier row isn't always a better grade: a table may start with `F: exam < 40`. Skip any grade that also
        // appears at or below the student's own.
        let lower_levels = own_level.filter(|_| self.rows[reached].label == Label::Letter);
        let lower_levels = lower_levels.map_or(&[][..], |own| &self.scheme.levels()[own..]);
        let is_better = |label: &String| {
            grades[own..].iter().all(|(.., other)| other != label) && lower_levels.iter().all(|it| it.name != *label)
        };
        let fails = |row: usize| self.rows[row].standing == Standing::Fails;
        let next =
            grades[..own].iter().rev().find(|(row, _, label)| is_better(label) && (fails(reached) || !fails(*row)));
        let explain = |(row, level, label): &(usize, Option<&Level>, String)| ExplainedRow {
            label: label.clone(),
            conditions: self.row_conditions(&self.rows[*row], *level, outcomes),
        };
        Some((explain(&grades[own]), next.map(explain)))
    }

    fn row_conditions(&self, row: &Row, level: Option<&Level>, outcomes: &Outcomes<'_>) -> Vec<ExplainedCondition> {
        let mut conditions = Vec::new();
        if let Some(level) = level.filter(|level| level.from > Percent(0)) {
            let score = |totals, evaluator| self.score(evaluator, totals).map(|it| Number::from_hundredths(it.0));
            let (value, needed) = (score(outcomes.totals, &outcomes.now), Number::from_hundredths(level.from.0));
            let scores = outcomes.others.iter().map(|(totals, evaluator)| score(totals, evaluator)).chain([value]);
            let results: Vec<(bool, Item)> = scores.map(|it| (it.is_ok_and(|score| score >= needed), it)).collect();
            let root = self.score.and_then(|index| self.program.columns[index].formula.root.as_ref().ok());
            let subject = if self.score.is_some() { SCORE } else { "total" };
            conditions.push(ExplainedCondition {
                formula: format!("{subject} >= {}", needed.format()),
                state: state(&results, root.is_some_and(|root| root.shape.has_unpublished)).into(),
                subject: subject.into(),
                value: Some(self.value(value)),
                comparison: ">=".into(),
                needed: Some(self.value(Ok(needed))),
            });
        }
        if let Some(formula) = &row.condition {
            conditions.extend(self.conditions(formula, &outcomes.now, |part| {
                let subject = comparison(part).map_or(part, |_| &part.arguments[0]);
                let evaluators = outcomes.others.iter().map(|(_, evaluator)| evaluator).chain([&outcomes.now]);
                let results: Vec<_> = evaluators.map(|it| (is_true(it.single(part)), it.single(subject))).collect();
                state(&results, part.shape.has_unpublished)
            }));
        }
        conditions
    }

    /// Splits a condition at each `and`, and explains each part. If a part names a column that is itself a condition,
    /// that column's formula is split too.
    fn conditions(
        &self,
        formula: &Formula,
        now: &Evaluator<'_>,
        state: impl Fn(&Node) -> ConditionState,
    ) -> Vec<ExplainedCondition> {
        let (mut conditions, mut expanded) = (Vec::new(), BTreeSet::new());
        let mut pending: Vec<(&Formula, &Node)> = formula.root.iter().map(|root| (formula, root)).collect();
        while let Some((formula, part)) = pending.pop() {
            if let Op::Column(index) = part.op
                && part.shape.is_condition
            {
                let column = &self.program.columns[index].formula;
                if expanded.insert(index) {
                    pending.extend(column.root.iter().map(|root| (column, root)));
                }
                continue;
            }
            if matches!(part.op, Op::Each(ItemOp::Binary(Operator::And), _)) {
                pending.extend(part.arguments.iter().rev().map(|argument| (formula, argument)));
                continue;
            }
            let subject = comparison(part).map_or(part, |_| &part.arguments[0]);
            conditions.push(ExplainedCondition {
                formula: formula.source(part),
                state: state(part).into(),
                subject: formula.source(subject),
                value: Some(self.value(now.single(subject))),
                comparison: comparison(part).unwrap_or_default().into(),
                needed: comparison(part).map(|_| self.value(now.single(&part.arguments[1]))),
            });
        }
        if let Err(error) = &formula.root {
            let mut value = self.value(Err(Failure::InvalidCondition));
            value.problem = error.to_string();
            conditions.push(ExplainedCondition {
                formula: formula.text.clone(),
                state: ConditionState::NotMet.into(),
                subject: formula.text.clone(),
                value: Some(value),
                ..ExplainedCondition::default()
            });
        }
        conditions
    }
}

/// If the node is a comparison, returns its operator, such as `>=`.
fn comparison(node: &Node) -> Option<&'static str> {
    if let Op::Each(ItemOp::Binary(operator), _) = &node.op { operator.comparison() } else { None }
}

fn is_true(item: Item) -> bool {
    item.is_ok_and(|value| !value.is_zero())
}

/// Decides whether a condition is met, is not met, or still depends on ungraded work. `results` has an entry for each
/// set of hypothetical scores: whether the condition holds, and the value tested (`exam` in `exam >= 40`).
fn state(results: &[(bool, Item)], has_unpublished: bool) -> ConditionState {
    if results.iter().all(|(holds, _)| *holds) {
        ConditionState::Met
    } else if has_unpublished || results.iter().any(|result| *result != results[0]) {
        ConditionState::Open
    } else {
        ConditionState::NotMet
    }
}
