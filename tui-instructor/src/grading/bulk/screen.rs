//! Bulk grade changes, opened from the gradebook: importing grades, curving scores, and undoing either.

use lectern_client::WatchItem;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::{self, PastGradeChange};
use lectern_text::format::{parse_points, parse_signed_points, points};
use lectern_tui_kit::action::{Action, OPEN, REFRESH, Scope};
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Screen, Tone};
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::CHANGES_SCOPE;
use crate::app::effects::{Effect, ImportFiles, Message, Read};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::legacy::form::{FieldError, FormAction, FormScreen};
use crate::legacy::import::{PreviewScreen, one_path};
use crate::ui::fields::reason;
use crate::ui::labels;

/// Builds the form for importing grades from a file.
pub fn import(course: &str) -> FormScreen {
    let form = Form::new([
        Field::paths("file", "Grades")
            .required()
            .hint("a gradebook of Lectern, Canvas, Moodle or Gradescope, or columns `student` and hw1, hw2, …"),
        reason(),
        Field::text("assignment", "Assignment").hint("only if the file has one column of scores, or one per criterion"),
    ]);
    let course = course.to_owned();
    FormScreen::new(format!("Import grades of {course}"), "this", form, move |form| {
        let request = v1::ChangeGradesRequest {
            course: course.clone(),
            assignment: form.text("assignment"),
            reason: form.text("reason"),
            ..Default::default()
        };
        let (request, file) = (Box::new(request), Some(one_path(form, "file")?));
        Ok(FormAction::Preview(ImportFiles::Grades { request, file, excuses: Vec::new() }))
    })
    .file_fields(&["file"])
    .note("You see the changes before they are saved. Empty cells change nothing.")
}

/// Builds the form for filling the scores into an export of Canvas or Moodle.
pub fn export_like(course: &str) -> FormScreen {
    let form = Form::new([
        Field::paths("like", "Their gradebook").required().hint("the gradebook as Canvas or Moodle exported it"),
        Field::paths("path", "Save as").required().value(&format!("upload-{course}.csv")),
        Field::text("assignment", "Assignment").hint("only if the file has one column of scores"),
    ]);
    let course = course.to_owned();
    FormScreen::new(format!("Export the grades of {course} to Canvas or Moodle"), "this", form, move |form| {
        let (like, path) = (one_path(form, "like")?, one_path(form, "path")?);
        let (course, assignment) = (course.clone(), form.text("assignment"));
        Ok(FormAction::Preview(ImportFiles::Like { course, assignment, like, path }))
    })
    .file_fields(&["like"])
    .note("Columns are matched by title. Cells without a score here stay as they are.")
}

/// Describes a field in the curve form. The tuple holds the field's name, label and hint, and a function that builds
/// the curve rule from the entered points.
type Rule = (&'static str, &'static str, &'static str, fn(i64) -> How);

const RULES: [Rule; 5] = [
    ("add", "Add", "to every score; -2 takes two points away", How::Add),
    ("highest", "Highest becomes", "all are scaled", How::Highest),
    ("mean", "Mean becomes", "all are scaled", How::Mean),
    ("least", "At least", "raises lower scores to this", How::AtLeast),
    ("missing", "Missing work gets", "for students who submitted nothing on time", How::Missing),
];

/// Builds the form for curving all scores of an assignment.
pub fn curve(hw: &AssignmentRef, points_possible: i64) -> FormScreen {
    let rule = |(name, label, hint, _): &Rule| {
        Field::text(*name, *label).hint(*hint).check(|typed| parse_signed_points(typed).map(drop))
    };
    let mut fields: Vec<Field> = RULES.iter().map(rule).collect();
    fields.extend([
        Field::toggle("within", format!("At most {}", points(points_possible))).value("true"),
        Field::text("round", "Round to").value("0.01").check(|typed| parse_points(typed).map(drop)),
        reason().required(),
    ]);
    let hw = hw.clone();
    FormScreen::new(format!("Change all scores of {}", hw.assignment), "this", Form::new(fields), move |form| {
        let refusal = |field, why: &str| FieldError { field, message: why.into() };
        let mut filled = RULES.iter().filter(|(name, ..)| !form.text(name).is_empty());
        let (Some((name, _, _, make_rule)), None) = (filled.next(), filled.next()) else {
            return Err(refusal("add", "Fill in only one of the first five."));
        };
        let amount = parse_signed_points(&form.text(name)).map_err(|why| refusal(name, &why))?;
        let step = form.text("round");
        let rule = v1::GradeRule {
            how: Some(make_rule(amount)),
            within_possible: form.toggle("within"),
            round_to: if step.is_empty() { 0 } else { parse_points(&step).map_err(|why| refusal("round", &why))? },
            users: Vec::new(),
        };
        let request = v1::ChangeGradesRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            what: Some(What::Rule(rule)),
            reason: form.text("reason"),
            ..Default::default()
        };
        Ok(FormAction::Preview(ImportFiles::Grades { request: Box::new(request), file: None, excuses: Vec::new() }))
    })
    .note("Fill in one of the first five. You see the changes before they are saved.")
}

