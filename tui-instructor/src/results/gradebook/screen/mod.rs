//! The gradebook: a grid with a row per student and a column per assignment.

mod pages;
mod rows;
mod typing;

use lectern_frontend::features::grading::explanation;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, OPEN, REFRESH};
use lectern_tui_kit::operation::{Live, LiveData, Ticket};
use lectern_tui_kit::previews::{ListShape, Previews};
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Event, Screen, Unsaved, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{placeholders, text};
use pages::{Pages, Reload};
use ratatui::layout::Rect;
use ratatui::text::Line;
use rows::{CURRENT_COLUMN, TOTAL_COLUMNS, columns};
use typing::Typing;

use super::exports;
use super::statistics::StatisticsScreen;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::app::{Job, previews};
use crate::assignments::assignment;
use crate::assignments::assignment::batch;
use crate::deadlines::extensions;
use crate::grading::bulk;
use crate::grading::grades::Scores;
use crate::grading::marking::screen::GradingScreen;
use crate::people::student::screen::StudentScreen;
use crate::results::final_grades;
use crate::results::gradebook::keys::{
    CURVE, EXPLAIN_SCORES, EXPORT, EXPORT_SCORES, FINAL_GRADE, GRADEBOOK_SCOPE, RECALCULATE, REGISTRAR, STATISTICS,
    TYPE_SCORES,
};
use crate::ui::detail::DetailScreen;
use crate::ui::grid::{Grid, GridColumn, GridRow};
use crate::ui::keys::{EXCUSE, EXPLAIN_GRADE, OVERRIDE, RIGHT, SECTION_FILTER, SECTIONS, SELECT_ROW, STUDENT_PAGE};
use crate::ui::records::{GradebookPage, gradebook_page};
use crate::ui::{labels, names};

/// The rows that the gradebook needs beyond those of a plain list, for its means and its legend.
const EXTRA_ROWS: usize = 2;

#[derive(Default)]
pub struct GradebookSection {
    course: String,
    columns: Vec<v1::GradebookColumn>,
    /// The number of calculated columns and groups.
    summary_count: usize,
    grid: Grid<v1::GradebookRow>,
    pages: Pages,
    /// The index of the most recently requested page.
    requested_page: usize,
    /// The page that was requested last. It is not among the screen's `queries`, because `pages` decides what to reload.
    page: Live<GradebookPage>,
    exporting: Ticket<()>,
    recalculation: Ticket<()>,
    /// The short names of assignments that don't count towards the course grade. If groups are weighted, these are the
    /// assignments without a group.
    uncounted: Vec<String>,
    /// True while a gradebook that opens on the lowest grade is still loading its pages.
    is_seeking_lowest: bool,
    typing: Typing,
    previews: Previews<Instructor>,
}

impl GradebookSection {
    /// Creates an empty gradebook for a course. Pages are loaded once the gradebook is opened.
    pub fn new(course: &str) -> Self {
        Self { course: course.to_owned(), ..Self::default() }
    }

    /// Sets whether the gradebook opens sorted by the current grade, on the student with the lowest.
    #[must_use]
    pub fn lowest_first(self, is_seeking_lowest: bool) -> Self {
        Self { is_seeking_lowest, ..self }
    }

    fn uncounted_warning(&self) -> Option<String> {
        let all = self.uncounted.join(", ");
        (!all.is_empty()).then(|| format!("In no group, and not counted: {all}."))
    }

    /// Requests the next page that needs loading. Only one request is in flight at a time.
    fn load_next_page(&mut self, cx: &mut Cx<'_>) {
        if self.page.remote().is_loading() {
            return;
        }
        if let Some((page, token)) = self.pages.next_to_load(self.grid.on_screen()) {
            self.page.set(gradebook_page(&self.course, token));
            self.page.poll(cx);
            self.requested_page = page;
        }
    }

    /// Marks all pages as stale and starts reloading them.
    fn expire(&mut self, need: Reload, cx: &mut Cx<'_>) {
        self.pages.expire(need);
        self.load_next_page(cx);
    }

