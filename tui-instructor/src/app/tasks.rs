//! The tasks that the finder offers on every screen. If a word finds several, the earlier one comes first.

use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::place::{COURSE, Place, Task};
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::shared::account;
use lectern_tui_kit::shared::discussion::WriteScreen;

use crate::app::course_screen::{CourseScreen, Section};
use crate::app::model::AssignmentRef;
use crate::app::places::{ASSIGNMENT, PROCTORED, QUIZ, STUDENT, assignment_of, visit};
use crate::app::program::{Cx, Instructor};
use crate::assignments::assignment;
use crate::assignments::assignment::batch;
use crate::assignments::assignment::keys::{ADD_QUIZ, MEETING};
use crate::assignments::attendance::screen::AttendanceScreen;
use crate::assignments::builder::keys::REHEARSE;
use crate::assignments::builder::{BuilderScreen, Part};
use crate::autograding::rerun::RerunScreen;
use crate::autograding::results::TestResults;
use crate::courses::course;
use crate::courses::materials::keys::NEW_MODULE;
use crate::grading::bulk;
use crate::grading::marking::keys::{FETCH_WORK, GRADERS, HIDE, POST, REMIND, SIMILAR};
use crate::grading::regrades::screen::Regrades;
use crate::home::keys::SIGN_OUT;
use crate::people::roster::keys::CODES;
use crate::people::student::keys::EXTRA_TIME;
use crate::people::{join_codes, roster, teams};
use crate::quizzes::bank::screen::BankScreen;
use crate::quizzes::proctoring;
use crate::quizzes::proctoring::screen::LiveQuizScreen;
use crate::quizzes::quiz::screen::QuizScreen;
use crate::results::final_grades::keys::EXPORT_FINAL_GRADES;
use crate::results::final_grades::screen::FinalGradesScreen;
use crate::results::gradebook::keys::{CHANGES, EXPORT};
use crate::results::gradebook::statistics::StatisticsScreen;
use crate::results::groups::keys::POLICY;
use crate::results::groups::screen::Groups;
use crate::ui::keys::{ADD, COURSE_SETTINGS, EDIT, EXPLAIN_GRADE, PUBLISH};

