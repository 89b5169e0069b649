//! The finder: a search box for the current screen's commands and for *places*, which are destinations such as courses
//! and assignments. It previews the selected result. It also lists the program's tasks, and asks which place one is for.

use std::collections::BTreeMap;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseEvent};
use nucleo_matcher::pattern::{AtomKind, CaseMatching, Normalization, Pattern};
use nucleo_matcher::{Config, Matcher, Utf32Str};
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::{App, Overlay};
use crate::action::{Action, NAVIGATION_ACTIONS, PAGE_DOWN, PAGE_UP, PALETTE};
use crate::place::{PAGE, Place, THREAD, Task};
use crate::program::Program;
use crate::render_context::{Canvas, RenderContext};
use crate::text;
use crate::widgets::cursor::Cursor;
use crate::widgets::preview::{Preview, beside, content_width};
use crate::widgets::{Outcome, markdown};

/// The finder's width and height, if the terminal is large enough.
const MAX_SIZE: (u16, u16) = (180, 40);
/// If the preview doesn't fit beside the results, it goes below them, provided that the finder has this many rows.
const MIN_STACKED_HEIGHT: u16 = 15;
/// Only this many lines of a preview's Markdown are laid out, so that a long page doesn't slow down typing.
const MAX_PREVIEW_LINES: usize = 60;

/// Words that say nothing about which task the user means.
const FILLERS: [&str; 15] =
    ["a", "an", "the", "my", "to", "for", "of", "in", "on", "i", "do", "how", "is", "are", "was"];
/// A shorter word starts too many others to suggest a task by itself.
const MIN_TELLING_BYTES: usize = 3;

/// The finder's state.
pub(super) struct Finder {
    query: String,
    items: Vec<Item>,
    /// The indexes of the items that match the query, best first.
    matches: Vec<usize>,
    cursor: Cursor,
    /// The last argument passed to [`Program::place_selected`]. Prevents reporting the same selection twice.
    announced: Option<Place>,
    /// The task for which the user is choosing a place.
    task: Option<usize>,
    title: String,
}

/// The action to run or the destination to open when the user chooses an item.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Choice {
    Action(&'static Action),
    Home,
    Place(Place),
    /// One of the program's tasks, by index.
    Task(usize),
    /// A task, and the place to do it for.
    Target(usize, Place),
}

/// The result of an input to the finder.
pub(super) enum KeyOutcome {
    Stay,
    Close,
    Choose(Choice),
}

/// A row of the finder.
#[derive(Debug)]
pub(super) struct Item {
    choice: Choice,
    /// The row's main text: a destination's title, or an action's label.
    title: String,
    /// The dimmed text after the title: a destination's name, such as `cs101/hw1`, or an action's help text.
    detail: String,
    /// The text at the right edge: a destination's kind, such as `assignment`, or an action's key binding.
    hint: String,
    /// The title, name and keywords that queries are matched against, in lower case and without accents.
    folded: [String; 3],
}

/// How well an item matches the query, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Exact,
    Prefix,
    TaskTitle,
    /// A prefix of a page's title or name, if the query is also whole words of a task's title.
    SharedPrefix,
    Words,
    TaskWords,
    Keywords,
}

impl Item {
    fn place(place: Place) -> Self {
        Self {
            title: text::clean(if place.title.is_empty() { &place.name } else { &place.title }),
            detail: text::clean(&place.name),
            hint: place.kind.to_owned(),
            folded: [&place.title, &place.name, &place.keywords].map(|field| text::folded(field)),
            choice: Choice::Place(place),
        }
    }

    fn task<P: Program>(index: usize, task: &Task<P>) -> Self {
        let command: Vec<&str> =
            task.command.split(' ').take_while(|word| word.starts_with(char::is_lowercase)).collect();
        let command = command.join(" ");
        Self {
            choice: Choice::Task(index),
            title: task.title.into(),
            detail: format!("$ {command}"),
            hint: "task".into(),
            folded: [task.title, &command, task.words].map(text::folded),
        }
    }

    fn is_place(&self, kind: &str) -> bool {
        matches!(&self.choice, Choice::Place(place) if place.is(kind))
    }

    /// Returns true if this is a task whose title has each word of `query` as a whole word.
    fn is_task_with_words(&self, query: &str) -> bool {
        let has = |word: &str| self.folded[0].split(' ').any(|it| it == word);
        matches!(self.choice, Choice::Task(_)) && query.split_whitespace().all(has)
    }

