//! What can be done to an assignment.

use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::SharedScreens as _;

use super::{Entry, cached, refuse, with, with_assignment};
use crate::app::places::{PROCTORED, QUIZ};
use crate::app::{Cx, Instructor};
use crate::assignments::assignment::keys::{self as list, ASSIGNMENTS_SCOPE};
use crate::assignments::assignment::{self, batch};
use crate::assignments::attendance::keys::ATTENDANCE_SCOPE;
use crate::assignments::attendance::screen::AttendanceScreen;
use crate::assignments::builder::keys::{BUILDER_SCOPE, PICK_QUESTIONS_SCOPE, REHEARSE};
use crate::assignments::builder::{BuilderScreen, Part};
use crate::assignments::rehearsal::REHEARSAL_SCOPE;
use crate::assignments::{blueprint, rehearsal};
use crate::autograding::keys::{CHECKER_SCOPE, RERUN, RERUN_SCOPE, RESULTS, TEST_RESULTS_SCOPE};
use crate::autograding::rerun::RerunScreen;
use crate::autograding::results::TestResults;
use crate::autograding::screen::CheckerScreen;
use crate::deadlines::extensions;
use crate::deadlines::extensions::keys::EXTENSIONS_SCOPE;
use crate::grading::comments::keys::COMMENTS_SCOPE;
use crate::grading::graders::keys::GRADERS_SCOPE;
use crate::grading::graders::screen::Graders;
use crate::grading::marking::keys::{self as queue, ATTEMPT_CHANGES_SCOPE, GRADING_SCOPE, QUEUE_SCOPE, STUDENTS_SCOPE};
use crate::grading::marking::posting::Posting;
use crate::grading::rubrics::keys::RUBRIC_SCOPE;
use crate::grading::rubrics::screen::RubricScreen;
use crate::grading::similar::keys::{PASSAGES_SCOPE, SIMILAR_SCOPE};
use crate::grading::submissions::Submissions;
use crate::grading::{bulk, offline, similar};
use crate::messages::reminders;
use crate::quizzes::proctoring;
use crate::quizzes::proctoring::keys::LIVE_QUIZ_SCOPE;
use crate::quizzes::proctoring::screen::LiveQuizScreen;
use crate::quizzes::quiz::keys::QUIZ_SCOPE;
use crate::quizzes::quiz::screen::QuizScreen;
use crate::results::formulas::admissions::Admissions;
use crate::results::formulas::keys::{ADMISSIONS_SCOPE, WAIVE_PREREQUISITE};
use crate::results::gradebook::statistics::StatisticsScreen;
use crate::results::gradebook::{exports, keys as gradebook};
use crate::ui::keys::{ADD, BUILD, DELETE, EDIT, LIVE_QUIZ, PUBLISH};
use crate::ui::records;

const ANY: Needs = Needs::ASSIGNMENT;

