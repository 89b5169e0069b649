//! An assignment's settings, and their conversion between the API and the course folder.

use crate::questions::{format_span, parse_span};
use lectern_grading::timed;
use lectern_proto::v1::{self, SubmissionType, TutorCeiling};

use super::Value::{Bytes, Count, Custom, Date, Formula, List, Markdown, Name, OneOf, Points, SomeOf, Switch, Text};
use super::{
    Choice, Edge, Edited, FlagStyle, Invalid, LATE_RULE_ELSEWHERE, Separator, Settings, choice, short_enum_name,
};
use crate::folder::schema::{Key, Type};
use crate::kinds::{Assignment, StoredFile, Units};

type Setting = super::Setting<v1::AssignmentSettings>;

const SUBMISSION_TYPE_PREFIX: &str = "SUBMISSION_TYPE_";
const TUTOR_CEILING_PREFIX: &str = "TUTOR_CEILING_";
const RETAKE: &[Key] = &[("allowance", "allowance", Type::Text), ("units", "units", Type::Count)];

const TYPES: &[Choice] = &[
    choice("text", "a text", SubmissionType::Text as i32),
    choice("files", "files", SubmissionType::Files as i32),
    choice("directory", "a folder", SubmissionType::Directory as i32),
    choice("on_paper", "work on paper", SubmissionType::OnPaper as i32),
    Choice {
        aliases: &["meeting"],
        ..choice(
            "none",
            "a meeting, which students of other sections can attend as guests",
            SubmissionType::None as i32,
        )
    },
    choice("quiz", "a quiz", SubmissionType::Quiz as i32),
];

const TUTOR_CEILINGS: &[Choice] = &[
    choice("default", "the tutor's default", TutorCeiling::Unspecified as i32),
    choice("off", "off before the due date", TutorCeiling::Off as i32),
    choice("hint", "hints only", TutorCeiling::Hint as i32),
    choice("guiding_question", "up to guiding questions", TutorCeiling::GuidingQuestion as i32),
    choice("concept", "up to the concept", TutorCeiling::Concept as i32),
    choice("analogous_example", "up to a similar example", TutorCeiling::AnalogousExample as i32),
];

