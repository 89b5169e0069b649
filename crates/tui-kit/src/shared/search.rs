//! The search screen. Results update as the user types, and opening a result shows the matching page.

use std::marker::PhantomData;

use crossterm::event::{KeyCode, KeyEvent, MouseEvent};
use lectern_cli::courses::search::{kind, location};
use lectern_proto::v1::{self, SearchKind};
use lectern_session::Session;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::discussion::{self, ThreadScreen};
use super::material::ReaderScreen;
use super::{SharedScreens, call};
use crate::action::{Action, BACK, DOWN, Group, OPEN, REFRESH, Scope, TOP, UP};
use crate::program::{Program, Reply};
use crate::remote::{Failure, RequestId};
use crate::render_context::{Canvas, RenderContext};
use crate::screen::{Cx, Screen, Tone};
use crate::text;
use crate::widgets::line::LineInput;
use crate::widgets::list::List;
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
/// The maximum number of hits to request.
const MAX_HITS: u32 = 40;

/// The effects of the search screen.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Run a search.
    Find {
        /// The query, as the user typed it.
        query: String,
        /// The slug of the course to search, or empty for all courses.
        course: String,
    },
    /// Load a material in order to open it at a page.
    Material {
        /// The course's slug.
        course: String,
        /// The material's id or slug.
        id: String,
        /// The page to open.
        page: u32,
    },
}

/// The results of the search effects.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// Hits, best first.
    Found(Result<v1::SearchResponse, Failure>),
    /// A material to be opened.
    Material(Result<Box<MaterialAtPage>, Failure>),
}

/// A material and the page at which to open it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MaterialAtPage {
    /// The course's slug.
    pub course: String,
    /// The material.
    pub material: v1::Material,
    /// The page to open.
    pub page: u32,
}

/// Performs a search effect and sends the result to `reply`.
pub async fn perform<P: SharedScreens>(session: &Session, effect: Effect, reply: &Reply<P>) {
    let message =
        match effect {
            Effect::Find { query, course } => {
                let request = v1::SearchRequest { query, course, limit: MAX_HITS, ..Default::default() };
                Message::Found(call(session, request, reply).await)
            }
            Effect::Material { course, id, page } => {
                let request = v1::GetMaterialRequest { course: course.clone(), material: id };
                let found = call(session, request, reply).await;
                Message::Material(found.map(|found| {
                    Box::new(MaterialAtPage { course, material: found.material.unwrap_or_default(), page })
                }))
            }
        };
    reply.send(P::message(super::Message::Search(message))).await;
}

/// Opens a loaded material in the reader, or shows the error if loading failed.
pub(super) fn open_material<P: SharedScreens>(found: Result<Box<MaterialAtPage>, Failure>, cx: &mut Cx<'_, P>) {
    match found {
        Ok(opened) => {
            let MaterialAtPage { course, material, page } = *opened;
            cx.push(ReaderScreen::at_page(&course, material, page));
        }
        Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
    }
}

/// The search screen: a query input with the results below it.
pub struct SearchScreen<P> {
    /// The slug of the course to search, or empty for all courses.
    course: String,
    query_input: LineInput,
    list: List<v1::SearchHit, v1::SearchResponse>,
    /// Whether the query has changed. If so, the next results reset the selection to the best hit.
    is_new_query: bool,
    program: PhantomData<fn() -> P>,
}

impl<P> SearchScreen<P> {
    /// Creates a search in the course with the slug `course`, or in all courses if `course` is empty.
    pub fn new(course: &str) -> Self {
        let key = |hit: &v1::SearchHit| format!("{} {} {}", kind(hit), location(hit), hit.id);
        let table = Table::new(columns(), key, "No results.");
        Self {
            course: course.to_owned(),
            query_input: LineInput::default(),
            list: List::with_rows(table, "the results", |found: &v1::SearchResponse| found.hits.clone()),
            is_new_query: false,
            program: PhantomData,
        }
    }
}

