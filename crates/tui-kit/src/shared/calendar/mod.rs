//! The calendar screen, which shows the dates of all of the user's courses as a month and as a list, and exports them
//! to an `.ics` file.

mod month;

use std::cell::RefCell;
use std::marker::PhantomData;
use std::path::{Path, PathBuf};

use crossterm::event::MouseEventKind;
use jiff::tz::TimeZone;
use lectern_frontend::features::courses::calendar;
use lectern_frontend::features::courses::calendar::{DateFilterArgs, Dates, kind};
use lectern_frontend::session::{Change, Result, Session};
use lectern_proto::v1;
use month::Month;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::Line;

use super::SharedScreens;
use crate::action::{Action, BACK, Group, LIST, OPEN, Scope};
use crate::operation::{Job, LiveData, Ticket};
use crate::program::Program;
use crate::render_context::{Canvas, RenderContext};
use crate::screen::{About, Cx, Event, Screen, Tone, UserInput};
use crate::widgets::line::LineInput;
use crate::widgets::live_table::LiveTable;
use crate::widgets::table::{Column, Table, Timing, Width};
use crate::widgets::{Outcome, Part};
use crate::{files, text};

/// Open the calendar.
pub const CALENDAR: Action =
    Action::new("calendar", &["c"], "calendar", "Show the dates of all your courses.").in_bar();
/// Toggle whether opening and closing dates are shown as well as due dates.
pub const ALL_DATES: Action =
    Action::new("all-dates", &["."], "all dates", "Also show when work opens and closes, or only when it is due.")
        .in_bar();
/// Go to the next month.
pub const NEXT_MONTH: Action =
    Action::new("next-month", &["]", "right"], "next month", "Go to the next month with dates.").in_bar();
/// Go to the previous month.
pub const PREVIOUS_MONTH: Action =
    Action::new("previous-month", &["[", "left"], "previous month", "Go to the previous month with dates.").in_bar();
/// Export the dates to an `.ics` file.
pub const EXPORT: Action = Action::new(
    "export",
    &["w"],
    "export",
    "Write all dates to a file for calendar programs (.ics). Import it again to update them.",
)
.in_bar();

/// The actions of the calendar screen.
pub const DATES: Group =
    Group { name: "calendar", title: "Calendar", actions: &[ALL_DATES, EXPORT, NEXT_MONTH, PREVIOUS_MONTH] };
/// The scope of [`CalendarScreen`].
pub const SCOPE: Scope = Scope { name: "calendar", title: "Calendar", groups: &[&DATES, &LIST] };

const DEFAULT_FILE_NAME: &str = "lectern.ics";
/// Why a second export can't start yet.
const STILL_WRITING: &str = "The file is being written.";
/// Deadlines closer than this are highlighted as urgent.
const SOON_MS: i64 = 24 * 3_600_000;

/// Writes the dates to an `.ics` file, and returns their number.
#[derive(Clone, Debug, PartialEq)]
pub struct Export {
    /// The file to write.
    pub path: PathBuf,
    /// Whether to include opening and closing dates.
    pub all: bool,
}

impl Change for Export {
    type Output = usize;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let (file, dates) = calendar::fetch_ics(&DateFilterArgs { course: None, all: self.all }, session).await?;
        calendar::write(&self.path, &file, false)?;
        Ok(dates)
    }
}

fn dates(all: bool) -> Dates {
    Dates(DateFilterArgs { course: None, all })
}

fn key(date: &v1::CalendarDate) -> String {
    format!("{} {}", date.assignment_id, date.kind)
}

/// What the last frame found. Only a frame knows the user's time zone, and so the day of a date.
#[derive(Default)]
struct Drawn {
    ctx: Option<RenderContext>,
    /// Where the grid has each date, with its key.
    dates: Vec<(Rect, String)>,
}

/// The screen that shows the dates in all of the user's courses.
pub struct CalendarScreen<P> {
    list: LiveTable<Dates, v1::CalendarDate>,
    all_dates: bool,
    /// The input for the export path. It stays open until the file is written, so that a failure loses no text.
    path: Option<LineInput>,
    /// The input's text when the latest export started.
    sent_path: String,
    export: Ticket<()>,
    drawn: RefCell<Drawn>,
    program: PhantomData<fn() -> P>,
}

