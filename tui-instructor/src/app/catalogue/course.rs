//! What can be done to a course's content, messages and requests.

use lectern_frontend::features::courses::material::Materials;
use lectern_proto::v1;
use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::discussion::{self, WriteScreen};
use lectern_tui_kit::shared::material;
use lectern_tui_kit::shared::search::{SEARCH_COURSE, SearchScreen};

use super::{Entry, with};
use crate::admin::audit::accesses;
use crate::admin::audit::keys::{ACCESSES, ACCESSES_SCOPE, AUDIT_SCOPE};
use crate::app::course_screen::{CourseScreen, Section};
use crate::app::{Cx, open};
use crate::assignments::assignment::keys::{ADD_QUIZ, ASSIGNMENTS_SCOPE, BANK, MEETING, TOPICS};
use crate::assignments::{assignment, attendance};
use crate::courses::materials::keys::{MATERIALS_SCOPE, NEW_MODULE, OPENINGS_SCOPE};
use crate::courses::{course, materials};
use crate::deadlines::outages;
use crate::deadlines::outages::keys::{EXTENDING_SCOPE, OUTAGES_SCOPE};
use crate::grading::regrades::keys::REGRADE_SCOPE;
use crate::home::keys::{COPY_COURSE, REQUESTS, THREADS};
use crate::messages::tutor;
use crate::messages::tutor::keys::{CHATS_SCOPE, PREVIEW, STUCK_SCOPE};
use crate::quizzes::bank::generate::keys::PRACTICE_DRAFTS_SCOPE;
use crate::quizzes::bank::generate::screen::PracticeDraftsScreen;
use crate::quizzes::bank::keys::{BANK_SCOPE, IMPORT_ITEMS, PRACTICE_DRAFTS};
use crate::quizzes::bank::screen::BankScreen;
use crate::quizzes::mastery::keys::{STUCK_STUDENTS_SCOPE, TOPICS_SCOPE};
use crate::quizzes::{bank, mastery};
use crate::requests::Kind;
use crate::requests::keys::{EXTENSIONS, REQUEST_SCOPE, REQUESTS_SCOPE};
use crate::requests::screen::Filter;
use crate::results::failing::keys::FAILING_SCOPE;
use crate::ui::course_fields::zone_of;
use crate::ui::keys::{
    ADD, ANNOUNCEMENTS_SCOPE, COURSE_SETTINGS, DELETE_COURSE, OUTAGES, REGRADES, STUCK, THREADS_SCOPE,
};
use crate::ui::roles;

const COURSE: Needs = Needs::COURSE;

