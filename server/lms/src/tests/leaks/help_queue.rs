//! Leak tests for the help queue's tickets, and for answers to tests.

use lectern_proto::v1::{self, CourseState, TicketState};

use crate::fixture::{cs101, on};
use crate::store::tables::Table;
use crate::tests::leaks::scene::Scene;
use crate::tests::leaks::{GRADER_SECRETS, assert_visibility, limit_tom};

const TICKET: [&str; 2] = ["seat-of-bob", "question-of-bob-in-the-queue"];
const ANSWER: &str = "answer-to-the-open-test";
const HIDDEN_ANSWER: &str = "answer-to-the-hidden-test";

/// Returns a scene in which bob and ada wait in a queue. Bob fails both tests of `checked`, and each has an answer.
fn scene() -> Scene {
    let mut scene = Scene::new();
    scene.finish_quiz();
    scene.class.open_queue("Lab C");
    scene.send("bob", v1::JoinHelpQueueRequest { seat: TICKET[0].into(), question: TICKET[1].into(), ..on("checked") });
    scene.send("ada", v1::JoinHelpQueueRequest { ..on("checked") });
    for (test, text) in [("open", ANSWER), ("hidden-test-of-the-checker", HIDDEN_ANSWER)] {
        scene.send("tom", v1::SetTestAnswerRequest { test: test.into(), text: text.into(), ..on("checked") });
    }
    scene
}

#[test]
fn students_see_no_other_ticket_and_no_hidden_test() {
    let mut scene = scene();
    scene.send("tom", v1::TakeTicketsRequest { same_test: true, ..cs101() });

    for (who, sees_ticket) in [("bob", true), ("tom", true), ("ada", false), ("eve", false)] {
        assert_visibility(&scene, who, &TICKET, sees_ticket);
        assert_visibility(&scene, who, &["output-of-bobs-check"], sees_ticket);
        assert_visibility(&scene, who, &GRADER_SECRETS, who == "tom");
        assert_visibility(&scene, who, &[HIDDEN_ANSWER], who == "tom");
        assert_visibility(&scene, who, &[ANSWER], who != "eve");
    }
}

#[test]
fn limited_ta_sees_other_sections_ticket_only_while_helping() {
    let mut scene = scene();
    limit_tom(&mut scene);
    let shared = [TICKET[0], TICKET[1], "output-of-bobs-check"];
    assert_visibility(&scene, "tom", &shared, false);

    scene.send("tom", v1::TakeTicketsRequest { ..cs101() });
    assert_visibility(&scene, "tom", &shared, true);
    assert_visibility(&scene, "tom", &["file-of-bob.txt", "comment-of-bob", "words-of-bobs-private-question"], false);

    scene.send("tom", v1::TakeTicketsRequest { finish_current: true, ..cs101() });
    assert_visibility(&scene, "tom", &shared, false);
}

#[test]
fn exam_closes_the_queue_and_hides_answers() {
    let mut scene = scene();
    scene.send("ada", v1::StartQuizAttemptRequest { access_code: "code-of-the-quiz".into(), ..on("exam") });

    assert_visibility(&scene, "ada", &[ANSWER], false);
    assert_eq!(scene.class.view_of("ada").home().unwrap().courses[0].help_queues, []);
    assert_eq!(scene.class.send("ada", v1::JoinHelpQueueRequest { ..cs101() }).unwrap_err(), "EXAM_RUNNING");

    let taken = [(); 2].map(|()| scene.send("tom", v1::TakeTicketsRequest { ..cs101() }).tickets.len());
    assert_eq!(taken, [1, 0]);
    scene.send("ada", v1::FinishQuizAttemptRequest { attempt: 1, ..on("exam") });
    let queue = scene.class.ask("ada", &v1::GetHelpQueueRequest { ..cs101() }).unwrap();
    assert_eq!(queue.tickets[0].state(), TicketState::Paused);
}

#[test]
fn tickets_are_exported_erased_and_deleted() {
    let mut scene = scene();
    let page = v1::ListOwnRecordsRequest { page_token: crate::to_hex(&scene.class.course_id) };
    let exported = format!("{:?}", scene.class.ask("bob", &page).unwrap());
    assert!(TICKET.iter().all(|text| exported.contains(text)), "{exported}");

    scene.send("root", v1::EraseUserRequest { user: "bob".into(), reason: "asked".into(), with_work: true });
    scene.class.advance(0);
    assert_visibility(&scene, "ines", &TICKET, false);
    let tables = [Table::LiveTickets, Table::EndedTickets, Table::HelpQueues, Table::TestAnswers];
    assert_eq!(tables.map(|table| scene.class.world.store.len(table)), [1, 0, 1, 2]);

    for (state, with_work) in [(CourseState::Completed, false), (CourseState::Deleted, true)] {
        scene.send("root", v1::UpdateCourseRequest { state: Some(state.into()), with_work, ..cs101() });
    }
    scene.class.advance(0);
    assert_eq!(tables.map(|table| scene.class.world.store.len(table)), [0; 4]);
}