    fn insert_page(&mut self, mut page: v1::GetGradebookResponse, cx: &Cx<'_>) {
        let is_opening = self.grid.columns().is_empty();
        let rows = self.grid.rows_mut().iter_mut().chain(&mut page.rows);
        names::disambiguate(rows.filter_map(|row| row.student.as_mut()));
        let columns = columns(&page);
        let titles = |columns: &[GridColumn]| columns.iter().map(|it| it.title.clone()).collect::<Vec<_>>();
        let columns_changed = titles(self.grid.columns()) != titles(&columns);
        if columns_changed && self.requested_page > 0 {
            // The columns have changed, so this page's cells would appear under the wrong headers. Reload all pages.
            // The first page is loaded first, because it defines the new columns.
            return self.pages.expire(Reload::Now);
        }
        let selected = self.selected_cell();
        let stays_on_top = self.is_seeking_lowest && self.grid.is_on_first_row();
        let all_rows = columns_changed.then(|| self.pages.reset());
        let old_rows = self.pages.mark_loaded(self.requested_page, page.rows.len(), &page.next_page_token);
        self.uncounted = final_grades::uncounted_slugs(&page);
        (self.columns, self.summary_count) = (page.columns, page.calculated_columns.len() + page.groups.len());
        let ranks = self.column_ranks(cx.model);
        self.grid.set_columns(columns, |column| ranks.get(column).copied());
        self.grid.replace(all_rows.unwrap_or(old_rows), page.rows);
        if is_opening && self.is_seeking_lowest {
            self.grid.sort_ascending(CURRENT_COLUMN);
        } else if is_opening {
            self.select_current_work(cx);
        }
        if stays_on_top {
            self.grid.select_first_row();
        }
        if self.selected_cell() != selected {
            self.suspend_typing();
        }
        self.show_typed();
    }

    /// Selects the column of the assignment on which the list of assignments opens.
    fn select_current_work(&mut self, cx: &Cx<'_>) {
        let known = cx.model.cache.assignments.get(&self.course).into_iter().flatten();
        let ranked = known.filter_map(|it| {
            let index = self.columns.iter().position(|column| column.slug == it.slug)?;
            Some((assignment::screen::timing(it, cx.now_ms).rank(cx.now_ms), index))
        });

        if let Some((_, index)) = ranked.min() {
            let current = self.first_assignment_column() + index;
            self.grid.select_column(|column| column == current);
        }
    }

    /// Returns a sort key for each column: the totals first, then the assignments by due date, then the groups.
    fn column_ranks(&self, model: &Model) -> Vec<(u8, i64)> {
        let known = model.cache.assignments.get(&self.course).map_or_default(Vec::as_slice);
        let due = |column: &v1::GradebookColumn| {
            known.iter().find(|it| it.slug == column.slug).and_then(assignment::due_at_ms).unwrap_or(i64::MAX)
        };
        let mut ranks = [vec![(0, 0); TOTAL_COLUMNS], vec![(2, 0); self.summary_count]].concat();
        ranks.extend(self.columns.iter().map(|column| (1, due(column))));
        ranks
    }

    /// Returns the index of the first assignment among the grid's columns. This is not its position on the screen,
    /// because the grid reorders the columns for display.
    fn first_assignment_column(&self) -> usize {
        TOTAL_COLUMNS + self.summary_count
    }

    fn selected_students(&self) -> Vec<v1::PersonRef> {
        self.grid.targets().iter().filter_map(|row| row.student.clone()).collect()
    }

    fn open_student(&self, cx: &mut Cx<'_>) {
        if let Some(student) = self.grid.selected().and_then(|row| row.student.as_ref()) {
            cx.push(StudentScreen::new(&self.course, student));
        }
    }

    /// Returns the pane's title, which names the section and the selected assignment.
    fn heading(&self) -> String {
        let section = self.grid.section().map_or_default(|section| format!(" of {section}"));
        let assignment = self.selected_assignment().map(|column| {
            format!(" · {}, {}", column.title, lectern_frontend::text::with_points(column.points_possible))
        });
        let heading = labels::with_selected(&format!("Gradebook{section}"), self.grid.marked_count());
        heading + &assignment.unwrap_or_default()
    }

    /// Returns the selected column's index among the assignments, or `None` for a total or group column.
    fn assignment_index(&self) -> Option<usize> {
        self.grid.column().checked_sub(self.first_assignment_column())
    }

    fn selected_assignment(&self) -> Option<&v1::GradebookColumn> {
        self.columns.get(self.assignment_index()?)
    }

    /// Returns true if the selected cell belongs to an anonymously graded assignment.
    fn is_anonymous(&self) -> bool {
        let cell = || self.grid.selected()?.cells.get(self.assignment_index()?);
        cell().is_some_and(|cell| cell.hidden)
    }

    fn open_statistics(&self, cx: &mut Cx<'_>) {
        let assignment = self.selected_assignment().map_or_default(|column| column.slug.clone());
        cx.push(StatisticsScreen::new(AssignmentRef { course: self.course.clone(), assignment }));
    }

    /// Starts giving the selected students an extension for the selected assignment.
    fn grant_extension(&self, cx: &mut Cx<'_>) {
        let Some(assignment) = self.selected_assignment().map(|column| column.slug.clone()) else { return };
        let mut students = self.selected_students();
        if students.len() > 1 {
            cx.push(batch::more_time(&self.course, vec![assignment], students));
        } else if let Some(student) = students.pop() {
            extensions::form::open(AssignmentRef { course: self.course.clone(), assignment }, student, cx);
        }
    }

