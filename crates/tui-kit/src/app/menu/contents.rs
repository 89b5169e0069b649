//! Collects what the menu offers on the current screen.

use super::item::{Choice, Item, label};
use super::{Contents, Extent, Question, commands};
use crate::action::{Action, BACK, GLOBAL, Group, Scope};
use crate::app::App;
use crate::catalogue::{self, Entry, Needs};
use crate::place::{ASSIGNMENT, COURSE, Place, SCREEN, TAB};
use crate::program::Program;
use crate::selection::Selection;
use crate::text;

/// The current screen, as the menu sees it.
pub(super) struct Situation {
    pub(super) scope: &'static Scope,
    pub(super) selection: Selection,
    /// The places that are selected.
    places: Vec<Place>,
}

impl Situation {
    pub(super) fn satisfies(&self, needs: Needs) -> bool {
        needs.missing(&self.selection, &self.places).is_none()
    }

    /// Names the part of the selection that `needs` takes, such as `Ada Lovelace in Essay`.
    pub(super) fn describe(&self, needs: Needs) -> String {
        let needs = needs.given(&self.selection);
        let title = |kind: &str, slug: &str| {
            let place = self.places.iter().find(|place| place.is(kind) && self.selection.contains(place));
            place.map(|place| &*place.title).filter(|title| !title.is_empty()).unwrap_or(slug).to_owned()
        };
        let who = self.selection.who();
        let person = if who.name.is_empty() { who.username } else { who.name };

        let description = match (needs.person, needs.assignment) {
            (Some(_), Some(_)) => format!("{person} in {}", title(ASSIGNMENT, &self.selection.assignment)),
            (Some(_), None) => person,
            (None, Some(_)) => title(ASSIGNMENT, &self.selection.assignment),
            (None, None) if needs.course => self.selection.course.clone(),
            (None, None) => String::new(),
        };
        text::clean(&description)
    }
}

/// Returns the entry that leads to the screen `scope`, with its index. One that opens it directly comes first.
pub(in crate::app) fn way_to<P: Program>(scope: &Scope) -> Option<(usize, &'static Entry<P>)> {
    let depth = |entry: &Entry<P>| entry.screens.iter().position(|it| it.name == scope.name);
    let ways = catalogue::entries::<P>().enumerate().filter(|(_, entry)| depth(entry).is_some());
    ways.min_by_key(|(_, entry)| depth(entry))
}

fn entry_of_tab<P: Program>(name: &str) -> Option<usize> {
    catalogue::of_tab::<P>(name).map(|(index, _)| index)
}

impl<P: Program> App<P> {
    pub(super) fn situation(&self) -> Option<Situation> {
        let selection = self.selection();
        let mut places = P::places(&self.model);
        places.retain(|place| selection.contains(place));
        Some(Situation { scope: self.scope()?, selection, places })
    }

    /// Returns the program's places. The selected course's come first, because several courses can have an `hw1`.
    fn nearest_places(&self, selection: &Selection) -> Vec<Place> {
        let mut places = P::places(&self.model);
        places.sort_by_key(|place| place.split().0 != selection.course);
        places
    }

    /// Returns the menu's items, in the order in which equal matches are listed.
    pub(super) fn menu_contents(&self, extent: Extent) -> Contents {
        let Some(situation) = self.situation() else { return Contents::default() };
        let is_signed_in = P::is_signed_in(&self.model);
        let is_search = extent == Extent::Everything;
        let mut items = self.action_items(&situation);

        if is_search && is_signed_in {
            items.extend(self.place_items(&situation.selection));
        }
        if is_signed_in {
            items.extend(catalogue::entries::<P>().enumerate().map(|(at, it)| self.entry_item(at, it, &situation)));
        }
        if is_search && is_signed_in {
            items.extend(self.items_elsewhere(&items));
            items.extend(self.commands.get_or_init(commands::all::<P>).iter().map(Item::command));
        }

        let sections = self.menu_sections(&items, &situation, extent);
        Contents { items, sections, extent }
    }

