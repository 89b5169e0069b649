//! Sample data for the fake server: a course in mid-term, as its student Zoe sees it.

use lectern_proto::{POINT, v1};
use lectern_tui_kit::shared::{discussion, material};

use super::{DAY_MS, HOUR_MS, NOW_MS};
use crate::grades::Grades;
use crate::submissions::Attempts;
use crate::submit::sending::{PickedFile, PickedFiles};
use crate::teams::Teams;

/// Returns two teams. Zoe is in the first.
pub fn teams() -> Teams {
    let person = |name: &str| v1::PersonRef { username: name.to_lowercase(), name: name.into(), ..Default::default() };
    let team = |name: &str, members: &[&str]| v1::Team {
        team_id: format!("id-{name}"),
        name: name.into(),
        members: members.iter().map(|name| person(name)).collect(),
        revision: 1,
    };
    let (alpha, beta) = (team("Alpha", &["Zoe", "Bruno"]), team("Beta", &["Chen"]));
    let set = v1::TeamSet {
        name: "labs".into(),
        self_sign_up: true,
        teams: 2,
        mine: Some(alpha.clone()),
        ..Default::default()
    };
    Teams { set, teams: vec![alpha, beta] }
}

pub fn tokens() -> Vec<v1::Token> {
    let token = |id: &str, name: &str, current| v1::Token {
        token_id: id.into(),
        name: name.into(),
        created_at_ms: NOW_MS - 30 * DAY_MS,
        expires_at_ms: NOW_MS + 60 * DAY_MS,
        last_used_at_ms: Some(NOW_MS - HOUR_MS),
        current,
    };
    vec![token("t1", "laptop", true), token("t2", "backup script", false)]
}

/// Returns notifications of various kinds.
pub fn sample_notifications() -> Vec<v1::Notification> {
    let notification = |kind: v1::NotificationKind, title: &str, hours: i64| v1::Notification {
        id: title.into(),
        kind: kind.into(),
        course_slug: "cs101".into(),
        title: title.into(),
        at_ms: NOW_MS - hours * HOUR_MS,
        unread: hours < 20,
        count: 2,
        ..Default::default()
    };
    vec![
        v1::Notification {
            score: Some(19 * POINT / 2),
            points_possible: 10 * POINT,
            ..notification(v1::NotificationKind::Grade, "A first program", 1)
        },
        notification(v1::NotificationKind::Message, "Which functions are allowed?", 2),
        v1::Notification {
            due_at_ms: Some(NOW_MS + DAY_MS),
            ..notification(v1::NotificationKind::Dates, "Sorting a list", 3)
        },
        notification(v1::NotificationKind::Assignment, "Linked lists", 4),
        notification(v1::NotificationKind::Material, "Chapter 3", 5),
        v1::Notification { accepted: true, ..notification(v1::NotificationKind::Extension, "Hello, world", 30) },
        notification(v1::NotificationKind::Announcement, "Welcome", 40),
    ]
}

/// Returns the results of a search for the word `sort`.
pub fn search_results() -> v1::SearchResponse {
    let part = |text: &str, found| v1::SearchPart { text: text.into(), found };
    let hit = |kind: v1::SearchKind, title: &str| v1::SearchHit {
        kind: kind.into(),
        course_slug: "cs101".into(),
        title: title.into(),
        id: title.into(),
        ..Default::default()
    };
    let hits = vec![
        v1::SearchHit {
            slug: "notes".into(),
            page: 12,
            excerpt: vec![part("Merge ", false), part("sort", true), part(" is stable: equal keys keep their", false)],
            ..hit(v1::SearchKind::Material, "Lecture notes")
        },
        v1::SearchHit { slug: "hw2".into(), ..hit(v1::SearchKind::Assignment, "Sorting a list") },
        v1::SearchHit {
            thread_number: 7,
            page: 2,
            excerpt: vec![part("May I use ", false), part("sorted", true), part("()?", false)],
            ..hit(v1::SearchKind::Thread, "Which functions are allowed?")
        },
        hit(v1::SearchKind::Announcement, "Sorting is due on Friday"),
    ];
    v1::SearchResponse { hits, incomplete: true }
}

