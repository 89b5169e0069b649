//! Arranges the actions that the menu lists before anything is typed.

use super::contents::Situation;
use super::item::{Choice, Item};
use super::{Extent, Section};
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
    pub(super) fn menu_sections(&self, items: &[Item], situation: &Situation, extent: Extent) -> Vec<Section> {
        let mut unlisted = Unlisted::new(items);
        let satisfied: Vec<_> =
            catalogue::entries::<P>().map(|it| situation.satisfies(it.needs).then_some(it)).collect();
        let entry = |item: &Item| if let Choice::Entry(index) = item.choice { satisfied[index] } else { None };
        let takes = |item: &Item, part: Needs| {
            let shape = |needs: Needs| (needs.course, needs.assignment.is_some(), needs.person.is_some());
            entry(item).is_some_and(|entry| shape(entry.needs.given(&situation.selection)) == shape(part))
        };
        let runs = |item: &Item, action: &Action| match item.choice {
            Choice::Action(own) | Choice::Numbered(own) => own == action,
            _ => entry(item).is_some_and(|entry| entry.is_run_by(situation.scope, action)),
        };

        let is_listed = |item: &Item, part: Needs| {
            let matters = || !item.key.is_empty() || (item.reason.is_none() && self.is_in_focus(part, situation));
            takes(item, part) && (extent != Extent::Keys || matters())
        };

        let mut sections = Vec::new();
        for part in PARTS {
            let mut listed = unlisted.take(|item| is_listed(item, part));
            listed.sort_by_key(|at| items[*at].key.is_empty());
            sections.push(Section { heading: situation.describe(part), items: listed });
        }

        let mut general = Vec::new();
        for (_, group) in self.active_groups(situation.scope) {
            let actions = group.actions.iter().filter(|action| **action != HELP);
            let listed = actions.flat_map(|action| unlisted.take(|item| runs(item, action))).collect();
            let section = Section { heading: group.title.into(), items: listed };
            if is_general(group) { general.push(section) } else { sections.push(section) }
        }
        sections.sort_by_key(|section| section.items.iter().all(|at| items[*at].key.is_empty()));

        let demo = unlisted.take(|item| self.demo_bindings().iter().any(|(_, action)| runs(item, action)));
        let course = unlisted.take(|item| is_listed(item, Needs::COURSE));
        sections.push(Section { heading: "Demo".into(), items: demo });
        sections.push(Section { heading: situation.describe(Needs::COURSE), items: course });
        sections.extend(general);

        // Only a search finds what the user's role doesn't allow.
        let is_forbidden = |item: &Item| match item.choice {
            _ if item.reason.is_none() => false,
            Choice::Action(action) => self.forbidden(action).is_some(),
            _ => entry(item).is_some_and(|entry| (entry.forbidden)(&situation.selection, &self.model).is_some()),
        };
        for section in &mut sections {
            section.items.retain(|at| !is_forbidden(&items[*at]));
            section.items.retain(|at| !is_for_other_assignments::<P>(&items[*at], situation));
        }
        sections.retain(|section| !section.items.is_empty());
        sections
    }

    /// Returns true if `part` is what the cursor points at. Only then does `?` list its entries that have no key.
    fn is_in_focus(&self, part: Needs, situation: &Situation) -> bool {
        if self.text_focus() {
            return false;
        }
        if situation.selection.person.is_some() {
            return part.person.is_some();
        }

        let is_at_work = self.layers.last().is_some_and(|layer| layer.about(&self.model).is_exclusive);
        part == Needs::ASSIGNMENT && !is_at_work
    }
}

/// Returns true for a key that needs another kind of assignment than the selected one, such as a quiz.
fn is_for_other_assignments<P: Program>(item: &Item, situation: &Situation) -> bool {
    let Choice::Action(action) = item.choice else { return false };
    let Some((_, entry)) = catalogue::run_by::<P>(situation.scope, action) else { return false };

    let needs_only_assignment = entry.needs.assignment.is_some() && entry.needs.person.is_none();
    item.reason.is_some() && needs_only_assignment && situation.satisfies(Needs::ASSIGNMENT)
}

/// The items that are in no section yet.
struct Unlisted<'a> {
    items: &'a [Item],
    left: Vec<usize>,
}

impl<'a> Unlisted<'a> {
    fn new(items: &'a [Item]) -> Self {
        let is_listable =
            |at: &usize| matches!(items[*at].choice, Choice::Action(_) | Choice::Numbered(_) | Choice::Entry(_));
        Self { items, left: (0..items.len()).filter(is_listable).collect() }
    }

    fn take(&mut self, belongs: impl Fn(&Item) -> bool) -> Vec<usize> {
        self.left.extract_if(.., |at| belongs(&self.items[*at])).collect()
    }
}