    /// Ranks a task. Each word of the query, or its singular, must start one of the task's words.
    fn rank_task(&self, query: &str) -> Option<Rank> {
        let is_in = |fields: &[String]| {
            let has = |stem: &str| fields.iter().flat_map(|field| field.split(' ')).any(|word| word.starts_with(stem));
            let mut words = query.split_whitespace().filter(|word| !FILLERS.contains(word)).peekable();
            words.peek().is_some()
                && words.all(|word| has(word.strip_suffix('s').filter(|stem| stem.len() > 2).unwrap_or(word)))
        };
        if self.folded[0] == query {
            Some(Rank::Exact)
        } else if is_in(&self.folded[..1]) {
            Some(Rank::TaskTitle)
        } else {
            is_in(&self.folded).then_some(Rank::TaskWords)
        }
    }

    fn action(action: &'static Action, key: String) -> Self {
        let title = action.label.trim_end_matches([' ', '…']);
        Self {
            choice: Choice::Action(action),
            title: title.to_owned(),
            detail: action.help.to_owned(),
            hint: key,
            folded: [title, "", action.help].map(text::folded),
        }
    }

    /// Returns how well the item matches `query`, which must be in lower case and without accents. The last segment of
    /// a name also counts as the name, so `hw2` is an exact match for `cs101/hw2`.
    fn rank(&self, query: &str) -> Option<Rank> {
        if matches!(self.choice, Choice::Task(_)) {
            return self.rank_task(query);
        }
        let [title, name, keywords] = self.folded.each_ref().map(String::as_str);
        let names = [title, name, name.rsplit('/').next().unwrap_or(name)];
        let has_words =
            |fields: &[&str]| query.split_whitespace().all(|word| fields.iter().any(|field| field.contains(word)));
        if names.contains(&query) {
            Some(Rank::Exact)
        } else if matches!(self.choice, Choice::Action(_)) && title.starts_with("delete ") {
            // A hasty Enter must not start deleting something that the user didn't name.
            has_words(&[title, name, keywords]).then_some(Rank::Keywords)
        } else if names.iter().any(|it| it.starts_with(query)) {
            Some(Rank::Prefix)
        } else if has_words(&[title, name]) {
            Some(Rank::Words)
        } else {
            has_words(&[title, name, keywords]).then_some(Rank::Keywords)
        }
    }
}

/// Returns the indexes of the items that match `query`, best first. Fuzzy matches are returned only if no item contains
/// the query's words.
fn search(query: &str, items: &[Item]) -> Vec<usize> {
    let query = text::folded(query.trim());
    if query.is_empty() {
        return (0..items.len()).collect();
    }

    // `extension` means "Give an extension" rather than the list "Extension requests".
    let names_task = items.iter().any(|item| item.is_task_with_words(&query));
    let rank = |item: &Item| match item.rank(&query) {
        Some(Rank::Prefix) if names_task && item.is_place(PAGE) => Some(Rank::SharedPrefix),
        other => other,
    };

    let found = items.iter().enumerate().filter_map(|(at, item)| Some((rank(item)?, at)));
    let (mut threads, mut ranked): (Vec<_>, Vec<_>) = found.partition(|(_, at)| items[*at].is_place(THREAD));
    // The last words may name a task's place, as in `publish homework 2`.
    for (end, _) in query.rmatch_indices(' ') {
        if !ranked.is_empty() {
            break;
        }
        let tasks = items.iter().enumerate().filter(|(_, item)| matches!(item.choice, Choice::Task(_)));
        ranked.extend(tasks.filter_map(|(at, item)| Some((item.rank(&query[..end])?, at))));
    }
    ranked.sort_unstable();
    threads.sort_unstable();
    ranked.extend(threads);
    if !ranked.is_empty() {
        return ranked.into_iter().map(|(_, at)| at).collect();
    }
    let pattern = Pattern::new(&query, CaseMatching::Ignore, Normalization::Smart, AtomKind::Fuzzy);
    let (mut matcher, mut buffer) = (Matcher::new(Config::DEFAULT), Vec::new());
    let mut scored = Vec::new();
    for (at, item) in items.iter().enumerate() {
        let both = item.folded[..2].join(" ");
        let score = pattern.score(Utf32Str::new(&both, &mut buffer), &mut matcher);
        scored.extend(score.map(|score| (std::cmp::Reverse(score), at)));
    }
    if scored.is_empty() {
        return closest_tasks(&query, items);
    }

    scored.sort_unstable();
    scored.into_iter().map(|(_, at)| at).collect()
}

