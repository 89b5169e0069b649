//! Tests how erasure, course deletion and the `own-data` export treat each table.
//!
//! [`POLICY`] must list every table. The tests check the policy against a course that has data in most tables.

use crate::fixture::files::{declare, submit_body};
use crate::fixture::{Class, HOUR_MS, cs101, on};
use crate::requests::admin::own_records;
use crate::rules::disk_purge;
use crate::store::tables::ALL_TABLES;
use crate::store::{Order, StoreExt};
use crate::tests::leaks::scene::Scene;
use crate::tests::leaks::{BOB_SECRETS, GRADER_SECRETS, QUIZ_SECRETS, STAFF_SECRETS, contains};
use Export::{Derived, Listed, Separately, Unneeded, Withheld};
use Fate::{Deleted, Kept};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Advance, IdempotencyRecord, PurgeDisks, outcome};
use lectern_proto::v1::{self, CourseState, EnrollmentState, own_field};
use std::collections::BTreeSet;

#[allow(clippy::enum_glob_use, reason = "the policy names every table")]
use crate::store::tables::Table::{self, *};

/// What happens to a table's rows when a person is erased or a course is deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    Deleted,
    /// The rows are kept, or the table has no rows that belong to a person or course. Kept rows must not contain a
    /// student's text.
    Kept,
}

/// Whether and how a table's data appears in a user's `own-data` export.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Export {
    /// The table's rows are exported directly, by the `own_records` module.
    Listed,
    /// The data is exported with the record that refers to it, or by a separate query.
    Separately,
    /// The table is an index, or is calculated from other tables.
    Derived,
    /// The data isn't exported, because it is secret or for staff only. `docs/operating/data-protection.md` must list
    /// this omission.
    Withheld,
    /// The data is not about a student.
    Unneeded,
}

/// Each entry has four parts: the fate of the rows when a person and their work are erased, the fate of the rows when
/// the course is deleted, the kind of export, and the tables that the entry covers.
const POLICY: &[(Fate, Fate, Export, &[Table])] = &[
    // Students' work and activity.
    (Deleted, Deleted, Listed, &[Submissions, Pledges, DraftRevisions, QuizAttempts, ExtensionRequests, Threads]),
    (Deleted, Deleted, Listed, &[Learners, Skills, Practice, TopicPractice, ItemsSeen, MaterialsOpened, Counted]),
    (Deleted, Deleted, Listed, &[ThreadReads, AnnouncementReads, NotificationReads, MailSent]),
    (Deleted, Deleted, Separately, &[Files, Chunks, Markings, LineComments, CheckedAttempts, Checks, CheckReports]),
    (Deleted, Deleted, Derived, &[Drafts, Uploads, UploadChunks, ChunkHolds, PledgesById, NeedsGrading]),
    (Deleted, Deleted, Derived, &[OpenQuizAttempts, RunningExams, Lessons, CheckSharers, CheckQueue]),
    (Deleted, Deleted, Derived, &[ExtensionRequestsByUser, PendingExtensionRequests, OpenRegrades, RegradesByStudent]),
    // Erasure blanks the person's messages in other users' threads. If the person was a staff member, their access
    // records are kept.
    (Kept, Deleted, Listed, &[ThreadMessages, Accesses]),
    // Grades and related administrative records. Erasure deletes the feedback.
    (Kept, Deleted, Listed, &[Grades, FinalGrades, Overrides, Announcements, SavedComments]),
    (Kept, Deleted, Listed, &[StudentAllowances]),
    (Deleted, Deleted, Listed, &[TimeRequests, LiveTickets, EndedTickets, StarterFetches]),
    (Kept, Deleted, Listed, &[TestAnswers]),
    (Deleted, Deleted, Derived, &[PendingTimeRequests, PublicRunQueue, RunQuotas]),
    (Deleted, Deleted, Separately, &[PublicRuns]),
    (Kept, Deleted, Separately, &[Teams]),
    (Kept, Deleted, Derived, &[GradebookRows, RemovedGrades, TeamsByName, TeamsByMember, Topics]),
    (Kept, Deleted, Withheld, &[BulkChanges, BulkGrades, AnonymousNumbers, AnonymousPeople, OutageExtensions]),
    (Kept, Deleted, Withheld, &[GradersOf, GradingHolds, GraderShares, Curves]),
    // Accounts. Erasure replaces the names in `Users`, `UsersByName` and `Audit`.
    (Deleted, Kept, Listed, &[MailPeople]),
    (Deleted, Kept, Separately, &[Tokens, SshKeys]),
    (Deleted, Kept, Derived, &[UsersBySis, UsersByIdentity, PendingLinks]),
    (Deleted, Kept, Derived, &[TokensByUser, TokensByGate, SshKeysByUser]),
    (Kept, Kept, Listed, &[Users, Enrollments, Usage, TeamSets]),
    (Kept, Kept, Derived, &[UsersByName, EnrollmentsByUser, MailMarks]),
    (Kept, Kept, Withheld, &[Audit]),
    // Idempotency records store responses for retries. Erasing a person or deleting a course redacts those responses.
    (Deleted, Kept, Derived, &[Idempotency]),
    (Kept, Kept, Derived, &[IdempotencyByTime, Schedule]),
    // The structure of courses.
    (Kept, Deleted, Unneeded, &[CoursesBySlug, StarterVersions, CourseBase, RoomCodes, HelpQueues]),
    (Kept, Kept, Unneeded, &[Courses, Sections, Modules, Materials, MaterialsBySlug, Assignments, AssignmentsBySlug]),
    (Kept, Kept, Unneeded, &[AssignmentCounts, AssignmentGroups, GradingPolicies, Rubrics, TeamAssignments]),
    (Kept, Kept, Unneeded, &[Items, ItemVersions, ItemBeliefs, PracticeItems, Quizzes, Checkers, CheckerVersions]),
    (Kept, Kept, Unneeded, &[JoinCodes, JoinCodesByHash, Terms, TermsByName]),
    // These rows need no cleanup, because each is deleted when its grade recalculation finishes.
    (Kept, Kept, Unneeded, &[Recalculations]),
    // Cluster-wide settings and state.
    (Kept, Kept, Unneeded, &[Cluster, Outages, ReceiptKeys, Tutors, OutcomeRounds, CheckRunners, Retention]),
    (Kept, Kept, Unneeded, &[Mailing, Gates, DiskPurge, FullDisks, RefusedCommands]),
];