/// All tasks.
pub const TASKS: &[Task<Instructor>] = &[
    Task::new(
        "Grade submissions",
        ASSIGNMENT,
        "submission list {}",
        "mark marking grading correct score feedback comment homework work essay",
    ),
    Task::new("Post grades", ASSIGNMENT, "grade post {}", "release return publish show marks scores").then(&POST),
    Task::new(
        "Create an assignment",
        COURSE,
        "assignment create {}/NAME",
        "new add make set homework lab project essay exercise",
    )
    .then(&ADD),
    Task::new("Create a quiz", COURSE, "quiz create {}/NAME FILE", "new add make write exam midterm test")
        .then(&ADD_QUIZ),
    Task::new(
        "Create a programming exam",
        COURSE,
        "assignment create {}/NAME --time-limit 60m --exam",
        "new add make set up timed coding midterm",
    )
    .opens(|it, cx| cx.push(assignment::form::create_exam(&it.name, cx.model))),
    Task::new(
        "Edit an assignment",
        ASSIGNMENT,
        "assignment edit {}",
        "build change rename task instructions points starter attach homework",
    )
    .opens(build),
    Task::new(
        "Edit a rubric",
        ASSIGNMENT,
        "rubric edit {}",
        "new add create write criterion criteria levels marking scheme",
    )
    .opens(|it, cx| cx.push(BuilderScreen::new(hw(it), Part::NewCriterion))),
    Task::new(
        "Edit tests",
        ASSIGNMENT,
        "test set {} FOLDER",
        "new add create write upload automatic autograder input output cases",
    )
    .opens(|it, cx| cx.push(BuilderScreen::new(hw(it), Part::NewTest))),
    Task::new(
        "Edit a quiz's questions",
        QUIZ,
        "quiz edit {}",
        "new add write change exam time limit access code shuffle",
    )
    .opens(|it, cx| cx.push(BuilderScreen::new(hw(it), Part::NewQuestion))),
    Task::new("Try as a student", ASSIGNMENT, "assignment show {}", "preview rehearse see view page homework")
        .opens(build)
        .then(&REHEARSE),
    Task::new("Try a quiz", QUIZ, "quiz try {}", "preview rehearse take test exam as student")
        .opens(build)
        .then(&REHEARSE),
    Task::new(
        "Publish or hide an assignment",
        ASSIGNMENT,
        "assignment edit {} --published",
        "unpublish release visible draft quiz",
    )
    .opens(build)
    .then(&PUBLISH),
    Task::new(
        "Move a deadline by some days",
        ASSIGNMENT,
        "assignment edit {} --due fri",
        "postpone push back shift delay extend due dates week later everybody",
    )
    .opens(move_dates),
    Task::new("Change a due date", ASSIGNMENT, "assignment edit {} --due fri", "set deadline opens closes attempts")
        .opens(|it, cx| cx.push(BuilderScreen::new(hw(it), Part::Dates)))
        .then(&EDIT),
    Task::new(
        "Give an extension",
        ASSIGNMENT,
        "extend set {} --student NAME --by 2d --reason TEXT",
        "grant more time deadline student section attempt",
    )
    .opens(|it, cx| cx.push(crate::deadlines::extensions::screen::list(&hw(it))))
    .then(&ADD),
    Task::new(
        "Take attendance",
        COURSE,
        "attendance open {}",
        "roll call register meeting lecture present absent room code",
    )
    .then(&MEETING),
    Task::new("Check off a lab", ASSIGNMENT, "attendance mark {} STUDENT", "present absent")
        .opens(|it, cx| cx.push(AttendanceScreen::new(hw(it)))),
    Task::new(
        "Write an announcement",
        COURSE,
        "announcement create {} --title TEXT --body TEXT",
        "new make post publish send tell email message class students news",
    )
    .opens(|it, cx| cx.push(WriteScreen::announcement(&it.name))),
    Task::new("Answer questions", COURSE, "thread list {}", "reply forum discussion unanswered open students")
        .opens(|it, cx| cx.push(CourseScreen::open_threads(&it.name))),
    Task::new(
        "Upload a material",
        COURSE,
        "material upload {} FILE",
        "new share post lecture slides notes pdf file handout reading",
    )
    .opens(materials)
    .then(&ADD),
    Task::new("Create a module", COURSE, "module create {} NAME", "new add week chapter")
        .opens(materials)
        .then(&NEW_MODULE),
    Task::new("Decide extension requests", COURSE, "extend requests {}", "grant decline approve")
        .opens(|it, cx| cx.push(crate::deadlines::extensions::requests::list(&it.name))),
    Task::new("Decide regrade requests", COURSE, "regrade list {}", "grant decline answer appeal remark")
        .opens(|it, cx| cx.push(ListScreen::new(Regrades::new(&it.name)))),
    Task::new("Decide on late work", COURSE, "late-work list {}", "grant decline accept requests submissions")
        .opens(|it, cx| cx.push(CourseScreen::new(&it.name, Section::Requests))),
    Task::new(
        "Duplicate an assignment",
        ASSIGNMENT,
        "assignment duplicate {}",
        "copy clone repeat weekly last week's lab quiz homework",
    )
    .opens(duplicate),
    Task::new("Delete an assignment", ASSIGNMENT, "assignment delete {} --reason TEXT", "quiz homework").opens(delete),
    Task::new("Type scores", COURSE, "grade set {}/NAME STUDENT 10", "enter record change marks points paper exam")
        .opens(gradebook),
    Task::new("Show who has submitted", ASSIGNMENT, "submission list {}", "see hasn't not missing late work students"),
    Task::new(
        "Remind students to submit",
        ASSIGNMENT,
        "assignment remind {}",
        "send reminder nudge chase email message who haven't hasn't not submitted missing",
    )
    .then(&REMIND),
    Task::new("Hide grades", ASSIGNMENT, "grade hide {}", "unpost marks scores").then(&HIDE),
    Task::new("Download submissions", ASSIGNMENT, "submission download {}", "export save work files offline")
        .then(&FETCH_WORK),
    Task::new(
        "Submit for a student",
        ASSIGNMENT,
        "submission create {} STUDENT FILE --reason TEXT",
        "upload mailed work behalf",
    )
    .opens(submit_for),
    Task::new("Assign graders", ASSIGNMENT, "grader list {}", "split share grading ta assistants progress")
        .then(&GRADERS),
    Task::new(
        "Check for plagiarism",
        ASSIGNMENT,
        "similar check {}",
        "find similar submissions cheating copying similarity jplag moss",
    )
    .then(&SIMILAR),
    Task::new("Show test results", ASSIGNMENT, "test results {}", "see failed autograder")
        .opens(|it, cx| cx.push(ListScreen::new(TestResults::new(hw(it))))),
    Task::new("Rerun tests", ASSIGNMENT, "test rerun {}", "run again autograder")
        .opens(|it, cx| cx.push(RerunScreen::new(hw(it)))),
    Task::new(
        "Show an assignment's statistics",
        ASSIGNMENT,
        "gradebook statistics {}",
        "see class average mean median histogram",
    )
    .opens(|it, cx| cx.push(StatisticsScreen::new(hw(it)))),
    Task::new("Curve scores", ASSIGNMENT, "grade curve {} --add 2 --reason TEXT", "scale bonus points exam")
        .opens(curve),
    Task::new(
        "Watch a running quiz or exam",
        PROCTORED,
        "quiz live {}",
        "proctor monitor programming add time end reopen",
    )
    .opens(|it, cx| cx.push(LiveQuizScreen::new(hw(it)))),
    Task::new(
        "Tell students during a quiz",
        PROCTORED,
        "announcement create {} --title TEXT --body TEXT",
        "announce message correction running exam writing",
    )
    .opens(|it, cx| proctoring::correction::open(hw(it), None, cx)),
    Task::new(
        "Show quiz results",
        QUIZ,
        "quiz results {}",
        "see exam attempts statistics regrade question fix correct answer key",
    )
    .opens(|it, cx| cx.push(QuizScreen::new(hw(it)))),
    Task::new(
        "Add a question to the bank",
        COURSE,
        "question create {} FILE",
        "new create write multiple choice numeric essay",
    )
    .opens(|it, cx| cx.push(BankScreen::new(&it.name)))
    .then(&ADD),
    Task::new("Import questions", COURSE, "question import {} FILE", "upload quiz canvas moodle qti gift")
        .opens(|it, cx| cx.push(crate::quizzes::bank::form::import(&it.name))),
    Task::new(
        "Export the gradebook",
        COURSE,
        "gradebook export {}",
        "download save grades marks csv excel spreadsheet",
    )
    .opens(gradebook)
    .then(&EXPORT),
    Task::new(
        "Import grades",
        COURSE,
        "grade import {} FILE --reason TEXT",
        "upload marks scores csv excel spreadsheet",
    )
    .opens(|it, cx| cx.push(bulk::screen::import(&it.name))),
    Task::new("Undo an import or curve", COURSE, "grade changes {}", "revert").opens(gradebook).then(&CHANGES),
    Task::new("Export final grades", COURSE, "gradebook registrar {}", "submit file end term")
        .opens(|it, cx| cx.push(FinalGradesScreen::new(&it.name)))
        .then(&EXPORT_FINAL_GRADES),
    Task::new("Edit weights", COURSE, "group list {}", "change set categories drop lowest").opens(groups),
    Task::new("Edit letter grades", COURSE, "policy set {}", "change grading scheme boundaries cutoffs missing")
        .opens(groups)
        .then(&POLICY),
    Task::new("Edit the late rules", COURSE, "late show {}", "change set penalty policy deduction")
        .opens(|it, cx| cx.push(crate::deadlines::late_rules::screen::list(&it.name))),
    Task::new(
        "Waive a student's penalty",
        ASSIGNMENT,
        "grade set {} STUDENT 10 --waive-late true",
        "forgive remove late deduction",
    )
    .opens(waive_penalty),
    Task::new("Excuse a student", STUDENT, "roster show {}", "sick ill exempt absence work"),
    Task::new(
        "Give extra time in all quizzes",
        STUDENT,
        "roster extra-time {} 50",
        "accommodation disability exams student",
    )
    .then(&EXTRA_TIME),
    Task::new("Show a student's scores", STUDENT, "roster show {}", "see look up view grades marks record"),
    Task::new("Explain a student's grade", STUDENT, "grade explain {}", "why total").then(&EXPLAIN_GRADE),
    Task::new("Add a person", COURSE, "roster add {} USERNAME", "new enroll invite student ta teaching assistant")
        .opens(people)
        .then(&ADD),
    Task::new("Remove a person", COURSE, "roster remove {} USERNAME", "drop unenroll student ta").opens(people),
    Task::new("Change a role or section", COURSE, "roster list {}", "move student ta create second").opens(people),
    Task::new(
        "Import a class list",
        COURSE,
        "roster import {} --enrollments FILE",
        "upload enroll students people csv",
    )
    .opens(|it, cx| cx.push(roster::form::import(&it.name))),
    Task::new("Create sign-in codes", COURSE, "roster codes {} --output FILE", "activate login students")
        .opens(people)
        .then(&CODES),
    Task::new("Create a join code", COURSE, "join-code create {}", "new enroll invite")
        .opens(|it, cx| cx.push(join_codes::screen::list(&it.name)))
        .then(&ADD),
    Task::new("Create teams", COURSE, "team create {} NAME", "new add make groups partners pairs")
        .opens(|it, cx| cx.push(teams::screen::list(&it.name)))
        .then(&ADD),
    Task::new("Edit or publish a course", COURSE, "course edit {}", "settings rename complete time zone")
        .then(&COURSE_SETTINGS),
    Task::new("Create a course", "", "course create NAME --title TEXT", "new add class")
        .opens(|_, cx| cx.push(course::form::create())),
    Task::new("Copy a course", COURSE, "course copy {} NAME", "duplicate next term semester")
        .opens(|it, cx| cx.push(course::form::copy(&it.name, &it.title))),
    Task::new("Change your password", "", "password change", "account reset")
        .opens(|_, cx| cx.push(account::NewPassword::default())),
    Task::new("Sign out", "", "sign-out", "logout log").opens(|_, _| {}).then(&SIGN_OUT),
];