pub const ENTRIES: &[Entry] = &[
    Entry::new("Create an assignment", COURSE, |it, cx| cx.push(assignment::form::create(&it.course, cx.model)))
        .words("assign homework, post new homework, programming assignment, set up an assignment")
        .command("assignment create {}/NAME")
        .key_on(&ASSIGNMENTS_SCOPE, &ADD)
        .page("new-assignment", "New assignment")
        .only(roles::staff_of_all_sections),
    Entry::new("Create a quiz", COURSE, |it, cx| cx.push(assignment::form::create_quiz(&it.course, cx.model)))
        .words("online quiz, multiple choice quiz, schedule a quiz, timed quiz")
        .command("quiz create {}/NAME FILE")
        .keys(&[ADD_QUIZ])
        .only(roles::staff_of_all_sections),
    Entry::new("Create a programming exam", COURSE, |it, cx| {
        cx.push(assignment::form::create_exam(&it.course, cx.model));
    })
    .words(
        "schedule a coding exam, \
             create an exam, timed coding exam",
    )
    .command("assignment create {}/NAME --time-limit 60m --exam")
    .only(roles::staff_of_all_sections),
    Entry::new("Take attendance", COURSE, |it, cx| {
        let course = it.course.clone();
        let all = assignment::Assignments { course: course.clone() };
        with(all, cx, move |all, cx| attendance::meeting::open(&course, &all, cx));
    })
    .words(
        "roll call, take the register, mark present, mark absent, record attendance, who came to class, room \
             code, check in code, lecture meeting, record who showed up, who was absent, attendance report",
    )
    .command("attendance open {}")
    .covers(&["attendance close"])
    .keys(&[MEETING]),
    Entry::new("Write an announcement", COURSE, |it, cx| cx.push(WriteScreen::announcement(&it.course)))
        .words(
            "post an announcement, send an announcement, message the class, email all students, send a message to \
             everyone, class is cancelled, announce, post an update for students, notify students, let the class \
             know, inform students, email everyone in the course",
        )
        .command("announcement create {} --title TEXT --body TEXT")
        .key_on(&ANNOUNCEMENTS_SCOPE, &discussion::ANNOUNCE)
        .shows(&[&discussion::WRITE_SCOPE]),
    Entry::new("Answer questions", COURSE, |it, cx| cx.push(CourseScreen::open_threads(&it.course)))
        .words(
            "reply to a student, students' questions, unanswered questions, read the forum, reply to a thread, \
             forum posts, messages, what students are asking, answer forum questions",
        )
        .command("thread list {}")
        .covers(&["thread show", "thread reply"])
        .tab("threads")
        .keys(&[THREADS])
        .shows(&[&THREADS_SCOPE, &discussion::THREAD_SCOPE, &discussion::MODERATION_SCOPE]),
    Entry::new("Upload a material", COURSE, |it, cx| {
        let course = it.course.clone();
        with(Materials::of(&course), cx, move |library, cx| {
            cx.push(materials::form::add(&course, &library.modules, zone_of(&course, cx.model)));
        });
    })
    .words(
        "add a material, upload a file, share lecture slides, post lecture notes, video, put slides online, \
             add course content, share a file with students",
    )
    .command("material upload {} FILE")
    .key_on(&MATERIALS_SCOPE, &ADD),
    Entry::new("Create a module", COURSE, |it, cx| {
        cx.push(materials::form::module(&it.course, None, zone_of(&it.course, cx.model)));
    })
    .words("add a week, chapter, unit, organise materials, folder")
    .command("module create {} NAME")
    .keys(&[NEW_MODULE]),
    Entry::new("Decide extension requests", COURSE, |it, cx| {
        open::requests(&it.course, Filter::of(Kind::Extension), cx);
    })
    .words("approve an extension, decline an extension, who asked for more time, pending")
    .command("extend requests {}")
    .covers(&["extend grant", "extend decline"])
    .keys(&[EXTENSIONS])
    .page("extension-requests", "Extension requests")
    .only(roles::senders_of::<v1::DecideTimeRequestRequest>),
    Entry::new("Decide regrade requests", COURSE, |it, cx| open::requests(&it.course, Filter::of(Kind::Regrade), cx))
        .words(
            "answer a regrade request, review regrades, grade appeals, grade complaints, pending, a student wants \
             a regrade",
        )
        .command("regrade list {}")
        .covers(&["regrade"])
        .keys(&[REGRADES])
        .shows(&[&REQUESTS_SCOPE, &REGRADE_SCOPE])
        .page("regrade-requests", "Regrade requests"),
    Entry::new("Review late work and other requests", COURSE, |it, cx| open_tab(it, Section::Requests, cx))
        .words("accept a late submission, decide on late work, late work requests, after closing")
        .command("late-work list {}")
        .covers(&["late-work"])
        .tab("requests")
        .keys(&[REQUESTS])
        .shows(&[&REQUESTS_SCOPE, &REQUEST_SCOPE]),
    Entry::new("Add a question to the bank", COURSE, |it, cx| cx.push(bank::form::add(&it.course)))
        .words("write a question, multiple choice question, numeric")
        .command("question create {} FILE")
        .key_on(&BANK_SCOPE, &ADD),
    Entry::new("Import questions", COURSE, |it, cx| cx.push(bank::form::import(&it.course)))
        .words("import a quiz from canvas or moodle, qti, gift")
        .command("question import {} FILE")
        .keys(&[IMPORT_ITEMS]),
    Entry::new("Generate practice from the materials", COURSE, |it, cx| {
        cx.push(PracticeDraftsScreen::generating(&it.course));
    })
    .words("generate questions with AI, exercises from lecture notes")
    .command("question generate {}")
    .only(roles::staff_of_all_sections),
    Entry::new("Review practice drafts", COURSE, |it, cx| cx.push(PracticeDraftsScreen::new(&it.course)))
        .words("approve generated questions")
        .command("question review {}")
        .key_on(&BANK_SCOPE, &PRACTICE_DRAFTS)
        .shows(&[&PRACTICE_DRAFTS_SCOPE])
        .only(roles::staff_of_all_sections),
    Entry::new("Show the question bank", COURSE, |it, cx| cx.push(BankScreen::new(&it.course)))
        .words("question pool, item bank, all quiz questions")
        .command("question list {}")
        .covers(&["question show"])
        .keys(&[BANK])
        .shows(&[&BANK_SCOPE])
        .page("question-bank", "Question bank"),
    Entry::new("Show which topics are difficult", COURSE, |it, cx| cx.push(mastery::screen::list(&it.course)))
        .words("mastery, weak topics, hard concepts, what the class struggles with, understand")
        .covers(&["mastery"])
        .keys(&[TOPICS])
        .shows(&[&TOPICS_SCOPE])
        .page("topics", "Topics"),
    Entry::new("Show where students are stuck", COURSE, |it, cx| cx.push(tutor::screen::list(&it.course)))
        .words(
            "struggling students, who needs help, common mistakes, what students ask the tutor, confused, \
             students who are falling behind, at risk, which students are struggling",
        )
        .covers(&["thread stuck"])
        .keys(&[STUCK])
        .shows(&[&STUCK_SCOPE, &FAILING_SCOPE, &STUCK_STUDENTS_SCOPE, &CHATS_SCOPE])
        .page("where-students-are-stuck", "Where students are stuck"),
    Entry::new("Preview the tutor", COURSE, |it, cx| cx.push(tutor::preview::form(&it.course, "", "")))
        .words("try the AI tutor, chatbot")
        .covers(&["thread preview"])
        .keys(&[PREVIEW])
        .page("preview-the-tutor", "Preview the tutor"),
    Entry::new("Extend dates after an outage", COURSE, |it, cx| cx.push(outages::screen::list(&it.course)))
        .words("the server was down, downtime, extend deadlines after a crash")
        .covers(&["outage"])
        .keys(&[OUTAGES])
        .shows(&[&OUTAGES_SCOPE, &EXTENDING_SCOPE])
        .page("outages", "Outages")
        .only(roles::senders_of::<v1::ExtendForOutageRequest>),
    Entry::new("Search the course's text", COURSE, |it, cx| cx.push(SearchScreen::new(&it.course)))
        .words("search the materials, search the forum, keyword")
        .keys(&[SEARCH_COURSE]),
    Entry::new("List the assignments", COURSE, |it, cx| open_tab(it, Section::Assignments, cx))
        .words("list the quizzes")
        .command("assignment list {}")
        .covers(&["quiz list"])
        .tab("assignments")
        .shows(&[&ASSIGNMENTS_SCOPE]),
    Entry::new("List the materials", COURSE, |it, cx| open_tab(it, Section::Materials, cx))
        .words("course files, course content, modules")
        .command("material list {}")
        .covers(&["material read", "material download", "module list"])
        .tab("materials")
        .shows(&[&MATERIALS_SCOPE, &OPENINGS_SCOPE, &material::READER_SCOPE, &material::LINKS_SCOPE]),
    Entry::new("List the announcements", COURSE, |it, cx| open_tab(it, Section::Announcements, cx))
        .words("past announcements")
        .command("announcement list {}")
        .covers(&["announcement show"])
        .tab("announcements")
        .shows(&[&ANNOUNCEMENTS_SCOPE, &discussion::STAFF_ANNOUNCEMENT_SCOPE]),
    Entry::new("Show the audit log", COURSE, |it, cx| open_tab(it, Section::Audit, cx))
        .words(
            "who changed a grade, grade history, history of changes, audit trail, activity log, who did what, \
             logs",
        )
        .covers(&["audit list"])
        .tab("audit")
        .shows(&[&AUDIT_SCOPE])
        .only(roles::instructors),
    Entry::new("Show who opened which work", COURSE, |it, cx| cx.push(accesses::list(&it.course)))
        .words("access log, which staff viewed a submission")
        .covers(&["audit accesses"])
        .keys(&[ACCESSES])
        .shows(&[&ACCESSES_SCOPE])
        .only(roles::instructors),
    Entry::new("Edit or publish a course", COURSE, |it, cx| {
        with(course::Course::of(&it.course), cx, |found, cx| cx.push(course::form::edit(&found)));
    })
    .words(
        "turn off ai hints, \
             course settings, publish a course, hide a course, rename a course, edit the syllabus, upload the \
             syllabus, complete a course, archive a course, close a course, conclude, course time zone, make the \
             course visible to students, close the course at the end of term, end a course, open the course to \
             students",
    )
    .command("course edit {}")
    .covers(&["course publish", "course unpublish", "course complete", "course show"])
    .keys(&[COURSE_SETTINGS])
    .only(roles::senders_of::<v1::UpdateCourseRequest>),
    Entry::new("Copy a course", COURSE, |it, cx| cx.push(course::form::copy(&it.course, &title(it, cx))))
        .words("reuse last term's course, copy to next term, roll over, next year, copy content from an old course")
        .command("course copy {} NAME")
        .keys(&[COPY_COURSE])
        .unless(roles::course_creators)
        .only(roles::instructors),
    Entry::new("Delete a course", COURSE, |it, cx| cx.push(course::form::deletion(&it.course, &title(it, cx))))
        .covers(&["course delete"])
        .keys(&[DELETE_COURSE])
        .only(roles::course_deleters),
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
