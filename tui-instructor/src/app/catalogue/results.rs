//! What can be done to a course's grades and its grading rules.

use lectern_proto::v1;
use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::selection::Selection;

use super::course::open_tab;
use super::{Entry, with};
use crate::app::course_screen::{CourseScreen, Section};
use crate::app::{Cx, Job};
use crate::assignments::assignment::keys::LATE_RULES;
use crate::deadlines::late_rules;
use crate::deadlines::late_rules::keys::{BALANCES, BALANCES_SCOPE, LATE_RULES_SCOPE};
use crate::grading::bulk;
use crate::grading::bulk::keys::CHANGES_SCOPE;
use crate::moodle;
use crate::moodle::keys::{MOODLE_GRADES_SCOPE, MOODLE_SCOPE};
use crate::moodle::screen::LinkScreen;
use crate::results::final_grades::keys::{EXPORT_FINAL_GRADES, FINAL_GRADES_SCOPE};
use crate::results::final_grades::screen::FinalGradesScreen;
use crate::results::formulas::keys::FORMULAS_SCOPE;
use crate::results::formulas::screen::Formulas;
use crate::results::gradebook::keys::{
    CHANGES, EXPORT, EXPORT_LIKE, FINAL_GRADES, FORMULAS, GRADEBOOK_SCOPE, GROUPS, IMPORT_GRADES, RECALCULATE,
    REGISTRAR, STATISTICS_SCOPE,
};
use crate::results::gradebook::statistics::StatisticsScreen;
use crate::results::groups::keys::{GROUPS_SCOPE, POLICY};
use crate::results::groups::screen::Groups;
use crate::results::{final_grades, gradebook, groups, policy};
use crate::ui::keys::ADD;
use crate::ui::records::gradebook_page;
use crate::ui::roles;

const COURSE: Needs = Needs::COURSE;

