//! Tests of the confirmation prompt that appears when a change to the grading rules would affect grades.

use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::remote::RequestId;
use tokio::sync::mpsc::Receiver;
use tokio::sync::mpsc::error::TryRecvError;

use super::fake::checks::lowered_score;
use super::fake::person;
use super::start_and_press;
use crate::app::effects::Message;
use crate::app::program::Instructor;
use crate::rule_change::{Answer, Impact, Prompt, Question};

fn impact() -> Impact {
    Impact { up: 12, down: 3, letters: 2, scores: vec![lowered_score()], ..Impact::default() }
}

fn ask(question: Question) -> (Harness<Instructor>, Receiver<Answer>) {
    let (mut program, _) = start_and_press("enter 6");
    let (prompt, answers) = Prompt::new(question);
    let message = Message::Prompt(Box::new(prompt));
    program.input(Input::Incoming(Incoming::Message { to: None, request: RequestId::default(), message }));
    (program, answers)
}

#[test]
fn prompt_shows_grade_changes_before_saving() {
    let (program, mut answers) = ask(Question::lower(3, impact()));
    program.assert_shows("Grades: 12 up, 3 down, 2 letters change.");
    program.assert_shows("Final grades count missing work as 0.");
    program.assert_shows("3 posted grades would fall.");
    program.assert_shows("9 becomes 7 (posted)");
    assert_eq!(answers.try_recv(), Err(TryRecvError::Empty));
}

#[test]
fn prompt_can_be_confirmed_declined_or_cancelled() {
    for (question, key, expected) in [
        (Question::lower(3, impact()), "y", Ok(Answer::Yes)),
        (Question::lower(3, impact()), "n", Ok(Answer::No)),
        (Question::save(impact()), "n", Ok(Answer::Cancel)),
        (Question::lower(3, impact()), "enter", Err(TryRecvError::Empty)),
        (Question::lower(3, impact()), "esc", Err(TryRecvError::Disconnected)),
    ] {
        let (mut program, mut answers) = ask(question);
        program.keys(key);
        assert_eq!(answers.try_recv(), expected, "{key}");
    }
}

#[test]
fn review_has_one_row_for_a_student() {
    let student = Some(person(0));
    let before = v1::CourseTotal { current_level: "A".into(), final_level: "F".into(), ..Default::default() };
    let (program, _) = ask(Question::save(Impact {
        letter_changes: vec![v1::LetterChange { student: student.clone(), before: "F".into(), after: "D".into() }],
        total_changes: vec![v1::TotalChange { student, before: Some(9725), after: Some(9875), ..Default::default() }],
        totals_before: [(person(0).username, before)].into(),
        ..impact()
    }));

    let words = program.screen().split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(words.contains("student current grade final grade change"), "{words}");
    assert!(words.contains("ada 97.25% to 98.75% F to D hw1: 9 becomes 7 (posted)"), "{words}");
}
