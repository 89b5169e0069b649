//! Represents a course as a flat list of parts, such as modules, materials and assignments. Each part has a key and
//! named fields, so courses can be compared field by field.

use std::collections::BTreeMap;
use std::fmt;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::course::Course;
use crate::kinds::{Comment, Policy, Section, Units};

/// A placeholder for a quiz's access code, because real codes are never written to a file. A real code is generated
/// when the quiz is created.
pub const NEW_ACCESS_CODE: &str = "(new)";
/// The number of hexadecimal digits in the key of a saved comment.
const COMMENT_KEY_DIGITS: usize = 8;

/// A course part's fields, obtained by serializing its struct to JSON. A field that has its default value is usually
/// absent.
pub type Fields = serde_json::Map<String, Value>;

/// The kinds of parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// The course's general settings.
    Course,
    /// The grading policy, without its allowances.
    Policy,
    /// A budget of units that each student can spend, for example on late work or retakes.
    Allowance,
    /// A section.
    Section,
    /// A team set.
    TeamSet,
    /// An assignment group.
    Group,
    /// A module.
    Module,
    /// A material.
    Material,
    /// A question in the bank.
    Question,
    /// An assignment with its starter files.
    Assignment,
    /// An assignment's rubric.
    Rubric,
    /// A quiz's settings and questions.
    Quiz,
    /// An assignment's automatic tests.
    Checker,
    /// An extension on one assignment for a whole section of students. Its key is `ASSIGNMENT/SECTION`.
    Override,
    /// A saved feedback comment that all graders can reuse.
    Comment,
    /// An announcement.
    Announcement,
}

impl Kind {
    /// Returns the kind's name. The cluster stores these names in each course's merge base, so they must not change.
    pub fn name(self) -> &'static str {
        match self {
            Self::Course => "course",
            Self::Policy => "policy",
            Self::Allowance => "allowance",
            Self::Section => "section",
            Self::TeamSet => "teams",
            Self::Group => "group",
            Self::Module => "module",
            Self::Material => "material",
            Self::Question => "question",
            Self::Assignment => "assignment",
            Self::Rubric => "rubric",
            Self::Quiz => "quiz",
            Self::Checker => "tests",
            Self::Override => "extension",
            Self::Comment => "comment",
            Self::Announcement => "announcement",
        }
    }

    /// Returns true if every course has exactly one part of this kind.
    pub fn is_single(self) -> bool {
        matches!(self, Self::Course | Self::Policy)
    }

    /// Returns the name of the struct field that identifies a part of this kind, such as `slug` for an assignment.
    fn key_field(self) -> Option<&'static str> {
        match self {
            Self::Course | Self::Policy | Self::Override | Self::Comment => None,
            Self::Allowance => Some("allowance"),
            Self::Section | Self::TeamSet => Some("name"),
            Self::Group | Self::Material | Self::Assignment => Some("slug"),
            Self::Module | Self::Question | Self::Announcement => Some("key"),
            Self::Rubric | Self::Quiz | Self::Checker => Some("assignment"),
        }
    }

    /// Returns the name of the struct field that holds a nested TOML table, such as `item` for a question. That table's
    /// entries are flattened into the part's fields.
    fn table_field(self) -> Option<&'static str> {
        match self {
            Self::Question => Some("item"),
            Self::Rubric => Some("rubric"),
            Self::Quiz => Some("quiz"),
            _ => None,
        }
    }
}

/// Identifies a part within its course.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PartId {
    /// The kind of part.
    pub kind: Kind,
    /// The slug, name or key. For the course's settings and its policy, this is the name of the kind.
    pub key: String,
}

impl PartId {
    /// Creates an id.
    pub fn new(kind: Kind, key: &str) -> Self {
        Self { kind, key: key.into() }
    }

    /// Returns the id of the course's settings or of its policy.
    pub fn single(kind: Kind) -> Self {
        Self::new(kind, kind.name())
    }

