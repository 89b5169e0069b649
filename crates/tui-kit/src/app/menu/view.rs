//! Draws the menu as a popup over the screen.

use ratatui::layout::{Position, Rect};
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use super::item::{Choice, Item};
use super::{Menu, Mode, Row};
use crate::app::App;
use crate::app::frame::centred;
use crate::program::Program;
use crate::render_context::{Canvas, RenderContext};
use crate::selection::Selection;
use crate::widgets::markdown;
use crate::widgets::preview::{MIN_SPLIT_WIDTH, Preview, content_width};
use crate::{catalogue, text};

/// The largest size of the list of keys, and of the search with its preview.
const MAX_KEYS_SIZE: (u16, u16) = (72, 32);
const MAX_SEARCH_SIZE: (u16, u16) = (150, 34);
/// The rows below the list of keys: a rule, and what the selected action does.
const FOOTER_ROWS: u16 = 4;
/// A lower menu has no room for a footer, or for a preview below the results.
const MIN_STACKED_HEIGHT: u16 = 15;
/// A lower pane would lose its border.
const MIN_PANE_HEIGHT: u16 = 4;
/// Only this many lines of a preview's Markdown are laid out, so that a long page doesn't slow down typing.
const MAX_PREVIEW_LINES: usize = 60;

impl<P: Program> App<P> {
    pub(in crate::app) fn view_menu(&self, menu: &Menu, area: Rect, canvas: &mut Canvas<'_>) {
        let window = menu.place_in(area, canvas.ctx.plain);
        canvas.style(area, Style::new().add_modifier(Modifier::DIM));
        if canvas.ctx.plain {
            canvas.clear(area);
        }

        if menu.takes_keys() {
            menu.window.set(window);
            canvas.clear(window);
            self.view_keys(menu, window, canvas);
        } else {
            self.view_search(menu, window, canvas);
        }
    }

    fn view_keys(&self, menu: &Menu, window: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(window, "Keys of this screen", true);
        let footer_rows = if window.height >= MIN_STACKED_HEIGHT { FOOTER_ROWS } else { 0 };
        let list = Rect { height: inner.height.saturating_sub(footer_rows), ..inner };
        menu.view_rows(list, canvas);

        let Some(item) = menu.selected().filter(|_| footer_rows > 0) else { return };
        let footer =
            Rect { x: inner.x + 1, y: list.bottom(), width: inner.width.saturating_sub(2), height: footer_rows };
        let rule = if canvas.ctx.plain { String::new() } else { "─".repeat(footer.width.into()) };
        let lines = self.explain(item, menu, footer.width, canvas.ctx);
        canvas.lines(footer, std::iter::once(Line::styled(rule, canvas.ctx.theme.border)).chain(lines));
    }

    /// Draws the results and the preview at the top of `room`, only as high as they need to be.
    fn view_search(&self, menu: &Menu, room: Rect, canvas: &mut Canvas<'_>) {
        let is_beside = room.width >= MIN_SPLIT_WIDTH && !canvas.ctx.plain;
        let results_width = if is_beside { room.width * 11 / 20 } else { room.width };
        let preview_width = if is_beside { room.width - results_width } else { room.width };
        let preview = menu.selected().map(|item| Preview {
            title: item.title.clone(),
            lines: self.explain(item, menu, content_width(Rect { width: preview_width, ..room }), canvas.ctx),
        });
        let preview = preview.unwrap_or_default();

        let framed = |rows: usize| u16::try_from(rows + 2).unwrap_or(u16::MAX).max(MIN_PANE_HEIGHT);
        let wanted = (framed(menu.rows.len() + 1), framed(preview.lines.len()));
        let (results, preview_area) = if menu.rows.is_empty() {
            (Rect { height: wanted.0.min(room.height), ..room }, Rect { height: 0, ..room })
        } else {
            split_search(room, results_width, wanted)
        };
        menu.window.set(results.union(preview_area));
        canvas.clear(menu.window.get());

        let title = match &menu.mode {
            Mode::Ask(question) => {
                let entry = catalogue::entries::<P>().nth(question.intent.entry);
                format!("{}: which {}?", entry.map_or("", |entry| entry.title), question.kind)
            }
            _ => "Search pages and commands".into(),
        };
        let inner = canvas.pane(results, &title, true);
        menu.view_prompt(inner, canvas);
        menu.view_rows(Rect { y: inner.y.saturating_add(1), height: inner.height.saturating_sub(1), ..inner }, canvas);

        if !preview_area.is_empty() {
            preview.view(preview_area, canvas);
        }
    }

