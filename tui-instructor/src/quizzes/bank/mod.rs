//! A course's question bank.

pub mod args;
pub mod command;
pub mod form;
pub mod generate;
mod import;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use lectern_course::questions::kind_name;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{All, Change, Result, Session};
use lectern_proto::v1;

use crate::courses::course::is_only_assistant;
use crate::grading::score_notes;
use crate::rule_change;
use crate::rule_change::{Answer, ConsentArgs, Question};
use crate::ui::labels::first_line;

/// The numbers of the questions that are selected for a new quiz, in order of selection.
pub type SelectedQuestions = Rc<RefCell<Vec<u32>>>;

/// A part of the question bank.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shelf {
    /// The questions that quizzes can use.
    Active,
    Archive,
    /// The questions that were drafted, and that nobody has approved yet.
    Drafts,
}

impl Shelf {
    /// Returns the query for this part of a course's question bank.
    pub fn questions(self, course: &str) -> Questions {
        let archived = self == Self::Archive;
        let drafted = self == Self::Drafts;
        All(v1::ListItemsRequest { course: course.into(), archived, drafted, ..Default::default() })
    }
}

/// The questions that match a filter.
pub type Questions = All<v1::ListItemsRequest>;

/// Builds the change that adds questions.
pub fn add(course: &str, items: Vec<v1::ItemContent>) -> v1::CreateItemsRequest {
    v1::CreateItemsRequest { course: course.into(), items, drafted: false }
}

/// Builds the request that archives or restores a question. For a draft, that declines or approves it.
fn archive(course: &str, number: u32, archived: bool) -> v1::ArchiveItemRequest {
    v1::ArchiveItemRequest { course: course.into(), number, archived }
}

/// Builds the request that releases questions for practice, or withdraws them.
fn release(course: &str, items: Vec<u32>, withdraw: bool) -> v1::ReleaseItemsRequest {
    v1::ReleaseItemsRequest { course: course.into(), items, withdraw, approve: false }
}

/// Says how many questions students can practise, and on a second line how many are held back.
fn describe_release(course: &str, done: &v1::ReleaseItemsResponse) -> String {
    let count = lectern_frontend::text::count(done.available(), "question", "questions");
    let summary = format!("Students can practise {count} in {course}.");

    let quizzes: BTreeSet<String> =
        done.held_back.iter().map(|it| format!("{course}/{}", it.assignment_slug)).collect();
    let (close, asker) = if quizzes.len() == 1 { ("closes", "the quiz") } else { ("close", "those quizzes") };
    let quizzes = Vec::from_iter(quizzes).join(", ");
    let (subject, object) = match &done.held_back[..] {
        [] => return summary,
        [only] => (format!("Question {} is", only.item), "it"),
        several => (format!("{} questions are", several.len()), "them"),
    };
    format!("{summary}\n{subject} held back until {quizzes} {close}, because {asker} can still ask {object}.")
}

/// Saves a new version of a question. If that corrects the answer key, offers to regrade the quizzes that used it.
#[derive(Clone, Debug, PartialEq)]
pub struct Update {
    request: v1::UpdateItemRequest,
    /// Whether to regrade without asking.
    regrade: bool,
    /// Whether the regrade may lower posted grades without asking.
    lower: bool,
}

#[derive(Debug, Default)]
pub struct Updated {
    version: u32,
    /// The quizzes with attempts that were scored by the old answer key.
    old_key_quizzes: Vec<String>,
    is_regraded: bool,
    /// What to tell a TA, who may correct an answer key but not regrade.
    assistant_note: Option<String>,
}

impl Update {
    pub fn new(course: &str, item: &v1::Item, content: v1::ItemContent) -> Self {
        let request = v1::UpdateItemRequest {
            course: course.into(),
            number: item.number,
            content: Some(content),
            version: item.version,
        };
        Self { request, regrade: false, lower: false }
    }

