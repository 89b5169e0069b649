use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use super::running_exams::{StillWorking, warning};
use super::{CourseGrade, Marks, Scores};
use crate::app::Instructor;
use crate::grading::marking::queue::QueueScreen;
use crate::grading::submissions::Submissions;
use crate::tests::fake::formulas::course_grade;
use crate::tests::fake::{Call, Fake, NOW, Scenario, classroom, data, unreachable_failure};
use crate::tests::signed_in;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|query: &CourseGrade| *course_grade(query.posted_only));
    call.query(|_: &Scores| Vec::new());
    call.query(|_: &StillWorking| None);
    call.query(|query: &Marks| v1::GetMarkingResponse { marking: fake.rubric.marking(&query.user), grade: None });
    call.change(|_: &v1::PostGradesRequest| v1::PostGradesResponse { changed: 1, awaiting_tests: 0 });
}

/// Opens the grading queue of hw1 with the given time limit, and presses the key that posts its grades.
fn press_post(time_limit_seconds: u32) -> Harness<Instructor> {
    let mut assignment = data::assignments().remove(0);
    assignment.settings.as_mut().unwrap().time_limit_seconds = time_limit_seconds;

    let mut program: Harness<Instructor> = Harness::new(signed_in(), QueueScreen::new(assignment), NOW);
    program.answer_query::<Submissions>(Ok(Fake::new(Scenario::Busy).submissions()));
    program.keys("P");
    program
}

#[test]
fn posting_during_an_exam_warns_and_asks() {
    for (key, requests) in [("y", 1), ("n", 0)] {
        let mut program = press_post(3_600);
        program.answer_query::<StillWorking>(Ok(warning(&[("hw1", classroom::examinees(true).examinees)])));
        program.assert_shows("1 student is still working on hw1.");
        program.assert_shows("post anyway");

        program.keys(key);
        assert_eq!(program.sent::<v1::PostGradesRequest>().len(), requests, "{key}");
    }
}

#[test]
fn posting_doubtful_scores_warns_and_asks() {
    let above_total = super::above_total::tests::row("ada", |_| {});
    let row = super::above_total::tests::row("ada", |grade| grade.entered_score = 0);
    for (row, warning) in [
        (v1::SubmissionSummary { awaits_tests: true, ..row.clone() }, "Tests haven't finished"),
        (v1::SubmissionSummary { can_improve: true, ..row }, "ada can still submit"),
        (above_total, "The autograder gave 1 score above the maximum"),
    ] {
        let mut program = Harness::<Instructor>::new(signed_in(), QueueScreen::new(data::assignments().remove(0)), NOW);
        program.answer_query::<Submissions>(Ok(vec![row.clone()]));
        assert_eq!(program.screen().contains("testing"), row.awaits_tests);

        program.keys("P");
        program.assert_shows(warning);
        program.assert_shows("post anyway");
        assert!(program.sent::<v1::PostGradesRequest>().is_empty());
    }
}

#[test]
fn posting_after_an_exam_has_no_warning() {
    let mut examinees = classroom::examinees(true).examinees;
    examinees[0].set_state(v1::ExamineeState::TimedOut);

    let mut program = press_post(3_600);
    program.answer_query::<StillWorking>(Ok(warning(&[("hw1", examinees)])));
    program.assert_shows("Post the grades of hw1");
    program.assert_hides("post anyway");
}

#[test]
fn posting_stops_if_the_clocks_cannot_be_read() {
    let mut program = press_post(3_600);
    program.answer_query::<StillWorking>(Err(unreachable_failure()));
    program.assert_shows("Nothing was posted");
    assert!(program.sent::<v1::PostGradesRequest>().is_empty());
}

#[test]
fn posting_untimed_work_reads_no_clocks() {
    let program = press_post(0);
    program.assert_shows("Post the grades of hw1");
    assert!(program.sent::<StillWorking>().is_empty());
}
