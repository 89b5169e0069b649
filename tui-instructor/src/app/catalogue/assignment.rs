//! What can be done to an assignment.

use lectern_proto::v1;
use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::SharedScreens as _;

use super::{Entry, refuse, with, with_assignment};
use crate::app::places::{PROCTORED, QUIZ};
use crate::app::{Cx, Instructor};
use crate::assignments::assignment::keys::{self as list, ASSIGNMENTS_SCOPE};
use crate::assignments::assignment::student_files::StudentFiles;
use crate::assignments::assignment::{self, batch};
use crate::assignments::attendance::keys::ATTENDANCE_SCOPE;
use crate::assignments::attendance::screen::AttendanceScreen;
use crate::assignments::builder::keys::{BUILDER_SCOPE, PICK_QUESTIONS_SCOPE, REHEARSE};
use crate::assignments::builder::{BuilderScreen, Part};
use crate::assignments::rehearsal::REHEARSAL_SCOPE;
use crate::assignments::{blueprint, rehearsal};
use crate::autograding::keys::{CHECKER_SCOPE, RERUN, RERUN_SCOPE, RESULTS, TEST_RESULTS_SCOPE};
use crate::autograding::rerun::RerunScreen;
use crate::autograding::results as test_results;
use crate::autograding::screen::CheckerScreen;
use crate::deadlines::extensions;
use crate::deadlines::extensions::keys::EXTENSIONS_SCOPE;
use crate::grading::comments::keys::COMMENTS_SCOPE;
use crate::grading::graders::keys::GRADERS_SCOPE;
use crate::grading::graders::screen::Graders;
use crate::grading::marking::keys::{self as queue, ATTEMPT_CHANGES_SCOPE, GRADING_SCOPE, QUEUE_SCOPE, STUDENTS_SCOPE};
use crate::grading::marking::posting::Posting;
use crate::grading::marking::queue::{QueueScreen, not_submitted_obstacle};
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
use crate::results::formulas::admissions;
use crate::results::formulas::keys::{ADMISSIONS_SCOPE, WAIVE_PREREQUISITE};
use crate::results::gradebook::statistics::StatisticsScreen;
use crate::results::gradebook::{exports, keys as gradebook};
use crate::ui::keys::{self, ADD, BUILD, DELETE, EDIT, LIVE_QUIZ, OVERRIDE, PUBLISH};
use crate::ui::records;
use crate::ui::roles;

const ANY: Needs = Needs::ASSIGNMENT;

