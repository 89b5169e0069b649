//! Turns a student's totals into the course grade, using the calculated columns, the result table and the grading
//! scheme.
//!
//! The *final* grade counts ungraded work as 0. The *current* grade leaves ungraded work out of percentages. If a
//! formula needs the score of such work, as in `max(exam, retake)`, the current grade comes from its other parts.

mod bindings;
mod check;
mod current;
mod explain;
mod notes;
mod standing;
#[cfg(test)]
mod tests;
mod unpublished;
mod usage;

use lectern_proto::v1::{CalculatedValue, CourseTotal, GradingPolicy, GroupUse, PointTotals, ResultRow};

pub use self::bindings::{Occasion, bind};
pub use self::check::{FormulaProblem, MAX_COLUMNS, MAX_LABEL, MAX_ROWS, Place, TableError, check_table, problems};
pub use self::explain::{OpenWork, Prerequisite};
pub use self::standing::{Standing, standings};
use self::usage::Usage;
use crate::contract::{self, Outline};
use crate::course::Method;
use crate::formula::{Catalog, Evaluator, Failure, Formula, Item, Mode, Named, Number, Program};
use crate::points::POINT;
use crate::{Edition, Mark, Percent, Plan, Scheme, Totals};

/// If a course has a calculated column with this name, grades are based on it instead of on the course percentage.
pub const SCORE: &str = "score";
/// A placeholder label in the result table. It is replaced by the student's letter grade from the grading scheme.
pub const LETTER: &str = "{letter}";

/// A course's compiled rules for the course grade. Compile them once, and use them for all students.
#[derive(Debug)]
pub struct CourseRules {
    program: Program,
    scheme: Scheme,
    /// The result table, whose first matching row decides a student's grade. Defaults to a single `{letter}` row.
    rows: Vec<Row>,
    /// The index of the column [`SCORE`].
    score: Option<usize>,
    show_points: bool,
    usage: Usage,
    /// The course's plan, if formulas have to be tried with other scores.
    plan: Option<Plan>,
}

#[derive(Debug)]
struct Row {
    label: Label,
    condition: Option<Formula>,
    standing: Standing,
}

#[derive(Debug, PartialEq, Eq)]
enum Label {
    Text(String),
    Letter,
    Column { index: usize, decimals: u32 },
}

/// A student's course grade.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CourseGrade {
    /// The current and the final grade.
    pub total: CourseTotal,
    /// The values of the columns that [`CourseRules::column_names`] lists.
    pub columns: Vec<CalculatedValue>,
    /// Whether the current grade passes. `None` if there is no current grade.
    pub current_standing: Option<Standing>,
    /// Whether the final grade passes. `None` if there is no final grade.
    pub final_standing: Option<Standing>,
}

impl CourseRules {
    /// Compiles the rules of a course that may have unpublished assignments and bound formulas.
    pub fn of(policy: &GradingPolicy, outline: &Outline<'_>) -> Self {
        let rules = Self::compile(policy, Catalog::new(outline, false));
        let has_formulas = rules.score.is_some() || !policy.results.is_empty();
        Self { plan: (has_formulas && outline.edition != Edition::Level10).then(|| rules.plan(outline)), ..rules }
    }

    /// Builds the grading plan that goes with these rules. If the course grade ignores the total, each group drops what
    /// is best for its own percentage.
    pub fn plan(&self, outline: &Outline<'_>) -> Plan {
        let uses_total = self.usage.groups.contains(&GroupUse::Total);
        let pools_drops = uses_total && outline.edition == Edition::Current;
        Plan::new(outline, Method { edition: outline.edition, pools_drops })
    }

    fn compile(policy: &GradingPolicy, mut catalog: Catalog) -> Self {
        if !policy.columns.is_empty() || !policy.results.is_empty() {
            catalog.set_keys();
        }
        let labels = policy.results.iter().filter_map(|row| Some(column_label(&row.label)?.0));
        let mut program = Program::new(catalog, &policy.columns, &labels.chain([SCORE]).collect::<Vec<_>>());
        let mut rows = Vec::new();
        for (row, standing) in policy.results.iter().zip(standings(policy)) {
            let condition = (!row.condition.is_empty()).then(|| program.compile_condition(&row.condition));
            rows.push(Row { label: parse_label(&program, &row.label), condition, standing });
        }
        if rows.is_empty() {
            rows.push(Row { label: Label::Letter, condition: None, standing: Standing::ByScore });
        }
        let score = program.column(SCORE);
        let scheme = contract::scheme(policy).unwrap_or_default();
        let usage = Usage::of(&program, &rows, score);
        let mut rules = Self { program, scheme, rows, score, show_points: policy.show_points, usage, plan: None };
        // If the table ignores the course percentage, that number says nothing about passing.
        if score.is_none() && !rules.uses_weights() && rules.rows.iter().any(|row| row.standing == Standing::Fails) {
            for row in rules.rows.iter_mut().filter(|row| row.standing == Standing::ByScore) {
                row.standing = Standing::Passes;
            }
        }
        rules
    }

