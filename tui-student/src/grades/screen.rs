//! The screen that shows one grade as a code review: the work with its line comments, the rubric, and the feedback.

use std::cell::RefCell;

use crossterm::event::MouseEventKind;
use lectern_frontend::features::grading::{explanation, rubric};
use lectern_frontend::text::format::regrade_state;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, FIND, NEXT_MATCH, PREVIOUS_MATCH, panel_index};
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::overflow::AtMost as _;
use lectern_tui_kit::render_context::{Canvas, RenderContext, padded};
use lectern_tui_kit::screen::{About, Cx, Event, Screen, UserInput};
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen, WriteScreen};
use lectern_tui_kit::shared::material::Saver;
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::markdown::MarkdownView;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::keys::{GRADE_SCOPE, NEXT_FILE, REGRADE, TO_ASSIGNMENT};
use crate::app::model::stale_home::mark_read;
use crate::app::model::{AssignmentRef, Model};
use crate::app::open;
use crate::app::program::Student;
use crate::grades::{Explanation, MyGrades, Regrades};
use crate::submissions::MyAttempts;
use crate::ui::keys::{NEXT_COMMENT, NEXT_PANEL, PREVIOUS_COMMENT};
use crate::ui::layout::{collapses, has_two_columns, split_at, stack, table_height};
use crate::ui::source::{Document, SourceView};
use crate::ui::{header, labels};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Panel {
    Work,
    Rubric,
    Feedback,
}

/// Shows the student's grade for one assignment, with its feedback and regrade requests.
pub struct GradeScreen {
    assignment_ref: AssignmentRef,
    grades: Live<MyGrades>,
    /// The student's regrade requests in the course.
    regrade_requests: Live<Regrades>,
    /// The student's attempts, which carry the graders' line comments.
    attempts: Live<MyAttempts>,
    explanation: Live<Explanation>,
    feedback: MarkdownView,
    /// The rubric scores. The first row is the whole grade, which has no criterion key.
    marks: Table<v1::CriterionMark>,
    /// The commented parts of the graded attempt, then the grader's files, then the rest of the attempt.
    documents: Vec<Document>,
    /// The index of the document that is shown.
    selected: usize,
    source: SourceView,
    /// The panel that the user chose, if any.
    focus: Option<Panel>,
    /// The area in which each panel was last drawn.
    areas: RefCell<Vec<(Panel, Rect)>>,
    saver: Saver,
}

impl GradeScreen {
    pub fn new(assignment_ref: AssignmentRef) -> Self {
        Self {
            grades: Live::new(MyGrades::of(&assignment_ref.course)),
            regrade_requests: Live::new(Regrades::of(&assignment_ref.course)),
            attempts: Live::new(MyAttempts(assignment_ref.clone())),
            explanation: Live::new(Explanation(assignment_ref.clone())),
            assignment_ref,
            feedback: MarkdownView::new(""),
            marks: marks_table(),
            documents: Vec::new(),
            selected: 0,
            source: SourceView::default(),
            focus: None,
            areas: RefCell::default(),
            saver: Saver::default(),
        }
    }

    fn row(&self) -> Option<&v1::MyGrade> {
        self.grades.value()?.rows.iter().find(|row| row.assignment_slug == self.assignment_ref.assignment)
    }

    fn panels(&self) -> Vec<Panel> {
        let work = (!self.documents.is_empty()).then_some(Panel::Work);
        let rubric = (!self.marks.rows().is_empty()).then_some(Panel::Rubric);
        work.into_iter().chain(rubric).chain([Panel::Feedback]).collect()
    }

    /// Returns the focused panel. By default, that is the first one that has something from the grader.
    fn focus(&self) -> Panel {
        let panels = self.panels();
        let is_useful = |panel: &Panel| *panel != Panel::Work || self.comment_count() > 0;
        let chosen = self.focus.filter(|focus| panels.contains(focus));
        chosen.or_else(|| panels.iter().copied().find(is_useful)).unwrap_or(Panel::Feedback)
    }

    fn comment_count(&self) -> usize {
        self.documents.iter().map(Document::comment_count).sum()
    }

    /// Returns the key of the selected criterion, or an empty string for the whole grade.
    fn criterion(&self) -> &str {
        self.marks.selected().filter(|_| self.focus() == Panel::Rubric).map_or("", |mark| &mark.criterion)
    }