pub const ENTRIES: &[Entry] = &[
    Entry::new("Grade submissions", ANY, open_submissions)
        .words(
            "start grading, grade homework, correct essays, give feedback, read what students submitted, \
             speedgrader, grade papers, grade with the rubric",
        )
        .command("submission list {}")
        .covers(&["submission show", "submission read", "grade mark"])
        .shows(&[&QUEUE_SCOPE, &GRADING_SCOPE, &STUDENTS_SCOPE, &ATTEMPT_CHANGES_SCOPE, &COMMENTS_SCOPE]),
    Entry::new("Post grades", ANY, |it, cx| post(it, false, cx))
        .words(
            "release grades to students, return graded homework, make grades visible, let students see their \
             grades, release exam grades, hand back graded work, share grades with students, release feedback, \
             send out grades, let the class see their grades",
        )
        .command("grade post {}")
        .keys(&[queue::POST])
        .only(roles::senders_of::<v1::PostGradesRequest>),
    Entry::new("Edit an assignment", ANY, |it, cx| build(it, Part::Task, cx))
        .words("edit the instructions, edit the description, attach a file, add starter code, typo, build")
        .command("assignment edit {}")
        .keys(&[BUILD])
        .shows(&[&BUILDER_SCOPE, &PICK_QUESTIONS_SCOPE])
        .only(roles::assignment_editors),
    Entry::new("Change an assignment's settings", ANY, |it, cx| {
        with_assignment(it, cx, |found, cx| cx.push(assignment::form::edit(&found, cx.model)));
    })
    .words(
        "rename an assignment, change the points that it is worth, maximum points, allowed file types, \
             submission types, anonymous grading, hide names, number of attempts, team assignment, prerequisite, \
             extra credit, title, allow resubmissions, limit the attempts",
    )
    .command("assignment edit {}")
    .covers(&["allowance charge"])
    .keys(&[queue::EDIT_ASSIGNMENT])
    .key_on(&ASSIGNMENTS_SCOPE, &EDIT)
    .only(roles::assignment_editors),
    Entry::new("Edit a rubric", ANY, |it, cx| build(it, Part::NewCriterion, cx))
        .words(
            "create a rubric, add a criterion, grading criteria, levels, marking scheme, rubric, add a rubric to \
             an assignment",
        )
        .command("rubric edit {}")
        .covers(&["rubric set", "rubric export"])
        .key_on(&RUBRIC_SCOPE, &EDIT)
        .only(roles::rubric_editors),
    Entry::new("Edit tests", ANY, |it, cx| build(it, Part::NewTest, cx))
        .words(
            "add test cases, set up the autograder, upload unit tests, automatic grading, hidden tests, input and \
             output, make tests from my solution",
        )
        .command("test set {} FOLDER")
        .covers(&["test new"])
        .key_on(&CHECKER_SCOPE, &ADD)
        .only(roles::senders_of::<v1::SetCheckerRequest>),
    Entry::new("Edit a quiz's questions", Needs::assignment(QUIZ), |it, cx| build(it, Part::NewQuestion, cx))
        .words(
            "add a question to a quiz, set a quiz's time limit, quiz access code, quiz password, shuffle \
             questions, timer, duration",
        )
        .command("quiz edit {}")
        .covers(&["quiz export", "quiz show"])
        .only(roles::assignment_editors),
    Entry::new("Try as a student", ANY, rehearse)
        .words("student view, view as a student, preview an assignment, what students see, rehearse")
        .command("assignment show {}")
        .keys(&[REHEARSE]),
    Entry::new("Show what students get", ANY, |it, cx| {
        let hw = it.hw();
        with(StudentFiles(hw.clone()), cx, move |listing, cx| cx.push(listing.screen(&hw)));
    })
    .words("which files can students read, withheld files, is the solution hidden, starter code is held back, leak")
    .command("assignment files {}"),
    Entry::new("Try a quiz", Needs::assignment(QUIZ), rehearse)
        .words("preview a quiz, take a quiz as a student, rehearse")
        .command("quiz try {}")
        .shows(&[&REHEARSAL_SCOPE]),
    Entry::new("Publish or hide an assignment", ANY, publish)
        .words(
            "make assignment visible, \
             publish an assignment, hide an assignment, publish a quiz, hide a quiz, make it visible to students, \
             available, draft, open an assignment to students, make an assignment live",
        )
        .command("assignment edit {} --published")
        .keys(&[PUBLISH])
        .only(roles::assignment_editors),
    Entry::new("Move a deadline by some days", ANY, |it, cx| {
        with_assignment(it, cx, |found, cx| {
            let course = found.course_slug.clone();
            cx.push(batch::move_dates(&course, vec![found], cx.model));
        });
    })
    .words(
        "postpone an assignment, push back a deadline, extend the deadline for everyone, extend the deadline \
             for the whole class, shift all dates, reschedule a quiz, a week later, make an assignment due later, \
             give everyone more time, give everyone an extension",
    )
    .command("assignment edit {} --due fri")
    .keys(&[list::MOVE_DATES])
    .only(roles::assignment_editors),
    Entry::new("Change a due date", ANY, |it, cx| {
        with_assignment(it, cx, |found, cx| cx.push(assignment::form::edit_dates(&found, cx.model)));
    })
    .words(
        "set an assignment's deadline, change when it opens or closes, closing date, lock submissions, reopen \
             an assignment",
    )
    .command("assignment edit {} --due fri")
    .only(roles::assignment_editors),
    Entry::new("Give an extension", Needs::WORK_OR_ASSIGNMENT, give_extension)
        .words(
            "let one student turn it in next week, \
             extend a deadline, give a student more time, extend for one student, give more days, allow another \
             attempt, let a student resubmit, let a student submit late, retake a quiz, sick, extension, extend \
             for a section, more time on an assignment, a student needs more days, later deadline for a student, \
             individual deadline, give somebody an extra day, reopen an assignment for one student, change one \
             student's deadline, makeup exam",
        )
        .command("extend set {} --student {user} --by 2d --reason TEXT")
        .keys(&[OVERRIDE])
        .key_on(&EXTENSIONS_SCOPE, &ADD)
        .only(roles::senders_of::<v1::SetOverrideRequest>),
    Entry::new("Show the extensions", ANY, |it, cx| {
        cx.push(extensions::screen::list(&it.hw()));
    })
    .words("who has an extension, overrides, who is excused")
    .command("extend list {}")
    .keys(&[list::OVERRIDES, WAIVE_PREREQUISITE])
    .shows(&[&EXTENSIONS_SCOPE])
    .only(roles::instructors_while_anonymous),
    Entry::new("Check off a lab", ANY, |it, cx| cx.push(AttendanceScreen::new(it.hw())))
        .words("mark a lab as completed, lab checkoff")
        .command("attendance mark {} STUDENT")
        .covers(&["attendance list"])
        .keys(&[list::ATTENDANCE])
        .shows(&[&ATTENDANCE_SCOPE]),
    Entry::new("Duplicate an assignment", ANY, duplicate)
        .words("copy a quiz, copy last week's homework, repeat weekly")
        .command("assignment duplicate {}")
        .keys(&[list::DUPLICATE])
        .only(roles::duplicators),
    Entry::new("Delete an assignment", ANY, |it, cx| {
        with_assignment(it, cx, |found, cx| cx.push(assignment::screen::delete_form(&found)));
    })
    .words("delete a quiz")
    .command("assignment delete {} --reason TEXT")
    .key_on(&ASSIGNMENTS_SCOPE, &DELETE)
    .only(roles::assignment_editors),
    Entry::new("Show who has submitted", ANY, open_submissions)
        .words(
            "who is late, who submitted late, list the submissions, view submissions, how many have submitted, \
             late submissions",
        )
        .command("submission list {}")
        .covers(&["assignment activity"]),
    Entry::new("Show who hasn't submitted", ANY, open_not_submitted)
        .words(
            "missing, missing submissions, students with missing work, who is missing, who hasn't turned it in, who hasn't turned in the \
             assignment, students with no submission, who still needs to submit, overdue work",
        )
        .command("submission list {}")
        .keys(&[queue::NOT_SUBMITTED])
        .unless(|it, model| not_submitted_obstacle(model.assignment(it)?)),
    Entry::new("Remind students to submit", ANY, |it, cx| reminders::screen::remind(&it.hw(), None, cx))
        .words("send a reminder, email students who haven't submitted, remind of the deadline, missing work")
        .command("assignment remind {}")
        .keys(&[queue::REMIND])
        .unless(|it, model| {
            records::is_on_paper(model.assignment(it)?).then(|| "Students don't submit this online.".into())
        }),
    Entry::new("Hide grades", ANY, |it, cx| post(it, true, cx))
        .words("hide grades from students, take back grades, retract grades")
        .command("grade hide {}")
        .keys(&[queue::HIDE])
        .only(roles::senders_of::<v1::PostGradesRequest>),
    Entry::new("Download submissions", ANY, |it, cx| cx.push(offline::form::download(&it.hw())))
        .words("download all students' files, download homework, zip, grade offline, get everyone's code")
        .command("submission download {}")
        .keys(&[queue::FETCH_WORK]),
    Entry::new("Review graders", ANY, |it, cx| cx.push(ListScreen::new(Graders { hw: it.hw() })))
        .words(
            "split the grading between TAs, divide, distribute, assign graders, who grades what, grading \
             progress, allocate markers, hand out grading to TAs, assign submissions to TAs, delegate, share the grading",
        )
        .command("grader list {}")
        .covers(&["grader assign"])
        .keys(&[queue::GRADERS])
        .shows(&[&GRADERS_SCOPE]),
    Entry::new("Check for plagiarism", ANY, |it, cx| cx.push(similar::screen::form(&it.hw())))
        .words(
            "detect cheating, who copied, students copied code from each other, similar submissions, similarity \
             report, compare submissions, academic integrity, collusion, jplag, moss, turnitin, catch cheaters, \
             plagiarised, plagiarized, duplicate submissions, identical code",
        )
        .command("similar check {}")
        .covers(&["similar show", "similar case"])
        .keys(&[queue::SIMILAR])
        .shows(&[&SIMILAR_SCOPE, &PASSAGES_SCOPE]),
    Entry::new("Show the rubric", ANY, |it, cx| cx.push(RubricScreen::new(it.hw())))
        .words("criteria, levels")
        .command("rubric show {}")
        .keys(&[queue::RUBRIC])
        .shows(&[&RUBRIC_SCOPE]),
    Entry::new("Show test results", ANY, |it, cx| cx.push(test_results::list(it.hw())))
        .words("failed tests, who passed the tests, autograder output, find a failed job, failed runs")
        .command("test results {}")
        .keys(&[RESULTS])
        .shows(&[&TEST_RESULTS_SCOPE]),
    Entry::new("Show the autograder's settings and queue", ANY, |it, cx| cx.push(CheckerScreen::new(it.hw())))
        .words("autograder status, test timeout, memory limit, runners, waiting jobs")
        .command("test show {}")
        .keys(&[queue::TESTS])
        .shows(&[&CHECKER_SCOPE]),
    Entry::new("Rerun tests", ANY, |it, cx| cx.push(RerunScreen::new(it.hw())))
        .words(
            "run the tests again, rerun on all submissions, regrade with the autograder, retest, run the \
             autograder",
        )
        .command("test rerun {}")
        .keys(&[RERUN])
        .shows(&[&RERUN_SCOPE])
        .only(roles::senders_of::<v1::RerunChecksRequest>),
    Entry::new("Show an assignment's statistics", ANY, |it, cx| cx.push(StatisticsScreen::new(it.hw())))
        .words(
            "assignment average, average score, quiz average, score distribution, how the class did on an \
             assignment",
        )
        .command("gradebook statistics {}")
        .keys(&[gradebook::STATISTICS]),
    Entry::new("Curve scores", ANY, |it, cx| {
        let hw = it.hw();
        with_assignment(it, cx, move |found, cx| {
            cx.push(bulk::screen::curve(&hw, found.settings.unwrap_or_default().points_possible));
        });
    })
    .words(
        "add points to everyone, give everyone bonus points, give everyone extra points, curve an exam, \
             scale, raise all grades, bump, boost, zero for missing work, adjust all scores, curve the grades, \
             extra credit for everyone",
    )
    .command("grade curve {} --add 2 --reason TEXT")
    .keys(&[gradebook::CURVE])
    .only(roles::instructors),
    Entry::new("Save the scores by question", ANY, |it, cx| _ = cx.start(exports::scores(it.hw())))
        .words("export rubric scores, criterion")
        .command("grade export {}")
        .keys(&[gradebook::EXPORT_SCORES]),
    Entry::new("Show who is admitted", ANY, |it, cx| cx.push(admissions::list(&it.hw())))
        .words("prerequisite, admission, eligible")
        .command("admission list {}")
        .keys(&[list::ADMISSIONS])
        .shows(&[&ADMISSIONS_SCOPE])
        .unless(|it, model| {
            let settings = model.assignment(it)?.settings.as_ref()?;
            settings.prerequisite.is_empty().then(|| "This assignment has no prerequisite.".into())
        }),
    Entry::new("Watch a running quiz or exam", Needs::assignment(PROCTORED), |it, cx| {
        cx.push(LiveQuizScreen::new(it.hw()));
    })
    .words("proctor an exam, monitor an exam, invigilate, who is taking the quiz now, live, in progress")
    .command("quiz live {}")
    .keys(&[LIVE_QUIZ])
    .shows(&[&LIVE_QUIZ_SCOPE])
    .only(roles::instructors_while_anonymous),
    Entry::new("Tell students during a quiz", Needs::assignment(PROCTORED), |it, cx| {
        proctoring::correction::open(it.hw(), None, cx);
    })
    .words("announce during an exam, exam correction, clarification, running")
    .command("announcement create {} --title TEXT --body TEXT")
    .keys(&[proctoring::keys::ANNOUNCE_DURING_QUIZ]),
    Entry::new("Show quiz results", Needs::assignment(QUIZ), |it, cx| cx.push(QuizScreen::new(it.hw())))
        .words(
            "quiz attempts, quiz statistics, students' quiz answers, item analysis, hardest questions, how the \
             class did on a quiz, which questions students got wrong, most missed question, how did the quiz \
             go",
        )
        .command("quiz results {}")
        .covers(&["quiz attempt", "quiz statistics"])
        .keys(&[keys::QUIZ])
        .shows(&[&QUIZ_SCOPE]),
];

fn open_submissions(selection: &Selection, cx: &mut Cx<'_>) {
    Instructor::open_assignment(cx, &selection.course, &selection.assignment);
}

fn open_not_submitted(selection: &Selection, cx: &mut Cx<'_>) {
    with_assignment(selection, cx, |found, cx| match not_submitted_obstacle(&found) {
        Some(reason) => refuse(reason, cx),
        None => cx.push(QueueScreen::new(found).not_submitted_only()),
    });
}

/// Without a selected student, the form asks for a student or a section.
fn give_extension(selection: &Selection, cx: &mut Cx<'_>) {
    match selection.person.clone() {
        Some(student) => extensions::form::open(selection.hw(), student, cx),
        None => cx.push(extensions::form::edit(&selection.hw(), &v1::Override::default(), cx.model)),
    }
}

fn build(selection: &Selection, part: Part, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(selection.hw(), part));
}

fn post(selection: &Selection, hide: bool, cx: &mut Cx<'_>) {
    let hw = selection.hw();
    with_assignment(selection, cx, move |assignment, cx| {
        with(hw.request::<Submissions>(), cx, move |rows, cx| {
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