    /// Returns the id of the extension that a section of students has on an assignment.
    pub fn of_override(assignment: &str, section: &str) -> Self {
        Self::new(Kind::Override, &format!("{assignment}/{section}"))
    }

    /// Returns the id of a saved comment. The id is derived from the comment's text.
    pub fn of_comment(text: &str) -> Self {
        Self::new(Kind::Comment, &blake3::hash(text.trim().as_bytes()).to_hex()[..COMMENT_KEY_DIGITS])
    }

    /// Returns the id as one word, such as `assignment:hw1`.
    pub fn name(&self) -> String {
        format!("{}:{}", self.kind.name(), self.key)
    }

    /// Returns true if `text` is this part's key (`hw1`) or full name (`assignment:hw1`). A section's extension also
    /// matches the key of its assignment.
    pub fn is_named(&self, text: &str) -> bool {
        self.key == text
            || self.name() == text
            || (self.kind == Kind::Override && self.key.split_once('/').is_some_and(|(slug, _)| slug == text))
    }
}

impl fmt::Display for PartId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.kind.is_single() { f.write_str(&self.key) } else { write!(f, "{} {}", self.kind.name(), self.key) }
    }
}

/// The field in which a variant names its original.
pub const VARIANT_OF: &str = "variant_of";

/// One part of a course.
#[derive(Clone, Debug, PartialEq)]
pub struct Part {
    /// The part's kind and key.
    pub id: PartId,
    /// The part's settings. They refer to modules and questions by key.
    pub fields: Fields,
}

impl Part {
    /// Returns a field's value, or null if the field is absent.
    pub fn get(&self, field: &str) -> &Value {
        self.fields.get(field).unwrap_or(&Value::Null)
    }

    /// Sets a field's value. Null removes the field.
    pub fn set(&mut self, field: &str, value: Value) {
        if value.is_null() {
            self.fields.remove(field);
        } else {
            self.fields.insert(field.into(), value);
        }
    }

    /// Returns a field's text, or an empty string if it has none.
    pub(crate) fn text(&self, field: &str) -> &str {
        self.get(field).as_str().unwrap_or_default()
    }

    /// Creates a part from one of the structs in `kinds.rs`, such as `Assignment`.
    pub(crate) fn new(id: PartId, value: &impl Serialize) -> Result<Self, Fault> {
        let mut fields = match serde_json::to_value(value) {
            Ok(Value::Object(fields)) => fields,
            Ok(_) => Fields::new(),
            Err(error) => return Err(Fault::new(&id, "", error.to_string())),
        };
        if let Some(field) = id.kind.key_field() {
            fields.remove(field);
        }
        if let Some(Value::Object(table)) = id.kind.table_field().and_then(|field| fields.remove(field)) {
            fields.extend(table);
        }
        if id.kind == Kind::Override {
            fields.remove("assignment");
            fields.remove("section");
        }
        Ok(Self { id, fields })
    }

    /// Converts the part to its struct in `kinds.rs`.
    fn into_struct<T: DeserializeOwned>(self) -> Result<T, Fault> {
        let Self { id, mut fields } = self;
        if let Some(field) = id.kind.table_field() {
            let is_flag = |name: &str| id.kind == Kind::Question && ["archived", "drafted", "practice"].contains(&name);
            let (flags, table): (Vec<_>, Vec<_>) = fields.into_iter().partition(|(name, _)| is_flag(name));
            fields = flags.into_iter().collect();
            fields.insert(field.into(), Value::Object(table.into_iter().collect()));
        }
        if let Some(field) = id.kind.key_field() {
            fields.insert(field.into(), id.key.clone().into());
        }
        if let (Kind::Override, Some((assignment, section))) = (id.kind, id.key.split_once('/')) {
            fields.insert("assignment".into(), assignment.into());
            fields.insert("section".into(), section.into());
        }
        serde_json::from_value(Value::Object(fields)).map_err(|error| Fault::new(&id, "", error.to_string()))
    }

