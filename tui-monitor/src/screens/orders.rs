//! Orders of an operator about the selected node: the leader is asked what would happen, then the person, then it is ordered.

use lectern_tui_kit::action::{Action, Group};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::screen::{Confirm, Cx, Tone};
use lectern_tui_kit::text;

use crate::effects::{Effect, Heard, Monitor};
use crate::model::Model;
use crate::node_command::NodeCommand;
use crate::orders::sentence;

/// Let it lead.
pub const TRANSFER: Action = Action::new("transfer", &["L"], "let it lead", "Make the selected node the leader.");
/// Drain it.
pub const DRAIN: Action = Action::new(
    "drain",
    &["D"],
    "drain",
    "Drain the selected node: it stops leading and gives up its vote when another node can take it.",
);
/// Let it take part again.
pub const RESTORE: Action = Action::new("restore", &["R"], "restore", "Restore the selected node after a drain.");
/// Let it go.
pub const REMOVE: Action =
    Action::new("remove", &["X"], "remove", "Remove the selected node. Its number is never reused.");

/// The actions of operators on a node.
pub const MEMBERSHIP: Group =
    Group { name: "membership", title: "For operators", actions: &[TRANSFER, DRAIN, RESTORE, REMOVE] };

/// Returns what an action orders.
pub fn command_of(action: &Action) -> Option<NodeCommand> {
    match *action {
        TRANSFER => Some(NodeCommand::Transfer),
        DRAIN => Some(NodeCommand::Drain),
        RESTORE => Some(NodeCommand::Restore),
        REMOVE => Some(NodeCommand::Remove),
        _ => None,
    }
}

/// Why an order about a node cannot be given now; none when it can, or when the action is no order.
pub fn disabled(action: &Action, node: Option<u64>, model: &Model) -> Option<String> {
    let command = command_of(action)?;
    let is_led = model.live().cluster.leader.is_some();
    if model.operator().is_none() && model.shows_certificate() && is_led {
        return Some("The nodes do not accept your certificate as an operator's.".into());
    }
    if model.operator().is_none() && !model.shows_certificate() {
        return Some("For operators: start with --cert and --key; without TLS, with --operator-key.".into());
    }
    let Some(node) = node else { return Some("No node is selected.".into()) };
    let cluster = &model.live().cluster;
    if !is_led {
        return Some("There is no leader to carry this out.".into());
    }
    command.pointless(node, cluster)
}

/// An order that is being talked about on a screen.
#[derive(Debug, Default)]
pub struct Orders {
    /// The request whose answer is awaited, or the question that waits for the person.
    pending: Option<(RequestId, NodeCommand, u64)>,
}

impl Orders {
    /// Asks the leader what an order would lead to.
    pub fn begin(&mut self, command: NodeCommand, node: u64, cx: &mut Cx<'_, Monitor>) {
        let request = cx.request(Effect::Ask { command, node });
        self.pending = Some((request, command, node));
    }

    /// An answer about an order.
    pub fn heard(&mut self, request: RequestId, heard: Heard, cx: &mut Cx<'_, Monitor>) {
        match heard {
            Heard::Advice(advice) => {
                let Some((_, command, node)) = self.pending.take_if(|(awaited, ..)| *awaited == request) else {
                    return;
                };
                match advice {
                    Ok(advice) => self.propose(command, node, &advice, cx),
                    Err(failure) => cx.toast(Tone::Bad, sentence(&text::clean(&failure.sentence()))),
                }
            }
            done => tell(done, cx),
        }
    }

    fn propose(&mut self, command: NodeCommand, node: u64, advice: &str, cx: &mut Cx<'_, Monitor>) {
        let Some(question) = command.question(node) else {
            cx.request(Effect::Order { command, node });
            return;
        };
        let mut consequence = sentence(&text::clean(advice));
        if command == NodeCommand::Remove {
            consequence += " Its number is never reused.";
        }
        let request = cx.confirm(Confirm { question, consequence, yes: command.verb().into() });
        self.pending = Some((request, command, node));
    }

    /// The person said yes.
    pub fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Monitor>) {
        if let Some((_, command, node)) = self.pending.take_if(|(awaited, ..)| *awaited == request) {
            cx.request(Effect::Order { command, node });
        }
    }
}

/// Says what became of an order, wherever the person is by now.
pub fn tell(heard: Heard, cx: &mut Cx<'_, Monitor>) {
    match heard {
        Heard::Done(Ok(words)) => cx.toast(Tone::Good, sentence(&text::clean(&words))),
        Heard::Done(Err(failure)) => cx.toast(Tone::Bad, sentence(&text::clean(&failure.sentence()))),
        // Nobody waits for these any more.
        Heard::Status(_) | Heard::Advice(_) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{answer, no_answer, seen};

    #[test]
    fn why_no_order_can_be_given_is_what_is_in_the_way() {
        let why = |model: &Model| disabled(&TRANSFER, Some(2), model).unwrap_or_default();
        assert!(why(&seen()).contains("start with --cert and --key"), "nothing says who it is");
        let shown = seen().with_certificate(true);
        assert!(why(&shown).contains("do not accept your certificate"), "{}", why(&shown));
        let mut dead = Model::new(vec![crate::testing::address(1)]).with_certificate(true);
        dead.take_in(no_answer(1, "connection refused"), 1_000);
        assert!(why(&dead).contains("no leader"), "it was started as it should be: {}", why(&dead));
        let mut known = seen().with_key_of(Some("ada".into()));
        assert_eq!(why(&known), "");
        known.take_in(answer(2, 0, 8, 1_204), 2_000);
        known.take_in(answer(3, 0, 8, 1_204), 2_000);
        assert!(why(&known).contains("no leader"), "{}", why(&known));
    }
}
