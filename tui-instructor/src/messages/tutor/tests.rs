use lectern_proto::v1;

use super::{Difficulties, Preview};
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};

fn difficulties() -> v1::GetDifficultiesResponse {
    let question = |username: &str, text: &str| {
        let author = Some(v1::PersonRef { username: username.into(), ..Default::default() });
        let thread = v1::Thread { course_slug: "cs101".into(), number: 1, author, ..Default::default() };
        v1::UnansweredQuestion { thread: Some(thread), text: text.into() }
    };
    v1::GetDifficultiesResponse {
        topics: vec![v1::DifficultTopic { topic: "loops".into(), asking: 7, struggling: 4 }],
        tests: vec![v1::DifficultTest {
            assignment_slug: "hw1".into(),
            name: "empty list".into(),
            failing: 9,
            tested: 20,
        }],
        questions: vec![
            question("ada", "What is a tuple?"),
            question("bob", "what is a tuple"),
            question("bob", "What is a tuple"),
        ],
    }
}

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Difficulties| fake.if_busy(difficulties));
    call.query(|it: &Preview| v1::ThreadMessage {
        body: format!("For the {} one.", it.persona.name()),
        ..Default::default()
    });
}

#[test]
fn unanswered_question_can_be_previewed() {
    let (mut program, mut fake) = start_and_press("enter 4 T");
    for text in ["7 asked, 4 struggling", "9 of 20 failing", "2 asked"] {
        program.assert_shows(text);
    }

    keys(&mut program, &mut fake, "G v");
    program.assert_shows("ctrl-s run");

    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.sent::<Preview>()[0].question, "What is a tuple?");
    program.assert_shows("For the weak one.");
    program.assert_shows("For the strong one.");
}

#[test]
fn question_opens_everybody_who_asked_it() {
    let (mut program, mut fake) = start_and_press("enter 4 T G enter");
    program.assert_shows("Who asked: What is a tuple?");
    keys(&mut program, &mut fake, "j");
    assert_eq!(program.app().selection().who().username, "bob");
}

#[test]
fn preview_does_not_repeat_an_answer() {
    let answer = |body: &str| v1::ThreadMessage { body: body.into(), ..Default::default() };
    let first = answer("A tuple can't change.");

    assert_eq!(super::preview_text(&first, Some(&first)), "The same answer.");
    assert_eq!(super::preview_text(&answer("Can it change?"), Some(&first)), "Can it change?");
}
