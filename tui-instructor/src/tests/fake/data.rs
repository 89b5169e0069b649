//! Fixtures for the fake cluster: courses, people, submissions, grades and messages.

use lectern_proto::{POINT, v1};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::material;

use super::{DAY, HOUR, NOW};
use crate::grading::marking::work::Work;

const NAMES: [&str; 8] = [
    "Ada Lovelace",
    "Blaise Pascal",
    "Chen Ning",
    "Dorothy Vaughan",
    "Emmy Noether",
    "Fatima al-Fihri",
    "Gerda Philipsborn",
    "Håkan Ångström",
];

/// Returns the student with the given index. Names repeat every eight students, with a number appended.
pub fn person(index: usize) -> v1::PersonRef {
    let name = NAMES[index % NAMES.len()];
    let first = name.split(' ').next().unwrap_or_default().to_lowercase();
    let round = index / NAMES.len();
    let suffix = if round == 0 { String::new() } else { round.to_string() };
    v1::PersonRef {
        user_id: format!("u{index:02}"),
        username: format!("{}{suffix}", first.replace('å', "a")),
        name: format!("{name}{}", if round == 0 { String::new() } else { format!(" {}", round + 1) }),
    }
}

pub fn grace() -> v1::PersonRef {
    v1::PersonRef { username: "grace".into(), name: "Grace Hopper".into(), ..Default::default() }
}

/// Returns the signed-in user, an administrator who can also create courses.
pub fn me() -> v1::User {
    v1::User {
        username: "grace".into(),
        name: "Grace Hopper".into(),
        rights: Some(v1::AccountRights { admin: true, course_creator: true, ..Default::default() }),
        ..Default::default()
    }
}

/// Returns the grade that the cluster would store for `request`.
pub fn grade_from_request(request: &v1::SetGradeRequest) -> v1::Grade {
    v1::Grade {
        raw_score: Some(request.score),
        score: request.score,
        entered_score: request.score,
        feedback: request.feedback.clone(),
        grader: Some(grace()),
        graded_at_ms: NOW,
        attempt: request.attempt,
        grade_matches_current_submission: true,
        own: request.only_this_student,
        late_waived: request.waive_late,
        revision: request.base_revision + 1,
        points_possible: 10 * POINT,
        ..Default::default()
    }
}

pub fn home(busy: bool) -> v1::GetHomeResponse {
    let course = |slug: &str, title: &str, needs_grading: u32, kind: v1::EnrollmentType| v1::HomeCourse {
        slug: slug.into(),
        code: slug.to_uppercase(),
        title: title.into(),
        time_zone: "Europe/Berlin".into(),
        my_type: u32::try_from(i32::from(kind)).unwrap_or(0),
        needs_grading,
        open_threads: needs_grading / 6,
        pending_extension_requests: u32::from(needs_grading > 0),
        unread_messages: needs_grading / 9,
        open_regrades: needs_grading / 9,
        my_regrades: needs_grading / 18,
        ..Default::default()
    };
    let courses = vec![
        course("cs101", "Introduction to Programming", 18, v1::EnrollmentType::Instructor),
        course("cs240", "Data Structures", 0, v1::EnrollmentType::Ta),
    ];
    let closed = v1::ClosedCourse {
        slug: "cs310".into(),
        code: "CS 310".into(),
        title: "Operating Systems".into(),
        my_type: v1::EnrollmentType::Ta.into(),
        state: v1::EnrollmentState::Inactive.into(),
    };
    let (courses, closed) = if busy { (courses, vec![closed]) } else { (Vec::new(), Vec::new()) };
    v1::GetHomeResponse { now_ms: NOW, courses, closed, ..Default::default() }
}

pub fn course() -> v1::Course {
    v1::Course {
        course_id: "c1".into(),
        slug: "cs101".into(),
        code: "CS 101".into(),
        title: "Introduction to Programming".into(),
        term: "Autumn 2026".into(),
        time_zone: "Europe/Berlin".into(),
        state: v1::CourseState::Available.into(),
        my_type: v1::EnrollmentType::Instructor.into(),
        student_count: 20,
        grace_seconds: 60,
        ..Default::default()
    }
}

