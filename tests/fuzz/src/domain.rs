//! Fuzz targets for the replicated state machine: raw commands and CSV imports.

use jiff::Timestamp;
use lectern_lms::testing::{World, token};
use lectern_lms::{ApplyError, Overlay};
use lectern_proto::POINT;
use lectern_proto::internal::v1::{Command, command::Body};
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{
    AccountRights, AssignmentSettings, ChangeGradesRequest, ChangeGradesResponse, CreateAssignmentRequest,
    CreateAssignmentResponse, CreateTeamSetRequest, CreateTeamSetResponse, EnrollmentType, ImportRosterRequest,
    ImportRosterResponse, ImportTeamsRequest, ImportTeamsResponse, ImportUsersRequest, ImportUsersResponse,
    SubmissionType,
};
use lectern_tables::sis::{
    Assignment, Course, EmptyTeam, File, FillOptions, Roster, Score, Student, fill_grades, read_grades, read_people,
    read_roster, read_teams,
};
use prost::Message as _;

/// Creates a world with an administrator and one course. The course has an instructor, two students, an assignment and
/// a team set.
fn school() -> World {
    let mut world = World::new();
    let course = world.course("cs101");
    world.person("root", AccountRights { admin: true, course_creator: true, ..AccountRights::default() });
    let people =
        [("ines", EnrollmentType::Instructor), ("ada", EnrollmentType::Student), ("bob", EnrollmentType::Student)];
    for (name, kind) in people {
        let user = world.person(name, AccountRights::default());
        world.enroll(&course, &user, kind);
    }
    let settings = AssignmentSettings {
        title: "Minutes".into(),
        points_possible: 10 * POINT,
        submission_types: vec![SubmissionType::Text.into()],
        published: true,
        ..AssignmentSettings::default()
    };
    let assignment = CreateAssignmentRequest {
        course: "cs101".into(),
        slug: "hw1".into(),
        settings: Some(settings),
        ..CreateAssignmentRequest::default()
    };
    let teams = CreateTeamSetRequest { course: "cs101".into(), name: "labs".into(), ..CreateTeamSetRequest::default() };
    let created = world.run::<CreateAssignmentResponse>("ines", Body::CreateAssignment(assignment));
    created.expect("the assignment is created");
    let created = world.run::<CreateTeamSetResponse>("ines", Body::CreateTeamSet(teams));
    created.expect("the team set is created");
    world
}

/// Applies an arbitrary command as the administrator, the instructor or a student. Applying the command to two
/// identical states must give identical results, and must not cause a store error.
pub(crate) fn apply(bytes: &[u8]) {
    let Some((user_index, bytes)) = bytes.split_first() else { return };
    let Ok(mut command) = Command::decode(bytes) else { return };
    let mut world = school();
    command.version = 1;
    command.token_id = token(["root", "ines", "ada"][usize::from(*user_index) % 3]);
    command.stamped_at_ms = world.now_ms;
    command.id_seed = world.id();
    let run = || {
        let mut overlay = Overlay::new(&world.store);
        let applied = lectern_lms::apply(world.index + 1, 1, &command.encode_to_vec(), &mut overlay);
        (applied.map(|applied| (applied.outcome, applied.changes_digest)), overlay.into_changes())
    };
    let (first, second) = (run(), run());
    assert_eq!(first, second, "apply is not deterministic");
    assert!(command.body.is_none() || !matches!(first.0, Err(ApplyError::Store(_))), "{:?}", first.0);
}

/// Checks that a roster import matches its preview. Imports both the raw CSV and the CSV that `read_roster` normalized.
/// A zero byte separates the enrolments file from the users file.
pub(crate) fn roster(bytes: &[u8]) {
    let separator = bytes.iter().position(|byte| *byte == 0).unwrap_or(bytes.len());
    let (enrollments, users) = bytes.split_at(separator);
    let users = users.get(1..).unwrap_or_default();
    assert_roster_matches_preview(&ImportRosterRequest {
        course: "cs101".into(),
        enrollments_csv: enrollments.to_vec(),
        users_csv: users.to_vec(),
        ..ImportRosterRequest::default()
    });
    let file = |name: &str, bytes: &[u8]| File { name: name.into(), bytes: bytes.to_vec() };
    let others = if users.is_empty() { Vec::new() } else { vec![file("users.csv", users)] };
    let Ok(read) = read_roster(&[file("enrollments.csv", enrollments)], &others, Timestamp::UNIX_EPOCH) else { return };
    assert_roster_matches_preview(&ImportRosterRequest {
        course: "cs101".into(),
        enrollments_csv: Roster::enrollments_csv(&read.enrollments),
        users_csv: if read.people.people.is_empty() { Vec::new() } else { read.people.to_csv(|_| true) },
        partial: true,
        ..ImportRosterRequest::default()
    });
}

fn assert_roster_matches_preview(request: &ImportRosterRequest) {
    let run = |preview| {
        let request = ImportRosterRequest { preview, ..request.clone() };
        school().run::<ImportRosterResponse>("ines", Body::ImportRoster(request))
    };
    match (run(true), run(false)) {
        (Ok(previewed), Ok(imported)) => assert_eq!(previewed.rows, imported.rows),
        (previewed, imported) => assert_eq!(previewed.err(), imported.err()),
    }
}

