use lectern_proto::POINT;
use lectern_proto::v1::{self, OverriddenDate, OverrideSettings};

use crate::fixture::late::daily;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use crate::requests::coursework::files;
use crate::requests::people::teams::import::preview_teams;

/// Returns a class whose `hw1` uses the team set `labs`. Ada and Bob are in team Alpha, and Carl has no team.
fn class() -> Class {
    let mut class = Class::new();
    class.add_student("carl");
    class.team_up();
    let due_at_ms = class.world.now_ms + HOUR_MS;
    let created = create_assignment(&mut class, "hw1", "labs", due_at_ms);
    assert_eq!(created.team_set, "labs");
    class
}

fn create_assignment(class: &mut Class, slug: &str, team_set: &str, due_at_ms: i64) -> v1::Assignment {
    let settings = v1::AssignmentSettings {
        title: "Together".into(),
        points_possible: 10 * POINT,
        due_at_ms: Some(due_at_ms),
        submission_types: vec![v1::SubmissionType::Text.into(), v1::SubmissionType::Files.into()],
        team_set: team_set.into(),
        published: true,
        ..Default::default()
    };
    class.by("ines").create_assignment(slug, settings).unwrap().assignment.unwrap()
}

fn set_team(class: &mut Class, who: &str, team: &str, members: &[&str]) -> RunResult<v1::Team> {
    set_team_at_revision(class, who, team, members, None)
}

fn set_team_at_revision(
    class: &mut Class,
    who: &str,
    team: &str,
    members: &[&str],
    base_revision: Option<u64>,
) -> RunResult<v1::Team> {
    let request = v1::SetTeamRequest {
        team_set: "labs".into(),
        team: team.into(),
        members: members.iter().map(|name| (*name).to_owned()).collect(),
        base_revision,
        ..cs101()
    };
    Ok(class.send(who, request)?.team.unwrap())
}

fn allow_sign_up(class: &mut Class, max_size: Option<u32>) {
    let request = v1::UpdateTeamSetRequest { team_set: "labs".into(), max_size, self_sign_up: Some(true), ..cs101() };
    class.send("ines", request).unwrap();
}

fn join(class: &mut Class, who: &str, team: &str) -> RunResult<v1::Team> {
    Ok(class.send(who, v1::JoinTeamRequest { team_set: "labs".into(), team: team.into(), ..cs101() })?.team.unwrap())
}

fn leave(class: &mut Class, who: &str) -> RunResult<v1::LeaveTeamResponse> {
    class.send(who, v1::LeaveTeamRequest { team_set: "labs".into(), ..cs101() })
}

/// Returns the text of the attempt that counts for each student.
fn texts<const N: usize>(class: &Class, students: [&str; N]) -> [String; N] {
    students.map(|who| get_submission(class, who, "").unwrap().submission.unwrap().text)
}

fn submit(class: &mut Class, who: &str, text: &str) -> RunResult<v1::Submission> {
    Ok(class.submit(who, "hw1", text, "")?.submission.unwrap())
}

fn get_submission(class: &Class, who: &str, user: &str) -> RunResult<v1::GetSubmissionResponse> {
    class.view_of(who).submission_of("hw1", user)
}

/// Grades `user` on `hw1`, and returns the usernames of the teammates who also got the grade.
fn grade(class: &mut Class, user: &str, score: i64, change: impl FnOnce(&mut v1::SetGradeRequest)) -> Vec<String> {
    let attempts = get_submission(class, "ines", user).map_or(0, |read| read.counted.unwrap().attempt);
    let mut request = class.grade_request("hw1", user, attempts, score);
    change(&mut request);
    class.send("ines", request).unwrap().also.into_iter().map(|person| person.username).collect()
}

fn score(class: &Class, who: &str) -> Option<i64> {
    let grade = get_submission(class, who, "").ok()?.submission?.grade?;
    Some(grade.score / POINT)
}

