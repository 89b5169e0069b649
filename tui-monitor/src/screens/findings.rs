//! Shows the findings of `doctor`: in brief on the overview, and with their remedies on a screen of their own.

use lectern_tui_kit::action::{Action, BACK, CLUSTER, REFRESH, Scope};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Cx, Event, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::overview::services;
use crate::actions::SCROLL;
use crate::doctor::Level;
use crate::effects::{Effect, Message, Monitor};
use crate::model::{Live, Model};

pub const SCOPE: Scope = Scope { name: "doctor", title: "Doctor's findings", groups: &[&SCROLL] };

const WORST_FIRST: [Level; 3] = [Level::Problem, Level::Warning, Level::Ok];
const LEVEL_WIDTH: usize = 8;
/// The width of the column of checks, and the least width of a screen that has that column.
const CHECK_WIDTH: usize = 14;
const MIN_WIDTH_FOR_CHECKS: u16 = 70;
/// How often the checks run while nothing happens, and how soon after the last run if something does.
const INTERVAL_MS: i64 = 30_000;
const MIN_INTERVAL_MS: i64 = 2_000;
/// How often they run while tests wait, so that the queue can be seen to shrink.
const QUEUE_INTERVAL_MS: i64 = 10_000;
/// The nodes take a while to judge a failure or a return, so checks stay frequent for this long after an event.
const SETTLE_MS: i64 = 15_000;

/// Decides when the checks run. Only one run is under way at a time.
#[derive(Default)]
pub struct Schedule {
    is_running: bool,
    started_ms: i64,
    /// The latest health, and when it changed.
    health: lectern_client::cluster::Health,
    changed_ms: i64,
}

impl Schedule {
    pub fn run_if_due(&mut self, cx: &mut Cx<'_, Monitor>) {
        let health = &cx.model.live().health;
        if self.health != *health {
            self.health.clone_from(health);
            self.changed_ms = cx.now_ms;
        }

        let is_eventful = self.changed_ms + SETTLE_MS >= self.started_ms;
        let quiet_interval = if cx.model.live().queue.has_work() { QUEUE_INTERVAL_MS } else { INTERVAL_MS };
        let interval = if is_eventful { MIN_INTERVAL_MS } else { quiet_interval };
        if !self.is_running && cx.now_ms >= self.started_ms + interval {
            self.is_running = true;
            self.started_ms = cx.now_ms;
            cx.request(Effect::Doctor);
        }
    }

    pub fn finish(&mut self) {
        self.is_running = false;
    }
}

pub fn style(level: Level, ctx: &RenderContext) -> Style {
    match level {
        Level::Ok => ctx.theme.good,
        Level::Warning => ctx.theme.warn,
        Level::Problem => ctx.theme.bad,
    }
}

/// Counts the findings that need attention, as in `1 problem, 2 warnings`.
pub fn summary(live: &Live, ctx: &RenderContext) -> Span<'static> {
    let findings = match &live.findings {
        None => return Span::styled("checking", ctx.theme.dim),
        Some(Err(_)) => return Span::styled("no answer", ctx.theme.bad),
        Some(Ok(findings)) => findings,
    };
    let count = |level| findings.iter().filter(|finding| finding.level == level).count() as u64;
    let levels: Vec<_> = [Level::Problem, Level::Warning].into_iter().filter(|level| count(*level) > 0).collect();
    let Some(worst) = levels.first() else { return Span::styled("all ok", ctx.theme.good) };
    let counts: Vec<_> = levels.iter().map(|level| text::count(count(*level), level.name())).collect();
    Span::styled(counts.join(", "), style(*worst, ctx))
}

/// Lists the findings, the worst first. Without remedies, a passed check has only its name.
pub fn lines(live: &Live, with_remedies: bool, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let findings = match &live.findings {
        None => return vec![Line::styled("Checking …", ctx.theme.dim)],
        Some(Err(failure)) => return text::wrapped(&failure.sentence(), width, ctx.theme.bad).collect(),
        Some(Ok(findings)) => findings,
    };
    let check_width = if with_remedies && width >= MIN_WIDTH_FOR_CHECKS { CHECK_WIDTH } else { 0 };
    let text_width = usize::from(width).saturating_sub(LEVEL_WIDTH + check_width);

    let mut lines = Vec::new();
    for finding in WORST_FIRST.iter().flat_map(|level| findings.iter().filter(|finding| finding.level == *level)) {
        let is_brief = !with_remedies && finding.level == Level::Ok;
        let (mut check, message) = if check_width > 0 {
            (finding.check, finding.message.clone())
        } else if is_brief {
            ("", finding.check.to_owned())
        } else {
            ("", format!("{}: {}", finding.check, finding.message))
        };
        let mut parts = vec![(message, ctx.theme.text)];
        if with_remedies && !finding.remedy.is_empty() {
            parts.push((format!("Remedy: {}", finding.remedy), ctx.theme.info));
        }
        let mut label = finding.level.name();
        for (part, part_style) in parts {
            for row in text::wrap(&part, text_width) {
                let label =
                    Span::styled(text::pad(std::mem::take(&mut label), LEVEL_WIDTH, ""), style(finding.level, ctx));
                let name = Span::styled(text::pad(std::mem::take(&mut check), check_width, ""), ctx.theme.title);
                lines.push(Line::from(vec![label, name, Span::styled(row, part_style)]));
            }
        }
    }
    lines
}

#[derive(Default)]
pub struct FindingsScreen {
    scroll: Scroll,
}

impl Screen<Monitor> for FindingsScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&SCOPE, "doctor")
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == CLUSTER).then(|| format!("Press {BACK} to see the cluster."))
    }

    fn on(&mut self, event: Event<'_, Monitor>, cx: &mut Cx<'_, Monitor>) {
        match event {
            Event::Opened => {
                cx.request(Effect::Doctor);
            }
            Event::Received(_, message) => {
                if let Message::Findings(findings) = message {
                    cx.model.record_findings(findings);
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Monitor>) -> bool {
        if *action == REFRESH {
            cx.request(Effect::Doctor);
            return true;
        }
        self.scroll.act(action)
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.text_pane(area, &summary(model.shown(), canvas.ctx).content, true);
        let mut lines = lines(model.shown(), true, inner.width, canvas.ctx);
        lines.push(Line::default());
        lines.extend(canvas.ctx.facts(services::facts(model.shown(), canvas.ctx), inner.width));
        self.scroll.view(lines.len(), |at| lines[at].clone(), inner, canvas);
    }
}
