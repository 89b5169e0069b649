//! Everything that a student can do from any screen. If a word finds several entries, the earlier one comes first.

mod shell_only;
mod signposts;

use lectern_frontend::features::coursework::timed;
use lectern_proto::v1;
use lectern_tui_kit::catalogue::{self, Needs};
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::operation::Job;
use lectern_tui_kit::screen::{self, Tone};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::calendar::{self, CalendarScreen};
use lectern_tui_kit::shared::discussion::{self, Role, ThreadScreen, WriteScreen};
use lectern_tui_kit::shared::notifications::{self, NotificationList};
use lectern_tui_kit::shared::search::{self, SearchScreen};
use lectern_tui_kit::shared::{account, material};
pub use shell_only::SHELL_ONLY;
pub use signposts::SIGNPOSTS;

use crate::app::course_screen::Course;
use crate::app::model::Model;
use crate::app::places::{QUIZ, TEAM_WORK};
use crate::app::program::Student;
use crate::assignments::keys::{ASSIGNMENT_SCOPE, ASSIGNMENTS_SCOPE, FEEDBACK, PICK_FILES, TEAM, WRITE};
use crate::assignments::screen::AssignmentScreen;
use crate::checks::keys::{DIAGNOSIS_SCOPE, TRACE_SCOPE};
use crate::courses::keys::{ANNOUNCEMENTS_SCOPE, MATERIALS_SCOPE, SYLLABUS_SCOPE, THREADS_SCOPE};
use crate::courses::syllabus::SyllabusScreen;
use crate::drafts::keys::{DRAFT_SCOPE, HISTORY_SCOPE, VERSION_SCOPE};
use crate::drafts::screen::Draft;
use crate::extensions::screen as more_time;
use crate::grades::course_grade::CourseGradeScreen;
use crate::grades::keys::{EXPLAIN_GRADE, GRADE_SCOPE, GRADES_SCOPE, REGRADE};
use crate::grades::screen::GradeScreen;
use crate::grades::{self, Regrades};
use crate::help_queue::keys::{QUEUE_SCOPE, TICKET_FORM_SCOPE};
use crate::help_queue::{self, Topic};
use crate::home::keys::{ATTEND, LOST_WORK, OUTBOX, SIGN_OUT, SSH_KEYS};
use crate::practice::keys::{MASTERY_SCOPE, PRACTICE_SCOPE};
use crate::practice::screen::Mastery;
use crate::quizzes::keys::{QUIZ_SCOPE, TAKE_QUIZ_SCOPE};
use crate::ssh_keys::keys::KEYS_SCOPE;
use crate::ssh_keys::screen::Keys;
use crate::submissions::keys::{ATTEMPT_SCOPE, LOST_SCOPE};
use crate::submissions::lost::screen::LostListing;
use crate::submit::files::{AfterPick, FilesScreen};
use crate::submit::keys::{FILES_SCOPE, OUTBOX_SCOPE, RECEIPT_SCOPE, SUBMISSION_SCOPE};
use crate::submit::outbox::screen::OutboxListing;
use crate::teams::keys::TEAM_SCOPE;
use crate::teams::screen::TeamSignUp;
use crate::ui::keys::{ATTEMPT_TEXT_SCOPE, HELP_QUEUE, MORE_TIME, PRACTISE, START, SYLLABUS, TESTS};
use crate::ui::labels;
use crate::workbench::keys::WORKBENCH_SCOPE;
use crate::workbench::screen::Workbench;

type Entry = catalogue::Entry<Student>;
type Cx<'a> = screen::Cx<'a, Student>;

pub const CATALOGUE: &[&[Entry]] = &[FOR_AN_ASSIGNMENT, FOR_A_COURSE, FOR_THE_ACCOUNT];