    /// Opens the grading screen for the selected assignment, starting at the selected student. On a total, opens the
    /// student's page.
    fn open_grading(&self, cx: &mut Cx<'_>) {
        let (Some(column), Some(row)) = (self.selected_assignment(), self.grid.selected()) else {
            return self.open_student(cx);
        };
        let students: Vec<v1::PersonRef> = self.grid.shown_rows().filter_map(|row| row.student.clone()).collect();
        let index = students.iter().position(|student| student.username == row.key()).unwrap_or(0);
        let hw = AssignmentRef { course: self.course.clone(), assignment: column.slug.clone() };
        cx.push(GradingScreen::new(hw, column.points_possible, students, index));
    }

    fn on_answers(&mut self, cx: &mut Cx<'_>) {
        self.finish_scores(cx);
        if !self.page.poll(cx) {
            return;
        }
        let Some(page) = self.page.arrived().cloned() else { return self.pages.mark_failed(self.requested_page) };
        if self.requested_page == 0 {
            cx.model.cache.gradebooks.insert(self.course.clone(), page.clone());
        }
        self.insert_page(page, cx);
        self.is_seeking_lowest &= !self.pages.all_loaded();
        self.load_next_page(cx);
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_>) {
        if outcome == Outcome::Chosen {
            cx.try_act(self, &OPEN);
        }
        self.load_next_page(cx);
    }
}

/// Returns the job that shows how each of a student's scores is calculated.
pub fn explain_scores(course: &str, user: &str) -> Job {
    let title = format!("Scores of {user}");
    Job::query(Scores { course: course.into(), assignment: String::new(), user: user.into() }, move |scores, cx| {
        let body = if scores.is_empty() { "No scores yet.".into() } else { explanation::describe_all(&scores) };
        cx.push(DetailScreen::new(&title, Vec::new(), body));
    })
}

