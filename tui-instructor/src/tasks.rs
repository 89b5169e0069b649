//! The tasks that the finder offers on every screen. If a word finds several, the earlier one comes first.

use lectern_tui_kit::place::{COURSE, Place, Task};
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::shared::account;
use lectern_tui_kit::shared::discussion::WriteScreen;

use crate::actions;
use crate::builder::{BuilderScreen, Part};
use crate::model::AssignmentRef;
use crate::places::{ASSIGNMENT, QUIZ, STUDENT, assignment_of, visit};
use crate::program::{Cx, Instructor};
use crate::screens::attendance::AttendanceScreen;
use crate::screens::bank::BankScreen;
use crate::screens::course::{CourseScreen, Section};
use crate::screens::final_grades::FinalGradesScreen;
use crate::screens::groups::Groups;
use crate::screens::join_codes::JoinCodes;
use crate::screens::late_rules::LateRuleList;
use crate::screens::listing::screen_of;
use crate::screens::live_quiz::{self, LiveQuizScreen};
use crate::screens::overrides::Overrides;
use crate::screens::quiz::QuizScreen;
use crate::screens::regrades::Regrades;
use crate::screens::rerun::RerunScreen;
use crate::screens::statistics::StatisticsScreen;
use crate::screens::teams::TeamSets;
use crate::screens::test_results::TestResults;
use crate::screens::time_requests::TimeRequests;
use crate::screens::{assignments, batch, bulk, course_form, import};

