//! Brings a course into the form in which the server stores it, so that equal courses compare equal.

use std::collections::{BTreeMap, BTreeSet};

use lectern_base::file_kind::is_clutter;
use lectern_grading::quiz::normalize_text;
use lectern_grading::{late_rule, results, rubric, scientific};
use lectern_proto::{DEFAULT_COURSE_QUOTA, DEFAULT_GRACE_SECONDS, DEFAULT_STUDENT_QUOTA, v1};
use unicode_normalization::UnicodeNormalization as _;

use crate::course::Course;
use crate::keys;
use crate::kinds::{About, Assignment, Item, Policy, Quiz, Rubric, StoredFile};

/// Normalizes a course and generates its missing keys. Invalid parts stay as they are, for [`check`](crate::check()) to
/// report.
pub fn normalize(course: &mut Course) {
    about(&mut course.about);
    policy(&mut course.policy);
    course.sections.iter_mut().for_each(|section| line(&mut section.name));
    for group in &mut course.groups {
        line(&mut group.name);
        sort(&mut group.never_drop);
    }
    course.modules.iter_mut().for_each(|module| line(&mut module.name));
    for material in &mut course.materials {
        line(&mut material.title);
        material.file.name = material.file.name.nfc().collect();
        material.file.executable = false;
    }
    course.materials.sort_by_key(|material| material.module);
    course.assignments.iter_mut().for_each(assignment);

    // A quiz or rubric determines its assignment's points.
    let question_points: Vec<i64> = course.items.iter_mut().map(|it| question(it).unwrap_or(0)).collect();
    let mut points = BTreeMap::new();
    for it in &mut course.quizzes {
        points.extend(quiz(it, &question_points).map(|total| (it.assignment.clone(), total)));
    }
    for it in &mut course.rubrics {
        points.extend(criteria(it).map(|total| (it.assignment.clone(), total)));
    }
    for it in &mut course.assignments {
        it.points = *points.entry(it.slug.clone()).or_insert(it.points);
    }
    for checker in &mut course.checkers {
        files(&mut checker.tests);
        files(&mut checker.public);
    }

    course.overrides.retain(|it| it.settings() != v1::OverrideSettings::default());
    let mut texts = BTreeSet::new();
    course.comments.iter_mut().for_each(|comment| comment.text = comment.text.trim().into());
    course.comments.retain(|comment| texts.insert(comment.text.clone()));
    for announcement in &mut course.announcements {
        line(&mut announcement.title);
        body(&mut announcement.body);
        sort(&mut announcement.sections);
    }
    keys::generate(course);
}

fn about(about: &mut About) {
    [&mut about.code, &mut about.title, &mut about.term].into_iter().for_each(line);
    body(&mut about.syllabus);
    if about.code.is_empty() {
        about.code = about.slug.to_uppercase();
    }
    if about.time_zone.is_empty() {
        about.time_zone = "UTC".into();
    }
    about.grace_seconds.take_if(|seconds| *seconds == DEFAULT_GRACE_SECONDS);
    about.student_quota_bytes.take_if(|bytes| *bytes == DEFAULT_STUDENT_QUOTA);
    about.course_quota_bytes.take_if(|bytes| *bytes == DEFAULT_COURSE_QUOTA);
    about.tutor_mode.take_if(|mode| mode.as_str() == "on");
}

fn policy(policy: &mut Policy) {
    let rule = late_rule::of_course(&policy.to_message());
    policy.late = None;
    policy.late_rule = Some(rule).filter(|rule| *rule != late_rule::of_course(&v1::GradingPolicy::default()));
    for column in &mut policy.columns {
        line(&mut column.name);
        column.formula = column.formula.trim().into();
    }
    for row in &mut policy.results {
        *row = results::format_row(&results::parse_row(row));
    }
    sort(&mut policy.weekend);
    sort(&mut policy.holidays);
}

fn assignment(assignment: &mut Assignment) {
    line(&mut assignment.title);
    body(&mut assignment.description);
    for extension in &mut assignment.allowed_extensions {
        *extension = extension.trim().trim_start_matches('.').into();
    }
    lowercase_unique(&mut assignment.allowed_extensions);
    lowercase_unique(&mut assignment.topics);
    assignment.prerequisite = assignment.prerequisite.split_whitespace().collect::<Vec<_>>().join(" ");
    sort(&mut assignment.sections);
    files(&mut assignment.attachments);
}

/// Normalizes a question and returns its points, or `None` if it is invalid.
fn question(item: &mut Item) -> Option<i64> {
    item.archived &= !item.drafted;
    item.practice &= !item.archived && !item.drafted;
    let mut content = item.content().ok()?;
    content.prompt = content.prompt.trim().into();
    lowercase_unique(&mut content.topics);
    content.options.iter_mut().for_each(|option| option.text = option.text.trim().into());
    content.accepted.iter_mut().for_each(line);
    let mut seen = BTreeSet::new();
    content.accepted.retain(|text| seen.insert(normalize_text(text, content.case_sensitive)));
    for text in content.numbers.iter_mut().flat_map(|number| [&mut number.value, &mut number.tolerance]) {
        *text = scientific::normalize(text).unwrap_or_else(|| text.trim().to_owned());
    }
    let points = content.points;
    item.item = Item::new(&v1::Item { content: Some(content), ..Default::default() }).ok()?.item;
    Some(points)
}

/// Normalizes a quiz and returns its total points. A quiz entry with 0 points gets the points of its question.
fn quiz(quiz: &mut Quiz, question_points: &[i64]) -> Option<i64> {
    let mut settings = quiz.settings().ok()?;
    let mut total = 0_i64;
    for entry in &mut settings.entries {
        if let Some(pool) = &mut entry.pool {
            pool.topic = pool.topic.trim().to_lowercase();
        } else if entry.points == 0 {
            entry.points = *question_points.get((entry.item as usize).checked_sub(1)?)?;
        }
        let count = entry.pool.as_ref().map_or(1, |pool| i64::from(pool.draw));
        total = total.saturating_add(entry.points.saturating_mul(count));
    }
    *quiz = Quiz::new(&quiz.assignment, &settings).ok()?;
    Some(total)
}

/// Normalizes a rubric and returns its total points, or `None` if it is invalid.
fn criteria(it: &mut Rubric) -> Option<i64> {
    let mut criteria = it.criteria().ok()?;
    for criterion in &mut criteria {
        line(&mut criterion.title);
        criterion.levels.iter_mut().for_each(|level| line(&mut level.title));
    }
    *it = Rubric::new(&it.assignment, &criteria).ok()?;
    Some(rubric::possible(&criteria))
}

fn files(files: &mut Vec<StoredFile>) {
    files.retain(|file| !is_clutter(&file.name));
    for file in files.iter_mut() {
        file.name = file.name.nfc().collect();
    }
    files.sort_by(|a, b| a.name.cmp(&b.name));
}

fn line(text: &mut String) {
    *text = text.trim().nfc().collect();
}

/// Removes the differences that editors introduce: line endings, and blank lines at either end.
fn body(text: &mut String) {
    *text = text.replace("\r\n", "\n").trim_start_matches('\n').trim_end().into();
}

fn sort<T: Ord>(values: &mut Vec<T>) {
    values.sort();
    values.dedup();
}

fn lowercase_unique(texts: &mut Vec<String>) {
    let mut seen = BTreeSet::new();
    for text in texts.iter_mut() {
        *text = text.trim().nfc().collect::<String>().to_lowercase();
    }
    texts.retain(|text| seen.insert(text.clone()));
}
