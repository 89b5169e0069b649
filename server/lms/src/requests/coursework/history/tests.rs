use lectern_proto::v1::{CheckerSettings, CourseState, NotificationKind, SubmissionType};

use super::*;
use crate::fixture::files::{bytes, declare};
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::rules::usage;

const WORK: (&str, &[u8]) = ("a.py", b"print(1)");

/// Returns a class in which `hw1` accepts files. The class has a third student, Carl.
fn class() -> Class {
    let mut class = Class::new();
    class.add_student("carl");
    class.assignment("hw1", 10, |settings| settings.submission_types = vec![SubmissionType::Files.into()]);
    class
}

/// Returns a class in which Ada and Bob work on `hw1` as a team.
fn team_class() -> Class {
    let mut class = class();
    class.team_up();
    update(&mut class, None, |request| request.settings.as_mut().unwrap().team_set = "labs".into()).unwrap();
    class
}

/// Advances the clock by a second and updates `hw1`. If `starter` is given, a file with that content replaces the
/// assignment's attachments.
fn update(
    class: &mut Class,
    starter: Option<&str>,
    change: impl FnOnce(&mut v1::UpdateAssignmentRequest),
) -> RunResult<()> {
    class.world.now_ms += 1_000;
    let before = class.assignment_record("hw1");
    let mut request = v1::UpdateAssignmentRequest {
        settings: before.settings,
        attachments_upload_id: starter.map(|content| class.upload("ines", &[("walk.py", content.as_bytes())])),
        revision: before.revision,
        ..on("hw1")
    };
    change(&mut request);
    class.send("ines", request).map(drop)
}

fn publish(class: &mut Class, starter: Option<&str>, published: bool) {
    update(class, starter, |request| request.settings.as_mut().unwrap().published = published).unwrap();
}

fn history_before(class: &Class, who: &str, user: &str, before: u32) -> RunResult<v1::GetHistoryResponse> {
    class.ask(who, &v1::GetHistoryRequest { user: user.into(), attempt: 0, before, ..on("hw1") })
}

fn history(class: &Class, who: &str) -> v1::GetHistoryResponse {
    history_before(class, who, "", 0).unwrap()
}

fn fetch(class: &mut Class, who: &str) {
    class.send(who, v1::MarkStarterFetchedRequest { ..on("hw1") }).unwrap();
}

/// Returns the size of the file in each starter version that `who` gets, or 0 for a version without files.
fn starter_sizes(class: &Class, who: &str) -> Vec<u64> {
    history(class, who).starters.iter().map(|it| it.files.first().map_or(0, |file| file.size)).collect()
}

/// Publishes `hw1` with a starter file of three bytes as its only version.
fn publish_starter(class: &mut Class) {
    publish(class, None, false);
    let forget = |request: &mut v1::UpdateAssignmentRequest| {
        request.settings.as_mut().unwrap().published = true;
        request.forget_starters = true;
    };
    update(class, Some("one"), forget).unwrap();
}

/// Returns the file ids of the git packs in the latest attempt of `who`.
fn packs(class: &Class, who: &str) -> Vec<String> {
    let git = history(class, who).attempts.remove(0).git.unwrap();
    git.packs.into_iter().map(|pack| pack.file_id).collect()
}

/// Builds a git push on top of the latest attempt, as `git-remote-lectern` does. Each `seed` gives a different commit.
fn next_push(class: &Class, who: &str, seed: u8) -> v1::GitPush {
    let latest = history(class, who).attempts.into_iter().next().unwrap_or_default();
    v1::GitPush {
        commit: format!("{seed:040x}"),
        follows: latest.submission_id,
        pack: Some(declare("pack", &bytes(seed, 5_000))),
        base_attempt: if latest.extendable { latest.attempt } else { 0 },
        master: false,
    }
}

/// Announces a git push with a `Pledge` request and uploads its files, without submitting. Returns the pledge's id.
fn upload(class: &mut Class, who: &str, push: v1::GitPush) -> RunResult<String> {
    let pack = bytes(u8::from_str_radix(&push.commit[38..], 16).unwrap(), 5_000);
    let request = v1::PledgeRequest { files: vec![declare(WORK.0, WORK.1)], push: Some(push), ..on("hw1") };
    let pledge = class.send(who, request)?.pledge.unwrap();
    let session = pledge.upload.unwrap();
    class.send_chunks(who, &session, &[WORK, ("pack", &pack)][..session.files.len()]);
    Ok(pledge.pledge_id)
}

