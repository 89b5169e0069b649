//! The builder's screen: the outline of an assignment beside the student's view.

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::operation::{Live, LiveData, Ticket};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::cursor::Cursor;
use lectern_tui_kit::widgets::preview::{Preview, beside, content_width};
use lectern_tui_kit::widgets::{Outcome, markdown};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use super::keys::{BUILDER_SCOPE, MOVE_DOWN, MOVE_UP, REHEARSE};
use super::outline::{self, Part};
use super::picker;
use crate::app::{Cx, Instructor, Job, Model};
use crate::assignments::blueprint::{Blueprint, Load, NO_QUESTIONS};
use crate::assignments::rehearsal::page;
use crate::assignments::{assignment, rehearsal};
use crate::autograding::screen::CheckerScreen;
use crate::quizzes::bank;
use crate::results::policy;
use crate::ui::keys::{ADD, DELETE, EDIT, PUBLISH};
use crate::ui::roles;

/// The width of the pointer and the section's name.
const SECTION_WIDTH: usize = 12;

/// Builds one assignment or quiz.
pub struct BuilderScreen {
    hw: AssignmentRef,
    blueprint: Live<Load>,
    parts: Vec<Part>,
    cursor: Cursor,
    /// The part to select once the assignment has loaded.
    start: Part,
    change: Ticket<()>,
}

impl BuilderScreen {
    pub fn new(hw: AssignmentRef, start: Part) -> Self {
        Self {
            blueprint: Live::new(Load(hw.clone())),
            hw,
            parts: Vec::new(),
            cursor: Cursor::default(),
            start,
            change: Ticket::default(),
        }
    }

    fn selected(&self) -> &Part {
        self.parts.get(self.cursor.selected()).unwrap_or(&self.start)
    }

    fn open(&self, part: &Part, blueprint: &Blueprint, cx: &mut Cx<'_>) {
        match (part, part.form(blueprint)) {
            (_, Some(form)) => cx.push(form),
            (Part::Task, _) => cx.push(assignment::form::edit(&blueprint.assignment, cx.model)),
            (Part::Dates, _) => cx.push(assignment::form::edit_dates(&blueprint.assignment, cx.model)),
            _ if blueprint.quiz.is_some() => cx.push(picker::list(&self.hw)),
            _ => cx.push(CheckerScreen::new(self.hw.clone())),
        }
    }

    /// Returns the position in its list that a move takes the selected part to.
    fn destination(&self, action: &Action, blueprint: &Blueprint) -> Option<usize> {
        self.selected().index(blueprint)?;
        let row = self.cursor.selected().checked_add_signed(if *action == MOVE_UP { -1 } else { 1 })?;
        self.parts.get(row)?.index(blueprint)
    }

    fn deletion(&self, blueprint: &Blueprint) -> Option<Job> {
        let part = self.selected();
        let consequence = match part {
            Part::Criterion(_) => "Its scores no longer count.",
            Part::Test(_) => "Results stay until you rerun the tests.",
            _ => "Questions stay in the question bank.",
        };
        let question = format!("Delete \"{}\" from {}?", part.summary(blueprint)?.0, self.hw.assignment);
        let question = Confirm { question, consequence: consequence.into(), yes: "delete".into() };
        Some(part.relocate(None, blueprint)?.confirm(question))
    }

    /// Returns the kind of part that `a` adds.
    fn new_part(&self, blueprint: &Blueprint) -> Part {
        match self.selected() {
            _ if blueprint.quiz.is_some() => Part::NewQuestion,
            Part::Test(_) | Part::NewTest | Part::TestFiles => Part::NewTest,
            _ => Part::NewCriterion,
        }
    }

    /// Returns the reason why the user's role doesn't allow `action` on the selected part, if it doesn't.
    fn forbidden(&self, action: &Action, blueprint: &Blueprint, model: &Model) -> Option<String> {
        let part = match *action {
            REHEARSE | PUBLISH => return None,
            ADD => &self.new_part(blueprint),
            _ => self.selected(),
        };
        let role = match part {
            Part::Test(_) | Part::NewTest => roles::senders_of::<v1::SetCheckerRequest>,
            Part::Criterion(_) | Part::NewCriterion => roles::rubric_editors,
            _ => roles::assignment_editors,
        };
        role(&Selection::of_assignment(&self.hw), model)
    }

    fn save(&mut self, job: Option<Job>, cx: &mut Cx<'_>) {
        if let Some(job) = job {
            self.change = cx.start(job.saying("Saved."));
        }
    }

    fn view_outline(&self, blueprint: &Blueprint, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let state = if assignment::is_published(&blueprint.assignment) {
            Span::styled("Published: students see each change", ctx.theme.good)
        } else {
            Span::styled(ctx.key_hint(&format!("Not published: press {PUBLISH} to publish")), ctx.theme.warn)
        };
        let facts = [state].into_iter().chain(outline::effect_of_tests(blueprint).map(Span::raw));
        let list = canvas.header(area, ctx.facts(facts, area.width));
        let window = self.cursor.window(list, self.parts.len());
        let first = window.start;
        canvas.scroll_markers(list, first > 0, window.end < self.parts.len());
        for (row, at) in list.rows().zip(window) {
            let part = &self.parts[at];
            let is_selected = at == self.cursor.selected();
            let section =
                if at == first || self.parts[at - 1].section() != part.section() { part.section() } else { "" };
            let head = format!("{} {section}", if is_selected { ctx.glyphs.pointer } else { " " });
            let (label, worth) = part.label(blueprint, ctx);
            let style = if worth.is_empty() && label.starts_with('+') { ctx.theme.dim } else { ctx.theme.text };
            let width = usize::from(row.width).saturating_sub(SECTION_WIDTH + 1);
            let label = text::pad_before(&text::clean(&label), &worth, width, ctx.glyphs.ellipsis);
            canvas.line(
                row,
                vec![
                    Span::styled(text::pad(&head, SECTION_WIDTH, ""), ctx.theme.title),
                    Span::styled(label, style),
                    Span::raw(worth),
                ],
            );
            if is_selected {
                canvas.style(row, ctx.theme.selected);
            }
        }
    }

