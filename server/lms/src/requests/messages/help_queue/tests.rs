use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{
    self, CheckerSettings, EventKind, SharedWork, TestResult, TestVisibility, TicketAction, TicketState,
};
use lectern_proto::{PUBLIC_TESTS, hint};

use crate::access::context::Event;
use crate::access::watch;
use crate::fixture::files::declare;
use crate::fixture::{Class, HOUR_MS, MINUTE_MS, RunResult, cs101, on};
use crate::requests::checks::fixture::{CheckFixture, report_of, test};
use crate::store::prelude::*;

const WORK: &[(&str, &[u8])] = &[("minutes.py", b"work")];

impl Class {
    pub(crate) fn open_queue(&mut self, place: &str) {
        let closes_at_ms = self.world.now_ms + HOUR_MS;
        self.send("ines", v1::OpenHelpQueueRequest { place: place.into(), closes_at_ms, ..cs101() }).unwrap();
    }

    fn join(&mut self, who: &str) -> RunResult<v1::Ticket> {
        self.join_with(who, cs101())
    }

    fn join_with(&mut self, who: &str, request: v1::JoinHelpQueueRequest) -> RunResult<v1::Ticket> {
        Ok(self.send(who, request)?.ticket.unwrap())
    }

    fn set_ticket(&mut self, who: &str, state: TicketState) -> RunResult<v1::Ticket> {
        Ok(self.send(who, v1::UpdateTicketRequest { state: state.into(), ..cs101() })?.ticket.unwrap())
    }

    /// Takes the next ticket, and returns its student.
    fn take_next(&mut self, who: &str) -> Vec<String> {
        students(&self.send(who, v1::TakeTicketsRequest { finish_current: true, ..cs101() }).unwrap().tickets)
    }

    fn handle(&mut self, who: &str, action: TicketAction, numbers: &[u64]) -> RunResult<Vec<v1::Ticket>> {
        let request = v1::HandleTicketsRequest { action: action.into(), numbers: numbers.to_vec(), ..cs101() };
        Ok(self.send(who, request)?.tickets)
    }

    fn undo_tickets(&mut self, who: &str) -> RunResult<Vec<v1::Ticket>> {
        Ok(self.send(who, v1::UndoTicketChangeRequest { ..cs101() })?.tickets)
    }

    fn help_queue(&self, who: &str) -> v1::GetHelpQueueResponse {
        self.ask(who, &v1::GetHelpQueueRequest { ..cs101() }).unwrap()
    }

    /// Describes each live ticket, as in `ada waiting 1`.
    fn line(&self) -> Vec<String> {
        let describe = |ticket: &v1::Ticket| {
            let state = format!("{:?}", ticket.state()).to_lowercase();
            format!("{} {state} {}", ticket.student.as_ref().unwrap().username, ticket.position)
        };
        self.help_queue("ines").tickets.iter().map(describe).collect()
    }

    fn help_statistics(&self, who: &str) -> v1::GetHelpStatisticsResponse {
        self.ask(who, &v1::GetHelpStatisticsRequest { ..cs101() }).unwrap()
    }

    /// Returns the kinds of the last command's events that reach a user.
    fn events_for(&self, user_id: &str) -> Vec<EventKind> {
        let sees = |event: &&Event| watch::may_see(&self.world.store, UserId::new(user_id), false, event).unwrap();
        self.world.events.iter().filter(sees).map(|event| event.kind).collect()
    }
}

fn students(tickets: &[v1::Ticket]) -> Vec<String> {
    tickets.iter().map(|ticket| ticket.student.clone().unwrap_or_default().username).collect()
}

/// Returns a class with an open queue, in which ada, bob and cy wait.
fn class_in_line() -> Class {
    let mut class = Class::new();
    class.add_student("cy");
    class.open_queue("Lab C");
    for who in ["ada", "bob", "cy"] {
        class.join(who).unwrap();
    }
    class
}

