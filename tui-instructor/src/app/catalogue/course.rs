//! What can be done to a course's content, messages and requests.

use lectern_features::courses::material::Materials;
use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::discussion::{self, WriteScreen};
use lectern_tui_kit::shared::material;
use lectern_tui_kit::shared::search::{SEARCH_COURSE, SearchScreen};

use super::account::unless_creator;
use super::{Entry, with};
use crate::admin::audit::accesses;
use crate::admin::audit::keys::{ACCESSES, ACCESSES_SCOPE, AUDIT_SCOPE};
use crate::app::Cx;
use crate::app::course_screen::{CourseScreen, Section};
use crate::assignments::assignment::keys::{ADD_QUIZ, ASSIGNMENTS_SCOPE, BANK, MEETING, TOPICS};
use crate::assignments::{assignment, attendance};
use crate::courses::materials::keys::{MATERIALS_SCOPE, NEW_MODULE, OPENINGS_SCOPE};
use crate::courses::{course, materials};
use crate::deadlines::extensions::keys::TIME_REQUESTS_SCOPE;
use crate::deadlines::late_work::keys::{REQUEST_SCOPE, REQUESTS_SCOPE, TIME_REQUESTS};
use crate::deadlines::outages::keys::{EXTENDING_SCOPE, OUTAGES_SCOPE};
use crate::deadlines::{extensions, outages};
use crate::grading::regrades::keys::{REGRADE_SCOPE, REGRADES_SCOPE};
use crate::grading::regrades::screen::Regrades;
use crate::home::keys::{COPY_COURSE, REQUESTS, THREADS};
use crate::messages::tutor;
use crate::messages::tutor::keys::{PREVIEW, STUCK_SCOPE};
use crate::quizzes::bank::keys::{BANK_SCOPE, IMPORT_ITEMS};
use crate::quizzes::bank::screen::BankScreen;
use crate::quizzes::mastery::keys::TOPICS_SCOPE;
use crate::quizzes::{bank, mastery};
use crate::ui::course_fields::zone_of;
use crate::ui::keys::{
    ADD, ANNOUNCEMENTS_SCOPE, COURSE_SETTINGS, DELETE_COURSE, OUTAGES, REGRADES, STUCK, THREADS_SCOPE,
};

const COURSE: Needs = Needs::COURSE;

