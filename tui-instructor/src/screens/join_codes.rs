//! The list of join codes, which students use to enrol themselves in a course. A newly created code is shown above the
//! list until the user leaves the screen.

use lectern_cli::zone;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Confirm, KitWork, Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::fields::{check_number, number};
use super::form::{FieldError, FormScreen};
use super::listing::{Listing, Rows};
use crate::actions::{self, COPY_CODE, REVOKE_CODE};
use crate::commands::join_code::uses;
use crate::effects::{Change, Effect, Made, Message, Read};
use crate::model::Model;
use crate::program::Cx;

/// The list of a course's join codes.
pub struct JoinCodes {
    course: String,
    /// The text of the most recently created code.
    new_code: Option<String>,
    copied: bool,
}

impl JoinCodes {
    /// Creates the list for the course with the given slug.
    pub fn new(course: &str) -> Self {
        Self { course: course.to_owned(), new_code: None, copied: false }
    }
}

impl Listing for JoinCodes {
    type Row = v1::JoinCode;
    type Value = Vec<v1::JoinCode>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Course];
    const ROW_ACTIONS: &'static [Action] = &[REVOKE_CODE];
    const NO_SELECTION_MESSAGE: &'static str = "No active code is selected.";
    const DELETED_MESSAGE: &'static str = "Code revoked.";

    fn scope(&self) -> &'static Scope {
        &actions::JOIN_CODES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let empty = "No join codes yet. Press a to add one.";
        List::new(Table::new(columns(), |code: &v1::JoinCode| code.number.to_string(), empty), "the join codes")
    }

    fn title(&self) -> String {
        "join codes".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Join codes of {}", self.course)
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::JoinCodes(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::JoinCodes(codes) = message { Some(codes) } else { None }
    }

    fn form(&self, code: Option<&v1::JoinCode>, _rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        // Existing codes can't be edited, since students may already have them.
        code.is_none().then(|| form(&self.course))
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let number = rows.selected().filter(|_| *action == REVOKE_CODE)?.number;
        let question = Confirm {
            question: format!("Revoke join code {number} of {}?", self.course),
            consequence: "Students who joined with it stay enrolled.".into(),
            yes: "revoke".into(),
        };
        let request = v1::RevokeJoinCodeRequest { course: self.course.clone(), number };
        Some((question, Change::RevokeJoinCode(request)))
    }

    fn act(&mut self, action: &Action, _rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let Some(code) = self.new_code.as_ref().filter(|_| *action == COPY_CODE) else { return false };
        cx.kit(KitWork::Copy(code.clone()));
        self.copied = true;
        cx.toast(Tone::Plain, "Code copied.");
        true
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        match *action {
            REVOKE_CODE if rows.selected().is_some_and(|code| !code.works) => Some(Self::NO_SELECTION_MESSAGE.into()),
            COPY_CODE if self.new_code.is_none() => Some("A code can be copied only right after it is created.".into()),
            _ => None,
        }
    }

    fn resumed(&mut self, model: &mut Model) {
        if let Some(code) = model.new_join_code.take() {
            (self.new_code, self.copied) = (Some(code), false);
        }
    }

    fn unsaved(&self) -> Option<Unsaved> {
        let warning = || Unsaved::Typed("the new code, which is shown only once".into());
        (self.new_code.is_some() && !self.copied).then(warning)
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let mut lines = Vec::new();
        if let Some(code) = &self.new_code {
            lines.push(Line::styled(code.clone(), theme.accent));
            let hint = "Share this code. Students join with J on their first screen, or with: lectern-student course join CODE. It is not shown again.";
            lines.extend(text::wrapped(hint, area.width, theme.dim));
        }
        let below = canvas.header(area, lines);
        rows.view(below, canvas);
    }
}

fn form(course: &str) -> FormScreen {
    let form = Form::new([
        Field::text("section", "Section").hint("the section to join; empty: the default section"),
        Field::date("until", "Expires").required().hint("such as +14d or Oct 1"),
        Field::text("uses", "Maximum uses").value("0").hint("0: unlimited").check(check_number),
        Field::text("label", "Label").hint("such as: first lecture"),
    ]);
    let course = course.to_owned();
    FormScreen::new("New join code", "the new code", form, move |form| {
        let until = form.date("until").ok_or_else(|| FieldError { field: "until", message: "Write a date.".into() })?;
        let request = v1::CreateJoinCodeRequest {
            course: course.clone(),
            section: form.text("section"),
            label: form.text("label"),
            expires_at_ms: until,
            max_uses: number(form, "uses"),
        };
        Ok(Change::CreateJoinCode(request).into())
    })
    .zone(zone::current())
    .note("Anyone with the code can enrol as a student. You see the code only once.")
    .on_success(|made, cx| {
        if let Made::CreateJoinCode(made) = made {
            cx.model.new_join_code = Some(made.code.clone());
        }
    })
}

fn columns() -> Vec<Column<v1::JoinCode>> {
    type Row = v1::JoinCode;
    let state = |code: &Row, ctx: &RenderContext| {
        if code.works { Line::styled("works", ctx.theme.good) } else { Line::styled("over", ctx.theme.dim) }
    };
    vec![
        Column::new("#", Width::Fixed(4), |code: &Row, _| Line::raw(code.number.to_string())).right(),
        Column::new("label", Width::Fill(1), |code: &Row, _| Line::raw(code.label.clone())).min_width(16),
        Column::new("section", Width::Fixed(12), |code: &Row, _| Line::raw(code.section.clone())).drop_order(2),
        Column::new("joined", Width::Fixed(10), |code: &Row, _| Line::raw(uses(code))).right(),
        Column::new("state", Width::Fixed(6), state),
        Column::new("until", Width::Fixed(18), |code: &Row, ctx| Line::raw(ctx.time(code.expires_at_ms))).drop_order(1),
    ]
}