/// Returns the texts that bob wrote, and the texts that the staff wrote about his work.
fn work_of_bob() -> Vec<&'static str> {
    let work =
        BOB_SECRETS.into_iter().filter(|text| !["prompt-of-the-quiz", "bob@example.org", "sis-bob"].contains(text));
    work.chain(["draft-of-bob", "comment-on-half-a-grade", "answer-that-waits-for-approval"]).collect()
}

fn tables(is_wanted: impl Fn(Fate, Fate, Export) -> bool) -> BTreeSet<Table> {
    let lines = POLICY.iter().filter(|(erasure, deletion, export, _)| is_wanted(*erasure, *deletion, *export));
    lines.flat_map(|line| line.3).copied().collect()
}

/// Returns the tables that have this text in a key or value.
fn tables_with(class: &Class, text: &str) -> BTreeSet<Table> {
    let has = |table: &Table| {
        let rows = class.world.store.prefix(*table, &[], None, Order::Ascending, usize::MAX).unwrap();
        rows.iter().any(|(key, value)| contains(key, text) || contains(value, text))
    };
    ALL_TABLES.iter().copied().filter(has).collect()
}

#[track_caller]
fn assert_gone(class: &Class, texts: &[&str]) {
    for text in texts {
        assert_eq!(tables_with(class, text), BTreeSet::new(), "`{text}` is still stored");
    }
}

fn erase(class: &mut Class, user: &str, with_work: bool) {
    class.send("root", v1::EraseUserRequest { user: user.into(), reason: "asked".into(), with_work }).unwrap();
}

fn set_state(class: &mut Class, state: CourseState, with_work: bool) {
    class.send("root", v1::UpdateCourseRequest { state: Some(state.into()), with_work, ..cs101() }).unwrap();
}

fn ask(title: &str) -> Body {
    let (title, body) = (title.into(), "Why?".into());
    let visibility = v1::ThreadVisibility::Private.into();
    Body::CreateThread(v1::CreateThreadRequest { title, body, visibility, ..cs101() })
}