/// Returns a class with an open queue, public tests for `hw1`, and an idle runner.
fn class_with_tests(settings: CheckerSettings) -> CheckFixture {
    let mut checked = CheckFixture::without_checker();
    let tests: &[(&str, &[u8])] = &[("tests.zip", b"all"), (PUBLIC_TESTS, b"some")];
    let upload_id = checked.class.upload_directory("ines", tests);
    checked.change("ines", CheckerSettings { upload_id, ..settings }).unwrap();

    checked.lease("robin", 0);
    checked.class.add_student("cy");
    checked.class.open_queue("Lab C");
    checked
}

/// Reports that the next check fails a hidden test, and `failing` of two visible ones.
fn report_failure(checked: &mut CheckFixture, failing: &str) {
    let visible = |name: &str| TestResult { passed: name != failing, ..test(name, 0, TestVisibility::Visible) };
    let report = report_of(vec![test("secret", 0, TestVisibility::Hidden), visible("hour"), visible("day")]);
    checked.report_next(report);
}

fn submit_failing(checked: &mut CheckFixture, who: &str, failing: &str) {
    checked.submit(who, &format!("code of {who}, failing {failing}"));
    report_failure(checked, failing);
}

fn upload_working_files(class: &mut Class, who: &str) -> RunResult<String> {
    let files = WORK.iter().map(|(name, data)| declare(name, data)).collect();
    let upload = class.send(who, v1::BeginPublicRunRequest { files, ..on("hw1") })?.upload.unwrap();
    class.send_chunks(who, &upload, WORK);
    Ok(upload.upload_id)
}

fn answer(class: &mut Class, name: &str, text: &str) -> RunResult<v1::SetTestAnswerResponse> {
    class.send("tom", v1::SetTestAnswerRequest { test: name.into(), text: text.into(), ..on("hw1") })
}

#[test]
fn each_write_needs_its_role() {
    let closes_at_ms = class_in_line().world.now_ms + HOUR_MS;
    let answer =
        v1::SetTestAnswerRequest { test: "a".into(), text: "b".into(), always_visible: Some(true), ..on("hw") };
    let remove = v1::HandleTicketsRequest { action: TicketAction::Remove.into(), numbers: vec![1], ..cs101() };
    let staff = &["tom", "ines", "root"][..];
    for (body, allowed) in [
        (Body::OpenHelpQueue(v1::OpenHelpQueueRequest { place: "Hall".into(), closes_at_ms, ..cs101() }), staff),
        (Body::CloseHelpQueue(cs101()), staff),
        (Body::TakeTickets(cs101()), staff),
        (Body::HandleTickets(remove), staff),
        (Body::UndoTicketChange(cs101()), &["tom"]),
        (Body::SetTestAnswer(answer), staff),
        (Body::JoinHelpQueue(cs101()), &["dee"]),
        (Body::UpdateTicket(cs101()), &["ada"]),
    ] {
        let succeeds = |who: &&str| {
            let mut class = class_in_line();
            class.add_student("dee");
            class.assignment("hw", 10, |_| {});
            class.take_next("tom");
            class.world.run::<()>(who, body.clone()).is_ok()
        };
        let callers = ["ada", "dee", "eve", "tom", "ines", "root"].into_iter();
        assert_eq!(callers.filter(succeeds).collect::<Vec<_>>(), allowed, "{body:?}");
    }
}

#[test]
fn two_helpers_get_different_students() {
    let mut class = class_in_line();
    let take = Body::TakeTickets(cs101());
    let first = class.world.run_with_key("tom", "key", take.clone());

    assert_eq!(class.take_next("ines"), ["bob"]);
    assert_eq!(class.world.run_with_key("tom", "key", take), first, "a retry takes nobody else");
    assert_eq!(class.line(), ["ada taken 0", "bob taken 0", "cy waiting 1"]);
    assert_eq!(class.help_queue("ada").tickets[0].helper.as_ref().unwrap().username, "tom");
    assert_eq!(class.send("ines", v1::TakeTicketsRequest { number: 1, ..cs101() }).unwrap_err(), "WRONG_STATE");
}

