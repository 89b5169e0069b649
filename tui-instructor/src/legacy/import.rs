//! The forms for importing people, teams and questions, and the screen that previews an import. Grade imports use the
//! same preview screen. The preview lists every change and every rejected row. Applying the import saves exactly the
//! listed changes.

use std::path::PathBuf;

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use super::form::{FieldError, FormAction, FormScreen};
use crate::app::effects;
use crate::app::effects::{Change, Effect, ImportFiles, Made, Message, Preview, Read};
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::ui::fields::split_commas;
use crate::ui::keys::{APPLY, IMPORT_SCOPE};

/// The height of the selected row's reason, below the table.
const REASON_ROWS: u16 = 4;
const PREVIEW_NOTE: &str = "You see the changes before they are saved.";

/// Builds the form for importing a roster. If `course` is empty, the import covers every course named in the files.
pub fn roster(course: &str) -> FormScreen {
    let mut fields = vec![
        Field::paths("enrollments", "Enrolments")
            .required()
            .hint("Canvas's enrollments.csv, a zip of its SIS files, or a class list"),
        Field::paths("users", "Accounts").hint("CSV of new people: user_id, login_id, full_name, email"),
    ];
    if course.is_empty() {
        fields.push(Field::text("term", "Term").hint("the term of the courses that the files name by code"));
    }
    fields.push(Field::toggle("remove", "Remove missing").hint("removes students who are not in the files"));
    let title = format!("Import people into {}", if course.is_empty() { "many courses" } else { course });
    let course = course.to_owned();
    FormScreen::new(title, "this", Form::new(fields), move |form| {
        let term = if course.is_empty() { form.text("term") } else { String::new() };
        let enrollments = one_path(form, "enrollments")?;
        let users = if form.text("users").is_empty() { None } else { Some(one_path(form, "users")?) };
        Ok(FormAction::Preview(ImportFiles::Roster {
            course: course.clone(),
            term,
            enrollments,
            users,
            remove_missing: form.toggle("remove"),
        }))
    })
    .file_fields(&["enrollments", "users"])
    .note(PREVIEW_NOTE)
}

/// Builds the form for importing accounts from a CSV file.
pub fn accounts() -> FormScreen {
    let hint = "CSV or workbook with the columns user_id, login_id, full_name, email, as in Canvas";
    let form = Form::new([Field::paths("users", "Accounts").required().hint(hint)]);
    FormScreen::new("Import accounts", "this", form, |form| {
        Ok(FormAction::Preview(ImportFiles::Accounts(one_path(form, "users")?)))
    })
    .file_fields(&["users"])
    .note(PREVIEW_NOTE)
}

/// Builds the form that imports teams from a CSV file into a team set.
pub fn teams(course: &str, set: &str) -> FormScreen {
    let hint = "CSV or workbook with the columns team and user_id or login_id";
    let form = Form::new([Field::paths("teams", "Teams").required().hint(hint)]);
    let (course, team_set) = (course.to_owned(), set.to_owned());
    FormScreen::new(format!("Import teams into {set}"), "this", form, move |form| {
        let (course, team_set) = (course.clone(), team_set.clone());
        Ok(FormAction::Preview(ImportFiles::Teams { course, team_set, file: one_path(form, "teams")? }))
    })
    .file_fields(&["teams"])
    .note("Students who are not in the file keep their team.")
    .note(PREVIEW_NOTE)
}

/// Builds the form for importing questions from a QTI or GIFT file into the question bank.
pub fn items(course: &str) -> FormScreen {
    let form = Form::new([
        Field::paths("file", "Questions").required().hint("QTI 1.2 as Canvas exports it (.zip), or Moodle's GIFT"),
        Field::list("topics", "Topics").hint("of all of them, such as: loops, recursion"),
        Field::choice("difficulty", "Difficulty", ["1", "2", "3", "4", "5"].map(|level| (level, level))),
    ]);
    let course = course.to_owned();
    FormScreen::new(format!("Import questions into the bank of {course}"), "this", form, move |form| {
        Ok(FormAction::Preview(ImportFiles::Items {
            course: course.clone(),
            file: one_path(form, "file")?,
            topics: split_commas(&form.text("topics")),
            difficulty: form.choice("difficulty").parse().unwrap_or(1),
        }))
    })
    .file_fields(&["file"])
    .note(PREVIEW_NOTE)
}

