//! The attendance list of an assignment. Staff mark a student as present with one key. They can also display a
//! temporary room code, which students enter to check themselves in.

use std::collections::BTreeSet;

use lectern_frontend::features::coursework::attendance::{format_code, note, state, summary};
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1::{self, Presence};
use lectern_tui_kit::action::{Action, DOWN};
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, Tone};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Restriction, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{
    ABSENT, ADD_GUEST, ATTENDANCE_SCOPE, PRESENT, REST_ABSENT, REST_PRESENT, ROOM_CODE, SHOW_CODE, UNMARK,
};
use super::{MarkPresent, NO_STUDENTS, Room, describe_close};
use crate::app::{Cx, FormScreen, Instructor, Job, Model};
use crate::ui::keys::SECTION_FILTER;
use crate::ui::labels;
use crate::ui::section_filter::{next_name, with_section};

/// The digits 0 to 9 in a font of 3 by 5 pixels. Each row's three bits are its pixels.
const DIGITS: [[u8; 5]; 10] = [
    [7, 5, 5, 5, 7],
    [2, 6, 2, 2, 7],
    [7, 1, 7, 4, 7],
    [7, 1, 7, 1, 7],
    [5, 5, 7, 1, 1],
    [7, 4, 7, 1, 7],
    [7, 4, 7, 5, 7],
    [7, 1, 1, 1, 1],
    [7, 5, 7, 5, 7],
    [7, 5, 7, 1, 7],
];

/// The screen for taking attendance.
///
/// If the list is filtered to one section, new check-in codes are created for that section. A student from another
/// section who is added to the list is recorded as a guest of the shown section.
pub struct AttendanceScreen {
    hw: AssignmentRef,
    list: LiveTable<Room, v1::AttendanceRow>,
    section: Option<String>,
    /// Whether the screen shows only the check-in code, for a projector, instead of the list of students.
    showing_code: bool,
    /// The attendance marks that are being saved. Several can be in flight, so that the user can mark the next student
    /// without waiting.
    marks: Vec<Ticket<()>>,
    /// The usernames that were marked on this screen. The list shows a mark only once it has been read again.
    marked_here: BTreeSet<String>,
    new_code: Ticket<()>,
    rest_present: Ticket<()>,
    rest_absent: Ticket<()>,
}

impl AttendanceScreen {
    pub fn new(hw: AssignmentRef) -> Self {
        let username = |it: &v1::AttendanceRow| labels::username(it.student.as_ref());
        let table = Table::new(columns(), username, NO_STUDENTS).extra_filter_text(username);
        let list =
            LiveTable::with_rows(Room { hw: hw.clone(), section: String::new() }, table, "the students", |all| {
                all.rows.clone()
            });
        Self {
            hw,
            list,
            section: None,
            showing_code: false,
            marks: Vec::new(),
            marked_here: BTreeSet::new(),
            rest_present: Ticket::default(),
            new_code: Ticket::default(),
            rest_absent: Ticket::default(),
        }
    }

    /// Returns the selected section's students, including guests from other sections. Ignores the text filter.
    fn students(&self) -> impl Iterator<Item = &v1::AttendanceRow> {
        self.list.table().rows().iter().filter(|row| self.section.as_ref().is_none_or(|name| is_in(row, name)))
    }

    /// Returns the shown section's unexpired check-in code. If all sections are shown, returns the code that expires
    /// last.
    fn code(&self, now_ms: i64) -> Option<&v1::RoomCode> {
        let codes = self.list.value()?.codes.iter().filter(|code| code.expires_at_ms >= now_ms);
        let codes = codes.filter(|code| self.section.as_ref().is_none_or(|name| code.section == *name));
        codes.max_by_key(|code| code.expires_at_ms)
    }

    fn select_next_section(&mut self) {
        let members = self.list.table().rows().iter().filter(|row| row.guest_in.is_empty());
        self.section = next_name(members.flat_map(|row| &row.sections), self.section.as_ref());
        let restriction = |name: String| -> Restriction<v1::AttendanceRow> { Box::new(move |row| is_in(row, &name)) };
        self.list.table_mut().restrict(self.section.clone().map(restriction));
    }

    fn room(&self) -> Room {
        Room { hw: self.hw.clone(), section: self.section.clone().unwrap_or_default() }
    }

