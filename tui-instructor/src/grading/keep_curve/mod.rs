//! Asks whether a new score keeps the grade's curve.

use lectern_features::grading::score_parts::ScoreParts;
use lectern_proto::v1;
use lectern_text as text;
use lectern_tui_kit::screen::{Choice, Confirm};

use crate::app::Cx;

/// Returns true if `score` would replace the curve of `grade`.
pub fn needs_choice(grade: &v1::Grade, score: i64, attempt: u32) -> bool {
    let is_repeated = score == grade.raw_score() && attempt == grade.attempt;
    grade.curve_points != 0 && !is_repeated
}

/// Asks whether the curve of a student's `grade` applies to their new `score`.
pub fn ask(name: &str, grade: &v1::Grade, score: i64, cx: &mut Cx<'_>) -> Choice {
    let current = ScoreParts::of_grade(grade).with_score();
    let score = text::points(score);
    let question = Confirm {
        question: format!("Keep the curve for {name}?"),
        consequence: format!(
            "The score is {current}. If you keep the curve, it applies to the new raw score, {score}."
        ),
        yes: "keep".into(),
    };
    cx.choose(question, "remove")
}