/// Exports a user's own data. Returns all records, and the number of pages that they took.
fn export(class: &Class, who: &str) -> (Vec<v1::OwnRecord>, usize) {
    let (mut records, mut request) = (Vec::new(), v1::ListOwnRecordsRequest::default());
    for pages in 1.. {
        let page = class.ask(who, &request).unwrap();
        records.extend(page.records);
        request.page_token = page.next_page_token;
        if request.page_token.is_empty() {
            return (records, pages);
        }
    }
    unreachable!()
}

/// Returns a class in which Ada first submitted alone, and then submitted again in a team with Bob.
fn class_with_late_team() -> Class {
    let mut class = Class::new();
    class.send("ines", v1::CreateTeamSetRequest { name: "labs".into(), ..cs101() }).unwrap();
    let set_id = class.world.records(crate::store::tables::TeamSets).remove(0).set_id;
    let lab = class.assignment("lab", 10, |settings| {
        settings.team_set.clone_from(&set_id);
        settings.submission_types.push(v1::SubmissionType::Files.into());
    });
    class.put_raw(TeamAssignments, lab.clone().into_bytes(), set_id.into_bytes());
    class.by("ada").save_draft("lab", "draft-of-ada-alone").unwrap();
    class.submit("ada", "lab", "words-of-ada-alone", "").unwrap();
    class.by("ines").set_team("labs", "Alpha", &["ada", "bob"]).unwrap();
    class.by("ada").save_draft("lab", "draft-of-the-team").unwrap();
    class.submit("ada", "lab", "words-of-the-team", "").unwrap();
    class
}

#[test]
fn every_table_has_a_personal_data_policy() {
    for table in ALL_TABLES {
        let lines = POLICY.iter().filter(|line| line.3.contains(table)).count();
        assert_eq!(
            lines, 1,
            "Add {table:?} to POLICY. If it holds personal data, also handle it in rules/deletion and requests/own_records."
        );
    }
}

#[test]
fn data_export_reads_exactly_the_tables_marked_listed() {
    use own_records::{BY_ASSIGNMENT_AND_PERSON, BY_COURSE, BY_COURSE_AND_PERSON, BY_PERSON};
    let read = [BY_PERSON, BY_COURSE_AND_PERSON, BY_COURSE, BY_ASSIGNMENT_AND_PERSON, &[Threads, ThreadMessages]];
    assert_eq!(BTreeSet::from_iter(read.concat()), tables(|_, _, export| export == Listed));
}

#[test]
fn erasure_removes_user_from_tables_marked_deleted() {
    let mut class = Scene::new().class;
    assert!(work_of_bob().iter().all(|text| !tables_with(&class, text).is_empty()));
    erase(&mut class, "bob", true);
    class.advance(0);
    assert_gone(&class, &work_of_bob());
    assert_gone(&class, &["Name of bob", "bob@example.org", "sis-bob"]);
    let left = &tables_with(&class, &class.bob) & &tables(|erasure, _, _| erasure == Deleted);
    assert_eq!(left, BTreeSet::new());
}

#[test]
fn deleting_course_empties_tables_whose_policy_is_delete() {
    let mut class = Scene::new().class;
    class.team_up();
    class.submit_as_team("lab");
    class.set_override("hw1", "bob", v1::OverrideSettings { extra_attempts: 1, ..Default::default() });
    set_state(&mut class, CourseState::Completed, false);
    set_state(&mut class, CourseState::Deleted, true);
    class.advance(0);
    assert_gone(&class, &work_of_bob());
    assert_gone(&class, &["words-of-an-announcement", "feedback-that-is-hidden"]);
    let mut left = tables(|_, deletion, _| deletion == Deleted);
    // Expect one row to remain in `CoursesBySlug`, for the fixture's second course.
    left.retain(|table| class.world.store.len(*table) > usize::from(*table == CoursesBySlug));
    assert_eq!(left, BTreeSet::new());
}

#[test]
fn erasure_deletes_attempts_made_before_joining_team() {
    let mut class = class_with_late_team();
    erase(&mut class, "ada", true);
    class.advance(0);
    assert_gone(&class, &["words-of-ada-alone", "draft-of-ada-alone"]);
    assert!(format!("{:?}", export(&class, "bob")).contains("words-of-the-team"));
    assert_eq!(class.world.store.len(NeedsGrading), 1, "bob's part still needs a grade");
}

#[test]
fn erasing_only_team_member_deletes_team_draft() {
    let mut class = class_with_late_team();
    class.by("ines").set_team("labs", "Alpha", &["ada"]).unwrap();
    erase(&mut class, "ada", true);
    class.advance(0);
    assert_gone(&class, &["draft-of-the-team"]);
}

