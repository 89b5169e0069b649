//! The keys that break and repair the demo's cluster.

use lectern_tui_kit::action::{Action, Group};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Cx, Tone};

use crate::effects::{Effect, Monitor};
use crate::launcher::DemoCommand;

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

pub const DEMO: Group =
    Group { name: "demo", title: "The demo's nodes", actions: &[KILL, RESTART, ISOLATE, HEAL, ADD, CLASS] };

/// The keys that the demo's line names.
pub const DEMO_TIPS: &[(Action, &str)] = &[
    (KILL, "kill"),
    (RESTART, "restart"),
    (ISOLATE, "isolate"),
    (HEAL, "heal"),
    (ADD, "add"),
    (CLASS, "writes on/off"),
];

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
            (ISOLATE, Some(node)) => (DemoCommand::Isolate(node), format!("Isolating node {node} …")),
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
}
