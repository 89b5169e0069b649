//! The `Course` type, and the JSON files that hold its fields in an archive.

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::kinds::{
    About, Announcement, Assignment, Checker, Comment, Group, Item, Material, Module, Override, Policy, Quiz, Rubric,
    Section, StoredFile, TeamSet,
};
use crate::{Problem, Result};

macro_rules! course {
    ($($(#[doc = $doc:literal])* $field:ident: $type:ty = $file:literal,)*) => {
        /// The contents of a course, except for the bytes of its stored files.
        #[derive(Clone, Debug, Default, PartialEq)]
        pub struct Course {
            $($(#[doc = $doc])* pub $field: $type,)*
            /// Automatic tests, for the assignments that have them.
            pub checkers: Vec<Checker>,
        }

        /// The names of the JSON files in an archive. An import reads them only in version 1.
        pub(crate) const KINDS: &[&str] = &[$($file),*];

        impl Course {
            /// Returns the names and contents of the JSON files. Empty parts have no file.
            pub(crate) fn to_files(&self) -> Result<Vec<(&'static str, Vec<u8>)>> {
                let mut files = Vec::new();
                $(files.extend(to_json($file, &self.$field)?.map(|text| ($file, text)));)*
                Ok(files)
            }

            /// Builds a course from its JSON files. `get` returns a file's content, or `None` if it is absent.
            pub(crate) fn from_files(mut get: impl FnMut(&str) -> Result<Option<Vec<u8>>>) -> Result<Self> {
                Ok(Self { $($field: from_json($file, get($file)?)?,)* checkers: Vec::new() })
            }
        }
    };
}

course! {
    /// General settings: title, term, time zone, syllabus and limits.
    about: About = "course.json",
    /// Sections, sorted by name.
    sections: Vec<Section> = "sections.json",
    /// Team sets in creation order, without their teams.
    team_sets: Vec<TeamSet> = "team-sets.json",
    /// Assignment groups in creation order.
    groups: Vec<Group> = "groups.json",
    /// The grading scheme and the rules for late and missing work.
    policy: Policy = "policy.json",
    /// Modules in course order.
    modules: Vec<Module> = "modules.json",
    /// Materials in course order.
    materials: Vec<Material> = "materials.json",
    /// Assignments in creation order.
    assignments: Vec<Assignment> = "assignments.json",
    /// Rubrics, for the assignments that have one.
    rubrics: Vec<Rubric> = "rubrics.json",
    /// Extensions for sections. Extensions for individual students aren't part of the course.
    overrides: Vec<Override> = "overrides.json",
    /// The question bank. Questions are numbered from 1.
    items: Vec<Item> = "items.json",
    /// The settings and questions of quizzes.
    quizzes: Vec<Quiz> = "quizzes.json",
    /// Saved comments that graders share, oldest first. Graders' private comments aren't included.
    comments: Vec<Comment> = "comments.json",
    /// Announcements, oldest first.
    announcements: Vec<Announcement> = "announcements.json",
}

impl Course {
    /// Returns the files that the course refers to, without duplicates. If the same digest is listed with two different
    /// sizes, both entries are returned, so that validation catches the wrong size.
    pub fn files(&self) -> impl Iterator<Item = &StoredFile> {
        let mut seen = std::collections::BTreeSet::new();
        let attached = self.assignments.iter().flat_map(|assignment| &assignment.attachments);
        let tests = self.checkers.iter().flat_map(|checker| checker.tests.iter().chain(&checker.public));
        let all = self.materials.iter().map(|material| &material.file).chain(attached).chain(tests);
        all.filter(move |file| seen.insert((&*file.digest, file.size)))
    }
}

fn to_json<T: Serialize + Default + PartialEq>(path: &str, value: &T) -> Result<Option<Vec<u8>>> {
    if *value == T::default() {
        return Ok(None);
    }
    let mut text = serde_json::to_vec_pretty(value).map_err(|error| Problem::new(path, error.to_string()))?;
    text.push(b'\n');
    Ok(Some(text))
}

fn from_json<T: DeserializeOwned + Default>(path: &str, text: Option<Vec<u8>>) -> Result<T> {
    let Some(text) = text else { return Ok(T::default()) };
    serde_json::from_slice(&text).map_err(|error| Problem::new(path, error.to_string()))
}
