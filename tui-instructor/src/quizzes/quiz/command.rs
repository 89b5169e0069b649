//! The `quiz` subcommands, which create, edit and regrade quizzes and show their results.

use std::path::Path;

use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::json;
use lectern_frontend::features::quizzes::{quiz, quiz_json};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change as _, Error, OptionalRead as _, Result, Session, input, output};
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_frontend::text::{self as text, format};
use lectern_proto::v1::{self, QuizAttemptState, RegradeRule};
use serde_json::json;

use super::args::RegradeArgs;
use super::{Create, draw_row, exam, format_share, format_two_decimals, row_label};
use crate::deadlines::extensions;
use crate::grading::score_notes;
use crate::results::groups;
use crate::rule_change;
use crate::rule_change::ConsentArgs;
use crate::ui::editor;
use crate::ui::labels::first_line;

fn read_quiz(file: &Path, text: &str) -> Result<v1::QuizSettings> {
    lectern_course::questions::read_quiz(text)
        .map_err(|problem| Error::local_file(format!("{}, {problem}", file.display())))
}

pub fn read_file(file: &Path) -> Result<v1::QuizSettings> {
    read_quiz(file, &input::read_text(file)?)
}

pub async fn create(create: Create, session: &Session) -> Result<()> {
    let Create { hw, assignment, quiz } = create.clone();
    show(&hw, &create.apply(session).await?, session)?;
    exam::warn(&hw, &assignment, &quiz, session);
    groups::warn_if_uncounted(&hw, &assignment.group, session).await;
    Ok(())
}

pub async fn export(quiz: &AssignmentRef, session: &Session) -> Result<()> {
    let found = quiz::get(quiz, session).await?.quiz.unwrap_or_default();
    if session.is_json() {
        return session.show(json!({ "quiz": quiz_json::quiz(&found) }), String::new);
    }
    output::verbatim(&lectern_course::questions::write_quiz(&found.settings.unwrap_or_default()));
    Ok(())
}

pub async fn attempt(quiz: &AssignmentRef, attempt: u32, student: &str, session: &Session) -> Result<()> {
    let (found, now_ms) = quiz::attempt(quiz, attempt, student, session).await?;
    session.show(quiz_json::attempt(&found), || {
        let who = found.student.clone().unwrap_or_default();
        let attempt = quiz::describe_attempt(&found, now_ms);
        format!("{} ({})\n{attempt}", text::clean(&who.name), who.username)
    })
}

fn show(quiz: &AssignmentRef, set: &v1::SetQuizResponse, session: &Session) -> Result<()> {
    let value = json!({
        "quiz": quiz.to_string(), "revision": set.revision, "points_possible": format::points(set.points_possible),
    });
    session
        .show(value, || format!("{quiz} has {} (revision {}).", text::with_points(set.points_possible), set.revision))
}

pub async fn edit(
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
        let text = lectern_course::questions::write_quiz(&before.settings.clone().unwrap_or_default());
        editor::edit(&text, session, |text| read_quiz(name, text).map(drop)).await?
    };
    let settings = read_quiz(name, &text)?;
    let was_exam = before.settings.as_ref().is_some_and(|settings| settings.exam);
    let limit_before = before.settings.map_or(0, |settings| settings.time_limit_seconds);
    let limit_changed = settings.time_limit_seconds != limit_before;
    let request = super::set(quiz, settings.clone(), before.revision, reason);
    let Some(changed) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
    if settings.exam
        && !was_exam
        && let Some(note) = exam::limit_attempts(quiz, session).await?
    {
        session.note(&format!("{note} For more, run: assignment edit {quiz} --attempts N"));
    }
    show(quiz, &changed, session)?;
    if settings.exam
        && let Some(found) = assignment::get(quiz, session).await.or_warn("the exam's dates")
    {
        exam::warn(quiz, &found.settings.unwrap_or_default(), &settings, session);
    }
    if limit_changed {
        extensions::warn_fixed_extra_time(quiz, session).await;
    }
    Ok(())
}

pub async fn results(quiz: &AssignmentRef, section: &SectionArg, session: &Session) -> Result<()> {
    let attempts = session.list(quiz.request::<v1::ListQuizAttemptsRequest>()).await?;
    let attempts = section.filter(&quiz.course, attempts, session).await?;
    let value = json::list("attempts", attempts.iter().map(quiz_json::attempt).collect());
    session.show(value, || {
        let rows = attempts.iter().map(|attempt| {
            let student = attempt.student.clone().unwrap_or_default();
            let state = match (attempt.state(), attempt.timed_out) {
                (QuizAttemptState::InProgress, _) => "in progress",
                _ if attempt.reopened => "reopened",
                (_, true) => "timed out",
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

pub async fn statistics(quiz: &AssignmentRef, session: &Session) -> Result<()> {
    let found = session.call(quiz.request::<v1::GetItemStatisticsRequest>()).await?;
    let value = json!({
        "attempts": found.attempts, "waits_for_marking": found.waits_for_marking, "mean": format::points(found.mean),
        "points_possible": format::points(found.points_possible),
        "items": found.items.iter().map(quiz_json::statistics).collect::<serde_json::Value>(),
        "draws": found.draws.iter().map(quiz_json::draw_statistics).collect::<serde_json::Value>(),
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
        let rows = found.items.iter().cloned().chain(found.draws.iter().map(draw_row)).map(|item| {
            let chosen: Vec<String> = item.chosen.iter().map(u32::to_string).collect();
            vec![
                row_label(&item),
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

/// Regrades the question `item`, or else all questions on `topic`.
pub async fn regrade(
    quiz: &AssignmentRef,
    item: u32,
    topic: String,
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
    let request = v1::RegradeItemRequest { topic, ..super::regrade(quiz, regrade, reason) };
    let Some(response) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
    let value = json!({ "changed": response.changed, "more": response.more, "questions": response.questions.max(1) });
    session.show(value, || {
        let questions = match response.questions {
            0 => String::new(),
            count => format!("Regraded {}. ", text::count(count, "question", "questions")),
        };
        let changed = text::count(response.changed, "attempt has", "attempts have");
        let more = if response.more { "; the others follow, and the audit log will list them" } else { "" };
        format!("{questions}{changed} a new score{more}.")
    })?;

    score_notes::warn_about_typed(quiz, session).await;
    Ok(())
}
