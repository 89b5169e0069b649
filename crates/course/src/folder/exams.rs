//! A quiz exam has one attempt, unless its `task.md` sets `attempts`.

use serde_json::Value;

use super::{Folder, Layout, TASK};
use crate::base::{Base, digest, recorded};
use crate::course::Course;
use crate::parts::{Fields, Kind, Part, PartId};

/// The setting in a `task.md`.
const SETTING: &str = "attempts";
/// The field of an assignment's part.
const FIELD: &str = "allowed_attempts";

fn is_exam(quiz: &Part) -> bool {
    quiz.get("exam").as_bool() == Some(true)
}

/// Gives one attempt to each exam that doesn't set a number.
pub(super) fn limit_attempts(parts: &mut [Part]) {
    let exams = parts.iter().filter(|part| part.id.kind == Kind::Quiz && is_exam(part));
    let assignments: Vec<PartId> = exams.map(|quiz| PartId::new(Kind::Assignment, &quiz.id.key)).collect();
    for part in parts.iter_mut().filter(|part| assignments.contains(&part.id)) {
        part.fields.entry(FIELD).or_insert(1.into());
    }
}

impl Folder {
    /// Keeps the attempts of each exam that was last applied with unlimited ones, until its `task.md` sets a number.
    pub(super) fn keep_unlimited_exams(&mut self, live: &Course, base: &Base) {
        for assignment in &mut self.course.assignments {
            let id = PartId::new(Kind::Assignment, &assignment.slug);
            let Some(directory) = self.layout.paths.get(&id) else { continue };
            let Some(stored) = live.assignments.iter().find(|it| it.slug == assignment.slug) else { continue };

            let is_stated = self.layout.is_stated(&format!("{directory}{TASK}"), SETTING);
            let was_unlimited = base.get(&id).is_none_or(|entry| recorded(entry, FIELD).is_none());
            // If the server has one attempt by now, it agrees with the folder.
            if !is_stated && was_unlimited && stored.allowed_attempts != 1 && was_exam(&assignment.slug, live, base) {
                assignment.allowed_attempts = 0;
            }
        }
    }
}

/// Returns true if the quiz is an exam on the server, or was last applied as one.
fn was_exam(slug: &str, live: &Course, base: &Base) -> bool {
    let stored = live.quizzes.iter().find(|it| it.assignment == slug).and_then(|it| it.quiz.get("exam"));
    let applied = base.get(&PartId::new(Kind::Quiz, slug)).and_then(|entry| recorded(entry, "exam"));
    stored.and_then(toml::Value::as_bool) == Some(true) || applied == digest(&Value::Bool(true))
}

impl Layout {
    /// Corrects the `settings` that will be written to the file `task`, if its `quiz` is an exam.
    pub(super) fn write_attempts(&self, task: &str, quiz: &Part, settings: &mut Fields) {
        if !is_exam(quiz) {
            return;
        }

        if !settings.contains_key(SETTING) {
            settings.insert(SETTING.into(), 0.into());
        } else if settings[SETTING] == 1 && !self.is_stated(task, SETTING) {
            settings.shift_remove(SETTING);
        }
    }
}
