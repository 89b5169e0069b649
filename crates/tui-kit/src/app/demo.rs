//! What the demo adds to an app: a line of things to try, the dashboard beside the home screen, and keys that kill the
//! leader and switch apps.

use std::cell::Cell;

use ratatui::layout::Rect;
use ratatui::style::Modifier;
use ratatui::text::{Line, Span};

use super::App;
use super::frame::{Entry, GAP};
use crate::action::Action;
use crate::chord::Chord;
use crate::cluster::Handover;
use crate::cluster::history::History;
use crate::demo::{DemoApp, DemoEvent};
use crate::program::Program;
use crate::render_context::Canvas;
use crate::screen::Tone;
use crate::text;

const KILL_LEADER: Action =
    Action::new("kill-leader", &["K"], "kill the leader", "Kill the leader while the class submits, then restart it.");
const TO_STUDENT: Action = Action::new("to-student", &[], "student", "Switch to the student app.");
const TO_INSTRUCTOR: Action = Action::new("to-instructor", &[], "instructor", "Switch to the instructor app.");
const TO_MONITOR: Action = Action::new("to-monitor", &[], "monitor", "Switch to the monitor.");

/// Explains why submissions wait for their tests. The launcher prints the cause.
const AUTOGRADER_OFF: &str = "autograder is off";

/// A key and its action.
type Binding = (&'static str, &'static Action);

/// The state of an app that runs in the demo.
pub(super) struct Demo {
    app: DemoApp,
    failover: Failover,
    is_monitor_built: bool,
    is_autograder_off: bool,
    /// Whether the dashboard accompanies the home screen. This ends when the visitor hides it.
    pub(super) offers_panel: bool,
    /// Whether the last frame had room for the dashboard at the side.
    pub(super) is_wide: Cell<bool>,
    /// The app that the visitor asked for during the failover. Any other action cancels the wish.
    awaited_app: Option<DemoApp>,
    /// The app to open once this one has quit.
    pub(super) next_app: Option<DemoApp>,
}

enum Failover {
    Idle,
    /// The runtime has yet to start the launcher.
    Requested,
    Running(String),
    /// The result stays until the next key, except one that switches apps.
    Ended(String),
}

impl<P: Program> App<P> {
    /// Turns on the demo's keys and hints. `app` says which app this is.
    pub fn start_demo(&mut self, app: DemoApp) {
        self.demo = Some(Demo {
            app,
            failover: Failover::Idle,
            is_monitor_built: false,
            is_autograder_off: false,
            offers_panel: P::REPORTS_CONNECTION,
            is_wide: Cell::new(false),
            awaited_app: None,
            next_app: None,
        });
    }

    /// Continues the dashboard's history from the app that the visitor has left.
    pub(crate) fn continue_history(&mut self, earlier: Handover) {
        if let (Some(demo), Some(verdict)) = (&mut self.demo, &earlier.verdict) {
            demo.failover = Failover::Ended(verdict.clone());
        }
        self.cluster = History::continuing(earlier);
    }

    /// Returns the dashboard's history for the next app.
    pub(crate) fn hand_over_history(&self) -> Handover {
        let verdict = match self.demo.as_ref().map(|demo| &demo.failover) {
            Some(Failover::Ended(verdict)) => Some(verdict.clone()),
            _ => None,
        };
        let mut handover = self.cluster.hand_over();
        handover.verdict = verdict;
        handover
    }

    /// Returns the app that the demo's visitor has switched to.
    pub fn next_app(&self) -> Option<DemoApp> {
        self.demo.as_ref()?.next_app
    }

    /// Returns true once for each time that the visitor asks to kill the leader.
    pub fn take_failover_request(&mut self) -> bool {
        let Some(demo) = &mut self.demo else { return false };
        let is_requested = matches!(demo.failover, Failover::Requested);
        if is_requested {
            demo.failover = Failover::Running("The class is signing in …".into());
        }
        is_requested
    }

    fn is_at_home(&self) -> bool {
        self.focused().is_some_and(|layer| layer.about(&self.model).is_home)
    }

