//! The screen for reading a material. PDF and plain text are shown page by page, and Markdown is rendered as one
//! document. A page of a PDF can also be shown as a picture.

use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::ops::Range;

use crossterm::event::MouseEventKind;
use lectern_frontend::features::courses::material::MaterialPages;
use lectern_proto::v1;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::pictures::{InlinePictures, PagePicture};
use super::{LinksScreen, READER_SCOPE, SAVE, SHOW_LINKS, Saver, VIEW, list, pictures};
use crate::action::{Action, BACK, DOWN, FIND, Group, NEXT_MATCH, PREVIOUS_MATCH, REFRESH, UP};
use crate::graphics::Graphics;
use crate::operation::Ticket;
use crate::remote::Failure;
use crate::render_context::Canvas;
use crate::screen::{About, Cx, Event, Screen, Tone, UserInput};
use crate::shared::SharedScreens;
use crate::subject::Subject;
use crate::widgets::line::LineInput;
use crate::widgets::markdown::MarkdownView;
use crate::widgets::reader::{Page, Reader};
use crate::widgets::reading::flow;
use crate::widgets::{Outcome, Part};
use crate::{placeholders, text};

/// Go to a page.
pub const GO_TO_PAGE: Action = Action::new("page", &["#"], "go to page", "Go to a page by its number.");
/// Go to the next page.
pub const NEXT_PAGE: Action = Action::new("next-page", &["l", "right"], "next page", "Go to the next page.").in_bar();
/// Go to the previous page.
pub const PREVIOUS_PAGE: Action =
    Action::new("previous-page", &["h", "left"], "previous page", "Go to the previous page.");
/// Go to the next heading.
pub const NEXT_HEADING: Action =
    Action::new("next-heading", &["}"], "next heading", "Go to the next heading.").in_bar();
/// Go to the previous heading.
pub const PREVIOUS_HEADING: Action =
    Action::new("previous-heading", &["{"], "previous heading", "Go to the previous heading.");
/// Switch between the text and the picture of a page.
pub const SHOW_PAGE: Action =
    Action::new("page-picture", &["z"], "picture/text", "Show the page with its formulas and pictures, or its text.")
        .in_bar();
/// Toggle between fitting the whole page on the screen and zooming to the screen's width.
pub const ZOOM: Action =
    Action::new("zoom", &["="], "zoom", "Fit the whole picture on the screen, or only its width.").in_bar();

/// The actions for moving through a material.
pub const TEXT: Group = Group {
    name: "material",
    title: "A material",
    actions: &[SHOW_PAGE, ZOOM, GO_TO_PAGE, NEXT_PAGE, PREVIOUS_PAGE, NEXT_HEADING, PREVIOUS_HEADING],
};

/// The number of Markdown pages to request at once. This is the maximum that a response can hold.
const MAX_PAGES_PER_REQUEST: u32 = 100;
/// The usual line length of text files. The border is left out if it would make such lines wrap.
const TEXT_FILE_WIDTH: u16 = 80;

/// The material's text and the widget that displays it.
enum Text {
    /// PDF or plain text, loaded page by page on demand.
    Paged(Reader),
    /// Markdown, loaded in full and rendered as one document.
    Markdown { view: MarkdownView, pages: BTreeMap<u32, String>, total: Option<u32>, failure: Option<Failure> },
    /// A file without text.
    None,
}

impl Text {
    fn part(&mut self) -> Option<&mut dyn Part> {
        match self {
            Self::Paged(reader) => Some(reader),
            Self::Markdown { view, .. } => Some(view),
            Self::None => None,
        }
    }
}

/// The screen that displays one material.
pub struct ReaderScreen<P> {
    course: String,
    material: v1::Material,
    text: Text,
    /// The page range of each pending request.
    pending_pages: Vec<(Ticket<v1::ReadPagesResponse>, Range<u32>)>,
    page_input: Option<LineInput>,
    saver: Saver,
    marked_opened: bool,
    /// The page to jump to once the page count is known.
    start_page: Option<u32>,
    /// The heading to jump to once the text has loaded.
    start_anchor: String,
    /// The page on which to look for that heading, if the text has pages.
    anchor_page: Option<u32>,
    /// The search excerpt to jump to once the Markdown has loaded.
    start_excerpt: String,
    /// The picture that is shown in place of the text, if any.
    picture: Option<PagePicture>,
    inline_pictures: InlinePictures,
    program: PhantomData<fn() -> P>,
}