    /// Opens the regrade request that is still open or has unread messages, or else starts one.
    fn regrade(&self, cx: &mut Cx<'_, Student>) {
        let (AssignmentRef { course, assignment }, criterion) = (&self.assignment_ref, self.criterion());
        match self.regrade_requests.value().and_then(|threads| super::open_regrade(threads, assignment, criterion)) {
            Some(thread) => cx.push(ThreadScreen::new(thread.clone(), Role::Student)),
            None => cx.push(WriteScreen::regrade_criterion(course, assignment, criterion)),
        }
    }

    fn selected_file(&self) -> Option<&v1::FileRef> {
        self.documents.get(self.selected)?.file()
    }

    fn show_document(&mut self, index: usize) {
        self.selected = index % self.documents.len().max(1);
        if let Some(document) = self.documents.get(self.selected) {
            self.source.show(document);
        }
    }

    /// Goes to the next or previous line comment, in another file if this one has no more.
    fn jump_to_comment(&mut self, action: &Action) {
        self.focus = Some(Panel::Work);
        if self.source.act(action) {
            return;
        }
        let commented = self.documents.iter().filter(|document| document.comment_count() > 0).count().max(1);
        let is_forward = *action == NEXT_COMMENT;
        let current = self.selected.min(commented - 1);
        self.show_document((if is_forward { current + 1 } else { current + commented - 1 }) % commented);
        self.source.go_to_comment(if is_forward { 0 } else { usize::MAX });
    }

    /// Fills the panels from the loaded grade and attempts.
    fn update_panels(&mut self) {
        let (grade, possible) = self.row().map_or_default(|row| (row.grade.clone(), row.points_possible));
        let grade = grade.unwrap_or_default();
        // The rubric panel already shows the scores, so the feedback lists only criteria with a level or a comment.
        let mut written = grade.clone();
        written.marks.retain(|mark| !mark.level_titles.is_empty() || !mark.comment.trim().is_empty());
        self.feedback.set_messages(&rubric::feedback_sections(&written));
        let mut marks: Vec<v1::CriterionMark> = grade.marks.iter().filter(|mark| !mark.cleared).cloned().collect();
        if !marks.is_empty() {
            let (title, points) = ("Total".into(), grade.score);
            marks.insert(0, v1::CriterionMark { title, points, points_possible: possible, ..Default::default() });
        }
        self.marks.set_rows(marks);
        let attempts = self.attempts.value().map_or_default(|known| &known.attempts[..]);
        let graded = attempts.iter().find(|attempt| attempt.attempt == grade.attempt);
        let work = graded.map_or_default(Document::all);
        let (mut documents, rest): (Vec<_>, Vec<_>) = work.into_iter().partition(|it| it.comment_count() > 0);
        documents.extend(grade.feedback_files.into_iter().map(|file| Document::File(file, Vec::new())));
        documents.extend(rest);
        let selected = if documents == self.documents { self.selected } else { 0 };
        self.documents = documents;
        self.show_document(selected);
    }