/// Returns calendar dates for two courses in different time zones. Only due dates are included unless `all` is true.
pub fn dates(all: bool) -> Vec<v1::CalendarDate> {
    let date = |course: &str, slug: &str, title: &str, kind: v1::DateKind, at_ms| v1::CalendarDate {
        kind: kind.into(),
        at_ms,
        course_slug: course.into(),
        time_zone: if course == "cs101" { "UTC".into() } else { "America/New_York".into() },
        assignment_id: slug.into(),
        assignment_slug: slug.into(),
        title: title.into(),
        ..Default::default()
    };
    let mut dates = vec![
        date("cs101", "hw2", "Sorting a list", v1::DateKind::Due, NOW_MS + 3 * HOUR_MS),
        date("ma201", "ex7", "Eigenvalues", v1::DateKind::Opens, NOW_MS + DAY_MS),
        v1::CalendarDate {
            submitted: true,
            ..date("cs101", "hw3", "Linked lists", v1::DateKind::Due, NOW_MS + 2 * DAY_MS)
        },
        date("ma201", "ex7", "Eigenvalues", v1::DateKind::Due, NOW_MS + 9 * DAY_MS),
    ];
    dates.retain(|date| all || date.kind() == v1::DateKind::Due);
    dates
}

pub fn user() -> v1::User {
    v1::User { user_id: "u1".into(), username: "zoe".into(), name: "Zoe Adelwart".into(), ..Default::default() }
}

/// Returns home screen data with courses, due work, a grade and unread items.
pub fn home() -> v1::GetHomeResponse {
    let due = |slug: &str, title: &str, due_at_ms| v1::DueItem {
        course_slug: "cs101".into(),
        assignment_slug: slug.into(),
        title: title.into(),
        due_at_ms,
        ..Default::default()
    };
    let tests = v1::TestSummary { passed: 2, failed: 3, score: 4 * POINT, max_score: 10 * POINT, ..Default::default() };
    v1::GetHomeResponse {
        now_ms: NOW_MS,
        courses: vec![
            v1::HomeCourse {
                slug: "cs101".into(),
                title: "Introduction to Programming".into(),
                my_type: 1,
                unread_announcements: 1,
                unread_messages: 2,
                ..Default::default()
            },
            v1::HomeCourse { slug: "ma201".into(), title: "Linear Algebra".into(), my_type: 1, ..Default::default() },
        ],
        due: vec![
            v1::DueItem { missing: true, ..due("hw1", "Hello, world", Some(NOW_MS - 2 * HOUR_MS)) },
            v1::DueItem { has_draft: true, ..due("hw2", "Sorting a list", Some(NOW_MS + 3 * HOUR_MS + 90_000)) },
            v1::DueItem {
                submitted: true,
                tests: Some(tests),
                ..due("hw3", "Linked lists", Some(NOW_MS + 2 * DAY_MS + 5 * HOUR_MS))
            },
            due("project", "The project: a distributed key-value store", None),
        ],
        grades: vec![v1::HomeGrade {
            course_slug: "cs101".into(),
            assignment_slug: "hw0".into(),
            title: "A first program".into(),
            score: 19 * POINT / 2,
            points_possible: 10 * POINT,
            posted_at_ms: NOW_MS - DAY_MS,
            ..Default::default()
        }],
        user: Some(user()),
        unread: vec![
            v1::UnreadItem {
                course_slug: "cs101".into(),
                thread_number: 12,
                title: "Is heap sort stable?".into(),
                at_ms: NOW_MS - HOUR_MS,
                count: 2,
                ..Default::default()
            },
            v1::UnreadItem {
                course_slug: "cs101".into(),
                announcement_id: "a1".into(),
                title: "No lecture on Friday".into(),
                at_ms: NOW_MS - DAY_MS,
                count: 1,
                ..Default::default()
            },
        ],
        closed: Vec::new(),
    }
}

/// Returns a course with a syllabus.
pub fn course() -> v1::Course {
    v1::Course {
        slug: "cs101".into(),
        title: "Introduction to Programming".into(),
        syllabus: "# What you will learn\n\nTo write programs.\n\n- Homework is due on *Fridays*.".into(),
        ..Default::default()
    }
}

/// Returns a late policy that deducts 10% a day, but never takes a score below 50%.
pub fn late_policy() -> v1::LatePolicy {
    v1::LatePolicy { deduct: 1_000, interval: v1::LateInterval::Day.into(), floor: 5_000 }
}

