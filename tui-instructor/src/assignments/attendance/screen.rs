//! The attendance list of an assignment. Staff mark a student as present with one key. They can also display a
//! temporary room code, which students enter to check themselves in.

use std::collections::BTreeSet;

use lectern_cli::coursework::attendance::{format_code, note, state, summary};
use lectern_client::WatchItem;
use lectern_proto::v1::{self, Presence};
use lectern_tui_kit::action::{Action, DOWN, REFRESH, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Confirm, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Restriction, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{
    ABSENT, ADD_GUEST, ATTENDANCE_SCOPE, PRESENT, REST_ABSENT, REST_PRESENT, ROOM_CODE, SHOW_CODE, UNMARK,
};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::assignments::attendance::command::describe_close;
use crate::legacy::form::FormScreen;
use crate::legacy::section_filter::{next_name, with_section};
use crate::ui::keys::SECTION_FILTER;
use crate::ui::labels;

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

/// The server takes this many students in one request.
const MAX_MARKED_AT_ONCE: usize = 500;

/// The screen for taking attendance.
///
/// If the list is filtered to one section, new check-in codes are created for that section. A student from another
/// section who is added to the list is recorded as a guest of the shown section.
pub struct AttendanceScreen {
    hw: AssignmentRef,
    list: List<v1::AttendanceRow, v1::ListAttendanceResponse>,
    section: Option<String>,
    /// Whether the screen shows only the check-in code, for a projector, instead of the list of students.
    showing_code: bool,
    /// The attendance marks that are being saved. Several can be in flight, so that the user can mark the next student
    /// without waiting.
    marks: Vec<ConfirmedChange<Change>>,
    /// The usernames that were marked on this screen. The list shows a mark only once it has been read again.
    marked_here: BTreeSet<String>,
    /// The open question whether to mark everyone else as present.
    rest_present: Option<RequestId>,
    room_change: ConfirmedChange<Change>,
}

impl AttendanceScreen {
    /// Creates the screen for an assignment.
    pub fn new(hw: AssignmentRef) -> Self {
        let username = |it: &v1::AttendanceRow| labels::username(it.student.as_ref());
        let table = Table::new(columns(), username, "No students have this assignment.").extra_filter_text(username);
        let list = List::with_rows(table, "the students", |all: &v1::ListAttendanceResponse| all.rows.clone());
        Self {
            hw,
            list,
            section: None,
            showing_code: false,
            marks: Vec::new(),
            marked_here: BTreeSet::new(),
            rest_present: None,
            room_change: ConfirmedChange::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.list.ask(cx, Effect::Read(Read::Attendance(self.hw.clone())));
    }

    /// Returns the selected section's students, including guests from other sections. Ignores the text filter.
    fn room(&self) -> impl Iterator<Item = &v1::AttendanceRow> {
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
        self.list.restrict(self.section.clone().map(restriction));
    }

    fn mark_request(&self, presence: Presence) -> v1::MarkAttendanceRequest {
        let AssignmentRef { course, assignment } = self.hw.clone();
        let section = self.section.clone().unwrap_or_default();
        v1::MarkAttendanceRequest { course, assignment, section, presence: presence.into(), ..Default::default() }
    }

    fn mark(&mut self, presence: Presence, cx: &mut Cx<'_>) {
        let Some(row) = self.list.selected() else { return };
        let username = labels::username(row.student.as_ref());
        let users = vec![username.clone()];
        let mut change = ConfirmedChange::default();
        change.send(Change::MarkAttendance(v1::MarkAttendanceRequest { users, ..self.mark_request(presence) }), cx);
        self.marks.push(change);
        if presence == Presence::Unspecified {
            self.marked_here.remove(&username);
        } else {
            self.marked_here.insert(username);
            self.list.act(&DOWN);
        }
    }

    fn guest_form(&self) -> FormScreen {
        let request = self.mark_request(Presence::Present);
        let fields = [Field::text("user", "Username").required(), Field::points("points", "Points").hint("empty: all")];
        FormScreen::new("Check in a student", "this", Form::new(fields), move |form| {
            let (users, score) = (vec![form.text("user")], form.points("points"));
            Ok(Change::MarkAttendance(v1::MarkAttendanceRequest { users, score, ..request.clone() }).into())
        })
    }

    fn unmarked(&self) -> impl Iterator<Item = &v1::AttendanceRow> {
        let is_marked_here =
            |row: &v1::AttendanceRow| self.marked_here.contains(&labels::username(row.student.as_ref()));
        self.room().filter(move |row| state(row).is_empty() && !row.away && !is_marked_here(row))
    }

    fn confirm_rest_present(&mut self, cx: &mut Cx<'_>) {
        let question = Confirm {
            question: format!("Mark {} as present?", text::count(self.unmarked().count() as u64, "student")),
            consequence: "Students who already have a mark keep it.".into(),
            yes: "mark present".into(),
        };
        self.rest_present = Some(cx.confirm(question));
    }

    /// Chooses the students only now, because a colleague may have marked some while the question was open.
    fn mark_rest_present(&mut self, cx: &mut Cx<'_>) {
        let users: Vec<String> = self.unmarked().map(|row| labels::username(row.student.as_ref())).collect();
        let mark = |some: &[String]| {
            let request = self.mark_request(Presence::Present);
            Change::MarkAttendance(v1::MarkAttendanceRequest { users: some.to_vec(), ..request })
        };
        let change = Change::Several(users.chunks(MAX_MARKED_AT_ONCE).map(mark).collect());
        self.room_change.send(change, cx);
    }

    fn confirm_rest_absent(&mut self, cx: &mut Cx<'_>) {
        let own = self.unmarked().count();
        let whose = self.section.as_deref().map_or_else(|| "the whole list".into(), text::clean);
        let question = Confirm {
            question: format!("Mark the rest of {whose} as absent?"),
            consequence: format!("The room code ends. Up to {} get 0 points.", text::count(own as u64, "student")),
            yes: "mark absent".into(),
        };
        let AssignmentRef { course, assignment } = self.hw.clone();
        let section = self.section.clone().unwrap_or_default();
        let request = v1::CloseRoomCodeRequest { course, assignment, section, mark_absent: true };
        self.room_change.ask(question, Change::CloseRoomCode(request), cx);
    }

    /// Returns the lines to show on a projector: the check-in code, how to enter it, and how many students are present.
    fn code_lines(&self, ctx: &RenderContext) -> Vec<Line<'static>> {
        let Some(code) = self.code(ctx.now_ms) else {
            return vec![Line::styled(
                "No room code is open. Press K for a new one, or tab for the list.",
                ctx.theme.dim,
            )];
        };
        let mut lines = vec![Line::default()];
        if !ctx.plain {
            lines.extend((0..5).map(|row| Line::raw(large_digits(&format_code(&code.code), row, ctx.glyphs.full))));
            lines.push(Line::default());
        }
        let present = self.room().filter(|row| row.presence() == Presence::Present).count();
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
    fn scope(&self) -> &'static Scope {
        &ATTENDANCE_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        format!("{} attendance", self.hw.assignment)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            PRESENT | ABSENT | UNMARK if self.showing_code => Some("Press tab to show the list first.".into()),
            PRESENT | ABSENT | UNMARK if self.list.selected().is_none() => Some("No student is selected.".into()),
            ROOM_CODE | REST_ABSENT | REST_PRESENT if self.list.value().is_none() => {
                Some("The list is not loaded yet.".into())
            }
            ROOM_CODE | REST_ABSENT | REST_PRESENT if self.room_change.is_under_way() => {
                Some("The last change is still being saved.".into())
            }
            REST_PRESENT if self.unmarked().next().is_none() => Some("Everyone has a mark.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            PRESENT => self.mark(Presence::Present, cx),
            ABSENT => self.mark(Presence::Absent, cx),
            UNMARK => self.mark(Presence::Unspecified, cx),
            ADD_GUEST => cx.push(self.guest_form()),
            ROOM_CODE => {
                let AssignmentRef { course, assignment } = self.hw.clone();
                let section = self.section.clone().unwrap_or_default();
                let request = v1::OpenRoomCodeRequest { course, assignment, section, ..Default::default() };
                self.room_change.send(Change::OpenRoomCode(request), cx);
            }
            SHOW_CODE => self.showing_code = !self.showing_code,
            REST_ABSENT => self.confirm_rest_absent(cx),
            REST_PRESENT => self.confirm_rest_present(cx),
            SECTION_FILTER => self.select_next_section(),
            REFRESH => self.load(cx),
            _ => return !self.showing_code && self.list.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        if self.showing_code { None } else { Some(&self.list) }
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        if self.showing_code { None } else { Some(&mut self.list) }
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Attendance(result) => {
                self.list.finish(request, result);
                if self.list.is_stale() {
                    self.load(cx);
                }
            }
            Message::Changed(result) => {
                for mark in &mut self.marks {
                    mark.finish(request, result.clone(), cx);
                }
                self.marks.retain(ConfirmedChange::is_under_way);
                match self.room_change.finish(request, result.map(|made| *made), cx) {
                    Some(Made::OpenRoomCode(_)) => self.showing_code = true,
                    Some(Made::CloseRoomCode(done)) => {
                        self.showing_code = false;
                        cx.toast(Tone::Good, describe_close(done));
                    }
                    Some(made @ Made::Several(_)) => {
                        crate::assignments::assignment::batch::report(&made, "Marked as present.", cx)
                    }
                    _ => {}
                }
                self.load(cx);
            }
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        if self.rest_present.take_if(|asked| *asked == request).is_some() {
            self.mark_rest_present(cx);
        } else {
            self.room_change.confirmed(request, cx);
        }
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        use v1::EventKind::{Assignment, Enrollment, Grade, Grading};
        if concerns(change, cx.model.course_id(&self.hw.course), &[Assignment, Enrollment, Grade, Grading]) {
            self.load(cx);
        }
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
        let mut facts: Vec<String> = self.list.value().map(|_| summary(self.room())).into_iter().collect();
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
        Column::new("student", Width::Fill(2), move |it: &Row, _| Line::raw(name(it)))
            .min_width(18)
            .sorted_by(move |a, b| name(a).cmp(&name(b))),
        Column::new("section", Width::Fill(1), |it: &Row, _| Line::raw(text::clean(&it.sections.join(", "))))
            .drop_order(2),
        Column::new("state", Width::Fixed(7), |it: &Row, ctx| {
            let style = match it.presence() {
                Presence::Present => ctx.theme.good,
                Presence::Absent if !it.excused => ctx.theme.bad,
                _ => ctx.theme.dim,
            };
            Line::styled(state(it), style)
        })
        .sorted_by(|a, b| a.presence.cmp(&b.presence)),
        Column::new("score", Width::Fixed(5), |it: &Row, _| Line::raw(it.score.map(text::points).unwrap_or_default()))
            .right(),
        Column::new("", Width::Fixed(22), |it: &Row, ctx| Line::styled(note(it), ctx.theme.dim)).drop_order(1),
    ]
}