pub const ENTRIES: &[Entry] = &[
    Entry::new("Type scores", COURSE, |it, cx| open_tab(it, Section::Gradebook, cx))
        .words(
            "enter grades, gradebook, show all grades, record paper exam scores, input grades manually, clear a \
             score, grade table",
        )
        .command("grade set {}/NAME STUDENT 10")
        .covers(&["gradebook show", "grade list", "grade clear"])
        .tab("gradebook")
        .shows(&[&GRADEBOOK_SCOPE]),
    Entry::new("Export the gradebook", COURSE, export)
        .words("export grades, download grades as a spreadsheet, save grades to a file, back up the grades")
        .command("gradebook export {}")
        .keys(&[EXPORT]),
    Entry::new("Import grades", COURSE, |it, cx| cx.push(bulk::screen::import(&it.course)))
        .words("upload grades from a spreadsheet, bulk upload a file of grades")
        .command("grade import {} FILE --reason TEXT")
        .keys(&[IMPORT_GRADES]),
    Entry::new("Send grades to Moodle", COURSE, |it, cx| moodle::screen::sync_grades(&it.course, cx))
        .words("sync grades with moodle, grade passback, lti")
        .command("sync grades {}")
        .shows(&[&MOODLE_GRADES_SCOPE])
        .only(roles::instructors),
    Entry::new("Get the roster from Moodle", COURSE, |it, cx| moodle::screen::sync_roster(&it.course, cx))
        .words("sync the roster with moodle, enrol students from moodle")
        .command("sync roster {}")
        .only(roles::instructors),
    Entry::new("Link to Moodle", COURSE, |it, cx| cx.push(LinkScreen::new(&it.course)))
        .words("connect to moodle, set up moodle, lti, external tool")
        .command("sync link {}")
        .covers(&["sync show", "sync unlink"])
        .shows(&[&MOODLE_SCOPE])
        .only(roles::instructors),
    Entry::new("Send scores back to Canvas or Moodle", COURSE, |it, cx| {
        cx.push(gradebook::form::export_like(&it.course));
    })
    .words("export grades to canvas, export grades to moodle, sync, lms")
    .keys(&[EXPORT_LIKE]),
    Entry::new("Undo an import or curve", COURSE, |it, cx| cx.push(bulk::screen::changes(&it.course)))
        .words("undo a curve, undo a grade import, undo grade changes")
        .command("grade changes {}")
        .covers(&["grade undo"])
        .keys(&[CHANGES])
        .shows(&[&CHANGES_SCOPE]),
    Entry::new("Export final grades", COURSE, |it, cx| _ = final_grades::screen::export(&it.course, cx))
        .words("submit final grades, send grades to the registrar, end of term")
        .command("gradebook registrar {}")
        .keys(&[REGISTRAR, EXPORT_FINAL_GRADES])
        .only(roles::instructors),
    Entry::new("Check the final grades", COURSE, |it, cx| cx.push(FinalGradesScreen::new(&it.course)))
        .words("who is failing the course, who passes, finalise, finalize, end of term, calculate final grades")
        .command("gradebook final {}")
        .keys(&[FINAL_GRADES])
        .shows(&[&FINAL_GRADES_SCOPE])
        .page("final-grades", "Final grades")
        .only(roles::instructors),
    Entry::new("Edit weights", COURSE, |it, cx| cx.push(ListScreen::new(Groups { course: it.course.clone() })))
        .words(
            "grade weights, category weights, assignment groups, drop the lowest score, drop the lowest quiz, \
             drop the worst homework, how much exams count, percent of the final grade, make exams worth a \
             percent, ignore the worst quiz, weight exams and homework, set homework to 30% of the grade",
        )
        .command("group list {}")
        .covers(&["group edit"])
        .keys(&[GROUPS])
        .shows(&[&GROUPS_SCOPE])
        .page("groups-and-weights", "Groups and weights"),
    Entry::new("Add a weighted group", COURSE, |it, cx| cx.push(groups::form::create(&it.course)))
        .words("add a grade category, create an assignment group")
        .command("group create {}/NAME")
        .key_on(&GROUPS_SCOPE, &ADD)
        .only(roles::senders_of::<v1::CreateAssignmentGroupRequest>),
    Entry::new("Edit letter grades", COURSE, |it, cx| {
        let course = it.course.clone();
        with(policy::Policy::of(&course), cx, move |current, cx| cx.push(policy::form::edit(&course, &current)));
    })
    .words(
        "grading scheme, grading scale, grading policy, grade boundaries, grade cutoffs, thresholds, \
             rounding, what counts as an A or a B, passing grade",
    )
    .command("policy set {}")
    .covers(&["policy show"])
    .keys(&[POLICY])
    .only(roles::senders_of::<v1::UpdateGradingPolicyRequest>),
    Entry::new("Edit the late rules", COURSE, |it, cx| cx.push(late_rules::screen::list(&it.course)))
        .words(
            "allow slip days, \
             late penalty, set the late policy, deduct points for late work, percent per day, grace period, \
             lateness, allow late submissions",
        )
        .command("late show {}")
        .covers(&["late set"])
        .keys(&[LATE_RULES])
        .shows(&[&LATE_RULES_SCOPE])
        .page("late-rules", "Late rules"),
    Entry::new("Show everybody's late days", COURSE, |it, cx| cx.push(late_rules::balances::list(&it.course)))
        .words("late days left, late days that students used, slip days, allowances")
        .command("allowance list {}")
        .keys(&[BALANCES])
        .shows(&[&BALANCES_SCOPE])
        .page("late-days", "Late days")
        .only(roles::balance_readers),
    Entry::new("Edit the formulas", COURSE, |it, cx| cx.push(ListScreen::new(Formulas::new(&it.course))))
        .words("add a calculated column, grade formula, result table")
        .covers(&["column list", "column set", "column rename", "result show", "result set"])
        .keys(&[FORMULAS])
        .shows(&[&FORMULAS_SCOPE])
        .page("formulas", "Formulas"),
    Entry::new("Show the course's statistics", COURSE, |it, cx| cx.push(StatisticsScreen::new(it.hw())))
        .words("class average, grade distribution, how the class is doing, performance")
        .command("gradebook statistics {}")
        .shows(&[&STATISTICS_SCOPE])
        .page("statistics", "Statistics"),
    Entry::new("Show the lowest grades", COURSE, |it, cx| cx.push(CourseScreen::lowest_grades(&it.course)))
        .words(
            "lowest grade, the student with the lowest grade, weakest students, at risk, students at risk, who is \
             falling behind, sort by grade, rank the students",
        )
        .command("gradebook show {}"),
    Entry::new("Recalculate frozen grades", COURSE, |it, cx| {
        let request = v1::RecalculateGradesRequest { course: it.course.clone(), ..Default::default() };
        cx.start(Job::save(request).saying("Grades recalculated."));
    })
    .words("recompute grades, apply the current rules")
    .command("grade recalculate {}")
    .keys(&[RECALCULATE])
    .only(roles::senders_of::<v1::RecalculateGradesRequest>),
];

fn export(selection: &Selection, cx: &mut Cx<'_>) {
    let course = selection.course.clone();
    with(gradebook_page(&course, String::new()), cx, move |page, cx| {
        cx.start(gradebook::exports::gradebook(&course, &page.rows));
    });
}
