//! The list of join codes. A new code is shown above the list until the user leaves the screen.

use std::cell::RefCell;
use std::rc::Rc;

use lectern_frontend::features::account::revoked_note;
use lectern_frontend::text::zone;
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, KitWork, Screen, Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::Table;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::columns::columns;
use super::keys::{JOIN_CODES_SCOPE, REVOKE_CODE};
use super::{Create, JoinCodes, revoke};
use crate::app::{Cx, FormScreen, Instructor, Job, Rows};
use crate::ui::fields::{check_number, number};
use crate::ui::keys::{ADD, COPY_CODE};

pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned(), new_code: Rc::default() })
}

struct List {
    course: String,
    /// Set by the form.
    new_code: Rc<RefCell<Option<NewCode>>>,
}

struct NewCode {
    text: String,
    is_copied: bool,
}

impl Listing<Instructor> for List {
    type Row = v1::JoinCode;
    type Query = JoinCodes;

    const ROW_ACTIONS: &[Action] = &[REVOKE_CODE];
    const NO_SELECTION_MESSAGE: &str = "No active code is selected.";

    fn about(&self) -> About {
        About::new(&JOIN_CODES_SCOPE, "join codes")
    }

    fn list(&self) -> Rows<Self> {
        let empty = format!("No join codes yet. Press {ADD} to add one.");
        let table = Table::new(columns(), |code: &v1::JoinCode| code.number.to_string(), empty);
        LiveTable::new(JoinCodes::of(&self.course), table, "the join codes")
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Join codes of {}", self.course)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected(), &mut *self.new_code.borrow_mut()) {
            (ADD, ..) => cx.push(form(&self.course, Rc::clone(&self.new_code))),
            (REVOKE_CODE, Some(code), _) => {
                let question = Confirm {
                    question: format!("Revoke join code {} of {}?", code.number, self.course),
                    consequence: "Students who joined with it stay enrolled.".into(),
                    yes: "revoke".into(),
                };
                cx.start(Job::save(revoke(&self.course, code.number)).confirm(question).saying("Code revoked."));
            }
            (COPY_CODE, _, Some(code)) => {
                cx.kit(KitWork::Copy(code.text.clone()));
                code.is_copied = true;
                cx.toast(Tone::Plain, "Code copied.");
            }
            _ => return false,
        }
        true
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        match *action {
            REVOKE_CODE if rows.selected().is_some_and(|code| !code.works) => Some(Self::NO_SELECTION_MESSAGE.into()),
            COPY_CODE if self.new_code.borrow().is_none() => {
                Some("A code can be copied only right after it is created.".into())
            }
            _ => None,
        }
    }

    fn unsaved(&self) -> Option<Unsaved> {
        let warning = || {
            Unsaved::ShownOnce(Confirm {
                question: "Leave without copying the code?".into(),
                consequence: "It stays valid, but it is not shown again.".into(),
                yes: "leave".into(),
            })
        };
        self.new_code.borrow().as_ref().is_some_and(|code| !code.is_copied).then(warning)
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let mut lines = Vec::new();
        if let Some(code) = &*self.new_code.borrow() {
            lines.push(Line::styled(code.text.clone(), theme.accent));
            let hint = "Share this code. Students join with J on their home screen, or with: lectern-student course join CODE. It is not shown again.";
            lines.extend(text::wrapped(hint, area.width, theme.dim));
        }
        let below = canvas.header(area, lines);
        rows.view(below, canvas);
    }
}

fn form(course: &str, new_code: Rc<RefCell<Option<NewCode>>>) -> FormScreen {
    let form = Form::new([
        Field::picker("section", "Section", Kind::Sections.of(course))
            .hint("the section to join; empty: the default section"),
        Field::date("until", "Expires").value("+14d").required().hint("such as +14d or Oct 1"),
        Field::text("uses", "Maximum uses").hint("empty: unlimited").check(check_number),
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
        let new_code = Rc::clone(&new_code);
        Ok(Job::change(Create(request), move |created, cx| {
            if !created.revoked.is_empty() {
                cx.toast(Tone::Plain, revoked_note(&created.revoked).trim());
            }
            new_code.replace(Some(NewCode { text: created.response.code, is_copied: false }));
        }))
    })
    .zone(zone::current())
    .note("Anyone with the code can enrol as a student. You see the code only once.")
}
