use lectern_frontend::features::messages::help_queue::HelpQueues;
use lectern_proto::v1::{self, TicketState};
use lectern_test_kit::screens::{Harness, check_picture};

use super::screen::queue::HelpQueueScreen;
use super::ticket::{Details, TicketDetails};
use super::{AnswerableTest, AnswerableTests, CheckOff, Visits};
use crate::tests::fake::{Call, Fake, NOW, Scenario};
use crate::tests::{signed_in, start_on};

const MINUTE_MS: i64 = 60_000;

fn queues() -> v1::GetHelpQueueResponse {
    let rows = [
        ("Ada Lovelace", "seat 14", "hw1", "minutes: a day", 14),
        ("Blaise Pascal", "seat 3", "hw1", "minutes: a day", 11),
        ("Emmy Noether", "window", "lab2", "", 9),
        ("Carl Gauss", "seat 21", "hw1", "change: the example", 6),
        ("Sofia Kovalevskaya", "seat 8", "hw1", "minutes: a day", 2),
    ];
    let ticket =
        |(position, (name, seat, assignment, test, minutes)): (u32, (&str, &str, &str, &str, i64))| v1::Ticket {
            number: position.into(),
            position,
            state: TicketState::Waiting.into(),
            joined_at_ms: NOW - minutes * MINUTE_MS,
            first_visit: true,
            student: Some(v1::PersonRef { name: name.into(), user_id: position.to_string(), ..Default::default() }),
            seat: seat.into(),
            check_off: test.is_empty(),
            assignment_slug: assignment.into(),
            test: test.into(),
            same_test: if test == "minutes: a day" { 3 } else { 1 },
            ..Default::default()
        };
    let queue = v1::HelpQueue {
        place: "Lab C".into(),
        open: true,
        closes_at_ms: NOW + 120 * MINUTE_MS,
        waiting: 5,
        waiting_since_ms: Some(NOW - 14 * MINUTE_MS),
        ..Default::default()
    };
    let tickets = (1..).zip(rows).map(ticket).collect();
    v1::GetHelpQueueResponse { queues: vec![queue], tickets, now_ms: NOW, ..Default::default() }
}

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &HelpQueues| v1::GetHelpQueueResponse { now_ms: NOW, ..fake.if_busy(queues) });
    call.query(|_: &TicketDetails| Details { ticket: queues().tickets.remove(0), ..Details::default() });
    call.query(|_: &AnswerableTests| {
        fake.if_busy(|| vec![AnswerableTest { name: "zero".into(), ..Default::default() }])
    });
    call.query(|_: &Visits| v1::GetHelpStatisticsResponse::default());
    call.accept::<CheckOff>();
    call.accept::<v1::OpenHelpQueueRequest>();
    call.accept::<v1::CloseHelpQueueRequest>();
    call.accept::<v1::TakeTicketsRequest>();
    call.accept::<v1::HandleTicketsRequest>();
    call.accept::<v1::UndoTicketChangeRequest>();
    call.accept::<v1::SetTestAnswerRequest>();
}

#[test]
fn second_press_waits_for_the_first() {
    let mut program = start_on(HelpQueueScreen::new("cs101"), &mut Fake::new(Scenario::Busy));

    program.keys("n n");
    assert_eq!(program.sent::<v1::TakeTicketsRequest>().len(), 1);
}

#[test]
fn picture_in_the_guide_is_current() {
    check_picture(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs").as_ref(), "help-queue", |ctx| {
        let mut program = Harness::with_render_context(signed_in(), HelpQueueScreen::new("cs101"), NOW, ctx);
        program.size = (80, 18);
        program.serve(&mut Fake::new(Scenario::Busy));
        program
    });
}
