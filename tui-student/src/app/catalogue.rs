//! Everything that a student can do from any screen. If a word finds several entries, the earlier one comes first.

use lectern_features::coursework::timed;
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

use crate::app::course_screen::{Course, TITLES};
use crate::app::model::Model;
use crate::app::places::{QUIZ, TEAM_WORK};
use crate::app::program::Student;
use crate::assignments::keys::{ASSIGNMENT_SCOPE, ASSIGNMENTS_SCOPE, FEEDBACK, PICK_FILES, TEAM, WRITE};
use crate::assignments::screen::AssignmentScreen;
use crate::attendance::screen::AttendScreen;
use crate::checks::keys::{DIAGNOSIS_SCOPE, TRACE_SCOPE};
use crate::courses::keys::{ANNOUNCEMENTS_SCOPE, MATERIALS_SCOPE, SYLLABUS_SCOPE, THREADS_SCOPE};
use crate::courses::syllabus::SyllabusScreen;
use crate::drafts::keys::{DRAFT_SCOPE, HISTORY_SCOPE, VERSION_SCOPE};
use crate::drafts::screen::Draft;
use crate::extensions::screen::MoreTimeScreen;
use crate::grades::course_grade::CourseGradeScreen;
use crate::grades::keys::{EXPLAIN_GRADE, GRADE_SCOPE, GRADES_SCOPE, REGRADE};
use crate::grades::screen::GradeScreen;
use crate::grades::{self, Regrades};
use crate::home::keys::{ATTEND, OUTBOX, SIGN_OUT, SSH_KEYS};
use crate::practice::keys::{MASTERY_SCOPE, PRACTICE_SCOPE};
use crate::practice::screen::Mastery;
use crate::quizzes::keys::{QUIZ_SCOPE, TAKE_QUIZ_SCOPE};
use crate::ssh_keys::keys::KEYS_SCOPE;
use crate::ssh_keys::screen::Keys;
use crate::submissions::keys::ATTEMPT_SCOPE;
use crate::submit::files::{AfterPick, FilesScreen};
use crate::submit::keys::{FILES_SCOPE, OUTBOX_SCOPE, RECEIPT_SCOPE, SUBMISSION_SCOPE};
use crate::submit::outbox::screen::OutboxListing;
use crate::teams::keys::TEAM_SCOPE;
use crate::teams::screen::TeamSignUp;
use crate::ui::keys::{ATTEMPT_TEXT_SCOPE, MORE_TIME, PRACTISE, START, SYLLABUS, TESTS};
use crate::ui::labels;
use crate::workbench::keys::WORKBENCH_SCOPE;
use crate::workbench::screen::Workbench;

type Entry = catalogue::Entry<Student>;
type Cx<'a> = screen::Cx<'a, Student>;

/// The whole catalogue.
pub const CATALOGUE: &[&[Entry]] = &[FOR_AN_ASSIGNMENT, FOR_A_COURSE, FOR_THE_ACCOUNT];