const FOR_AN_ASSIGNMENT: &[Entry] = &[
    Entry::new("Submit files", Needs::ASSIGNMENT, |it, cx| cx.push(FilesScreen::new(it.hw(), AfterPick::Submit)))
        .words(
            "submit homework, upload an assignment, upload a file, send my work, submit my code, submit again, \
             replace the wrong file, new version, attach a pdf, submit late, solution, update my submission",
        )
        .command("submit {} FILE")
        .keys(&[PICK_FILES])
        .shows(&[&FILES_SCOPE, &SUBMISSION_SCOPE, &RECEIPT_SCOPE])
        .unless(unless_files_are_refused),
    Entry::new("Write and submit an answer", Needs::ASSIGNMENT, |it, cx| cx.push(Draft::new(it.hw())))
        .words("write an essay, type my answer, text entry, continue my draft, save a draft")
        .command("submit {} --text FILE")
        .covers(&["draft save", "draft show"])
        .keys(&[WRITE])
        .shows(&[&DRAFT_SCOPE, &HISTORY_SCOPE, &VERSION_SCOPE])
        .unless(|it, model| labels::text_not_accepted_message(cached(it, model)?.settings.as_ref()?)),
    Entry::new("Start working in a folder", Needs::ASSIGNMENT, start)
        .words(
            "download the starter code, starter files, start an assignment, download an assignment's files, \
             template, skeleton",
        )
        .command("start {}")
        .covers(&["assignment download"])
        .keys(&[START])
        .unless(|it, model| labels::no_folder_message(cached(it, model).filter(|it| !timed::awaits_start(it))?)),
    Entry::new("Run the tests", Needs::ASSIGNMENT, |it, cx| cx.push(Workbench::new(it.hw())))
        .words(
            "test my code, check my code, run my program, test results, did my code pass, test before submitting, \
             try my code before handing in",
        )
        .command("test run {}")
        .covers(&["test show"])
        .keys(&[TESTS])
        .shows(&[&WORKBENCH_SCOPE, &DIAGNOSIS_SCOPE, &TRACE_SCOPE])
        .unless(|it, model| match cached(it, model)? {
            assignment if !assignment.has_checker => Some("This assignment has no tests.".into()),
            assignment => timed::awaits_start(assignment).then(|| labels::START_FIRST.into()),
        }),
    Entry::new("Take a quiz", Needs::assignment(QUIZ), open_assignment)
        .words(
            "start an exam, continue a quiz, take a test, retake a quiz, quiz results, review my quiz answers, \
             sit, quiz attempt",
        )
        .command("quiz start {}")
        .covers(&["quiz show", "quiz attempt", "quiz answer"])
        .shows(&[&QUIZ_SCOPE, &TAKE_QUIZ_SCOPE]),
    Entry::new("Read feedback", Needs::ASSIGNMENT, |it, cx| cx.push(GradeScreen::new(it.hw())))
        .words(
            "comments on my work, the instructor's comments, what the grader said, rubric, why I lost points, \
             assignment grade, what I got wrong, feedback on my assignment, graded work",
        )
        .command("grade show {}")
        .covers(&["grade download"])
        .keys(&[FEEDBACK])
        .shows(&[&GRADE_SCOPE]),
    Entry::new("Request a regrade", Needs::ASSIGNMENT, request_regrade)
        .words(
            "dispute a grade, my grade is wrong, grading mistake, unfair mark, complain, disagree, challenge, \
             recheck, regrade an assignment, graded incorrectly, ask to review my grade, the grader made a \
             mistake",
        )
        .command("regrade request {} --body TEXT")
        .covers(&["regrade list"])
        .keys(&[REGRADE]),
    Entry::new("Request an extension", Needs::ASSIGNMENT, |it, cx| {
        with_assignment(it, cx, more_time::open);
    })
    .words(
        "ask for more time, need more days, extend a deadline, postpone, sick, ill, more time on an \
             assignment, miss a deadline, ask to hand in later, extra time",
    )
    .command("extend request {} --by 2d --reason TEXT")
    .covers(&["extend list"])
    .keys(&[MORE_TIME])
    .unless(|it, model| more_time::unavailable(Some(cached(it, model)?))),
    Entry::new("Join a team", Needs::assignment(TEAM_WORK), |it, cx| {
        with_assignment(it, cx, |assignment, cx| {
            cx.push(ListScreen::new(TeamSignUp::new(&assignment.course_slug, &assignment.team_set)));
        });
    })
    .words("find a partner, show my team, who is in my group, project group, choose a team, team members")
    .command("team list COURSE")
    .covers(&["team join"])
    .keys(&[TEAM])
    .shows(&[&TEAM_SCOPE]),
    Entry::new("Show submissions and receipts", Needs::ASSIGNMENT, open_assignment)
        .words(
            "what I submitted, did my submission go through, submission status, submission history, previous \
             attempts, proof of submission, confirmation, received, past submissions, check if my homework was \
             submitted, confirm that my upload worked",
        )
        .command("submission list {}")
        .covers(&["submission show", "submission read", "receipt show", "receipt list"])
        .shows(&[&ASSIGNMENT_SCOPE, &ATTEMPT_SCOPE, &ATTEMPT_TEXT_SCOPE]),
];

