//! Chooses a style of explanation that suits a student's mastery.

/// A student whose mastery is below this value (in millionths) gets a worked example, because guiding questions
/// wouldn't help yet.
const WORKED_BELOW: i64 = 400_000;
/// Above this mastery, in millionths, guiding questions are enough.
const QUESTIONS_ABOVE: i64 = 750_000;

/// A style of explanation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// Definitions and a worked example of a similar problem.
    WorkedExample,
    /// Hints, one step at a time.
    Hints,
    /// Only guiding questions.
    Questions,
}

/// Returns true if a student with this mastery, in millionths, is secure in a topic.
pub fn is_secure(millionths: i64) -> bool {
    millionths > QUESTIONS_ABOVE
}

/// Returns true if a student with this mastery, in millionths, is only beginning a topic.
pub fn is_beginning(millionths: i64) -> bool {
    millionths < WORKED_BELOW
}

/// Returns the style of explanation for a mastery in millionths. Defaults to hints if there isn't enough data.
pub fn style(mastery: Option<i64>) -> Style {
    match mastery {
        Some(millionths) if is_beginning(millionths) => Style::WorkedExample,
        Some(millionths) if is_secure(millionths) => Style::Questions,
        _ => Style::Hints,
    }
}
