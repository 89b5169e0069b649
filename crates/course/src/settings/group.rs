//! An assignment group's settings, and their conversion between the API and the course folder.

use lectern_proto::v1;

use super::Value::{Count, List, Percent, Switch, Text};
use super::{LATE_RULE_ELSEWHERE, Settings};
use crate::folder::schema::Type;
use crate::kinds::Group;

type Setting = super::Setting<v1::AssignmentGroupSettings>;

const ALL: &[Setting] = &[
    Setting::new("name", "Name", Text(|it| &mut it.name), "the name that people see").required().default("its key"),
    Setting::new(
        "weight",
        "Weight (%)",
        Percent(|it| &mut it.weight),
        "its percentage of the course grade, such as 40",
    )
    .empty("no weight")
    .hint("a share of the course grade; if no group has one, points are added up"),
    Setting::new(
        "drop_lowest",
        "Drop lowest",
        Count(|it| &mut it.drop_lowest),
        "how many of the lowest scores to drop",
    )
    .default("0"),
    Setting::new(
        "drop_highest",
        "Drop highest",
        Count(|it| &mut it.drop_highest),
        "how many of the highest scores to drop",
    )
    .default("0"),
    Setting::new("never_drop", "Never drop", List(|it| &mut it.never_drop), "the assignments that are never dropped")
        .empty("no exceptions")
        .hint("short names of assignments, such as: hw1 hw2"),
    Setting::new(
        "bonus",
        "Bonus",
        Switch(|it| &mut it.bonus),
        "whether the group is extra credit. A weight of 5 then adds at most 5%, and the group never lowers a grade",
    )
    .hint("adds to the total, and is never required"),
    Setting::folder_only("late", Type::Late(""), "the group's late rule", LATE_RULE_ELSEWHERE)
        .default("the course's")
        .stored_as("late_rule"),
];

impl Settings for v1::AssignmentGroupSettings {
    const ALL: &'static [Setting] = ALL;
}

impl Group {
    /// Converts an API assignment group. `slug_of` maps the ids of never-dropped assignments to their slugs.
    pub fn new(group: &v1::AssignmentGroup, slug_of: impl Fn(&str) -> Option<String>) -> Self {
        let settings = group.settings.clone().unwrap_or_default();
        Self {
            slug: group.slug.clone(),
            name: settings.name,
            weight: settings.weight,
            drop_lowest: settings.drop_lowest,
            drop_highest: settings.drop_highest,
            never_drop: settings.never_drop.iter().filter_map(|id| slug_of(id)).collect(),
            bonus: settings.bonus,
            late_rule: settings.late_rule,
        }
    }

    /// Returns the group's settings for an API request.
    pub fn settings(&self) -> v1::AssignmentGroupSettings {
        v1::AssignmentGroupSettings {
            name: self.name.clone(),
            weight: self.weight,
            drop_lowest: self.drop_lowest,
            drop_highest: self.drop_highest,
            never_drop: self.never_drop.clone(),
            bonus: self.bonus,
            late_rule: self.late_rule.clone(),
        }
    }
}
