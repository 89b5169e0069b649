//! What can be done in office hours, and after them.

use lectern_tui_kit::catalogue::Needs;

use super::Entry;
use crate::messages::help_queue::keys::{ANSWERS_SCOPE, HELP_QUEUE_SCOPE, SHOW_VISITS, TICKET_SCOPE, VISITS_SCOPE};
use crate::messages::help_queue::screen::queue::HelpQueueScreen;
use crate::messages::help_queue::screen::{answers, visits};
use crate::results::failing::failed_tests;
use crate::results::failing::keys::{FAILED_TESTS_SCOPE, FAILING_SCOPE};

pub const ENTRIES: &[Entry] = &[
    Entry::new("Hold office hours", Needs::COURSE, |it, cx| cx.push(HelpQueueScreen::new(&it.course)))
        .words("help queue, open the help queue, close the help queue, who is waiting in line, lab hours")
        .command("queue list {}")
        .covers(&["queue"])
        .shows(&[&HELP_QUEUE_SCOPE, &TICKET_SCOPE])
        .page("help-queue", "Help queue"),
    Entry::new("Show the most failed tests", Needs::ASSIGNMENT, |it, cx| cx.push(failed_tests::list(it.hw())))
        .words("who fails a test, message the students who fail a test, email those who fail a test")
        .shows(&[&FAILED_TESTS_SCOPE, &FAILING_SCOPE]),
    Entry::new("Attach an answer to a test", Needs::ASSIGNMENT, |it, cx| cx.push(answers::list(it.hw())))
        .words("hint for a failing test, answers from office hours")
        .command("queue answers {}")
        .shows(&[&ANSWERS_SCOPE]),
    Entry::new("Show who came to office hours", Needs::COURSE, |it, cx| cx.push(visits::list(&it.course)))
        .words("help queue statistics, waiting times, visits")
        .command("queue stats {}")
        .keys(&[SHOW_VISITS])
        .shows(&[&VISITS_SCOPE]),
];
