//! Limits of what the domain takes. Numbers are bytes unless their name says otherwise.

/// Slugs of courses, materials and assignments, in characters.
pub const SLUG_CHARS: usize = 40;
/// Usernames, in characters.
pub const USERNAME_CHARS: usize = 64;
/// Names of people, titles of courses and things, labels.
pub const NAME_BYTES: usize = 200;
/// Syllabus, descriptions, announcements, thread messages, feedback.
pub const BODY_BYTES: usize = 64 * 1024;
/// A text submission or a draft.
pub const TEXT_BYTES: u64 = 1024 * 1024;
/// A single file.
pub const FILE_BYTES: u64 = lectern_proto::MAX_FILE_BYTES;
/// The files of one upload together: what finishing or dropping it costs stays bounded.
pub const UPLOAD_BYTES: u64 = lectern_proto::MAX_UPLOAD_BYTES;
/// Files of one upload.
pub const FILES_PER_UPLOAD: usize = lectern_proto::MAX_FILES;
/// A file's name, with the directories of a directory submission.
pub const FILE_NAME_BYTES: usize = 400;
/// An import file.
pub const IMPORT_BYTES: usize = 4 * 1024 * 1024;
/// Rows of an import.
pub const IMPORT_ROWS: usize = 20_000;
/// Cells of an import: an empty one takes many times the memory of its comma.
pub const IMPORT_CELLS: usize = 1_000_000;
/// Columns of an import of grades: one for each assignment, and the totals of other systems.
pub const IMPORT_COLUMNS: usize = 2_000;
/// Sections of a course.
pub const SECTIONS_PER_COURSE: usize = 200;
/// The largest extra time for all quizzes of a student, in percent.
pub const EXTRA_TIME_PERCENT: u32 = 400;
/// Bytes of files and text a student may keep in a course, by default.
pub const STUDENT_QUOTA: u64 = 1024 * 1024 * 1024;
/// Bytes of files and text in a course, by default.
pub const COURSE_QUOTA: u64 = 50 * 1024 * 1024 * 1024;
/// Grace after a due date, in seconds, by default.
pub const GRACE_SECONDS: u32 = 60;
/// An upload session, and so a pledge, lives this long, in milliseconds; longer while its chunks go on arriving.
pub const UPLOAD_WINDOW_MS: i64 = 60 * 60 * 1000;
/// Bytes that the slowest line carries in a millisecond: an upload may take as long as that, and the window.
pub const SLOWEST_LINE: u64 = 8;
/// An idempotency record, in milliseconds.
pub const IDEMPOTENCY_MS: i64 = 7 * 24 * 60 * 60 * 1000;
/// An idempotency key, in characters.
pub const IDEMPOTENCY_KEY_CHARS: usize = 100;
/// Revisions of a draft that are kept.
pub const DRAFT_REVISIONS: u64 = 50;
/// Older ones that are kept beside them, because nothing was written on them since.
pub const APART_REVISIONS: usize = 10;
/// Open upload sessions of one person in one course.
pub const OPEN_UPLOADS: usize = 20;
/// Threads that one student may start in one course within an hour.
pub const THREADS_PER_HOUR: u32 = 20;
/// Messages that one student may write in one course within an hour, those that start a thread among them.
pub const MESSAGES_PER_HOUR: u32 = 100;
/// Tokens of one person.
pub const TOKENS_PER_USER: usize = 50;
/// Ssh keys of one person.
pub const SSH_KEYS_PER_USER: usize = 20;
/// Ssh gates of a cluster.
pub const GATES: usize = 50;
/// The longest life of a sign-in through an ssh gate, in milliseconds.
pub const GATE_SIGN_IN_MS: i64 = 12 * 60 * 60 * 1000;
/// Rows of a page when none is asked for, and at most.
pub const PAGE_ROWS: usize = 50;
/// Rows of a page at most.
pub const MAX_PAGE_ROWS: usize = 500;
/// Points of an assignment and scores, in ten-thousandths: a million points.
pub const MAX_POINTS: i64 = 1_000_000 * lectern_proto::POINT;
/// The maximum number of tests that a result keeps.
pub const TESTS_PER_REPORT: usize = 1_000;
/// Modules of a course.
pub const MODULES_PER_COURSE: usize = 500;
/// Materials of a course.
pub const MATERIALS_PER_COURSE: usize = 2_000;
/// Codes with which people join one course, ever.
pub const JOIN_CODES_PER_COURSE: u32 = 1_000;
/// Team sets of a course.
pub const TEAM_SETS: usize = 50;
/// Teams of a set.
pub const TEAMS_PER_SET: u32 = 5_000;
/// Members of a team: what one of them hands in is written once for each.
pub const TEAM_SIZE: u32 = 30;
/// Topics of an assignment.
pub const TOPICS: usize = 20;
/// Terms of an installation.
pub const TERMS: usize = 500;
/// Assignments of a course.
pub const ASSIGNMENTS_PER_COURSE: usize = 1_000;
/// Items of a course's bank.
pub const ITEMS_PER_COURSE: usize = 10_000;
/// Items of a course that may be practised.
pub const PRACTICE_ITEMS: usize = 2_000;
/// Attempts of one student at a quiz.
pub const QUIZ_ATTEMPTS: usize = 200;
/// The most attempts of a student at other work that are judged again: the latest.
pub const ATTEMPTS_JUDGED: usize = 200;
/// Criteria of a rubric.
pub const CRITERIA: usize = 50;
/// Levels of a criterion.
pub const RATING_LEVELS: usize = 20;
/// The comment of one mark.
pub const MARK_COMMENT_BYTES: usize = 4 * 1024;
/// Comments that one grader keeps in a course, and as many that all of them share.
pub const SAVED_COMMENTS: usize = 500;
/// Comments on the lines of one attempt.
pub const LINE_COMMENTS: usize = 200;
/// Assignment groups of a course.
pub const GROUPS_PER_COURSE: usize = 50;
/// Students that statistics of one course look at.
pub const STUDENTS_COUNTED: usize = 50_000;
/// Extension requests of one student for one assignment.
pub const EXTENSION_REQUESTS: usize = 20;
/// Readings of work that are noted at once.
pub const NOTED_ACCESSES: usize = 1_000;
/// Students whom feedback is given to at once.
pub const FEEDBACK_STUDENTS: usize = 200;
/// The longest time for which the work of a completed course is kept before it is deleted, in months.
pub const RETENTION_MONTHS: u32 = 1_200;
/// The latest time a date may name: the end of the year 9999.
pub const MAX_TIME_MS: i64 = 253_402_300_799_999;
