//! What the screens and the subcommands tell a student about their ticket.

use lectern_client::LocalFile;
use lectern_frontend::features::coursework::folder::join_names;
use lectern_frontend::features::messages::help_queue::{helper_name, ordinal};
use lectern_frontend::text;
use lectern_proto::v1::{self, TicketState};

/// Says where the student stands, or how their ticket ended.
pub fn standing(ticket: &v1::Ticket) -> String {
    let helper = helper_name(ticket);
    let place = &ticket.place;
    let sentence = match ticket.state() {
        TicketState::Taken if ticket.seat.is_empty() => format!("It's your turn. {helper} will help you in {place}."),
        TicketState::Taken => format!("It's your turn. {helper} is coming to you ({}).", ticket.seat),
        TicketState::Paused if ticket.not_found => {
            "The staff couldn't find you. You keep your place, but are paused.".into()
        }
        TicketState::Paused => format!("You are paused, and keep your place: {} in {place}.", ordinal(ticket.position)),
        TicketState::Waiting if ticket.position == 1 => format!("You are next in {place}."),
        TicketState::Waiting | TicketState::Unspecified => format!("You are {} in {place}.", ordinal(ticket.position)),
        TicketState::Done => format!("{helper} has finished helping you."),
        TicketState::Left => "You have left the queue.".into(),
        TicketState::Removed => "You are no longer in the queue: it has ended, or the staff removed you.".into(),
    };
    text::clean(&sentence)
}

/// Returns a few words for the title line.
pub fn short_standing(ticket: &v1::Ticket) -> String {
    match ticket.state() {
        TicketState::Taken => "YOUR TURN".into(),
        TicketState::Paused => "paused in queue".into(),
        _ => format!("{} in queue", ordinal(ticket.position)),
    }
}

pub fn window_title(ticket: &v1::Ticket) -> String {
    match ticket.state() {
        TicketState::Taken => format!("Your turn: {} is coming", helper_name(ticket)),
        TicketState::Paused if ticket.not_found => "The staff couldn't find you".into(),
        _ => format!("{} - Lectern", short_standing(ticket)),
    }
}

/// Returns true if the student must hear of this change, even if they look at another window.
pub fn rings(before: Option<&v1::Ticket>, now: &v1::Ticket) -> bool {
    match now.state() {
        TicketState::Taken => before.is_none_or(|it| it.state != now.state || it.helper != now.helper),
        TicketState::Paused => now.not_found && before.is_none_or(|it| !it.not_found),
        TicketState::Removed => before.is_some(),
        _ => false,
    }
}

/// Says why the student can't join.
pub fn no_queue(course: &str, found: &v1::GetHelpQueueResponse) -> String {
    if found.running_exam.is_empty() {
        return format!("No help queue is open in {course}.");
    }
    format!("The help queue is closed to you during {}.", text::clean(&found.running_exam))
}

/// Introduces one of the staff's answers.
pub fn answer(answer: &v1::TestAnswer) -> String {
    text::clean(&format!("The staff have already answered \"{}\": {}", answer.test, answer.text))
}

/// Says what the staff will see. `code` names the code that is shared, if any is.
pub fn disclosure(preview: &v1::PreviewTicketResponse, code: Option<&str>) -> String {
    let mut sentences = vec![match code {
        Some(code) => format!("The staff will see your name, seat and question, and {code} with any test results."),
        None => "The staff will see your name, seat and question, but no code.".to_owned(),
    }];
    if preview.anonymous {
        sentences.push("This work is graded anonymously.".into());
    }

    sentences.push(match preview.tutor_chats {
        0 => "They can also read any chats that you have with the tutor.".into(),
        1 => "They will also see your latest chat with the tutor.".into(),
        chats => format!("They will also see your latest {chats} chats with the tutor."),
    });
    if !preview.teammates.is_empty() {
        let names = join_names(preview.teammates.iter().map(|it| it.name.clone()));
        sentences.push(format!("You share your place with {names}."));
    }
    text::clean(&sentences.join(" "))
}

/// Names the submission that a ticket would carry, if there is one.
pub fn submission(preview: &v1::PreviewTicketResponse) -> Option<String> {
    (preview.attempt > 0).then(|| format!("attempt {}", preview.attempt))
}

/// Warns if the submission doesn't fail this test. That is no error, since the student's working files may fail it.
pub fn unknown_test(test: &str, preview: &v1::PreviewTicketResponse) -> Option<String> {
    let attempt = preview.attempt;
    let is_unknown = attempt > 0 && !preview.failing_tests.iter().any(|it| it == test);
    is_unknown.then(|| format!("Attempt {attempt} fails no test named \"{test}\". The staff will see that name."))
}

/// Says what sending working files means.
pub fn sending(files: &[LocalFile], preview: &v1::PreviewTicketResponse) -> String {
    let names = join_names(files.iter().map(|file| file.name.clone()));
    text::clean(&format!(
        "The staff will see {names}, and the result of the public tests. Nothing is submitted. This uses 1 of the {} \
         that you have left today.",
        text::count(preview.runs_left, "test run", "test runs")
    ))
}
