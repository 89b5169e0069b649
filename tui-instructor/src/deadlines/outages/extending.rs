//! The screen for extending a course's dates after an outage. It previews which dates would move, and who missed them.
//! If the user confirms, exactly the previewed changes are applied.

use lectern_client::Reason;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH};
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::Line;

use super::keys::{EXTEND, EXTENDING_SCOPE, FEWER_DATES, LESS_TIME, MORE_DATES, MORE_TIME, OTHER_LIST};
use super::{HOUR, MAX_EXTRA_SECONDS, NOTHING_MOVES, Plan, cause, default_extension, extend, missed, whose};
use crate::app::{Cx, Instructor, Job, Model};
use crate::ui::labels;

/// The extension also covers dates that fall shortly after the outage. Each key press lengthens or shortens that period
/// by this many seconds.
const HALF_DAY: u32 = 12 * HOUR;
/// With fewer rows than this, only one of the two lists is shown.
const MIN_ROWS_FOR_BOTH: u16 = 10;

/// Previews and applies an extension that makes up for one outage.
pub struct ExtendScreen {
    extension: v1::OutageExtension,
    outage: v1::Outage,
    reason: String,
    list: LiveTable<Plan, v1::MovedDates>,
    /// The students who missed one of the dates in `list`.
    students: Table<v1::MissedDate>,
    is_on_students: bool,
    change: Ticket<()>,
}

impl ExtendScreen {
    /// Creates the screen with the default extension for a period that the servers recorded.
    pub fn new(course: &str, outage: v1::Outage) -> Self {
        Self::with_reason(default_extension(course, &outage), outage, String::new())
    }

    pub(super) fn with_reason(extension: v1::OutageExtension, outage: v1::Outage, reason: String) -> Self {
        let key = |row: &v1::MovedDates| format!("{} {} {}", row.assignment_id, target_label(row), row.section);
        let table = Table::new(moved_columns(), key, NOTHING_MOVES);
        let list = LiveTable::with_rows(Plan(extension.clone()), table, "the dates that would move", |plan| {
            plan.moved.clone()
        });
        Self {
            extension,
            outage,
            reason,
            list,
            students: students_table(),
            is_on_students: false,
            change: Ticket::default(),
        }
    }

    fn header_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let reach = match self.extension.reach_seconds {
            0 => "dates in it".to_owned(),
            seconds => format!("dates up to {} after it", text::span(seconds.into())),
        };
        let more = format!("{} more for {reach}", text::span(self.extension.extra_seconds.into()));

        let from = ctx.time(self.outage.started_at_ms);
        let until = ctx.time(self.outage.ended_at_ms);
        let reason = if self.reason.is_empty() { String::new() } else { format!(" ({})", self.reason) };
        let times = format!("{}: {from} to {until}{reason}", cause(&self.outage));

        let mut lines: Vec<_> = text::wrapped(&more, width, theme.title).collect();
        lines.extend(text::wrapped(&times, width, theme.dim));
        if let Some(note) = self.list.value().and_then(|plan| plan.warning.as_deref()) {
            lines.extend(text::wrapped(note, width, theme.warn));
        }
        if let Some(summary) = missed::summary(self.students.rows()) {
            lines.extend(text::wrapped(&summary, width, theme.warn));
        }
        lines
    }

    fn view_lists(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(area) = self.list.view_status(area, canvas) else { return };
        let dates = self.list.table();
        if self.students.rows().is_empty() || area.height < MIN_ROWS_FOR_BOTH {
            if self.is_on_students {
                return self.students.view(area, canvas, true);
            }
            return dates.view(area, canvas, true);
        }

        let date_rows = u16::try_from(dates.rows().len() + 2).unwrap_or(u16::MAX).min(area.height / 2);
        let [above, below] =
            Layout::vertical([Constraint::Length(date_rows), Constraint::Fill(1)]).spacing(1).areas(area);
        dates.view(above, canvas, !self.is_on_students);
        self.students.view(below, canvas, self.is_on_students);
    }

    fn confirm_extension(&mut self, cx: &mut Cx<'_>) {
        let Some(plan) = self.list.value() else { return };
        let requests = missed::requests_note(&plan.missed);
        let mut sentences =
            vec![format!("{} as shown. Students see it immediately.", describe_moved(plan.moved.len()))];
        sentences.extend(plan.warning.iter().chain(&requests).cloned());

        let question = Confirm {
            question: format!(
                "Extend dates in {} by {}?",
                self.extension.course,
                text::span(self.extension.extra_seconds.into())
            ),
            consequence: sentences.join(" "),
            yes: "extend".into(),
        };
        let job = Job::change(extend(&self.extension, plan, self.reason.clone()), move |done, cx| {
            let moved = format!("{}; the audit log says which.", describe_moved(done.moved.len()));
            let sentences: Vec<String> = std::iter::once(moved).chain(requests).collect();
            cx.toast(Tone::Good, sentences.join(" "));
        });
        self.change = cx.start(job.confirm(question).closing());
    }
}

