//! `quiz …`.

use std::path::Path;

use lectern_cli::args::{AssignmentRef, CourseArg};
use lectern_cli::table::{cut, keep, spare};
use lectern_cli::{Error, Result, Session, course, format, input, json, output, pages, quiz, quiz_json, text};
use lectern_proto::v1::{self, QuizAttemptState, RegradeRule};
use serde_json::json;

use super::item::first_line;
use super::{assignment, dates, group, outside, overrides};
use crate::cli::{QuizCommand, RegradeArgs, SettingsArgs};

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
        QuizCommand::Edit { quiz, file, reason } => edit(&quiz, file.as_deref(), reason.reason, session).await,
        QuizCommand::Results { quiz } => results(&quiz, session).await,
        QuizCommand::Attempt { quiz, student, attempt } => {
            let (found, now_ms) = quiz::attempt(&quiz, attempt, &student, session).await?;
            session.show(quiz_json::attempt(&found), || {
                let who = found.student.clone().unwrap_or_default();
                let attempt = quiz::describe_attempt(&found, now_ms);
                format!("{} ({})\n{attempt}", text::clean(&who.name), who.username)
            })
        }
        QuizCommand::Statistics { quiz } => statistics(&quiz, session).await,
        QuizCommand::Regrade { quiz, item, rule, reason } => regrade(&quiz, item, &rule, reason, session).await,
    }
}

fn read_quiz(file: &Path, text: &str) -> Result<v1::QuizSettings> {
    lectern_items::read_quiz(text).map_err(|problem| Error::local_file(format!("{}, {problem}", file.display())))
}

async fn create(quiz: &AssignmentRef, file: &Path, args: &SettingsArgs, session: &Session) -> Result<()> {
    let asked = read_quiz(file, &input::read_text(file)?)?;
    let course = course::get(&CourseArg::new(&quiz.course), session).await?;
    let fresh = v1::AssignmentSettings { title: quiz.assignment.clone(), published: true, ..fresh() };
    let settings = assignment::change(args, fresh, &dates::zone(&course.time_zone)?)?;
    let in_group = settings.group.clone();
    show(quiz, &make(quiz, settings, asked, session).await?, session)?;
    group::tell_if_uncounted(quiz, &in_group, session).await;
    Ok(())
}

/// The settings of a new quiz, without a title: it has the points of its questions.
pub fn fresh() -> v1::AssignmentSettings {
    v1::AssignmentSettings { submission_types: vec![v1::SubmissionType::Quiz.into()], ..Default::default() }
}

/// Makes a quiz: the assignment first, hidden until what it asks is set, so that no student ever sees half a quiz. One that
/// was begun is gone on with.
pub async fn make(
    quiz: &AssignmentRef,
    settings: v1::AssignmentSettings,
    asked: v1::QuizSettings,
    session: &Session,
) -> Result<v1::SetQuizResponse> {
    let published = settings.published;
    let hidden = v1::AssignmentSettings { published: false, ..settings };
    if let Err(error) = assignment::put(quiz, hidden.clone(), String::new(), session).await {
        let begun = if error.reason() == "DUPLICATE_NAME" { begun(quiz, &asked, session).await } else { None };
        let Some(v1::Quiz { revision, points_possible, .. }) = begun else { return Err(error) };
        if revision > 0 {
            change(quiz, |_| v1::AssignmentSettings { published, points_possible, ..hidden }, session).await?;
            return Ok(v1::SetQuizResponse { revision, points_possible });
        }
        change(quiz, |_| hidden, session).await?;
    }
    ask(quiz, asked, published, session).await
}

/// The quiz of that name, where it asks nothing yet, or is hidden and asks what is `asked`: then only the last step is missing.
async fn begun(quiz: &AssignmentRef, asked: &v1::QuizSettings, session: &Session) -> Option<v1::Quiz> {
    let found = quiz::get(quiz, session).await.ok()?.quiz?;
    let settings = lectern_cli::assignment::get(quiz, session).await.ok()?.settings?;
    let is_asked = found.settings.as_ref().is_some_and(|there| is_same(there, asked));
    (found.revision == 0 || (is_asked && !settings.published)).then_some(found)
}

/// Returns whether a quiz has the settings that were `asked` for: the cluster fills in what was left out.
fn is_same(there: &v1::QuizSettings, asked: &v1::QuizSettings) -> bool {
    let mut asked = asked.clone();
    for (entry, kept) in asked.entries.iter_mut().zip(&there.entries).filter(|(entry, _)| entry.points == 0) {
        entry.points = kept.points;
    }
    if asked.keep() == v1::KeepScore::Unspecified {
        asked.keep = there.keep;
    }
    asked == *there
}

/// Sets what a new quiz asks, and shows it to students where it is `published`.
pub async fn ask(
    quiz: &AssignmentRef,
    asked: v1::QuizSettings,
    published: bool,
    session: &Session,
) -> Result<v1::SetQuizResponse> {
    let made = set(quiz, asked, 0, String::new(), session).await?;
    if published {
        publish(quiz, session).await?;
    }
    Ok(made)
}

