//! The search screen. Results update as the user types, and opening a result shows the matching page.

use std::marker::PhantomData;

use crossterm::event::KeyCode;
use lectern_frontend::features::courses::search::{Search, kind, location};
use lectern_proto::v1;
use lectern_proto::v1::SearchKind;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::discussion::ThreadScreen;
use super::{SharedScreens, discussion, material};
use crate::action::{Action, BACK, DOWN, Group, OPEN, REFRESH, Scope, TOP, UP};
use crate::operation::{Live, LiveData};
use crate::program::Program;
use crate::render_context::{Canvas, RenderContext};
use crate::screen::{About, Cx, Event, Screen, UserInput};
use crate::text;
use crate::widgets::line::LineInput;
use crate::widgets::live_table::LiveTable;
use crate::widgets::table::{Column, Table, Width};
use crate::widgets::{Outcome, Part as _};

/// Open the search.
pub const SEARCH: Action = Action::new(
    "search",
    &["F"],
    "search text",
    "Search the text of materials, assignments, threads and announcements.",
)
.in_bar();
/// Open the search, limited to the current course.
pub const SEARCH_COURSE: Action =
    Action::new("search-course", &["F"], "search text", "Search the text of this course's materials and threads.");
/// Open the selected hit. Works while the user is typing the query.
pub const OPEN_HIT: Action =
    Action::new("open-hit", &["enter"], "open", "Open the selected result at its page.").in_bar().in_text();
/// Select the next hit.
pub const NEXT_HIT: Action = Action::new("next-hit", &["down"], "next", "Go to the next result.").in_bar().in_text();
/// Select the previous hit.
pub const PREVIOUS_HIT: Action =
    Action::new("previous-hit", &["up"], "previous", "Go to the previous result.").in_text();

/// The actions of the search screen.
pub const HITS: Group = Group { name: "search", title: "Search", actions: &[OPEN_HIT, NEXT_HIT, PREVIOUS_HIT] };
/// The scope of [`SearchScreen`].
pub const SCOPE: Scope = Scope { name: "search", title: "Search", groups: &[&HITS] };

/// Roughly how many characters of an excerpt to show before the first match.
const CONTEXT_CHARS: usize = 8;
/// The maximum width of the title in front of the excerpt, in columns.
const MAX_TITLE_WIDTH: usize = 24;
const MAX_HITS: u32 = 40;

/// The search screen: a query input with the results below it.
pub struct SearchScreen<P> {
    /// The slug of the course to search, or empty for all courses.
    course: String,
    query_input: LineInput,
    list: LiveTable<Search, v1::SearchHit>,
    /// Whether the query has changed. If so, the next results reset the selection to the best hit.
    is_new_query: bool,
    /// Whether the user pressed Enter before the query's results arrived.
    opens_best_hit: bool,
    program: PhantomData<fn() -> P>,
}

impl<P> SearchScreen<P> {
    /// Creates a search in the course with the slug `course`, or in all courses if `course` is empty.
    pub fn new(course: &str) -> Self {
        let key = |hit: &v1::SearchHit| format!("{} {} {}", kind(hit), location(hit), hit.id);
        let table = Table::new(columns(), key, "No results.");
        let mut list = LiveTable::with_rows(find(course, ""), table, "the results", |found: &v1::SearchResponse| {
            found.hits.clone()
        });
        // Nothing is searched until the user types.
        *list.live() = Live::default();
        Self {
            course: course.to_owned(),
            query_input: LineInput::default(),
            list,
            is_new_query: false,
            opens_best_hit: false,
            program: PhantomData,
        }
    }
}

impl<P: SharedScreens> SearchScreen<P> {
    fn search(&mut self) {
        self.is_new_query = true;
        self.opens_best_hit = false;
        if self.query_input.text().trim().is_empty() {
            // Also discard results that arrive late. They would be hidden, but Enter could still open them.
            *self.list.live() = Live::default();
            self.list.set_cached(Some(v1::SearchResponse::default()));
        } else {
            self.list.live().set_next(find(&self.course, self.query_input.text()));
        }
    }

    fn awaits_results(&self) -> bool {
        self.is_new_query && !self.query_input.text().trim().is_empty()
    }

    /// Opens the selected hit. The list may still belong to an earlier query, in which case the new best hit opens later.
    fn open_when_current(&mut self, cx: &mut Cx<'_, P>) {
        if self.awaits_results() {
            self.opens_best_hit = true;
        } else {
            self.open(cx);
        }
    }

    fn open(&self, cx: &mut Cx<'_, P>) {
        let Some(hit) = self.list.selected() else { return };
        let course = hit.course_slug.clone();
        match hit.kind() {
            SearchKind::Material => material::open_hit(hit, cx),
            SearchKind::Announcement => discussion::open_announcement(&course, &hit.id, cx),
            SearchKind::Assignment => P::open_assignment(cx, &course, &hit.slug),
            SearchKind::Thread => {
                let thread = v1::Thread {
                    course_slug: course,
                    number: hit.thread_number,
                    title: hit.title.clone(),
                    ..Default::default()
                };
                cx.push(ThreadScreen::new(thread, P::ROLE));
            }
            SearchKind::Unspecified => {}
        }
    }
}

