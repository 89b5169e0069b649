//! Explains in sentences how a score came about: `Raw score 90. 2 days late: 1 late day used, 1 day at 10%. 80 of 100.`

use lectern_grading::calendar::DAY_SECONDS;
use lectern_grading::late_rule::{HOUR_SECONDS, LATE_DAYS};
use lectern_proto::v1::{self, CountsBecause, DeductionLimit, ScoreStepKind as Kind};
use serde_json::{Value, json};

use crate::features::deadlines::late_rule::{amount, percent};
use crate::session::args::AssignmentRef;
use crate::session::{OptionalRead as _, Result, Session};
use crate::text;

/// Fetches the explanations of a student's scores. An empty `user` means the signed-in user, and an empty `assignment`
/// means all assignments.
pub async fn fetch(course: &str, assignment: &str, user: &str, session: &Session) -> Result<Vec<v1::ScoreExplanation>> {
    let request = v1::ExplainScoresRequest { course: course.into(), assignment: assignment.into(), user: user.into() };
    Ok(session.call(request).await?.scores)
}

/// Fetches the explanation of one score. Returns `None` if the caller may not see it.
pub async fn try_fetch(
    assignment: &AssignmentRef,
    user: &str,
    session: &Session,
) -> Result<Option<v1::ScoreExplanation>> {
    let scores = fetch(&assignment.course, &assignment.assignment, user, session).await.if_available()?;
    Ok(scores.unwrap_or_default().pop())
}

/// Explains how a grade was calculated. Returns `None` if the grader's score wasn't adjusted. If `explanation` is
/// `None`, gives only the raw score, the late penalty and the curve.
pub fn of_grade(grade: &v1::Grade, explanation: Option<&v1::ScoreExplanation>) -> Option<String> {
    let Some(explanation) = explanation else { return super::score_parts::ScoreParts::of_grade(grade).sentence() };
    explanation
        .steps
        .iter()
        .any(|step| !matches!(step.kind(), Kind::Given | Kind::Result))
        .then(|| describe(explanation))
}

/// Converts an explanation to JSON.
pub fn to_json(explanation: &v1::ScoreExplanation) -> Value {
    let step = |step: &v1::ScoreStep| {
        json!({
            "kind": crate::features::json::enum_name(step.kind().as_str_name(), "SCORE_STEP_KIND"),
            "points": text::points(step.points), "count": step.count, "text": json_phrase(step),
        })
    };
    json!({
        "assignment": explanation.assignment_slug, "text": join_phrases(explanation, json_phrase),
        "steps": explanation.steps.iter().map(step).collect::<Vec<_>>(),
    })
}

/// Describes each step of a score's calculation in a sentence. Lateness and its consequences share one sentence, such
/// as `2 days late: 1 late day used, 1 day at 10%`.
pub fn describe(explanation: &v1::ScoreExplanation) -> String {
    join_phrases(explanation, phrase)
}

fn join_phrases(explanation: &v1::ScoreExplanation, phrase: fn(&v1::ScoreStep) -> String) -> String {
    let mut sentences: Vec<String> = Vec::new();
    let mut previous = Kind::Unspecified;
    let is_consequence = |kind| matches!(kind, Kind::Waived | Kind::Spent | Kind::Deducted);
    for step in explanation.steps.iter().filter(|step| step.kind() != Kind::Unspecified) {
        let phrase = phrase(step);
        match sentences.last_mut().filter(|_| is_consequence(step.kind())) {
            Some(last) if previous == Kind::Late => *last = format!("{last}: {phrase}"),
            Some(last) if is_consequence(previous) => *last = format!("{last}, {phrase}"),
            _ => sentences.push(phrase),
        }
        previous = step.kind();
    }
    sentences.iter().map(|sentence| format!("{}.", capitalize(sentence))).collect::<Vec<_>>().join(" ")
}

/// Explains several scores, one on each line.
pub fn describe_all(explanations: &[v1::ScoreExplanation]) -> String {
    let line = |it: &v1::ScoreExplanation| format!("{}: {}", it.assignment_slug, describe(it));
    explanations.iter().map(line).collect::<Vec<_>>().join("\n")
}