/// Returns the terms that `mine.late_policy` sums up.
pub fn late_terms(mine: &v1::MySubmissionState) -> Option<v1::LateTerms> {
    let policy = mine.late_policy?;
    let step = v1::LateStep { deduct: policy.deduct, every_seconds: 86_400, floor: policy.floor, ..Default::default() };
    let rule = Some(v1::LateRule { steps: vec![step], allowance: "late-days".into(), ..Default::default() });
    let payers = vec![v1::LatePayer { student: None, units: mine.late_days_left }];
    Some(v1::LateTerms { rule, payers, ..Default::default() })
}

pub fn bare_settings() -> v1::AssignmentSettings {
    v1::AssignmentSettings {
        title: "Sorting a list".into(),
        points_possible: 10 * POINT,
        submission_types: vec![v1::SubmissionType::Text.into(), v1::SubmissionType::Files.into()],
        ..Default::default()
    }
}

/// Returns four assignments: one graded, one missing, one submitted and one not started.
pub fn assignments() -> Vec<v1::Assignment> {
    let assignment = |slug: &str, title: &str, mine: v1::MySubmissionState| v1::Assignment {
        assignment_id: format!("id-{slug}"),
        course_slug: "cs101".into(),
        slug: slug.into(),
        settings: Some(v1::AssignmentSettings {
            title: title.into(),
            description: "Write a function that **sorts** a list of numbers.\n\n- It must be *stable*.\n- Say in two \
                          sentences why it is.\n\n```\ndef sort(numbers): ...\n```\n\nRead chapter 3 first."
                .into(),
            points_possible: 10 * POINT,
            allowed_attempts: 3,
            allowed_extensions: vec!["py".into(), "txt".into()],
            submission_types: vec![v1::SubmissionType::Text.into(), v1::SubmissionType::Files.into()],
            ..Default::default()
        }),
        attachments: vec![file("start.py", 2_048)],
        mine: Some(mine),
        late_terms: late_terms(&mine),
        has_checker: true,
        ..Default::default()
    };
    let mine = || v1::MySubmissionState { allowed_attempts: 3, ..Default::default() };
    vec![
        assignment("hw0", "A first program", v1::MySubmissionState { score: Some(19 * POINT / 2), ..mine() }),
        assignment(
            "hw1",
            "Hello, world",
            v1::MySubmissionState { missing: true, due_at_ms: Some(NOW_MS - 2 * HOUR_MS), ..mine() },
        ),
        assignment(
            "hw2",
            "Sorting a list",
            v1::MySubmissionState {
                attempts_used: 1,
                submitted_at_ms: Some(NOW_MS - DAY_MS),
                due_at_ms: Some(NOW_MS + 3 * HOUR_MS + 90_000),
                lock_at_ms: Some(NOW_MS + 2 * DAY_MS),
                late_policy: Some(late_policy()),
                late_days_left: Some(2),
                has_draft: true,
                ..mine()
            },
        ),
        assignment(
            "hw3",
            "Linked lists",
            v1::MySubmissionState { due_at_ms: Some(NOW_MS + 2 * DAY_MS + 5 * HOUR_MS), ..mine() },
        ),
    ]
}

/// Returns the assignment that `sample_assignment` names.
pub fn hw2() -> v1::Assignment {
    assignments().remove(2)
}

/// Returns a file reference with a fixed, recognisable digest.
pub fn file(name: &str, size: u64) -> v1::FileRef {
    v1::FileRef { file_id: format!("file-{name}"), name: name.into(), size, digest: vec![0xab; 32], executable: false }
}

/// Returns an attempt with a text and a file.
pub fn submission() -> v1::Submission {
    v1::Submission {
        submission_id: "s1".into(),
        course_slug: "cs101".into(),
        assignment_slug: "hw2".into(),
        attempt: 2,
        submitted_at_ms: NOW_MS,
        due_at_ms: Some(NOW_MS + 3 * HOUR_MS),
        text: "Merge sort is stable.".into(),
        text_digest: vec![0x1f; 32],
        files: vec![file("sort.py", 4_321)],
        comment: "The tests are in the same file.".into(),
        index: 4_711,
        term: 3,
        ..Default::default()
    }
}

