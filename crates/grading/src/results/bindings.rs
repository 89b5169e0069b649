//! Binds a course's formulas to its assignments and groups, so that creating, publishing or deleting other work doesn't
//! change what they mean. Also describes the bindings to the staff.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{BoundName, BoundPair, BoundPlaces, FormulaBindings};
use lectern_proto::v1::GradingPolicy;

use super::{CourseRules, Label, Standing};
use crate::contract::Outline;
use crate::formula::{Catalog, Failure, Named, Program};

/// Why formulas are being bound.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occasion {
    /// An instructor saves a formula, and is shown what it means.
    Saved,
    /// An assignment or a group changed.
    OtherChange,
}

/// Returns the course's bindings. Keeps those of `outline` that are still in use, and adds any that are missing.
pub fn bind(policy: &GradingPolicy, outline: &Outline<'_>, occasion: Occasion) -> FormulaBindings {
    let mut outline = outline.clone();
    // Pair the published work first, so that a draft can't take its partner away.
    let published = Outline { assignments: outline.published().collect(), ..outline.clone() };
    let published = compile(policy, &published, false);
    let new_pairs = free_pairs(&published, &outline);
    outline.bindings.pairs.extend(new_pairs);
    let program = compile(policy, &outline, false);
    let catalog = &program.catalog;
    let names = program.names.iter().filter_map(|(name, named)| {
        let id = match *named {
            Named::Group(index) => &catalog.groups[index].id,
            Named::Assignment(index) => &catalog.assignments[index].id,
            Named::Column(_) | Named::Unpublished => return None,
        };
        Some(BoundName { name: name.clone(), id: id.clone() })
    });
    outline.bindings.names = names.collect();
    outline.bindings.pairs = pairs(&program);
    let complete = compile(policy, &outline, true);
    if occasion == Occasion::Saved {
        outline.bindings.repeated_ids = repeated(&complete, &published);
    }
    let groups: Vec<usize> = complete.pairs.positional.union(&program.pairs.positional).copied().collect();
    let orders: Vec<Vec<BoundPlaces>> = groups.iter().map(|group| orders(catalog, *group)).collect();
    outline.bindings.places = orders.iter().map(|orders| orders[0].clone()).collect();
    for (index, orders) in orders.iter().enumerate().filter(|(_, orders)| orders.len() > 1) {
        // Prefer the order that fits the formulas. If none does, keep the bound one.
        let best = orders.iter().min_by_key(|order| {
            outline.bindings.places[index] = (*order).clone();
            let misfits = compile(policy, &outline, false).pairs.misfits;
            let distance: usize = misfits.iter().map(|it| it.items.abs_diff(it.places)).sum();
            (distance, distance == 0 && order.slugs.len() < catalog.groups[groups[index]].members.len())
        });
        outline.bindings.places[index] = best.unwrap_or(&orders[0]).clone();
    }
    outline.bindings
}

fn compile(policy: &GradingPolicy, outline: &Outline<'_>, is_complete: bool) -> Program {
    let mut program = CourseRules::compile(policy, Catalog::new(outline, is_complete)).program;
    for (_, formula) in &outline.prerequisites {
        program.compile_extra(formula);
    }
    program
}

/// Returns the assignments that are combined with every item of another group. A draft beside such an assignment changes
/// that only if their group has a partner.
fn repeated(complete: &Program, published: &Program) -> Vec<String> {
    let group = |index: usize| complete.catalog.assignments[index].group;
    let is_paired = |own: usize| complete.pairs.partners.iter().any(|(a, b)| group(*a) == own || group(*b) == own);
    let lone = published.pairs.repeated.iter().map(|index| &published.catalog.assignments[*index]);
    let all = complete.pairs.repeated.iter().map(|index| &complete.catalog.assignments[*index]);
    let ids: BTreeSet<&String> = all.chain(lone.filter(|it| !is_paired(it.group))).map(|it| &it.id).collect();
    ids.into_iter().cloned().collect()
}

fn pairs(program: &Program) -> Vec<BoundPair> {
    let id = |index: usize| program.catalog.assignments[index].id.clone();
    program
        .pairs
        .partners
        .iter()
        .map(|&(first, second)| BoundPair { first_id: id(first), second_id: id(second) })
        .collect()
}

/// Returns the pairs of `published` work, except where one of the two is already bound to a member of the other's group.
/// That member may be a draft, and unpublishing it must not give its partner away.
fn free_pairs(published: &Program, outline: &Outline<'_>) -> Vec<BoundPair> {
    let catalog = Catalog::new(outline, false);
    let group = |id: &str| catalog.assignments.iter().find(|it| it.id == id).map(|it| it.group);
    let is_taken = |id: &str, other: &str| {
        outline.bindings.pairs.iter().any(|bound| {
            (bound.first_id == id && group(&bound.second_id) == group(other))
                || (bound.second_id == id && group(&bound.first_id) == group(other))
        })
    };
    let mut found = pairs(published);
    found.retain(|it| !is_taken(&it.first_id, &it.second_id) && !is_taken(&it.second_id, &it.first_id));
    found
}

