//! Decides which items belong together where a formula combines lists, as in `max(hw, redo)` or `hw * [1, 2]`.

use std::collections::BTreeSet;

use super::catalog::Assignment;
use super::compiler::{Pairing, Shape};
use super::{ErrorKind, FormulaError, ItemOp, Node, Operator, Program};
use crate::Edition;

/// How a course's formulas line up their lists. Assignments and groups are given by their indexes.
#[derive(Debug, Default)]
pub(crate) struct Pairs {
    /// The assignments that belong together, the lower index first.
    pub partners: BTreeSet<(usize, usize)>,
    /// The assignments that are combined with every item of another group.
    pub repeated: BTreeSet<usize>,
    /// The groups whose items are paired by position.
    pub positional: BTreeSet<usize>,
    pub misfits: BTreeSet<Misfit>,
    /// The pairs of groups whose `partners` are known.
    matched: BTreeSet<(usize, usize)>,
}

/// Two lists that are paired by position, but differ in length.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Misfit {
    pub groups: BTreeSet<usize>,
    pub items: usize,
    pub places: usize,
}

impl Program {
    /// Lines up the items of an operation's arguments. Assignment groups are matched by name (`hw1` with `redo1`), and
    /// other lists by position. Also returns the shape of the result.
    pub(super) fn pair(&mut self, op: ItemOp, arguments: &[Node]) -> Result<(Vec<Pairing>, Shape), FormulaError> {
        let shapes: Vec<&Shape> = arguments.iter().map(|argument| &argument.shape).collect();
        let groups: BTreeSet<usize> = shapes.iter().flat_map(|shape| &shape.groups).copied().collect();
        let named: BTreeSet<usize> =
            shapes.iter().filter(|it| it.is_group).flat_map(|it| &it.groups).copied().collect();
        for &first in &named {
            for &second in named.range(first + 1..) {
                self.match_groups(first, second);
            }
        }
        let by_name: Vec<bool> = shapes.iter().map(|shape| self.is_paired_by_name(op, shape, &shapes)).collect();
        let mut result = Shape::default();
        for (argument, _) in arguments.iter().zip(&by_name).filter(|(_, by_name)| **by_name) {
            self.add_unpaired(&mut result, argument)?;
        }
        let mut pairings = Vec::new();
        for (argument, by_name) in arguments.iter().zip(by_name) {
            let shape = &argument.shape;
            pairings.push(if by_name {
                Pairing::ByName(result.items.iter().map(|item| self.partner(&shape.items, *item)).collect())
            } else if shape.items.len() == 1 && !shapes.iter().any(|other| shape.can_grow_to(other.items.len())) {
                self.pairs.repeated.extend(shape.items[0].filter(|_| shape.is_group && result.is_group));
                Pairing::Repeat
            } else {
                self.add_by_position(&mut result, argument)?
            });
        }
        if result.items.is_empty() {
            // Every argument has a single item. If one is a group, treat the result as that group, so that it can be
            // paired by name later.
            let group = shapes.into_iter().find(|shape| shape.is_group);
            result = Shape { groups, ..group.cloned().unwrap_or_else(Shape::single) };
        }
        Ok((pairings, result))
    }

    /// Adds the items of a group that have no partner in `result` yet.
    fn add_unpaired(&self, result: &mut Shape, argument: &Node) -> Result<(), FormulaError> {
        let own = &argument.shape.items;
        let unpaired: Vec<_> =
            own.iter().copied().filter(|item| self.partner(&result.items, *item).is_none()).collect();
        if !result.items.is_empty()
            && unpaired.len() == own.len()
            && let Some(first) = own[0]
        {
            let is_numbered = |item: &Option<usize>| item.is_some_and(|at| self.catalog.assignments[at].is_numbered());
            let mut members = self.catalog.groups[self.catalog.assignments[first].group].all.iter();
            let may_follow = (is_numbered(&own[0]) && is_numbered(&result.items[0]))
                || members.any(|member| self.has_partner(*member, result));
            if !(self.is_lenient() && may_follow) {
                return Err(ErrorKind::Unpaired(self.catalog.slug(first).into()).at(argument.span.clone()));
            }
        }
        result.items.extend(unpaired);
        result.groups.extend(&argument.shape.groups);
        result.is_group = true;
        Ok(())
    }

    /// Pairs a list with `result` by position. A group that is too short is padded to the list's length.
    fn add_by_position(&mut self, result: &mut Shape, argument: &Node) -> Result<Pairing, FormulaError> {
        let shape = &argument.shape;
        if result.items.is_empty() {
            *result = Shape { is_condition: false, has_unpublished: false, ..shape.clone() };
            return Ok(Pairing::ByPosition);
        }
        let items = result.items.len();
        let places = shape.items.len();
        result.groups.extend(&shape.groups);
        self.pairs.positional.extend(&result.groups);
        if items == places || shape.can_grow_to(items) {
            return Ok(Pairing::ByPosition);
        }
        if !result.can_grow_to(places) {
            self.pairs.misfits.insert(Misfit { groups: result.groups.clone(), items, places });
            if !(result.is_group && (items == 1 || self.is_lenient()) && self.catalog.edition != Edition::Level10) {
                return Err(ErrorKind::Lengths(places, items).at(argument.span.clone()));
            }
        }
        result.items.resize(places, None);
        result.has_unpublished |= items < places;
        self.has_unpublished |= items < places;

        let is_too_short = items > places && self.catalog.edition == Edition::Current;
        Ok(if is_too_short { Pairing::TooShort } else { Pairing::ByPosition })
    }

