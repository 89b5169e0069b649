//! Decides which rows of a result table pass, for students who take the course pass/fail.

use lectern_proto::v1::{GradingPolicy, ResultRow};

const FAILING: [&str; 12] =
    ["f", "fx", "fail", "failed", "failing", "np", "nc", "u", "unsatisfactory", "insufficient", "no", "not"];
const PASSING: [&str; 8] = ["a", "a+", "p", "pass", "passed", "cr", "credit", "satisfactory"];

/// What a course grade means for a student who has their own scheme, such as `P=70 NP=0`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The student gets at least the scheme's lowest passing grade.
    Passes,
    /// The student gets the scheme's lowest grade.
    Fails,
    /// The student's scheme is applied to the course percentage, or to the column `score`.
    ByScore,
}

/// Returns the standing of each row of a result table, as far as the table itself tells it.
///
/// A row's own `passes` comes first, then its label, then its place: the best row passes, and the worst fails.
pub fn standings(policy: &GradingPolicy) -> Vec<Standing> {
    let rows = &policy.results;
    let Some(last) = rows.len().checked_sub(1) else { return Vec::new() };
    let mut known: Vec<Option<Standing>> = rows.iter().map(|row| by_label(policy, row)).collect();
    // A table can start with the ways to fail, as in `resit: exam < 40`. But if every row is such a ceiling, lower
    // scores may be better, as in `1.0: mark <= 1.2`.
    let ceilings = rows.iter().take_while(|row| is_ceiling(&row.condition)).count();
    let ends_well = known[last].map_or(last <= 1 || known[0] == Some(Standing::Fails), |it| it != Standing::Fails);
    let is_rising = ceilings == last && ends_well && known[0] != Some(Standing::Passes);
    let hurdles =
        if ceilings < last || rows[last].label.starts_with('{') { ceilings } else { usize::from(is_rising).min(last) };
    for standing in &mut known[..hurdles] {
        standing.get_or_insert(Standing::Fails);
    }
    known[last].get_or_insert(if is_rising { Standing::Passes } else { Standing::Fails });
    for (index, row) in rows.iter().enumerate() {
        let namesake =
            rows.iter().zip(&known).find_map(|(other, standing)| standing.filter(|_| other.label == row.label));
        known[index] = known[index].or(namesake);
    }
    if let Some(best) = known.iter_mut().find(|it| !is_rising && **it != Some(Standing::Fails)) {
        best.get_or_insert(Standing::Passes);
    }
    known.into_iter().map(|standing| standing.unwrap_or(Standing::ByScore)).collect()
}

fn by_label(policy: &GradingPolicy, row: &ResultRow) -> Option<Standing> {
    let label = row.label.to_lowercase();
    let first_word = label.split([' ', '-']).next().unwrap_or_default();
    let level = policy.levels.iter().position(|level| level.name == row.label);
    let fails = FAILING.contains(&first_word) || level.is_some_and(|level| level + 1 == policy.levels.len());
    let passes = PASSING.contains(&first_word) || level == Some(0);
    match row.passes.or((fails || passes).then_some(!fails)) {
        Some(true) => Some(Standing::Passes),
        Some(false) => Some(Standing::Fails),
        // A last row such as `D` is the grade for missing a requirement.
        None => (label.starts_with('{') || (level.is_some() && !row.condition.is_empty())).then_some(Standing::ByScore),
    }
}

/// Returns true if low scores meet the condition.
fn is_ceiling(condition: &str) -> bool {
    condition.starts_with("not ") || (condition.contains('<') && !condition.contains('>'))
}