#[test]
fn submission_is_shared_with_all_members() {
    let mut class = class();
    let submitted = class.submit_files("ada", "hw1", &[("plan.txt", b"a plan")]).unwrap().submission.unwrap();
    submit(&mut class, "bob", "our words").unwrap();
    for who in ["ada", "bob"] {
        let response = get_submission(&class, who, "").unwrap();
        let submission = response.submission.unwrap();
        assert_eq!((response.attempts, submission.attempt, &*submission.text), (2, 2, "our words"), "{who}");
        assert_eq!(submission.submitter.unwrap().username, who);
        let members: Vec<_> = submission.team.unwrap().members.into_iter().map(|it| it.username).collect();
        assert_eq!(members, ["ada", "bob"]);
        let file = &submitted.files[0].file_id;
        assert!(class.can_open(who, file), "{who} reads the files");
    }
    assert_eq!(get_submission(&class, "carl", "").unwrap_err(), "NOT_FOUND");
    let file = &submitted.files[0].file_id;
    assert_eq!(class.world.query("carl", |view| files::open_file(view, file)).unwrap_err(), "NOT_FOUND");
}

/// The pledged files arrive after a teammate has submitted. They take the pledge's earlier time, so the teammate's
/// submission remains the newest.
#[test]
fn older_pledge_does_not_replace_newer_submission() {
    let mut class = class();
    let pledge_id = class.pledge_and_send("ada", "hw1");
    class.world.now_ms += 1_000;
    submit(&mut class, "bob", "newer").unwrap();
    let arrived = class.submit("ada", "hw1", "", &pledge_id).unwrap();
    assert_eq!((arrived.submission.unwrap().attempt, arrived.counted.unwrap().attempt), (2, 1));
    for who in ["ada", "bob"] {
        let response = get_submission(&class, who, "").unwrap();
        assert_eq!((response.attempts, &*response.submission.unwrap().text), (2, "newer"), "{who}");
    }
}

#[test]
fn team_grade_can_be_overridden_per_member() {
    let mut class = class();
    submit(&mut class, "ada", "our words").unwrap();
    let waiting = |class: &Class| {
        let request = v1::ListSubmissionsRequest { needs_grading: true, ..cs101() };
        let queue = class.ask("ines", &request).unwrap().submissions;
        queue.into_iter().map(|row| row.submitter.unwrap().username).collect::<Vec<_>>()
    };
    assert_eq!(waiting(&class), ["ada"], "a team is queued for grading once");
    assert_eq!(grade(&mut class, "ada", 8, |_| {}), ["bob"]);
    assert_eq!(waiting(&class), [""; 0]);
    assert_eq!((score(&class, "ada"), score(&class, "bob")), (Some(8), Some(8)));
    assert_eq!(grade(&mut class, "bob", 5, |request| request.only_this_student = true), [""; 0]);
    assert_eq!((score(&class, "ada"), score(&class, "bob")), (Some(8), Some(5)));
    assert_eq!(grade(&mut class, "ada", 9, |_| {}), [""; 0], "bob's individual grade is kept");
    assert_eq!(grade(&mut class, "bob", 7, |_| {}), ["ada"], "bob can be graded with the team again");
    assert_eq!((score(&class, "ada"), score(&class, "bob")), (Some(7), Some(7)));
}

#[test]
fn rubric_scores_and_comments_are_shared_by_members() {
    let mut class = class();
    let criterion = v1::Criterion { key: "all".into(), title: "All".into(), points: 10 * POINT, ..Default::default() };
    class.send("ines", v1::SetRubricRequest { criteria: vec![criterion], ..on("hw1") }).unwrap();
    submit(&mut class, "ada", "our words").unwrap();
    for (user, base_revision, points) in [("ada", 0, 8), ("bob", 1, 6)] {
        let mark = v1::MarkChange {
            criterion: "all".into(),
            base_revision,
            points: Some(points * POINT),
            ..Default::default()
        };
        let request = v1::SetMarksRequest { user: user.into(), attempt: 1, marks: vec![mark], ..on("hw1") };
        class.send("ines", request).unwrap();
        assert_eq!((score(&class, "ada"), score(&class, "bob")), (Some(points), Some(points)));
    }
    let comment =
        v1::CommentOnLineRequest { user: "bob".into(), attempt: 1, line: 1, text: "Whose?".into(), ..on("hw1") };
    class.send("ines", comment).unwrap();
    for who in ["ada", "bob"] {
        assert_eq!(get_submission(&class, who, "").unwrap().submission.unwrap().line_comments.len(), 1, "{who}");
    }
}