/// Returns the path entered in a form field. Fails unless the field holds exactly one path.
pub fn one_path(form: &Form, field: &'static str) -> Result<PathBuf, FieldError> {
    let mut paths = form.paths(field);
    match (paths.pop(), paths.is_empty()) {
        (Some(path), true) => Ok(path),
        _ => Err(FieldError { field, message: "Name one file; put a path with spaces into quotes.".into() }),
    }
}

/// Shows the changes that an import would make, and lets the user apply them.
pub struct PreviewScreen {
    preview: Preview,
    refused: usize,
    table: Table<v1::ImportRow>,
    importing: ConfirmedChange<Change>,
}

impl PreviewScreen {
    /// Creates the screen, with rejected rows listed first.
    pub fn new(preview: Preview) -> Self {
        let mut rows = preview.rows.clone();
        rows.sort_by_key(|row| (row.action() != v1::ImportAction::Refused, row.line));
        let refused = rows.iter().filter(|row| row.action() == v1::ImportAction::Refused).count();
        let key = |row: &v1::ImportRow| format!("{} {} {}", row.line, row.subject, row.message);
        let mut table = Table::new(columns(), key, "Nothing would change.");
        table.set_rows(rows);
        Self { preview, refused, table, importing: ConfirmedChange::default() }
    }

    /// Requests a new preview of a bulk grade change, after someone else changed a grade. Reuses the rows already
    /// parsed instead of reading the file again.
    fn refresh_preview(&self, cx: &mut Cx<'_>) {
        let (request, excuses) = match &self.preview.change {
            Change::ChangeGrades(request) => (request, Vec::new()),
            // An import with scores by criterion can't be refreshed, because that would require reading the file again.
            Change::ImportGrades { request, excuses, criteria } if criteria.requests.is_empty() => {
                (request, excuses.clone())
            }
            _ => return,
        };
        let request = Box::new(v1::ChangeGradesRequest { plan: Vec::new(), ..request.clone() });
        cx.request(Effect::Read(Read::Preview(ImportFiles::Grades { request, file: None, excuses })));
    }

    fn format_totals(sums: &[(u32, &'static str)]) -> String {
        sums.iter().map(|(count, label)| format!("{count} {label}")).collect::<Vec<_>>().join(", ")
    }
}

impl Screen<Instructor> for PreviewScreen {
    fn scope(&self) -> &'static Scope {
        &IMPORT_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        if matches!(self.preview.change, Change::SaveFile { .. }) { "export" } else { "import" }.into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            APPLY if self.refused > 0 && self.refused == self.preview.rows.len() => {
                Some("No row can be imported. Correct the files first.".into())
            }
            APPLY if self.importing.is_under_way() => Some("Saving …".into()),
            _ => None,
        }
    }