fn capitalize(sentence: &str) -> String {
    let mut chars = sentence.chars();
    chars.next().into_iter().flat_map(char::to_uppercase).chain(chars).collect()
}

/// Words a step for JSON, which keeps its released text because scripts may match it.
fn json_phrase(step: &v1::ScoreStep) -> String {
    let points = text::points(step.points);
    match step.kind() {
        Kind::Given => format!("{points} given"),
        Kind::Waived => "the deduction is waived".into(),
        Kind::Deducted if step.late_step.is_none() => format!("{points} deducted"),
        _ => phrase(step).replace('%', " %"),
    }
}

fn phrase(step: &v1::ScoreStep) -> String {
    let (points, count) = (text::points(step.points), step.count);
    match step.kind() {
        Kind::Unspecified => String::new(),
        Kind::Attempt => {
            let reason = match step.because() {
                CountsBecause::Unspecified | CountsBecause::Latest => "it is the latest",
                CountsBecause::OnTime => "it is the latest that was on time",
                CountsBecause::Chosen => "it was chosen",
                CountsBecause::Kept => "its score is kept",
            };
            format!("attempt {count} counts, because {reason}")
        }
        Kind::OtherAttempt => format!("the score is for attempt {count}, which is not the one that counts"),
        Kind::Resubmitted => format!("attempt {count} isn't graded yet, so the earlier score stands"),
        Kind::Given => format!("raw score {points}"),
        Kind::Tests => format!("{points} from the tests"),
        Kind::Quiz if count > 1 => format!("{points} in the quiz, the mean of {count} attempts"),
        Kind::Quiz => format!("{points} in the quiz"),
        Kind::Submitted => format!("{points} for submitting"),
        Kind::Missing => format!("{points} for missing work"),
        Kind::EarnedBack => earned_back(step),
        Kind::Late => format!("{} late", lateness(step)),
        Kind::Waived => "the penalty is waived".into(),
        Kind::Spent if step.allowance == LATE_DAYS => format!("{} used", text::count(count, "late day", "late days")),
        Kind::Spent => format!("{} of {} used", text::count(count, "unit", "units"), text::clean(&step.allowance)),
        Kind::Deducted => {
            step.late_step.as_ref().map_or_else(|| format!("late penalty {points}"), |rule| deduction(step, rule))
        }
        Kind::Curved if step.points < 0 => format!("curved down by {}", text::points(-step.points)),
        Kind::Curved => format!("curved up by {points}"),
        Kind::Frozen if count == 0 => "this grade is frozen; the current rules would give no score".into(),
        Kind::Frozen => format!("this grade is frozen; the current rules would give {points}"),
        Kind::Excused => "excused, so it doesn't count".into(),
        Kind::Result => format!("{points} of {}", text::points(step.out_of)),
    }
}

fn earned_back(step: &v1::ScoreStep) -> String {
    let points = text::points(step.points);
    let Some(earned) = step.earned_back else { return format!("as a resubmission, it gives {points}") };

    let earlier = format!("attempt {} had {}", step.count, text::points(earned.first_score));
    let gain = earned.best_score - earned.first_score;
    if gain <= 0 {
        return format!("{earlier}, and a resubmission never gives less");
    }

    let share = percent(earned.percent);
    let gain = text::with_points(gain);
    format!("{earlier}, and the best resubmission earns back {share} of the {gain} gained: {points}")
}

/// Formats how late the work was, rounded up to whole minutes, hours or days.
fn lateness(step: &v1::ScoreStep) -> String {
    let minutes = u64::try_from(step.late_ms).unwrap_or(0).div_ceil(60_000);
    match minutes {
        0..=60 => text::count(minutes, "minute", "minutes"),
        _ if step.count <= 1 => text::count(minutes.div_ceil(60), "hour", "hours"),
        _ => text::count(step.count, "day", "days"),
    }
}

