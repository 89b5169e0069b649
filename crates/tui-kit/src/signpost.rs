//! Names for the jobs that are done on a screen's own rows, such as revoking a join code, or in another program.

use crate::action::{Action, Group, Scope};

/// A row of the menu for a job that another program does.
#[derive(Debug)]
pub struct RelatedCommand {
    /// What it does.
    pub about: &'static str,
    /// The command line, with placeholders.
    pub line: &'static str,
    /// Everyday phrases that find it, separated by commas.
    pub words: &'static str,
}

/// A row of the menu for one screen's action. From another screen, the menu opens that screen and names the key.
#[derive(Debug)]
pub struct Signpost {
    pub(crate) title: &'static str,
    pub(crate) scope: &'static Scope,
    action: &'static str,
    pub(crate) words: &'static str,
    /// The subcommands whose work the destination also does.
    pub covers: &'static [&'static str],
}

impl Signpost {
    /// Creates a signpost to the action of `scope` that has this name in `keys.toml`.
    pub const fn new(title: &'static str, scope: &'static Scope, action: &'static str) -> Self {
        Self { title, scope, action, words: "", covers: &[] }
    }

    /// Adds everyday phrases that find it, separated by commas.
    #[must_use]
    pub const fn words(mut self, words: &'static str) -> Self {
        self.words = words;
        self
    }

    /// Names the subcommands that do the same job.
    #[must_use]
    pub const fn covers(mut self, subcommands: &'static [&'static str]) -> Self {
        self.covers = subcommands;
        self
    }

    /// Returns its action, and that action's group.
    pub(crate) fn find(&self) -> Option<(&'static Group, &'static Action)> {
        self.scope.all_groups().find_map(|group| Some((group, group.actions.iter().find(|it| it.name == self.action)?)))
    }

    /// Returns true if it stands for `action` of `scope`. It also does on screens that borrow its main group, or
    /// all of its groups.
    pub(crate) fn points_at(&self, scope: &Scope, group: &Group, action: &Action) -> bool {
        let is_main_group = self.scope.groups.first().is_some_and(|first| first.name == group.name);
        (scope.includes(self.scope) || is_main_group) && self.find().is_some_and(|(_, own)| own == action)
    }
}
