//! The `queue` subcommands.

use std::io::{self, Write};
use std::time::Duration;

use lectern_client::outbox::is_cluster_unavailable;
use lectern_client::{Code, EventStream, LocalFile, Reason, WatchItem};
use lectern_frontend::features::messages::help_queue::{self, HelpQueues, answer_json, queue_json, ticket_json};
use lectern_frontend::session::{Change as _, Error, Query, Result, Session, input, output};
use lectern_proto::v1::{self, TicketState};
use lectern_tui_kit::attention::Attention;
use serde_json::{Value, json};

use super::args::{JoinArgs, QueueCommand};
use super::{Join, Topic, set_state, wording};
use crate::checks::run::find_work;

/// The stream of events may start just after the first read. One early read makes up for what it has missed.
const FIRST_READ_AFTER: Duration = Duration::from_secs(1);
/// The longest time between two reads while waiting.
const READ_INTERVAL: Duration = Duration::from_mins(1);

pub async fn run(command: QueueCommand, session: &Session) -> Result<()> {
    match command {
        QueueCommand::Join(args) => Box::pin(join(args, session)).await,
        QueueCommand::Status { course, wait } => status(&course, wait, session).await,
        QueueCommand::Pause { course } => update(set_state(&course, TicketState::Paused), session).await,
        QueueCommand::Resume { course, seat } => {
            update(v1::UpdateTicketRequest { seat, ..set_state(&course, TicketState::Waiting) }, session).await
        }
        QueueCommand::Leave { course } => update(set_state(&course, TicketState::Left), session).await,
    }
}

async fn update(request: v1::UpdateTicketRequest, session: &Session) -> Result<()> {
    let advice = format!("see: queue status {}", request.course);
    let ticket = session.call(request).await.map_err(|error| error.if_not_found(advice))?.ticket.unwrap_or_default();
    session.show(json!({ "ticket": ticket_json(&ticket) }), || wording::standing(&ticket))
}

/// Refuses the staff if anybody waits, because they are sent everybody's tickets.
async fn read_as_student(course: &str, session: &Session) -> Result<v1::GetHelpQueueResponse> {
    let found = HelpQueues::of(course).run(session).await?;
    if found.tickets.is_empty() {
        return Ok(found);
    }

    let details = session.call(v1::GetCourseRequest { course: course.to_owned() }).await?.course;
    if details.unwrap_or_default().my_type() != v1::EnrollmentType::Student {
        let message = format!("only students wait in the help queue of {course}");
        let advice = format!("to see who is waiting, run: lectern-instructor queue list {course}");
        return Err(Error::refused(Code::PermissionDenied, Reason::WrongRole, message).if_refused(advice));
    }
    Ok(found)
}

async fn status(course: &str, wait: bool, session: &Session) -> Result<()> {
    let found = read_as_student(course, session).await?;
    if wait {
        let not_waiting = || refusal(format!("you are not in the help queue of {course}"));
        let ticket = found.tickets.into_iter().next().ok_or_else(not_waiting)?;
        let ticket = await_turn(course, ticket, session).await?;
        return session.show(json!({ "ticket": ticket_json(&ticket) }), || wording::standing(&ticket));
    }

    let ticket = found.tickets.first().or(found.ended.as_ref());
    let queues: Vec<Value> = found.queues.iter().map(queue_json).collect();
    session.show(json!({ "queues": queues, "ticket": ticket.map(ticket_json) }), || {
        let mut lines: Vec<String> = found.queues.iter().map(|it| help_queue::describe(it, found.now_ms)).collect();
        if lines.is_empty() {
            lines.push(wording::no_queue(course, &found));
        }
        lines.extend(ticket.map(wording::standing));
        if found.tickets.is_empty() && found.queues.iter().any(|queue| queue.open) {
            lines.push(format!("To join: queue join {course} --at SEAT QUESTION"));
        }
        lines.join("\n")
    })
}

