//! What can be done to a course's grades and its grading rules.

use lectern_proto::v1;
use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::selection::Selection;

use super::course::open_tab;
use super::{Entry, with};
use crate::app::course_screen::Section;
use crate::app::{Cx, Job};
use crate::assignments::assignment::keys::LATE_RULES;
use crate::deadlines::late_rules;
use crate::deadlines::late_rules::keys::{BALANCES, BALANCES_SCOPE, LATE_RULES_SCOPE};
use crate::grading::bulk;
use crate::grading::bulk::keys::CHANGES_SCOPE;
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
use crate::ui::records::GradebookPage;

const COURSE: Needs = Needs::COURSE;

pub const ENTRIES: &[Entry] = &[
    Entry::new("Type scores", COURSE, |it, cx| open_tab(it, Section::Gradebook, cx))
        .words("enter record change marks points paper exam")
        .command("grade set {}/NAME STUDENT 10")
        .shows(&[&GRADEBOOK_SCOPE]),
    Entry::new("Export the gradebook", COURSE, export)
        .words("download save grades marks csv excel spreadsheet")
        .command("gradebook export {}")
        .keys(&[EXPORT]),
    Entry::new("Import grades", COURSE, |it, cx| cx.push(bulk::screen::import(&it.course)))
        .words("upload marks scores csv excel spreadsheet")
        .command("grade import {} FILE --reason TEXT")
        .keys(&[IMPORT_GRADES]),
    Entry::new("Send scores back to Canvas or Moodle", COURSE, |it, cx| {
        cx.push(gradebook::form::export_like(&it.course));
    })
    .words("export fill gradebook file")
    .keys(&[EXPORT_LIKE]),
    Entry::new("Undo an import or curve", COURSE, |it, cx| cx.push(bulk::screen::changes(&it.course)))
        .words("revert")
        .command("grade changes {}")
        .keys(&[CHANGES])
        .shows(&[&CHANGES_SCOPE]),
    Entry::new("Export final grades", COURSE, |it, cx| _ = final_grades::screen::export(&it.course, cx))
        .words("submit file end term")
        .command("gradebook registrar {}")
        .keys(&[REGISTRAR, EXPORT_FINAL_GRADES]),
    Entry::new("Check the final grades", COURSE, |it, cx| cx.push(FinalGradesScreen::new(&it.course)))
        .words("show registrar end of term")
        .command("gradebook final {}")
        .keys(&[FINAL_GRADES])
        .shows(&[&FINAL_GRADES_SCOPE])
        .page("final-grades", "Final grades"),
    Entry::new("Edit weights", COURSE, |it, cx| cx.push(ListScreen::new(Groups { course: it.course.clone() })))
        .words("change set categories groups drop lowest")
        .command("group list {}")
        .keys(&[GROUPS])
        .shows(&[&GROUPS_SCOPE])
        .page("groups-and-weights", "Groups and weights"),
    Entry::new("Add a weighted group", COURSE, |it, cx| cx.push(groups::form::create(&it.course)))
        .words("new create category")
        .command("group create {}/NAME")
        .key_on(&GROUPS_SCOPE, &ADD),
    Entry::new("Edit letter grades", COURSE, |it, cx| {
        let course = it.course.clone();
        with(policy::Policy::of(&course), cx, move |current, cx| cx.push(policy::form::edit(&course, &current)));
    })
    .words("change grading scheme policy boundaries cutoffs missing")
    .command("policy set {}")
    .keys(&[POLICY]),
    Entry::new("Edit the late rules", COURSE, |it, cx| cx.push(late_rules::screen::list(&it.course)))
        .words("change set penalty policy deduction")
        .command("late show {}")
        .keys(&[LATE_RULES])
        .shows(&[&LATE_RULES_SCOPE])
        .page("late-rules", "Late rules"),
    Entry::new("Show everybody's late days", COURSE, |it, cx| cx.push(late_rules::balances::list(&it.course)))
        .words("see allowances left")
        .command("allowance list {}")
        .keys(&[BALANCES])
        .shows(&[&BALANCES_SCOPE])
        .page("late-days", "Late days"),
    Entry::new("Edit the formulas", COURSE, |it, cx| cx.push(ListScreen::new(Formulas::new(&it.course))))
        .words("calculated columns result table cap hurdle")
        .keys(&[FORMULAS])
        .shows(&[&FORMULAS_SCOPE])
        .page("formulas", "Formulas"),
    Entry::new("Show the course's statistics", COURSE, |it, cx| cx.push(StatisticsScreen::new(it.hw())))
        .words("see histogram distribution")
        .command("gradebook statistics {}")
        .shows(&[&STATISTICS_SCOPE])
        .page("statistics", "Statistics"),
    Entry::new("Recalculate frozen grades", COURSE, |it, cx| {
        let request = v1::RecalculateGradesRequest { course: it.course.clone(), ..Default::default() };
        cx.start(Job::save(request).saying("Grades recalculated."));
    })
    .words("apply current rules")
    .command("grade recalculate {}")
    .keys(&[RECALCULATE]),
];

fn export(selection: &Selection, cx: &mut Cx<'_>) {
    let course = selection.course.clone();
    with(GradebookPage { course: course.clone(), token: String::new() }, cx, move |page, cx| {
        cx.start(gradebook::exports::gradebook(&course, &page.rows));
    });
}