/// Shows a quiz to students.
pub async fn publish(quiz: &AssignmentRef, session: &Session) -> Result<()> {
    change(quiz, |settings| v1::AssignmentSettings { published: true, ..settings }, session).await
}

/// Changes the settings that an assignment has now.
async fn change(
    quiz: &AssignmentRef,
    how: impl FnOnce(v1::AssignmentSettings) -> v1::AssignmentSettings,
    session: &Session,
) -> Result<()> {
    let current = lectern_cli::assignment::get(quiz, session).await?;
    let request = v1::UpdateAssignmentRequest {
        course: quiz.course.clone(),
        assignment: quiz.assignment.clone(),
        settings: current.settings.map(how),
        revision: current.revision,
        ..Default::default()
    };
    session.call(request).await.map(drop)
}

async fn set(
    quiz: &AssignmentRef,
    settings: v1::QuizSettings,
    base_revision: u64,
    reason: String,
    session: &Session,
) -> Result<v1::SetQuizResponse> {
    let request = v1::SetQuizRequest {
        course: quiz.course.clone(),
        assignment: quiz.assignment.clone(),
        settings: Some(settings),
        base_revision,
        reason,
    };
    session.call(request).await
}

fn show(quiz: &AssignmentRef, set: &v1::SetQuizResponse, session: &Session) -> Result<()> {
    let value = json!({
        "quiz": quiz.to_string(), "revision": set.revision, "points_possible": format::points(set.points_possible),
    });
    session
        .show(value, || format!("{quiz} has {} points (revision {}).", text::points(set.points_possible), set.revision))
}

async fn edit(quiz: &AssignmentRef, file: Option<&Path>, reason: String, session: &Session) -> Result<()> {
    let before = quiz::get(quiz, session).await?.quiz.unwrap_or_default();
    let name = file.unwrap_or(Path::new("the edited text"));
    let text = if let Some(file) = file {
        input::read_text(file)?
    } else {
        let text = lectern_items::write_quiz(&before.settings.clone().unwrap_or_default());
        outside::edit(&text, session, |text| read_quiz(name, text).map(drop)).await?
    };
    let settings = read_quiz(name, &text)?;
    let limit_before = before.settings.map_or(0, |settings| settings.time_limit_seconds);
    let has_other_limit = settings.time_limit_seconds != limit_before;
    let changed = set(quiz, settings, before.revision, reason, session).await?;
    show(quiz, &changed, session)?;
    if has_other_limit {
        overrides::tell_of_extra_time(quiz, session).await;
    }
    Ok(())
}

async fn results(quiz: &AssignmentRef, session: &Session) -> Result<()> {
    let attempts = pages::all(session, |page_token| v1::ListQuizAttemptsRequest {
        course: quiz.course.clone(),
        assignment: quiz.assignment.clone(),
        page_token,
        ..Default::default()
    })
    .await?;
    let value = json::list("attempts", attempts.iter().map(quiz_json::attempt).collect());
    session.show(value, || {
        let rows = attempts.iter().map(|attempt| {
            let student = attempt.student.clone().unwrap_or_default();
            let state = match (attempt.state(), attempt.timed_out) {
                (QuizAttemptState::InProgress, _) => "under way",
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
            waits => format!(" {waits} of them wait for marking, and are not in the mean."),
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
                share(item.right, item.asked),
                item.discrimination.map_or_else(|| "–".into(), hundredths),
                chosen.join(" "),
            ]
        });
        let columns =
            [keep("question"), cut("text"), keep("asked"), keep("right"), keep("discrimination"), spare("chosen")];
        head + &text::table(&columns, rows, "No submitted attempts yet.")
    })
}

/// A part in whole percent.
pub fn share(part: u32, whole: u32) -> String {
    if whole == 0 {
        "–".into()
    } else {
        format!("{} %", (u64::from(part) * 200 + u64::from(whole)) / (2 * u64::from(whole)))
    }
}

/// Ten-thousandths with two decimals, such as `-0.31`.
pub fn hundredths(value: i64) -> String {
    let sign = if value < 0 { "-" } else { "" };
    let rounded = (value.unsigned_abs() + 50) / 100;
    format!("{sign}{}.{:02}", rounded / 100, rounded % 100)
}

async fn regrade(quiz: &AssignmentRef, item: u32, args: &RegradeArgs, reason: String, session: &Session) -> Result<()> {
    let rule = match args {
        RegradeArgs { full_points: true, .. } => RegradeRule::FullPoints,
        RegradeArgs { drop: true, .. } => RegradeRule::Drop,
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
    };
    let done = session.call(request).await?;
    session.show(json!({ "changed": done.changed, "more": done.more }), || {
        let changed = text::count(done.changed, "attempt has", "attempts have");
        let more = if done.more { "; the others follow, and the audit trail will list them" } else { "" };
        format!("{changed} a new score{more}.")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_and_correlations_are_rounded_half_up() {
        assert_eq!((share(2, 3), share(1, 200), share(0, 0)), ("67 %".into(), "1 %".into(), "–".into()));
        assert_eq!(
            (hundredths(8_571), hundredths(-50), hundredths(10_000)),
            ("0.86".into(), "-0.01".into(), "1.00".into())
        );
    }
}