#[test]
fn first_visits_go_first() {
    let mut class = class_in_line();
    class.take_next("tom");
    class.set_ticket("ada", TicketState::Left).unwrap();
    class.set_ticket("cy", TicketState::Left).unwrap();

    assert!(!class.join("ada").unwrap().first_visit, "she left during her turn");
    assert!(class.join("cy").unwrap().first_visit);
    assert_eq!(class.line(), ["bob waiting 1", "cy waiting 2", "ada waiting 3"]);

    class.advance(24 * HOUR_MS);
    class.open_queue("Lab C");
    assert!(class.join("ada").unwrap().first_visit);
}

#[test]
fn paused_ticket_keeps_its_place() {
    let mut class = class_in_line();
    class.set_ticket("ada", TicketState::Paused).unwrap();
    assert_eq!(class.take_next("tom"), ["bob"]);
    assert_eq!(class.set_ticket("bob", TicketState::Paused).unwrap_err(), "WRONG_STATE");

    class.handle("tom", TicketAction::CantFind, &[]).unwrap();
    assert_eq!(class.line(), ["ada paused 1", "bob paused 1", "cy waiting 1"]);
    assert_eq!(["ada", "bob"].map(|who| class.help_queue(who).tickets[0].not_found), [false, true]);

    let back = v1::UpdateTicketRequest { state: TicketState::Waiting.into(), seat: Some("door".into()), ..cs101() };
    let bob = class.send("bob", back).unwrap().ticket.unwrap();
    assert_eq!((bob.position, bob.not_found, &*bob.seat), (1, false, "door"));
}

#[test]
fn team_has_one_place() {
    let mut class = Class::with_team_work("lab");
    class.open_queue("Lab C");
    class.open_queue("Online");
    let at = |place: &str| v1::JoinHelpQueueRequest { place: place.into(), ..on("lab") };

    assert_eq!(class.join("bob").unwrap_err(), "INVALID_ARGUMENT", "the place is ambiguous");
    let ticket = class.join_with("bob", at("lab c")).unwrap();
    assert_eq!(class.join_with("ada", at("Online")).unwrap_err(), "DUPLICATE_NAME");
    assert_eq!(class.help_queue("ada").tickets, [ticket]);
    assert_eq!(class.ask("tom", &v1::GetTicketRequest { number: 1, ..cs101() }).unwrap().text, "our words");

    class.set_ticket("ada", TicketState::Left).unwrap();
    class.join_with("ada", v1::JoinHelpQueueRequest { place: "Online".into(), ..cs101() }).unwrap();
    assert_eq!(class.join_with("bob", at("Lab C")).unwrap_err(), "DUPLICATE_NAME");
}

#[test]
fn undo_after_rejoining_leaves_one_ticket() {
    let mut class = class_in_line();
    class.handle("tom", TicketAction::Remove, &[1]).unwrap();
    assert_eq!(class.help_queue("ada").ended.unwrap().state(), TicketState::Removed);
    class.join_with("ada", v1::JoinHelpQueueRequest { seat: "window".into(), ..cs101() }).unwrap();
    assert_eq!(class.line(), ["bob waiting 1", "cy waiting 2", "ada waiting 3"]);

    let restored = class.undo_tickets("tom").unwrap();

    assert_eq!((restored.len(), &*restored[0].seat), (1, "window"));
    assert_eq!(class.line(), ["ada waiting 1", "bob waiting 2", "cy waiting 3"]);
    assert_eq!(class.help_statistics("ines").total.unwrap().tickets, 3);
    assert_eq!(class.undo_tickets("tom").unwrap_err(), "WRONG_STATE");
}

