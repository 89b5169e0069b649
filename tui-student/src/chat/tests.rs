//! Tests for the chat with the tutor.

use lectern_diagnosis::TestQuestion;
use lectern_proto::v1;
use lectern_proto::v1::AskedOf;
use lectern_proto::v1::ask_event::Event;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::shared::discussion;
use lectern_tui_kit::shared::discussion::{Change, ChangeResult};
use lectern_tui_kit::shared::material::ReaderScreen;

use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::checks::TestResults;
use crate::checks::trace::{self, TracedTest};
use crate::practice;
use crate::practice::NextQuestion;
use crate::tests::pictures::{snapshot, snapshot_short};
use crate::tests::tutor::{
    change, finish_change, is_ask_tutor, load, message, new_thread, thread, thread_effect, tutor_event,
};
use crate::tests::{dark, fixtures, open, open_in, sample_assignment, settle};

/// Asks beside page 2 of a material, and lets the tutor answer.
fn answered(ctx: RenderContext, practice: Option<v1::PractiseRequest>) -> Harness<Student> {
    answered_with(ctx, v1::AnswerDone { practice, ..Default::default() })
}

fn answered_with(ctx: RenderContext, extras: v1::AnswerDone) -> Harness<Student> {
    let reader = ReaderScreen::at_page("cs101", fixtures::library().materials.remove(0), 2);
    let mut harness = open_in(ctx, reader);
    settle(&mut harness);
    harness.keys("ctrl-g");
    harness.type_text("why eleven?\n");
    finish_change(&mut harness, Ok(ChangeResult::Thread(thread(AskedOf::Tutor))));
    load(&mut harness, AskedOf::Tutor, vec![message(1, "why eleven?", None)]);
    let page = harness.effects().find_map(|effect| match thread_effect(effect)? {
        discussion::Effect::AskTutor(request) => request.reading.as_ref().map(|open| open.page),
        _ => None,
    });
    assert_eq!(page, Some(2));
    let asking = harness.expect(is_ask_tutor);
    let done = v1::AnswerDone {
        message: 2,
        body: "`Ten` metres need a post at *both* ends.\n\n*Sources: Notes, page 2.*".into(),
        topic: practice::tests::topics().into_iter().find(|it| it.topic == "loops"),
        ..extras
    };
    harness.finish(&asking, vec![tutor_event(Event::Done(done))]);
    harness
}

#[test]
fn chat_matches_snapshot() {
    snapshot("chat", |ctx| answered(ctx, None));
    snapshot_short("chat", "Ten metres", |ctx| answered(ctx, None));
}

#[test]
fn hidden_chat_continues_its_thread() {
    let mut harness = answered(dark(), None);
    harness.assert_shows("68% developing");
    harness.assert_shows("Ten metres");
    harness.keys("esc");
    harness.assert_hides("Ten metres");
    harness.keys("ctrl-g");
    harness.type_text("and twelve?\n");
    assert!(matches!(harness.effects().find_map(change), Some(Change::Reply(reply)) if reply.number == 12));
}

#[test]
fn refused_question_about_task_keeps_its_text() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    harness.keys("ctrl-g");
    harness.type_text("how do I start?\n");
    let request = new_thread(&harness);
    assert_eq!((request.asked_of(), request.assignment), (AskedOf::Tutor, sample_assignment().assignment));
    finish_change(&mut harness, Err(Failure::local("the tutor is off")));
    harness.assert_shows("the tutor is off");
    harness.assert_shows("how do I start?");
}

#[test]
fn practice_question_is_answered_in_chat() {
    let mut harness = answered(dark(), Some(v1::PractiseRequest { course: "cs101".into(), topic: "loops".into() }));
    settle(&mut harness);
    harness.assert_shows("three times");
    harness.type_text("twice\n");
    let sent = harness.last::<v1::AnswerPracticeRequest>();
    assert_eq!((sent.number, sent.answer.unwrap().chosen), (7, vec![3]));
    settle(&mut harness);
    harness.assert_shows("is wrong");
}

