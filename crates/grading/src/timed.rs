//! The settings that an assignment with a time limit can have. The server, the forms and the course folder all ask here.

use lectern_proto::v1::{AssignmentSettings, ExtensionRule, LateRule, OverrideSettings, SubmissionType};

/// The longest time limit: one week.
pub const MAX_SECONDS: u32 = 7 * 24 * 60 * 60;

/// A setting whose value doesn't fit the time limit, or the lack of one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{rule} (see `time_limit` and `{setting}`)")]
pub struct Conflict {
    /// The setting's name in a course folder. Refusals store it, so it must not change.
    pub setting: &'static str,
    rule: &'static str,
}

/// Returns true if the assignment has a time limit. It is false for a quiz, whose limit is in its own settings.
pub fn is_timed(settings: &AssignmentSettings) -> bool {
    settings.time_limit_seconds > 0
}

/// Returns the late rule of every timed assignment: no penalty, no late days and no extension requests.
pub(crate) fn late_rule() -> LateRule {
    let extensions = ExtensionRule { no_requests: true, ..ExtensionRule::default() };
    LateRule { extensions: Some(extensions), ..LateRule::default() }
}

/// Checks an assignment's settings against its time limit, and returns the first conflict.
pub fn check(settings: &AssignmentSettings) -> Result<(), Conflict> {
    check_each(settings).into_iter().collect()
}

/// Returns the result of every rule that applies to the settings.
pub fn check_each(settings: &AssignmentSettings) -> Vec<Result<(), Conflict>> {
    let is_quiz = settings.submission_types().any(|kind| kind == SubmissionType::Quiz);
    if is_quiz {
        let is_unused = !is_timed(settings) && settings.access_code.is_empty() && !settings.exam;
        return vec![require(
            is_unused,
            "types",
            "a quiz has its time limit, access code and exam flag in its quiz file",
        )];
    }
    if !is_timed(settings) {
        return vec![
            require(settings.access_code.is_empty(), "access_code", "an access code needs a time limit"),
            require(!settings.exam, "exam", "an exam needs a time limit"),
        ];
    }

    let takes_only_files =
        settings.submission_types().all(|kind| matches!(kind, SubmissionType::Files | SubmissionType::Directory));
    vec![
        require(takes_only_files, "types", "timed work takes only files or a directory"),
        require(settings.team_set.is_empty(), "teams", "timed work is individual"),
        require(settings.late_rule.is_none(), "late", "timed work has no late rule"),
        require(settings.retake.is_none(), "retake", "timed work can't be a retake"),
        require(settings.allowed_attempts == 0, "attempts", "timed work has unlimited attempts"),
        require(!settings.points_for_submitting, "points_for_submitting", "timed work has no points for submitting"),
        require(settings.post_manually, "post_manually", "the grades of timed work are posted manually"),
        require(settings.lock_at_ms.is_some(), "closes", "timed work needs a closing date"),
        require(
            settings.due_at_ms == settings.lock_at_ms,
            "due",
            "timed work is due when it closes, so give both one date",
        ),
    ]
}

/// Checks an extension of a timed assignment.
pub fn check_extension(extension: &OverrideSettings) -> Result<(), Conflict> {
    require(extension.extra_attempts == 0, "extra_attempts", "timed work has unlimited attempts")?;
    require(extension.lock.is_none_or(|date| date.at_ms.is_some()), "closes", "timed work needs a closing date")?;
    require(extension.due == extension.lock, "due", "timed work is due when it closes, so give both one date")
}

fn require(holds: bool, setting: &'static str, rule: &'static str) -> Result<(), Conflict> {
    if holds { Ok(()) } else { Err(Conflict { setting, rule }) }
}
