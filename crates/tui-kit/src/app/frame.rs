//! Draws a frame: the title line, the banner, the top screen, the cluster panel, the message line and the key bar.

use lectern_client::cluster::Health;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};

use super::{App, Focus, Layer, Overlay, Toast};
use crate::action::{Action, BACK, CLUSTER, GLOBAL, HELP, PALETTE, QUIT, READ_ON, SORT};
use crate::cluster::panel::{self, Panel};
use crate::program::Program;
use crate::render_context::{Canvas, RenderContext};
use crate::screen::Tone;
use crate::text;

/// The smallest terminal size (columns, rows) at which screens are still readable.
pub const MIN_TERMINAL_SIZE: (u16, u16) = (40, 10);
/// The titles give way to the cluster's status until they have only this many columns.
const MIN_TITLES_WIDTH: usize = 36;

impl<P: Program> App<P> {
    /// Draws a frame into `buf`. Returns the cursor position, or `None` to hide the cursor.
    pub fn view(&self, buf: &mut Buffer) -> Option<Position> {
        let area = buf.area;
        let graphics = if self.overlay.is_some() { self.ctx.graphics.under_dialog() } else { self.ctx.graphics };
        let ctx = RenderContext { now_ms: self.now_ms(), graphics, hints: self.hints(), ..self.ctx.clone() };
        let mut canvas = Canvas::new(buf, &ctx);
        canvas.keymap = Some(&self.keymap);
        if let (Some(scope), Focus::Screen) = (self.scope(), self.focus()) {
            canvas.read_on_key = self.keymap.display_key(scope, &READ_ON);
        }
        self.click_targets.borrow_mut().clear();
        ctx.overflow.start_frame();
        if area.width < MIN_TERMINAL_SIZE.0 || area.height < MIN_TERMINAL_SIZE.1 {
            view_too_small(area, &mut canvas);
            return None;
        }
        let [title, body, message, bar] = split_frame(area);
        let body = self.view_banners(body, &mut canvas);
        let with_panel = panel::split(body, ctx.plain);
        if let Some(demo) = &self.demo {
            demo.is_wide.set(with_panel.0.width < body.width);
        }
        let (screen, dock) = if self.is_panel_open() { with_panel } else { (body, Rect::ZERO) };

        self.view_title(title, &mut canvas);
        self.view_screens(screen, &mut canvas);
        if self.toast.is_none() {
            self.view_demo(message, &mut canvas);
        }
        if self.is_panel_open() {
            // If the terminal is too small for the cluster panel, draw the panel in the message line.
            let dock = if dock.is_empty() { message } else { dock };
            canvas.clear(dock);
            Panel { history: &self.cluster, outbox: P::outbox(&self.model) }.view(dock, &mut canvas);
        }
        self.view_message(message, &mut canvas);
        self.view_bar(bar, &mut canvas);
        // Keep dialogs off the cluster panel if it is at the side. If it is at the bottom, dialogs may cover it, since
        // they need the height.
        self.view_overlay(Rect { width: screen.width, ..body }, &mut canvas);
        canvas.cursor.filter(|at| area.contains(*at))
    }

    /// Draws the top screen and the docked one. Only the focused one shows a cursor and a highlighted border.
    fn view_screens(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let (top, dock) = self.split_for_dock(area);
        self.dock_area.set(dock);
        let top = self.view_below_popup(top, canvas);
        self.top_area.set(top);
        let is_dock_focused = self.is_dock_focused();
        for (layer, area, is_focused) in
            [(self.layers.last(), top, !is_dock_focused), (self.dock.as_ref(), dock, is_dock_focused)]
        {
            let Some(layer) = layer.filter(|_| !area.is_empty()) else { continue };
            let cursor = canvas.cursor;
            canvas.has_focus = is_focused;
            // A home screen explains its selection in panels of its own.
            canvas.has_preview = layer.about(&self.model).is_home;
            layer.screen.view(&self.model, area, canvas);
            if !is_focused {
                canvas.cursor = cursor;
            }
        }
        canvas.has_focus = true;
    }

