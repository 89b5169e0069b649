//! The parts of a course, with one struct for each kind.
//!
//! A new field must have a default value, and must be omitted from the JSON when it has that value. Existing bases and
//! archives then stay valid. The field also needs a line in `folder/schema.rs`.

use std::collections::BTreeMap;

use lectern_proto::v1::LateRule;
use serde::{Deserialize, Serialize};

use crate::values::{percent, points, time};

macro_rules! kind {
    ($($(#[$meta:meta])* $name:ident { $($(#[$field_meta:meta])* $field:ident: $type:ty,)* })*) => {
        $($(#[$meta])*
        #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
        #[serde(deny_unknown_fields)]
        pub struct $name {
            $($(#[$field_meta])* pub $field: $type,)*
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
        #[serde(default, skip_serializing_if = "is_default")]
        term: String,
        /// The IANA name of the course's time zone.
        #[serde(default, skip_serializing_if = "is_default")]
        time_zone: String,
        /// The syllabus, in Markdown.
        #[serde(default, skip_serializing_if = "is_default")]
        syllabus: String,
        /// The grace period after a due date, in seconds.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        grace_seconds: Option<u32>,
        /// The storage quota for each student, in bytes.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        student_quota_bytes: Option<u64>,
        /// The storage quota for the whole course, in bytes.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        course_quota_bytes: Option<u64>,
        /// The tutor's mode, if it is set: `on`, `review`, `off`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        tutor_mode: Option<String>,
        /// Guidance for the tutor's language model.
        #[serde(default, skip_serializing_if = "is_default")]
        tutor_notes: String,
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
        #[serde(default, skip_serializing_if = "is_default")]
        max_size: u32,
        /// Whether students may join and leave teams themselves.
        #[serde(default, skip_serializing_if = "is_default")]
        sign_up: bool,
    }
    /// An assignment group.
    Group {
        /// The group's slug, unique in the course.
        slug: String,
        /// The group's display name.
        name: String,
        /// The group's weight in hundredths of a percent, or 0 if it has no weight.
        #[serde(default, skip_serializing_if = "is_default", with = "percent")]
        weight: u32,
        /// The number of lowest scores to drop.
        #[serde(default, skip_serializing_if = "is_default")]
        drop_lowest: u32,
        /// The number of highest scores to drop.
        #[serde(default, skip_serializing_if = "is_default")]
        drop_highest: u32,
        /// The slugs of assignments whose scores are never dropped.
        #[serde(default, skip_serializing_if = "is_default")]
        never_drop: Vec<String>,
        /// Whether the group is extra credit, which can only raise a grade.
        #[serde(default, skip_serializing_if = "is_default")]
        bonus: bool,
        /// The late rule, if the group has its own.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "crate::late_rule")]
        late_rule: Option<LateRule>,
    }
    /// The rules for calculating grades.
    Policy {
        /// The grading scheme, from high to low.
        #[serde(default, skip_serializing_if = "is_default")]
        levels: Vec<Level>,
        /// The calculated columns.
        #[serde(default, skip_serializing_if = "is_default")]
        columns: Vec<Column>,
        /// The rows of the result table, each as `LABEL: CONDITION`.
        #[serde(default, skip_serializing_if = "is_default")]
        results: Vec<String>,
        /// Whether totals are shown in points.
        #[serde(default, skip_serializing_if = "is_default")]
        show_points: bool,
        /// The deduction for late work. [`normalize`](crate::normalize()) moves it to `late_rule`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        late: Option<LatePolicy>,
        /// The score that missing work gets automatically, in hundredths of a percent.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "percent::optional")]
        missing: Option<u32>,
        /// The number of late days that each student may use.
        #[serde(default, skip_serializing_if = "is_default")]
        late_days: u32,
        /// The course's late rule.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "crate::late_rule")]
        late_rule: Option<LateRule>,
        /// The allowances besides the late days.
        #[serde(default, skip_serializing_if = "is_default")]
        allowances: Vec<Units>,
        /// The days of the weekend, from 1 for Monday. Empty means Saturday and Sunday.
        #[serde(default, skip_serializing_if = "is_default")]
        weekend: Vec<u32>,
        /// The holidays, such as `2026-12-25`. Shifting a course's dates doesn't move them.
        #[serde(default, skip_serializing_if = "is_default")]
        holidays: Vec<String>,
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
        #[serde(default, skip_serializing_if = "is_default", with = "percent")]
        floor: u32,
    }
    /// A course module. Modules are listed in course order, and a material refers to its module by position in that
    /// list.
    Module {
        /// The key in the course's folder. If empty, [`normalize`](crate::normalize()) generates one.
        #[serde(default, skip_serializing_if = "is_default")]
        key: String,
        /// The module's name.
        name: String,
        /// When the module is released. `None` means immediately.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "time")]
        release_at: Option<i64>,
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
        #[serde(default, skip_serializing_if = "is_default")]
        executable: bool,
    }
    /// A course material, such as lecture notes.
    Material {
        /// The material's slug, unique in the course.
        slug: String,
        /// The material's title.
        title: String,
        /// The position of the material's module, starting at 1. `None` if the material isn't in a module.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        module: Option<usize>,
        /// When the material is released. `None` means that the material is released at the same time as its module.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "time")]
        release_at: Option<i64>,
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
        #[serde(default, skip_serializing_if = "is_default")]
        description: String,
        /// The maximum points. For a quiz, this is the sum of its questions' points.
        #[serde(with = "points")]
        points: i64,
        /// When the assignment opens. `None` means immediately.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "time")]
        unlock_at: Option<i64>,
        /// When the assignment is due. `None` if it has no due date.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "time")]
        due_at: Option<i64>,
        /// When the assignment closes. `None` if it never closes.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "time")]
        lock_at: Option<i64>,
        /// The accepted submission types: either `quiz` alone, or any of `text`, `files`, `directory`, `on_paper` and
        /// `none`.
        submission_types: Vec<String>,
        /// The allowed file extensions, without the dot. If empty, all are allowed.
        #[serde(default, skip_serializing_if = "is_default")]
        allowed_extensions: Vec<String>,
        /// The maximum size of a submitted file, or 0 for the server's limit.
        #[serde(default, skip_serializing_if = "is_default")]
        max_file_bytes: u64,
        /// The maximum size of a text submission, or 0 for the default of 1 MiB.
        #[serde(default, skip_serializing_if = "is_default")]
        max_text_bytes: u64,
        /// The maximum number of attempts, or 0 for no limit.
        #[serde(default, skip_serializing_if = "is_default")]
        allowed_attempts: u32,
        /// Whether grades stay hidden until they are posted.
        #[serde(default, skip_serializing_if = "is_default")]
        post_manually: bool,
        /// Whether students can see the assignment.
        #[serde(default, skip_serializing_if = "is_default")]
        published: bool,
        /// The slug of the assignment's group, if it has one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        group: Option<String>,
        /// Files provided to students with the assignment.
        #[serde(default, skip_serializing_if = "is_default")]
        attachments: Vec<StoredFile>,
        /// The lowercase name of the highest level of help that the tutor may give. `None` if no level is set.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        tutor_ceiling: Option<String>,
        /// Guidance for the tutor's language model.
        #[serde(default, skip_serializing_if = "is_default")]
        tutor_notes: String,
        /// The topics that the assignment covers.
        #[serde(default, skip_serializing_if = "is_default")]
        topics: Vec<String>,
        /// Whether students' names are hidden from graders until grades are posted.
        #[serde(default, skip_serializing_if = "is_default")]
        anonymous_grading: bool,
        /// Whether submitting earns all points.
        #[serde(default, skip_serializing_if = "is_default")]
        points_for_submitting: bool,
        /// Whether students can ask for a check-off in the help queue.
        #[serde(default, skip_serializing_if = "is_default")]
        check_off: bool,
        /// Whether the starter code may pass all tests.
        #[serde(default, skip_serializing_if = "is_default")]
        starter_passes: bool,
        /// The formula that students must meet before they can submit.
        #[serde(default, skip_serializing_if = "is_default")]
        prerequisite: String,
        /// The deadline for regrade requests. `None` means until the course ends.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "time")]
        regrades_until: Option<i64>,
        /// The name of the team set whose teams submit together. `None` for individual work.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        team_set: Option<String>,
        /// The names of the sections that get the assignment. Empty for everyone.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        sections: Vec<String>,
        /// The late rule, if the assignment has its own.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "crate::late_rule")]
        late_rule: Option<LateRule>,
        /// What the assignment costs, if it is a retake.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        retake: Option<Units>,
        /// Each student's time from their own start, or 0 for no limit.
        #[serde(default, skip_serializing_if = "is_default")]
        time_limit_seconds: u32,
        /// The code that starts a timed assignment. Folders, archives and bases only say that there is one.
        #[serde(default, skip_serializing_if = "is_default")]
        access_code: String,
        /// Whether students can't use the forum, practise or ask the tutor while their time runs.
        #[serde(default, skip_serializing_if = "is_default")]
        exam: bool,
    }
    /// An assignment's automatic tests.
    Checker {
        /// The slug of the assignment.
        assignment: String,
        /// The files of the tests, unpacked.
        #[serde(default, skip_serializing_if = "is_default")]
        tests: Vec<StoredFile>,
        /// The files of the tests that students can run themselves, unpacked.
        #[serde(default, skip_serializing_if = "is_default")]
        public: Vec<StoredFile>,
        /// How the results are used: `grade`, `shown` or `criteria`.
        scores: String,
        /// The tests that score each rubric criterion, by the criterion's key.
        #[serde(default, skip_serializing_if = "is_default")]
        criteria: BTreeMap<String, Vec<String>>,
        /// The score that earns all points, or 0 if it equals the assignment's points.
        #[serde(default, skip_serializing_if = "is_default", with = "points")]
        total: i64,
        /// What a solution showed the tests to be worth, or 0. New tests without `total` start with this total.
        #[serde(default, skip_serializing_if = "is_default", with = "points")]
        tests_maximum: i64,
        /// Whether the attempt with the best result counts.
        #[serde(default, skip_serializing_if = "is_default")]
        best_counts: bool,
        /// The number of results that a student can see in a day, or 0 for no limit.
        #[serde(default, skip_serializing_if = "is_default")]
        results_per_day: u32,
        /// How often a day a student can run the public tests on a runner, if not the default.
        #[serde(default, skip_serializing_if = "is_default")]
        runs_per_day: Option<u32>,
        /// The image that the tests run in, if not the runner's default.
        #[serde(default, skip_serializing_if = "is_default")]
        image: String,
        /// Whether the tests get the git history of pushed work.
        #[serde(default, skip_serializing_if = "is_default")]
        history: bool,
        /// The limit on processor time, or 0 for the runner's default.
        #[serde(default, skip_serializing_if = "is_default")]
        cpu_seconds: u32,
        /// The limit on elapsed time, or 0 for the runner's default.
        #[serde(default, skip_serializing_if = "is_default")]
        wall_seconds: u32,
        /// The limit on memory, or 0 for the runner's default.
        #[serde(default, skip_serializing_if = "is_default")]
        memory_mib: u32,
        /// The limit on processes, or 0 for the runner's default.
        #[serde(default, skip_serializing_if = "is_default")]
        processes: u32,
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
        #[serde(default, skip_serializing_if = "Option::is_none")]
        unlock: Option<Moved>,
        /// Replaces the due date.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        due: Option<Moved>,
        /// Replaces the closing date.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lock: Option<Moved>,
        /// Attempts allowed in addition to the assignment's limit.
        #[serde(default, skip_serializing_if = "is_default")]
        extra_attempts: u32,
        /// Whether the assignment's prerequisite is waived.
        #[serde(default, skip_serializing_if = "is_default")]
        admitted: bool,
        /// Whether the section is excused from the assignment.
        #[serde(default, skip_serializing_if = "is_default")]
        excused: bool,
        /// Seconds added to a quiz's time limit.
        #[serde(default, skip_serializing_if = "is_default")]
        extra_seconds: u32,
    }
    /// A question in the question bank. Its number is its position in the list.
    Item {
        /// The key in the course's folder. If empty, [`normalize`](crate::normalize()) generates one.
        #[serde(default, skip_serializing_if = "is_default")]
        key: String,
        /// Whether the question is archived. Quizzes don't draw archived questions.
        #[serde(default, skip_serializing_if = "is_default")]
        archived: bool,
        /// Whether the question was drafted by a language model and hasn't been approved yet.
        #[serde(default, skip_serializing_if = "is_default")]
        drafted: bool,
        /// Whether students may use the question for practice.
        #[serde(default, skip_serializing_if = "is_default")]
        practice: bool,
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
        #[serde(default, skip_serializing_if = "is_default")]
        key: String,
        /// The announcement's title.
        title: String,
        /// The announcement's text, in Markdown.
        #[serde(default, skip_serializing_if = "is_default")]
        body: String,
        /// When the announcement was posted in the exported course.
        #[serde(default, skip_serializing_if = "Option::is_none", with = "time")]
        posted_at: Option<i64>,
        /// The names of the sections that get the announcement, or empty for everyone.
        #[serde(default, skip_serializing_if = "is_default")]
        sections: Vec<String>,
    }
}
