//! Splits a score into its raw score, late penalty and curve, and describes them: `raw score 70, late penalty 10, curve +5`.

use std::fmt;

use lectern_proto::v1;

use super::rubric::format_adjustment;
use crate::text;

/// The parts of a score, which is the raw score, minus the late penalty, plus the curve.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ScoreParts {
    /// What a grader, the tests or a quiz gave.
    pub raw_score: i64,
    /// The points deducted for lateness.
    pub late_penalty: i64,
    /// What curves add. May be negative.
    pub curve: i64,
    /// Whether the score is for a resubmission. `late_penalty` then also stands for the rule that limits its gain.
    pub is_resubmission: bool,
}

impl ScoreParts {
    /// Splits a grade's score.
    pub fn of_grade(grade: &v1::Grade) -> Self {
        let parts = Self::new(grade.entered_score, grade.points_deducted, grade.curve_points);
        Self { is_resubmission: grade.is_resubmission, ..parts }
    }

    /// Splits the current score of a regrade request. Returns `None` if the caller can't see it.
    pub fn of_regrade(regrade: &v1::Regrade) -> Option<Self> {
        let parts = Self::new(regrade.entered_score?, regrade.points_deducted, regrade.curve_points);
        Some(Self { is_resubmission: regrade.is_resubmission, ..parts })
    }

    /// The API's entered score includes the curve.
    fn new(entered_score: i64, late_penalty: i64, curve: i64) -> Self {
        Self { raw_score: entered_score - curve, late_penalty, curve, is_resubmission: false }
    }

    /// Returns the score that the parts add up to.
    pub fn score(self) -> i64 {
        self.raw_score - self.late_penalty + self.curve
    }

    /// Returns true if there is neither a late penalty nor a curve, so that the parts need no mention.
    pub fn is_plain(self) -> bool {
        self.late_penalty == 0 && self.curve == 0
    }

    /// Describes the parts as the start of a sentence. Returns `None` if the score is plain.
    pub fn sentence(self) -> Option<String> {
        if self.is_plain() {
            return None;
        }

        let mut sentence = self.to_string();
        sentence[..1].make_ascii_uppercase();
        Some(sentence)
    }

    /// Describes the score, followed by its parts unless it is plain: `78 (raw score 70, curve +8)`.
    pub fn with_score(self) -> String {
        let score = text::points(self.score());
        if self.is_plain() { score } else { format!("{score} ({self})") }
    }
}

impl fmt::Display for ScoreParts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "raw score {}", text::points(self.raw_score))?;
        if self.is_resubmission {
            write!(f, " for the resubmission")?;
        } else if self.late_penalty != 0 {
            write!(f, ", late penalty {}", text::points(self.late_penalty))?;
        }
        if self.curve != 0 {
            write!(f, ", curve {}", format_adjustment(self.curve))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    fn grade(entered: i64, deducted: i64, curve: i64) -> v1::Grade {
        v1::Grade {
            entered_score: entered * POINT,
            points_deducted: deducted * POINT,
            curve_points: curve * POINT,
            ..v1::Grade::default()
        }
    }

    #[test]
    fn raw_score_omits_curve() {
        let sentence = |grade| ScoreParts::of_grade(&grade).sentence();
        assert_eq!(sentence(grade(75, 10, 5)).unwrap(), "Raw score 70, late penalty 10, curve +5");
        assert_eq!(sentence(grade(67, 0, -3)).unwrap(), "Raw score 70, curve -3");
        assert_eq!(sentence(grade(70, 0, 0)), None);

        assert_eq!(ScoreParts::of_grade(&grade(78, 0, 8)).with_score(), "78 (raw score 70, curve +8)");
    }
}
