//! Decides and reports what the students of a copied course can read on its first day.

use std::collections::BTreeSet;

use lectern_course::{Course, Kind, NEVER, PartId};
use serde_json::{Value, json};

use super::live::Live;
use crate::gate::Objection;

/// The modules, materials and assignments of a copy that have no date to shift.
pub struct FirstDay {
    /// Those that staff released by hand in the original, and that are hidden again.
    hidden: Vec<PartId>,
    /// Those that students can read as soon as the copy is published.
    visible: Vec<PartId>,
    /// The solutions that are hidden or left out, each with its material's or assignment's key.
    withheld: Vec<(String, Objection)>,
}

impl FirstDay {
    /// Hides the parts of `copy` that were released by hand in `source`, and lists what stays visible.
    pub fn prepare(copy: &mut Course, source: &Live, withheld: Vec<(String, Objection)>) -> Self {
        let hidden = hide_again(copy, |part| source.released_by_hand.contains(part));
        let mut day = Self { hidden, visible: Vec::new(), withheld };
        let is_copied = |text: &String| !text.starts_with("announcement/") || !copy.announcements.is_empty();
        let with_text: BTreeSet<&String> =
            source.used_by.iter().filter(|(_, texts)| texts.iter().any(is_copied)).map(|(slug, _)| slug).collect();
        for material in copy.materials.iter().filter(|it| !with_text.contains(&it.slug)) {
            let module = material.module.and_then(|number| copy.modules.get(number - 1));
            if material.release_at.or(module.and_then(|it| it.release_at)).is_none() {
                day.visible.push(PartId::new(Kind::Material, &material.slug));
            }
        }
        let open = copy.assignments.iter().filter(|it| it.published && it.unlock_at.is_none());
        day.visible.extend(open.map(|it| PartId::new(Kind::Assignment, &it.slug)));
        day
    }

    pub fn to_json(&self) -> Value {
        let list = |parts: &[PartId]| {
            json!({
                "modules": keys(parts, Kind::Module), "materials": keys(parts, Kind::Material),
                "assignments": keys(parts, Kind::Assignment),
            })
        };
        json!({"hidden": list(&self.hidden), "visible": list(&self.visible), "withheld": withheld_json(&self.withheld)})
    }

    /// Returns each part's key with its state, for the preview screen.
    pub fn rows(&self) -> impl Iterator<Item = (String, String)> {
        let hidden = self.hidden.iter().map(|it| (it.key.clone(), "hidden again; it was released by hand".to_owned()));
        let withheld = self.withheld.iter().map(|(key, it)| (key.clone(), format!("withheld: {}", describe_one(it))));
        hidden
            .chain(withheld)
            .chain(self.visible.iter().map(|it| (it.key.clone(), "visible from the first day".to_owned())))
    }

    /// Returns a paragraph for each list that isn't empty. `course` is the copy's slug.
    pub fn describe(&self, course: &str) -> Vec<String> {
        let mut paragraphs = Vec::new();
        if !self.hidden.is_empty() {
            paragraphs.push(format!("Released by hand last time, so hidden again:\n{}", lines(&self.hidden)));
        }
        paragraphs.extend(describe_withheld(&self.withheld));
        if !self.visible.is_empty() {
            paragraphs.push(format!(
                "Visible from the first day:\n{}\nTo hide a material: material update {course}/NAME --release never",
                lines(&self.visible)
            ));
        }
        paragraphs
    }
}

/// Hides the modules and materials that staff released by hand last time, and returns them.
pub fn hide_again(course: &mut Course, was_released: impl Fn(&PartId) -> bool) -> Vec<PartId> {
    let modules = course.modules.iter_mut().map(|it| (PartId::new(Kind::Module, &it.key), &mut it.release_at));
    let materials = course.materials.iter_mut().map(|it| (PartId::new(Kind::Material, &it.slug), &mut it.release_at));
    let mut hidden = Vec::new();
    for (part, release_at) in modules.chain(materials).filter(|(part, _)| was_released(part)) {
        *release_at = Some(NEVER);
        hidden.push(part);
    }
    hidden
}

fn describe_one(objection: &Objection) -> String {
    crate::gate::describe(std::slice::from_ref(objection))
}

/// Returns a paragraph about the solutions that a new course keeps from its students, if there are any.
pub fn describe_withheld(withheld: &[(String, Objection)]) -> Option<String> {
    let lines: Vec<String> = withheld.iter().map(|(key, it)| format!("  {key}: {}", describe_one(it))).collect();
    (!lines.is_empty())
        .then(|| format!("Withheld, so that no solution is there on the first day:\n{}", lines.join("\n")))
}

/// Returns the lines of [`describe_withheld`] as JSON.
pub fn withheld_json(withheld: &[(String, Objection)]) -> Value {
    withheld.iter().map(|(key, it)| json!({"key": key, "name": it.finding.path, "reason": it.finding.reason})).collect()
}

fn keys(parts: &[PartId], kind: Kind) -> Vec<&str> {
    parts.iter().filter(|part| part.kind == kind).map(|part| part.key.as_str()).collect()
}

fn lines(parts: &[PartId]) -> String {
    let kinds = [("modules", Kind::Module), ("materials", Kind::Material), ("assignments", Kind::Assignment)];
    let lists = kinds.into_iter().map(|(name, kind)| (name, keys(parts, kind))).filter(|(_, keys)| !keys.is_empty());
    lists.map(|(name, keys)| format!("  {name}: {}", keys.join(", "))).collect::<Vec<_>>().join("\n")
}
