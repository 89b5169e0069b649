//! A generic screen that shows one item in full, optionally with actions such as deciding a request.

use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::DETAIL_SCOPE;
use super::labels;
use crate::app::FormScreen;
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};

/// Returns the form that an action opens, or `None` if the action has no form.
type FormForAction = Box<dyn Fn(&Action) -> Option<FormScreen>>;

/// Shows labelled values above a scrollable body text.
pub struct DetailScreen {
    title: String,
    times: Vec<(&'static str, i64)>,
    facts: Vec<(&'static str, String)>,
    body: String,
    scroll: Scroll,
    scope: &'static Scope,
    form_for_action: FormForAction,
}

impl DetailScreen {
    /// Creates the screen from (label, value) pairs and the text to show below them.
    pub fn new(title: &str, facts: Vec<(&'static str, String)>, body: String) -> Self {
        Self {
            title: title.to_owned(),
            times: Vec::new(),
            facts,
            body,
            scroll: Scroll::default(),
            scope: &DETAIL_SCOPE,
            form_for_action: Box::new(|_| None),
        }
    }

    /// Enables the actions in `scope`. If `form_for_action` returns a form for an action, that form replaces this
    /// screen.
    #[must_use]
    pub fn with_actions(
        self,
        scope: &'static Scope,
        form_for_action: impl Fn(&Action) -> Option<FormScreen> + 'static,
    ) -> Self {
        Self { scope, form_for_action: Box::new(form_for_action), ..self }
    }

    /// Adds a labelled timestamp, shown above the other values.
    #[must_use]
    pub fn with_time(mut self, label: &'static str, ms: i64) -> Self {
        self.times.push((label, ms));
        self
    }
}

impl Screen<Instructor> for DetailScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(self.scope, self.title.to_lowercase())
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match (self.form_for_action)(action) {
            Some(form) => cx.replace(form),
            None => return self.scroll.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.text_pane(area, &self.title, true);
        let ctx = canvas.ctx;
        let width = usize::from(inner.width);
        let mut lines: Vec<Line<'static>> = Vec::new();
        let times = self.times.iter().map(|(label, ms)| (*label, labels::date_and_distance(*ms, ctx)));
        for (label, value) in times.chain(self.facts.iter().cloned()) {
            let mut rest = text::wrap(&value, width.saturating_sub(11).max(1)).into_iter();
            lines.push(labels::labelled_value(label, rest.next().unwrap_or_default(), ctx));
            lines.extend(rest.map(|line| labels::labelled_value("", line, ctx)));
        }
        if !self.body.is_empty() {
            lines.push(Line::default());
            lines.extend(text::wrap(&self.body, width).into_iter().map(Line::from));
        }
        self.scroll.view(lines.len(), |at| lines[at].clone(), inner, canvas);
    }
}