fn describe_moved(count: usize) -> String {
    if count == 1 { "1 deadline moves".into() } else { format!("{count} deadlines move") }
}

impl Screen<Instructor> for ExtendScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&EXTENDING_SCOPE, "more time")
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            _ if self.change.is_running() && *action != REFRESH => Some("The dates are being changed.".into()),
            EXTEND => match self.list.value() {
                None => Some("The dates are not loaded yet.".into()),
                Some(plan) if plan.moved.is_empty() => Some("No dates are affected.".into()),
                Some(_) => None,
            },
            OTHER_LIST if self.students.rows().is_empty() => Some("No late or missing work is listed.".into()),
            LESS_TIME if self.extension.extra_seconds <= HOUR => Some("One hour is the minimum.".into()),
            MORE_TIME if self.extension.extra_seconds + HOUR > MAX_EXTRA_SECONDS => {
                Some("Four weeks is the maximum.".into())
            }
            FEWER_DATES if self.extension.reach_seconds == 0 => Some("Only dates in the outage are left.".into()),
            _ => None,
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        let is_typed = self.extension.ended_at_ms.is_some() && !self.outage.disks_full;
        is_typed.then(|| self.change.unsaved("the period"))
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
            OTHER_LIST => {
                self.is_on_students = !self.is_on_students;
                return true;
            }
            _ => return self.part().is_some_and(|part| part.act(action)),
        }
        self.list.live().set(Plan(self.extension.clone()));
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        if self.is_on_students { Some(&mut self.students) } else { Some(&mut self.list) }
    }

    fn on(&mut self, event: Event<'_, Instructor>, _cx: &mut Cx<'_>) {
        if let Event::Answered = event {
            if let Some(plan) = self.list.value() {
                self.students.set_rows(plan.missed.clone());
                self.is_on_students &= !plan.missed.is_empty();
            }

            if self
                .change
                .take()
                .is_some_and(|result| result.is_err_and(|failure| failure.has_reason(Reason::StaleRevision)))
            {
                self.list.live().reload();
            }
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "More time after an outage", true);
        let lines = self.header_lines(inner.width, canvas.ctx);
        let below = canvas.header(inner, lines);
        self.view_lists(below, canvas);
    }
}

fn target_label(row: &v1::MovedDates) -> String {
    whose(row, |student| labels::name(Some(student)))
}

fn moved_columns() -> Vec<Column<v1::MovedDates>> {
    type Row = v1::MovedDates;
    vec![
        Column::text("assignment", Width::Fixed(12), |row: &Row| row.assignment_slug.clone()),
        Column::text("for", Width::Fixed(14), target_label).drop_order(1),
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

fn student_label(row: &v1::MissedDate) -> String {
    row.student.as_ref().map_or_else(|| missed::NAME_HIDDEN.into(), |student| labels::name(Some(student)))
}

fn students_table() -> Table<v1::MissedDate> {
    type Row = v1::MissedDate;
    let columns = vec![
        Column::new("assignment", Width::Fixed(12), |row: &Row, _| Line::raw(row.assignment_slug.clone()))
            .drop_order(1),
        Column::text("student", Width::Fixed(22), student_label),
        Column::new("submitted", Width::Fixed(17), |row: &Row, ctx| Line::raw(ctx.optional_time(row.submitted_at_ms)))
            .drop_order(2),
        Column::new("state", Width::Fill(1), |row: &Row, ctx| {
            let is_cured = row.kind() == v1::MissedDateKind::LateUntilExtended;
            Line::styled(missed::label(row.kind()), if is_cured { ctx.theme.text } else { ctx.theme.warn })
        })
        .min_width(27),
    ];
    let key = |row: &Row| {
        let username = row.student.as_ref().map_or("", |student| &student.username);
        format!("{} {username} {}", row.assignment_slug, row.kind)
    };
    Table::new(columns, key, "")
}