pub fn assignments() -> Vec<v1::Assignment> {
    let assignment = |number: i64, slug: &str, title: &str, points: i64, needs_grading: u32| v1::Assignment {
        assignment_id: format!("a{number}"),
        course_id: "c1".into(),
        course_slug: "cs101".into(),
        slug: slug.into(),
        settings: Some(v1::AssignmentSettings {
            title: title.into(),
            description: "Write a function, and say why it is right.".into(),
            points_possible: points * POINT,
            due_at_ms: Some(NOW + (number - 1) * 7 * DAY + 11 * HOUR),
            submission_types: vec![v1::SubmissionType::Text.into(), v1::SubmissionType::Files.into()],
            post_manually: true,
            published: number < 3,
            ..Default::default()
        }),
        counts: Some(v1::AssignmentCounts {
            students: 20,
            submitted: if needs_grading > 0 { 19 } else { 0 },
            graded: u32::from(needs_grading > 0),
            posted: 0,
            needs_grading,
        }),
        revision: 4,
        ..Default::default()
    };
    vec![
        assignment(1, "hw1", "Homework 1: Minutes and change", 10, 18),
        assignment(2, "hw2", "Homework 2: Loops and their proofs", 20, 0),
        assignment(3, "project", "Project: A program of your own", 40, 0),
    ]
}

pub fn people(students: usize) -> Vec<v1::Enrollment> {
    let staff = v1::Enrollment {
        person: Some(grace()),
        r#type: v1::EnrollmentType::Instructor.into(),
        state: v1::EnrollmentState::Active.into(),
        activated: true,
        ..Default::default()
    };
    let student = |index| v1::Enrollment {
        person: Some(person(index)),
        r#type: v1::EnrollmentType::Student.into(),
        state: if index % 4 == 3 { v1::EnrollmentState::Invited } else { v1::EnrollmentState::Active }.into(),
        section: "Section A".into(),
        email: format!("{}@example.edu", person(index).username),
        activated: index % 4 != 3,
        ..Default::default()
    };
    std::iter::once(staff).chain((0..students).map(student)).collect()
}

pub fn join_codes() -> Vec<v1::JoinCode> {
    let code = |number, label: &str, works| v1::JoinCode {
        number,
        label: label.into(),
        section: "Section A".into(),
        expires_at_ms: NOW + 7 * DAY,
        uses: 12,
        max_uses: if works { 40 } else { 0 },
        works,
        ..Default::default()
    };
    vec![code(2, "latecomers", true), code(1, "first lecture", false)]
}

pub fn tokens() -> Vec<v1::Token> {
    let token = |id: &str, name: &str, current| v1::Token {
        token_id: id.into(),
        name: name.into(),
        created_at_ms: NOW - 30 * DAY,
        expires_at_ms: NOW + 60 * DAY,
        last_used_at_ms: Some(NOW - HOUR),
        current,
    };
    vec![token("t1", "laptop", true), token("t2", "grading script", false)]
}

pub fn terms() -> Vec<v1::Term> {
    let term = |id: &str, name: &str, from: i64| v1::Term {
        term_id: id.into(),
        name: name.into(),
        starts_at_ms: Some(NOW + from * DAY),
        ends_at_ms: Some(NOW + (from + 120) * DAY),
    };
    vec![term("t1", "Spring 2026", -240), term("t2", "Autumn 2026", -80)]
}

pub fn work(user: &str) -> Work {
    if user == person(5).username {
        return Work::default();
    }
    let submission = v1::Submission {
        submission_id: format!("s-{user}"),
        attempt: 1,
        submitted_at_ms: NOW - DAY,
        text: format!("My answer is 1277 minutes.\n\nI, {user}, began with the hours, and added what was left over."),
        files: vec![
            v1::FileRef { file_id: format!("f-{user}"), name: "minutes.py".into(), size: 84, ..Default::default() },
            v1::FileRef { file_id: format!("p-{user}"), name: "proof.pdf".into(), size: 70_000, ..Default::default() },
        ],
        ..Default::default()
    };
    Work { submission, attempts: 1, ..Work::default() }
}

