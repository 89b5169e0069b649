//! Subcommands for threads and announcements, for both students and staff.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_client::{Code, Reason};
use lectern_proto::v1;
use serde_json::json;

pub use super::queries::{
    AnnouncementList, Conversation, ExamQuestions, ThreadList, ThreadMessages, closed_forum_note,
};
use crate::features::courses::people::Names;
use crate::features::courses::section::SectionArg;
use crate::features::grading::regrade;
use crate::features::json;
use crate::features::messages::tutor;
use crate::session::args::{CourseArg, NumberedArg, ScopeArg};
use crate::session::{Error, Query as _, Result, Session, input};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// The message number of the answer in a published thread. Message 1 is the question.
pub(crate) const PUBLISHED_ANSWER: u32 = 2;

/// Subcommands for question threads.
#[derive(Subcommand, Debug)]
pub enum ThreadCommand {
    /// Ask a question in a course or on an assignment.
    Ask {
        /// `cs101`, or `cs101/hw3` for a question on an assignment.
        scope: ScopeArg,
        /// The question in one line.
        #[arg(long)]
        title: String,
        /// The details of your question.
        #[command(flatten)]
        body: BodyArgs,
        /// Show the question only to the course's staff. This also works during your exam.
        #[arg(long)]
        private: bool,
        /// Hide your name from other students.
        #[arg(long)]
        anonymous: bool,
    },
    /// List the threads of a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// List only unanswered questions.
        #[arg(long)]
        open: bool,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Show a thread, and mark it as read.
    Show {
        /// The thread, such as `cs101/12`.
        thread: NumberedArg,
    },
    /// Reply to a thread.
    #[command(alias = "answer")]
    Reply {
        /// The thread, such as `cs101/12`.
        thread: NumberedArg,
        /// Your reply.
        #[command(flatten)]
        body: BodyArgs,
    },
    /// Close a thread as resolved.
    Resolve {
        /// The thread, such as `cs101/12`.
        thread: NumberedArg,
    },
    /// Reopen a resolved thread.
    Reopen {
        /// The thread, such as `cs101/12`.
        thread: NumberedArg,
    },
}

/// A message body, given on the command line or in a file.
#[derive(Args, Debug)]
#[group(required = true, multiple = false)]
pub struct BodyArgs {
    /// The text; `-` for standard input.
    #[arg(long)]
    pub body: Option<String>,
    /// Read the text from this file; `-` for standard input.
    #[arg(long)]
    pub body_file: Option<PathBuf>,
}

impl BodyArgs {
    /// Returns the body from the argument, the file or standard input.
    pub fn read(&self) -> Result<String> {
        match (&self.body, &self.body_file) {
            (Some(body), _) => input::text_or_stdin(body),
            (None, Some(file)) => input::read_text(file),
            (None, None) => Err(Error::usage("give the text with --body or --body-file")),
        }
    }
}

/// Runs a `thread` subcommand.
pub async fn thread(command: ThreadCommand, session: &Session) -> Result<()> {
    match command {
        ThreadCommand::Ask { scope, title, body, private, anonymous } => {
            let visibility = if private { v1::ThreadVisibility::Private } else { v1::ThreadVisibility::Course };
            let request = v1::CreateThreadRequest {
                course: scope.course,
                assignment: scope.assignment,
                title,
                body: body.read()?,
                visibility: visibility.into(),
                anonymous,
                ..Default::default()
            };
            let thread = session.call(request).await?.thread.unwrap_or_default();
            session.show(json::thread(&thread), || {
                let note = exam_note(&thread).map_or_default(|note| format!(" {note}"));
                format!("Asked as {}/{}.{note}", thread.course_slug, thread.number)
            })
        }
        ThreadCommand::List { course, open, section } => list(&course, open, &section, session).await,
        ThreadCommand::Show { thread } => show(&thread, session).await,
        ThreadCommand::Reply { thread, body } => {
            let request =
                v1::ReplyThreadRequest { course: thread.course.clone(), number: thread.number, body: body.read()? };
            let response = session.call(request).await?;
            let message = response.message.unwrap_or_default();
            session.show(json::message(&message), || format!("Sent as message {} in {thread}.", message.number))
        }
        ThreadCommand::Resolve { thread } => set_state(&thread, v1::ThreadState::Resolved, session).await,
        ThreadCommand::Reopen { thread } => set_state(&thread, v1::ThreadState::Open, session).await,
    }
}