/// A new member only gets later submissions, and a member who leaves keeps the earlier ones.
#[test]
fn attempts_belong_to_members_at_submission_time() {
    let mut class = class();
    submit(&mut class, "ada", "first").unwrap();
    set_team(&mut class, "ines", "Alpha", &["ada", "carl"]).unwrap();
    assert_eq!(
        get_submission(&class, "carl", "").unwrap_err(),
        "NOT_FOUND",
        "carl can't see attempts from before he joined"
    );
    submit(&mut class, "carl", "second").unwrap();
    let text_and_attempts = |who: &str| {
        let response = get_submission(&class, who, "").unwrap();
        (response.submission.unwrap().text, response.attempts)
    };
    assert_eq!(text_and_attempts("ada"), ("second".into(), 2));
    assert_eq!(text_and_attempts("carl"), ("second".into(), 2), "attempts are numbered per team");
    assert_eq!(text_and_attempts("bob"), ("first".into(), 1));
    let refused = class.by("carl").choose_attempt("hw1", 1);
    assert_eq!(refused.unwrap_err(), "NOT_FOUND");
    class.by("ada").choose_attempt("hw1", 1).unwrap();
    assert_eq!(get_submission(&class, "bob", "").unwrap().counted.unwrap().attempt, 1);
    assert_eq!(grade(&mut class, "ada", 6, |_| {}), ["bob"], "the grade goes to the members at submission time");
}

/// Once the team has submitted newer work, a former member's grade and chosen attempt no longer affect the team.
#[test]
fn former_member_is_graded_separately() {
    let mut class = class();
    submit(&mut class, "ada", "first").unwrap();
    set_team(&mut class, "ines", "Alpha", &["ada", "carl"]).unwrap();
    submit(&mut class, "carl", "second").unwrap();
    class.by("bob").choose_attempt("hw1", 1).unwrap();
    assert_eq!(get_submission(&class, "ada", "").unwrap().counted.unwrap().attempt, 2);
    assert_eq!(grade(&mut class, "ada", 9, |_| {}), ["carl"]);
    assert_eq!(grade(&mut class, "bob", 5, |_| {}), [""; 0], "a different attempt counts for ada");
    assert_eq!(["ada", "bob", "carl"].map(|who| score(&class, who)), [Some(9), Some(5), Some(9)]);
}

#[test]
fn chosen_attempt_counts_for_all_members() {
    let mut class = class();
    for text in ["first", "second"] {
        submit(&mut class, "ada", text).unwrap();
    }
    let choose = |attempt| v1::ChooseAttemptRequest { attempt, ..on("hw1") };
    let counted = |class: &Class, who: &str| get_submission(class, who, "").unwrap().counted.unwrap().attempt;
    class.send("bob", choose(1)).unwrap();
    assert_eq!((counted(&class, "ada"), counted(&class, "bob")), (1, 1));
    class.send("ada", choose(0)).unwrap();
    assert_eq!((counted(&class, "ada"), counted(&class, "bob")), (2, 2));
}

/// Gives `user` an extension that makes `hw1` due one hour from now.
fn extend(class: &mut Class, user: &str) {
    class.extend("hw1", user, class.world.now_ms + HOUR_MS);
}

#[test]
fn extensions_are_shared_by_team_but_late_days_are_not() {
    let mut class = class();
    class.set_policy(daily(10, 1)).unwrap();
    // Bob uses up his late day on another assignment.
    let past = class.world.now_ms - 2 * HOUR_MS;
    create_assignment(&mut class, "alone", "", past);
    class.submit("bob", "alone", "late", "").unwrap();
    class.world.now_ms += 3 * HOUR_MS;
    submit(&mut class, "ada", "two hours late").unwrap();
    let late_days = |class: &Class, who: &str| get_submission(class, who, "").unwrap().submission.unwrap().late_days;
    assert_eq!((late_days(&class, "ada"), late_days(&class, "bob")), (1, 0));
    grade(&mut class, "ada", 10, |_| {});
    assert_eq!((score(&class, "ada"), score(&class, "bob")), (Some(10), Some(9)));

    extend(&mut class, "bob");
    submit(&mut class, "ada", "in time by his extension").unwrap();
    for who in ["ada", "bob"] {
        assert!(!get_submission(&class, who, "").unwrap().submission.unwrap().late, "{who}");
    }
}

