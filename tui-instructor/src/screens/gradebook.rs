//! The gradebook: a grid with a row per student and a column per assignment.

mod pages;
mod rows;

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, REFRESH, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::program::{Change, concerns};
use lectern_tui_kit::remote::{Remote, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Screen, Tone};
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::bulk::ChangesScreen;
use super::course_grade::CourseGradeScreen;
use super::detail::DetailScreen;
use super::final_grades::{self, FinalGradesScreen};
use super::formulas::Formulas;
use super::grading::GradingScreen;
use super::grid::{Grid, GridColumn, GridRow};
use super::groups::Groups;
use super::listing::screen_of;
use super::statistics::StatisticsScreen;
use super::{bulk, final_grade, form, overrides};
use crate::actions::{
    self, CHANGES, CURVE, EXPLAIN_GRADE, EXPLAIN_SCORES, EXPORT, EXPORT_LIKE, EXPORT_SCORES, FINAL_GRADE, FINAL_GRADES,
    FORMULAS, GROUPS, IMPORT_GRADES, OVERRIDE, RECALCULATE, REGISTRAR, STATISTICS,
};
use crate::commands::table_file::Export;
use crate::effects::{self, Effect, Message, Read};
use crate::end_of_term;
use crate::model::{AssignmentRef, Model, names};
use crate::program::{Cx, Instructor};
use pages::{Pages, Reload};
use rows::{TOTAL_COLUMNS, columns};

/// The course tab that shows the gradebook.
pub struct GradebookSection {
    course: String,
    columns: Vec<v1::GradebookColumn>,
    /// The number of calculated columns and groups.
    summary_count: usize,
    grid: Grid<v1::GradebookRow>,
    pages: Pages,
    /// The index of the most recently requested page.
    requested_page: usize,
    reading: Remote<()>,
    exporting: Option<RequestId>,
    recalculation: ConfirmedChange<effects::Change>,
    /// The short names of assignments that don't count towards the course grade. If groups are weighted, these are the
    /// assignments without a group.
    uncounted: Vec<String>,
    extension_lookup: overrides::ExtensionLoader,
}

impl GradebookSection {
    /// Creates an empty gradebook for a course. Pages are loaded once the gradebook is opened.
    pub fn new(course: &str) -> Self {
        Self {
            course: course.to_owned(),
            columns: Vec::new(),
            summary_count: 0,
            grid: Grid::default(),
            pages: Pages::default(),
            requested_page: 0,
            reading: Remote::default(),
            exporting: None,
            recalculation: ConfirmedChange::default(),
            uncounted: Vec::new(),
            extension_lookup: overrides::ExtensionLoader::default(),
        }
    }

    fn uncounted_warning(&self) -> Option<String> {
        let all = self.uncounted.join(", ");
        (!all.is_empty()).then(|| format!("In no group, and not counted: {all}."))
    }

    /// Requests the next page that needs loading. Only one request is in flight at a time.
    fn load_next_page(&mut self, cx: &mut Cx<'_>) {
        if self.reading.is_loading() {
            return;
        }
        if let Some((page, page_token)) = self.pages.next_to_load(self.grid.on_screen()) {
            let course = self.course.clone();
            self.reading.start(cx.request(Effect::Read(Read::Gradebook(course, page_token))));
            self.requested_page = page;
        }
    }

    /// Marks all pages as stale and starts reloading them.
    fn expire(&mut self, need: Reload, cx: &mut Cx<'_>) {
        self.pages.expire(need);
        self.load_next_page(cx);
    }

    /// Inserts a loaded page into the grid.
    fn insert_page(&mut self, mut page: v1::GetGradebookResponse) {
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
        let all_rows = columns_changed.then(|| self.pages.reset());
        let old_rows = self.pages.mark_loaded(self.requested_page, page.rows.len(), &page.next_page_token);
        self.uncounted = end_of_term::uncounted_slugs(&page);
        (self.columns, self.summary_count) = (page.columns, page.calculated_columns.len() + page.groups.len());
        self.grid.set_columns(columns);
        self.grid.replace(all_rows.unwrap_or(old_rows), page.rows);
    }

    /// Returns the selected column's index among the assignments, or `None` for a total or group column.
    fn assignment_index(&self) -> Option<usize> {
        self.grid.column().checked_sub(TOTAL_COLUMNS + self.summary_count)
    }

    /// Returns the assignment in the selected column.
    fn selected_assignment(&self) -> Option<&v1::GradebookColumn> {
        self.columns.get(self.assignment_index()?)
    }

    /// Returns true if the selected cell belongs to an anonymously graded assignment.
    fn is_anonymous(&self) -> bool {
        let cell = || self.grid.selected()?.cells.get(self.assignment_index()?);
        cell().is_some_and(|cell| cell.hidden)
    }

