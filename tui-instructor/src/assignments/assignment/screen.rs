//! The course tab that lists assignments.

use lectern_frontend::features::coursework::assignment::{class_due_at_ms, is_due_date_moved};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{About, Confirm, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::Form;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Timing, Width};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::keys::{ADD_QUIZ, ADMISSIONS, ASSIGNMENTS_SCOPE, ATTENDANCE, DUPLICATE, MEETING, MOVE_DATES, OVERRIDES};
use super::{batch, delete, form, is_on_paper, is_published, reference, update};
use crate::app::model::Model;
use crate::app::{Cx, FormScreen, Instructor, Job, Rows, open};
use crate::grading::marking::queue::QueueScreen;
use crate::results::policy;
use crate::ui::fields::{name_confirmation, reason};
use crate::ui::keys::{ADD, BUILD, DELETE, EDIT, LIVE_QUIZ, PUBLISH, QUIZ, SELECT_ROW};
use crate::ui::labels;
use crate::ui::section_filter::filtered_list;

struct Assignments {
    course: String,
}

pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    filtered_list(course, Assignments { course: course.to_owned() })
}

fn publish(assignment: &v1::Assignment, published: bool) -> v1::UpdateAssignmentRequest {
    update(assignment, String::new(), |settings| settings.published = published)
}

/// Returns the job that asks to publish several assignments, or to hide them if all are published.
fn toggle_all_published(assignments: &[&v1::Assignment]) -> Job {
    let published = !assignments.iter().all(|it| is_published(it));
    let changed: Vec<&v1::Assignment> =
        assignments.iter().copied().filter(|it| is_published(it) != published).collect();
    let count = text::count(changed.len() as u64, "assignment");
    let question = Confirm {
        question: if published { format!("Publish {count}?") } else { format!("Hide {count} from students?") },
        consequence: changed.iter().map(|it| &*it.slug).collect::<Vec<_>>().join(", "),
        yes: if published { "publish" } else { "hide" }.into(),
    };
    batch::several(changed.iter().map(|it| publish(it, published)), "Saved.").confirm(question)
}

/// Returns the job that asks to publish an assignment, or to hide a published one.
pub fn toggle_published(assignment: &v1::Assignment) -> Job {
    let name = slug_and_title(assignment);
    let (question, consequence, yes, state) = if is_published(assignment) {
        (format!("Hide {name} from students?"), "Submissions are kept.", "hide", "hidden")
    } else {
        (format!("Publish {name}?"), "Its students will see it.", "publish", "published")
    };
    Job::save(publish(assignment, !is_published(assignment)))
        .confirm(Confirm { question, consequence: consequence.into(), yes: yes.into() })
        .saying(format!("{} is {state}.", assignment.slug))
}

fn slug_and_title(assignment: &v1::Assignment) -> String {
    let title = assignment.settings.as_ref().map_or_default(|settings| settings.title.clone());
    format!("{} ({title})", assignment.slug)
}

/// Builds the form for deleting an assignment. The form requires a reason, which is recorded in the audit log.
pub fn delete_form(assignment: &v1::Assignment) -> FormScreen {
    let hw = reference(assignment);
    let form = Form::new([name_confirmation("Short name", &hw.assignment), reason().required()]);
    FormScreen::new(format!("Delete {}", slug_and_title(assignment)), "this", form, move |form| {
        Ok(Job::save(delete(&hw, form.text("reason"))).saying(format!("{} deleted.", hw.assignment)))
    })
    .verb("delete")
    .note("An assignment with submissions or grades cannot be deleted.")
}

impl Listing<Instructor> for Assignments {
    type Row = v1::Assignment;
    type Query = super::Assignments;