/// Returns the tasks that have some of the query's words, best first. People use words that no task has, as in `forgive
/// late penalty`. A word counts for more if few tasks have it.
fn closest_tasks(query: &str, items: &[Item]) -> Vec<usize> {
    let mut scores: BTreeMap<usize, usize> = BTreeMap::new();
    for word in query.split_whitespace().filter(|word| word.len() >= MIN_TELLING_BYTES) {
        let has_word = |at: &usize| matches!(items[*at].choice, Choice::Task(_)) && items[*at].rank(word).is_some();
        let tasks: Vec<usize> = (0..items.len()).filter(has_word).collect();
        for at in &tasks {
            *scores.entry(*at).or_default() += items.len() / tasks.len();
        }
    }

    let mut closest: Vec<usize> = scores.keys().copied().collect();
    closest.sort_by_key(|at| std::cmp::Reverse(scores[at]));
    closest
}

impl Finder {
    pub(super) fn new(items: Vec<Item>) -> Self {
        Self {
            query: String::new(),
            matches: search("", &items),
            items,
            cursor: Cursor::default(),
            announced: None,
            task: None,
            title: "Search pages and commands".into(),
        }
    }

    pub(super) fn for_task(task: usize, title: String, items: Vec<Item>) -> Self {
        Self { task: Some(task), title, ..Self::new(items) }
    }

    /// Returns the end of the query that names one of the selected task's `targets`.
    ///
    /// It can include the task's last keyword: `grade homework 2` means Homework 2, not Lab 2.
    pub(super) fn words_for(&self, targets: &[Item]) -> &str {
        let query = self.query.trim_end();
        let unused = self.unused_words();
        let used = query.strip_suffix(unused).unwrap_or_default().trim_end();
        let Some(at) = used.rfind(' ') else { return unused };

        let longer = &query[at + 1..];
        let folded = text::folded(longer);
        let is_title = targets.iter().any(|target| target.folded[0].starts_with(&folded));
        if is_title && !unused.is_empty() { longer } else { unused }
    }

    /// Returns the end of the query that the selected item doesn't match.
    fn unused_words(&self) -> &str {
        let matches =
            |end: &usize| self.selected().is_some_and(|item| item.rank(&text::folded(&self.query[..*end])).is_some());
        let mut ends = std::iter::once(self.query.len()).chain(self.query.rmatch_indices(' ').map(|(at, _)| at));
        ends.find(matches).map_or("", |end| self.query[end..].trim())
    }

    fn selected(&self) -> Option<&Item> {
        self.matches.get(self.cursor.selected()).map(|at| &self.items[*at])
    }

    fn choose(&self) -> KeyOutcome {
        self.selected().map_or(KeyOutcome::Stay, |item| KeyOutcome::Choose(item.choice.clone()))
    }

    fn edit_query(&mut self, edit: impl FnOnce(&mut String)) {
        edit(&mut self.query);
        self.matches = search(&self.query, &self.items);
        self.cursor.select(0, self.matches.len());
    }

    /// Replaces the items. If the user has moved the cursor, it stays on its item.
    fn set_items(&mut self, items: Vec<Item>) {
        let key = |item: &Item| (item.title.clone(), item.detail.clone(), item.hint.clone());
        let selected = self.selected().filter(|_| self.cursor.selected() > 0).map(key);
        self.matches = search(&self.query, &items);
        let row = selected.and_then(|selected| self.matches.iter().position(|at| key(&items[*at]) == selected));
        self.cursor.select(row.unwrap_or(0), self.matches.len());
        self.items = items;
    }