async fn list(course: &CourseArg, open_only: bool, section: &SectionArg, session: &Session) -> Result<()> {
    let request = v1::ListThreadsRequest { course: course.to_string(), open_only, ..Default::default() };
    let all = session.all_pages(request).await?;
    let closed_note = closed_forum_note(&all);
    let threads = section.filter(&course.to_string(), all.threads, session).await?;
    let value = json::list("threads", threads.iter().map(json::thread).collect());
    session.show(value, || {
        let names = Names::new(threads.iter().filter_map(|thread| thread.author.as_ref()));
        let rows = threads.iter().map(|thread| {
            let label = match thread.asked_of() {
                v1::AskedOf::Tutor => "[tutor] ",
                _ if thread.from_staff => "[from staff] ",
                _ => "",
            };
            vec![
                format!("{}/{}", thread.course_slug, thread.number),
                format!("{label}{}", thread.title),
                author(thread.author.as_ref(), &names, "anonymous"),
                describe_state(thread).into(),
                if thread.unread_count > 0 { format!("{} new", thread.unread_count) } else { String::new() },
                text::time(thread.updated_at_ms),
            ]
        });
        let columns = [keep("thread"), cut("title"), cut("asked by"), keep("state"), keep(""), spare("last")];
        match &closed_note {
            Some(note) => {
                let table = text::table(&columns, rows, "You have no questions to show.");
                format!(
                    "{table}\n{note}\nTo ask the staff privately, run `ask {} QUESTION`.",
                    text::clean(&all.running_exam)
                )
            }
            None => text::table(&columns, rows, if open_only { "No open questions." } else { "No questions yet." }),
        }
    })
}

pub(crate) async fn read(thread: &NumberedArg, session: &Session) -> Result<(v1::Thread, Vec<v1::ThreadMessage>)> {
    let found = ThreadMessages { course: thread.course.clone(), number: thread.number }.run(session).await?;
    Ok((found.thread, found.messages))
}

async fn show(thread: &NumberedArg, session: &Session) -> Result<()> {
    let (head, messages) = read(thread, session).await?;
    let read = v1::MarkReadRequest {
        course: thread.course.clone(),
        thread_number: thread.number,
        through_message: messages.last().map_or(0, |message| message.number),
        ..Default::default()
    };
    session.call(read).await?;
    let value = json!({
        "thread": json::thread(&head), "messages": messages.iter().map(json::message).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let state = describe_state(&head);
        let mut blocks = vec![format!("{thread} – {} ({state})", text::clean(&head.title))];
        let regrade_status =
            |regrade| format!("Regrade request: {}", regrade::describe_status(regrade, regrade::STAFF));
        blocks.extend(head.regrade.as_ref().map(regrade_status));
        blocks.extend(exam_note(&head));
        blocks.extend(publication_status(&head, &messages).map(str::to_owned));
        let names = Names::new(messages.iter().filter_map(|message| message.author.as_ref()));
        blocks.extend(messages.iter().map(|message| {
            let mut role = if message.from_staff { vec!["staff".into()] } else { tutor::answer_labels(message) };
            role.extend(hidden_label(message));
            let role = if role.is_empty() { String::new() } else { format!(" ({})", role.join("; ")) };
            let who = author(message.author.as_ref(), &names, "anonymous");
            let body = if message.held && message.body.is_empty() { tutor::HELD } else { &message.body };
            let (number, at) = (message.number, text::time(message.created_at_ms));
            format!("{number}. {who}{role}, {at}:\n{}", text::clean_body(body))
        }));
        blocks.join("\n\n")
    })
}

/// Names a thread's state. A message from the staff answers no question until the student has replied.
pub fn describe_state(thread: &v1::Thread) -> &'static str {
    match thread.state() {
        v1::ThreadState::Answered if thread.from_staff && thread.message_count == 1 => "sent",
        v1::ThreadState::Open => "open",
        v1::ThreadState::Answered => "answered",
        v1::ThreadState::Resolved => "resolved",
        v1::ThreadState::Unspecified => "",
    }
}

/// Returns a sentence that says why the class can't read a thread yet, if an exam keeps it private.
pub fn exam_note(thread: &v1::Thread) -> Option<String> {
    let exam = text::clean(&thread.assignment_slug);
    thread.awaits_exam_end.then(|| format!("The thread stays private until {exam} has closed for everybody."))
}

/// Returns the label "hidden by NAME" for a hidden message. The label is shown to users who can still read the message.
pub fn hidden_label(message: &v1::ThreadMessage) -> Option<String> {
    message.hidden_by.as_ref().map(|by| format!("hidden by {}", text::clean(&by.name)))
}

async fn set_state(thread: &NumberedArg, state: v1::ThreadState, session: &Session) -> Result<()> {
    let request =
        v1::SetThreadStateRequest { course: thread.course.clone(), number: thread.number, state: state.into() };
    let changed = session.call(request).await?.thread.unwrap_or_default();
    session.show(json::thread(&changed), || {
        format!("{thread} is {}.", json::enum_name(changed.state().as_str_name(), "THREAD_STATE"))
    })
}

