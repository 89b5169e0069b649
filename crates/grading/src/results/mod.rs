//! Turns a student's totals into the course grade, using the calculated columns, the result table and the grading
//! scheme.
//!
//! The *final* grade counts ungraded work as 0. The *current* grade leaves ungraded work out of percentages. If a
//! formula needs the score of such work, as in `max(exam, retake)`, there is no current grade, because no guess at the
//! score would be fair.

mod check;
mod explain;
mod notes;
#[cfg(test)]
mod tests;

use lectern_proto::v1::{AssignmentGroup, CalculatedValue, CourseTotal, GradingPolicy, PointTotals, ResultRow};

pub use self::check::{FormulaProblem, MAX_COLUMNS, MAX_LABEL, MAX_ROWS, Place, TableError, check_table, problems};
pub use self::explain::Prerequisite;
use crate::contract::{self, AssignmentInfo};
use crate::formula::{Catalog, Evaluator, Failure, Formula, Item, Mode, Number, Program};
use crate::points::POINT;
use crate::{Mark, Percent, Scheme, Totals};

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
}

#[derive(Debug)]
struct Row {
    label: Label,
    condition: Option<Formula>,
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
    /// Whether the student meets none of the result table's conditions, and its last row gives them a fixed grade such
    /// as `F` (as opposed to a placeholder such as `{letter}`).
    pub is_lowest: bool,
}

impl CourseRules {
    /// Compiles a course's rules. `assignments` must be the published assignments, in the same order as in its `Plan`.
    pub fn new(policy: &GradingPolicy, groups: &[AssignmentGroup], assignments: &[AssignmentInfo<'_>]) -> Self {
        Self::compile(policy, Catalog::new(groups, assignments, false))
    }

    fn compile(policy: &GradingPolicy, mut catalog: Catalog) -> Self {
        if !policy.columns.is_empty() || !policy.results.is_empty() {
            catalog.set_keys();
        }
        let labels = policy.results.iter().filter_map(|row| Some(column_label(&row.label)?.0));
        let mut program = Program::new(catalog, &policy.columns, &labels.chain([SCORE]).collect::<Vec<_>>());
        let mut rows = Vec::new();
        for row in &policy.results {
            let condition = (!row.condition.is_empty()).then(|| program.compile_condition(&row.condition));
            rows.push(Row { label: parse_label(&program, &row.label), condition });
        }
        if rows.is_empty() {
            rows.push(Row { label: Label::Letter, condition: None });
        }
        let score = program.column(SCORE);
        let scheme = contract::scheme(policy).unwrap_or_default();
        Self { program, scheme, rows, score, show_points: policy.show_points }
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
        let current = has_open_work.then(|| Evaluator::new(&self.program, totals, Mode::Current));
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
        let total = CourseTotal {
            current: current_score.ok().map(|score| score.0),
            r#final: final_score.ok().map(|score| score.0),
            current_level: self.label(current, current_score).unwrap_or_default(),
            final_level: final_label.ok().filter(|_| failure.is_none()).unwrap_or_default(),
            r#override: final_override.map(|percent| percent.0),
            problem: failure.map(|failure| self.describe(failure)).unwrap_or_default(),
            is_score: self.score.is_some(),
            points: (self.show_points && self.score.is_none()).then(|| point_totals(current, &r#final)),
            ..CourseTotal::default()
        };
        let columns = self.single_columns().map(|index| self.value(r#final.column(index)[0])).collect();
        let is_lowest = row.is_ok_and(|row| row.condition.is_none() && matches!(row.label, Label::Text(_)));
        CourseGrade { total, columns, is_lowest }
    }

    /// Returns the value of the column [`SCORE`], or the course percentage if there is no such column. The result is
    /// rounded to hundredths.
    fn score(&self, evaluator: &Evaluator<'_>, totals: &Totals) -> Result<Percent, Failure> {
        match (self.score, evaluator.mode()) {
            (Some(index), _) => evaluator.column(index)[0]?.to_fixed(100).map(Percent).ok_or(Failure::TooLarge),
            (None, Mode::Current) => totals.course.current.ok_or(Failure::Open),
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
                Err(failure) => return Err(failure),
            }
        }
        Err(Failure::InvalidCondition)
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
            Failure::Dropped => "dropped".into(),
            Failure::Excused(index) => {
                format!("a formula needs {}, which is excused", self.program.catalog.assignments[index].slug)
            }
            Failure::Open | Failure::NoWork => "no work counts".into(),
            Failure::EmptyList => "a list is empty".into(),
            Failure::DivisionByZero => "division by zero".into(),
            Failure::TooLarge => "a number is too large".into(),
            Failure::InvalidColumn(index) => {
                let column = &self.program.columns[index];
                let error = column.formula.root.as_ref().err().map(ToString::to_string).unwrap_or_default();
                format!("in the column {}, {error}", column.name)
            }
            Failure::InvalidCondition => {
                let error = self.rows.iter().find_map(|row| row.condition.as_ref()?.root.as_ref().err());
                error.map_or_else(|| "a condition is invalid".into(), |error| format!("in the result table, {error}"))
            }
        }
    }
}

/// Parses a row of the result table, written as `LABEL: CONDITION` or just `LABEL`.
pub fn parse_row(text: &str) -> ResultRow {
    let (label, condition) = text.split_once(':').unwrap_or((text, ""));
    ResultRow { label: label.trim().into(), condition: condition.trim().into() }
}

/// Formats a row on one line, as [`parse_row`] reads it.
pub fn format_row(row: &ResultRow) -> String {
    match row.condition.split_whitespace().collect::<Vec<_>>().join(" ") {
        condition if condition.is_empty() => row.label.clone(),
        condition => format!("{}: {condition}", row.label),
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

/// Converts the current and the final course percentage to points. If the assignment groups have no weights, the result
/// is simply the sum of the scores.
fn point_totals(current: &Evaluator<'_>, r#final: &Evaluator<'_>) -> PointTotals {
    let points = |evaluator: &Evaluator<'_>| {
        evaluator.share_of(evaluator.possible()).ok().and_then(|points| points.to_fixed(POINT)).unwrap_or(0)
    };
    PointTotals {
        current: points(current),
        current_possible: current.possible(),
        r#final: points(r#final),
        final_possible: r#final.possible(),
    }
}
