//! Keeps a repository's drafts and solutions from being published by accident.
//!
//! A file that Jekyll, Hugo or Quarto would hide, or that looks like a solution, gets a release date, usually
//! `never`. Lectern's own `release` setting overrides that. An archive states all its release dates, so these rules are
//! a step apart from reading.

mod metadata;
mod page;
mod site;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use super::exposure::name_some;
use super::{Folder, Source, Today, load_zone};
use crate::course::Course;
use crate::kinds::Material;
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
    /// Hides the materials that a site generator would hide, and those that look like solutions. Fails if a setting about
    /// visibility can't be read.
    pub fn hide_drafts(&mut self, source: &mut dyn Source, today: &Today) -> Result<(), Vec<Problem>> {
        let zone = load_zone(&self.course.about.time_zone).unwrap_or_else(|_| today.zone.clone());
        let today = Today { now_ms: today.now_ms, zone };
        self.layout.now_ms = today.now_ms;

        let mut site = Site::new(source);
        let mut problems = Vec::new();
        for material in &mut self.course.materials {
            let Some(placed) = self.layout.materials.get_mut(&material.slug) else { continue };
            if material.release_at.is_some() {
                placed.secret = None;
                continue;
            }
            match site.hold(&placed.path, &today) {
                Ok(hold) => placed.hold = hold,
                Err(problem) => problems.push(problem),
            }

            // A page's own `release` is the instructor's choice, but a site's date isn't.
            placed
                .secret
                .take_if(|_| placed.hold.as_ref().is_some_and(|it| it.until_ms == NEVER || it.reason == "`release`"));
            material.release_at = placed.hold.as_ref().map(|it| it.until_ms).filter(|at_ms| *at_ms > today.now_ms);
            if placed.secret.is_some() {
                material.release_at = Some(NEVER);
            }
            placed.implied_release = material.release_at;
        }

        // A mistake in a site's configuration is found again for each page.
        let mut seen = BTreeSet::new();
        problems.retain(|problem| seen.insert(problem.to_string()));
        if problems.is_empty() { Ok(()) } else { Err(problems) }
    }

    /// Undoes [`Self::hide_drafts`] for what looks like a solution, if the server has that file already. Its date there
    /// is the staff's choice.
    pub(super) fn keep_released(&mut self, live: &Course) {
        let now_ms = self.layout.now_ms;
        let on_server = by_slug(live);
        for material in &mut self.course.materials {
            let Some(old) = on_server.get(material.slug.as_str()) else { continue };
            let Some(placed) = self.layout.materials.get_mut(&material.slug) else { continue };

            let is_known = placed.secret.as_ref().is_some_and(|secret| {
                let is_own_name = secret.is_by_name && !lectern_base::file_kind::is_archive(&placed.path);
                old.file.digest == material.file.digest || (is_own_name && old.file.name == material.file.name)
            });
            // The server still has the date of a site's page after it has passed.
            let has_passed = placed.hold.is_some() && material.release_at.is_none() && old.release_at <= Some(now_ms);
            if is_known || has_passed {
                material.release_at = old.release_at;
                placed.implied_release = old.release_at;
            }
        }
    }

    /// Names the drafts that are about to be hidden, and the solutions that wait for a `release`.
    pub fn hidden_notes(&self, live: &Course) -> Vec<String> {
        let now_ms = self.layout.now_ms;
        let on_server = by_slug(live);
        let mut groups: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (slug, placed) in self.layout.materials.iter().filter(|(_, it)| it.implied_release > Some(now_ms)) {
            let is_hidden_already = on_server.get(slug.as_str()).is_some_and(|old| release_time(live, old) > now_ms);
            match (&placed.secret, &placed.hold) {
                (Some(secret), _) if placed.implied_release == Some(NEVER) => {
                    let heading = format!("hidden from students until it has a `release`, because {}", secret.reason);
                    groups.entry(heading).or_default().push(secret.path.clone());
                }
                (None, Some(hold)) if !is_hidden_already => {
                    let heading = format!("hidden from students because of {}", hold.reason);
                    groups.entry(heading).or_default().push(placed.path.clone());
                }
                _ => {}
            }
        }
        groups.into_iter().map(|(heading, paths)| format!("{heading}: {}", name_some(&paths))).collect()
    }
}
