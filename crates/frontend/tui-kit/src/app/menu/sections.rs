//! Arranges the actions that the menu lists before anything is typed.

use super::Section;
use super::contents::Situation;
use super::item::{Choice, Item};
use crate::action::{Action, BACK, EDITING, GLOBAL, Group, HELP, NAVIGATION_ACTIONS, PALETTE};
use crate::app::App;
use crate::catalogue::{self, Needs};
use crate::program::Program;

/// The parts of a selection that have a section, most specific first.
const PARTS: [Needs; 3] = [Needs::WORK, Needs::PERSON, Needs::ASSIGNMENT];

/// Returns true if the menu itself uses the action's key.
pub(super) fn is_menu_key(action: &Action) -> bool {
    [BACK, HELP, PALETTE].contains(action) || NAVIGATION_ACTIONS.contains(action)
}

/// Returns true if every list, text or form has such a group.
pub(super) fn is_general(group: &Group) -> bool {
    let moves = group.actions.iter().filter(|action| NAVIGATION_ACTIONS.contains(action)).count();
    [GLOBAL.name, EDITING.name].contains(&group.name) || 2 * moves >= group.actions.len()
}

impl<P: Program> App<P> {
    /// Returns the sections: the selection's, the screen's, the course's, and last what works everywhere.
    ///
    /// The first two kinds start with the sections that have keys, so that `?` always shows keys first.
    pub(super) fn menu_sections(&self, items: &[Item], situation: &Situation) -> Vec<Section> {
        let mut unlisted = Unlisted { items, left: (0..items.len()).collect() };
        let entry = |item: &Item| match item.choice {
            Choice::Entry(index) => catalogue::entries::<P>().nth(index).filter(|it| situation.satisfies(it.needs)),
            _ => None,
        };
        let takes = |item: &Item, part: Needs| {
            let shape = |needs: Needs| (needs.course, needs.assignment.is_some(), needs.person.is_some());
            entry(item).is_some_and(|entry| shape(entry.needs) == shape(part))
        };
        let runs = |item: &Item, action: &Action| match item.choice {
            Choice::Action(own) => own == action,
            _ => entry(item).is_some_and(|entry| entry.is_run_by(situation.scope, action)),
        };

        let mut sections = Vec::new();
        for part in PARTS {
            let mut listed = unlisted.take(|item| takes(item, part));
            listed.sort_by_key(|at| items[*at].key.is_empty());
            sections.push(Section { heading: situation.describe(part), items: listed });
        }

        let mut general = Vec::new();
        for (_, group) in self.active_groups(situation.scope) {
            let actions = group.actions.iter().filter(|action| **action != HELP);
            let listed = actions.flat_map(|action| unlisted.take(|item| runs(item, action))).collect();
            let section = Section { heading: group.title.into(), items: without_missing_digits(listed, items) };
            if is_general(group) { general.push(section) } else { sections.push(section) }
        }
        sections.sort_by_key(|section| section.items.iter().all(|at| items[*at].key.is_empty()));

        let demo = unlisted.take(|item| self.demo_bindings().iter().any(|(_, action)| runs(item, action)));
        let course = unlisted.take(|item| takes(item, Needs::COURSE));
        sections.push(Section { heading: "Demo".into(), items: demo });
        sections.push(Section { heading: situation.describe(Needs::COURSE), items: course });
        sections.extend(general);

        sections.retain(|section| !section.items.is_empty());
        sections
    }
}

/// The items that are in no section yet.
struct Unlisted<'a> {
    items: &'a [Item],
    left: Vec<usize>,
}

impl Unlisted<'_> {
    fn take(&mut self, belongs: impl Fn(&Item) -> bool) -> Vec<usize> {
        let is_listable = |item: &Item| matches!(item.choice, Choice::Action(_) | Choice::Entry(_));
        self.left.extract_if(.., |at| is_listable(&self.items[*at]) && belongs(&self.items[*at])).collect()
    }
}

/// Drops the unavailable ones of numbered actions, such as the panels that a screen doesn't have.
fn without_missing_digits(mut listed: Vec<usize>, items: &[Item]) -> Vec<usize> {
    let all = listed.clone();
    let is_numbered = |at: usize| all.iter().any(|other| *other != at && items[*other].detail == items[at].detail);
    listed.retain(|at| items[*at].reason.is_none() || !is_numbered(*at));
    listed
}
