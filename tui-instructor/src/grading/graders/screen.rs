//! Lists an assignment's graders and their progress, and assigns students to graders.

use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::GRADERS_SCOPE;
use super::{Progress, assign, reassigned_message};
use crate::app::model::AssignmentRef;
use crate::app::{Cx, FormScreen, Instructor, Job, Rows};
use crate::ui::fields::reason;
use crate::ui::keys::EDIT;
use crate::ui::labels;

pub struct Graders {
    pub hw: AssignmentRef,
}

impl Listing<Instructor> for Graders {
    type Row = v1::GraderProgress;
    type Query = Progress;

    const ROW_ACTIONS: &'static [Action] = &[];

    fn about(&self) -> About {
        About::new(&GRADERS_SCOPE, "graders")
    }

    fn list(&self) -> Rows<Self> {
        let empty = format!("No graders are assigned. An instructor assigns them with {EDIT}.");
        let table = Table::new(columns(), |it: &v1::GraderProgress| labels::username(it.grader.as_ref()), empty);
        LiveTable::with_rows(
            self.hw.request::<Progress>(),
            table,
            "the graders",
            |progress: &v1::GetGradingProgressResponse| progress.graders.clone(),
        )
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Graders of {}", self.hw.assignment)
    }

    /// Opens one form for all graders, regardless of the selected row.
    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        if *action == EDIT {
            let graders = rows.value().map_or_default(|progress| progress.graders.as_slice());
            cx.push(assign_form(&self.hw, graders));
        }
        *action == EDIT
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(content_area) = rows.view_status(area, canvas) else { return };
        let unassigned = rows.value().map(|progress| progress.unassigned).filter(|unassigned| *unassigned > 0);
        let dim = canvas.ctx.theme.dim;
        let unassigned = unassigned
            .map(|unassigned| Line::styled(format!("{} without a grader", text::count(unassigned, "student")), dim));
        let below = canvas.header(content_area, unassigned);
        rows.table().view(below, canvas, true);
    }
}

/// Builds the form that distributes students among graders.
fn assign_form(hw: &AssignmentRef, current: &[v1::GraderProgress]) -> FormScreen {
    let graders: Vec<String> = current.iter().map(|it| labels::username(it.grader.as_ref())).collect();
    let form = Form::new([
        Field::picker("graders", "Graders", Kind::Staff.of(&hw.course)).several(&graders),
        Field::toggle("anew", "Reassign all").hint("if off, only students without a grader"),
        reason(),
    ]);
    let hw = hw.clone();
    FormScreen::new("Assign students", "this", form, move |form| {
        let request = assign(&hw, form.picked("graders"), form.toggle("anew"), form.text("reason"));
        Ok(Job::change(request, |done, cx| cx.toast(Tone::Good, format!("{}.", reassigned_message(done.changed)))))
    })
    .note("Each student goes to the grader with the fewest students. All staff can still grade everyone.")
}

fn columns() -> Vec<Column<v1::GraderProgress>> {
    let number = |name, get_count: fn(&v1::GraderProgress) -> u32| {
        Column::new(name, Width::Fixed(8), move |it: &v1::GraderProgress, _| Line::raw(get_count(it).to_string()))
            .right()
            .sorted_by(move |a, b| get_count(a).cmp(&get_count(b)))
    };
    vec![
        Column::new("grader", Width::Fill(1), |it: &v1::GraderProgress, _| Line::raw(labels::name(it.grader.as_ref())))
            .min_width(16),
        number("students", |it| it.students),
        number("graded", |it| it.graded).drop_order(2),
        number("to grade", |it| it.waiting),
        number("given", |it| it.given).drop_order(3),
        Column::new("mean", Width::Fixed(7), |it: &v1::GraderProgress, ctx| match it.mean {
            Some(mean) => Line::raw(labels::rounded(mean)),
            None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
        })
        .right()
        .drop_order(1)
        .sorted_by(|a, b| a.mean.cmp(&b.mean)),
    ]
}