    pub(super) fn key(&mut self, key: KeyEvent, chord: &str) -> KeyOutcome {
        let count = self.matches.len();
        match (key.code, chord) {
            (_, "esc" | "ctrl-c") => return KeyOutcome::Close,
            (_, "enter") => return self.choose(),
            (_, "down" | "ctrl-n" | "tab") => self.cursor.move_by(1, count),
            (_, "up" | "ctrl-p" | "shift-tab") => self.cursor.move_by(-1, count),
            (_, "pagedown") => drop(self.cursor.act(&PAGE_DOWN, count)),
            (_, "pageup") => drop(self.cursor.act(&PAGE_UP, count)),
            (_, "ctrl-u") => self.edit_query(String::clear),
            (_, "ctrl-w") => {
                self.edit_query(|query| query.truncate(query.trim_end().rfind(' ').map_or(0, |at| at + 1)));
            }
            (KeyCode::Backspace, _) | (_, "ctrl-h") => self.edit_query(|query| {
                query.pop();
            }),
            (KeyCode::Char(letter), _) if !key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) => {
                self.edit_query(|query| query.push(letter));
            }
            _ => {}
        }
        KeyOutcome::Stay
    }

    pub(super) fn paste(&mut self, pasted: &str) {
        self.edit_query(|query| query.push_str(&text::clean(pasted)));
    }

    pub(super) fn mouse(&mut self, event: MouseEvent) -> KeyOutcome {
        if self.cursor.mouse(event, self.matches.len()) == Outcome::Chosen { self.choose() } else { KeyOutcome::Stay }
    }

    fn view_results(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let inner = canvas.pane(area, &self.title, true);
        let count = format!("{}/{}", self.matches.len(), self.items.len());
        let prompt = right_aligned(inner, &count, theme.dim, canvas);
        canvas.line(prompt, Line::from(vec![Span::styled(": ", theme.key), Span::raw(self.query.clone())]));
        let typed = u16::try_from(text::width(&self.query)).unwrap_or(u16::MAX);
        let column = inner.x.saturating_add(2).saturating_add(typed);
        if inner.height > 0 {
            canvas.cursor = Some(Position::new(column.min(inner.right().saturating_sub(1)), inner.y));
        }
        let list = Rect { y: inner.y.saturating_add(1), height: inner.height.saturating_sub(1), ..inner };
        if self.matches.is_empty() {
            return canvas.line(list, Line::styled("No results.", theme.dim));
        }
        let window = self.cursor.window(list, self.matches.len());
        canvas.scroll_markers(list, window.start > 0, window.end < self.matches.len());
        for (row, at) in list.rows().zip(window) {
            let (item, is_selected) = (&self.items[self.matches[at]], at == self.cursor.selected());
            let hint_style = if matches!(item.choice, Choice::Action(_)) { theme.key } else { theme.info };
            let left = right_aligned(row, &item.hint, hint_style, canvas);
            let mut spans = vec![Span::raw(format!("{} ", if is_selected { canvas.ctx.glyphs.pointer } else { " " }))];
            spans.extend(highlighted(&item.title, &self.query, theme.text, canvas.ctx));
            spans.push(Span::raw("  "));
            spans.extend(highlighted(&item.detail, &self.query, theme.dim, canvas.ctx));
            canvas.line(left, Line::from(spans));
            if is_selected {
                canvas.style(row, theme.selected);
            }
        }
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

impl<P: Program> App<P> {
    /// Returns the finder's items: first the current screen's available actions, then destinations such as courses,
    /// then navigation actions such as scrolling. Navigation comes last because users already know those keys.
    pub(super) fn finder_items(&self) -> Vec<Item> {
        let Some(layer) = self.layers.last() else { return Vec::new() };
        let scope = layer.screen.scope();
        let to_item = |action: &'static Action| {
            let key = if self.is_shadowed(action) { String::new() } else { self.keymap.display_key(scope, action) };
            Item::action(action, key)
        };
        let demo = self.demo_bindings().into_iter().map(|(key, action)| Item::action(action, key.into()));
        // Leave out actions that have identical help text, such as those on the digit keys. They would look like
        // duplicates.
        let is_unique = |action: &Action| scope.actions().filter(|it| it.help == action.help).count() == 1;
        let (moves, others): (Vec<&'static Action>, Vec<&'static Action>) = scope
            .actions()
            .filter(|action| **action != PALETTE && is_unique(action) && self.disabled(action).is_none())
            .partition(|action| NAVIGATION_ACTIONS.contains(action));
        let places = self.nearest_places();
        let home = (self.layers.len() > 1)
            .then(|| Item { choice: Choice::Home, ..Item::place(Place::new("home", "Home", "screen")) });
        let places = home.into_iter().chain(places.into_iter().map(Item::place));
        let tasks = P::tasks(&self.model).iter().enumerate().map(|(index, task)| Item::task(index, task));
        others
            .into_iter()
            .map(to_item)
            .chain(demo)
            .chain(places)
            .chain(tasks)
            .chain(moves.into_iter().map(to_item))
            .collect()
    }

    /// Returns the program's places. Those of the open course come first, because several courses can have an `hw1`.
    fn nearest_places(&self) -> Vec<Place> {
        let mut places = P::places(&self.model);
        let titles: Vec<String> = self.layers.iter().map(|layer| layer.screen.title(&self.model)).collect();
        places.sort_by_cached_key(|place| !titles.iter().any(|title| title.split('/').next() == Some(place.split().0)));
        places
    }

    /// Returns the places that a task can be done for. One that is open comes first.
    pub(super) fn task_targets(&self, index: usize) -> Vec<Item> {
        let Some(task) = P::tasks(&self.model).get(index) else { return Vec::new() };
        let titles: Vec<String> = self.layers.iter().map(|layer| layer.screen.title(&self.model)).collect();
        let mut places = self.nearest_places();
        places.retain(|place| place.is(task.needs));
        places.sort_by_key(|place| {
            !titles.iter().flat_map(|title| title.split(['/', ' '])).any(|word| word == place.split().1)
        });
        places
            .into_iter()
            .map(|place| Item { choice: Choice::Target(index, place.clone()), ..Item::place(place) })
            .collect()
    }

    fn command_lines(
        &self,
        index: usize,
        place: Option<&Place>,
        width: u16,
        ctx: &RenderContext,
    ) -> Vec<Line<'static>> {
        let Some(task) = P::tasks(&self.model).get(index) else { return Vec::new() };
        let command = text::clean(&format!("$ {}", task.command_line(place)));
        let label = Line::styled("Press enter to start. In a shell:", ctx.theme.dim);
        std::iter::once(label).chain(text::wrapped(&command, width, ctx.theme.key)).collect()
    }

    /// Refreshes the open finder's items if there is new data. Calls `Program::place_selected` if the selection has
    /// moved to another destination.
    pub(super) fn sync_finder(&mut self, has_new_data: bool) {
        let Some(Overlay::Finder(Finder { task, .. })) = &self.overlay else { return };
        let items = has_new_data.then(|| task.map_or_else(|| self.finder_items(), |task| self.task_targets(task)));
        let Some(Overlay::Finder(finder)) = &mut self.overlay else { return };
        if let Some(items) = items {
            finder.set_items(items);
        }
        let place = match finder.selected() {
            Some(Item { choice: Choice::Place(place), .. }) if finder.announced.as_ref() != Some(place) => {
                place.clone()
            }
            _ => return,
        };
        finder.announced = Some(place.clone());
        self.with_model(|cx| P::place_selected(&place, cx));
    }

    pub(super) fn view_finder(&self, finder: &Finder, area: Rect, canvas: &mut Canvas<'_>) {
        let window = super::frame::centred(area, MAX_SIZE.0, MAX_SIZE.1);
        canvas.clear(area);
        let (results, preview) = match beside(window, 0, canvas.ctx) {
            (_, None) if window.height >= MIN_STACKED_HEIGHT => {
                let height = window.height * 2 / 5;
                let below = Rect { y: window.bottom() - height, height, ..window };
                (Rect { height: window.height - height, ..window }, Some(below))
            }
            split => split,
        };
        finder.view_results(results, canvas);
        if let Some(area) = preview {
            let preview = finder.selected().map(|item| self.preview(item, content_width(area), canvas.ctx));
            preview.unwrap_or_default().view(area, canvas);
        }
    }

    fn preview(&self, item: &Item, width: u16, ctx: &RenderContext) -> Preview {
        let mut lines = Vec::new();
        match &item.choice {
            Choice::Action(action) => {
                lines.extend(text::wrapped(action.help, width, ctx.theme.text));
                lines.extend(
                    (!item.hint.is_empty()).then(|| Line::styled(format!("Key: {}", item.hint), ctx.theme.dim)),
                );
            }
            Choice::Task(index) => lines = self.command_lines(*index, None, width, ctx),
            Choice::Target(index, place) => {
                lines = ctx.facts(place.facts.iter().map(|fact| text::clean(fact)), width);
                lines.extend(self.command_lines(*index, Some(place), width, ctx));
            }
            Choice::Home => lines.push(Line::raw("Go to the home screen.")),
            Choice::Place(place) => {
                let facts = std::iter::once(&place.name).chain(&place.facts);
                lines = ctx.facts(facts.map(|fact| Span::styled(text::clean(fact), ctx.theme.dim)), width);
                if let Some(source) = P::preview(&self.model, place) {
                    let start: String = source.split_inclusive('\n').take(MAX_PREVIEW_LINES).collect();
                    lines.push(Line::default());
                    lines.extend(markdown::lines(&start, width, ctx));
                }
            }
        }
        Preview { title: item.title.clone(), lines }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::REFRESH;
    use crate::theme::ThemeName;

    fn items() -> Vec<Item> {
        let places = [
            Place::new("cs101/announcements", "Announcements of Introduction to Programming", "tab"),
            Place::new("cs101/hw1", "Minutes and hours", "assignment"),
            Place::new("cs101", "Introduction", "course"),
            Place::new("cs101/notes-1", "Notes 1: Values, with 2 examples", "page"),
            Place::new("cs101/notes-2", "Notes 2: Loops", "page"),
            Place::new("cs101/ada", "Ada Núñez", "student").with_keywords("S-4711"),
        ];
        std::iter::once(Item::action(&REFRESH, "f5".into())).chain(places.map(Item::place)).collect()
    }

    fn find(query: &str) -> Vec<String> {
        let items = items();
        search(query, &items).into_iter().map(|at| items[at].title.clone()).collect()
    }

    #[test]
    fn task_keyword_can_also_name_the_target() {
        let task = Item {
            choice: Choice::Task(0),
            title: "Read".into(),
            detail: String::new(),
            hint: String::new(),
            folded: ["read", "", "notes"].map(text::folded),
        };
        let mut finder = Finder::new(vec![task]);
        finder.paste("read notes 2");
        assert_eq!(finder.words_for(&items()), "notes 2");
        assert_eq!(finder.words_for(&[]), "2");
    }

    #[test]
    fn unknown_word_does_not_hide_tasks() {
        let task = |title: &str| Item {
            choice: Choice::Task(0),
            title: title.into(),
            detail: String::new(),
            hint: String::new(),
            folded: [title, "", ""].map(text::folded),
        };
        let tasks = ["Edit a quiz", "Edit the late rules", "Waive a penalty", "Post grades"].map(task);

        assert_eq!(search("kindly edit this penalty", &tasks), [2, 0, 1]);
        assert!(search("order a pizza", &tasks).is_empty());
    }

    #[test]
    fn query_matches_name_title_or_keyword() {
        for (query, title) in [
            ("hw1", "Minutes and hours"),
            ("cs101", "Introduction"),
            ("Notes 2", "Notes 2: Loops"),
            ("nunez", "Ada Núñez"),
            ("4711", "Ada Núñez"),
            ("reload", "refresh"),
        ] {
            assert_eq!(find(query)[0], title, "{query}");
        }
    }

    /// The query "notes" also fuzzily matches the announcements' title, which contains those letters in order.
    #[test]
    fn fuzzy_matches_are_a_fallback() {
        assert_eq!(find("notes"), ["Notes 1: Values, with 2 examples", "Notes 2: Loops"]);
        assert_eq!(find("mnts hrs")[0], "Minutes and hours");
    }

    #[test]
    fn selected_item_stays_selected_when_items_are_added() {
        let mut finder = Finder::new(items().split_off(3));
        finder.cursor.move_by(2, finder.matches.len());
        finder.set_items(items());
        assert_eq!(finder.selected().unwrap().title, "Notes 2: Loops");
    }

    #[test]
    fn overlapping_query_words_are_highlighted_once() {
        let ctx = RenderContext::new(ThemeName::Dark, false);
        let spans = highlighted("Ünit Notes", "OTES note", ctx.theme.text, &ctx);
        let marked: String = spans.iter().filter(|it| it.style == ctx.theme.accent).map(|it| &*it.content).collect();
        assert_eq!((&*marked, &*Line::from(spans.clone()).to_string()), ("Notes", "Ünit Notes"));
    }
}