    /// Returns true if the demo shows the dashboard unasked. Other screens and the tutor get the whole width.
    pub(super) fn demo_shows_panel(&self) -> bool {
        let has_room = self.demo.as_ref().is_some_and(|demo| demo.offers_panel && demo.is_wide.get());
        has_room && self.is_at_home() && self.shown_dock().is_none()
    }

    /// Returns the demo's keys that work now. Away from the home screen, a screen's own keys come first.
    pub(super) fn demo_bindings(&self) -> Vec<Binding> {
        let (Some(demo), Some(scope)) = (&self.demo, self.scope()) else { return Vec::new() };
        if self.text_focus() {
            return Vec::new();
        }

        let mut bindings: Vec<Binding> = match demo.app {
            DemoApp::Student => vec![("K", &KILL_LEADER), (">", &TO_INSTRUCTOR), ("<", &TO_MONITOR)],
            DemoApp::Instructor => vec![("K", &KILL_LEADER), (">", &TO_MONITOR), ("<", &TO_STUDENT)],
            DemoApp::Monitor => vec![(">", &TO_STUDENT), ("<", &TO_INSTRUCTOR)],
        };
        if !demo.is_monitor_built {
            // Hints are dropped from the end, so a narrow line keeps the app that can be opened.
            bindings.sort_by_key(|(_, action)| **action == TO_MONITOR);
        }
        if !self.is_at_home() {
            bindings.retain(|(key, _)| key.parse().is_ok_and(|chord| self.keymap.action(scope, chord).is_none()));
        }
        bindings
    }

