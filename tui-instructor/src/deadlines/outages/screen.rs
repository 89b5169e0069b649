//! The list of cluster outages, and the screen for extending a course's dates after an outage. The extension screen
//! previews which dates would move and for whom. If the user confirms, exactly the previewed changes are applied.

use jiff::tz::TimeZone;
use lectern_client::Reason;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, REFRESH, Scope};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Screen, Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{ADD_PERIOD, EXTEND, EXTENDING_SCOPE, FEWER_DATES, LESS_TIME, MORE_DATES, MORE_TIME, OUTAGES_SCOPE};
use super::{
    CourseOutages, HOUR, MAX_EXTRA_SECONDS, NOTHING_MOVES, Plan, default_extension, extend, length_seconds, whose,
};
use crate::app::{Cx, Instructor, Job, Model, Rows};
use crate::ui::course_fields::zone_of;
use crate::ui::form::{FieldError, FormScreen};
use crate::ui::labels;

/// The extension also covers dates that fall shortly after the outage. Each key press lengthens or shortens that period
/// by this many seconds.
const HALF_DAY: u32 = 12 * HOUR;

/// Returns the screen that lists the cluster's outages. Opening one lets the user extend the course's dates.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned(), has_loaded: false })
}

struct List {
    course: String,
    has_loaded: bool,
}

impl Listing<Instructor> for List {
    type Row = v1::Outage;
    type Query = CourseOutages;

    const NO_SELECTION_MESSAGE: &str = "No outage is selected.";

    fn scope(&self) -> &'static Scope {
        &OUTAGES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |outage: &v1::Outage| outage.started_at_ms.to_string();
        let empty = "The servers recorded no outages. Press a to add a period.";
        let table = Table::new(columns(), key, empty);
        LiveTable::with_rows(CourseOutages(self.course.clone()), table, "the outages", |list| list.outages.clone())
    }

    /// Starts on the outage that `outage extend` would choose.
    fn answered(&mut self, rows: &mut Rows<Self>, _cx: &mut Cx<'_>) {
        let Some(list) = rows.value() else { return };
        if !std::mem::replace(&mut self.has_loaded, true)
            && let Some(outage) = list.suggested
        {
            rows.table_mut().select_key(&outage.started_at_ms.to_string());
        }
    }

    fn title(&self) -> String {
        "outages".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Outages".into()
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(outage)) => cx.push(ExtendScreen::new(default_extension(&self.course, outage), *outage)),
            (ADD_PERIOD, _) => cx.push(period_form(&self.course, zone_of(&self.course, cx.model))),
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

/// Returns the form for an outage that the servers didn't record. It leads to the preview.
fn period_form(course: &str, zone: TimeZone) -> FormScreen {
    let form = Form::new([
        Field::past_date("from", "From").required(),
        Field::past_date("until", "Until").required(),
        Field::text("reason", "Reason").hint("for the audit log, such as: campus network failed"),
    ]);
    let note = format!("This affects only {course}. You see the dates before they move.");
    let course = course.to_owned();
    FormScreen::new("Period of the outage", "the period", form, move |form| {
        let date = |field| form.date(field).ok_or_else(|| FieldError { field, message: "Write a date.".into() });
        let outage = v1::Outage { started_at_ms: date("from")?, ended_at_ms: date("until")?, disks_full: false };

        let extension =
            v1::OutageExtension { ended_at_ms: Some(outage.ended_at_ms), ..default_extension(&course, &outage) };
        let reason = form.text("reason");
        // Planning first keeps the form open if the server refuses the period.
        Ok(Job::query(Plan(extension.clone()), move |_, cx| {
            cx.push(ExtendScreen { reason, ..ExtendScreen::new(extension, outage) });
        }))
    })
    .verb("preview")
    .zone(zone)
    .note(note)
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
    reason: String,
    list: LiveTable<Plan, v1::MovedDates>,
    change: Ticket<()>,
}

impl ExtendScreen {
    fn new(extension: v1::OutageExtension, outage: v1::Outage) -> Self {
        let key = |row: &v1::MovedDates| format!("{} {} {}", row.assignment_id, target_label(row), row.section);
        let table = Table::new(moved_columns(), key, NOTHING_MOVES);
        let list = LiveTable::with_rows(Plan(extension.clone()), table, "the dates that would move", |plan| {
            plan.moved.clone()
        });
        Self { extension, outage, reason: String::new(), list, change: Ticket::default() }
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
        let job = Job::change(extend(&self.extension, plan, self.reason.clone()), |done, cx| {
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

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.extension.ended_at_ms.map(|_| self.change.unsaved("the period"))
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
        let mut times =
            format!("Outage: {} to {}", ctx.time(self.outage.started_at_ms), ctx.time(self.outage.ended_at_ms));
        if !self.reason.is_empty() {
            times = format!("{times} ({})", self.reason);
        }
        let more = format!("{} more for {reach}", span(self.extension.extra_seconds));
        let more = text::wrapped(&more, inner.width, theme.title);
        let mut lines: Vec<_> = more.chain(text::wrapped(&times, inner.width, theme.dim)).collect();
        if let Some(note) = self.list.value().and_then(|plan| plan.exam_warning.as_deref()) {
            lines.extend(text::wrapped(note, inner.width, theme.warn));
        }
        let below = canvas.header(inner, lines);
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
