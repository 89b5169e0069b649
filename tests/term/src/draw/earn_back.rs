//! Draws a course in which students earn back points: they submit again after their grade, and that is graded too.

use lectern_grading::late_text;
use lectern_proto::v1::{self, SubmissionType};

use super::Author;
use crate::book::Cell;
use crate::client;
use crate::term::Term;

impl Author {
    /// Lets students earn back points under `rule`.
    pub(super) fn allow_earning_back(&mut self, rule: &mut v1::LateRule) {
        let options = [
            ("earn-back", self.dice.pick(&["80%", "80%", "50%", "100%", "none"])),
            // Steps happen at full hours and deadlines at half hours, and no step may fall on the end.
            ("earn-back-within", self.dice.pick(&["3015m", "10095m", "10095m"])),
            ("earn-back-allowance", self.dice.pick(&["none", "none", "tokens"])),
        ];
        // The share comes last, because `none` also removes the other two.
        for (name, value) in options.into_iter().rev() {
            late_text::set_option(rule, name, value).expect("the option is valid");
        }
    }

    /// Takes some submitted work one step closer to a graded resubmission.
    pub(super) fn earn_back(&mut self, term: &Term) -> Option<()> {
        let is_submitted = |it: Cell| term.takes(it.assignment, SubmissionType::Text) && !term.attempts(it).is_empty();
        let cell = self.cell(term, is_submitted)?;
        let Cell { assignment, user } = cell;

        let Some(grade) = term.grade(cell).filter(|it| it.attempt == client::counted(term, cell)) else {
            if term.book().assignments[assignment].rubric {
                return self.use_rubric(term);
            }
            let score = self.score(term, assignment);
            return self.send_as_staff(command!(SetGrade {
                assignment,
                user,
                score,
                keep_curve: term.has_curves(assignment)
            }));
        };

        if !grade.posted {
            return self.send_as_staff(command!(PostGrades { assignment }));
        }

        term.offer(cell)?;
        let text = self.dice.below(20).to_string();
        self.send(user, command!(Submit { assignment, text }))
    }
}