impl<P: SharedScreens> ReaderScreen<P> {
    /// Creates a reader for a material in the course with the slug `course`.
    pub fn new(course: &str, material: v1::Material) -> Self {
        let text = match material.kind() {
            _ if list::is_word_document(&material)
                || lectern_frontend::features::courses::material::is_source(&material) =>
            {
                Text::Paged(Reader::default())
            }
            v1::MaterialKind::Pdf | v1::MaterialKind::Text => Text::Paged(Reader::default()),
            _ if lectern_frontend::features::courses::material::is_page(&material) => {
                Text::Markdown { view: MarkdownView::with_links(), pages: BTreeMap::new(), total: None, failure: None }
            }
            _ => Text::None,
        };
        Self {
            course: course.into(),
            marked_opened: material.opened,
            picture: pictures::is_picture(&material).then(|| PagePicture::new(course, &material, 1)),
            inline_pictures: InlinePictures::within(&material),
            material,
            text,
            pending_pages: Vec::new(),
            page_input: None,
            saver: Saver::default(),
            start_page: None,
            start_anchor: String::new(),
            anchor_page: None,
            start_excerpt: String::new(),
            program: PhantomData,
        }
    }

    /// Creates a reader that opens at `page`. The page is ignored if the material has no pages.
    pub fn at_page(course: &str, material: v1::Material, page: u32) -> Self {
        Self { start_page: Some(page), ..Self::new(course, material) }
    }

    /// Creates a reader that opens where a link's fragment points: at a heading, or at a page as in `page=3`.
    pub(super) fn at_anchor(course: &str, material: v1::Material, anchor: String) -> Self {
        let start_page = anchor.strip_prefix("page=").and_then(|page| page.parse().ok());
        Self { start_page, start_anchor: anchor, ..Self::new(course, material) }
    }

    /// Creates a reader that opens at a cited passage.
    pub(super) fn at_citation(course: &str, material: v1::Material, citation: &v1::Citation) -> Self {
        let page = citation.pages.first().copied().unwrap_or(1);
        Self {
            start_anchor: citation.heading.clone(),
            anchor_page: Some(page),
            ..Self::at_page(course, material, page)
        }
    }

    /// Creates a reader that opens at a search hit: at its page, or in Markdown at its paragraph.
    pub(super) fn at_hit(material: v1::Material, hit: &v1::SearchHit) -> Self {
        let mut reader = Self::at_page(&hit.course_slug, material, hit.page.max(1));
        let is_in_title = hit.page == 0;
        if !is_in_title {
            reader.start_excerpt = hit.excerpt.iter().map(|part| part.text.as_str()).collect();
        }
        reader
    }

    /// Switches between the text and the picture of the current page.
    fn toggle_picture(&mut self) {
        if let (None, Text::Paged(reader)) = (self.picture.take(), &self.text) {
            self.picture = Some(PagePicture::new(&self.course, &self.material, reader.current_page()));
        }
    }

    /// Requests the pages and the picture that are needed next.
    fn fetch(&mut self, cx: &mut Cx<'_, P>) {
        if let Some(picture) = &mut self.picture {
            if let Text::Paged(reader) = &self.text {
                picture.go_to_page(reader.current_page());
            }
            picture.fetch(cx);
        }
        let wanted = match &mut self.text {
            Text::Paged(reader) => reader.pages_to_fetch().inspect(|pages| reader.mark_requested(pages.clone())),
            Text::Markdown { pages, total, .. } if self.pending_pages.is_empty() => {
                let next = pages.last_key_value().map_or(1, |(number, _)| number + 1);
                total.is_none_or(|total| next <= total).then_some(next..next + MAX_PAGES_PER_REQUEST)
            }
            Text::Markdown { .. } | Text::None => None,
        };
        if let Some(pages) = wanted {
            let (first, count) = (pages.start, pages.end - pages.start);
            let (course, material) = (self.course.clone(), self.material.slug.clone());
            self.pending_pages
                .push((cx.fetch(MaterialPages { course, material, first_page: first, page_count: count }), pages));
        }
    }

