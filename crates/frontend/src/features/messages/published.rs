//! Published answers. The staff reword a question and publish it with an answer, and the tutor shows that answer to
//! students who ask the same question.

use clap::Args;
use lectern_client::{Code, Reason};
use lectern_proto::v1;

use crate::features::json;
use crate::features::messages::threads;
use crate::session::args::{NumberedArg, ScopeArg};
use crate::session::{Error, Result, Session, input};
use crate::text;

/// `find_name` ignores name parts shorter than this, because they are initials or particles such as "de".
const MIN_NAME_CHARS: usize = 3;

/// The arguments of `thread publish`.
#[derive(Args, Debug)]
pub struct PublishArgs {
    /// The course (`cs101`), or the assignment that the question is about (`cs101/hw3`).
    pub scope: ScopeArg,
    /// The question on one line, in your own words.
    #[arg(long)]
    pub question: String,
    /// Use this thread's last answer that staff wrote or endorsed.
    #[arg(long, value_name = "NUMBER", required_unless_present = "answer", conflicts_with = "answer")]
    pub thread: Option<u64>,
    /// The answer; `-` for standard input.
    #[arg(long)]
    pub answer: Option<String>,
}

/// Publishes a question with its answer.
pub async fn publish(args: PublishArgs, session: &Session) -> Result<()> {
    session.require_token()?;
    let PublishArgs { scope: ScopeArg { course, mut assignment }, question, thread, answer } = args;
    let answer = if let Some(number) = thread {
        let source = NumberedArg { course: course.clone(), number };
        let (thread, messages) = threads::read(&source, session).await?;
        let answer = last_approved(&thread, &messages).ok_or_else(|| {
            let message =
                format!("{source} has no answer that is endorsed or by the staff; endorse one, or use --answer");
            Error::refused(Code::FailedPrecondition, Reason::WrongState, message)
        })?;
        if let Some(name) = thread.author.as_ref().and_then(|asker| find_name(asker, &[&question, &answer.body])) {
            let message = format!("the text names {name}, who asked; reword it, and use --answer instead of --thread");
            return Err(Error::usage(message));
        }
        if assignment.is_empty() {
            assignment = thread.assignment_slug;
        }
        answer.body.clone()
    } else {
        input::text_or_stdin(&answer.unwrap_or_default())?
    };
    if answer.trim().is_empty() {
        return Err(Error::usage("the answer is empty; nothing was published"));
    }
    let thread = session.call(request(course, assignment, question, answer.clone())).await?.thread.unwrap_or_default();
    session.show(json::thread(&thread), || {
        let (course, number, answer) = (&thread.course_slug, thread.number, text::clean_body(answer.trim()));
        let note = super::threads::exam_note(&thread).map_or_default(|note| format!("\n\n{note}"));
        format!("Published as {course}/{number}. The tutor shows this answer to students who ask the same:\n\n{answer}{note}")
    })
}

/// Builds the request that publishes an answer.
pub fn request(course: String, assignment: String, question: String, answer: String) -> v1::CreateThreadRequest {
    v1::CreateThreadRequest {
        course,
        assignment,
        title: question.clone(),
        body: question,
        answer,
        ..Default::default()
    }
}

/// Returns the thread's last visible answer that was written or endorsed by staff.
pub fn last_approved<'a>(thread: &v1::Thread, messages: &'a [v1::ThreadMessage]) -> Option<&'a v1::ThreadMessage> {
    messages.iter().rev().find(|message| {
        let is_staff_reply = message.from_staff && message.author != thread.author;
        (is_staff_reply || message.endorsed_by.is_some()) && message.hidden_by.is_none()
    })
}

/// Searches the texts for the person's username or any part of their name. Only whole words match. Returns the first
/// match.
pub fn find_name(person: &v1::PersonRef, texts: &[&str]) -> Option<String> {
    let names = person.name.split(|c: char| !c.is_alphabetic()).chain([person.username.as_str()]);
    let contains_word = |text: &str, name: &str| {
        let is_boundary = |c: Option<char>| c.is_none_or(|c| !c.is_alphanumeric());
        text.match_indices(name).any(|(at, _)| {
            is_boundary(text[..at].chars().next_back()) && is_boundary(text[at + name.len()..].chars().next())
        })
    };
    let mut names = names.filter(|name| name.chars().count() >= MIN_NAME_CHARS);
    names.find(|name| texts.iter().any(|text| contains_word(text, name))).map(text::clean)
}

/// Returns whether a message is the published answer of its thread.
pub fn is_answer(thread: &v1::Thread, message: &v1::ThreadMessage) -> bool {
    thread.published && message.number == threads::PUBLISHED_ANSWER
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_names_only_as_whole_words() {
        let zoe = v1::PersonRef { username: "z.adel".into(), name: "Zoë de Adel".into(), ..Default::default() };
        assert_eq!(find_name(&zoe, &["Why?", "Hi Zoë, it ends."]).as_deref(), Some("Zoë"));
        assert_eq!(find_name(&zoe, &["See /home/z.adel/a.py"]).as_deref(), Some("z.adel"));
        assert_eq!(find_name(&zoe, &["In Adelaide, de facto."]), None);
    }
}