    fn open_statistics(&self, cx: &mut Cx<'_>) {
        let assignment = self.selected_assignment().map(|column| column.slug.clone()).unwrap_or_default();
        cx.push(StatisticsScreen::new(AssignmentRef { course: self.course.clone(), assignment }));
    }

    /// Starts giving the selected student an extension for the selected assignment.
    fn grant_extension(&mut self, cx: &mut Cx<'_>) {
        let (Some(column), Some(row)) = (self.selected_assignment(), self.grid.selected()) else { return };
        let hw = AssignmentRef { course: self.course.clone(), assignment: column.slug.clone() };
        self.extension_lookup.load(hw, row.student.clone().unwrap_or_default(), cx);
    }

    /// Opens the grading screen for the selected assignment, starting at the selected student.
    fn open_grading(&self, cx: &mut Cx<'_>) {
        let (Some(column), Some(row)) = (self.selected_assignment(), self.grid.selected()) else {
            return cx.toast(Tone::Plain, "Select an assignment with l first.");
        };
        let students: Vec<v1::PersonRef> = self.grid.shown_rows().filter_map(|row| row.student.clone()).collect();
        let index = students.iter().position(|student| student.username == row.key()).unwrap_or(0);
        let hw = AssignmentRef { course: self.course.clone(), assignment: column.slug.clone() };
        cx.push(GradingScreen::new(hw, column.points_possible, students, index));
    }
}