    fn on_pages_loaded(
        &mut self,
        requested: Range<u32>,
        answer: Result<v1::ReadPagesResponse, Failure>,
        cx: &mut Cx<'_, P>,
    ) {
        let succeeded = answer.is_ok();
        match (&mut self.text, answer) {
            (Text::Paged(reader), Ok(answer)) => {
                reader.set_total(answer.total_pages);
                if let Some(page) = self.start_page.take() {
                    reader.go_to_page(page);
                }
                for page in answer.pages {
                    let text = text::clean_body(&page.text);
                    let is_pdf = self.material.kind() == v1::MaterialKind::Pdf;
                    let text = if is_pdf { flow::paragraphs(&text) } else { text };
                    reader.put(&Page { number: page.number, text, scanned: page.scanned });
                    if self.anchor_page == Some(page.number) {
                        self.anchor_page = None;
                        reader.go_to_heading(page.number, &self.start_anchor);
                    }
                }
            }
            (Text::Paged(reader), Err(failure)) => {
                let message = format!("Could not load this page: {}", placeholders::failure_message(&failure));
                reader.mark_failed(requested, &Failure { message, advice: String::new(), ..failure });
            }
            (Text::Markdown { view, pages, total, failure }, Ok(answer)) => {
                *total = Some(answer.total_pages);
                *failure = None;
                // Store missing pages as empty, so that they aren't requested forever.
                pages.extend(
                    requested.take_while(|number| *number <= answer.total_pages).map(|number| (number, String::new())),
                );
                pages.extend(answer.pages.into_iter().map(|page| (page.number, page.text)));
                // Join the pages without a blank line, which would break a formula or table that spans two pages.
                let lines = pages.values().map(|page| page.strip_suffix('\n').unwrap_or(page));
                let text = lines.collect::<Vec<_>>().join("\n");
                view.set(&if list::is_notebook(&self.material) {
                    lectern_documents::extract::notebook_markdown(&text)
                } else {
                    text
                });
                if !self.start_anchor.is_empty() {
                    view.go_to_anchor(&self.start_anchor);
                }
                view.go_to_excerpt(&self.start_excerpt);
                self.inline_pictures.load(&self.course, view, cx);
            }
            (Text::Markdown { failure, .. }, Err(error)) => *failure = Some(error),
            (Text::None, _) => {}
        }
        if succeeded {
            self.mark_opened(cx);
            self.fetch(cx);
        }
    }

    /// Tells the server that the user opened this material, unless that was already done.
    fn mark_opened(&mut self, cx: &mut Cx<'_, P>) {
        if !std::mem::replace(&mut self.marked_opened, true) {
            let (course, material) = (self.course.clone(), self.material.slug.clone());
            cx.try_quietly(v1::MarkOpenedRequest { course, material });
        }
    }

    /// Handles the outcome of a key press in the prompt for a page number. Enter jumps to the page, and leaving the
    /// prompt cancels the jump.
    fn on_page_input(&mut self, outcome: Outcome, cx: &mut Cx<'_, P>) {
        if outcome == Outcome::Left {
            self.page_input = None;
        }
        let (Outcome::Chosen, Some(line), Text::Paged(reader)) = (outcome, &self.page_input, &mut self.text) else {
            return;
        };

        let typed = line.text().trim();
        let number = typed.parse::<u32>().ok();
        if number.is_none() && !typed.is_empty() {
            return cx.toast(Tone::Bad, "Type the number of a page.");
        }

        self.page_input = None;
        let Some(number) = number else { return };
        if let Some(total) = reader.total().filter(|total| !(1..=*total).contains(&number)) {
            return cx.toast(Tone::Bad, format!("There is no page {number}. The last one is {total}."));
        }
        reader.go_to_page(number.max(1));
    }