    /// Returns true if the course grade depends on the total of the groups.
    fn uses_weights(&self) -> bool {
        let reads_total = |formula: &Formula| formula.root.as_ref().is_ok_and(|root| root.shape.reads_total);
        let column = |index: usize| reads_total(&self.program.columns[index].formula);
        let label = |row: &Row| match row.label {
            Label::Text(_) => false,
            Label::Letter => self.score.is_none(),
            Label::Column { index, .. } => column(index),
        };
        self.score.is_some_and(column)
            || self.rows.iter().any(|row| label(row) || row.condition.as_ref().is_some_and(reads_total))
    }

    /// Returns what the course grade takes from each group. The last item is for the assignments in no group.
    pub fn group_usage(&self) -> &[GroupUse] {
        &self.usage.groups
    }

    /// Returns false if a formula reads the scores of the assignment's group, so that the group's drops have no effect.
    pub fn applies_drops(&self, assignment: usize) -> bool {
        self.usage.groups[self.program.catalog.assignments[assignment].group] != GroupUse::Scores
    }

    /// Returns true if a formula can't do without the assignment: it has its name, or gives it a place in a list.
    pub fn names(&self, assignment: usize) -> bool {
        let group = self.program.catalog.assignments[assignment].group;
        self.program.pairs.positional.contains(&group)
            || self.program.names.values().any(|it| *it == Named::Assignment(assignment))
    }

    /// Returns true if a formula asks whether work was done or on time.
    pub fn reads_done(&self) -> bool {
        self.program.reads_done
    }

    /// Returns the names of the calculated columns that produce a single value, as opposed to a list.
    pub fn column_names(&self) -> Vec<String> {
        self.single_columns().map(|index| self.program.columns[index].name.clone()).collect()
    }

    /// Returns true if a formula reads the assignment with the given index, by its name or through its group.
    pub fn uses(&self, assignment: usize) -> bool {
        self.program.used.contains(&assignment)
    }

    fn single_columns(&self) -> impl Iterator<Item = usize> {
        let is_list = |formula: &Formula| formula.root.as_ref().is_ok_and(|root| root.shape.items.len() > 1);
        (0..self.program.columns.len()).filter(move |index| !is_list(&self.program.columns[*index].formula))
    }