fn hw(place: &Place) -> AssignmentRef {
    let (course, slug) = place.split();
    AssignmentRef::new(course, slug)
}

fn build(place: &Place, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw(place), Part::Task));
}

fn groups(place: &Place, cx: &mut Cx<'_>) {
    cx.push(ListScreen::new(Groups { course: place.name.clone() }));
}

fn materials(place: &Place, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(&place.name, Section::Materials));
}

fn gradebook(place: &Place, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(&place.name, Section::Gradebook));
}

fn people(place: &Place, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(&place.name, Section::People));
}

fn duplicate(place: &Place, cx: &mut Cx<'_>) {
    if let Some(it) = assignment_of(place, cx.model) {
        cx.push(batch::duplicate(it, &cx.model.cache.assignments[place.split().0], cx.model));
    }
}

fn move_dates(place: &Place, cx: &mut Cx<'_>) {
    if let Some(it) = assignment_of(place, cx.model) {
        cx.push(batch::move_dates(place.split().0, vec![it.clone()], cx.model));
    }
}

fn delete(place: &Place, cx: &mut Cx<'_>) {
    if let Some(it) = assignment_of(place, cx.model) {
        cx.push(assignment::screen::delete_form(it));
    }
}

fn curve(place: &Place, cx: &mut Cx<'_>) {
    if let Some(settings) = assignment_of(place, cx.model).and_then(|it| it.settings.as_ref()) {
        cx.push(bulk::screen::curve(&hw(place), settings.points_possible));
    }
}

fn submit_for(place: &Place, cx: &mut Cx<'_>) {
    visit(place, cx);
    cx.toast(Tone::Plain, "Select the student, and press U.");
}

fn waive_penalty(place: &Place, cx: &mut Cx<'_>) {
    visit(place, cx);
    cx.toast(Tone::Plain, "Open the student's submission, and press w.");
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
