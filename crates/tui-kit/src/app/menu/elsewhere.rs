//! Collects the actions of other screens, for the search.

use std::collections::{BTreeMap, BTreeSet};

use super::contents::way_to;
use super::item::Item;
use super::sections::is_general;
use crate::action::{Action, Group, Scope};
use crate::app::App;
use crate::catalogue::{self, Needs};
use crate::guest;
use crate::program::Program;
use crate::selection::Selection;

/// Help that this many actions share, such as "Edit the selected item", says nothing away from its screen.
const MIN_GENERIC_USES: usize = 3;

/// Returns the actions that make sense away from their screens, and that no entry or signpost stands for.
pub(super) fn plain_keys<P: Program>() -> Vec<(&'static Scope, &'static Group, &'static Action)> {
    let mut keys = Vec::new();
    let mut uses: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for scope in P::SCOPES {
        for group in scope.groups.iter().filter(|group| !is_general(group)) {
            for action in group.actions {
                uses.entry(action.help).or_default().insert((group.name, action.name));
                keys.push((scope, *group, action));
            }
        }
    }

    let of_entries = catalogue::entries::<P>().flat_map(catalogue::Entry::actions);
    let of_signposts = P::SIGNPOSTS.iter().filter_map(|signpost| Some(signpost.find()?.1));
    let listed: BTreeSet<_> = of_entries.chain(of_signposts).map(|action| action.help).collect();
    keys.retain(|(.., action)| {
        uses[action.help].len() < MIN_GENERIC_USES && !listed.contains(action.help) && !super::item::is_move(action)
    });
    let tabs: Vec<_> = catalogue::entries::<P>().filter_map(|entry| entry.tab).collect();
    keys.retain(|(.., action)| !tabs.contains(&action.label));
    keys
}

impl<P: Program> App<P> {
    /// Returns the actions that only other screens have, each once. `listed` has those of the current screen.
    pub(super) fn items_elsewhere(&self, listed: &[Item]) -> Vec<Item> {
        let mut items = Vec::new();
        let signposted: Vec<_> = listed.iter().filter_map(|item| item.signpost).collect();
        for signpost in P::SIGNPOSTS.iter().filter(|it| signposted.iter().all(|own| own.title != it.title)) {
            let item = signpost.find().map(|(group, action)| self.item_elsewhere(signpost.scope, group, action));
            items.extend(item.map(|item| item.with_signpost(signpost)));
        }

        // An action that several screens share is found on one that the menu can open.
        let reachable = P::SCOPES.iter().filter(|scope| self.out_of_reach(scope).is_none());
        let reachable: BTreeSet<_> = reachable.map(|scope| scope.name).collect();
        let mut keys = plain_keys::<P>();
        keys.sort_by_key(|(scope, ..)| !reachable.contains(scope.name));

        let mut seen: BTreeSet<_> = listed.iter().filter_map(Item::as_action).map(|action| action.help).collect();
        keys.retain(|(.., action)| seen.insert(action.help));
        items.extend(keys.into_iter().map(|(scope, group, action)| self.item_elsewhere(scope, group, action)));
        items
    }

    fn item_elsewhere(&self, scope: &'static Scope, group: &Group, action: &'static Action) -> Item {
        let by_role =
            || catalogue::forbidden::<P>(scope, action, &self.out.selection.limited_to(Needs::COURSE), &self.model);
        let for_guests = guest::disabled_reason::<P>(action).map(str::to_owned);
        let reason = for_guests.or_else(by_role).or_else(|| self.out_of_reach(scope));
        let needs = way_to::<P>(scope).map_or(Needs::NOTHING, |(_, entry)| entry.needs);
        Item { reason, needs, ..Item::elsewhere(scope, group, action) }
    }

    /// Returns the reason why the menu can't open the screen `scope`.
    fn out_of_reach(&self, scope: &Scope) -> Option<String> {
        if self.layers.first().is_some_and(|home| home.about(&self.model).scope.name == scope.name) {
            return None;
        }
        match way_to::<P>(scope) {
            Some((_, entry)) => self.unavailable(entry, &Selection::default()),
            None if self.layers.first().is_some_and(|home| home.about(&self.model).scope.includes(scope)) => None,
            None => Some(format!("This works only on the screen \"{}\".", scope.title)),
        }
    }
}
