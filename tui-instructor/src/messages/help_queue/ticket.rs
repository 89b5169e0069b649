//! Reads everything that helps with one ticket: the code, the test's result and what the tutor has said.

use lectern_diagnosis::TestQuestion;
use lectern_frontend::features::checks::check;
use lectern_frontend::features::coursework::source::Source;
use lectern_frontend::features::messages::threads::{Conversation, ThreadMessages};
use lectern_frontend::session::{OptionalRead as _, Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

/// The number of files whose content is shown.
const MAX_FILES: usize = 10;
/// The number of the tutor's answers that are shown.
const MAX_HINTS: usize = 5;

/// One ticket with its files. Its screen decides when to reload it.
#[derive(Clone, Debug, PartialEq)]
pub struct TicketDetails {
    pub course: String,
    pub number: u64,
}

/// The result of [`TicketDetails`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Details {
    pub ticket: v1::Ticket,
    /// The number of the shared submission, or 0.
    pub attempt: u32,
    pub check: Option<v1::Check>,
    /// Each file's name, and its text if that is shown. The file that the failing test is about comes first.
    pub files: Vec<(String, Option<String>)>,
    /// The tutor's latest answers, newest first.
    pub hints: Vec<Hint>,
    pub can_grade: bool,
    pub has_rubric: bool,
}

/// One of the tutor's answers, with the student's question.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Hint {
    pub question: String,
    pub answer: String,
}

impl Details {
    /// Returns the output of the ticket's test, if the shared work fails it.
    pub fn failure(&self) -> Option<String> {
        let report = self.check.as_ref()?.report.as_ref()?;
        let test = report.tests.iter().find(|test| test.name == self.ticket.test && !test.passed)?;
        Some(lectern_diagnosis::with_local_paths(&check::visible_output(test, report)))
    }
}

impl Query for TicketDetails {
    type Output = Details;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Details> {
        let found = session.call(v1::GetTicketRequest { course: self.course.clone(), number: self.number }).await?;
        let ticket = found.ticket.unwrap_or_default();
        let mut details = Details { ticket, attempt: found.attempt, check: found.check, ..Details::default() };

        let failure = format!("{} {}", details.ticket.test, details.failure().unwrap_or_default());
        details.files = read_files(found.files, &failure, session).await?;
        if !found.text.is_empty() {
            details.files.push(("text".into(), Some(lectern_frontend::text::clean_body(&found.text))));
        }

        for number in found.tutor_chats {
            let chat = ThreadMessages { course: self.course.clone(), number }.run(session).await.if_available()?;
            details.hints.extend(chat.iter().flat_map(hints));
        }
        details.hints.truncate(MAX_HINTS);

        if let Some(student) = details.ticket.student.as_ref().filter(|_| details.ticket.check_off) {
            let request = v1::GetMarkingRequest {
                course: self.course.clone(),
                assignment: details.ticket.assignment_slug.clone(),
                user: student.username.clone(),
                attempt: 0,
            };
            let marks = session.call(request).await.if_available()?;
            details.can_grade = marks.is_some();
            details.has_rubric = marks.is_some_and(|it| it.marking.is_some());
        }
        Ok(details)
    }
}

async fn read_files(
    mut files: Vec<v1::FileRef>,
    failure: &str,
    session: &Session,
) -> Result<Vec<(String, Option<String>)>> {
    files.sort_by_cached_key(|file| {
        (!is_named_in(&file.name, failure), !lectern_frontend::text::languages::is_code(&file.name))
    });

    let mut read = Vec::new();
    for file in files {
        let is_shown = read.len() < MAX_FILES;
        let text = if is_shown { Source::fetch(&file, Vec::new(), session).await?.text } else { None };
        read.push((file.name, text));
    }
    Ok(read)
}

/// Returns true if `text` has the file's name as a word, with or without its extension.
fn is_named_in(path: &str, text: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let stem = name.split('.').next().unwrap_or(name);
    !stem.is_empty() && text.split(|c: char| !c.is_alphanumeric() && c != '_').any(|word| word == stem)
}

/// Returns the tutor's answers in a chat, newest first.
fn hints(chat: &Conversation) -> Vec<Hint> {
    let mut question = String::new();
    let mut hints = Vec::new();
    for message in &chat.messages {
        if message.tutor.is_some() {
            hints.push(Hint { question: std::mem::take(&mut question), answer: message.body.clone() });
        } else {
            // A question about a test also holds code and output.
            question = TestQuestion::parse(&message.body).map_or_else(|| message.body.clone(), |test| test.words);
        }
    }
    hints.reverse();
    hints
}
