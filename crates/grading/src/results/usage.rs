//! Finds the groups and columns on which the course grade depends, so that no explanation describes another grade.

use std::collections::BTreeSet;

use lectern_proto::v1::GroupUse;

use super::{Label, Row};
use crate::formula::{Catalog, Formula, Node, Op, Program};

/// What the course grade uses.
#[derive(Debug)]
pub(super) struct Usage {
    /// The use of each of the catalog's groups.
    pub groups: Vec<GroupUse>,
    /// The indexes of the columns that are used.
    pub columns: BTreeSet<usize>,
}

impl Usage {
    /// Follows the formulas from the result table and the column `score`.
    pub fn of(program: &Program, rows: &[Row], score: Option<usize>) -> Self {
        let mut usage =
            Self { groups: vec![GroupUse::Nothing; program.catalog.groups.len()], columns: BTreeSet::new() };
        match score {
            Some(index) => usage.add_column(program, index),
            // The percentage is shown and exported even if the result table ignores it.
            None => usage.add_total(&program.catalog),
        }

        for row in rows {
            if let Label::Column { index, .. } = row.label {
                usage.add_column(program, index);
            }
            if let Some(condition) = &row.condition {
                usage.add_formula(program, condition);
            }
        }
        usage
    }

    fn add_column(&mut self, program: &Program, index: usize) {
        if self.columns.insert(index) {
            self.add_formula(program, &program.columns[index].formula);
        }
    }

    fn add_formula(&mut self, program: &Program, formula: &Formula) {
        let mut pending: Vec<&Node> = formula.root.iter().collect();
        while let Some(node) = pending.pop() {
            match node.op {
                Op::Column(index) => self.add_column(program, index),
                Op::Total | Op::Points => self.add_total(&program.catalog),
                Op::GroupPercent(group) => self.add_group(group, GroupUse::Percent),
                Op::Read(_) => {
                    for index in node.shape.items.iter().flatten() {
                        self.add_group(program.catalog.assignments[*index].group, GroupUse::Scores);
                    }
                }
                _ => pending.extend(&node.arguments),
            }
        }
    }

    fn add_total(&mut self, catalog: &Catalog) {
        let is_weighted = catalog.groups.iter().any(|group| group.weight > 0 && !group.bonus);
        for (index, group) in catalog.groups.iter().enumerate() {
            if group.weight > 0 || !is_weighted {
                self.add_group(index, GroupUse::Total);
            }
        }
    }

    fn add_group(&mut self, index: usize, usage: GroupUse) {
        self.groups[index] = self.groups[index].max(usage);
    }
}