impl<P> Default for CalendarScreen<P> {
    fn default() -> Self {
        let table = Table::new(columns(), key, "No upcoming dates.").dated(timing);
        Self {
            list: LiveTable::new(dates(false), table, "your calendar"),
            all_dates: false,
            path: None,
            sent_path: String::new(),
            export: Ticket::default(),
            drawn: RefCell::default(),
            program: PhantomData,
        }
    }
}

impl<P: SharedScreens> CalendarScreen<P> {
    fn month(&self, ctx: &RenderContext) -> Month<'_> {
        Month::new(self.list.table().shown(), self.list.selected(), ctx)
    }

    /// Returns the key of the date to which [`NEXT_MONTH`] or [`PREVIOUS_MONTH`] leads.
    fn other_month(&self, action: &Action) -> Option<String> {
        let month = self.month(self.drawn.borrow().ctx.as_ref()?);
        let date = if *action == NEXT_MONTH { month.next() } else { month.previous() };
        date.map(key)
    }

    fn select(&mut self, key: Option<String>) {
        if let Some(key) = key {
            self.list.table_mut().select_key(&key);
        }
    }

    fn export(&mut self, cx: &mut Cx<'_, P>) {
        let path = self.sent_path.trim();
        let path = if path.is_empty() { DEFAULT_FILE_NAME } else { path };
        let path = files::expand_tilde(Path::new(path));
        let job = Job::change(Export { path: path.clone(), all: self.all_dates }, move |dates, cx| {
            let dates = text::count(dates as u64, "date");
            cx.toast(Tone::Good, format!("{dates} in {}; import it into your calendar.", path.display()));
        });
        self.export = cx.start(job.failing("No file was written"));
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, P>) {
        match (outcome, &self.path) {
            (Outcome::Chosen, Some(_)) if self.export.is_running() => cx.toast(Tone::Plain, STILL_WRITING),
            (Outcome::Chosen, Some(path)) => {
                self.sent_path = path.text().to_owned();
                self.export(cx);
            }
            (Outcome::Left, Some(_)) => self.path = None,
            (Outcome::Chosen, None) => cx.try_act(self, &OPEN),
            _ => {}
        }
    }
}