    fn view_overlay(&self, body: Rect, canvas: &mut Canvas<'_>) {
        if self.overlay.is_some() {
            canvas.cursor = None;
        }
        match &self.overlay {
            None => {}
            Some(Overlay::Menu(menu)) => self.view_menu(menu, body, canvas),
            Some(Overlay::Confirm(question)) => question.view(body, canvas),
            Some(Overlay::Quitting { .. }) => self.view_quitting(body, canvas),
        }
    }

    fn view_quitting(&self, body: Rect, canvas: &mut Canvas<'_>) {
        let window = centred(body, 60.min(body.width), 4.min(body.height));
        canvas.clear(window);
        let inner = canvas.text_pane(window, "", true);
        let pending = match self.pending_writes.len() {
            1 => "1 change is".to_owned(),
            count => format!("{count} changes are"),
        };
        let consequence =
            if lectern_frontend::session::guest::is_on() { "unsaved work is lost" } else { "it may not be saved" };
        canvas.lines(
            inner,
            [
                Line::raw(format!("Quitting once {pending} saved.")),
                Line::styled(format!("Press esc to stay, or q to quit now: {consequence}."), canvas.ctx.theme.dim),
            ],
        );
    }

    fn view_title(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let title = |layer: &Layer<P>| text::clean(&layer.about(&self.model).title);
        let mut titles: Vec<String> = self.layers.iter().map(title).collect();
        if self.layers.last().is_some_and(|layer| layer.about(&self.model).is_home) {
            titles.insert(0, "Lectern".into());
        }
        let from = |first: usize| breadcrumbs(&titles[first..], ctx);

        let room = |titles_width: usize| usize::from(area.width).saturating_sub(titles_width + 1);
        let (free, most) = (room(from(0).width()), room(from(0).width().min(MIN_TITLES_WIDTH)));

        let headline = self.headline(free, most, ctx);
        let headline_width = u16::try_from(text::width(&headline)).unwrap_or(u16::MAX).min(area.width / 2);
        let beside_headline = |room: usize| room.saturating_sub(headline_width.into());
        let area = self.view_health(area, beside_headline(free), beside_headline(most), canvas);
        let right = Rect { x: area.right().saturating_sub(headline_width), width: headline_width, ..area };
        let left = Rect { width: area.width.saturating_sub(headline_width + 1), ..area };
        // If the breadcrumbs don't all fit, show the last ones.
        let fits = |first: &usize| from(*first).width() <= usize::from(left.width);
        let first = (0..titles.len()).find(fits).unwrap_or(titles.len().saturating_sub(1));
        canvas.line(left, from(first));
        self.note_breadcrumbs(&from(first), left);
        canvas.line(right, Line::styled(headline, ctx.theme.dim));
    }

    /// Returns the cluster's health, if the title line has to report it.
    pub fn title_health(&self) -> Option<&Health> {
        let health = self.cluster.health.as_ref().filter(|_| P::REPORTS_CONNECTION)?;
        // Silent servers take seconds to show up in the status, which meanwhile would contradict the warning.
        (!health.is_whole() || !self.link.is_in_outage(self.local_ms)).then_some(health)
    }

    /// Returns the notices and the user's name. The name gives way if that lets the cluster's status fit. There
    /// are `free` columns beside all titles, and `most` if the titles are cut.
    fn headline(&self, free: usize, most: usize, ctx: &RenderContext) -> String {
        let notices = text::clean(&ctx.key_hint(&P::notices(&self.model)));
        let whole = format!("{notices}{}", text::clean(&ctx.key_hint(&P::headline(&self.model))));
        let Some(health) = self.title_health() else { return whole };

        let [status, _] = crate::cluster::title_indicators(health, ctx);
        let fits = |text: &str, room: usize| text::width(text) + status.width() + usize::from(GAP) <= room;
        if !fits(&whole, free) && fits(&notices, most) { notices.trim_end().to_owned() } else { whole }
    }

