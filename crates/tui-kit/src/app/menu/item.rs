//! A row of the menu.

use std::cell::OnceCell;

use super::commands::ShellCommand;
use super::search::Wording;
use crate::action::{Action, Group, NAVIGATION_ACTIONS, Scope};
use crate::catalogue::Needs;
use crate::place::Place;
use crate::signpost::Signpost;
use crate::text;

/// What happens when the user chooses an item.
#[derive(Clone, Debug)]
pub(in crate::app) enum Choice {
    /// An action of the current screen.
    Action(&'static Action),
    /// The first of several actions that differ only in their number, such as the options of a question.
    Numbered(&'static Action),
    /// An entry of the catalogue, by index.
    Entry(usize),
    /// An action of another screen, which is opened.
    Elsewhere(&'static Scope, &'static Action),
    Home(Place),
    Place(Place),
    /// A place that an entry of the catalogue opens.
    Page(usize, Place),
    Command(ShellCommand),
}

#[derive(Debug)]
pub(in crate::app) struct Item {
    pub(in crate::app) choice: Choice,
    /// The main text of a search result: a title, or an action's label.
    pub(in crate::app) title: String,
    /// The dimmed text after it: a place's path, an action's help, or an entry's subcommand.
    pub(super) detail: String,
    /// The text at the right edge if there is no key, such as `assignment`.
    pub(super) kind: String,
    /// The key that runs it on the current screen, or empty.
    pub(super) key: String,
    /// The part of the selection that an entry would act on, or empty if it would ask.
    pub(super) target: String,
    /// Why it can't be chosen now.
    pub(in crate::app) reason: Option<String>,
    /// The entry whose job it does, by index. A search lists each job once.
    pub(super) entry: Option<usize>,
    pub(super) signpost: Option<&'static Signpost>,
    /// What a query can name for it.
    pub(super) needs: Needs,
    /// A place's title, path and keywords, or a job's title, other words and help. In lower case and without accents.
    pub(super) folded: [String; 3],
    /// The label of its key on the current screen, or empty.
    pub(super) label: &'static str,
    /// Computed by the first search.
    pub(super) wording: OnceCell<Wording>,
}

/// Returns true if the action only moves the cursor. Nobody searches for those.
pub(super) fn is_move(action: &Action) -> bool {
    NAVIGATION_ACTIONS.contains(action)
        || ["Go to the next", "Go to the previous"].iter().any(|it| action.help.starts_with(it))
}

/// Returns an action's label without the dots that announce a dialog.
pub(in crate::app) fn label(action: &Action) -> &'static str {
    action.label.trim_end_matches([' ', '…'])
}

/// Folds a text. Most are ASCII, for which normalising would be the bulk of the time that the menu takes to open.
fn folded(text: &str) -> String {
    if text.is_ascii() { text.to_ascii_lowercase() } else { text::folded(text) }
}

impl Item {
    pub(super) fn new(choice: Choice, title: &str, detail: &str, searched: [&str; 3]) -> Self {
        Self {
            choice,
            title: text::clean(title),
            detail: text::clean(detail),
            kind: String::new(),
            key: String::new(),
            target: String::new(),
            reason: None,
            folded: searched.map(folded),
            entry: None,
            signpost: None,
            needs: Needs::NOTHING,
            label: "",
            wording: OnceCell::new(),
        }
    }

    pub(super) fn place(place: &Place) -> Self {
        let title = if place.title.is_empty() { &place.name } else { &place.title };
        let searched = [&*place.title, &place.name, &place.keywords];
        Self { kind: place.kind.into(), ..Self::new(Choice::Place(place.clone()), title, &place.name, searched) }
    }

    pub(super) fn page(entry: usize, place: &Place) -> Self {
        Self { choice: Choice::Page(entry, place.clone()), entry: Some(entry), ..Self::place(place) }
    }

    pub(super) fn action(action: &'static Action, group: &str, key: String) -> Self {
        let keywords = format!("{} {group}", action.help);
        let label = label(action);
        Self { key, label, ..Self::new(Choice::Action(action), label, action.help, [label, "", &keywords]) }
    }

    pub(super) fn elsewhere(scope: &'static Scope, group: &Group, action: &'static Action) -> Self {
        let searched = [label(action), &action.help.replace(',', ""), group.title];
        let item = Self::new(Choice::Elsewhere(scope, action), label(action), action.help, searched);
        Self { kind: group.title.into(), ..item }
    }

    pub(super) fn command(command: &ShellCommand) -> Self {
        let detail = format!("$ {}", command.name);
        let words = format!("{}, {}", command.name, command.words);
        let item = Self::new(Choice::Command(command.clone()), &command.about, &detail, [&command.about, &words, ""]);
        Self { kind: "shell".into(), ..item }
    }

    pub(super) fn is_entry(&self) -> bool {
        matches!(self.choice, Choice::Entry(_))
    }

    /// Gives an action's row the signpost's title and words.
    pub(super) fn with_signpost(self, signpost: &'static Signpost) -> Self {
        let help = format!("{} {} {}", self.title, self.detail, signpost.covers.join(" "));
        let folded = [signpost.title, signpost.words, &help].map(folded);
        Self { title: signpost.title.into(), detail: String::new(), signpost: Some(signpost), folded, ..self }
    }

    pub(super) fn as_place(&self) -> Option<&Place> {
        match &self.choice {
            Choice::Home(place) | Choice::Place(place) | Choice::Page(_, place) => Some(place),
            _ => None,
        }
    }

    pub(super) fn as_action(&self) -> Option<&'static Action> {
        match self.choice {
            Choice::Action(action) | Choice::Numbered(action) | Choice::Elsewhere(_, action) => Some(action),
            _ => None,
        }
    }

    /// Returns true if it does something that people search for.
    pub(super) fn is_job(&self) -> bool {
        match self.choice {
            Choice::Action(action) => !is_move(action),
            Choice::Numbered(_) => false,
            _ => self.as_place().is_none(),
        }
    }

    /// Returns true for another screen's action that has no signpost.
    pub(super) fn is_plain_key_elsewhere(&self) -> bool {
        matches!(self.choice, Choice::Elsewhere(..)) && self.signpost.is_none()
    }

    /// Returns true if `folded` is a job's whole title, or the label of a key that works now.
    pub(super) fn is_called(&self, folded: &str) -> bool {
        let is_title = (self.is_entry() || self.signpost.is_some()) && self.folded[0] == folded;
        is_title || (self.reason.is_none() && self.label.eq_ignore_ascii_case(folded))
    }

    pub(super) fn is_destructive(&self) -> bool {
        self.is_job() && self.wording().is_destructive()
    }

    pub(super) fn wording(&self) -> &Wording {
        self.wording.get_or_init(|| Wording::new(&self.folded))
    }
}