    fn place_items(&self, selection: &Selection) -> Vec<Item> {
        let mut items = Vec::new();
        if self.layers.len() > 1 {
            let home = Place::new("home", "Home", SCREEN);
            items.push(Item { choice: Choice::Home(home.clone()), ..Item::place(&home) });
        }

        let places = self.nearest_places(selection);
        for place in &places {
            let tab = if place.is(TAB) { catalogue::of_tab::<P>(place.split().1) } else { None };
            if tab.is_none_or(|(_, entry)| self.is_allowed_at(entry, place)) {
                items.push(Item { entry: tab.map(|(index, _)| index), ..Item::place(place) });
            }
        }
        items.extend(self.page_items(&places));
        items
    }

    /// Returns the groups of actions whose keys work now, each with the scope that binds them.
    pub(super) fn active_groups(&self, scope: &'static Scope) -> Vec<(&'static Scope, &'static Group)> {
        // The dock's key works on every screen, but only the dock's scope is sure to list it.
        let dock = P::dock(&self.model).filter(|dock| scope.actions().all(|action| action != dock.toggle));
        let dock_group = dock
            .and_then(|dock| Some((dock.scope, dock.scope.all_groups().find(|it| it.actions.contains(dock.toggle))?)));
        scope.all_groups().map(|group| (scope, group)).chain(dock_group).collect()
    }

    /// Returns the actions of the screen and of the demo, except those for which an entry is listed.
    fn action_items(&self, situation: &Situation) -> Vec<Item> {
        let is_entry = |action: &Action| {
            catalogue::run_by::<P>(situation.scope, action).is_some_and(|(_, it)| situation.satisfies(it.needs))
        };

        let mut items = Vec::new();
        for (scope, group) in self.active_groups(situation.scope) {
            for alike in group.actions.chunk_by(|a, b| a.help == b.help) {
                match alike {
                    [action] if is_entry(action) => {}
                    [action] => items.push(self.action_item(scope, group, action)),
                    numbered => items.extend(self.numbered_item(scope, group, numbered)),
                }
            }
        }
        items.extend(self.demo_bindings().into_iter().map(|(key, action)| Item::action(action, "Demo", key.into())));
        items
    }

    fn action_item(&self, scope: &Scope, group: &Group, action: &'static Action) -> Item {
        let mut item = Item::action(action, group.title, self.key_in_menu(scope, action));
        item.reason = self.disabled_in_menu(action);
        item.entry =
            catalogue::run_by::<P>(scope, action).map(|(index, _)| index).or_else(|| entry_of_tab::<P>(action.label));

        match P::SIGNPOSTS.iter().find(|signpost| signpost.points_at(scope, group, action)) {
            Some(signpost) => item.with_signpost(signpost),
            None => item,
        }
    }

    /// Returns one row for those of the `actions` that are available, with keys such as `1-4`.
    fn numbered_item(&self, scope: &Scope, group: &Group, actions: &'static [Action]) -> Option<Item> {
        let mut available = actions.iter().filter(|action| self.disabled_in_menu(action).is_none());
        let first = available.next()?;
        let mut item = self.action_item(scope, group, first);

        if let Some(last) = available.next_back() {
            item.choice = Choice::Numbered(first);
            item.key = format!("{}-{}", item.key, self.key_in_menu(scope, last));
        }
        Some(item)
    }

    fn key_in_menu(&self, scope: &Scope, action: &Action) -> String {
        if self.is_shadowed(action) {
            String::new()
        } else if self.text_focus() {
            self.keymap.display_key_in_text(scope, action)
        } else {
            self.keymap.display_key(scope, action)
        }
    }

    /// Returns true if `action` can't run because a text field has the keyboard.
    pub(super) fn is_blocked_by_typing(&self, action: &Action) -> bool {
        self.text_focus() && !action.in_text && !GLOBAL.actions.contains(action)
    }

    fn disabled_in_menu(&self, action: &Action) -> Option<String> {
        let typing = || self.is_blocked_by_typing(action).then(|| format!("You are typing. Press {BACK} first."));
        self.disabled(action).or_else(typing)
    }

