use lectern_frontend::features::messages::help_queue::HelpQueues;
use lectern_proto::v1::{self, EventKind, TicketState};
use lectern_test_kit::screens::{Harness, check_picture};
use lectern_tui_kit::render_context::RenderContext;

use super::{Join, Sharing, Topic};
use crate::app::program::Student;
use crate::home::HomeData;
use crate::home::screen::Home;
use crate::tests::server::{Call, ServerMode};
use crate::tests::{HOUR_MS, NOW_MS, dark, docs, fixtures, open_in, pending};

/// Answers for a course without a queue.
pub fn answer(call: &mut Call<'_>) {
    call.query(|_: &HelpQueues| v1::GetHelpQueueResponse::default());
    call.query(|_: &Topic| Sharing::default());
    call.accept::<Join>();
    call.accept::<v1::UpdateTicketRequest>();
}

fn ticket(state: TicketState) -> v1::Ticket {
    let helper = v1::PersonRef { name: "Tom Okafor".into(), ..Default::default() };
    v1::Ticket {
        place: "Lab C".into(),
        state: state.into(),
        position: 4,
        seat: "seat 14".into(),
        helper: (state == TicketState::Taken).then_some(helper),
        ..Default::default()
    }
}

fn queues(ticket: Option<&v1::Ticket>) -> v1::GetHelpQueueResponse {
    let queue = v1::HelpQueue {
        place: "Lab C".into(),
        open: true,
        closes_at_ms: NOW_MS + 2 * HOUR_MS,
        waiting: 3,
        waiting_since_ms: Some(NOW_MS - HOUR_MS / 4),
        ..Default::default()
    };
    v1::GetHelpQueueResponse {
        queues: vec![queue],
        tickets: ticket.into_iter().cloned().collect(),
        ..Default::default()
    }
}

fn sharing() -> Sharing {
    let text = "Once you have counted the days, take them out of the total before you count the hours.";
    let answers = vec![v1::TestAnswer { test: "minutes: a day".into(), text: text.into(), ..Default::default() }];
    let preview =
        v1::PreviewTicketResponse { attempt: 2, tutor_chats: 1, answers, allows_check_off: true, ..Default::default() };
    Sharing { preview, files: Vec::new() }
}

fn start(ticket: Option<&v1::Ticket>, keys: &str, ctx: RenderContext) -> Harness<Student> {
    let mut home = fixtures::home();
    home.courses[0].help_queues = queues(None).queues;
    home.courses[0].ticket = ticket.cloned();
    let serve = |harness: &mut Harness<Student>| {
        harness.serve_with(&mut ServerMode::Ready, |call| {
            call.query(|_: &HomeData| home.clone());
            call.query(|_: &HelpQueues| queues(ticket));
            call.query(|_: &Topic| sharing());
        });
    };

    let mut harness = open_in(ctx, Home::default());
    serve(&mut harness);
    harness.keys(keys);
    serve(&mut harness);
    harness
}

/// Opens the home while a queue is open, and presses keys.
pub fn at_home(ticket: Option<&v1::Ticket>, keys: &str) -> Harness<Student> {
    start(ticket, keys, dark())
}

/// The home is the costliest read, and 200 students move up at once.
#[test]
fn moving_up_reads_only_the_queue() {
    let mut harness = at_home(Some(&ticket(TicketState::Waiting)), "");
    harness.event(EventKind::HelpPosition);

    assert_eq!(pending::<HelpQueues>(&harness).len(), 1);
    assert_eq!(pending::<HomeData>(&harness).len(), 0);
}

#[test]
fn failed_read_does_not_miss_the_turn() {
    let mut harness = at_home(Some(&ticket(TicketState::Waiting)), "");
    harness.event(EventKind::HelpQueue);
    harness.serve(&mut ServerMode::Failing);
    assert!(pending::<HelpQueues>(&harness).is_empty());

    harness.advance_time(2_000);
    harness.answer_query::<HelpQueues>(Ok(queues(Some(&ticket(TicketState::Taken)))));
    harness.assert_shows("It's your turn. Tom Okafor is coming to you (seat 14).");
}

#[test]
fn picture_in_the_guide_is_current() {
    check_picture(docs(), "join-queue", |ctx| {
        let mut harness = start(None, "o", ctx);
        harness.type_text("seat 14\tWhy are my hours too high?");
        harness.size = (80, 20);
        harness
    });
}
