//! Keeps a repository's drafts and solutions from being published by accident.
//!
//! A new file that Jekyll, Hugo or Quarto would hide, or that has solution markers, gets a release date, usually
//! `never`. Lectern's own `release` setting overrides that. An archive states all its release dates, so these rules are
//! a step apart from reading.

mod metadata;
mod page;
mod site;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use lectern_markdown::is_picture;

use super::exposure::name_some;
use super::selection::suggests_answers;
use super::{Folder, Source, Today, load_zone};
use crate::base::{Base, recorded};
use crate::course::Course;
use crate::kinds::{Material, StoredFile};
use crate::parts::{Kind, PartId};
use crate::{NEVER, Problem};
use site::Site;

/// A rule of a site generator that holds a file back.
#[derive(Clone, Debug)]
pub(super) struct Hold {
    /// When the file is published. This may have passed.
    until_ms: i64,
    /// Completes "because of".
    reason: String,
}

impl Hold {
    fn forever(reason: String) -> Self {
        Self { until_ms: NEVER, reason }
    }
}

/// Returns true if a name between a page's `+++` lines is meant for Lectern rather than Hugo. That includes failed
/// attempts at `release`, which must be reported.
pub(super) fn is_own_setting(name: &str) -> bool {
    const ATTEMPTS: [&str; 7] = ["hidden", "hide", "opens", "private", "publish", "visibility", "visible"];
    let lower = name.to_lowercase();
    let first_word = lower.split(['_', '-']).next().unwrap_or_default();
    let stem = ["_from", "_until", "_at"].into_iter().find_map(|end| lower.strip_suffix(end)).unwrap_or(&lower);
    let is_like_release =
        first_word.chars().all(|c| "released".contains(c)) && "rels".chars().all(|c| first_word.contains(c));
    matches!(name, "key" | "path" | "title") || is_like_release || lower.contains("releas") || ATTEMPTS.contains(&stem)
}

/// Returns when students get a material, which also waits for its module.
fn release_time(course: &Course, material: &Material) -> i64 {
    let module = material.module.and_then(|number| course.modules.get(number - 1));
    material.release_at.max(module.and_then(|it| it.release_at)).unwrap_or(i64::MIN)
}

fn by_slug(course: &Course) -> BTreeMap<&str, &Material> {
    course.materials.iter().map(|it| (it.slug.as_str(), it)).collect()
}

impl Folder {
    /// Hides the materials that a site generator would hide, and those with solution markers. Fails if a setting about
    /// visibility can't be read.
    pub fn hide_drafts(&mut self, source: &mut dyn Source, today: &Today) -> Result<(), Vec<Problem>> {
        let zone = load_zone(&self.course.about.time_zone).unwrap_or_else(|_| today.zone.clone());
        let today = Today { now_ms: today.now_ms, zone };
        self.layout.now_ms = today.now_ms;

        let mut site = Site::new(source);
        let mut problems = Vec::new();
        for material in self.course.materials.iter_mut().filter(|it| it.release_at.is_none()) {
            let Some(placed) = self.layout.materials.get_mut(&material.slug) else { continue };
            match site.hold(&placed.path, &today) {
                Ok(hold) => placed.hold = hold,
                Err(problem) => problems.push(problem),
            }

            // A file that `content` names only gets a warning. A table isn't enough, because `course pull` writes them too.
            let is_named = self.layout.selection.names(&placed.path);
            let is_free = placed.hold.as_ref().is_none_or(|it| it.until_ms != NEVER && it.reason != "`release`");
            if self.layout.marked.contains(&material.file.digest) && is_free && !is_named {
                placed.hold = Some(Hold::forever("solution markers".into()));
            }
            material.release_at = placed.hold.as_ref().map(|it| it.until_ms).filter(|at_ms| *at_ms > today.now_ms);
            placed.implied_release = material.release_at;
        }

        // A mistake in a site's configuration is found again for each page.
        let mut seen = BTreeSet::new();
        problems.retain(|problem| seen.insert(problem.to_string()));
        if problems.is_empty() { Ok(()) } else { Err(problems) }
    }