pub fn attempts() -> Attempts {
    Attempts {
        attempts: vec![v1::Submission { attempt: 1, submitted_at_ms: NOW_MS - DAY_MS, ..submission() }],
        counted: v1::Counted { attempt: 1, because: v1::CountsBecause::Latest.into(), ..v1::Counted::default() },
        pledges: vec![v1::Pledge { pledge_id: "p1".into(), pledged_at_ms: NOW_MS - HOUR_MS, ..Default::default() }],
        requests: Vec::new(),
    }
}

/// Returns grades with one graded, one missing and one submitted assignment.
pub fn grades() -> Grades {
    let row = |slug: &str, title: &str, grade| v1::MyGrade {
        assignment_slug: slug.into(),
        title: title.into(),
        points_possible: 10 * POINT,
        assignment_id: format!("id-{slug}"),
        group_id: "g1".into(),
        grade,
        ..Default::default()
    };
    let grade = v1::Grade {
        score: 19 * POINT / 2,
        entered_score: 10 * POINT,
        points_deducted: POINT / 2,
        feedback: "Well done.\n\n- Names say what they mean.\n- *Test* the empty list, too.".into(),
        grader: Some(v1::PersonRef { name: "Marguerite Lindqvist".into(), ..Default::default() }),
        graded_at_ms: NOW_MS - DAY_MS,
        posted: true,
        attempt: 1,
        grade_matches_current_submission: true,
        feedback_files: vec![
            v1::FileRef { file_id: "remarks".into(), name: "remarks.pdf".into(), size: 48_200, ..Default::default() },
            v1::FileRef { file_id: "tests".into(), name: "tests.txt".into(), size: 912, ..Default::default() },
        ],
        ..Default::default()
    };
    let submitted = v1::WorkflowState::Submitted.into();
    Grades {
        what_if: None,
        unsubmitted: crate::grades::WorkStates::new(),
        rows: vec![
            row("hw0", "A first program", Some(grade)),
            v1::MyGrade { missing: true, ..row("hw1", "Hello, world", None) },
            v1::MyGrade { state: submitted, ..row("hw2", "Sorting a list", None) },
        ],
        groups: vec![v1::AssignmentGroup {
            group_id: "g1".into(),
            slug: "homework".into(),
            settings: Some(v1::AssignmentGroupSettings {
                name: "Homework".into(),
                weight: 6_000,
                drop_lowest: 1,
                ..Default::default()
            }),
            revision: 1,
        }],
        group_totals: vec![v1::GroupTotal {
            group_id: "g1".into(),
            current_score: 19 * POINT / 2,
            current_possible: 10 * POINT,
            final_score: 19 * POINT / 2,
            final_possible: 20 * POINT,
            usage: v1::GroupUse::Total.into(),
        }],
        total: v1::CourseTotal {
            current: Some(9_500),
            current_level: "A".into(),
            r#final: Some(4_750),
            final_level: "F".into(),
            ..Default::default()
        },
        policy: v1::GradingPolicy {
            levels: vec![
                v1::GradingLevel { name: "A".into(), from: 9_000 },
                v1::GradingLevel { name: "B".into(), from: 8_000 },
                v1::GradingLevel { name: "F".into(), from: 0 },
            ],
            late: Some(late_policy()),
            late_days: 3,
            ..Default::default()
        },
        late_days_left: Some(2),
        allowances: Vec::new(),
    }
}

/// Returns [`grades`] with rubric scores for the graded assignment.
pub fn grades_with_marks() -> Grades {
    let mut grades = grades();
    grades.rows[0].grade.as_mut().expect("the row has a grade").marks = rubric_scores();
    grades
}

pub fn regrades() -> Vec<v1::Thread> {
    let regrade = v1::Regrade {
        state: v1::RegradeState::Active.into(),
        score_before: Some(19 * POINT / 2),
        points_possible: 10 * POINT,
        ..Default::default()
    };
    vec![v1::Thread {
        course_slug: "cs101".into(),
        number: 14,
        assignment_slug: "hw0".into(),
        title: "Regrade of hw0".into(),
        unread_count: 1,
        regrade: Some(regrade),
        ..Default::default()
    }]
}

