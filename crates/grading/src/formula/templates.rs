//! Writes the formulas of common grading rules.

use lectern_proto::v1::{GradingPolicy, ResultRow};

use super::quote;
use crate::results::{self, LETTER, Standing};

/// Returns a formula that limits the value of `formula` to `max`.
pub fn cap(formula: &str, max: &str) -> String {
    format!("min({formula}, {max})")
}

/// Returns a formula for the highest percentage among the named assignments or groups.
pub fn best_of(names: &[String]) -> String {
    let percentages: Vec<String> = names.iter().map(|name| format!("percent({})", quote(name))).collect();
    format!("max({})", percentages.join(", "))
}

/// Adds a minimum requirement, such as 40 % in the exam, to the table that decides course grades. Every row with a
/// passing grade then also requires at least `percent` in the assignment or group `name`.
///
/// If the table is empty, a passing row is added first. It awards the grading scheme's letter, or `pass` if the course
/// has no scheme. If the table has no failing row, one is added with `failed` as its label.
pub fn hurdle(rows: &[ResultRow], has_scheme: bool, name: &str, percent: &str, failed: &str) -> Vec<ResultRow> {
    let row = |label: &str| ResultRow { label: label.into(), ..ResultRow::default() };
    let mut rows = if rows.is_empty() { vec![row(if has_scheme { LETTER } else { "pass" })] } else { rows.to_vec() };
    let standings = results::standings(&GradingPolicy { results: rows.clone(), ..GradingPolicy::default() });
    if rows.len() == 1 || standings.last() != Some(&Standing::Fails) {
        rows.push(row(failed));
    }
    let hurdle = format!("percent({}) >= {percent}", quote(name));
    let last = rows.len() - 1;
    let passing =
        rows[..last].iter_mut().zip(standings).filter(|(row, it)| *it != Standing::Fails || row.condition.is_empty());
    for (ResultRow { condition, .. }, _) in passing {
        *condition = match &**condition {
            "" => hurdle.clone(),
            text if text.split(|c: char| !c.is_alphanumeric()).any(|word| word == "or") => {
                format!("({text}) and {hurdle}")
            }
            text => format!("{text} and {hurdle}"),
        };
    }
    rows
}