    const ROW_ACTIONS: &'static [Action] = &[
        OPEN, EDIT, DELETE, PUBLISH, QUIZ, OVERRIDES, ADMISSIONS, DUPLICATE, MOVE_DATES, SELECT_ROW, LIVE_QUIZ,
        ATTENDANCE, BUILD,
    ];
    const NO_SELECTION_MESSAGE: &'static str = "No assignment is selected.";

    fn about(&self) -> About {
        About::new(&ASSIGNMENTS_SCOPE, "assignments")
    }

    fn list(&self) -> Rows<Self> {
        let empty = format!("No assignments yet. Press {ADD} to add one, or {ADD_QUIZ} for a quiz.");
        let table = Table::new(columns(), |it: &v1::Assignment| it.slug.clone(), empty).dated(timing);
        LiveTable::new(super::Assignments { course: self.course.clone() }, table, "the assignments")
    }

    fn selection(&self, row: &Self::Row, list: Selection) -> Selection {
        list.with_assignment(&row.slug)
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        labels::with_selected("Assignments", rows.table().marked().len())
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        if [DUPLICATE, DELETE, OVERRIDES].contains(action) && !rows.table().marked().is_empty() {
            return Some(format!("This works on one assignment. Press {BACK} to unselect the others."));
        }
        if *action == LIVE_QUIZ
            && rows.selected().is_some_and(|it| !lectern_frontend::features::quizzes::quiz::has_clock(it))
        {
            return Some("This assignment is not a quiz, and has no time limit.".into());
        }
        let is_not_quiz = |it: &v1::Assignment| !lectern_frontend::features::quizzes::quiz::is_quiz(it);
        (*action == QUIZ && rows.selected().is_some_and(is_not_quiz)).then(|| "This assignment is not a quiz.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        if *action == SELECT_ROW {
            rows.table_mut().toggle_mark();
            return true;
        }
        let targets = rows.table().targets();
        match (*action, rows.selected()) {
            (OPEN, Some(assignment)) => cx.push(QueueScreen::new(assignment.clone())),
            (EDIT, Some(assignment)) => cx.push(form::edit(assignment, cx.model)),
            (DELETE, Some(assignment)) => cx.push(delete_form(assignment)),
            (DUPLICATE, Some(assignment)) => cx.push(batch::duplicate(assignment, rows.table().rows(), cx.model)),
            (MOVE_DATES, _) => {
                cx.push(batch::move_dates(&self.course, targets.into_iter().cloned().collect(), cx.model));
            }
            (PUBLISH, _) if targets.len() == 1 => _ = cx.start(toggle_published(targets[0])),
            (PUBLISH, _) => _ = cx.start(toggle_all_published(&targets)),
            (MEETING, _) => open::todays_meeting(&self.course, rows.table().rows(), cx),
            _ => return false,
        }
        true
    }

    fn cached(&self, model: &Model) -> Option<Vec<v1::Assignment>> {
        model.cache.assignments.get(&self.course).cloned()
    }

    fn store_in_cache(&self, rows: &Vec<v1::Assignment>, model: &mut Model) {
        model.cache.assignments.insert(self.course.clone(), rows.clone());
    }

    /// Loads the grading policy, because the assignment form needs the policy to show group names.
    fn opened(&mut self, cx: &mut Cx<'_>) {
        policy::load(&self.course, cx);
    }

    fn wakes_at(&self, rows: &Rows<Self>, now_ms: i64) -> Option<i64> {
        let dues = rows.table().shown().filter_map(class_due_at_ms);
        dues.map(|due| text::relative_time_changes_at(due, now_ms)).min()
    }
}

/// An assignment is finished once it is past due, and all of its work is graded and posted. Work that waits for a
/// grade matters now, whenever it is due.
pub fn timing(assignment: &v1::Assignment, now_ms: i64) -> Timing {
    let counts = assignment.counts.unwrap_or_default();
    if counts.needs_grading > 0 {
        return Timing { is_finished: false, date_ms: Some(now_ms) };
    }

    let awaits_scores = is_on_paper(assignment) && counts.graded == 0;
    let has_work = awaits_scores || counts.posted < counts.graded;

    let date_ms = class_due_at_ms(assignment).filter(|_| is_published(assignment));
    Timing { is_finished: !has_work && date_ms.is_some_and(|due| due < now_ms), date_ms }
}

