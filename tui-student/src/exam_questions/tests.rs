//! A student asks the staff from a running quiz, and reads the answer.

use lectern_client::WatchItem;
use lectern_frontend::features::messages::threads::ExamQuestions;
use lectern_proto::v1::{self, EventKind};
use lectern_test_kit::screens::Harness;

use crate::app::program::Student;
use crate::quizzes::screen::take::QuizAttemptScreen;
use crate::quizzes::tests::place;
use crate::tests::tutor::new_thread;
use crate::tests::{loaded, pending};

fn in_quiz() -> Harness<Student> {
    loaded(QuizAttemptScreen::new(place(), 2))
}

fn question(unread_count: u32) -> v1::Thread {
    v1::Thread {
        course_slug: "cs101".into(),
        number: 7,
        title: "May n be 0?".into(),
        visibility: v1::ThreadVisibility::Private.into(),
        state: v1::ThreadState::Answered.into(),
        unread_count,
        ..Default::default()
    }
}

fn event(kind: EventKind, is_forum_post: bool) -> WatchItem {
    WatchItem::Event(v1::WatchEvent { kind: kind.into(), is_forum_post, ..Default::default() })
}

fn press_f6(app: &mut Harness<Student>, threads: Vec<v1::Thread>) {
    app.keys("f6");
    app.answer_query::<super::ExamQuestions>(Ok(threads));
}

#[test]
fn one_line_is_a_private_question() {
    let mut app = in_quiz();
    press_f6(&mut app, Vec::new());
    app.type_text("May n be 0?");
    // On other forms, these keys choose the course or the tutor.
    app.keys("f6 f8 ctrl-s");

    let sent = new_thread(&app);
    assert_eq!((&*sent.title, &sent.assignment), ("May n be 0?", &place().assignment));
    assert_eq!((sent.visibility(), sent.asked_of()), (v1::ThreadVisibility::Private, v1::AskedOf::Instructor));
}

#[test]
fn answer_is_announced_until_it_is_read() {
    let mut app = in_quiz();
    press_f6(&mut app, Vec::new());
    app.keys("esc esc");

    app.change(event(EventKind::Thread, true));
    assert!(pending::<ExamQuestions>(&app).is_empty());

    app.change(event(EventKind::Thread, false));
    app.answer_query::<ExamQuestions>(Ok(vec![question(1)]));
    app.keys("tab");
    app.assert_shows("NEW ANSWER");

    press_f6(&mut app, vec![question(1)]);
    app.assert_shows("May n be 0?");
    app.change(event(EventKind::ReadState, false));
    app.answer_query::<ExamQuestions>(Ok(vec![question(0)]));
    app.assert_hides("NEW ANSWER");
}

#[test]
fn earlier_questions_are_listed() {
    let mut app = in_quiz();
    let public = v1::Thread { title: "Room?".into(), visibility: v1::ThreadVisibility::Course.into(), ..question(1) };
    let threads = vec![v1::Thread { number: 3, ..public }, question(0)];
    press_f6(&mut app, threads.clone());
    app.answer_query::<ExamQuestions>(Ok(threads));
    app.assert_shows("May n be 0?");
    app.assert_hides("Room?");

    app.keys("a");
    app.assert_shows("A question to the staff");
}
