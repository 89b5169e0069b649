//! What can be done to a student, in one assignment or in the whole course.

use lectern_proto::v1;
use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::selection::Selection;

use super::{Entry, refuse, with, with_assignment};
use crate::app::distant_keys::SAVE_IN_GRADING;
use crate::app::{Cx, Model};
use crate::assignments::assignment::batch;
use crate::deadlines::late_rules::keys::GIVE_UNITS;
use crate::deadlines::late_rules::{Allowances, balances};
use crate::grading::marking::keys::{POST_ONE, SUBMIT_FOR_STUDENT, WAIVE};
use crate::grading::marking::posting::Posting;
use crate::grading::marking::screen::GradingScreen;
use crate::grading::submissions::{self, Submissions};
use crate::messages::help_queue::keys::{GRADE_LAB, TICKET_SCOPE};
use crate::messages::to_students::form::message;
use crate::messages::to_students::keys::{MESSAGE, MESSAGE_LIST, RECIPIENTS_SCOPE};
use crate::messages::to_students::screen::RecipientsScreen;
use crate::people::student::keys::{EXCUSE_LATE_JOINER, EXTRA_TIME, STUDENT_SCOPE};
use crate::people::student::screen::StudentScreen;
use crate::people::student::{LATE_JOINER_REASON, NOTHING_MISSED, Student, StudentReport};
use crate::results::final_grades::keys::SET_FINAL_GRADE;
use crate::results::formulas::course_grade::CourseGradeScreen;
use crate::results::formulas::keys::COURSE_GRADE_SCOPE;
use crate::results::gradebook::keys::{EXPLAIN_SCORES, FINAL_GRADE};
use crate::results::{final_grades, gradebook};
use crate::ui::keys::{EXCUSE, EXPLAIN_GRADE, STUDENT_PAGE};
use crate::ui::roles;

const ANONYMOUS: &str = "This is graded anonymously.";

pub const ENTRIES: &[Entry] = &[
    Entry::new("Show a student's scores", Needs::STUDENT, |it, cx| cx.push(StudentScreen::new(&it.course, &it.who())))
        .words(
            "look up a student, find a student, student profile, student record, student progress, details, how a \
             student is doing",
        )
        .command("roster show {} {user}")
        .keys(&[STUDENT_PAGE])
        .shows(&[&STUDENT_SCOPE]),
    Entry::new("Excuse a student", Needs::WORK, |it, cx| {
        cx.push(batch::excuse(&it.course, vec![it.assignment.clone()], &[it.who()], ""));
    })
    .words(
        "excuse from an assignment, exempt, excuse an absence, sick, ill, medical, missed quiz, waive an \
             assignment, skip an assignment, doctor's note",
    )
    .keys(&[EXCUSE])
    .only(roles::senders_of::<v1::SetOverrideRequest>),
    Entry::new("Grade a student's work", Needs::WORK, |it, cx| grade(it, None, cx))
        .words(
            "change a grade, change a student's score, fix a wrong grade, override a score, open a student's \
             submission, leave feedback",
        )
        .command("grade set {} {user} 10")
        .key_on(&TICKET_SCOPE, &GRADE_LAB)
        .unless(unless_anonymous),
    Entry::new("Waive a student's penalty", Needs::WORK, |it, cx| {
        grade(it, Some(format!("Press {WAIVE} to waive the late penalty, and {SAVE_IN_GRADING} to save.")), cx);
    })
    .words(
        "waive the late penalty, remove the late penalty, forgive a late submission, cancel a student's late \
             penalty, excuse lateness, mark as on time, don't penalise a late submission",
    )
    .command("grade set {} {user} 10 --waive-late true")
    .keys(&[WAIVE])
    .unless(unless_anonymous),
    Entry::new("Submit for a student", Needs::WORK, submit)
        .words("upload on behalf of a student, upload work that a student emailed")
        .command("submission create {} {user} FILE --reason TEXT")
        .keys(&[SUBMIT_FOR_STUDENT])
        .only(roles::instructors_while_anonymous),
    Entry::new("Post or hide a student's grade", Needs::WORK, post)
        .words("release one student's grade")
        .keys(&[POST_ONE])
        .unless(unless_anonymous)
        .only(roles::senders_of::<v1::PostGradesRequest>),
    Entry::new("Give extra time in all quizzes", Needs::STUDENT, |it, cx| {
        with_report(it, cx, |it, report, cx| cx.push(batch::extra_time(&it.course, &report.enrollment)));
    })
    .words(
        "accommodation, disability, give a student extra time on exams, extended time, time and a half, \
             double time, accessibility, set up testing accommodations, more time on tests, special needs",
    )
    .command("roster extra-time {} {user} 50")
    .keys(&[EXTRA_TIME])
    .only(roles::senders_of::<v1::UpdateEnrollmentRequest>),
    Entry::new("Give a student more late days", Needs::STUDENT, give_late_days)
        .words("add late days, extra slip days, allowance units")
        .covers(&["allowance give"])
        .keys(&[GIVE_UNITS])
        .only(roles::senders_of::<v1::GiveUnitsRequest>),
    Entry::new("Excuse the work due before a student joined", Needs::STUDENT, |it, cx| {
        with_report(it, cx, excuse_latecomer);
    })
    .words("joined late, latecomer, enrolled late")
    .covers(&["roster excuse"])
    .keys(&[EXCUSE_LATE_JOINER])
    .only(roles::senders_of::<v1::SetOverrideRequest>),
    Entry::new("Explain a student's grade", Needs::STUDENT, |it, cx| {
        cx.push(CourseGradeScreen::new(&it.course, &it.who()));
    })
    .words("why this grade, how the grade is calculated, grade breakdown, total")
    .command("grade explain {} {user}")
    .keys(&[EXPLAIN_GRADE])
    .shows(&[&COURSE_GRADE_SCOPE]),
    Entry::new("Explain each of a student's scores", Needs::STUDENT, |it, cx| {
        cx.start(gradebook::screen::explain_scores(&it.course, &it.who().username));
    })
    .keys(&[EXPLAIN_SCORES]),
    Entry::new("Write to a student", Needs::STUDENT, |it, cx| cx.push(message(&it.course, "", &[it.who()])))
        .words("message a student privately, contact a student, send a private message, private note, direct message")
        .command("thread message {} {user} --title TEXT --body TEXT")
        .keys(&[MESSAGE, MESSAGE_LIST]),
    Entry::new("Email a student", Needs::STUDENT, |it, cx| cx.push(RecipientsScreen::new(&it.course, "", [it.who()])))
        .words("mail program, copy an email address")
        .shows(&[&RECIPIENTS_SCOPE]),
    Entry::new("Set a final grade by hand", Needs::STUDENT, |it, cx| {
        with_report(it, cx, |it, report, cx| {
            cx.push(final_grades::form::form(&it.course, it.who(), &report.total, None));
        });
    })
    .words(
        "override the final grade, change a student's letter grade, give an incomplete, withdrawn, pass or \
             fail, manually",
    )
    .covers(&["grade final"])
    .keys(&[FINAL_GRADE, SET_FINAL_GRADE])
    .only(roles::senders_of::<v1::SetFinalGradeRequest>),
];

