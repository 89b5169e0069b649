//! Subcommands that list and show quizzes, and text formatting for questions, answers and attempts.

use clap::Subcommand;
use lectern_course::questions::{keep_name, kind_name, when_name};
use lectern_grading::decimal::Decimal;
use lectern_grading::scientific::Scientific;
use lectern_proto::v1;
use lectern_proto::v1::{ItemKind, QuizAttemptState};
use serde_json::json;

use crate::features::json;
use crate::features::quizzes::quiz_json;
use crate::session::args::{AssignmentRef, CourseArg};
use crate::session::{Result, Session};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// Quiz subcommands for both students and staff.
#[derive(Subcommand, Debug)]
pub enum ReadCommand {
    /// List the quizzes of a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Show a quiz's question count, time limit and allowed attempts, and your own attempts.
    Show {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
    },
}

/// Runs a quiz subcommand.
pub async fn read(command: &ReadCommand, session: &Session) -> Result<()> {
    match command {
        ReadCommand::List { course } => list(course, session).await,
        ReadCommand::Show { quiz } => {
            let found = get_with_assignment(quiz, session).await?;
            let shown = found.quiz.clone().unwrap_or_default();
            let attempts = found.attempts.iter().map(quiz_json::attempt).collect::<serde_json::Value>();
            let value = json!({ "quiz": quiz_json::quiz(&shown), "attempts": attempts });
            let due = found.assignment.as_ref().and_then(due_at_ms);
            session.show(value, || describe(&shown, due, &found.attempts, found.now_ms))
        }
    }
}

/// Fetches a quiz and the caller's attempts at it.
pub async fn get(quiz: &AssignmentRef, session: &Session) -> Result<v1::GetQuizResponse> {
    session.call(quiz.request::<v1::GetQuizRequest>()).await
}

/// Fetches a quiz, the caller's attempts at it, and its assignment.
pub async fn get_with_assignment(quiz: &AssignmentRef, session: &Session) -> Result<v1::GetQuizResponse> {
    session.call(v1::GetQuizRequest { with_assignment: true, ..quiz.request() }).await
}

/// Fetches a quiz attempt with its questions. Returns the attempt and the current cluster time. An `attempt` of 0 means
/// the latest attempt. An empty `user` means the caller.
pub async fn attempt(
    quiz: &AssignmentRef,
    attempt: u32,
    user: &str,
    session: &Session,
) -> Result<(v1::QuizAttempt, i64)> {
    let request = v1::GetQuizAttemptRequest { attempt, user: user.into(), ..quiz.request() };
    let found = session.call(request).await?;
    Ok((found.attempt.unwrap_or_default(), found.now_ms))
}

async fn list(course: &CourseArg, session: &Session) -> Result<()> {
    let all = crate::features::coursework::assignment::all(course, session).await?;
    let quizzes: Vec<v1::Assignment> = all.into_iter().filter(is_quiz).collect();
    let value = json::list("quizzes", quizzes.iter().map(json::assignment).collect());
    session.show(value, || {
        let rows = quizzes.iter().map(|quiz| {
            let settings = quiz.settings.clone().unwrap_or_default();
            let mine = quiz.mine.unwrap_or_default();
            let closes = if quiz.mine.is_some() { mine.lock_at_ms } else { settings.lock_at_ms };
            let points = text::points(settings.points_possible);
            let attempts = match (quiz.mine.is_some(), mine.allowed_attempts) {
                (true, 0) => mine.attempts_used.to_string(),
                (true, allowed) => format!("{} of {allowed}", mine.attempts_used),
                (false, _) => quiz.counts.unwrap_or_default().submitted.to_string(),
            };
            let due = text::optional_time(due_at_ms(quiz));
            vec![quiz.slug.clone(), settings.title, points, due, text::optional_time(closes), attempts]
        });
        let columns = [keep("quiz"), cut("title"), spare("points"), keep("due"), spare("closes"), keep("taken")];
        text::table(&columns, rows, "This course has no quizzes.")
    })
}

/// Returns true if the assignment is a quiz.
pub fn is_quiz(assignment: &v1::Assignment) -> bool {
    let settings = assignment.settings.as_ref();
    settings.is_some_and(|settings| settings.submission_types().any(|kind| kind == v1::SubmissionType::Quiz))
}

/// Returns true if students start the assignment, because it is a quiz or has a time limit.
pub fn has_clock(assignment: &v1::Assignment) -> bool {
    is_quiz(assignment) || assignment.settings.as_ref().is_some_and(lectern_grading::timed::is_timed)
}