    fn opened(&mut self, _cx: &mut Cx<'_>) {}

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        if *action == APPLY {
            self.importing.send(self.preview.change.clone(), cx);
            return true;
        }
        self.table.act(action)
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.table)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.table)
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        let result = match message {
            Message::Changed(result) => result,
            Message::Preview(Ok(preview)) => {
                let importing = std::mem::take(&mut self.importing);
                *self = Self { importing, ..Self::new(preview) };
                return;
            }
            Message::Preview(Err(failure)) => return cx.toast(Tone::Bad, failure.sentence()),
            _ => return,
        };
        let Some(made) = self.importing.finish(request, result.map(|made| *made), cx) else {
            if self.importing.failure().is_some_and(|failure| failure.has_reason("STALE_REVISION")) {
                self.refresh_preview(cx);
            }
            return;
        };
        if let Made::SaveFile(path) = &made {
            cx.toast(Tone::Good, format!("Saved as {}; only you can read it.", path.display()));
            return cx.pop();
        }
        let sums = match made {
            Made::ImportRoster(answer) => effects::roster_counts(&answer),
            Made::ImportUsers(answer) => effects::account_counts(&answer),
            Made::ImportTeams(answer) => effects::team_counts(&answer),
            Made::ChangeGrades(answer) => effects::grade_counts(&answer),
            Made::CreateItems(answer) => vec![(answer.count, "added")],
            _ => Vec::new(),
        };
        cx.toast(Tone::Good, format!("Done: {}.", Self::format_totals(&sums)));
        cx.pop();
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Preview", true);
        let theme = canvas.ctx.theme;
        let line = if self.importing.is_under_way() {
            Line::styled("Saving", theme.info)
        } else if let Some(failure) = self.importing.failure() {
            Line::styled(format!("Failed: {}", text::clean(&failure.sentence())), theme.bad)
        } else if self.refused > 0 {
            let (rows, sums) = (text::count(self.refused as u64, "row"), Self::format_totals(&self.preview.counts));
            Line::styled(format!("{rows} left out, listed first. Nothing is saved yet. The others: {sums}"), theme.warn)
        } else {
            Line::from(vec![
                Span::raw("Preview, not saved yet: "),
                Span::styled(Self::format_totals(&self.preview.counts), theme.title),
            ])
        };
        let wrapped = text::wrap(&line.to_string(), inner.width.into());
        let rows = u16::try_from(wrapped.len()).unwrap_or(u16::MAX).min(inner.height / 2);
        let head = Rect { height: rows, ..inner };
        if wrapped.len() == 1 {
            canvas.line(head, line);
        } else {
            let style = line.style;
            canvas.lines(head, wrapped.into_iter().map(|part| Line::styled(part, style)));
        }
        let below = Rect { y: inner.y + rows + 1, height: inner.height.saturating_sub(rows + 1), ..inner };
        // The table cuts a long result, and a refusal or a note ends with what to do.
        let is_repeated = |row: &&v1::ImportRow| {
            row.action() == v1::ImportAction::Refused || row.message.len() > usize::from(below.width / 2)
        };
        let reason = self.table.selected().filter(is_repeated).map(|row| text::clean(&row.message)).unwrap_or_default();
        let reason_rows =
            if self.preview.rows.iter().any(|row| is_repeated(&row)) { REASON_ROWS.min(below.height / 3) } else { 0 };
        let [table, footer] = Layout::vertical([Constraint::Fill(1), Constraint::Length(reason_rows)]).areas(below);
        self.table.view(table, canvas, true);
        canvas.lines(footer, text::wrapped(&reason, footer.width, theme.warn));
    }
}

fn columns() -> Vec<Column<v1::ImportRow>> {
    type Row = v1::ImportRow;
    vec![
        Column::new("line", Width::Fixed(5), |row: &Row, _| {
            // Rows that don't come from a file have line number 0.
            Line::raw(if row.line == 0 { String::new() } else { row.line.to_string() })
        })
        .right()
        .drop_order(2)
        .sorted_by(|a, b| a.line.cmp(&b.line)),
        Column::new("what", Width::Fixed(9), |row: &Row, ctx| {
            let (word, style) = match row.action() {
                v1::ImportAction::Create => ("new", ctx.theme.good),
                v1::ImportAction::Update => ("change", ctx.theme.info),
                v1::ImportAction::Unchanged => ("unchanged", ctx.theme.dim),
                v1::ImportAction::Delete => ("remove", ctx.theme.warn),
                v1::ImportAction::Refused => ("REFUSED", ctx.theme.bad),
                v1::ImportAction::Unspecified => ("left out", ctx.theme.warn),
            };
            Line::styled(word, style)
        })
        .drop_order(1)
        .sorted_by(|a, b| a.action.cmp(&b.action)),
        Column::new("who", Width::Fill(1), |row: &Row, _| Line::raw(row.subject.clone()))
            .sorted_by(|a, b| a.subject.cmp(&b.subject)),
        Column::new("result", Width::Fill(3), |row: &Row, _| Line::raw(row.message.clone())).min_width(24),
    ]
}