/// A member's extension covers the team's submissions, but not work that another member submitted before joining.
#[test]
fn team_extension_excludes_earlier_solo_work() {
    let mut class = class();
    class.world.now_ms += 3 * HOUR_MS;
    class.submit("carl", "hw1", "alone, and two hours late", "").unwrap();
    submit(&mut class, "ada", "ours, and as late").unwrap();
    set_team(&mut class, "ines", "Alpha", &["ada", "bob", "carl"]).unwrap();
    extend(&mut class, "bob");
    class.advance(0);
    let is_late = |who: &str| get_submission(&class, who, "").unwrap().submission.unwrap().late;
    assert_eq!(["ada", "bob", "carl"].map(is_late), [false, false, true]);
}

fn status(class: &Class, who: &str) -> v1::MySubmissionState {
    class.view_of(who).assignment("hw1").unwrap().mine.unwrap()
}

#[test]
fn running_extension_survives_change_of_teams() {
    let mut class = class();
    let class_due = status(&class, "bob").due_at_ms;
    class.world.now_ms += 3 * HOUR_MS;
    extend(&mut class, "ada");
    let extended = status(&class, "bob").due_at_ms;
    set_team(&mut class, "ines", "Alpha", &["bob"]).unwrap();
    assert_eq!(["ada", "bob", "carl"].map(|who| status(&class, who).due_at_ms), [extended, extended, class_due]);
    assert!(!submit(&mut class, "bob", "on time").unwrap().late);
}

/// Carl's late work would otherwise become on time by passing through Ada's team.
#[test]
fn finished_student_keeps_no_extension() {
    let mut class = class();
    let class_due = status(&class, "carl").due_at_ms;
    class.world.now_ms += 3 * HOUR_MS;
    submit(&mut class, "carl", "alone, and late").unwrap();
    extend(&mut class, "ada");
    set_team(&mut class, "ines", "Alpha", &["ada", "carl"]).unwrap();
    set_team(&mut class, "ines", "Alpha", &["ada"]).unwrap();
    assert_eq!(status(&class, "carl").due_at_ms, class_due);
    assert!(get_submission(&class, "carl", "").unwrap().submission.unwrap().late);
}

#[test]
fn overdue_visitor_keeps_no_extension() {
    let mut class = class();
    let class_due = status(&class, "carl").due_at_ms;
    class.world.now_ms += 3 * HOUR_MS;
    extend(&mut class, "ada");
    let extended = status(&class, "ada").due_at_ms;
    set_team(&mut class, "tom", "Alpha", &["ada", "bob", "carl"]).unwrap();
    assert_eq!(status(&class, "carl").due_at_ms, extended);
    set_team(&mut class, "tom", "Alpha", &["ada"]).unwrap();
    assert_eq!(["bob", "carl"].map(|who| status(&class, who).due_at_ms), [extended, class_due]);
}

#[test]
fn students_cannot_leave_during_shared_extension() {
    let mut class = class();
    allow_sign_up(&mut class, None);
    class.world.now_ms += 3 * HOUR_MS;
    extend(&mut class, "ada");
    for who in ["ada", "bob"] {
        assert_eq!(leave(&mut class, who).unwrap_err(), "WRONG_STATE", "{who}");
    }
    class.world.now_ms += 3 * HOUR_MS;
    leave(&mut class, "ada").unwrap();
}

#[test]
fn partner_who_joined_in_time_submits_for_everybody() {
    let mut class = class();
    submit(&mut class, "ada", "a draft").unwrap();
    set_team(&mut class, "ines", "Alpha", &["ada", "bob", "carl"]).unwrap();
    class.world.now_ms += 3 * HOUR_MS;
    extend(&mut class, "carl");
    submit(&mut class, "carl", "final").unwrap();
    assert_eq!(texts(&class, ["ada", "bob", "carl"]), ["final"; 3]);
}

#[test]
fn earlier_draft_does_not_end_a_shared_extension() {
    let mut class = class();
    submit(&mut class, "bob", "a draft").unwrap();
    class.world.now_ms += 3 * HOUR_MS;
    extend(&mut class, "ada");
    set_team(&mut class, "ines", "Alpha", &["bob"]).unwrap();
    assert!(!submit(&mut class, "bob", "final").unwrap().late);
}