#[test]
fn undo_steps_back_through_own_changes() {
    let mut class = class_in_line();
    class.take_next("tom");
    class.take_next("tom");
    class.take_next("ines");
    assert_eq!(class.line(), ["bob taken 0", "cy taken 0"]);

    class.undo_tickets("tom").unwrap();
    assert_eq!(class.line(), ["ada taken 0", "cy taken 0", "bob waiting 1"]);
    class.undo_tickets("tom").unwrap();
    assert_eq!(class.line(), ["cy taken 0", "ada waiting 1", "bob waiting 2"]);

    class.advance(HOUR_MS);
    assert_eq!(class.undo_tickets("ines").unwrap_err(), "WRONG_STATE");
}

#[test]
fn undo_brings_back_nobody_who_came_and_went_again() {
    let mut class = class_in_line();
    class.handle("tom", TicketAction::Remove, &[1]).unwrap();
    class.join("ada").unwrap();
    class.set_ticket("ada", TicketState::Left).unwrap();

    assert_eq!(class.undo_tickets("tom").unwrap_err(), "WRONG_STATE");
}

#[test]
fn queue_closes_by_the_clock() {
    let mut class = class_in_line();
    class.add_student("dee");
    class.advance(HOUR_MS);

    assert_eq!(class.join("dee").unwrap_err(), "WRONG_STATE");
    assert_eq!(class.take_next("tom"), ["ada"]);
    assert!(!class.view_of("bob").home().unwrap().courses[0].help_queues[0].open);

    class.advance(2 * HOUR_MS);
    let home = class.view_of("bob").home().unwrap().courses.remove(0);
    assert_eq!((home.help_queues.len(), home.ticket), (0, None));
    let total = class.help_statistics("ines").total.unwrap();
    assert_eq!((total.helped, total.unserved), (1, 2));
}

#[test]
fn reopening_extends_the_same_queue() {
    let mut class = class_in_line();
    let closed = class.send("tom", v1::CloseHelpQueueRequest { clear: true, ..cs101() }).unwrap();
    assert_eq!((closed.removed, class.line().len()), (3, 0));
    class.undo_tickets("tom").unwrap();

    class.advance(HOUR_MS + MINUTE_MS);
    class.open_queue("LAB C");
    class.advance(HOUR_MS + MINUTE_MS);

    let queues = class.help_queue("ada").queues;
    assert_eq!((queues.len(), queues[0].number, queues[0].waiting), (1, 1, 3));
}

#[test]
fn limited_ta_clears_only_own_sections() {
    let mut class = class_in_line();
    class.put_in_toms_section("bob", "A");

    for removed in [1, 0] {
        let closed = class.send("tom", v1::CloseHelpQueueRequest { clear: true, ..cs101() }).unwrap();
        assert_eq!((closed.removed, closed.queue.unwrap().waiting), (removed, 2));
    }
    assert_eq!(class.line(), ["ada waiting 1", "cy waiting 2"]);
}

#[test]
fn check_off_needs_the_instructors_consent() {
    let mut class = Class::with_hw1();
    class.open_queue("Lab C");
    let join = v1::JoinHelpQueueRequest { check_off: true, ..on("hw1") };
    let is_offered =
        |class: &Class| class.ask("ada", &v1::PreviewTicketRequest { ..on("hw1") }).unwrap().allows_check_off;
    assert!(!is_offered(&class));
    assert_eq!(class.join_with("ada", join.clone()).unwrap_err(), "WRONG_STATE");
    assert_eq!(class.by("tom").update_assignment("hw1", |it| it.check_off = true).unwrap_err(), "WRONG_ROLE");

    class.by("ines").update_assignment("hw1", |it| it.check_off = true).unwrap();
    assert!(is_offered(&class));
    assert!(class.join_with("ada", join).unwrap().check_off);

    class.by("ines").update_assignment("hw1", |it| it.check_off = false).unwrap();
    assert!(!class.help_queue("tom").tickets[0].check_off);
    assert_eq!(class.line(), ["ada waiting 1"]);
}

