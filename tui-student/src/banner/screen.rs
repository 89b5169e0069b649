//! Finds the student's running attempts, and draws their timers and announcements.

use std::collections::{BTreeMap, BTreeSet};

use lectern_client::WatchItem;
use lectern_frontend::features::coursework::sitting::Sitting;
use lectern_proto::v1::EventKind;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::operation::LiveData;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Cx, Event, Screen};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::announcements::{self, AnnouncementsScreen};
use super::follower::{self, Follower};
use crate::app::effects::Effect;
use crate::app::model::{AssignmentRef, Model, stale_home};
use crate::app::program::Student;
use crate::home::keys::HOME_SCOPE;
use crate::quizzes::keys::{QUIZ_ANNOUNCEMENTS_SCOPE, QUIZ_SCOPE, READ_ANNOUNCEMENTS, TAKE_QUIZ_SCOPE};
use crate::quizzes::screen::view::{time_left, timer_changes_at};

/// How long to wait before a failed read is repeated.
const RETRY_MS: u64 = 5_000;

/// Shows nothing unless an attempt is running.
#[derive(Default)]
pub struct ExamBanner {
    followers: BTreeMap<AssignmentRef, Follower>,
    /// The scope of the screen on top.
    top: Option<&'static Scope>,
    retry_timer: Option<RequestId>,
}

impl ExamBanner {
    fn is_above(&self, scope: &Scope) -> bool {
        self.top.is_some_and(|top| top.name == scope.name)
    }

    /// Returns the sittings to show. A quiz that isn't pressing is shown only while the student is in it.
    fn shown<'a>(&self, model: &'a Model) -> Vec<&'a Sitting> {
        let is_in_quiz = self.is_above(&TAKE_QUIZ_SCOPE) || self.is_above(&QUIZ_ANNOUNCEMENTS_SCOPE);
        let opened = model.sittings.opened_attempt.as_ref().filter(|_| is_in_quiz);
        let running = model.sittings.running.iter().filter(|_| model.account.signed_in);
        running.filter(|(name, it)| it.is_pressing || opened == Some(*name)).map(|(_, sitting)| sitting).collect()
    }

    /// Starts to follow each assignment that any screen has seen running.
    fn find_attempts(&mut self, on_screen: Option<&AssignmentRef>, model: &mut Model) {
        let due = model.home.iter().flat_map(|home| &home.due).filter(|it| it.under_way);
        let mut names: BTreeSet<_> = due.map(|it| AssignmentRef::new(&it.course_slug, &it.assignment_slug)).collect();
        names.extend(model.sittings.running.keys().cloned());

        // The student has left a quiz that may have started. Its attempt's screen would report it by itself.
        let left = model.sittings.starting.take_if(|_| !self.is_above(&QUIZ_SCOPE));
        names.extend(left.filter(|_| !self.is_above(&TAKE_QUIZ_SCOPE)));

        for (name, assignment) in &model.opened {
            let Some(sitting) = Sitting::of_assignment(name, assignment) else { continue };
            if model.sittings.running.contains_key(name) {
                continue;
            }
            match self.followers.get_mut(name) {
                // This may be an offline copy. It still gives a timer until the server answers.
                None => drop(model.sittings.running.insert(name.clone(), sitting)),
                Some(follower) if follower.status.is_reloading() || follower.status.remote().failure().is_some() => {}
                Some(follower) => follower.reload(),
            }
            names.insert(name.clone());
        }

        for name in names {
            let is_on_screen = on_screen == Some(&name);
            self.followers.entry(name.clone()).or_insert_with(|| Follower::new(name, is_on_screen));
        }
    }

    fn lines(&self, model: &Model, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let has_own_timer = |it: &&Sitting| self.followers.get(&it.name()).is_some_and(|it| it.is_on_screen);
        let timers = self.shown(model).into_iter().filter(|it| !has_own_timer(it));
        let mut lines: Vec<_> =
            timers.filter_map(|it| ctx.facts(timer_facts(it, ctx), area.width).into_iter().next()).collect();

        if !self.is_above(&QUIZ_ANNOUNCEMENTS_SCOPE) {
            lines.extend(self.announcement_lines(model, area, ctx));
        }
        lines
    }

    fn announcement_lines(&self, model: &Model, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
        let shown = announcements::during(self.shown(model), model);
        let width = area.width.saturating_sub(2);
        let mut lines = announcements::lines(&shown, width, ctx);
        let max_rows = usize::from(area.height / 4).max(1);
        if lines.len() > max_rows {
            let hint = ctx.key_hint(&format!("Press {READ_ANNOUNCEMENTS} to read all announcements."));
            // The top screen may use the key for something else.
            let hint = if hint.is_empty() { "Go back to read all announcements.".into() } else { hint };
            lines = announcements::compact_lines(&shown, width, ctx);
            lines.truncate(max_rows - 1);
            lines.push(Line::styled(hint, ctx.theme.warn));
        }

        for line in lines.iter_mut().filter(|_| !ctx.plain) {
            line.spans.insert(0, Span::styled("┃ ", ctx.theme.warn));
        }
        lines
    }

    fn follow_top(&mut self, top: &'static Scope, cx: &mut Cx<'_, Student>) {
        self.top = Some(top);
        if !cx.model.account.signed_in {
            return;
        }

        let on_screen = cx.model.sittings.opened_attempt.clone().filter(|_| self.is_above(&TAKE_QUIZ_SCOPE));
        self.find_attempts(on_screen.as_ref(), cx.model);
        for (name, follower) in &mut self.followers {
            let was_on_screen = std::mem::replace(&mut follower.is_on_screen, on_screen.as_ref() == Some(name));
            if was_on_screen {
                // This does nothing while the attempt stays on screen. Afterwards, it makes up for the ignored events.
                follower.reload();
            }
            follower.tick(cx);
        }

        if self.retry_timer.is_none() && self.followers.values().any(Follower::needs_retry) {
            self.retry_timer = Some(cx.request(Effect::Pause { ms: RETRY_MS }));
        }
    }

    fn on_change(&mut self, change: &WatchItem, cx: &mut Cx<'_, Student>) {
        let WatchItem::Event(event) = change else {
            return self.followers.values_mut().for_each(Follower::reload);
        };
        if !matches!(event.kind(), EventKind::Assignment | EventKind::Quiz) {
            return;
        }

        let mut is_followed = false;
        for follower in self.followers.values_mut().filter(|it| it.is_about(&event.id)) {
            follower.reload();
            is_followed = true;
        }

        // The student may have started an exam in another window. The home lists it, and reloads itself while shown.
        let is_known = is_followed || self.is_above(&HOME_SCOPE) || self.is_above(&TAKE_QUIZ_SCOPE);
        if event.kind() != EventKind::Quiz || is_known || cx.model.sittings.starting.is_some() {
            return;
        }

        // The start of a timed assignment also gets here. A whole hall starts at once, and the home is the costliest read.
        if let Some((name, _)) = cx.model.opened.iter().find(|(_, it)| it.assignment_id == event.id) {
            self.followers.entry(name.clone()).or_insert_with(|| Follower::new(name.clone(), false));
        } else {
            cx.model.stale_home.is_stale = true;
            stale_home::refresh(cx);
        }
    }
}

