//! A course's general settings, and their conversion between the API and the course folder.

use lectern_proto::v1::{self, CourseState, TutorMode};

use super::Value::{Bytes, Count, Markdown, OneOf, Text};
use super::{Choice, Edited, FlagStyle, Settings, choice, short_enum_name};
use crate::folder::schema::Type;
use crate::kinds::About;

type Setting = super::Setting<v1::Course>;

const TUTOR_MODE_PREFIX: &str = "TUTOR_MODE_";
const QUOTA_BY_FLAG: &str = "an instructor may not be allowed to change quotas, so the form only shows what is used";

const STATES: &[Choice] = &[
    choice("unpublished", "hidden from students", CourseState::Unpublished as i32),
    choice("available", "available", CourseState::Available as i32),
    choice("completed", "completed: read only", CourseState::Completed as i32),
];

const TUTOR_MODES: &[Choice] = &[
    choice("on", "answers students", TutorMode::On as i32),
    choice("review", "answers wait for your approval", TutorMode::Review as i32),
    choice("off", "is off", TutorMode::Off as i32),
];

const ALL: &[Setting] = &[
    Setting::new("state", "State", OneOf(STATES, |it| &mut it.state), "who can see and change the course")
        .no_flag("`course publish`, `course unpublish` and `course complete` set it")
        .no_key("applying a folder must not publish or reopen a course"),
    Setting::folder_only("slug", Type::Text, "the short name that people type", "it never changes").required(),
    Setting::new("code", "Code", Text(|it| &mut it.code), "the course code as printed, such as \"CS 101\""),
    Setting::new("title", "Title", Text(|it| &mut it.title), "the full name").required(),
    Setting::new("term", "Term", Text(|it| &mut it.term), "the term's name, such as \"Autumn 2026\""),
    Setting::new("time_zone", "Time zone", Text(|it| &mut it.time_zone), "the time zone of the course's dates")
        .default("required")
        .hint("of its dates, such as Europe/Berlin"),
    Setting::new(
        "grace_seconds",
        "Grace (s)",
        Count(|it| &mut it.grace_seconds),
        "for how many seconds after a due date work is still on time",
    )
    .required()
    .default("60")
    .hint("seconds after a due date that are not late yet"),
    Setting::new(
        "tutor",
        "Tutor",
        OneOf(TUTOR_MODES, |it| &mut it.tutor_mode),
        "whether the tutor answers always, after the staff's approval, or never",
    )
    .default("`\"on\"`")
    .stored_as("tutor_mode"),
    Setting::new(
        "tutor_notes",
        "Tutor notes",
        Markdown(|it| &mut it.tutor_notes),
        "guidance for the tutor's language model, which may repeat it to students",
    )
    .hint("for its model, which may repeat them to students")
    .flag_style(FlagStyle::TextOrFile),
    Setting::new(
        "student_quota_bytes",
        "",
        Bytes(|it| &mut it.student_quota_bytes),
        "the storage quota for one student's files, in bytes",
    )
    .default("[the server's](../operating/server.md)")
    .no_field(QUOTA_BY_FLAG),
    Setting::new(
        "course_quota_bytes",
        "",
        Bytes(|it| &mut it.course_quota_bytes),
        "the storage quota for all files of the course, in bytes",
    )
    .default("the server's")
    .no_field(QUOTA_BY_FLAG),
    Setting::new("sis_id", "", Text(|it| &mut it.sis_course_id), "the course's id in the registrar's files")
        .empty("no id")
        .no_field("it is for scripts that import the registrar's files")
        .no_key("it differs in each term's copy of the course"),
    Setting::new("syllabus", "Syllabus", Markdown(|it| &mut it.syllabus), "the syllabus (Markdown)")
        .hint("Markdown")
        .flag_style(FlagStyle::File)
        .no_key("it is the file syllabus.md"),
];

impl Settings for v1::Course {
    const ALL: &'static [Setting] = ALL;
}

/// Builds the request that saves the edited settings of `course`, and leaves the others as they are on the server.
pub fn update_request(course: v1::Course, edited: &Edited) -> v1::UpdateCourseRequest {
    v1::UpdateCourseRequest {
        course: course.slug,
        state: edited.has("state").then_some(course.state),
        code: edited.has("code").then_some(course.code),
        title: edited.has("title").then_some(course.title),
        term: edited.has("term").then_some(course.term),
        time_zone: edited.has("time_zone").then_some(course.time_zone),
        grace_seconds: edited.has("grace_seconds").then_some(course.grace_seconds),
        tutor_mode: edited.has("tutor").then_some(course.tutor_mode),
        tutor_notes: edited.has("tutor_notes").then_some(course.tutor_notes),
        student_quota_bytes: edited.has("student_quota_bytes").then_some(course.student_quota_bytes),
        course_quota_bytes: edited.has("course_quota_bytes").then_some(course.course_quota_bytes),
        sis_course_id: edited.has("sis_id").then_some(course.sis_course_id),
        syllabus: edited.has("syllabus").then_some(course.syllabus),
        ..Default::default()
    }
}

impl About {
    /// Extracts the general settings from an API course.
    pub fn new(course: &v1::Course) -> Self {
        Self {
            slug: course.slug.clone(),
            code: course.code.clone(),
            title: course.title.clone(),
            term: course.term.clone(),
            time_zone: course.time_zone.clone(),
            syllabus: course.syllabus.clone(),
            grace_seconds: Some(course.grace_seconds),
            student_quota_bytes: Some(course.student_quota_bytes),
            course_quota_bytes: Some(course.course_quota_bytes),
            tutor_notes: course.tutor_notes.clone(),
            tutor_mode: short_enum_name(course.tutor_mode().as_str_name(), TUTOR_MODE_PREFIX),
        }
    }

    /// Parses the tutor mode. Returns `None` if the archive doesn't set one.
    pub fn tutor_mode(&self) -> Result<Option<TutorMode>, String> {
        let read = |name: &String| {
            TutorMode::from_str_name(&format!("{TUTOR_MODE_PREFIX}{}", name.to_uppercase()))
                .ok_or_else(|| format!("`{name}` is not a setting of the tutor; use on, review or off"))
        };
        self.tutor_mode.as_ref().map(read).transpose()
    }
}
