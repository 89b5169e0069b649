//! Says what happens to a score, and which command brings it back.

use lectern_frontend::text;
use lectern_proto::v1::{self, ScoreWarningKind as Kind};

/// Returns a sentence such as `ada, hw1: the posted 37 falls to 32.5.`
pub fn describe(warning: &v1::ScoreWarning) -> String {
    format!("{}, {}: {}.", username(warning), warning.assignment_slug, describe_change(warning))
}

/// Says what happens to the score, without naming the student or the assignment.
pub fn describe_change(warning: &v1::ScoreWarning) -> String {
    let before = warning.before.clone().unwrap_or_default();
    let old = text::points(before.score);
    let new = text::points(warning.after.as_ref().map_or(0, |grade| grade.score));
    let unused = text::points(warning.unused_score());
    let state = if before.posted { "posted" } else { "unposted" };

    let typed = describe_typed(&before);
    let newly_typed = warning.after.as_ref().map_or_default(describe_typed);

    let is_raw = warning.after.as_ref().is_none_or(|grade| grade.score == raw_score(grade));
    let total = if is_raw { unused.clone() } else { format!("a raw score of {unused}") };

    let change = match warning.kind() {
        Kind::Excused => format!("the score of {unused} no longer counts"),
        _ if warning.after.is_none() => format!("the {state} {old} is removed"),
        Kind::ReplacesTyped if warning.was_typed && before.posted && falls(warning) => {
            format!("the posted {old} falls to {new}")
        }
        Kind::ReplacesTyped if warning.was_typed => format!("{new} replaces {typed}"),
        Kind::ReplacesTyped => format!("{new} replaces the frozen {old}"),
        Kind::HidesCalculated => format!("{newly_typed} overrides the calculated {old}"),
        Kind::MarksUnused if warning.was_typed => format!("{newly_typed} stays, although these scores give {total}"),
        Kind::MarksUnused => format!("the grade stays {new}, although these scores give {total}"),
        Kind::Lowered => format!("the {state} {old} falls to {new}"),
        Kind::Unspecified | Kind::CurveRemoved | Kind::CurvedDifferently => format!("{old} becomes {new}"),
    };
    let change = if ends_freeze(warning) { format!("{change}, and the freeze ends") } else { change };
    match warning.lost_regrade {
        0 => change,
        number => format!("{change}, which takes back the granted regrade {number}"),
    }
}

/// Returns true if the score falls or is removed.
pub(super) fn falls(warning: &v1::ScoreWarning) -> bool {
    warning.after.as_ref().map(|grade| grade.score) < warning.before.as_ref().map(|grade| grade.score)
}

/// Names a typed score. After a late penalty or a curve, it differs from the number that was typed.
fn describe_typed(grade: &v1::Grade) -> String {
    let score = text::points(grade.score);
    if grade.score == raw_score(grade) {
        format!("the typed {score}")
    } else {
        format!("{score} (raw score {})", text::points(raw_score(grade)))
    }
}

pub(super) fn ends_freeze(warning: &v1::ScoreWarning) -> bool {
    let is_frozen = |grade: Option<&v1::Grade>| grade.is_some_and(|grade| grade.frozen);
    is_frozen(warning.before.as_ref()) && !is_frozen(warning.after.as_ref())
}

/// Returns the name that a subcommand takes for the student.
pub fn username(warning: &v1::ScoreWarning) -> String {
    warning.student.as_ref().map_or_default(|student| text::clean(&student.username))
}

pub(super) fn raw_score(grade: &v1::Grade) -> i64 {
    grade.entered_score - grade.curve_points
}

/// Says how to get the score that doesn't count.
pub(super) fn remedy(course: &str, warning: &v1::ScoreWarning) -> Option<String> {
    let assignment = format!("{course}/{}", warning.assignment_slug);
    let user = username(warning);

    match warning.kind() {
        Kind::MarksUnused if warning.was_typed => Some(format!("To use them: grade clear {assignment} {user}")),
        Kind::MarksUnused => Some(format!("To see why: grade explain {assignment} {user}")),
        Kind::Lowered if only_loses_late_days(warning) => {
            Some(format!("Its late penalty has grown. To see why: grade explain {assignment} {user}"))
        }
        _ => None,
    }
}

