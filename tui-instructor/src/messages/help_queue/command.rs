//! The `queue` subcommands.

use lectern_frontend::features::checks::check;
use lectern_frontend::features::json;
use lectern_frontend::features::messages::help_queue::{
    self, HelpQueues, answer_json, minutes, queue_json, ticket_json, wait_ms,
};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change as _, Error, OptionalRead as _, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1::{self, TicketAction, TicketState};
use serde_json::{Value, json};

use super::args::{QueueCommand, TakeArgs, TicketsArgs};
use super::ticket::{Details, TicketDetails};
use super::{AnswerableTest, AnswerableTests, CheckOff, Visits, handle, set_answer, wording};

pub async fn run(command: QueueCommand, session: &Session) -> Result<()> {
    match command {
        QueueCommand::Open { course, place, seconds } => open(&course, place, seconds, session).await,
        QueueCommand::Close { course, place, clear } => {
            let request =
                v1::CloseHelpQueueRequest { course: course.to_string(), place: place.unwrap_or_default(), clear };
            let done = session.call(request).await?;
            let value = json!({ "queue": done.queue.as_ref().map(queue_json), "removed": done.removed });
            session.show(value, || wording::closed(&done))
        }
        QueueCommand::List { course } => list(&course, session).await,
        QueueCommand::Take(args) => Box::pin(take(args, session)).await,
        QueueCommand::Show { course, number } => {
            let details = Box::pin(TicketDetails { course: course.to_string(), number }.run(session)).await?;
            session.show(details_json(&details), || describe(&details))
        }
        QueueCommand::Finish(args) => handle_tickets(args, TicketAction::Finish, session).await,
        QueueCommand::CantFind(args) => handle_tickets(args, TicketAction::CantFind, session).await,
        QueueCommand::PutBack(args) => handle_tickets(args, TicketAction::PutBack, session).await,
        QueueCommand::Remove { course, numbers } => {
            handle_tickets(TicketsArgs { course, numbers }, TicketAction::Remove, session).await
        }
        QueueCommand::CheckOff { course, number } => Box::pin(check_off(&course, number, session)).await,
        QueueCommand::Undo { course } => {
            let tickets = session.call(v1::UndoTicketChangeRequest { course: course.to_string() }).await?.tickets;
            session.show(tickets_json(&tickets), || wording::undone(&tickets))
        }
        QueueCommand::Answer { assignment, test, text, .. } => answer(&assignment, &test, text, session).await,
        QueueCommand::Answers { assignment } => answers(assignment, session).await,
        QueueCommand::Stats { course, days } => {
            let visits = Visits { course: course.to_string(), days: days.unwrap_or(0) }.run(session).await?;
            session.show(visits_json(&visits), || describe_visits(&visits))
        }
    }
}

async fn open(course: &str, place: String, seconds: u32, session: &Session) -> Result<()> {
    // The server judges the closing time by its own clock.
    let now_ms = HelpQueues::of(course).run(session).await?.now_ms;
    let closes_at_ms = now_ms + i64::from(seconds) * 1_000;
    let opened = session.call(v1::OpenHelpQueueRequest { course: course.to_owned(), place, closes_at_ms }).await?;

    let queue = opened.queue.unwrap_or_default();
    session.show(json!({ "queue": queue_json(&queue) }), || {
        let until = text::time(queue.closes_at_ms);
        format!("The queue in {} is open until {until}. Students see it on their home screen.", queue.place)
    })
}

async fn list(course: &str, session: &Session) -> Result<()> {
    let found = HelpQueues::of(course).run(session).await?;
    let mut value = tickets_json(&found.tickets);
    value["queues"] = found.queues.iter().map(queue_json).collect();

    let block = |queue: &v1::HelpQueue| {
        let tickets = found.tickets.iter().filter(|ticket| ticket.queue == queue.number);
        format!("{}\n{}", help_queue::describe(queue, found.now_ms), table(tickets, found.now_ms)).trim_end().to_owned()
    };
    session.show(value, || match &found.queues[..] {
        [] => format!("No help queue is open. To open one: queue open {course} PLACE"),
        queues => queues.iter().map(block).collect::<Vec<_>>().join("\n\n"),
    })
}