fn author(person: Option<&v1::PersonRef>, names: &Names, fallback: &str) -> String {
    match person {
        Some(person) if !person.name.is_empty() => names.name(person),
        _ => fallback.into(),
    }
}

/// Announcement subcommands available to both students and staff.
#[derive(Subcommand, Debug)]
pub enum AnnouncementCommand {
    /// Print the announcements of a course, newest first, and mark them as read.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The maximum number of announcements to print.
        #[arg(long, default_value_t = 20)]
        limit: usize,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Show an announcement, and mark it as read.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The announcement's id, as shown by `announcement list`.
        announcement: String,
    },
}

/// Runs an `announcement` subcommand.
pub async fn announcement(command: AnnouncementCommand, session: &Session) -> Result<()> {
    match command {
        AnnouncementCommand::List { course, limit, section } => {
            let fetched = announcements(&course, if section.section.is_some() { usize::MAX } else { limit }, session);
            let mut announcements = section.filter(&course.to_string(), fetched.await?, session).await?;
            announcements.truncate(limit);
            for announcement in &announcements {
                mark_announcement_read(&course, announcement, session).await?;
            }
            let value = json::list("announcements", announcements.iter().map(json::announcement).collect());
            session.show(value, || {
                let blocks: Vec<String> = announcements.iter().map(describe_announcement).collect();
                if blocks.is_empty() { "No announcements yet.".into() } else { blocks.join("\n\n") }
            })
        }
        AnnouncementCommand::Show { course, announcement } => {
            let all = announcements(&course, usize::MAX, session).await?;
            let found = all.into_iter().find(|it| it.announcement_id == announcement).ok_or_else(|| {
                let message = format!("{course} has no announcement {announcement}");
                Error::refused(Code::NotFound, Reason::NotFound, message)
            })?;
            mark_announcement_read(&course, &found, session).await?;
            session.show(json::announcement(&found), || describe_announcement(&found))
        }
    }
}

async fn announcements(course: &CourseArg, limit: usize, session: &Session) -> Result<Vec<v1::Announcement>> {
    AnnouncementList { course: course.to_string(), limit }.run(session).await
}

async fn mark_announcement_read(course: &CourseArg, announcement: &v1::Announcement, session: &Session) -> Result<()> {
    if announcement.unread {
        let announcement_id = announcement.announcement_id.clone();
        let read = v1::MarkReadRequest { course: course.to_string(), announcement_id, ..Default::default() };
        session.call(read).await?;
    }
    Ok(())
}

/// Returns the label "edited by NAME, TIME", or `None` if the announcement was never edited.
pub fn edited_label(announcement: &v1::Announcement, format_time: impl Fn(i64) -> String) -> Option<String> {
    let by = text::clean(&announcement.edited_by.as_ref()?.name);
    Some(format!("edited by {by}, {}", format_time(announcement.edited_at_ms?)))
}

/// Returns a label such as "correction of midterm for Lab 1", or `None` for an announcement to the whole course.
pub fn audience_label(announcement: &v1::Announcement) -> Option<String> {
    let sections = crate::features::courses::section::audience(&announcement.sections);
    if announcement.assignment_slug.is_empty() {
        return sections;
    }

    let sections = sections.map_or_default(|it| format!(" {it}"));
    Some(format!("correction of {}{sections}", text::clean(&announcement.assignment_slug)))
}

fn describe_announcement(announcement: &v1::Announcement) -> String {
    let new = if announcement.unread { " · new" } else { "" };
    let edited = edited_label(announcement, text::time).map_or_default(|label| format!(", {label}"));
    let audience = audience_label(announcement).map_or_default(|it| format!(", {it}"));
    format!(
        "{} – {}, {}{audience}{edited} ({}){new}\n{}",
        text::clean(&announcement.title),
        author(announcement.author.as_ref(), &Names::default(), "staff"),
        text::time(announcement.created_at_ms),
        announcement.announcement_id,
        text::clean_body(&announcement.body)
    )
}

/// Returns a sentence that says whether the thread's answer is still published or was withdrawn. Returns `None` if the
/// thread was never published.
pub fn publication_status(thread: &v1::Thread, messages: &[v1::ThreadMessage]) -> Option<&'static str> {
    let visible_message =
        |number| messages.iter().find(|message| message.number == number && message.hidden_by.is_none());
    let is_active = thread.visibility() == v1::ThreadVisibility::Course
        && visible_message(1).is_some()
        && visible_message(PUBLISHED_ANSWER).is_some_and(|answer| answer.endorsed_by.is_some());
    thread.published.then_some(if is_active {
        "Published: the tutor shows this answer to students who ask the same."
    } else {
        "Withdrawn: the tutor doesn't show this answer."
    })
}
