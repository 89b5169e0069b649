//! Writes notes that tell a student which scores a formula dropped, capped or raised, such as "Dropped: hw2 (4)."

use crate::formula::{Catalog, Evaluator, Formula, Item, ItemOp, Node, Op, best_positions};

/// The maximum number of notes on one formula.
const MAX_NOTES: usize = 30;

/// Returns a sentence for each `best`, `min` or `max` that changed something, innermost first.
pub(super) fn notes(catalog: &Catalog, formula: &Formula, evaluator: &Evaluator<'_>) -> Vec<String> {
    let mut writer = Writer { catalog, formula, evaluator, notes: Vec::new() };
    if let Ok(root) = &formula.root {
        writer.visit(root);
    }
    writer.notes.truncate(MAX_NOTES);
    writer.notes
}

struct Writer<'a> {
    catalog: &'a Catalog,
    formula: &'a Formula,
    evaluator: &'a Evaluator<'a>,
    notes: Vec<String>,
}

impl Writer<'_> {
    fn visit(&mut self, node: &Node) {
        if matches!(node.op, Op::Each(ItemOp::If, _)) && node.arguments[0].shape.items.len() == 1 {
            if let Ok(condition) = self.evaluator.single(&node.arguments[0]) {
                self.visit(&node.arguments[if condition.is_zero() { 2 } else { 1 }]);
            }
            return;
        }
        for argument in &node.arguments {
            self.visit(argument);
        }
        match node.op {
            Op::Best => self.note_dropped(node),
            Op::Each(ItemOp::Min, _) => self.note_replaced(node, "is capped at"),
            Op::Each(ItemOp::Max, _) => self.note_replaced(node, "is raised to"),
            _ => {}
        }
    }

    fn note_dropped(&mut self, node: &Node) {
        let list = &node.arguments[1];
        let items = self.evaluator.items(list);
        let Ok(kept) = best_positions(self.evaluator.single(&node.arguments[0]), &items) else { return };
        let dropped = items.iter().enumerate().filter(|(position, _)| !kept.contains(position));
        let describe = |(position, item): (usize, &Item)| {
            let name = self.slug(list, position).unwrap_or_else(|| format!("item {}", position + 1));
            Some(format!("{name} ({})", item.ok()?.format()))
        };
        let dropped: Vec<String> = dropped.filter_map(describe).collect();
        if !dropped.is_empty() {
            self.notes.push(format!("Dropped: {}.", dropped.join(", ")));
        }
    }

    /// Adds a note for each item that `min` or `max` changed. The original value is the first argument that isn't a
    /// number literal, such as `hw` in `min(10, hw)`.
    fn note_replaced(&mut self, node: &Node, verb: &str) {
        let is_number = |node: &Node| matches!(node.op, Op::Number(_));
        let Some(subject) = node.arguments.iter().position(|argument| !is_number(argument)) else { return };
        let (results, mut pairs) = (self.evaluator.items(node), Vec::new());
        self.evaluator.for_each_pair(node, |arguments| pairs.push(arguments.to_vec()));
        for (position, (result, arguments)) in results.iter().zip(pairs).enumerate() {
            let (Ok(before), Ok(after)) = (arguments[subject], *result) else { continue };
            let chosen = arguments.iter().position(|argument| argument == result).filter(|_| before != after);
            let Some(chosen) = chosen.map(|index| &node.arguments[index]) else { continue };
            let name = self.slug(node, position).filter(|_| results.len() > 1);
            let name = name.unwrap_or_else(|| self.formula.source(&node.arguments[subject]));
            let cause = if is_number(chosen) { String::new() } else { format!(" by {}", self.formula.source(chosen)) };
            self.notes.push(format!("{name} ({}) {verb} {}{cause}.", before.format(), after.format()));
        }
    }

    /// Returns the slug of the assignment at `position` in the list that `node` produces, if that item has one.
    fn slug(&self, node: &Node, position: usize) -> Option<String> {
        node.shape.items[position]
            .filter(|index| !self.catalog.is_draft(*index))
            .map(|index| self.catalog.assignments[index].slug.clone())
    }
}
