//! What can be done to a student, in one assignment or in the whole course.

use lectern_proto::v1;
use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::selection::Selection;

use super::{Entry, cached, refuse, with, with_assignment};
use crate::app::{Cx, Model};
use crate::assignments::assignment::batch;
use crate::deadlines::extensions;
use crate::deadlines::late_rules::keys::GIVE_UNITS;
use crate::deadlines::late_rules::{Allowances, balances};
use crate::grading::marking::keys::{POST_ONE, SUBMIT_FOR_STUDENT, WAIVE};
use crate::grading::marking::posting::Posting;
use crate::grading::marking::screen::GradingScreen;
use crate::grading::submissions::{self, Submissions};
use crate::people::student::keys::{EXCUSE_LATE_JOINER, EXTRA_TIME, STUDENT_SCOPE};
use crate::people::student::screen::StudentScreen;
use crate::people::student::{LATE_JOINER_REASON, NOTHING_MISSED, Student, StudentReport};
use crate::results::final_grades::keys::SET_FINAL_GRADE;
use crate::results::formulas::course_grade::CourseGradeScreen;
use crate::results::formulas::keys::COURSE_GRADE_SCOPE;
use crate::results::gradebook::keys::{EXPLAIN_SCORES, FINAL_GRADE};
use crate::results::{final_grades, gradebook};
use crate::ui::keys::{EXCUSE, EXPLAIN_GRADE, OVERRIDE, STUDENT_PAGE};

const ANONYMOUS: &str = "This is graded anonymously.";

pub const ENTRIES: &[Entry] = &[
    Entry::new("Show a student's scores", Needs::STUDENT, |it, cx| cx.push(StudentScreen::new(&it.course, &it.who())))
        .words("see look up view page grades marks record")
        .command("roster show {} {user}")
        .keys(&[STUDENT_PAGE])
        .shows(&[&STUDENT_SCOPE]),
    Entry::new("Give a student more time", Needs::WORK, |it, cx| extensions::form::open(it.hw(), it.who(), cx))
        .words("grant extension extend deadline another attempt")
        .command("extend set {} --student {user} --by 2d --reason TEXT")
        .keys(&[OVERRIDE]),
    Entry::new("Excuse a student", Needs::WORK, |it, cx| {
        cx.push(batch::excuse(&it.course, vec![it.assignment.clone()], &[it.who()], ""));
    })
    .words("sick ill exempt absence work")
    .keys(&[EXCUSE]),
    Entry::new("Grade a student's work", Needs::WORK, |it, cx| grade(it, None, cx))
        .words("open change score feedback submission")
        .command("grade set {} {user} 10")
        .unless(unless_anonymous),
    Entry::new("Waive a student's penalty", Needs::WORK, |it, cx| {
        grade(it, Some("Press w to waive the late penalty, and ctrl-s to save."), cx);
    })
    .words("forgive remove late deduction")
    .command("grade set {} {user} 10 --waive-late true")
    .keys(&[WAIVE])
    .unless(unless_anonymous),
    Entry::new("Submit for a student", Needs::WORK, submit)
        .words("upload mailed work behalf")
        .command("submission create {} {user} FILE --reason TEXT")
        .keys(&[SUBMIT_FOR_STUDENT]),
    Entry::new("Post or hide a student's grade", Needs::WORK, post)
        .words("release return one")
        .keys(&[POST_ONE])
        .unless(unless_anonymous),
    Entry::new("Give extra time in all quizzes", Needs::STUDENT, |it, cx| {
        with_report(it, cx, |it, report, cx| cx.push(batch::extra_time(&it.course, &report.enrollment)));
    })
    .words("accommodation disability exams student")
    .command("roster extra-time {} {user} 50")
    .keys(&[EXTRA_TIME]),
    Entry::new("Give a student more late days", Needs::STUDENT, give_late_days)
        .words("add allowance units retake")
        .keys(&[GIVE_UNITS]),
    Entry::new("Excuse the work due before a student joined", Needs::STUDENT, |it, cx| {
        with_report(it, cx, excuse_latecomer);
    })
    .words("missed earlier latecomer")
    .keys(&[EXCUSE_LATE_JOINER]),
    Entry::new("Explain a student's grade", Needs::STUDENT, |it, cx| {
        cx.push(CourseGradeScreen::new(&it.course, &it.who()));
    })
    .words("why total")
    .command("grade explain {} {user}")
    .keys(&[EXPLAIN_GRADE])
    .shows(&[&COURSE_GRADE_SCOPE]),
    Entry::new("Explain each of a student's scores", Needs::STUDENT, |it, cx| {
        cx.start(gradebook::screen::explain_scores(&it.course, &it.who().username));
    })
    .words("why calculated")
    .keys(&[EXPLAIN_SCORES]),
    Entry::new("Set a final grade by hand", Needs::STUDENT, |it, cx| {
        with_report(it, cx, |it, report, cx| {
            cx.push(final_grades::form::form(&it.course, it.who(), &report.total, None));
        });
    })
    .words("override incomplete withdrawn pass fail student")
    .keys(&[FINAL_GRADE, SET_FINAL_GRADE]),
];

fn unless_anonymous(selection: &Selection, model: &Model) -> Option<String> {
    cached(selection, model)?.names_hidden.then(|| ANONYMOUS.into())
}

fn with_report(selection: &Selection, cx: &mut Cx<'_>, open: fn(&Selection, &StudentReport, &mut Cx<'_>)) {
    let selection = selection.clone();
    let query = Student::of(&selection.course, &selection.who().username);
    with(query, cx, move |report, cx| open(&selection, &report, cx));
}

fn grade(selection: &Selection, advice: Option<&'static str>, cx: &mut Cx<'_>) {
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
        with(Submissions { hw: hw.clone() }, cx, move |rows, cx| {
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
    let slugs: Vec<String> = report.missed_before_joining().iter().map(|work| work.column.slug.clone()).collect();
    if slugs.is_empty() {
        return refuse(NOTHING_MISSED, cx);
    }
    cx.push(batch::excuse(&selection.course, slugs, &[selection.who()], LATE_JOINER_REASON));
}