#[test]
fn former_student_is_passed_over() {
    let mut class = class_in_line();
    class.by("ines").set_enrollment_state("ada", v1::EnrollmentState::Deleted).unwrap();

    assert_eq!(class.take_next("tom"), ["bob"]);
    assert_eq!(class.line(), ["bob taken 0", "cy waiting 1"]);
}

#[test]
fn only_those_concerned_get_events() {
    let mut class = Class::new();
    let ids: Vec<String> = (0..200).map(|number| class.add_student(&format!("s{number}"))).collect();
    class.open_queue("Lab C");
    assert_eq!(class.events_for(&class.ada), [EventKind::Course]);

    for number in 0..200 {
        assert_eq!(class.join(&format!("s{number}")).unwrap().position, number + 1);
        assert_eq!(class.events_for(&class.ada), []);
    }
    assert_eq!(class.events_for(&ids[0]), [], "a later arrival doesn't move the first");

    class.take_next("tom");
    assert_eq!(class.events_for(&ids[0]), [EventKind::HelpQueue]);
    assert_eq!(class.events_for(&ids[199]), [EventKind::HelpPosition]);
    assert_eq!(class.events_for(&class.ada), []);
}

#[test]
fn tickets_are_never_unanswered_threads() {
    let mut class = class_in_line();
    let counts = |class: &Class, who: &str| {
        let course = class.view_of(who).home().unwrap().courses.remove(0);
        (class.view_of(who).threads().unwrap().len(), course.open_threads, course.unread_messages)
    };
    assert_eq!(counts(&class, "tom"), (0, 0, 0));

    class.by("tom").reply(1, "Come to the front.").unwrap();
    assert_eq!(counts(&class, "ada"), (1, 0, 1));
    class.by("ada").reply(1, "Coming.").unwrap();
    assert_eq!(counts(&class, "tom"), (1, 0, 1));

    let reopen = v1::SetThreadStateRequest { number: 1, state: v1::ThreadState::Open.into(), ..cs101() };
    assert_eq!(class.send("ada", reopen).unwrap_err(), "WRONG_TYPE");
}

#[test]
fn group_shares_its_first_visible_failure() {
    let mut checked = class_with_tests(CheckerSettings::default());
    submit_failing(&mut checked, "ada", "day");
    submit_failing(&mut checked, "bob", "hour");
    checked.submit("cy", "not tested yet");
    for who in ["ada", "bob", "cy"] {
        checked.class.join_with(who, on("hw1")).unwrap();
    }
    assert!(checked.class.help_queue("cy").tickets[0].tests.unwrap().pending);
    report_failure(&mut checked, "day");
    let class = &mut checked.class;

    let groups: Vec<_> = class.help_queue("tom").tickets.into_iter().map(|it| (it.test, it.same_test)).collect();
    assert_eq!(groups, [("day".into(), 2), ("hour".into(), 1), ("day".into(), 2)]);
    class.world.now_ms += 10 * MINUTE_MS;
    let taken = class.send("tom", v1::TakeTicketsRequest { same_test: true, ..cs101() }).unwrap();
    assert_eq!(students(&taken.tickets), ["ada", "cy"]);

    class.handle("tom", TicketAction::Finish, &[]).unwrap();
    class.world.now_ms += 10 * MINUTE_MS;
    class.take_next("tom");
    answer(class, "day", "Divide.").unwrap();
    let statistics = class.help_statistics("ines");
    let total = statistics.total.unwrap();
    assert_eq!((total.median_wait_ms, total.longest_wait_ms), (Some(10 * MINUTE_MS), Some(20 * MINUTE_MS)));
    let tests: Vec<_> =
        statistics.tests.iter().map(|it| (&*it.test, it.counts.unwrap().students, it.answered)).collect();
    assert_eq!(tests, [("day", 2, true), ("hour", 1, false)]);
}

