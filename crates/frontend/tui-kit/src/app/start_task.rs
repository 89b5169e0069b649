//! Starts a task that the user chose in the finder.

use std::collections::BTreeSet;

use super::finder::Finder;
use super::{App, Overlay};
use crate::action::Action;
use crate::place::{COURSE, Place};
use crate::program::Program;
use crate::remote::RequestId;
use crate::screen::{ScreenId, Tone};

/// A task's action, which waits until its screen has loaded. Any input from the user cancels it.
pub(super) struct QueuedAction {
    screen: Option<ScreenId>,
    action: &'static Action,
    awaited: BTreeSet<RequestId>,
}

impl<P: Program> App<P> {
    /// Asks which place the task is for, using what was typed in `from`. Starts the task if there is nothing to ask.
    pub(super) fn choose_task(&mut self, index: usize, from: &Finder) {
        let Some(task) = P::tasks(&self.model).get(index) else { return };
        let mut places = P::places(&self.model);
        places.retain(|place| place.is(task.needs));
        match (task.needs, &places[..]) {
            ("", _) => self.start_task(index, &Place::default()),
            (COURSE, [only]) => self.start_task(index, only),
            _ => {
                let title = format!("{}: which {}?", task.title, task.needs);
                let targets = self.task_targets(index);
                let query = from.words_for(&targets);
                let mut finder = Finder::for_task(index, title, targets);
                finder.paste(query);
                self.overlay = Some(Overlay::Finder(finder));
            }
        }
    }

    pub(super) fn start_task(&mut self, index: usize, place: &Place) {
        let Some(task) = P::tasks(&self.model).get(index) else { return };
        self.go_home();
        self.with_top(|_, cx| (task.open)(place, cx));
        self.apply_moves();
        self.poll_queries();
        let screen = self.top();
        let awaited = self.out.issued.iter().filter(|work| work.to == screen).map(|work| work.request).collect();
        self.queued_action = task.then.map(|action| QueuedAction { screen, action, awaited });
        self.run_queued_action(RequestId::default());
    }

    /// Runs the queued action if `finished` was the last request that it waited for.
    pub(super) fn run_queued_action(&mut self, finished: RequestId) {
        let ready = self.queued_action.take_if(|queued| {
            queued.awaited.remove(&finished);
            queued.awaited.is_empty()
        });
        if let Some(queued) = ready.filter(|queued| queued.screen == self.top()) {
            // A screen with unsaved text may have stayed on top, and doesn't know the action.
            if self.scope().is_some_and(|scope| scope.actions().any(|action| action == queued.action)) {
                self.act(queued.action);
            } else {
                self.show_toast(Tone::Bad, "Save or close this screen first.".into());
            }
        }
    }
}
