//! The confirmation prompts for a change to the grading rules, both on the command line and in the full-screen
//! interface.

use lectern_frontend::session::{Result, input};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep};
use lectern_proto::v1;
use lectern_tui_kit::program::{Incoming, Reply};
use lectern_tui_kit::remote::RequestId;
use tokio::sync::mpsc;

use super::Impact;
use super::scores::wording;
use crate::app::effects::Message;
use crate::app::program::Instructor;

/// The maximum number of changed grades to list above a command-line prompt.
const MAX_LISTED: usize = 10;

/// A question that the user must answer when changing grading rules, such as whether to lower posted grades.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// The text to show, such as `3 posted grades would fall.`
    pub text: String,
    /// The label for answering yes, such as `save and lower`.
    pub yes: &'static str,
    /// The label for answering no. `None` if the user can only answer yes or cancel.
    pub no: Option<&'static str>,
    /// The grades that change if the answer is yes.
    pub impact: Option<Impact>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    Yes,
    No,
    /// Leave everything as it is.
    Cancel,
}

impl Question {
    /// Returns the title of the screen that asks. A question without grades or a second choice is a plain warning.
    pub fn title(&self) -> &'static str {
        if self.impact.is_none() && self.no.is_none() { "Warning" } else { "Effect on grades" }
    }

    /// Asks whether to save a change. Used if the user has no separate decision to make about lowering posted grades.
    pub fn save(impact: Impact) -> Self {
        Self { text: "Save this change?".into(), yes: "save", no: None, impact: Some(impact) }
    }

    /// Asks whether to save a write that replaces, hides or lowers scores. Several warnings get a table.
    pub fn scores(warnings: &[v1::ScoreWarning]) -> Self {
        if let [warning] = warnings {
            return Self { text: wording::describe(warning), yes: "save", no: None, impact: None };
        }

        Self::save(Impact { warnings: warnings.to_vec(), ..Impact::default() })
    }

    /// Asks whether to lower `count` grades that students can already see, or to keep them at their current scores.
    pub fn lower(count: u32, impact: Impact) -> Self {
        let text = format!("{} would fall.", text::count(count, "posted grade", "posted grades"));
        Self { text, yes: "save and lower", no: Some("save and freeze instead"), impact: Some(impact) }
    }

    /// Asks whether to scale `count` manually entered scores, because the assignment's maximum points change from
    /// `from` to `to`.
    pub fn scale(count: u32, from: i64, to: i64) -> Self {
        let scores = text::count(count, "score was", "scores were");
        let text = format!("{scores} typed out of {} points. Scale to {}?", text::points(from), text::points(to));
        Self { text, yes: "scale", no: Some("keep the numbers"), impact: None }
    }

    /// Asks whether to regrade the quizzes whose attempts were scored by an old answer key.
    pub fn regrade(quizzes: &[String]) -> Self {
        let text = format!("The question is saved. Attempts in {} used the old answer key.", quizzes.join(", "));
        Self { text, yes: "regrade by the new key", no: Some("keep their scores"), impact: None }
    }
}

/// Who answers the confirmation prompts, and through which interface.
pub enum User<'a> {
    /// Nobody can answer, as in a script. Every question is declined.
    Absent,
    /// A person who runs a subcommand in a terminal.
    Terminal,
    /// A person who uses the full-screen interface. The background task that saves the change sends its questions to
    /// the interface through this `Reply` handle.
    Screen(&'a Reply<Instructor>),
}

impl User<'_> {
    /// Returns true if somebody can answer.
    pub fn is_present(&self) -> bool {
        !matches!(self, Self::Absent)
    }

    pub async fn ask(&self, question: Question) -> Result<Answer> {
        match self {
            Self::Absent => Ok(Answer::No),
            Self::Terminal => ask_in_terminal(&question),
            Self::Screen(reply) => {
                let (prompt, mut answers) = Prompt::new(question);
                let message = Message::Prompt(Box::new(prompt));
                reply.feed().send(Incoming::Message { to: None, request: RequestId::default(), message }).await;
                Ok(answers.recv().await.unwrap_or(Answer::Cancel))
            }
        }
    }
}

fn ask_in_terminal(question: &Question) -> Result<Answer> {
    if let Some(impact) = &question.impact {
        lectern_frontend::session::output::note(&impact.describe(MAX_LISTED));
    }
    let choices = match question.no {
        Some(no) => format!("y: {}. n: {no}. Enter: cancel.", question.yes),
        None => "[y/N]".into(),
    };
    Ok(match &*input::ask(&question.text, &choices)?.to_lowercase() {
        "y" | "yes" => Answer::Yes,
        "n" | "no" if question.no.is_some() => Answer::No,
        _ => Answer::Cancel,
    })
}

impl Impact {
    /// Formats up to `max_rows` changed grades as a table, followed by a summary such as
    /// `12 up, 3 down, 2 letters change`.
    pub fn describe(&self, max_rows: usize) -> String {
        let lines = [self.table(max_rows, ", which --dry-run lists"), format!("{}.", self.summary())];
        lines.join("\n").trim_start_matches('\n').to_owned()
    }

    /// Describes a change that was saved without a question: the summary, and then the first changed grades.
    pub fn report(&self) -> String {
        format!("Grades: {}.\n{}", self.summary(), self.table(MAX_LISTED, "")).trim_end().to_owned()
    }

    fn table(&self, max_rows: usize, hint: &str) -> String {
        let rows = self.rows();
        let more = rows.len().saturating_sub(max_rows);
        let head = [keep("student"), keep("grade"), cut("change")];
        let table = text::table(&head, rows.into_iter().take(max_rows).map(Vec::from), "");
        let table = table.trim_end();
        if more > 0 { format!("{table}\nand {more} more{hint}") } else { table.to_owned() }
    }
}

/// A question for the user, with a channel to the background task that waits for the answer. Dropping the prompt
/// unanswered counts as `Answer::Cancel`.
#[derive(Clone, Debug)]
pub struct Prompt {
    pub question: Question,
    answers: mpsc::Sender<Answer>,
}

impl Prompt {
    pub fn new(question: Question) -> (Self, mpsc::Receiver<Answer>) {
        let (answers, receiver) = mpsc::channel(1);
        (Self { question, answers }, receiver)
    }

    /// Sends the answer to the background task that asked. Never blocks. Only the first answer counts.
    pub fn answer(&self, answer: Answer) {
        let _ = self.answers.try_send(answer);
    }
}

impl PartialEq for Prompt {
    fn eq(&self, other: &Self) -> bool {
        self.answers.same_channel(&other.answers)
    }
}