    fn view_text(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let dim = canvas.ctx.theme.dim;
        if let Some(picture) = &self.picture {
            let title = if let Text::Paged(reader) = &self.text { reader.title() } else { "picture".into() };
            let other_way = if lectern_frontend::session::guest::is_on() {
                "To save it: ssh me@HOST material save COURSE/NAME -o - > FILE"
            } else {
                &canvas.ctx.key_hint(&format!("Press {VIEW} to open the file."))
            };
            return picture.view(&title, other_way, area, canvas);
        }
        let needs_full_width = self.material.kind() == v1::MaterialKind::Text && area.width < TEXT_FILE_WIDTH + 4;
        let area = if needs_full_width { area } else { canvas.text_pane(area, "", true) };
        match &self.text {
            Text::Paged(reader) => reader.view(area, canvas, true),
            Text::Markdown { view, .. } if !view.is_empty() => view.view(area, canvas, true),
            Text::Markdown { failure: Some(failure), .. } => {
                placeholders::draw_failure(failure, "the text", area, canvas);
            }
            Text::Markdown { total: None, .. } => canvas.line(area, Line::styled("Loading the text …", dim)),
            Text::Markdown { .. } => canvas.line(area, Line::styled("This text is empty.", dim)),
            Text::None => {
                let hint = if lectern_frontend::session::guest::is_on() {
                    "To save it: ssh me@HOST material save COURSE/NAME -o - > FILE"
                } else {
                    &canvas.ctx.key_hint(&format!("Press {VIEW} to open it in your own viewer, or {SAVE} to save it."))
                };
                let message = format!("This is a {}, which cannot be read here. {hint}", list::kind(&self.material));
                canvas.lines(area, text::wrapped(&message, area.width, dim));
            }
        }
    }

    fn on_answers(&mut self, cx: &mut Cx<'_, P>) {
        if let Text::Markdown { view, .. } = &mut self.text {
            self.inline_pictures.answered(view, cx);
        }
        if let Some(is_loaded) = self.picture.as_mut().and_then(PagePicture::answered) {
            if is_loaded {
                self.mark_opened(cx);
            }
            self.fetch(cx);
        }
        let mut pending = self.pending_pages.iter_mut().enumerate();
        if let Some((at, answer)) = pending.find_map(|(at, (ticket, _))| Some((at, ticket.take()?))) {
            let (_, requested) = self.pending_pages.remove(at);
            self.on_pages_loaded(requested, answer, cx);
        }
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, P>) {
        if !self.saver.on_outcome(outcome, cx) {
            self.on_page_input(outcome, cx);
            self.fetch(cx);
        }
    }
}

