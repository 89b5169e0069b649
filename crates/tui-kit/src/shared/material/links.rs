//! The screen that lists a document's links and pictures, and lets the user open them.

use std::collections::HashSet;
use std::marker::PhantomData;

use lectern_frontend::features::courses::material::{Library, Materials};
use lectern_proto::v1;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::target::{Target, resolve};
use super::{LINKS_SCOPE, ReaderScreen, Saver, VIEW};
use crate::action::{Action, Group, OPEN, REFRESH};
use crate::operation::Ticket;
use crate::program::KitAnswer;
use crate::remote::RequestId;
use crate::render_context::Canvas;
use crate::screen::{About, Cx, Event, KitWork, Screen, Tone};
use crate::shared::SharedScreens;
use crate::widgets::Part;
use crate::widgets::markdown::{Link, MarkdownView};
use crate::widgets::table::{Column, Table, Width};

/// List the links and pictures of a text.
pub const SHOW_LINKS: Action =
    Action::new("links", &["u"], "links", "List the links and pictures of this text.").in_bar();
/// The action group for screens that show a document with links.
pub const LINKS: Group = Group { name: "links", title: "Links", actions: &[SHOW_LINKS] };

const COPY: Action = Action::new("copy", &["y"], "copy address", "Copy the address of the link.").in_bar();
pub(super) const LINK: Group = Group { name: "link", title: "A link", actions: &[COPY] };

/// A list of links.
pub struct LinksScreen<P> {
    course: String,
    table: Table<Link>,
    /// The material that contains the links.
    origin: Option<v1::Material>,
    attachments: Vec<v1::FileRef>,
    /// The pending request for the course's materials, and the address of the link to follow once they arrive.
    following: Option<(Ticket<Library>, String)>,
    /// The pending request to open a web page, and the page's URL.
    browsing: Option<(RequestId, String)>,
    saver: Saver,
    program: PhantomData<fn() -> P>,
}

impl<P: SharedScreens> LinksScreen<P> {
    /// Creates a list of the links in `view`. Selects the first link that the user hasn't scrolled past.
    ///
    /// `course` is the slug of the document's course, and `attachments` are the files attached to the document.
    pub fn new(course: &str, view: &MarkdownView, attachments: Vec<v1::FileRef>) -> Self {
        let mut links = view.links();
        let selected = links.iter().find(|link| !link.is_passed).or(links.last()).map(|link| link.target.clone());
        let mut seen = HashSet::new();
        links.retain(|link| seen.insert(link.target.clone()));
        let columns = vec![
            Column::new("text", Width::Fill(1), |link: &Link, _| Line::raw(link.text.clone())),
            Column::new("address", Width::Fill(1), |link: &Link, ctx| Line::styled(link.target.clone(), ctx.theme.dim)),
        ];
        let mut table = Table::new(columns, |link: &Link| link.target.clone(), "This text has no links.");
        table.set_rows(links);
        table.select_key(&selected.unwrap_or_default());
        Self {
            course: course.into(),
            table,
            origin: None,
            attachments,
            following: None,
            browsing: None,
            saver: Saver::default(),
            program: PhantomData,
        }
    }

    /// Sets the material that contains the links, so that links to its own headings work.
    pub(super) fn within(self, origin: v1::Material) -> Self {
        Self { origin: Some(origin), ..self }
    }

    /// Follows a link. `materials` is `None` if the course's materials have not been loaded.
    fn follow(&mut self, address: String, materials: Option<&[v1::Material]>, cx: &mut Cx<'_, P>) {
        let page = self.origin.as_ref().map_or("", lectern_frontend::features::courses::material::path_of);
        match resolve(page, &address, materials.unwrap_or_default(), &self.attachments) {
            Target::Web if lectern_frontend::session::guest::is_on() => copy(address, cx),
            Target::Web => self.browsing = Some((cx.kit(KitWork::Open(address.clone().into())), address)),
            Target::Heading(anchor) => match self.origin.clone() {
                Some(origin) => cx.replace(ReaderScreen::at_anchor(&self.course, origin, anchor)),
                None => cx.toast(Tone::Bad, "This link leads to a heading of the same text."),
            },
            Target::Material(material, anchor) => {
                cx.replace(ReaderScreen::at_anchor(&self.course, material.clone(), anchor));
            }
            Target::Attachment(_) if lectern_frontend::session::guest::is_on() => {
                cx.toast(Tone::Bad, "Files can't be saved or opened over ssh.");
            }
            Target::Attachment(file) => _ = self.saver.act_on_file(&VIEW, Some(file), cx),
            Target::Assignment(slug) => P::open_assignment(cx, &self.course, &slug),
            Target::Syllabus => P::open_syllabus(cx, &self.course),
            Target::Missing if materials.is_none() => {
                self.following = Some((cx.fetch(Materials::of(&self.course)), address));
            }
            Target::Missing => cx.toast(Tone::Bad, format!("{address} is not among the materials that you can see.")),
        }
    }
}

fn copy<P: SharedScreens>(address: String, cx: &mut Cx<'_, P>) {
    cx.toast(Tone::Good, format!("Copied {address}"));
    cx.kit(KitWork::Copy(address));
}

impl<P: SharedScreens> Screen<P> for LinksScreen<P> {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&LINKS_SCOPE, "links")
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        (matches!(*action, OPEN | COPY) && self.table.selected().is_none()).then(|| "No link is selected.".into())
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Answered => {
                let Some((ticket, address)) = &mut self.following else { return };
                match (ticket.take(), address.clone()) {
                    (Some(Ok(library)), address) => self.follow(address, Some(library.materials.as_slice()), cx),
                    (Some(Err(failure)), _) => cx.toast(Tone::Bad, failure.sentence()),
                    (None, _) => {}
                }
            }
            Event::Kit(request, answer) => match (self.browsing.take_if(|(pending, _)| *pending == request), &answer) {
                (Some(_), KitAnswer::Opened(Ok(()))) => cx.toast(Tone::Good, "Opened the link in your browser."),
                (Some((_, address)), _) => {
                    cx.toast(Tone::Bad, format!("Could not open a browser. Copied {address}"));
                    cx.kit(KitWork::Copy(address));
                }
                (None, _) => self.saver.on_kit_answer(request, &answer, cx),
            },
            event => self.saver.on(event, cx),
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match (*action, self.table.selected().map(|link| link.target.clone())) {
            (OPEN, Some(address)) => self.follow(address, None, cx),
            (COPY, Some(address)) => copy(address, cx),
            (REFRESH, _) => {}
            _ => return self.table.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.table)
    }

    fn view(&self, _model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.saver.view(area, canvas);
        let area = canvas.pane(area, "Links", true);
        self.table.view(area, canvas, true);
    }
}