    /// Records where the titles of the screens below the top one are, so that a click can return to them.
    fn note_breadcrumbs(&self, line: &Line<'_>, area: Rect) {
        let mut titles = Vec::new();
        let mut x = area.x;
        for (at, span) in line.spans.iter().enumerate() {
            let width = u16::try_from(span.width()).unwrap_or(u16::MAX);
            // Every second span is a separator.
            titles.extend((at % 2 == 0).then_some(Rect { x, width, ..area }));
            x = x.saturating_add(width);
        }

        let depths = (0..self.layers.len()).rev();
        self.breadcrumbs.replace(titles.into_iter().rev().zip(depths).skip(1).collect());
    }

    /// Draws the cluster's health at the right end of the title line, and returns the rest of the line. The panel's
    /// key must fit into `free` columns, and the status into `most`. Otherwise, only the dots are drawn.
    fn view_health(&self, area: Rect, free: usize, most: usize, canvas: &mut Canvas<'_>) -> Rect {
        let ctx = canvas.ctx;
        let Some(health) = self.title_health() else { return area };

        let [status, short] = crate::cluster::title_indicators(health, ctx);
        let mut long = status.clone();
        // Hide the panel's shortcut while a text field has focus, since the key would type a character. Clicking the
        // indicator still works.
        let key = self.scope().filter(|_| !self.text_focus()).map(|scope| self.keymap.display_key(scope, &CLUSTER));
        if let Some(key) = key.filter(|key| !key.is_empty()) {
            long.push_span(Span::styled(format!(" {} ", ctx.glyphs.separator), ctx.theme.dim));
            long.push_span(Span::styled(key, ctx.theme.key));

            let label = if self.is_panel_open() { " hide" } else { " dashboard" };
            if long.width() + label.len() + usize::from(GAP) <= free {
                long.push_span(Span::styled(label, ctx.theme.dim));
            }
        }
        let mut forms = [(long, free), (status, most)].into_iter();
        let indicator = forms.find(|(it, room)| it.width() + usize::from(GAP) <= *room).map_or(short, |(it, _)| it);
        let width = u16::try_from(indicator.width()).unwrap_or(u16::MAX).min(area.width);
        let cell = Rect { x: area.right() - width, width, ..area };
        canvas.line(cell, indicator);
        self.click_targets.borrow_mut().push((cell, &CLUSTER));
        Rect { width: area.width.saturating_sub(width + GAP), ..area }
    }

    fn view_message(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        // Leave two columns for the failure glyph in front of the warning.
        let link_warning =
            self.link.warning(self.local_ms, usize::from(area.width).saturating_sub(2), P::outbox(&self.model));
        if let Some(warning) = &link_warning {
            canvas.clear(area);
            canvas.line(area, Line::styled(format!("{} {}", canvas.ctx.glyphs.failed, warning), theme.warn));
        }
        if let Some(title) = self.loading_errand().filter(|_| link_warning.is_none()) {
            canvas.clear(area);
            canvas.line(area, Line::styled(format!("{title}: loading{}", canvas.ctx.glyphs.ellipsis), theme.dim));
        }
        let Some(toast) = &self.toast else { return };
        // The toast may wrap over several rows, but never covers the line with the cursor. If there is a free row above
        // the connection warning, the toast is drawn there. Otherwise the toast replaces the warning.
        let first_free_row = canvas.cursor.map_or(0, |at| at.y + 1).min(area.y);
        let bottom = if link_warning.is_some() && first_free_row < area.y { area.y } else { area.bottom() };
        let max_rows = (bottom - first_free_row).min(MAX_TOAST_ROWS);
        let lines = toast_lines(toast, area.width, max_rows.into(), canvas);
        let rows = u16::try_from(lines.len()).unwrap_or(max_rows);
        let area = Rect { y: bottom.saturating_sub(rows), height: rows, ..area };
        canvas.clear(area);
        canvas.lines(area, lines);
    }

