//! Draws the ways in which people give scores.

use lectern_grading::points;
use lectern_proto::POINT;
use lectern_proto::v1::{CourseState, Presence, SubmissionType, change_grades_request::What, grade_rule::How};

use super::{Author, syllabus};
use crate::book::{Cell, Origin};
use crate::class::{INSTRUCTOR, SECTIONS, STUDENTS, TA};
use crate::client;
use crate::term::Term;

impl Author {
    /// Picks work to grade. Usually it was submitted, or is done on paper.
    fn gradable(&mut self, term: &Term, fits: impl Fn(Cell) -> bool) -> Option<Cell> {
        let takes_any = self.dice.chance(15);
        let takes_paper = self.dice.chance(40);
        self.cell(term, |it| {
            fits(it)
                && (takes_any
                    || (takes_paper && term.takes(it.assignment, SubmissionType::OnPaper))
                    || !term.attempts(it).is_empty())
        })
    }

    /// Decides whether a new score asks for the curves. The apps do, unless it is final.
    fn keeps_curve(&mut self, term: &Term, cell: Cell) -> bool {
        term.has_curves(cell.assignment) && self.dice.chance(70)
    }

    pub(super) fn grade(&mut self, term: &Term) -> Option<()> {
        let cell = self.gradable(term, |_| true)?;
        let Cell { assignment, user } = cell;
        let grade = term.grade(cell);
        let score = match grade {
            Some(grade) if grade.curved != 0 && self.dice.chance(30) => grade.raw(),
            Some(grade) if self.dice.chance(40) => grade.entered + self.dice.pick(&[0, POINT]),
            _ => self.score(term, assignment),
        };
        let keep_curve = self.keeps_curve(term, cell);
        let body = match self.dice.below(12) {
            0 | 1 => {
                command!(GiveFeedback { assignment, students: [message!(StudentFeedback { user, score })], keep_curve })
            }
            2 => {
                let comment =
                    message!(StudentFeedback { user, attempt: grade?.attempt, feedback: "See me.".to_owned() });
                command!(GiveFeedback { assignment, students: [comment] })
            }
            3 => command!(CommentOnLine { assignment, user, line: 1_u32, text: "Why?" }),
            _ => command!(SetGrade {
                assignment,
                user,
                score,
                attempt: self.dice.chance(8),
                waive_late: grade.is_some_and(|it| it.waived) != self.dice.chance(12),
                only_this_student: term.is_team_work(assignment) && self.dice.chance(20),
                keep_curve,
                is_final: !keep_curve && self.dice.split("final").chance(10),
            }),
        };
        self.send_as_staff(body)
    }

    pub(super) fn use_rubric(&mut self, term: &Term) -> Option<()> {
        let takes_any = self.dice.chance(5);
        let Cell { assignment, user } =
            self.gradable(term, |it| takes_any || term.book().assignments[it.assignment].rubric)?;
        if takes_any || self.dice.chance(25) {
            let criteria = if self.dice.chance(8) { Vec::new() } else { self.rubric() };
            return self.send(INSTRUCTOR, command!(SetRubric { assignment, criteria, reason: "fairer" }));
        }
        let mut marks = Vec::new();
        for criterion in term.criteria(assignment)? {
            let criterion = criterion.key;
            marks.push(match self.dice.below(20) {
                0..4 => continue,
                4 => message!(MarkChange { criterion, clear: true }),
                5..9 => message!(MarkChange { criterion, points: self.dice.pick(&[15, 35, 40]) * POINT }),
                _ => message!(MarkChange { criterion, levels: [self.dice.pick(&["full", "part"]).to_owned()] }),
            });
        }
        let overall = self.dice.chance(20).then(|| {
            message!(OverallChange {
                adjustment: self.dice.pick(&[-5, 0, 5]) * POINT,
                waive_late: self.dice.chance(30)
            })
        });
        self.send_as_staff(command!(SetMarks { assignment, user, marks, overall }))
    }

    pub(super) fn post(&mut self, term: &Term) -> Option<()> {
        let hide = self.dice.chance(20);
        let Cell { assignment, user } =
            self.cell(term, |it| term.grade(it).is_some_and(|grade| grade.posted == hide))?;
        let users = Vec::from_iter(self.dice.chance(35).then(|| user.to_owned()));
        self.send_as_staff(command!(PostGrades { assignment, users, hide }))
    }

    pub(super) fn regrade(&mut self, term: &Term) -> Option<()> {
        let Some(open) = read!(term, INSTRUCTOR, list_regrades { open_only: true })?.regrades.pop() else {
            let Cell { assignment, user } = self.cell(term, |it| term.grade(it).is_some_and(|grade| grade.posted))?;
            return self.send(user, command!(RequestRegrade { assignment, body: "Please look again." }));
        };
        let number = open.number;
        self.focus = client::regraded(term, number)?;
        let change = self.dice.pick(&[5, 5, 1, -5]) * POINT;
        let body = match (self.dice.below(8), term.grade(self.focus)) {
            (0, _) => command!(RouteRegrade { number, user: TA }),
            (1, _) | (_, None) => command!(DecideRegrade { number, body: "No." }),
            (2..5, Some(grade)) => {
                command!(DecideRegrade { number, grant: true, body: "Yes.", score: grade.score + change })
            }
            (5, Some(grade)) if grade.origin == Origin::Rubric => {
                let criterion = term.criteria(self.focus.assignment)?.pop()?.key;
                let marks = [message!(MarkChange { criterion, points: 20 * POINT + change })];
                command!(DecideRegrade { number, grant: true, body: "Yes.", marks })
            }
            (_, Some(grade)) => {
                let keep_curve = self.keeps_curve(term, self.focus);
                let entered_score = if keep_curve { grade.raw() + change } else { grade.entered + change };
                command!(DecideRegrade { number, grant: true, body: "Yes.", entered_score, keep_curve })
            }
        };
        self.send_as_staff(body)
    }