#[test]
fn new_partner_replaces_no_finished_work() {
    let mut class = class();
    submit(&mut class, "ada", "with Bob").unwrap();
    class.world.now_ms += 3 * HOUR_MS;
    set_team(&mut class, "ines", "Alpha", &["ada", "carl"]).unwrap();
    extend(&mut class, "carl");
    submit(&mut class, "carl", "my own").unwrap();
    assert_eq!(texts(&class, ["ada", "bob", "carl"]), ["with Bob", "with Bob", "my own"]);
}

/// After the due date, an assignment is over for the whole team as soon as any member has submitted. However, it isn't
/// over while any member has an extension.
#[test]
fn late_submission_ends_assignment_for_whole_team() {
    let mut class = class();
    let is_over = |class: &Class| ["ada", "bob", "carl"].map(|who| status(class, who).over);
    class.world.now_ms += 2 * HOUR_MS;
    assert_eq!(is_over(&class), [false; 3]);
    submit(&mut class, "ada", "late").unwrap();
    assert_eq!(is_over(&class), [true, true, false]);
    set_team(&mut class, "ines", "Alpha", &["ada", "bob", "carl"]).unwrap();
    assert_eq!(is_over(&class), [true; 3], "the team's attempt also applies to a new member");
    extend(&mut class, "bob");
    assert_eq!(is_over(&class), [false; 3], "one member's extension applies to the team");
}

/// Returns a class whose `hw1` has closed, so that submitting creates a late-work request.
fn class_after_closing() -> Class {
    let mut class = class();
    class.world.now_ms += 3 * HOUR_MS;
    let lock_at_ms = Some(class.world.now_ms - HOUR_MS);
    class.change_settings("hw1", |settings| settings.lock_at_ms = lock_at_ms);
    class
}

/// Submits the text `by <who>` after closing, and returns the id of the late-work request.
fn request_late_work(class: &mut Class, who: &str) -> String {
    class.submit(who, "hw1", &format!("by {who}"), "").unwrap().extension_request.unwrap().request_id
}

#[test]
fn late_work_belongs_to_members_as_of_the_request() {
    let mut class = class_after_closing();
    let request_ids = ["carl", "ada"].map(|who| request_late_work(&mut class, who));
    set_team(&mut class, "ines", "Alpha", &["ada", "carl"]).unwrap();
    for request_id in request_ids {
        class.by("ines").accept_late_work(request_id).unwrap();
    }
    assert_eq!(texts(&class, ["ada", "bob", "carl"]), ["by ada", "by ada", "by carl"]);
}

#[test]
fn accepted_work_ignores_new_members_extension() {
    let mut class = class_after_closing();
    let request_id = request_late_work(&mut class, "ada");
    let date = Some(OverriddenDate { at_ms: Some(class.world.now_ms + HOUR_MS) });
    class.set_override("hw1", "carl", OverrideSettings { due: date, lock: date, ..Default::default() });
    set_team(&mut class, "ines", "Alpha", &["ada", "bob", "carl"]).unwrap();
    class.by("ines").accept_late_work(request_id).unwrap();
    assert!(get_submission(&class, "ada", "").unwrap().submission.unwrap().late);
}

/// Accepting the team's late work doesn't replace work that a former member has submitted since leaving.
#[test]
fn former_member_keeps_newer_solo_submission() {
    let mut class = class_after_closing();
    let ours = request_late_work(&mut class, "ada");
    set_team(&mut class, "ines", "Alpha", &["ada"]).unwrap();
    class.world.now_ms += HOUR_MS;
    let alone = request_late_work(&mut class, "bob");
    for request_id in [alone, ours] {
        class.by("ines").accept_late_work(request_id).unwrap();
    }
    assert_eq!(texts(&class, ["ada", "bob"]), ["by ada", "by bob"]);
}

#[test]
fn attempt_limit_applies_to_whole_team() {
    let mut class = class();
    class.change_settings("hw1", |settings| settings.allowed_attempts = 1);
    submit(&mut class, "ada", "our words").unwrap();
    assert_eq!(submit(&mut class, "bob", "more").unwrap_err(), "NO_ATTEMPTS_LEFT");
    set_team(&mut class, "ines", "Alpha", &["ada", "carl"]).unwrap();
    assert_eq!(submit(&mut class, "carl", "more").unwrap_err(), "NO_ATTEMPTS_LEFT", "a new member adds no attempts");
    submit(&mut class, "bob", "alone").unwrap_err();
}

