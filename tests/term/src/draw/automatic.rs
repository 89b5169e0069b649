//! Draws quizzes and automatic tests.

use lectern_lms::Table;
use lectern_proto::internal::v1::{QuizAttemptRecord, command::Body};
use lectern_proto::v1::{self, RegradeRule, RerunAction, TestVisibility};
use lectern_proto::{POINT, PUBLIC_TESTS};

use super::Author;
use crate::book::Cell;
use crate::class::{INSTRUCTOR, Name, RUNNER};
use crate::client::LATEST;
use crate::term::Term;

impl Author {
    pub(super) fn take_quiz(&mut self, term: &Term) -> Option<()> {
        let Cell { assignment, user } = self.cell(term, |it| it.assignment == "quiz")?;
        self.plan(user, command!(StartQuizAttempt { assignment }));
        term.after(user, command!(StartQuizAttempt { assignment }))?;
        for number in 1..=term.quiz(assignment)?.questions {
            let answer = if number == 3 {
                message!(Answer { text: "Because." })
            } else {
                message!(Answer { chosen: [self.dice.pick(&[1_u32, 1, 2])] })
            };
            self.plan(user, command!(SaveAnswer { assignment, number, answer }));
        }
        if self.dice.chance(15) {
            let selection = message!(ExamineeSelection { everyone: true });
            return self.send_as_staff(command!(AddQuizTime {
                assignment,
                selection,
                seconds: 3600_u32,
                reason: "alarm"
            }));
        }
        if self.dice.chance(10) {
            let users = [user.to_owned()];
            let no_more_attempts = self.dice.chance(50);
            return self.send_as_staff(command!(EndQuizAttempts {
                assignment,
                users,
                no_more_attempts,
                reason: "left"
            }));
        }
        self.send(user, command!(FinishQuizAttempt { assignment }))
    }

    pub(super) fn edit_quiz(&mut self, term: &Term) -> Option<()> {
        let is_taken = |cell| !term.records_of::<QuizAttemptRecord>(Table::QuizAttempts, cell).is_empty();
        let Cell { assignment, user } = self.cell(term, |it| it.assignment == "quiz" && is_taken(it))?;
        let item = 1 + self.dice.below(2);
        let has_essay = term.marking(Cell { assignment, user }, 0).is_some_and(|it| !it.marks.is_empty());
        if has_essay && self.dice.chance(60) {
            let marks = [message!(MarkChange { points: self.dice.pick(&[0, 5, 10]) * POINT })];
            let overall = self.dice.chance(20).then(|| message!(OverallChange { waive_late: true }));
            return self.send_as_staff(command!(SetMarks { assignment, user, marks, overall }));
        }
        let regrade = match self.dice.below(8) {
            0 | 1 => {
                let settings = self.quiz();
                return self.send(INSTRUCTOR, command!(SetQuiz { assignment, settings }));
            }
            2 => {
                let selection = message!(ExamineeSelection { users: [user.to_owned()] });
                self.send_as_staff(command!(ReopenQuizAttempts {
                    assignment,
                    selection,
                    seconds: 600_u32,
                    reason: "power cut"
                }));
                return self.dice.chance(60).then(|| self.plan(user, command!(FinishQuizAttempt { assignment })));
            }
            3 | 4 => {
                let content = self.question(item);
                self.send_as_staff(command!(UpdateItem { number: item, content }));
                message!(ItemRegrade { item, rule: RegradeRule::NewKey })
            }
            5 => message!(ItemRegrade { item, rule: RegradeRule::AlsoRight, options: [2_u32] }),
            _ => message!(ItemRegrade {
                item: 1 + self.dice.below(3),
                rule: self.dice.pick(&[RegradeRule::FullPoints, RegradeRule::Drop, RegradeRule::None])
            }),
        };
        self.send(INSTRUCTOR, command!(RegradeItem { assignment, regrade, reason: "ambiguous" }))
    }