const ALL: &[Setting] = &[
    Setting::new("title", "Title", Text(|it| &mut it.title), "the name that people see").required(),
    Setting::new("points", "Points", Points(|it| &mut it.points_possible), "the full score, such as 100 or 12.5")
        .required()
        .default("required, unless a rubric or quiz sets it"),
    Setting::new("group", "Group", Name(|it| &mut it.group), "its assignment group, such as homework")
        .empty("no group"),
    Setting::new("opens", "Opens", Date(Edge::Start, |it| &mut it.unlock_at_ms), "when students see the task")
        .empty("at once")
        .aliases(&["unlock"])
        .stored_as("unlock_at"),
    Setting::new("due", "Due", Date(Edge::End, |it| &mut it.due_at_ms), "when it is due")
        .empty("never")
        .stored_as("due_at"),
    Setting::new(
        "closes",
        "Closes",
        Date(Edge::End, |it| &mut it.lock_at_ms),
        "when it closes, so that later work becomes a late-work request",
    )
    .empty("the late rule's date")
    .aliases(&["lock"])
    .stored_as("lock_at"),
    Setting::new(
        "time_limit",
        "Time limit",
        Custom { get: time_limit, set: set_time_limit },
        "each student's time from their own start, such as 90m. The task is hidden until then",
    )
    .empty("no limit")
    .hint("for a programming exam, such as 90m; empty: none")
    .note("; see [programming exams](../teaching/exams.md)")
    .format(Type::Span)
    .stored_as("time_limit_seconds"),
    Setting::new(
        "access_code",
        "Access code",
        Name(|it| &mut it.access_code),
        "the code that starts a timed assignment",
    )
    .empty("no code")
    .hint("students need it to start; empty: none")
    .note("; write `true`, and Lectern generates one")
    .format(Type::AccessCode),
    Setting::new(
        "exam",
        "Exam",
        Switch(|it| &mut it.exam),
        "whether posting, practice and the tutor are off while a student's time runs",
    )
    .hint("no posting, practice or tutor while the time runs"),
    Setting::new(
        "regrades_until",
        "Regrades until",
        Date(Edge::End, |it| &mut it.regrades_until_ms),
        "the deadline for regrade requests",
    )
    .empty("the course's end")
    .aliases(&["regrades"]),
    Setting::new("published", "Published", Switch(|it| &mut it.published), "whether students can see the assignment")
        .default("true"),
    Setting::new("sections", "Only for sections", List(|it| &mut it.sections), "the sections that get it")
        .separator(Separator::Semicolon)
        .empty("everyone")
        .empty_word("all")
        .hint("such as: Lab 101; Lab 102. Empty: everyone")
        .aliases(&["section"]),
    Setting::new("types", "Students submit", SomeOf(TYPES, |it| &mut it.submission_types), "what students submit")
        .default("`[\"text\", \"files\"]`")
        .aliases(&["type"])
        .stored_as("submission_types"),
    Setting::new(
        "extensions",
        "File extensions",
        List(|it| &mut it.allowed_extensions),
        "the allowed file extensions, such as py",
    )
    .empty("any")
    .hint("such as: py txt; empty: any")
    .aliases(&["extension"])
    .stored_as("allowed_extensions"),
    Setting::new("attempts", "Attempts", Count(|it| &mut it.allowed_attempts), "how often a student can submit")
        .empty("no limit")
        .default("no limit; 1 for a quiz exam")
        .hint("empty: any number")
        .stored_as("allowed_attempts"),
    Setting::new("max_file_bytes", "Largest file", Bytes(|it| &mut it.max_file_bytes), "the largest file, in bytes")
        .empty("the server's limit")
        .default("[the server's](limits.md)")
        .hint("in bytes; empty: the server's limit"),
    Setting::new("max_text_bytes", "Longest text", Bytes(|it| &mut it.max_text_bytes), "the longest text, in bytes")
        .empty("the server's limit")
        .default("[the server's](limits.md)")
        .hint("in bytes; empty: 1 MiB"),
    Setting::new("teams", "Teams", Name(|it| &mut it.team_set), "the set of teams that submit together, such as labs")
        .empty("individual work")
        .hint("a set of teams; empty: individual work")
        .stored_as("team_set"),
    Setting::new(
        "post_manually",
        "Post grades manually",
        Switch(|it| &mut it.post_manually),
        "whether grades stay hidden until you post them",
    )
    .default("true; false for a quiz")
    .opposite("post-at-once"),
    Setting::new(
        "anonymous",
        "Anonymous grading",
        Switch(|it| &mut it.anonymous_grading),
        "whether graders see numbers instead of names until all grades are posted",
    )
    .stored_as("anonymous_grading"),
    Setting::new(
        "points_for_submitting",
        "Points for submitting",
        Switch(|it| &mut it.points_for_submitting),
        "whether submitting earns all points, less any late penalty. A grader's score replaces them",
    ),
    Setting::new(
        "check_off",
        "Check-offs",
        Switch(|it| &mut it.check_off),
        "whether students can ask in the help queue for a check-off, which gives all points",
    )
    .hint("students can ask for one in the help queue"),
    Setting::new(
        "starter_passes",
        "Starter passes",
        Switch(|it| &mut it.starter_passes),
        "whether the starter code may pass all tests, as in a refactoring exercise. Otherwise it is then held back",
    )
    .hint("it may pass all tests, as when refactoring"),
    Setting::new(
        "prerequisite",
        "Prerequisite",
        Formula(|it| &mut it.prerequisite),
        "a formula that a student's posted grades must meet before the student can submit, such as \
         \"percent(homework) >= 50\"",
    )
    .empty("no prerequisite")
    .note("; see [formulas](formulas.md)")
    .hint("such as: percent(homework) >= 50"),
    Setting::folder_only("late", Type::Late(""), "its late rule", LATE_RULE_ELSEWHERE)
        .default("the group's or course's")
        .stored_as("late_rule"),
    Setting::folder_only(
        "retake",
        Type::Table(RETAKE),
        "what taking it costs: an `allowance` and its `units`",
        "an `allowance` subcommand sets it",
    ),
    Setting::new("topics", "Topics", List(|it| &mut it.topics), "the topics whose mastery it shows, such as loops")
        .separator(Separator::Comma)
        .empty("no topics")
        .hint("such as: loops, recursion")
        .aliases(&["topic"]),
    Setting::new(
        "tutor",
        "Tutor",
        OneOf(TUTOR_CEILINGS, |it| &mut it.tutor_ceiling),
        "the most help that the tutor gives before the due date",
    )
    .default("the tutor's setting")
    .stored_as("tutor_ceiling"),
    Setting::new(
        "tutor_notes",
        "Tutor notes",
        Markdown(|it| &mut it.tutor_notes),
        "guidance for the tutor's language model, which may repeat it to students",
    )
    .hint("for its model, which may repeat them to students")
    .flag_style(FlagStyle::TextOrFile),
    Setting::new("description", "Instructions", Markdown(|it| &mut it.description), "the task (Markdown)")
        .hint("Markdown")
        .flag_style(FlagStyle::TextOrFile)
        .no_key("it is the text of task.md"),
];

