//! Bulk grade changes, opened from the gradebook: importing grades, curving scores, and undoing either.

use lectern_frontend::text::format::{parse_points, parse_signed_points, points};
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::{self, PastGradeChange};
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::choices::{Choices, ScoreKind};
use super::grade_file::GradeImport;
use super::keys::CHANGES_SCOPE;
use super::{BulkChange, PastChanges, PreviewChange};
use crate::app::model::AssignmentRef;
use crate::app::{Cx, FormScreen, Instructor, Model, Rows};
use crate::ui::fields::reason;
use crate::ui::import::{one_path, preview};
use crate::ui::{labels, roles};

/// Builds the form for importing grades from a file.
pub fn import(course: &str) -> FormScreen {
    let form = Form::new([
        Field::paths("file", "Grades")
            .required()
            .hint("a gradebook of Lectern, Canvas, Moodle or Gradescope, or columns `student` and hw1, hw2, …"),
        reason(),
        Field::picker("assignment", "Assignment", Kind::Assignments.of(course))
            .hint("only if the file has one column of scores, or one per criterion"),
        Field::choice("kind", "Scores are", [("", "ask if unclear"), ("raw", "raw"), ("final", "final")])
            .hint("raw scores get late penalties and curves; final scores already include them"),
        Field::toggle("extra", "Extra credit").hint("accept scores that are far above the maximum"),
    ]);
    let course = course.to_owned();
    FormScreen::new(format!("Import grades of {course}"), "this", form, move |form| {
        let kind = match form.choice("kind") {
            "raw" => ScoreKind::Raw,
            "final" => ScoreKind::Final,
            _ => ScoreKind::Unstated,
        };
        let choices = Choices { kind, keep_curve: false, extra_credit: form.toggle("extra") };
        let change = BulkChange {
            course: course.clone(),
            assignment: form.text("assignment"),
            reason: form.text("reason"),
            import: GradeImport { choices, ..GradeImport::default() },
            ..BulkChange::default()
        };
        Ok(preview(PreviewChange { change, file: Some(one_path(form, "file")?) }))
    })
    .file_fields(&["file"])
    .note("You see the changes before they are saved. Empty cells change nothing.")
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
        Field::toggle("like", "Like the class").hint("curves the scores that were entered as final"),
        Field::picker("section", "Section", Kind::Sections.of(&hw.course)).hint("empty: everybody"),
        Field::toggle("zeros", "With zeros").hint("curves scores of 0 too, but not missing work"),
        Field::picker("except", "Except", Kind::Students.of(&hw.course)).several(&[]).hint("students to leave out"),
        Field::toggle("within", format!("At most {}", points(points_possible))).value("true").suggested(),
        Field::text("round", "Round to").value("0.01").suggested().check(|typed| parse_points(typed).map(drop)),
        reason().required(),
    ]);
    let hw = hw.clone();
    FormScreen::new(format!("Curve the scores of {}", hw.assignment), "this", Form::new(fields), move |form| {
        let refusal = |field, why: &str| FieldError { field, message: why.into() };
        let mut filled = RULES.iter().filter(|(name, ..)| !form.text(name).is_empty());
        let how = match (filled.next(), filled.next(), form.toggle("like")) {
            (Some((name, _, _, make_rule)), None, false) => {
                make_rule(parse_signed_points(&form.text(name)).map_err(|why| refusal(name, &why))?)
            }
            (None, _, true) => How::LikeClass(true),
            _ => return Err(refusal("add", "Fill in only one of the first five, or choose Like the class.")),
        };
        let step = form.text("round");
        let rule = v1::GradeRule {
            how: Some(how),
            section: form.text("section"),
            skip_zeros: !form.toggle("zeros") && super::skips_zeros(Some(how)),
            except_users: form.picked("except"),
            within_possible: form.toggle("within"),
            round_to: if step.is_empty() { 0 } else { parse_points(&step).map_err(|why| refusal("round", &why))? },
            ..Default::default()
        };
        let AssignmentRef { course, assignment } = hw.clone();
        let change = BulkChange {
            course,
            assignment,
            reason: form.text("reason"),
            import: What::Rule(rule).into(),
            planned: None,
        };
        Ok(preview(PreviewChange { change, file: None }))
    })
    .note("Fill in one of the first five. You see the changes before they are saved.")
}

/// Returns the screen that lists a course's latest imports and curves, and undoes them.
pub fn changes(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned(), previewing: Ticket::default() })
}

struct List {
    course: String,
    previewing: Ticket<()>,
}

impl Listing<Instructor> for List {
    type Row = PastGradeChange;
    type Query = PastChanges;

    const HEADING: &'static str = "Undo an import or a curve";
    const NO_SELECTION_MESSAGE: &str = "There is nothing to undo.";

    fn about(&self) -> About {
        About::new(&CHANGES_SCOPE, "changes")
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |it: &PastGradeChange| it.change_id.clone(), "No imports or curves yet.");
        LiveTable::new(PastChanges::of(&self.course), table, "the changes")
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let is_undone = rows.selected().is_some_and(|change| change.undone_at_ms.is_some());
        (*action == OPEN && is_undone).then(|| "This is already undone.".into())
    }

    fn forbidden(&self, action: &Action, change: &Self::Row, model: &Model) -> Option<String> {
        match *action {
            OPEN => roles::author_or_instructors(change.actor.as_ref(), &self.course, model),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let (OPEN, Some(past)) = (*action, rows.selected()) else { return false };
        if !self.previewing.is_running() {
            let import = What::Undo(past.change_id.clone()).into();
            let change = BulkChange { course: self.course.clone(), import, ..BulkChange::default() };
            self.previewing = cx.start(preview(PreviewChange { change, file: None }));
        }
        true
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
