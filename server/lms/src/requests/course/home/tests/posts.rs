//! Tests that a forum post's event leaves an app with the home that it would have loaded.

use lectern_proto::unread::apply_post;
use lectern_proto::v1::{self, EventKind, ThreadVisibility};

use super::home;
use crate::access::context::{Audience, Event};
use crate::fixture::{Class, cs101};
use crate::requests::course::home::unread_after_post;

/// Returns what the event of a public thread carries for `who`.
fn row(class: &Class, who: &str, number: u64) -> Option<v1::UnreadThread> {
    let thread = class.view_of("ines").thread(number).unwrap().thread.unwrap();
    let event = Event {
        index: 1,
        kind: EventKind::Thread,
        course_id: class.course_id.clone(),
        id: thread.thread_id,
        at_ms: 0,
        audience: Audience::Course,
    };
    class.world.query(who, |view| unread_after_post(view, &event)).unwrap()
}

#[test]
fn rows_give_the_same_home_as_a_reload() {
    let mut class = Class::new();
    class.send("ines", v1::CreateAnnouncementRequest { title: "Welcome".into(), ..cs101() }).unwrap();
    let mut shown = home(&class, "ada");

    // There are more threads than the home lists, and the replies bring back some that it has dropped.
    for step in 1..=36 {
        class.world.now_ms += 1_000;
        let number = if step <= 30 {
            class.by("ines").create_thread("Why?", "I wonder.", ThreadVisibility::Course).unwrap();
            step
        } else {
            class.by("tom").reply(step % 3 + 1, "Because.").unwrap();
            step % 3 + 1
        };

        // A watch that reconnects can repeat an event.
        for _ in 0..2 {
            assert!(apply_post(&mut shown, &row(&class, "ada", number).unwrap()));
        }
        let loaded = home(&class, "ada");
        assert_eq!((&shown.courses, &shown.unread), (&loaded.courses, &loaded.unread), "step {step}");
    }
}

#[test]
fn only_students_with_something_to_read_get_a_row() {
    let mut class = Class::new();
    class.by("bob").create_thread("Why?", "I wonder.", ThreadVisibility::Course).unwrap();
    let has_row = |class: &Class| ["ada", "bob", "tom", "eve", "root"].map(|who| row(class, who, 1).is_some());
    assert_eq!(has_row(&class), [true, false, false, false, false]);

    // The event was queued while the thread was public.
    class.send("ines", v1::MakeThreadPrivateRequest { number: 1, ..cs101() }).unwrap();
    assert_eq!(has_row(&class), [false; 5]);
}
