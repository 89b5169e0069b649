//! Validates a course: names must be well-formed and references must resolve. The cluster checks limits and
//! permissions.

use std::collections::BTreeSet;

use lectern_proto::{DEFAULT_SECTION, MAX_FILE_BYTES};
use serde_json::Value;

use crate::course::Course;
use crate::kinds::StoredFile;
use crate::{Problem, Result};

const MAX_SLUG_CHARS: usize = 40;
const MAX_FILE_NAME_BYTES: usize = 400;
/// Fields that may contain line breaks and tabs.
const MULTILINE_FIELDS: [&str; 7] = ["syllabus", "description", "body", "prompt", "feedback", "text", "accepted"];

/// Returns an error if the course can't be imported as it is.
pub fn course(course: &Course) -> Result<()> {
    for (path, text) in course.to_files()? {
        let value = serde_json::from_slice(&text).map_err(|error| Problem::new(path, error.to_string()))?;
        check_strings(path, "", &value)?;
    }
    let groups = slugs("groups.json", course.groups.iter().map(|group| &*group.slug))?;
    let assignments = slugs("assignments.json", course.assignments.iter().map(|assignment| &*assignment.slug))?;
    let team_sets = slugs("team-sets.json", course.team_sets.iter().map(|set| &*set.name))?;
    slugs("materials.json", course.materials.iter().map(|material| &*material.slug))?;
    let sections = course.sections.iter().map(|section| &*section.name);
    let sections = check_unique("sections.json", sections.chain([DEFAULT_SECTION]))?;
    check_slug("course.json", &course.about.slug)?;
    course.about.tutor_mode().map_err(|message| Problem::new("course.json", message))?;
    let require_known = |location: String, kind: &str, names: &BTreeSet<&str>, name: &str| {
        if names.contains(name) { Ok(()) } else { Err(Problem::new(location, format!("there is no {kind} `{name}`"))) }
    };
    for group in &course.groups {
        for never_dropped in &group.never_drop {
            require_known(format!("groups.json, {}", group.slug), "assignment", &assignments, never_dropped)?;
        }
    }
    for material in &course.materials {
        let location = || format!("materials.json, {}", material.slug);
        if material.module.is_some_and(|module| module == 0 || module > course.modules.len()) {
            return Err(Problem::new(location(), "there is no such module"));
        }
        file(&location(), &material.file)?;
    }
    for assignment in &course.assignments {
        let location = || format!("assignments.json, {}", assignment.slug);
        if let Some(group) = &assignment.group {
            require_known(location(), "group", &groups, group)?;
        }
        if let Some(team_set) = &assignment.team_set {
            require_known(location(), "set of teams", &team_sets, team_set)?;
        }
        assignment.attachments.iter().try_for_each(|attachment| file(&location(), attachment))?;
        let dates: Vec<i64> =
            [assignment.unlock_at, assignment.due_at, assignment.lock_at].into_iter().flatten().collect();
        if !dates.is_sorted() {
            return Err(Problem::new(location(), "it must open before it is due, and be due before it closes"));
        }
        assignment.settings().map_err(|message| Problem::new(location(), message))?;
    }
    for rubric in &course.rubrics {
        require_known("rubrics.json".into(), "assignment", &assignments, &rubric.assignment)?;
        rubric.criteria().map_err(|message| Problem::new(format!("rubrics.json, {}", rubric.assignment), message))?;
    }
    for extension in &course.overrides {
        require_known("overrides.json".into(), "assignment", &assignments, &extension.assignment)?;
        require_known("overrides.json".into(), "section", &sections, &extension.section)?;
    }
    for (number, item) in (1..).zip(&course.items) {
        item.content().map_err(|message| Problem::new(format!("items.json, question {number}"), message))?;
    }
    let quizzes = course.assignments.iter().filter(|it| it.submission_types.iter().any(|kind| kind == "quiz"));
    let quizzes: BTreeSet<&str> = quizzes.map(|it| &*it.slug).collect();
    for quiz in &course.quizzes {
        let location = || format!("quizzes.json, {}", quiz.assignment);
        let settings = quiz.settings().map_err(|message| Problem::new(location(), message))?;
        if !quizzes.contains(&*quiz.assignment) {
            return Err(Problem::new(location(), "there is no such quiz"));
        }
        let pooled = settings.entries.iter().filter_map(|entry| entry.pool.as_ref()).flat_map(|pool| &pool.items);
        let single = settings.entries.iter().map(|entry| &entry.item).filter(|item| **item > 0);
        if let Some(item) = single.chain(pooled).find(|item| **item == 0 || **item as usize > course.items.len()) {
            return Err(Problem::new(location(), format!("the question bank has no question {item}")));
        }
    }
    Ok(())
}