const FOR_A_COURSE: &[Entry] = &[
    Entry::new("Ask the staff", Needs::COURSE, |it, cx| cx.push(WriteScreen::private_question(&it.course)))
        .words(
            "ask a question, message the instructor, send a private message, write to the teacher, talk to a TA, \
             help from staff, ask a question about an assignment, reach my instructor",
        )
        .command("thread ask {} --title TEXT --body TEXT")
        .covers(&["ask"])
        .shows(&[&discussion::WRITE_SCOPE]),
    Entry::new("Join the help queue", Needs::COURSE, |it, cx| {
        help_queue::screen::open(Topic { course: it.course.clone(), ..Topic::default() }, cx);
    })
    .words("office hours, wait for a TA, raise my hand, my position in line, help in the lab, get my lab checked off")
    .command("queue join {}")
    .covers(&["queue"])
    .keys(&[HELP_QUEUE, crate::chat::keys::CHAT_QUEUE])
    .shows(&[&QUEUE_SCOPE, &TICKET_FORM_SCOPE])
    .page("help-queue", "Help queue"),
    Entry::new("Post in the forum", Needs::COURSE, |it, cx| {
        cx.push(WriteScreen::question(&it.course, "", Role::Student));
    })
    .words("post a question, new thread, start a discussion, ask the class, ask classmates, ask a question anonymously")
    .keys(&[discussion::ASK]),
    Entry::new("Ask the tutor", Needs::COURSE, |it, cx| {
        cx.model.chat_course.clone_from(&it.course);
        cx.focus_dock();
    })
    .words(
        "AI tutor, chat, chatbot, bot, get a hint, I am stuck, help with homework, explain a concept, don't \
             understand, get help",
    )
    .covers(&["tutor"])
    .shows(&[&crate::chat::keys::CHAT_SCOPE])
    .page("tutor", "Ask the tutor"),
    Entry::new("Show your grades", Needs::COURSE, |it, cx| open_tab(it, "Grades", cx))
        .words(
            "current grade, course grade, how I am doing in the course, gradebook, total, overall average, am I \
             passing, quiz score, progress, what I got on the exam, has it been graded, my standing in the \
             course, final grade, letter grade",
        )
        .command("grade list {}")
        .tab("grades")
        .shows(&[&GRADES_SCOPE]),
    Entry::new("Explain your course grade", Needs::COURSE, |it, cx| cx.push(CourseGradeScreen::new(&it.course)))
        .words(
            "what I need for an A or a B or a C, what I need to pass, what I need on the final, how my grade is \
             calculated, grade breakdown, weights, worth",
        )
        .covers(&["grade explain"])
        .keys(&[EXPLAIN_GRADE]),
    Entry::new("Show the late rule and your late days", Needs::COURSE, |it, cx| open_tab(it, "Grades", cx))
        .words(
            "how many late days are left, late penalty, late policy, use a late day, slip days, grace days, \
             balance, what happens if I submit late",
        )
        .command("grade list {}"),
    Entry::new("Read the materials", Needs::COURSE, |it, cx| open_tab(it, "Materials", cx))
        .words(
            "lecture slides, lecture notes, course materials, course files, modules, textbook, this week's \
             reading",
        )
        .command("material list {}")
        .covers(&["material read"])
        .tab("materials")
        .shows(&[&MATERIALS_SCOPE, &material::READER_SCOPE, &material::LINKS_SCOPE]),
    Entry::new("Read the forum", Needs::COURSE, |it, cx| open_tab(it, "Threads", cx))
        .words(
            "discussion board, other students' questions, answers to my question, classmates' posts, my messages, \
             did anybody reply",
        )
        .command("thread list {}")
        .covers(&["thread show"])
        .tab("threads")
        .shows(&[&THREADS_SCOPE, &discussion::THREAD_SCOPE]),
    Entry::new("Read the announcements", Needs::COURSE, |it, cx| open_tab(it, "Announcements", cx))
        .words("latest course news, updates from the instructor")
        .command("announcement list {}")
        .covers(&["announcement show"])
        .tab("announcements")
        .shows(&[&ANNOUNCEMENTS_SCOPE]),
    Entry::new("List the assignments", Needs::COURSE, |it, cx| open_tab(it, "Assignments", cx))
        .words(
            "assignment instructions, description, list the quizzes, missing work, overdue, what homework I have, \
             what I haven't submitted, read the task",
        )
        .command("assignment list {}")
        .covers(&["assignment show", "quiz list"])
        .tab("assignments")
        .shows(&[&ASSIGNMENTS_SCOPE]),
    Entry::new("Practise a topic", Needs::COURSE, |it, cx| cx.push(ListScreen::new(Mastery::new(&it.course))))
        .words(
            "practice questions, practice problems, practice quiz, study for an exam, revise, prepare, quiz \
             myself, my weak topics, mastery, flashcards, drill, review for an exam, sample questions, mock exam",
        )
        .command("practice next {}")
        .covers(&["practice answer", "practice topics", "mastery show"])
        .keys(&[PRACTISE, crate::home::keys::REVIEW])
        .shows(&[&MASTERY_SCOPE, &PRACTICE_SCOPE])
        .page("practice", "Practice"),
    Entry::new("Read the syllabus", Needs::COURSE, |it, cx| cx.push(SyllabusScreen::new(&it.course)))
        .words("course outline, course information, course policies, overview")
        .covers(&["course show"])
        .keys(&[SYLLABUS])
        .shows(&[&SYLLABUS_SCOPE])
        .page("syllabus", "Syllabus"),
    Entry::new("Search the course's text", Needs::COURSE, |it, cx| cx.push(SearchScreen::new(&it.course)))
        .words("search the notes, search the forum, keyword")
        .keys(&[search::SEARCH_COURSE]),
];

