use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Advance, Outcome, Refusal, outcome};
use lectern_proto::v1::{AccountRights, UpdateUserRequest, UserState};
use prost::Message;

use super::*;
use crate::fixture::cs101;
use crate::testing::World;

/// Returns a world with the admin root and the course cs101, which has the instructor ines, the TA tom and the student
/// ada.
fn world() -> World {
    let mut world = World::new();
    world.person("root", AccountRights { admin: true, ..AccountRights::default() });
    let course_id = world.course("cs101");
    world.member(&course_id, "ines", EnrollmentType::Instructor);
    world.member(&course_id, "tom", EnrollmentType::Ta);
    world.member(&course_id, "ada", EnrollmentType::Student);
    // The first command always stores the time. Run one now, so that tests can assert that a refused command changes no
    // table.
    world.send("", Advance::default()).unwrap();
    world
}

fn roster(enrollments: &str, users: &str) -> ImportRosterRequest {
    ImportRosterRequest { enrollments_csv: enrollments.into(), users_csv: users.into(), ..cs101() }
}

fn import(world: &mut World, request: &ImportRosterRequest) -> Result<ImportRosterResponse, Refusal> {
    decode_outcome(world.run_with_key("ines", "", Body::ImportRoster(request.clone())))
}

fn decode_outcome<R: Message + Default>(outcome: Outcome) -> Result<R, Refusal> {
    match outcome.result.unwrap() {
        outcome::Result::Response(bytes) => Ok(R::decode(&*phrases::append_import_rows(bytes, &outcome.rows)).unwrap()),
        outcome::Result::Refusal(refusal) => Err(crate::testing::with_messages(refusal)),
    }
}

const USERS: &str = "user_id,login_id,first_name,last_name,email,status,password\r\n\
    s1,bob,Bob,\"Byte, Jr.\",bob@example.org,active,\r\n\
    s2,eve,=HYPERLINK(1),@SUM,eve@example.org,active,secret\r\n\
    sis-ada,ada,Another,Name,,active,\r\n\
    s3,unused,Not,Enrolled,,active,\r\n";

const ROSTER: &str = "course_id,user_id,role,section_id,status\n\
    cs101,s1,student,L1,active\n\
    CS101,s2,ta,,\n\
    ,sis-ada,Student,,active\n";