fn table<'a>(tickets: impl Iterator<Item = &'a v1::Ticket>, now_ms: i64) -> String {
    let row = |ticket: &v1::Ticket| {
        let waited = minutes(wait_ms(ticket, now_ms));
        let number = ticket.number.to_string();
        vec![
            wording::state(ticket),
            number,
            wording::student(ticket),
            ticket.seat.clone(),
            waited,
            wording::about(ticket),
        ]
    };
    let columns = [keep("turn"), keep("ticket"), cut("student"), cut("seat"), spare("waited"), cut("about")];
    text::table(&columns, tickets.map(row), "")
}

async fn take(args: TakeArgs, session: &Session) -> Result<()> {
    let course = args.course.to_string();
    let request = v1::TakeTicketsRequest {
        course: course.clone(),
        place: args.place.unwrap_or_default(),
        number: args.number.unwrap_or(0),
        same_test: args.group,
        finish_current: !args.keep,
    };
    let taken = session.call(request).await?;

    // A group may be looking at this screen, and must not see one member's code.
    let details = match &taken.tickets[..] {
        [only] => TicketDetails { course, number: only.number }.run(session).await.or_warn("the ticket's code"),
        _ => None,
    };
    let mut value = tickets_json(&taken.tickets);
    value["finished"] = taken.finished.into();
    value["details"] = details.as_ref().map(details_json).into();

    session.show(value, || {
        let rest = details.as_ref().map_or_else(|| table(taken.tickets.iter(), text::now_ms()), describe);
        let finished = match taken.finished {
            0 => String::new(),
            count => format!("Finished with {}. ", text::count(count, "student", "students")),
        };
        format!("{finished}{}\n\n{rest}", wording::taken(&taken.tickets))
    })
}

async fn handle_tickets(args: TicketsArgs, action: TicketAction, session: &Session) -> Result<()> {
    let tickets = session.call(handle(&args.course, action, args.numbers)).await?.tickets;
    session.show(tickets_json(&tickets), || wording::handled(action, &tickets))
}

async fn check_off(course: &str, number: Option<u64>, session: &Session) -> Result<()> {
    let me = session.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default().username;
    let mut tickets = HelpQueues::of(course).run(session).await?.tickets;
    tickets.retain(|ticket| match number {
        Some(number) => ticket.number == number,
        None => ticket.state() == TicketState::Taken && ticket.helper.as_ref().is_some_and(|it| it.username == me),
    });

    let Ok([ticket]) = <[v1::Ticket; 1]>::try_from(tickets) else {
        return Err(Error::usage(format!("name one ticket that is in the queue; see `queue list {course}`")));
    };
    if !ticket.check_off {
        return Err(Error::usage("this student didn't ask for a check-off; `attendance mark` gives points anyway"));
    }

    let name = format!("{course}/{}", ticket.assignment_slug);
    let tickets = CheckOff { course: course.to_owned(), ticket }.apply(session).await?.tickets;
    session.show(tickets_json(&tickets), || {
        format!("Checked off {name}. {}", wording::handled(TicketAction::Finish, &tickets))
    })
}

async fn answer(hw: &AssignmentRef, test: &str, answer: Option<String>, session: &Session) -> Result<()> {
    if answer.as_ref().is_some_and(|it| it.trim().is_empty()) {
        return Err(Error::usage("the answer is empty; to delete it, use --delete"));
    }

    let saved = session.call(set_answer(hw, test, answer.unwrap_or_default())).await;
    let answer =
        saved.map_err(|error| error.if_not_found(format!("for the tests' names, run: queue answers {hw}")))?.answer;
    session.show(json!({ "answer": answer.as_ref().map(answer_json) }), || match answer {
        Some(_) => wording::answered(test),
        None => format!("Deleted the answer to \"{test}\"."),
    })
}

async fn answers(hw: AssignmentRef, session: &Session) -> Result<()> {
    let tests = AnswerableTests(hw).run(session).await?;
    let to_json = |it: &AnswerableTest| json!({ "name": it.name, "failing": it.failing, "answer": it.answer.as_ref().map(answer_json) });
    let row = |test: &AnswerableTest| {
        let failing = test.failing.map_or_default(|count| count.to_string());
        vec![test.name.clone(), failing, test.answer.as_ref().map_or_else(|| "–".into(), |it| it.text.clone())]
    };
    session.show(json::list("tests", tests.iter().map(to_json).collect()), || {
        text::table(&[keep("test"), keep("failing"), cut("answer")], tests.iter().map(row), "No test has failed yet.")
    })
}

