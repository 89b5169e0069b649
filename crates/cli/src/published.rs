//! Published answers: the staff reword a question, and the tutor shows their answer to the next student who asks it.

use clap::Args;
use lectern_client::{ClientError, Code};
use lectern_proto::v1;

use crate::args::{NumberedArg, ScopeArg};
use crate::{Error, Result, Session, input, json, text, threads};

/// Shorter parts of a name are initials or particles.
const LEAST_NAME_LETTERS: usize = 3;

/// The arguments of `thread publish`.
#[derive(Args, Debug)]
pub struct PublishArgs {
    /// `cs101`, or `cs101/hw3` for a question on an assignment.
    pub scope: ScopeArg,
    /// The question in one line, in your words.
    #[arg(long)]
    pub question: String,
    /// Take the last answer in this thread that is endorsed or by the staff.
    #[arg(long, value_name = "NUMBER", required_unless_present = "answer", conflicts_with = "answer")]
    pub thread: Option<u64>,
    /// The answer (Markdown); `-` for standard input.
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
            let words =
                format!("{source} has no answer that is endorsed or by the staff; endorse one, or use --answer");
            Error::refused(Code::FailedPrecondition, "WRONG_STATE", words)
        })?;
        if let Some(name) = thread.author.as_ref().and_then(|asker| named(asker, &[&question, &answer.body])) {
            let words = format!("the text names {name}, who asked; reword it, and use --answer instead of --thread");
            return Err(Error::usage(words));
        }
        if assignment.is_empty() {
            assignment = thread.assignment_slug;
        }
        answer.body.clone()
    } else {
        input::words(&answer.unwrap_or_default())?
    };
    if answer.trim().is_empty() {
        return Err(Error::usage("the answer is empty; nothing was published"));
    }
    let thread = confirmed(session.call(request(course, assignment, question, answer.clone())).await?)?;
    session.show(json::thread(&thread), || {
        let (course, number, answer) = (&thread.course_slug, thread.number, text::clean_body(answer.trim()));
        format!("Published as {course}/{number}. The tutor shows this answer to students who ask the same:\n\n{answer}")
    })
}

/// Makes the request that publishes an answer. It names no visibility, so a server that ignores the answer keeps the question private.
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

/// Returns the new thread, or an error if the server has ignored its answer.
pub fn confirmed(response: v1::CreateThreadResponse) -> std::result::Result<v1::Thread, ClientError> {
    let thread = response.thread.unwrap_or_default();
    if thread.published {
        return Ok(thread);
    }
    let words = format!(
        "the server can't publish answers until it is upgraded; only the question was saved, for the staff, as {}/{}",
        thread.course_slug, thread.number
    );
    Err(ClientError::refused(Code::FailedPrecondition, "WRONG_STATE", words))
}

/// Returns the last answer in a thread that the staff wrote or endorsed, and that is not hidden.
pub fn last_approved<'a>(thread: &v1::Thread, messages: &'a [v1::ThreadMessage]) -> Option<&'a v1::ThreadMessage> {
    messages.iter().rev().find(|message| {
        let is_staffs = message.from_staff && message.author != thread.author;
        (is_staffs || message.endorsed_by.is_some()) && message.hidden_by.is_none()
    })
}

/// Returns the username of a person, or a part of their name, if one of the texts has it as a word.
pub fn named(person: &v1::PersonRef, texts: &[&str]) -> Option<String> {
    let names = person.name.split(|c: char| !c.is_alphabetic()).chain([person.username.as_str()]);
    let has = |text: &str, name: &str| {
        let is_edge = |c: Option<char>| c.is_none_or(|c| !c.is_alphanumeric());
        text.match_indices(name)
            .any(|(at, _)| is_edge(text[..at].chars().next_back()) && is_edge(text[at + name.len()..].chars().next()))
    };
    let mut names = names.filter(|name| name.chars().count() >= LEAST_NAME_LETTERS);
    names.find(|name| texts.iter().any(|text| has(text, name))).map(text::clean)
}

/// Returns whether a message is the published answer of its thread.
pub fn is_answer(thread: &v1::Thread, message: &v1::ThreadMessage) -> bool {
    thread.published && message.number == threads::PUBLISHED_ANSWER
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_found_as_a_whole_word() {
        let zoe = v1::PersonRef { username: "z.adel".into(), name: "Zoë de Adel".into(), ..Default::default() };
        assert_eq!(named(&zoe, &["Why?", "Hi Zoë, it ends."]).as_deref(), Some("Zoë"));
        assert_eq!(named(&zoe, &["See /home/z.adel/a.py"]).as_deref(), Some("z.adel"));
        assert_eq!(named(&zoe, &["In Adelaide, de facto."]), None);
    }

    #[test]
    fn a_server_that_ignores_the_answer_has_published_nothing() {
        let response =
            |published| v1::CreateThreadResponse { thread: Some(v1::Thread { published, ..Default::default() }) };
        assert!(confirmed(response(true)).is_ok());
        assert!(confirmed(response(false)).unwrap_err().is_refused_for("WRONG_STATE"));
    }
}
