//! Tests for information leaks. Each user runs every query, and no response may contain a secret that the user isn't
//! allowed to see.

mod blind;
mod checks;
mod events;
mod exams;
mod gate;
mod help_queue;
mod personal_data;
mod questions;
mod scene;

use lectern_proto::v1;

use crate::fixture::{HOUR_MS, cs101, on};
use crate::tests::leaks::scene::Scene;

const COURSE: &str = "cs101";

/// Secrets that only bob and the staff may see.
const BOB_SECRETS: [&str; 13] = [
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

/// Secrets that only the staff may see until they are published, released or posted.
const STAFF_SECRETS: [&str; 11] = [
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

/// Secrets that only the staff may see. They are the details of the quiz that bob is taking, and the tutor's unapproved
/// answer to bob's question.
const QUIZ_SECRETS: [&str; 6] = [
    "right-answer-of-the-quiz",
    "feedback-of-the-quiz",
    "prompt-of-an-item-nobody-was-asked",
    "code-of-the-quiz",
    "topic-of-the-quiz",
    "answer-that-waits-for-approval",
];

/// Secrets that only the staff may see, even after grades are posted: comments on partly graded work, and hidden tests.
const GRADER_SECRETS: [&str; 3] = ["comment-on-half-a-grade", "hidden-test-of-the-checker", "tests-of-the-checker.zip"];
/// Secrets that only the course's instructors may see.
const INSTRUCTOR_SECRETS: [&str; 1] = ["reason-in-the-audit"];

/// Secrets that everyone in the course may see, but nobody outside it.
const COURSE_SECRETS: [&str; 5] = [
    "title-of-criterion-one",
    "words-of-an-announcement",
    "title-of-an-open-question",
    "title-of-open-work",
    "title-of-released-material",
];

fn contains(responses: &[u8], secret: &str) -> bool {
    responses.windows(secret.len()).any(|window| window == secret.as_bytes())
}

/// Asserts that the responses to `who` contain all of the secrets if `is_visible` is true, and none of them otherwise.
fn assert_visibility(scene: &Scene, who: &str, secrets: &[&str], is_visible: bool) {
    let responses = scene.all_responses(who);
    for secret in secrets {
        assert_eq!(contains(&responses, secret), is_visible, "{who} and `{secret}`");
    }
}

#[test]
fn responses_contain_only_permitted_data() {
    let mut scene = Scene::new();
    let draft = ["draft-of-bob"];
    assert_visibility(&scene, "ada", &COURSE_SECRETS, true);
    for secrets in [&BOB_SECRETS[..], &STAFF_SECRETS, &GRADER_SECRETS, &INSTRUCTOR_SECRETS, &QUIZ_SECRETS, &draft] {
        assert_visibility(&scene, "ada", secrets, false);
    }
    assert_visibility(&scene, "bob", &QUIZ_SECRETS, false);
    assert_visibility(&scene, "bob", &["prompt-of-the-quiz"], true);
    assert_visibility(&scene, "bob", &draft, true);
    assert_visibility(&scene, "bob", &STAFF_SECRETS, false);
    for staff in ["tom", "ines", "root"] {
        for secrets in [&BOB_SECRETS[..], &STAFF_SECRETS, &GRADER_SECRETS, &COURSE_SECRETS, &QUIZ_SECRETS] {
            assert_visibility(&scene, staff, secrets, true);
        }
        assert_visibility(&scene, staff, &draft, false);
        assert_visibility(&scene, staff, &INSTRUCTOR_SECRETS, staff != "tom");
    }
    for secrets in [&BOB_SECRETS[..], &STAFF_SECRETS, &INSTRUCTOR_SECRETS, &COURSE_SECRETS, &QUIZ_SECRETS, &draft] {
        assert_visibility(&scene, "eve", secrets, false);
    }
    assert_visibility(&scene, "eve", &["Title of cs101", "Name of bob", "ada@example.org"], false);

    // The forum is closed to bob until he has finished his exam.
    scene.finish_quiz();
    let mut own = BOB_SECRETS.to_vec();
    own.retain(|secret| *secret != "prompt-of-the-quiz");
    assert_visibility(&scene, "bob", &own, true);
    assert_visibility(&scene, "bob", &COURSE_SECRETS, true);
}

/// Finishing the attempt must not reveal the questions or the correct answers.
#[test]
fn finished_quiz_stays_hidden_until_results_are_released() {
    let mut scene = Scene::new();
    scene.finish_quiz();
    assert_visibility(&scene, "bob", &QUIZ_SECRETS, false);
    assert_visibility(&scene, "bob", &["prompt-of-the-quiz"], false);
    assert_visibility(&scene, "bob", &["answer-of-bob-in-the-quiz"], true);
    assert_visibility(&scene, "ada", &["prompt-of-the-quiz", "answer-of-bob-in-the-quiz"], false);
    assert_visibility(&scene, "tom", &QUIZ_SECRETS, true);
}

#[test]
fn released_content_reaches_only_its_audience() {
    let mut scene = Scene::new();
    scene.class.world.now_ms += HOUR_MS;
    scene.send("ines", v1::PostGradesRequest { ..on("hw1") });
    assert_visibility(&scene, "ada", &["title-of-unpublished-work"], false);
    let mut open = STAFF_SECRETS.to_vec();
    open.retain(|secret| *secret != "title-of-unpublished-work");
    assert_visibility(&scene, "ada", &open, true);
    assert_visibility(&scene, "ada", &BOB_SECRETS, false);
    assert_visibility(&scene, "eve", &open, false);
    assert_visibility(&scene, "bob", &GRADER_SECRETS, false);
}

/// Limits the TA tom to section A, whose only student is ada.
fn limit_tom(scene: &mut Scene) {
    scene.send("ines", v1::UpdateEnrollmentRequest { user: "ada".into(), section: Some("A".into()), ..cs101() });
    let only_sections = Some(v1::SectionLimit { sections: vec!["A".into()] });
    scene.send("ines", v1::UpdateEnrollmentRequest { user: "tom".into(), only_sections, ..cs101() });
}

#[test]
fn limited_ta_cannot_see_other_students() {
    let mut scene = Scene::new();
    limit_tom(&mut scene);
    let ada_details = ["ada@example.org", "sis-ada", "Name of ada"];
    let mut visible_to_tom = [&STAFF_SECRETS[..], &COURSE_SECRETS, &QUIZ_SECRETS, &ada_details].concat();
    // The tutor's answer to bob may only be read by bob and by staff who can see him.
    visible_to_tom.retain(|secret| *secret != "answer-that-waits-for-approval");
    assert_visibility(&scene, "tom", &visible_to_tom, true);
    // All staff may read the question bank.
    let mut hidden_from_tom = BOB_SECRETS.to_vec();
    hidden_from_tom.retain(|secret| *secret != "prompt-of-the-quiz");
    hidden_from_tom.push("answer-that-waits-for-approval");
    assert_visibility(&scene, "tom", &hidden_from_tom, false);
    scene.finish_quiz();
    assert_visibility(&scene, "tom", &hidden_from_tom, false);
    assert_visibility(&scene, "ines", &hidden_from_tom, true);
    // Skip the thread queries: bob asked a public question under his own name, so the whole course can see his name
    // there.
    let without_threads = scene.questions().into_iter().filter(|(name, _)| !name.contains("Thread"));
    for (name, question) in without_threads {
        let answer = scene.class.world.query("tom", &*question).unwrap_or_default();
        assert!(!contains(&answer, &scene.class.bob) && !contains(&answer, "Name of bob"), "{name} names bob");
    }
}
