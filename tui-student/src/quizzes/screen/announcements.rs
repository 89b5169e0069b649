//! Shows the staff's announcements during a quiz or an exam, such as the correction of a question.

use std::cmp::Reverse;

use crossterm::event::MouseEvent;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::markdown;
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::sheet::is_open;
use super::view::{time_left, timer_changes_at};
use crate::app::effects::{Effect, Message};
use crate::app::model::Model;
use crate::app::program::Student;
use crate::quizzes::LatestAnnouncements;
use crate::quizzes::keys::QUIZ_ANNOUNCEMENTS_SCOPE;

/// An exam also shows announcements from this long before the attempt, so that a latecomer sees corrections.
const LEAD_MS: i64 = 60 * 60_000;
/// How long to wait before a failed read is repeated.
const RETRY_MS: u64 = 5_000;

/// The latest announcements of a course, kept up to date.
pub struct Announcements {
    course: String,
    /// The screen lists it among its queries.
    pub latest: Live<LatestAnnouncements>,
    retry_timer: Option<RequestId>,
}

impl Announcements {
    pub fn new(course: &str) -> Self {
        Self { course: course.into(), latest: Live::new(LatestAnnouncements(course.into())), retry_timer: None }
    }

    /// Schedules another try after a read has failed.
    pub fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        let remote = self.latest.remote();
        if self.retry_timer.is_none() && !remote.is_loading() && remote.failure().is_some_and(|it| it.transient) {
            self.retry_timer = Some(cx.request(Effect::Pause { ms: RETRY_MS }));
        }
    }

    /// Tries again if `request` is the timer.
    pub fn received(&mut self, request: RequestId) {
        if self.retry_timer.take_if(|timer| *timer == request).is_some() {
            self.latest.reload();
        }
    }

    /// Opens the screen that shows the announcements in full.
    pub fn open(&self, attempt: Option<&v1::QuizAttempt>, cx: &mut Cx<'_, Student>) {
        let Some(attempt) = attempt.cloned() else { return };
        let mut announcements = Self::new(&self.course);
        if let Some(known) = self.latest.value() {
            announcements.latest.put(known.clone());
        }
        cx.push(AnnouncementsScreen { announcements, attempt, scroll: Scroll::default() });
    }

    /// Returns the announcements for an attempt, with the one that was posted or edited last at the top.
    fn lines(&self, attempt: &v1::QuizAttempt, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let changed_at = |it: &v1::Announcement| it.edited_at_ms.unwrap_or(it.created_at_ms);
        let since_ms = attempt.started_at_ms - if attempt.exam { LEAD_MS } else { 0 };
        let all = self.latest.value().into_iter().flatten();
        let mut recent: Vec<_> = all.filter(|it| changed_at(it) >= since_ms).collect();
        recent.sort_by_key(|it| Reverse(changed_at(it)));
        let mut lines = Vec::new();
        for it in recent {
            let heading = format!("Announcement, {}: {}", ctx.time_of_day(changed_at(it)), text::clean(&it.title));
            lines.extend(text::wrapped(&heading, width, ctx.theme.title.patch(ctx.theme.warn)));
            lines.extend(markdown::message(&it.body, width, ctx));
        }
        lines
    }

    /// Draws the announcements of a running attempt in at most a quarter of `area`, and returns the rest.
    pub fn view(&self, attempt: Option<&v1::QuizAttempt>, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let Some(attempt) = attempt.filter(|attempt| is_open(attempt)) else { return area };
        let ctx = canvas.ctx;
        let mut lines = self.lines(attempt, area.width.saturating_sub(2), ctx);
        let max_rows = usize::from(area.height / 4).max(1);
        if lines.len() > max_rows {
            lines.truncate(max_rows - 1);
            lines.push(Line::styled("Press f4 to read all announcements.", ctx.theme.warn));
        }
        for line in lines.iter_mut().filter(|_| !ctx.plain) {
            line.spans.insert(0, Span::styled("┃ ", ctx.theme.warn));
        }
        canvas.header(area, lines)
    }
}

/// Shows an attempt's announcements in full, and its remaining time.
struct AnnouncementsScreen {
    announcements: Announcements,
    attempt: v1::QuizAttempt,
    scroll: Scroll,
}

impl AnnouncementsScreen {
    fn ends_at_ms(&self) -> Option<i64> {
        self.attempt.ends_at_ms.filter(|_| is_open(&self.attempt))
    }
}

impl Screen<Student> for AnnouncementsScreen {
    fn scope(&self) -> &'static Scope {
        &QUIZ_ANNOUNCEMENTS_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "announcements".into()
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.announcements.latest]
    }

    fn act(&mut self, action: &Action, _cx: &mut Cx<'_, Student>) -> bool {
        self.scroll.act(action)
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_, Student>) {
        self.scroll.mouse(event);
    }

    fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        self.announcements.answered(cx);
    }

    fn received(&mut self, request: RequestId, _message: Message, _cx: &mut Cx<'_, Student>) {
        self.announcements.received(request);
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        self.ends_at_ms().map(|end| timer_changes_at(end, now_ms))
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let title = self.ends_at_ms().map_or_else(|| "Announcements".into(), |end| time_left(end, ctx.now_ms));
        let inner = canvas.pane(area, &title, true);
        let lines = self.announcements.lines(&self.attempt, inner.width, ctx);
        if lines.is_empty() {
            return canvas.line(inner, Line::styled("No new announcements.", ctx.theme.dim));
        }
        self.scroll.view(lines.len(), |at| lines[at].clone(), inner, canvas);
    }
}