/// The screen that lists a course's recent grade imports and curves, and lets the user undo them.
pub struct ChangesScreen {
    course: String,
    list: List<PastGradeChange>,
    undo_request: Option<RequestId>,
}

impl ChangesScreen {
    /// Creates the screen for the course with the given slug.
    pub fn new(course: &str) -> Self {
        let table = Table::new(columns(), |it: &PastGradeChange| it.change_id.clone(), "No imports or curves yet.");
        Self { course: course.to_owned(), list: List::new(table, "the changes"), undo_request: None }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.list.ask(cx, Effect::Read(Read::GradeChanges(self.course.clone())));
    }
}

impl Screen<Instructor> for ChangesScreen {
    fn scope(&self) -> &'static Scope {
        &CHANGES_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "changes".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match (*action, self.list.selected()) {
            (OPEN, None) => Some("There is nothing to undo.".into()),
            (OPEN, Some(change)) if change.undone_at_ms.is_some() => Some("This is already undone.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            OPEN => {
                let Some(change) = self.list.selected() else { return true };
                let request = v1::ChangeGradesRequest {
                    course: self.course.clone(),
                    what: Some(What::Undo(change.change_id.clone())),
                    ..Default::default()
                };
                let undo = ImportFiles::Grades { request: Box::new(request), file: None, excuses: Vec::new() };
                self.undo_request = Some(cx.request(Effect::Read(Read::Preview(undo))));
            }
            REFRESH => self.load(cx),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.list)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::GradeChanges(result) => {
                self.list.finish(request, result);
                if self.list.is_stale() {
                    self.load(cx);
                }
            }
            Message::Preview(result) if self.undo_request.take_if(|asked| *asked == request).is_some() => {
                match result {
                    Ok(preview) => cx.push(PreviewScreen::new(preview)),
                    Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
                }
            }
            _ => {}
        }
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        if concerns(change, cx.model.course_id(&self.course), &[v1::EventKind::Grade]) {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Undo an import or a curve", true);
        self.list.view(inner, canvas);
    }
}

fn columns() -> Vec<Column<PastGradeChange>> {
    type Row = PastGradeChange;
    vec![
        Column::new("when", Width::Fixed(17), |it: &Row, ctx| Line::raw(ctx.time(it.at_ms))).drop_order(1),
        Column::new("what", Width::Fill(3), |it: &Row, _| Line::raw(it.what.clone())).min_width(36),
        Column::new("who", Width::Fill(1), |it: &Row, _| Line::raw(labels::name(it.actor.as_ref()))).drop_order(3),
        Column::new("grades", Width::Fixed(6), |it: &Row, _| Line::raw(it.grades.to_string())).right().drop_order(2),
        Column::new("", Width::Fixed(6), |it: &Row, ctx| {
            let undone = if it.undone_at_ms.is_some() { "undone" } else { "" };
            Line::styled(undone, ctx.theme.dim)
        }),
    ]
}
