//! The announcement list, and the screen that shows a single announcement.

use std::marker::PhantomData;

use lectern_frontend::features::messages::threads::{AnnouncementList, audience_label, edited_label};
use lectern_proto::v1;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

use super::{ANNOUNCEMENT_SCOPE, AnnouncementDetails, Role, STAFF_ANNOUNCEMENT_SCOPE, WriteScreen, labels};
use crate::action::{Action, Group, OPEN, Scope};
use crate::list_screen::{Listing, Rows};
use crate::operation::{Job, Live, LiveData};
use crate::program::Program;
use crate::render_context::{Canvas, RenderContext};
use crate::screen::{About, Confirm, Cx, Event, Screen};
use crate::shared::SharedScreens;
use crate::widgets::live_table::LiveTable;
use crate::widgets::scroll::Scroll;
use crate::widgets::table::{Column, Table, Width};
use crate::widgets::{Part, markdown};

/// Write a new announcement.
pub const ANNOUNCE: Action =
    Action::new("announce", &["a"], "announce", "Create an announcement for the course.").in_bar();
/// Edit the announcement.
pub const EDIT: Action = Action::new("edit", &["e"], "edit", "Edit this announcement.").in_bar();
/// Delete the announcement.
pub const DELETE: Action = Action::new("delete", &["x"], "delete", "Delete this announcement.").in_bar();

/// The toast shown after an announcement is deleted.
const DELETED: &str = "Announcement deleted.";

/// The staff actions on the announcement list.
pub const STAFF_ANNOUNCEMENTS: Group =
    Group { name: "announcements", title: "Announcements", actions: &[ANNOUNCE, EDIT, DELETE] };
/// The staff actions on a single announcement.
pub const ANNOUNCEMENT: Group = Group { name: "announcement", title: "An announcement", actions: &[EDIT, DELETE] };

/// Returns the job that deletes an announcement, once the user has confirmed it.
fn deletion<P: SharedScreens>(announcement: &v1::Announcement) -> Job<P> {
    let question = Confirm {
        question: format!("Delete the announcement “{}”?", announcement.title),
        consequence: "It disappears for everybody in the course.".into(),
        yes: "delete".into(),
    };
    let (course, announcement_id) = (announcement.course_slug.clone(), announcement.announcement_id.clone());
    let request = v1::DeleteAnnouncementRequest { course, announcement_id };
    Job::save(request).confirm(question).saying(DELETED)
}

/// The announcements of a course.
pub struct Announcements {
    course: String,

    role: Role,
    scope: &'static Scope,
}

impl Announcements {
    /// Creates the list for the course with the slug `course`.
    pub fn new(course: &str, role: Role, scope: &'static Scope) -> Self {
        Self { course: course.to_owned(), role, scope }
    }
}

impl<P: SharedScreens> Listing<P> for Announcements {
    type Row = v1::Announcement;
    type Query = AnnouncementList;

    const HEADING: &'static str = "Announcements";
    const ROW_ACTIONS: &'static [Action] = &[OPEN, EDIT, DELETE];
    const NO_SELECTION_MESSAGE: &'static str = "No announcement is selected.";

    fn about(&self) -> About {
        About::new(self.scope, "announcements")
    }

    fn list(&self) -> Rows<P, Self> {
        let key = |it: &v1::Announcement| it.announcement_id.clone();
        let table = Table::new(columns(), key, "No announcements yet.").row_style(row_style);
        LiveTable::new(AnnouncementList { course: self.course.clone(), limit: usize::MAX }, table, "the announcements")
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<P, Self>, cx: &mut Cx<'_, P>) -> bool {
        match (*action, rows.selected()) {
            (ANNOUNCE, _) => cx.push(WriteScreen::announcement(&self.course)),
            (OPEN, Some(it)) => cx.push(AnnouncementScreen::new(it.clone(), self.role)),
            (EDIT, Some(it)) => cx.push(WriteScreen::edit(it)),
            (DELETE, Some(it)) => drop(cx.start(deletion(it))),
            _ => return false,
        }
        true
    }
}

