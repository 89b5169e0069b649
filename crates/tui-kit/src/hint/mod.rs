//! Sentences that name a key.
//!
//! A sentence never spells out its key. It formats the [`Action`], which writes a placeholder:
//!
//! ```
//! use lectern_tui_kit::action::REFRESH;
//! use lectern_tui_kit::render_context::RenderContext;
//! use lectern_tui_kit::theme::ThemeName;
//!
//! let ctx = RenderContext::new(ThemeName::Mono, false);
//! let message = format!("No results yet. Press {REFRESH} to look again.");
//! assert_eq!(ctx.key_hint(&message), "No results yet. Press ctrl-r to look again.");
//! ```
//!
//! [`RenderContext::key_hint`](crate::render_context::RenderContext::key_hint) fills in the user's own key. If the key
//! bar wouldn't offer the action now, it leaves out the offer and keeps the rest of the message. Toasts, the reasons of
//! disabled actions, empty tables, forms and previews' notes call it themselves. A view calls it before it wraps the text.

mod offers;

use std::fmt;
use std::sync::Arc;

use crate::action::{Action, Scope};
use crate::host::Host;

/// These enclose a placeholder. Unicode reserves them for a program's internal use.
const START: char = '\u{fdd0}';
const END: char = '\u{fdd1}';

/// Writes the placeholder for the action's key on the focused screen.
impl fmt::Display for Action {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{START}{}{END}", id(self))
    }
}

/// A key that the user can press only after another step, as in `Open the course, then press a`.
///
/// It is named if the user's role allows its action on that screen. It must be listed in
/// [`Program::DISTANT_KEYS`](crate::program::Program::DISTANT_KEYS).
#[derive(Clone, Copy, Debug)]
pub struct DistantKey {
    /// The screen on which the key works.
    pub scope: &'static Scope,
    /// What the key does there.
    pub action: &'static Action,
}

impl DistantKey {
    /// Names the key of `action` on the screen `scope`.
    pub const fn new(scope: &'static Scope, action: &'static Action) -> Self {
        Self { scope, action }
    }

    fn id(&self) -> String {
        format!("{}.{}", self.scope.name, id(self.action))
    }
}

impl fmt::Display for DistantKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{START}{}{END}", self.id())
    }
}

/// Identifies an action by its name and its default key, because a screen may give a common action its own label.
fn id(action: &Action) -> String {
    format!("{}@{}", action.name, default_key(action))
}

fn default_key(action: &Action) -> &'static str {
    action.keys.first().copied().unwrap_or_default()
}

/// Returns true if `text` has a placeholder. On a screen, it means that a view didn't call `key_hint`.
pub fn has_placeholder(text: &str) -> bool {
    text.contains([START, END])
}

/// The keys that sentences may name now.
#[derive(Clone, Debug, Default)]
pub struct Hints {
    /// The id and the key of each allowed action. A widget that is drawn outside an app has `None`, and names default keys.
    allowed: Option<Arc<[(String, String)]>>,
}

