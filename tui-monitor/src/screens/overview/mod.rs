//! The start screen: the nodes with their Raft logs and roles, graphs, the events and `doctor`'s findings.

mod cards;
mod header;
pub(super) mod services;
mod tables;
mod view;

use std::cell::{Cell, RefCell};

use crossterm::event::{MouseButton, MouseEvent, MouseEventKind};
use lectern_tui_kit::action::{self, Action, LIST, OPEN, Scope};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Cx, Event, Screen, UserInput};
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::table::Table;
use ratatui::layout::{Position, Rect};
use tables::{events_table, nodes_table};

use super::demo::{self, DEMO, Demo};
use super::findings::{FindingsScreen, Schedule};
use super::node::NodeScreen;
use super::orders::{self, CommandFlow, MEMBERSHIP};
use crate::actions::{DOCTOR, HOLD, LEFT, NEXT_PANE, OVERVIEW, RIGHT};
use crate::effects::{Effect, Message, Monitor};
use crate::model::{Live, Model, Row};

pub const SCOPE: Scope = Scope { name: "overview", title: "All nodes", groups: &[&MEMBERSHIP, &OVERVIEW, &LIST] };
pub const DEMO_SCOPE: Scope =
    Scope { name: "demo", title: "All nodes of the demo", groups: &[&DEMO, &MEMBERSHIP, &OVERVIEW, &LIST] };

/// A pane that can have the keyboard focus.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Pane {
    Nodes,
    Events,
}

/// The overview screen, which lists all nodes and recent events.
pub struct Overview {
    nodes: Table<Row>,
    events: Table<lectern_proto::v1::ClusterEvent>,
    pane: Pane,
    orders: CommandFlow,
    /// Where the events were last drawn, used to route mouse clicks.
    events_area: Cell<Rect>,
    doctor_area: Cell<Rect>,
    /// Where each node's card was last drawn, by the node's key. Empty while the nodes are a table.
    card_areas: RefCell<Vec<(String, Rect)>>,
    doctor: Schedule,
    demo: Option<Demo>,
    /// Whether to select the leader once it is known. This ends with the user's first input.
    selects_leader: bool,
}

impl Default for Overview {
    fn default() -> Self {
        Self {
            nodes: nodes_table(),
            events: events_table(),
            pane: Pane::Nodes,
            orders: CommandFlow::default(),
            events_area: Cell::default(),
            doctor_area: Cell::default(),
            card_areas: RefCell::default(),
            doctor: Schedule::default(),
            demo: None,
            selects_leader: false,
        }
    }
}

impl Overview {
    /// Creates the screen with the demo's keys. It starts on the leader, so that `K` kills it, as in the other apps.
    pub fn for_demo() -> Self {
        Self { demo: Some(Demo::default()), selects_leader: true, ..Self::default() }
    }

    /// Selects the clicked card, or opens it if it was selected already.
    fn click_card(&mut self, at: Position, may_open: bool, cx: &mut Cx<'_, Monitor>) {
        let Some((key, _)) = self.card_areas.get_mut().iter().find(|(_, area)| area.contains(at)) else { return };
        if may_open && self.pane == Pane::Nodes && self.nodes.selected().is_some_and(|row| row.key() == *key) {
            cx.push(NodeScreen::new(key.clone()));
        }
        self.pane = Pane::Nodes;
        self.nodes.select_key(key);
    }

    fn refresh(&mut self, live: &Live) {
        self.nodes.set_rows(live.rows());
        if self.selects_leader
            && let Some(leader) = self.nodes.rows().iter().find(|row| row.is_leader).map(Row::key)
        {
            self.nodes.select_key(&leader);
            self.selects_leader = false;
        }

        let at_top = self.events.position() == 0;
        self.events.set_rows(live.events.newest_first().cloned().collect());
        if at_top {
            // If the newest event was selected, move the selection to the new top row.
            self.events.act(&action::TOP);
        }
    }

    /// Returns the number of the selected node, which is the target of operator commands.
    fn selected(&self) -> Option<u64> {
        self.nodes.selected().and_then(|row| row.number)
    }

    fn table(&mut self) -> &mut dyn Part {
        match self.pane {
            Pane::Nodes => &mut self.nodes,
            Pane::Events => &mut self.events,
        }
    }

