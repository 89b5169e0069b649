//! A row of the menu, and how well it matches a query.

use super::commands::ShellCommand;
use crate::action::{Action, Group, Scope};
use crate::place::Place;
use crate::text;

/// Words that say nothing about what the user means.
const FILLERS: [&str; 15] =
    ["a", "an", "the", "my", "to", "for", "of", "in", "on", "i", "do", "how", "is", "are", "was"];

/// What happens when the user chooses an item.
#[derive(Clone, Debug)]
pub(in crate::app) enum Choice {
    /// An action of the current screen.
    Action(&'static Action),
    /// An entry of the catalogue, by index.
    Entry(usize),
    /// An action of another screen, which is opened.
    Elsewhere(&'static Scope, &'static Action),
    Home,
    Place(Place),
    /// A place that an entry of the catalogue opens.
    Page(usize, Place),
    Command(ShellCommand),
}

/// A row of the menu.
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
    /// The title, name and keywords, in lower case and without accents.
    pub(super) folded: [String; 3],
    /// The folded labels of the actions that run an entry.
    pub(super) labels: Vec<String>,
}

/// How well an item matches the query, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    Exact,
    Prefix,
    EntryTitle,
    /// The whole label of an action on another screen.
    Label,
    /// A prefix of a page's title or name, if the query is also whole words of an entry's title.
    SharedPrefix,
    Words,
    EntryWords,
    Keywords,
    ElsewhereWords,
    CommandWords,
}

/// Returns an action's label without the dots that announce a dialog.
pub(in crate::app) fn label(action: &Action) -> &'static str {
    action.label.trim_end_matches([' ', '…'])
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
            folded: searched.map(text::folded),
            labels: Vec::new(),
        }
    }

    pub(super) fn place(place: &Place) -> Self {
        let title = if place.title.is_empty() { &place.name } else { &place.title };
        let searched = [&*place.title, &place.name, &place.keywords];
        Self { kind: place.kind.into(), ..Self::new(Choice::Place(place.clone()), title, &place.name, searched) }
    }

    pub(super) fn action(action: &'static Action, group: &str, key: String) -> Self {
        let keywords = format!("{} {group}", action.help);
        Self { key, ..Self::new(Choice::Action(action), label(action), action.help, [label(action), "", &keywords]) }
    }

    pub(super) fn elsewhere(scope: &'static Scope, group: &Group, action: &'static Action) -> Self {
        let searched = [label(action), group.title, action.help];
        let item = Self::new(Choice::Elsewhere(scope, action), label(action), action.help, searched);
        Self { kind: group.title.into(), ..item }
    }

    pub(super) fn command(command: &ShellCommand) -> Self {
        let detail = format!("$ {}", command.name);
        let item =
            Self::new(Choice::Command(command.clone()), &command.about, &detail, [&command.name, &command.about, ""]);
        Self { kind: "shell".into(), ..item }
    }

    pub(super) fn is_entry(&self) -> bool {
        matches!(self.choice, Choice::Entry(_))
    }

    /// Returns true if this is an entry whose title has each word of `query` as a whole word.
    pub(super) fn is_entry_with_words(&self, query: &str) -> bool {
        let has = |word: &str| self.folded[0].split(' ').any(|it| it == word);
        self.is_entry() && query.split_whitespace().all(has)
    }

    /// Returns how well the item matches `query`, which must be in lower case and without accents.
    pub(super) fn rank(&self, query: &str) -> Option<Rank> {
        match self.choice {
            Choice::Entry(_) => self.rank_entry(query),
            Choice::Elsewhere(..) | Choice::Command(_) if self.folded[0] == query => Some(Rank::Label),
            Choice::Elsewhere(..) => starts_words(query, &self.folded).then_some(Rank::ElsewhereWords),
            Choice::Command(_) => starts_words(query, &self.folded).then_some(Rank::CommandWords),
            _ => self.rank_by_name(query),
        }
    }

    fn rank_entry(&self, query: &str) -> Option<Rank> {
        let is_label = self.labels.iter().any(|label| label == query);
        if self.folded[0] == query || (is_label && !self.key.is_empty()) {
            Some(Rank::Exact)
        } else if starts_words(query, &self.folded[..1]) {
            Some(Rank::EntryTitle)
        } else if is_label {
            Some(Rank::Label)
        } else {
            starts_words(query, &self.folded).then_some(Rank::EntryWords)
        }
    }

    /// Ranks a place or an action. The last segment of a name also counts as the name, so `hw2` is an exact match for
    /// `cs101/hw2`.
    fn rank_by_name(&self, query: &str) -> Option<Rank> {
        let [title, name, keywords] = self.folded.each_ref().map(String::as_str);
        let names = [title, name, name.rsplit('/').next().unwrap_or(name)];
        let has_words =
            |fields: &[&str]| query.split_whitespace().all(|word| fields.iter().any(|field| field.contains(word)));

        if names.contains(&query) {
            Some(Rank::Exact)
        } else if names.iter().any(|it| it.starts_with(query)) {
            Some(Rank::Prefix)
        } else if has_words(&[title, name]) {
            Some(Rank::Words)
        } else {
            has_words(&[title, name, keywords]).then_some(Rank::Keywords)
        }
    }
}

/// Returns true if each word of `query`, or its singular, starts a word in `fields`.
fn starts_words(query: &str, fields: &[String]) -> bool {
    let has = |stem: &str| fields.iter().flat_map(|field| field.split(' ')).any(|word| word.starts_with(stem));
    let mut words = query.split_whitespace().filter(|word| !FILLERS.contains(word)).peekable();
    words.peek().is_some()
        && words.all(|word| has(word.strip_suffix('s').filter(|stem| stem.len() > 2).unwrap_or(word)))
}