const FOR_AN_ASSIGNMENT: &[Entry] = &[
    Entry::new("Submit files", Needs::ASSIGNMENT, |it, cx| cx.push(FilesScreen::new(it.hw(), AfterPick::Submit)))
        .words("hand turn upload send resubmit homework work assignment")
        .command("submit {} FILE")
        .keys(&[PICK_FILES])
        .shows(&[&FILES_SCOPE, &SUBMISSION_SCOPE, &RECEIPT_SCOPE])
        .unless(unless_files_are_refused),
    Entry::new("Write and submit an answer", Needs::ASSIGNMENT, |it, cx| cx.push(Draft::new(it.hw())))
        .words("hand turn draft essay answer")
        .command("submit {} --text FILE")
        .keys(&[WRITE])
        .shows(&[&DRAFT_SCOPE, &HISTORY_SCOPE, &VERSION_SCOPE])
        .unless(|it, model| labels::text_not_accepted_message(cached(it, model)?.settings.as_ref()?)),
    Entry::new("Start working in a folder", Needs::ASSIGNMENT, start)
        .words("download get starter code files homework")
        .command("start {}")
        .keys(&[START])
        .unless(|it, model| labels::no_folder_message(cached(it, model).filter(|it| !timed::awaits_start(it))?)),
    Entry::new("Run the tests", Needs::ASSIGNMENT, |it, cx| cx.push(Workbench::new(it.hw())))
        .words("autograder results failed why")
        .command("test run {}")
        .keys(&[TESTS])
        .shows(&[&WORKBENCH_SCOPE, &DIAGNOSIS_SCOPE, &TRACE_SCOPE])
        .unless(|it, model| match cached(it, model)? {
            assignment if !assignment.has_checker => Some("This assignment has no tests.".into()),
            assignment => timed::awaits_start(assignment).then(|| labels::START_FIRST.into()),
        }),
    Entry::new("Take a quiz", Needs::assignment(QUIZ), open_assignment)
        .words("begin continue exam midterm")
        .command("quiz start {}")
        .shows(&[&QUIZ_SCOPE, &TAKE_QUIZ_SCOPE]),
    Entry::new("Read feedback", Needs::ASSIGNMENT, |it, cx| cx.push(GradeScreen::new(it.hw())))
        .words("see comments rubric score mark")
        .command("grade show {}")
        .keys(&[FEEDBACK])
        .shows(&[&GRADE_SCOPE]),
    Entry::new("Request a regrade", Needs::ASSIGNMENT, request_regrade)
        .words("ask appeal remark wrong grade")
        .command("regrade request {} --body TEXT")
        .keys(&[REGRADE]),
    Entry::new("Request an extension", Needs::ASSIGNMENT, |it, cx| {
        with_assignment(it, cx, MoreTimeScreen::open);
    })
    .words("ask more time late days sick deadline")
    .command("extend request {} --by 2d --reason TEXT")
    .keys(&[MORE_TIME])
    .unless(|it, model| MoreTimeScreen::unavailable(Some(cached(it, model)?))),
    Entry::new("Join a team", Needs::assignment(TEAM_WORK), |it, cx| {
        with_assignment(it, cx, |assignment, cx| {
            cx.push(ListScreen::new(TeamSignUp::new(&assignment.course_slug, &assignment.team_set)));
        });
    })
    .words("leave group partner")
    .command("team list COURSE")
    .keys(&[TEAM])
    .shows(&[&TEAM_SCOPE]),
    Entry::new("Show submissions and receipts", Needs::ASSIGNMENT, open_assignment)
        .words("see attempts proof")
        .command("submission list {}")
        .shows(&[&ASSIGNMENT_SCOPE, &ATTEMPT_SCOPE, &ATTEMPT_TEXT_SCOPE]),
];

const FOR_A_COURSE: &[Entry] = &[
    Entry::new("Ask the staff", Needs::COURSE, |it, cx| cx.push(WriteScreen::private_question(&it.course)))
        .words("new post question forum message instructor teacher ta help")
        .command("thread ask {} --title TEXT --body TEXT")
        .shows(&[&discussion::WRITE_SCOPE]),
    Entry::new("Ask the tutor", Needs::COURSE, |it, cx| {
        cx.model.chat_course.clone_from(&it.course);
        cx.focus_dock();
    })
    .words("question help chat")
    .shows(&[&crate::chat::keys::CHAT_SCOPE])
    .page("tutor", "Ask the tutor"),
    Entry::new("Show your grades", Needs::COURSE, |it, cx| open_tab(it, "Grades", cx))
        .words("see marks scores total what if")
        .command("grade list {}")
        .shows(&[&GRADES_SCOPE]),
    Entry::new("Explain your course grade", Needs::COURSE, |it, cx| cx.push(CourseGradeScreen::new(&it.course)))
        .words("why total next needs")
        .keys(&[EXPLAIN_GRADE]),
    Entry::new("Show the late rule and your late days", Needs::COURSE, |it, cx| open_tab(it, "Grades", cx))
        .words("see how many left penalty balance")
        .command("grade list {}"),
    Entry::new("Read the materials", Needs::COURSE, |it, cx| open_tab(it, "Materials", cx))
        .words("download lecture slides handouts")
        .command("material list {}")
        .shows(&[&MATERIALS_SCOPE, &material::READER_SCOPE, &material::LINKS_SCOPE]),
    Entry::new("Read the forum", Needs::COURSE, |it, cx| open_tab(it, "Threads", cx))
        .words("discussion answers")
        .command("thread list {}")
        .shows(&[&THREADS_SCOPE, &discussion::THREAD_SCOPE]),
    Entry::new("Read the announcements", Needs::COURSE, |it, cx| open_tab(it, "Announcements", cx))
        .words("news")
        .command("announcement list {}")
        .shows(&[&ANNOUNCEMENTS_SCOPE]),
    Entry::new("List the assignments", Needs::COURSE, |it, cx| open_tab(it, "Assignments", cx))
        .command("assignment list {}")
        .shows(&[&ASSIGNMENTS_SCOPE]),
    Entry::new("Practise a topic", Needs::COURSE, |it, cx| cx.push(ListScreen::new(Mastery::new(&it.course))))
        .words("practice study revise exercises")
        .command("practice next {}")
        .keys(&[PRACTISE])
        .shows(&[&MASTERY_SCOPE, &PRACTICE_SCOPE])
        .page("practice", "Practice"),
    Entry::new("Read the syllabus", Needs::COURSE, |it, cx| cx.push(SyllabusScreen::new(&it.course)))
        .keys(&[SYLLABUS])
        .shows(&[&SYLLABUS_SCOPE])
        .page("syllabus", "Syllabus"),
    Entry::new("Search the course's text", Needs::COURSE, |it, cx| cx.push(SearchScreen::new(&it.course)))
        .keys(&[search::SEARCH_COURSE]),
];

