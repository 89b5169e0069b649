//! Screens inside a screen, such as tabs, and how actions, events and answers reach them.

use std::collections::BTreeMap;

use lectern_client::WatchItem;

use super::{Cx, Event, Screen};
use crate::action::{Action, Scope};
use crate::program::Program;
use crate::widgets::Part;

/// The screens inside another, by number. At most one is shown, and the others keep their state.
pub struct Children<P: Program> {
    screens: BTreeMap<usize, Box<dyn Screen<P>>>,
    shown: usize,
    /// Whether the shown screen has yet to get [`Event::Opened`].
    is_new: bool,
}

impl<P: Program> Default for Children<P> {
    fn default() -> Self {
        Self { screens: BTreeMap::new(), shown: 0, is_new: false }
    }
}

impl<P: Program> Children<P> {
    /// Shows the child with this number. If there is none yet, `create` makes it, and the result is true.
    pub fn show(&mut self, number: usize, create: impl FnOnce() -> Box<dyn Screen<P>>) -> bool {
        self.shown = number;
        self.is_new = !self.screens.contains_key(&number);
        self.screens.entry(number).or_insert_with(create);
        self.is_new
    }

    /// Returns the shown child.
    pub fn shown(&self) -> Option<&dyn Screen<P>> {
        self.screens.get(&self.shown).map(AsRef::as_ref)
    }

    /// Returns the shown child mutably.
    pub fn shown_mut(&mut self) -> Option<&mut (dyn Screen<P> + 'static)> {
        self.screens.get_mut(&self.shown).map(AsMut::as_mut)
    }

    /// Returns the scope of the shown child.
    pub fn scope(&self, model: &P::Model) -> Option<&'static Scope> {
        Some(self.shown()?.about(model).scope)
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &dyn Screen<P>> {
        self.screens.values().map(AsRef::as_ref)
    }
}

/// The framework reaches a screen through these methods, which include its children.
impl<P: Program> dyn Screen<P> + '_ {
    fn shown_child(&mut self) -> Option<&mut (dyn Screen<P> + 'static)> {
        self.children_mut()?.shown_mut()
    }

    /// Passes an event to the screen, and then to the children that it concerns.
    pub(crate) fn send(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        if let Event::Changed(change) = event {
            self.expire_queries(change, cx.model);
        }
        if self.children().is_none() {
            return self.on(event, cx);
        }

        self.on(event.clone(), cx);
        let Some(children) = self.children_mut() else { return };
        for (number, child) in &mut children.screens {
            let is_concerned = match event {
                Event::Opened => false,
                Event::Resumed | Event::Saved | Event::Woke => *number == children.shown,
                // A child recognises the answers to its own requests.
                _ => true,
            };
            if is_concerned {
                child.send(event.clone(), cx);
            }
        }
    }

    fn expire_queries(&mut self, change: &WatchItem, model: &P::Model) {
        for query in self.queries() {
            if query.is_concerned(change, model) {
                query.expire();
            }
        }
    }

    /// Reloads all that is shown.
    pub(crate) fn refresh(&mut self) {
        for query in self.queries() {
            query.expire();
        }
        if let Some(child) = self.shown_child() {
            child.refresh();
        }
    }

    /// Takes the answers of the shown queries, and starts those that are out of date. Returns true if it took one.
    pub(crate) fn poll(&mut self, cx: &mut Cx<'_, P>) -> bool {
        let by_child = self.shown_child().is_some_and(|child| child.poll(cx));
        self.queries().into_iter().fold(by_child, |is_answered, query| query.poll(cx) | is_answered)
    }

    /// Opens a child that the screen has just created.
    pub(crate) fn open_child(&mut self, cx: &mut Cx<'_, P>) {
        let is_new = self.children_mut().is_some_and(|children| std::mem::take(&mut children.is_new));
        if let Some(child) = self.shown_child().filter(|_| is_new) {
            child.send(Event::Opened, cx);
        }
    }

    /// Offers an action to the screen, and then to its shown child. Returns false if neither handled it.
    pub(crate) fn perform(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        self.act(action, cx) || self.shown_child().is_some_and(|child| child.perform(action, cx))
    }

    /// Returns why the screen or its shown child refuses an action.
    pub(crate) fn refusal(&self, action: &Action, model: &P::Model) -> Option<String> {
        self.disabled(action, model).or_else(|| self.children()?.shown()?.refusal(action, model))
    }

    /// Returns the widget that has the keyboard.
    pub(crate) fn focused_part(&mut self) -> Option<&mut dyn Part> {
        if self.shown_child().is_some() { self.shown_child()?.focused_part() } else { self.part() }
    }

    /// Returns true if keys are text, for the screen or its shown child.
    pub(crate) fn is_typing(&mut self) -> bool {
        self.text_focus() || self.shown_child().is_some_and(<dyn Screen<P>>::is_typing)
    }
}