fn unless_anonymous(selection: &Selection, model: &Model) -> Option<String> {
    model.assignment(selection)?.names_hidden.then(|| ANONYMOUS.into())
}

fn with_report(selection: &Selection, cx: &mut Cx<'_>, open: fn(&Selection, &StudentReport, &mut Cx<'_>)) {
    let selection = selection.clone();
    let query = Student::of(&selection.course, &selection.who().username);
    with(query, cx, move |report, cx| open(&selection, &report, cx));
}

fn grade(selection: &Selection, advice: Option<String>, cx: &mut Cx<'_>) {
    let (hw, student) = (selection.hw(), selection.who());
    with_assignment(selection, cx, move |assignment, cx| {
        if assignment.names_hidden {
            return refuse(ANONYMOUS, cx);
        }

        let points = assignment.settings.unwrap_or_default().points_possible;
        cx.push(GradingScreen::new(hw, points, vec![student], 0));
        if let Some(advice) = advice {
            cx.toast(Tone::Plain, advice);
        }
    });
}

fn submit(selection: &Selection, cx: &mut Cx<'_>) {
    let (hw, student) = (selection.hw(), selection.who());
    with_assignment(selection, cx, move |assignment, cx| {
        let settings = assignment.settings.unwrap_or_default();
        if !submissions::form::is_possible(&settings) {
            return refuse("This assignment takes no text or files.", cx);
        }
        cx.push(submissions::form::form(&hw, &settings, &student, cx.model));
    });
}

fn post(selection: &Selection, cx: &mut Cx<'_>) {
    let (hw, student) = (selection.hw(), selection.who());
    with_assignment(selection, cx, move |assignment, cx| {
        with(hw.request::<Submissions>(), cx, move |rows, cx| {
            let is_own = |row: &&v1::SubmissionSummary| {
                row.grade.is_some() && row.submitter.as_ref().is_some_and(|it| it.username == student.username)
            };
            match rows.iter().find(is_own) {
                Some(own) => _ = Posting { hw: &hw, assignment: Some(&assignment), rows: &rows }.ask_about(&[own], cx),
                None if assignment.names_hidden => refuse(ANONYMOUS, cx),
                None => refuse("This student has no grade.", cx),
            }
        });
    });
}

fn give_late_days(selection: &Selection, cx: &mut Cx<'_>) {
    let (course, student) = (selection.course.clone(), selection.who());
    with(Allowances { course: course.clone() }, cx, move |(names, _), cx| {
        cx.push(balances::form(&course, student, &names));
    });
}

fn excuse_latecomer(selection: &Selection, report: &StudentReport, cx: &mut Cx<'_>) {
    let slugs = report.missed_before_joining();
    if slugs.is_empty() {
        return refuse(NOTHING_MISSED, cx);
    }
    cx.push(batch::excuse(&selection.course, slugs, &[selection.who()], LATE_JOINER_REASON));
}