pub const ENTRIES: &[Entry] = &[
    Entry::new("Grade submissions", ANY, open_submissions)
        .words("mark marking grading correct score feedback comment homework work essay")
        .command("submission list {}")
        .shows(&[&QUEUE_SCOPE, &GRADING_SCOPE, &STUDENTS_SCOPE, &ATTEMPT_CHANGES_SCOPE, &COMMENTS_SCOPE]),
    Entry::new("Post grades", ANY, |it, cx| post(it, false, cx))
        .words("release return publish show marks scores")
        .command("grade post {}")
        .keys(&[queue::POST]),
    Entry::new("Edit an assignment", ANY, |it, cx| build(it, Part::Task, cx))
        .words("build change rename task instructions points starter attach homework")
        .command("assignment edit {}")
        .keys(&[BUILD])
        .shows(&[&BUILDER_SCOPE, &PICK_QUESTIONS_SCOPE]),
    Entry::new("Change an assignment's settings", ANY, |it, cx| {
        with_assignment(it, cx, |found, cx| cx.push(assignment::form::edit(&found, cx.model)));
    })
    .words("edit title points group weight submission types anonymous")
    .command("assignment edit {}")
    .keys(&[queue::EDIT_ASSIGNMENT])
    .key_on(&ASSIGNMENTS_SCOPE, &EDIT),
    Entry::new("Edit a rubric", ANY, |it, cx| build(it, Part::NewCriterion, cx))
        .words("new add create write criterion criteria levels marking scheme")
        .command("rubric edit {}")
        .key_on(&RUBRIC_SCOPE, &EDIT),
    Entry::new("Edit tests", ANY, |it, cx| build(it, Part::NewTest, cx))
        .words("new add create write upload automatic autograder input output cases")
        .command("test set {} FOLDER")
        .key_on(&CHECKER_SCOPE, &ADD),
    Entry::new("Edit a quiz's questions", Needs::assignment(QUIZ), |it, cx| build(it, Part::NewQuestion, cx))
        .words("new add write change exam time limit access code shuffle")
        .command("quiz edit {}"),
    Entry::new("Try as a student", ANY, rehearse)
        .words("preview rehearse see view page homework")
        .command("assignment show {}")
        .keys(&[REHEARSE]),
    Entry::new("Try a quiz", Needs::assignment(QUIZ), rehearse)
        .words("preview rehearse take test exam as student")
        .command("quiz try {}")
        .shows(&[&REHEARSAL_SCOPE]),
    Entry::new("Publish or hide an assignment", ANY, publish)
        .words("unpublish release visible draft quiz")
        .command("assignment edit {} --published")
        .keys(&[PUBLISH]),
    Entry::new("Move a deadline by some days", ANY, |it, cx| {
        with_assignment(it, cx, |found, cx| {
            let course = found.course_slug.clone();
            cx.push(batch::move_dates(&course, vec![found], cx.model));
        });
    })
    .words("postpone push back shift delay extend due dates week later everybody")
    .command("assignment edit {} --due fri")
    .keys(&[list::MOVE_DATES]),
    Entry::new("Change a due date", ANY, |it, cx| {
        with_assignment(it, cx, |found, cx| cx.push(assignment::form::edit_dates(&found, cx.model)));
    })
    .words("set deadline opens closes attempts")
    .command("assignment edit {} --due fri"),
    Entry::new("Give an extension", ANY, |it, cx| {
        cx.push(extensions::form::edit(&it.hw(), &lectern_proto::v1::Override::default(), cx.model));
    })
    .words("grant more time deadline student section attempt")
    .command("extend set {} --student NAME --by 2d --reason TEXT")
    .key_on(&EXTENSIONS_SCOPE, &ADD),
    Entry::new("Show the extensions", ANY, |it, cx| {
        cx.push(extensions::screen::list(&it.hw()));
    })
    .words("list overrides excused")
    .command("extend list {}")
    .keys(&[list::OVERRIDES, WAIVE_PREREQUISITE])
    .shows(&[&EXTENSIONS_SCOPE]),
    Entry::new("Check off a lab", ANY, |it, cx| cx.push(AttendanceScreen::new(it.hw())))
        .words("present absent")
        .command("attendance mark {} STUDENT")
        .keys(&[list::ATTENDANCE])
        .shows(&[&ATTENDANCE_SCOPE]),
    Entry::new("Duplicate an assignment", ANY, duplicate)
        .words("copy clone repeat weekly last week's lab quiz homework")
        .command("assignment duplicate {}")
        .keys(&[list::DUPLICATE]),
    Entry::new("Delete an assignment", ANY, |it, cx| {
        with_assignment(it, cx, |found, cx| cx.push(assignment::screen::delete_form(&found)));
    })
    .words("quiz homework")
    .command("assignment delete {} --reason TEXT")
    .key_on(&ASSIGNMENTS_SCOPE, &DELETE),
    Entry::new("Show who has submitted", ANY, open_submissions)
        .words("see hasn't not missing late work students")
        .command("submission list {}"),
    Entry::new("Remind students to submit", ANY, |it, cx| reminders::screen::remind(&it.hw(), None, cx))
        .words("send reminder nudge chase email message who haven't hasn't not submitted missing")
        .command("assignment remind {}")
        .keys(&[queue::REMIND])
        .unless(|it, model| {
            records::is_on_paper(cached(it, model)?).then(|| "Students don't submit this online.".into())
        }),
    Entry::new("Hide grades", ANY, |it, cx| post(it, true, cx))
        .words("unpost marks scores")
        .command("grade hide {}")
        .keys(&[queue::HIDE]),
    Entry::new("Download submissions", ANY, |it, cx| cx.push(offline::form::download(&it.hw())))
        .words("export save work files offline")
        .command("submission download {}")
        .keys(&[queue::FETCH_WORK]),
    Entry::new("Assign graders", ANY, |it, cx| cx.push(ListScreen::new(Graders { hw: it.hw() })))
        .words("split share grading ta assistants progress")
        .command("grader list {}")
        .keys(&[queue::GRADERS])
        .shows(&[&GRADERS_SCOPE]),
    Entry::new("Check for plagiarism", ANY, |it, cx| cx.push(similar::screen::form(&it.hw())))
        .words("find similar submissions cheating copying similarity jplag moss")
        .command("similar check {}")
        .keys(&[queue::SIMILAR])
        .shows(&[&SIMILAR_SCOPE, &PASSAGES_SCOPE]),
    Entry::new("Show the rubric", ANY, |it, cx| cx.push(RubricScreen::new(it.hw())))
        .words("see criteria levels")
        .command("rubric show {}")
        .keys(&[queue::RUBRIC])
        .shows(&[&RUBRIC_SCOPE]),
    Entry::new("Show test results", ANY, |it, cx| cx.push(ListScreen::new(TestResults::new(it.hw()))))
        .words("see failed autograder")
        .command("test results {}")
        .keys(&[RESULTS])
        .shows(&[&TEST_RESULTS_SCOPE]),
    Entry::new("Show the autograder's settings and queue", ANY, |it, cx| cx.push(CheckerScreen::new(it.hw())))
        .words("see tests limits waiting")
        .command("test show {}")
        .keys(&[queue::TESTS])
        .shows(&[&CHECKER_SCOPE]),
    Entry::new("Rerun tests", ANY, |it, cx| cx.push(RerunScreen::new(it.hw())))
        .words("run again autograder")
        .command("test rerun {}")
        .keys(&[RERUN])
        .shows(&[&RERUN_SCOPE]),
    Entry::new("Show an assignment's statistics", ANY, |it, cx| cx.push(StatisticsScreen::new(it.hw())))
        .words("see class average mean median histogram")
        .command("gradebook statistics {}")
        .keys(&[gradebook::STATISTICS]),
    Entry::new("Curve scores", ANY, |it, cx| {
        let hw = it.hw();
        with_assignment(it, cx, move |found, cx| {
            cx.push(bulk::screen::curve(&hw, found.settings.unwrap_or_default().points_possible));
        });
    })
    .words("scale bonus points exam")
    .command("grade curve {} --add 2 --reason TEXT")
    .keys(&[gradebook::CURVE]),
    Entry::new("Save the scores by question", ANY, |it, cx| _ = cx.start(exports::scores(it.hw())))
        .words("export download criterion criteria csv")
        .command("grade export {}")
        .keys(&[gradebook::EXPORT_SCORES]),
    Entry::new("Show who is admitted", ANY, |it, cx| cx.push(ListScreen::new(Admissions::new(it.hw()))))
        .words("prerequisite admission")
        .command("admission list {}")
        .keys(&[list::ADMISSIONS])
        .shows(&[&ADMISSIONS_SCOPE])
        .unless(|it, model| {
            let settings = cached(it, model)?.settings.as_ref()?;
            settings.prerequisite.is_empty().then(|| "This assignment has no prerequisite.".into())
        }),
    Entry::new("Watch a running quiz or exam", Needs::assignment(PROCTORED), |it, cx| {
        cx.push(LiveQuizScreen::new(it.hw()));
    })
    .words("proctor monitor programming add time end reopen")
    .command("quiz live {}")
    .keys(&[LIVE_QUIZ])
    .shows(&[&LIVE_QUIZ_SCOPE]),
    Entry::new("Tell students during a quiz", Needs::assignment(PROCTORED), |it, cx| {
        proctoring::correction::open(it.hw(), None, cx);
    })
    .words("announce message correction running exam writing")
    .command("announcement create {} --title TEXT --body TEXT")
    .keys(&[proctoring::keys::ANNOUNCE_DURING_QUIZ]),
    Entry::new("Show quiz results", Needs::assignment(QUIZ), |it, cx| cx.push(QuizScreen::new(it.hw())))
        .words("see exam attempts statistics regrade question fix correct answer key")
        .command("quiz results {}")
        .keys(&[list::QUIZ])
        .shows(&[&QUIZ_SCOPE]),
];

