//! Validates a course without a server. `refusals/` has the server's remaining rules.

use std::collections::BTreeSet;

use lectern_grading::contract::{self, AssignmentInfo, Outline};
use lectern_grading::late_rule::LATE_DAYS;
use lectern_grading::results::{self, Place, TableError};
use lectern_grading::timed;
use lectern_proto::v1::{self, ItemKind, LateRule};
use lectern_proto::{DEFAULT_SECTION, MAX_FILE_BYTES, MAX_FILES};
use serde_json::Value;

use crate::course::Course;
use crate::folder::load_zone;
use crate::keys::MAX_SLUG_CHARS;
use crate::kinds::{Assignment, Checker, Item, StoredFile};
use crate::parts::{Fault, Kind, Part, PartId, Parts, VARIANT_OF};

const MAX_FILE_NAME_BYTES: usize = 400;
const MAX_MATERIALS: usize = 2_000;
/// The maximum size of a title or name.
pub const MAX_TITLE_BYTES: usize = 200;
const MAX_BODY_BYTES: usize = 64 * 1024;
const MAX_DIFFICULTY: u32 = 5;
/// Fields that may contain line breaks and tabs.
const MULTILINE_FIELDS: [&str; 11] = [
    "syllabus",
    "tutor_notes",
    "description",
    "body",
    "prompt",
    "feedback",
    "right_feedback",
    "wrong_feedback",
    "text",
    "accepted",
    "formula",
];

/// Returns the mistakes in a normalized course.
pub fn course(course: &Course) -> Vec<Fault> {
    let parts = match Parts::of(course) {
        Ok(parts) => parts,
        Err(fault) => return vec![fault],
    };
    let mut known =
        BTreeSet::from([PartId::new(Kind::Section, DEFAULT_SECTION), PartId::new(Kind::Allowance, LATE_DAYS)]);
    let mut faults = Vec::new();
    for part in &parts.0 {
        if !known.insert(part.id.clone()) {
            faults.push(Fault::new(&part.id, "", format!("`{}` occurs twice", part.id.key)));
        }
    }
    let mut check = Check { course, known, faults, part: PartId::single(Kind::Course) };
    for part in &parts.0 {
        check.texts(part);
    }
    check.settings();
    check.formulas();
    for item in &course.items {
        check.question(item);
    }
    for assignment in &course.assignments {
        check.assignment(assignment);
    }
    check.assignment_parts();
    for checker in &course.checkers {
        check.checker(checker);
    }
    check.faults
}

struct Check<'a> {
    course: &'a Course,
    known: BTreeSet<PartId>,
    faults: Vec<Fault>,
    /// The part that new faults belong to.
    part: PartId,
}

