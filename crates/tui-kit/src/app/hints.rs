//! Decides which keys a sentence may name. The key bar asks the same question, so the two always agree.

use super::App;
use crate::action::{Action, Scope};
use crate::chord::Chord;
use crate::hint::{DistantKey, Hints, has_placeholder};
use crate::program::Program;
use crate::{catalogue, guest};

/// Replaces a refusal that consisted only of an offer, which is refused too.
const UNAVAILABLE: &str = "That isn't available right now.";

impl<P: Program> App<P> {
    /// Returns the key that performs `action` now, or `None` if the action is disabled or none of its keys works.
    pub(super) fn offered_key(&self, scope: &Scope, action: &Action) -> Option<Chord> {
        let key = self.keymap.keys(scope, action).iter().copied().find(|key| self.key_works(*key, action))?;

        // The focused screen may use the key of the dock or a banner for something else.
        (self.bound_action(key) == Some(action) && self.disabled(action).is_none()).then_some(key)
    }

    /// Returns the keys that sentences may name now.
    pub(super) fn hints(&self) -> Hints {
        let own = self.scope().into_iter().flat_map(|scope| scope.actions().map(move |action| (scope, action)));
        let of_dock = P::dock(&self.model).map(|dock| (dock.scope, dock.toggle));
        let banners = self.banners.iter().zip(P::BANNERS);
        let of_banners = banners.filter_map(|(layer, banner)| Some((layer.about(&self.model).scope, banner.action?)));

        let actions = own.chain(of_dock).chain(of_banners);
        let here = actions.filter_map(|(scope, action)| Some((action, self.key_to_name(scope, action)?.to_string())));
        let distant = P::DISTANT_KEYS.iter().filter_map(|key| Some((key, self.distant_key(key)?.to_string())));
        Hints::new(here, distant)
    }

    /// Prefers a key without Alt, since a Mac's Option key may type a character, and the app can't tell over ssh.
    fn key_to_name(&self, scope: &Scope, action: &Action) -> Option<Chord> {
        let offered = self.offered_key(scope, action)?;
        let is_safe = |key: &Chord| {
            let name = key.to_string();
            !name.contains("alt-") && !self.ctx.host.takes(&name) && self.key_works(*key, action)
        };
        Some(self.keymap.keys(scope, action).iter().copied().find(is_safe).unwrap_or(offered))
    }

    /// Returns false if `key` would only type or edit text.
    pub(super) fn key_works(&self, key: Chord, action: &Action) -> bool {
        !self.text_focus() || (action.in_text && !key.edits_text())
    }

    /// The other screen isn't open, so only the user's role can rule out its action.
    fn distant_key(&self, key: &DistantKey) -> Option<Chord> {
        let by_role = catalogue::forbidden::<P>(key.scope, key.action, &self.selection(), &self.model);
        if by_role.is_some() || guest::disabled_reason::<P>(key.action).is_some() {
            return None;
        }
        self.keymap.keys(key.scope, key.action).first().copied()
    }

    /// Fills in the toast's keys. What is allowed may change while it is shown.
    pub(super) fn fill_toast(&mut self) {
        let Some(toast) = self.toast.as_ref().filter(|toast| has_placeholder(&toast.template)) else { return };

        let template = self.obstacle_to(&toast.template).unwrap_or_else(|| toast.template.clone());
        let message = self.hints().fill(&template, self.ctx.host);
        if let Some(toast) = &mut self.toast {
            toast.message = if message.is_empty() { UNAVAILABLE.into() } else { message };
        }
    }

    /// Returns why the user can't follow a message that is nothing but advice to press a key.
    fn obstacle_to(&self, message: &str) -> Option<String> {
        let advised = self.scope()?.actions().find(|action| message.starts_with(&format!("Press {action}")))?;
        self.disabled(advised)
    }
}