    /// Returns why an item is unavailable, what it does, and how to do the same in a shell.
    fn explain(&self, item: &Item, menu: &Menu, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let is_for_selection = menu.is_for_selection(menu.cursor.selected());
        let mut lines = Vec::new();
        let mut say = |sentence: &str, style: Style| lines.extend(text::wrapped(sentence, width, style));
        if let Some(reason) = item.reason.as_ref().filter(|_| is_for_selection) {
            say(&ctx.key_hint(reason), ctx.theme.warn);
        }

        match &item.choice {
            Choice::Action(action) => {
                say(action.help, ctx.theme.text);
                let keys = self.scope().map_or_default(|scope| self.keymap.keys(scope, action));
                let keys: Vec<String> = keys.iter().map(ToString::to_string).collect();
                if keys.len() > 1 {
                    say(&format!("Keys: {}", keys.join(" ")), ctx.theme.dim);
                }
            }
            Choice::Elsewhere(scope, action) => {
                say(action.help, ctx.theme.text);
                let key = self.keymap.display_key(scope, action);
                say(&format!("Its key is {key} on the screen \"{}\".", scope.title), ctx.theme.dim);
            }
            Choice::Entry(index) => {
                // Below the list of keys, there is room for only one of the reason, the command and the help.
                let is_brief = menu.takes_keys();
                if is_brief && item.reason.is_some() {
                    return lines;
                }

                let help = catalogue::entries::<P>().nth(*index).and_then(catalogue::Entry::help);
                if let Some(help) = help.filter(|_| !is_brief || item.detail.is_empty()) {
                    say(help, ctx.theme.text);
                }
                let is_selected = !item.target.is_empty() && is_for_selection;
                if is_selected && !is_brief {
                    say(&format!("For {}. To choose another, type its name too.", item.target), ctx.theme.dim);
                }
                let selection = if is_selected { self.selection() } else { Selection::default() };
                lines.extend(command_lines::<P>(*index, &selection, width, ctx));
            }
            Choice::Command(command) => {
                say(&format!("{}.", item.title.trim_end_matches('.')), ctx.theme.text);
                lines.extend(shell_lines(&command.line, width, ctx));
            }
            Choice::Numbered(action) => say(action.help, ctx.theme.text),
            Choice::Home(_) => say("Go to the home screen.", ctx.theme.text),
            Choice::Place(place) | Choice::Page(_, place) => {
                let facts = std::iter::once(&place.name).chain(&place.facts);
                lines = ctx.facts(facts.map(|fact| Span::styled(fact.to_owned(), ctx.theme.dim)), width);
                if let Mode::Ask(question) = &menu.mode {
                    let selection = question.intent.selection.clone().with_place(place);
                    lines.extend(command_lines::<P>(question.intent.entry, &selection, width, ctx));
                } else if let Some(source) = P::preview(&self.model, place) {
                    let start: String = source.split_inclusive('\n').take(MAX_PREVIEW_LINES).collect();
                    lines.push(Line::default());
                    lines.extend(markdown::lines(&start, width, ctx));
                }
            }
        }
        lines
    }
}

fn command_lines<P: Program>(
    index: usize,
    selection: &Selection,
    width: u16,
    ctx: &RenderContext,
) -> Vec<Line<'static>> {
    let command = catalogue::entries::<P>().nth(index).and_then(|entry| entry.command_line(selection));
    command.map_or_default(|command| shell_lines(&command, width, ctx))
}

fn shell_lines(command: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    text::wrapped(&format!("$ {command}"), width, ctx.theme.key).collect()
}