#[test]
fn answer_that_is_no_number_leaves_the_question_open() {
    let mut harness = answered(dark(), Some(v1::PractiseRequest::default()));
    let question = Some(v1::Question { kind: v1::ItemKind::Numeric.into(), ..Default::default() });
    harness.answer_query::<NextQuestion>(Ok(v1::PracticeQuestion { question, ..practice::tests::question() }));

    harness.type_text("3x\n");
    harness.assert_shows("not a number");
    assert_eq!(harness.sent::<v1::AnswerPracticeRequest>(), []);

    harness.type_text("3\n");
    assert_eq!(harness.last::<v1::AnswerPracticeRequest>().answer.unwrap().text, "3");
}

#[test]
fn giving_up_shows_the_right_answer() {
    let mut harness = answered(dark(), Some(v1::PractiseRequest { course: "cs101".into(), topic: "loops".into() }));
    settle(&mut harness);
    harness.type_text("idk\n");
    assert_eq!(harness.last::<v1::AnswerPracticeRequest>().answer, Some(v1::Answer::default()));

    settle(&mut harness);
    harness.assert_shows("right answer");
    harness.assert_hides("is wrong");
}

#[test]
fn unknown_topic_is_explained_before_another_is_tried() {
    let mut harness = answered(dark(), Some(v1::PractiseRequest { course: "cs101".into(), topic: "lops".into() }));
    harness.answer_query::<NextQuestion>(Err(Failure::local("try strings")));
    harness.assert_shows("strings");

    harness.answer_query::<NextQuestion>(Ok(practice::tests::question()));
    harness.assert_shows("three times");
}

#[test]
fn message_to_tutor_is_not_graded_as_answer() {
    let cases = [
        ("I'm lost", Some("I'm lost\n\nName a loop.")),
        ("quiz me", Some("quiz me")),
        ("wait, what is a loop", Some("wait, what is a loop")),
        ("do while", None),
        ("how often it repeats", None),
        ("lost update", None),
    ];
    for (typed, expected) in cases {
        let mut harness = answered(dark(), Some(v1::PractiseRequest::default()));
        let question =
            v1::Question { kind: v1::ItemKind::ShortText.into(), prompt: "Name a loop.".into(), ..Default::default() };
        let asked = v1::PracticeQuestion { question: Some(question), ..practice::tests::question() };
        harness.answer_query::<NextQuestion>(Ok(asked));
        harness.type_text(&format!("{typed}\n"));
        let sent = match harness.effects().find_map(change) {
            Some(Change::Reply(reply)) => Some(reply.body.as_str()),
            _ => None,
        };
        assert_eq!(sent, expected);
        assert_eq!(harness.sent::<v1::AnswerPracticeRequest>().is_empty(), expected.is_some());
    }
}

#[test]
fn student_can_ask_for_person() {
    let mut harness = answered(dark(), None);
    harness.keys("ctrl-t");
    assert!(harness.effects().find_map(change).is_none());

    harness.keys("y");
    assert!(matches!(harness.effects().find_map(change), Some(Change::HandOver(_))));
}

#[test]
fn steering_key_keeps_the_typed_text() {
    let mut harness = answered(dark(), None);
    harness.assert_shows("alt-s simpler");
    harness.assert_hides("get a model");
    harness.type_text("half a thought");
    harness.keys("alt-m");
    assert!(matches!(harness.effects().find_map(change), Some(Change::Reply(reply)) if reply.body == "Go deeper."));

    finish_change(&mut harness, Ok(ChangeResult::Thread(thread(AskedOf::Tutor))));
    harness.assert_shows("half a thought");
}

#[test]
fn code_is_shared_only_after_consent() {
    let mut harness = answered_with(dark(), v1::AnswerDone { wants_code_of: "hw1".into(), ..Default::default() });
    harness.keys("alt-c");
    let tests = vec![v1::TestResult { name: "one".into(), ..Default::default() }];
    let report = Some(v1::CheckReport { tests, ..Default::default() });
    harness.answer_query::<TestResults>(Ok(Some(v1::Check { attempt: 1, report, ..Default::default() })));
    harness.answer_query::<TracedTest>(Ok(trace::tests::traced()));
    assert!(harness.effects().find_map(change).is_none());

    harness.keys("y");
    let question = TestQuestion::parse(&new_thread(&harness).body).unwrap();
    assert!(question.files[0].text.contains("print(*items)"));
    assert!(question.trace.contains("line 2: items = ['2a', '1c', '1c']"), "{}", question.trace);
}