impl<P: SharedScreens> Screen<P> for ReaderScreen<P> {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&READER_SCOPE, &self.material.title)
    }

    fn subject(&self) -> Option<Subject> {
        let page = if let Text::Paged(reader) = &self.text { reader.current_page() } else { 0 };
        let open = v1::OpenPage { material_id: self.material.material_id.clone(), page };
        Some(Subject { reading: Some((self.material.title.clone(), open)), ..Subject::course(&self.course) })
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        let markdown = if let Text::Markdown { view, .. } = &self.text { Some(view) } else { None };
        match (action, &self.text) {
            (&SHOW_PAGE, _) if self.material.kind() != v1::MaterialKind::Pdf => {
                return Some("Only the pages of a PDF can be shown as pictures.".into());
            }
            (&(SHOW_PAGE | ZOOM), _) if Graphics::current() == Graphics::Off => {
                return Some(format!("Pictures are not shown in this terminal. Press {VIEW} to open the file."));
            }
            (&ZOOM, _) if self.picture.is_none() => return Some("No picture is shown.".into()),
            (&(FIND | NEXT_MATCH | PREVIOUS_MATCH), _) if self.picture.is_some() => {
                return Some("A picture can't be searched.".into());
            }
            (&SHOW_LINKS, _) if !markdown.is_some_and(MarkdownView::has_links) => {
                return Some("This text has no links.".into());
            }
            (&(NEXT_HEADING | PREVIOUS_HEADING), _) if !markdown.is_some_and(MarkdownView::has_headings) => {
                return Some("This text has no headings.".into());
            }
            (&(GO_TO_PAGE | NEXT_PAGE | PREVIOUS_PAGE), Text::Markdown { .. } | Text::None) => {
                return Some("This text has no pages.".into());
            }
            (&NEXT_PAGE, Text::Paged(reader)) if reader.total().is_some_and(|last| reader.current_page() >= last) => {
                return Some("This is the last page.".into());
            }
            (&PREVIOUS_PAGE, Text::Paged(reader)) if reader.current_page() <= 1 => {
                return Some("This is the first page.".into());
            }
            _ => {}
        }
        self.saver.disabled(action, self.material.file.as_ref())
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Opened | Event::Resumed => self.fetch(cx),
            Event::Answered => self.on_answers(cx),
            event => self.saver.on(event, cx),
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        let file = self.material.file.as_ref().map(lectern_frontend::features::courses::material::file_to_save);
        if self.saver.act_on_file(action, file.as_ref(), cx) {
            if *action == VIEW {
                self.mark_opened(cx);
            }
            return true;
        }
        match *action {
            BACK if self.page_input.is_some() => self.page_input = None,
            BACK if self.picture.is_none() || matches!(self.text, Text::None) => {
                return self.text.part().is_some_and(|text| text.act(action));
            }
            BACK | SHOW_PAGE => {
                self.toggle_picture();
                self.fetch(cx);
            }
            ZOOM => {
                self.picture.iter_mut().for_each(PagePicture::toggle_zoom);
                self.fetch(cx);
            }
            SHOW_LINKS => {
                if let Text::Markdown { view, .. } = &self.text {
                    cx.push(LinksScreen::new(&self.course, view, Vec::new()).within(self.material.clone()));
                }
            }
            NEXT_HEADING | PREVIOUS_HEADING => {
                if let Text::Markdown { view, .. } = &mut self.text {
                    view.go_to_heading(*action == NEXT_HEADING);
                }
            }
            GO_TO_PAGE => self.page_input = Some(LineInput::default()),
            NEXT_PAGE | PREVIOUS_PAGE => {
                if let Text::Paged(reader) = &mut self.text {
                    let at = reader.current_page();
                    reader.go_to_page(if *action == NEXT_PAGE { at + 1 } else { at.saturating_sub(1) });
                }
                self.fetch(cx);
            }
            REFRESH => {
                match &mut self.text {
                    Text::Paged(reader) => reader.retry(),
                    Text::Markdown { failure, .. } => *failure = None,
                    Text::None => {}
                }
                self.picture.iter_mut().for_each(PagePicture::reload);
                self.fetch(cx);
            }
            _ => {
                let handled = match &mut self.picture {
                    Some(picture) => picture.scroll(action),
                    None => self.text.part().is_some_and(|text| text.act(action)),
                };
                self.fetch(cx);
                return handled;
            }
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        match &mut self.page_input {
            _ if self.saver.text_focus() => Some(&mut self.saver),
            Some(line) => Some(line),
            None => self.text.part(),
        }
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        // Sends mouse events to the text, so that it scrolls even while a prompt below it has the focus.
        if let UserInput::Mouse(event) = input {
            match (&mut self.picture, event.kind, self.text.part()) {
                (Some(picture), MouseEventKind::ScrollDown, _) => _ = picture.scroll(&DOWN),
                (Some(picture), MouseEventKind::ScrollUp, _) => _ = picture.scroll(&UP),
                (None, _, Some(text)) => _ = text.mouse(event),
                _ => {}
            }
            self.fetch(cx);
        } else {
            let outcome = input.give_to(self.part());
            self.on_outcome(outcome, cx);
        }
    }

    fn view(&self, _model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let mut area = self.saver.view(area, canvas);
        if let Some(line) = &self.page_input
            && area.height > 1
        {
            area.height -= 1;
            line.view("Page: ", Rect { y: area.bottom(), height: 1, ..area }, canvas, true);
        }
        self.view_text(area, canvas);
    }
}
