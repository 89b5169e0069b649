//! Checks that a course makes sense: names are valid, and references lead somewhere. Limits and permissions are left to
//! the cluster.

use std::collections::BTreeSet;

use lectern_proto::{MAX_FILE_BYTES, USUAL_SECTION};
use serde_json::Value;

use crate::course::Course;
use crate::kinds::StoredFile;
use crate::{Problem, Result};

const SLUG_CHARS: usize = 40;
const FILE_NAME_BYTES: usize = 400;
/// Fields whose text may have several lines.
const BODIES: [&str; 7] = ["syllabus", "description", "body", "prompt", "feedback", "text", "accepted"];

/// Refuses a course that could not be made as it is.
pub fn course(course: &Course) -> Result<()> {
    for (path, text) in course.to_files()? {
        let value = serde_json::from_slice(&text).map_err(|error| Problem::new(path, error.to_string()))?;
        strings(path, "", &value)?;
    }
    let groups = slugs("groups.json", course.groups.iter().map(|group| &*group.slug))?;
    let assignments = slugs("assignments.json", course.assignments.iter().map(|assignment| &*assignment.slug))?;
    let team_sets = slugs("team-sets.json", course.team_sets.iter().map(|set| &*set.name))?;
    slugs("materials.json", course.materials.iter().map(|material| &*material.slug))?;
    let sections = course.sections.iter().map(|section| &*section.name);
    let sections = distinct("sections.json", sections.chain([USUAL_SECTION]))?;
    slug("course.json", &course.about.slug)?;
    course.about.tutor_mode().map_err(|message| Problem::new("course.json", message))?;
    let known = |place: String, what: &str, names: &BTreeSet<&str>, name: &str| {
        if names.contains(name) { Ok(()) } else { Err(Problem::new(place, format!("there is no {what} `{name}`"))) }
    };
    for group in &course.groups {
        for never in &group.never_drop {
            known(format!("groups.json, {}", group.slug), "assignment", &assignments, never)?;
        }
    }
    for material in &course.materials {
        let place = || format!("materials.json, {}", material.slug);
        if material.module.is_some_and(|module| module == 0 || module > course.modules.len()) {
            return Err(Problem::new(place(), "there is no such module"));
        }
        file(&place(), &material.file)?;
    }
    for assignment in &course.assignments {
        let place = || format!("assignments.json, {}", assignment.slug);
        if let Some(group) = &assignment.group {
            known(place(), "group", &groups, group)?;
        }
        if let Some(team_set) = &assignment.team_set {
            known(place(), "set of teams", &team_sets, team_set)?;
        }
        assignment.attachments.iter().try_for_each(|attachment| file(&place(), attachment))?;
        let dates: Vec<i64> =
            [assignment.unlock_at, assignment.due_at, assignment.lock_at].into_iter().flatten().collect();
        if !dates.is_sorted() {
            return Err(Problem::new(place(), "it must open before it is due, and be due before it closes"));
        }
        assignment.settings().map_err(|message| Problem::new(place(), message))?;
    }
    for rubric in &course.rubrics {
        known("rubrics.json".into(), "assignment", &assignments, &rubric.assignment)?;
        rubric.criteria().map_err(|message| Problem::new(format!("rubrics.json, {}", rubric.assignment), message))?;
    }
    for moved in &course.overrides {
        known("overrides.json".into(), "assignment", &assignments, &moved.assignment)?;
        known("overrides.json".into(), "section", &sections, &moved.section)?;
    }
    for (number, item) in (1..).zip(&course.items) {
        item.content().map_err(|message| Problem::new(format!("items.json, question {number}"), message))?;
    }
    let quizzes = course.assignments.iter().filter(|it| it.submission_types.iter().any(|kind| kind == "quiz"));
    let quizzes: BTreeSet<&str> = quizzes.map(|it| &*it.slug).collect();
    for quiz in &course.quizzes {
        let place = || format!("quizzes.json, {}", quiz.assignment);
        let settings = quiz.settings().map_err(|message| Problem::new(place(), message))?;
        if !quizzes.contains(&*quiz.assignment) {
            return Err(Problem::new(place(), "there is no such quiz"));
        }
        let pooled = settings.entries.iter().filter_map(|entry| entry.pool.as_ref()).flat_map(|pool| &pool.items);
        let single = settings.entries.iter().map(|entry| &entry.item).filter(|item| **item > 0);
        if let Some(item) = single.chain(pooled).find(|item| **item == 0 || **item as usize > course.items.len()) {
            return Err(Problem::new(place(), format!("the question bank has no question {item}")));
        }
    }
    Ok(())
}

/// 64 lower-case hexadecimal digits.
pub fn is_digest(text: &str) -> bool {
    text.len() == 2 * blake3::OUT_LEN && text.bytes().all(|byte| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte))
}

fn slugs<'a>(place: &str, slugs: impl Iterator<Item = &'a str>) -> Result<BTreeSet<&'a str>> {
    let slugs = distinct(place, slugs)?;
    slugs.iter().try_for_each(|one| slug(place, one))?;
    Ok(slugs)
}

fn distinct<'a>(place: &str, names: impl Iterator<Item = &'a str>) -> Result<BTreeSet<&'a str>> {
    let mut seen = BTreeSet::new();
    for one in names {
        if !seen.insert(one) {
            return Err(Problem::new(place, format!("`{one}` occurs twice")));
        }
    }
    Ok(seen)
}

fn slug(place: &str, text: &str) -> Result<()> {
    let fits = (1..=SLUG_CHARS).contains(&text.len())
        && !text.starts_with('-')
        && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-');
    if fits { Ok(()) } else { Err(Problem::new(place, format!("`{}` is not a short name", text.escape_debug()))) }
}

fn file(place: &str, file: &StoredFile) -> Result<()> {
    let name = &file.name;
    let bad = |message: &str| Err(Problem::new(place, format!("the file `{}` {message}", name.escape_debug())));
    let is_part = |part: &str| !matches!(part, "" | "." | "..") && part.trim() == part;
    if name.len() > FILE_NAME_BYTES || name.contains('\\') || name.chars().any(is_mark) || !name.split('/').all(is_part)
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

/// Refuses what would act on a terminal, or read otherwise than it is, wherever it is written.
fn strings(place: &str, field: &str, value: &Value) -> Result<()> {
    match value {
        Value::String(text) => {
            let breaks = BODIES.contains(&field);
            let bad = text.chars().find(|c| is_unwanted(*c) && !(breaks && matches!(c, '\n' | '\r' | '\t')));
            match bad {
                None => Ok(()),
                Some(c) => {
                    let message = format!("`{field}` contains an invisible character ({})", c.escape_unicode());
                    Err(Problem::new(place, message))
                }
            }
        }
        Value::Array(values) => values.iter().try_for_each(|value| strings(place, field, value)),
        Value::Object(fields) => fields.iter().try_for_each(|(field, value)| strings(place, field, value)),
        Value::Null | Value::Bool(_) | Value::Number(_) => Ok(()),
    }
}

fn is_unwanted(c: char) -> bool {
    c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Marks of direction have their place in a text, and none in the name of a file.
fn is_mark(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}')
}
