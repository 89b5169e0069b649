//! The form that takes grades back to Canvas or Moodle.

use lectern_tui_kit::widgets::form::{Field, Form, Kind};

use super::fill::{Fill, FillArgs};
use crate::app::FormScreen;
use crate::ui::import::{one_path, preview};

/// Builds the form for filling the scores into an export of Canvas or Moodle.
pub fn export_like(course: &str) -> FormScreen {
    let form = Form::new([
        Field::paths("like", "Gradebook file").required().hint("the gradebook as Canvas or Moodle exported it"),
        Field::paths("path", "Save as").required().value(&format!("upload-{course}.csv")),
        Field::picker("assignment", "Assignment", Kind::Assignments.of(course))
            .hint("only if the file has one column of scores"),
        Field::toggle("cap", "Cap scores").hint("Moodle accepts no score above the maximum"),
        Field::toggle("unposted", "Unposted too").hint("students may see these scores after the upload"),
        Field::toggle("columns", "Add columns").hint("for the assignments that Canvas's file lacks"),
    ]);
    let course = course.to_owned();
    FormScreen::new(format!("Export the grades of {course} to Canvas or Moodle"), "this", form, move |form| {
        let (like, path) = (one_path(form, "like")?, one_path(form, "path")?);
        let (course, assignment) = (course.clone(), form.text("assignment"));
        let options = FillArgs {
            cap: form.toggle("cap"),
            unposted: form.toggle("unposted"),
            add_columns: form.toggle("columns"),
            ..FillArgs::default()
        };
        Ok(preview(Fill { course, assignment, like, path, options }))
    })
    .file_fields(&["like"])
    .note("Columns are matched by title. Cells without a score here stay as they are.")
}