fn describe(details: &Details) -> String {
    let ticket = &details.ticket;
    let facts = wording::facts(ticket, text::now_ms()).join(", ");
    let heading = format!("{} (ticket {}): {facts}", wording::student(ticket), ticket.number);
    let mut blocks = vec![heading, ticket.question.clone(), wording::shared_work(details)];

    if !ticket.test.is_empty() {
        blocks.push(format!("✗ {}\n{}", ticket.test, indented(&details.failure().unwrap_or_default())));
    }
    for (name, content) in &details.files {
        blocks.push(format!("{name}\n{}", indented(content.as_deref().unwrap_or("(not shown)"))));
    }
    for hint in &details.hints {
        blocks.push(format!("The tutor, asked \"{}\":\n{}", hint.question.trim(), indented(&hint.answer)));
    }

    let blocks: Vec<&str> = blocks.iter().map(|block| block.trim_end()).filter(|block| !block.is_empty()).collect();
    blocks.join("\n\n")
}

fn indented(text: &str) -> String {
    text.lines().map(|line| format!("    {line}").trim_end().to_owned()).collect::<Vec<_>>().join("\n")
}

fn describe_visits(visits: &v1::GetHelpStatisticsResponse) -> String {
    if visits.queues.is_empty() {
        return "There have been no office hours in this time.".into();
    }

    let cells = |counts: Option<v1::HelpCounts>| {
        let counts = counts.unwrap_or_default();
        let waits = [counts.median_wait_ms, counts.longest_wait_ms].map(wording::optional_wait);
        [counts.tickets, counts.helped].map(|count| count.to_string()).into_iter().chain(waits)
    };
    let queues = visits.queues.iter().map(|row| {
        let queue = row.queue.clone().unwrap_or_default();
        [text::time(queue.opened_at_ms), queue.place].into_iter().chain(cells(row.counts)).collect::<Vec<_>>()
    });
    let tests = visits.tests.iter().map(|row| {
        let test = if row.answered { format!("{} (answered)", row.test) } else { row.test.clone() };
        [row.assignment_slug.clone(), test].into_iter().chain(cells(row.counts)).collect::<Vec<_>>()
    });

    let columns =
        |first, second| [keep(first), cut(second), keep("visits"), keep("helped"), keep("median"), spare("longest")];
    let queues = text::table(&columns("opened", "place"), queues, "");
    let tests = text::table(&columns("assignment", "test"), tests, "");
    format!("{}\n\n{queues}\n\n{tests}", wording::counts(&visits.total.unwrap_or_default()))
}

fn tickets_json(tickets: &[v1::Ticket]) -> Value {
    json::list("tickets", tickets.iter().map(ticket_json).collect())
}

fn details_json(details: &Details) -> Value {
    let files: Vec<Value> = details.files.iter().map(|(name, text)| json!({ "name": name, "text": text })).collect();
    let hints: Vec<Value> =
        details.hints.iter().map(|hint| json!({ "question": hint.question, "answer": hint.answer })).collect();
    json!({
        "ticket": ticket_json(&details.ticket), "attempt": details.attempt,
        "check": details.check.as_ref().map(check::to_json), "files": files, "tutor": hints,
    })
}

fn visits_json(visits: &v1::GetHelpStatisticsResponse) -> Value {
    let counts = |counts: Option<v1::HelpCounts>| {
        let counts = counts.unwrap_or_default();
        json!({
            "visits": counts.tickets, "students": counts.students, "helped": counts.helped, "not_helped": counts.unserved,
            "median_wait_seconds": counts.median_wait_ms.map(|ms| ms / 1_000),
            "longest_wait_seconds": counts.longest_wait_ms.map(|ms| ms / 1_000),
        })
    };
    let queue =
        |it: &v1::QueueCounts| json!({ "queue": it.queue.as_ref().map(queue_json), "counts": counts(it.counts) });
    let test = |it: &v1::TestCounts| json!({ "assignment": it.assignment_slug, "test": it.test, "answered": it.answered, "counts": counts(it.counts) });
    json!({
        "total": counts(visits.total), "queues": visits.queues.iter().map(queue).collect::<Vec<_>>(),
        "tests": visits.tests.iter().map(test).collect::<Vec<_>>(),
    })
}