    /// Returns true if lists may be incomplete, because some of their assignments are still to come.
    fn is_lenient(&self) -> bool {
        self.catalog.edition != Edition::Level10 && !self.catalog.is_complete
    }

    /// A group with one assignment, such as the final exam, is normally combined with every item of the other lists. It
    /// is paired only if the assignment looks like the first of a series, such as the only retake so far. A draft beside
    /// it counts as a sign of that only if the draft has a partner.
    fn is_paired_by_name(&self, op: ItemOp, shape: &Shape, shapes: &[&Shape]) -> bool {
        let (&[Some(only)], true) = (&*shape.items, shape.is_group) else { return shape.is_group };
        let assignment = &self.catalog.assignments[only];
        if self.catalog.edition == Edition::Level10 {
            let mut lists = shapes.iter().filter(|other| other.is_group && other.items.len() > 1);
            return lists.any(|other| assignment.is_numbered() || self.partner(&other.items, Some(only)).is_some());
        }
        let is_repeated = |at: usize| self.catalog.bindings.repeated_ids.contains(&self.catalog.assignments[at].id);
        let series = &self.catalog.groups[assignment.group].all;
        shapes.iter().any(|other| match (&*other.items, other.is_group) {
            (&[Some(single)], true) => {
                let is_series =
                    series.iter().any(|it| self.has_partner_in(*it, self.catalog.assignments[single].group));
                is_series && !self.are_partners(only, single) && !is_repeated(only) && !is_repeated(single)
            }
            ([_], _) => false,
            (items, true) => {
                let is_series = items.contains(&Some(only)) || series.iter().any(|it| self.has_partner(*it, other));
                assignment.is_numbered() || (is_series && !is_repeated(only))
            }
            (weights, false) => {
                op == ItemOp::Binary(Operator::Multiply)
                    && other.ranks == 0
                    && weights.iter().all(Option::is_none)
                    && (assignment.is_numbered() || series.len() > 1)
            }
        })
    }

    fn partner(&self, items: &[Option<usize>], item: Option<usize>) -> Option<usize> {
        let item = item?;
        items.iter().position(|other| other.is_some_and(|other| self.are_partners(item, other)))
    }

    /// Returns true if an assignment has a partner, published or not, in one of the groups that `shape` comes from.
    fn has_partner(&self, assignment: usize, shape: &Shape) -> bool {
        shape.groups.iter().any(|group| self.has_partner_in(assignment, *group))
    }

    fn has_partner_in(&self, assignment: usize, group: usize) -> bool {
        self.catalog.groups[group]
            .all
            .iter()
            .any(|&member| member != assignment && self.are_partners(assignment, member))
    }

    pub(super) fn are_partners(&self, first: usize, second: usize) -> bool {
        match self.catalog.edition {
            Edition::Level10 => self.catalog.assignments[first].key == self.catalog.assignments[second].key,
            Edition::Level15 | Edition::Current => {
                first == second || self.pairs.partners.contains(&(first.min(second), first.max(second)))
            }
        }
    }

    /// Finds the partners in two groups: by their keys, by earlier bindings, and by topics in their names.
    fn match_groups(&mut self, first: usize, second: usize) {
        if !self.pairs.matched.insert((first, second)) {
            return;
        }
        let catalog = &self.catalog;
        let bound: BTreeSet<(&str, &str)> =
            catalog.bindings.pairs.iter().map(|it| (&*it.first_id, &*it.second_id)).collect();
        // The key of `hw-loops` among other homework is `loops`. A lone `redo-loops` has no key as short as that.
        let names_topic = |lone: &Assignment, other: &Assignment| {
            catalog.groups[other.group].all.len() > 1
                && !other.key.is_empty()
                && format!("-{}-", lone.key).contains(&format!("-{}-", other.key))
        };
        let belong_together = |round: u8, a: &Assignment, b: &Assignment| match round {
            0 => a.key == b.key,
            1 => bound.contains(&(&*a.id, &*b.id)) || bound.contains(&(&*b.id, &*a.id)),
            _ => names_topic(a, b) || names_topic(b, a),
        };
        let mut left = catalog.groups[first].all.clone();
        let mut right = catalog.groups[second].all.clone();
        for round in 0..3 {
            left.retain(|&a| {
                let found = right
                    .iter()
                    .position(|b| belong_together(round, &catalog.assignments[a], &catalog.assignments[*b]));
                let Some(b) = found.map(|position| right.remove(position)) else { return true };
                self.pairs.partners.insert((a.min(b), a.max(b)));
                false
            });
        }
    }
}
