//! Finds the parts of the course grade that no student can have a score for yet.

use std::collections::BTreeSet;

use super::CourseRules;
use crate::formula::{Formula, Named};

impl CourseRules {
    /// Returns the slugs of the weighted groups without published points, and of the unpublished assignments and empty
    /// groups that a formula names.
    pub fn unpublished(&self) -> BTreeSet<String> {
        let catalog = &self.program.catalog;
        let mut slugs = BTreeSet::new();

        if self.uses_weights() {
            for group in catalog.groups.iter().filter(|group| group.weight > 0 && !group.bonus) {
                if group.members.iter().all(|member| catalog.assignments[*member].possible == 0) {
                    slugs.insert(group.slug.clone());
                }
            }
        }

        if self.reads_unpublished() {
            for named in self.program.names.values() {
                match *named {
                    Named::Assignment(index) if catalog.is_draft(index) => slugs.insert(catalog.slug(index).into()),
                    Named::Group(index) if catalog.groups[index].members.is_empty() => {
                        slugs.insert(catalog.groups[index].slug.clone())
                    }
                    _ => false,
                };
            }
        }
        slugs
    }

    /// Returns true if a formula that decides the grade depends on unpublished work.
    fn reads_unpublished(&self) -> bool {
        let columns = self.usage.columns.iter().map(|index| &self.program.columns[*index].formula);
        let conditions = self.rows.iter().filter_map(|row| row.condition.as_ref());
        let has_unpublished = |formula: &Formula| formula.root.as_ref().is_ok_and(|root| root.shape.has_unpublished);
        columns.chain(conditions).any(has_unpublished)
    }
}