    fn mark(&mut self, presence: Presence, cx: &mut Cx<'_>) {
        let Some(row) = self.list.selected() else { return };
        let username = labels::username(row.student.as_ref());
        self.marks.push(cx.start(Job::save(self.room().mark(vec![username.clone()], presence, None))));
        if presence == Presence::Unspecified {
            self.marked_here.remove(&username);
        } else {
            self.marked_here.insert(username);
            self.list.act(&DOWN);
        }
    }

    fn guest_form(&self) -> FormScreen {
        let room = self.room();
        let student = Field::picker("user", "Student", Kind::Students.of(&self.hw.course))
            .or_new()
            .required()
            .hint("for a guest who is not listed, type the username");
        let fields = [student, Field::points("points", "Points").hint("empty: all")];
        FormScreen::new("Check in a student", "this", Form::new(fields), move |form| {
            Ok(Job::save(room.clone().mark(vec![form.text("user")], Presence::Present, form.points("points"))))
        })
    }

    fn unmarked(&self) -> impl Iterator<Item = &v1::AttendanceRow> {
        let is_marked_here =
            |row: &v1::AttendanceRow| self.marked_here.contains(&labels::username(row.student.as_ref()));
        self.students().filter(move |row| state(row).is_empty() && !row.away && !is_marked_here(row))
    }

    fn confirm_rest_present(&self, cx: &mut Cx<'_>) {
        let question = Confirm {
            question: format!("Mark {} as present?", text::count(self.unmarked().count() as u64, "student")),
            consequence: "Students who already have a mark keep it.".into(),
            yes: "mark present".into(),
        };
        cx.confirm(question);
    }

    fn confirm_rest_absent(&mut self, cx: &mut Cx<'_>) {
        let own = self.unmarked().count();
        let whose = self.section.as_deref().map_or_else(|| "the whole list".into(), text::clean);
        let question = Confirm {
            question: format!("Mark the rest of {whose} as absent?"),
            consequence: format!("The room code ends. Up to {} get 0 points.", text::count(own as u64, "student")),
            yes: "mark absent".into(),
        };
        let job = Job::change(self.room().close_code(true), |done, cx| cx.toast(Tone::Good, describe_close(done)));
        self.rest_absent = cx.start(job.confirm(question));
    }

    fn is_changing_room(&self) -> bool {
        [&self.new_code, &self.rest_present, &self.rest_absent].into_iter().any(Ticket::is_running)
    }

    /// Returns the lines to show on a projector: the check-in code, how to enter it, and how many students are present.
    fn code_lines(&self, ctx: &RenderContext) -> Vec<Line<'static>> {
        let Some(code) = self.code(ctx.now_ms) else {
            let hint = ctx.key_hint(&format!(
                "No room code is open. Press {ROOM_CODE} for a new one, or {SHOW_CODE} for the list."
            ));
            return vec![Line::styled(hint, ctx.theme.dim)];
        };
        let mut lines = vec![Line::default()];
        if !ctx.plain {
            let [.., block] = ctx.glyphs.levels;
            lines.extend((0..5).map(|row| Line::raw(large_digits(&format_code(&code.code), row, block))));
            lines.push(Line::default());
        }
        let present = self.students().filter(|row| row.presence() == Presence::Present).count();
        lines.extend([
            Line::styled(format!("  lectern-student attend {}", code.code), ctx.theme.title),
            Line::raw("  or press H on your home screen"),
            Line::default(),
            Line::styled(
                format!("  Works until {}. {present} present.", ctx.time_of_day(code.expires_at_ms)),
                ctx.theme.dim,
            ),
        ]);
        lines
    }
}

fn is_in(row: &v1::AttendanceRow, section: &String) -> bool {
    row.guest_in == *section || row.sections.contains(section)
}

/// Renders one pixel row (0 to 4) of `code` in large digits. Each pixel is two terminal cells wide.
fn large_digits(code: &str, row: usize, block: &str) -> String {
    let mut line = String::new();
    for digit in code.chars().map(|c| c.to_digit(10)) {
        line.push_str("  ");
        if let Some(digit) = digit {
            for bit in [4, 2, 1] {
                line.push_str(&(if DIGITS[digit as usize][row] & bit == 0 { " " } else { block }).repeat(2));
            }
        }
    }
    line
}