    /// Rewrites each question reference in a quiz or a variant with `convert`, for example from a number to a key.
    /// Fails if `convert` returns `None`.
    fn map_questions(&mut self, convert: impl Fn(&Value) -> Option<Value>) -> Result<(), Fault> {
        if let Some(original) = self.fields.get_mut(VARIANT_OF) {
            let Some(converted) = convert(original) else {
                return Err(Fault::new(&self.id, VARIANT_OF, format!("the question bank has no question {original}")));
            };
            *original = converted;
        }

        let entries = self.fields.get_mut("entry").and_then(Value::as_array_mut);
        for (index, entry) in entries.into_iter().flatten().enumerate() {
            for (name, value) in entry.as_object_mut().into_iter().flatten() {
                let questions: Vec<&mut Value> = match (name.as_str(), value) {
                    ("items", Value::Array(items)) => items.iter_mut().collect(),
                    ("item", item) => vec![item],
                    _ => Vec::new(),
                };
                for question in questions {
                    let Some(converted) = convert(question) else {
                        let message = format!("the question bank has no question {question}");
                        return Err(Fault::new(&self.id, &format!("entry/{index}/{name}"), message));
                    };
                    *question = converted;
                }
            }
        }
        Ok(())
    }
}

/// A validation error in one part of a course.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The part that is wrong.
    pub part: PartId,
    /// The field that is wrong, or empty if it isn't known.
    pub field: String,
    /// What is wrong.
    pub message: String,
}

impl Fault {
    pub(crate) fn new(part: &PartId, field: &str, message: impl Into<String>) -> Self {
        Self { part: part.clone(), field: field.into(), message: message.into() }
    }
}

/// All parts of a course. Parts of one kind are in course order.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Parts(pub Vec<Part>);

impl Parts {
    /// Splits a course into parts. The course must be [normalized](crate::normalize()).
    pub fn of(course: &Course) -> Result<Self, Fault> {
        let policy = Policy { allowances: Vec::new(), ..course.policy.clone() };
        let mut parts = Self(vec![
            Part::new(PartId::single(Kind::Course), &course.about)?,
            Part::new(PartId::single(Kind::Policy), &policy)?,
        ]);
        parts.add(&course.policy.allowances, |it| PartId::new(Kind::Allowance, &it.allowance))?;
        parts.add(&course.sections, |it| PartId::new(Kind::Section, &it.name))?;
        parts.add(&course.team_sets, |it| PartId::new(Kind::TeamSet, &it.name))?;
        parts.add(&course.groups, |it| PartId::new(Kind::Group, &it.slug))?;
        parts.add(&course.modules, |it| PartId::new(Kind::Module, &it.key))?;
        parts.add(&course.materials, |it| PartId::new(Kind::Material, &it.slug))?;
        parts.add(&course.items, |it| PartId::new(Kind::Question, &it.key))?;
        parts.add(&course.assignments, |it| PartId::new(Kind::Assignment, &it.slug))?;
        parts.add(&course.rubrics, |it| PartId::new(Kind::Rubric, &it.assignment))?;
        parts.add(&course.quizzes, |it| PartId::new(Kind::Quiz, &it.assignment))?;
        parts.add(&course.checkers, |it| PartId::new(Kind::Checker, &it.assignment))?;
        parts.add(&course.overrides, |it| PartId::of_override(&it.assignment, &it.section))?;
        parts.add(&course.comments, |it| PartId::of_comment(&it.text))?;
        parts.add(&course.announcements, |it| PartId::new(Kind::Announcement, &it.key))?;

        let index = |number: &Value| usize::try_from(number.as_u64()?).ok()?.checked_sub(1);
        for part in &mut parts.0 {
            if part.id.kind == Kind::Material && !part.get("module").is_null() {
                let module = index(part.get("module")).and_then(|index| course.modules.get(index));
                let module = module.ok_or_else(|| Fault::new(&part.id, "module", "there is no such module"))?;
                part.set("module", module.key.clone().into());
            } else if matches!(part.id.kind, Kind::Quiz | Kind::Question) {
                part.map_questions(|number| Some(course.items.get(index(number)?)?.key.clone().into()))?;
            }
            if matches!(part.id.kind, Kind::Quiz | Kind::Assignment) {
                let has_code = !part.text("access_code").is_empty();
                part.set("access_code", if has_code { NEW_ACCESS_CODE.into() } else { Value::Null });
            }
        }
        Ok(parts)
    }

