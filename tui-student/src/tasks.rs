//! The tasks that the finder offers on every screen. If a word finds several, the earlier one comes first.

use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::place::{COURSE, Place, Task};
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::shared::calendar::CalendarScreen;
use lectern_tui_kit::shared::discussion::WriteScreen;

use crate::actions;
use crate::model::AssignmentRef;
use crate::places::{ASSIGNMENT, QUIZ};
use crate::program::Student;
use crate::screens::course::{Course, TITLES};
use crate::screens::grade::GradeScreen;
use crate::screens::practice::Mastery;

/// All tasks.
pub const TASKS: &[Task<Student>] = &[
    Task::new("Submit files", ASSIGNMENT, "submit {} FILE", "hand turn upload send resubmit homework work assignment")
        .then(&actions::PICK_FILES),
    Task::new("Write and submit a text", ASSIGNMENT, "submit {} --text FILE", "hand turn draft essay answer")
        .then(&actions::WRITE),
    Task::new("Start working in a folder", ASSIGNMENT, "start {}", "download get starter code files homework")
        .then(&actions::START),
    Task::new("Run the tests", ASSIGNMENT, "test run {}", "autograder results failed why").then(&actions::TESTS),
    Task::new("Take a quiz", QUIZ, "quiz start {}", "begin continue exam midterm"),
    Task::new("Read feedback", ASSIGNMENT, "grade show {}", "see comments rubric score mark").then(&actions::FEEDBACK),
    Task::new("Request a regrade", ASSIGNMENT, "regrade request {} --body TEXT", "ask appeal remark wrong grade")
        .opens(|it, cx| cx.push(GradeScreen::new(AssignmentRef::new(it.split().0, it.split().1))))
        .then(&actions::REGRADE),
    Task::new(
        "Request an extension",
        ASSIGNMENT,
        "extend request {} --by 2d --reason TEXT",
        "ask more time late days sick deadline",
    )
    .then(&actions::MORE_TIME),
    Task::new(
        "Ask the staff",
        COURSE,
        "thread ask {} --title TEXT --body TEXT",
        "new post question forum message instructor teacher ta help",
    )
    .opens(|it, cx| cx.push(WriteScreen::private_question(&it.name))),
    Task::new("Check in to a class", "", "attend 123456", "attendance present room code")
        .opens(|_, _| {})
        .then(&actions::ATTEND),
    Task::new("Show your grades", COURSE, "grade list {}", "see marks scores total what if")
        .opens(|it, cx| open_tab(it, "Grades", cx)),
    Task::new("Read the materials", COURSE, "material list {}", "download lecture slides handouts")
        .opens(|it, cx| open_tab(it, "Materials", cx)),
    Task::new("Practise a topic", COURSE, "practice next {}", "study revise exercises")
        .opens(|it, cx| cx.push(ListingScreen::new(Mastery::new(&it.name)))),
    Task::new("Join a team", ASSIGNMENT, "team list COURSE", "leave group partner").then(&actions::TEAM),
    Task::new("Show submissions and receipts", ASSIGNMENT, "submission list {}", "see attempts proof"),
    Task::new("Show deadlines", "", "calendar list", "see due dates export ics")
        .opens(|_, cx| cx.push(CalendarScreen::default())),
    Task::new("Sign out", "", "sign-out", "logout log").opens(|_, _| {}).then(&actions::SIGN_OUT),
];

fn open_tab(course: &Place, title: &str, cx: &mut Cx<'_, Student>) {
    cx.push(Course::on_tab(&course.name, TITLES.iter().position(|it| *it == title).unwrap_or(0)));
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;

    #[test]
    fn every_command_parses() {
        let errors = TASKS.iter().filter_map(|task| {
            let place = Place::new(if task.needs == COURSE { "cs101" } else { "cs101/hw1" }, "", task.needs);
            let line = task.command_line(Some(&place));
            crate::cli::Cli::try_parse_from(line.split(' ')).err().map(|error| format!("{line}: {error}"))
        });
        assert_eq!(errors.collect::<Vec<_>>(), [""; 0]);
    }
}