async fn join(args: JoinArgs, session: &Session) -> Result<()> {
    let mut topic =
        Topic { course: args.scope.course.clone(), assignment: args.scope.assignment.clone(), test: String::new() };
    if topic.assignment.is_empty() && (args.check_off || args.test.is_some() || !args.paths.is_empty()) {
        let example = format!("{}/hw1", topic.course);
        return Err(Error::usage(format!("files, --test and --check-off need an assignment, such as {example}")));
    }
    require_joinable(&topic.course, session).await?;

    let mut preview = topic.preview(session).await?;
    if args.check_off && !preview.allows_check_off {
        let message = format!("your instructor hasn't allowed check-offs for {}", topic.assignment_ref());
        return Err(refusal(message).if_refused("join without --check-off"));
    }
    if let Some(name) = &args.test {
        topic.test = full_name(name, &preview.failing_tests)?;
        if let Some(doubt) = wording::unknown_test(&topic.test, &preview) {
            note(&doubt, session);
        }
        preview = topic.preview(session).await?;
    }

    let files = files_to_send(&args, &topic, &preview, session)?;
    if !agrees(&args, &preview, &files, session)? {
        return Err(Error::refused(Code::Cancelled, Reason::Cancelled, "you did not join, and nothing was sent"));
    }

    let request = v1::JoinHelpQueueRequest {
        place: args.place.unwrap_or_default(),
        seat: args.seat.unwrap_or_default(),
        question: args.question.unwrap_or_default(),
        check_off: args.check_off,
        without_submission: args.no_code,
        ..topic.to_request()
    };
    let mut ticket = Join { request, files }.apply(session).await?;
    if args.wait {
        ticket = await_turn(&topic.course, ticket, session).await?;
    }

    let answers: Vec<Value> = preview.answers.iter().map(answer_json).collect();
    session.show(json!({ "ticket": ticket_json(&ticket), "answers": answers }), || wording::standing(&ticket))?;
    if !args.wait {
        note(
            &format!("To hear when it is your turn, open the app or run: queue status {} --wait", topic.course),
            session,
        );
    }
    Ok(())
}

/// Fails before any question is asked or any file is sent.
async fn require_joinable(course: &str, session: &Session) -> Result<()> {
    let found = read_as_student(course, session).await?;
    if let Some(ticket) = found.tickets.first() {
        let message = format!("you are already in the queue. {}", wording::standing(ticket).trim_end_matches('.'));
        let advice = format!("to ask something else, first run: queue leave {course}");
        return Err(Error::refused(Code::AlreadyExists, Reason::DuplicateName, message).if_refused(advice));
    }
    if !found.queues.iter().any(|queue| queue.open) {
        return Err(refusal(wording::no_queue(course, &found)));
    }
    Ok(())
}

/// Completes a part of a failing test's name. Another name may be that of a test that failed on this machine.
fn full_name(name: &str, failing: &[String]) -> Result<String> {
    let lower = name.to_lowercase();
    let found: Vec<&str> = failing.iter().map(String::as_str).filter(|it| it.to_lowercase().contains(&lower)).collect();
    match found[..] {
        [only] => Ok(only.to_owned()),
        [_, _, ..] if !found.contains(&name) => {
            Err(Error::usage(format!("several failing tests match \"{name}\": {}", found.join("; "))))
        }
        _ => Ok(name.to_owned()),
    }
}

fn files_to_send(
    args: &JoinArgs,
    topic: &Topic,
    preview: &v1::PreviewTicketResponse,
    session: &Session,
) -> Result<Vec<LocalFile>> {
    if args.paths.is_empty() {
        return Ok(Vec::new());
    }
    if !preview.files_refusal.is_empty() {
        return Err(refusal(preview.files_refusal.clone()).if_refused("join without files"));
    }
    for path in &args.paths {
        path.metadata().map_err(|error| Error::io(path, error))?;
    }
    Ok(find_work(Some(topic.assignment_ref()), &args.paths, &args.folder, session)?.1)
}

/// Shows the staff's answers and what they will see, and asks whether to join.
fn agrees(
    args: &JoinArgs,
    preview: &v1::PreviewTicketResponse,
    files: &[LocalFile],
    session: &Session,
) -> Result<bool> {
    let mut paragraphs: Vec<String> = preview.answers.iter().map(wording::answer).collect();
    if files.is_empty() {
        let code = wording::submission(preview).filter(|_| !args.no_code);
        paragraphs.push(wording::disclosure(preview, code.as_deref()));
    } else {
        paragraphs.push(wording::disclosure(preview, Some("your working files")));
        paragraphs.push(wording::sending(files, preview));
    }
    let notice = lectern_frontend::text::wrapped(&paragraphs.join("\n\n"), output::stderr_width());

    if input::is_interactive(session) && !args.yes {
        return match files {
            [] => input::confirm_default_yes(&notice, "Join the queue?"),
            _ => input::confirm_with(&notice, "Send the files and join?"),
        };
    }
    note(&notice, session);
    if !files.is_empty() && !args.yes {
        return Err(Error::usage("add --yes to send these files to the staff, or join without them"));
    }
    Ok(true)
}

