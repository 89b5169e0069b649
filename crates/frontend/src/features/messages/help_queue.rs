//! The help queue for office hours: its query, and the wording and JSON that students and staff share.

use lectern_proto::v1::{self, TicketState};
use serde_json::{Value, json};

use crate::features::checks::check;
use crate::features::json;
use crate::text::{self as text, format, zone};

const MINUTE_MS: i64 = 60_000;

/// The current queues of a course, and the tickets that the user may see.
pub type HelpQueues = v1::GetHelpQueueRequest;

/// Returns the number of students who wait in any of these queues.
pub fn waiting(queues: &[v1::HelpQueue]) -> u32 {
    queues.iter().map(|queue| queue.waiting).sum()
}

/// Formats a position, such as `2nd`.
pub fn ordinal(position: u32) -> String {
    let suffix = match (position % 100, position % 10) {
        (11..=13, _) => "th",
        (_, 1) => "st",
        (_, 2) => "nd",
        (_, 3) => "rd",
        _ => "th",
    };
    format!("{position}{suffix}")
}

/// Formats the length of a wait in whole minutes, such as `14 min` or `1 h 5 min`.
pub fn minutes(ms: i64) -> String {
    match ms.max(0) / MINUTE_MS {
        0 => "<1 min".into(),
        minutes @ 1..60 => format!("{minutes} min"),
        minutes => format!("{} h {} min", minutes / 60, minutes % 60),
    }
}

/// Returns the next time at which the [`minutes`] since `since_ms` change.
pub fn minutes_change_at(since_ms: i64, now_ms: i64) -> i64 {
    now_ms + MINUTE_MS - (now_ms - since_ms).rem_euclid(MINUTE_MS)
}

/// Returns how long a student has waited, or waited until their turn.
pub fn wait_ms(ticket: &v1::Ticket, now_ms: i64) -> i64 {
    ticket.taken_at_ms.filter(|_| ticket.state() == TicketState::Taken).unwrap_or(now_ms) - ticket.joined_at_ms
}

/// Formats when a queue closes, such as `16:00`. That is always within a day.
pub fn closing_time(queue: &v1::HelpQueue) -> String {
    text::in_zone(queue.closes_at_ms, "%H:%M", zone::current())
}

/// Describes a queue, such as `Lab C, until 16:00: 6 waiting, longest 14 min`.
pub fn describe(queue: &v1::HelpQueue, now_ms: i64) -> String {
    let hours = if queue.open { format!("until {}", closing_time(queue)) } else { "closed".into() };
    let line = match queue.waiting_since_ms {
        Some(since_ms) => format!("{} waiting, longest {}", queue.waiting, minutes(now_ms - since_ms)),
        None => "nobody is waiting".into(),
    };
    text::clean(&format!("{}, {hours}: {line}", queue.place))
}

/// Returns the name of the staff member who took a ticket.
pub fn helper_name(ticket: &v1::Ticket) -> String {
    ticket.helper.as_ref().map_or_else(|| "A staff member".into(), |helper| text::clean(&helper.name))
}

/// Converts a queue to JSON.
pub fn queue_json(queue: &v1::HelpQueue) -> Value {
    json!({
        "number": queue.number, "place": queue.place, "open": queue.open,
        "opened_at": format::rfc3339(queue.opened_at_ms), "closes_at": format::rfc3339(queue.closes_at_ms),
        "waiting": queue.waiting, "waiting_since": json::time(queue.waiting_since_ms),
    })
}

/// Converts a ticket to JSON.
pub fn ticket_json(ticket: &v1::Ticket) -> Value {
    let shared = match ticket.shared() {
        v1::SharedWork::Unspecified => None,
        shared => Some(json::enum_name(shared.as_str_name(), "SHARED_WORK")),
    };
    json!({
        "number": ticket.number, "place": ticket.place,
        "state": json::enum_name(ticket.state().as_str_name(), "TICKET_STATE"), "position": ticket.position,
        "joined_at": format::rfc3339(ticket.joined_at_ms), "first_visit": ticket.first_visit,
        "helper": json::person(ticket.helper.as_ref()), "taken_at": json::time(ticket.taken_at_ms),
        "not_found": ticket.not_found, "restricted": ticket.restricted,
        "student": json::person(ticket.student.as_ref()),
        "teammates": ticket.teammates.iter().map(|it| json::person(Some(it))).collect::<Vec<_>>(),
        "seat": ticket.seat, "question": ticket.question, "check_off": ticket.check_off,
        "assignment": ticket.assignment_slug, "test": ticket.test, "shared": shared,
        "tests": check::summary_json(ticket.tests), "answer": ticket.answer, "same_test": ticket.same_test,
    })
}

/// Converts the staff's answer to a test to JSON.
pub fn answer_json(answer: &v1::TestAnswer) -> Value {
    json!({
        "test": answer.test, "text": answer.text, "author": json::person(answer.author.as_ref()),
        "written_at": format::rfc3339(answer.written_at_ms),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_positions_and_waits() {
        assert_eq!([1, 2, 3, 4, 11, 21, 112].map(ordinal), ["1st", "2nd", "3rd", "4th", "11th", "21st", "112th"]);
        assert_eq!([-5, 59_999, 60_000, 3_900_000].map(minutes), ["<1 min", "<1 min", "1 min", "1 h 5 min"]);
        assert_eq!([1_000, 60_999, 61_000].map(|now| minutes_change_at(1_000, now)), [61_000, 61_000, 121_000]);
    }
}