#[test]
fn ticket_keeps_the_daily_limit_on_results() {
    let mut checked = class_with_tests(CheckerSettings { results_per_day: 1, ..CheckerSettings::default() });
    submit_failing(&mut checked, "ada", "hour");
    submit_failing(&mut checked, "ada", "day");

    let ticket = checked.class.join_with("ada", on("hw1")).unwrap();

    assert_eq!((&*ticket.test, ticket.tests.unwrap().pending), ("", true));
    let detail = checked.class.ask("ada", &v1::GetTicketRequest { number: 1, ..cs101() }).unwrap();
    assert_eq!(detail.check.unwrap().report, None);
}

#[test]
fn student_can_share_nothing() {
    let mut checked = class_with_tests(CheckerSettings::default());
    submit_failing(&mut checked, "ada", "day");

    let ticket = checked.class.join_with("ada", v1::JoinHelpQueueRequest { without_submission: true, ..on("hw1") });

    assert_eq!(ticket.map(|it| (it.shared(), it.tests, it.test)), Ok((SharedWork::Unspecified, None, String::new())));
}

#[test]
fn working_files_use_a_run_and_outlive_it() {
    let mut checked = class_with_tests(CheckerSettings { runs_per_day: Some(2), ..CheckerSettings::default() });
    let preview = |class: &Class| class.ask("ada", &v1::PreviewTicketRequest { ..on("hw1") }).unwrap();
    let run_id = upload_working_files(&mut checked.class, "ada").unwrap();
    let join = v1::JoinHelpQueueRequest { run_id, ..on("hw1") };
    assert_eq!(checked.class.join_with("bob", join.clone()).unwrap_err(), "NOT_FOUND");
    checked.class.join_with("ada", join).unwrap();
    assert_eq!(preview(&checked.class).runs_left, 1);
    report_failure(&mut checked, "day");
    assert_eq!(checked.counts(), [0; 4], "nothing was submitted");

    // Neither a later run nor the usual ten minutes end the shared one.
    let class = &mut checked.class;
    upload_working_files(class, "ada").unwrap();
    assert!(preview(class).files_refusal.contains("all 2 runs"));
    class.advance(30 * MINUTE_MS);
    let detail = class.ask("tom", &v1::GetTicketRequest { number: 1, ..cs101() }).unwrap();
    assert_eq!((detail.ticket.unwrap().test, &*detail.files[0].name), ("day".into(), "minutes.py"));
    assert_eq!(["ada", "tom", "bob"].map(|who| class.can_open(who, &detail.files[0].file_id)), [true, true, false]);

    class.handle("tom", TicketAction::Finish, &[1]).unwrap();
    class.advance(HOUR_MS - 1);
    assert!(class.can_open("tom", &detail.files[0].file_id));
    class.advance(1);
    assert!(!class.can_open("tom", &detail.files[0].file_id));
    assert_eq!(class.world.store.len(Table::PublicRuns), 0);
}

#[test]
fn erasure_deletes_shared_working_files() {
    let mut checked = class_with_tests(CheckerSettings::default());
    let class = &mut checked.class;
    let files_before = class.world.store.len(Table::Files);
    let run_id = upload_working_files(class, "ada").unwrap();
    class.join_with("ada", v1::JoinHelpQueueRequest { run_id, ..on("hw1") }).unwrap();

    class.erase_with_work("ada");
    class.advance(0);

    let rows = [Table::Files, Table::PublicRuns, Table::LiveTickets].map(|table| class.world.store.len(table));
    assert_eq!(rows, [files_before, 0, 0]);
}

