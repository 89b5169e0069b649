//! The screen that shows newly issued one-time codes. The codes can't be displayed again later.

use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, KitWork, Screen, Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{CODES_SCOPE, SAVE_CODES};
use super::{NO_CODES, describe_skipped, to_csv};
use crate::app::{Cx, Instructor, Job, Model};
use crate::ui::keys::COPY_CODE;
use crate::ui::table_file::Export;
use crate::ui::{labels, private_files};

/// Returns the job that creates codes and shows them. The server returns them only once, so they are shown even if the
/// screen that asked has closed.
pub fn issue(request: v1::IssueCodesRequest) -> Job {
    let name = if request.course.is_empty() { request.users.join("-") } else { request.course.clone() };
    Job::change(request, move |response, cx| {
        if cx.model.account.signed_in {
            cx.push(CodesScreen::new(&name, response));
        }
    })
}

/// Lists newly issued one-time codes, and lets the user copy or save them.
struct CodesScreen {
    name: String,
    codes: Vec<v1::IssuedCode>,
    table: Table<v1::IssuedCode>,
    /// A note that explains why some people got no code.
    skipped_note: Option<String>,
    /// True once the user has copied a code or opened the form that saves the codes.
    exported: bool,
}

impl CodesScreen {
    /// Creates the screen. `name` is a course or a username. It appears in the heading and in the suggested file name.
    fn new(name: &str, response: v1::IssueCodesResponse) -> Self {
        let skipped_note = describe_skipped(&response);
        let key = |code: &v1::IssuedCode| labels::username(code.person.as_ref());
        let mut table = Table::new(columns(), key, NO_CODES);
        table.set_rows(response.codes.clone());
        Self { name: name.to_owned(), codes: response.codes, table, skipped_note, exported: false }
    }
}

impl Screen<Instructor> for CodesScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&CODES_SCOPE, "codes")
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let empty = matches!(*action, SAVE_CODES | COPY_CODE) && self.codes.is_empty();
        empty.then(|| "No codes were created.".into())
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            SAVE_CODES => {
                self.exported = true;
                let file = format!("codes-{}.csv", self.name);
                cx.push(private_files::save_as("Save the codes", &file, Export::Codes, to_csv(&self.codes), None));
            }
            COPY_CODE => {
                if let Some(code) = self.table.selected() {
                    self.exported = true;
                    cx.kit(KitWork::Copy(code.code.clone()));
                    cx.toast(Tone::Plain, format!("Code of {} copied.", labels::name(code.person.as_ref())));
                }
            }
            _ => return self.table.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.table)
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        let unsaved = || {
            Unsaved::ShownOnce(Confirm {
                question: "Leave without saving these codes?".into(),
                consequence: "They stay valid, but they are not shown again.".into(),
                yes: "leave".into(),
            })
        };
        (!self.codes.is_empty() && !self.exported).then(unsaved)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &format!("One-time codes: {}", self.name), true);
        let warning =
            format!("The codes are shown only once. Press {SAVE_CODES} to save them to a file that only you can read.");
        let warning = (!self.codes.is_empty()).then(|| canvas.ctx.key_hint(&warning));
        let notice = warning.into_iter().chain(self.skipped_note.clone()).collect::<Vec<_>>().join(" ");
        let below = canvas.header(inner, text::wrapped(&notice, inner.width, canvas.ctx.theme.warn));
        self.table.view(below, canvas, true);
    }
}

fn columns() -> Vec<Column<v1::IssuedCode>> {
    type Row = v1::IssuedCode;
    vec![
        Column::new("name", Width::Fill(1), |code: &Row, _| Line::raw(labels::name(code.person.as_ref())))
            .drop_order(2),
        Column::new("username", Width::Fixed(12), |code: &Row, _| Line::raw(labels::username(code.person.as_ref()))),
        Column::new("one-time code", Width::Fixed(19), |code: &Row, ctx| {
            Line::styled(code.code.clone(), ctx.theme.accent)
        }),
        Column::new("expires", Width::Fixed(17), |code: &Row, ctx| Line::raw(ctx.time(code.expires_at_ms)))
            .drop_order(1),
    ]
}
