use lectern_proto::v1;
use lectern_test_kit::screens::{FakeServer, Harness};

use super::queries::CourseAgenda;
use super::waiting::WorkToGrade;
use super::{Agenda, ChartData, Charts, Home, Me};
use crate::app::Instructor;
use crate::app::effects::{Effect, Message};
use crate::app::model::AssignmentRef;
use crate::grading::marking::queue::QueueScreen;
use crate::tests::fake::data::{assignments, home, statistics};
use crate::tests::fake::{Call, DAY, Fake, HOUR, NOW, Scenario, event, me};
use crate::tests::{at_home, signed_in, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    let busy = fake.scenario == Scenario::Busy;
    call.query(|_: &Me| who_am_i(me()));
    call.query(|_: &Home| home(busy));
    call.query(|query: &Agenda| agenda(&query.course, busy));
    call.query(|query: &Charts| charts(&query.hw));
    call.query(|_: &WorkToGrade| {
        let mut found = fake.if_busy(assignments);
        found.retain(|it| it.counts.is_some_and(|counts| counts.needs_grading > 0));
        found
    });
}

/// Returns a course's agenda. Only cs101 has assignments.
fn agenda(course: &str, busy: bool) -> CourseAgenda {
    if busy && course == "cs101" {
        CourseAgenda { assignments: assignments(), time_requests: 1 }
    } else {
        CourseAgenda::default()
    }
}

/// Returns an assignment's charts. Only hw1 has submissions.
fn charts(hw: &AssignmentRef) -> ChartData {
    if hw.assignment != "hw1" {
        return ChartData::default();
    }
    let per_day = [(6, 1), (4, 2), (3, 1), (2, 3), (1, 5), (0, 7)];
    let times = per_day.into_iter().flat_map(|(days_ago, count)| vec![NOW - days_ago * DAY - HOUR; count]);
    let failed = [("a day", 14), ("negative input", 6), ("zero", 2)];
    let activity = v1::GetActivityResponse {
        submitted_at_ms: times.collect(),
        late: 1,
        tested: 19,
        failed_tests: failed.map(|(name, students)| v1::FailedTest { name: name.into(), students }).into(),
    };
    ChartData { statistics: statistics(&hw.assignment), activity }
}

fn who_am_i(user: v1::User) -> v1::WhoAmIResponse {
    v1::WhoAmIResponse { user: Some(user), now_ms: NOW, ..Default::default() }
}

/// Answers all requests. The home screen's assignments pass through `alter`.
pub fn serve_assignments(program: &mut Harness<Instructor>, fake: &mut Fake, alter: impl Fn(&mut [v1::Assignment])) {
    program.serve_with(fake, |call| {
        call.query(|query: &Agenda| {
            let mut agenda = agenda(&query.course, true);
            alter(&mut agenda.assignments);
            agenda
        });
    });
}

/// Answers all requests, for a user who is no administrator.
fn serve_as(program: &mut Harness<Instructor>, fake: &mut Fake, course_creator: bool) {
    let rights = Some(v1::AccountRights { course_creator, ..Default::default() });
    program.serve_with(fake, |call| call.query(|_: &Me| who_am_i(v1::User { rights, ..me() })));
}

/// A fake cluster in which no cooldown ends.
struct CoolingDown<'a>(&'a mut Fake);

impl FakeServer<Instructor> for CoolingDown<'_> {
    fn operation(&mut self, call: &mut Call<'_>) {
        self.0.operation(call);
    }

    fn effect(&mut self, effect: &Effect) -> Option<Vec<Message>> {
        if *effect == Effect::Cooldown { None } else { self.0.effect(effect) }
    }
}

#[test]
fn loads_data_and_subscribes_concurrently() {
    let program = at_home();
    assert_eq!(program.effects().collect::<Vec<_>>(), [&Effect::Follow]);
    assert_eq!(format!("{:?}", program.operations()), "[Reading(WhoAmIRequest), Reading(Home)]");
}

#[test]
fn requests_key_lists_extension_requests() {
    let (program, _) = start_and_press("r");
    program.assert_shows("Requests in cs101");
    program.assert_shows("extension  Ada Lovelace");
}

#[test]
fn empty_home_suggests_creating_course() {
    let mut program = at_home();
    serve_as(&mut program, &mut Fake::new(Scenario::Empty), true);
    program.assert_shows("Press a to create one.");
}

#[test]
fn new_permission_applies_without_restart() {
    let (mut program, mut fake) = start_and_press("");
    program.keys("ctrl-r");
    serve_as(&mut program, &mut fake, false);
    program.keys("a");
    program.assert_shows("Your account may not create courses.");
    program.change(event(v1::EventKind::Account));
    serve_as(&mut program, &mut fake, true);
    program.keys("a");
    program.assert_shows("New course");
}

#[test]
fn preselects_assignment_with_nearest_due_date() {
    let mut program = at_home();
    serve_assignments(&mut program, &mut Fake::new(Scenario::Busy), <[_]>::reverse);
    program.assert_shows("19 of 20 submitted");
}

#[test]
fn throttles_reloads_during_burst_of_submissions() {
    let (mut program, mut fake) = start_and_press("");
    let before = program.sent::<Charts>().len();
    for _ in 0..50 {
        program.change(event(v1::EventKind::Submission));
        program.serve(&mut CoolingDown(&mut fake));
    }
    assert_eq!(program.sent::<Charts>().len() - before, 1);
    program.serve(&mut fake);
    assert_eq!(program.sent::<Charts>().len() - before, 2, "the last change is shown after the cooldown");
}

/// If only one of the two lists were reloaded, the counts in a course's row could disagree with the tasks.
#[test]
fn reloads_courses_and_tasks_together() {
    let (mut program, mut fake) = start_and_press("");
    for _ in 0..4 {
        program.change(event(v1::EventKind::Grade));
        program.serve(&mut CoolingDown(&mut fake));
    }
    program.serve(&mut fake);
    let agendas = program.sent::<Agenda>().iter().filter(|it| it.course == "cs101").count();
    // The first load, one for the first event, and one after the cooldown.
    assert_eq!([program.sent::<Home>().len(), agendas], [3, 3]);
}

/// The finder and the grading screen use the assignments that the home loads.
#[test]
fn hidden_home_reloads_assignments() {
    let (mut program, _) = start_and_press("enter enter enter");
    program.change(event(v1::EventKind::Assignment));
    assert!(program.pending().any(|it| it.get::<Agenda>().is_some()));
}

#[test]
fn exam_is_proctored_from_its_submissions() {
    let settings = v1::AssignmentSettings {
        time_limit_seconds: 3600,
        submission_types: vec![v1::SubmissionType::Files.into()],
        ..Default::default()
    };
    let exam = v1::Assignment {
        course_slug: "cs101".into(),
        slug: "lab3".into(),
        settings: Some(settings),
        ..Default::default()
    };
    let mut program = Harness::new(signed_in(), QueueScreen::new(exam), NOW);

    program.keys("Z");
    program.assert_shows("lab3 live");
}

/// This is the room that the dashboard leaves in a window of 120 by 40.
#[test]
fn tall_narrow_home_shows_whole_titles() {
    let (mut program, _) = start_and_press("1");
    program.size = (80, 40);

    program.assert_shows("Homework 1: Minutes and change in cs101");
    program.assert_shows("Homework 2: Loops and their proofs");
}
