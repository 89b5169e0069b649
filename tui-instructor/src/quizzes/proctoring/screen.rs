//! The live view of a quiz or exam: who has started, and their time left. Staff add time and reopen attempts here.

use lectern_client::WatchItem;
use lectern_proto::v1::{self, ExamineeSelection, ExamineeState};
use lectern_text::span;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Restriction, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{ADD_TIME, ADD_TIME_FOR_ALL, ANNOUNCE_DURING_QUIZ, LIVE_QUIZ_SCOPE, REOPEN, REOPEN_ALL};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::legacy::form::{FieldError, FormScreen};
use crate::legacy::section_filter::{next_name, with_section};
use crate::quizzes::proctoring::args::parse_minutes;
use crate::quizzes::proctoring::command::{
    added, answered, describe_reopening, has_ended, left_ms, state, summary, time_left,
};
use crate::ui::fields::reason;
use crate::ui::keys::SECTION_FILTER;
use crate::ui::labels;

/// A student's remaining time is highlighted once it drops below this many milliseconds.
const LITTLE_TIME_MS: i64 = 5 * 60 * 1000;

/// Lists the students of a quiz with the state of their attempts.
pub struct LiveQuizScreen {
    hw: AssignmentRef,
    list: List<v1::Examinee, v1::ListExamineesResponse>,
    section: Option<String>,
}

impl LiveQuizScreen {
    /// Creates the screen for a quiz.
    pub fn new(hw: AssignmentRef) -> Self {
        let username = |it: &v1::Examinee| labels::username(it.student.as_ref());
        let table = Table::new(columns(), username, "No students have this quiz.").extra_filter_text(username);
        let list = List::with_rows(table, "the students", |all: &v1::ListExamineesResponse| all.examinees.clone());
        Self { hw, list, section: None }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.list.ask(cx, Effect::Read(Read::Examinees(self.hw.clone())));
    }

    /// Returns all students in the shown section, including those hidden by the text filter.
    fn room(&self) -> impl Iterator<Item = &v1::Examinee> {
        let is_in_room = |it: &&v1::Examinee| self.section.as_ref().is_none_or(|name| it.sections.contains(name));
        self.list.table().rows().iter().filter(is_in_room)
    }

    fn select_next_section(&mut self) {
        self.section = next_name(self.list.table().rows().iter().flat_map(|it| &it.sections), self.section.as_ref());
        let restriction =
            |name: String| -> Restriction<v1::Examinee> { Box::new(move |it| it.sections.contains(&name)) };
        self.list.restrict(self.section.clone().map(restriction));
    }

    /// Returns the students that an action applies to, and a label for them. This is the student under the cursor,
    /// unless `is_for_room` is set. In that case it is the whole shown section, or everyone if no section is chosen.
    fn selection(&self, is_for_room: bool) -> (ExamineeSelection, String) {
        let student = self.list.selected().and_then(|it| it.student.as_ref());
        match &self.section {
            _ if !is_for_room => (
                ExamineeSelection { users: vec![labels::username(student)], ..Default::default() },
                labels::name(student),
            ),
            Some(name) => (ExamineeSelection { section: name.clone(), ..Default::default() }, name.clone()),
            None => (ExamineeSelection { everyone: true, ..Default::default() }, "everyone".into()),
        }
    }
}

fn is_running(examinee: &v1::Examinee) -> bool {
    examinee.state() == ExamineeState::InProgress
}

impl Screen<Instructor> for LiveQuizScreen {
    fn scope(&self) -> &'static Scope {
        &LIVE_QUIZ_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        format!("{} live", self.hw.assignment)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            ADD_TIME if !self.list.selected().is_some_and(is_running) => Some("Select an attempt in progress.".into()),
            REOPEN if !self.list.selected().is_some_and(has_ended) => Some("Select an attempt that has ended.".into()),
            ADD_TIME_FOR_ALL if !self.room().any(is_running) => Some("No attempt is in progress.".into()),
            REOPEN_ALL if !self.room().any(has_ended) => Some("No attempt has ended.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
        // Poll, because the cluster sends staff no event when a student saves an answer or an outage ends.
        cx.request(Effect::Poll);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            ADD_TIME | ADD_TIME_FOR_ALL => {
                cx.push(add_time_form(&self.hw, self.selection(*action == ADD_TIME_FOR_ALL)));
            }
            REOPEN => {
                let sees_results = self.list.selected().is_some_and(|it| it.sees_results);
                cx.push(reopen_form(&self.hw, self.selection(false), sees_results));
            }
            REOPEN_ALL => cx.push(reopen_form(&self.hw, self.selection(true), self.room().any(|it| it.sees_results))),
            ANNOUNCE_DURING_QUIZ => cx.push(announcement_form(&self.hw, self.section.clone(), cx.model)),
            SECTION_FILTER => self.select_next_section(),
            REFRESH => self.load(cx),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.list)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Examinees(result) => {
                if let Some(loaded) = self.list.finish(request, result) {
                    cx.set_cluster_time(loaded.now_ms);
                }
                if self.list.is_stale() {
                    self.load(cx);
                }
            }
            Message::Paused => {
                self.load(cx);
                cx.request(Effect::Poll);
            }
            _ => {}
        }
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        if concerns(change, cx.model.course_id(&self.hw.course), &[v1::EventKind::Assignment, v1::EventKind::Quiz]) {
            self.load(cx);
        }
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        self.room().any(|it| left_ms(it, now_ms).is_some()).then_some(now_ms + 1000)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &with_section(&self.hw.assignment, self.section.as_deref()), true);
        let counts = self.list.value().map(|_| Line::raw(summary(self.room())));
        let below = canvas.header(inner, counts);
        self.list.view(below, canvas);
    }
}

