//! The `quiz` subcommands, which create, edit and regrade quizzes and show their results.

use std::path::Path;

use lectern_cli::courses::course;
use lectern_cli::courses::section::SectionArg;
use lectern_cli::json;
use lectern_cli::quizzes::{quiz, quiz_json};
use lectern_proto::v1::{self, QuizAttemptState, RegradeRule};
use lectern_session::args::{AssignmentRef, CourseArg};
use lectern_session::{Error, Result, Session, input, output, pages};
use lectern_text::table::{cut, keep, spare};
use lectern_text::{self as text, format};
use serde_json::json;

use crate::assignments::assignment;
use crate::assignments::assignment::args::SettingsArgs;
use crate::deadlines::extensions;
use crate::quizzes::bank::command::first_line;
use crate::quizzes::quiz::args::{QuizCommand, RegradeArgs};
use crate::results::groups;
use crate::rule_change;
use crate::rule_change::args::ConsentArgs;
use crate::ui::{dates, editor};

pub async fn run(command: QuizCommand, session: &Session) -> Result<()> {
    match command {
        QuizCommand::Read(command) => quiz::read(&command, session).await,
        QuizCommand::Create { quiz, file, settings } => create(&quiz, &file, &settings, session).await,
        QuizCommand::File { quiz } => {
            let found = quiz::get(&quiz, session).await?.quiz.unwrap_or_default();
            if session.is_json() {
                return session.show(json!({ "quiz": quiz_json::quiz(&found) }), String::new);
            }
            output::verbatim(&lectern_items::write_quiz(&found.settings.unwrap_or_default()));
            Ok(())
        }
        QuizCommand::Edit { quiz, file, reason, consent } => {
            edit(&quiz, file.as_deref(), reason.reason, consent, session).await
        }
        QuizCommand::Try(args) => Box::pin(crate::assignments::rehearsal::command::run(args, session)).await,
        QuizCommand::Results { quiz, section } => results(&quiz, &section, session).await,
        QuizCommand::Proctor(command) => crate::quizzes::proctoring::command::run(command, session).await,
        QuizCommand::Attempt { quiz, student, attempt } => {
            let (found, now_ms) = quiz::attempt(&quiz, attempt, &student, session).await?;
            session.show(quiz_json::attempt(&found), || {
                let who = found.student.clone().unwrap_or_default();
                let attempt = quiz::describe_attempt(&found, now_ms);
                format!("{} ({})\n{attempt}", text::clean(&who.name), who.username)
            })
        }
        QuizCommand::Statistics { quiz } => statistics(&quiz, session).await,
        QuizCommand::Regrade { quiz, item, rule, reason, consent } => {
            regrade(&quiz, item, &rule, reason, consent, session).await
        }
    }
}

fn read_quiz(file: &Path, text: &str) -> Result<v1::QuizSettings> {
    lectern_items::read_quiz(text).map_err(|problem| Error::local_file(format!("{}, {problem}", file.display())))
}

async fn create(quiz: &AssignmentRef, file: &Path, args: &SettingsArgs, session: &Session) -> Result<()> {
    let quiz_settings = read_quiz(file, &input::read_text(file)?)?;
    assignment::command::require_audiences(args, session).await?;
    let course = course::get(&CourseArg::new(&quiz.course), session).await?;
    let defaults = v1::AssignmentSettings { title: quiz.assignment.clone(), published: true, ..default_settings() };
    let settings = assignment::command::apply_args(args, defaults, &dates::zone(&course.time_zone)?)?;
    let in_group = settings.group.clone();
    show(quiz, &create_or_resume(quiz, settings, quiz_settings, session).await?, session)?;
    groups::command::warn_if_uncounted(quiz, &in_group, session).await;
    Ok(())
}

/// Returns the default assignment settings for a new quiz. The title is empty, and the points are set later from the
/// questions.
pub fn default_settings() -> v1::AssignmentSettings {
    v1::AssignmentSettings { submission_types: vec![v1::SubmissionType::Quiz.into()], ..Default::default() }
}

/// Creates a quiz, or finishes creating one if an earlier run was interrupted.
///
/// The assignment stays unpublished until its questions are set, so students never see an incomplete quiz.
pub async fn create_or_resume(
    quiz: &AssignmentRef,
    settings: v1::AssignmentSettings,
    quiz_settings: v1::QuizSettings,
    session: &Session,
) -> Result<v1::SetQuizResponse> {
    let published = settings.published;
    let hidden = v1::AssignmentSettings { published: false, ..settings };
    if let Err(error) = assignment::command::create_with_settings(quiz, hidden.clone(), String::new(), session).await {
        let incomplete = if error.reason() == "DUPLICATE_NAME" {
            find_incomplete(quiz, &quiz_settings, session).await
        } else {
            None
        };
        let Some(v1::Quiz { revision, points_possible, .. }) = incomplete else { return Err(error) };
        if revision > 0 {
            update_assignment(quiz, |_| v1::AssignmentSettings { published, points_possible, ..hidden }, session)
                .await?;
            return Ok(v1::SetQuizResponse { revision, points_possible });
        }
        update_assignment(quiz, |_| hidden, session).await?;
    }
    set_initial_questions(quiz, quiz_settings, published, session).await
}