    /// Returns the current screen's action that runs `entry` for the selection, if it has one.
    pub(super) fn own_action(&self, entry: &Entry<P>, situation: &Situation) -> Option<&'static Action> {
        let action = situation.scope.actions().find(|action| entry.is_run_by(situation.scope, action))?;
        (situation.satisfies(entry.needs) && !self.is_blocked_by_typing(action)).then_some(action)
    }

    fn entry_item(&self, index: usize, entry: &Entry<P>, situation: &Situation) -> Item {
        let command = entry.command_name();
        let detail = if command.is_empty() { String::new() } else { format!("$ {command}") };
        let mut help = entry.covers.to_vec();
        help.extend(entry.actions().map(label).chain(entry.help()));
        let help = format!("{command} {}", help.join(" "));
        let mut item = Item::new(Choice::Entry(index), entry.title, &detail, [entry.title, entry.words, &help]);

        item.kind = "task".into();
        item.entry = Some(index);
        item.needs = entry.needs;
        if situation.satisfies(entry.needs) {
            item.target = situation.describe(entry.needs);
        }
        item.reason = match self.own_action(entry, situation) {
            Some(action) => {
                item.key = self.key_in_menu(situation.scope, action);
                item.label = label(action);
                self.disabled(action)
            }
            None if situation.satisfies(entry.needs) => self.unavailable(entry, &situation.selection),
            None => self.unavailable(entry, &Selection::default()),
        };
        item
    }

    /// Returns the places that entries open, such as each course's teams.
    fn page_items(&self, places: &[Place]) -> Vec<Item> {
        let courses: Vec<&Place> = places.iter().filter(|place| place.is(COURSE)).collect();
        let mut items = Vec::new();
        for (index, entry) in catalogue::entries::<P>().enumerate() {
            let is_available = || self.unavailable(entry, &Selection::default()).is_none();
            let Some((name, title)) = entry.page.filter(|_| is_available()) else { continue };

            let in_course = |course: &&Place| {
                Place::new(format!("{}/{name}", course.name), title, SCREEN).with_facts(vec![course.title.clone()])
            };
            let places = if entry.needs.course {
                courses.iter().filter(|course| self.is_allowed_at(entry, course)).map(in_course).collect()
            } else {
                vec![Place::new(name, title, SCREEN)]
            };
            items.extend(places.iter().map(|it| Item::page(index, it)));
        }
        items
    }

    /// Returns the places of one kind that could complete `selection`. A selected one comes first.
    fn targets(&self, kind: &str, selection: &Selection) -> Vec<Item> {
        let mut places = self.nearest_places(selection);
        places.retain(|place| place.is(kind));
        places.sort_by_key(|place| !selection.contains(place));
        places.iter().map(Item::place).collect()
    }

    pub(super) fn question_contents(&self, question: &Question) -> Contents {
        let Question { intent, kind } = question;
        let mut items = self.targets(kind, &intent.selection);

        // A student and an assignment must be in the same course.
        let needs = catalogue::entries::<P>().nth(intent.entry).map_or(Needs::NOTHING, |entry| entry.needs);
        let has_other_part = if needs.person == Some(kind) {
            !intent.selection.assignment.is_empty()
        } else {
            intent.selection.person.is_some()
        };
        if has_other_part {
            let is_in_course = |place: &Place| place.split().0 == intent.selection.course;
            items.retain(|item| matches!(&item.choice, Choice::Place(place) if is_in_course(place)));
        }

        if let Some(entry) = catalogue::entries::<P>().nth(intent.entry) {
            items.retain(|item| matches!(&item.choice, Choice::Place(place) if self.is_allowed_at(entry, place)));
        }

        // The question already names the kind.
        for item in &mut items {
            if let Some(state) = item.as_place().map(|place| place.state).filter(|state| !state.is_empty()) {
                item.kind = state.into();
            }
        }
        Contents { items, ..Contents::default() }
    }

    /// Returns true if the user's role allows `entry` for a course, an assignment or a person.
    fn is_allowed_at(&self, entry: &Entry<P>, place: &Place) -> bool {
        (entry.forbidden)(&Selection::default().with_place(place), &self.model).is_none()
    }
}
