use lectern_proto::v1::{self, AccountRights, AskedOf, ThreadVisibility};

use super::*;
use crate::fixture::{HOUR_MS, RunResult, cs101, on};
use crate::requests::admin::tutors;
use crate::requests::messages::threads;
use crate::requests::quizzes::fixture::{Exam, add_items, item, settings, single};

const KEY: [u8; 32] = [5; 32];

/// Creates a quiz and a tutor account named `owl`.
fn exam() -> Exam {
    let mut exam = Exam::new();
    exam.class.world.person("owl", AccountRights { tutor: true, ..AccountRights::default() });
    exam
}

fn ask(exam: &mut Exam, assignment: &str, body: &str, asked_of: AskedOf) -> u64 {
    let request = v1::CreateThreadRequest {
        title: "Help".into(),
        body: body.into(),
        visibility: ThreadVisibility::Private.into(),
        asked_of: asked_of.into(),
        ..on(assignment)
    };
    exam.class.send("ada", request).unwrap().thread.unwrap().number
}

fn guarded(exam: &Exam, who: &str, number: u64) -> RunResult<(Vec<String>, Fingerprint)> {
    let found = exam.class.ask(who, &v1::GuardAnswerRequest { number, key: KEY.to_vec(), ..cs101() })?;
    let fingerprint = Fingerprint::from_proto(KEY, &found.fingerprint.unwrap()).unwrap();
    Ok((found.quoted, fingerprint))
}

#[test]
fn detects_quoted_quiz_question() {
    let mut exam = exam();
    let number = ask(&mut exam, "", "hello, what about ITEM_KIND_NUMERIC? thanks", AskedOf::Tutor);
    let (quoted, fingerprint) = guarded(&exam, "owl", number).unwrap();
    assert_eq!(quoted, ["q1"]);
    assert!(fingerprint.has_number("3.14"));
    assert!(!fingerprint.has_phrase("ada lovelace"), "the other questions were not asked");

    let number = ask(&mut exam, "", "What is a loop?", AskedOf::Tutor);
    assert_eq!(guarded(&exam, "owl", number).unwrap(), (Vec::new(), Fingerprint::new(KEY)));
}

#[test]
fn preview_is_guarded_like_a_thread() {
    let exam = exam();
    let preview_text = "hello, what about ITEM_KIND_NUMERIC? thanks".into();
    let request = v1::GuardAnswerRequest { preview_text, key: KEY.to_vec(), ..cs101() };
    for who in ["ada", "ines", "owl"] {
        assert!(exam.class.ask(who, &request).is_err(), "{who} has no token for a preview");
    }

    let found = exam.class.world.query("ines", |view| {
        let delegation = tutors::delegation(view, &v1::ListTutorsRequest { preview: true, ..cs101() })?.unwrap();
        threads::guard_answer(&View { actor: &view.actor.clone().with_delegation(delegation), ..*view }, &request)
    });
    let found = found.unwrap();
    assert_eq!(found.quoted, ["q1"]);
    assert!(Fingerprint::from_proto(KEY, &found.fingerprint.unwrap()).unwrap().has_number("3.14"));
}

#[test]
fn detects_quote_split_across_messages() {
    let mut exam = exam();
    let number = ask(&mut exam, "", "what about", AskedOf::Tutor);
    exam.class.by("ada").reply(number, "ITEM_KIND_NUMERIC?").unwrap();
    assert_eq!(guarded(&exam, "owl", number).unwrap().0, ["q1"]);
}

#[test]
fn guards_all_answers_until_quiz_closes() {
    let mut exam = exam();
    let number = ask(&mut exam, "q1", "I do not understand the third one.", AskedOf::Tutor);
    let (quoted, fingerprint) = guarded(&exam, "owl", number).unwrap();
    assert!(quoted.is_empty(), "the question is mentioned but not quoted");
    assert!(fingerprint.has_number("3.14"));
    assert!(fingerprint.has_phrase("ada lovelace"));
    assert!(fingerprint.has_phrase("two item kind choice"));
    assert!(!fingerprint.has_phrase("one item kind choice"), "wrong options are not guarded");
    assert!(!fingerprint.has_phrase("one item kind ordering"), "options of an ordering are in the question");

    exam.class.advance_time(2 * HOUR_MS);
    assert!(guarded(&exam, "owl", number).unwrap().1.is_empty(), "answers are not guarded after the quiz closes");
}

#[test]
fn shared_question_is_guarded_for_both_quizzes() {
    let mut exam = exam();
    exam.class.assignment("q2", 0, |it| it.submission_types = vec![v1::SubmissionType::Quiz.into()]);
    exam.class.send("tom", v1::SetQuizRequest { settings: Some(settings(vec![single(3)])), ..on("q2") }).unwrap();
    for about in ["q1", "q2"] {
        let number = ask(&mut exam, about, "I do not understand the number.", AskedOf::Tutor);
        assert!(guarded(&exam, "owl", number).unwrap().1.has_number("3.14"), "{about}");
    }
    let number = ask(&mut exam, "", "what about ITEM_KIND_NUMERIC?", AskedOf::Tutor);
    assert_eq!(guarded(&exam, "owl", number).unwrap().0, ["q1", "q2"]);
}

#[test]
fn detects_quoted_assignment_only_if_published() {
    let mut exam = exam();
    let task = "Write a program that reads numbers until there are none, and prints the largest.";
    exam.class.assignment("hw1", 10, |it| it.description = task.into());
    exam.class.assignment("hw2", 10, |it| {
        it.description = task.into();
        it.published = false;
    });
    let body = "How do I write a program that reads numbers until there are none?";
    let number = ask(&mut exam, "", body, AskedOf::Tutor);
    assert_eq!(guarded(&exam, "owl", number).unwrap().0, ["hw1"]);
}

/// Only a tutor may make the request, only for a thread addressed to the tutor, and only with a 32-byte key.
#[test]
fn rejects_wrong_caller_thread_or_key() {
    let mut exam = exam();
    let number = ask(&mut exam, "", "what about ITEM_KIND_NUMERIC?", AskedOf::Tutor);
    for who in ["ada", "ines", "root"] {
        assert_eq!(guarded(&exam, who, number).unwrap_err(), "WRONG_ROLE", "{who}");
    }
    let with_staff = ask(&mut exam, "", "what about ITEM_KIND_NUMERIC?", AskedOf::Instructor);
    assert_eq!(guarded(&exam, "owl", with_staff).unwrap_err(), "NOT_FOUND");
    let request = v1::GuardAnswerRequest { number, key: vec![1; 16], ..cs101() };
    assert_eq!(exam.class.ask("owl", &request).unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn variant_of_a_quiz_question_is_guarded() {
    let mut exam = exam();
    let variant = ItemContent {
        prompt: "How many moons has Mars?".into(),
        numbers: vec![v1::NumericAnswer { value: "271".into(), tolerance: String::new() }],
        variant_of: 3,
        pools: v1::ItemPools::None.into(),
        ..item(ItemKind::Numeric)
    };
    add_items(&mut exam.class, vec![variant]).unwrap();

    let number = ask(&mut exam, "", "How many moons has Mars?", AskedOf::Tutor);

    let (quoted, fingerprint) = guarded(&exam, "owl", number).unwrap();
    assert_eq!(quoted, ["q1"]);
    assert!(fingerprint.has_number("271"));
}