fn deduction(step: &v1::ScoreStep, rule: &v1::LateStep) -> String {
    let amount = |hundredths| amount(rule, hundredths);
    let mut parts = Vec::new();
    if rule.base > 0 {
        parts.push(format!("{} off", amount(rule.base)));
    }
    if rule.deduct > 0 {
        let (count, amount) = (step.count, amount(rule.deduct));
        parts.push(match rule.every_seconds {
            0 => format!("{amount} off"),
            DAY_SECONDS => format!("{} at {amount}", text::count(count, "day", "days")),
            HOUR_SECONDS => format!("{} at {amount}", text::count(count, "hour", "hours")),
            seconds => {
                format!("{} of {} at {amount}", text::count(count, "period", "periods"), text::span(seconds.into()))
            }
        });
    }
    parts.extend(match step.limit() {
        DeductionLimit::Unspecified => None,
        DeductionLimit::Maximum => Some(format!("but at most {} off", amount(rule.maximum))),
        DeductionLimit::Floor => Some(format!("but not below {}", percent(rule.floor))),
        DeductionLimit::Cap => Some(format!("capped at {}", percent(rule.cap.unwrap_or(0)))),
    });
    if parts.is_empty() { format!("{} deducted", text::points(step.points)) } else { parts.join(", ") }
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    fn step(kind: Kind, points: i64, count: u32) -> v1::ScoreStep {
        v1::ScoreStep { kind: kind.into(), points: points * POINT, out_of: 100 * POINT, count, ..Default::default() }
    }

    fn late(hours: u32) -> v1::ScoreStep {
        v1::ScoreStep { late_ms: i64::from(hours) * 3_600_000, ..step(Kind::Late, 0, hours.div_ceil(24)) }
    }

    fn deducted(rule: v1::LateStep, count: u32, limit: DeductionLimit) -> v1::ScoreStep {
        v1::ScoreStep { late_step: Some(rule), limit: limit.into(), ..step(Kind::Deducted, 10, count) }
    }

    fn sentences(steps: &[v1::ScoreStep]) -> String {
        describe(&v1::ScoreExplanation { steps: steps.to_vec(), ..Default::default() })
    }

    #[test]
    fn explains_late_days_and_deduction() {
        let daily = v1::LateStep { deduct: 1_000, every_seconds: DAY_SECONDS, ..Default::default() };
        let steps = [
            step(Kind::Given, 90, 0),
            late(30),
            v1::ScoreStep { allowance: LATE_DAYS.into(), ..step(Kind::Spent, 0, 1) },
            deducted(daily, 1, DeductionLimit::Unspecified),
            step(Kind::Result, 80, 0),
        ];
        assert_eq!(sentences(&steps), "Raw score 90. 2 days late: 1 late day used, 1 day at 10%. 80 of 100.");

        let json = to_json(&v1::ScoreExplanation { steps: steps.to_vec(), ..Default::default() });
        assert_eq!(json["text"], "90 given. 2 days late: 1 late day used, 1 day at 10 %. 80 of 100.");
    }

    #[test]
    fn explains_which_limit_applied_to_deduction() {
        let hourly = v1::LateStep { deduct: 50, every_seconds: HOUR_SECONDS, floor: 4_000, ..Default::default() };
        let in_points = v1::LateStep { basis: v1::DeductionBasis::Points.into(), maximum: 100, ..hourly };
        let cap = v1::LateStep { cap: Some(4_000), ..Default::default() };
        for (rule, limit, expected) in [
            (hourly, DeductionLimit::Floor, "3 hours at 0.5%, but not below 40%"),
            (in_points, DeductionLimit::Maximum, "3 hours at 0.5 points, but at most 1 point off"),
            (cap, DeductionLimit::Cap, "capped at 40%"),
        ] {
            assert_eq!(sentences(&[late(3), deducted(rule, 3, limit)]), format!("3 hours late: {expected}."));
        }
    }

    #[test]
    fn frozen_grade_explanation_includes_score_under_current_rules() {
        let steps = [step(Kind::Tests, 90, 0), step(Kind::Deducted, 5, 0), step(Kind::Frozen, 70, 1)];
        let expected = "90 from the tests. Late penalty 5. This grade is frozen; the current rules would give 70.";
        assert_eq!(sentences(&steps), expected);
    }

    #[test]
    fn score_explanation_skips_steps_of_unknown_kind() {
        assert_eq!(
            sentences(&[v1::ScoreStep { kind: 99, ..Default::default() }, step(Kind::Result, 7, 0)]),
            "7 of 100."
        );
    }
}