/// Builds the form that sends one line to the students who are taking a quiz. The quiz's title becomes the
/// announcement's.
pub fn announcement_form(hw: &AssignmentRef, section: Option<String>, model: &Model) -> FormScreen {
    let assignments = model.cache.assignments.get(&hw.course).into_iter().flatten();
    let settings = assignments.filter(|it| it.slug == hw.assignment).find_map(|it| it.settings.as_ref());
    let title = settings.map_or(&hw.assignment, |it| &it.title).clone();
    let readers = section.as_ref().map_or_else(|| "the whole course".into(), |name| format!("the section {name}"));
    let note = format!("Running attempts show it at once. It is an announcement, so {readers} can read it.");
    let (course, fields) = (hw.course.clone(), Form::new([Field::text("body", "Message").required()]));
    FormScreen::new(format!("Tell those taking {title}"), "the message", fields, move |form| {
        let (course, title, sections) = (course.clone(), title.clone(), section.iter().cloned().collect());
        let request = v1::CreateAnnouncementRequest { course, title, body: form.text("body"), sections };
        Ok(Change::CreateAnnouncement(request).into())
    })
    .note(note)
    .on_success(|_, cx| cx.toast(Tone::Good, "Sent. Running attempts show it above the question."))
}

fn add_time_form(hw: &AssignmentRef, (selection, name): (ExamineeSelection, String)) -> FormScreen {
    let minutes = Field::text("time", "Minutes").required().hint("such as 10");
    let hw = hw.clone();
    FormScreen::new(format!("More time for {name}"), "this", Form::new([minutes, reason()]), move |form| {
        let request = v1::AddQuizTimeRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            selection: Some(selection.clone()),
            seconds: parse_minutes(&form.text("time")).map_err(|message| FieldError { field: "time", message })?,
            reason: form.text("reason"),
        };
        Ok(Change::AddQuizTime(request).into())
    })
    .note("Attempts in progress get this time, even beyond the closing date.")
    .on_success(|made, cx| {
        if let Made::AddQuizTime(done) = made {
            let message = match &done.examinees[..] {
                [only] => {
                    let left = u64::try_from(left_ms(only, done.now_ms).unwrap_or(0) / 1000).unwrap_or(0);
                    format!("{} has {} left.", labels::name(only.student.as_ref()), span(left))
                }
                all => format!("{} got more time.", text::count(all.len() as u64, "student")),
            };
            cx.toast(Tone::Good, message);
        }
    })
}

fn reopen_form(hw: &AssignmentRef, (selection, name): (ExamineeSelection, String), sees_results: bool) -> FormScreen {
    let minutes = Field::text("time", "Minutes").hint("from now; empty: the time that was left");
    let hw = hw.clone();
    FormScreen::new(format!("Reopen for {name}"), "this", Form::new([minutes, reason()]), move |form| {
        let typed = form.text("time");
        let seconds = if typed.is_empty() { Ok(0) } else { parse_minutes(&typed) };
        let request = v1::ReopenQuizAttemptsRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            selection: Some(selection.clone()),
            seconds: seconds.map_err(|message| FieldError { field: "time", message })?,
            reason: form.text("reason"),
        };
        Ok(Change::ReopenQuizAttempts(request).into())
    })
    .note("The questions and answers stay. The new score replaces the earlier one.")
    .warning(sees_results.then(|| "Results are already visible, so the correct answers may be known.".into()))
    .on_success(|made, cx| {
        if let Made::ReopenQuizAttempts(done) = made {
            cx.toast(Tone::Good, describe_reopening(&done.examinees));
        }
    })
}

fn columns() -> Vec<Column<v1::Examinee>> {
    type Row = v1::Examinee;
    let name = |it: &Row| labels::name(it.student.as_ref());
    vec![
        Column::new("student", Width::Fill(2), move |it: &Row, _| Line::raw(name(it)))
            .min_width(18)
            .sorted_by(move |a, b| name(a).cmp(&name(b))),
        Column::new("section", Width::Fill(1), |it: &Row, _| Line::raw(text::clean(&it.sections.join(", "))))
            .drop_order(2),
        Column::new("state", Width::Fixed(12), |it: &Row, ctx| {
            let style = match it.state() {
                ExamineeState::InProgress => ctx.theme.good,
                ExamineeState::NotStarted => ctx.theme.warn,
                _ => ctx.theme.dim,
            };
            Line::styled(state(it), style)
        })
        .sorted_by(|a, b| a.state.cmp(&b.state)),
        Column::new("left", Width::Fixed(8), |it: &Row, ctx| {
            let is_little = left_ms(it, ctx.now_ms).is_some_and(|ms| ms < LITTLE_TIME_MS);
            Line::styled(time_left(it, ctx.now_ms), if is_little { ctx.theme.bad } else { ctx.theme.text })
        })
        .right()
        .sorted_by(|a, b| (!is_running(a), a.ends_at_ms).cmp(&(!is_running(b), b.ends_at_ms))),
        Column::new("added", Width::Fixed(8), |it: &Row, _| Line::raw(added(it))).right().drop_order(1),
        Column::new("answered", Width::Fixed(8), |it: &Row, _| Line::raw(answered(it))).right(),
        Column::new("last saved", Width::Fixed(17), |it: &Row, ctx| {
            Line::styled(it.last_saved_at_ms.map(|at| ctx.relative_time(at)).unwrap_or_default(), ctx.theme.dim)
        })
        .drop_order(3),
    ]
}