impl<P: SharedScreens> SearchScreen<P> {
    fn search(&mut self, cx: &mut Cx<'_, P>) {
        self.is_new_query = true;
        let query = self.query_input.text().to_owned();
        if query.trim().is_empty() {
            self.list.set_cached(Some(v1::SearchResponse::default()));
            return;
        }
        let effect = Effect::Find { query, course: self.course.clone() };
        self.list.ask(cx, P::effect(super::Effect::Search(effect)));
    }

    fn open(&self, cx: &mut Cx<'_, P>) {
        let Some(hit) = self.list.selected() else { return };
        let course = hit.course_slug.clone();
        match hit.kind() {
            SearchKind::Material => {
                let effect = Effect::Material { course, id: hit.id.clone(), page: hit.page.max(1) };
                cx.request_shared(super::Effect::Search(effect));
            }
            SearchKind::Announcement => {
                cx.request_discussion(discussion::Effect::Announcement { course, id: hit.id.clone() });
            }
            SearchKind::Assignment => P::open_assignment(cx, &course, &hit.slug),
            SearchKind::Thread => {
                let thread = v1::Thread {
                    course_slug: course,
                    number: hit.thread_number,
                    title: hit.title.clone(),
                    ..Default::default()
                };
                cx.push(ThreadScreen::new(thread, None, P::ROLE));
            }
            SearchKind::Unspecified => {}
        }
    }
}

impl<P: SharedScreens> Screen<P> for SearchScreen<P> {
    fn scope(&self) -> &'static Scope {
        &SCOPE
    }

    fn title(&self, _model: &P::Model) -> String {
        "find".into()
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        let no_selection = matches!(*action, OPEN_HIT | NEXT_HIT | PREVIOUS_HIT) && self.list.selected().is_none();
        no_selection.then(|| "No result is selected.".into())
    }

    fn opened(&mut self, _cx: &mut Cx<'_, P>) {}

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match *action {
            NEXT_HIT => return self.list.act(&DOWN),
            PREVIOUS_HIT => return self.list.act(&UP),
            OPEN_HIT | OPEN => self.open(cx),
            REFRESH => self.search(cx),
            BACK if !self.query_input.text().is_empty() => {
                self.query_input.set("");
                self.search(cx);
            }
            _ => return false,
        }
        true
    }

    fn text_focus(&self) -> bool {
        true
    }

    fn key(&mut self, key: KeyEvent, cx: &mut Cx<'_, P>) {
        match key.code {
            KeyCode::PageDown => drop(self.list.act(&crate::action::PAGE_DOWN)),
            KeyCode::PageUp => drop(self.list.act(&crate::action::PAGE_UP)),
            _ => match self.query_input.key(key) {
                Outcome::Chosen => self.open(cx),
                Outcome::Changed => self.search(cx),
                _ => {}
            },
        }
    }

    fn paste(&mut self, pasted: &str, cx: &mut Cx<'_, P>) {
        self.query_input.paste(pasted);
        self.search(cx);
    }

    fn mouse(&mut self, event: MouseEvent, cx: &mut Cx<'_, P>) {
        if self.list.mouse(event) == Outcome::Chosen {
            self.open(cx);
        }
    }

    fn received(&mut self, request: RequestId, message: P::Message, cx: &mut Cx<'_, P>) {
        let message = match P::into_shared(message) {
            Some(super::Message::Search(message)) => message,
            Some(super::Message::Discussion(discussion::Message::Announcement(found))) => {
                return discussion::open_announcement(found, cx);
            }
            _ => return,
        };
        match message {
            Message::Found(result) => {
                self.list.finish(request, result);
                // If the user has cleared the query, discard results that arrive late. They would be hidden, but Enter
                // could still open them.
                if self.list.is_stale() || self.query_input.text().trim().is_empty() {
                    self.search(cx);
                } else if std::mem::take(&mut self.is_new_query) {
                    self.list.act(&TOP);
                }
            }
            Message::Material(found) => open_material(found, cx),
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
        let fragment = text::clean(&part.text);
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