#[test]
fn anonymous_ticket_carries_no_work() {
    let mut checked = class_with_tests(CheckerSettings::default());
    submit_failing(&mut checked, "ada", "day");
    submit_failing(&mut checked, "bob", "day");
    let class = &mut checked.class;
    class.join_with("ada", on("hw1")).unwrap();
    class.change_settings("hw1", |settings| settings.anonymous_grading = true);

    let run_id = upload_working_files(class, "bob").unwrap();
    assert_eq!(class.join_with("bob", v1::JoinHelpQueueRequest { run_id, ..on("hw1") }).unwrap_err(), "WRONG_STATE");
    class.join_with("bob", v1::JoinHelpQueueRequest { test: "day".into(), ..on("hw1") }).unwrap();

    for number in [1, 2] {
        let detail = class.ask("tom", &v1::GetTicketRequest { number, ..cs101() }).unwrap();
        let ticket = detail.ticket.unwrap();
        assert_eq!((ticket.shared(), ticket.tests, &*ticket.test), (SharedWork::Unspecified, None, ""));
        assert_eq!((detail.attempt, detail.check, &*detail.text), (0, None, ""));
    }
    assert_eq!(class.help_statistics("tom").tests, []);
    assert_eq!(class.send("tom", v1::TakeTicketsRequest { same_test: true, ..cs101() }).unwrap().tickets.len(), 1);
}

#[test]
fn limited_ta_reads_only_the_taken_tickets_files() {
    let mut checked = class_with_tests(CheckerSettings::default());
    let class = &mut checked.class;
    class.put_in_toms_section("ada", "A");
    let [earlier, shared] = ["a.py", "b.py"]
        .map(|name| class.submit_files("bob", "hw1", &[(name, b"work")]).unwrap().submission.unwrap().files.remove(0));
    class.join_with("bob", on("hw1")).unwrap();
    let reads = |class: &Class| {
        [
            class.can_open("tom", &earlier.file_id),
            class.can_open("tom", &shared.file_id),
            class.view_of("tom").thread(1).is_ok(),
        ]
    };
    assert_eq!(reads(class), [false; 3]);
    assert_eq!(class.handle("tom", TicketAction::Remove, &[1]).unwrap_err(), "WRONG_ROLE");

    assert_eq!(class.take_next("tom"), ["bob"]);
    assert_eq!(reads(class), [false, true, true]);

    assert!(class.handle("tom", TicketAction::Finish, &[]).unwrap()[0].restricted);
    assert_eq!(reads(class), [false; 3]);
    assert_eq!(class.help_statistics("tom").total.unwrap().tickets, 0);
}

#[test]
fn answer_appears_where_its_test_fails() {
    let mut checked = class_with_tests(CheckerSettings::default());
    submit_failing(&mut checked, "ada", "day");
    submit_failing(&mut checked, "bob", "hour");
    assert_eq!(answer(&mut checked.class, "dya", "Divide.").unwrap_err(), "NOT_FOUND");
    answer(&mut checked.class, "day", "Divide\nby 1440.").unwrap();
    checked.set(CheckerSettings::default()).unwrap();
    // This result shows that the new files still have `day` as a visible test.
    submit_failing(&mut checked, "cy", "hour");

    let output = |checked: &CheckFixture, who| checked.check(who, "").unwrap().report.unwrap().tests.remove(1).output;
    assert_eq!(output(&checked, "ada"), format!("{}Divide by 1440.\n", hint::PREFIX));
    assert_eq!(output(&checked, "bob"), "");
    let before_joining = |who| checked.class.ask(who, &v1::PreviewTicketRequest { ..on("hw1") }).unwrap().answers.len();
    assert_eq!(["ada", "bob"].map(before_joining), [1, 0]);
    let local_run = v1::ListTestAnswersRequest { failed_tests: vec!["day".into()], ..on("hw1") };
    assert_eq!(checked.class.ask("cy", &local_run).unwrap().answers.len(), 1);

    answer(&mut checked.class, "day", "").unwrap();
    assert_eq!(output(&checked, "ada"), "");
}