/// Returns the time left first, so that a narrow screen cuts only the rest.
fn timer_facts(sitting: &Sitting, ctx: &RenderContext) -> Vec<Span<'static>> {
    let theme = ctx.theme;
    let name = Span::raw(sitting.name().to_string());
    match sitting.ends_at_ms {
        None => vec![Span::styled("no time limit", theme.info), name],
        Some(_) if sitting.awaits_end(ctx.now_ms) => {
            vec![Span::styled("time is up, unless the server was down", theme.bad), name]
        }
        Some(end_ms) => {
            let style = if follower::warning(sitting, ctx.now_ms).is_some() { theme.bad } else { theme.info };
            let until = Span::styled(format!("until {}", ctx.time_of_day(end_ms)), theme.dim);
            vec![Span::styled(time_left(end_ms, ctx.now_ms), theme.title.patch(style)), until, name]
        }
    }
}

impl Screen<Student> for ExamBanner {
    fn about(&self, _model: &Model) -> About {
        About::new(&TAKE_QUIZ_SCOPE, String::new())
    }

    fn disabled(&self, _action: &Action, model: &Model) -> Option<String> {
        self.shown(model).is_empty().then(|| "This works only while your time runs.".into())
    }

    fn act(&mut self, _action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        if !self.is_above(&QUIZ_ANNOUNCEMENTS_SCOPE) {
            let sittings = self.shown(cx.model).into_iter().cloned().collect();
            cx.push(AnnouncementsScreen::new(sittings));
        }
        true
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Above(top) => self.follow_top(top, cx),
            Event::Answered => {
                for follower in self.followers.values_mut() {
                    follower.answered(cx);
                }
            }
            Event::Received(request, _) => {
                if self.retry_timer.take_if(|timer| *timer == request).is_some() && cx.model.account.signed_in {
                    self.followers.values_mut().for_each(Follower::retry);
                }
            }
            Event::Changed(change) => self.on_change(change, cx),
            // Asks once the time seems to be up, because the event about the end or about added time may be lost.
            Event::Woke => {
                for (name, follower) in &mut self.followers {
                    let awaits_end = cx.model.sittings.running.get(name).is_some_and(|it| it.awaits_end(cx.now_ms));
                    if awaits_end && cx.model.account.signed_in && !follower.status.is_reloading() {
                        follower.reload();
                    }
                }
            }
            _ => {}
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        self.followers.values_mut().flat_map(Follower::queries).collect()
    }

    fn wakes_at(&self, model: &Model, now_ms: i64) -> Option<i64> {
        self.shown(model).into_iter().filter_map(|it| it.ends_at_ms).map(|end| timer_changes_at(end, now_ms)).min()
    }

    fn height(&self, model: &Model, _width: u16, area: Rect, ctx: &RenderContext) -> Option<u16> {
        u16::try_from(self.lines(model, area, ctx).len()).ok()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        canvas.lines(Rect { height: area.height / 2, ..area }, self.lines(model, area, canvas.ctx));
    }
}
