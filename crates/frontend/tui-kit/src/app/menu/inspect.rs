//! Lets tests look into the menu.

use super::contents::way_to;
use super::item::{Choice, Item, label};
use super::search::search;
use super::sections::is_general;
use crate::action::{Action, Group, Scope};
use crate::app::{App, Overlay};
use crate::catalogue;
use crate::program::Program;

/// An action counts as found if it is among this many results, which fit on the smallest usual screen.
const FIRST_RESULTS: usize = 10;

impl<P: Program> App<P> {
    /// Returns the titles of the open menu's items, from the top.
    pub(crate) fn menu_titles(&self) -> Vec<String> {
        let Some(Overlay::Menu(menu)) = &self.overlay else { return Vec::new() };
        menu.listed().map(|item| item.title.clone()).collect()
    }

    /// Returns the actions of all screens that a search from this one doesn't find. Many screens have an `add`, so the
    /// query may also name the action's group.
    pub(crate) fn actions_not_found(&self) -> Vec<String> {
        let items = self.menu_contents(true).items;
        let mut missed = Vec::new();
        for scope in P::SCOPES {
            for (group, action) in scope.groups.iter().flat_map(|it| it.actions.iter().map(move |action| (it, action)))
            {
                let finds = |query: &str| {
                    let mut first = search(query, &items).into_iter().take(FIRST_RESULTS);
                    first.any(|at| stands_for::<P>(&items[at], scope, group, action))
                };
                if !finds(label(action)) && !finds(&format!("{} {}", label(action), group.title)) {
                    missed.push(format!("{}: {}", scope.name, action.label));
                }
            }
        }
        missed
    }

    /// Returns the names of the screens that have actions of their own, and to which no entry leads.
    pub(crate) fn screens_out_of_reach() -> Vec<&'static str> {
        let special = P::SCOPES.iter().filter(|scope| !scope.groups.iter().all(|group| is_general(group)));
        special.filter(|scope| way_to::<P>(scope).is_none()).map(|scope| scope.name).collect()
    }
}

fn stands_for<P: Program>(item: &Item, scope: &Scope, group: &Group, action: &Action) -> bool {
    match item.choice {
        Choice::Action(found) => found == action,
        Choice::Elsewhere(other, found) => {
            let is_same_action = (found.name, found.label) == (action.name, action.label);
            is_same_action && other.groups.iter().any(|it| it.name == group.name)
        }
        Choice::Entry(index) | Choice::Page(index, _) => {
            catalogue::entries::<P>().nth(index).is_some_and(|entry| entry.is_run_by(scope, action))
        }
        _ => false,
    }
}