impl Check<'_> {
    fn report(&mut self, field: &str, message: impl Into<String>) {
        self.faults.push(Fault::new(&self.part, field, message));
    }

    fn require(&mut self, field: &str, kind: Kind, key: &str) {
        if !self.known.contains(&PartId::new(kind, key)) {
            let name = if kind == Kind::TeamSet { "set of teams" } else { kind.name() };
            self.report(field, format!("there is no {name} `{key}`"));
        }
    }

    fn texts(&mut self, part: &Part) {
        self.part = part.id.clone();
        let slug = match part.id.kind {
            Kind::Course => Some(part.text("slug")),
            Kind::Section | Kind::Override | Kind::Rubric | Kind::Quiz | Kind::Checker => None,
            _ => Some(part.id.key.as_str()),
        };
        if let Some(slug) = slug.filter(|slug| !is_slug(slug)) {
            let rule = format!("use up to {MAX_SLUG_CHARS} lower-case letters, digits and hyphens");
            self.report("slug", format!("`{}` is not a short name; {rule}", slug.escape_debug()));
        }
        self.strings("", "name", &part.id.key.as_str().into());
        for (field, value) in &part.fields {
            self.strings(field, field, value);
            let (text, is_title) = (value.as_str().unwrap_or("-"), matches!(field.as_str(), "title" | "name"));
            let limit = if is_title { MAX_TITLE_BYTES } else { MAX_BODY_BYTES };
            if text.len() > limit {
                self.report(field, format!("the {field} has {} bytes, and the limit is {limit}", text.len()));
            } else if is_title && text.is_empty() {
                self.report(field, format!("the {field} is empty"));
            }
        }
    }

    /// Reports control characters and bidirectional overrides. They could affect a terminal or disguise the text.
    fn strings(&mut self, field: &str, name: &str, value: &Value) {
        match value {
            Value::String(text) => {
                let is_allowed = |c: char| MULTILINE_FIELDS.contains(&name) && matches!(c, '\n' | '\r' | '\t');
                if let Some(c) = text.chars().find(|c| is_unsafe_char(*c) && !is_allowed(*c)) {
                    self.report(field, format!("`{name}` contains an invisible character ({})", c.escape_unicode()));
                }
            }
            Value::Array(values) => values.iter().for_each(|value| self.strings(field, name, value)),
            Value::Object(fields) => fields.iter().for_each(|(name, value)| self.strings(field, name, value)),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }

    fn settings(&mut self) {
        let course = self.course;
        self.part = PartId::single(Kind::Course);
        if let Err(message) = course.about.tutor_mode() {
            self.report("tutor_mode", message);
        }
        if !course.about.time_zone.is_empty()
            && let Err(message) = load_zone(&course.about.time_zone)
        {
            self.report("time_zone", message);
        }
        self.part = PartId::single(Kind::Policy);
        if let Err(error) = contract::scheme(&course.policy.to_message()) {
            self.report("levels", error.to_string());
        }
        self.late_rule(course.policy.late_rule.as_ref());
        for group in &course.groups {
            self.part = PartId::new(Kind::Group, &group.slug);
            self.late_rule(group.late_rule.as_ref());
            for slug in &group.never_drop {
                self.require("never_drop", Kind::Assignment, slug);
            }
        }
        if course.materials.len() > MAX_MATERIALS {
            self.part = PartId::single(Kind::Course);
            let count = course.materials.len();
            self.report("content", format!("the course has {count} materials, and the limit is {MAX_MATERIALS}"));
        }
        for material in &course.materials {
            self.part = PartId::new(Kind::Material, &material.slug);
            self.files("file", std::slice::from_ref(&material.file));
        }
        for announcement in &course.announcements {
            self.part = PartId::new(Kind::Announcement, &announcement.key);
            for section in &announcement.sections {
                self.require("sections", Kind::Section, section);
            }
        }
    }

    fn late_rule(&mut self, rule: Option<&LateRule>) {
        let Some(rule) = rule else { return };
        let of_resubmissions = rule.earn_back.iter().map(|it| &it.allowance);
        let names = rule.extensions.iter().map(|it| &it.allowance).chain(of_resubmissions).chain([&rule.allowance]);
        for name in names.filter(|name| !name.is_empty()) {
            self.require("late_rule", Kind::Allowance, name);
        }
    }

    fn formulas(&mut self) {
        let course = self.course;
        let policy = course.policy.to_message();
        self.part = PartId::single(Kind::Policy);
        if let Err(error) = results::check_table(&policy) {
            let (field, message) = describe_table_error(error);
            self.report(field, message);
            return;
        }
        // Slugs serve as ids.
        let (mut groups, mut infos, mut prerequisites) = (Vec::new(), Vec::new(), Vec::new());
        for it in &course.groups {
            let (group_id, slug) = (it.slug.clone(), it.slug.clone());
            groups.push(v1::AssignmentGroup { group_id, slug, settings: Some(it.settings()), revision: 0 });
        }
        for it in &course.assignments {
            let (slug, group_id) = (it.slug.as_str(), it.group.as_deref().unwrap_or_default());
            infos.push(AssignmentInfo { assignment_id: slug, slug, group_id, possible: it.points });
            if !it.prerequisite.is_empty() {
                prerequisites.push((slug, it.prerequisite.as_str()));
            }
        }
        for problem in results::problems(&policy, &Outline { prerequisites, ..Outline::new(&groups, &infos) }) {
            let (part, field) = match &problem.place {
                Place::Column(name) => {
                    let index = policy.columns.iter().position(|it| it.name == *name).unwrap_or(0);
                    (PartId::single(Kind::Policy), format!("columns/{index}/formula"))
                }
                Place::Row(label) => {
                    let index = policy.results.iter().position(|it| it.label == *label).unwrap_or(0);
                    (PartId::single(Kind::Policy), format!("results/{index}"))
                }
                Place::Prerequisite(slug) => (PartId::new(Kind::Assignment, slug), "prerequisite".to_owned()),
            };
            self.faults.push(Fault::new(&part, &field, format!("in {}: {}", problem.place, problem.error)));
        }
    }

    fn question(&mut self, item: &Item) {
        self.part = PartId::new(Kind::Question, &item.key);
        let content = match item.content() {
            Ok(content) => content,
            Err(message) => return self.report("", message),
        };
        let original = item.original().and_then(|index| self.course.items.get(index));
        if original.is_some_and(|it| it.original().is_some()) {
            self.report(VARIANT_OF, "that question is a variant itself; name its original");
        }

        let has_right_option = content.options.iter().any(|option| option.right);
        let message = match content.kind() {
            _ if content.prompt.is_empty() => "the prompt is empty",
            _ if !(1..=MAX_DIFFICULTY).contains(&content.difficulty) => "`difficulty` must be from 1 to 5",
            ItemKind::Choice | ItemKind::Choices | ItemKind::Ordering if content.options.len() < 2 => {
                "the question needs at least two options"
            }
            ItemKind::Choice | ItemKind::Choices if !has_right_option => "no option has `right = true`",
            ItemKind::Numeric if content.numbers.is_empty() => "a numeric question needs a `number`",
            ItemKind::ShortText if content.accepted.is_empty() => "a short text question needs `accepted` answers",
            _ => return,
        };
        self.report("", message);
    }

    fn assignment(&mut self, it: &Assignment) {
        self.part = PartId::new(Kind::Assignment, &it.slug);
        let references = [
            ("group", Kind::Group, it.group.as_ref()),
            ("team_set", Kind::TeamSet, it.team_set.as_ref()),
            ("retake", Kind::Allowance, it.retake.as_ref().map(|retake| &retake.allowance)),
        ];
        for (field, kind, key) in references {
            if let Some(key) = key {
                self.require(field, kind, key);
            }
        }
        for section in &it.sections {
            self.require("sections", Kind::Section, section);
        }
        self.late_rule(it.late_rule.as_ref());
        self.files("attachments", &it.attachments);
        if it.attachments.len() > MAX_FILES {
            self.report("", format!("it has more than {MAX_FILES} starter files; put them into a zip file"));
        }
        if ![it.unlock_at, it.due_at, it.lock_at].into_iter().flatten().is_sorted() {
            self.report("due_at", "it must open before it is due, and be due before it closes");
        }
        let takes = |kinds: &[&str]| it.submission_types.iter().any(|kind| kinds.contains(&kind.as_str()));
        if let Err(message) = it.ceiling() {
            self.report("tutor_ceiling", message);
        } else if let Err(message) = it.settings() {
            self.report("submission_types", message);
        } else if it.submission_types.len() != 1
            && (takes(&["on_paper", "none", "quiz"]) || it.submission_types.is_empty())
        {
            self.report("submission_types", "use any of text, files and directory, or one of on_paper, none and quiz");
        } else if !it.allowed_extensions.is_empty() && !takes(&["files", "directory"]) {
            self.report("allowed_extensions", "extensions need an assignment that takes files");
        }
        self.time_limit(it);
    }

    /// Checks an assignment's settings and extensions against its time limit.
    fn time_limit(&mut self, it: &Assignment) {
        let Ok(settings) = it.settings() else { return };
        for conflict in timed::check_each(&settings).into_iter().filter_map(Result::err) {
            self.report("time_limit_seconds", conflict.to_string());
        }
        if it.time_limit_seconds > timed::MAX_SECONDS {
            self.report("time_limit_seconds", "a time limit can be at most a week");
        }
        if !timed::is_timed(&settings) {
            return;
        }

        let course = self.course;
        for extension in course.overrides.iter().filter(|extension| extension.assignment == it.slug) {
            if let Err(conflict) = timed::check_extension(&extension.settings()) {
                let part = PartId::of_override(&it.slug, &extension.section);
                self.faults.push(Fault::new(&part, "", conflict.to_string()));
            }
        }
    }

    /// Checks the rubrics, quizzes and extensions.
    fn assignment_parts(&mut self) {
        let course = self.course;
        let is_quiz = |slug: &str| course.assignments.iter().any(|it| it.slug == slug && it.is_quiz());
        for rubric in &course.rubrics {
            self.part = PartId::new(Kind::Rubric, &rubric.assignment);
            self.require("", Kind::Assignment, &rubric.assignment);
            match rubric.criteria() {
                Err(message) => self.report("", message),
                Ok(_) if is_quiz(&rubric.assignment) => self.report("", "a quiz can't have a rubric"),
                Ok(criteria) if criteria.is_empty() => self.report("", "the rubric has no [[criterion]]"),
                Ok(_) => {}
            }
        }
        for quiz in &course.quizzes {
            self.part = PartId::new(Kind::Quiz, &quiz.assignment);
            match quiz.settings() {
                Err(message) => self.report("", message),
                Ok(_) if !is_quiz(&quiz.assignment) => self.report("", "there is no such quiz; its type must be quiz"),
                Ok(settings) if settings.entries.is_empty() => self.report("", "the quiz has no [[entry]]"),
                Ok(settings) => {
                    if let Some(index) = settings.entries.iter().position(|it| it.pool.is_some() && it.points == 0) {
                        self.report(&format!("entry/{index}"), "an entry that draws questions needs `points`");
                    }
                }
            }
        }
        for extension in &course.overrides {
            self.part = PartId::of_override(&extension.assignment, &extension.section);
            self.require("", Kind::Assignment, &extension.assignment);
            self.require("", Kind::Section, &extension.section);
        }
    }

    fn checker(&mut self, checker: &Checker) {
        self.part = PartId::new(Kind::Checker, &checker.assignment);
        self.require("", Kind::Assignment, &checker.assignment);
        self.files("tests", &checker.tests);
        self.files("public", &checker.public);
        if checker.tests.is_empty() {
            self.report("", "the assignment has a `checker` or public-tests/, but no files in tests/");
        }
        if let Err(message) = checker.settings() {
            self.report("scores", message);
        } else if (checker.scores == "criteria") == checker.criteria.is_empty() {
            self.report("scores", "`scores = \"criteria\"` and `criteria` need each other");
        }
    }

    fn files(&mut self, field: &str, files: &[StoredFile]) {
        for file in files {
            let problem = match &file.name {
                name if name.len() > MAX_FILE_NAME_BYTES || !is_safe_path(name) => "has an invalid file name",
                _ if !is_digest(&file.digest) => "has no digest",
                _ if file.size > MAX_FILE_BYTES => "is larger than the limit",
                _ => continue,
            };
            self.report(field, format!("the file `{}` {problem}", file.name.escape_debug()));
        }
    }
}