impl Screen<Instructor> for GradebookSection {
    fn about(&self, _model: &Model) -> About {
        About::new(&GRADEBOOK_SCOPE, "gradebook")
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        let student = self.grid.selected().and_then(|row| row.student.as_ref());
        let assignment = self.selected_assignment().map_or("", |column| &column.slug);
        Selection::of_course(&self.course).with_assignment(assignment).with_student(student)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            EXPORT | REGISTRAR if self.exporting.is_running() => Some("Downloading the export.".into()),
            OPEN if self.grid.selected().is_none() => Some("There are no students to grade.".into()),
            RECALCULATE if self.recalculation.is_running() => Some("The grades are being recalculated.".into()),
            TYPE_SCORES if self.columns.is_empty() => Some("No assignment is published yet.".into()),
            SECTION_FILTER if self.grid.section().is_none() && !self.grid.has_sections() => {
                Some("All students are in one section.".into())
            }
            OVERRIDE | FINAL_GRADE | EXPLAIN_GRADE | EXPLAIN_SCORES | EXCUSE | SELECT_ROW | STUDENT_PAGE
            | TYPE_SCORES
                if self.grid.selected().is_none() =>
            {
                Some("No student is selected.".into())
            }
            OPEN if self.is_anonymous() => {
                Some(format!("This is graded anonymously. Press {} and open the assignment to grade it.", SECTIONS[0]))
            }
            CURVE | OVERRIDE | EXCUSE | EXPORT_SCORES if self.selected_assignment().is_none() => {
                Some(format!("Select an assignment with {RIGHT} first."))
            }
            _ => None,
        }
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => {
                if let Some(page) = cx.model.cache.gradebooks.get(&self.course) {
                    self.page.put(page.clone());
                    self.insert_page(page.clone(), cx);
                }
                self.load_next_page(cx);
            }
            Event::Resumed => self.expire(Reload::WhenVisible, cx),
            Event::Confirmed(request) => self.confirm_score(request, cx),
            Event::Answered => self.on_answers(cx),
            Event::Changed(change) => {
                use v1::EventKind::{Assignment, Enrollment, Grade, Grading, Submission};
                let id = cx.model.course_id(&self.course);
                if concerns(change, id, &[Enrollment]) {
                    self.expire(Reload::Now, cx);
                } else if concerns(change, id, &[Assignment, Grade, Grading, Submission]) {
                    self.expire(Reload::WhenVisible, cx);
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            OPEN => self.open_grading(cx),
            TYPE_SCORES => self.start_typing(),
            BACK if self.typing.is_active() => self.stop_typing(),
            EXCUSE => {
                if let Some(column) = self.selected_assignment() {
                    cx.push(batch::excuse(&self.course, vec![column.slug.clone()], &self.selected_students(), ""));
                }
            }
            EXPORT => self.exporting = cx.start(exports::gradebook(&self.course, self.grid.rows())),
            REGISTRAR => self.exporting = final_grades::screen::export(&self.course, cx),
            RECALCULATE => {
                let request = v1::RecalculateGradesRequest { course: self.course.clone(), ..Default::default() };
                self.recalculation = cx.start(Job::save(request).saying("Grades recalculated."));
            }
            CURVE => {
                if let Some(column) = self.selected_assignment() {
                    let hw = AssignmentRef { course: self.course.clone(), assignment: column.slug.clone() };
                    cx.push(bulk::screen::curve(&hw, column.points_possible));
                }
            }
            STATISTICS => self.open_statistics(cx),
            OVERRIDE => self.grant_extension(cx),
            FINAL_GRADE => {
                if let Some(row) = self.grid.selected() {
                    let index = self.grid.rows().iter().position(|it| it.key() == row.key()).unwrap_or(0);
                    let (student, total) =
                        (row.student.clone().unwrap_or_default(), row.total.clone().unwrap_or_default());
                    let page_token = Some(self.pages.token_of(index).to_owned());
                    cx.push(final_grades::form::form(&self.course, student, &total, page_token));
                }
            }
            REFRESH => self.expire(Reload::Now, cx),
            _ => {
                let was_used = self.grid.act(action);
                self.load_next_page(cx);
                return was_used;
            }
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        self.typing.is_active() || self.grid.text_focus()
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_>) {
        match input {
            UserInput::Key(key) => {
                if self.typing.is_active() {
                    return self.type_key(key, cx);
                }
                let outcome = self.grid.key(key);
                self.on_outcome(outcome, cx);
            }
            UserInput::Paste(pasted) => {
                if self.typing.is_active() {
                    return self.edit_text(|input| input.paste(pasted), cx);
                }
                self.grid.paste(pasted);
                self.load_next_page(cx);
            }
            UserInput::Mouse(event) => {
                if !self.typing.is_active() {
                    let outcome = self.grid.mouse(event);
                    self.on_outcome(outcome, cx);
                }
            }
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.typing.unsaved()
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.previews]
    }

    fn wakes_at(&self, _model: &Model, _now_ms: i64) -> Option<i64> {
        self.previews.wakes_at()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let shape = ListShape::rows(self.grid.rows().len() + EXTRA_ROWS).full_width();
        let area = self.previews.view(shape, model, area, canvas, |pane| {
            Some(previews::student(&self.course, self.grid.selected()?.student.as_ref()?, pane))
        });

        let inner = canvas.pane(area, &self.heading(), true);
        let Some(content_area) = placeholders::draw_load_state(self.page.remote(), "the gradebook", inner, canvas)
        else {
            return;
        };
        let legend =
            Rect { y: content_area.bottom().saturating_sub(1), height: content_area.height.min(1), ..content_area };
        let footer = match (self.exporting.is_running(), self.pages.all_loaded()) {
            (true, _) => vec!["Downloading the export".into()],
            (false, true) => LEGEND.map(String::from).to_vec(),
            (false, false) => {
                vec![format!("{} loaded, more are coming", text::count(self.grid.rows().len() as u64, "student"))]
            }
        };
        let theme = canvas.ctx.theme;
        let uncounted = self.uncounted_warning().into_iter().map(|warning| Line::styled(warning, theme.warn));
        let is_frozen = |row: &v1::GradebookRow| row.cells.iter().any(|cell| cell.frozen);
        let has_frozen = self.grid.on_screen().iter().any(|index| is_frozen(&self.grid.rows()[*index]));
        let footer = has_frozen.then(|| "! frozen".to_owned()).into_iter().chain(footer);
        let footer = footer.map(|footer| Line::styled(footer, theme.dim));
        let refused = Some(self.typing.refused_count()).filter(|count| *count > 0).map(|count| {
            Line::styled(
                canvas.ctx.key_hint(&format!("{count} NOT saved (?): press {TYPE_SCORES} on the cell, then enter")),
                theme.bad,
            )
        });
        let lines = canvas.ctx.facts(refused.into_iter().chain(uncounted).chain(footer), content_area.width);
        if !self.view_input(legend, canvas) {
            canvas.lines(legend, lines);
        }
        let above = Rect { height: content_area.height.saturating_sub(1), ..content_area };
        self.grid.view("This course has no students yet.", above, canvas);
    }
}

/// The explanations of the gradebook's symbols, most important first.
const LEGEND: [&str; 4] = ["(7) not posted", "L late", "* dropped", "current: without missing work"];