    fn on_message(&mut self, request: RequestId, heard: Message, cx: &mut Cx<'_, Monitor>) {
        let answer = match (heard, &mut self.demo) {
            (Message::Status(answer), _) => answer,
            (Message::Findings(findings), _) => {
                self.doctor.finish();
                return cx.model.record_findings(findings);
            }
            (Message::ClassProgress(state), _) => return cx.model.record_class(state),
            (Message::ClassStopped(outcome), Some(demo)) => return demo.class_stopped(outcome, cx),
            (other, _) => return self.orders.heard(request, other, cx),
        };
        for address in cx.model.record_answer(answer, cx.now_ms) {
            cx.request(Effect::Poll { address });
        }
        self.doctor.run_if_due(cx);
        if !cx.model.is_paused() {
            self.refresh(cx.model.shown());
        }
    }

    fn on_mouse(&mut self, event: MouseEvent, cx: &mut Cx<'_, Monitor>) {
        let at = Position::new(event.column, event.row);
        let is_click = matches!(event.kind, MouseEventKind::Down(_));
        let may_open = event.kind == MouseEventKind::Down(MouseButton::Left);
        self.selects_leader &= !is_click;
        if may_open && self.doctor_area.get().contains(at) {
            return cx.push(FindingsScreen::default());
        }
        let in_events = self.events_area.get().contains(at);
        if !in_events && !self.card_areas.get_mut().is_empty() {
            if is_click {
                self.click_card(at, may_open, cx);
            }
            return;
        }
        self.pane = if in_events { Pane::Events } else { Pane::Nodes };
        cx.pass_input(self, UserInput::Mouse(event));
    }
}

impl Screen<Monitor> for Overview {
    fn about(&self, _model: &Model) -> About {
        let scope = if self.demo.is_some() { &DEMO_SCOPE } else { &SCOPE };
        About::new(scope, "cluster").home()
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            action::CLUSTER => Some("This screen already shows the cluster.".into()),
            OPEN if self.pane == Pane::Events && self.events.selected().is_none_or(|event| event.node_id == 0) => {
                Some("This event is not about a single node.".into())
            }
            OPEN if model.shown().rows().is_empty() => Some("No node is known yet.".into()),
            // Disable commands among the events. A command acts on the node that is selected in the table, but the
            // selected event may be about a different node.
            _ if self.pane == Pane::Events && orders::command_of(action).is_some() && model.operator().is_some() => {
                Some(format!("Press {NEXT_PANE} and select a node first."))
            }
            _ if demo::needs_node(action) && (self.pane == Pane::Events || self.selected().is_none()) => {
                Some("Select a node first.".into())
            }
            _ => orders::disabled(action, self.selected(), model),
        }
    }

    fn on(&mut self, event: Event<'_, Monitor>, cx: &mut Cx<'_, Monitor>) {
        match event {
            Event::Opened => {
                let addresses: Vec<String> = cx.model.shown().addresses().map(ToOwned::to_owned).collect();
                for address in addresses {
                    cx.request(Effect::Poll { address });
                }
                if let Some(demo) = &mut self.demo {
                    demo.start_class(cx);
                }
                self.refresh(cx.model.shown());
            }
            Event::Confirmed(request) => {
                self.orders.confirmed(request, cx);
            }
            Event::Received(request, heard) => self.on_message(request, heard, cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Monitor>) -> bool {
        self.selects_leader = false;
        match *action {
            HOLD => {
                cx.model.toggle_pause(cx.now_ms);
                self.refresh(cx.model.shown());
            }
            DOCTOR => cx.push(FindingsScreen::default()),
            LEFT | RIGHT => {
                self.pane = Pane::Nodes;
                self.nodes.move_by(if *action == LEFT { -1 } else { 1 });
            }
            _ if DEMO.actions.contains(action) => {
                let node = self.selected();
                if let Some(demo) = &mut self.demo {
                    demo.act(action, node, cx);
                }
            }
            NEXT_PANE => self.pane = if self.pane == Pane::Nodes { Pane::Events } else { Pane::Nodes },
            OPEN => {
                let key = match self.pane {
                    Pane::Nodes => self.nodes.selected().map(Row::key),
                    Pane::Events => self.events.selected().map(|event| event.node_id.to_string()),
                };
                if let Some(key) = key {
                    cx.push(NodeScreen::new(key));
                }
            }
            _ => match (orders::command_of(action), self.selected()) {
                (Some(command), Some(node)) => self.orders.begin(command, node, cx),
                _ => return self.table().act(action),
            },
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(self.table())
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Monitor>) {
        if let UserInput::Mouse(event) = input {
            return self.on_mouse(event, cx);
        }
        cx.pass_input(self, input);
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let live = model.shown();
        let ctx = RenderContext { now_ms: model.shown_at(canvas.ctx.now_ms), ..canvas.ctx.clone() };
        // While the display is paused, its time stands still too.
        let mut frozen = Canvas::new(canvas.buf, &ctx);
        self.draw(live, area, &mut frozen);
        canvas.cursor = frozen.cursor;
    }
}
