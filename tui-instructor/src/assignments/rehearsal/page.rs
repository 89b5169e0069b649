//! An assignment's page and a quiz's questions, as students see them.

use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::grading::rubric;
use lectern_frontend::features::quizzes::quiz;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Screen, UserInput};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part as _;
use lectern_tui_kit::widgets::markdown::{self, MarkdownView};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::app::{Cx, Instructor, Model};
use crate::assignments::blueprint::Blueprint;
use crate::ui::keys::DETAIL_SCOPE;

/// The title of every pane that shows what students see.
pub const TITLE: &str = lectern_tui_kit::form_screen::STUDENT_VIEW_TITLE;
/// A preview lays out only this many rows ahead, so that a long text doesn't slow down the keys.
pub const PREVIEW_ROWS: u16 = 60;

/// Renders the start of a task. Students don't get its HTML comments.
pub fn task(source: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let start: String = lectern_documents::markdown::without_comments(source)
        .split_inclusive('\n')
        .take(ctx.overflow.lines_needed(PREVIEW_ROWS))
        .collect();
    markdown::lines(&start, width, ctx)
}

pub fn start(blueprint: &Blueprint, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    [header(blueprint, width, ctx), vec![Line::default()], task(&body(blueprint), width, ctx)].concat()
}

fn header(blueprint: &Blueprint, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let Some(settings) = &blueprint.assignment.settings else { return Vec::new() };
    let points = Span::styled(lectern_frontend::text::with_points(settings.points_possible), ctx.theme.dim);
    let mut lines = ctx.facts([Span::styled(settings.title.clone(), ctx.theme.title), points], width);
    let dates = [("opens", settings.unlock_at_ms), ("due", settings.due_at_ms), ("closes", settings.lock_at_ms)];
    lines.extend(
        ctx.facts(dates.into_iter().filter_map(|(name, ms)| Some(format!("{name} {}", ctx.time_and_zone(ms?)))), width),
    );
    let mut facts = match &blueprint.quiz {
        Some(quiz) if quiz.revision == 0 => Vec::new(),
        Some(quiz) => quiz::describe_rules(quiz, &[]),
        None => vec![format!("accepts {}", assignment::accepted(settings))],
    };
    facts.extend(blueprint.assignment.attachments.iter().map(|file| file.name.clone()));
    lines.extend(text::wrapped(&facts.join(&format!(" {} ", ctx.glyphs.separator)), width, ctx.theme.dim));
    lines
}

fn body(blueprint: &Blueprint) -> String {
    let task = lectern_documents::markdown::without_comments(
        blueprint.assignment.settings.as_ref().map_or("", |it| &it.description),
    );
    if blueprint.rubric.criteria.is_empty() {
        task.into_owned()
    } else {
        format!("{task}\n\n{}", rubric::to_markdown(&blueprint.rubric))
    }
}

/// Shows the whole page.
pub struct PageScreen {
    blueprint: Blueprint,
    text: MarkdownView,
}

impl PageScreen {
    pub fn new(blueprint: Blueprint) -> Self {
        Self { text: MarkdownView::new(&body(&blueprint)), blueprint }
    }
}

impl Screen<Instructor> for PageScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&DETAIL_SCOPE, "as a student")
    }

    fn act(&mut self, action: &Action, _cx: &mut Cx<'_>) -> bool {
        self.text.act(action)
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_>) {
        if let UserInput::Mouse(event) = input {
            self.text.mouse(event);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let below = canvas.header(area, header(&self.blueprint, area.width, canvas.ctx));
        let inner = canvas.text_pane(below, TITLE, true);
        self.text.view(inner, canvas, true);
    }
}