/// Returns the possible orders of a group. The first is the bound one, with new members in the places of deleted ones.
fn orders(catalog: &Catalog, group: usize) -> Vec<BoundPlaces> {
    let group = &catalog.groups[group];
    let all: Vec<String> = group.all.iter().map(|index| catalog.slug(*index).into()).collect();
    let places = catalog.bindings.places.iter().find(|it| it.group_id == group.id);
    let bound = places.map_or(&all, |it| &it.slugs);
    let mut newcomers = all.iter().filter(|slug| !bound.contains(slug));
    let kept: Vec<String> = bound
        .iter()
        .map(|slug| if all.contains(slug) { slug } else { newcomers.next().unwrap_or(slug) })
        .cloned()
        .collect();
    let existing: Vec<String> = kept.iter().filter(|slug| all.contains(slug)).chain(newcomers).cloned().collect();
    let published: Vec<String> = existing.iter().filter(|slug| catalog.assignment(slug).is_some()).cloned().collect();

    // A newcomer must not take the place of a draft, because the later assignments would silently get other weights.
    let displaces_draft = places.is_some() && published.len() == kept.len();
    let mut orders = vec![kept, existing];
    if !displaces_draft {
        orders.push(published);
    }
    orders.dedup();
    orders.into_iter().map(|slugs| BoundPlaces { group_id: group.id.clone(), slugs }).collect()
}

impl CourseRules {
    /// Says what the formulas' names stand for, how lists are paired, and which results pass. Names unpublished work.
    pub fn meanings(&self) -> Vec<String> {
        let Program { catalog, names, pairs, .. } = &self.program;
        let describe = |index: &usize| match catalog.slug(*index) {
            slug if catalog.assignments[*index].id.is_empty() => format!("{slug} (removed)"),
            slug if catalog.is_draft(*index) => format!("{slug} (not published)"),
            slug => slug.into(),
        };
        let list = |items: &[usize]| items.iter().map(describe).collect::<Vec<_>>().join(", ");
        let mut meanings = Vec::new();
        for (name, named) in names {
            meanings.push(match *named {
                Named::Group(index) if catalog.groups[index].all.is_empty() => format!("{name} is an empty group."),
                Named::Group(index) if pairs.positional.contains(&index) => {
                    format!("{name} is a group, in this order: {}.", list(&catalog.groups[index].list))
                }
                Named::Group(index) => format!("{name} is a group: {}.", list(&catalog.groups[index].all)),
                Named::Assignment(index) if catalog.is_draft(index) => format!("{name} is an unpublished assignment."),
                _ if catalog.groups.iter().any(|group| group.slug == *name) => format!("{name} is an assignment."),
                // Without a group of that name, it can mean nothing else.
                _ => continue,
            });
        }
        let is_list = |index: usize| catalog.groups[catalog.assignments[index].group].all.len() > 1;
        let partners = pairs.partners.iter().filter(|(first, second)| {
            (is_list(*first) || is_list(*second)) && !pairs.repeated.contains(first) && !pairs.repeated.contains(second)
        });
        let partners: Vec<String> =
            partners.map(|(a, b)| format!("{} with {}", catalog.slug(*a), catalog.slug(*b))).collect();
        if !partners.is_empty() {
            meanings.push(format!("Paired: {}.", partners.join(", ")));
        }
        let repeated = pairs.repeated.iter().map(|index| catalog.slug(*index));
        meanings.extend(repeated.map(|slug| format!("{slug} is combined with every assignment of the other group.")));
        let rows = self.rows.iter().filter_map(|row| match (&row.label, row.standing) {
            (Label::Text(label), Standing::Passes) => Some(format!("{label} passes")),
            (Label::Text(label), Standing::Fails) => Some(format!("{label} fails")),
            (Label::Text(label), Standing::ByScore) => Some(format!("{label} depends on the student's pass mark")),
            _ => None,
        });
        let rows: Vec<String> = rows.collect();
        if !rows.is_empty() {
            meanings.push(format!("For pass/fail: {}.", rows.join(", ")));
        }
        meanings
    }

    /// Says where the rules don't fit the course's assignments. Names unpublished work.
    pub fn warnings(&self) -> Vec<String> {
        let Program { catalog, names, pairs, columns, .. } = &self.program;
        let broken = (0..columns.len()).filter(|index| columns[*index].formula.root.is_err());
        let mut warnings: Vec<String> = broken.map(|index| self.describe(Failure::InvalidColumn(index))).collect();
        for misfit in pairs.misfits.iter().filter(|misfit| !misfit.groups.is_empty()) {
            let slugs: Vec<&str> = misfit.groups.iter().map(|group| &*catalog.groups[*group].slug).collect();
            warnings.push(format!(
                "{} (a list of {} is paired with a list of {})",
                slugs.join(" and "),
                misfit.items,
                misfit.places
            ));
        }
        for (index, group) in catalog.groups.iter().enumerate() {
            let slug = &group.slug;
            let has_points = group.members.iter().any(|member| catalog.assignments[*member].possible > 0);
            if group.weight > 0 && !group.bonus && !has_points && self.uses_weights() {
                warnings.push(format!("{slug} (has a weight but no published points, and is left out)"));
            } else if group.list.is_empty() && names.get(slug) == Some(&Named::Group(index)) {
                warnings.push(format!("{slug} (is in a formula but has no published work, and counts as 0)"));
            }
            if !pairs.positional.contains(&index) {
                continue;
            }
            for &member in group.list.iter().filter(|member| catalog.is_draft(**member)) {
                let state = if group.all.contains(&member) { "not published" } else { "removed" };
                warnings.push(format!("{} ({state}, and its place in {slug} counts as 0)", catalog.slug(member)));
            }
            let unplaced = group.all.iter().filter(|member| !group.list.contains(member));
            warnings.extend(
                unplaced.map(|member| format!("{} (has no place in the list for {slug})", catalog.slug(*member))),
            );
        }
        warnings
    }
}
