//! The assignments and groups that formulas can name.

use lectern_proto::internal::v1::FormulaBindings;

use crate::Edition;
use crate::contract::Outline;

/// A course's assignments and groups, in the same order as in its [`crate::Plan`].
#[derive(Clone, Debug, Default)]
pub(crate) struct Catalog {
    /// The published assignments, followed by the drafts. A deleted assignment that keeps its place is a draft without
    /// an id.
    pub assignments: Vec<Assignment>,
    /// The number of published assignments.
    pub published: usize,
    pub bindings: FormulaBindings,
    pub edition: Edition,
    /// The last group has no name, and holds the ungrouped assignments.
    pub groups: Vec<Group>,
    /// Whether formulas are being checked, with drafts treated as published. If not, an unknown name is no error.
    pub is_complete: bool,
    has_keys: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Assignment {
    pub id: String,
    pub group: usize,
    pub slug: String,
    pub possible: i64,
    /// Identifies matching assignments in different groups. For example, `hw1` and `redo1` have the same key, so
    /// `max(hw, redo)` compares them. Unique within a group.
    pub key: String,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Group {
    pub id: String,
    pub slug: String,
    pub name: String,
    pub weight: u32,
    pub bonus: bool,
    /// The number of scores that the group drops.
    pub drops: usize,
    /// The ids of the assignments that it never drops.
    pub never_drop: Vec<String>,
    /// The indexes of the group's published assignments.
    pub members: Vec<usize>,
    /// The indexes of its published assignments and drafts, oldest first.
    pub all: Vec<usize>,
    /// The list that the group's name stands for: its bound places, followed by the other published assignments.
    pub list: Vec<usize>,
}

impl Catalog {
    pub fn new(outline: &Outline<'_>, is_complete: bool) -> Self {
        let mut catalog = Self { is_complete, edition: outline.edition, ..Self::default() };
        for group in outline.groups {
            let settings = group.settings.clone().unwrap_or_default();
            catalog.groups.push(Group {
                id: group.group_id.clone(),
                slug: group.slug.clone(),
                name: settings.name,
                weight: settings.weight,
                bonus: settings.bonus,
                drops: settings.drop_lowest.saturating_add(settings.drop_highest) as usize,
                never_drop: settings.never_drop,
                ..Group::default()
            });
        }
        catalog.groups.push(Group::default());
        catalog.published = if is_complete { outline.assignments.len() } else { outline.published().count() };
        let mut drafts = Vec::new();
        for info in &outline.assignments {
            let group = outline.groups.iter().position(|group| group.group_id == info.group_id);
            let assignment = Assignment {
                id: info.assignment_id.into(),
                group: group.unwrap_or(outline.groups.len()),
                slug: info.slug.into(),
                possible: info.possible,
                key: String::new(),
            };
            let group = &mut catalog.groups[assignment.group];
            if is_complete || !outline.drafts.contains(info.assignment_id) {
                group.members.push(catalog.assignments.len());
                group.all.push(catalog.assignments.len());
                catalog.assignments.push(assignment);
            } else if outline.edition != Edition::Level10 {
                group.all.push(catalog.published + drafts.len());
                drafts.push(assignment);
            }
        }
        catalog.assignments.append(&mut drafts);
        if outline.edition != Edition::Level10 {
            catalog.bindings.clone_from(&outline.bindings);
        }
        catalog.set_lists();
        catalog
    }

    fn set_lists(&mut self) {
        for (index, group) in self.groups.iter_mut().enumerate() {
            let places = self.bindings.places.iter().find(|it| it.group_id == group.id && !self.is_complete);
            for slug in places.iter().flat_map(|places| &places.slugs) {
                let member = group.all.iter().copied().find(|member| self.assignments[*member].slug == *slug);
                group.list.push(member.unwrap_or(self.assignments.len()));
                if member.is_none() {
                    self.assignments.push(Assignment { slug: slug.clone(), group: index, ..Assignment::default() });
                }
            }
            let others: Vec<usize> = group.members.iter().copied().filter(|it| !group.list.contains(it)).collect();
            group.list.extend(others);
        }
    }

    pub fn is_draft(&self, assignment: usize) -> bool {
        assignment >= self.published
    }

    pub fn slug(&self, assignment: usize) -> &str {
        &self.assignments[assignment].slug
    }

    /// Computes each assignment's `key`, which pairs `hw1` with `redo1`. Courses without formulas can skip this.
    pub fn set_keys(&mut self) {
        if std::mem::replace(&mut self.has_keys, true) {
            return;
        }
        let group_slugs: Vec<&str> = self.groups.iter().map(|group| &*group.slug).collect();
        for group in &self.groups {
            let slugs: Vec<&str> = group.all.iter().map(|member| &*self.assignments[*member].slug).collect();
            for (member, key) in group.all.iter().zip(keys(&slugs, &group_slugs)) {
                self.assignments[*member].key = key;
            }
        }
    }

    /// Finds a published assignment.
    pub fn assignment(&self, slug: &str) -> Option<usize> {
        self.assignments[..self.published].iter().position(|assignment| assignment.slug == slug)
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