/// Returns the latest revision of the draft on the server.
pub fn draft() -> v1::DraftRevision {
    v1::DraftRevision {
        revision: 3,
        base_revision: 2,
        saved_at_ms: NOW_MS - HOUR_MS,
        device_label: "lab-pc-7".into(),
        text: "Merge sort is stable,\nbecause equal elements keep their order.".into(),
        text_bytes: 62,
        writer: None,
        own_revision: 0,
        apart_revisions: Vec::new(),
    }
}

/// The draft's revisions, newest first.
pub fn revisions() -> Vec<v1::DraftRevision> {
    let older =
        v1::DraftRevision { revision: 2, saved_at_ms: NOW_MS - DAY_MS, device_label: "laptop".into(), ..draft() };
    [draft(), older].map(|draft| v1::DraftRevision { text: String::new(), ..draft }).into()
}

pub fn picked_files() -> PickedFiles {
    PickedFiles {
        files: vec![
            PickedFile { name: "sort.py".into(), size: 4_321 },
            PickedFile { name: "notes.txt".into(), size: 812 },
        ],
        ..PickedFiles::default()
    }
}

/// Returns two modules and three materials: a PDF, a Markdown page and another file.
pub fn library() -> material::Library {
    let material = |slug: &str, title: &str, kind: v1::MaterialKind, module: &str, opened| v1::Material {
        slug: slug.into(),
        title: title.into(),
        kind: kind.into(),
        file: Some(file(&format!("{slug}.pdf"), 3 << 20)),
        module_id: module.into(),
        opened,
        ..Default::default()
    };
    let module = |id: &str, name: &str| v1::Module { module_id: id.into(), name: name.into(), ..Default::default() };
    material::Library {
        modules: vec![module("m1", "Week 1"), module("m2", "Week 2: sorting")],
        materials: vec![
            material("sorting", "Sorting, slowly and fast", v1::MaterialKind::Pdf, "m2", false),
            material("syllabus", "How this course works", v1::MaterialKind::Markdown, "m1", true),
            material("data", "Data for the exercises", v1::MaterialKind::Other, "", false),
        ],
    }
}

pub fn pages(first: u32, count: u32) -> v1::ReadPagesResponse {
    let text = |number: u32| match number {
        1 => {
            "# Sorting\n\nA sort is *stable* when equal elements keep their order.\n\n1. insertion sort\n2. merge sort\n"
        }
        2 => "Merge sort divides, sorts both halves, and merges them.",
        _ => "",
    };
    let numbers = first..(first + count).min(4);
    let page = |number| v1::Page { number, text: text(number).into(), scanned: number == 3 };
    v1::ReadPagesResponse { pages: numbers.map(page).collect(), total_pages: 3, ..Default::default() }
}

pub fn threads() -> Vec<v1::Thread> {
    vec![v1::Thread {
        thread_id: "t1".into(),
        course_slug: "cs101".into(),
        number: 12,
        title: "Is heap sort stable?".into(),
        visibility: v1::ThreadVisibility::Course.into(),
        state: v1::ThreadState::Answered.into(),
        updated_at_ms: NOW_MS - HOUR_MS,
        created_at_ms: NOW_MS - DAY_MS,
        message_count: 2,
        unread_count: 1,
        ..Default::default()
    }]
}

/// Returns a thread with a student's question and a staff answer.
pub fn conversation() -> discussion::Conversation {
    let person = |username: &str, name: &str| {
        Some(v1::PersonRef { username: username.into(), name: name.into(), ..Default::default() })
    };
    let message = |number: u32, author, hours: i64, body: &str| v1::ThreadMessage {
        number,
        author,
        body: body.into(),
        created_at_ms: NOW_MS - hours * HOUR_MS,
        ..Default::default()
    };
    let question =
        message(1, person("zoe", "Zoe Adelwart"), 24, "The slides say that merge sort is. Is heap sort, too?");
    let answer = message(
        2,
        person("marguerite", "Marguerite Lindqvist"),
        1,
        "No: equal elements may change places when the heap is built.\n\nTry it with `[2a, 2b, 1]`.",
    );
    let answer = v1::ThreadMessage { from_staff: true, unread: true, ..answer };
    discussion::Conversation { thread: threads().remove(0), messages: vec![question, answer] }
}