impl Settings for v1::AssignmentSettings {
    const ALL: &'static [Setting] = ALL;

    fn finish(&mut self, before: &Self, edited: &Edited) -> Result<(), Invalid> {
        let is_quiz = |it: &Self| it.submission_types().any(|kind| kind == SubmissionType::Quiz);
        if is_quiz(self) && !is_quiz(before) && !edited.has("points") {
            // A quiz is worth the sum of its questions' points, and a new quiz has no questions.
            self.points_possible = 0;
        }
        if edited.has("extensions") {
            for extension in &mut self.allowed_extensions {
                *extension = extension.trim_start_matches('.').to_lowercase();
            }
        }
        if timed::is_timed(self) {
            complete_timed(self, before, edited);
        }
        timed::check(self).map_err(|conflict| Invalid::new("time_limit", &conflict.to_string()))?;

        // Scripts rely on the exit code of the server's refusal, so only a form checks the order itself.
        if edited.is_form { check_date_order(self.unlock_at_ms, self.due_at_ms, self.lock_at_ms) } else { Ok(()) }
    }
}

fn time_limit(settings: &v1::AssignmentSettings) -> Vec<String> {
    if timed::is_timed(settings) { vec![format_span(settings.time_limit_seconds)] } else { Vec::new() }
}

fn set_time_limit(settings: &mut v1::AssignmentSettings, typed: &[String]) -> Result<(), String> {
    settings.time_limit_seconds = typed.first().map_or(Ok(0), |text| parse_span(text.trim()))?;
    Ok(())
}

/// Fills in what follows from a time limit, in the settings that the user hasn't given.
fn complete_timed(settings: &mut v1::AssignmentSettings, before: &v1::AssignmentSettings, edited: &Edited) {
    if !edited.has("types") && settings.submission_types.len() > 1 {
        settings.submission_types.retain(|kind| *kind != SubmissionType::Text as i32);
    }

    // Timed work is due when it closes, so one date is enough.
    if before.due_at_ms == before.lock_at_ms {
        match (edited.has("due"), edited.has("closes")) {
            (true, false) => settings.lock_at_ms = settings.due_at_ms,
            (false, true) => settings.due_at_ms = settings.lock_at_ms,
            _ => {}
        }
    }
}

/// Checks that an assignment opens, is due and closes in that order.
pub fn check_date_order(opens: Option<i64>, due: Option<i64>, closes: Option<i64>) -> Result<(), Invalid> {
    if due.zip(closes).is_some_and(|(due, closes)| closes < due) {
        return Err(Invalid::new("closes", "It cannot close before it is due."));
    }
    if opens.zip(due.or(closes)).is_some_and(|(opens, due)| due < opens) {
        return Err(Invalid::new("due", "It cannot be due before it opens."));
    }
    Ok(())
}

