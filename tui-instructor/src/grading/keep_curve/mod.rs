//! Asks whether a new score keeps the grade's curve, and checks that the server can do that.

use lectern_course_folder::settings::Requirement;
use lectern_features::grading::score_parts::ScoreParts;
use lectern_proto::{Release, v1};
use lectern_session::{Result, Session};
use lectern_text as text;
use lectern_tui_kit::screen::{Choice, Confirm};

use crate::app::Cx;
use crate::rule_change;

/// Fails if `keep_curve` is set and the server is too old for it. Such a server would remove the curve.
pub async fn check_server(keep_curve: bool, session: &Session) -> Result<()> {
    if !keep_curve {
        return Ok(());
    }
    rule_change::require(&Requirement::new(Release::V0_6, "keeping a curve"), session).await
}

/// Returns true if `score` would replace the curve of `grade`, and the server could keep it instead.
pub fn needs_choice(grade: &v1::Grade, score: i64, attempt: u32) -> bool {
    // Only a server that can keep curves sends the raw score.
    let Some(raw_score) = grade.raw_score else { return false };

    let is_repeated = score == raw_score && attempt == grade.attempt;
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