/// Returns the areas of the results and of the preview, given the heights that they want. The preview goes beside the
/// results if they leave room, and otherwise below them.
fn split_search(room: Rect, results_width: u16, (results_height, preview_height): (u16, u16)) -> (Rect, Rect) {
    if results_width < room.width {
        let height = results_height.max(preview_height).min(room.height);
        let results = Rect { width: results_width, height, ..room };
        return (results, Rect { x: results.right(), width: room.width - results_width, ..results });
    }

    let reserved = if room.height >= MIN_STACKED_HEIGHT { preview_height.min(room.height / 3) } else { 0 };
    let results = Rect { height: results_height.min(room.height - reserved), ..room };
    let rest = room.height - results.height;
    let height = if rest < MIN_PANE_HEIGHT { 0 } else { preview_height.min(rest) };
    (results, Rect { y: results.bottom(), height, ..room })
}

impl Menu {
    /// Returns the area that the popup may take. In plain mode it fills `area`, because screen readers read whole rows.
    fn place_in(&self, area: Rect, is_plain: bool) -> Rect {
        if is_plain {
            return area;
        }
        let Mode::Keys(pointer) = self.mode else {
            let margin = if area.width > MIN_SPLIT_WIDTH + 8 { 8 } else { 0 };
            return centred(area, MAX_SEARCH_SIZE.0.min(area.width - margin), MAX_SEARCH_SIZE.1);
        };

        let rows = u16::try_from(self.rows.len()).unwrap_or(u16::MAX).saturating_add(2 + FOOTER_ROWS);
        let window = centred(area, MAX_KEYS_SIZE.0, rows.clamp(MIN_STACKED_HEIGHT, MAX_KEYS_SIZE.1));
        pointer.map_or(window, |at| Rect { x: at.x, y: at.y, ..window }.clamp(area))
    }

    /// Returns false if the query names another place for the entry in this row.
    fn is_for_selection(&self, row: usize) -> bool {
        self.names_in(row).is_empty() || !self.item_in(self.rows[row]).is_some_and(Item::is_entry)
    }

    fn view_prompt(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let count = if self.shows_sections() { String::new() } else { format!("{} found", self.listed().count()) };
        let prompt = right_aligned(area, &count, theme.dim, canvas);
        let style = if self.is_query_selected { theme.selected } else { Style::new() };
        canvas.line(prompt, Line::from(vec![Span::styled(": ", theme.key), Span::styled(self.query.clone(), style)]));

        let typed = u16::try_from(text::width(&self.query)).unwrap_or(u16::MAX);
        let column = area.x.saturating_add(2).saturating_add(typed);
        if area.height > 0 {
            canvas.cursor = Some(Position::new(column.min(area.right().saturating_sub(1)), area.y));
        }
    }

    fn view_rows(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        if self.rows.is_empty() {
            self.cursor.hide();
            let advice = if self.query.is_empty() { "" } else { " Press ctrl-u to clear the search." };
            return canvas.line(area, Line::styled(format!("No results.{advice}"), theme.dim));
        }

        let window = self.cursor.window_with_row_above(area, self.rows.len());
        canvas.scroll_markers(area, window.start > 0, window.end < self.rows.len());

        for (line, at) in area.rows().zip(window) {
            let is_selected = at == self.cursor.selected();
            let marker = Span::raw(format!("{} ", if is_selected { canvas.ctx.glyphs.pointer } else { " " }));
            match self.rows[at] {
                Row::Heading(section) => {
                    canvas
                        .line(line, Line::styled(format!(" {}", self.contents.sections[section].heading), theme.title));
                }
                Row::Guesses => canvas.line(line, Line::styled(" Guesses: these match only in part", theme.warn)),
                Row::Item(item) if self.shows_sections() => {
                    let mut spans = vec![marker];
                    spans.extend(action_spans(&self.contents.items[item], self.key_width(item), canvas.ctx));
                    canvas.line(line, Line::from(spans));
                }
                Row::Item(item) => self.view_result(&self.contents.items[item], at, marker, line, canvas),
            }
            if is_selected {
                canvas.style(line, theme.selected);
                // Screen readers read the cursor's line. While the user types, that is the query.
                if canvas.ctx.plain && (self.takes_keys() || self.has_moved) {
                    canvas.cursor = Some(line.as_position());
                }
            }
        }
    }