    fn view_bar(&self, area: Rect, canvas: &mut Canvas<'_>) {
        if let Some(overlay) = &self.overlay {
            return view_keys(area, overlay_keys(overlay), canvas);
        }
        let Some(layer) = self.focused() else { return };
        let (scope, typing) = (layer.about(&self.model).scope, layer.is_typing);
        let entry = |action: &'static Action| {
            let key = self.offered_key(scope, action)?.to_string();
            let label = layer.screen.bar_label(action).to_owned();
            let label = if self.ctx.plain { text::with_ascii_symbols(label.into()).to_string() } else { label };
            Some(Entry { action, key, label })
        };
        let mut x = area.x;
        // There is nothing to go back to from the home.
        let quits = layer.about(&self.model).is_home && !typing;
        let actions = scope.actions().filter(|it| it.bar).map(|it| if quits && *it == BACK { &QUIT } else { it });
        let mut entries: Vec<Entry> = actions.filter_map(entry).collect();
        entries.retain(|entry| canvas.can_sort || *entry.action != SORT);
        // Two keys can do the same thing, and the first is enough.
        entries.dedup_by(|next, previous| next.label == previous.label);
        for entry in entries_that_fit(entries, area.width) {
            let cell = Rect { x, width: entry.width(), ..area };
            x = cell.right().saturating_add(GAP);
            self.click_targets.borrow_mut().push((cell, entry.action));
            let theme = canvas.ctx.theme;
            let spans = vec![Span::styled(entry.key, theme.key), Span::styled(format!(" {}", entry.label), theme.bar)];
            canvas.line(cell, Line::from(spans));
        }
    }
}

/// Builds the breadcrumb line. If a title starts with the previous title, that prefix is omitted. For example,
/// `cs101/hw2` is shown as `hw2` when it follows `cs101`.
fn breadcrumbs(titles: &[String], ctx: &RenderContext) -> Line<'static> {
    let mut spans = Vec::new();
    let mut prefix = String::new();
    for (depth, title) in titles.iter().enumerate() {
        let style = if depth + 1 == titles.len() { ctx.theme.accent } else { ctx.theme.dim };
        if depth > 0 {
            spans.push(Span::styled(" / ", ctx.theme.dim));
        }
        let last_part = prefix.split_once('/').map_or("", |(_, rest)| rest);
        let short = title.strip_prefix(last_part).unwrap_or(title).replacen(&prefix, "", 1);
        spans.push(Span::styled(short, style));
        prefix = format!("{title}/");
    }
    Line::from(spans)
}

/// An action's entry in the key bar or in the demo's line.
pub(super) struct Entry {
    pub(super) action: &'static Action,
    pub(super) key: String,
    pub(super) label: String,
}

impl Entry {
    pub(super) fn width(&self) -> u16 {
        u16::try_from(text::width(&self.key) + 1 + text::width(&self.label)).unwrap_or(u16::MAX)
    }
}

/// The number of columns between two entries.
pub(super) const GAP: u16 = 2;

/// Returns the entries that fit into `width` columns, in their original order.
///
/// The Back and Help actions have the highest priority, because they must be visible on every screen. The screen's
/// first action and the action bound to Enter have the next highest priority.
fn entries_that_fit(entries: Vec<Entry>, width: u16) -> Vec<Entry> {
    /// This many of a screen's own actions matter more than sorting.
    const ACTIONS_BEFORE_SORT: usize = 4;

    let first = entries.iter().position(|entry| !GLOBAL.actions.contains(entry.action));
    let rank = |at: usize| match *entries[at].action {
        BACK | QUIT | HELP => 0,
        _ if Some(at) == first || entries[at].key == "enter" => 1,
        PALETTE => 2,
        _ if first.is_some_and(|first| at < first + ACTIONS_BEFORE_SORT) => 3,
        SORT => 4,
        _ => 5,
    };
    let mut kept: Vec<usize> = (0..entries.len()).collect();
    kept.sort_by_key(|at| rank(*at));
    let mut remaining = width.saturating_add(GAP);
    kept.retain(|at| {
        let rest = remaining.checked_sub(entries[*at].width().saturating_add(GAP));
        remaining = rest.unwrap_or(remaining);
        rest.is_some()
    });
    entries.into_iter().enumerate().filter(|(at, _)| kept.contains(at)).map(|(_, entry)| entry).collect()
}