pub const PAGE_SIZE: usize = 50;

/// Returns one page of the gradebook. The page token is the index of the page's first student.
pub fn gradebook(students: usize, page_token: &str) -> v1::GetGradebookResponse {
    let column = |slug: &str, points: i64| v1::GradebookColumn {
        assignment_id: slug.into(),
        slug: slug.into(),
        title: slug.to_uppercase(),
        points_possible: points * POINT,
        group_id: if slug == "bonus" { String::new() } else { "g1".into() },
        in_formula: false,
    };
    let columns: Vec<_> =
        (1..=9).map(|index| column(&format!("hw{index}"), 10)).chain([column("project", 40)]).collect();
    let row = |index: usize| {
        let percent = 10_000 - 487 * i64::try_from(index % 20).unwrap_or(0);
        let levels = [("A", 9_000), ("B", 8_000), ("C", 7_000), ("D", 6_000)];
        let level = levels.into_iter().find(|(_, min_percent)| percent >= *min_percent).map_or("F", |(level, _)| level);
        v1::GradebookRow {
            student: Some(person(index)),
            cells: (0..columns.len()).map(|column| grade_cell(index, column)).collect(),
            groups: vec![v1::GroupTotal {
                group_id: "g1".into(),
                current_score: percent,
                current_possible: 10_000,
                ..Default::default()
            }],
            total: Some(v1::CourseTotal {
                current: (index != 1).then_some(percent),
                r#final: Some(percent / 2),
                current_level: level.into(),
                final_level: "F".into(),
                ..Default::default()
            }),
            ..Default::default()
        }
    };
    let first: usize = page_token.parse().unwrap_or(0);
    let next = first + PAGE_SIZE;
    v1::GetGradebookResponse {
        rows: (first..students.min(next)).map(row).collect(),
        next_page_token: if next < students { next.to_string() } else { String::new() },
        groups: vec![policy().groups.swap_remove(0)],
        columns,
        ..Default::default()
    }
}

pub fn allowances() -> v1::StudentAllowances {
    let balance = v1::AllowanceBalance { name: "late-days".into(), units: 3, extra: 0, left: 1 };
    v1::StudentAllowances { student: Some(person(0)), allowances: vec![balance] }
}

pub fn time_request() -> v1::TimeRequest {
    v1::TimeRequest {
        course_slug: "cs101".into(),
        assignment_slug: "hw1".into(),
        student: Some(person(0)),
        state: v1::TimeRequestState::Pending.into(),
        requested_at_ms: NOW - HOUR / 2,
        due_at_ms: NOW + 72 * HOUR,
        seconds: 172_800,
        reason: "I have the flu.".into(),
        ..Default::default()
    }
}

pub fn regrades() -> Vec<v1::Thread> {
    let request = |number: u64, criterion: &str, regrade: v1::Regrade| v1::Thread {
        course_slug: "cs101".into(),
        number,
        assignment_slug: "hw1".into(),
        title: "Regrade of hw1".into(),
        author: Some(person(usize::try_from(number).unwrap_or(0))),
        created_at_ms: NOW - HOUR / 4,
        unread_count: u32::from(regrade.mine),
        regrade: Some(v1::Regrade {
            criterion: criterion.into(),
            score_before: Some(7 * POINT),
            points_possible: 10 * POINT,
            ..regrade
        }),
        ..Default::default()
    };
    let active = v1::RegradeState::Active.into();
    let bob = v1::PersonRef { username: "bob".into(), name: "Bob Ross".into(), ..Default::default() };
    let decided = v1::Regrade {
        state: v1::RegradeState::Resolved.into(),
        outcome: v1::RegradeOutcome::Granted.into(),
        score_after: Some(17 * POINT / 2),
        ..Default::default()
    };
    vec![
        request(14, "", v1::Regrade { state: active, mine: true, ..Default::default() }),
        request(11, "Proof", v1::Regrade { state: active, routed_to: Some(bob), ..Default::default() }),
        request(9, "", decided),
    ]
}

