//! Draws a timed exam: students sit it, and the staff proctor it and move its window.

use lectern_proto::POINT;
use lectern_proto::v1::{self, SubmissionType};

use super::{Author, Feature, Generator};
use crate::book::Cell;
use crate::class::{INSTRUCTOR, Name};
use crate::client::{self, LATEST};
use crate::term::Term;

pub(crate) const EXAM: Name = "timed";

impl Author {
    /// Plans the exam, and adds its steps to those that are drawn.
    pub(super) fn set_up_exam(&mut self) {
        self.generators.extend([Self::sit_exam as Generator; 14]);
        self.generators.extend([Self::proctor_exam as Generator; 8]);

        let closes_ms = self.date(&[2, 4, 7]);
        let settings = message!(AssignmentSettings {
            title: EXAM,
            group: "exams",
            points_possible: 100 * POINT,
            submission_types: [SubmissionType::Files as i32],
            due_at_ms: closes_ms,
            lock_at_ms: closes_ms,
            published: true,
            post_manually: true,
            // Steps happen at full hours, and none may fall on an end.
            time_limit_seconds: self.dice.pick(&[20_u32, 80, 1520]) * 60,
        });
        self.plan(INSTRUCTOR, command!(CreateAssignment { slug: EXAM, settings }));

        if self.sometimes(Feature::Rubrics, 60) {
            let criteria = self.rubric();
            self.plan(INSTRUCTOR, command!(SetRubric { assignment: EXAM, criteria }));
        }
    }

    fn sit_exam(&mut self, term: &Term) -> Option<()> {
        let Cell { assignment, user } = self.cell(term, |it| it.assignment == EXAM)?;
        self.send(user, command!(StartQuizAttempt { assignment, timed_assignment: true }));
        if self.dice.chance(20) {
            self.wait(term);
        }

        if self.dice.chance(75) {
            self.upload(user, &["main.py"], |files| command!(Pledge { assignment, files }));
            self.plan(user, command!(Submit { assignment, pledge_id: LATEST }));
        }

        if self.dice.chance(25) {
            self.plan(user, command!(FinishQuizAttempt { assignment }));
            self.wait(term);
        } else if self.dice.chance(20) {
            self.send_as_staff(command!(EndQuizAttempts { assignment, users: [user.to_owned()], reason: "left" }));
        }
        Some(())
    }

    fn proctor_exam(&mut self, term: &Term) -> Option<()> {
        let Cell { assignment, user } = self.cell(term, |it| it.assignment == EXAM)?;
        let selection = message!(ExamineeSelection { users: [user.to_owned()] });
        let at_ms = Some(self.date(&[1, 3]));
        let reason = "alarm";

        match self.dice.below(6) {
            0 | 1 => self.send_as_staff(command!(AddQuizTime { assignment, selection, seconds: 3600_u32, reason })),
            3 if self.dice.chance(50) => self.send_as_staff(command!(ReopenQuizAttempts {
                assignment,
                selection: message!(ExamineeSelection { everyone: true }),
                seconds: 1200_u32,
                reason,
                skip_finished: true,
                skip_earlier_sittings: true
            })),
            2 | 3 => {
                self.send_as_staff(command!(ReopenQuizAttempts { assignment, selection, seconds: 1200_u32, reason }))
            }
            4 => {
                let date = v1::OverriddenDate { at_ms };
                let settings =
                    message!(OverrideSettings { due: date, lock: date, extra_seconds: self.dice.pick(&[0_u32, 3600]) });
                self.send(INSTRUCTOR, command!(SetOverride { assignment, user, settings, reason }))
            }
            _ => {
                let body = client::edit(term, assignment, false, |it| {
                    it.due_at_ms = at_ms;
                    it.lock_at_ms = at_ms;
                })?;
                self.send(INSTRUCTOR, body)
            }
        }
    }
}
