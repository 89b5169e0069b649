//! Lets tests look into the menu.

use std::collections::BTreeMap;

use super::Extent;
use super::contents::way_to;
use super::elsewhere::plain_keys;
use super::item::{Item, label};
use super::search::search;
use super::sections::is_general;
use crate::app::{App, Overlay};
use crate::catalogue;
use crate::program::Program;

/// An action counts as found if it is among this many results, which fit on the smallest usual screen.
const FIRST_RESULTS: usize = 10;

impl<P: Program> App<P> {
    /// Returns the titles of the open menu's items, from the top.
    pub fn menu_titles(&self) -> Vec<String> {
        let Some(Overlay::Menu(menu)) = &self.overlay else { return Vec::new() };
        menu.listed().map(|item| item.title.clone()).collect()
    }

    /// Returns the titles that each of the `queries` finds. A page has the title of the entry that opens it.
    pub fn search_results(&self, queries: &[&str]) -> Vec<Vec<String>> {
        let items = self.menu_contents(Extent::Everything).items;
        let title = |item: &Item| {
            let entry = item.entry.and_then(|index| catalogue::entries::<P>().nth(index));
            entry.map_or(&*item.title, |entry| entry.title).to_owned()
        };
        queries.iter().map(|query| results(query, &items).map(title).collect()).collect()
    }

    /// Returns the jobs that their titles don't find first, and the other actions that their label and help don't find.
    pub fn actions_not_found(&self) -> Vec<String> {
        let items = self.menu_contents(Extent::Everything).items;
        let titles = catalogue::entries::<P>().map(|it| it.title).chain(P::SIGNPOSTS.iter().map(|it| it.title));
        let is_first = |title: &&str| results(title, &items).next().is_some_and(|item| item.title == *title);
        let mut missed: Vec<_> = titles.filter(|title| !is_first(title)).map(str::to_owned).collect();

        let keys: BTreeMap<_, _> = plain_keys::<P>().into_iter().map(|(.., it)| (it.help, label(it))).collect();
        for (help, label) in keys {
            let query = format!("{label} {help}");
            let is_action = |item: &Item| item.as_action().is_some_and(|action| action.help == help);
            let is_namesake = |item: &Item| item.title.eq_ignore_ascii_case(label);
            // An entry that matches all those words does the same job.
            let has_entry = || search(&query, &items).matches.iter().any(|at| items[*at].is_entry());
            let is_found =
                results(&query, &items).take(FIRST_RESULTS).any(|it| is_action(it) || is_namesake(it)) || has_entry();
            missed.extend((!is_found).then_some(query));
        }
        missed
    }

    /// Spoils the title of every destructive job in several ways, and returns the queries that such a job still leads.
    pub fn destructive_guesses(&self) -> Vec<String> {
        let items = self.menu_contents(Extent::Everything).items;
        let mut queries = Vec::new();
        for title in items.iter().filter(|item| item.is_destructive()).map(|item| &item.title) {
            let (verb, rest) = title.split_once(' ').unwrap_or((title, ""));
            queries.extend([format!("zebra {title}"), format!("{verb} a zebra"), format!("{verb}q {rest}")]);
        }

        assert!(!queries.is_empty(), "no job counts as destructive");
        queries.retain(|query| results(query, &items).next().is_some_and(Item::is_destructive));
        queries
    }

    /// Returns the names of the screens that have actions of their own, and to which no entry leads.
    pub fn screens_out_of_reach() -> Vec<&'static str> {
        let special = P::SCOPES.iter().filter(|scope| !scope.groups.iter().all(|group| is_general(group)));
        special.filter(|scope| way_to::<P>(scope).is_none()).map(|scope| scope.name).collect()
    }
}

fn results<'a>(query: &str, items: &'a [Item]) -> impl Iterator<Item = &'a Item> + use<'a> {
    let found = search(query, items);
    found.matches.into_iter().chain(found.guesses).map(|at| &items[at])
}
