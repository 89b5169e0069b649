//! The screen that shows who gets a message. It leads to the message's form, or to the user's mail program.

use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::LiveData;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Event, KitWork, Screen, Tone, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::form;
use super::keys::{COPY_ADDRESSES, OPEN_MAIL_PROGRAM, RECIPIENTS_SCOPE, WRITE};
use super::{Recipient, is_pseudonym, mailto, recipients};
use crate::app::{Cx, Instructor, Model};
use crate::ui::labels;
use crate::ui::records::Roster;

/// Returns the rows to whose students a list writes: the marked ones, or else all that are shown.
pub fn addressed<R>(table: &Table<R>) -> Vec<&R> {
    let marked = table.marked();
    if marked.is_empty() { table.shown().collect() } else { marked }
}

pub struct RecipientsScreen {
    course: String,
    about: String,
    list: LiveTable<Roster, Recipient>,
    opening: RequestId,
}

impl RecipientsScreen {
    /// Creates the screen. `about` is an assignment or a topic for the subject, or empty.
    pub fn new(course: &str, about: &str, students: impl IntoIterator<Item = v1::PersonRef>) -> Self {
        let students: Vec<_> = students.into_iter().collect();
        let table = Table::new(columns(), |it: &Recipient| it.person.user_id.clone(), "No students.");
        let rows = move |roster: &Vec<v1::Enrollment>| recipients(&students, roster);
        Self {
            course: course.to_owned(),
            about: text::clean(about),
            list: LiveTable::with_rows(Roster::of(course), table, "the addresses", rows),
            opening: RequestId::default(),
        }
    }

    fn addresses(&self) -> Vec<&str> {
        self.list.table().shown().filter_map(|it| it.address.as_deref()).collect()
    }

    fn link(&self) -> Option<String> {
        let Self { course, about, .. } = self;
        mailto(&self.addresses(), &if about.is_empty() { course.clone() } else { format!("{course}: {about}") })
    }

    /// Returns the students who can get a message. A reply would reveal the author of anonymous work.
    fn students(&self) -> Vec<v1::PersonRef> {
        self.list.table().shown().map(|it| it.person.clone()).filter(|person| !is_pseudonym(person)).collect()
    }

    /// Copies the addresses, and returns the message that says so.
    fn copy(&self, cx: &mut Cx<'_>) -> String {
        let addresses = self.addresses();
        cx.kit(KitWork::Copy(addresses.join(", ")));
        format!(
            "Copied {}. Paste into Bcc, not To.",
            lectern_frontend::text::count(addresses.len(), "address", "addresses")
        )
    }

    fn header_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let reached = self.students().len();
        let mut facts = vec![Span::styled(text::count(reached as u64, "student"), theme.accent)];
        match self.list.table().shown_count() - reached {
            0 => {}
            left_out => facts.push(Span::styled(format!("{left_out} left out"), theme.warn)),
        }

        facts.push(Span::styled("each gets a private thread", theme.dim));
        ctx.facts(facts, width)
    }
}

impl Screen<Instructor> for RecipientsScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&RECIPIENTS_SCOPE, "message")
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        Selection::of_course(&self.course).with_student(self.list.selected().map(|it| &it.person))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            WRITE if self.students().is_empty() => Some("No student is listed by name.".into()),
            OPEN_MAIL_PROGRAM | COPY_ADDRESSES if self.addresses().is_empty() => Some("No address is listed.".into()),
            OPEN_MAIL_PROGRAM if self.link().is_none() => {
                Some(format!("That is too many addresses to pass on. Press {COPY_ADDRESSES} to copy them."))
            }
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.list]
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            WRITE => cx.replace(form::message(&self.course, &self.about, &self.students())),
            OPEN_MAIL_PROGRAM => {
                if let Some(link) = self.link() {
                    self.opening = cx.kit(KitWork::Open(link.into()));
                }
            }
            COPY_ADDRESSES => {
                let copied = self.copy(cx);
                cx.toast(Tone::Plain, copied);
            }
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    /// A row has nothing to open.
    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_>) {
        input.give_to(self.part());
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        if let Event::Kit(request, answer) = event {
            if request != self.opening {
                return;
            }
            if matches!(answer, KitAnswer::Opened(Ok(()))) {
                return cx.toast(Tone::Plain, "Write and send the email in your mail program.");
            }

            let copied = self.copy(cx);
            cx.toast(Tone::Bad, format!("No mail program opened. {copied}"));
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let mut area = canvas.pane(area, "Who gets the message", true);
        if self.list.value().is_some() {
            area = canvas.header(area, self.header_lines(area.width, canvas.ctx));
        }
        self.list.view(area, canvas);
    }
}

fn columns() -> Vec<Column<Recipient>> {
    vec![
        Column::new("student", Width::Fill(2), |it: &Recipient, _| Line::raw(labels::name(Some(&it.person))))
            .min_width(16),
        Column::new("address", Width::Fill(3), |it: &Recipient, ctx| match &it.address {
            Some(address) => Line::raw(address.to_owned()),
            None if is_pseudonym(&it.person) => Line::styled("graded anonymously", ctx.theme.warn),
            None => Line::styled("no address", ctx.theme.dim),
        })
        .min_width(16),
    ]
}