impl Screen<Instructor> for AttendanceScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&ATTENDANCE_SCOPE, format!("{} attendance", self.hw.assignment))
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        Selection::of_assignment(&self.hw).with_student(self.list.selected().and_then(|row| row.student.as_ref()))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            PRESENT | ABSENT | UNMARK if self.showing_code => {
                Some(format!("Press {SHOW_CODE} to show the list first."))
            }
            PRESENT | ABSENT | UNMARK if self.list.selected().is_none() => Some("No student is selected.".into()),
            ROOM_CODE | REST_ABSENT | REST_PRESENT if self.list.value().is_none() => {
                Some("The list is not loaded yet.".into())
            }
            ROOM_CODE | REST_ABSENT | REST_PRESENT if self.is_changing_room() => {
                Some("The last change is still being saved.".into())
            }
            REST_PRESENT if self.unmarked().next().is_none() => Some("Everyone has a mark.".into()),
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.list]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Resumed | Event::Saved => self.list.live().reload(),
            Event::Answered => {
                self.marks.retain(Ticket::is_running);
                if self.new_code.take() == Some(Ok(())) {
                    self.showing_code = true;
                }
                if self.rest_absent.take() == Some(Ok(())) {
                    self.showing_code = false;
                }
            }
            // Marks the rest as present. They are chosen only now, because a colleague may have marked some meanwhile.
            Event::Confirmed(_) => {
                let users = self.unmarked().map(|row| labels::username(row.student.as_ref())).collect();
                self.rest_present =
                    cx.start(Job::save(MarkPresent { room: self.room(), users }).saying("Marked as present."));
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            PRESENT => self.mark(Presence::Present, cx),
            ABSENT => self.mark(Presence::Absent, cx),
            UNMARK => self.mark(Presence::Unspecified, cx),
            ADD_GUEST => cx.push(self.guest_form()),
            ROOM_CODE => self.new_code = cx.start(Job::save(self.room().open_code(0, None))),
            SHOW_CODE => self.showing_code = !self.showing_code,
            REST_ABSENT => self.confirm_rest_absent(cx),
            REST_PRESENT => self.confirm_rest_present(cx),
            SECTION_FILTER => self.select_next_section(),
            _ => return !self.showing_code && self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        if self.showing_code { None } else { Some(&mut self.list) }
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        self.code(now_ms).map(|code| code.expires_at_ms + 1)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let heading = with_section(&format!("Attendance in {}", self.hw.assignment), self.section.as_deref());
        let inner = canvas.pane(area, &heading, true);
        if self.showing_code {
            return canvas.lines(inner, self.code_lines(ctx));
        }
        let mut facts: Vec<String> = self.list.value().map(|_| summary(self.students())).into_iter().collect();
        facts.extend(self.code(ctx.now_ms).map(|code| format!("code {}", format_code(&code.code))));
        facts.extend((!self.marks.is_empty()).then(|| "saving".to_owned()));
        let below = canvas.header(inner, ctx.facts(facts, inner.width));
        self.list.view(below, canvas);
    }
}

fn columns() -> Vec<Column<v1::AttendanceRow>> {
    type Row = v1::AttendanceRow;
    let name = |it: &Row| labels::name(it.student.as_ref());
    vec![
        Column::text("student", Width::Fill(2), name).min_width(18),
        Column::new("section", Width::Fill(1), |it: &Row, _| Line::raw(it.sections.join(", "))).drop_order(2),
        Column::new("state", Width::Fixed(7), |it: &Row, ctx| {
            let style = match it.presence() {
                Presence::Present => ctx.theme.good,
                Presence::Absent if !it.excused => ctx.theme.bad,
                _ => ctx.theme.dim,
            };
            Line::styled(state(it), style)
        })
        .sorted_by(|a, b| a.presence.cmp(&b.presence)),
        Column::new("score", Width::Fixed(5), |it: &Row, _| Line::raw(it.score.map_or_default(text::points))).right(),
        Column::new("", Width::Fixed(22), |it: &Row, ctx| Line::styled(note(it), ctx.theme.dim)).drop_order(1),
    ]
}
