//! The parts of a course, with one struct for each kind.
//!
//! A new field must be declared with `= default`, so that existing bases and archives stay valid. The field also needs
//! a line in `folder/schema.rs`.

use std::collections::BTreeMap;

use lectern_proto::v1::LateRule;
use serde::{Deserialize, Serialize};

use crate::values::{percent, points, time};

/// Declares the structs. A field with `= default` may be missing from the JSON, and is omitted when it has its type's
/// default value.
macro_rules! kind {
    ($(
        $(#[$meta:meta])*
        $name:ident { $($(#[$field_meta:meta])* $field:ident: $type:ty $(= $default:ident)?,)* }
    )*) => {
        $($(#[$meta])*
        #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
        #[serde(deny_unknown_fields)]
        pub struct $name {
            $(
                $(#[$field_meta])*
                $(#[serde($default, skip_serializing_if = "is_default")])?
                pub $field: $type,
            )*
        })*
    };
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

kind! {
    /// A course's general settings.
    About {
        /// The slug of the exported course. An import may choose a different one.
        slug: String,
        /// The course code for display, such as "CS 101".
        code: String,
        /// The course title.
        title: String,
        /// The academic term.
        term: String = default,
        /// The IANA name of the course's time zone.
        time_zone: String = default,
        /// The syllabus, in Markdown.
        syllabus: String = default,
        /// The grace period after a due date, in seconds.
        grace_seconds: Option<u32> = default,
        /// The storage quota for each student, in bytes.
        student_quota_bytes: Option<u64> = default,
        /// The storage quota for the whole course, in bytes.
        course_quota_bytes: Option<u64> = default,
        /// The tutor's mode, if it is set: `on`, `review`, `off`.
        tutor_mode: Option<String> = default,
        /// Guidance for the tutor's language model.
        tutor_notes: String = default,
    }
    /// A section other than the default section that every course has.
    Section {
        /// The section's name.
        name: String,
    }
    /// A team set. The teams and their members aren't exported, since each course forms its own teams.
    TeamSet {
        /// The set's name, unique in the course.
        name: String,
        /// The maximum number of members per team, or 0 for no limit.
        max_size: u32 = default,
        /// Whether students may join and leave teams themselves.
        sign_up: bool = default,
    }
    /// An assignment group.
    Group {
        /// The group's slug, unique in the course.
        slug: String,
        /// The group's display name.
        name: String,
        /// The group's weight in hundredths of a percent, or 0 if it has no weight.
        #[serde(with = "percent")]
        weight: u32 = default,
        /// The number of lowest scores to drop.
        drop_lowest: u32 = default,
        /// The number of highest scores to drop.
        drop_highest: u32 = default,
        /// The slugs of assignments whose scores are never dropped.
        never_drop: Vec<String> = default,
        /// Whether the group is extra credit, which can only raise a grade.
        bonus: bool = default,
        /// The late rule, if the group has its own.
        #[serde(with = "crate::late_rule")]
        late_rule: Option<LateRule> = default,
    }
    /// The rules for calculating grades.
    Policy {
        /// The grading scheme, from high to low.
        levels: Vec<Level> = default,
        /// The calculated columns.
        columns: Vec<Column> = default,
        /// The rows of the result table, each as `LABEL: CONDITION`.
        results: Vec<String> = default,
        /// Whether totals are shown in points.
        show_points: bool = default,
        /// The deduction for late work. [`normalize`](crate::normalize()) moves it to `late_rule`.
        late: Option<LatePolicy> = default,
        /// The score that missing work gets automatically, in hundredths of a percent.
        #[serde(with = "percent::optional")]
        missing: Option<u32> = default,
        /// The number of late days that each student may use.
        late_days: u32 = default,
        /// The course's late rule.
        #[serde(with = "crate::late_rule")]
        late_rule: Option<LateRule> = default,
        /// The allowances besides the late days.
        allowances: Vec<Units> = default,
        /// The days of the weekend, from 1 for Monday. Empty means Saturday and Sunday.
        weekend: Vec<u32> = default,
        /// The holidays, such as `2026-12-25`. Shifting a course's dates doesn't move them.
        holidays: Vec<String> = default,
    }
    /// A number of units of an allowance.
    Units {
        /// The allowance's name.
        allowance: String,
        /// The number of units.
        units: u32,
    }
    /// A calculated column.
    Column {
        /// The column's name.
        name: String,
        /// The column's formula.
        formula: String,
    }
    /// A level of the grading scheme.
    Level {
        /// The grade's name, such as `B+`.
        name: String,
        /// The minimum percentage for this grade, in hundredths of a percent.
        #[serde(with = "percent")]
        from: u32,
    }
    /// The deduction for late work.
    LatePolicy {
        /// The deduction for each full or partial interval of lateness. The unit is hundredths of a percent of the
        /// maximum points.
        #[serde(with = "percent")]
        deduct: u32,
        /// The length of an interval: `hour` or `day`.
        every: String,
        /// Deductions never take the score below this value. The unit is hundredths of a percent of the maximum points.
        #[serde(with = "percent")]
        floor: u32 = default,
    }
    /// A course module. Modules are listed in course order, and a material refers to its module by position in that
    /// list.
    Module {
        /// The key in the course's folder. If empty, [`normalize`](crate::normalize()) generates one.
        key: String = default,
        /// The module's name.
        name: String,
        /// When the module is released. `None` means immediately.
        #[serde(with = "time")]
        release_at: Option<i64> = default,
    }
    /// A file of a course, without its content.
    StoredFile {
        /// The original file name.
        name: String,
        /// The size in bytes.
        size: u64,
        /// The BLAKE3 digest in lowercase hexadecimal.
        digest: String,
        /// True if the file is executable.
        executable: bool = default,
    }
    /// A course material, such as lecture notes.
    Material {
        /// The material's slug, unique in the course.
        slug: String,
        /// The material's title.
        title: String,
        /// The position of the material's module, starting at 1. `None` if the material isn't in a module.
        module: Option<usize> = default,
        /// When the material is released. `None` means that the material is released at the same time as its module.
        #[serde(with = "time")]
        release_at: Option<i64> = default,
        /// The file with the material's content.
        file: StoredFile,
    }
    /// An assignment.
    Assignment {
        /// The assignment's slug, unique in the course.
        slug: String,
        /// The assignment's title.
        title: String,
        /// The task description, in Markdown.
        description: String = default,
        /// The maximum points. For a quiz, this is the sum of its questions' points.
        #[serde(with = "points")]
        points: i64,
        /// When the assignment opens. `None` means immediately.
        #[serde(with = "time")]
        unlock_at: Option<i64> = default,
        /// When the assignment is due. `None` if it has no due date.
        #[serde(with = "time")]
        due_at: Option<i64> = default,
        /// When the assignment closes. `None` if it never closes.
        #[serde(with = "time")]
        lock_at: Option<i64> = default,
        /// The accepted submission types: either `quiz` alone, or any of `text`, `files`, `directory`, `on_paper` and
        /// `none`.
        submission_types: Vec<String>,
        /// The allowed file extensions, without the dot. If empty, all are allowed.
        allowed_extensions: Vec<String> = default,
        /// The maximum size of a submitted file, or 0 for the server's limit.
        max_file_bytes: u64 = default,
        /// The maximum size of a text submission, or 0 for the default of 1 MiB.
        max_text_bytes: u64 = default,
        /// The maximum number of attempts, or 0 for no limit.
        allowed_attempts: u32 = default,
        /// Whether grades stay hidden until they are posted.
        post_manually: bool = default,
        /// Whether students can see the assignment.
        published: bool = default,
        /// The slug of the assignment's group, if it has one.
        group: Option<String> = default,
        /// Files provided to students with the assignment.
        attachments: Vec<StoredFile> = default,
        /// The lowercase name of the highest level of help that the tutor may give. `None` if no level is set.
        tutor_ceiling: Option<String> = default,
        /// Guidance for the tutor's language model.
        tutor_notes: String = default,
        /// The topics that the assignment covers.
        topics: Vec<String> = default,
        /// Whether students' names are hidden from graders until grades are posted.
        anonymous_grading: bool = default,
        /// Whether submitting earns all points.
        points_for_submitting: bool = default,
        /// Whether students can ask for a check-off in the help queue.
        check_off: bool = default,
        /// Whether the starter code may pass all tests.
        starter_passes: bool = default,
        /// The formula that students must meet before they can submit.
        prerequisite: String = default,
        /// The deadline for regrade requests. `None` means until the course ends.
        #[serde(with = "time")]
        regrades_until: Option<i64> = default,
        /// The name of the team set whose teams submit together. `None` for individual work.
        team_set: Option<String> = default,
        /// The names of the sections that get the assignment. Empty for everyone.
        sections: Vec<String> = default,
        /// The late rule, if the assignment has its own.
        #[serde(with = "crate::late_rule")]
        late_rule: Option<LateRule> = default,
        /// What the assignment costs, if it is a retake.
        retake: Option<Units> = default,
        /// Each student's time from their own start, or 0 for no limit.
        time_limit_seconds: u32 = default,
        /// The code that starts a timed assignment. Folders, archives and bases only say that there is one.
        access_code: String = default,
        /// Whether students can't use the forum, practise or ask the tutor while their time runs.
        exam: bool = default,
    }
    /// An assignment's automatic tests.
    Checker {
        /// The slug of the assignment.
        assignment: String,
        /// The files of the tests, unpacked.
        tests: Vec<StoredFile> = default,
        /// The files of the tests that students can run themselves, unpacked.
        public: Vec<StoredFile> = default,
        /// How the results are used: `grade`, `shown` or `criteria`.
        scores: String,
        /// The tests that score each rubric criterion, by the criterion's key.
        criteria: BTreeMap<String, Vec<String>> = default,
        /// The score that earns all points, or 0 if it equals the assignment's points.
        #[serde(with = "points")]
        total: i64 = default,
        /// What a solution showed the tests to be worth, or 0. New tests without `total` start with this total.
        #[serde(with = "points")]
        tests_maximum: i64 = default,
        /// Whether the attempt with the best result counts.
        best_counts: bool = default,
        /// The number of results that a student can see in a day, or 0 for no limit.
        results_per_day: u32 = default,
        /// How often a day a student can run the public tests on a runner, if not the default.
        runs_per_day: Option<u32> = default,
        /// The image that the tests run in, if not the runner's default.
        image: String = default,
        /// Whether the tests get the git history of pushed work.
        history: bool = default,
        /// The limit on processor time, or 0 for the runner's default.
        cpu_seconds: u32 = default,
        /// The limit on elapsed time, or 0 for the runner's default.
        wall_seconds: u32 = default,
        /// The limit on memory, or 0 for the runner's default.
        memory_mib: u32 = default,
        /// The limit on processes, or 0 for the runner's default.
        processes: u32 = default,
    }
    /// An assignment's grading criteria.
    Rubric {
        /// The slug of the assignment.
        assignment: String,
        /// The criteria, in the file format of `rubric set`.
        rubric: toml::Table,
    }
    /// A replacement for one of an assignment's dates.
    Moved {
        /// The new date. `None` removes the date.
        #[serde(default, with = "time")]
        at: Option<i64>,
    }
    /// An extension for a section. If the extension doesn't set a date, the assignment's own date applies.
    Override {
        /// The slug of the assignment.
        assignment: String,
        /// The name of the section.
        section: String,
        /// Replaces the opening date.
        unlock: Option<Moved> = default,
        /// Replaces the due date.
        due: Option<Moved> = default,
        /// Replaces the closing date.
        lock: Option<Moved> = default,
        /// Attempts allowed in addition to the assignment's limit.
        extra_attempts: u32 = default,
        /// Whether the assignment's prerequisite is waived.
        admitted: bool = default,
        /// Whether the section is excused from the assignment.
        excused: bool = default,
        /// Seconds added to a quiz's time limit.
        extra_seconds: u32 = default,
    }
    /// A question in the question bank. Its number is its position in the list.
    Item {
        /// The key in the course's folder. If empty, [`normalize`](crate::normalize()) generates one.
        key: String = default,
        /// Whether the question is archived. Quizzes don't draw archived questions.
        archived: bool = default,
        /// Whether the question was drafted by a language model and hasn't been approved yet.
        drafted: bool = default,
        /// Whether students may use the question for practice.
        practice: bool = default,
        /// The question, in the format of an `[[item]]` table for `item add`.
        item: toml::Table,
    }
    /// The questions and settings of a quiz.
    Quiz {
        /// The slug of its assignment.
        assignment: String,
        /// The questions and settings, in the file format of `quiz create`.
        quiz: toml::Table,
    }
    /// A reusable feedback comment that graders share.
    Comment {
        /// The comment's text.
        text: String,
    }
    /// An announcement.
    Announcement {
        /// The key in the course's folder. If empty, [`normalize`](crate::normalize()) generates one.
        key: String = default,
        /// The announcement's title.
        title: String,
        /// The announcement's text, in Markdown.
        body: String = default,
        /// When the announcement was posted in the exported course.
        #[serde(with = "time")]
        posted_at: Option<i64> = default,
        /// The names of the sections that get the announcement, or empty for everyone.
        sections: Vec<String> = default,
    }
}