    /// Returns the names of the documents, starting near the selected one.
    fn document_tabs(&self, ctx: &RenderContext) -> Line<'static> {
        let mut spans = Vec::new();
        for (at, document) in self.documents.iter().enumerate().skip(self.selected.saturating_sub(1)) {
            spans.push(if at == self.selected {
                Span::styled(format!("[{}]", document.name()), ctx.theme.accent)
            } else {
                Span::styled(document.name(), ctx.theme.dim)
            });
            let count = document.comment_count();
            spans.extend((count > 0).then(|| Span::styled(format!(" {}{count}", ctx.glyphs.unread), ctx.theme.info)));
            spans.push(Span::raw("  "));
        }
        Line::from(spans)
    }

    fn panel_areas(&self, area: Rect, ctx: &RenderContext) -> Vec<(Panel, Rect)> {
        let panels = self.panels();
        let height = |panel: &Panel| match panel {
            Panel::Rubric => table_height(self.marks.rows().len()),
            Panel::Work | Panel::Feedback => area.height,
        };
        let needed: Vec<u16> = panels.iter().map(height).collect();
        let areas = if panels[0] == Panel::Work && has_two_columns(area, ctx) {
            let (work, side) = split_at(area, area.width - (area.width * 2 / 5).clamp(35, 70));
            let main = if self.focus() == Panel::Rubric && collapses(area) { 0 } else { needed.len() - 2 };
            std::iter::once(work).chain(stack(side, &needed[1..], main)).collect()
        } else {
            // The focused panel gets the spare rows. The rubric is too short to need them, so while it is focused they
            // go to the feedback, unless that would collapse the rubric.
            let main =
                panels.iter().position(|panel| *panel == self.focus() && (*panel != Panel::Rubric || collapses(area)));
            stack(area, &needed, main.unwrap_or(panels.len() - 1))
        };
        panels.into_iter().zip(areas).collect()
    }

    fn view_panel(&self, panel: Panel, number: usize, area: Rect, canvas: &mut Canvas<'_>) {
        let focused = self.focus() == panel;
        match panel {
            Panel::Work => {
                let inner = canvas.numbered_pane(area, number, "Files", focused);
                canvas.line(inner, self.document_tabs(canvas.ctx));
                let below = Rect { y: inner.y.saturating_add(1), height: inner.height.saturating_sub(1), ..inner };
                self.source.view(below, canvas);
            }
            Panel::Rubric => {
                let inner = canvas.numbered_pane(area, number, "Rubric", focused);
                self.marks.view(inner, canvas, focused);
            }
            Panel::Feedback => {
                let inner = padded(area, canvas.numbered_pane(area, number, "Feedback", focused));
                if !self.feedback.is_empty() {
                    return self.feedback.view(inner, canvas, focused);
                }
                let message = match self.row().and_then(|row| row.grade.as_ref()) {
                    None => "Feedback comes with the grade.",
                    Some(_) if self.comment_count() > 0 => "See the comments in your files.",
                    Some(_) => "There is no written feedback.",
                };
                canvas.lines(inner, text::wrapped(message, inner.width, canvas.ctx.theme.dim));
            }
        }
    }

    fn header_lines(&self, row: &v1::MyGrade, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let mut lines = vec![Line::styled(row.title.clone(), theme.title)];
        let Some(grade) = &row.grade else {
            let work = self.grades.value().and_then(|grades| grades.unsubmitted.get(&row.assignment_slug));
            lines.push(Line::from(vec![labels::grade_status(row, work, ctx), Span::raw(", no grade yet")]));
            return lines;
        };
        let possible = row.points_possible;
        lines.push(Line::from(vec![
            Span::styled(labels::format_score(grade.score, possible), theme.title),
            Span::raw("  "),
            labels::grade_status(row, None, ctx),
        ]));
        if let Some(sentences) = explanation::of_grade(grade, self.explanation.value().and_then(Option::as_ref)) {
            lines.extend(text::wrapped(&sentences, area.width, Style::default()));
        }
        let grader = match &grade.grader {
            None if grade.by_checker => Some("graded by the autograder".into()),
            grader => grader.as_ref().map(|who| format!("graded by {}", who.name)),
        };
        let attempt = (grade.attempt > 0).then(|| format!("attempt {}", grade.attempt));
        let facts = grader.into_iter().chain([ctx.time(grade.graded_at_ms)]).chain(attempt);
        let fact_lines = ctx.facts(facts.map(|fact| Span::styled(fact, theme.dim)), area.width);
        lines.extend(fact_lines.at_most(header::max_lines_per_group(area), ctx));
        lines
    }
}