fn describe_table_error(error: TableError) -> (&'static str, String) {
    match error {
        TableError::TooMany => {
            ("columns", format!("the limits are {} columns and {} results", results::MAX_COLUMNS, results::MAX_ROWS))
        }
        TableError::ColumnName(name) => ("columns", format!("`{name}` can't be the name of a column")),
        TableError::DuplicateColumn(name) => ("columns", format!("the column `{name}` occurs twice")),
        TableError::Label(label) => ("results", format!("the label `{label}` is too long")),
        TableError::UnknownColumn(label) => ("results", format!("`{label}` names no column")),
        TableError::NoScheme => ("results", format!("{} needs a `scheme`", results::LETTER)),
        TableError::Unconditional(label) => {
            ("results", format!("`{label}` needs a condition, or must be the last row"))
        }
        TableError::NoLastRow => ("results", "the last row must have no condition".into()),
    }
}

/// Returns true if the text is a BLAKE3 digest: 64 lowercase hexadecimal digits.
pub(crate) fn is_digest(text: &str) -> bool {
    text.len() == 2 * blake3::OUT_LEN && text.bytes().all(|byte| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte))
}

pub(crate) fn is_slug(text: &str) -> bool {
    (1..=MAX_SLUG_CHARS).contains(&text.len())
        && !text.starts_with('-')
        && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}

/// Returns true if a relative path stays inside its folder and has no invisible characters.
pub(crate) fn is_safe_path(path: &str) -> bool {
    let is_safe =
        |name: &str| !matches!(name, "" | "." | "..") && !name.eq_ignore_ascii_case(".git") && name.trim() == name;
    let is_direction_mark = |c: char| matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}');
    !path.chars().any(|c| c == '\\' || is_unsafe_char(c) || is_direction_mark(c)) && path.split('/').all(is_safe)
}

pub(crate) fn is_unsafe_char(c: char) -> bool {
    c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}
