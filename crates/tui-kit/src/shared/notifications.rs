//! The screen that lists notifications and marks them as read.

use lectern_frontend::features::messages::notification;
use lectern_frontend::features::messages::notification::{MarkAllRead, Notifications, summarize};
use lectern_proto::v1;
use lectern_proto::v1::{Notification, NotificationKind};
use ratatui::style::Style;
use ratatui::text::Line;

use super::discussion::ThreadScreen;
use super::{SharedScreens, discussion, material};
use crate::action::{Action, Group, LIST, OPEN, Scope};
use crate::list_screen::{Listing, Rows};
use crate::operation::Job;
use crate::render_context::RenderContext;
use crate::screen::{About, Confirm, Cx};
use crate::widgets::live_table::LiveTable;
use crate::widgets::table::{Column, Table, Width};

/// Open the notifications.
pub const NOTIFICATIONS: Action =
    Action::new("news", &["!"], "notifications", "Show recent grades, answers, announcements and changed dates.")
        .in_bar();
/// Mark the selected notification as read.
pub const READ: Action = Action::new("read", &["m"], "read", "Mark the selected notification as read.").in_bar();
/// Mark all notifications as read.
pub const ALL_READ: Action = Action::new("all-read", &["M"], "all read", "Mark everything as read.").in_bar();
/// Toggle between unread and all notifications.
pub const UNREAD_ONLY: Action =
    Action::new("unread-only", &["."], "unread only", "Show only unread notifications, or all of the last four weeks.")
        .in_bar();

/// The actions of the notifications screen.
pub const NOTIFICATION_ACTIONS: Group =
    Group { name: "news", title: "Notifications", actions: &[READ, ALL_READ, UNREAD_ONLY] };
/// The scope of `NotificationList`.
pub const SCOPE: Scope = Scope { name: "news", title: "Notifications", groups: &[&NOTIFICATION_ACTIONS, &LIST] };

/// The maximum number of notifications to load, newest first.
const MAX_NOTIFICATIONS: usize = 500;

const NOT_MARKED: &str = "Not marked as read";
const NO_NOTIFICATIONS: &str = "No notifications yet.";
const NO_UNREAD: &str = "No unread notifications.";

/// The list of the signed-in user's notifications.
#[derive(Default)]
pub struct NotificationList {
    unread_only: bool,
}

impl NotificationList {
    fn open<P: SharedScreens>(notification: &Notification, cx: &mut Cx<'_, P>) {
        let course = notification.course_slug.clone();
        match notification.kind() {
            NotificationKind::Message => {
                let (number, title) = (notification.thread_number, notification.title.clone());
                let thread = v1::Thread { course_slug: course, number, title, ..Default::default() };
                return cx.push(ThreadScreen::new(thread, P::ROLE));
            }
            NotificationKind::Announcement => {
                return discussion::open_announcement(&course, &notification.announcement_id, cx);
            }
            // It stays unread, and so in "Needs you", until the dates are extended or the user dismisses it.
            NotificationKind::Outage => return P::open_outage(cx, &course, notification.outage.unwrap_or_default()),
            NotificationKind::Restored => {
                return open_restore(&course, &notification.id, &notification.restore.clone().unwrap_or_default(), cx);
            }
            NotificationKind::Material => material::open(&course, &notification.material_slug, 1, cx),
            // A deletion notice has nothing to open.
            NotificationKind::Deletion => {}
            NotificationKind::TimeRequested => P::open_time_requests(cx, &course, &notification.assignment_slug),
            NotificationKind::Grade => P::open_grade(cx, &course, &notification.assignment_slug),
            _ => P::open_assignment(cx, &course, &notification.assignment_slug),
        }
        Self::mark_read(notification, cx);
    }

    /// Marks a notification as read. The list reloads once the server confirms it.
    fn mark_read<P: SharedScreens>(notification: &Notification, cx: &mut Cx<'_, P>) {
        if notification.unread {
            let request = notification::mark_read(&notification.course_slug, vec![notification.id.clone()]);
            cx.start(Job::save(request).failing(NOT_MARKED));
        }
    }

    fn toggle_unread_only(&mut self, rows: &mut LiveTable<Notifications, Notification>) {
        self.unread_only = !self.unread_only;
        let only = self.unread_only;
        rows.keep_only(move |it| !only || it.unread, if only { NO_UNREAD } else { NO_NOTIFICATIONS });
    }
}

impl<P: SharedScreens> Listing<P> for NotificationList {
    type Row = Notification;
    type Query = Notifications;