pub fn grade_changes() -> Vec<v1::PastGradeChange> {
    let change = |hours_ago: i64, what: &str, grades, undone: bool| v1::PastGradeChange {
        change_id: format!("b{hours_ago}"),
        at_ms: NOW - hours_ago * HOUR,
        actor: Some(grace()),
        what: what.into(),
        grades,
        undone_at_ms: undone.then_some(NOW),
    };
    vec![change(1, "hw1: scaled, the highest is 10", 18, false), change(20, "imported from a file: hw1, hw2", 31, true)]
}

pub fn policy() -> v1::GetGradingPolicyResponse {
    let group = |id: &str, slug: &str, name: &str, weight, drop_lowest| v1::AssignmentGroup {
        group_id: id.into(),
        slug: slug.into(),
        settings: Some(v1::AssignmentGroupSettings { name: name.into(), weight, drop_lowest, ..Default::default() }),
        revision: 1,
    };
    let level = |name: &str, from| v1::GradingLevel { name: name.into(), from };
    v1::GetGradingPolicyResponse {
        policy: Some(v1::GradingPolicy {
            levels: vec![level("A", 9_000), level("B", 8_000), level("F", 0)],
            late: Some(v1::LatePolicy { deduct: 1_000, interval: v1::LateInterval::Day.into(), floor: 5_000 }),
            ..Default::default()
        }),
        groups: vec![group("g1", "homework", "Homework", 6_000, 1), group("g2", "project", "The project", 4_000, 0)],
        revision: 1,
        ..Default::default()
    }
}

/// Returns statistics for the assignment, or for the whole course if `assignment` is empty.
///
/// Course values are in hundredths of a percent. Assignment values are scores out of 10 points.
pub fn statistics(assignment: &str) -> v1::GetStatisticsResponse {
    let unit = if assignment.is_empty() { 1 } else { 10 };
    v1::GetStatisticsResponse {
        students: 20,
        count: 18,
        lowest: 2_000 * unit,
        lower_quartile: 5_500 * unit,
        median: 7_000 * unit,
        upper_quartile: 8_500 * unit,
        highest: 10_000 * unit,
        mean: 6_833 * unit,
        histogram: vec![0, 0, 1, 0, 2, 3, 2, 4, 3, 2, 1],
        points_possible: 100_000,
    }
}

fn grade_cell(student: usize, column: usize) -> v1::GradebookCell {
    match (student + column) % 5 {
        0 => v1::GradebookCell { needs_grading: true, ..Default::default() },
        1 => v1::GradebookCell { missing: true, ..Default::default() },
        2 if column == 8 => v1::GradebookCell { excused: true, ..Default::default() },
        2 => v1::GradebookCell { score: Some(75_000), late: true, dropped: column == 3, ..Default::default() },
        3 => v1::GradebookCell { score: Some(90_000), posted: true, ..Default::default() },
        _ => v1::GradebookCell::default(),
    }
}

pub fn late_work_requests() -> Vec<v1::ExtensionRequest> {
    let request = |student: usize, state: v1::ExtensionState| v1::ExtensionRequest {
        request_id: format!("r{student}"),
        course_slug: "cs101".into(),
        assignment_slug: "hw1".into(),
        requester: Some(person(student)),
        offered_at_ms: NOW - HOUR,
        state: state.into(),
        text: "Here it is.".into(),
        comment: "My train stood still for two hours.".into(),
        ..Default::default()
    };
    vec![request(1, v1::ExtensionState::Pending), request(2, v1::ExtensionState::Accepted)]
}

pub fn audit() -> Vec<v1::AuditEntry> {
    let entry = |hours_ago: i64, action: &str, before: &str, after: &str, reason: &str| v1::AuditEntry {
        audit_id: format!("e{hours_ago}"),
        at_ms: NOW - hours_ago * HOUR,
        actor: Some(grace()),
        action: action.into(),
        subject: "cs101/hw1 ada".into(),
        before: before.into(),
        after: after.into(),
        reason: reason.into(),
        index: 7,
    };
    vec![
        entry(1, "grade.set", "8", "9", "the second proof is right"),
        entry(30, "assignment.dates", "", "due 2026-11-24 23:59", ""),
    ]
}

