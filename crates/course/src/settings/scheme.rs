//! Reads and writes a grading scheme as one line, such as `A=90 B=80 F=0`.

use lectern_grading::{Percent, Scheme, points, results};
use lectern_proto::{POINT, v1};

/// Replaces the grading scheme. A scheme that ends in `points` is stored as a result table, so that no client can
/// mistake its boundaries for percentages.
pub fn set(policy: &mut v1::GradingPolicy, text: &str) -> Result<(), String> {
    if in_points(policy).is_some() {
        policy.results.clear();
    }
    let Some(levels) = text.trim().strip_suffix(" points") else {
        let top = text.split_whitespace().next().and_then(|level| level.rsplit_once('='));
        if let Some((name, from)) = top
            && Percent::parse(from).is_ok_and(|from| results::is_out_of_reach(policy, from))
        {
            return Err(format!("nobody can reach the {from}% that {name} needs; for points, write \"{text} points\""));
        }
        policy.levels = parse_levels(text)?;
        return Ok(());
    };
    if !policy.results.is_empty() {
        return Err("the course has a result table; put the boundaries there, such as \"A: points >= 900\"".into());
    }
    let mut previous = i64::MAX;
    for level in levels.split_whitespace() {
        let (name, from) = level.rsplit_once('=').ok_or_else(|| format!("`{level}` is not a level; write A=900"))?;
        let from = points::parse(from).map_err(|_| format!("`{from}` is not a number of points"))?;
        if from >= previous {
            return Err("levels go from high to low".into());
        }
        let condition = if from == 0 { String::new() } else { format!("{POINTS_CONDITION}{}", points::format(from)) };
        policy.results.push(v1::ResultRow { label: name.into(), condition, passes: None });
        previous = from;
    }
    if previous != 0 {
        return Err("the last level must start at 0".into());
    }
    (policy.levels, policy.show_points) = (Vec::new(), true);
    Ok(())
}

/// A grading scheme with boundaries in points is stored as a result table. Each row's condition starts with this
/// prefix.
const POINTS_CONDITION: &str = "points >= ";

/// If the result table represents a grading scheme with boundaries in points, formats that scheme in the syntax that
/// [`set`] accepts.
pub fn in_points(policy: &v1::GradingPolicy) -> Option<String> {
    let (last, rows) = policy.results.split_last().filter(|(_, rows)| !rows.is_empty())?;
    if policy.results.iter().any(|row| row.label.contains([' ', '{'])) {
        return None;
    }
    let level = |row: &v1::ResultRow| {
        let from = row.condition.strip_prefix(POINTS_CONDITION).filter(|from| points::parse(from).is_ok())?;
        Some(format!("{}={from} ", row.label))
    };
    Some(format!("{}{}=0 points", rows.iter().map(level).collect::<Option<String>>()?, last.label))
}

/// Formats the grading scheme as [`set`] reads it. Returns an empty string if there is none.
pub fn format(policy: &v1::GradingPolicy) -> String {
    in_points(policy).unwrap_or_else(|| format_levels(&policy.levels))
}

/// Parses grading levels such as `A=90 B=80 F=0`. The text `none` means no levels.
pub fn parse_levels(text: &str) -> Result<Vec<v1::GradingLevel>, String> {
    if text.trim() == "none" {
        return Ok(Vec::new());
    }
    let scheme = Scheme::parse(text)?;
    Ok(scheme.levels().iter().map(|level| v1::GradingLevel { name: level.name.clone(), from: level.from.0 }).collect())
}

/// Formats grading levels in the syntax that `parse_levels` accepts, such as `A=90 F=0`.
pub fn format_levels(levels: &[v1::GradingLevel]) -> String {
    let level = |level: &v1::GradingLevel| format!("{}={}", level.name, points::format(level.from * (POINT / 100)));
    levels.iter().map(level).collect::<Vec<_>>().join(" ")
}
