//! Validates assignment settings and formats them for the audit log.

use std::collections::BTreeSet;

use lectern_grading::timed;
use lectern_proto::internal::v1::Words;
use lectern_proto::v1::{AssignmentSettings, SubmissionType, TutorCeiling};

use crate::records::dates;
use crate::store::phrases::{Value, audit_messages, names};
use crate::store::prelude::*;

/// The maximum number of file extensions that an assignment can allow.
const MAX_EXTENSIONS: usize = 50;
const MAX_EXTENSION_CHARS: usize = 20;

/// Validates the settings and returns them normalised for storage. Refuses at the first invalid setting.
pub(crate) fn check_settings(settings: Option<&AssignmentSettings>) -> Result<AssignmentSettings> {
    let Some(settings) = settings else {
        return refuse(because::no_assignment_settings());
    };
    let mut settings = settings.clone();
    settings.title = validate::line("title", &settings.title)?;
    validate::body("description", &settings.description, limits::BODY_BYTES)?;
    validate::body("tutor_notes", &settings.tutor_notes, limits::TUTOR_NOTES_BYTES)?;
    validate::points("points_possible", settings.points_possible)?;
    settings.access_code = validate::optional_line("access_code", &settings.access_code)?;
    check_time_limit(&settings)?;
    check_dates(&settings)?;
    check_types(&settings)?;
    settings.allowed_extensions = check_extensions(&settings)?;
    settings.topics = check_topics(&settings.topics)?;
    if !settings.team_set.is_empty() && accepts_type(&settings, SubmissionType::Quiz) {
        return refuse(because::quiz_has_no_teams());
    }
    if settings.max_file_bytes > limits::FILE_BYTES {
        return refuse(because::max_file_bytes(&limits::FILE_BYTES));
    }
    if TutorCeiling::try_from(settings.tutor_ceiling).is_err() {
        return refuse(because::unknown_tutor_ceiling());
    }
    if settings.max_text_bytes > limits::TEXT_BYTES {
        return refuse(because::max_text_bytes(&limits::TEXT_BYTES));
    }
    Ok(settings)
}

pub(crate) fn max_file_bytes(settings: &AssignmentSettings) -> u64 {
    if settings.max_file_bytes == 0 { limits::FILE_BYTES } else { settings.max_file_bytes }
}

/// Returns the assignment's size limit for submitted text, in bytes.
pub(crate) fn max_text_bytes(settings: &AssignmentSettings) -> usize {
    let bytes = if settings.max_text_bytes == 0 { limits::TEXT_BYTES } else { settings.max_text_bytes };
    usize::try_from(bytes).unwrap_or(usize::MAX)
}

pub(crate) fn accepts_type(settings: &AssignmentSettings, kind: SubmissionType) -> bool {
    settings.submission_types().any(|taken| taken == kind)
}

/// Returns true if the assignment takes files, which may be in folders.
pub(crate) fn takes_folders(settings: &AssignmentSettings) -> bool {
    accepts_type(settings, SubmissionType::Files) || accepts_type(settings, SubmissionType::Directory)
}

/// Formats the assignment's dates for the audit log, e.g. `unlock none, due 2026-09-08T21:59:59Z, lock none`.
pub(crate) fn format_dates(settings: &AssignmentSettings) -> Words {
    let date = |date: Option<i64>| date.map_or_else(audit_messages::no_date, |date| dates::rfc3339(date).to_words());
    let AssignmentSettings { unlock_at_ms, due_at_ms, lock_at_ms, .. } = settings;
    audit_messages::dates(&date(*unlock_at_ms), &date(*due_at_ms), &date(*lock_at_ms))
}

fn check_time_limit(settings: &AssignmentSettings) -> Result<()> {
    if settings.time_limit_seconds > timed::MAX_SECONDS {
        return refuse(because::time_limit_too_long());
    }
    match timed::check(settings) {
        Ok(()) => Ok(()),
        Err(conflict) if timed::is_timed(settings) => refuse(because::conflicts_with_time_limit(&conflict.setting)),
        Err(_) => refuse(because::needs_time_limit()),
    }
}

fn check_dates(settings: &AssignmentSettings) -> Result<()> {
    let named = [
        (names::unlock_date(), settings.unlock_at_ms),
        (names::due_date(), settings.due_at_ms),
        (names::lock_date(), settings.lock_at_ms),
    ];
    for (name, date) in &named {
        dates::check_time(name, *date)?;
    }
    let set: Vec<(Words, i64)> = named.into_iter().filter_map(|(name, date)| Some((name, date?))).collect();
    for pair in set.windows(2) {
        let [(earlier, first), (later, second)] = pair else { continue };
        if first > second {
            return refuse(because::dates_out_of_order(&earlier, &later));
        }
    }
    Ok(())
}

fn check_types(settings: &AssignmentSettings) -> Result<()> {
    let types: Vec<Option<SubmissionType>> =
        settings.submission_types.iter().map(|kind| SubmissionType::try_from(*kind).ok()).collect();
    let known = types.iter().all(|kind| !matches!(kind, None | Some(SubmissionType::Unspecified)));
    if types.is_empty() || !known {
        return refuse(because::no_submission_type());
    }
    let distinct: BTreeSet<i32> = settings.submission_types.iter().copied().collect();
    if distinct.len() != types.len() {
        return refuse(because::submission_type_twice());
    }
    let exclusive = [SubmissionType::OnPaper, SubmissionType::None, SubmissionType::Quiz];
    if types.len() > 1 && types.iter().flatten().any(|kind| exclusive.contains(kind)) {
        return refuse(because::submission_type_alone());
    }
    Ok(())
}

/// Validates the topics, and returns them in lower case without duplicates so that they can be compared.
fn check_topics(topics: &[String]) -> Result<Vec<String>> {
    if topics.len() > limits::TOPICS {
        return refuse(because::too_many_assignment_topics(&limits::TOPICS));
    }
    let mut checked = Vec::with_capacity(topics.len());
    for topic in topics {
        let topic = validate::line("topic", topic)?.to_lowercase();
        if !checked.contains(&topic) {
            checked.push(topic);
        }
    }
    Ok(checked)
}

fn check_extensions(settings: &AssignmentSettings) -> Result<Vec<String>> {
    if settings.allowed_extensions.len() > MAX_EXTENSIONS {
        return refuse(because::too_many_extensions(&MAX_EXTENSIONS));
    }
    let mut extensions = Vec::new();
    for extension in &settings.allowed_extensions {
        let normalized = extension.trim().trim_start_matches('.').to_lowercase();
        let is_valid = !normalized.is_empty()
            && normalized.len() <= MAX_EXTENSION_CHARS
            && normalized.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+-_.".contains(&byte));
        if !is_valid {
            return refuse(because::bad_extension(&extension));
        }
        if !extensions.contains(&normalized) {
            extensions.push(normalized);
        }
    }
    if !extensions.is_empty() && !takes_folders(settings) {
        return refuse(because::extensions_without_files());
    }
    Ok(extensions)
}