    /// Returns true if the quizzes were regraded.
    async fn offer_regrade(&self, response: &v1::UpdateItemResponse, session: &Session) -> Result<bool> {
        let quizzes = &response.old_key_quizzes;
        let consent = ConsentArgs { lower: self.lower, ..ConsentArgs::default() };
        if self.regrade || rule_change::user(consent, session).ask(Question::regrade(quizzes)).await? == Answer::Yes {
            return match rule_change::apply_all(
                regrades(&self.request, response),
                consent,
                rule_change::Scaling::Undecided,
                session,
            )
            .await
            {
                // On a screen, cancelling is an error. Here it only declines the regrade, since the question is saved.
                Err(error) if error.has_reason(lectern_client::Reason::Cancelled) => Ok(false),
                regraded => Ok(regraded?.is_some()),
            };
        }
        if !session.is_json() {
            let v1::UpdateItemRequest { course, number, .. } = &self.request;
            for quiz in quizzes {
                session.note(&format!(
                    "Attempts in {quiz} were scored by the old answer key. To regrade them: quiz regrade {course}/{quiz} \
                     {number} --new-key --reason TEXT"
                ));
            }
        }
        Ok(false)
    }
}

impl Change for Update {
    type Output = Updated;

    async fn apply(self, session: &Session) -> Result<Updated> {
        let response = session.call(self.request.clone()).await?;
        let has_old_key = !response.old_key_quizzes.is_empty();

        let mut assistant_note = None;
        if has_old_key && !self.regrade && Box::pin(is_only_assistant(&self.request.course, session)).await? {
            let names = response.old_key_quizzes.join(", ");
            assistant_note = Some(format!("Ask an instructor to regrade {names} by the new answer key"));
        }

        let is_regraded = has_old_key && assistant_note.is_none() && self.offer_regrade(&response, session).await?;
        if is_regraded {
            for quiz in &response.old_key_quizzes {
                score_notes::warn_about_typed(&AssignmentRef::new(&self.request.course, quiz), session).await;
            }
        }
        Ok(Updated {
            version: response.version,
            old_key_quizzes: response.old_key_quizzes,
            is_regraded,
            assistant_note,
        })
    }
}

/// Returns a regrade request for each quiz that was scored with the updated question's old answer key.
fn regrades(update: &v1::UpdateItemRequest, response: &v1::UpdateItemResponse) -> Vec<v1::RegradeItemRequest> {
    let regrade = |quiz: &String| v1::RegradeItemRequest {
        course: update.course.clone(),
        assignment: quiz.clone(),
        regrade: Some(v1::ItemRegrade {
            item: update.number,
            rule: v1::RegradeRule::NewKey.into(),
            version: response.version,
            ..Default::default()
        }),
        reason: "the answer key was corrected".into(),
        ..Default::default()
    };
    response.old_key_quizzes.iter().map(regrade).collect()
}

/// Returns the number of a variant's original.
fn original_of(item: &v1::Item) -> Option<u32> {
    Some(item.content.as_ref()?.variant_of).filter(|number| *number != 0)
}

/// Returns the start of a question's text for a list. A variant names its original first.
fn summary(content: &v1::ItemContent) -> String {
    let start = first_line(&content.prompt);
    if content.variant_of == 0 { start } else { format!("Variant of {}: {start}", content.variant_of) }
}

/// Names a question's kind, such as `short text`.
fn kind_label(content: &v1::ItemContent) -> String {
    kind_name(content.kind()).replace('_', " ")
}

/// Turns a material's title into a topic, such as `loops` for `Lecture 3: Loops`.
fn topic_of(title: &str) -> String {
    const UNITS: [&str; 9] = ["lecture", "week", "chapter", "part", "notes", "lesson", "unit", "day", "module"];
    let mut title = title.to_lowercase();
    // A title without spaces is usually a file's name.
    if !title.contains(' ') && title.contains(char::is_alphabetic) {
        title = title.replace(['-', '_'], " ");
    }

    let words: Vec<&str> = title.split_whitespace().collect();
    let is_numbering = |word: &str| !word.contains(char::is_alphabetic);

    let has_unit = matches!(words[..], [unit, number, ..] if UNITS.contains(&unit) && is_numbering(number));
    let name: Vec<&str> = words.into_iter().skip(has_unit.into()).skip_while(|word| is_numbering(word)).collect();
    if name.is_empty() { title } else { name.join(" ") }
}
