//! Loads pictures, either to show them inside a Markdown document or to fill the reader screen.

use std::collections::HashSet;

use lectern_client::Reason;
use lectern_frontend::features::courses::material::{Library, Materials};
use lectern_frontend::session::{Error, Query, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::target::{Target, resolve};
use crate::action::{Action, BOTTOM, DOWN, READER_PAGE_DOWN, READER_PAGE_UP, TOP, UP};
use crate::graphics::Graphics;
use crate::operation::Ticket;
use crate::remote::Failure;
use crate::render_context::{Canvas, is_web_address};
use crate::screen::Cx;
use crate::shared::SharedScreens;
use crate::widgets::markdown::MarkdownView;
use crate::widgets::picture::{Framing, Picture, Window};
use crate::{placeholders, text};

/// The maximum number of pictures shown inside one document. Further pictures appear only as text placeholders, but the
/// user can open them from the list of links.
const MAX_INLINE_PICTURES: usize = 60;

/// A request for an image file, or for a PDF page rendered as an image.
#[derive(Clone, Debug, PartialEq)]
pub struct PictureRequest {
    /// The course's slug.
    pub course: String,
    /// The material's slug.
    pub material: String,
    /// The page, counted from 1.
    pub page: u32,
    /// Which part of the image to show, and at what size.
    pub framing: Framing,
    /// A picture of this page that is already loaded, if any. Its image is reused, which saves a request to the server.
    pub loaded: Option<Picture>,
}

impl Query for PictureRequest {
    type Output = Picture;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Picture, Error> {
        let Self { course, material, page, framing, loaded } = self.clone();
        let window = Window::current();
        let preparing = if let Some(picture) = loaded {
            tokio::task::spawn_blocking(move || Ok(picture.reframe(framing, window)))
        } else {
            let request =
                v1::RenderPageRequest { course, material, page, max_width: window.source_width(), max_height: 0 };
            let png = session.call(request).await?.png;
            tokio::task::spawn_blocking(move || Picture::decode(&png, framing, window))
        };
        preparing
            .await
            .map_err(|error| Error::internal(error.to_string()))?
            .map_err(|why| Error::rejected(Reason::UnreadableFile, why))
    }
}

/// Returns true if the material is a picture in a format that the server can render.
pub(super) fn is_picture(material: &v1::Material) -> bool {
    material.file.as_ref().is_some_and(|file| lectern_documents::extract::is_picture(&file.name))
}

/// Loads a Markdown document's pictures from the course's materials, one at a time. Pictures on the web are never
/// fetched, because the request would reveal the user to the web site.
#[derive(Default)]
pub struct InlinePictures {
    course: String,
    /// The path of the document, if it is a material.
    page: String,
    /// Every picture address that has been queued so far, so that no picture is loaded twice.
    known: HashSet<String>,
    /// The addresses that remain to be loaded. The next one is at the end.
    waiting: Vec<String>,
    materials: Vec<v1::Material>,
    /// The course's materials, which are listed before the first picture is loaded.
    library: Ticket<Library>,
    /// The picture that is being loaded, and its address.
    picture: Ticket<Picture>,
    address: String,
}

impl InlinePictures {
    /// Creates a loader for the pictures of a material.
    pub(super) fn within(material: &v1::Material) -> Self {
        Self { page: lectern_frontend::features::courses::material::path_of(material).into(), ..Self::default() }
    }

    /// Starts loading the pictures in `view` that haven't been queued yet. `course` is the slug of the document's
    /// course.
    pub fn load<P: SharedScreens>(&mut self, course: &str, view: &MarkdownView, cx: &mut Cx<'_, P>) {
        if Graphics::current() == Graphics::Off {
            return;
        }
        for link in view.links().into_iter().filter(|link| link.is_picture && !is_web_address(&link.target)) {
            if self.known.len() < MAX_INLINE_PICTURES && self.known.insert(link.target.clone()) {
                self.waiting.insert(0, link.target);
            }
        }
        if !self.is_loading() && !self.waiting.is_empty() {
            course.clone_into(&mut self.course);
            self.library = cx.fetch(Materials::of(course));
        }
    }

    fn is_loading(&self) -> bool {
        self.library.is_running() || self.picture.is_running()
    }

    /// Takes an answer that has arrived, and requests the next picture. If a picture fails to load, only its text
    /// placeholder is shown. Call it before [`InlinePictures::load`].
    pub fn answered<P: SharedScreens>(&mut self, view: &mut MarkdownView, cx: &mut Cx<'_, P>) {
        match (self.library.take(), self.picture.take()) {
            (None, None) => return,
            (Some(Ok(library)), _) => self.materials = library.materials,
            (_, Some(Ok(picture))) => view.set_picture(std::mem::take(&mut self.address), picture),
            _ => {}
        }
        while let Some(address) = self.waiting.pop() {
            if let Target::Material(material, _) = resolve(&self.page, &address, &self.materials, &[])
                && (is_picture(material) || material.kind() == v1::MaterialKind::Pdf)
            {
                let (course, material) = (self.course.clone(), material.slug.clone());
                let request = PictureRequest { course, material, page: 1, framing: Framing::Inline, loaded: None };
                self.picture = cx.fetch(request);
                self.address = address;
                return;
            }
        }
    }
}

/// A PDF page or an image file, shown as a picture that fills the reader screen.
pub(super) struct PagePicture {
    /// The page that the user wants to see, with its zoom and scroll position.
    wanted: PictureRequest,
    /// The request in flight, with its page number and framing. Only one request runs at a time, so that holding down a
    /// key doesn't build up a backlog.
    pending: Option<(Ticket<Picture>, u32, Framing)>,
    /// The page number, framing and result of the last finished request.
    shown: Option<(u32, Framing, Result<Picture, Failure>)>,
}

impl PagePicture {
    pub fn new(course: &str, material: &v1::Material, page: u32) -> Self {
        let framing = if is_picture(material) { Framing::Whole } else { Framing::Strip(0) };
        let wanted =
            PictureRequest { course: course.into(), material: material.slug.clone(), page, framing, loaded: None };
        Self { wanted, pending: None, shown: None }
    }

    pub fn go_to_page(&mut self, page: u32) {
        if std::mem::replace(&mut self.wanted.page, page) != page && self.wanted.framing != Framing::Whole {
            self.wanted.framing = Framing::Strip(0);
        }
    }

    /// Toggles between fitting the whole page on the screen and zooming to the screen's width.
    pub fn toggle_zoom(&mut self) {
        self.wanted.framing = if self.wanted.framing == Framing::Whole { Framing::Strip(0) } else { Framing::Whole };
    }

    /// Discards the loaded picture, so that it is loaded again at the window's current size.
    pub fn reload(&mut self) {
        self.shown = None;
    }

    /// Scrolls within the page. Returns false if `action` is not a scrolling action.
    pub fn scroll(&mut self, action: &Action) -> bool {
        let last = self.picture().map_or(0, |picture| picture.strips() - 1);
        let at = if let Framing::Strip(at) = self.wanted.framing { at } else { 0 };
        let to = match *action {
            DOWN => at + 1,
            READER_PAGE_DOWN => at + 2,
            UP => at.saturating_sub(1),
            READER_PAGE_UP => at.saturating_sub(2),
            TOP => 0,
            BOTTOM => last,
            _ => return false,
        };
        if self.wanted.framing != Framing::Whole {
            self.wanted.framing = Framing::Strip(to.min(last));
        }
        true
    }

    /// Returns the loaded picture, if it shows the wanted page.
    fn picture(&self) -> Option<&Picture> {
        self.shown.as_ref().filter(|(page, ..)| *page == self.wanted.page)?.2.as_ref().ok()
    }

    /// Requests the picture described by `wanted`, unless that picture is already shown or a request is in flight.
    pub fn fetch<P: SharedScreens>(&mut self, cx: &mut Cx<'_, P>) {
        let (page, framing) = (self.wanted.page, self.wanted.framing);
        let is_shown = self.shown.as_ref().is_some_and(|shown| (shown.0, shown.1) == (page, framing));
        if self.pending.is_none() && !is_shown && Graphics::current() != Graphics::Off {
            let request = PictureRequest { loaded: self.picture().cloned(), ..self.wanted.clone() };
            self.pending = Some((cx.fetch(request), page, framing));
        }
    }

    /// Takes the picture if it has arrived, and returns whether it could be loaded.
    pub fn answered(&mut self) -> Option<bool> {
        let answer = self.pending.as_mut()?.0.take()?;
        let (_, page, framing) = self.pending.take()?;
        let is_loaded = answer.is_ok();
        self.shown = Some((page, framing, answer));
        Some(is_loaded)
    }

    /// Draws the picture below a header that starts with `title`. If the terminal can only show a rough preview, the
    /// header includes `other_way`, a hint on how else to view the picture.
    pub fn view(&self, title: &str, other_way: &str, area: Rect, canvas: &mut Canvas<'_>) {
        let (theme, graphics) = (canvas.ctx.theme, canvas.ctx.graphics);
        let mut facts = vec![Line::styled(title.to_owned(), theme.title)];
        if let (Some(picture), Framing::Strip(at)) = (self.picture(), self.wanted.framing)
            && picture.strips() > 1
        {
            facts.push(Line::styled(format!("part {} of {}", at + 1, picture.strips()), theme.dim));
        }
        if Graphics::current() == Graphics::Blocks {
            facts.push(Line::styled(format!("Rough preview. {other_way}"), theme.dim));
        }
        let header = canvas.ctx.facts(facts, area.width).into_iter().next().unwrap_or_default();
        canvas.line(area, header);
        let body = Rect { y: area.y + 1, height: area.height.saturating_sub(1), ..area };
        let note = match (&self.shown, self.picture()) {
            _ if graphics == Graphics::Off => format!("Pictures are not shown in this terminal. {other_way}"),
            (_, Some(picture)) => return picture.view(picture.size_within(body.as_size()), 0, body, canvas),
            (Some((page, _, Err(failure))), _) if *page == self.wanted.page => {
                format!("Could not show the picture: {}. {other_way}", placeholders::failure_message(failure))
            }
            _ => "Loading the picture …".into(),
        };
        canvas.lines(body, text::wrapped(&note, body.width, theme.dim));
    }
}