/// Formats a quiz as text: its title, due date and rules, and one line for each attempt.
pub fn describe(quiz: &v1::Quiz, due_at_ms: Option<i64>, attempts: &[v1::QuizAttempt], now_ms: i64) -> String {
    let title = text::clean(&quiz.title);
    let mut lines =
        vec![format!("{}/{} – {title} ({})", quiz.course_slug, quiz.slug, text::with_points(quiz.points_possible))];
    lines.extend(due_at_ms.map(|at| format!("due {} ({})", text::time(at), text::relative_time(at, now_ms))));
    lines.extend(describe_rules(quiz, attempts));
    for attempt in attempts {
        lines.push(attempt_status(attempt, now_ms));
    }
    lines.join("\n")
}

/// Lists the quiz rules that a student should know before starting, such as the time limit and the number of attempts.
pub fn describe_rules(quiz: &v1::Quiz, attempts: &[v1::QuizAttempt]) -> Vec<String> {
    let mut lines = vec![text::count(quiz.questions, "question", "questions")];
    let limit = text::span(quiz.time_limit_seconds.into());
    let may_overrun = quiz.next_attempt.is_some_and(|dates| dates.lock_at_ms > quiz.lock_at_ms);
    let extra = if may_overrun { " plus your extra time" } else { "" };
    lines.push(match (quiz.time_limit_seconds, quiz.lock_at_ms.map(text::time)) {
        (0, Some(closes)) => format!("no time limit; it closes on {closes}"),
        (0, None) => "no time limit".into(),
        (_, Some(closes)) => format!("{limit} from when you start, but not after {closes}{extra}"),
        (_, None) => format!("{limit} from when you start"),
    });
    let score_rule = format!("the {} score is kept", keep_name(quiz.keep()));
    // The server allows one more attempt for each reopened one, but that is no second chance.
    let reopened = attempts.iter().filter(|attempt| attempt.reopened).count();
    lines.push(match (quiz.allowed_attempts as usize).saturating_sub(reopened) {
        _ if quiz.barred => "no more attempts: the staff have ended this quiz for you".into(),
        0 => score_rule,
        1 => "1 attempt".into(),
        allowed => format!("{allowed} attempts: {score_rule}"),
    });
    if reopened > 0 {
        lines.push("a reopened attempt continues under the next number, whose score replaces the old one".into());
    }
    lines.push(match (describe_when(quiz, quiz.scores()), describe_when(quiz, quiz.answers())) {
        (None, None) => "scores and answers are hidden".into(),
        (Some(scores), None) => format!("scores are shown {scores}; answers are hidden"),
        (None, Some(answers)) => format!("scores are hidden; answers are shown {answers}"),
        (Some(scores), Some(answers)) if scores == answers => format!("scores and answers are shown {scores}"),
        (Some(scores), Some(answers)) => format!("scores are shown {scores}, and answers {answers}"),
    });
    if quiz.exam {
        lines.push("an exam: until you finish, you cannot use the forum, practise or ask the tutor".into());
    }
    if quiz.needs_access_code {
        lines.push("you need an access code to start".into());
    }
    lines
}

fn describe_when(quiz: &v1::Quiz, when: v1::ResultsWhen) -> Option<&'static str> {
    match when_name(when) {
        "after_attempt" => Some("after each attempt"),
        "after_close" if quiz.lock_at_ms.is_none() => Some("when the course ends"),
        "after_close" => Some("when the quiz closes"),
        _ => None,
    }
}

/// Returns the caller's due date for a quiz.
fn due_at_ms(quiz: &v1::Assignment) -> Option<i64> {
    quiz.mine.map_or_else(|| quiz.settings.as_ref()?.due_at_ms, |mine| mine.due_at_ms)
}

/// Describes an attempt's progress or result in one line.
pub fn attempt_status(attempt: &v1::QuizAttempt, now_ms: i64) -> String {
    let answered = format!("{} of {} answered", attempt.questions_answered, attempt.questions_total);
    let number = attempt.attempt;
    if attempt.state() == QuizAttemptState::InProgress {
        let ends = attempt
            .ends_at_ms
            .map_or_else(|| "no end".into(), |end| format!("ends {}", text::relative_time(end, now_ms)));
        return format!("attempt {number}: in progress, {answered}, {ends}");
    }
    let ended = attempt.completed_at_ms.map_or_else(String::new, |at| format!(" at {}", text::time_to_the_second(at)));
    let how = if attempt.timed_out { "timed out" } else { "submitted" };
    let score = if attempt.reopened { format!("continued as attempt {}", number + 1) } else { describe_score(attempt) };
    format!("attempt {number}: {how}{ended}, {answered}, {score}")
}

/// Describes the score of a submitted attempt, or explains why no score is shown.
pub fn describe_score(attempt: &v1::QuizAttempt) -> String {
    match (attempt.score, attempt.waits_for_marking) {
        (Some(score), _) => format!("{} of {} points", text::points(score), text::points(attempt.points_possible)),
        (None, 0) => "score not shown".into(),
        (None, 1) => "not graded yet".into(),
        (None, waits) => format!("not graded yet ({waits} answers)"),
    }
}