fn open_submissions(selection: &Selection, cx: &mut Cx<'_>) {
    Instructor::open_assignment(cx, &selection.course, &selection.assignment);
}

fn build(selection: &Selection, part: Part, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(selection.hw(), part));
}

fn post(selection: &Selection, hide: bool, cx: &mut Cx<'_>) {
    let hw = selection.hw();
    with_assignment(selection, cx, move |assignment, cx| {
        with(Submissions { hw: hw.clone() }, cx, move |rows, cx| {
            let posting = Posting { hw: &hw, assignment: Some(&assignment), rows: &rows };
            match posting.obstacle(hide, cx.model) {
                Some(reason) => refuse(reason, cx),
                None => _ = posting.ask_about_all(hide, false, cx),
            }
        });
    });
}

fn rehearse(selection: &Selection, cx: &mut Cx<'_>) {
    with(blueprint::Load(selection.hw()), cx, |blueprint, cx| {
        if blueprint.is_empty_quiz() { refuse(blueprint::NO_QUESTIONS, cx) } else { rehearsal::open(&blueprint, cx) }
    });
}

fn publish(selection: &Selection, cx: &mut Cx<'_>) {
    with(blueprint::Load(selection.hw()), cx, |blueprint, cx| {
        if blueprint.is_empty_quiz() && !assignment::is_published(&blueprint.assignment) {
            return refuse(blueprint::NO_QUESTIONS, cx);
        }
        cx.start(assignment::screen::toggle_published(&blueprint.assignment));
    });
}

fn duplicate(selection: &Selection, cx: &mut Cx<'_>) {
    let slug = selection.assignment.clone();
    with(assignment::Assignments { course: selection.course.clone() }, cx, move |all, cx| {
        match all.iter().find(|it| it.slug == slug) {
            Some(source) => cx.push(batch::duplicate(source, &all, cx.model)),
            None => refuse(format!("{slug} no longer exists."), cx),
        }
    });
}