    pub(super) fn change_in_bulk(&mut self, term: &Term) -> Option<()> {
        let Cell { assignment, user } = self.gradable(term, |_| true)?;
        let score = self.score(term, assignment);
        let how = match self.dice.below(17) {
            0..3 => {
                let what = What::Undo(self.dice.pick(&["0", "0", "1"]).into());
                return self.send(INSTRUCTOR, command!(ChangeGrades { what }));
            }
            3..7 => {
                let users = term.students().into_iter().filter(|it| *it == user || self.dice.chance(15));
                let rows: Vec<String> = users.map(|user| format!("{user},{}\n", points::format(score))).collect();
                let what = What::Csv(format!("student,score\n{}", rows.concat()).into());
                let raw_scores = self.dice.chance(30);
                let keep_curve = self.keeps_curve(term, Cell { assignment, user });
                let may_be_raw = !raw_scores && self.dice.split("kind").chance(50);
                let import = command!(ChangeGrades { assignment, what, raw_scores, may_be_raw, keep_curve });
                return self.send_as_staff(import);
            }
            14.. => return self.clear_score(term),
            7 => How::Highest(score),
            8 => How::Mean(score),
            9 => How::AtLeast(score),
            10 => How::Missing(score / 2),
            _ => How::Add(self.dice.pick(&[5, 5, 2, -3]) * POINT),
        };
        let users = Vec::from_iter(self.dice.chance(25).then(|| user.to_owned()));
        let mut dice = self.dice.split("audience");
        let how = if term.has_curves(assignment) && dice.chance(30) { How::LikeClass(true) } else { how };
        let section = if users.is_empty() && dice.chance(15) { dice.pick(&SECTIONS) } else { "" };

        let can_leave_out = users.is_empty() && !matches!(how, How::LikeClass(_) | How::Missing(_));
        let skip_zeros = can_leave_out && dice.chance(60);
        let except_users = Vec::from_iter((can_leave_out && dice.chance(10)).then(|| user.to_owned()));

        let within_possible = self.dice.chance(40);
        let again = dice.chance(20);
        let what =
            What::Rule(message!(GradeRule { how, users, section, within_possible, skip_zeros, except_users, again }));
        self.send(INSTRUCTOR, command!(ChangeGrades { assignment, what }))
    }

    fn clear_score(&mut self, term: &Term) -> Option<()> {
        let is_typed = |cell| term.grade(cell).is_some_and(|it| matches!(it.origin, Origin::Typed | Origin::Minimum));
        let Cell { assignment, user } = self.cell(term, is_typed)?;
        let what = What::Clear(message!(ClearScores { users: [user.to_owned()] }));
        self.send_as_staff(command!(ChangeGrades { assignment, what }))
    }

    pub(super) fn take_attendance(&mut self, term: &Term) -> Option<()> {
        let kind = self.dice.pick(&[
            SubmissionType::None,
            SubmissionType::None,
            SubmissionType::OnPaper,
            SubmissionType::Text,
        ]);
        let Cell { assignment, user } = self.cell(term, |it| term.takes(it.assignment, kind))?;
        let section = self.dice.pick(&["", SECTIONS[0], SECTIONS[1]]);
        let score = self.dice.chance(30).then(|| self.score(term, assignment));
        match self.dice.below(6) {
            0 | 1 => {
                self.send_as_staff(command!(OpenRoomCode { assignment, section, score }));
                let other = self.dice.pick(&STUDENTS);
                self.send(other, command!(CheckIn { code: assignment }));
                self.send(user, command!(CheckIn { code: assignment }))
            }
            2 => self.send_as_staff(command!(CloseRoomCode { assignment, section, mark_absent: true })),
            _ => {
                let presence =
                    self.dice.pick(&[Presence::Present, Presence::Present, Presence::Absent, Presence::Unspecified]);
                self.send_as_staff(command!(MarkAttendance {
                    assignment,
                    users: [user.to_owned()],
                    presence,
                    score,
                    section
                }))
            }
        }
    }

    /// Sets a final grade by hand, or completes the course and reopens it.
    pub(super) fn end_term(&mut self, term: &Term) -> Option<()> {
        let user = self.cell(term, |_| true)?.user;
        let reason = "agreed";
        let body = match self.dice.below(6) {
            0 => command!(SetFinalGrade { user, reason, percent: 8000_i64 }),
            1 => command!(SetFinalGrade { user, reason, label: "I" }),
            2 => command!(SetFinalGrade { user, reason, levels: syllabus::levels(&[("P", 70), ("NP", 0)]) }),
            3 => command!(SetFinalGrade { user, reason }),
            _ => {
                self.plan(INSTRUCTOR, command!(UpdateCourse { state: CourseState::Completed as i32 }));
                self.dice.pick(&self.generators)(self, term);
                self.plan(INSTRUCTOR, command!(UpdateCourse { state: CourseState::Available as i32 }));
                return Some(());
            }
        };
        self.send(INSTRUCTOR, body)
    }
}