/// Returns the existing quiz with this name if an earlier run seems to have left it unfinished. A quiz looks unfinished
/// if it has no questions yet, or if it matches `quiz_settings` but is still unpublished.
async fn find_incomplete(
    quiz: &AssignmentRef,
    quiz_settings: &v1::QuizSettings,
    session: &Session,
) -> Option<v1::Quiz> {
    let found = quiz::get(quiz, session).await.ok()?.quiz?;
    let settings = lectern_cli::coursework::assignment::get(quiz, session).await.ok()?.settings?;
    let is_match = found.settings.as_ref().is_some_and(|stored| settings_match(stored, quiz_settings));
    (found.revision == 0 || (is_match && !settings.published)).then_some(found)
}

/// Returns true if the stored settings match the requested `quiz_settings`. Values that the request omits are ignored,
/// because the server fills them in.
fn settings_match(stored: &v1::QuizSettings, quiz_settings: &v1::QuizSettings) -> bool {
    let mut quiz_settings = quiz_settings.clone();
    for (entry, stored_entry) in
        quiz_settings.entries.iter_mut().zip(&stored.entries).filter(|(entry, _)| entry.points == 0)
    {
        entry.points = stored_entry.points;
    }
    if quiz_settings.keep() == v1::KeepScore::Unspecified {
        quiz_settings.keep = stored.keep;
    }
    quiz_settings == *stored
}

/// Sets the questions of a new quiz, then publishes the quiz if `published` is true.
pub async fn set_initial_questions(
    quiz: &AssignmentRef,
    quiz_settings: v1::QuizSettings,
    published: bool,
    session: &Session,
) -> Result<v1::SetQuizResponse> {
    let response = session.call(set_request(quiz, quiz_settings, 0, String::new())).await?;
    if published {
        publish(quiz, session).await?;
    }
    Ok(response)
}

/// Publishes a quiz, which makes it visible to students.
pub async fn publish(quiz: &AssignmentRef, session: &Session) -> Result<()> {
    update_assignment(quiz, |settings| v1::AssignmentSettings { published: true, ..settings }, session).await
}

/// Fetches the quiz's assignment settings, passes them through `update`, and saves the result.
async fn update_assignment(
    quiz: &AssignmentRef,
    update: impl FnOnce(v1::AssignmentSettings) -> v1::AssignmentSettings,
    session: &Session,
) -> Result<()> {
    let current = lectern_cli::coursework::assignment::get(quiz, session).await?;
    let request = v1::UpdateAssignmentRequest {
        course: quiz.course.clone(),
        assignment: quiz.assignment.clone(),
        settings: current.settings.map(update),
        revision: current.revision,
        ..Default::default()
    };
    session.call(request).await.map(drop)
}

/// Builds the request that replaces a quiz's questions and rules.
pub fn set_request(
    quiz: &AssignmentRef,
    settings: v1::QuizSettings,
    base_revision: u64,
    reason: String,
) -> v1::SetQuizRequest {
    let AssignmentRef { course, assignment } = quiz.clone();
    v1::SetQuizRequest { course, assignment, settings: Some(settings), base_revision, reason, lower: false }
}

fn show(quiz: &AssignmentRef, set: &v1::SetQuizResponse, session: &Session) -> Result<()> {
    let value = json!({
        "quiz": quiz.to_string(), "revision": set.revision, "points_possible": format::points(set.points_possible),
    });
    session
        .show(value, || format!("{quiz} has {} (revision {}).", text::with_points(set.points_possible), set.revision))
}

async fn edit(
    quiz: &AssignmentRef,
    file: Option<&Path>,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let before = quiz::get(quiz, session).await?.quiz.unwrap_or_default();
    let name = file.unwrap_or(Path::new("the edited text"));
    let text = if let Some(file) = file {
        input::read_text(file)?
    } else {
        let text = lectern_items::write_quiz(&before.settings.clone().unwrap_or_default());
        editor::edit(&text, session, |text| read_quiz(name, text).map(drop)).await?
    };
    let settings = read_quiz(name, &text)?;
    let limit_before = before.settings.map_or(0, |settings| settings.time_limit_seconds);
    let limit_changed = settings.time_limit_seconds != limit_before;
    let request = set_request(quiz, settings, before.revision, reason);
    let Some(changed) = rule_change::command::apply(request, consent, session).await? else { return Ok(()) };
    show(quiz, &changed, session)?;
    if limit_changed {
        extensions::command::warn_fixed_extra_time(quiz, session).await;
    }
    Ok(())
}