/// Formats an attempt's status, followed by its questions.
pub fn describe_attempt(attempt: &v1::QuizAttempt, now_ms: i64) -> String {
    let head = format!("{}/{}, {}", attempt.course_slug, attempt.assignment_slug, attempt_status(attempt, now_ms));
    if attempt.questions.is_empty() { head } else { format!("{head}\n\n{}", describe_questions(&attempt.questions)) }
}

/// Formats questions with the student's answers. Also includes each result that is visible.
pub fn describe_questions(questions: &[v1::Question]) -> String {
    questions.iter().map(|question| describe_question(question).join("\n")).collect::<Vec<_>>().join("\n\n")
}

fn describe_question(question: &v1::Question) -> Vec<String> {
    let answer = question.answer.clone().unwrap_or_default();
    let case = if question.case_sensitive { ", case-sensitive" } else { "" };
    let mut lines = vec![format!(
        "{}. {} ({}, {}{case})",
        question.number,
        question.prompt,
        text::with_points(question.points),
        kind_name(question.kind()).replace('_', " ")
    )];
    lines.extend(describe_options(question, &answer));
    lines.extend(question.result.iter().flat_map(|result| describe_result(result, &question.options, true)));
    lines
}

/// Formats a question's options and marks the chosen ones. For a question without options, formats the typed answer.
pub fn describe_options(question: &v1::Question, answer: &v1::Answer) -> Vec<String> {
    let mut lines = Vec::new();
    for (option, number) in question.options.iter().zip(1_u32..) {
        let mark = match (question.kind(), answer.chosen.iter().position(|it| *it == number)) {
            (_, None) => " ".into(),
            (ItemKind::Ordering, Some(at)) => (at + 1).to_string(),
            (_, Some(_)) => "x".into(),
        };
        let prefix = format!("  [{mark}] {number}  ");
        let indent = " ".repeat(prefix.len());
        let mut option = text::clean_body(option).lines().map(str::to_owned).collect::<Vec<_>>().into_iter();
        lines.push(prefix + &option.next().unwrap_or_default());
        lines.extend(option.map(|line| format!("{indent}{line}")));
    }
    if question.options.is_empty() {
        let given = text::clean_body(&answer.text);
        let mut given = given.trim_end().lines();
        lines.push(format!("  answer: {}", given.next().unwrap_or("–")));
        lines.extend(given.map(|line| format!("          {line}").trim_end().to_owned()));
    }
    lines
}

/// Formats the result of an answer, including the score if `show_points` is set. `options` are the question's answer
/// choices.
pub fn describe_result(result: &v1::QuestionResult, options: &[String], show_points: bool) -> Vec<String> {
    let score = if show_points { format!(": {}", text::with_points(result.score)) } else { String::new() };
    let mut lines = vec![match (result.dropped, result.right) {
        _ if result.waits => "  not graded yet".into(),
        (true, _) => format!("  does not count{score}"),
        (false, true) => format!("  right{score}"),
        (false, false) if result.score > 0 => format!("  partly right{score}"),
        (false, false) => format!("  wrong{score}"),
    }];
    lines.extend(text::clean_body(&result.comment).lines().map(|line| format!("  comment: {line}")));
    let chosen: Vec<String> = result.right_options.iter().map(|number| option_label(*number, options)).collect();
    let right = if chosen.is_empty() { result.right_texts.join(" or ") } else { chosen.join(", ") };
    if !right.is_empty() {
        lines.push(format!("  right answer: {}", text::clean(&right)));
    }
    lines.extend(result.feedback.lines().map(|line| format!("  {}", text::clean(line))));
    lines
}

/// Formats an option as its text and number, such as `3 (option 1)`. A multi-line option is shown by its number only.
fn option_label(number: u32, options: &[String]) -> String {
    let text = usize::try_from(number).ok().and_then(|number| options.get(number.checked_sub(1)?));
    match text.map(|text| text.trim()).filter(|text| !text.is_empty() && !text.contains('\n')) {
        Some(text) => format!("{text} (option {number})"),
        None => format!("option {number}"),
    }
}

/// Returns a warning if the answer to a numeric question isn't a number.
pub fn non_numeric_warning(kind: ItemKind, typed: &str) -> Option<&'static str> {
    let is_invalid = kind == ItemKind::Numeric
        && !typed.trim().is_empty()
        && Decimal::interpretations(typed).next().is_none()
        && Scientific::parse(typed).is_none();
    is_invalid.then_some("This is not a number. Write it like 0.25, -3 or 6e23.")
}

