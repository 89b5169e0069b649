//! Passes input to the menu, and acts on the user's choice.

use crossterm::event::{KeyEvent, MouseEvent};

use super::contents::way_to;
use super::item::{Choice, Item};
use super::sections::is_menu_key;
use super::{Extent, Intent, Menu, Mode, Outcome, Question};
use crate::action::{Action, BACK, HELP, Scope};
use crate::app::{App, Overlay};
use crate::chord::Chord;
use crate::place::COURSE;
use crate::program::Program;
use crate::screen::Tone;
use crate::selection::Selection;
use crate::{catalogue, keyboard_layout};

impl<P: Program> App<P> {
    pub(in crate::app) fn open_menu(&mut self, mode: Mode) {
        // What the list of keys offers for an assignment depends on its kind.
        let is_search = matches!(mode, Mode::Search);
        if is_search || !self.selection().assignment.is_empty() {
            self.with_model(|cx| P::menu_opened(cx));
        }

        let contents = self.menu_contents(if is_search { Extent::Selection } else { Extent::Keys });
        self.overlay = Some(Overlay::Menu(Box::new(Menu::new(mode, contents))));
    }

    pub(in crate::app) fn menu_key(&mut self, key: KeyEvent) {
        let chord = Chord::of(&keyboard_layout::to_latin(key));
        let action = self.action_in_menu(chord);
        let Some(Overlay::Menu(menu)) = &mut self.overlay else { return };

        match action.filter(|_| menu.takes_keys()) {
            Some(&HELP) => self.overlay = None,
            Some(action) if menu.move_cursor(action) => {}
            Some(action) if !is_menu_key(action) => {
                self.overlay = None;
                self.act(action);
            }
            _ => {
                let outcome = menu.key(key, &chord.to_string());
                self.finish_menu_input(&outcome);
            }
        }
    }

    /// Returns the action that `chord` would run without the menu. The menu keeps the keys that it can't do without.
    fn action_in_menu(&self, chord: Chord) -> Option<&'static Action> {
        if matches!(&*chord.to_string(), "enter" | "up" | "down" | "esc" | "ctrl-c") {
            return None;
        }