    /// Undoes [`Self::hide_drafts`] for the materials that students already have, or that staff have scheduled.
    pub(super) fn keep_released(&mut self, live: &Course, base: &Base) {
        let now_ms = self.layout.now_ms;
        let on_server = by_slug(live);
        for material in &mut self.course.materials {
            let Some(old) = on_server.get(material.slug.as_str()) else { continue };
            let Some(placed) = self.layout.materials.get_mut(&material.slug).filter(|it| it.hold.is_some()) else {
                continue;
            };

            let applied = base.get(&PartId::new(Kind::Material, &material.slug));
            let was_held = applied.is_some_and(|entry| recorded(entry, "release_at").is_some());
            if release_time(live, old) <= now_ms {
                material.release_at = old.release_at;
            } else if !was_held && applied.is_some() && old.release_at.is_some() {
                material.release_at = None;
            }
            placed.implied_release = material.release_at;
        }
    }

    /// Names the new files that are hidden as drafts, the drafts that stay visible in `live`, and marked solutions that
    /// aren't hidden.
    pub fn draft_warnings(&self, live: &Course) -> Vec<String> {
        let now_ms = self.layout.now_ms;
        let on_server = by_slug(live);
        let mut groups: BTreeMap<(bool, &str), Vec<String>> = BTreeMap::new();
        for (slug, placed) in &self.layout.materials {
            let Some(hold) = placed.hold.as_ref().filter(|it| it.until_ms > now_ms) else { continue };
            let old = on_server.get(slug.as_str());
            if old.is_none_or(|old| release_time(live, old) <= now_ms) {
                groups.entry((old.is_some(), &hold.reason)).or_default().push(placed.path.clone());
            }
        }

        let mut warnings = Vec::new();
        for ((is_visible, reason), paths) in groups {
            let paths = name_some(&paths);
            warnings.push(if is_visible {
                format!("already released, so still visible despite {reason}: {paths}. To hide one: material edit --release never")
            } else {
                format!("hidden from students because of {reason}: {paths}")
            });
        }
        warnings.extend(self.marker_warning(live));
        warnings
    }

    /// Names the materials and starter files with solution markers that students are about to get.
    fn marker_warning(&self, live: &Course) -> Option<String> {
        let is_marked = |file: &StoredFile| self.layout.marked.contains(&file.digest);
        let on_server = by_slug(live);
        let mut names = Vec::new();

        for material in self.course.materials.iter().filter(|it| is_marked(&it.file)) {
            let is_held = self.layout.materials.get(&material.slug).and_then(|it| it.hold.as_ref());
            let is_held = is_held.is_some_and(|hold| hold.until_ms > self.layout.now_ms);
            let old = on_server.get(material.slug.as_str()).filter(|old| release_time(live, old) <= self.layout.now_ms);
            let is_new = old.is_none_or(|old| old.file.digest != material.file.digest);
            if is_new && !is_held && material.release_at.is_none_or(|at_ms| at_ms <= self.layout.now_ms) {
                names.push(material.file.name.clone());
            }
        }

        for assignment in &self.course.assignments {
            let old = live.assignments.iter().filter(|it| it.slug == assignment.slug).flat_map(|it| &it.attachments);
            let is_new = |file: &StoredFile| old.clone().all(|it| it.digest != file.digest);
            let files = assignment.attachments.iter().filter(|file| is_marked(file) && is_new(file));
            names.extend(files.map(|file| format!("{} of {}", file.name, assignment.slug)));
        }

        (!names.is_empty()).then(|| format!("students will get the solutions that are marked in {}", name_some(&names)))
    }

    /// Names the files that `live` lacks, that have no release date, and whose names suggest answers.
    pub fn solution_warning(&self, live: &Course) -> Option<String> {
        let on_server = by_slug(live);
        let mut paths: Vec<String> = Vec::new();
        for material in self.course.materials.iter().filter(|it| !on_server.contains_key(it.slug.as_str())) {
            let Some(placed) = self.layout.materials.get(&material.slug) else { continue };
            // A picture waits for the page that shows it.
            if release_time(&self.course, material) <= self.layout.now_ms && !is_picture(&placed.path) {
                paths.extend(suggests_answers(&placed.path).then(|| placed.path.clone()));
            }
        }
        if paths.is_empty() {
            return None;
        }

        Some(format!(
            "students will get new files whose names suggest answers: {}. To keep one back, give it a `release` date, \
             or add \"!NAME\" to `content`",
            name_some(&paths)
        ))
    }
}
