//! Tells students what they can earn back by submitting again, and until when.

use lectern_grading::earn_back;
use lectern_proto::v1::{self, EarnBackObstacle};
use serde_json::{Value, json};

use crate::features::deadlines::late_rule::{percent, units};
use crate::features::json;
use crate::text::{self as text, format};

const NEEDS_APPROVAL: &str = "Your instructor decides whether to accept a resubmission.";

/// Describes a rule, such as `resubmitting within 7 days of the grade earns back 80% of the gain`.
pub fn describe_rule(rule: &v1::LateRule) -> Option<String> {
    let rule = earn_back::of(rule)?;
    let within = text::span(earn_back::seconds(rule).into());
    let cost = if rule.allowance.is_empty() { String::new() } else { format!(", for {}", units(1, &rule.allowance)) };
    Some(format!("resubmitting within {within} of the grade earns back {} of the gain{cost}", percent(rule.percent)))
}

/// Returns the student's offer as of `now_ms`, if new work would be a resubmission. It may have ended since it was read.
pub fn offer(assignment: &v1::Assignment, now_ms: i64) -> Option<v1::EarnBackOffer> {
    let mut offer = assignment.late_terms.as_ref()?.earn_back?;
    if now_ms > offer.until_ms {
        offer.set_obstacle(EarnBackObstacle::Ended);
    }
    Some(offer)
}

/// Returns the end of the student's time, if they can raise their score by submitting again.
pub fn open_until(assignment: &v1::Assignment, now_ms: i64) -> Option<i64> {
    let offer = offer(assignment, now_ms)?;
    let can_gain = Some(offer.highest_score) > assignment.mine?.score;
    (offer.obstacle() == EarnBackObstacle::Unspecified && can_gain).then_some(offer.until_ms)
}

/// Says what the student can earn back and until when, or why they can't. Before their time begins, it gives the rule.
/// `time` formats a date.
pub fn status(assignment: &v1::Assignment, now_ms: i64, time: impl Fn(i64) -> String) -> Option<String> {
    let late_rule = assignment.late_terms.as_ref()?.rule.as_ref()?;
    let rule = earn_back::of(late_rule)?;
    let Some(offer) = offer(assignment, now_ms) else {
        return Some(format!("After the deadline, {}.", describe_rule(late_rule)?));
    };

    let until = time(offer.until_ms);
    Some(match offer.obstacle() {
        EarnBackObstacle::Ended => format!("Your time to earn back points ended {until}."),
        EarnBackObstacle::Typed => {
            "The staff set this score, so you can't earn back points without their approval.".into()
        }
        EarnBackObstacle::Unpaid => {
            format!("Earning back points takes {}, and you have none left.", units(1, &rule.allowance))
        }
        EarnBackObstacle::Unspecified => {
            let gain = if open_until(assignment, now_ms).is_some() {
                let highest = text::with_points(offer.highest_score);
                format!(
                    "Resubmit by {until} to earn back {} of what you gain, up to a score of {highest}.",
                    percent(rule.percent)
                )
            } else {
                "There are no points left to earn back.".into()
            };
            match offer.units_left {
                Some(left) => format!("{gain} Resubmitting uses {} (you have {left}).", units(1, &rule.allowance)),
                None => gain,
            }
        }
    })
}

/// Says what submitting at `now_ms` does. Returns `None` if the work would be an ordinary attempt.
pub fn consequence(assignment: &v1::Assignment, now_ms: i64) -> Option<String> {
    let is_accepted = offer(assignment, now_ms)?.obstacle() == EarnBackObstacle::Unspecified;
    let outcome = if is_accepted { "A worse attempt won't lower your score." } else { NEEDS_APPROVAL };
    Some(format!("{} {outcome}", status(assignment, now_ms, text::time)?))
}

/// Converts the student's offer to JSON, or to `null` if they have none.
pub fn to_json(assignment: &v1::Assignment) -> Value {
    let Some(offer) = assignment.late_terms.as_ref().and_then(|terms| terms.earn_back) else { return Value::Null };
    let is_open = offer.obstacle() == EarnBackObstacle::Unspecified;
    json!({
        "until": format::rfc3339(offer.until_ms),
        "highest_score": is_open.then(|| text::points(offer.highest_score)),
        "units_left": offer.units_left,
        "obstacle": (!is_open).then(|| json::enum_name(offer.obstacle().as_str_name(), "EARN_BACK_OBSTACLE")),
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    /// Returns work that is graded 90, and can reach 98 until time 1,000.
    fn graded(obstacle: EarnBackObstacle) -> v1::Assignment {
        let earn_back = Some(v1::EarnBackRule { percent: 8_000, within_seconds: 0, allowance: "tokens".into() });
        let offer = v1::EarnBackOffer {
            until_ms: 1_000,
            highest_score: 98 * POINT,
            units_left: Some(2),
            obstacle: obstacle.into(),
        };
        let rule = Some(v1::LateRule { earn_back, ..Default::default() });
        v1::Assignment {
            mine: Some(v1::MySubmissionState { score: Some(90 * POINT), ..Default::default() }),
            late_terms: Some(v1::LateTerms { rule, earn_back: Some(offer), ..Default::default() }),
            ..Default::default()
        }
    }

    #[test]
    fn status_names_the_gain_the_end_and_the_cost() {
        let status = |now_ms| status(&graded(EarnBackObstacle::Unspecified), now_ms, |_| "Friday".into()).unwrap();
        assert_eq!(
            status(0),
            "Resubmit by Friday to earn back 80% of what you gain, up to a score of 98 points. Resubmitting uses 1 of the \
             tokens (you have 2)."
        );
        assert_eq!(status(1_001), "Your time to earn back points ended Friday.");
    }

    #[test]
    fn obstacle_leaves_the_decision_to_the_instructor() {
        for obstacle in [EarnBackObstacle::Typed, EarnBackObstacle::Unpaid] {
            assert!(consequence(&graded(obstacle), 0).unwrap().ends_with(NEEDS_APPROVAL));
            assert_eq!(open_until(&graded(obstacle), 0), None);
        }
    }
}