/// Returns true if the score falls although neither the work nor its raw score or waiver changes.
fn only_loses_late_days(warning: &v1::ScoreWarning) -> bool {
    let (Some(before), Some(after)) = (&warning.before, &warning.after) else { return false };
    let facts = |grade: &v1::Grade| (grade.entered_score, grade.attempt, grade.late_waived);
    warning.former_attempt == 0 && facts(before) == facts(after)
}

/// Returns the command that brings the earlier score back, if there is one.
pub(super) fn undo(course: &str, warning: &v1::ScoreWarning) -> Option<String> {
    let assignment = format!("{course}/{}", warning.assignment_slug);
    let user = username(warning);
    let work = format!("{assignment} {user}");
    match warning.kind() {
        Kind::Excused => return Some(format!("extend set {assignment} --student {user} --excused false")),
        Kind::MarksUnused => return None,
        // The rules no longer give the frozen score, so it returns only as a final one.
        _ if ends_freeze(warning) => {
            let before = warning.before.as_ref()?;
            let score = text::points(before.score);
            return Some(format!("grade set {work} {score}{} --final --only true", attempt_option(before)));
        }
        // Typing the same raw score again would not bring the late days back.
        Kind::Lowered if only_loses_late_days(warning) => return None,
        Kind::HidesCalculated if warning.after.as_ref().is_some_and(is_by_person) && !warning.was_typed => {
            return Some(format!("grade clear {work}"));
        }
        _ => {}
    }

    let before = warning.before.as_ref()?;
    let attempt = attempt_option(before);
    let marks = former_marks(warning);
    if !marks.is_empty() {
        return Some(format!("grade mark {work} {}{attempt}", marks.join(" ")));
    }
    if warning.former_attempt > 0 {
        return Some(format!("submission choose {work} {}", warning.former_attempt));
    }

    let after = warning.after.clone().unwrap_or_default();
    let regains_curve = before.curve_points == 0 && after.curve_points != 0 && before.score > 0;
    let was_final = before.skips_curves || before.waived_by_final || regains_curve;
    let mut words = if was_final {
        vec![format!("grade set {work} {}{attempt} --final", text::points(before.score))]
    } else {
        vec![format!("grade set {work} {}{attempt}", text::points(raw_score(before)))]
    };
    if before.late_waived != after.late_waived && !was_final {
        words.push(format!("--waive-late {}", before.late_waived));
    }
    if before.own != after.own {
        words.push(format!("--only {}", before.own));
    }
    Some(words.join(" "))
}

/// Returns the arguments of `grade mark` that bring the earlier total back.
fn former_marks(warning: &v1::ScoreWarning) -> Vec<String> {
    let mark = |mark: &v1::MarkChange| {
        format!("{}={}", mark.criterion, mark.points.map_or_else(|| mark.levels.join(","), text::points))
    };
    let adjustment = warning.former_adjustment.map(|points| format!("--adjustment {}", text::points(points)));
    warning.former_marks.iter().map(mark).chain(adjustment).collect()
}

fn is_by_person(grade: &v1::Grade) -> bool {
    !grade.automatic && !grade.by_checker
}

fn attempt_option(grade: &v1::Grade) -> String {
    if grade.attempt == 0 { String::new() } else { format!(" --attempt {}", grade.attempt) }
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn final_score_returns_as_final() {
        let grade = |score, curve| {
            let score = score * POINT;
            Some(v1::Grade { score, entered_score: score, curve_points: curve * POINT, ..Default::default() })
        };
        let kind = Kind::Lowered.into();
        let warning = v1::ScoreWarning { kind, before: grade(77, 0), after: grade(71, 10), ..Default::default() };
        assert!(undo("cs101", &warning).unwrap().ends_with(" 77 --final"));
    }

    #[test]
    fn late_penalty_is_not_called_typed() {
        let grade =
            |score, raw| Some(v1::Grade { score: score * POINT, entered_score: raw * POINT, ..Default::default() });
        let kind = Kind::HidesCalculated.into();
        let warning = v1::ScoreWarning { kind, before: grade(90, 100), after: grade(85, 95), ..Default::default() };
        assert_eq!(describe_change(&warning), "85 (raw score 95) overrides the calculated 90");
    }
}