/// A course without submissions can be deleted without `--with-work`.
#[test]
fn deleting_course_without_submissions_deletes_threads() {
    let mut class = Class::with_hw1();
    class.world.run_with_key("ada", "key", ask("title-of-ada"));
    class.by("ada").save_draft("hw1", "draft-of-ada").unwrap();
    set_state(&mut class, CourseState::Deleted, false);
    class.advance(0);
    assert_gone(&class, &["title-of-ada", "draft-of-ada"]);
}

/// Stored data may hold the attempts that an erased person made before joining a team, and a purge that never ran.
#[test]
fn conversion_completes_old_erasures() {
    let mut class = class_with_late_team();
    class.assignment("essay", 10, |_| {});
    class.submit("bob", "essay", "kept-essay-of-bob", "").unwrap();
    let submissions = class.world.store.prefix(Submissions, &[], None, Order::Ascending, usize::MAX).unwrap();
    let (key, value) = submissions.into_iter().find(|(_, value)| contains(value, "words-of-ada-alone")).unwrap();
    erase(&mut class, "ada", true);
    erase(&mut class, "bob", false);
    class.advance(0);
    class.advance(2 * HOUR_MS);
    class.put_raw(Submissions, key, value);
    let last_purge = disk_purge::requested_index(&class.world.store).unwrap();

    class.world.convert_from(9);
    class.advance(0);
    assert_gone(&class, &["words-of-ada-alone"]);
    assert_eq!(tables_with(&class, "kept-essay-of-bob"), [Submissions].into(), "erasing bob kept his work");

    class.advance(HOUR_MS);
    assert!(disk_purge::requested_index(&class.world.store).unwrap() > last_purge);
}

/// Stored data may hold the threads and drafts of a deleted course.
#[test]
fn conversion_completes_old_deletions_of_courses() {
    let mut class = Class::with_hw1();
    class.world.run_with_key("ada", "", ask("title-of-ada"));
    class.by("ada").save_draft("hw1", "draft-of-ada").unwrap();
    class.set_course_state(CourseState::Deleted);

    class.world.convert_from(9);
    class.advance(0);
    assert_gone(&class, &["title-of-ada", "draft-of-ada"]);
}

#[test]
fn erasure_redacts_responses_stored_for_retries() {
    let mut class = Class::with_hw1();
    let rename = v1::UpdateUserRequest { user: "bob".into(), name: Some("Robert Roe".into()), ..Default::default() };
    class.world.run_with_key("root", "rename", Body::UpdateUser(rename.clone()));
    let receipt = class.world.run_with_key("ada", "submit", submit_body("hw1", "words", ""));
    assert!(tables_with(&class, "Robert Roe").contains(&Idempotency));
    erase(&mut class, "bob", false);
    class.advance(0);
    assert_gone(&class, &["Robert Roe"]);
    let repeated = class.world.run_with_key("root", "rename", Body::UpdateUser(rename));
    assert!(matches!(repeated.result, Some(outcome::Result::Refusal(it)) if it.reason == "WRONG_STATE"));
    assert_eq!(class.world.run_with_key("ada", "submit", submit_body("hw1", "words", "")), receipt);
    assert_eq!(class.world.store.len(Submissions), 1);
}

#[test]
fn disk_purge_is_requested_an_hour_after_erasure() {
    let mut class = Class::new();
    erase(&mut class, "bob", false);
    class.advance(HOUR_MS - 1);
    assert_eq!(disk_purge::requested_index(&class.world.store), Ok(0));
    class.advance(1);
    let index = disk_purge::requested_index(&class.world.store).unwrap();
    assert_ne!(index, 0);
    class.advance(5 * HOUR_MS);
    assert_eq!(disk_purge::requested_index(&class.world.store), Ok(index), "nothing was deleted since");
}

#[test]
fn deletion_on_full_disks_purges_at_once() {
    let mut class = Class::new();
    class.set_disks_full(true);
    erase(&mut class, "bob", false);
    class.advance(1);

    assert_ne!(disk_purge::requested_index(&class.world.store), Ok(0));
}

