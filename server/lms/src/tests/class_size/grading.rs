//! Compares the whole cost of grading steps, with their jobs. A step for one student must not grow with the class, and
//! no step may grow faster than the class.

use lectern_grading::calendar::DAY_MS;
use lectern_proto::POINT;
use lectern_proto::v1::{self, CheckerSettings, RerunAction, score_write};

use super::{add_students, curve};
use crate::fixture::send::{Command, Query};
use crate::fixture::{cs101, late, on};
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::store::test_probe::Cost;

/// Whom a step is about.
#[derive(Clone, Copy, Debug)]
enum Reach {
    Student,
    Class,
}

/// A class whose work for `hw1` is tested, and the cost of each step that it has taken.
struct Meter {
    checked: CheckFixture,
    costs: Vec<(&'static str, Reach, Cost)>,
}

impl Meter {
    fn step<T>(&mut self, name: &'static str, reach: Reach, step: impl FnOnce(&mut CheckFixture) -> T) {
        self.checked.class.advance(0);
        self.checked.class.world.store.probe.take();
        step(&mut self.checked);
        self.checked.class.advance(0);
        self.costs.push((name, reach, self.checked.class.world.store.probe.take()));
    }

    fn send(&mut self, name: &'static str, reach: Reach, command: impl Command) {
        self.step(name, reach, |it| it.class.send("ines", command).expect(name));
    }

    fn ask(&mut self, name: &'static str, reach: Reach, query: &impl Query) {
        self.step(name, reach, |it| it.class.ask("ines", query).expect(name));
    }

    fn preview(&mut self, name: &'static str, reach: Reach, request: score_write::Request) {
        let write = Some(v1::ScoreWrite { request: Some(request) });
        self.ask(name, reach, &v1::PreviewScoreWriteRequest { write, ..cs101() });
    }

    fn change_scores(&mut self) {
        let base_revision = self.checked.grade("bob").unwrap().revision;
        let score = v1::SetGradeRequest { user: "bob".into(), attempt: 1, score: POINT, base_revision, ..on("hw1") };
        self.preview("preview a score", Reach::Student, score_write::Request::SetGrade(score.clone()));
        self.send("set a score", Reach::Student, score);

        self.preview("preview a curve", Reach::Class, score_write::Request::ChangeGrades(curve()));
        self.send("curve", Reach::Class, curve());
        self.send("post one grade", Reach::Student, v1::PostGradesRequest { users: vec!["ada".into()], ..on("hw1") });
        self.send("post all grades", Reach::Class, v1::PostGradesRequest { ..on("hw1") });
    }

    fn read_totals(&mut self) {
        // The first reader finds out for the whole class whether anybody can still earn points back.
        self.step("first home", Reach::Class, |it| it.class.view_of("s0").home().unwrap());
        self.step("own grades", Reach::Student, |it| it.class.view_of("ada").my_grades().unwrap());
        self.step("own home", Reach::Student, |it| it.class.view_of("ada").home().unwrap());
        self.ask("explain a total", Reach::Student, &v1::ExplainCourseGradeRequest { user: "ada".into(), ..cs101() });
        self.ask("a student's page", Reach::Student, &v1::GetStudentRequest { user: "ada".into(), ..cs101() });
        self.ask("statistics", Reach::Class, &v1::GetStatisticsRequest { ..on("hw1") });
        self.step("gradebook", Reach::Class, |it| {
            let mut request = v1::GetGradebookRequest { with_unfinished: true, ..cs101() };
            loop {
                request.page_token = it.class.ask("ines", &request).unwrap().next_page_token;
                if request.page_token.is_empty() {
                    break;
                }
            }
        });
    }

    fn test_again(&mut self) {
        self.send("retest an attempt", Reach::Student, v1::RetestAttemptRequest { user: "ada".into(), ..on("hw1") });
        self.step("report a retest", Reach::Student, |it| it.check_all_with(|_| 6));

        let upload_id = self.checked.class.upload("ines", &[("tests.zip", b"corrected")]);
        let corrected = CheckerSettings { upload_id, ..graded() };
        self.step("correct the tests", Reach::Class, |it| it.change("ines", corrected).unwrap());
        self.step("report lower scores", Reach::Class, |it| it.check_all_with(|_| 4));
        self.step("accept lower scores", Reach::Class, |it| it.rerun(RerunAction::Apply).unwrap());
    }

    fn earn_back(&mut self) {
        self.step("see the first offer", Reach::Class, |it| it.class.seen_by("bob", "hw1"));
        self.step("see the offer", Reach::Student, |it| it.class.seen_by("ada", "hw1"));
        self.step("resubmit", Reach::Student, |it| it.submit("ada", "9"));
        self.step("score a resubmission", Reach::Student, CheckFixture::check_all);
    }

    fn write_to(&mut self, name: &'static str, reach: Reach, students: &[String]) {
        self.step(name, reach, |it| {
            for students in students.chunks(1_000).map(Vec::from) {
                let message =
                    v1::MessageStudentsRequest { students, title: "Hi".into(), body: "Hi.".into(), ..cs101() };
                it.class.send("ines", message).unwrap();
            }
        });
    }
}

fn costs(students: usize) -> Vec<(&'static str, Reach, Cost)> {
    let mut checked = CheckFixture::new(graded());
    checked.class.change_policy(|it| it.late_rule = Some(late::rule(&[("earn-back", "80%")]))).unwrap();
    checked.class.change_settings("hw1", |it| {
        it.post_manually = true;
        it.lock_at_ms = it.due_at_ms;
    });

    let mut names = add_students(&mut checked.class, students - 2);
    names.extend(["ada".into(), "bob".into()]);
    for name in &names {
        checked.submit(name, &format!("The work of {name}"));
    }
    checked.check_all_with(|_| 5);
    checked.class.advance(DAY_MS);

    let mut meter = Meter { checked, costs: Vec::new() };
    meter.change_scores();
    meter.read_totals();
    meter.test_again();
    meter.earn_back();
    meter.write_to("write to the class", Reach::Class, &names);
    meter.write_to("write to a student", Reach::Student, &names[..1]);
    meter.costs
}

/// Compares a class of 30 students with one that is `factor` times as large.
fn assert_growth(factor: usize) {
    let mut too_costly = Vec::new();
    for ((name, reach, small), (_, _, large)) in costs(30).into_iter().zip(costs(30 * factor)) {
        let limit = |cost: usize| match reach {
            // Larger numbers take more bytes.
            Reach::Student => cost * 11 / 10,
            // A small class needs one batch, and reading the batch's own changes isn't counted.
            Reach::Class => factor * cost * 3 / 2,
        };

        if large.rows() > limit(small.rows()) || large.bytes() > limit(small.bytes()) {
            too_costly.push((name, small, large));
        }
    }
    assert!(too_costly.is_empty(), "{too_costly:#?}");
}

#[test]
fn grading_scales_to_300_students() {
    assert_growth(10);
}

#[test]
#[ignore = "slow"]
fn grading_scales_to_3000_students() {
    assert_growth(100);
}
