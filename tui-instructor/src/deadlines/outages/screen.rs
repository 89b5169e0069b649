//! The list of cluster outages, and the screen for extending a course's dates after an outage. The extension screen
//! previews which dates would move and for whom. If the user confirms, exactly the previewed changes are applied.

use lectern_client::Reason;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, REFRESH, Scope};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{EXTEND, EXTENDING_SCOPE, FEWER_DATES, LESS_TIME, MORE_DATES, MORE_TIME, OUTAGES_SCOPE};
use super::{
    HOUR, MAX_EXTRA_SECONDS, NOTHING_MOVES, Outages, Plan, default_extension_seconds, extend, length_seconds, whose,
};
use crate::app::{Cx, Instructor, Job, Model, Rows};
use crate::ui::labels;

/// The extension also covers dates that fall shortly after the outage. Each key press lengthens or shortens that period
/// by this many seconds.
const HALF_DAY: u32 = 12 * HOUR;

/// Returns the screen that lists the cluster's outages. Opening one lets the user extend the course's dates.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned() })
}

struct List {
    course: String,
}

impl Listing<Instructor> for List {
    type Row = v1::Outage;
    type Query = Outages;

    const NO_SELECTION_MESSAGE: &str = "No outage is selected.";

    fn scope(&self) -> &'static Scope {
        &OUTAGES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |outage: &v1::Outage| outage.started_at_ms.to_string();
        let empty = "No outages. No student lost any time.";
        LiveTable::new(Outages, Table::new(columns(), key, empty), "the outages")
    }

    fn title(&self) -> String {
        "outages".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Outages".into()
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(outage)) => cx.push(ExtendScreen::new(&self.course, *outage)),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let hint =
            format!("Press enter to extend the dates in {} that fell during an outage or soon after it.", self.course);
        let below = canvas.header(area, text::wrapped(&hint, area.width, canvas.ctx.theme.dim));
        rows.view(below, canvas);
    }
}

fn columns() -> Vec<Column<v1::Outage>> {
    vec![
        Column::new("began", Width::Fixed(18), |outage: &v1::Outage, ctx| Line::raw(ctx.time(outage.started_at_ms))),
        Column::new("ended", Width::Fixed(18), |outage: &v1::Outage, ctx| Line::raw(ctx.time(outage.ended_at_ms)))
            .drop_order(1),
        Column::new("took", Width::Fill(1), |outage: &v1::Outage, _| Line::raw(text::span(length_seconds(outage))))
            .sorted_by(|a, b| length_seconds(a).cmp(&length_seconds(b))),
    ]
}

/// Previews and applies an extension that makes up for one outage.
struct ExtendScreen {
    extension: v1::OutageExtension,
    outage: v1::Outage,
    list: LiveTable<Plan, v1::MovedDates>,
    change: Ticket<()>,
}

impl ExtendScreen {
    /// Creates the screen. By default, the extension covers dates up to a day after the outage, and moves these dates
    /// by the outage's length, rounded up to whole hours.
    fn new(course: &str, outage: v1::Outage) -> Self {
        let key = |row: &v1::MovedDates| format!("{} {} {}", row.assignment_id, target_label(row), row.section);
        let extension = v1::OutageExtension {
            course: course.to_owned(),
            started_at_ms: outage.started_at_ms,
            ended_at_ms: None,
            reach_seconds: 2 * HALF_DAY,
            extra_seconds: default_extension_seconds(&outage),
        };
        let table = Table::new(moved_columns(), key, NOTHING_MOVES);
        let list = LiveTable::with_rows(Plan(extension.clone()), table, "the dates that would move", |plan| {
            plan.moved.clone()
        });
        Self { extension, outage, list, change: Ticket::default() }
    }

    fn confirm_extension(&mut self, cx: &mut Cx<'_>) {
        let Some(plan) = self.list.value() else { return };
        let question = Confirm {
            question: format!(
                "Extend dates in {} by {}?",
                self.extension.course,
                text::span(self.extension.extra_seconds.into())
            ),
            consequence: format!("{} as shown. Students see it immediately.", describe_moved(plan.moved.len())),
            yes: "extend".into(),
        };
        let job = Job::change(extend(&self.extension, plan, String::new()), |done, cx| {
            cx.toast(Tone::Good, format!("{}; the audit log says which.", describe_moved(done.moved.len())));
        });
        self.change = cx.start(job.confirm(question).closing());
    }
}