const FOR_THE_ACCOUNT: &[Entry] = &[
    Entry::new("Check in to a class", Needs::NOTHING, |_, cx| cx.push(crate::attendance::screen::form()))
        .words(
            "mark my attendance, enter the attendance code, mark myself present, room code, attend a lecture, \
             roll call, sign in to a lecture, say that I am in class",
        )
        .command("attend 123456")
        .keys(&[ATTEND]),
    Entry::new("Show deadlines", Needs::NOTHING, |_, cx| cx.push(CalendarScreen::default()))
        .words(
            "what is due this week, due next, due soon, when is homework due, when is the exam, upcoming \
             assignments, calendar, schedule, dates, todo, my to do list, how much time is left, agenda",
        )
        .command("calendar list")
        .covers(&["next"])
        .keys(&[calendar::CALENDAR])
        .shows(&[&calendar::SCOPE])
        .page("calendar", "Calendar"),
    Entry::new("Show notifications", Needs::NOTHING, |_, cx| cx.push(ListScreen::new(NotificationList::default())))
        .words("what is new, unread, recent activity")
        .command("notification list")
        .keys(&[notifications::NOTIFICATIONS])
        .shows(&[&notifications::SCOPE])
        .page("notifications", "Notifications"),
    Entry::new("Search all courses", Needs::NOTHING, |_, cx| cx.push(SearchScreen::new("")))
        .words("search")
        .covers(&["search"])
        .keys(&[search::SEARCH])
        .shows(&[&search::SCOPE])
        .page("search", "Search all courses"),
    Entry::new("Show the outbox", Needs::NOTHING, |_, cx| {
        cx.push(ListScreen::new(OutboxListing::new(&cx.model.account.username)));
    })
    .words("queued submissions, unsent work, pending uploads, offline")
    .command("outbox list")
    .keys(&[OUTBOX])
    .shows(&[&OUTBOX_SCOPE])
    .page("outbox", "Outbox of queued work"),
    Entry::new("Check for work lost in a restore", Needs::NOTHING, |_, cx| cx.push(ListScreen::new(LostListing)))
        .words("my submission disappeared, the server was restored from a backup")
        .command("receipt check")
        .keys(&[LOST_WORK])
        .shows(&[&LOST_SCOPE]),
    Entry::new("Join a course", Needs::NOTHING, |_, cx| cx.push(account::Join::default()))
        .words("add a course, enter a join code, enrolment code, invite code")
        .covers(&["course join"])
        .keys(&[account::JOIN])
        .page("join", "Join a course"),
    Entry::new("Change your password", Needs::NOTHING, |_, cx| cx.push(account::NewPassword::default()))
        .words("reset my password, new password, forgot")
        .command("password change")
        .keys(&[account::CHANGE_PASSWORD])
        .page("password", "Change your password"),
    Entry::new("Change your time zone", Needs::NOTHING, |_, cx| cx.push(account::Zone::new(cx.model.home.as_ref())))
        .words("wrong times, clock, local time")
        .covers(&["time-zone"])
        .keys(&[account::TIME_ZONE])
        .page("time-zone", "Time zone"),
    Entry::new("Show your signed-in devices", Needs::NOTHING, |_, cx| {
        cx.push(ListScreen::new(account::Tokens::default()));
    })
    .words("active sessions, where I am signed in, my tokens")
    .command("token list")
    .keys(&[account::TOKENS])
    .shows(&[&account::TOKENS_SCOPE])
    .page("tokens", "Signed-in devices"),
    Entry::new("Show your ssh keys", Needs::NOTHING, |_, cx| cx.push(ListScreen::new(Keys::default())))
        .words("public keys")
        .command("key list")
        .keys(&[SSH_KEYS])
        .shows(&[&KEYS_SCOPE])
        .page("ssh-keys", "SSH keys"),
    Entry::at_home("Sign out", &SIGN_OUT).words("switch account").command("sign-out"),
];