    /// Returns the width of the widest key in the section that lists the item with this index.
    fn key_width(&self, item: usize) -> usize {
        let section = self.contents.sections.iter().find(|section| section.items.contains(&item));
        let keys =
            section.iter().flat_map(|section| &section.items).map(|at| text::width(&self.contents.items[*at].key));
        keys.max().unwrap_or(0).max(1)
    }

    fn view_result(&self, item: &Item, row: usize, marker: Span<'static>, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let is_for_selection = self.is_for_selection(row);
        let is_unavailable = item.reason.is_some() && is_for_selection;
        let (hint, hint_style) = match &*item.key {
            _ if is_unavailable => ("unavailable", theme.dim),
            key if !key.is_empty() && is_for_selection => (key, theme.key),
            _ => (&*item.kind, theme.info),
        };
        let left = right_aligned(area, hint, hint_style, canvas);

        let detail = if is_for_selection && !item.target.is_empty() { &item.target } else { &item.detail };
        let title_style = if is_unavailable { theme.dim } else { theme.text };
        let mut spans = vec![marker];
        spans.extend(highlighted(&item.title, &self.query, title_style, canvas.ctx));
        spans.push(Span::raw("  "));
        spans.extend(highlighted(detail, &self.query, theme.dim, canvas.ctx));
        canvas.line(left, Line::from(spans));
    }
}

/// Returns an action's row in a section: its key and what it does.
fn action_spans(item: &Item, key_width: usize, ctx: &RenderContext) -> Vec<Span<'static>> {
    let sentence = if item.is_entry() || item.signpost.is_some() { &item.title } else { &item.detail };
    let sentence = sentence.split(". ").next().unwrap_or_default().trim_end_matches('.');
    let key = format!("{}  ", text::pad(&item.key, key_width, ""));

    match &item.reason {
        None => vec![Span::styled(key, ctx.theme.key), Span::styled(sentence.to_owned(), ctx.theme.text)],
        Some(_) if ctx.plain => vec![Span::raw(format!("{key}{sentence} (unavailable)"))],
        Some(_) => vec![
            Span::styled(key, ctx.theme.dim),
            Span::styled(sentence.to_owned(), ctx.theme.dim.add_modifier(Modifier::CROSSED_OUT)),
        ],
    }
}

/// Draws `label` at the right end of the area's first row, and returns the area to its left.
fn right_aligned(area: Rect, label: &str, style: Style, canvas: &mut Canvas<'_>) -> Rect {
    let width = u16::try_from(text::width(label) + 1).unwrap_or(u16::MAX).min(area.width / 3);
    canvas.line(Rect { x: area.right() - width, width, ..area }, Line::styled(label.to_owned(), style));
    Rect { width: area.width.saturating_sub(width + 1), ..area }
}

/// Splits `label` into spans, and highlights the first occurrence of each word of the query.
fn highlighted(label: &str, query: &str, style: Style, ctx: &RenderContext) -> Vec<Span<'static>> {
    // Lowercase only ASCII letters, so that byte offsets in the result are also valid in `label`.
    let (lower, query) = (label.to_ascii_lowercase(), query.to_ascii_lowercase());
    let mut ranges: Vec<(usize, usize)> =
        query.split_whitespace().filter_map(|word| lower.find(word).map(|at| (at, at + word.len()))).collect();
    ranges.sort_unstable();
    let (mut spans, mut done) = (Vec::new(), 0);
    for (start, end) in ranges {
        let (start, end) = (start.max(done), end.max(done));
        spans.push(Span::styled(label[done..start].to_owned(), style));
        spans.push(Span::styled(label[start..end].to_owned(), ctx.theme.accent));
        done = end;
    }
    spans.push(Span::styled(label[done..].to_owned(), style));
    spans
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::theme::ThemeName;

    #[test]
    fn overlapping_query_words_are_highlighted_once() {
        let ctx = RenderContext::new(ThemeName::Dark, false);
        let spans = highlighted("Ünit Notes", "OTES note", ctx.theme.text, &ctx);
        let marked: String = spans.iter().filter(|it| it.style == ctx.theme.accent).map(|it| &*it.content).collect();
        assert_eq!((&*marked, &*Line::from(spans.clone()).to_string()), ("Notes", "Ünit Notes"));
    }
}