impl<P: SharedScreens> Screen<P> for SearchScreen<P> {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&SCOPE, "find")
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        if *action == OPEN_HIT && self.awaits_results() {
            return None;
        }
        let no_selection = matches!(*action, OPEN_HIT | NEXT_HIT | PREVIOUS_HIT) && self.list.selected().is_none();
        no_selection.then(|| "No result is selected.".into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        vec![&mut self.list]
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match *action {
            NEXT_HIT => return self.list.act(&DOWN),
            PREVIOUS_HIT => return self.list.act(&UP),
            OPEN_HIT | OPEN => self.open_when_current(cx),
            REFRESH => self.search(),
            BACK if !self.query_input.text().is_empty() => {
                self.query_input.replace("");
                self.search();
            }
            _ => return false,
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        true
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        match input {
            UserInput::Key(key) => match key.code {
                KeyCode::PageDown => drop(self.list.act(&crate::action::PAGE_DOWN)),
                KeyCode::PageUp => drop(self.list.act(&crate::action::PAGE_UP)),
                _ => match self.query_input.key(key) {
                    Outcome::Chosen => self.open_when_current(cx),
                    Outcome::Changed => self.search(),
                    _ => {}
                },
            },
            UserInput::Paste(pasted) => {
                self.query_input.paste(pasted);
                self.search();
            }
            UserInput::Mouse(event) => {
                if self.list.mouse(event) == Outcome::Chosen {
                    self.open(cx);
                }
            }
        }
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        if let Event::Answered = event {
            if !self.is_new_query || self.list.live().is_reloading() {
                return;
            }
            self.is_new_query = false;
            self.list.act(&TOP);

            let has_failed = self.list.live().remote().failure().is_some();
            if std::mem::take(&mut self.opens_best_hit) && !has_failed {
                self.open(cx);
            }
        }
    }

    fn view(&self, _model: &<P as Program>::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let title =
            if self.course.is_empty() { "Search all courses".into() } else { format!("Search {}", self.course) };
        let inner = canvas.pane(area, &title, true);
        self.query_input.view("Words: ", inner, canvas, true);
        let dim = canvas.ctx.theme.dim;
        let cursor = canvas.cursor;
        let below = Rect { y: inner.y + 2, height: inner.height.saturating_sub(2), ..inner };
        if self.query_input.text().trim().is_empty() {
            let hint = "Type to search materials, assignments, threads and announcements.";
            canvas.lines(below, text::wrapped(hint, below.width, dim));
        } else {
            let incomplete = self.list.value().is_some_and(|found| found.incomplete);
            let rows = below.height.saturating_sub(u16::from(incomplete));
            self.list.view(Rect { height: rows, ..below }, canvas);
            if incomplete && below.height > 0 {
                let last = Rect { y: below.y + rows, height: 1, ..below };
                canvas.line(last, Line::styled("Still indexing. More results may come soon.", dim));
            }
        }
        canvas.cursor = cursor;
    }
}

fn find(course: &str, words: &str) -> Search {
    Search { query: words.into(), course: course.into(), limit: MAX_HITS, ..Default::default() }
}

fn columns() -> Vec<Column<v1::SearchHit>> {
    type Row = v1::SearchHit;
    vec![
        Column::new("what", Width::Fixed(12), |hit: &Row, ctx| Line::styled(kind(hit), ctx.theme.dim)).drop_order(2),
        Column::new("where", Width::Fixed(26), |hit: &Row, _| Line::raw(location(hit))).drop_order(1),
        Column::new("title and text", Width::Fill(1), title_and_excerpt).min_width(44),
    ]
}

/// Formats a hit's title and excerpt, with the matching words highlighted.
fn title_and_excerpt(hit: &v1::SearchHit, ctx: &RenderContext) -> Line<'static> {
    let theme = ctx.theme;
    let title = text::fit(&text::clean(&hit.title), MAX_TITLE_WIDTH, ctx.glyphs.ellipsis);
    let mut spans = vec![Span::styled(title, theme.title), Span::raw("  ")];
    for (at, part) in hit.excerpt.iter().enumerate() {
        let fragment = part.text.clone();
        let fragment = if at == 0 && !part.found { trim_leading_context(&fragment) } else { fragment };
        spans.push(Span::styled(fragment, if part.found { theme.accent } else { theme.dim }));
    }
    Line::from(spans)
}

/// Shortens the text before the first match to its last few words, so that the match is visible on a narrow screen.
fn trim_leading_context(text: &str) -> String {
    let begin = text.char_indices().rev().nth(CONTEXT_CHARS).map_or(0, |(at, _)| at);
    match text[begin..].find(' ') {
        Some(space) if begin > 0 => format!("…{}", &text[begin + space..]),
        _ => text.to_owned(),
    }
}