fn columns() -> Vec<Column<v1::Announcement>> {
    vec![
        Column::new("", Width::Fixed(1), |it: &v1::Announcement, ctx| labels::unread_marker(it.unread, ctx)),
        Column::text("announcement", Width::Fill(3), |it: &v1::Announcement| it.title.clone()).min_width(26),
        Column::new("by", Width::Fixed(18), |it: &v1::Announcement, _| {
            Line::raw(it.author.as_ref().map_or_default(|author| author.name.clone()))
        })
        .drop_order(2),
        Column::time("when", Width::Fixed(18), |it: &v1::Announcement| Some(it.created_at_ms)).drop_order(1),
    ]
}

fn row_style(it: &v1::Announcement, ctx: &RenderContext) -> Style {
    if it.unread { ctx.theme.title } else { ctx.theme.text }
}

/// The screen that shows one announcement. The announcement list has already loaded the full text, so opening this
/// screen needs no extra request.
pub struct AnnouncementScreen<P> {
    announcement: Live<AnnouncementDetails>,
    role: Role,
    scroll: Scroll,

    program: PhantomData<fn() -> P>,
}

impl<P: SharedScreens> AnnouncementScreen<P> {
    /// Creates the screen. It marks the announcement as read when it opens.
    pub fn new(announcement: v1::Announcement, role: Role) -> Self {
        let query =
            AnnouncementDetails { course: announcement.course_slug.clone(), id: announcement.announcement_id.clone() };
        Self { announcement: Live::known(query, announcement), role, scroll: Scroll::default(), program: PhantomData }
    }
}

impl<P: SharedScreens> Screen<P> for AnnouncementScreen<P> {
    fn about(&self, _model: &P::Model) -> About {
        let scope = if self.role == Role::Staff { &STAFF_ANNOUNCEMENT_SCOPE } else { &ANNOUNCEMENT_SCOPE };
        let title = self.announcement.value().map_or_default(|it| it.title.clone());
        About::new(scope, title)
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Opened => {
                if let Some(it) = self.announcement.value().filter(|it| it.unread) {
                    let request = v1::MarkReadRequest {
                        course: it.course_slug.clone(),
                        announcement_id: it.announcement_id.clone(),
                        ..Default::default()
                    };
                    cx.mark_seen(request);
                }
            }
            Event::Resumed => self.announcement.reload(),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match (*action, self.announcement.value()) {
            (EDIT, Some(announcement)) => cx.push(WriteScreen::edit(announcement)),
            (DELETE, Some(announcement)) => drop(cx.start(deletion(announcement).closing())),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        vec![&mut self.announcement]
    }

    fn view(&self, _model: &<P as Program>::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(it) = self.announcement.value() else { return };
        let ctx = canvas.ctx;
        let inner = canvas.text_pane(area, &it.title, true);
        let lines = announcement_lines(it, inner.width, ctx);
        self.scroll.view(lines.len(), |at| lines[at].clone(), inner, canvas);
    }
}

/// Formats an announcement's author, time and body.
fn announcement_lines(announcement: &v1::Announcement, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let mut lines = head_lines(announcement, ctx);
    lines.push(Line::default());
    lines.extend(markdown::message(announcement.body.trim_end(), width, ctx));
    lines
}

/// Formats an announcement's author, time and audience.
pub(super) fn head_lines(announcement: &v1::Announcement, ctx: &RenderContext) -> Vec<Line<'static>> {
    let author_prefix = announcement.author.as_ref().map(|author| format!("{} {} ", author.name, ctx.glyphs.separator));
    let head = format!("{}{}", author_prefix.unwrap_or_default(), ctx.time(announcement.created_at_ms));
    let mut lines = vec![Line::styled(head, ctx.theme.dim)];
    lines.extend(audience_label(announcement).map(|it| Line::styled(it, ctx.theme.dim)));
    lines.extend(edited_label(announcement, |at_ms| ctx.time(at_ms)).map(|note| Line::styled(note, ctx.theme.dim)));
    lines
}