/// Saves a draft of `hw1` that is not based on any earlier revision.
fn save_draft(class: &mut Class, who: &str, text: &str) -> v1::SaveDraftResponse {
    class.by(who).save_draft("hw1", text).unwrap()
}

#[test]
fn own_draft_stays_readable_after_joining_team() {
    let mut class = class();
    save_draft(&mut class, "carl", "I think");
    save_draft(&mut class, "ada", "We think");
    set_team(&mut class, "ines", "Alpha", &["ada", "bob", "carl"]).unwrap();
    let read = |who: &str, own: bool| {
        let draft = class.ask(who, &v1::GetDraftRequest { revision: 0, own, ..on("hw1") })?.draft.unwrap();
        Ok::<_, String>((draft.text, draft.own_revision))
    };
    assert_eq!(read("carl", false), Ok(("We think".into(), 1)));
    assert_eq!(read("carl", true), Ok(("I think".into(), 0)));
    assert_eq!(read("ada", false), Ok(("We think".into(), 0)));
    assert_eq!(read("ada", true), Err("NOT_FOUND".into()));
}

#[test]
fn team_draft_is_shared_with_members_only() {
    let mut class = class();
    save_draft(&mut class, "ada", "We think");
    assert_eq!(class.world.events.len(), 2, "both members are notified");
    let second = save_draft(&mut class, "bob", "We think so");
    assert_eq!(second.conflicting_revision, Some(1), "concurrent drafts conflict");
    let request = v1::GetDraftRequest { revision: 0, ..on("hw1") };
    let read = |who: &str| class.ask(who, &request).map(|it| it.draft.unwrap());
    let draft = read("ada").unwrap();
    assert_eq!((&*draft.text, draft.writer.unwrap().username), ("We think so", "bob".into()));
    assert_eq!(read("carl").unwrap_err(), "NOT_FOUND");
    let home = class.view_of("ada").home().unwrap();
    assert!(home.due[0].has_draft);
}

#[test]
fn self_sign_up_ends_when_work_starts() {
    let mut class = class();
    assert_eq!(join(&mut class, "carl", "Alpha").unwrap_err(), "WRONG_STATE", "only staff can assign these teams");
    allow_sign_up(&mut class, Some(2));
    assert_eq!(join(&mut class, "carl", "alpha").unwrap_err(), "TOO_MANY");
    assert_eq!(join(&mut class, "carl", "Beta").unwrap().members.len(), 1);
    leave(&mut class, "bob").unwrap();
    assert_eq!(join(&mut class, "carl", "Alpha").unwrap().members.len(), 2);
    submit(&mut class, "carl", "our words").unwrap();
    assert_eq!(leave(&mut class, "carl").unwrap_err(), "WRONG_STATE");
    leave(&mut class, "ada").unwrap_err();
    assert_eq!(join(&mut class, "tom", "Beta").unwrap_err(), "WRONG_ROLE");
}

#[test]
fn draft_allows_joining_but_not_leaving() {
    let mut class = class();
    allow_sign_up(&mut class, Some(4));
    save_draft(&mut class, "ada", "We think");
    join(&mut class, "carl", "Alpha").unwrap();
    assert_eq!(leave(&mut class, "carl").unwrap_err(), "WRONG_STATE");
    set_team(&mut class, "ines", "Alpha", &["ada", "bob"]).unwrap();
    submit(&mut class, "ada", "our words").unwrap();
    save_draft(&mut class, "ada", "We still think");
    assert_eq!(join(&mut class, "carl", "Alpha").unwrap_err(), "WRONG_STATE");
}

#[test]
fn team_size_limit_ignores_inactive_students() {
    let mut class = class();
    allow_sign_up(&mut class, Some(2));
    assert_eq!(join(&mut class, "carl", "Alpha").unwrap_err(), "TOO_MANY");
    class.by("ines").set_enrollment_state("bob", v1::EnrollmentState::Inactive).unwrap();
    join(&mut class, "carl", "Alpha").unwrap();

    // An inactive student can stay in his team when staff edit the team. He can't be added to another team.
    let changed = set_team(&mut class, "ines", "Alpha", &["bob", "carl"]).unwrap();
    assert_eq!(changed.members.len(), 2);
    assert_eq!(set_team(&mut class, "ines", "Beta", &["bob"]).unwrap_err(), "NOT_FOUND");
}

