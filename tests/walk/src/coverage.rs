//! Counts the screens and actions that walks have reached.

use std::collections::BTreeSet;
use std::fmt;

use lectern_instructor::Instructor;
use lectern_student::Student;
use lectern_tui_kit::action::{Action, Group, Scope};
use lectern_tui_kit::catalogue::{self, Entry};
use lectern_tui_kit::program::Program;

/// What some walks have reached, by app and name. An action counts once its key was pressed while it was enabled.
#[derive(Default)]
pub struct Coverage {
    screens: BTreeSet<(&'static str, String)>,
    actions: BTreeSet<(&'static str, String)>,
}

/// One line of the report.
struct Share {
    title: String,
    total: usize,
    missed: Vec<String>,
}

impl Share {
    fn percent(&self) -> usize {
        100 * (self.total - self.missed.len()) / self.total
    }
}

impl Coverage {
    pub(crate) fn add_screen<P: Program>(&mut self, scope: &Scope) {
        self.screens.insert((P::NAME, scope.name.into()));
    }

    pub(crate) fn add_action<P: Program>(&mut self, group: &Group, action: &Action) {
        self.actions.insert((P::NAME, format!("{}.{}", group.name, action.name)));
    }

    pub(crate) fn add_entry<P: Program>(&mut self, entry: &Entry<P>) {
        self.actions.insert((P::NAME, format!("{:?}", entry.title)));
    }

    /// Returns the smallest share that was reached of an app's screens or actions.
    pub fn lowest_percent(&self) -> usize {
        self.shares().map(|share| share.percent()).min().unwrap_or(0)
    }

    fn shares(&self) -> impl Iterator<Item = Share> {
        self.shares_of::<Student>().into_iter().chain(self.shares_of::<Instructor>())
    }

    fn shares_of<P: Program>(&self) -> [Share; 2] {
        let mut all = Self::default();
        for scope in P::SCOPES {
            all.add_screen::<P>(scope);
            for group in scope.all_groups() {
                group.actions.iter().for_each(|action| all.add_action::<P>(group, action));
            }
        }
        catalogue::entries::<P>().for_each(|entry| all.add_entry(entry));

        [("screens", &all.screens, &self.screens), ("actions", &all.actions, &self.actions)].map(
            |(noun, all, reached)| {
                let missed = all.difference(reached).map(|(_, name)| name.clone()).collect();
                Share { title: format!("{} {noun}", P::NAME), total: all.len(), missed }
            },
        )
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for share in self.shares() {
            let Share { title, total, missed } = &share;
            writeln!(formatter, "{title}: {} of {total} ({}%)", total - missed.len(), share.percent())?;
            if !missed.is_empty() {
                writeln!(formatter, "  never reached: {}", missed.join(", "))?;
            }
        }
        Ok(())
    }
}