    pub(super) fn demo_action(&self, chord: Chord) -> Option<&'static Action> {
        let mut bindings = self.demo_bindings().into_iter();
        bindings.find(|(key, _)| key.parse::<Chord>().is_ok_and(|it| it == chord)).map(|(_, action)| action)
    }

    /// Returns true if the demo has taken the only key of one of the screen's actions.
    pub(super) fn is_shadowed(&self, action: &Action) -> bool {
        let Some(scope) = self.scope() else { return false };
        matches!(self.keymap.keys(scope, action), [only] if self.demo_action(*only).is_some())
    }

    /// Performs an action if it is one of the demo's, and returns whether it was.
    pub(super) fn act_in_demo(&mut self, action: &Action) -> bool {
        let Some(demo) = &mut self.demo else { return false };
        let is_switch = matches!(*action, TO_MONITOR | TO_STUDENT | TO_INSTRUCTOR);
        if matches!(demo.failover, Failover::Ended(_)) && !is_switch {
            demo.failover = Failover::Idle;
        }
        demo.awaited_app = None;

        match *action {
            KILL_LEADER => {
                if matches!(demo.failover, Failover::Idle) {
                    demo.failover = Failover::Requested;
                }
                self.is_panel_open |= !self.demo_shows_panel();
            }
            TO_MONITOR if !demo.is_monitor_built => {
                self.show_toast(Tone::Plain, "The monitor is still being built. Try again in a few minutes.".into());
            }
            TO_MONITOR => self.switch_to(DemoApp::Monitor),
            TO_STUDENT => self.switch_to(DemoApp::Student),
            TO_INSTRUCTOR => self.switch_to(DemoApp::Instructor),
            _ => return false,
        }
        true
    }

    /// Opens another app. A running failover finishes first, because the launcher ends it when this app quits.
    fn switch_to(&mut self, app: DemoApp) {
        let Some(demo) = &mut self.demo else { return };
        if matches!(demo.failover, Failover::Requested | Failover::Running(_)) {
            demo.awaited_app = Some(app);
            self.show_toast(Tone::Plain, "Switching when the failover has finished.".into());
        } else {
            self.quit(Some(app));
        }
    }

    pub(super) fn demo_event(&mut self, event: DemoEvent) {
        let Some(demo) = &mut self.demo else { return };
        match event {
            DemoEvent::MonitorBuilt => demo.is_monitor_built = true,
            DemoEvent::AutograderOff => demo.is_autograder_off = true,
            DemoEvent::FailoverProgress(step) => demo.failover = Failover::Running(step),
            DemoEvent::FailoverEnded(Ok(result)) => {
                demo.failover = Failover::Ended(result);
                if let Some(app) = demo.awaited_app.take() {
                    self.switch_to(app);
                }
            }
            DemoEvent::FailoverEnded(Err(failure)) => {
                demo.failover = Failover::Idle;
                self.show_toast_from(None, Tone::Bad, format!("The failover stopped: {}.", failure.sentence()));
            }
        }
    }

    /// Draws the demo's line: the failover's progress, or else what to try.
    pub(super) fn view_demo(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(demo) = &self.demo else { return };
        let theme = canvas.ctx.theme;
        let badge = |label: &'static str| Span::styled(label, theme.info.add_modifier(Modifier::REVERSED));

        let (status, style) = match &demo.failover {
            Failover::Running(step) => (step, theme.info),
            Failover::Ended(result) => (result, theme.good),
            Failover::Idle | Failover::Requested => return self.view_hints(badge(" Try "), area, canvas),
        };
        let status = Span::styled(format!(" {status}"), style);
        canvas.line(area, Line::from(vec![badge(" Demo "), status]));
    }

    /// Draws the things to try on the left and the other apps on the right, as far as they fit.
    fn view_hints(&self, badge: Span<'static>, area: Rect, canvas: &mut Canvas<'_>) {
        let bindings = self.demo_bindings();
        if bindings.is_empty() || self.overlay.is_some() {
            return;
        }
        let hints =
            bindings.into_iter().map(|(key, action)| Entry { key: key.into(), label: action.label.into(), action });
        let (kill, apps): (Vec<Entry>, Vec<Entry>) = hints.partition(|hint| *hint.action == KILL_LEADER);
        let is_autograder_off = self.demo.as_ref().is_some_and(|demo| demo.is_autograder_off);
        let mut tips = self.tips();
        if !kill.is_empty() {
            // Three things to try are enough. Further tips stand in for disabled ones. The notice takes the place of one.
            tips.truncate(if is_autograder_off { 1 } else { 2 });
        }
        tips.extend(kill);

        let mut left = area.x + u16::try_from(badge.width()).unwrap_or(0) + 1;
        let mut right = area.right();
        if !tips.is_empty() {
            canvas.line(area, badge);
        }

        // One other app is always named, even if a tip has to make room.
        let reserved = apps.first().map_or(0, |hint| hint.width() + GAP);
        for hint in &tips {
            if left + hint.width() + reserved <= right {
                self.view_hint(hint, Rect { x: left, ..area }, canvas);
                left += hint.width() + GAP;
            }
        }

        let width = u16::try_from(text::width(AUTOGRADER_OFF)).unwrap_or(0);
        if is_autograder_off && left + width + reserved <= right {
            let notice = Span::styled(AUTOGRADER_OFF, canvas.ctx.theme.warn);
            canvas.line(Rect { x: left, width, ..area }, notice);
            left += width + GAP;
        }

        for hint in &apps {
            if left + hint.width() <= right {
                self.view_hint(hint, Rect { x: right - hint.width(), ..area }, canvas);
                right -= hint.width() + GAP;
            }
        }
    }

    /// Returns the program's own suggestions, which are for its home screen.
    fn tips(&self) -> Vec<Entry> {
        let Some(scope) = self.scope() else { return Vec::new() };
        let Some(home) = self.focused().filter(|layer| layer.about(&self.model).is_home) else { return Vec::new() };

        let enabled = P::DEMO_TIPS.iter().filter(|(action, _)| self.disabled(action).is_none());
        let useful = enabled.filter(|(action, _)| home.about(&self.model).useless_tip != Some(action));
        let key = |action: &Action| self.keymap.display_key(scope, action);
        let hints = useful.map(|(action, label)| Entry { key: key(action), label: (*label).into(), action });
        hints.filter(|hint| !hint.key.is_empty()).collect()
    }

    fn view_hint(&self, hint: &Entry, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let cell = Rect { width: hint.width(), ..area };
        let key = Span::styled(hint.key.clone(), theme.info.add_modifier(Modifier::BOLD));

        canvas.line(cell, Line::from(vec![key, Span::raw(format!(" {}", hint.label))]));
        self.click_targets.borrow_mut().push((cell, hint.action));
    }
}
