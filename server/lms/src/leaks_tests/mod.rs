//! A hostile look: everybody asks everything, and what is not for them must not be in any answer.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;

use crate::fixture::HOUR_MS;
use crate::leaks_tests::scene::Scene;

const COURSE: &str = "cs101";

/// For the staff's eyes, and the one student's they are about.
const OF_BOB: [&str; 13] = [
    "output-of-bobs-check",
    "answer-of-bob-in-the-quiz",
    "prompt-of-the-quiz",
    "text-of-bob",
    "comment-of-bob",
    "file-of-bob.txt",
    "late-words-of-bob",
    "title-of-bobs-private-question",
    "words-of-bobs-private-question",
    "solution-that-was-taken-down",
    "title-of-what-was-made-private",
    "bob@example.org",
    "sis-bob",
];

/// For the staff's eyes until something happens.
const OF_THE_STAFF: [&str; 11] = [
    "feedback-that-is-hidden",
    "comment-on-a-hidden-mark",
    "file-of-hidden-feedback.txt",
    "title-of-unpublished-work",
    "description-of-locked-work",
    "attached-to-locked-work.pdf",
    "title-of-unreleased-material",
    "file-of-unreleased-material.md",
    "name-of-unreleased-module",
    "material-in-unreleased-module",
    "file-in-unreleased-module.md",
];

/// Of a quiz that bob is taking, and of what the tutor answered him: for the staff alone.
const OF_THE_BANK: [&str; 6] = [
    "right-answer-of-the-quiz",
    "feedback-of-the-quiz",
    "prompt-of-an-item-nobody-was-asked",
    "code-of-the-quiz",
    "topic-of-the-quiz",
    "answer-that-waits-for-approval",
];

/// Of work that is marked in part: for the staff alone, whatever is posted.
const OF_THE_GRADERS: [&str; 3] = ["comment-on-half-a-grade", "hidden-test-of-the-checker", "tests-of-the-checker.zip"];
/// For the course's instructors.
const OF_THE_INSTRUCTORS: [&str; 1] = ["reason-in-the-audit"];

/// For everyone in the course and nobody else.
const OF_THE_COURSE: [&str; 5] = [
    "title-of-criterion-one",
    "words-of-an-announcement",
    "title-of-an-open-question",
    "title-of-open-work",
    "title-of-released-material",
];

fn contains(answers: &[u8], secret: &str) -> bool {
    answers.windows(secret.len()).any(|window| window == secret.as_bytes())
}

fn assert_told(scene: &Scene, who: &str, secrets: &[&str], is_told: bool) {
    let answers = scene.told(who);
    for secret in secrets {
        assert_eq!(contains(&answers, secret), is_told, "{who} and `{secret}`");
    }
}

#[test]
fn no_answer_holds_what_is_not_for_the_caller() {
    let scene = Scene::new();
    let draft = ["draft-of-bob"];
    assert_told(&scene, "ada", &OF_THE_COURSE, true);
    for secrets in [&OF_BOB[..], &OF_THE_STAFF, &OF_THE_GRADERS, &OF_THE_INSTRUCTORS, &OF_THE_BANK, &draft] {
        assert_told(&scene, "ada", secrets, false);
    }
    assert_told(&scene, "bob", &OF_THE_BANK, false);
    assert_told(&scene, "bob", &OF_THE_COURSE, true);
    assert_told(&scene, "bob", &OF_BOB, true);
    assert_told(&scene, "bob", &draft, true);
    assert_told(&scene, "bob", &OF_THE_STAFF, false);
    for staff in ["tom", "ines", "root"] {
        for secrets in [&OF_BOB[..], &OF_THE_STAFF, &OF_THE_GRADERS, &OF_THE_COURSE, &OF_THE_BANK] {
            assert_told(&scene, staff, secrets, true);
        }
        assert_told(&scene, staff, &draft, false);
        assert_told(&scene, staff, &OF_THE_INSTRUCTORS, staff != "tom");
    }
    for secrets in [&OF_BOB[..], &OF_THE_STAFF, &OF_THE_INSTRUCTORS, &OF_THE_COURSE, &OF_THE_BANK, &draft] {
        assert_told(&scene, "eve", secrets, false);
    }
    assert_told(&scene, "eve", &["Title of cs101", "Name of bob", "ada@example.org"], false);
}

