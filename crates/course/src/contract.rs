//! Converts between archive types and API messages. Archives refer to objects by slug, but the API uses ids. The caller
//! provides the mapping between the two. The types with declared settings are converted in `settings/`.

use lectern_proto::v1;

use crate::kinds::{Item, Moved, Override, Quiz, Rubric, StoredFile, TeamSet};
use crate::parts::VARIANT_OF;

impl StoredFile {
    /// Describes a file that has this content.
    pub fn of(name: &str, content: &[u8]) -> Self {
        let digest = blake3::hash(content).to_hex().to_string();
        Self { name: name.into(), size: content.len() as u64, digest, executable: false }
    }

    /// Converts an API file reference.
    pub fn new(file: &v1::FileRef) -> Self {
        let digest = blake3::Hash::from_slice(&file.digest).map_or_default(|hash| hash.to_hex().to_string());
        Self { name: file.name.clone(), size: file.size, digest, executable: file.executable }
    }
}

impl Override {
    /// Converts a section's extension from its API message.
    pub fn new(message: &v1::Override) -> Self {
        let settings = message.settings.unwrap_or_default();
        let moved = |date: Option<v1::OverriddenDate>| date.map(|date| Moved { at: date.at_ms });
        Self {
            assignment: message.assignment_slug.clone(),
            section: message.section.clone(),
            unlock: moved(settings.unlock),
            due: moved(settings.due),
            lock: moved(settings.lock),
            extra_attempts: settings.extra_attempts,
            extra_seconds: settings.extra_seconds,
            admitted: settings.admitted,
            excused: settings.excused,
        }
    }

    /// Returns the extension's settings for an API request.
    pub fn settings(&self) -> v1::OverrideSettings {
        let date = |moved: &Option<Moved>| moved.as_ref().map(|moved| v1::OverriddenDate { at_ms: moved.at });
        v1::OverrideSettings {
            unlock: date(&self.unlock),
            due: date(&self.due),
            lock: date(&self.lock),
            extra_attempts: self.extra_attempts,
            excused: self.excused,
            admitted: self.admitted,
            extra_seconds: self.extra_seconds,
        }
    }
}

impl Item {
    /// Converts a question from its API message.
    pub fn new(item: &v1::Item) -> Result<Self, String> {
        let file = parse_toml(&crate::questions::write_items(&[item.content.clone().unwrap_or_default()]))?;
        let written = file.get("item").and_then(|items| items.get(0)?.as_table()).cloned();
        let written = written.ok_or_else(|| format!("question {} can't be written", item.number))?;
        // The API sets `archived` on unapproved drafts too. Export those drafts with only `drafted` set.
        let archived = item.archived && !item.drafted;
        Ok(Self { key: String::new(), archived, drafted: item.drafted, practice: item.practice, item: written })
    }

    /// Returns the index of a variant's original among the course's questions.
    pub fn original(&self) -> Option<usize> {
        usize::try_from(self.item.get(VARIANT_OF)?.as_integer()?).ok()?.checked_sub(1)
    }

    /// Returns the question's content for an API request.
    pub fn content(&self) -> Result<v1::ItemContent, String> {
        let items = toml::Value::Array(vec![toml::Value::Table(self.item.clone())]);
        let text = format_toml(&toml::Table::from_iter([("item".to_owned(), items)]))?;
        let read = crate::questions::read_items(&text).map_err(|problem| problem.message)?;
        read.into_iter().next().ok_or_else(|| "it is empty".into())
    }
}

impl TeamSet {
    /// Converts an API team set.
    pub fn new(set: &v1::TeamSet) -> Self {
        Self { name: set.name.clone(), max_size: set.max_size, sign_up: set.self_sign_up }
    }
}

impl Rubric {
    /// Builds a rubric from API criteria. `assignment` is the assignment's slug.
    pub fn new(assignment: &str, criteria: &[v1::Criterion]) -> Result<Self, String> {
        Ok(Self { assignment: assignment.into(), rubric: parse_toml(&crate::questions::write_rubric(criteria))? })
    }

    /// Returns the rubric's criteria for an API request.
    pub fn criteria(&self) -> Result<Vec<v1::Criterion>, String> {
        crate::questions::read_rubric(&format_toml(&self.rubric)?).map_err(|problem| problem.message)
    }
}

impl Quiz {
    /// Builds a quiz from API settings. `assignment` is the assignment's slug.
    pub fn new(assignment: &str, settings: &v1::QuizSettings) -> Result<Self, String> {
        Ok(Self { assignment: assignment.into(), quiz: parse_toml(&crate::questions::write_quiz(settings))? })
    }

    /// Returns the quiz's settings for an API request.
    pub fn settings(&self) -> Result<v1::QuizSettings, String> {
        crate::questions::read_quiz(&format_toml(&self.quiz)?).map_err(|problem| problem.message)
    }
}

/// Parses TOML written by `crate::questions` into a table, which can also be serialised as JSON.
fn parse_toml(text: &str) -> Result<toml::Table, String> {
    text.parse().map_err(|error: toml::de::Error| error.to_string())
}

/// Formats a table as TOML for `crate::questions` to read.
fn format_toml(table: &toml::Table) -> Result<String, String> {
    toml::to_string(table).map_err(|error| error.to_string())
}