#[test]
fn answer_goes_when_its_test_is_hidden() {
    let mut checked = class_with_tests(CheckerSettings::default());
    submit_failing(&mut checked, "ada", "day");
    answer(&mut checked.class, "day", "Divide.").unwrap();
    checked.class.join_with("ada", on("hw1")).unwrap();
    let routes = |checked: &CheckFixture| {
        let class = &checked.class;
        let named = v1::PreviewTicketRequest { test: "day".into(), ..on("hw1") };
        let local_run = v1::ListTestAnswersRequest { failed_tests: vec!["day".into()], ..on("hw1") };
        let responses = [
            format!("{:?}", checked.check("ada", "")),
            format!("{:?}", class.ask("ada", &v1::PreviewTicketRequest { ..on("hw1") })),
            format!("{:?}", class.ask("ada", &v1::GetTicketRequest { number: 1, ..cs101() })),
            format!("{:?}", class.ask("cy", &named)),
            format!("{:?}", class.ask("cy", &local_run)),
        ];
        responses.map(|response| response.contains("Divide"))
    };
    assert_eq!(routes(&checked), [true; 5]);

    checked.submit("bob", "tested with the old files");
    let old_lease = checked.lease("robin", 1).remove(0);
    checked.set(CheckerSettings::default()).unwrap();
    assert_eq!(routes(&checked), [false; 5]);

    checked.class.advance(0);
    assert!(!checked.report("robin", &old_lease, report_of(vec![test("day", 0, TestVisibility::Visible)])));
    answer(&mut checked.class, "day", "Divide again.").unwrap();
    assert_eq!(routes(&checked), [false; 5], "old results prove nothing");

    checked.submit("bob", "tested with the new files");
    checked.report_next(report_of(vec![test("day", 0, TestVisibility::Hidden)]));
    assert_eq!(routes(&checked), [false; 5]);
}

#[test]
fn same_test_files_keep_answers_visible() {
    let mut checked = CheckFixture::new(CheckerSettings::default());
    submit_failing(&mut checked, "ada", "day");
    answer(&mut checked.class, "day", "Divide.").unwrap();

    checked.set(CheckerSettings::default()).unwrap();

    let local_run = v1::ListTestAnswersRequest { failed_tests: vec!["day".into()], ..on("hw1") };
    assert_eq!(checked.class.ask("bob", &local_run).unwrap().answers.len(), 1);
}

#[test]
fn bad_input_is_refused() {
    let mut class = class_in_line();
    class.add_student("dee");
    class.assignment("hw1", 10, |_| {});
    let now_ms = class.world.now_ms;

    for (place, closes_at_ms) in [("", now_ms + 1), ("Hall", now_ms), ("Hall", i64::MAX), ("a\nb", now_ms + 1)] {
        let refused = class.send("tom", v1::OpenHelpQueueRequest { place: place.into(), closes_at_ms, ..cs101() });
        assert_eq!(refused.unwrap_err(), "INVALID_ARGUMENT", "{place:?}");
    }
    for (request, reason) in [
        (v1::JoinHelpQueueRequest { place: "Hall".into(), ..cs101() }, "NOT_FOUND"),
        (v1::JoinHelpQueueRequest { question: "?".repeat(2_001), ..cs101() }, "TOO_LONG"),
        (v1::JoinHelpQueueRequest { check_off: true, ..cs101() }, "INVALID_ARGUMENT"),
        (v1::JoinHelpQueueRequest { run_id: "x".into(), ..on("hw1") }, "NOT_FOUND"),
    ] {
        assert_eq!(class.join_with("dee", request).unwrap_err(), reason);
    }
    assert_eq!(class.set_ticket("ada", TicketState::Taken).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(class.handle("tom", TicketAction::Finish, &[1, 9]).unwrap_err(), "NOT_FOUND");
    assert_eq!(answer(&mut class, "day", &"é".repeat(1_001)).unwrap_err(), "TOO_LONG");
    assert_eq!(class.line(), ["ada waiting 1", "bob waiting 2", "cy waiting 3"]);
}
