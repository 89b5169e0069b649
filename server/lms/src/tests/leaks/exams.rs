//! Leak tests for messages about an exam. Bob is taking the quiz `exam`, and ada hasn't started it.

use lectern_proto::v1::{self, ThreadVisibility};

use crate::access::watch;
use crate::fixture::{HOUR_MS, cs101, on};
use crate::store::prelude::*;
use crate::tests::leaks::scene::Scene;
use crate::tests::leaks::{assert_visibility, limit_tom};

const CORRECTION: [&str; 2] = ["title-of-the-correction", "words-of-the-correction"];
const THREAD: [&str; 2] = ["title-about-the-exam", "words-about-the-exam"];

impl Scene {
    fn start_exam(&mut self, who: &str) {
        self.send(who, v1::StartQuizAttemptRequest { access_code: "code-of-the-quiz".into(), ..on("exam") });
    }

    fn take_exam(&mut self, who: &str) {
        self.start_exam(who);
        self.send(who, v1::FinishQuizAttemptRequest { attempt: 1, ..on("exam") });
    }

    fn correct_exam(&mut self) -> String {
        let [title, body] = CORRECTION.map(str::to_owned);
        let posted = self.send("ines", v1::CreateAnnouncementRequest { title, body, ..on("exam") });
        posted.announcement.unwrap().announcement_id
    }

    fn ask_about_exam(&mut self, who: &str, visibility: ThreadVisibility, answer: &str) -> v1::Thread {
        let [title, body] = THREAD.map(str::to_owned);
        let request =
            v1::CreateThreadRequest { title, body, visibility: visibility.into(), answer: answer.into(), ..on("exam") };
        self.send(who, request).thread.unwrap()
    }

    /// Returns everything that the tutor gets for a new question from ada.
    fn tutor_input(&mut self) -> String {
        let (title, body) = ("Why?".into(), "Why?".into());
        let question = v1::CreateThreadRequest { title, body, asked_of: v1::AskedOf::Tutor.into(), ..cs101() };
        let number = self.send("ada", question).thread.unwrap().number;
        format!("{:?}", self.class.ask("ada", &v1::PrepareAnswerRequest { number, ..cs101() }).unwrap())
    }
}

#[test]
fn correction_reaches_only_those_who_started() {
    let mut scene = Scene::new();
    let home_before = scene.class.view_of("ada").home().unwrap();
    let announcement_id = scene.correct_exam();

    assert_visibility(&scene, "bob", &CORRECTION, true);
    assert_visibility(&scene, "tom", &CORRECTION, true);
    assert_visibility(&scene, "ada", &CORRECTION, false);
    assert_eq!(scene.class.view_of("ada").home().unwrap(), home_before);
    assert!(!scene.tutor_input().contains(CORRECTION[1]));
    assert_eq!(scene.class.send("ada", v1::MarkReadRequest { announcement_id, ..cs101() }).unwrap_err(), "NOT_FOUND");

    scene.start_exam("ada");
    assert_visibility(&scene, "ada", &CORRECTION, true);
    let unread = scene.class.view_of("ada").home().unwrap().courses[0].unread_announcements;
    assert_eq!(unread, home_before.courses[0].unread_announcements + 1);
}

#[test]
fn correction_events_reach_only_those_who_started() {
    let mut scene = Scene::new();
    scene.events.clear();
    let announcement_id = scene.correct_exam();
    let title = Some("Another title".into());
    scene.send("ines", v1::UpdateAnnouncementRequest { announcement_id: announcement_id.clone(), title, ..cs101() });
    scene.send("ines", v1::DeleteAnnouncementRequest { announcement_id, ..cs101() });

    let count = |who: &str| {
        let user_id: UserIdBuf = scene.class.world.user_id(who);
        let events = scene.events.iter().filter(|event| event.kind == v1::EventKind::Announcement);
        events.filter(|event| watch::may_see(&scene.class.world.store, &user_id, false, event).unwrap()).count()
    };
    assert_eq!(["ada", "bob", "tom", "eve"].map(count), [0, 3, 3, 0]);
}