const FOR_THE_ACCOUNT: &[Entry] = &[
    Entry::new("Check in to a class", Needs::NOTHING, |_, cx| cx.push(AttendScreen::default()))
        .words("attendance present room code")
        .command("attend 123456")
        .keys(&[ATTEND]),
    Entry::new("Show deadlines", Needs::NOTHING, |_, cx| cx.push(CalendarScreen::default()))
        .words("see due dates export ics")
        .command("calendar list")
        .keys(&[calendar::CALENDAR])
        .shows(&[&calendar::SCOPE])
        .page("calendar", "Calendar"),
    Entry::new("Show notifications", Needs::NOTHING, |_, cx| cx.push(ListScreen::new(NotificationList::default())))
        .command("notification list")
        .keys(&[notifications::NOTIFICATIONS])
        .shows(&[&notifications::SCOPE])
        .page("notifications", "Notifications"),
    Entry::new("Search all courses", Needs::NOTHING, |_, cx| cx.push(SearchScreen::new("")))
        .keys(&[search::SEARCH])
        .shows(&[&search::SCOPE])
        .page("search", "Search all courses"),
    Entry::new("Show the outbox", Needs::NOTHING, |_, cx| {
        cx.push(ListScreen::new(OutboxListing::new(&cx.model.account.username)));
    })
    .words("queued unsent work")
    .command("outbox list")
    .keys(&[OUTBOX])
    .shows(&[&OUTBOX_SCOPE])
    .page("outbox", "Outbox of queued work"),
    Entry::new("Join a course", Needs::NOTHING, |_, cx| cx.push(account::Join::default()))
        .words("enrol code")
        .keys(&[account::JOIN])
        .page("join", "Join a course"),
    Entry::new("Change your password", Needs::NOTHING, |_, cx| cx.push(account::NewPassword::default()))
        .command("password change")
        .keys(&[account::CHANGE_PASSWORD])
        .page("password", "Change your password"),
    Entry::new("Change your time zone", Needs::NOTHING, |_, cx| cx.push(account::Zone::new(cx.model.home.as_ref())))
        .keys(&[account::TIME_ZONE])
        .page("time-zone", "Time zone"),
    Entry::new("Show your signed-in devices", Needs::NOTHING, |_, cx| {
        cx.push(ListScreen::new(account::Tokens::default()));
    })
    .command("token list")
    .keys(&[account::TOKENS])
    .shows(&[&account::TOKENS_SCOPE])
    .page("tokens", "Signed-in devices"),
    Entry::new("Show your ssh keys", Needs::NOTHING, |_, cx| cx.push(ListScreen::new(Keys::default())))
        .command("key list")
        .keys(&[SSH_KEYS])
        .shows(&[&KEYS_SCOPE])
        .page("ssh-keys", "SSH keys"),
    Entry::at_home("Sign out", &SIGN_OUT).words("logout log").command("sign-out"),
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
    cx.push(Course::on_tab(&selection.course, TITLES.iter().position(|it| *it == title).unwrap_or(0)));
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
    cx.start(Job::query(Regrades(hw.course.clone()), move |threads, cx: &mut Cx<'_>| {
        match grades::open_regrade(&threads, &hw.assignment, "") {
            Some(thread) => cx.push(ThreadScreen::new(thread.clone(), Role::Student)),
            None => cx.push(WriteScreen::regrade(&hw.course, &hw.assignment)),
        }
    }));
}