impl Assignment {
    /// Converts an API assignment. `group` is the slug of its assignment group.
    pub fn new(assignment: &v1::Assignment, group: Option<String>) -> Self {
        let settings = assignment.settings.clone().unwrap_or_default();
        let (kinds, ceiling) = (settings.submission_types(), settings.tutor_ceiling());
        Self {
            submission_types: kinds
                .map(|kind| kind.as_str_name().trim_start_matches(SUBMISSION_TYPE_PREFIX).to_lowercase())
                .collect(),
            slug: assignment.slug.clone(),
            title: settings.title,
            description: settings.description,
            points: settings.points_possible,
            unlock_at: settings.unlock_at_ms,
            due_at: settings.due_at_ms,
            lock_at: settings.lock_at_ms,
            allowed_extensions: settings.allowed_extensions,
            max_file_bytes: settings.max_file_bytes,
            max_text_bytes: settings.max_text_bytes,
            allowed_attempts: settings.allowed_attempts,
            post_manually: settings.post_manually,
            published: settings.published,
            group,
            attachments: assignment.attachments.iter().map(StoredFile::new).collect(),
            tutor_ceiling: short_enum_name(ceiling.as_str_name(), TUTOR_CEILING_PREFIX),
            tutor_notes: settings.tutor_notes,
            topics: settings.topics,
            late_rule: settings.late_rule,
            retake: settings.retake.map(|it| Units { allowance: it.allowance, units: it.units }),
            anonymous_grading: settings.anonymous_grading,
            points_for_submitting: settings.points_for_submitting,
            check_off: settings.check_off,
            starter_passes: settings.starter_passes,
            prerequisite: settings.prerequisite,
            regrades_until: settings.regrades_until_ms,
            team_set: Some(assignment.team_set.clone()).filter(|name| !name.is_empty()),
            sections: settings.sections,
            time_limit_seconds: settings.time_limit_seconds,
            access_code: settings.access_code,
            exam: settings.exam,
        }
    }

    /// Returns the assignment's settings for an API request.
    pub fn settings(&self) -> Result<v1::AssignmentSettings, String> {
        Ok(v1::AssignmentSettings {
            title: self.title.clone(),
            description: self.description.clone(),
            points_possible: self.points,
            unlock_at_ms: self.unlock_at,
            due_at_ms: self.due_at,
            lock_at_ms: self.lock_at,
            submission_types: submission_types(self)?.into_iter().map(Into::into).collect(),
            allowed_extensions: self.allowed_extensions.clone(),
            max_file_bytes: self.max_file_bytes,
            allowed_attempts: self.allowed_attempts,
            post_manually: self.post_manually,
            published: self.published,
            max_text_bytes: self.max_text_bytes,
            group: self.group.clone().unwrap_or_default(),
            tutor_ceiling: self.ceiling()?.into(),
            tutor_notes: self.tutor_notes.clone(),
            topics: self.topics.clone(),
            team_set: self.team_set.clone().unwrap_or_default(),
            sections: self.sections.clone(),
            late_rule: self.late_rule.clone(),
            retake: self.retake.clone().map(|it| v1::Retake { allowance: it.allowance, units: it.units }),
            anonymous_grading: self.anonymous_grading,
            prerequisite: self.prerequisite.clone(),
            regrades_until_ms: self.regrades_until,
            points_for_submitting: self.points_for_submitting,
            check_off: self.check_off,
            starter_passes: self.starter_passes,
            time_limit_seconds: self.time_limit_seconds,
            access_code: self.access_code.clone(),
            exam: self.exam,
        })
    }

    pub(crate) fn ceiling(&self) -> Result<TutorCeiling, String> {
        let Some(name) = &self.tutor_ceiling else { return Ok(TutorCeiling::Unspecified) };
        TutorCeiling::from_str_name(&format!("{TUTOR_CEILING_PREFIX}{}", name.to_uppercase()))
            .ok_or_else(|| format!("`{name}` is none of off, hint, guiding_question, concept, analogous_example"))
    }

    /// Returns true if the assignment is a quiz.
    pub fn is_quiz(&self) -> bool {
        self.submission_types.iter().any(|kind| kind == "quiz")
    }
}

/// Parses the assignment's submission types. Fails on an unknown name.
fn submission_types(assignment: &Assignment) -> Result<Vec<SubmissionType>, String> {
    let read = |name: &String| {
        let kind = SubmissionType::from_str_name(&format!("{SUBMISSION_TYPE_PREFIX}{}", name.to_uppercase()));
        kind.filter(|kind| *kind != SubmissionType::Unspecified).ok_or_else(|| {
            format!("`{name}` is not a kind of submission; use text, files, directory, on_paper, none or quiz")
        })
    };
    assignment.submission_types.iter().map(read).collect()
}
