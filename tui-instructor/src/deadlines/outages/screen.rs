//! The list of cluster outages, and the screen for extending a course's dates after an outage. The extension screen
//! previews which dates would move and for whom. If the user confirms, exactly the previewed changes are applied.

use lectern_client::WatchItem;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{EXTEND, EXTENDING_SCOPE, FEWER_DATES, LESS_TIME, MORE_DATES, MORE_TIME, OUTAGES_SCOPE};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::deadlines::outages::command::default_extension_seconds;
use crate::legacy::listing::{Listing, Rows};
use crate::ui::labels;

const HOUR: u32 = 3_600;
/// The extension also covers dates that fall shortly after the outage. Each key press lengthens or shortens that period
/// by this many seconds.
const HALF_DAY: u32 = 12 * HOUR;
/// The longest extension that can be given, in seconds.
const MAX_EXTRA_SECONDS: u32 = 28 * 24 * HOUR;

/// The list of the cluster's outages. Opening one lets the user extend the course's dates.
pub struct Outages {
    /// The course's slug.
    pub course: String,
}

impl Listing for Outages {
    type Row = v1::Outage;
    type Value = Vec<v1::Outage>;

    // The list needs no events. A new outage appears only when the cluster comes back online, and all data is reloaded
    // then anyway.
    const EVENTS: &'static [v1::EventKind] = &[];
    const NO_SELECTION_MESSAGE: &'static str = "No outage is selected.";

    fn scope(&self) -> &'static Scope {
        &OUTAGES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |outage: &v1::Outage| outage.started_at_ms.to_string();
        let empty = "No outages. No student lost any time.";
        List::new(Table::new(columns(), key, empty), "the outages")
    }

    fn title(&self) -> String {
        "outages".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Outages".into()
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Outages)
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Outages(outages) = message { Some(outages) } else { None }
    }

    fn open(&self, outage: &v1::Outage, cx: &mut Cx<'_>) -> bool {
        cx.push(ExtendScreen::new(&self.course, *outage));
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let hint =
            format!("Press enter to extend the dates in {} that fell into an outage or soon after it.", self.course);
        let below = canvas.header(area, text::wrapped(&hint, area.width, canvas.ctx.theme.dim));
        rows.view(below, canvas);
    }
}

fn columns() -> Vec<Column<v1::Outage>> {
    let length = |outage: &v1::Outage| outage.ended_at_ms.abs_diff(outage.started_at_ms) / 1000;
    vec![
        Column::new("began", Width::Fixed(18), |outage: &v1::Outage, ctx| Line::raw(ctx.time(outage.started_at_ms))),
        Column::new("ended", Width::Fixed(18), |outage: &v1::Outage, ctx| Line::raw(ctx.time(outage.ended_at_ms)))
            .drop_order(1),
        Column::new("took", Width::Fill(1), move |outage: &v1::Outage, _| Line::raw(text::span(length(outage))))
            .sorted_by(move |a, b| length(a).cmp(&length(b))),
    ]
}

type Plan = Box<v1::PlanOutageExtensionResponse>;

/// Previews and applies an extension that makes up for one outage.
pub struct ExtendScreen {
    extension: v1::OutageExtension,
    outage: v1::Outage,
    list: List<v1::MovedDates, Plan>,
    change: ConfirmedChange<Change>,
}

impl ExtendScreen {
    /// Creates the screen. By default, the extension covers dates up to a day after the outage, and moves these dates
    /// by the outage's length, rounded up to whole hours.
    pub fn new(course: &str, outage: v1::Outage) -> Self {
        let key = |row: &v1::MovedDates| format!("{} {} {}", row.assignment_id, target_label(row), row.section);
        let empty = "No date is affected, or all students already have this much time.";
        Self {
            extension: v1::OutageExtension {
                course: course.to_owned(),
                started_at_ms: outage.started_at_ms,
                reach_seconds: 2 * HALF_DAY,
                extra_seconds: default_extension_seconds(&outage),
            },
            outage,
            list: List::with_rows(
                Table::new(moved_columns(), key, empty),
                "the dates that would move",
                |plan: &Plan| plan.moved.clone(),
            ),
            change: ConfirmedChange::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.list.ask(cx, Effect::Read(Read::OutagePlan(self.extension.clone())));
    }

    fn confirm_extension(&mut self, cx: &mut Cx<'_>) {
        let Some(plan) = self.list.value() else { return };
        let request = v1::ExtendForOutageRequest {
            extension: Some(self.extension.clone()),
            digest: plan.digest.clone(),
            reason: String::new(),
        };
        let question = Confirm {
            question: format!(
                "Extend dates in {} by {}?",
                self.extension.course,
                text::span(self.extension.extra_seconds.into())
            ),
            consequence: format!("{} as shown. Students see it immediately.", describe_moved(plan.moved.len())),
            yes: "extend".into(),
        };
        self.change.ask(question, Change::ExtendForOutage(request), cx);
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
            _ if self.change.is_under_way() && *action != REFRESH => Some("The dates are being changed.".into()),
            EXTEND => match self.list.value() {
                None => Some("The dates are not loaded yet.".into()),
                Some(plan) if plan.moved.is_empty() => Some("No dates are affected.".into()),
                Some(_) => None,
            },
            LESS_TIME if self.extension.extra_seconds <= HOUR => Some("One hour is the minimum.".into()),
            MORE_TIME if self.extension.extra_seconds + HOUR > MAX_EXTRA_SECONDS => {
                Some("Four weeks are the maximum.".into())
            }
            FEWER_DATES if self.extension.reach_seconds == 0 => Some("Only dates in the outage are left.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        let settings = &mut self.extension;
        match *action {
            MORE_TIME => settings.extra_seconds += HOUR,
            LESS_TIME => settings.extra_seconds -= HOUR,
            MORE_DATES => settings.reach_seconds = settings.reach_seconds.saturating_add(HALF_DAY),
            FEWER_DATES => settings.reach_seconds = settings.reach_seconds.saturating_sub(HALF_DAY),
            REFRESH => {}
            EXTEND => {
                self.confirm_extension(cx);
                return true;
            }
            _ => return self.list.act(action),
        }
        self.load(cx);
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.list)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::OutagePlan(result) => {
                self.list.finish(request, result);
                if self.list.is_stale() {
                    self.load(cx);
                }
            }
            Message::Changed(result) => {
                if let Some(Made::ExtendForOutage(answer)) = self.change.finish(request, result.map(|made| *made), cx) {
                    cx.toast(
                        Tone::Good,
                        format!("{}; the audit trail says which.", describe_moved(answer.moved.len())),
                    );
                    cx.pop();
                } else if self.change.failure().is_some_and(|failure| failure.has_reason("STALE_REVISION")) {
                    self.load(cx);
                }
            }
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        self.change.confirmed(request, cx);
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        use v1::EventKind::{Assignment, Grading};
        if concerns(change, cx.model.course_id(&self.extension.course), &[Assignment, Grading]) {
            self.load(cx);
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

/// Describes who the moved dates apply to: a student, a section or everyone.
fn target_label(row: &v1::MovedDates) -> String {
    match &row.student {
        Some(student) => labels::name(Some(student)),
        None if row.section.is_empty() => "everyone".into(),
        None => format!("all of {}", row.section),
    }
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