fn push(class: &mut Class, who: &str, seed: u8) -> v1::SubmitResponse {
    let next = next_push(class, who, seed);
    let pledge_id = upload(class, who, next).unwrap();
    class.submit(who, "hw1", "", &pledge_id).unwrap()
}

fn used_bytes(class: &Class, user_id: &str) -> u64 {
    usage::student_bytes(&class.world.store, class.course_id(), UserId::new(user_id)).unwrap()
}

fn is_notified(class: &Class, who: &str) -> bool {
    class.view_of(who).notifications().unwrap().iter().any(|it| it.kind() == NotificationKind::Starter)
}

#[test]
fn git_pack_is_not_a_submitted_file() {
    let mut class = class();
    class.change_settings("hw1", |settings| {
        (settings.allowed_extensions, settings.max_file_bytes) = (vec!["py".into()], 100);
    });
    assert_eq!(push(&mut class, "ada", 1).submission.unwrap().files.len(), 1);
    let pack = &packs(&class, "ada")[0];
    assert_eq!(["ada", "tom", "bob"].map(|who| class.can_open(who, pack)), [true, true, false]);
    assert_eq!(history_before(&class, "bob", "ada", 0).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn chain_of_git_packs_restarts_after_twenty() {
    let mut class = class();
    let lengths = (1..=22).map(|seed| {
        push(&mut class, "ada", seed);
        packs(&class, "ada").len()
    });
    assert!(lengths.eq((1..=20).chain([1, 2])));
}

#[test]
fn history_page_ends_at_attempt_with_git_pack() {
    let mut class = class();
    push(&mut class, "ada", 1);
    push(&mut class, "ada", 2);
    class.submit_files("ada", "hw1", &[WORK]).unwrap();
    let page = |before| {
        let page = history_before(&class, "ada", "", before).unwrap();
        (page.attempts.iter().map(|it| it.attempt).collect::<Vec<_>>(), page.has_earlier)
    };
    assert_eq!([page(0), page(2)], [(vec![3, 2], true), (vec![1], false)]);
}

#[test]
fn one_of_two_simultaneous_pushes_wins() {
    let mut class = team_class();
    // In the first round, both pushes start from an empty history.
    for round in 0..2 {
        let (of_ada, of_bob) = (next_push(&class, "ada", round), next_push(&class, "bob", 10 + round));
        let ada = upload(&mut class, "ada", of_ada).unwrap();
        let bob = upload(&mut class, "bob", of_bob.clone()).unwrap();
        class.submit("ada", "hw1", "", &ada).unwrap();
        assert_eq!(class.submit("bob", "hw1", "", &bob).unwrap_err(), "STALE_REVISION");
        assert_eq!(upload(&mut class, "bob", of_bob).unwrap_err(), "STALE_REVISION");
    }
    assert_eq!(push(&mut class, "bob", 20).submission.unwrap().attempt, 3);
}

#[test]
fn new_member_continues_team_history() {
    let mut class = team_class();
    push(&mut class, "carl", 1);
    let of_carl = packs(&class, "carl");
    push(&mut class, "ada", 2);
    let of_team = packs(&class, "ada");
    assert!(!class.can_open("carl", &of_team[0]));
    class.by("ines").set_team("labs", "Alpha", &["ada", "bob", "carl"]).unwrap();
    assert_eq!(packs(&class, "carl"), of_team);
    assert!(history(&class, "carl").shared && class.can_open("carl", &of_team[0]));
    assert!(!class.can_open("ada", &of_carl[0]), "he submitted it alone");

    push(&mut class, "carl", 3);
    assert_eq!(packs(&class, "bob").len(), 1, "other owners start a new chain");
    class.by("ines").set_team("labs", "Alpha", &["ada", "carl"]).unwrap();
    push(&mut class, "ada", 4);
    assert_eq!(history(&class, "bob").attempts[0].attempt, 2);
    assert!(!history(&class, "bob").shared && !class.can_open("bob", &packs(&class, "ada")[0]));
}

#[test]
fn git_pack_uses_quota_of_student_who_pushed() {
    let mut class = team_class();
    push(&mut class, "ada", 1);
    assert_eq!([&class.ada, &class.bob].map(|user_id| used_bytes(&class, user_id)), [5_008, 0]);
}

#[test]
fn git_pack_over_quota_is_not_stored() {
    let mut class = class();
    class.change_course(|course| course.student_quota_bytes = 5_000);
    assert!(push(&mut class, "ada", 1).submission.is_some());
    assert_eq!((packs(&class, "ada").len(), used_bytes(&class, &class.ada)), (0, 8));
}

#[test]
fn git_pack_based_on_unknown_attempt_is_dropped() {
    let mut class = class();
    let next = v1::GitPush { base_attempt: 7, ..next_push(&class, "ada", 1) };
    let bad = v1::GitPush { commit: format!("--{}", &next.commit[2..]), ..next.clone() };
    assert_eq!(upload(&mut class, "ada", bad).unwrap_err(), "INVALID_ARGUMENT");
    let pledge_id = upload(&mut class, "ada", next).unwrap();
    class.submit("ada", "hw1", "", &pledge_id).unwrap();
    assert!(packs(&class, "ada").is_empty());
}

#[test]
fn accepted_late_work_keeps_its_history() {
    let mut class = team_class();
    let closes_at_ms = class.world.now_ms + HOUR_MS;
    class.change_settings("hw1", |settings| settings.lock_at_ms = Some(closes_at_ms));
    class.advance(24 * HOUR_MS);
    let request = push(&mut class, "ada", 1).extension_request.unwrap();
    assert_eq!(request.files.len(), 1);
    class.by("ines").accept_late_work(request.request_id).unwrap();
    assert!(class.can_open("bob", &packs(&class, "bob")[0]));
}

#[test]
fn anonymous_grading_hides_history_from_staff() {
    let mut class = class();
    update(&mut class, None, |request| request.settings.as_mut().unwrap().anonymous_grading = true).unwrap();
    push(&mut class, "ada", 1);
    let pack = &packs(&class, "ada")[0];
    let assignment = class.assignment_record("hw1");
    let number = anonymous::number(&class.world.store, assignment.id(), UserId::new(&class.ada)).unwrap();
    let student = anonymous::by_number(number).username;
    assert_eq!(history_before(&class, "ines", &student, 0).unwrap_err(), "WRONG_ROLE");
    assert_eq!(["ada", "ines", "tom", "root"].map(|who| class.can_open(who, pack)), [true, false, false, false]);

    class.send("ines", v1::SetGradeRequest { user: student, attempt: 1, ..on("hw1") }).unwrap();
    class.by("ines").post_grades("hw1").unwrap();
    assert!(history_before(&class, "tom", "ada", 0).is_ok() && class.can_open("tom", pack));
}

#[test]
fn tests_cannot_read_git_history_under_anonymous_grading() {
    let mut checked = CheckFixture::new(CheckerSettings { history: true, ..graded() });
    let hide_names = |request: &mut v1::UpdateAssignmentRequest| {
        let settings = request.settings.as_mut().unwrap();
        (settings.anonymous_grading, settings.post_manually) = (true, true);
    };
    assert_eq!(update(&mut checked.class, None, hide_names).unwrap_err(), "WRONG_STATE");
    checked.change("ines", graded()).unwrap();
    update(&mut checked.class, None, hide_names).unwrap();
    assert_eq!(checked.change("ines", CheckerSettings { history: true, ..graded() }).unwrap_err(), "WRONG_STATE");
}

/// Ada and Bob push identical files in different commits, so they share one check unless the tests read the git
/// history.
#[test]
fn runner_gets_git_history_only_if_enabled() {
    for history in [false, true] {
        let mut checked = CheckFixture::new(CheckerSettings { history, ..graded() });
        push(&mut checked.class, "ada", 1);
        push(&mut checked.class, "bob", 2);
        let pack = &packs(&checked.class, "ada")[0];
        assert!(!checked.class.can_open("robin", pack));
        let leases = checked.lease("robin", 9);
        assert_eq!(leases.len(), if history { 2 } else { 1 });
        assert_eq!((leases[0].history.is_some(), checked.class.can_open("robin", pack)), (history, history));
    }
}

#[test]
fn file_mode_is_kept() {
    let mut checked = CheckFixture::new(graded());
    checked.class.submit_files("bob", "hw1", &[WORK]).unwrap();
    let program = v1::FileDeclaration { executable: true, ..declare(WORK.0, WORK.1) };
    let pledge = checked.class.pledge_declared("ada", "hw1", vec![program]).unwrap();
    checked.class.send_chunks("ada", pledge.upload.as_ref().unwrap(), &[WORK]);
    let submission = checked.class.submit("ada", "hw1", "", &pledge.pledge_id).unwrap().submission.unwrap();
    assert!(submission.files[0].executable);
    assert_eq!(checked.lease("robin", 9).len(), 2, "a mode can change the result");
}

#[test]
fn personal_data_export_includes_git_packs() {
    let mut class = class();
    push(&mut class, "ada", 1);
    let (mut request, mut files) = (v1::ListOwnRecordsRequest::default(), Vec::new());
    loop {
        let page = class.ask("ada", &request).unwrap();
        files.extend(page.records.into_iter().flat_map(|record| record.files).map(|file| file.file_id));
        if page.next_page_token.is_empty() {
            break;
        }
        request.page_token = page.next_page_token;
    }
    assert!(files.contains(&packs(&class, "ada")[0]));
}

#[test]
fn erasing_user_deletes_only_their_own_git_packs() {
    let mut class = team_class();
    push(&mut class, "carl", 1);
    push(&mut class, "ada", 2);
    for user in ["carl", "ada"] {
        class.erase_with_work(user);
        class.advance(1_000);
    }
    assert_eq!(class.world.store.len(Table::Files), 2, "the team's file and pack stay");
    assert!(class.can_open("bob", &packs(&class, "bob")[0]));
}

#[test]
fn deleting_course_removes_git_packs_and_starter_files() {
    let mut class = team_class();
    update(&mut class, Some("one"), |_| {}).unwrap();
    fetch(&mut class, "ada");
    update(&mut class, Some("two"), |_| {}).unwrap();
    push(&mut class, "ada", 1);
    let closes_at_ms = class.world.now_ms + HOUR_MS;
    class.change_settings("hw1", |settings| settings.lock_at_ms = Some(closes_at_ms));
    class.advance(24 * HOUR_MS);
    assert!(push(&mut class, "carl", 2).extension_request.is_some());
    for (state, with_work) in [(CourseState::Completed, false), (CourseState::Deleted, true)] {
        class.send("root", v1::UpdateCourseRequest { state: Some(state.into()), with_work, ..cs101() }).unwrap();
    }
    class.advance(1_000);
    let emptied = [Table::Files, Table::Chunks, Table::StarterVersions, Table::StarterFetches];
    assert_eq!(emptied.map(|table| class.world.store.len(table)), [0; 4]);
}

#[test]
fn correcting_starter_files_keeps_earlier_version() {
    let mut class = class();
    class.change_settings("hw1", |settings| settings.published = false);
    update(&mut class, Some("draft with the solution"), |_| {}).unwrap();
    publish(&mut class, Some("one"), true);
    update(&mut class, Some("one"), |_| {}).unwrap();
    assert_eq!((history(&class, "ada").starters.len(), is_notified(&class, "ada")), (1, false));

    fetch(&mut class, "ada");
    update(&mut class, Some("second"), |_| {}).unwrap();
    let starters = history(&class, "ada").starters;
    assert_eq!(starters.iter().map(|it| it.files[0].size).collect::<Vec<_>>(), [3, 6]);
    assert_eq!(starters[1].since_ms, class.world.now_ms);
    assert!(is_notified(&class, "ada") && class.can_open("ada", &starters[0].files[0].file_id));

    update(&mut class, None, |request| request.forget_starters = true).unwrap();
    assert_eq!((history(&class, "ada").starters.len(), class.world.store.len(Table::Files)), (1, 1));
}

#[test]
fn replaced_starter_is_only_for_those_who_fetched_it() {
    let mut class = class();
    publish_starter(&mut class);
    assert_eq!(["ada", "tom"].map(|who| history(&class, who).needs_fetch_mark), [true, false]);
    for who in ["ada", "ada", "tom"] {
        fetch(&mut class, who);
    }
    assert_eq!((history(&class, "ada").needs_fetch_mark, class.world.store.len(Table::StarterFetches)), (false, 1));

    update(&mut class, Some("solution"), |_| {}).unwrap();
    fetch(&mut class, "bob");
    let solution = history(&class, "bob").starters.remove(0).files.remove(0).file_id;
    update(&mut class, Some("third"), |_| {}).unwrap();
    fetch(&mut class, "carl");

    let people = ["ada", "bob", "carl", "tom"];
    assert_eq!(people.map(|who| starter_sizes(&class, who)), [vec![3, 5], vec![8, 5], vec![5], vec![3, 8, 5]]);
    assert_eq!(people.map(|who| class.can_open(who, &solution)), [false, true, false, true]);
    assert_eq!(history_before(&class, "tom", "ada", 0).unwrap().starters, history(&class, "ada").starters);
}

#[test]
fn teammates_share_their_starter_versions() {
    let mut class = team_class();
    publish_starter(&mut class);
    fetch(&mut class, "ada");
    update(&mut class, Some("second"), |_| {}).unwrap();

    let starters = history(&class, "bob").starters;
    assert_eq!(starters, history(&class, "ada").starters);
    assert!(starters[1].has_own_root && class.can_open("bob", &starters[0].files[0].file_id));
    assert_eq!(starter_sizes(&class, "carl"), [6]);

    fetch(&mut class, "bob");
    class.by("ines").set_team("labs", "Alpha", &["bob"]).unwrap();
    assert_eq!(starter_sizes(&class, "bob"), [3, 6]);
}

/// The fixture's assignment has no `starter_revision`, like one that an earlier release stored.
#[test]
fn starter_of_earlier_release_counts_as_fetched() {
    let mut class = class();
    assert!(!history(&class, "ada").needs_fetch_mark);
    update(&mut class, Some("solution"), |_| {}).unwrap();
    update(&mut class, Some("third"), |_| {}).unwrap();

    assert_eq!(starter_sizes(&class, "ada"), [0, 5]);
}

#[test]
fn restored_starter_keeps_its_fetches() {
    let mut class = class();
    publish_starter(&mut class);
    for (starter, published) in [("draft", false), ("one", true)] {
        publish(&mut class, Some(starter), published);
    }
    fetch(&mut class, "ada");
    update(&mut class, Some("second"), |_| {}).unwrap();

    assert_eq!(starter_sizes(&class, "ada"), [3, 6]);
}

#[test]
fn unpublishing_keeps_starter_files_that_students_saw() {
    let mut class = class();
    class.change_settings("hw1", |settings| settings.published = false);
    publish(&mut class, Some("one"), true);
    fetch(&mut class, "ada");
    publish(&mut class, None, false);
    publish(&mut class, None, true);
    assert_eq!(starter_sizes(&class, "ada"), [3]);

    publish(&mut class, None, false);
    publish(&mut class, Some("draft with the solution"), false);
    publish(&mut class, Some("second"), true);
    assert_eq!(starter_sizes(&class, "ada"), [3, 6]);
    assert_eq!(class.world.store.len(Table::Files), 2);
}

/// Each git commit of the starter files includes `.lectern.toml`, which is generated from the assignment's settings. So
/// each version of the starter files must store those settings.
#[test]
fn starter_file_versions_include_assignment_settings() {
    let mut class = class();
    class.change_settings("hw1", |settings| settings.published = false);
    publish(&mut class, Some("one"), true);
    fetch(&mut class, "ada");
    update(&mut class, None, |request| request.settings.as_mut().unwrap().allowed_extensions = vec!["py".into()])
        .unwrap();
    assert!(!is_notified(&class, "ada"));
    // The two versions of the starter files share one stored file. Uploading the same content again must not delete it.
    update(&mut class, Some("one"), |_| {}).unwrap();
    let starters = history(&class, "ada").starters;
    assert_eq!(starters.iter().map(|it| it.allowed_extensions.len()).collect::<Vec<_>>(), [0, 1]);
    assert!(class.can_open("ada", &starters[0].files[0].file_id));
}

#[test]
fn starter_files_are_hidden_until_assignment_opens() {
    let mut class = class();
    let opens_at_ms = class.world.now_ms + HOUR_MS / 2;
    class.change_settings("hw1", |settings| settings.unlock_at_ms = Some(opens_at_ms));
    update(&mut class, Some("one"), |_| {}).unwrap();
    update(&mut class, Some("two"), |_| {}).unwrap();
    assert!(history(&class, "ada").starters.is_empty());
    class.advance(HOUR_MS);
    assert_eq!((history(&class, "ada").starters.len(), is_notified(&class, "ada")), (1, false));
}