#[test]
fn manual_disk_purge_waits_for_pending_deletions() {
    let mut class = Scene::new().class;
    set_state(&mut class, CourseState::Completed, false);
    set_state(&mut class, CourseState::Deleted, true);
    let asked = class.send("", PurgeDisks { operator: "olga".into() }).unwrap();
    while disk_purge::requested_index(&class.world.store).unwrap() < asked.index {
        class.send("", Advance::default()).unwrap();
    }
    assert_gone(&class, &work_of_bob());
    assert_eq!(class.world.store.len(Chunks), 0);
}

/// Bob can still export his data after he has left the course and the course has been unpublished.
#[test]
fn hidden_courses_are_included_in_export() {
    let mut scene = Scene::new();
    let class = &mut scene.class;
    class.world.run::<v1::CreateThreadResponse>("ada", ask("title-of-ada")).unwrap();
    class.by("ines").set_enrollment_state("bob", EnrollmentState::Deleted).unwrap();
    let check = class.ask("bob", &v1::GetCheckRequest { ..on("checked") });
    assert!(format!("{check:?}").contains("output-of-bobs-check"));
    class.set_course_state(CourseState::Unpublished);

    let (records, _) = export(class, "bob");
    let text = format!("{records:?}");
    for own in BOB_SECRETS.into_iter().filter(|it| !["output-of-bobs-check", "prompt-of-the-quiz"].contains(it)) {
        assert!(text.contains(own), "`{own}` is missing");
    }
    assert!(text.contains("draft-of-bob"));
    for secret in [&STAFF_SECRETS[..], &GRADER_SECRETS, &QUIZ_SECRETS, &["title-of-ada"]].concat() {
        assert!(!text.contains(secret), "`{secret}` is exported");
    }
    let file = records.iter().flat_map(|record| &record.files).next().unwrap();
    assert!(class.can_open("bob", &file.file_id) && !class.can_open("ada", &file.file_id));
}

#[test]
fn posted_feedback_is_included_in_export() {
    let mut class = Scene::new().class;
    class.by("ines").post_grades("hw1").unwrap();
    let text = format!("{:?}", export(&class, "ada"));
    for posted in ["feedback-that-is-hidden", "comment-on-a-hidden-mark", "file-of-hidden-feedback.txt"] {
        assert!(text.contains(posted), "`{posted}` is missing");
    }
}

#[test]
fn export_has_own_and_team_drafts() {
    let class = class_with_late_team();
    let [ada, bob] = ["ada", "bob"].map(|who| format!("{:?}", export(&class, who)));
    assert!(ada.contains("draft-of-ada-alone") && ada.contains("draft-of-the-team") && ada.contains("Alpha"));
    assert!(!bob.contains("of-ada-alone"));
}

#[test]
fn export_splits_long_texts_into_pages() {
    let mut class = Class::with_hw1();
    for letter in ["a", "b", "c", "d", "e"] {
        class.submit("ada", "hw1", &letter.repeat(600_000), "").unwrap();
    }
    let (records, pages) = export(&class, "ada");
    let submissions = records.iter().filter(|record| record.kind == "submission");
    let attempts: Vec<_> = submissions.map(|record| record.fields[0].value.clone()).collect();
    assert_eq!(attempts, [1, 2, 3, 4, 5].map(|attempt| Some(own_field::Value::Number(attempt))));
    assert_eq!(pages, 4);
    for page_token in ["zz".into(), "00".into(), crate::to_hex(&class.other_course_id)] {
        let refused = class.ask("ada", &v1::ListOwnRecordsRequest { page_token });
        assert_eq!(refused, Err("INVALID_ARGUMENT".into()));
    }
}

/// Deleting course `hist1` must not redact another course's idempotency record just because it mentions `hist1.txt`.
/// This could happen because records from before release 0.3 have no course id.
#[test]
fn deletion_keeps_idempotency_records_of_other_courses() {
    let mut class = Class::new();
    class.world.enroll(&class.other_course_id, &class.ada, v1::EnrollmentType::Student);
    class.assignment("hw1", 10, |settings| settings.submission_types.push(v1::SubmissionType::Files.into()));
    let files = vec![declare("hist1.txt", b"bytes")];
    let pledge = v1::PledgeRequest { files, ..on("hw1") };
    let calls = [("pledge", Body::Pledge(pledge)), ("submit", submit_body("hw1", "words", "")), ("ask", ask("Title"))];
    let run_all = |class: &mut Class| calls.clone().map(|(key, body)| class.world.run_with_key("ada", key, body));
    let answers = run_all(&mut class);
    assert!(answers.iter().all(|answer| matches!(answer.result, Some(outcome::Result::Response(_)))));

    for (key, mut record) in
        class.world.store.records(crate::store::tables::Idempotency, (), None, Order::Ascending, usize::MAX).unwrap()
    {
        record.course_id.clear();
        class.put(Idempotency, key, &record);
    }

    let state = Some(CourseState::Deleted.into());
    let delete = v1::UpdateCourseRequest { course: "hist1".into(), state, ..Default::default() };
    class.send("root", delete).unwrap();
    class.advance(0);
    assert_eq!(run_all(&mut class), answers);
}