fn cached<'m>(selection: &Selection, model: &'m Model) -> Option<&'m v1::Assignment> {
    model.assignment(&selection.hw())
}

/// Passes the selected assignment to `open`. If it isn't loaded, shows its screen, which also works offline.
fn with_assignment(selection: &Selection, cx: &mut Cx<'_>, open: fn(&v1::Assignment, &mut Cx<'_>)) {
    match cached(selection, cx.model).cloned() {
        Some(assignment) => open(&assignment, cx),
        None => open_assignment(selection, cx),
    }
}

fn open_assignment(selection: &Selection, cx: &mut Cx<'_>) {
    cx.push(AssignmentScreen::new(selection.hw()));
}

fn open_tab(selection: &Selection, title: &str, cx: &mut Cx<'_>) {
    cx.push(Course::on_tab(&selection.course, title));
}

fn unless_files_are_refused(selection: &Selection, model: &Model) -> Option<String> {
    let assignment = cached(selection, model)?;
    let settings = assignment.settings.as_ref()?;
    if timed::awaits_start(assignment) {
        return Some(labels::START_FIRST.into());
    }
    if !labels::accepts(settings, &[v1::SubmissionType::Files, v1::SubmissionType::Directory]) {
        return Some(format!("This assignment accepts {}, not files.", labels::accepted(settings)));
    }
    if model.sending.contains(&selection.hw()) {
        return Some("Still submitting.".into());
    }

    let mine = assignment.mine?;
    labels::no_attempts_left_message(mine.attempts_used, mine.allowed_attempts)
}

/// Opens the workbench. The clock of a timed assignment starts only on its own screen, which explains the limit.
fn start(selection: &Selection, cx: &mut Cx<'_>) {
    if cached(selection, cx.model).is_none_or(timed::awaits_start) {
        return open_assignment(selection, cx);
    }
    cx.push(Workbench::starting(selection.hw()));
}

fn request_regrade(selection: &Selection, cx: &mut Cx<'_>) {
    let is_ungraded = |it: &v1::Assignment| it.mine.is_none_or(|mine| mine.score.is_none());
    if cached(selection, cx.model).is_some_and(is_ungraded) {
        return cx.toast(Tone::Bad, "There is no posted grade to ask about.");
    }

    let hw = selection.hw();
    cx.start(Job::query(Regrades::of(&hw.course), move |threads, cx: &mut Cx<'_>| {
        match grades::open_regrade(&threads, &hw.assignment, "") {
            Some(thread) => cx.push(ThreadScreen::new(thread.clone(), Role::Student)),
            None => cx.push(WriteScreen::regrade(&hw.course, &hw.assignment)),
        }
    }));
}
