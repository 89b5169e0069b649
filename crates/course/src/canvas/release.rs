//! Decides when students see each material, and which module has it.
//!
//! Lectern lists every released material. Canvas also has pages and files that students only reach through a link, such
//! as all files in a course with a hidden Files tab. Those are released with the first text that links to them. If no
//! visible text does, they stay hidden: they may be solutions.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashMap};
use std::io::{Read, Seek};

use super::Converter;
use super::links::Source;
use super::materials::Body;
use super::modules::Outline;
use crate::{Material, Module, NEVER};

/// The name of the module that holds Canvas announcements, which are imported as hidden pages.
pub(super) const ANNOUNCEMENTS: &str = "Old announcements";
/// The names of the fallback modules, in course order. They hold the materials that were not in any Canvas module.
const SHELVES: [&str; 4] = ["Pages", "Files", "Pictures", ANNOUNCEMENTS];

impl<R: Read + Seek> Converter<R> {
    pub(super) fn finish_materials(&mut self, outlines: &[Outline]) {
        // A Lectern material belongs to only one module. If several Canvas modules list it, choose the module that
        // released it first.
        let mut homes: Vec<Option<(i64, usize)>> = vec![None; self.documents.len()];
        for (module, outline) in outlines.iter().enumerate() {
            for &(document, is_published) in &outline.documents {
                let home = (if is_published { outline.release } else { NEVER }, module);
                homes[document] = Some(homes[document].map_or(home, |other| other.min(home)));
            }
        }
        let releases = self.releases(&homes);
        let mut order = Vec::new();
        for (module, outline) in outlines.iter().enumerate() {
            let release_at = Some(outline.release).filter(|release| *release > 0);
            self.course.modules.push(Module { name: outline.name.clone(), release_at, ..Module::default() });
            if outline.release == NEVER {
                self.notes.changed(&super::values::quoted(&outline.name), "hidden, as in Canvas");
            }
            for &(document, is_published) in &outline.documents {
                if homes[document].take_if(|(_, home)| *home == module).is_some() {
                    // Don't copy the module's release date to its materials. The staff can then release them all by
                    // editing only the module.
                    let own = if is_published { self.documents[document].earliest } else { NEVER };
                    order.push((document, Some(module + 1), own));
                }
            }
        }
        let mut is_placed = vec![false; self.documents.len()];
        for (document, ..) in &order {
            is_placed[*document] = true;
        }
        for shelf in std::iter::once("").chain(SHELVES) {
            let loose = (0..self.documents.len()).filter(|it| !is_placed[*it] && self.documents[*it].shelf == shelf);
            let loose: Vec<usize> = loose.collect();
            if !loose.is_empty() && !shelf.is_empty() {
                let release_at = (shelf == ANNOUNCEMENTS).then_some(NEVER);
                self.course.modules.push(Module { name: shelf.into(), release_at, ..Module::default() });
            }
            let module = (!shelf.is_empty()).then_some(self.course.modules.len());
            order.extend(loose.into_iter().map(|document| (document, module, releases[document])));
        }
        for (document, module, release) in order {
            self.add_material(document, module, release);
        }
    }

    fn add_material(&mut self, index: usize, module: Option<usize>, release: i64) {
        let document = &self.documents[index];
        let Body::Stored(file) = &document.body else { return };
        self.course.materials.push(Material {
            slug: document.slug.clone(),
            title: document.title.clone(),
            module,
            release_at: Some(release).filter(|release| *release > 0),
            file: file.clone(),
        });
        if release == NEVER && document.shelf != ANNOUNCEMENTS {
            let message = if document.is_listed || document.earliest == NEVER {
                "hidden, as in Canvas"
            } else {
                "hidden, because students in Canvas had no link to it"
            };
            self.notes.changed(&self.subject(&Source::Document(index)), message);
        }
    }

    /// Returns the time at which students could first reach each document. `homes` holds the release time and index of
    /// each document's module.
    fn releases(&self, homes: &[Option<(i64, usize)>]) -> Vec<i64> {
        let earliest = |index: usize| self.documents[index].earliest.max(homes[index].map_or(0, |(at, _)| at));
        let linked = |source: &Source, at: i64| {
            let targets = self.targets.links.get(source).into_iter().flatten();
            targets.map(|target| Reverse((at.max(earliest(*target)), *target))).collect::<Vec<_>>()
        };
        let listed = (0..self.documents.len()).filter(|it| self.documents[*it].is_listed || homes[*it].is_some());
        let mut queue: BinaryHeap<Reverse<(i64, usize)>> = listed.map(|it| Reverse((earliest(it), it))).collect();
        queue.extend(linked(&Source::Syllabus, 0));
        let mut first_asked: HashMap<&String, i64> = HashMap::new();
        for (index, task) in self.tasks.iter().enumerate() {
            queue.extend(linked(&Source::Task(index), task.release));
            for file in &task.question_files {
                first_asked.entry(file).and_modify(|at| *at = task.release.min(*at)).or_insert(task.release);
            }
        }
        for (file, at) in first_asked {
            queue.extend(linked(&Source::Questions(file.clone()), at));
        }
        // Students can reach a document through a chain of links once everything in the chain is released. Find the
        // earliest such time with Dijkstra's algorithm, where a path costs the latest release time along it.
        let mut releases = vec![NEVER; self.documents.len()];
        while let Some(Reverse((at, index))) = queue.pop() {
            if at < releases[index] {
                releases[index] = at;
                queue.extend(linked(&Source::Document(index), at));
            }
        }
        releases
    }
}
