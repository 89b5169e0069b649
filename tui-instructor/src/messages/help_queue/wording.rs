//! What the screens and the subcommands say about tickets.

use lectern_frontend::features::checks::check;
use lectern_frontend::features::coursework::folder::join_names;
use lectern_frontend::features::messages::help_queue::{helper_name, minutes, wait_ms};
use lectern_frontend::text;
use lectern_proto::v1::{self, SharedWork, TicketAction, TicketState};

use super::ticket::Details;
use crate::ui::labels;

pub const NOBODY_WAITS: &str = "Nobody is waiting.";

/// Returns the name of a ticket's student, if the user may know it.
pub fn student(ticket: &v1::Ticket) -> String {
    if ticket.restricted { "Another section".into() } else { text::clean(&labels::name(ticket.student.as_ref())) }
}

fn students(tickets: &[v1::Ticket]) -> String {
    let name =
        |ticket: &v1::Ticket| if ticket.restricted { "a student of another section".into() } else { student(ticket) };
    join_names(tickets.iter().map(name))
}

/// Returns a ticket's position, or else its state.
pub fn state(ticket: &v1::Ticket) -> String {
    match ticket.state() {
        TicketState::Waiting | TicketState::Unspecified => ticket.position.to_string(),
        TicketState::Paused if ticket.not_found => "not found".into(),
        TicketState::Paused => "paused".into(),
        TicketState::Taken => "taken".into(),
        TicketState::Done => "done".into(),
        TicketState::Left => "left".into(),
        TicketState::Removed => "removed".into(),
    }
}

/// Says in a few words what a ticket is about.
pub fn about(ticket: &v1::Ticket) -> String {
    let passes_all = ticket.tests.is_some_and(|tests| tests.passed > 0 && tests.failed == 0);
    let problem = match (ticket.check_off, ticket.test.is_empty()) {
        (true, _) if passes_all => "check-off, all tests pass".into(),
        (true, _) => "check-off".into(),
        (false, false) => format!("✗ {}", ticket.test),
        (false, true) => ticket.question.lines().next().unwrap_or_default().to_owned(),
    };
    text::clean(format!("{} {problem}", ticket.assignment_slug).trim())
}

/// Lists the short facts about a ticket.
pub fn facts(ticket: &v1::Ticket, now_ms: i64) -> Vec<String> {
    let mut facts = vec![ticket.seat.clone(), ticket.place.clone(), ticket.assignment_slug.clone()];
    if ticket.check_off {
        facts.push("check-off".into());
    }
    facts.push(match ticket.state() {
        TicketState::Waiting => format!("waiting for {}", minutes(wait_ms(ticket, now_ms))),
        TicketState::Taken => {
            format!("with {} for {}", helper_name(ticket), minutes(now_ms - ticket.taken_at_ms.unwrap_or(now_ms)))
        }
        _ => state(ticket),
    });
    if !ticket.first_visit {
        facts.push("already helped today".into());
    }
    if !ticket.teammates.is_empty() {
        facts.push(format!("in a team with {}", join_names(ticket.teammates.iter().map(|it| it.name.clone()))));
    }

    facts.iter().filter(|fact| !fact.is_empty()).map(|fact| text::clean(fact)).collect()
}

/// Says which code a ticket carries, and how its tests went.
pub fn shared_work(details: &Details) -> String {
    let work = match details.ticket.shared() {
        SharedWork::Unspecified => return "No code is shared.".into(),
        SharedWork::Submission => format!("Attempt {}", details.attempt),
        SharedWork::WorkingFiles => "Working files".into(),
    };
    match &details.check {
        Some(found) => format!("{work}: {}", check::status_text(found)),
        None => work,
    }
}

/// Reports whom the user has taken.
pub fn taken(tickets: &[v1::Ticket]) -> String {
    match tickets {
        [] => NOBODY_WAITS.into(),
        [only] => format!("{} knows that you are coming.", student(only)),
        group => format!("{} students know that you are coming.", group.len()),
    }
}

/// Reports what was done with tickets.
pub fn handled(action: TicketAction, tickets: &[v1::Ticket]) -> String {
    let students = students(tickets);
    match action {
        TicketAction::Finish | TicketAction::Unspecified => format!("Finished with {students}."),
        TicketAction::CantFind => format!("Told {students} that you can't find them. They keep their place."),
        TicketAction::PutBack => format!("Put {students} back in the queue."),
        TicketAction::Remove => format!("Removed {students} from the queue."),
    }
}

/// Reports an undone change.
pub fn undone(tickets: &[v1::Ticket]) -> String {
    let has_check_off = tickets.iter().any(|ticket| ticket.check_off);
    let points = if has_check_off { " Any points from a check-off stay." } else { "" };
    format!("Undid your last change, to {}.{points}", students(tickets))
}

/// Reports that a queue was closed.
pub fn closed(done: &v1::CloseHelpQueueResponse) -> String {
    let queue = done.queue.clone().unwrap_or_default();
    let mut sentences = vec![format!("Closed the queue in {}.", queue.place)];
    if done.removed > 0 {
        sentences.push(format!("Removed {}.", text::count(done.removed, "student", "students")));
    }
    if queue.waiting > 0 {
        sentences.push(format!("{} still waiting.", text::count(queue.waiting, "student is", "students are")));
    }
    text::clean(&sentences.join(" "))
}

/// Reports that an answer was saved.
pub fn answered(test: &str) -> String {
    text::clean(&format!("Students who fail \"{test}\" now see your answer."))
}

/// Summarises some visits.
pub fn counts(counts: &v1::HelpCounts) -> String {
    let visits = text::count(counts.tickets, "visit", "visits");
    let students = text::count(counts.students, "student", "students");
    let waits = counts.median_wait_ms.zip(counts.longest_wait_ms);
    let waits =
        waits.map(|(median, longest)| format!(" Median wait {}, longest {}.", minutes(median), minutes(longest)));
    format!(
        "{visits} by {students}: {} helped, {} left without help.{}",
        counts.helped,
        counts.unserved,
        waits.unwrap_or_default()
    )
}

/// Formats a wait, or a dash if nobody was helped.
pub fn optional_wait(ms: Option<i64>) -> String {
    ms.map_or_else(|| "–".into(), minutes)
}