fn columns() -> Vec<Column<v1::Assignment>> {
    vec![
        Column::new("title", Width::Fill(2), title).min_width(22),
        Column::new("name", Width::Fixed(8), |it: &v1::Assignment, ctx| Line::styled(it.slug.clone(), ctx.theme.dim))
            .sorted_by(|a, b| a.slug.cmp(&b.slug)),
        Column::new("due", Width::Fixed(17), due)
            .drop_order(2)
            .sorted_by(|a, b| class_due_at_ms(a).cmp(&class_due_at_ms(b))),
        Column::new("", Width::Fixed(14), |it: &v1::Assignment, ctx| {
            class_due_at_ms(it).map_or_else(Line::default, |due| Line::styled(short_distance(due, ctx), ctx.theme.dim))
        })
        .right()
        .drop_order(5),
        Column::new("", Width::Fixed(10), submitted_bar).drop_order(6),
        Column::new("submitted", Width::Fixed(9), submitted).right().drop_order(1),
        Column::new("to grade", Width::Fixed(8), |it: &v1::Assignment, ctx| {
            labels::count(it.counts.unwrap_or_default().needs_grading, ctx)
        })
        .right()
        .sorted_by(|a, b| {
            let waiting = |it: &v1::Assignment| it.counts.unwrap_or_default().needs_grading;
            waiting(a).cmp(&waiting(b))
        }),
        Column::new("posted", Width::Fixed(6), |it: &v1::Assignment, _| {
            let counts = it.counts.unwrap_or_default();
            Line::raw(format!("{}/{}", counts.posted, counts.graded))
        })
        .right()
        .drop_order(3),
    ]
}

/// Renders an assignment's title, with a note if it isn't published.
pub fn title(assignment: &v1::Assignment, ctx: &RenderContext) -> Line<'static> {
    let title = assignment.settings.as_ref().map_or_default(|settings| settings.title.clone());
    let audience = assignment
        .settings
        .as_ref()
        .and_then(|settings| lectern_frontend::features::courses::section::audience(&settings.sections));
    match audience {
        _ if !is_published(assignment) => labels::title_with_note(&title, "not published", ctx),
        Some(audience) => Line::from(vec![Span::styled(format!("({audience}) "), ctx.theme.dim), Span::raw(title)]),
        None => Line::raw(title),
    }
}

/// Renders how many students have submitted, such as `22/30`.
pub fn submitted(assignment: &v1::Assignment, ctx: &RenderContext) -> Line<'static> {
    if is_on_paper(assignment) {
        return Line::styled(ctx.glyphs.dash, ctx.theme.dim);
    }
    let counts = assignment.counts.unwrap_or_default();
    Line::raw(format!("{}/{}", counts.submitted, counts.students))
}

/// Renders the share of students who have submitted as a bar. Plain mode has no bar.
pub fn submitted_bar(assignment: &v1::Assignment, ctx: &RenderContext) -> Line<'static> {
    if ctx.plain || is_on_paper(assignment) {
        return Line::default();
    }
    let counts = assignment.counts.unwrap_or_default();
    Line::from(ctx.meter(counts.submitted.into(), counts.students.into(), 10, ctx.theme.focus).to_vec())
}

/// Formats a time relative to now in its largest unit, such as `in 3 days`.
pub fn short_distance(ms: i64, ctx: &RenderContext) -> String {
    let span = text::span(ms.abs_diff(ctx.now_ms) / 1_000);
    let largest = span.split(' ').take(2).collect::<Vec<_>>().join(" ");
    if ms >= ctx.now_ms { format!("in {largest}") } else { format!("{largest} ago") }
}

/// Renders an assignment's due date. It stands out if an outage moved it, which the preview explains.
pub fn due(assignment: &v1::Assignment, ctx: &RenderContext) -> Line<'static> {
    let style = if is_due_date_moved(assignment) { ctx.theme.warn } else { Style::default() };
    Line::styled(ctx.optional_time(class_due_at_ms(assignment)), style)
}