impl<P: SharedScreens> Screen<P> for CalendarScreen<P> {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&SCOPE, "calendar")
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        match *action {
            EXPORT if self.export.is_running() => Some(STILL_WRITING.into()),
            NEXT_MONTH if self.other_month(action).is_none() => Some("No later month has dates.".into()),
            PREVIOUS_MONTH if self.other_month(action).is_none() => Some("No earlier month has dates.".into()),
            OPEN if self.list.selected().is_none() => Some("No date is selected.".into()),
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        vec![&mut self.list]
    }

    fn on(&mut self, event: Event<'_, P>, _cx: &mut Cx<'_, P>) {
        match event {
            Event::Resumed => self.list.live().reload(),
            Event::Answered => {
                if let Some(Ok(())) = self.export.take() {
                    self.path.take_if(|path| path.text() == self.sent_path);
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match *action {
            BACK if self.path.is_some() => self.path = None,
            OPEN => {
                if let Some(date) = self.list.selected() {
                    P::open_assignment(cx, &date.course_slug, &date.assignment_slug);
                }
            }
            ALL_DATES => {
                self.all_dates = !self.all_dates;
                self.list.live().set(dates(self.all_dates));
            }
            NEXT_MONTH | PREVIOUS_MONTH => self.select(self.other_month(action)),
            EXPORT => self.path = Some(LineInput::new(DEFAULT_FILE_NAME)),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        match &mut self.path {
            Some(path) => Some(path),
            None => Some(&mut self.list),
        }
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        if let UserInput::Mouse(event) = input {
            let at = Position::new(event.column, event.row);
            let pointed =
                self.drawn.get_mut().dates.iter().find(|(area, _)| area.contains(at)).map(|(_, key)| key.clone());
            if pointed.is_some() && matches!(event.kind, MouseEventKind::Down(_)) {
                return self.select(pointed);
            }

            let outcome = match &mut self.path {
                Some(path) => path.mouse(event),
                None => self.list.mouse(event),
            };
            self.on_outcome(outcome, cx);
        } else {
            let outcome = input.give_to(self.part());
            self.on_outcome(outcome, cx);
        }
    }

    fn wakes_at(&self, _model: &P::Model, now_ms: i64) -> Option<i64> {
        let dates = self.list.value()?.iter().map(|date| text::relative_time_changes_at(date.at_ms, now_ms));
        dates.min()
    }

    fn view(&self, _model: &<P as Program>::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let mut area = area;
        if let Some(path) = &self.path
            && area.height > 1
        {
            area.height -= 1;
            path.view("Write to: ", Rect { y: area.bottom(), height: 1, ..area }, canvas, true);
        }

        let ctx = canvas.ctx;
        let (grid, list) = month::split(area, self.list.table().rows().len(), ctx);
        let dates = grid.map_or_default(|grid| self.month(ctx).view(grid, canvas));
        let dates = dates.into_iter().map(|(area, date)| (area, key(date))).collect();
        self.drawn.replace(Drawn { ctx: Some(ctx.clone()), dates });

        let inner = canvas.pane(list, if self.all_dates { "Calendar: all dates" } else { "Calendar" }, true);
        self.list.view(inner, canvas);
    }
}

fn columns() -> Vec<Column<v1::CalendarDate>> {
    type Row = v1::CalendarDate;
    vec![
        Column::new("at", Width::Fixed(17), |date: &Row, ctx| Line::styled(ctx.time(date.at_ms), style(date, ctx)))
            .sorted_by(|a, b| a.at_ms.cmp(&b.at_ms)),
        Column::new("what", Width::Fixed(6), |date: &Row, _| Line::raw(kind(date)))
            .shown_if(|dates| dates.iter().any(|date| date.kind() != v1::DateKind::Due))
            .drop_order(1),
        Column::new("assignment", Width::Fixed(14), |date: &Row, _| {
            Line::raw(format!("{}/{}", date.course_slug, date.assignment_slug))
        })
        .sorted_by(|a, b| (&a.course_slug, &a.assignment_slug).cmp(&(&b.course_slug, &b.assignment_slug))),
        Column::new("title", Width::Fill(1), |date: &Row, _| Line::raw(date.title.clone())).min_width(28).drop_order(2),
        Column::new("when", Width::Fixed(24), |date: &Row, ctx| Line::raw(ctx.relative_time(date.at_ms))).drop_order(3),
        Column::new("in the course", Width::Fixed(17), |date: &Row, ctx| {
            Line::styled(course_time(date, ctx), ctx.theme.dim)
        })
        .drop_order(5),
        Column::new("", Width::Fixed(9), |date: &Row, ctx| {
            Line::styled(if date.submitted { "submitted" } else { "" }, ctx.theme.dim)
        })
        .shown_if(|dates| dates.iter().any(|date| date.submitted))
        .drop_order(4),
    ]
}

fn timing(date: &v1::CalendarDate, now_ms: i64) -> Timing {
    Timing { is_finished: date.at_ms < now_ms, date_ms: Some(date.at_ms) }
}

fn style(date: &v1::CalendarDate, ctx: &RenderContext) -> Style {
    if is_urgent(date, ctx) { ctx.theme.warn } else { ctx.theme.text }
}

fn is_urgent(date: &v1::CalendarDate, ctx: &RenderContext) -> bool {
    let is_soon = (ctx.now_ms..ctx.now_ms + SOON_MS).contains(&date.at_ms);
    date.kind() != v1::DateKind::Opens && !date.submitted && is_soon
}

/// Formats the date in the course's time zone. Returns an empty string if the result matches the user's local time.
fn course_time(date: &v1::CalendarDate, ctx: &RenderContext) -> String {
    let Ok(zone) = TimeZone::get(&date.time_zone) else { return String::new() };
    let in_course_zone = text::time(date.at_ms, ctx.now_ms, &zone);
    if in_course_zone == ctx.time(date.at_ms) { String::new() } else { in_course_zone }
}