/// Parses an answer that the user typed. For numeric, short text and essay questions, the text is used unchanged. For
/// other questions, the text must be option numbers, such as `2` or `1,3`.
pub fn parse_answer(kind: ItemKind, typed: &str) -> std::result::Result<v1::Answer, String> {
    if matches!(kind, ItemKind::Numeric | ItemKind::ShortText | ItemKind::Essay) {
        return Ok(v1::Answer { chosen: Vec::new(), text: typed.into() });
    }
    let numbers = typed.split([',', ' ']).filter(|part| !part.is_empty()).map(str::parse);
    let chosen = numbers.collect::<std::result::Result<Vec<u32>, _>>();
    let chosen =
        chosen.map_err(|_| format!("`{typed}` does not name options; write their numbers, such as 2 or 1,3"))?;
    Ok(v1::Answer { chosen, text: String::new() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_option_numbers_or_free_text() {
        assert_eq!(parse_answer(ItemKind::Choices, "1, 3").unwrap().chosen, [1, 3]);
        assert_eq!(parse_answer(ItemKind::Numeric, "3.14").unwrap().text, "3.14");
        assert_eq!(parse_answer(ItemKind::Choice, "").unwrap(), v1::Answer::default());
        assert!(parse_answer(ItemKind::Choice, "b").is_err());
    }

    #[test]
    fn warns_about_non_numeric_answers() {
        for (typed, should_warn) in [("1/3", true), ("3 cm", true), ("", false), (" 0,25", false), ("1,234.5", false)] {
            assert_eq!(non_numeric_warning(ItemKind::Numeric, typed).is_some(), should_warn, "{typed}");
        }
        assert_eq!(non_numeric_warning(ItemKind::ShortText, "3 cm"), None);
    }

    #[test]
    fn formats_ungraded_multiline_essay() {
        let answer = v1::Answer { text: "One.\nTwo.".into(), ..Default::default() };
        let mut question = v1::Question { kind: ItemKind::Essay.into(), answer: Some(answer), ..Default::default() };
        question.result = Some(v1::QuestionResult { waits: true, ..Default::default() });
        assert_eq!(describe_question(&question)[1..], ["  answer: One.", "          Two.", "  not graded yet"]);
        let attempt = v1::QuizAttempt { waits_for_marking: 1, ..Default::default() };
        assert_eq!(describe_score(&attempt), "not graded yet");
    }

    #[test]
    fn time_limit_is_shown_with_closing_time() {
        let quiz = v1::Quiz { time_limit_seconds: 1_800, lock_at_ms: Some(0), ..Default::default() };
        let closes = text::time(0);
        assert_eq!(describe_rules(&quiz, &[])[1], format!("30 minutes from when you start, but not after {closes}"));
    }

    #[test]
    fn number_of_allowed_attempts_is_shown_in_rules() {
        let attempts_line =
            |allowed_attempts| describe_rules(&v1::Quiz { allowed_attempts, ..Default::default() }, &[])[2].clone();
        assert_eq!(attempts_line(1), "1 attempt");
        assert_eq!(attempts_line(2), format!("2 attempts: {}", attempts_line(0)));
    }

    #[test]
    fn reopened_attempt_is_no_second_chance() {
        let quiz = v1::Quiz { allowed_attempts: 2, ..Default::default() };
        let reopened = v1::QuizAttempt { reopened: true, ..Default::default() };
        let rules = describe_rules(&quiz, &[reopened, v1::QuizAttempt::default()]);

        assert_eq!(rules[2], "1 attempt");
        assert!(rules[3].ends_with("replaces the old one"), "{rules:?}");
    }

    #[test]
    fn multiline_option_keeps_line_breaks() {
        let options = vec!["```\nx = 1\nprint(x)\n```".into(), "nothing".into()];
        let question = v1::Question { options, ..Default::default() };
        let lines = describe_options(&question, &v1::Answer { chosen: vec![1], text: String::new() });
        assert_eq!(lines, ["  [x] 1  ```", "         x = 1", "         print(x)", "         ```", "  [ ] 2  nothing"]);
    }

    #[test]
    fn question_shows_selection_score_and_right_answer() {
        let question = v1::Question {
            number: 2,
            kind: ItemKind::Choices.into(),
            prompt: "Which?".into(),
            options: vec!["a".into(), "b".into()],
            points: 20_000,
            answer: Some(v1::Answer { chosen: vec![2], text: String::new() }),
            result: Some(v1::QuestionResult {
                score: 10_000,
                right_options: vec![1, 2],
                feedback: "Both.".into(),
                ..Default::default()
            }),
            ..Default::default()
        };
        assert_eq!(
            describe_question(&question).join("\n"),
            "2. Which? (2 points, choices)\n  [ ] 1  a\n  [x] 2  b\n  partly right: 1 point\n  right answer: a (option 1), b (option 2)\n  Both."
        );
    }
}