impl Screen<Instructor> for GradebookSection {
    fn scope(&self) -> &'static Scope {
        &actions::GRADEBOOK_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "gradebook".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            EXPORT | REGISTRAR if self.exporting.is_some() => Some("The export is being fetched.".into()),
            OPEN if self.grid.selected().is_none() => Some("There are no students to grade.".into()),
            RECALCULATE if self.recalculation.is_under_way() => Some("The grades are being recalculated.".into()),
            OVERRIDE | FINAL_GRADE | EXPLAIN_GRADE | EXPLAIN_SCORES if self.grid.selected().is_none() => {
                Some("No student is selected.".into())
            }
            OPEN if self.is_anonymous() => {
                Some("This is graded anonymously. Press 1 and open the assignment to grade it.".into())
            }
            CURVE | OVERRIDE | EXPORT_SCORES if self.selected_assignment().is_none() => {
                Some("Select an assignment with l first.".into())
            }
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        if let Some(page) = cx.model.cache.gradebooks.get(&self.course) {
            self.reading = Remote::known(());
            self.insert_page(page.clone());
        }
        self.load_next_page(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.expire(Reload::WhenVisible, cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            OPEN => self.open_grading(cx),
            EXPORT => self.exporting = Some(cx.request(Effect::Read(Read::GradebookCsv(self.course.clone())))),
            REGISTRAR => self.exporting = Some(cx.request(Effect::Read(Read::FinalGrades(self.course.clone())))),
            FINAL_GRADES => cx.push(FinalGradesScreen::new(&self.course)),
            EXPLAIN_SCORES => {
                if let Some(row) = self.grid.selected() {
                    cx.request(Effect::Read(Read::Scores(self.course.clone(), row.key().to_owned())));
                }
            }
            RECALCULATE => {
                let request = v1::RecalculateGradesRequest { course: self.course.clone(), ..Default::default() };
                self.recalculation.send(effects::Change::RecalculateGrades(request), cx);
            }
            IMPORT_GRADES => cx.push(bulk::import(&self.course)),
            EXPORT_LIKE => cx.push(bulk::export_like(&self.course)),
            EXPORT_SCORES => {
                if let Some(column) = self.selected_assignment() {
                    let hw = AssignmentRef { course: self.course.clone(), assignment: column.slug.clone() };
                    cx.request(Effect::Read(Read::ScoresCsv(hw)));
                }
            }
            CHANGES => cx.push(ChangesScreen::new(&self.course)),
            CURVE => {
                if let Some(column) = self.selected_assignment() {
                    let hw = AssignmentRef { course: self.course.clone(), assignment: column.slug.clone() };
                    cx.push(bulk::curve(&hw, column.points_possible));
                }
            }
            GROUPS => cx.push(screen_of(Groups { course: self.course.clone() })),
            FORMULAS => cx.push(screen_of(Formulas { course: self.course.clone() })),
            EXPLAIN_GRADE => {
                if let Some(student) = self.grid.selected().and_then(|row| row.student.as_ref()) {
                    cx.push(CourseGradeScreen::new(&self.course, student));
                }
            }
            STATISTICS => self.open_statistics(cx),
            OVERRIDE => self.grant_extension(cx),
            FINAL_GRADE => {
                if let Some(row) = self.grid.selected() {
                    let index = self.grid.rows().iter().position(|it| it.key() == row.key()).unwrap_or(0);
                    let (student, total) =
                        (row.student.clone().unwrap_or_default(), row.total.clone().unwrap_or_default());
                    let reload = Read::Gradebook(self.course.clone(), self.pages.token_of(index).to_owned());
                    cx.push(final_grade::form(&self.course, student, &total, reload));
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

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.grid)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.grid)
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_>) {
        if outcome == Outcome::Chosen {
            self.try_act(&OPEN, cx);
        }
        self.load_next_page(cx);
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Gradebook(Ok(page)) => {
                if self.reading.finish(request, Ok(())) {
                    if self.requested_page == 0 {
                        cx.model.cache.gradebooks.insert(self.course.clone(), page.clone());
                    }
                    self.insert_page(page);
                    self.load_next_page(cx);
                }
            }
            Message::Gradebook(Err(failure)) => {
                if self.reading.finish(request, Err(failure)) {
                    self.pages.mark_failed(self.requested_page);
                }
            }
            Message::Scores(user, Ok(scores)) => {
                let body = if scores.is_empty() {
                    "No scores yet.".into()
                } else {
                    lectern_cli::explanation::describe_all(&scores)
                };
                cx.push(DetailScreen::new(&format!("Scores of {user}"), Vec::new(), body));
            }
            Message::Scores(_, Err(failure)) | Message::ScoresCsv(Err(failure)) => {
                cx.toast(Tone::Bad, failure.sentence());
            }
            Message::Changed(result) => {
                if self.recalculation.finish(request, result, cx).is_some() {
                    cx.toast(Tone::Good, "The grades are recalculated.");
                }
            }
            Message::Overrides(result) => self.extension_lookup.finish(request, result, cx),
            Message::ScoresCsv(Ok((slug, csv))) => {
                let name = format!("{}-{slug}.csv", self.course);
                cx.push(form::save_as(&format!("Save the scores of {slug}"), &name, Export::Scores, csv));
            }
            Message::GradebookCsv(result) if self.exporting == Some(request) => {
                self.exporting = None;
                match result {
                    Ok(bytes) => {
                        cx.push(form::save_as(
                            "Save the gradebook",
                            &format!("gradebook-{}.csv", self.course),
                            Export::Gradebook,
                            bytes,
                        ));
                    }
                    Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
                }
            }
            Message::FinalGrades(result) if self.exporting == Some(request) => {
                self.exporting = None;
                final_grades::save(&self.course, result, cx);
            }
            _ => {}
        }
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_>) {
        use v1::EventKind::{Assignment, Enrollment, Grade, Grading, Submission};
        let id = cx.model.course_id(&self.course);
        if concerns(change, id, &[Enrollment]) {
            self.expire(Reload::Now, cx);
        } else if concerns(change, id, &[Assignment, Grade, Grading, Submission]) {
            self.expire(Reload::WhenVisible, cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Gradebook", true);
        let Some(content_area) = placeholders::draw_load_state(&self.reading, "the gradebook", inner, canvas) else {
            return;
        };
        let legend =
            Rect { y: content_area.bottom().saturating_sub(1), height: content_area.height.min(1), ..content_area };
        let footer = match self.exporting {
            Some(_) => vec!["Fetching the export".into()],
            None if self.pages.all_loaded() => LEGEND.map(String::from).to_vec(),
            None => vec![format!("{} loaded, more are coming", text::count(self.grid.rows().len() as u64, "student"))],
        };
        let theme = canvas.ctx.theme;
        let uncounted = self.uncounted_warning().into_iter().map(|warning| Line::styled(warning, theme.warn));
        let is_frozen = |row: &v1::GradebookRow| row.cells.iter().any(|cell| cell.frozen);
        let has_frozen = self.grid.on_screen().iter().any(|index| is_frozen(&self.grid.rows()[*index]));
        let footer = has_frozen.then(|| "! frozen".to_owned()).into_iter().chain(footer);
        let footer = footer.map(|footer| Line::styled(footer, theme.dim));
        let lines = canvas.ctx.facts(uncounted.chain(footer), content_area.width);
        canvas.lines(legend, lines);
        let above = Rect { height: content_area.height.saturating_sub(1), ..content_area };
        self.grid.view("This course has no students yet.", above, canvas);
    }
}

/// The explanations of the gradebook's symbols, most important first.
const LEGEND: [&str; 4] = ["(7) hidden from the student", "L late", "* dropped", "current: without missing work"];
