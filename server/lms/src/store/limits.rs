//! Limits on what the state machine accepts. Sizes are in bytes unless stated otherwise.

/// Maximum length of a course, material or assignment slug, in characters.
pub const SLUG_CHARS: usize = 40;
/// Maximum length of a username, in characters.
pub const USERNAME_CHARS: usize = 64;
/// Maximum size of a person's name, a title or a label.
pub const NAME_BYTES: usize = 200;
/// Maximum size of the notes for the tutor. They are part of every prompt, so they must leave room for the question.
pub const TUTOR_NOTES_BYTES: usize = 2_000;
/// Maximum size of a syllabus, description, announcement, thread message or feedback text.
pub const BODY_BYTES: usize = 64 * 1024;
/// Maximum size of a text submission or draft.
pub const TEXT_BYTES: u64 = 1024 * 1024;
/// Maximum size of a single file.
pub const FILE_BYTES: u64 = lectern_proto::MAX_FILE_BYTES;
/// Maximum total size of an upload. This limit bounds the cost of finishing or discarding an upload.
pub const UPLOAD_BYTES: u64 = lectern_proto::MAX_UPLOAD_BYTES;
/// Maximum total size of the files that an upload takes from the previous attempt. This limit bounds the cost of
/// verifying their stored copies.
pub const REUSED_BYTES: u64 = 128 * 1024 * 1024;
/// Maximum number of files in an upload.
pub const FILES_PER_UPLOAD: usize = lectern_proto::MAX_FILES;
/// Maximum size of a file name, including its path within a submitted directory.
pub const FILE_NAME_BYTES: usize = 400;
/// Maximum size of an import file.
pub const IMPORT_BYTES: usize = 4 * 1024 * 1024;
/// Maximum number of rows in an import.
pub const IMPORT_ROWS: usize = 20_000;
/// Maximum number of cells in an import. An empty cell is a single comma in the file, but takes far more in memory.
pub const IMPORT_CELLS: usize = 1_000_000;
/// Maximum number of columns in a grade import. Allows for one column per assignment, plus columns of totals added by
/// other systems.
pub const IMPORT_COLUMNS: usize = 2_000;
/// Maximum number of sections in a course.
pub const SECTIONS_PER_COURSE: usize = 200;
/// Maximum extra time that a student can get on all quizzes, in percent.
pub const EXTRA_TIME_PERCENT: u32 = 400;
/// Default quota for one student's files and text in a course.
pub const STUDENT_QUOTA: u64 = lectern_proto::DEFAULT_STUDENT_QUOTA;
/// Default quota for all files and text in a course.
pub const COURSE_QUOTA: u64 = lectern_proto::DEFAULT_COURSE_QUOTA;
/// Default grace period after a due date, in seconds.
pub const GRACE_SECONDS: u32 = lectern_proto::DEFAULT_GRACE_SECONDS;
/// Lifetime of an upload session and its pledge, in milliseconds. The lifetime is extended while chunks keep arriving.
pub const UPLOAD_WINDOW_MS: i64 = 60 * 60 * 1000;
/// The slowest supported upload speed, in bytes per millisecond.
///
/// An upload may take as long as it would at this speed, plus `UPLOAD_WINDOW_MS`.
pub const MIN_UPLOAD_BYTES_PER_MS: u64 = 8;
/// How long an idempotency record is kept, in milliseconds.
pub const IDEMPOTENCY_MS: i64 = 7 * 24 * 60 * 60 * 1000;
/// Maximum length of an idempotency key, in characters.
pub const IDEMPOTENCY_KEY_CHARS: usize = 100;
/// The number of recent revisions kept for a draft.
pub const DRAFT_REVISIONS: u64 = 50;
/// Maximum number of diverged draft revisions kept in addition to the recent ones. A revision has diverged if no later
/// revision is based on it.
pub const DIVERGED_REVISIONS: usize = 10;
/// Maximum number of open upload sessions per user and course.
pub const OPEN_UPLOADS: usize = 20;
/// Maximum number of threads that a student can start per course and hour.
pub const THREADS_PER_HOUR: u32 = 20;
/// Maximum number of messages that a student can post per hour in one course. A thread's first message counts too.
pub const MESSAGES_PER_HOUR: u32 = 100;
/// Maximum number of tokens per user.
pub const TOKENS_PER_USER: usize = 50;
/// Maximum number of ssh keys per user.
pub const SSH_KEYS_PER_USER: usize = 20;
/// Maximum number of ssh gates in a cluster.
pub const GATES: usize = 50;
/// Maximum lifetime of a session signed in through an ssh gate, in milliseconds.
pub const GATE_SIGN_IN_MS: i64 = 12 * 60 * 60 * 1000;
/// Default number of rows in a page.
pub const PAGE_ROWS: usize = 50;
/// Maximum number of rows in a page.
pub const MAX_PAGE_ROWS: usize = 500;
/// The upper limit for a score and for an assignment's points: one million points, stored in ten-thousandths of a
/// point.
pub const MAX_POINTS: i64 = 1_000_000 * lectern_proto::POINT;
/// The maximum number of tests that a result keeps.
pub const TESTS_PER_REPORT: usize = 1_000;
/// Maximum number of modules in a course.
pub const MODULES_PER_COURSE: usize = 500;
/// Maximum number of materials in a course.
pub const MATERIALS_PER_COURSE: usize = 2_000;
/// Maximum number of join codes that can ever be created for a course.
pub const JOIN_CODES_PER_COURSE: u32 = 1_000;
/// Maximum number of team sets in a course.
pub const TEAM_SETS: usize = 50;
/// Maximum number of teams in a team set.
pub const TEAMS_PER_SET: u32 = 5_000;
/// Maximum number of members in a team. Each team submission writes one record per member.
pub const TEAM_SIZE: u32 = 30;
/// Maximum number of topics on an assignment.
pub const TOPICS: usize = 20;
/// Maximum number of academic terms in a cluster.
pub const TERMS: usize = 500;
/// Maximum number of assignments in a course.
pub const ASSIGNMENTS_PER_COURSE: usize = 1_000;
/// Maximum number of questions in a course's question bank.
pub const ITEMS_PER_COURSE: usize = 10_000;
/// Maximum number of questions that a course can release for practice, without their variants.
pub const PRACTICE_ITEMS: usize = 2_000;
/// Maximum number of variants of one question, including archived ones.
pub const VARIANTS_PER_ITEM: usize = 10;
/// Maximum number of attempts per student at a quiz.
pub const QUIZ_ATTEMPTS: usize = 200;
/// How many of a student's latest attempts are examined when an assignment other than a quiz is re-evaluated.
pub const ATTEMPTS_SCANNED: usize = 200;
/// Maximum number of criteria in a rubric.
pub const CRITERIA: usize = 50;
/// Maximum number of rating levels in a criterion.
pub const RATING_LEVELS: usize = 20;
/// Maximum size of the comment on a rubric score.
pub const MARK_COMMENT_BYTES: usize = 4 * 1024;
/// Maximum number of saved comments per grader in a course. The graders' shared list has the same limit.
pub const SAVED_COMMENTS: usize = 500;
/// Maximum number of line comments on an attempt.
pub const LINE_COMMENTS: usize = 200;
/// Maximum number of assignment groups in a course.
pub const GROUPS_PER_COURSE: usize = 50;
/// Maximum number of students included in a course's statistics.
pub const STUDENTS_COUNTED: usize = 50_000;
/// Maximum number of late-work requests per student and assignment.
pub const EXTENSION_REQUESTS: usize = 20;
/// Maximum number of accesses to students' work that one request can log.
pub const NOTED_ACCESSES: usize = 1_000;
/// Maximum number of students who can be given feedback in one request.
pub const FEEDBACK_STUDENTS: usize = 200;
/// Maximum retention period for the work in a completed course, in months.
pub const RETENTION_MONTHS: u32 = 1_200;
/// The latest allowed date: the end of the year 9999, in Unix milliseconds.
pub const MAX_TIME_MS: i64 = 253_402_300_799_999;