async fn results(quiz: &AssignmentRef, section: &SectionArg, session: &Session) -> Result<()> {
    let attempts = pages::all(session, |page_token| v1::ListQuizAttemptsRequest {
        course: quiz.course.clone(),
        assignment: quiz.assignment.clone(),
        page_token,
        ..Default::default()
    })
    .await?;
    let attempts = section.filter(&quiz.course, attempts, session).await?;
    let value = json::list("attempts", attempts.iter().map(quiz_json::attempt).collect());
    session.show(value, || {
        let rows = attempts.iter().map(|attempt| {
            let student = attempt.student.clone().unwrap_or_default();
            let state = match (attempt.state(), attempt.timed_out) {
                (QuizAttemptState::InProgress, _) => "under way",
                _ if attempt.reopened => "reopened",
                (_, true) => "time ran out",
                (_, false) => "submitted",
            };
            vec![
                student.username,
                student.name,
                attempt.attempt.to_string(),
                state.into(),
                format!("{} of {}", attempt.questions_answered, attempt.questions_total),
                attempt.score.map_or_else(|| "–".into(), text::points),
                text::optional_time(attempt.completed_at_ms),
            ]
        });
        let columns = [
            keep("student"),
            cut("name"),
            keep("attempt"),
            keep("state"),
            spare("answered"),
            keep("score"),
            spare("ended"),
        ];
        text::table(&columns, rows, "No attempts yet.")
    })
}

async fn statistics(quiz: &AssignmentRef, session: &Session) -> Result<()> {
    let request = v1::GetItemStatisticsRequest { course: quiz.course.clone(), assignment: quiz.assignment.clone() };
    let found = session.call(request).await?;
    let value = json!({
        "attempts": found.attempts, "waits_for_marking": found.waits_for_marking, "mean": format::points(found.mean),
        "points_possible": format::points(found.points_possible),
        "items": found.items.iter().map(quiz_json::statistics).collect::<serde_json::Value>(),
    });
    session.show(value, || {
        let waits = match found.waits_for_marking {
            0 => String::new(),
            waits => format!(" {waits} of them are not graded yet, and are not in the mean."),
        };
        let head = format!(
            "{}, mean {} of {} points.{waits}\n",
            text::count(found.attempts, "first attempt", "first attempts"),
            text::points(found.mean),
            text::points(found.points_possible)
        );
        let rows = found.items.iter().map(|item| {
            let chosen: Vec<String> = item.chosen.iter().map(u32::to_string).collect();
            vec![
                item.item.to_string(),
                first_line(&item.prompt),
                item.asked.to_string(),
                format_share(item.right, item.asked),
                item.discrimination.map_or_else(|| "–".into(), format_two_decimals),
                chosen.join(" "),
            ]
        });
        let columns =
            [keep("question"), cut("text"), keep("asked"), keep("right"), keep("discrimination"), spare("chosen")];
        head + &text::table(&columns, rows, "No submitted attempts yet.")
    })
}

/// Formats `part` as a percentage of `whole`, rounded to a whole number. Returns a dash if `whole` is 0.
pub fn format_share(part: u32, whole: u32) -> String {
    if whole == 0 {
        "–".into()
    } else {
        format!("{} %", (u64::from(part) * 200 + u64::from(whole)) / (2 * u64::from(whole)))
    }
}

/// Takes a value in ten-thousandths and formats it with two decimals, such as `-0.31`.
pub fn format_two_decimals(value: i64) -> String {
    let rounded = (value.unsigned_abs() + 50) / 100;
    let sign = if value < 0 && rounded > 0 { "-" } else { "" };
    format!("{sign}{}.{:02}", rounded / 100, rounded % 100)
}

async fn regrade(
    quiz: &AssignmentRef,
    item: u32,
    args: &RegradeArgs,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let rule = match args {
        RegradeArgs { full_points: true, .. } => RegradeRule::FullPoints,
        RegradeArgs { drop: true, .. } => RegradeRule::Drop,
        RegradeArgs { new_key: true, .. } => RegradeRule::NewKey,
        RegradeArgs { as_it_says: true, .. } => RegradeRule::None,
        _ => RegradeRule::AlsoRight,
    };
    let regrade = v1::ItemRegrade {
        item,
        rule: rule.into(),
        options: args.also_right.clone(),
        text: args.also_accept.clone().unwrap_or_default(),
        ..v1::ItemRegrade::default()
    };
    let request = v1::RegradeItemRequest {
        course: quiz.course.clone(),
        assignment: quiz.assignment.clone(),
        regrade: Some(regrade),
        reason,
        lower: false,
    };
    let Some(response) = rule_change::command::apply(request, consent, session).await? else { return Ok(()) };
    session.show(json!({ "changed": response.changed, "more": response.more }), || {
        let changed = text::count(response.changed, "attempt has", "attempts have");
        let more = if response.more { "; the others follow, and the audit trail will list them" } else { "" };
        format!("{changed} a new score{more}.")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentages_and_decimals_round_half_up() {
        assert_eq!(
            (format_share(2, 3), format_share(1, 200), format_share(0, 0)),
            ("67 %".into(), "1 %".into(), "–".into())
        );
        assert_eq!(
            (format_two_decimals(8_571), format_two_decimals(-50), format_two_decimals(10_000)),
            ("0.86".into(), "-0.01".into(), "1.00".into())
        );
    }

    #[test]
    fn rounded_zero_has_no_sign() {
        assert_eq!(format_two_decimals(-49), "0.00");
    }
}