/// Checks that a grade import matches its preview, for the whole course and for one assignment. Imports both the raw
/// CSV and the CSV that `read_grades` normalized.
pub(crate) fn grades(bytes: &[u8]) {
    let student =
        |name: &str| Student { user_id: name.into(), username: name.into(), name: name.into(), ..Student::default() };
    let hw1 = Assignment { slug: "hw1".into(), title: "Minutes".into(), possible: 10 * POINT, ..Assignment::default() };
    let course =
        Course { slug: "cs101".into(), assignments: vec![hw1.clone()], students: ["ada", "bob"].map(student).to_vec() };
    let file = File { name: "grades.csv".into(), bytes: bytes.to_vec() };
    for (assignment, named) in [("", None), ("hw1", Some(&hw1))] {
        assert_grades_match_preview(assignment, bytes);
        assert_capping_changes_only_scores(&file, &course, named);
        let read = read_grades(&file, &course, named).ok().filter(|read| !read.csv.is_empty());
        if let Some(read) = read {
            assert!(
                assert_grades_match_preview(assignment, &read.csv),
                "refused: {}",
                String::from_utf8_lossy(&read.csv)
            );
        }
    }
}

/// Fills a score above the maximum into the file. Capping must write the same cells, and leave no more to be refused.
fn assert_capping_changes_only_scores(file: &File, course: &Course, named: Option<&Assignment>) {
    let scores = [(("hw1".to_owned(), "ada".to_owned()), Score::Points(11 * POINT))].into();
    for add_columns in [false, true] {
        let export = |cap| fill_grades(file, course, named, &scores, FillOptions { cap, add_columns });
        match (export(false), export(true)) {
            (Ok(plain), Ok(capped)) => {
                assert_eq!(plain.written, capped.written);
                assert!(capped.unacceptable <= plain.unacceptable);
            }
            (plain, capped) => assert_eq!(plain.err(), capped.err()),
        }
    }
}

/// Asserts that a grade import matches its preview, and that repeating the import would change nothing. Returns true if
/// the import was accepted.
fn assert_grades_match_preview(assignment: &str, csv: &[u8]) -> bool {
    let mut school = school();
    let mut import = |preview| {
        let request = ChangeGradesRequest {
            course: "cs101".into(),
            assignment: assignment.into(),
            preview,
            what: Some(What::Csv(csv.to_vec())),
            ..ChangeGradesRequest::default()
        };
        let answer = school.run::<ChangeGradesResponse>("ines", Body::ChangeGrades(request));
        answer.map(|answer| (answer.changed, answer.unchanged))
    };
    let previewed = import(true);
    assert_eq!(import(false), previewed);
    let accepted = previewed.is_ok();
    assert_eq!(import(true), previewed.map(|(changed, unchanged)| (0, changed + unchanged)), "imported twice");
    accepted
}

/// Checks that an account import matches its preview. Imports both the raw CSV and the CSV that `read_people`
/// normalized.
pub(crate) fn people(bytes: &[u8]) {
    assert_accounts_match_preview(bytes, false);
    let file = File { name: "users.csv".into(), bytes: bytes.to_vec() };
    if let Ok(read) = read_people(&[file]) {
        assert_accounts_match_preview(&read.to_csv(|_| true), true);
    }
}

fn assert_accounts_match_preview(csv: &[u8], partial: bool) {
    let run = |preview| {
        let request = ImportUsersRequest { csv: csv.to_vec(), preview, partial };
        let answer = school().run::<ImportUsersResponse>("root", Body::ImportUsers(request));
        answer.map(|answer| answer.rows)
    };
    assert_eq!(run(true), run(false));
}

/// Checks that a team import matches its preview. Imports both the raw CSV and the CSV that `read_teams` normalized.
pub(crate) fn teams(bytes: &[u8]) {
    assert_teams_match_preview(bytes, false);
    let file = File { name: "teams.csv".into(), bytes: bytes.to_vec() };
    let ada = Student { username: "ada".into(), name: "Ada Lovelace".into(), ..Student::default() };
    let course = Course { slug: "cs101".into(), students: vec![ada], ..Course::default() };
    for (empty, prefix) in [(EmptyTeam::NoTeam, ""), (EmptyTeam::SameAsAbove, ""), (EmptyTeam::NoTeam, "t")] {
        if let Ok(read) = read_teams(&file, &course, empty, prefix) {
            assert_teams_match_preview(&read.csv, true);
        }
    }
}

fn assert_teams_match_preview(csv: &[u8], partial: bool) {
    let mut school = school();
    let mut import = |preview| {
        let (course, team_set) = ("cs101".into(), "labs".into());
        let request = ImportTeamsRequest { course, team_set, csv: csv.to_vec(), preview, partial, lower: false };
        school.run::<ImportTeamsResponse>("ines", Body::ImportTeams(request))
    };
    let previewed = import(true);
    assert_eq!(import(false), previewed);
    let again = import(true).map(|again| (again.moved, again.unchanged));
    assert_eq!(again, previewed.map(|first| (0, first.moved + first.unchanged)), "imported twice");
}
