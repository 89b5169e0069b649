//! Operator commands on the selected node. The screen gets a preview from the leader, asks the user to confirm, and
//! then runs the command.

use lectern_tui_kit::action::{Action, Group};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::screen::{Confirm, Cx, Tone};
use lectern_tui_kit::text;

use crate::effects::{Effect, Message, Monitor};
use crate::model::Model;
use crate::node_command::NodeCommand;
use crate::orders::sentence;

pub const TRANSFER: Action =
    Action::new("transfer", &["L"], "make leader", "Make the selected node the leader.").in_bar();
pub const DRAIN: Action = Action::new(
    "drain",
    &["D"],
    "drain",
    "Drain the selected node: it stops leading and gives up its vote when another node can take it.",
)
.in_bar();
pub const RESTORE: Action =
    Action::new("restore", &["R"], "restore", "Restore the selected node after a drain.").in_bar();
pub const REMOVE: Action =
    Action::new("remove", &["x", "X"], "remove", "Remove the selected node. Its number is never reused.");

/// The actions that an operator can take on a node.
pub const MEMBERSHIP: Group =
    Group { name: "membership", title: "For operators", actions: &[TRANSFER, DRAIN, RESTORE, REMOVE] };

pub fn command_of(action: &Action) -> Option<NodeCommand> {
    match *action {
        TRANSFER => Some(NodeCommand::Transfer),
        DRAIN => Some(NodeCommand::Drain),
        RESTORE => Some(NodeCommand::Restore),
        REMOVE => Some(NodeCommand::Remove),
        _ => None,
    }
}

/// Returns the reason why a node command is unavailable. Returns `None` if it is available, or if the action is not a
/// node command.
pub fn disabled(action: &Action, node: Option<u64>, model: &Model) -> Option<String> {
    let command = command_of(action)?;
    let has_leader = model.live().cluster.leader.is_some();
    if model.operator().is_none() && model.has_certificate() && has_leader {
        return Some("The nodes do not accept your certificate as an operator's.".into());
    }
    if model.operator().is_none() && !model.has_certificate() {
        return Some("For operators: start with --cert and --key; without TLS, with --operator-key.".into());
    }
    let Some(node) = node else { return Some("No node is selected.".into()) };
    let cluster = &model.live().cluster;
    if !has_leader {
        return Some("There is no leader to carry this out.".into());
    }
    command.inapplicable_reason(node, cluster)
}

/// Tracks a screen's node command through preview and confirmation.
#[derive(Debug, Default)]
pub struct CommandFlow {
    /// Set while the screen is waiting for a preview or a confirmation. Holds the id of that request or dialog, the
    /// command, and the target node.
    pending: Option<(RequestId, NodeCommand, u64)>,
}

impl CommandFlow {
    /// Starts a command by requesting a preview from the leader.
    pub fn begin(&mut self, command: NodeCommand, node: u64, cx: &mut Cx<'_, Monitor>) {
        let request = cx.request(Effect::Preview { command, node });
        self.pending = Some((request, command, node));
    }

    /// Handles the leader's response to a preview or a command.
    pub fn heard(&mut self, request: RequestId, heard: Message, cx: &mut Cx<'_, Monitor>) {
        match heard {
            Message::Preview(advice) => {
                let Some((_, command, node)) = self.pending.take_if(|(awaited, ..)| *awaited == request) else {
                    return;
                };
                match advice {
                    Ok(advice) => self.confirm_or_run(command, node, &advice, cx),
                    Err(failure) => cx.toast(Tone::Bad, sentence(&text::clean(&failure.sentence()))),
                }
            }
            done => show_result(done, cx),
        }
    }

    fn confirm_or_run(&mut self, command: NodeCommand, node: u64, advice: &str, cx: &mut Cx<'_, Monitor>) {
        let Some(question) = command.question(node) else {
            cx.request(Effect::Execute { command, node });
            return;
        };
        let mut consequence = sentence(&text::clean(advice));
        if command == NodeCommand::Remove {
            consequence += " Its number is never reused.";
        }
        let request = cx.confirm(Confirm { question, consequence, yes: command.verb().into() });
        self.pending = Some((request, command, node));
    }

    /// Runs the pending command once the user has confirmed it.
    pub fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Monitor>) {
        if let Some((_, command, node)) = self.pending.take_if(|(awaited, ..)| *awaited == request) {
            cx.request(Effect::Execute { command, node });
        }
    }
}

/// Shows a command's result as a toast, on whichever screen is open when the result arrives.
pub fn show_result(heard: Message, cx: &mut Cx<'_, Monitor>) {
    match heard {
        Message::Done(Ok(message)) => cx.toast(Tone::Good, sentence(&text::clean(&message))),
        Message::Done(Err(failure)) => cx.toast(Tone::Bad, sentence(&text::clean(&failure.sentence()))),
        // No screen is waiting for these responses any more.
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{answer, healthy_model, no_answer};

    #[test]
    fn disabled_command_gives_reason() {
        let why = |model: &Model| disabled(&TRANSFER, Some(2), model).unwrap_or_default();
        assert!(why(&healthy_model()).contains("start with --cert and --key"), "the reason is the missing certificate");
        let with_cert = healthy_model().with_certificate(true);
        assert!(why(&with_cert).contains("do not accept your certificate"), "{}", why(&with_cert));
        let mut dead = Model::new(vec![crate::testing::address(1)]).with_certificate(true);
        dead.record_answer(no_answer(1, "connection refused"), 1_000);
        assert!(why(&dead).contains("no leader"), "the reason is the missing leader: {}", why(&dead));
        let mut known = healthy_model().with_key_operator(Some("ada".into()));
        assert_eq!(why(&known), "");
        known.record_answer(answer(2, 0, 8, 1_204), 2_000);
        known.record_answer(answer(3, 0, 8, 1_204), 2_000);
        assert!(why(&known).contains("no leader"), "{}", why(&known));
    }
}