        let own = self.keymap.action(self.scope()?, chord);
        let action = self.demo_action(chord).or(own).or_else(|| self.dock_action(chord))?;
        let works_in_text = action.in_text && !chord.edits_text();
        (works_in_text || !self.text_focus()).then_some(action)
    }

    pub(in crate::app) fn menu_mouse(&mut self, event: MouseEvent) {
        if let Some(Overlay::Menu(menu)) = &mut self.overlay {
            let outcome = menu.mouse(event);
            self.finish_menu_input(&outcome);
        }
    }

    fn finish_menu_input(&mut self, outcome: &Outcome) {
        let closed = self.overlay.take_if(|_| !matches!(outcome, Outcome::Stay));
        if let (Outcome::Choose, Some(Overlay::Menu(menu))) = (outcome, closed)
            && let Some(item) = menu.selected()
        {
            self.choose(item, &menu);
        }
    }

    fn choose(&mut self, item: &Item, menu: &Menu) {
        let names = menu.names_in(menu.cursor.selected()).to_vec();
        match (&item.choice, &menu.mode, &item.reason) {
            (Choice::Place(place), Mode::Ask(question), _) => {
                let mut intent = question.intent.clone();
                intent.selection = intent.selection.with_place(place);
                intent.names.retain(|(kind, _)| *kind != question.kind);
                self.pursue(intent);
            }
            (Choice::Entry(index), ..) => self.choose_entry(*index, names),
            (_, _, Some(reason)) => self.show_toast(Tone::Bad, reason.clone()),
            // Like its key in the menu, this returns to the field. Passing it on would cancel a prompt with its text.
            (Choice::Action(action), ..) if **action == BACK && self.text_focus() => {}
            (Choice::Action(action), ..) => self.act(action),
            (Choice::Elsewhere(scope, action), ..) => {
                let purpose = item.signpost.map_or_else(|| action.help.to_owned(), |it| format!("{}.", it.title));
                self.lead_to(scope, action, &purpose, names);
            }
            (Choice::Numbered(_), ..) => self.show_toast(Tone::Plain, format!("Press one of the keys {}.", item.key)),
            (Choice::Home(_), ..) => _ = self.return_to(0),
            (Choice::Page(index, place), ..) => self.pursue(intent(*index, Selection::default().with_place(place))),
            (Choice::Place(place), ..) => {
                self.errand.selection = Some(Selection::default().with_place(place));
                self.with_top(|_, cx| P::visit(place, cx));
            }
            (Choice::Command(command), ..) => {
                self.show_toast(Tone::Plain, format!("Run this in a shell: {}", command.line));
            }
        }
    }

    fn choose_entry(&mut self, index: usize, names: Vec<(&'static str, String)>) {
        let (Some(entry), Some(situation)) = (catalogue::entries::<P>().nth(index), self.situation()) else { return };
        let intent = Intent { names, ..intent(index, situation.selection.limited_to(entry.needs)) };

        match self.own_action(entry, &situation) {
            // The screen may know more than the selection, such as which rows are marked.
            Some(action) if intent.names.is_empty() => self.act(action),
            _ => self.pursue(intent),
        }
    }

    /// Opens the screen that has `action`, and says which key to press there.
    fn lead_to(&mut self, scope: &'static Scope, action: &Action, purpose: &str, names: Vec<(&'static str, String)>) {
        let mut letters = purpose.chars();
        let purpose: String = letters.next().into_iter().flat_map(char::to_lowercase).chain(letters).collect();

        let Some((index, entry)) = way_to::<P>(scope) else {
            if self.return_to(0) {
                self.show_advice(format!("Press {action} to {purpose}"));
            }
            return;
        };
        let advice = if entry.screens.first().is_some_and(|first| first.name == scope.name) {
            format!("Press {action} to {purpose}")
        } else {
            let key = self.keymap.display_key(scope, action);
            format!("Open \"{}\" from here. There, press {key} to {purpose}", scope.title)
        };
        self.pursue(Intent { names, advice: Some(advice), ..intent(index, self.selection().limited_to(entry.needs)) });
    }

    /// Asks for the next place that an entry needs, or starts the entry.
    fn pursue(&mut self, mut intent: Intent) {
        let Some(entry) = catalogue::entries::<P>().nth(intent.entry) else { return };
        if let Some(reason) = self.unavailable(entry, &Selection::default()) {
            return self.show_toast(Tone::Bad, reason);
        }

        let places = P::places(&self.model);
        if let [only] = places.iter().filter(|place| place.is(COURSE)).collect::<Vec<_>>()[..]
            && entry.needs.course
            && intent.selection.course.is_empty()
        {
            intent.selection = intent.selection.with_place(only);
        }

        let missing = entry.needs.missing(&intent.selection, &places);
        let Some((kind, name)) = intent.names.first().cloned().or(missing.map(|kind| (kind, String::new()))) else {
            self.start_errand(entry, &intent.selection);
            if let Some(advice) = intent.advice {
                self.show_advice(advice);
            }
            return;
        };

        // The list of keys loads no places.
        if !places.iter().any(|place| place.is(kind)) {
            self.with_model(|cx| P::menu_opened(cx));
        }

        let question = Question { intent, kind };
        let contents = self.question_contents(&question);
        let mut menu = Menu::new(Mode::Ask(question), contents);
        menu.suggest(&name);
        self.overlay = Some(Overlay::Menu(Box::new(menu)));
    }

    /// Refreshes the open menu if there is new data. Calls `Program::place_selected` if the cursor has moved to another
    /// place.
    pub(in crate::app) fn sync_menu(&mut self, has_new_data: bool) {
        let Some(Overlay::Menu(menu)) = &self.overlay else { return };
        let starts_search = menu.contents.extent == Extent::Keys && !menu.takes_keys();
        let extent = menu.needed_extent();
        let contents = (has_new_data || menu.contents.extent < extent).then(|| match &menu.mode {
            Mode::Ask(question) => self.question_contents(question),
            _ => self.menu_contents(extent),
        });
        if starts_search {
            self.with_model(|cx| P::menu_opened(cx));
        }

        let Some(Overlay::Menu(menu)) = &mut self.overlay else { return };
        if let Some(contents) = contents {
            menu.set_contents(contents);
        }
        let place = match menu.selected().map(|item| &item.choice) {
            Some(Choice::Place(place)) if menu.announced.as_ref() != Some(place) => place.clone(),
            _ => return,
        };
        menu.announced = Some(place.clone());
        self.with_model(|cx| P::place_selected(&place, cx));
    }
}

fn intent(entry: usize, selection: Selection) -> Intent {
    Intent { entry, selection, names: Vec::new(), advice: None }
}