    fn preview(&self, blueprint: &Blueprint, width: u16, ctx: &RenderContext) -> Preview {
        let lines = match (self.selected(), self.selected().index(blueprint)) {
            (Part::Test(_), Some(at)) => {
                let test = &blueprint.io_tests()[at];
                let mut lines = Vec::new();
                for (label, field) in [("Command", "run"), ("Input", "input"), ("Expected output", "output")] {
                    lines.push(Line::styled(label, ctx.theme.dim));
                    lines.extend(
                        test.get(field)
                            .lines()
                            .take(ctx.overflow.lines_needed(page::PREVIEW_ROWS))
                            .map(|line| Line::raw(line.to_owned())),
                    );
                }
                return Preview { title: if test.is_public { "Public test" } else { "Test" }.into(), lines };
            }
            (Part::Question(number), Some(at)) => {
                let content = blueprint.content(*number).cloned().unwrap_or_default();
                bank::form::preview(&v1::ItemContent { points: blueprint.entries()[at].points, ..content }, width, ctx)
            }
            (Part::Criterion(_), Some(at)) => {
                let rest = v1::Rubric { criteria: blueprint.rubric.criteria[at..].to_vec(), ..Default::default() };
                markdown::lines(&lectern_frontend::features::grading::rubric::to_markdown(&rest), width, ctx)
            }
            _ => page::start(blueprint, width, ctx),
        };
        Preview { title: page::TITLE.into(), lines }
    }
}

impl Screen<Instructor> for BuilderScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&BUILDER_SCOPE, self.hw.to_string())
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        self.blueprint.query().map_or_default(|load| Selection::of_assignment(&load.0))
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        if ![OPEN, ADD, EDIT, DELETE, PUBLISH, REHEARSE, MOVE_UP, MOVE_DOWN].contains(action) {
            return None;
        }
        let Some(blueprint) = self.blueprint.value() else { return Some("The assignment is not loaded yet.".into()) };
        if let Some(reason) = self.forbidden(action, blueprint, model) {
            return Some(reason);
        }

        let is_empty_quiz = blueprint.is_empty_quiz();
        let reason = match (*action, self.selected()) {
            _ if self.change.is_running() => "The last change is still being saved.",
            (REHEARSE, _) if is_empty_quiz => NO_QUESTIONS,
            (PUBLISH, _) if is_empty_quiz && !assignment::is_published(&blueprint.assignment) => NO_QUESTIONS,
            (DELETE, part) if part.index(blueprint).is_none() => "Select a criterion, a test or a question.",
            (DELETE, Part::Criterion(key))
                if blueprint.checker_settings().criteria.iter().any(|it| it.criterion == *key) =>
            {
                "Tests fill this criterion. Change them first."
            }
            (MOVE_UP | MOVE_DOWN, _) if self.destination(action, blueprint).is_none() => "This cannot move there.",
            _ => return None,
        };
        Some(reason.into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.blueprint]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => {
                policy::load(&self.hw.course, cx);
            }
            Event::Resumed => self.blueprint.reload(),
            Event::Answered => {
                if let Some(parts) = self.blueprint.arrived().map(outline::parts) {
                    let row = parts.iter().position(|part| part == self.selected());
                    self.cursor.select(row.unwrap_or(self.cursor.selected()), parts.len());
                    self.parts = parts;
                }
                if self.change.take().is_some() {
                    self.blueprint.reload();
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match (*action, self.blueprint.value()) {
            (OPEN | EDIT, Some(blueprint)) => self.open(self.selected(), blueprint, cx),
            (ADD, Some(blueprint)) => self.open(&self.new_part(blueprint), blueprint, cx),
            (DELETE, Some(blueprint)) => self.save(self.deletion(blueprint), cx),
            (MOVE_UP | MOVE_DOWN, Some(blueprint)) => {
                let destination = self.destination(action, blueprint);
                self.save(destination.and_then(|to| self.selected().relocate(Some(to), blueprint)), cx);
            }
            (PUBLISH, Some(blueprint)) => {
                self.save(Some(assignment::screen::toggle_published(&blueprint.assignment)), cx);
            }
            (REHEARSE, Some(blueprint)) => rehearsal::open(blueprint, cx),
            _ => return self.cursor.act(action, self.parts.len()),
        }
        true
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_>) {
        if let UserInput::Mouse(event) = input
            && self.cursor.mouse(event, self.parts.len()) == Outcome::Chosen
        {
            cx.try_act(self, &OPEN);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let [outline, preview] = if let (left, Some(right)) = beside(area, 0, canvas.ctx) {
            [left, right]
        } else {
            let below = if area.height < 18 { 0 } else { area.height * 2 / 5 };
            Layout::vertical([Constraint::Fill(1), Constraint::Length(below)]).areas(area)
        };
        let inner = canvas.pane(outline, &format!("Build {}", self.hw.assignment), true);
        let content = placeholders::draw_load_state(self.blueprint.remote(), "the assignment", inner, canvas);
        if let Some((content, blueprint)) = content.zip(self.blueprint.value()) {
            self.view_outline(blueprint, content, canvas);
            self.preview(blueprint, content_width(preview), canvas.ctx).view(preview, canvas);
        }
    }
}
