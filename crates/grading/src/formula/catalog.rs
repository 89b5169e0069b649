//! The assignments and groups that formulas can name.

use lectern_proto::v1::AssignmentGroup;

use crate::contract::AssignmentInfo;

/// A course's assignments and groups, in the same order as in its [`crate::Plan`].
#[derive(Clone, Debug, Default)]
pub(crate) struct Catalog {
    pub assignments: Vec<Assignment>,
    /// The last group has no name, and holds the ungrouped assignments.
    pub groups: Vec<Group>,
    /// Whether the catalog includes unpublished assignments. If not, every unknown name is assumed to be an unpublished
    /// assignment.
    pub is_complete: bool,
    has_keys: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Assignment {
    pub slug: String,
    pub possible: i64,
    /// Identifies matching assignments in different groups. For example, `hw1` and `redo1` have the same key, so
    /// `max(hw, redo)` compares them. Unique within a group.
    pub key: String,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Group {
    pub slug: String,
    pub name: String,
    pub weight: u32,
    pub bonus: bool,
    /// The indexes of the group's assignments.
    pub members: Vec<usize>,
}

impl Catalog {
    pub fn new(groups: &[AssignmentGroup], assignments: &[AssignmentInfo<'_>], is_complete: bool) -> Self {
        let mut catalog = Self { is_complete, ..Self::default() };
        for group in groups {
            let settings = group.settings.clone().unwrap_or_default();
            let (name, weight, bonus) = (settings.name, settings.weight, settings.bonus);
            catalog.groups.push(Group { slug: group.slug.clone(), name, weight, bonus, members: Vec::new() });
        }
        catalog.groups.push(Group::default());
        for (index, info) in assignments.iter().enumerate() {
            let group = groups.iter().position(|group| group.group_id == info.group_id).unwrap_or(groups.len());
            catalog.groups[group].members.push(index);
            catalog.assignments.push(Assignment {
                slug: info.slug.into(),
                possible: info.possible,
                key: String::new(),
            });
        }
        catalog
    }

    /// Computes each assignment's `key`, which pairs `hw1` with `redo1`. Courses without formulas can skip this.
    pub fn set_keys(&mut self) {
        if std::mem::replace(&mut self.has_keys, true) {
            return;
        }
        let group_slugs: Vec<&str> = self.groups.iter().map(|group| &*group.slug).collect();
        for group in &self.groups {
            let slugs: Vec<&str> = group.members.iter().map(|member| &*self.assignments[*member].slug).collect();
            for (member, key) in group.members.iter().zip(keys(&slugs, &group_slugs)) {
                self.assignments[*member].key = key;
            }
        }
    }

    pub fn assignment(&self, slug: &str) -> Option<usize> {
        self.assignments.iter().position(|assignment| assignment.slug == slug)
    }

    pub fn group(&self, slug: &str) -> Option<usize> {
        self.groups.iter().position(|group| group.slug == slug)
    }

    /// Returns the groups that count towards the course's points possible, with their indexes.
    pub fn counted_groups(&self) -> impl Iterator<Item = (usize, &Group)> {
        let is_weighted = self.groups.iter().any(|group| group.weight > 0 && !group.bonus);
        self.groups.iter().enumerate().filter(move |(_, group)| !group.bonus && (group.weight > 0 || !is_weighted))
    }
}

/// Returns the keys by which a group's assignments are paired with those of other groups.
///
/// The key is the number in the assignment's name, so `hw1` pairs with `redo-01`. If that number is missing or not
/// unique, the key consists of the words that differ within the group, so `hw-loops` pairs with `redo-loops`.
fn keys(slugs: &[&str], group_slugs: &[&str]) -> Vec<String> {
    let numbers = |slug: &&str| {
        let runs = slug.split(|c: char| !c.is_ascii_digit()).filter(|run| !run.is_empty());
        runs.flat_map(|run| ["#", run.trim_start_matches('0')]).collect::<String>()
    };
    let is_shared = |word: &str| slugs.len() > 1 && slugs.iter().all(|slug| slug.split('-').any(|other| other == word));
    let names_group = |word: &str| group_slugs.iter().any(|slug| *slug == word || slug.strip_suffix('s') == Some(word));
    let words = |slug: &&str| {
        slug.split('-').filter(|word| !is_shared(word) && !names_group(word)).collect::<Vec<_>>().join("-")
    };
    let (numbers, words): (Vec<String>, Vec<String>) = slugs.iter().map(|slug| (numbers(slug), words(slug))).unzip();
    let is_unique = |keys: &[String], index: usize| keys.iter().filter(|key| **key == keys[index]).count() == 1;
    let key = |index: usize| {
        if !numbers[index].is_empty() && is_unique(&numbers, index) {
            numbers[index].clone()
        } else if is_unique(&words, index) {
            words[index].clone()
        } else {
            format!("={}", slugs[index])
        }
    };
    (0..slugs.len()).map(key).collect()
}

impl Assignment {
    /// Returns true if the assignment's pairing key is a number from its name, such as the 1 in `hw1`.
    pub fn is_numbered(&self) -> bool {
        self.key.starts_with('#')
    }
}
