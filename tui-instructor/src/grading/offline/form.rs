//! The form for saving everybody's work to a folder.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::text;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::Download;
use crate::app::{FormScreen, Job};
use crate::ui::import::one_path;

pub fn download(hw: &AssignmentRef) -> FormScreen {
    let form = Form::new([Field::paths("dir", "Folder").required().value(&format!("{}-{}", hw.course, hw.assignment))]);
    let hw = hw.clone();
    FormScreen::new(format!("Download the work of {}", hw.assignment), "this", form, move |form| {
        let dir = one_path(form, "dir")?;
        Ok(Job::change(Download::new(hw.clone(), dir.clone()), move |done, cx| {
            let submissions = text::count(done.students, "submission", "submissions");
            let summary = format!("Saved {submissions} and grades.csv in {}.", dir.display());
            cx.toast(Tone::Good, [vec![summary], done.warnings].concat().join(" "));
        }))
    })
    .note("Saves a folder for each student, and grades.csv for `feedback upload`. Files that you edited are kept.")
}
