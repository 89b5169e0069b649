//! The tasks that the finder offers on every screen. If a word finds several, the earlier one comes first.

use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::place::{COURSE, Place, Task};
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::shared::calendar::CalendarScreen;
use lectern_tui_kit::shared::discussion::WriteScreen;

use crate::app::course_screen::{Course, TITLES};
use crate::app::model::AssignmentRef;
use crate::app::places::{ASSIGNMENT, QUIZ, TEAM_WORK};
use crate::app::program::Student;
use crate::assignments::keys::{FEEDBACK, PICK_FILES, TEAM, WRITE};
use crate::grades::keys::REGRADE;
use crate::grades::screen::GradeScreen;
use crate::home::keys::{ATTEND, SIGN_OUT};
use crate::practice::screen::Mastery;
use crate::ui::keys::{MORE_TIME, START, TESTS};

/// All tasks.
pub const TASKS: &[Task<Student>] = &[
    Task::new("Submit files", ASSIGNMENT, "submit {} FILE", "hand turn upload send resubmit homework work assignment")
        .then(&PICK_FILES),
    Task::new("Write and submit an answer", ASSIGNMENT, "submit {} --text FILE", "hand turn draft essay answer")
        .then(&WRITE),
    Task::new("Start working in a folder", ASSIGNMENT, "start {}", "download get starter code files homework")
        .then(&START),
    Task::new("Run the tests", ASSIGNMENT, "test run {}", "autograder results failed why").then(&TESTS),
    Task::new("Take a quiz", QUIZ, "quiz start {}", "begin continue exam midterm"),
    Task::new("Read feedback", ASSIGNMENT, "grade show {}", "see comments rubric score mark").then(&FEEDBACK),
    Task::new("Request a regrade", ASSIGNMENT, "regrade request {} --body TEXT", "ask appeal remark wrong grade")
        .opens(|it, cx| cx.push(GradeScreen::new(AssignmentRef::new(it.split().0, it.split().1))))
        .then(&REGRADE),
    Task::new(
        "Request an extension",
        ASSIGNMENT,
        "extend request {} --by 2d --reason TEXT",
        "ask more time late days sick deadline",
    )
    .then(&MORE_TIME),
    Task::new(
        "Ask the staff",
        COURSE,
        "thread ask {} --title TEXT --body TEXT",
        "new post question forum message instructor teacher ta help",
    )
    .opens(|it, cx| cx.push(WriteScreen::private_question(&it.name))),
    Task::new("Check in to a class", "", "attend 123456", "attendance present room code")
        .opens(|_, _| {})
        .then(&ATTEND),
    Task::new("Show your grades", COURSE, "grade list {}", "see marks scores total what if")
        .opens(|it, cx| open_tab(it, "Grades", cx)),
    Task::new("Show the late rule and your late days", COURSE, "grade list {}", "see how many left penalty balance")
        .opens(|it, cx| open_tab(it, "Grades", cx)),
    Task::new("Read the materials", COURSE, "material list {}", "download lecture slides handouts")
        .opens(|it, cx| open_tab(it, "Materials", cx)),
    Task::new("Practise a topic", COURSE, "practice next {}", "study revise exercises")
        .opens(|it, cx| cx.push(ListScreen::new(Mastery::new(&it.name)))),
    Task::new("Join a team", TEAM_WORK, "team list COURSE", "leave group partner").then(&TEAM),
    Task::new("Show submissions and receipts", ASSIGNMENT, "submission list {}", "see attempts proof"),
    Task::new("Show deadlines", "", "calendar list", "see due dates export ics")
        .opens(|_, cx| cx.push(CalendarScreen::default())),
    Task::new("Sign out", "", "sign-out", "logout log").opens(|_, _| {}).then(&SIGN_OUT),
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
            crate::app::cli::Cli::try_parse_from(line.split(' ')).err().map(|error| format!("{line}: {error}"))
        });
        assert_eq!(errors.collect::<Vec<_>>(), [""; 0]);
    }
}
