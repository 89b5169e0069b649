//! The list of a course's late rules.

use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{LATE_RULES_SCOPE, LATE_SETTINGS};
use super::{CourseRules, LateRules, Owner, form};
use crate::app::{Cx, Instructor, Job, Rows};
use crate::ui::keys::{DELETE, EDIT};

/// Returns the screen that lists a course, its groups and its assignments, each with the late rule that applies.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned() })
}

struct List {
    course: String,
}

/// A row for the course, an assignment group or an assignment.
struct Row {
    owner: Owner,
    /// Where the late rule is inherited from, such as `the course` or `group labs`. `None` if it isn't inherited.
    inherited_from: Option<String>,
    description: String,
}

impl Listing<Instructor> for List {
    type Row = Row;
    type Query = CourseRules;

    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT, DELETE];

    fn about(&self) -> About {
        About::new(&LATE_RULES_SCOPE, "late rules")
    }

    fn list(&self) -> Rows<Self> {
        let columns = vec![
            Column::new("for", Width::Fixed(18), |row: &Row, _| Line::raw(row.owner.name())),
            Column::new("late work", Width::Fill(1), |row: &Row, ctx| match &row.inherited_from {
                Some(source) if row.owner.retake().is_some() => Line::raw(format!("as in {source}; a retake")),
                Some(source) => Line::styled(format!("as in {source}"), ctx.theme.dim),
                None => Line::raw(row.description.clone()),
            }),
        ];
        let table = Table::new(columns, |row: &Row| row.owner.name(), "No late rules.");
        LiveTable::with_rows(CourseRules { course: self.course.clone() }, table, "the late rules", |rules| {
            let row = |owner: Owner| {
                let inherited_from = Some(rules.in_force(&owner).source).filter(|it| *it != owner).map(|it| it.name());
                Row { description: rules.describe(&owner), inherited_from, owner }
            };
            rules.owners().into_iter().map(row).collect()
        })
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Late rules of {}", self.course)
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        match *action {
            LATE_SETTINGS if rows.value().is_none() => Some("The rules are not loaded yet.".into()),
            DELETE => rows.selected()?.inherited_from.as_ref().map(|source| format!("This is the rule of {source}.")),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.value(), rows.selected()) {
            (OPEN | EDIT, Some(rules), Some(row)) => cx.push(form::rule(rules, &row.owner)),
            (DELETE, Some(rules), Some(row)) => _ = cx.start(remove(rules, &row.owner)),
            (LATE_SETTINGS, Some(rules), _) => cx.push(form::settings(rules)),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(row) = rows.selected() else { return rows.view(area, canvas) };
        let whole = format!("Late work in {}: {}.", row.owner.name(), row.description);
        let lines: Vec<Line<'static>> = text::wrapped(&whole, area.width, canvas.ctx.theme.info).collect();
        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height / 2);
        let table = Rect { height: area.height - height, ..area };
        rows.view(table, canvas);
        canvas.lines(Rect { y: table.bottom(), height, ..area }, lines);
    }
}

fn remove(rules: &LateRules, owner: &Owner) -> Job {
    let consequence = match owner {
        Owner::Course => "There is no late penalty, unless a group or assignment has its own rule.",
        Owner::Group(_) => "The course's rule applies again.",
        Owner::Assignment(_) => "The rule of its group or of the course applies again.",
    };
    let question = format!("Remove the late rule of {}?", owner.name());
    let question = Confirm { question, consequence: consequence.into(), yes: "remove".into() };
    Job::save(rules.set_rule(owner, None, String::new())).confirm(question).saying("Late rule removed.")
}
