//! The screens for Moodle, and the ways into them.

mod grades;
mod link;

use lectern_tui_kit::screen::{Confirm, Tone};

use super::link::IsLinked;
use super::roster::CompareRoster;
use crate::app::{Cx, Job};
use crate::ui::import;
use grades::GradesScreen;
pub use link::LinkScreen;

/// Previews the roster, or shows how to link the course.
pub fn sync_roster(course: &str, cx: &mut Cx<'_>) {
    when_linked(course, cx, preview_roster);
}

/// Previews the grades, or shows how to link the course.
pub fn sync_grades(course: &str, cx: &mut Cx<'_>) {
    when_linked(course, cx, |course, cx| cx.push(GradesScreen::new(course)));
}

/// Offers to preview the grades, if the course is linked. Call it after grades were posted or hidden.
pub fn offer_sync(course: &str, cx: &mut Cx<'_>) {
    let course = course.to_owned();
    let is_linked = IsLinked { course: course.clone() };
    let offer = Job::query(is_linked.clone(), move |linked, cx| {
        if linked {
            let question = Confirm {
                question: format!("Update the grades of {course} in Moodle?"),
                consequence: "You see the changes before they are sent.".into(),
                yes: "preview".into(),
            };
            cx.start(Job::query(is_linked, move |_, cx| cx.push(GradesScreen::new(&course))).confirm(question));
        }
    });
    cx.start(offer.quiet());
}

fn when_linked(course: &str, cx: &mut Cx<'_>, open: fn(&str, &mut Cx<'_>)) {
    let course = course.to_owned();
    cx.start(Job::query(IsLinked { course: course.clone() }, move |is_linked, cx| {
        if is_linked {
            open(&course, cx);
        } else {
            cx.push(LinkScreen::new(&course));
        }
    }));
}

fn preview_roster(course: &str, cx: &mut Cx<'_>) {
    cx.toast(Tone::Plain, "Reading the roster from Moodle.");
    cx.start(import::preview(CompareRoster { course: course.to_owned(), ..CompareRoster::default() }));
}