impl Hints {
    /// Allows the given actions of the focused screen and of others, each with the key to name.
    pub(crate) fn new(
        here: impl Iterator<Item = (&'static Action, String)>,
        distant: impl Iterator<Item = (&'static DistantKey, String)>,
    ) -> Self {
        let here = here.map(|(action, key)| (id(action), key));
        let distant = distant.map(|(distant, key)| (distant.id(), key));
        Self { allowed: Some(here.chain(distant).collect()) }
    }

    /// Replaces the placeholders in `message` with keys, and leaves out the offers that aren't allowed.
    pub(crate) fn fill(&self, message: &str, host: Host) -> String {
        if !has_placeholder(message) {
            return message.to_owned();
        }

        let is_allowed = |part: &str| placeholders(part).all(|id| self.key(id, host).is_some());
        let mut filled = offers::keep_allowed(message, &is_allowed);
        for id in placeholders(message) {
            if let Some(key) = self.key(id, host) {
                filled = filled.replace(&format!("{START}{id}{END}"), &key);
            }
        }
        filled
    }

    fn key(&self, id: &str, host: Host) -> Option<String> {
        let (_, default) = id.split_once('@')?;
        let Some(allowed) = &self.allowed else { return Some(default.to_owned()) };

        let (_, key) = allowed.iter().find(|(other, _)| other == id)?;
        Some(host.describe_key(key, default))
    }
}

fn placeholders(text: &str) -> impl Iterator<Item = &str> {
    text.split(START).skip(1).filter_map(|rest| rest.split_once(END)).map(|(id, _)| id)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::{LIST, OPEN, SEND};

    const YES: Action = Action::new("yes", &["y"], "yes", "Allowed.");
    const DOT: Action = Action::new("dot", &["."], "dot", "Allowed.");
    const NO: Action = Action::new("no", &["n"], "no", "Refused.");

    fn fill(message: &str) -> String {
        let here = [(&YES, "y".to_owned()), (&DOT, ".".to_owned())];
        Hints::new(here.into_iter(), std::iter::empty()).fill(message, Host::Terminal)
    }

    #[test]
    fn allowed_offers_keep_their_words() {
        let message = format!("Empty: none. Press {YES} to add, {DOT} to list, or {YES} (again).\nDone. ");
        assert_eq!(fill(&message), "Empty: none. Press y to add, . to list, or y (again).\nDone. ");
    }

    #[test]
    fn refused_offer_is_left_out() {
        for (message, expected) in [
            (format!("No groups yet. Press {NO} to add one."), "No groups yet."),
            (format!("Press {NO} to send. You see the changes first."), "You see the changes first."),
            (format!("Press {NO} to add one."), ""),
            (format!("Press {YES} or {NO} to show more."), ""),
            (format!("Not published: press {NO} to publish"), "Not published"),
            (format!("New here? You have a code: press {NO}."), "New here? You have a code."),
            (format!("NOT saved: no leader (press {NO} to try again)"), "NOT saved: no leader"),
            (format!("(a scanned page; press {NO} to open it)"), "(a scanned page)"),
            (format!("No tests. Press {NO} to add.\nSee the guide."), "No tests.\nSee the guide."),
        ] {
            assert_eq!(fill(&message), expected);
        }
    }

    #[test]
    fn other_alternatives_stay() {
        for (message, expected) in [
            (format!("Press {NO} to add, or {YES} to import."), "Press y to import."),
            (format!("Press {YES} to add, or {NO} to import."), "Press y to add."),
            (format!("Press {YES} to add, {DOT} to list, or {NO} to import."), "Press y to add, or . to list."),
            (format!("Press {NO} to add, {DOT} to list, or {YES} to import."), "Press . to list, or y to import."),
            (format!("Failed. Press {NO} to ask again, or ask a person."), "Failed. Ask a person."),
            (format!("Answer first, or press {NO} to see the answer."), "Answer first."),
            (format!("{NO} approves, {YES} corrects"), "y corrects"),
        ] {
            assert_eq!(fill(&message), expected);
        }
    }

    #[test]
    fn names_the_users_own_key() {
        let hints = Hints::new([(&SEND, "alt-s".to_owned())].into_iter(), std::iter::empty());
        assert_eq!(hints.fill(&format!("Saved ctrl-s. Press {SEND}."), Host::Zellij), "Saved ctrl-s. Press alt-s.");
    }

    #[test]
    fn distant_key_allows_nothing_here() {
        const THERE: DistantKey = DistantKey::new(&Scope { name: "there", title: "", groups: &[&LIST] }, &OPEN);
        let hints = Hints::new(std::iter::empty(), [(&THERE, "enter".to_owned())].into_iter());

        let message = format!("Press {OPEN} here. Press {THERE} there.");
        assert_eq!(hints.fill(&message, Host::Terminal), "Press enter there.");
    }
}