#[test]
fn retried_submission_succeeds_after_teammate_is_erased() {
    let content = Some(v1::PledgedContent { files: vec!["more".into()], ..Default::default() });
    let small = v1::PledgeRequest { files: vec![declare("a", b"more")], content, ..on("lab") };

    for body in [submit_body("lab", "more", ""), Body::Pledge(small)] {
        let mut class = class_with_late_team();
        class.world.run_with_key("ada", "submit", body.clone());
        assert!(tables_with(&class, "Name of bob").contains(&Idempotency));

        erase(&mut class, "bob", false);
        class.advance(0);
        assert_gone(&class, &["Name of bob"]);

        let repeated = class.world.run_with_key("ada", "submit", body);
        assert!(matches!(repeated.result, Some(outcome::Result::Response(_))));
    }
}

#[test]
fn several_erasures_share_one_scan_of_idempotency_records() {
    let mut class = Class::new();
    class.world.run_with_key("ada", "key", ask("title-of-ada"));
    // Add enough idempotency records that scanning them takes three batches. Their keys sort after Ada's.
    let caller_id = class.world.id();
    let record = IdempotencyRecord { at_ms: class.world.now_ms, ..IdempotencyRecord::default() };
    for number in 0..2_500 {
        class.put(Idempotency, format!("{caller_id}{number}").into_bytes(), &record);
    }
    erase(&mut class, "bob", false);
    erase(&mut class, "eve", false);
    let schedule = class.world.store.prefix(Schedule, &[], None, Order::Ascending, usize::MAX).unwrap();
    assert_eq!(schedule.iter().filter(|(key, _)| contains(key, "answers")).count(), 1);

    // Run one batch of the scan, so that it has already passed Ada's record when she is erased.
    class.send("", Advance::default()).unwrap();
    assert_eq!(tables_with(&class, "title-of-ada"), [Threads, Idempotency].into());
    erase(&mut class, "ada", false);
    class.advance(0);
    assert_eq!(tables_with(&class, "title-of-ada"), [Threads].into());
}

#[test]
fn erasure_keeps_draft_of_former_teammate() {
    let mut class = class_with_late_team();
    class.by("bob").save_draft("lab", "draft-of-bob").unwrap();
    class.by("ines").set_team("labs", "Alpha", &["ada"]).unwrap();
    erase(&mut class, "ada", true);
    class.advance(0);
    assert_eq!(tables_with(&class, "draft-of-bob"), [DraftRevisions].into());
}

#[test]
fn feedback_file_is_downloadable_from_hidden_course() {
    let mut class = Scene::new().class;
    class.by("ines").post_grades("hw1").unwrap();
    class.set_course_state(CourseState::Unpublished);
    let (records, _) = export(&class, "ada");
    let mut listed = records.iter().flat_map(|record| &record.files);
    let file = listed.find(|file| file.name == "file-of-hidden-feedback.txt").unwrap();
    assert_eq!(["ada", "bob", "eve"].map(|who| class.can_open(who, &file.file_id)), [true, false, false]);
}

#[test]
fn choice_of_attempt_is_included_in_export() {
    let mut class = Class::with_hw1();
    for text in ["first", "second"] {
        class.submit("ada", "hw1", text, "").unwrap();
    }
    class.by("ada").choose_attempt("hw1", 1).unwrap();
    let (records, _) = export(&class, "ada");
    let counted = records.into_iter().find(|record| record.kind == "counted_attempt").unwrap();
    let values: Vec<_> = counted.fields.into_iter().filter_map(|field| field.value).collect();
    let chosen_at = own_field::Value::TimeMs(class.world.now_ms);
    assert_eq!(values, [own_field::Value::Number(1), own_field::Value::Text("student".into()), chosen_at]);
}
