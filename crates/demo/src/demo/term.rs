//! The first days of the demo student's term: announcements, her work, and the instructor's answers.

use super::sample::{COURSE, INSTRUCTOR, STUDENT, Sample};
use super::steps::together;
use super::{Account, Demo, class, office_hours};
use crate::error::Result;
use crate::output::say;

/// Plays the term. A failed step is only reported, because the demo is useful without it.
pub fn play(demo: &Demo<'_>, sample: &Sample) {
    // A demo that was created without a term keeps its course as it is.
    if !demo.mark("term").is_dir() {
        return;
    }
    let staff = demo.instructor();
    let student = demo.student();
    let allow_courses = ["account", "update", INSTRUCTOR, "--course-creator", "true", "--reason", "to try it out"];
    let first = together(&[&|| demo.admin().step("creator", &allow_courses), &|| begin_work(&student, sample)]);

    // The student's question must be thread 1, so the class starts after it.
    let class = class::play(demo, sample);

    // Only what happens after this step is unread on her first screen.
    let read = student.step("read", &["notification", "read", "--all"]);
    let write = || answer(&staff).and_then(|()| message(&staff));
    let last =
        together(&[&|| announce(&staff), &write, &|| take_quiz(&student, "", "1,2,2"), &|| office_hours::hold(demo)]);

    if let Err(error) = first.and(class).and(read).and(last) {
        say(format!("note: the sample course is incomplete: {error}"));
    }
}

fn announce(staff: &Account<'_>) -> Result {
    let post =
        |name, title, body| staff.step(name, &["announcement", "post", COURSE, "--title", title, "--body", body]);
    post(
        "welcome",
        "Welcome to CS 101",
        "Begin with Notes 1 and the warm-up. Ask your questions here: others have them, too.",
    )?;
    post(
        "room",
        "Friday's lab is in room B 204",
        "The projector in B 101 is being repaired. From next week on we are back there.",
    )
}

fn message(staff: &Account<'_>) -> Result {
    let body = "You made an early start on the homework. Come to office hours if the failed tests don't make sense.";
    staff.step("message", &["thread", "message", "cs101/hw1", STUDENT, "--title", "Need a hand?", "--body", body])
}

fn begin_work(student: &Account<'_>, sample: &Sample) -> Result {
    // This work passes only one of the tests.
    student.step("tested", &["submit", "cs101/hw1", &sample.path("term/minutes.py")])?;
    student.step("submit", &["submit", "cs101/hello", &sample.path("term/hello.py")])?;
    let body = "For 45 minutes, is it `0 d 0 h 45 min` or only `45 min`?";
    student.step("ask", &["thread", "ask", "cs101/hw1", "--title", "Is 0 d printed, too?", "--body", body])
}

/// Takes the quiz with comma-separated `answers`. The steps' names begin with `prefix`.
pub fn take_quiz(student: &Account<'_>, prefix: &str, answers: &str) -> Result {
    const QUIZ: &str = "cs101/quiz1";
    student.step(&format!("{prefix}start"), &["quiz", "start", QUIZ])?;
    for (number, answer) in (1..).zip(answers.split(',')) {
        student.step(&format!("{prefix}answer{number}"), &["quiz", "answer", QUIZ, &number.to_string(), answer])?;
    }
    student.step(&format!("{prefix}finish"), &["quiz", "finish", QUIZ, "--yes"])
}

fn answer(staff: &Account<'_>) -> Result {
    let reply = "All three, also when they are 0: `0 d 0 h 45 min`. That way you need no `if`.";
    staff.step("reply", &["thread", "reply", "cs101/1", "--body", reply])?;
    let comment = "Try the name `Anna Lena`: is a space a letter?";
    staff.step("line", &["comment", "line", "cs101/hello", STUDENT, "4", comment, "--file", "hello.py"])?;
    let feedback = "Clear and short. You lost a point because line 4 counts spaces.";
    staff.step("grade", &["grade", "set", "cs101/hello", STUDENT, "4", "--feedback", feedback])?;
    staff.step("post", &["grade", "post", "cs101/hello", STUDENT])
}
