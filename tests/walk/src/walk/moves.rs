//! Chooses the user's next move: an offered key, a row of the menu, some text, or an answer to a dialog.

use std::fs;

use lectern_tui_kit::action::{BACK, FILTER, FIND, GLOBAL, NAVIGATION_ACTIONS, PALETTE, QUIT};
use lectern_tui_kit::app::{Focus, Offer};
use lectern_tui_kit::catalogue;
use lectern_tui_kit::headless::Simulated;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::shared::account::{CONNECT_SCOPE, SIGN_IN_SCOPE};

use super::never_stuck::PATIENCE;
use super::{Checked, Walk};
use crate::class;
use crate::server::PASSWORD;

/// The weight of opening the menu. An action of the screen's own starts at `ACTION_WEIGHT`.
const MENU_WEIGHT: u32 = 70;
const ACTION_WEIGHT: u32 = 64;
const ROUTE_PERCENT: u32 = 50;
const ADVICE_PERCENT: u32 = 10;

impl<P: Simulated> Walk<'_, P> {
    /// Sometimes follows a line of `class/routes.txt`, to start on a screen that random keys rarely reach.
    pub(super) fn take_any_route(&mut self) -> Checked {
        let routes = fs::read_to_string(class::folder().join("routes.txt")).expect("the routes exist");
        let routes = routes.lines().filter_map(|line| line.split_once(": "));
        let own: Vec<_> = routes.filter(|(users, _)| users.split(' ').any(|it| it == self.username)).collect();
        if own.is_empty() || !self.chance(ROUTE_PERCENT) {
            return Ok(());
        }

        let (_, route) = own[self.rng.usize(..own.len())];
        for step in shell_words::split(route).expect("the quotes are balanced") {
            match step.strip_prefix(':') {
                Some(query) => self.user.choose(query),
                None if step == "wait" => self.user.wait(PATIENCE),
                None if step == "type" => self.type_text(&self.next_word()),
                None => self.user.press(&step),
            }
            self.look()?;
        }
        self.check_readable()
    }

    pub(super) fn make_move(&mut self) -> Checked {
        match self.focus() {
            Focus::Dialog => self.answer_dialog(),
            Focus::Menu => self.choose_any_row(),
            Focus::Text if self.is_signing_in() && self.chance(25) => self.type_and_delete(),
            // This screen would contact whatever address is typed.
            _ if self.scope().name == CONNECT_SCOPE.name => self.press("esc"),
            _ if self.scope().name == SIGN_IN_SCOPE.name && self.chance(30) => self.sign_in(),
            _ if self.scope().name == SIGN_IN_SCOPE.name => self.use_any_offer(),
            _ if self.has_form() && self.chance(60) => self.fill_in_form(),
            Focus::Text if self.chance(50) => self.type_and_risk_text(),
            Focus::Screen if self.is_beside_text() && self.chance(80) => self.try_keys_beside_text(),
            Focus::Screen if self.has_advice() && self.chance(ADVICE_PERCENT) => self.follow_advice(),
            Focus::Text | Focus::Screen => self.use_any_offer(),
        }
    }

    fn is_signing_in(&self) -> bool {
        [CONNECT_SCOPE.name, SIGN_IN_SCOPE.name].contains(&self.scope().name)
    }

    pub(super) fn quit(&mut self) -> Checked {
        match self.offer(&QUIT) {
            Some(quit) if !self.is_covered() => self.use_offer(quit),
            _ => Ok(()),
        }
    }

    fn answer_dialog(&mut self) -> Checked {
        let key = self.rng.choice(["y", "y", "y", "y", "n", "esc"]).unwrap_or_default();
        self.press_at_risk(key)
    }

    fn sign_in(&mut self) -> Checked {
        // The cursor may start in either field, so some tries fail.
        let mut texts = [self.username, PASSWORD];
        self.rng.shuffle(&mut texts);
        for text in texts {
            self.user.press("ctrl-u");
            self.user.paste(text);
            self.user.press("tab");
        }
        self.press_at_risk("ctrl-s")
    }

    fn use_any_offer(&mut self) -> Checked {
        // Every walk starts at home, and most should leave it at once.
        if self.user.history.is_empty() && self.chance(70) {
            return self.use_menu();
        }

        let offers = self.user.app().offers();
        let total: u32 = offers.iter().map(|offer| self.weight(offer)).sum();
        let mut roll = self.rng.u32(..total);
        for offer in offers {
            match roll.checked_sub(self.weight(&offer)) {
                Some(rest) => roll = rest,
                None if *offer.action == PALETTE => return self.use_menu(),
                None => return self.use_offer(offer),
            }
        }
        unreachable!("the roll is below the total")
    }

    /// Favours what is special about a screen, and what the walk hasn't tried there.
    fn weight(&self, offer: &Offer) -> u32 {
        let weight = match *offer.action {
            QUIT => return 0,
            PALETTE => return MENU_WEIGHT,
            BACK => return ACTION_WEIGHT / 2,
            _ if offer.key.to_string() == "enter" => ACTION_WEIGHT * 3,
            action if GLOBAL.actions.contains(&action) || NAVIGATION_ACTIONS.contains(&action) => ACTION_WEIGHT / 10,
            _ if matches!(offer.group.name, "course" | "list" | "editing") => ACTION_WEIGHT / 6,
            _ => ACTION_WEIGHT,
        };
        let uses = self.uses.get(&(self.scope().name, offer.action.name)).copied().unwrap_or(0);
        weight.div_ceil(1 + 3 * uses)
    }

    pub(super) fn use_offer(&mut self, offer: Offer) -> Checked {
        *self.uses.entry((self.scope().name, offer.action.name)).or_default() += 1;
        self.coverage.add_action::<P>(offer.group, offer.action);

        let origin = self.origin();
        self.press_at_risk(&offer.key.to_string())?;

        if [FILTER.name, FIND.name].contains(&offer.action.name) && self.focus() == Focus::Text {
            self.user.paste("a");
            return self.press("enter");
        }
        self.arrive_from(&origin, false)
    }

    /// Opens an entry or a place by its name, and answers the menu's questions.
    fn use_menu(&mut self) -> Checked {
        self.coverage.add_action::<P>(&GLOBAL, &PALETTE);
        let origin = self.origin();
        self.press(":")?;
        if self.focus() != Focus::Menu {
            return Ok(());
        }

        let entries: Vec<_> = catalogue::entries::<P>().collect();
        let entry = entries[self.rng.usize(..entries.len())];
        match self.rng.choice(P::places(self.user.app().model())) {
            Some(place) if self.chance(25) => self.user.paste(&place.name),
            _ => self.user.paste(entry.title),
        }
        let is_entry = self.user.menu_titles().first().is_some_and(|title| title == entry.title);
        self.press_at_risk("enter")?;

        while self.focus() == Focus::Menu {
            let Some(answer) = self.rng.choice(self.user.menu_titles()) else { return self.press("esc") };
            self.user.paste(&answer);
            self.press_at_risk("enter")?;
        }

        if is_entry && !matches!(self.user.app().toast(), Some((Tone::Bad, _))) {
            self.coverage.add_entry(entry);
        }
        self.arrive_from(&origin, true)
    }

    fn choose_any_row(&mut self) -> Checked {
        if self.user.menu_titles().is_empty() {
            return self.press("esc");
        }
        for _ in 0..self.rng.u32(..6) {
            self.user.press("down");
        }

        self.press_at_risk("enter")
    }

    /// Sometimes goes straight back. Otherwise, on a new list, often moves to another row.
    fn arrive_from(&mut self, origin: &super::way_back::Origin, is_by_menu: bool) -> Checked {
        if !self.has_left(origin) {
            return Ok(());
        }
        if self.chance(20) {
            return self.check_way_back(origin, is_by_menu);
        }

        if self.offer(&FILTER).is_some() && self.chance(60) {
            let key = if self.chance(70) { "down" } else { "up" };
            for _ in 0..self.rng.u32(1..5) {
                self.press(key)?;
            }
        }
        Ok(())
    }
}
