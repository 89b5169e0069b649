//! The keys that break and mend the demo's cluster, and the lines that name them.

use lectern_tui_kit::action::{Action, Group};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{Cx, Tone};
use lectern_tui_kit::text;
use ratatui::text::{Line, Span};

use crate::effects::{Effect, Monitor};
use crate::launcher::DemoCommand;
use crate::model::Live;

const KILL: Action = Action::new("kill", &["K"], "kill", "Kill the selected node with SIGKILL.");
const RESTART: Action = Action::new("restart", &["S"], "restart", "Start the selected node again.");
const ISOLATE: Action = Action::new("isolate", &["I"], "isolate", "Cut the selected node off from the other nodes.");
const HEAL: Action = Action::new("heal", &["H"], "heal", "Reconnect all isolated nodes.");
const ADD: Action = Action::new("add", &["a", "A"], "add", "Add a node to the cluster.");
const CLASS: Action = Action::new(
    "class",
    &["W"],
    "writes",
    "Stop the class's submissions and check that none was lost, or start them again.",
);

/// The actions that only the demo has.
pub const DEMO: Group =
    Group { name: "demo", title: "In the demo", actions: &[KILL, RESTART, ISOLATE, HEAL, ADD, CLASS] };

/// Returns true for the demo's actions on the selected node.
pub fn needs_node(action: &Action) -> bool {
    matches!(*action, KILL | RESTART | ISOLATE)
}

/// The state of the demo's keys.
#[derive(Default)]
pub struct Demo {
    is_submitting: bool,
}

impl Demo {
    pub fn start_class(&mut self, cx: &mut Cx<'_, Monitor>) {
        self.is_submitting = true;
        cx.model.record_class("The class is signing in …".into());
        cx.request(Effect::StartClass);
    }

    pub fn class_stopped(&mut self, outcome: Result<String, Failure>, cx: &mut Cx<'_, Monitor>) {
        self.is_submitting = false;
        cx.model
            .record_class(outcome.unwrap_or_else(|failure| format!("The class has stopped: {}", failure.sentence())));
    }

    /// Performs an action of [`DEMO`].
    pub fn act(&mut self, action: &Action, node: Option<u64>, cx: &mut Cx<'_, Monitor>) {
        let (command, doing) = match (*action, node) {
            (KILL, Some(node)) => (DemoCommand::Kill(node), format!("Killing node {node} …")),
            (RESTART, Some(node)) => (DemoCommand::Restart(node), format!("Starting node {node} …")),
            (ISOLATE, Some(node)) => (
                DemoCommand::Isolate(node),
                format!("Isolating node {node}. The first time, the nodes may restart in turn …"),
            ),
            (HEAL, _) => (DemoCommand::Heal, "Reconnecting …".into()),
            (ADD, _) => (DemoCommand::Add, "Adding a node …".into()),
            (CLASS, _) if self.is_submitting => {
                cx.request(Effect::StopClass);
                return;
            }
            (CLASS, _) => return self.start_class(cx),
            _ => return,
        };
        cx.toast(Tone::Plain, doing);
        cx.request(Effect::Demo(command));
    }

    /// Returns the demo's keys, and the state of its class.
    pub fn lines(&self, live: &Live, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let key = |action: &Action| {
            let label = match *action {
                CLASS if self.is_submitting => "stop and count",
                CLASS => "submit again",
                _ => action.label,
            };
            Line::from(vec![Span::styled(action.keys[0], ctx.theme.key), Span::raw(format!(" {label}"))])
        };
        let class = text::wrapped(&text::clean(&live.class), width, ctx.theme.info).take(2);
        ctx.facts(DEMO.actions.iter().map(key).chain(class), width)
    }
}