/// Follows the ticket until it is the student's turn. Fails if the turn won't come by itself.
async fn await_turn(course: &str, mut ticket: v1::Ticket, session: &Session) -> Result<v1::Ticket> {
    let terminal: Box<dyn Write> =
        if output::stderr_is_terminal() { Box::new(io::stderr()) } else { Box::new(io::sink()) };
    let mut attention = Attention::new(terminal);
    let mut events = session.client().watch(0, vec![course.to_owned()]);
    let mut patience = FIRST_READ_AFTER;
    let mut shown = String::new();

    // A terminal that is gone needs no title and no bell, so those errors are ignored.
    while matches!(ticket.state(), TicketState::Waiting | TicketState::Paused) && !ticket.not_found {
        let _ = attention.set_title(Some(wording::window_title(&ticket)));
        if shown != wording::standing(&ticket) {
            shown = wording::standing(&ticket);
            note(&shown, session);
        }

        tokio::select! {
            changed = tokio::time::timeout(patience, next_change(&mut events)) => changed.unwrap_or(Ok(()))?,
            Ok(()) = tokio::signal::ctrl_c() => {
                return Err(Error::interrupted(format!("you are still in the queue. To leave it: queue leave {course}")));
            }
        }

        patience = READ_INTERVAL;
        match HelpQueues::of(course).run(session).await {
            Ok(found) => {
                let ended = || refusal(wording::no_queue(course, &found));
                ticket = found.tickets.first().or(found.ended.as_ref()).cloned().ok_or_else(ended)?;
            }
            Err(error) if is_cluster_unavailable(&error) || error.is_transient() => patience = FIRST_READ_AFTER,
            Err(error) => return Err(error),
        }
    }

    let _ = attention.ring();
    match ticket.state() {
        TicketState::Taken => {
            let _ = attention.set_title(Some(wording::window_title(&ticket)));
            attention.leave_title();
            Ok(ticket)
        }
        TicketState::Done => Ok(ticket),
        TicketState::Paused => {
            Err(refusal(wording::standing(&ticket)).if_refused(format!("run: queue resume {course} --at SEAT")))
        }
        _ => Err(refusal(wording::standing(&ticket))),
    }
}

async fn next_change(events: &mut EventStream) -> Result<()> {
    while let Some(item) = events.next().await {
        match item? {
            WatchItem::Event(event) if !HelpQueues::EVENTS.contains(&event.kind()) => {}
            _ => return Ok(()),
        }
    }
    Err(Error::interrupted("the server's events have stopped"))
}

fn refusal(sentence: impl Into<String>) -> Error {
    Error::refused(Code::FailedPrecondition, Reason::WrongState, sentence.into().trim_end_matches('.'))
}

fn note(message: &str, session: &Session) {
    if !session.is_json() {
        session.note(message);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn test_can_be_named_by_a_part() {
        let failing = ["minutes: a day", "minutes: a day and a half", "change"].map(String::from);
        let full = |name| full_name(name, &failing).map_err(|error| error.to_string());

        assert_eq!(full("HALF").unwrap(), "minutes: a day and a half");
        assert_eq!(full("minutes: a day").unwrap(), "minutes: a day");
        assert_eq!(full("public").unwrap(), "public");
        assert!(full("minutes").unwrap_err().contains("several"));
    }

    #[test]
    fn mistyped_test_is_pointed_out() {
        let preview = v1::PreviewTicketResponse { attempt: 2, failing_tests: vec!["day".into()], ..Default::default() };

        assert!(wording::unknown_test("week", &preview).unwrap().starts_with("Attempt 2 fails no test named"));
        assert_eq!(wording::unknown_test("day", &preview), None);
        assert_eq!(wording::unknown_test("week", &v1::PreviewTicketResponse::default()), None);
    }
}