#[test]
fn inactive_student_cannot_read_team_draft() {
    let mut class = class();
    save_draft(&mut class, "bob", "We think");
    class.by("ines").set_enrollment_state("bob", v1::EnrollmentState::Inactive).unwrap();
    save_draft(&mut class, "ada", "I think otherwise");
    let latest = v1::GetDraftRequest { ..on("hw1") };
    assert_eq!(class.ask("bob", &latest).unwrap_err(), "NOT_FOUND");
    let all = v1::ListDraftRevisionsRequest { ..on("hw1") };
    let revisions = |who: &str| class.ask(who, &all).unwrap().revisions;
    assert_eq!((revisions("ada").len(), revisions("bob").len()), (2, 0));
}

/// Without the revision check, saving an outdated member list would remove a student who has just joined.
#[test]
fn set_team_rejects_stale_revision() {
    let mut class = class();
    allow_sign_up(&mut class, None);
    let old_revision = set_team(&mut class, "ines", "Alpha", &["ada", "bob"]).unwrap().revision;
    let joined = join(&mut class, "carl", "Alpha").unwrap();
    for revision in [0, old_revision] {
        let refused = set_team_at_revision(&mut class, "ines", "Alpha", &["ada"], Some(revision));
        assert_eq!(refused.unwrap_err(), "STALE_REVISION");
    }
    let saved = set_team_at_revision(&mut class, "ines", "Alpha", &["ada", "carl"], Some(joined.revision)).unwrap();
    assert_eq!((saved.members.len(), saved.revision), (2, joined.revision + 1));
    assert_eq!(set_team_at_revision(&mut class, "ines", "Beta", &["bob"], Some(0)).unwrap().members.len(), 1);
}