    const ROW_ACTIONS: &'static [Action] = &[OPEN, READ];
    const NO_SELECTION_MESSAGE: &'static str = "No notification is selected.";

    fn about(&self) -> About {
        About::new(&SCOPE, "notifications")
    }

    fn list(&self) -> Rows<P, Self> {
        let table = Table::new(columns(), |it: &Notification| it.id.clone(), NO_NOTIFICATIONS);
        LiveTable::new(
            Notifications { unread_only: false, limit: MAX_NOTIFICATIONS },
            table.row_style(row_style),
            "the notifications",
        )
    }

    fn heading(&self, rows: &Rows<P, Self>) -> String {
        let title = if self.unread_only { "Unread notifications" } else { "Notifications" };
        let all = rows.value().map_or_default(Vec::as_slice);
        // Count as the home screen does: each new message of a thread is one.
        let count = |it: &Notification| if it.kind() == NotificationKind::Message { it.count.max(1) } else { 1 };
        let unread = || all.iter().filter(|it| it.unread);
        let more = if all.len() < MAX_NOTIFICATIONS { "" } else { "+" };
        match unread().map(count).sum::<u32>() {
            0 => title.into(),
            sum if unread().any(|it| count(it) > 1) => format!("{title}: {sum}{more} unread, counting each message"),
            sum => format!("{title}: {sum}{more} unread"),
        }
    }

    fn disabled(&self, action: &Action, rows: &Rows<P, Self>) -> Option<String> {
        let unread = |all: &Vec<Notification>| all.iter().any(|it| it.unread);
        match *action {
            READ if rows.selected().is_some_and(|it| !it.unread) => Some("Already read.".into()),
            ALL_READ if !rows.value().is_some_and(unread) => Some(NO_UNREAD.into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<P, Self>, cx: &mut Cx<'_, P>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(it)) => Self::open(it, cx),
            (READ, Some(it)) => Self::mark_read(it, cx),
            (ALL_READ, _) => drop(cx.start(Job::save(MarkAllRead).failing(NOT_MARKED))),
            (UNREAD_ONLY, _) => self.toggle_unread_only(rows),
            _ => return false,
        }
        true
    }
}

/// Shows what a restore has undone in a course, and offers to mark its notification as read.
pub fn open_restore<P: SharedScreens>(course: &str, id: &str, notice: &v1::RestoreNotice, cx: &mut Cx<'_, P>) {
    let question = Confirm {
        question: format!("{course} was restored from a backup"),
        consequence: notification::describe_restore(notice, lectern_frontend::text::time),
        yes: "mark as read".into(),
    };
    let request = notification::mark_read(course, vec![id.to_owned()]);
    cx.start(Job::save(request).failing(NOT_MARKED).confirm(question));
}

fn columns() -> Vec<Column<Notification>> {
    type Row = Notification;
    vec![
        Column::new("", Width::Fixed(1), |it: &Row, ctx| {
            Line::styled(if it.unread { ctx.glyphs.unread } else { "" }, ctx.theme.info)
        }),
        Column::new("course", Width::Fixed(10), |it: &Row, _| Line::raw(it.course_slug.clone())).drop_order(1),
        Column::new("about", Width::Fill(3), |it: &Row, _| Line::raw(it.title.clone())).min_width(18),
        Column::new("what", Width::Fill(4), |it: &Row, ctx| Line::raw(describe(it, ctx))).min_width(20),
        Column::new("when", Width::Fixed(17), |it: &Row, ctx| Line::raw(ctx.time(it.at_ms))).drop_order(2),
    ]
}

/// Describes a notification, with times in the reader's time zone.
fn describe(notification: &Notification, ctx: &RenderContext) -> String {
    if let Some(outage) = &notification.outage {
        return format!("{}; extend dates?", notification::describe_outage(outage));
    }
    if let Some(notice) = &notification.restore {
        return format!("data goes back to {}", ctx.time(notice.backup_at_ms));
    }
    match notification::upcoming_due_at_ms(notification) {
        Some(due) if notification.moved_by_outage => format!("due {}, after an outage", ctx.time(due)),
        Some(due) if notification.kind() == NotificationKind::Dates => format!("due {}", ctx.time(due)),
        Some(at) if notification.kind() == NotificationKind::Deletion => {
            format!("students' work is deleted {}", ctx.time(at))
        }
        _ => summarize(notification),
    }
}

fn row_style(notification: &Notification, ctx: &RenderContext) -> Style {
    if notification.unread { ctx.theme.title } else { ctx.theme.text }
}