    pub(super) fn upload_tests(&mut self, assignment: Name, has_rubric: bool) {
        self.upload(INSTRUCTOR, &["tests.zip", PUBLIC_TESTS], |files| command!(BeginUpload { files, directory: true }));
        let settings = v1::CheckerSettings { upload_id: LATEST.into(), ..self.checker(has_rubric) };
        self.plan(INSTRUCTOR, command!(SetChecker { assignment, settings, total: 20 * POINT }));
    }

    /// Plays a runner that takes the waiting checks, and reports them newest first.
    pub(super) fn run_tests(&mut self, term: &Term) -> Option<()> {
        let lease = Body::LeaseChecks(message!(LeaseChecksRequest { process: "runner", most: 8_u32 }));
        let count = term.after(RUNNER, lease.clone())?.leases.len() - term.leases.len();
        (count > 0).then(|| self.plan(RUNNER, lease))?;
        for _ in 0..count {
            let tests =
                [("open", TestVisibility::Visible), ("secret", TestVisibility::Hidden)].map(|(name, visibility)| {
                    message!(TestResult {
                        name,
                        visibility,
                        score: self.dice.pick(&[0, 4, 7, 10]) * POINT,
                        max_score: 10 * POINT
                    })
                });
            let report = message!(CheckReport { score: tests[0].score + tests[1].score, max_score: 20 * POINT, tests });
            let request = if self.dice.chance(5) {
                message!(ReportCheckRequest {
                    failure: "no disk",
                    runner_is_faulty: self.dice.split("faulty").chance(50)
                })
            } else if self.dice.split("unreadable").chance(5) {
                message!(ReportCheckRequest { failure: "the results are cut off", unreadable: true })
            } else {
                message!(ReportCheckRequest { report })
            };
            self.plan(RUNNER, Body::ReportCheck(request));
        }
        Some(())
    }

    pub(super) fn edit_tests(&mut self, term: &Term) -> Option<()> {
        let Cell { assignment, user } = self.cell(term, |it| term.book().assignments[it.assignment].checker)?;
        let has_rubric = term.book().assignments[assignment].rubric;
        let state = read!(term, INSTRUCTOR, get_checker { assignment })?;
        let rerun = |action: RerunAction| command!(RerunChecks { assignment, action, reason: "fixed" });
        if self.dice.split("retest").chance(15) {
            self.send_as_staff(command!(RetestAttempt { assignment, user }));
            return self.run_tests(term).or(Some(()));
        }
        let body = match (self.dice.below(12), state.rerun) {
            _ if state.checker.as_ref().is_some_and(|it| it.stopped) => {
                command!(SetChecker { assignment, stopped: false })
            }
            (0, Some(it)) if !it.applied => rerun(RerunAction::Drop),
            (1..10, Some(it)) if it.done < it.total => return self.run_tests(term),
            (1..10, Some(it)) if !it.applied && !it.undone => rerun(RerunAction::Apply),
            (0..4, Some(it)) if !it.undone => rerun(RerunAction::Undo),
            (0..6, _) => {
                self.upload_tests(assignment, has_rubric);
                rerun(RerunAction::Start)
            }
            (6, _) => command!(SetChecker { assignment, stopped: true }),
            (7 | 10, _) => {
                // A run is refused unless a runner has asked for work recently.
                self.plan(RUNNER, Body::LeaseChecks(message!(LeaseChecksRequest { process: "runner" })));
                self.upload(user, &["work.txt"], |files| command!(BeginPublicRun { assignment, files }));
                self.plan(user, Body::QueuePublicRun(v1::QueuePublicRunRequest::default()));
                return self.send(user, Body::DeletePublicRun(v1::DeletePublicRunRequest::default()));
            }
            (8, _) if self.dice.chance(40) => command!(SetChecker { assignment }),
            _ => command!(SetChecker {
                assignment,
                settings: self.checker(has_rubric),
                total: self.dice.pick(&[15, 20, 25]) * POINT
            }),
        };
        self.send(INSTRUCTOR, body)
    }
}