pub fn announcements() -> Vec<v1::Announcement> {
    vec![v1::Announcement {
        announcement_id: "a1".into(),
        course_slug: "cs101".into(),
        title: "No lecture on Friday".into(),
        body: "The building is closed.".into(),
        author: Some(v1::PersonRef { name: "Marguerite Lindqvist".into(), ..Default::default() }),
        created_at_ms: NOW_MS - DAY_MS,
        unread: true,
        ..Default::default()
    }]
}

/// Returns a finished check with one passed and one failed test.
pub fn check() -> v1::Check {
    let test = |name: &str, points: i64, passed, output: &str| v1::TestResult {
        name: name.into(),
        score: if passed { points * POINT } else { 0 },
        max_score: points * POINT,
        passed,
        output: output.into(),
        ..Default::default()
    };
    let tests = vec![
        test("sorts", 2, true, ""),
        test("keeps equal elements in order", 1, false, "Input:\n2a 2b 1\nExpected:\n1 2a 2b\nActual:\n1 2b 2a"),
    ];
    let report = v1::CheckReport { score: 2 * POINT, max_score: 3 * POINT, tests, ..Default::default() };
    v1::Check {
        state: v1::CheckState::Checked.into(),
        attempt: 1,
        queued_at_ms: NOW_MS - DAY_MS,
        ended_at_ms: Some(NOW_MS - DAY_MS + 4_000),
        report: Some(report),
        ..Default::default()
    }
}

/// Returns a rubric with two criteria. Only the first has levels.
pub fn rubric() -> v1::Rubric {
    let level = |key: &str, title: &str, points: i64| v1::RatingLevel {
        key: key.into(),
        title: title.into(),
        points: points * POINT,
        ..Default::default()
    };
    let criterion = |key: &str, title: &str, points: i64, levels| v1::Criterion {
        key: key.into(),
        title: title.into(),
        points: points * POINT,
        scoring: v1::Scoring::One.into(),
        levels,
        ..Default::default()
    };
    let levels = vec![level("all", "Sorts every list", 7), level("most", "Sorts most lists", 4)];
    let criteria = vec![criterion("right", "It sorts", 7, levels), criterion("why", "Why it is stable", 3, Vec::new())];
    v1::Rubric { criteria, points_possible: 10 * POINT, ..Default::default() }
}

/// Returns a score for each criterion in `rubric()`.
fn rubric_scores() -> Vec<v1::CriterionMark> {
    let mark = |index: usize, points: i64, levels: &[&str], comment: &str| {
        let criterion = rubric().criteria.remove(index);
        v1::CriterionMark {
            criterion: criterion.key,
            title: criterion.title,
            points: points * POINT,
            points_possible: criterion.points,
            level_titles: levels.iter().map(|title| (*title).to_owned()).collect(),
            comment: comment.into(),
            ..Default::default()
        }
    };
    vec![mark(0, 7, &["Sorts every list"], ""), mark(1, 2, &[], "Say what happens to equal elements.")]
}

/// Returns the explanation of a course grade that requires at least 40% in an exam. The exam has no score yet.
pub fn course_grade() -> v1::ExplainCourseGradeResponse {
    let value = |points: i64| v1::CalculatedValue { value: Some(points * POINT), ..Default::default() };
    let hurdle = v1::ExplainedCondition {
        formula: "percent(exam) >= 40".into(),
        state: v1::ConditionState::Open.into(),
        subject: "percent(exam)".into(),
        value: Some(value(0)),
        comparison: ">=".into(),
        needed: Some(value(40)),
    };
    let range = |from, to, label: &str| v1::GradeRange { from, to, label: label.into() };
    v1::ExplainCourseGradeResponse {
        total: Some(grades().total),
        next: Some(v1::ExplainedRow { label: "B".into(), conditions: vec![hurdle] }),
        open: vec!["exam".into()],
        outlook: vec![range(0, 39, "F"), range(40, 84, "B"), range(85, 100, "A")],
        columns: vec![v1::ExplainedColumn {
            name: "extra".into(),
            formula: "min(sum(bonus), 5)".into(),
            values: vec![value(5)],
            is_condition: false,
            notes: vec!["sum(bonus) (7) is capped at 5.".into()],
            unused: false,
        }],
        ..Default::default()
    }
}
