use super::{Memory, memory, open, pull, written};
use crate::course::Course;
use crate::testing;

fn quiz_folder(attempts: Option<u32>, is_exam: bool) -> Memory {
    let attempts = attempts.map_or_default(|number| format!("attempts = {number}\n"));
    memory(&[
        ("questions/bank.toml", "[[item]]\nkey = 'why'\nkind = 'essay'\nprompt = 'Why?'\n"),
        ("assignments/mid/task.md", &format!("+++\ntitle = 'Midterm'\n{attempts}+++\n")),
        ("assignments/mid/quiz.toml", &format!("exam = {is_exam}\n[[entry]]\nitem = 'why'\n")),
    ])
}

fn quiz_course(attempts: Option<u32>, is_exam: bool) -> Course {
    open(&quiz_folder(attempts, is_exam)).course
}

#[test]
fn exam_has_one_attempt_unless_they_are_set() {
    for (stated, is_exam, attempts) in [(None, true, 1), (Some(0), true, 0), (Some(3), true, 3), (None, false, 0)] {
        let course = quiz_course(stated, is_exam);
        assert_eq!(course.assignments[0].allowed_attempts, attempts, "{stated:?} {is_exam}");
        assert_eq!(open(&written(&course)).course, course);
    }
}

#[test]
fn pull_keeps_the_attempts_on_the_server() {
    let quizzes = [None, Some(0), Some(1), Some(2)].map(|attempts| [(attempts, false), (attempts, true)]).concat();
    for &(attempts, was_exam) in &quizzes {
        for &(new_attempts, is_exam) in &quizzes {
            pull(&mut quiz_folder(attempts, was_exam), |course| *course = quiz_course(new_attempts, is_exam));
        }
    }
}

#[test]
fn stored_exam_keeps_unlimited_attempts() {
    let attempts = |stated: Option<u32>, applied: &Course, live: &Course| {
        let mut folder = open(&quiz_folder(stated, true));
        folder.follow(live, &testing::applied(applied));
        folder.course.assignments[0].allowed_attempts
    };
    let unlimited = quiz_course(Some(0), true);
    let limited = quiz_course(None, true);
    let no_exam = quiz_course(None, false);

    assert_eq!(attempts(None, &unlimited, &unlimited), 0);
    assert_eq!(attempts(Some(1), &unlimited, &unlimited), 1);
    assert_eq!(attempts(None, &unlimited, &limited), 1);
    assert_eq!(attempts(None, &limited, &unlimited), 1, "the server's change must show as a difference");
    assert_eq!(attempts(None, &no_exam, &no_exam), 1);
}