pub const ENTRIES: &[Entry] = &[
    Entry::new("Create an assignment", COURSE, |it, cx| cx.push(assignment::form::create(&it.course, cx.model)))
        .words("new add make set homework lab project essay exercise")
        .command("assignment create {}/NAME")
        .key_on(&ASSIGNMENTS_SCOPE, &ADD)
        .page("new-assignment", "New assignment"),
    Entry::new("Create a quiz", COURSE, |it, cx| cx.push(assignment::form::create_quiz(&it.course, cx.model)))
        .words("new add make write exam midterm test")
        .command("quiz create {}/NAME FILE")
        .keys(&[ADD_QUIZ]),
    Entry::new("Create a programming exam", COURSE, |it, cx| {
        cx.push(assignment::form::create_exam(&it.course, cx.model));
    })
    .words("new add make set up timed coding midterm")
    .command("assignment create {}/NAME --time-limit 60m --exam"),
    Entry::new("Take attendance", COURSE, |it, cx| {
        let course = it.course.clone();
        let all = assignment::Assignments { course: course.clone() };
        with(all, cx, move |all, cx| attendance::meeting::open(&course, &all, cx));
    })
    .words("roll call register meeting lecture present absent room code")
    .command("attendance open {}")
    .keys(&[MEETING]),
    Entry::new("Write an announcement", COURSE, |it, cx| cx.push(WriteScreen::announcement(&it.course)))
        .words("new make post publish send tell email message class students news")
        .command("announcement create {} --title TEXT --body TEXT")
        .shows(&[&discussion::WRITE_SCOPE]),
    Entry::new("Answer questions", COURSE, |it, cx| cx.push(CourseScreen::open_threads(&it.course)))
        .words("reply forum discussion unanswered open students")
        .command("thread list {}")
        .keys(&[THREADS])
        .shows(&[&THREADS_SCOPE, &discussion::THREAD_SCOPE, &discussion::MODERATION_SCOPE]),
    Entry::new("Upload a material", COURSE, |it, cx| {
        let course = it.course.clone();
        with(Materials::of(&course), cx, move |library, cx| {
            cx.push(materials::form::add(&course, &library.modules, zone_of(&course, cx.model)));
        });
    })
    .words("new share post lecture slides notes pdf file handout reading")
    .command("material upload {} FILE")
    .key_on(&MATERIALS_SCOPE, &ADD),
    Entry::new("Create a module", COURSE, |it, cx| {
        cx.push(materials::form::module(&it.course, None, zone_of(&it.course, cx.model)));
    })
    .words("new add week chapter")
    .command("module create {} NAME")
    .keys(&[NEW_MODULE]),
    Entry::new("Decide extension requests", COURSE, |it, cx| cx.push(extensions::requests::list(&it.course)))
        .words("grant decline approve more time")
        .command("extend requests {}")
        .keys(&[TIME_REQUESTS])
        .shows(&[&TIME_REQUESTS_SCOPE])
        .page("extension-requests", "Extension requests"),
    Entry::new("Decide regrade requests", COURSE, |it, cx| cx.push(ListScreen::new(Regrades::new(&it.course))))
        .words("grant decline answer appeal remark")
        .command("regrade list {}")
        .keys(&[REGRADES])
        .shows(&[&REGRADES_SCOPE, &REGRADE_SCOPE])
        .page("regrade-requests", "Regrade requests"),
    Entry::new("Decide on late work", COURSE, |it, cx| open_tab(it, Section::Requests, cx))
        .words("grant decline accept requests submissions")
        .command("late-work list {}")
        .keys(&[REQUESTS])
        .shows(&[&REQUESTS_SCOPE, &REQUEST_SCOPE]),
    Entry::new("Add a question to the bank", COURSE, |it, cx| cx.push(bank::form::add(&it.course)))
        .words("new create write multiple choice numeric essay")
        .command("question create {} FILE")
        .key_on(&BANK_SCOPE, &ADD),
    Entry::new("Import questions", COURSE, |it, cx| cx.push(bank::form::import(&it.course)))
        .words("upload quiz canvas moodle qti gift")
        .command("question import {} FILE")
        .keys(&[IMPORT_ITEMS]),
    Entry::new("Show the question bank", COURSE, |it, cx| cx.push(BankScreen::new(&it.course)))
        .words("see quiz items")
        .command("question list {}")
        .keys(&[BANK])
        .shows(&[&BANK_SCOPE])
        .page("question-bank", "Question bank"),
    Entry::new("Show which topics are difficult", COURSE, |it, cx| cx.push(mastery::screen::list(&it.course)))
        .words("see mastery")
        .keys(&[TOPICS])
        .shows(&[&TOPICS_SCOPE])
        .page("topics", "Topics"),
    Entry::new("Show where students are stuck", COURSE, |it, cx| cx.push(tutor::screen::list(&it.course)))
        .words("see tutor failed tests")
        .keys(&[STUCK])
        .shows(&[&STUCK_SCOPE])
        .page("where-students-are-stuck", "Where students are stuck"),
    Entry::new("Preview the tutor", COURSE, |it, cx| cx.push(tutor::preview::form(&it.course, "", "")))
        .words("weak strong student")
        .keys(&[PREVIEW])
        .page("preview-the-tutor", "Preview the tutor"),
    Entry::new("Extend dates after an outage", COURSE, |it, cx| cx.push(outages::screen::list(&it.course)))
        .words("server down")
        .keys(&[OUTAGES])
        .shows(&[&OUTAGES_SCOPE, &EXTENDING_SCOPE])
        .page("outages", "Outages"),
    Entry::new("Search the course's text", COURSE, |it, cx| cx.push(SearchScreen::new(&it.course)))
        .words("find materials threads")
        .keys(&[SEARCH_COURSE]),
    Entry::new("List the assignments", COURSE, |it, cx| open_tab(it, Section::Assignments, cx))
        .command("assignment list {}")
        .shows(&[&ASSIGNMENTS_SCOPE]),
    Entry::new("List the materials", COURSE, |it, cx| open_tab(it, Section::Materials, cx))
        .command("material list {}")
        .shows(&[&MATERIALS_SCOPE, &OPENINGS_SCOPE, &material::READER_SCOPE, &material::LINKS_SCOPE]),
    Entry::new("List the announcements", COURSE, |it, cx| open_tab(it, Section::Announcements, cx))
        .command("announcement list {}")
        .shows(&[&ANNOUNCEMENTS_SCOPE, &discussion::STAFF_ANNOUNCEMENT_SCOPE]),
    Entry::new("Show the audit log", COURSE, |it, cx| open_tab(it, Section::Audit, cx))
        .words("see history who changed")
        .shows(&[&AUDIT_SCOPE]),
    Entry::new("Show who opened which work", COURSE, |it, cx| cx.push(accesses::list(&it.course)))
        .words("see access log staff")
        .keys(&[ACCESSES])
        .shows(&[&ACCESSES_SCOPE]),
    Entry::new("Edit or publish a course", COURSE, |it, cx| {
        with(course::Course::of(&it.course), cx, |found, cx| cx.push(course::form::edit(&found)));
    })
    .words("settings rename complete time zone")
    .command("course edit {}")
    .keys(&[COURSE_SETTINGS]),
    Entry::new("Copy a course", COURSE, |it, cx| cx.push(course::form::copy(&it.course, &title(it, cx))))
        .words("duplicate next term semester")
        .command("course copy {} NAME")
        .keys(&[COPY_COURSE])
        .unless(unless_creator),
    Entry::new("Delete a course", COURSE, |it, cx| cx.push(course::form::deletion(&it.course, &title(it, cx))))
        .keys(&[DELETE_COURSE]),
];

/// Opens the selected course at one of its tabs.
pub(super) fn open_tab(selection: &Selection, section: Section, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(&selection.course, section));
}

fn title(selection: &Selection, cx: &Cx<'_>) -> String {
    let opened = cx.model.cache.courses.get(&selection.course).map(|course| &course.title);
    let listed = || cx.model.home_course(&selection.course).map(|course| &course.title);
    opened.or_else(listed).unwrap_or(&selection.course).clone()
}
