//! Runs the entries of the catalogue on the current screen's selection.

use std::collections::BTreeSet;

use super::{App, ConfirmDialog, ERROR_TOAST_MS, Overlay};
use crate::action::Action;
use crate::catalogue::{self, Entry, Needs, Start};
use crate::guest;
use crate::place::ASSIGNMENT;
use crate::program::Program;
use crate::remote::RequestId;
use crate::screen::Tone;
use crate::selection::Selection;

/// What the user's last input has started. The next input ends it.
#[derive(Default)]
pub(super) struct Errand {
    /// What the screens that open now are about.
    pub(super) selection: Option<Selection>,
    /// The title of an entry that was chosen in the menu, and the reads that it waits for.
    waiting: Option<(&'static str, BTreeSet<RequestId>)>,
}

impl<P: Program> App<P> {
    /// Returns what is selected on the top screen.
    pub fn selection(&self) -> Selection {
        self.layers.last().map_or_default(|layer| layer.selection(&self.model))
    }

    /// Returns the reason why `entry` is unavailable for `selection`, if it is.
    pub(super) fn unavailable(&self, entry: &Entry<P>, selection: &Selection) -> Option<String> {
        let for_guests = entry.actions().find_map(guest::disabled_reason::<P>);
        let selection = selection.limited_to(entry.needs);
        let own = || [entry.forbidden, entry.unavailable].iter().find_map(|reason| reason(&selection, &self.model));
        for_guests.map(str::to_owned).or_else(own)
    }

    /// Returns the reason why the user's role doesn't allow `action` on the current screen, if it doesn't.
    pub(super) fn forbidden(&self, action: &Action) -> Option<String> {
        catalogue::forbidden::<P>(self.scope()?, action, &self.selection(), &self.model)
    }

    /// Returns the entry that `action` runs on the current screen.
    pub(super) fn entry_for(&self, action: &Action) -> Option<&'static Entry<P>> {
        catalogue::run_by::<P>(self.scope()?, action).map(|(_, entry)| entry)
    }

    /// Performs an action of the focused screen. If the screen leaves it alone, runs the catalogue's entry for it.
    pub(super) fn act_on_screen(&mut self, action: &'static Action) {
        let mut is_handled = false;
        self.with_focused(|screen, cx| is_handled = screen.perform(action, cx));
        let Some(entry) = self.entry_for(action).filter(|_| !is_handled) else { return };

        let selection = self.selection();
        // The screen has already checked the kind of assignment.
        let needs = Needs { assignment: entry.needs.assignment.and(Some(ASSIGNMENT)), ..entry.needs };
        match needs.missing(&selection, &[]) {
            Some(kind) => self.show_toast(Tone::Bad, format!("No {kind} is selected.")),
            None => self.run(entry, &selection),
        }
    }

    /// Starts an entry that the user chose in the menu.
    pub(super) fn start_errand(&mut self, entry: &'static Entry<P>, selection: &Selection) {
        if let Some(reason) = self.unavailable(entry, selection) {
            return self.show_toast(Tone::Bad, reason);
        }

        let earlier = self.out.issued.len();
        self.run(entry, selection);
        self.errand.waiting = Some((entry.title, BTreeSet::new()));
        self.await_reads_since(earlier);
    }

    fn run(&mut self, entry: &Entry<P>, selection: &Selection) {
        match entry.start {
            Start::Run(run) => {
                let selection = selection.limited_to(entry.needs);
                self.with_top(|_, cx| run(&selection, cx));
                self.errand.selection = Some(selection);
            }
            Start::AtHome(action) => self.act_at_home(action),
        }
    }

    /// Lets the first screen perform `action`. Its question appears over the current screen, which a "no" keeps.
    fn act_at_home(&mut self, action: &Action) {
        let Some(home) = self.layers.first().map(|layer| layer.id) else { return };
        self.with_screen(home, |screen, cx| cx.try_act(screen, action));

        if let Some(prompt) = self.out.confirm.take() {
            self.overlay = Some(Overlay::Confirm(ConfirmDialog::of_prompt(prompt)));
        }
    }

    /// Adds the top screen's reads to the errand, leaving out the first `earlier` requests.
    fn await_reads_since(&mut self, earlier: usize) {
        let top = self.top();
        let reads = self.out.issued[earlier..].iter().filter(|it| it.to == top && !it.work.is_change());
        if let Some((_, awaited)) = &mut self.errand.waiting {
            awaited.extend(reads.map(|issued| issued.request));
        }
    }

    /// Passes on the answer to `request`. If the errand waited for it, it also waits for the reads that follow from it.
    pub(super) fn continue_errand(&mut self, request: RequestId, deliver: impl FnOnce(&mut Self)) {
        let was_awaited = self.errand.waiting.as_mut().is_some_and(|(_, awaited)| awaited.remove(&request));
        let earlier = self.out.issued.len();
        deliver(self);
        if was_awaited {
            self.await_reads_since(earlier);
        }
    }

    /// Returns the title of the entry that is still loading.
    pub(super) fn loading_errand(&self) -> Option<&'static str> {
        self.errand.waiting.as_ref().filter(|(_, awaited)| !awaited.is_empty()).map(|(title, _)| *title)
    }

    /// Gives up the errand's reads. Otherwise a late dialog could take a `y` that was meant for something else.
    pub(super) fn end_errand(&mut self) {
        if let Some(title) = self.loading_errand() {
            self.show_toast(Tone::Plain, format!("Cancelled: {title}."));
        }
        for request in std::mem::take(&mut self.errand).waiting.into_iter().flat_map(|(_, awaited)| awaited) {
            self.out.operations.forget(request);
        }
    }

    /// Shows a message that takes a while to read, and outlasts a change of screens.
    pub(super) fn show_advice(&mut self, advice: String) {
        self.show_toast_from(None, Tone::Plain, advice);
        if let Some(toast) = &mut self.toast {
            toast.until_ms = Some(self.local_ms + ERROR_TOAST_MS);
        }
    }
}
