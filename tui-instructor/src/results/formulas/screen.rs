//! Shows and edits a course's grading formulas: the gradebook's calculated columns, and the result table, which maps
//! conditions such as `total >= 50` to course grades.

use lectern_frontend::features::grading::course_grade::one_line;
use lectern_frontend::text::format::parse_points;
use lectern_grading::formula::{self, templates};
use lectern_grading::results;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{BEST_OF, CAP, FORMULAS_SCOPE, HURDLE, RESULT_TABLE};
use super::{add_hurdle, parse_rows, rename_column, set_column};
use crate::app::{Cx, FormScreen, Instructor, Job, Rows};
use crate::results::policy::{self, Policy};
use crate::ui::fields::reason;
use crate::ui::keys::{ADD, DELETE, EDIT};

/// Lists a course's calculated columns, followed by the rows of its result table.
pub struct Formulas {
    course: String,
    deleting: Ticket<()>,
}

impl Formulas {
    pub fn new(course: &str) -> Self {
        Self { course: course.to_owned(), deleting: Ticket::default() }
    }
}

/// A calculated column, or a row of the result table.
pub struct Rule {
    /// The row's 1-based position in the result table, or `None` for a calculated column.
    position: Option<usize>,
    name: String,
    formula: String,
}

fn rules(response: &v1::GetGradingPolicyResponse) -> Vec<Rule> {
    let policy = response.policy.clone().unwrap_or_default();
    let columns = policy.columns.into_iter().map(|it| Rule { position: None, name: it.name, formula: it.formula });
    let rows = policy.results.into_iter().enumerate();
    columns.chain(rows.map(|(at, it)| Rule { position: Some(at + 1), name: it.label, formula: it.condition })).collect()
}

impl Listing<Instructor> for Formulas {
    type Row = Rule;
    type Query = Policy;

    const HEADING: &'static str = "Calculated columns and result table";
    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT, DELETE];
    const NO_SELECTION_MESSAGE: &'static str = "No formula is selected.";

    fn about(&self) -> About {
        About::new(&FORMULAS_SCOPE, "formulas")
    }

    fn list(&self) -> Rows<Self> {
        let kind = |rule: &Rule| rule.position.map_or_else(|| "column".into(), |at| format!("result {at}"));
        let columns = vec![
            Column::new("kind", Width::Fixed(9), move |rule: &Rule, ctx| Line::styled(kind(rule), ctx.theme.dim)),
            Column::new("name", Width::Fixed(14), |rule: &Rule, _| Line::raw(rule.name.clone())),
            Column::new("formula", Width::Fill(1), |rule: &Rule, ctx| match &*rule.formula {
                "" => Line::styled("otherwise", ctx.theme.dim),
                formula => Line::raw(one_line(formula)),
            }),
        ];
        let empty = format!("No formulas yet. Press {ADD} to add a column, or {RESULT_TABLE} to write a result table.");
        let table = Table::new(columns, move |rule: &Rule| format!("{} {}", kind(rule), rule.name), empty);
        LiveTable::with_rows(Policy::of(&self.course), table, "the formulas", rules)
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        match *action {
            ADD | CAP | BEST_OF | HURDLE | RESULT_TABLE if rows.value().is_none() => {
                Some("The formulas are not loaded yet.".into())
            }
            DELETE if rows.selected().is_some_and(|rule| rule.position.is_some()) => {
                Some(format!("Press {RESULT_TABLE} to edit the result table."))
            }
            DELETE if self.deleting.is_running() => Some("The last change is still being saved.".into()),
            _ => None,
        }
    }

    /// Draws the warnings and what the formulas are bound to below the list.
    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(response) = rows.value() else { return rows.view(area, canvas) };
        let theme = canvas.ctx.theme;
        let warnings = response.rule_warnings.iter().map(|it| (format!("Warning: {it}."), theme.warn));
        let notes = warnings.chain(response.meanings.iter().map(|it| (it.clone(), theme.dim)));
        let lines: Vec<Line<'static>> =
            notes.flat_map(|(note, style)| text::wrapped(&note, area.width, style)).collect();
        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height / 2);
        rows.view(Rect { height: area.height - height, ..area }, canvas);
        canvas.lines(Rect { y: area.bottom() - height, height, ..area }, lines);
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let Some(response) = rows.value() else { return false };
        let edit = match (*action, rows.selected()) {
            (ADD, _) => Edit::Column(None),
            (OPEN | EDIT, Some(Rule { position: None, name, .. })) => Edit::Column(Some(name.clone())),
            (OPEN | EDIT | RESULT_TABLE, _) => Edit::Results,
            (CAP, _) => Edit::Cap,
            (BEST_OF, _) => Edit::BestOf,
            (HURDLE, _) => Edit::Hurdle,
            (DELETE, Some(rule)) => {
                self.deleting = cx.start(delete(&self.course, response, &rule.name));
                return true;
            }
            _ => return false,
        };
        cx.push(form(&self.course, response, edit));
        true
    }
}

#[derive(Clone)]
enum Edit {
    /// Edits the calculated column with this name, or adds a column if the name is `None`.
    Column(Option<String>),
    Cap,
    BestOf,
    Hurdle,
    Results,
}

