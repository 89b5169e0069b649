//! Each test presses keys in the class of `class/term.txt`, then checks the screen and what the server has stored.

mod accounts;
mod calendar;
mod class_lists;
mod counts;
mod courses;
mod email;
mod essentials;
mod extensions;
mod groups;
mod help_queue;
mod join_codes;
mod key_hints;
mod late_rules;
mod materials;
mod moodle;
mod moved_dates;
mod outages;
mod policy;
mod practice;
mod previews;
mod proctoring;
mod questions;
mod requests;
mod roles;
mod scores;
mod search;
mod stored;
mod teams;
mod terms;
mod topics;

use lectern_instructor::Instructor;
use lectern_proto::v1;
use lectern_student::Student;
use lectern_walk::{Server, User};

type Staff = User<Instructor>;

/// Opens the instructor app, and presses keys on its home screen.
fn staff(server: &Server, username: &str, keys: &str) -> Staff {
    let mut user = Staff::open(server, username);
    user.press(keys);
    user
}

/// Opens the instructor app at the menu's first result for `query`.
fn staff_at(server: &Server, username: &str, query: &str) -> Staff {
    let mut user = Staff::open(server, username);
    user.choose(query);
    user
}

/// Opens the student app at the menu's first result for `query`.
fn student_at(server: &Server, username: &str, query: &str) -> User<Student> {
    let mut user = User::open(server, username);
    user.choose(query);
    user
}

/// Opens the task that contains `text`, in "Needs you".
fn open_task(server: &Server, username: &str, text: &str) -> Staff {
    let mut user = staff(server, username, "2");
    select(&mut user, text);
    user.press("enter");
    user
}

/// Opens the first failed test of an assignment, in the list of what students are stuck on.
fn open_failing(server: &Server, username: &str, assignment: &str) -> Staff {
    let mut user = staff_at(server, username, "cs1/threads");
    user.press("T");
    select(&mut user, &format!("{assignment}/"));
    user.press("enter");
    user
}

/// Returns the grade that the server has stored for a student's work in cs1.
#[track_caller]
fn grade(server: &Server, assignment: &str, user: &str) -> v1::Grade {
    let request =
        v1::GetMarkingRequest { course: "cs1".into(), assignment: assignment.into(), user: user.into(), attempt: 0 };
    server.call("ines", &request).unwrap().grade.unwrap()
}

/// Filters the list, which selects the first row that matches.
fn select(user: &mut Staff, text: &str) {
    user.press("/");
    user.paste(text);
    user.press("enter");
}

/// Presses tab until the field with this label has the focus.
#[track_caller]
fn focus(user: &mut Staff, label: &str) {
    let marked = format!("▸ {label}");
    for _ in 0..40 {
        if user.screen().contains(&marked) {
            return;
        }
        user.press("tab");
    }
    user.assert_shows(&marked);
}

/// Replaces the text of the field with this label.
#[track_caller]
fn fill(user: &mut Staff, label: &str, text: &str) {
    focus(user, label);
    user.press("ctrl-u");
    user.paste(text);
}

/// Returns the absolute path of a file in `class/files`.
fn class_file(name: &str) -> String {
    format!("{}/class/files/{name}", env!("CARGO_MANIFEST_DIR"))
}
