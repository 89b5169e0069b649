//! A story is the list of steps that make up a term. As text, it has one step a line:
//!
//! ```text
//! 4711 +26h ada submit {"assignment":"hw-loops","text":"7"}
//! ```
//!
//! A line holds a seed for the laws' own choices, the hours that pass first, the sender and the command. A `~` instead
//! of the `+` means that jobs run in small batches, and that the next step doesn't wait for them.
//!
//! Time passes only in `advance` steps, because the laws copy the term right before a step. A wait before any other
//! command is read as such a step.

use std::fmt;
use std::str::FromStr;

use lectern_proto::internal::v1::{Advance, command::Body};
use serde_json::Value as Json;

use crate::class::{self, ADMIN, COURSE, Name};
use crate::draw::syllabus;
use crate::json;

/// The steps of a term.
#[derive(Clone, Default)]
pub struct Story(pub(crate) Vec<Step>);

/// One command. It holds no ids or revisions, so that it still works when earlier steps are removed.
#[derive(Clone)]
pub(crate) struct Step {
    pub seed: u32,
    pub wait_hours: u32,
    pub is_hurried: bool,
    pub who: Name,
    pub body: Body,
    /// The fields of `body`.
    pub fields: Json,
}

/// A line of a story is not a step.
#[derive(Debug, thiserror::Error)]
#[error("line {0} is not a step such as: 1 +0h ada submit {{\"assignment\":\"hw-loops\",\"text\":\"7\"}}")]
pub struct ParseError(usize);

impl Step {
    pub fn new(who: Name, body: Body) -> Self {
        Self { seed: 0, wait_hours: 0, is_hurried: false, who, fields: json::fields(&body), body }
    }

    pub fn name(&self) -> &'static str {
        json::name(&self.body)
    }

    /// Returns true if the sender agreed that posted scores may fall.
    pub fn consents(&self) -> bool {
        self.fields["lower"] == true
    }

    pub fn assignment(&self) -> Option<Name> {
        let fields = &self.fields;
        let created = matches!(self.body, Body::CreateAssignment(_)).then_some(&fields["slug"]);
        [&fields["assignment"], &fields["assignments"][0]]
            .into_iter()
            .chain(created)
            .find_map(|it| syllabus::slug(it.as_str()?))
    }

    /// Returns the students whom the command names, or who send it. A curve isn't about those whom it leaves out.
    pub fn students(&self) -> Vec<Name> {
        let mut fields = self.fields.clone();
        if let Some(rule) = fields.get_mut("rule").and_then(Json::as_object_mut) {
            rule.remove("except_users");
        }

        let text = fields.to_string().replace("\\n", " ");
        let mut named: Vec<Name> =
            text.split(|it: char| !it.is_alphabetic()).chain([self.who]).filter_map(class::student).collect();
        named.dedup();
        named
    }

    /// Returns the command with one field replaced, or `None` if it has no such field.
    pub fn with_field(&self, field: &str, value: impl Into<Json>) -> Option<Body> {
        let mut fields = self.fields.clone();
        fields[field] = value.into();
        json::command(self.name(), &fields)
    }

    /// Returns the step, preceded by an `advance` for its wait if it needs one.
    fn with_separate_wait(self) -> Vec<Self> {
        if self.wait_hours == 0 || matches!(self.body, Body::Advance(_)) {
            return vec![self];
        }
        let advance = Self::new(ADMIN, Body::Advance(Advance::default()));
        vec![Self { seed: self.seed, wait_hours: self.wait_hours, ..advance }, Self { wait_hours: 0, ..self }]
    }

    fn parse(line: &str) -> Option<Self> {
        let [seed, wait, who, name, fields] = line.splitn(5, ' ').collect::<Vec<_>>()[..] else { return None };
        let who = class::everybody().into_iter().find(|it| *it == who)?;
        let step = Self::new(who, json::command(name, &serde_json::from_str(fields).ok()?)?);
        let in_course = step.with_field("course", COURSE).filter(|_| step.fields["course"].is_null());
        Some(Self {
            seed: seed.parse().ok()?,
            wait_hours: wait.strip_prefix(['+', '~'])?.strip_suffix('h')?.parse().ok()?,
            is_hurried: wait.starts_with('~'),
            ..Self::new(who, in_course.unwrap_or(step.body))
        })
    }
}

impl fmt::Display for Story {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for step in &self.0 {
            let mut fields = step.fields.as_object().cloned().unwrap_or_default();
            fields.retain(|name, value| name != "course" || value != COURSE);
            let pace = if step.is_hurried { '~' } else { '+' };
            writeln!(
                f,
                "{} {pace}{}h {} {} {}",
                step.seed,
                step.wait_hours,
                step.who,
                step.name(),
                Json::Object(fields)
            )?;
        }
        Ok(())
    }
}

impl FromStr for Story {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        let lines = text.lines().map(str::trim).zip(1..).filter(|(line, _)| !line.is_empty() && !line.starts_with('#'));
        let steps: Vec<Step> =
            lines.map(|(line, number)| Step::parse(line).ok_or(ParseError(number))).collect::<Result<_, _>>()?;
        Ok(Self(steps.into_iter().flat_map(Step::with_separate_wait).collect()))
    }
}
