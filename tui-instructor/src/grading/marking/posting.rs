//! The dialogs that post or hide an assignment's grades.

use lectern_proto::v1;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::text;

use crate::app::model::{AssignmentRef, Model};
use crate::app::{Cx, Job, open};
use crate::grading::grades;
use crate::grading::grades::running_exams::StillWorking;
use crate::ui::labels;

/// An assignment whose grades are about to be posted or hidden.
pub struct Posting<'a> {
    pub hw: &'a AssignmentRef,
    /// The assignment, once it is loaded.
    pub assignment: Option<&'a v1::Assignment>,
    /// All its submissions.
    pub rows: &'a [v1::SubmissionSummary],
}

impl Posting<'_> {
    fn count_grades(&self, posted: bool) -> usize {
        self.rows.iter().filter(|row| row.grade.as_ref().is_some_and(|grade| grade.posted == posted)).count()
    }

    fn settings(&self) -> Option<&v1::AssignmentSettings> {
        self.assignment?.settings.as_ref()
    }

    /// Returns the reason why all grades can't be posted or hidden now, if there is one.
    pub fn obstacle(&self, hide: bool, model: &Model) -> Option<String> {
        let is_any_posted = self.count_grades(true) > 0;
        if hide {
            return (!is_any_posted).then(|| "No grade is posted.".into());
        }

        let saving = model.grading.saves_in_flight(self.hw);
        if saving > 0 {
            return Some(format!("{} still being saved. Try again in a moment.", text::count(saving as u64, "grade")));
        }
        let reason = if is_any_posted { "All grades are posted already." } else { "Nothing is graded yet." };
        (self.count_grades(false) == 0).then(|| reason.into())
    }

    /// Asks whether to post or hide all grades. `shows_one_section` makes the question say that it covers the others.
    pub fn ask_about_all(&self, hide: bool, shows_one_section: bool, cx: &mut Cx<'_>) -> Ticket<()> {
        let title = text::clean(self.settings().map_or("", |it| &it.title));
        let scope = if shows_one_section { " in all sections" } else { "" };
        let subject = format!("the grades of {} ({title}){scope}?", self.hw.assignment);
        let affected = count_students(self.count_grades(hide));
        if hide {
            let consequence = format!("{affected} will no longer see their score and feedback.");
            let question = Confirm { question: format!("Hide {subject}"), consequence, yes: "hide".into() };
            return self.ask(question, Vec::new(), hide, cx);
        }

        let ungraded = self.rows.iter().filter(|row| labels::needs_grading(row)).count();
        let rest = if ungraded > 0 { format!(" Not graded yet: {}.", count_students(ungraded)) } else { String::new() };
        // Posting ends anonymous grading for good.
        let is_anonymous = self.assignment.is_some_and(|it| it.names_hidden);
        let names = if is_anonymous { " Graders will then see the names." } else { "" };
        let consequence = format!("{affected} will see their score and feedback.{rest}{names}");
        self.ask(Confirm { question: format!("Post {subject}"), consequence, yes: "post".into() }, Vec::new(), hide, cx)
    }

    /// Asks whether to post some students' grades, or to hide them if all are posted.
    ///
    /// Posting can't be undone once the student has seen the grade. Its key is also easy to press by mistake, since the
    /// same key means "previous student" on the grading screen.
    pub fn ask_about(&self, chosen: &[&v1::SubmissionSummary], cx: &mut Cx<'_>) -> Ticket<()> {
        let graded = || chosen.iter().filter(|row| row.grade.is_some());
        let hide = graded().all(|row| row.grade.as_ref().is_some_and(|grade| grade.posted));
        let students: Vec<v1::PersonRef> = graded().filter_map(|row| row.submitter.clone()).collect();
        let whose = match &*students {
            // An empty list would post everybody's grades.
            [] => return Ticket::default(),
            [student] => format!("the grade of {}", labels::name(Some(student))),
            _ => format!("the grades of {}", count_students(students.len())),
        };

        let (verb, consequence) = if hide {
            ("Hide", "They will no longer see their score and feedback.")
        } else {
            ("Post", "They will see their score and feedback.")
        };
        let question = format!("{verb} {whose} in {}?", self.hw.assignment);
        let question = Confirm { question, consequence: consequence.into(), yes: verb.to_lowercase() };
        self.ask(question, students.into_iter().map(|student| student.username).collect(), hide, cx)
    }

    /// Asks `question`, then posts or hides the grades of `users`. An empty list means all students.
    fn ask(&self, mut question: Confirm, users: Vec<String>, hide: bool, cx: &mut Cx<'_>) -> Ticket<()> {
        if !hide {
            let slug = &self.hw.assignment;
            question = grades::screen::with_warning(question, grades::above_total::warning(slug, self.rows, &users));
            question = grades::screen::with_warning(question, grades::open_work::warning(slug, self.rows, &users));
            question = grades::screen::with_warning(question, grades::waiting_tests::warning(slug, self.rows, &users));
        }

        let course = self.hw.course.clone();
        let post = Job::change(grades::post(self.hw, users, hide), move |response, cx| {
            let done = if hide { "hidden" } else { "posted" };
            let left_out = grades::waiting_tests::not_posted(response.awaiting_tests);
            cx.toast(Tone::Good, format!("{} {done}.{left_out}", text::count(response.changed, "grade")));
            open::moodle_offer(&course, cx);
        });

        // An assignment that is still loading may have a time limit too.
        let needs_check = !hide && self.settings().is_none_or(lectern_grading::timed::is_timed);
        let assignments = if needs_check { vec![self.hw.assignment.clone()] } else { Vec::new() };

        let exams = StillWorking { course: self.hw.course.clone(), assignments };
        grades::screen::confirm_posting(post, question, exams, cx)
    }
}

/// Returns a number of students in words, to start a sentence with.
pub(super) fn count_students(count: usize) -> String {
    match count {
        0 => "No students".into(),
        _ => text::count(count as u64, "student"),
    }
}
