//! One grade and its feedback.

use lectern_cli::format::regrade_state;
use lectern_cli::{lateness, rubric};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::program::{self, Change, KitAnswer};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::material::Saver;
use lectern_tui_kit::shared::talk::{Role, ThreadScreen, WriteScreen};
use lectern_tui_kit::widgets::markdown::MarkdownView;
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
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

/// The grade.
pub struct GradeScreen {
    place: AssignmentRef,
    grades: LiveQuery<Grades>,
    /// The student's regrade requests in the course.
    requests: LiveQuery<Vec<v1::Thread>>,
    /// With the comments on lines of what was graded.
    attempts: LiveQuery<Attempts>,
    feedback: MarkdownView,
    /// Which of the files that came with the grade is selected.
    selected: usize,
    saver: Saver,
}

impl GradeScreen {
    /// For an assignment.
    pub fn new(place: AssignmentRef) -> Self {
        Self {
            place,
            grades: LiveQuery::default(),
            requests: LiveQuery::default(),
            attempts: LiveQuery::default(),
            feedback: MarkdownView::new(""),
            selected: 0,
            saver: Saver::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.load_grades(cx);
        self.load_requests(cx);
        self.load_attempts(cx);
    }

    fn load_grades(&mut self, cx: &mut Cx<'_, Student>) {
        self.grades.ask(cx, Effect::Read(Read::Grades(self.place.course.clone())));
    }

    fn load_requests(&mut self, cx: &mut Cx<'_, Student>) {
        self.requests.ask(cx, Effect::Read(Read::Regrades(self.place.course.clone())));
    }

    fn load_attempts(&mut self, cx: &mut Cx<'_, Student>) {
        self.attempts.ask(cx, Effect::Read(Read::Attempts(self.place.clone())));
    }

    fn row(&self) -> Option<&v1::MyGrade> {
        self.grades.value()?.rows.iter().find(|row| row.assignment_slug == self.place.assignment)
    }

    /// The request about this grade that goes on: it is open, or has words that were not read.
    fn request(&self) -> Option<&v1::Thread> {
        let of_this = |thread: &&v1::Thread| thread.assignment_slug == self.place.assignment;
        let mut own = self.requests.value()?.iter().filter(of_this);
        let is_active = |thread: &v1::Thread| {
            thread.regrade.as_ref().is_some_and(|regrade| regrade.state() == v1::RegradeState::Active)
        };
        own.find(|thread| thread.unread_count > 0 || is_active(thread))
    }

    fn files(&self) -> &[v1::FileRef] {
        self.row().and_then(|row| row.grade.as_ref()).map(|grade| &grade.feedback_files[..]).unwrap_or_default()
    }

    fn file(&self) -> Option<&v1::FileRef> {
        let files = self.files();
        files.get(self.selected % files.len().max(1))
    }

    fn file_lines(&self, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
        let selected = self.file().map(|file| file.file_id.as_str());
        let line = |file: &v1::FileRef| {
            let is_selected = selected == Some(&*file.file_id);
            let mark = if is_selected { canvas.look.glyphs.pointer } else { " " };
            let name = format!("{mark} {}  {}", text::clean(&file.name), text::size(file.size));
            if is_selected { Line::raw(name) } else { Line::styled(name, canvas.look.theme.dim) }
        };
        self.files().iter().map(line).collect()
    }

    /// Returns what was said of the work, and of its lines.
    fn said(&self) -> Option<String> {
        let grade = self.row()?.grade.as_ref()?;
        let attempts = self.attempts.value().map(|known| &known.attempts[..]).unwrap_or_default();
        let graded = attempts.iter().find(|attempt| attempt.attempt == grade.attempt);
        let of_lines = graded.map(rubric::line_comments_in_markdown).unwrap_or_default();
        let parts = [rubric::feedback_in_markdown(grade), of_lines];
        Some(parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n\n"))
    }

    fn arrange(&mut self) {
        let said = self.said().unwrap_or_default();
        self.feedback.set(&said);
    }

    fn facts(row: &v1::MyGrade, area: Rect, look: &RenderContext) -> Vec<Line<'static>> {
        let theme = look.theme;
        let mut lines = vec![Line::styled(text::clean(&row.title), theme.title)];
        let Some(grade) = &row.grade else {
            lines.push(Line::from(vec![words::grade_state(row, look), Span::raw(", no grade yet")]));
            return lines;
        };
        let possible = row.points_possible;
        lines.push(Line::from(vec![
            Span::styled(words::score_of(grade.score, possible), theme.accent),
            Span::raw("  "),
            words::grade_state(row, look),
        ]));
        lines.extend(lateness::deducted(grade).map(Line::raw));
        let grader = match &grade.grader {
            None if grade.by_checker => Some("graded by the automatic tests".into()),
            grader => grader.as_ref().map(|who| format!("graded by {}", text::clean(&who.name))),
        };
        let facts = grader.into_iter().chain([look.time(grade.graded_at_ms), format!("attempt {}", grade.attempt)]);
        let told = look.facts(facts.map(|fact| Span::styled(fact, theme.dim)), area.width);
        lines.extend(told.into_iter().take(header::lines_each(area)));
        lines
    }
}

impl Screen<Student> for GradeScreen {
    fn scope(&self) -> &'static Scope {
        &GRADE_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        format!("grade of {}", self.place)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let is_graded = self.row().is_some_and(|row| row.grade.is_some());
        match *action {
            REGRADE if !is_graded => Some("There is no posted grade to ask about.".into()),
            NEXT_FILE if self.files().len() < 2 => Some("No other file came with this grade.".into()),
            _ => self.saver.disabled(action, self.file()),
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.grades = LiveQuery::known(cx.model.grades.get(&self.place.course).cloned());
        self.attempts = LiveQuery::known(cx.model.attempts.get(&self.place).cloned());
        self.arrange();
        self.load(cx);
        mark_read(&self.place, &[v1::NotificationKind::Grade], cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            REGRADE => match self.request().cloned() {
                Some(thread) => cx.push(ThreadScreen::new(thread, None, Role::Student)),
                None => cx.push(WriteScreen::regrade(&self.place.course, &self.place.assignment)),
            },
            TO_ASSIGNMENT => cx.push(AssignmentScreen::new(self.place.clone())),
            REFRESH => self.load(cx),
            NEXT_FILE => self.selected = (self.selected + 1) % self.files().len().max(1),
            _ => {
                let file = self.file().cloned();
                return self.saver.file_act(action, file.as_ref(), cx) || self.feedback.act(action);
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

    fn used(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        self.saver.used(outcome, cx);
    }

    fn answered(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_, Student>) {
        self.saver.answered(request, &answer, cx);
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        self.saver.confirmed(request, cx);
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        let grades = match message {
            Message::Grades(grades) => grades,
            Message::Regrades(requests) => {
                self.requests.finish(request, requests);
                if self.requests.is_stale() {
                    self.load_requests(cx);
                }
                return;
            }
            Message::Attempts(attempts) => {
                self.attempts.finish(request, attempts);
                if self.attempts.is_stale() {
                    self.load_attempts(cx);
                }
                return self.arrange();
            }
            Message::Shared(shared::Message::Material(message)) => return self.saver.received(request, message, cx),
            _ => return,
        };
        if !self.grades.finish(request, grades) {
            return;
        }
        if let Some(grades) = self.grades.value() {
            cx.model.grades.insert(self.place.course.clone(), grades.clone());
        }
        self.arrange();
        if self.grades.is_stale() {
            self.load_grades(cx);
        }
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_, Student>) {
        if grades::concerns(change)
            || program::concerns(change, None, &[v1::EventKind::Thread, v1::EventKind::ReadState])
        {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.saver.view(area, canvas);
        let Some(area) = placeholders::room(self.grades.remote(), "this grade", area, canvas) else { return };
        let Some(row) = self.row() else {
            let words = format!("There is no grade for {}.", self.place);
            return canvas.line(area, Line::styled(words, canvas.look.theme.dim));
        };
        let mut facts = Self::facts(row, area, canvas.look);
        let requests = self.requests.value().map(Vec::as_slice).unwrap_or_default();
        let own = requests.iter().filter(|thread| thread.assignment_slug == self.place.assignment);
        facts.extend(own.filter_map(|thread| Some((thread, thread.regrade.as_ref()?))).map(|(thread, regrade)| {
            let new = if thread.unread_count > 0 { ", new answer (r)" } else { "" };
            Line::styled(format!("Regrade request: {}{new}", regrade_state(regrade)), canvas.look.theme.info)
        }));
        facts.extend(self.file_lines(canvas));
        let below = header::draw(facts, area, canvas);
        let inner = if below.height > 5 { canvas.pane(below, "Feedback", true) } else { below };
        if self.feedback.is_empty() {
            let words =
                if row.grade.is_some() { "There is no written feedback." } else { "Feedback comes with the grade." };
            canvas.line(inner, Line::styled(words, canvas.look.theme.dim));
        } else {
            self.feedback.view(inner, canvas, true);
        }
    }
}