#[test]
fn thread_on_exam_is_private_until_everybody_has_finished() {
    let mut scene = Scene::new();
    let closes_ms = scene.class.world.now_ms + HOUR_MS;
    scene.class.change_settings("exam", |it| it.lock_at_ms = Some(closes_ms));
    scene.finish_quiz();
    scene.take_exam("ada");
    let home_before = scene.class.view_of("ada").home().unwrap();

    scene.events.clear();
    let thread = scene.ask_about_exam("bob", ThreadVisibility::Course, "");
    assert!(thread.awaits_exam_end);
    assert!(!scene.events.iter().any(crate::Event::is_forum_post));
    assert_visibility(&scene, "bob", &THREAD, true);
    assert_visibility(&scene, "tom", &THREAD, true);
    assert_visibility(&scene, "ada", &THREAD, false);
    assert_eq!(scene.class.view_of("ada").home().unwrap(), home_before);
    assert_eq!(scene.class.view_of("ada").thread(thread.number).unwrap_err(), "NOT_FOUND");
    assert_eq!(scene.class.by("ada").reply(thread.number, "Tell me.").unwrap_err(), "NOT_FOUND");

    scene.class.world.now_ms = closes_ms + 1;
    assert_visibility(&scene, "ada", &THREAD, true);
    assert!(!scene.class.view_of("ada").thread(thread.number).unwrap().thread.unwrap().awaits_exam_end);

    let lock = Some(v1::OverriddenDate { at_ms: Some(closes_ms + 48 * HOUR_MS) });
    scene.class.set_override("exam", "ada", v1::OverrideSettings { lock, ..Default::default() });
    assert_visibility(&scene, "ada", &THREAD, false);
}

/// A student who was ill gets their make-up date only after the exam has closed.
#[test]
fn thread_on_closed_exam_stays_hidden_from_no_show() {
    let mut scene = Scene::new();
    let closes_ms = scene.class.world.now_ms + HOUR_MS;
    scene.class.change_settings("exam", |it| it.lock_at_ms = Some(closes_ms));
    scene.finish_quiz();
    scene.ask_about_exam("ines", ThreadVisibility::Course, "answer-about-the-exam");

    scene.class.world.now_ms = closes_ms + 1;
    assert_visibility(&scene, "bob", &THREAD, true);
    assert_visibility(&scene, "ada", &THREAD, false);
    assert!(!scene.tutor_input().contains("about-the-exam"));

    scene.class.set_course_state(v1::CourseState::Completed);
    assert_visibility(&scene, "ada", &THREAD, true);
}

#[test]
fn notes_from_before_the_exam_are_closed_during_it() {
    let mut scene = Scene::new();
    let number = scene.ask_about_exam("ada", ThreadVisibility::Private, "").number;
    scene.class.world.now_ms += 1;

    scene.start_exam("ada");
    assert_eq!(scene.class.view_of("ada").thread(number).unwrap_err(), "EXAM_RUNNING");
}

#[test]
fn tutor_gets_no_answer_about_unfinished_exam() {
    let mut scene = Scene::new();
    let closes_ms = scene.class.world.now_ms + HOUR_MS;
    scene.class.change_settings("exam", |it| it.lock_at_ms = Some(closes_ms));
    scene.finish_quiz();
    scene.take_exam("ada");

    scene.ask_about_exam("ines", ThreadVisibility::Course, "answer-about-the-exam");
    assert!(!scene.tutor_input().contains("about-the-exam"));

    scene.class.world.now_ms = closes_ms + 1;
    assert!(scene.tutor_input().contains("answer-about-the-exam"));
}

#[test]
fn forum_is_closed_during_own_exam() {
    let mut scene = Scene::new();
    let forum = ["title-of-a-hint", "words-of-a-hint"];
    let number = scene.class.by("ines").create_thread(forum[0], forum[1], ThreadVisibility::Course);
    let number = number.unwrap().thread.unwrap().number;

    assert_visibility(&scene, "ada", &forum, true);
    assert_visibility(&scene, "bob", &forum, false);
    assert_visibility(&scene, "bob", &["words-of-an-announcement"], true);
    assert_eq!(scene.class.view_of("bob").home().unwrap().courses[0].unread_messages, 0);
    for number in [number, 999] {
        assert_eq!(scene.class.view_of("bob").thread(number).unwrap_err(), "EXAM_RUNNING");
    }

    scene.finish_quiz();
    assert_visibility(&scene, "bob", &forum, true);
}

#[test]
fn question_during_exam_reaches_only_its_staff() {
    let mut scene = Scene::new();
    scene.start_exam("ada");
    let number = scene.ask_about_exam("bob", ThreadVisibility::Private, "").number;
    scene.class.by("tom").reply(number, "answer-of-the-proctor").unwrap();

    let secrets = [THREAD[0], THREAD[1], "answer-of-the-proctor"];
    assert_visibility(&scene, "ines", &secrets, true);
    assert_visibility(&scene, "bob", &secrets, true);
    assert_visibility(&scene, "ada", &secrets, false);

    limit_tom(&mut scene);
    assert_visibility(&scene, "tom", &THREAD, false);
}