/// Returns true if the text is a BLAKE3 digest: 64 lowercase hexadecimal digits.
pub fn is_digest(text: &str) -> bool {
    text.len() == 2 * blake3::OUT_LEN && text.bytes().all(|byte| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte))
}

fn slugs<'a>(location: &str, slugs: impl Iterator<Item = &'a str>) -> Result<BTreeSet<&'a str>> {
    let slugs = check_unique(location, slugs)?;
    slugs.iter().try_for_each(|one| check_slug(location, one))?;
    Ok(slugs)
}

fn check_unique<'a>(location: &str, names: impl Iterator<Item = &'a str>) -> Result<BTreeSet<&'a str>> {
    let mut seen = BTreeSet::new();
    for name in names {
        if !seen.insert(name) {
            return Err(Problem::new(location, format!("`{name}` occurs twice")));
        }
    }
    Ok(seen)
}

fn check_slug(location: &str, text: &str) -> Result<()> {
    let is_valid = (1..=MAX_SLUG_CHARS).contains(&text.len())
        && !text.starts_with('-')
        && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-');
    if is_valid {
        Ok(())
    } else {
        Err(Problem::new(location, format!("`{}` is not a short name", text.escape_debug())))
    }
}

fn file(location: &str, file: &StoredFile) -> Result<()> {
    let name = &file.name;
    let bad = |message: &str| Err(Problem::new(location, format!("the file `{}` {message}", name.escape_debug())));
    let is_valid_component = |part: &str| !matches!(part, "" | "." | "..") && part.trim() == part;
    if name.len() > MAX_FILE_NAME_BYTES
        || name.contains('\\')
        || name.chars().any(is_direction_mark)
        || !name.split('/').all(is_valid_component)
    {
        return bad("has a name that no file can have");
    }
    if !is_digest(&file.digest) {
        return bad("has no digest");
    }
    if file.size > MAX_FILE_BYTES {
        return bad("is larger than the limit");
    }
    Ok(())
}

/// Recursively rejects strings that contain control characters or bidirectional overrides. Such characters could affect
/// a terminal or disguise the text.
fn check_strings(location: &str, field: &str, value: &Value) -> Result<()> {
    match value {
        Value::String(text) => {
            let is_multiline = MULTILINE_FIELDS.contains(&field);
            let bad = text.chars().find(|c| is_unsafe_char(*c) && !(is_multiline && matches!(c, '\n' | '\r' | '\t')));
            match bad {
                None => Ok(()),
                Some(c) => {
                    let message = format!("`{field}` contains an invisible character ({})", c.escape_unicode());
                    Err(Problem::new(location, message))
                }
            }
        }
        Value::Array(values) => values.iter().try_for_each(|value| check_strings(location, field, value)),
        Value::Object(fields) => fields.iter().try_for_each(|(field, value)| check_strings(location, field, value)),
        Value::Null | Value::Bool(_) | Value::Number(_) => Ok(()),
    }
}

fn is_unsafe_char(c: char) -> bool {
    c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Returns true for Unicode direction marks. They are allowed in text, but not in file names.
fn is_direction_mark(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}')
}
