//! The screen that shows one grade and its feedback.

use lectern_cli::format::regrade_state;
use lectern_cli::{explanation, rubric};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::program::{self, Change, KitAnswer};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen, WriteScreen};
use lectern_tui_kit::shared::material::Saver;
use lectern_tui_kit::widgets::markdown::MarkdownView;
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::actions::{GRADE_SCOPE, NEXT_FILE, REGRADE, TO_ASSIGNMENT};
use crate::effects::{Effect, Message, Read};
use crate::model::{AssignmentRef, Attempts, Grades, Model};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::grades;
use crate::screens::header;
use crate::screens::mark_read::mark_read;
use crate::words;

/// Shows the student's grade for one assignment, with its feedback and regrade requests.
pub struct GradeScreen {
    assignment_ref: AssignmentRef,
    grades: LiveQuery<Grades>,
    /// The student's regrade requests in the course.
    regrade_requests: LiveQuery<Vec<v1::Thread>>,
    /// The student's attempts, which carry the graders' line comments.
    attempts: LiveQuery<Attempts>,
    explanation: LiveQuery<Option<v1::ScoreExplanation>>,
    feedback: MarkdownView,
    /// The index of the selected feedback file.
    selected: usize,
    saver: Saver,
}

impl GradeScreen {
    /// Creates the grade screen for an assignment.
    pub fn new(assignment_ref: AssignmentRef) -> Self {
        Self {
            assignment_ref,
            grades: LiveQuery::default(),
            regrade_requests: LiveQuery::default(),
            attempts: LiveQuery::default(),
            explanation: LiveQuery::default(),
            feedback: MarkdownView::new(""),
            selected: 0,
            saver: Saver::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.load_grades(cx);
        self.load_regrade_requests(cx);
        self.load_attempts(cx);
        self.load_explanation(cx);
    }

    fn load_explanation(&mut self, cx: &mut Cx<'_, Student>) {
        self.explanation.load(cx, Effect::Read(Read::Explanation(self.assignment_ref.clone())));
    }

    fn load_grades(&mut self, cx: &mut Cx<'_, Student>) {
        self.grades.load(cx, Effect::Read(Read::Grades(self.assignment_ref.course.clone())));
    }

    fn load_regrade_requests(&mut self, cx: &mut Cx<'_, Student>) {
        self.regrade_requests.load(cx, Effect::Read(Read::Regrades(self.assignment_ref.course.clone())));
    }

    fn load_attempts(&mut self, cx: &mut Cx<'_, Student>) {
        self.attempts.load(cx, Effect::Read(Read::Attempts(self.assignment_ref.clone())));
    }

    fn row(&self) -> Option<&v1::MyGrade> {
        self.grades.value()?.rows.iter().find(|row| row.assignment_slug == self.assignment_ref.assignment)
    }

    /// Returns this assignment's regrade request, if there is one that is still open or has unread messages.
    fn active_regrade_request(&self) -> Option<&v1::Thread> {
        let is_for_assignment = |thread: &&v1::Thread| thread.assignment_slug == self.assignment_ref.assignment;
        let mut threads = self.regrade_requests.value()?.iter().filter(is_for_assignment);
        let is_active = |thread: &v1::Thread| {
            thread.regrade.as_ref().is_some_and(|regrade| regrade.state() == v1::RegradeState::Active)
        };
        threads.find(|thread| thread.unread_count > 0 || is_active(thread))
    }

    fn files(&self) -> &[v1::FileRef] {
        self.row().and_then(|row| row.grade.as_ref()).map(|grade| &grade.feedback_files[..]).unwrap_or_default()
    }

    fn selected_file(&self) -> Option<&v1::FileRef> {
        let files = self.files();
        files.get(self.selected % files.len().max(1))
    }

    fn file_lines(&self, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
        let selected = self.selected_file().map(|file| file.file_id.as_str());
        let line = |file: &v1::FileRef| {
            let is_selected = selected == Some(&*file.file_id);
            let mark = if is_selected { canvas.ctx.glyphs.pointer } else { " " };
            let name = format!("{mark} {}  {}", text::clean(&file.name), text::size(file.size));
            if is_selected { Line::raw(name) } else { Line::styled(name, canvas.ctx.theme.dim) }
        };
        self.files().iter().map(line).collect()
    }

    /// Returns the grade's feedback as Markdown, followed by the line comments on the graded attempt.
    fn feedback_markdown(&self) -> Option<String> {
        let grade = self.row()?.grade.as_ref()?;
        let attempts = self.attempts.value().map(|known| &known.attempts[..]).unwrap_or_default();
        let graded = attempts.iter().find(|attempt| attempt.attempt == grade.attempt);
        let line_comments = graded.map(rubric::line_comments_markdown).unwrap_or_default();
        let parts = [rubric::feedback_markdown(grade), line_comments];
        Some(parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n\n"))
    }

    fn update_feedback(&mut self) {
        let markdown = self.feedback_markdown().unwrap_or_default();
        self.feedback.set(&markdown);
    }

    fn header_lines(&self, row: &v1::MyGrade, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let mut lines = vec![Line::styled(text::clean(&row.title), theme.title)];
        let Some(grade) = &row.grade else {
            lines.push(Line::from(vec![words::grade_status(row, ctx), Span::raw(", no grade yet")]));
            return lines;
        };
        let possible = row.points_possible;
        lines.push(Line::from(vec![
            Span::styled(words::format_score(grade.score, possible), theme.accent),
            Span::raw("  "),
            words::grade_status(row, ctx),
        ]));
        if let Some(sentences) = explanation::of_grade(grade, self.explanation.value().and_then(Option::as_ref)) {
            lines.extend(text::wrapped(&sentences, area.width, Style::default()));
        }
        let grader = match &grade.grader {
            None if grade.by_checker => Some("graded by the automatic tests".into()),
            grader => grader.as_ref().map(|who| format!("graded by {}", text::clean(&who.name))),
        };
        let facts = grader.into_iter().chain([ctx.time(grade.graded_at_ms), format!("attempt {}", grade.attempt)]);
        let fact_lines = ctx.facts(facts.map(|fact| Span::styled(fact, theme.dim)), area.width);
        lines.extend(fact_lines.into_iter().take(header::max_lines_per_group(area)));
        lines
    }
}

impl Screen<Student> for GradeScreen {
    fn scope(&self) -> &'static Scope {
        &GRADE_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        format!("grade of {}", self.assignment_ref)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let is_graded = self.row().is_some_and(|row| row.grade.is_some());
        match *action {
            REGRADE if !is_graded => Some("There is no posted grade to ask about.".into()),
            NEXT_FILE if self.files().len() < 2 => Some("No other file came with this grade.".into()),
            _ => self.saver.disabled(action, self.selected_file()),
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.grades = LiveQuery::with_value(cx.model.grades.get(&self.assignment_ref.course).cloned());
        self.attempts = LiveQuery::with_value(cx.model.attempts.get(&self.assignment_ref).cloned());
        self.update_feedback();
        self.load(cx);
        mark_read(&self.assignment_ref, &[v1::NotificationKind::Grade], cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            REGRADE => match self.active_regrade_request().cloned() {
                Some(thread) => cx.push(ThreadScreen::new(thread, None, Role::Student)),
                None => cx.push(WriteScreen::regrade(&self.assignment_ref.course, &self.assignment_ref.assignment)),
            },
            TO_ASSIGNMENT => cx.push(AssignmentScreen::new(self.assignment_ref.clone())),
            REFRESH => self.load(cx),
            NEXT_FILE => self.selected = (self.selected + 1) % self.files().len().max(1),
            _ => {
                let file = self.selected_file().cloned();
                return self.saver.act_on_file(action, file.as_ref(), cx) || self.feedback.act(action);
            }
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(if self.saver.text_focus() { &self.saver } else { &self.feedback })
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(if self.saver.text_focus() { &mut self.saver } else { &mut self.feedback })
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        self.saver.on_outcome(outcome, cx);
    }

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_, Student>) {
        self.saver.on_kit_answer(request, &answer, cx);
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        self.saver.confirmed(request, cx);
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        let grades = match message {
            Message::Grades(grades) => grades,
            Message::Regrades(requests) => {
                self.regrade_requests.finish(request, requests);
                if self.regrade_requests.is_stale() {
                    self.load_regrade_requests(cx);
                }
                return;
            }
            Message::Explanation(explanation) => {
                self.explanation.finish(request, explanation);
                if self.explanation.is_stale() {
                    self.load_explanation(cx);
                }
                return;
            }
            Message::Attempts(attempts) => {
                self.attempts.finish(request, attempts);
                if self.attempts.is_stale() {
                    self.load_attempts(cx);
                }
                return self.update_feedback();
            }
            Message::Shared(shared::Message::Material(message)) => return self.saver.received(request, message, cx),
            _ => return,
        };
        if !self.grades.finish(request, grades) {
            return;
        }
        if let Some(grades) = self.grades.value() {
            cx.model.grades.insert(self.assignment_ref.course.clone(), grades.clone());
        }
        self.update_feedback();
        if self.grades.is_stale() {
            self.load_grades(cx);
        }
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_, Student>) {
        if grades::affects_grades(change)
            || program::concerns(change, None, &[v1::EventKind::Thread, v1::EventKind::ReadState])
        {
            self.load(cx);
        }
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
        let requests = self.regrade_requests.value().map(Vec::as_slice).unwrap_or_default();
        let threads = requests.iter().filter(|thread| thread.assignment_slug == self.assignment_ref.assignment);
        lines.extend(threads.filter_map(|thread| Some((thread, thread.regrade.as_ref()?))).map(|(thread, regrade)| {
            let new = if thread.unread_count > 0 { ", new answer (r)" } else { "" };
            Line::styled(format!("Regrade request: {}{new}", regrade_state(regrade)), canvas.ctx.theme.info)
        }));
        lines.extend(self.file_lines(canvas));
        let below = header::draw(lines, area, canvas);
        let inner = if below.height > 5 { canvas.pane(below, "Feedback", true) } else { below };
        if self.feedback.is_empty() {
            let message =
                if row.grade.is_some() { "There is no written feedback." } else { "Feedback comes with the grade." };
            canvas.line(inner, Line::styled(message, canvas.ctx.theme.dim));
        } else {
            self.feedback.view(inner, canvas, true);
        }
    }
}