pub fn accesses() -> Vec<v1::Access> {
    let access = |hours_ago: i64, student: usize| v1::Access {
        reader: Some(grace()),
        student: Some(person(student)),
        assignment_slug: "hw1".into(),
        first_at_ms: NOW - hours_ago * HOUR,
        last_at_ms: NOW - hours_ago * HOUR,
        ..Default::default()
    };
    vec![access(1, 0), access(26, 3)]
}

pub fn accounts() -> Vec<v1::User> {
    let user = |index: usize, state: v1::UserState| v1::User {
        user_id: person(index).user_id,
        username: person(index).username,
        name: person(index).name,
        sis_user_id: format!("s{index:03}"),
        email: format!("{}@example.edu", person(index).username),
        state: state.into(),
        rights: Some(v1::AccountRights { course_creator: index == 0, ..Default::default() }),
        ..Default::default()
    };
    vec![user(0, v1::UserState::Active), user(1, v1::UserState::Invited), user(2, v1::UserState::Suspended)]
}

pub fn thread() -> v1::Thread {
    v1::Thread {
        thread_id: "t1".into(),
        course_slug: "cs101".into(),
        number: 12,
        title: "Does 23:59 count?".into(),
        visibility: v1::ThreadVisibility::Course.into(),
        anonymous: true,
        state: v1::ThreadState::Open.into(),
        author: Some(person(0)),
        created_at_ms: NOW - 3 * HOUR,
        updated_at_ms: NOW - 2 * HOUR,
        message_count: 1,
        unread_count: 1,
        ..Default::default()
    }
}

pub fn announcement() -> v1::Announcement {
    v1::Announcement {
        announcement_id: "n1".into(),
        course_slug: "cs101".into(),
        title: "The lecture moves to room 12".into(),
        body: "From next week on. The tutorials stay where they are.".into(),
        author: Some(grace()),
        created_at_ms: NOW - DAY,
        unread: true,
        ..Default::default()
    }
}

pub fn openings() -> Vec<v1::Opening> {
    let opening =
        |student: usize, hours: i64| v1::Opening { student: Some(person(student)), opened_at_ms: NOW - hours * HOUR };
    vec![opening(0, 50), opening(1, 3), opening(2, 26)]
}

pub fn library() -> material::Library {
    let module = |id: &str, name: &str, release| v1::Module {
        module_id: id.into(),
        name: name.into(),
        position: 1,
        release_at_ms: release,
        ..Default::default()
    };
    let item = |slug: &str, title: &str, module: &str, kind: v1::MaterialKind| v1::Material {
        material_id: slug.into(),
        course_id: "c1".into(),
        slug: slug.into(),
        title: title.into(),
        kind: kind.into(),
        file: Some(v1::FileRef {
            file_id: slug.into(),
            name: format!("{slug}.pdf"),
            size: 2_500_000,
            ..Default::default()
        }),
        module_id: module.into(),
        opened_count: 14,
        ..Default::default()
    };
    material::Library {
        modules: vec![module("m1", "Week 1", None), module("m2", "Week 2", Some(NOW + 7 * DAY))],
        materials: vec![
            item("notes-1", "Values and names", "m1", v1::MaterialKind::Pdf),
            item("reading", "How to read a proof", "", v1::MaterialKind::Markdown),
        ],
    }
}

/// Returns a row of an import's preview.
pub fn import_row(line: u64, action: v1::ImportAction, subject: &str, message: &str) -> v1::ImportRow {
    v1::ImportRow { line, action: action.into(), subject: subject.into(), message: message.into() }
}

/// Returns the refusal of a change that is based on an old revision.
pub fn stale() -> Failure {
    stale_with("somebody else changed it")
}

/// Like [`stale`], with the server's own message.
pub fn stale_with(message: &str) -> Failure {
    Failure { reason: "STALE_REVISION".into(), ..Failure::local(message) }
}