fn describe_moved(count: usize) -> String {
    if count == 1 { "1 deadline moves".into() } else { format!("{count} deadlines move") }
}

impl Screen<Instructor> for ExtendScreen {
    fn scope(&self) -> &'static Scope {
        &EXTENDING_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "more time".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            _ if self.change.is_running() && *action != REFRESH => Some("The dates are being changed.".into()),
            EXTEND => match self.list.value() {
                None => Some("The dates are not loaded yet.".into()),
                Some(plan) if plan.moved.is_empty() => Some("No dates are affected.".into()),
                Some(_) => None,
            },
            LESS_TIME if self.extension.extra_seconds <= HOUR => Some("One hour is the minimum.".into()),
            MORE_TIME if self.extension.extra_seconds + HOUR > MAX_EXTRA_SECONDS => {
                Some("Four weeks is the maximum.".into())
            }
            FEWER_DATES if self.extension.reach_seconds == 0 => Some("Only dates in the outage are left.".into()),
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.list]
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        let settings = &mut self.extension;
        match *action {
            MORE_TIME => settings.extra_seconds += HOUR,
            LESS_TIME => settings.extra_seconds -= HOUR,
            MORE_DATES => settings.reach_seconds = settings.reach_seconds.saturating_add(HALF_DAY),
            FEWER_DATES => settings.reach_seconds = settings.reach_seconds.saturating_sub(HALF_DAY),
            EXTEND => {
                self.confirm_extension(cx);
                return true;
            }
            _ => return self.list.act(action),
        }
        self.list.live().set(Plan(self.extension.clone()));
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.list)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn answered(&mut self, _cx: &mut Cx<'_>) {
        if self
            .change
            .take()
            .is_some_and(|result| result.is_err_and(|failure| failure.has_reason(Reason::StaleRevision)))
        {
            self.list.live().reload();
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "More time after an outage", true);
        let (ctx, span) = (canvas.ctx, |seconds: u32| text::span(seconds.into()));
        let theme = ctx.theme;
        let reach = match self.extension.reach_seconds {
            0 => "dates in it".to_owned(),
            seconds => format!("dates up to {} after it", span(seconds)),
        };
        let times = format!("Outage: {} to {}", ctx.time(self.outage.started_at_ms), ctx.time(self.outage.ended_at_ms));
        let more = format!("{} more for {reach}", span(self.extension.extra_seconds));
        let more = text::wrapped(&more, inner.width, theme.title);
        let below = canvas.header(inner, more.chain(text::wrapped(&times, inner.width, theme.dim)));
        self.list.view(below, canvas);
    }
}

fn target_label(row: &v1::MovedDates) -> String {
    whose(row, |student| labels::name(Some(student)))
}

fn moved_columns() -> Vec<Column<v1::MovedDates>> {
    type Row = v1::MovedDates;
    vec![
        Column::new("assignment", Width::Fixed(12), |row: &Row, _| Line::raw(row.assignment_slug.clone()))
            .sorted_by(|a, b| a.assignment_slug.cmp(&b.assignment_slug)),
        Column::new("for", Width::Fixed(14), |row: &Row, _| Line::raw(target_label(row)))
            .drop_order(1)
            .sorted_by(|a, b| target_label(a).cmp(&target_label(b))),
        Column::new("due", Width::Fixed(17), |row: &Row, ctx| Line::raw(ctx.optional_time(row.due_at_ms)))
            .drop_order(3),
        Column::new("new due date", Width::Fixed(17), |row: &Row, ctx| {
            Line::styled(ctx.optional_time(row.new_due_at_ms), ctx.theme.title)
        }),
        Column::new("closes", Width::Fixed(17), |row: &Row, ctx| Line::raw(ctx.optional_time(row.lock_at_ms)))
            .drop_order(4),
        Column::new("new closing date", Width::Fixed(17), |row: &Row, ctx| {
            Line::styled(ctx.optional_time(row.new_lock_at_ms), ctx.theme.title)
        })
        .drop_order(2),
    ]
}
