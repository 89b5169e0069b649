use lectern_proto::v1;
use lectern_tui_kit::operation::Operation;

use super::generate::review::{PracticeDrafts, families};
use super::import::PreviewImport;
use super::{Questions, Update, Updated, describe_release};
use crate::tests::fake::{Call, Fake, quizzes};
use crate::tests::{fill, keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Questions| fake.if_busy(quizzes::items));
    call.query(|_: &PracticeDrafts| families(fake.if_busy(quizzes::items), Vec::new()));
    call.query(|import: &PreviewImport| quizzes::preview(&import.course, &import.topics));
    call.change(|request: &v1::CreateItemsRequest| v1::CreateItemsResponse {
        first_number: 4,
        count: u32::try_from(request.items.len()).unwrap(),
    });
    call.change(|update: &Update| Updated { version: update.request.version + 1, ..Updated::default() });
    call.change(|request: &v1::ReleaseItemsRequest| v1::ReleaseItemsResponse {
        released: u32::try_from(request.items.len()).unwrap(),
        ..Default::default()
    });
}

#[test]
fn imported_questions_match_their_preview() {
    let (mut program, mut fake) = start_and_press("enter b i");
    fill(&mut program, &["questions.zip"]);
    program.type_text("loops, lists");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("1 added, 1 left out");
    assert!(!program.operations().iter().any(Operation::is_change));
    keys(&mut program, &mut fake, "ctrl-s");
    let request: v1::CreateItemsRequest = program.last();
    assert_eq!(request.items[0].topics, ["loops", "lists"]);
    program.assert_shows("Done: 1 added.");
}

/// On the grading screen, `p` only moves. Here it would give away an answer.
#[test]
fn releasing_question_needs_confirming() {
    let (mut program, mut fake) = start_and_press("enter b p");
    program.assert_shows("Release question 1");
    assert!(!program.operations().iter().any(Operation::is_change));
    keys(&mut program, &mut fake, "y");
    assert!(matches!(&program.sent::<v1::ReleaseItemsRequest>()[..], [request] if !request.withdraw));
}

#[test]
fn corrected_answer_key_says_whether_quizzes_were_regraded() {
    for (is_regraded, message) in [(true, "version 2. Regraded quiz1."), (false, "version 2. Not regraded: quiz1.")] {
        let (mut program, _) = start_and_press("enter b e");
        program.keys("! ctrl-s");
        program.answer_change::<Update>(Ok(Updated {
            version: 2,
            old_key_quizzes: vec!["quiz1".into()],
            is_regraded,
            assistant_note: None,
        }));
        program.assert_shows(message);
    }
}

#[test]
fn release_is_summarised_in_two_lines() {
    let held_back = (1..=15).map(|item| v1::HeldBackItem { item, assignment_slug: "quiz2".into() }).collect();
    let done = v1::ReleaseItemsResponse { released: 32, held_back, available: Some(15) };
    assert_eq!(
        describe_release("ma101", &done),
        "Students can practise 15 questions in ma101.\n\
         15 questions are held back until ma101/quiz2 closes, because the quiz can still ask them."
    );
}

#[test]
fn topic_drops_the_numbering_of_a_title() {
    let titles = ["Lecture 3: Loops", "1.4 Strings", "Unit tests", "2D lists", "Week 2", "07-Control-Flow"];
    assert_eq!(titles.map(super::topic_of), ["loops", "strings", "unit tests", "2d lists", "week 2", "control flow"]);
}