impl Screen<Student> for GradeScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&GRADE_SCOPE, format!("{}/grade", self.assignment_ref))
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject::assignment(&self.assignment_ref))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let is_graded = self.row().is_some_and(|row| row.grade.is_some());
        match *action {
            REGRADE if !is_graded => Some("There is no posted grade to ask about.".into()),
            NEXT_FILE if self.documents.len() < 2 => Some("There is no other file.".into()),
            NEXT_COMMENT | PREVIOUS_COMMENT if self.comment_count() == 0 => Some("There are no line comments.".into()),
            FIND | NEXT_MATCH | PREVIOUS_MATCH if self.focus() != Panel::Feedback => {
                Some("Only the feedback can be searched.".into())
            }
            _ if panel_index(action).is_some_and(|at| at >= self.panels().len()) => {
                Some("There is no such panel.".into())
            }
            _ => self.saver.disabled(action, self.selected_file()),
        }
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Opened => {
                if let Some(grades) = cx.model.grades.get(&self.assignment_ref.course) {
                    self.grades.put(grades.clone());
                }
                if let Some(attempts) = cx.model.attempts.get(&self.assignment_ref) {
                    self.attempts.put(attempts.clone());
                }
                self.update_panels();
                mark_read(&self.assignment_ref, &[v1::NotificationKind::Grade], cx);
            }
            Event::Resumed => {
                self.grades.reload();
                self.regrade_requests.reload();
                self.attempts.reload();
                self.explanation.reload();
            }
            Event::Answered => {
                let has_attempts = self.attempts.arrived().is_some();
                if let Some(grades) = self.grades.arrived() {
                    cx.model.grades.insert(self.assignment_ref.course.clone(), grades.clone());
                } else if !has_attempts {
                    return;
                }
                self.update_panels();
            }
            event => self.saver.on(event, cx),
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            REGRADE => self.regrade(cx),
            TO_ASSIGNMENT => open::assignment(self.assignment_ref.clone(), cx),
            NEXT_FILE => {
                self.focus = Some(Panel::Work);
                self.show_document(self.selected + 1);
            }
            NEXT_COMMENT | PREVIOUS_COMMENT => self.jump_to_comment(action),
            NEXT_PANEL => {
                self.focus =
                    self.panels().into_iter().skip_while(|it| *it != self.focus()).nth(1).or(Some(self.panels()[0]));
            }
            _ if panel_index(action).is_some() => {
                self.focus = panel_index(action).and_then(|at| self.panels().get(at).copied());
            }
            _ => {
                let file = self.selected_file().cloned();
                return self.saver.act_on_file(action, file.as_ref(), cx)
                    || match self.focus() {
                        Panel::Work => self.source.act(action),
                        Panel::Rubric => self.marks.act(action),
                        Panel::Feedback => self.feedback.act(action),
                    };
            }
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(if self.saver.text_focus() { &mut self.saver } else { &mut self.feedback })
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        if let UserInput::Mouse(event) = input {
            let at = Position::new(event.column, event.row);
            let Some((panel, _)) = self.areas.borrow().iter().copied().find(|(_, area)| area.contains(at)) else {
                return;
            };
            if matches!(event.kind, MouseEventKind::Down(_)) {
                self.focus = Some(panel);
            }
            match panel {
                Panel::Work => self.source.mouse(event),
                Panel::Rubric => drop(self.marks.mouse(event)),
                Panel::Feedback => drop(self.feedback.mouse(event)),
            }
        } else {
            let outcome = input.give_to(self.part());
            self.saver.on_outcome(outcome, cx);
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![
            &mut self.grades,
            &mut self.regrade_requests,
            &mut self.attempts,
            &mut self.explanation,
            &mut self.source.source,
        ]
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.saver.view(area, canvas);
        let Some(area) = placeholders::draw_load_state(self.grades.remote(), "this grade", area, canvas) else {
            return;
        };
        let Some(row) = self.row() else {
            let message = format!("There is no grade for {}.", self.assignment_ref);
            return canvas.line(area, Line::styled(message, canvas.ctx.theme.dim));
        };
        let mut lines = self.header_lines(row, area, canvas.ctx);
        let requests = self.regrade_requests.value().map_or_default(Vec::as_slice);
        let threads = requests.iter().filter(|thread| thread.assignment_slug == self.assignment_ref.assignment);
        lines.extend(threads.filter_map(|thread| Some((thread, thread.regrade.as_ref()?))).map(|(thread, regrade)| {
            let new = if thread.unread_count > 0 { &format!(". Press {REGRADE} to read the new answer.") } else { "" };
            let status = format!("Regrade request: {}{new}", regrade_state(regrade));
            Line::styled(canvas.ctx.key_hint(&status), canvas.ctx.theme.info)
        }));
        let below = header::draw(lines, area, canvas);
        let areas = self.panel_areas(below, canvas.ctx);
        for (at, (panel, area)) in areas.iter().enumerate() {
            self.view_panel(*panel, at + 1, *area, canvas);
        }
        self.areas.replace(areas);
    }
}

fn marks_table() -> Table<v1::CriterionMark> {
    let title = |mark: &v1::CriterionMark, ctx: &RenderContext| {
        Line::styled(mark.title.clone(), if mark.criterion.is_empty() { ctx.theme.title } else { ctx.theme.text })
    };
    let bar = |mark: &v1::CriterionMark, ctx: &RenderContext| {
        let style = if mark.points < mark.points_possible { ctx.theme.warn } else { ctx.theme.good };
        Line::from(ctx.meter(mark.points, mark.points_possible, 6, style).to_vec())
    };
    let score = |mark: &v1::CriterionMark, _: &RenderContext| {
        Line::raw(format!("{}/{}", text::points(mark.points), text::points(mark.points_possible)))
    };
    let columns = vec![
        Column::new("criterion", Width::Fill(1), title).min_width(12),
        Column::new("", Width::Fixed(6), bar).drop_order(1),
        Column::new("score", Width::Fixed(7), score).right(),
    ];
    Table::new(columns, |mark| mark.criterion.clone(), "")
}