impl Edit {
    /// Returns the form's title, fields and note.
    fn layout(&self, course: &str, policy: &v1::GradingPolicy) -> (&'static str, Vec<Field>, &'static str) {
        let name = |name: &str| {
            Field::text("name", "Name").required().value(name).hint("a column named score replaces the course total")
        };
        // A calculated column can be a part too, so typed names are not completed.
        let part = |name, label| Field::picker(name, label, Kind::GroupsAndAssignments.of(course)).or_new().required();
        let number = |label| Field::text("number", label).required().check(|typed| parse_points(typed).map(|_| ()));
        match self {
            Self::Column(old) => {
                let old = policy.columns.iter().find(|column| Some(&column.name) == old.as_ref());
                let old = old.cloned().unwrap_or_default();
                let formula = Field::body("formula", "Formula").required().value(&old.formula).rows(4);
                let note = "Example: max(percent(final), total). Functions: min max sum mean count best round floor \
                            ceil if percent possible done on_time excused.";
                ("Calculated column", vec![name(&old.name), formula], note)
            }
            Self::Cap => {
                let value = Field::text("formula", "Value").required().hint("such as: total, or sum(bonus)");
                ("Cap", vec![name(""), value, number("At most")], "Adds a column with the capped value.")
            }
            Self::BestOf => {
                let parts = part("parts", "Best of").several(&[]).hint("assignments or groups");
                ("Best of", vec![name(""), parts], "Adds a column with the highest of their percentages.")
            }
            Self::Hurdle => {
                let fields = vec![part("part", "Part").hint("an assignment or a group"), number("At least (%)")];
                ("Hurdle", fields, "Students below the minimum get the lowest grade of the result table or scheme.")
            }
            Self::Results => {
                let rows: Vec<String> = policy.results.iter().map(results::format_row).collect();
                let field = Field::body("rows", "Rows").value(&rows.join("\n")).rows(10);
                let note = "One row a line, best first, such as \"pass: total >= 50 and percent(exam) >= 40\". The last \
                            row is only a label. {letter} gives the scheme's letter, and {NAME} a column's value.";
                ("Result table", vec![field], note)
            }
        }
    }

    fn apply(&self, form: &Form, policy: &mut v1::GradingPolicy) -> Result<(), FieldError> {
        let formula = match self {
            Self::Hurdle => {
                add_hurdle(policy, &form.text("part"), &form.text("number"), None);
                return Ok(());
            }
            Self::Results => {
                policy.results = parse_rows(&form.text("rows"));
                let mut conditions = policy.results.iter().map(|row| &row.condition).filter(|it| !it.is_empty());
                return conditions.try_for_each(|condition| check_syntax("rows", condition));
            }
            Self::BestOf => templates::best_of(&form.picked("parts")),
            Self::Cap => {
                check_syntax("formula", &form.text("formula"))?;
                templates::cap(&form.text("formula"), &form.text("number"))
            }
            Self::Column(_) => {
                check_syntax("formula", &form.text("formula"))?;
                form.text("formula")
            }
        };
        let (name, old) = (form.text("name"), if let Self::Column(old) = self { old.as_ref() } else { None });
        if old != Some(&name) && policy.columns.iter().any(|column| column.name == name) {
            return Err(FieldError { field: "name", message: "Another column has this name.".into() });
        }
        set_column(policy, old.unwrap_or(&name), formula);
        rename_column(policy, old.unwrap_or(&name), &name);
        Ok(())
    }
}

/// Checks a formula's syntax. Only the cluster can check whether the names in the formula exist.
fn check_syntax(field: &'static str, text: &str) -> Result<(), FieldError> {
    formula::check_syntax(text)
        .map_err(|error| FieldError { field, message: format!("{}: {error}", error.excerpt(text)) })
}

fn form(course: &str, response: &v1::GetGradingPolicyResponse, edit: Edit) -> FormScreen {
    let (policy, revision) = (response.policy.clone().unwrap_or_default(), response.revision);
    let (title, mut fields, note) = edit.layout(course, &policy);
    fields.push(reason());
    let (slug, first_edit) = (course.to_owned(), edit.clone());
    let course = course.to_owned();
    FormScreen::new(title, "the formula", Form::new(fields), move |form| {
        let mut policy = policy.clone();
        first_edit.apply(form, &mut policy)?;
        Ok(Job::save(policy::update(&slug, policy, revision, form.text("reason"))).saying("Formulas saved."))
    })
    .on_conflict(Policy::of(&course), move |latest, _, _| Some(form(&course, &latest, edit.clone())))
    .note(note)
}

fn delete(course: &str, response: &v1::GetGradingPolicyResponse, name: &str) -> Job {
    let mut policy = response.policy.clone().unwrap_or_default();
    policy.columns.retain(|column| column.name != name);
    let question = Confirm {
        question: format!("Delete the column {name}?"),
        consequence: "This works only if no other formula uses it.".into(),
        yes: "delete".into(),
    };
    let request = policy::update(course, policy, response.revision, String::new());
    Job::save(request).confirm(question).saying("Column deleted.")
}
