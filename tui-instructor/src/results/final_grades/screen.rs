//! The final grades screen: the grade that the registrar will get for each student, and the unfinished work.

use lectern_frontend::features::grading::course_grade::{current_grade, final_grade, with_unposted};
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::list_screen::RowFilter as _;
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::previews::{ListShape, Previews};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, Tone};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::{files, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{EXPORT_FINAL_GRADES, FINAL_GRADES_SCOPE, POST_ALL, SET_FINAL_GRADE, WARNINGS};
use super::registrar_file::{Completed, Exported};
use super::{FinalGrades, PostAll, form};
use crate::app::distant_keys::FINAL_GRADES_IN_GRADEBOOK;
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::app::{FormScreen, Job, previews};
use crate::grading::grades::running_exams::StillWorking;
use crate::grading::grades::screen::{confirm_posting, with_warning};
use crate::results::final_grades::{Report, Student};
use crate::ui::detail::DetailScreen;
use crate::ui::import::{one_path, preview};
use crate::ui::names;
use crate::ui::private_files::save_as;
use crate::ui::section_filter::SectionFilter;
use crate::ui::table_file::Export;

fn warnings_hint() -> String {
    format!("There are warnings. Press {FINAL_GRADES_IN_GRADEBOOK} in the gradebook to see them.")
}

/// Lists a course's final grades below the warnings about unfinished work.
pub struct FinalGradesScreen {
    course: String,
    list: LiveTable<FinalGrades, Student>,
    posting: Ticket<()>,
    exporting: Ticket<()>,
    previews: Previews<Instructor>,
    section: SectionFilter<Student>,
}

impl FinalGradesScreen {
    pub fn new(course: &str) -> Self {
        let key = |student: &Student| student.person.username.clone();
        let table = Table::new(columns(), key, "This course has no students yet.");
        let list = LiveTable::with_rows(
            FinalGrades { course: course.into() },
            table,
            "the final grades",
            |report: &Report| {
                let mut students = report.students.clone();
                names::disambiguate(students.iter_mut().map(|student| &mut student.person));
                students
            },
        );
        Self {
            course: course.to_owned(),
            list,
            posting: Ticket::default(),
            section: SectionFilter::new(course),
            exporting: Ticket::default(),
            previews: Previews::default(),
        }
    }

    fn hidden_grades(&self) -> u32 {
        self.list.value().map_or(0, |report| report.hidden)
    }
}

/// Fetches the registrar's file, and opens the form for saving it.
pub fn export(course: &str, cx: &mut Cx<'_>) -> Ticket<()> {
    let course = course.to_owned();
    cx.fetch_then(Exported { course: course.clone() }, move |result, cx| match result {
        Ok((exported, warning)) if exported.others > 0 => {
            cx.push(missing_ids_form(&course, exported.others).warning(warning.map(|_| warnings_hint())));
        }
        Ok((exported, warning)) => {
            let name = format!("final-{course}.csv");
            cx.push(save_as("Save the final grades", &name, Export::FinalGrades, exported.csv, warning));
        }
        Err(failure) if failure.transient => cx.toast(Tone::Bad, failure.sentence()),
        // A refusal lists students, and ends with what to do. A toast would cut that off.
        Err(failure) => cx.push(DetailScreen::new("No file for the registrar yet", Vec::new(), failure.sentence())),
    })
}

/// Builds the form that exports the final grades although `missing` students have no SIS id.
pub fn missing_ids_form(course: &str, missing: u32) -> FormScreen {
    let fields = Form::new([
        Field::paths("list", "Ids from").hint("the registrar's list, with user_id and email or login_id"),
        Field::toggle("without", "Leave out the rest").hint("students who still have no id"),
        Field::text("path", "Save as")
            .value(&format!("final-{course}.csv"))
            .required()
            .hint("a new .csv or .xlsx file"),
    ]);
    let course = course.to_owned();
    FormScreen::new("Save the final grades", "this", fields, move |form| {
        let list = if form.text("list").is_empty() { None } else { Some(one_path(form, "list")?) };
        let (without_others, path) = (form.toggle("without"), files::expand_tilde(form.text("path").as_ref()));
        if list.is_none() && !without_others {
            return Err(FieldError { field: "list", message: "Name a list, or leave the students out.".into() });
        }
        Ok(preview(Completed { course: course.clone(), list, without_others, path }))
    })
    .file_fields(&["list"])
    .note(format!(
        "The registrar's id is missing for {}. The ids go only into this file.",
        text::count(missing, "student")
    ))
}

impl Screen<Instructor> for FinalGradesScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&FINAL_GRADES_SCOPE, "final grades")
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        Selection::of_course(&self.course).with_student(self.list.selected().map(|row| &row.person))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            POST_ALL if self.posting.is_running() => Some("The grades are being posted.".into()),
            POST_ALL if self.hidden_grades() == 0 => Some("No grades are hidden.".into()),
            OPEN | SET_FINAL_GRADE if self.list.selected().is_none() => Some("No student is selected.".into()),
            EXPORT_FINAL_GRADES if self.exporting.is_running() => Some("Downloading the export.".into()),
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.list, &mut self.previews]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Resumed | Event::Saved => self.list.live().reload(),
            Event::Answered => {
                self.section.answered(self.list.table_mut(), cx);
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            POST_ALL => {
                let question = Confirm {
                    question: format!("Post {} in {}?", text::count(self.hidden_grades(), "hidden grade"), self.course),
                    consequence: "Students see them at once.".into(),
                    yes: "post all".into(),
                };
                let course = self.course.clone();
                let post = Job::change(PostAll { course: course.clone() }, move |posted, cx| {
                    cx.toast(if posted.skipped.is_empty() { Tone::Good } else { Tone::Bad }, posted.describe());
                    crate::app::open::moodle_offer(&course, cx);
                });

                let assignments = self.list.value().map_or_default(|report| report.exams_to_post.clone());
                let exams = StillWorking { course: self.course.clone(), assignments };
                let above_total = self.list.value().and_then(|report| report.above_total.clone());
                let question = with_warning(question, self.list.value().and_then(Report::waiting_tests));
                let question = with_warning(question, self.list.value().and_then(|report| report.open_work.clone()));
                self.posting = confirm_posting(post, with_warning(question, above_total), exams, cx);
            }
            OPEN | SET_FINAL_GRADE => {
                if let Some(student) = self.list.selected() {
                    cx.push(form::form(&self.course, student.person.clone(), &student.total, None));
                }
            }
            EXPORT_FINAL_GRADES => self.exporting = export(&self.course, cx),
            WARNINGS => {
                if let Some(report) = self.list.value() {
                    let body = report.summary("\n\n").unwrap_or_else(|| "The final grades are ready.".into());
                    cx.push(DetailScreen::new("Warnings", Vec::new(), body));
                }
            }
            _ => return self.section.act(action, self.list.table_mut(), cx) || self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn wakes_at(&self, _model: &Model, _now_ms: i64) -> Option<i64> {
        self.previews.wakes_at()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        // The warnings and notes need the width. Each warning may take two rows.
        let rows = |report: &Report| report.students.len() + 2 * (report.unfinished.len() + report.warnings.len()) + 1;
        let rows = self.list.value().map_or(0, rows);
        let area = self.previews.view(ListShape::rows(rows).full_width(), model, area, canvas, |pane| {
            Some(previews::student(&self.course, &self.list.selected()?.person, pane))
        });

        let inner = canvas.pane(area, &self.section.heading("Final grades, as the registrar gets them"), true);
        let (Some(content), Some(report)) = (self.list.view_status(inner, canvas), self.list.value()) else { return };
        let theme = canvas.ctx.theme;
        let mut lines: Vec<Line<'static>> = Vec::new();
        // Try wrapping the warnings first. If they then take more than half of the height, cut each to one line.
        for is_wrapped in [true, false] {
            lines.clear();
            let unfinished = report.unfinished.iter().map(|it| (it, theme.bad));
            for (warning, style) in unfinished.chain(report.warnings.iter().map(|it| (it, theme.warn))) {
                let message = warning.message.clone();
                if is_wrapped {
                    lines.extend(text::wrapped(&message, content.width, style));
                } else {
                    lines.push(Line::styled(message, style));
                }
            }
            if lines.len() <= usize::from(content.height / 2) {
                break;
            }
        }
        if lines.is_empty() {
            lines.push(Line::styled("The final grades are ready.", theme.good));
        }
        let table = canvas.header(content, lines);
        self.list.table().view(table, canvas, true);
    }
}

fn columns() -> Vec<Column<Student>> {
    vec![
        Column::new("student", Width::Fill(2), |it: &Student, ctx| {
            Line::raw(names::in_column(Some(&it.person), ctx.glyphs.ellipsis))
        })
        .min_width(16),
        Column::new("current", Width::Fixed(13), |it: &Student, ctx| {
            Line::styled(current_grade(&it.total), ctx.theme.dim)
        })
        .drop_order(3),
        Column::new("with unposted", Width::Fixed(13), |it: &Student, ctx| {
            Line::styled(with_unposted(&it.total).unwrap_or_default(), ctx.theme.dim)
        })
        .drop_order(2),
        Column::new("final", Width::Fixed(15), |it: &Student, _| Line::raw(final_grade(&it.total))),
        Column::new("notes", Width::Fill(3), |it: &Student, ctx| Line::styled(it.notes.join("; "), ctx.theme.dim))
            .drop_order(1),
    ]
}
