//! Leak tests for events. An event reveals that something changed, so it must only reach users who may know about the
//! change.

use lectern_proto::v1;

use crate::access::watch;
use crate::store::prelude::*;
use crate::tests::leaks::limit_tom;
use crate::tests::leaks::scene::Scene;

#[test]
fn watchers_receive_only_permitted_events() {
    use v1::EventKind::{
        Announcement, Assignment, Course, Draft, Grade, Material, Module, Pledge, Quiz, Rubric, Submission, Thread,
    };
    let scene = Scene::new();
    let store = &scene.class.world.store;
    let seen = |user_id: &str| -> Vec<v1::EventKind> {
        let seen =
            scene.events.iter().filter(|event| watch::may_see(store, UserId::new(user_id), false, event).unwrap());
        seen.map(|event| event.kind).collect()
    };
    let ada_events = seen(&scene.class.ada);
    // Ada should receive events for:
    //
    // * The released material.
    // * The three published assignments, one of which has a rubric.
    // * The public question, the announcement and the change of tutor mode.
    // * A second public question, and a reply to the first.
    // * Hiding that reply, and making the second question private.
    // * The exam and its questions.
    let exam_events = [Assignment, Quiz, Assignment];
    let before = [Material, Assignment, Assignment, Assignment, Rubric, Assignment, Thread, Announcement, Course];
    assert_eq!(ada_events, [&before[..], &[Thread; 4], &exam_events].concat());
    let bob_events = seen(&scene.class.bob);
    for kind in [Submission, Draft] {
        assert!(bob_events.contains(&kind), "{kind:?}");
    }
    for kind in [Grade, Module] {
        assert!(!bob_events.contains(&kind), "{kind:?}");
    }
    // Bob gets four thread events of his own: one for each of his first two questions, one for his question to the
    // tutor, and one for the answer awaiting approval (without the answer's text). He also gets the four later thread
    // events that ada gets.
    assert_eq!(bob_events.iter().filter(|kind| **kind == Thread).count(), 4 + 4);
    let eve = scene.class.world.user_id("eve");
    assert_eq!(seen(&eve), []);
    assert!(!ada_events.contains(&Pledge));
}

#[test]
fn limited_ta_gets_no_events_from_other_sections() {
    use v1::EventKind::{Draft, Enrollment, ExtensionRequest, Grade, Pledge, Submission};
    let mut scene = Scene::new();
    let tom = scene.class.world.user_id("tom");
    let about_students = |scene: &Scene| -> Vec<v1::EventKind> {
        let store = &scene.class.world.store;
        let seen = scene.events.iter().filter(|event| watch::may_see(store, &tom, false, event).unwrap());
        let kinds = [Draft, Enrollment, ExtensionRequest, Grade, Pledge, Submission];
        seen.map(|event| event.kind).filter(|kind| kinds.contains(kind)).collect()
    };
    let before = about_students(&scene);
    assert!([ExtensionRequest, Pledge, Submission].iter().all(|kind| before.contains(kind)), "{before:?}");
    limit_tom(&mut scene);
    // The remaining events are for ada's hidden grade, its feedback file, its rubric scores, and the section changes of
    // ada and tom.
    assert_eq!(about_students(&scene), [Grade, Grade, Grade, Enrollment, Enrollment]);
}