    fn add<T: Serialize>(&mut self, values: &[T], id: impl Fn(&T) -> PartId) -> Result<(), Fault> {
        for value in values {
            self.0.push(Part::new(id(value), value)?);
        }
        Ok(())
    }

    /// Joins the parts into a course. Fails if a material's module, a quiz's question or a variant's original is missing.
    pub fn to_course(&self) -> Result<Course, Fault> {
        let numbers = |kind: Kind| -> BTreeMap<&str, usize> {
            self.of_kind(kind).enumerate().map(|(index, part)| (part.id.key.as_str(), index + 1)).collect()
        };
        let (modules, questions) = (numbers(Kind::Module), numbers(Kind::Question));
        let (mut course, mut allowances) = (Course::default(), Vec::<Units>::new());
        for mut part in self.0.iter().cloned() {
            if matches!(part.id.kind, Kind::Quiz | Kind::Question) {
                part.map_questions(|key| Some(Value::from(*questions.get(key.as_str()?)?)))?;
            }

            match part.id.kind {
                Kind::Course => course.about = part.into_struct()?,
                Kind::Policy => course.policy = part.into_struct()?,
                Kind::Allowance => allowances.push(part.into_struct()?),
                Kind::Section => course.sections.push(Section { name: part.id.key }),
                Kind::TeamSet => course.team_sets.push(part.into_struct()?),
                Kind::Group => course.groups.push(part.into_struct()?),
                Kind::Module => course.modules.push(part.into_struct()?),
                Kind::Material => {
                    if let Some(key) = part.get("module").as_str() {
                        let unknown = || Fault::new(&part.id, "module", format!("there is no module `{key}`"));
                        let number = *modules.get(key).ok_or_else(unknown)?;
                        part.set("module", number.into());
                    }
                    course.materials.push(part.into_struct()?);
                }
                Kind::Question => course.items.push(part.into_struct()?),
                Kind::Assignment => course.assignments.push(part.into_struct()?),
                Kind::Rubric => course.rubrics.push(part.into_struct()?),
                Kind::Quiz => course.quizzes.push(part.into_struct()?),
                Kind::Checker => course.checkers.push(part.into_struct()?),
                Kind::Override => course.overrides.push(part.into_struct()?),
                Kind::Comment => course.comments.push(Comment { text: part.text("text").into() }),
                Kind::Announcement => course.announcements.push(part.into_struct()?),
            }
        }
        course.policy.allowances = allowances;
        Ok(course)
    }

    /// Returns the parts of one kind, in order.
    pub fn of_kind(&self, kind: Kind) -> impl Iterator<Item = &Part> {
        self.0.iter().filter(move |part| part.id.kind == kind)
    }

    /// Returns the parts by id.
    pub fn by_id(&self) -> BTreeMap<&PartId, &Part> {
        self.0.iter().map(|part| (&part.id, part)).collect()
    }

    /// Returns the keys of a module's materials, in order. An empty key selects the materials outside of modules.
    pub(crate) fn materials_in(&self, module: &str) -> Vec<&str> {
        let members = self.of_kind(Kind::Material).filter(|part| part.text("module") == module);
        members.map(|part| part.id.key.as_str()).collect()
    }

    /// Returns the keys of the parts of one kind, in order.
    pub(crate) fn keys(&self, kind: Kind) -> Vec<&str> {
        self.of_kind(kind).map(|part| part.id.key.as_str()).collect()
    }
}