    /// Calculates a student's course grade. If `final_override` is given, that percentage is used instead of the
    /// calculated one to choose the final grade, such as `B` or `pass`.
    pub fn grade(&self, totals: &Totals, final_override: Option<Percent>) -> CourseGrade {
        let r#final = Evaluator::new(&self.program, totals, Mode::Final);
        // If all work is graded, the current and the final values are the same.
        let has_open_work = self.program.has_unpublished || totals.marks.iter().any(Mark::is_open);
        let current = has_open_work.then(|| self.current_evaluator(totals));
        let current = current.as_ref().unwrap_or(&r#final);
        let (current_score, final_score) = (self.score(current, totals), self.score(&r#final, totals));
        let overridden = final_override.map(|percent| {
            Evaluator::with_override(&self.program, totals, self.score, Number::from_hundredths(percent.0))
        });
        let deciding = overridden.as_ref().unwrap_or(&r#final);
        let row = self.reached_row(deciding).map(|index| &self.rows[index]);
        let final_label = row.and_then(|row| self.row_label(row, deciding, final_override.map_or(final_score, Ok)));
        // If no work counts for a student, the student has no grade. Don't report that as an error in the rules.
        let failures = [final_score.err().filter(|_| final_override.is_none()), final_label.as_ref().err().copied()];
        let failure = failures.into_iter().flatten().find(|failure| *failure != Failure::NoWork);
        let mut total = CourseTotal {
            current: current_score.ok().map(|score| score.0),
            r#final: final_score.ok().map(|score| score.0),
            current_level: self.label(current, current_score).unwrap_or_default(),
            final_level: final_label.ok().filter(|_| failure.is_none()).unwrap_or_default(),
            r#override: final_override.map(|percent| percent.0),
            problem: failure.map_or_default(|failure| self.describe(failure)),
            is_score: self.score.is_some(),
            points: (self.show_points && self.score.is_none()).then(|| self.point_totals(current, &r#final)),
            ..CourseTotal::default()
        };
        let columns = self.single_columns().map(|index| self.value(r#final.column(index)[0])).collect();
        if self.program.catalog.edition == Edition::Level10 {
            let is_lowest = row.is_ok_and(|row| row.condition.is_none() && matches!(row.label, Label::Text(_)));
            let final_standing = total.r#final.map(|_| if is_lowest { Standing::Fails } else { Standing::ByScore });
            let [current_standing, final_standing] =
                [(total.current, Some(Standing::ByScore)), (total.r#final, final_standing)]
                    .map(|(score, standing)| standing.filter(|it| *it == Standing::Fails || score >= Some(0)));
            return CourseGrade { total, columns, current_standing, final_standing };
        }
        if final_override.is_none() && failure.is_none() {
            total.unmet_excuses = self.unmet_excuses(&totals.marks);
            total.empty_groups = self.empty_groups(&totals.marks);
        }
        let current_row = self.reached_row(current).map(|index| &self.rows[index]);
        let current_standing = current_row.ok().map(|row| self.standing(row, &total.current_level));
        let final_standing = row.ok().map(|row| self.standing(row, &total.final_level));
        CourseGrade { total, columns, current_standing, final_standing }
    }

    /// Calculates the columns for the current grade. If `score` needs ungraded work, it comes from its graded parts.
    fn current_evaluator<'a>(&'a self, totals: &'a Totals) -> Evaluator<'a> {
        let current = Evaluator::new(&self.program, totals, Mode::Current);
        let Some(index) = self.score else { return current };
        if current.column(index)[0] != Err(Failure::Open) || self.program.catalog.edition != Edition::Current {
            return current;
        }

        match self.score_from_graded_work(&current, totals) {
            Some(score) => current.with_columns(Some((index, score))),
            None => current,
        }
    }

    /// The scheme's best letter passes, whatever scale the scheme is on.
    fn standing(&self, row: &Row, label: &str) -> Standing {
        match self.scheme.levels() {
            [best, _, ..] if row.standing == Standing::ByScore && best.name == label => Standing::Passes,
            _ => row.standing,
        }
    }

    /// Returns the slugs of a student's excused assignments, if full marks in the rest don't give the full grade.
    fn unmet_excuses(&self, marks: &[Mark]) -> Vec<String> {
        let Some(plan) = self.plan.as_ref().filter(|_| marks.iter().any(Mark::is_excused)) else { return Vec::new() };
        let assignments = || marks.iter().zip(&self.program.catalog.assignments);

        let has_skipped = assignments().any(|(mark, it)| is_skipped(mark, it.possible));
        let is_met = self.meets_excuses(plan, marks, false) && (!has_skipped || self.meets_excuses(plan, marks, true));
        assignments().filter(|(mark, _)| !is_met && mark.is_excused()).map(|(_, it)| it.slug.clone()).collect()
    }

    /// Returns true if full marks give as good a grade with the student's excuses as without them. With `keeps_skipping`,
    /// the student does no further work that is worth no points.
    fn meets_excuses(&self, plan: &Plan, marks: &[Mark], keeps_skipping: bool) -> bool {
        let assignments = || marks.iter().zip(&self.program.catalog.assignments);
        let mut plan = plan.clone();
        // Only work that has at least the score `least(possible)` gets full marks.
        let mut try_full_marks = |excuses: &[usize], least: fn(i64) -> Option<i64>| {
            let full = assignments().enumerate().map(|(at, (mark, assignment))| Mark {
                score: Some(if mark.score < least(assignment.possible) && !mark.is_excused() {
                    0
                } else {
                    assignment.possible
                }),
                excused: mark.not_assigned || excuses.contains(&at),
                done: !(keeps_skipping && is_skipped(mark, assignment.possible)),
                late: false,
                ..*mark
            });
            let totals = plan.totals(&full.collect::<Vec<_>>());
            let evaluator = Evaluator::new(&self.program, &totals, Mode::Final);
            let score = self.score(&evaluator, &totals);
            (self.score.and(score.ok()), self.label(&evaluator, score).ok())
        };
        let mut best = try_full_marks(&[], |_| None);
        // Full marks in the retake of another section's work give no grade at all.
        if best == (None, None) {
            best = try_full_marks(&[], Some);
        }
        // Optional work, such as retakes, must not be needed to make up for an excuse.
        let full_or_begun: [fn(i64) -> Option<i64>; 2] = [Some, |_| Some(1)];
        let required = full_or_begun.into_iter().find(|least| try_full_marks(&[], *least) == best).unwrap_or(|_| None);

        let excuses: Vec<usize> = (0..marks.len()).filter(|at| marks[*at].is_excused()).collect();
        let excused = try_full_marks(&excuses, required);
        // One excuse can cost the letter that another has gained.
        let costs_letter = |one: &usize| {
            let others: Vec<usize> = excuses.iter().copied().filter(|at| at != one).collect();
            let without = try_full_marks(&others, required);
            // Rules that only have conditions give no score to compare.
            let has_no_score = self.score.is_none();
            (has_no_score || without.0 > excused.0) && without.1 != excused.1
        };

        let has_costly_one = excuses.iter().any(costs_letter);
        excused.0 >= best.0 && excused.1 == best.1 && !has_costly_one
    }

    /// Returns the names of the weighted groups in which the student has no published work.
    fn empty_groups(&self, marks: &[Mark]) -> Vec<String> {
        let weighted = self.program.catalog.groups.iter().filter(|group| group.weight > 0 && !group.bonus);
        let empty =
            weighted.filter(|group| group.members.iter().all(|at| marks[*at].not_assigned) && self.uses_weights());
        empty.map(|group| group.name.clone()).collect()
    }

    /// Converts the current and the final course percentage to points. If the assignment groups have no weights, the
    /// result is simply the sum of the scores. If a formula uses `points`, the final points are that number.
    fn point_totals(&self, current: &Evaluator<'_>, r#final: &Evaluator<'_>) -> PointTotals {
        let is_credited = self.program.reads_points && self.program.catalog.edition != Edition::Level10;
        let credited = if is_credited { r#final.credited() } else { 0 };
        let [(current, current_possible), (r#final, final_possible)] = [current, r#final].map(|evaluator| {
            let possible = evaluator.possible() + if evaluator.mode() == Mode::Final { credited } else { 0 };
            (evaluator.share_of(possible).ok().and_then(|points| points.to_fixed(POINT)).unwrap_or(0), possible)
        });
        PointTotals { current, current_possible, r#final, final_possible }
    }

    /// Returns the value of the column [`SCORE`], or the course percentage if there is no such column. The result is
    /// rounded to hundredths.
    fn score(&self, evaluator: &Evaluator<'_>, totals: &Totals) -> Result<Percent, Failure> {
        match (self.score, evaluator.mode()) {
            (Some(index), _) => evaluator.column(index)[0]?.to_fixed(100).map(Percent).ok_or(Failure::TooLarge),
            (None, Mode::Current | Mode::GradedParts) => totals.course.current.ok_or(Failure::Open),
            (None, Mode::Final) => totals.course.r#final.ok_or(Failure::NoWork),
        }
    }

    fn label(&self, evaluator: &Evaluator<'_>, score: Result<Percent, Failure>) -> Result<String, Failure> {
        self.row_label(&self.rows[self.reached_row(evaluator)?], evaluator, score)
    }

    /// Returns the index of the first row whose condition is met.
    fn reached_row(&self, evaluator: &Evaluator<'_>) -> Result<usize, Failure> {
        for (index, row) in self.rows.iter().enumerate() {
            match row.condition.as_ref().map_or(Ok(Number::ONE), |condition| evaluator.formula(condition)) {
                Ok(value) if value.is_zero() => {}
                Ok(_) => return Ok(index),
                // The condition depends on ungraded work, such as a future exam. Assume that it will be met, so that
                // the student still sees a current letter grade.
                Err(Failure::Open) if row.label == Label::Letter => return Ok(index),
                Err(Failure::Open) if self.is_hurdle(index) => {}
                Err(failure) => return Err(failure),
            }
        }
        Err(Failure::InvalidCondition)
    }

    /// Returns true if a row names a way to fail, and the students who avoid it get the scheme's letter.
    fn is_hurdle(&self, index: usize) -> bool {
        self.program.catalog.edition == Edition::Current
            && self.rows[index].standing == Standing::Fails
            && self.rows[index..].iter().any(|row| row.label == Label::Letter)
    }

    fn row_label(
        &self,
        row: &Row,
        evaluator: &Evaluator<'_>,
        score: Result<Percent, Failure>,
    ) -> Result<String, Failure> {
        match row.label {
            Label::Text(ref text) => Ok(text.clone()),
            Label::Letter => Ok(self.scheme.level(score?).unwrap_or_default().into()),
            Label::Column { index, decimals } => {
                let scale = 10_i64.pow(decimals);
                let fixed = evaluator.column(index)[0]?.to_fixed(scale).ok_or(Failure::TooLarge)?;
                let (sign, width) = (if fixed < 0 { "-" } else { "" }, decimals as usize);
                let (whole, fraction) = ((fixed / scale).abs(), (fixed % scale).abs());
                Ok(if decimals == 0 { fixed.to_string() } else { format!("{sign}{whole}.{fraction:0width$}") })
            }
        }
    }

    fn value(&self, item: Item) -> CalculatedValue {
        match item.and_then(|number| number.to_fixed(POINT).ok_or(Failure::TooLarge)) {
            Ok(value) => CalculatedValue { value: Some(value), problem: String::new() },
            Err(failure) => CalculatedValue { value: None, problem: self.describe(failure) },
        }
    }

    fn describe(&self, failure: Failure) -> String {
        match failure {
            Failure::Left(_) => "excused".into(),
            Failure::Absent(_) | Failure::NotAssigned(_) => {
                "a formula needs work that is not assigned to the student".into()
            }
            Failure::Dropped => "dropped".into(),
            Failure::Excused(index) => {
                format!("a formula needs {}, which is excused", self.program.catalog.assignments[index].slug)
            }
            Failure::Open | Failure::NoWork => "no work counts".into(),
            Failure::EmptyList => "a list is empty".into(),
            Failure::NoPlace => "a group has more assignments than its list in a formula has items".into(),
            Failure::NoOriginal(index) => {
                let slug = self.program.catalog.slug(index);
                format!("{slug} has a score, but the work that it replaces is not assigned to the student")
            }
            Failure::DivisionByZero => "division by zero".into(),
            Failure::TooLarge => "a number is too large".into(),
            Failure::InvalidColumn(index) => {
                let column = &self.program.columns[index];
                let error = column.formula.root.as_ref().err().map_or_default(ToString::to_string);
                format!("in the column {}, {error}", column.name)
            }
            Failure::InvalidCondition => {
                let error = self.rows.iter().find_map(|row| row.condition.as_ref()?.root.as_ref().err());
                error.map_or_else(|| "a condition is invalid".into(), |error| format!("in the result table, {error}"))
            }
        }
    }
}

/// The endings of a label that say whether its row passes.
const MARKERS: [(&str, bool); 2] = [(" (passes)", true), (" (fails)", false)];

/// Parses a row of the result table, written as `LABEL: CONDITION` or just `LABEL`. The label may be followed by
/// `(passes)` or `(fails)`.
pub fn parse_row(text: &str) -> ResultRow {
    let (label, condition) = text.split_once(':').unwrap_or((text, ""));
    let marked = MARKERS.iter().find_map(|(marker, passes)| Some((label.trim().strip_suffix(marker)?, Some(*passes))));
    let (label, passes) = marked.unwrap_or((label, None));
    ResultRow { label: label.trim().into(), condition: condition.trim().into(), passes }
}

/// Formats a row on one line, as [`parse_row`] reads it.
pub fn format_row(row: &ResultRow) -> String {
    let marker = MARKERS.iter().find(|(_, passes)| row.passes == Some(*passes)).map_or("", |(marker, _)| marker);
    match row.condition.split_whitespace().collect::<Vec<_>>().join(" ") {
        condition if condition.is_empty() => format!("{}{marker}", row.label),
        condition => format!("{}{marker}: {condition}", row.label),
    }
}

/// Returns true if a grade boundary is implausibly high for a percentage. The instructor probably meant points.
pub fn is_out_of_reach(policy: &GradingPolicy, boundary: Percent) -> bool {
    // Allow up to 125 % for extra credit. If the course has a `score` column, boundaries refer to that column, which
    // can have any scale.
    boundary > Percent(12_500) && policy.columns.iter().all(|column| column.name != SCORE)
}

/// If a label has the form `{NAME}` or `{NAME,DECIMALS}`, returns the name and the number of decimals.
pub fn column_label(label: &str) -> Option<(&str, u32)> {
    let inner = label.strip_prefix('{')?.strip_suffix('}')?;
    let (name, decimals) = inner.split_once(',').unwrap_or((inner, "2"));
    Some((name.trim(), decimals.trim().parse().ok().filter(|decimals| *decimals <= 4)?))
}

fn parse_label(program: &Program, label: &str) -> Label {
    let column = column_label(label).and_then(|(name, decimals)| Some((program.column(name)?, decimals)));
    match column {
        Some((index, decimals)) => Label::Column { index, decimals },
        None if label == LETTER => Label::Letter,
        None => Label::Text(label.into()),
    }
}

/// Returns true if work is worth no points, and the student has a score for it although they didn't do it.
fn is_skipped(mark: &Mark, possible: i64) -> bool {
    possible == 0 && mark.score.is_some() && !mark.done && !mark.excused
}