#[test]
fn what_a_quiz_asked_and_what_is_right_is_not_told_after_it_either_before_its_results_are_shown() {
    let mut scene = Scene::new();
    scene.finish_the_quiz();
    assert_told(&scene, "bob", &OF_THE_BANK, false);
    assert_told(&scene, "bob", &["prompt-of-the-quiz"], false);
    assert_told(&scene, "bob", &["answer-of-bob-in-the-quiz"], true);
    assert_told(&scene, "ada", &["prompt-of-the-quiz", "answer-of-bob-in-the-quiz"], false);
    assert_told(&scene, "tom", &OF_THE_BANK, true);
}

#[test]
fn what_is_released_posted_and_unlocked_is_told_to_whom_it_is_for() {
    let mut scene = Scene::new();
    scene.class.world.now_ms += HOUR_MS;
    let post = v1::PostGradesRequest { course: COURSE.into(), assignment: "hw1".into(), ..Default::default() };
    scene.run::<v1::PostGradesResponse>("ines", Body::PostGrades(post));
    assert_told(&scene, "ada", &["title-of-unpublished-work"], false);
    let mut open = OF_THE_STAFF.to_vec();
    open.retain(|secret| *secret != "title-of-unpublished-work");
    assert_told(&scene, "ada", &open, true);
    assert_told(&scene, "ada", &OF_BOB, false);
    assert_told(&scene, "eve", &open, false);
    assert_told(&scene, "bob", &OF_THE_GRADERS, false);
}

/// Tom sees section A, where nobody is but ada.
fn limit_tom(scene: &mut Scene) {
    let change = |user: &str, section: Option<&str>, only: Option<&str>| {
        Body::UpdateEnrollment(v1::UpdateEnrollmentRequest {
            course: COURSE.into(),
            user: user.into(),
            section: section.map(str::to_owned),
            only_sections: only.map(|name| v1::SectionLimit { sections: vec![name.into()] }),
            ..Default::default()
        })
    };
    for (user, section, only) in [("ada", Some("A"), None), ("tom", None, Some("A"))] {
        scene.run::<v1::UpdateEnrollmentResponse>("ines", change(user, section, only));
    }
}

#[test]
fn a_ta_who_is_limited_to_sections_is_told_nothing_of_other_students() {
    let mut scene = Scene::new();
    limit_tom(&mut scene);
    let of_ada = ["ada@example.org", "sis-ada", "Name of ada"];
    let mut of_the_course = [&OF_THE_STAFF[..], &OF_THE_COURSE, &OF_THE_BANK, &of_ada].concat();
    // Only bob and the staff who see him may read what the tutor answered him.
    of_the_course.retain(|secret| *secret != "answer-that-waits-for-approval");
    assert_told(&scene, "tom", &of_the_course, true);
    // All staff may read the question bank.
    let mut of_bob = OF_BOB.to_vec();
    of_bob.retain(|secret| *secret != "prompt-of-the-quiz");
    of_bob.push("answer-that-waits-for-approval");
    assert_told(&scene, "tom", &of_bob, false);
    scene.finish_the_quiz();
    assert_told(&scene, "tom", &of_bob, false);
    assert_told(&scene, "ines", &of_bob, true);
    // Bob asked an open question, under his name: everyone in the course knows that much.
    let without_threads = scene.questions().into_iter().filter(|(name, _)| !name.contains("Thread"));
    let of_bob = [scene.class.bob.as_bytes(), b"Name of bob"];
    for (name, question) in without_threads {
        let answer = scene.class.world.ask("tom", &*question).unwrap_or_default();
        for secret in of_bob {
            assert!(!answer.windows(secret.len()).any(|window| window == secret), "{name} names bob");
        }
    }
}

mod blind;

mod checks;

mod events;

mod gate;

mod personal_data;

mod questions;

mod scene;