/// Returns the key bar entries for an overlay. The screen's own keys are inactive while an overlay is open.
fn overlay_keys(overlay: &Overlay) -> Vec<(&str, &str)> {
    match overlay {
        Overlay::Confirm(question) => question.keys(),
        Overlay::Menu(menu) if menu.takes_keys() => {
            vec![("enter", "run"), ("up down", "select"), (":", "search everything"), ("esc", "close")]
        }
        Overlay::Menu(_) => vec![("enter", "open"), ("up down", "select"), ("esc", "close")],
        Overlay::Quitting { .. } => vec![("esc", "stay"), ("q", "quit now")],
    }
}

fn view_keys(area: Rect, keys: Vec<(&str, &str)>, canvas: &mut Canvas<'_>) {
    let theme = canvas.ctx.theme;
    let spans = keys.into_iter().flat_map(|(key, label)| {
        [Span::styled(key.to_owned(), theme.key), Span::styled(format!(" {label}  "), theme.bar)]
    });
    canvas.line(area, spans.collect::<Line<'_>>());
}

const MAX_TOAST_ROWS: u16 = 3;

fn toast_lines(toast: &Toast, width: u16, max_rows: usize, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
    let (theme, glyphs) = (canvas.ctx.theme, canvas.ctx.glyphs);
    let sentence = text::clean(&toast.message.replace('\n', "; "));
    let (message, style) = match toast.tone {
        Tone::Plain => (sentence, theme.text),
        Tone::Good => (format!("{} {sentence}", glyphs.done), theme.good),
        Tone::Bad => (format!("{} {sentence}", glyphs.failed), theme.bad),
    };
    let mut lines = text::wrap(&message, width.into());
    if lines.len() > max_rows {
        // Put the overflow into the last row, which is truncated when drawn.
        let last = lines.split_off(max_rows - 1).join(" ");
        lines.push(last);
    }
    lines.into_iter().map(|line| Line::styled(line, style)).collect()
}

fn split_frame(area: Rect) -> [Rect; 4] {
    let row = |y: u16| Rect { y, height: 1, ..area };
    let body = Rect { y: area.y + 1, height: area.height - 3, ..area };
    [row(area.y), body, row(area.bottom() - 2), row(area.bottom() - 1)]
}

fn view_too_small(area: Rect, canvas: &mut Canvas<'_>) {
    let message = format!(
        "This terminal is too small: {}x{} cells, and {}x{} are needed.",
        area.width, area.height, MIN_TERMINAL_SIZE.0, MIN_TERMINAL_SIZE.1
    );
    canvas.lines(area, text::wrap(&message, area.width.into()).into_iter().map(Line::from));
}

/// Returns a rectangle of at most the given size, centred in `area`.
pub(super) fn centred(area: Rect, width: u16, height: u16) -> Rect {
    Rect {
        x: area.x + area.width.saturating_sub(width) / 2,
        y: area.y + area.height.saturating_sub(height) / 2,
        width: width.min(area.width),
        height: height.min(area.height),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::widgets::testing::mono;

    #[test]
    fn breadcrumbs_omit_repeated_prefix() {
        let render = |titles: &[&str]| {
            let titles: Vec<String> = titles.iter().map(|title| (*title).to_owned()).collect();
            breadcrumbs(&titles, &mono()).to_string()
        };
        assert_eq!(render(&["home", "cs101", "cs101/hw2", "draft"]), "home / cs101 / hw2 / draft");
        assert_eq!(render(&["home", "cs101", "grade of cs101/hw2"]), "home / cs101 / grade of hw2");
        assert_eq!(render(&["cs101", "cs101/hw2", "hw2/grading"]), "cs101 / hw2 / grading");
        assert_eq!(render(&["home", "cs101/hw2"]), "home / cs101/hw2");
    }
}