#[test]
fn roster_import_matches_its_preview() {
    let mut world = world();
    let request = roster(ROSTER, USERS);
    let before = world.store.clone();
    let preview = world.query("ines", |view| preview_roster(view, &request)).unwrap();
    assert_eq!(world.store, before);
    let response = import(&mut world, &request).unwrap();
    assert_eq!(response, preview);
    assert_eq!((response.invited, response.enrolled, response.unchanged), (2, 2, 1));
    let results: Vec<_> = response.rows.iter().map(|row| (row.line, row.action(), &*row.subject)).collect();
    assert_eq!(
        results,
        [
            (2, ImportAction::Create, "bob"),
            (3, ImportAction::Create, "eve"),
            (4, ImportAction::Unchanged, "ada"),
            (5, ImportAction::Unchanged, "unused"),
            (2, ImportAction::Create, "bob cs101"),
            (3, ImportAction::Create, "eve cs101"),
            (4, ImportAction::Unchanged, "ada cs101"),
        ]
    );
    assert!(response.rows[1].message.contains("password in the file is not used"));
    assert!(response.rows[2].message.contains("keeps its own name"));
    assert_eq!(lookup::user(&world.store, "unused").unwrap(), None, "a user without an enrolment is not invited");
    let eve = world.user_record("eve").user.unwrap();
    assert_eq!(
        (eve.name.as_str(), eve.state()),
        ("=HYPERLINK(1) @SUM", UserState::Invited),
        "formulas are stored as plain text"
    );
    assert_eq!(world.user_record("ada").user.unwrap().name, "Name of ada");
    let course = lookup::course(&world.store, "cs101").unwrap().unwrap();
    assert_eq!(course.student_count, 2);
    let enrollment = enrollment::find(&world.store, course.id(), eve.user_id()).unwrap().unwrap();
    assert_eq!((enrollment.r#type(), enrollment.state()), (EnrollmentType::Ta, EnrollmentState::Invited));
    assert_eq!(world.store.len(Table::Sections), 1);
}

#[test]
fn importing_again_changes_nothing() {
    let mut world = world();
    let request = roster(ROSTER, USERS);
    import(&mut world, &request).unwrap();
    let people = world.store.len(Table::Users);
    let audit = world.store.len(Table::Audit);
    let again = import(&mut world, &request).unwrap();
    assert_eq!((again.invited, again.enrolled, again.unchanged), (0, 0, 3));
    assert_eq!((world.store.len(Table::Users), world.store.len(Table::Audit)), (people, audit));
}

#[test]
fn suspended_account_does_not_block_import() {
    let mut world = world();
    world.suspend("ada");
    let request = roster(ROSTER, USERS);
    let response = import(&mut world, &request).unwrap();
    assert_eq!((response.enrolled, response.unchanged), (2, 1), "ada's enrolment is unchanged");
}

/// The registrar's files still list people who have left.
#[test]
fn departed_users_do_not_block_import() {
    let mut world = world();
    let users = "user_id,login_id,full_name,status\ns9,carl,Carl,deleted\n";
    let enrollments = "user_id,role,section_id,status\n\
        erased,student,,deleted\n\
        s9,student,,completed\n\
        ada,student,L1,deleted\n\
        ada,student,L2,active\n\
        tom,ta,L1,inactive\n\
        tom,ta,L2,deleted\n";
    let request = roster(enrollments, users);
    let response = import(&mut world, &request).unwrap();
    let results: Vec<_> = response.rows.iter().map(|row| (row.action(), &*row.message)).collect();
    assert_eq!(
        results,
        [
            (ImportAction::Unchanged, "has no account, and is deleted here"),
            (ImportAction::Unchanged, "is not enrolled"),
            (ImportAction::Unchanged, "is not enrolled"),
            (ImportAction::Unchanged, "has another row, which counts"),
            (ImportAction::Update, "moves to section L2"),
            (ImportAction::Update, "active becomes inactive"),
            (ImportAction::Unchanged, "has another row, which counts"),
        ]
    );
    assert_eq!(lookup::course(&world.store, "cs101").unwrap().unwrap().student_count, 1, "ada is still enrolled");
    assert_eq!(lookup::user(&world.store, "carl").unwrap(), None);
    let twice = import(&mut world, &roster("user_id,role,section_id\nada,student,L1\nada,student,L2\n", ""));
    assert_eq!(twice.unwrap_err().reason, "BAD_ROWS", "two sections for one student are rejected");
}

#[test]
fn idempotency_key_can_be_reused_only_for_identical_import() {
    let mut world = world();
    let body = |users: &str| Body::ImportRoster(roster(ROSTER, users));
    let first = world.run_with_key("ines", "k", body(USERS));
    assert_eq!(world.run_with_key("ines", "k", body(USERS)), first);
    let other = decode_outcome::<ImportRosterResponse>(world.run_with_key("ines", "k", body("user_id\n")));
    assert_eq!(other.unwrap_err().reason, "KEY_REUSED");
}

#[test]
fn reports_all_bad_rows_and_imports_nothing() {
    let mut world = world();
    let users = "user_id,login_id,full_name,email,status\n\
        s1,bob,Bob,,active\n\
        s1,carl,Carl,,active\n\
        ,=cmd,,no address,gone\n\
        sis-ada,tom,Ada,,\n";
    let enrollments = "course_id,user_id,role,status\n\
        cs101,s1,student,active\n\
        hist1,sis-ada,student,active\n\
        cs101,nobody,observer,active\n\
        cs101,sis-tom,ta,perhaps\n\
        cs101,s1,ta,active\n\
        cs101,sis-ada,student,active,surplus\n";
    let request = roster(enrollments, users);
    let before = world.store.clone();
    let refusal = import(&mut world, &request).unwrap_err();
    assert_eq!((refusal.reason.as_str(), refusal.metadata["rows"].as_str()), ("BAD_ROWS", "8"));
    let lines: Vec<_> = refusal.rows.iter().map(|row| (row.message.starts_with("users.csv"), row.line)).collect();
    let (users, enrollments) = (true, false);
    assert_eq!(
        lines,
        [
            (users, 3),
            (users, 4),
            (users, 5),
            (enrollments, 3),
            (enrollments, 4),
            (enrollments, 5),
            (enrollments, 6),
            (enrollments, 7)
        ]
    );
    for expected in ["user_id is empty", "username", "name is empty", "email"] {
        assert!(refusal.rows[1].message.contains(expected), "{expected}: {}", refusal.rows[1].message);
    }
    assert!(refusal.rows[4].message.contains("observer") && refusal.rows[4].message.contains("nobody is known"));
    assert!(refusal.rows[6].message.contains("line 2"), "{}", refusal.rows[6].message);
    assert_eq!(world.store, before);
    assert_eq!(world.query("ines", |view| preview_roster(view, &request)).unwrap_err(), "BAD_ROWS");
}

#[test]
fn import_updates_the_roles_states_and_sections_of_members() {
    let mut world = world();
    let text = "user_login_id,role,section,status\nada,ta,Lab,\ntom,ta,,inactive\nroot,student,,deleted\n";
    let response = import(&mut world, &roster(text, "")).unwrap();
    let results: Vec<_> = response.rows.iter().map(|row| (row.action(), &*row.message)).collect();
    assert_eq!(
        results,
        [
            (ImportAction::Update, "student becomes ta, moves to section Lab"),
            (ImportAction::Update, "active becomes inactive"),
            (ImportAction::Unchanged, "is not enrolled"),
        ]
    );
    assert_eq!((response.enrolled, response.unchanged), (1, 1));
    assert_eq!(lookup::course(&world.store, "cs101").unwrap().unwrap().student_count, 0);
    assert_eq!(world.store.len(Table::Sections), 1);
    let back = import(&mut world, &roster("user_id,role,status\nada,student,deleted\ntom,ta,active\n", "")).unwrap();
    let actions: Vec<_> = back.rows.iter().map(ImportRow::action).collect();
    assert_eq!(actions, [ImportAction::Delete, ImportAction::Update]);
}

#[test]
fn removing_last_instructor_requires_replacement() {
    let mut world = world();
    let refusal = import(&mut world, &roster("user_id,role\nines,student\n", "")).unwrap_err();
    assert!(refusal.rows[0].message.contains("no instructor left"));
    import(&mut world, &roster("user_id,role\nines,student\ntom,teacher\n", "")).unwrap();
    assert_eq!(import(&mut world, &roster("user_id,role\nines,teacher\n", "")).unwrap_err().reason, "WRONG_ROLE");
}

#[test]
fn imports_require_instructor_or_admin() {
    let mut world = world();
    for (username, reason) in [("tom", "WRONG_ROLE"), ("ada", "WRONG_ROLE"), ("", "NOT_SIGNED_IN")] {
        let refused = world.send(username, roster(ROSTER, USERS));
        assert_eq!(refused.unwrap_err(), reason, "{username}");
    }
    let request = ImportUsersRequest { csv: USERS.into(), ..Default::default() };
    assert_eq!(world.send("ines", request.clone()), Err("WRONG_ROLE".into()));
    assert_eq!(world.query("ines", |view| preview_users(view, &request)).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn user_import_matches_its_preview() {
    let mut world = world();
    let request = ImportUsersRequest { csv: USERS.into(), ..Default::default() };
    let preview = world.query("root", |view| preview_users(view, &request)).unwrap();
    let response = world.send("root", request.clone()).unwrap();
    assert_eq!(response, preview);
    assert_eq!((response.created, response.unchanged), (3, 1));
    let again = world.send("root", request).unwrap();
    assert_eq!((again.created, again.unchanged), (0, 4));
}

#[test]
fn preview_command_changes_nothing() {
    let mut world = world();
    let before = world.store.clone();
    import(&mut world, &ImportRosterRequest { preview: true, ..roster(ROSTER, USERS) }).unwrap();
    world.send("root", ImportUsersRequest { csv: USERS.into(), preview: true, ..Default::default() }).unwrap();
    let (before, after) = (before.len(Table::Users), world.store.len(Table::Users));
    assert_eq!(before, after);
}

#[test]
fn rejects_malformed_or_oversized_files() {
    let mut world = world();
    let missing = import(&mut world, &roster("course_id\ncs101\n", "")).unwrap_err();
    assert_eq!(missing.rows.iter().map(|row| &*row.subject).collect::<Vec<_>>(), ["user_id", "role"]);
    let mut latin = roster(ROSTER, "");
    latin.users_csv = b"user_id,login_id,full_name\ns1,bob,B\xF6b\n".to_vec();
    let refusal = import(&mut world, &latin).unwrap_err();
    assert_eq!((refusal.reason.as_str(), refusal.metadata["line"].as_str()), ("BAD_UTF8", "2"));
    let mut huge = roster(ROSTER, "");
    huge.enrollments_csv.resize(crate::store::limits::IMPORT_BYTES + 1, b'\n');
    assert_eq!(import(&mut world, &huge).unwrap_err().reason, "TOO_LARGE");
}

/// Spreadsheets save "Unicode text" as UTF-16.
#[test]
fn reads_utf16_files() {
    let mut world = world();
    let utf16 = format!("\u{feff}{ROSTER}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let request = ImportRosterRequest { enrollments_csv: utf16, ..roster("", USERS) };
    assert_eq!(import(&mut world, &request).unwrap().enrolled, 2);
}

#[test]
fn rejects_file_with_too_many_cells() {
    let mut world = world();
    let request = roster(&format!("{ROSTER}{}", ",".repeat(crate::store::limits::IMPORT_CELLS)), USERS);
    assert_eq!(import(&mut world, &request).unwrap_err().reason, "TOO_LARGE");
}

fn partial_roster(enrollments: &str, users: &str) -> ImportRosterRequest {
    ImportRosterRequest { partial: true, ..roster(enrollments, users) }
}

/// Returns the line number, action and message of each row in an import's response.
fn row_results(response: &ImportRosterResponse) -> Vec<(u64, ImportAction, &str)> {
    response.rows.iter().map(|row| (row.line, row.action(), &*row.message)).collect()
}

/// Returns the names of the user's sections.
fn sections_of_member(world: &World, username: &str) -> Vec<String> {
    let course = lookup::course(&world.store, "cs101").unwrap().unwrap();
    let user = world.user_record(username).user.unwrap();
    let enrollment = enrollment::find(&world.store, course.id(), user.id()).unwrap().unwrap();
    sections::ids(&enrollment).map(|id| sections::name(&world.store, course.id(), id).unwrap()).collect()
}

#[test]
fn partial_import_skips_and_reports_bad_rows() {
    let mut world = world();
    let users = "user_id,login_id,full_name\ns1,bob,Bob\ns2,=x,Eve\n,carl,Carl\n";
    let enrollments = "user_id,role\ns1,student\ns2,student\nnobody,student\ncarl,student\nines,student\nada,dean\n";
    let request = partial_roster(enrollments, users);
    let preview = world.query("ines", |view| preview_roster(view, &request)).unwrap();
    let response = import(&mut world, &request).unwrap();
    assert_eq!(response, preview);
    let refused: Vec<u64> =
        response.rows.iter().filter(|row| row.action() == ImportAction::Refused).map(|row| row.line).collect();
    assert_eq!(refused, [3, 3, 4, 6, 7], "{:?}", row_results(&response));
    assert_eq!((response.invited, response.enrolled), (2, 2));
    assert_eq!(world.user_record("carl").user.unwrap().sis_user_id, "");
}

#[test]
fn merges_section_rows_into_one_enrolment() {
    let mut world = world();
    let lecture = "user_id,role,section_id,section_name,limit_section_privileges\n\
        ada,student,S1,Lecture,\nada,student,S2,Lab A,\ntom,ta,S2,Lab A,true\ntom,student,S1,Lecture,\ntom,ta,S3,Lab A,true\n";
    let response = import(&mut world, &partial_roster(lecture, "")).unwrap();
    assert_eq!(
        row_results(&response),
        [
            (2, ImportAction::Update, "moves to sections Lecture, Lab A"),
            (3, ImportAction::Unchanged, "is one enrolment with line 2"),
            (4, ImportAction::Update, "moves to sections Lab A, Lab A, is limited to their section"),
            (
                5,
                ImportAction::Unchanged,
                "is ta by line 4; a person has one role in a course, which `roster role` changes"
            ),
            (6, ImportAction::Unchanged, "is one enrolment with line 4"),
        ]
    );
    assert_eq!(sections_of_member(&world, "ada"), ["Lecture", "Lab A"]);
    assert_eq!(sections_of_member(&world, "tom"), ["Lab A", "S3"], "section names stay unique");
    let again = import(&mut world, &partial_roster(lecture, "")).unwrap();
    assert_eq!(again.unchanged, 5, "{:?}", row_results(&again));

    let left = "user_id,role,section_id,status\nada,student,S2,deleted\n";
    assert_eq!(row_results(&import(&mut world, &partial_roster(left, "")).unwrap())[0].2, "moves to section Lecture");
    assert_eq!(
        row_results(&import(&mut world, &partial_roster(left, "")).unwrap())[0].2,
        "has left that section, and stays in Lecture"
    );
    let last = "user_id,role,section_id,status\nada,student,S1,deleted_last_completed\n";
    assert_eq!(row_results(&import(&mut world, &partial_roster(last, "")).unwrap())[0].2, "active becomes completed");
}

/// Also checks that a non-partial import moves the student back to a single section.
#[test]
fn limited_ta_sees_student_who_is_in_several_sections() {
    let mut world = world();
    let rows =
        "user_id,role,section_id,limit_section_privileges\nada,student,Lecture,\nada,student,Lab,\ntom,ta,Lab,true\n";
    import(&mut world, &partial_roster(rows, "")).unwrap();
    let visible = world.ask("tom", &lectern_proto::v1::ListEnrollmentsRequest { ..cs101() }).unwrap().enrollments;
    let ada = visible.iter().find(|it| it.person.as_ref().unwrap().username == "ada").unwrap();
    assert_eq!((&*ada.section, &ada.more_sections[..]), ("Lecture", &["Lab".to_owned()][..]));
    import(&mut world, &roster("user_id,role,section_id\nada,student,Lecture\n", "")).unwrap();
    assert_eq!(sections_of_member(&world, "ada"), ["Lecture"]);
}

#[test]
fn gradebook_uses_imported_surnames() {
    let users = "user_id,login_id,full_name,first_name,last_name,sortable_name,status\n\
        s1,gabo,Gabriel García Márquez,Gabriel,García Márquez,,active\n\
        s2,zoe,Zoë van der Berg,,,\"Berg, Zoë van der\",active\n\
        s3,bob,Bob Jones,,,,active\n";
    let enrollments =
        "course_id,user_id,role,status\ncs101,s1,student,active\ncs101,s2,student,active\ncs101,s3,student,active\n";
    let mut world = world();
    import(&mut world, &roster(enrollments, users)).unwrap();
    for name in ["\"García Márquez, Gabriel\"", "\"Berg, Zoë van der\"", "\"Jones, Bob\""] {
        assert!(world.gradebook_csv().contains(name), "{name}: {}", world.gradebook_csv());
    }
    let sortable_name = Some("Márquez, Gabriel".into());
    world.send("root", UpdateUserRequest { user: "gabo".into(), sortable_name, ..Default::default() }).unwrap();
    assert!(world.gradebook_csv().contains("\"Márquez, Gabriel\""));
}

#[test]
fn outcome_stores_rows_beside_the_response() {
    let mut world = world();
    let body = || Body::ImportRoster(roster(ROSTER, USERS));
    let first = world.run_with_key("ines", "key", body());
    assert_eq!(world.run_with_key("ines", "key", body()), first, "a retry returns the same response");
    let Some(outcome::Result::Response(bytes)) = &first.result else { panic!("{first:?}") };
    assert!(ImportRosterResponse::decode(&**bytes).unwrap().rows.is_empty());
    assert!(!first.rows.is_empty());
    let response = decode_outcome::<ImportRosterResponse>(first).unwrap();
    assert!(response.rows.iter().any(|row| row.message == "will be enrolled as student"), "{response:?}");
}

/// Tom stays a TA, because his existing role wins. His other row must not count as a new instructor.
#[test]
fn skipped_row_does_not_replace_last_instructor() {
    let rows = "user_id,role,status\nines,teacher,deleted\ntom,ta,active\ntom,teacher,active\n";
    let response = import(&mut world(), &partial_roster(rows, "")).unwrap();
    assert_eq!(response.rows[0].action(), ImportAction::Refused);
}

/// Each of these rows would make the TA tom a student, and leave the real student out.
#[test]
fn refuses_row_that_matches_somebody_else() {
    for (person, enrollment) in [
        ("sis-tom,sam,Sam Sample,sam@example.org", "sis-tom,sam"),
        (",tom,Thomas Sample,sample@example.org", ",tom"),
        ("sis-tom,ada,Name of ada,", "sis-tom,"),
        ("s9,unrelated,Not Enrolled,", "sis-tom,ada"),
    ] {
        let users = format!("user_id,login_id,full_name,email\n{person}\n");
        let enrollments = format!("user_id,login_id,role\n{enrollment},student\n");
        let request = partial_roster(&enrollments, &users);
        let rows = import(&mut world(), &request).unwrap().rows;
        assert_eq!(rows.last().unwrap().action(), ImportAction::Refused, "{person}");
    }
}

/// Imports a file of one row twice, with the same email address and two usernames. Returns the second account's row.
fn import_second_account(by_hand: bool) -> lectern_proto::v1::ImportRow {
    let mut world = world();
    let mut add = |login: &str, email: &str| {
        let users = format!("user_id,login_id,full_name,email\n,{login},Jo March,{email}\n");
        let enrollments = format!("user_id,login_id,role\n,{login},student\n");
        let request = ImportRosterRequest { partial: true, by_hand, ..roster(&enrollments, &users) };
        import(&mut world, &request).unwrap().rows.remove(0)
    };

    assert_eq!(add("jmarch", "jo@example.org").action(), ImportAction::Create);
    add("jo@example.org", "Jo@example.org")
}

#[test]
fn adding_by_hand_makes_no_second_account() {
    assert_eq!(import_second_account(true).action(), ImportAction::Refused);
}

#[test]
fn file_of_one_row_may_repeat_a_known_email() {
    let row = import_second_account(false);
    assert_eq!(row.action(), ImportAction::Create);
    assert!(row.message.contains("already has an account under another username"), "{row:?}");
}

#[test]
fn id_can_be_a_classmates_username() {
    let mut world = world();
    // Jon's id is Ida's username, and Kim's id is Ada's.
    let users = "user_id,login_id,full_name\n,21,Ida Sample\n21,31,Jon Other\n";
    let enrollments = "user_id,user_login_id,role\n,21,student\n21,31,student\nada,kim,ta\n";

    let response = import(&mut world, &partial_roster(enrollments, users)).unwrap();

    let created = response.rows.iter().filter(|row| row.action() == ImportAction::Create);
    assert_eq!(created.map(|row| &*row.subject).collect::<Vec<_>>(), ["21", "31", "21 cs101", "31 cs101"]);
    assert!(response.rows.iter().any(|row| row.line == 4 && row.action() == ImportAction::Refused), "{response:?}");
}