#[test]
fn unassigned_students_get_balanced_random_teams() {
    let mut class = class();
    for number in 0..9 {
        class.add_student(&format!("s{number}"));
    }
    let draw = |size| v1::DrawTeamsRequest { team_set: "labs".into(), size, ..cs101() };
    assert_eq!(class.send("ines", draw(0)).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(class.send("ada", draw(4)).unwrap_err(), "WRONG_ROLE");
    let drawn = class.send("ines", draw(4)).unwrap();
    assert_eq!((drawn.teams, drawn.students), (3, 10));
    let teams = class.ask("ada", &v1::ListTeamsRequest { team_set: "labs".into(), ..cs101() }).unwrap().teams;
    let mut sizes: Vec<usize> = teams.iter().map(|team| team.members.len()).collect();
    sizes.sort_unstable();
    assert_eq!(sizes, [2, 3, 3, 4]);
    let again = class.send("ines", draw(4)).unwrap();
    assert_eq!((again.teams, again.students), (0, 0));
}

#[test]
fn import_matches_preview() {
    let mut class = class();
    let csv = "team,user_id\nBeta,sis-ada\nBeta,sis-carl\nAlpha,bob\n";
    let import = |csv: &str, preview| v1::ImportTeamsRequest {
        team_set: "labs".into(),
        csv: csv.as_bytes().to_vec(),
        preview,
        ..cs101()
    };
    let preview = class.world.query("ines", |view| preview_teams(view, &import(csv, true))).unwrap();
    let messages: Vec<_> = preview.rows.iter().map(|row| &*row.message).collect();
    assert_eq!(messages, ["moves from Alpha to Beta", "joins Beta", "is in Alpha"]);
    let done = class.send("ines", import(csv, false)).unwrap();
    assert_eq!(done, preview);
    let again = class.world.query("ines", |view| preview_teams(view, &import(csv, true))).unwrap();
    assert_eq!((again.moved, again.unchanged), (0, 3));
    let two_people = import("team,user_id,login_id\nAlpha,sis-ada,carl\n", false);
    assert_eq!(class.send("ines", two_people).unwrap_err(), "BAD_ROWS");
    let bad = "team,user_id\nBeta,nobody\n,sis-ada\nBeta,sis-bob\nAlpha,bob\n";
    let refused = class.send("ines", import(bad, false));
    assert_eq!(refused.unwrap_err(), "BAD_ROWS");
}

#[test]
fn imported_username_can_be_a_classmates_id() {
    let mut class = class();
    class.add_student("sis-ada");
    let csv = b"team,user_id,login_id\nBeta,,sis-ada\nGamma,sis-ada,\nGamma,,sis-carl\n".to_vec();
    let request = v1::ImportTeamsRequest { team_set: "labs".into(), csv, ..cs101() };

    let rows = class.send("ines", request).unwrap().rows;

    assert_eq!(rows.iter().map(|row| &*row.subject).collect::<Vec<_>>(), ["sis-ada", "ada", "carl"]);
}

/// A TA who is limited to some sections can only grade the members in those sections, and can't edit teams.
#[test]
fn limited_ta_grades_whole_team_but_sees_only_own_members() {
    let mut class = class();
    submit(&mut class, "ada", "our words").unwrap();
    class.put_in_toms_section("ada", "A");
    assert_eq!(set_team(&mut class, "tom", "Alpha", &["ada"]).unwrap_err(), "WRONG_ROLE");
    let submission = get_submission(&class, "tom", "ada").unwrap().submission.unwrap();
    assert_eq!(submission.team.unwrap().members.len(), 1, "bob is no longer listed as a member");
    let request = v1::SetGradeRequest { user: "ada".into(), score: POINT, attempt: 1, ..on("hw1") };
    let set = class.send("tom", request).unwrap();
    assert_eq!(set.also, []);
    assert_eq!(score(&class, "bob").unwrap(), score(&class, "ada").unwrap());
}

/// A team set can't be deleted while an assignment uses it. An assignment can't switch to another set once it has a
/// submission.
#[test]
fn rejects_unsafe_team_set_changes() {
    let mut class = class();
    let delete = v1::DeleteTeamSetRequest { team_set: "labs".into(), ..cs101() };
    let refused = class.send("ines", delete.clone());
    assert_eq!(refused.unwrap_err(), "WRONG_STATE");
    let change = |class: &mut Class, team_set: &str| {
        class.by("ines").update_assignment("hw1", |it| it.team_set = team_set.into())
    };
    change(&mut class, "").unwrap();
    submit(&mut class, "ada", "alone").unwrap();
    assert_eq!(get_submission(&class, "bob", "").unwrap_err(), "NOT_FOUND");
    assert_eq!(change(&mut class, "labs").unwrap_err(), "WRONG_STATE");
    class.send("ines", delete).unwrap();
    let audit = class.view_of("ines").audit().unwrap();
    assert!(audit.iter().any(|entry| entry.action == "team.set" && entry.after == "ada, bob"));
}

/// Returns whom `who` is told to be left out of `hw1`, and whether the team can still submit it.
fn unshared(class: &Class, who: &str) -> Option<(Vec<String>, bool)> {
    let mut sets = class.ask(who, &v1::ListTeamSetsRequest { course: "cs101".into() }).unwrap().team_sets;
    let work = sets[0].unshared_work.pop()?;
    Some((work.left_out.into_iter().map(|it| it.username).collect(), work.can_submit))
}

#[test]
fn new_partners_learn_what_to_submit_again() {
    let mut class = class();
    submit(&mut class, "carl", "alone").unwrap();
    set_team(&mut class, "ines", "Beta", &["bob", "carl"]).unwrap();
    for who in ["bob", "carl"] {
        assert_eq!(unshared(&class, who), Some((vec!["bob".into()], true)));
    }

    submit(&mut class, "carl", "together").unwrap();
    assert_eq!(unshared(&class, "bob"), None);

    set_team(&mut class, "ines", "Alpha", &["ada", "bob"]).unwrap();
    assert_eq!(unshared(&class, "ada"), None, "that was another team's work");
}

#[test]
fn missed_work_is_hidden_from_a_new_partner() {
    let mut class = class();
    submit(&mut class, "carl", "alone").unwrap();
    class.world.now_ms += 2 * HOUR_MS;
    set_team(&mut class, "ines", "Beta", &["bob", "carl"]).unwrap();

    assert_eq!(unshared(&class, "bob"), Some((vec!["bob".into()], false)));
    assert_eq!(unshared(&class, "carl"), None);
}
