//! Decides which of a plan's steps must wait for which, so that the others can share their round trips.
//!
//! Parts get their positions in the order of their creation. Modules therefore stay in order, and so do materials and
//! assignments, but these three lanes advance side by side.

use std::collections::BTreeMap;

use lectern_course::Kind;

use super::steps::{Step, Write};

/// The number of uploads for materials that are open at once. An interrupted run leaves its uploads open for an hour,
/// and a user may have only 20, so this and the next number leave room for a second run.
const MATERIAL_UPLOADS: usize = 6;
/// The number of uploads for starter files and tests that are open at once.
const OTHER_UPLOADS: usize = 3;
/// The number of assignments whose details are sent at once.
const CONCURRENT_DETAILS: usize = 12;

/// The earlier steps that must have succeeded before a step goes on, as indexes into the plan.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Waits {
    pub before_upload: Vec<usize>,
    pub before_call: Vec<usize>,
}

enum Lane<'a> {
    /// Runs alone, because it can affect any other step.
    Alone,
    Modules,
    Materials,
    /// Affects only the assignment with this slug.
    Details(&'a str),
    /// The assignments themselves, and what they refer to.
    Coursework,
}

fn lane(step: &Step) -> Lane<'_> {
    match &step.write {
        Write::CreateModule(_) | Write::UpdateModule(_) => Lane::Modules,
        Write::CreateMaterial(_) | Write::UpdateMaterial(_) => Lane::Materials,
        Write::SetRubric(it) => Lane::Details(&it.assignment),
        Write::SetQuiz(it) => Lane::Details(&it.assignment),
        Write::SetChecker(it) => Lane::Details(&it.assignment),
        Write::SetOverride(it) => Lane::Details(&it.assignment),
        Write::UpdateAssignment(it) if it.settings.as_ref().is_some_and(|it| it.prerequisite.is_empty()) => {
            Lane::Details(&it.assignment)
        }
        Write::UpdateCourse(_) | Write::SetQuotas(_) | Write::DeleteModule(_) | Write::DeleteMaterial(_) => Lane::Alone,
        _ => Lane::Coursework,
    }
}

/// Makes each step wait for the one before it.
pub fn one_by_one(steps: &[Step]) -> Vec<Waits> {
    let waits = |index: usize| Waits { before_upload: index.checked_sub(1).into_iter().collect(), ..Waits::default() };
    (0..steps.len()).map(waits).collect()
}

/// Makes each step wait only for those that it depends on.
pub fn side_by_side(steps: &[Step]) -> Vec<Waits> {
    let (mut alone, mut module, mut material, mut coursework) = (None, None, None, None);
    let mut modules_by_key = BTreeMap::new();
    let mut details_by_slug = BTreeMap::new();
    let (mut details, mut material_uploads, mut other_uploads) = (Vec::new(), Vec::new(), Vec::new());
    let mut all = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        let mut waits = Waits { before_upload: alone.into_iter().collect(), before_call: Vec::new() };
        let before = &mut waits.before_call;
        match lane(step) {
            Lane::Alone => before.extend(alone.replace(index).unwrap_or(0)..index),
            Lane::Modules => {
                before.extend(module.replace(index));
                modules_by_key.insert(&step.part.key, index);
            }
            Lane::Materials => {
                before.extend(material.replace(index));
                before.extend(step.module.as_ref().and_then(|key| modules_by_key.get(key)));
            }
            Lane::Details(slug) => {
                before.extend(coursework);
                before.extend(details_by_slug.insert(slug, index));
                before.extend(enter_window(&mut details, CONCURRENT_DETAILS, index));
            }
            Lane::Coursework => {
                before.extend(coursework.replace(index));
                before.append(&mut details);
            }
        }
        if step.files.is_some() {
            waits.before_upload.extend(if step.part.kind == Kind::Material {
                enter_window(&mut material_uploads, MATERIAL_UPLOADS, index)
            } else {
                enter_window(&mut other_uploads, OTHER_UPLOADS, index)
            });
        }
        all.push(waits);
    }
    all
}

/// Adds a step to a series of which at most `size` may run at once. Returns the step whose place it takes.
fn enter_window(series: &mut Vec<usize>, size: usize, index: usize) -> Option<usize> {
    let replaced = series.len().checked_sub(size).map(|position| series[position]);
    series.push(index);
    replaced
}