/// All tasks.
pub const TASKS: &[Task<Instructor>] = &[
    Task::new(
        "Grade submissions",
        ASSIGNMENT,
        "submission list {}",
        "mark marking grading correct score feedback comment homework work essay",
    ),
    Task::new("Post grades", ASSIGNMENT, "grade post {}", "release return publish show marks scores")
        .then(&actions::POST),
    Task::new(
        "Create an assignment",
        COURSE,
        "assignment create {}/NAME",
        "new add make set homework lab project essay exercise",
    )
    .then(&actions::ADD),
    Task::new("Create a quiz", COURSE, "quiz create {}/NAME FILE", "new add make write exam midterm test")
        .then(&actions::ADD_QUIZ),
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
        .then(&actions::REHEARSE),
    Task::new("Try a quiz", QUIZ, "quiz try {}", "preview rehearse take test exam as student")
        .opens(build)
        .then(&actions::REHEARSE),
    Task::new(
        "Publish or hide an assignment",
        ASSIGNMENT,
        "assignment edit {} --published",
        "unpublish release visible draft quiz",
    )
    .opens(build)
    .then(&actions::PUBLISH),
    Task::new(
        "Move a deadline by some days",
        ASSIGNMENT,
        "assignment edit {} --due fri",
        "postpone push back shift delay extend due dates week later everybody",
    )
    .opens(move_dates),
    Task::new("Change a due date", ASSIGNMENT, "assignment edit {} --due fri", "set deadline opens closes attempts")
        .opens(|it, cx| cx.push(BuilderScreen::new(hw(it), Part::Dates)))
        .then(&actions::EDIT),
    Task::new(
        "Give an extension",
        ASSIGNMENT,
        "extend set {} --student NAME --by 2d --reason TEXT",
        "grant more time deadline student section attempt",
    )
    .opens(|it, cx| cx.push(screen_of(Overrides { hw: hw(it) })))
    .then(&actions::ADD),
    Task::new(
        "Take attendance",
        COURSE,
        "attendance open {}",
        "roll call register meeting lecture present absent room code",
    )
    .then(&actions::MEETING),
    Task::new("Check off a lab", ASSIGNMENT, "attendance mark {} STUDENT", "present absent")
        .opens(|it, cx| cx.push(AttendanceScreen::new(hw(it)))),
    Task::new(
        "Write an announcement",
        COURSE,
        "announcement create {} --title TEXT --body TEXT",
        "new make send tell email message class students news",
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
    .then(&actions::ADD),
    Task::new("Create a module", COURSE, "module create {} NAME", "new add week chapter")
        .opens(materials)
        .then(&actions::NEW_MODULE),
    Task::new("Decide extension requests", COURSE, "extend requests {}", "grant decline approve")
        .opens(|it, cx| cx.push(screen_of(TimeRequests::new(&it.name)))),
    Task::new("Decide regrade requests", COURSE, "regrade list {}", "grant decline answer appeal remark")
        .opens(|it, cx| cx.push(screen_of(Regrades::new(&it.name)))),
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
    Task::new("Hide grades", ASSIGNMENT, "grade hide {}", "unpost marks scores").then(&actions::HIDE),
    Task::new("Download submissions", ASSIGNMENT, "submission download {}", "export save work files offline")
        .then(&actions::FETCH_WORK),
    Task::new(
        "Submit for a student",
        ASSIGNMENT,
        "submission create {} STUDENT FILE --reason TEXT",
        "upload mailed work behalf",
    )
    .opens(submit_for),
    Task::new("Assign graders", ASSIGNMENT, "grader list {}", "split share grading ta assistants progress")
        .then(&actions::GRADERS),
    Task::new(
        "Find similar submissions",
        ASSIGNMENT,
        "similar export {} FOLDER",
        "check plagiarism cheating copying similarity jplag moss",
    )
    .then(&actions::SIMILAR),
    Task::new("Show test results", ASSIGNMENT, "test results {}", "see failed autograder")
        .opens(|it, cx| cx.push(screen_of(TestResults::new(hw(it))))),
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
    Task::new("Watch a running quiz", QUIZ, "quiz live {}", "proctor monitor exam add time reopen")
        .opens(|it, cx| cx.push(LiveQuizScreen::new(hw(it)))),
    Task::new(
        "Tell students during a quiz",
        QUIZ,
        "announcement create COURSE --title TEXT --body TEXT",
        "announce message correction running exam writing",
    )
    .opens(|it, cx| cx.push(live_quiz::announcement_form(&hw(it), None, cx.model))),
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
    .then(&actions::ADD),
    Task::new("Import questions", COURSE, "question import {} FILE", "upload quiz canvas moodle qti gift")
        .opens(|it, cx| cx.push(import::items(&it.name))),
    Task::new(
        "Export the gradebook",
        COURSE,
        "gradebook export {}",
        "download save grades marks csv excel spreadsheet",
    )
    .opens(gradebook)
    .then(&actions::EXPORT),
    Task::new(
        "Import grades",
        COURSE,
        "grade import {} FILE --reason TEXT",
        "upload marks scores csv excel spreadsheet",
    )
    .opens(|it, cx| cx.push(bulk::import(&it.name))),
    Task::new("Undo an import or curve", COURSE, "grade changes {}", "revert").opens(gradebook).then(&actions::CHANGES),
    Task::new("Export final grades", COURSE, "gradebook registrar {}", "submit file end term")
        .opens(|it, cx| cx.push(FinalGradesScreen::new(&it.name)))
        .then(&actions::EXPORT_FINAL_GRADES),
    Task::new("Edit weights", COURSE, "group list {}", "change set categories drop lowest").opens(groups),
    Task::new("Edit letter grades", COURSE, "policy set {}", "change grading scheme boundaries cutoffs missing")
        .opens(groups)
        .then(&actions::POLICY),
    Task::new("Edit the late rules", COURSE, "late show {}", "change set penalty policy deduction")
        .opens(|it, cx| cx.push(screen_of(LateRuleList { course: it.name.clone() }))),
    Task::new("Excuse a student", STUDENT, "roster show {}", "sick ill exempt absence work"),
    Task::new(
        "Give extra time in all quizzes",
        STUDENT,
        "roster extra-time {} 50",
        "accommodation disability exams student",
    )
    .then(&actions::EXTRA_TIME),
    Task::new("Explain a student's grade", STUDENT, "grade explain {}", "why total").then(&actions::EXPLAIN_GRADE),
    Task::new("Add a person", COURSE, "roster add {} USERNAME", "new enroll invite student ta teaching assistant")
        .opens(people)
        .then(&actions::ADD),
    Task::new("Change a role or section", COURSE, "roster list {}", "remove drop move student ta").opens(people),
    Task::new(
        "Import a class list",
        COURSE,
        "roster import {} --enrollments FILE",
        "upload enroll students people csv",
    )
    .opens(|it, cx| cx.push(import::roster(&it.name))),
    Task::new("Create sign-in codes", COURSE, "roster codes {} --output FILE", "activate login students")
        .opens(people)
        .then(&actions::CODES),
    Task::new("Create a join code", COURSE, "join-code create {}", "new enroll invite")
        .opens(|it, cx| cx.push(screen_of(JoinCodes::new(&it.name))))
        .then(&actions::ADD),
    Task::new("Create teams", COURSE, "team create {} NAME", "new add make groups partners pairs")
        .opens(|it, cx| cx.push(screen_of(TeamSets { course: it.name.clone() })))
        .then(&actions::ADD),
    Task::new("Edit or publish a course", COURSE, "course edit {}", "settings rename complete time zone")
        .then(&actions::COURSE_SETTINGS),
    Task::new("Create a course", "", "course create NAME --title TEXT", "new add class")
        .opens(|_, cx| cx.push(course_form::create())),
    Task::new("Copy a course", COURSE, "course copy {} NAME", "duplicate next term semester")
        .opens(|it, cx| cx.push(course_form::copy(&it.name, &it.title))),
    Task::new("Change your password", "", "password change", "account reset")
        .opens(|_, cx| cx.push(account::NewPassword::default())),
    Task::new("Sign out", "", "sign-out", "logout log").opens(|_, _| {}).then(&actions::SIGN_OUT),
];

fn hw(place: &Place) -> AssignmentRef {
    let (course, slug) = place.split();
    AssignmentRef::new(course, slug)
}

fn build(place: &Place, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw(place), Part::Task));
}

fn groups(place: &Place, cx: &mut Cx<'_>) {
    cx.push(screen_of(Groups { course: place.name.clone() }));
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
        cx.push(assignments::delete_form(it));
    }
}

fn curve(place: &Place, cx: &mut Cx<'_>) {
    if let Some(settings) = assignment_of(place, cx.model).and_then(|it| it.settings.as_ref()) {
        cx.push(bulk::curve(&hw(place), settings.points_possible));
    }
}

fn submit_for(place: &Place, cx: &mut Cx<'_>) {
    visit(place, cx);
    cx.toast(Tone::Plain, "Select the student, and press U.");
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
