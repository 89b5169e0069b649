//! The live view of a quiz or exam: who has started, and their time left. Staff add time, and end or reopen attempts.

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1::{self, EventKind, ExamineeSelection, ExamineeState};
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::LiveData;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Event, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Restriction, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{
    ADD_TIME, ADD_TIME_FOR_ALL, ANNOUNCE_DURING_QUIZ, ANSWER_QUESTION, END_ATTEMPT, LIVE_QUIZ_SCOPE, REOPEN, REOPEN_ALL,
};
use super::{
    Examinees, NO_EXAMINEES, added, answered, correction, form, has_ended, last_submission, left_ms, questions, state,
    submits_files, summary, time_left,
};
use crate::app::effects::{Effect, Message};
use crate::app::{Cx, Instructor, Model};
use crate::ui::keys::SECTION_FILTER;
use crate::ui::labels;
use crate::ui::section_filter::{next_name, with_section};

/// A student's remaining time is highlighted once it drops below this many milliseconds.
const LITTLE_TIME_MS: i64 = 5 * 60 * 1000;
/// A larger class is only polled. Otherwise, while it starts or ends, the server would list it again without a pause.
pub(super) const MAX_FOLLOWED_STUDENTS: usize = 200;

/// Lists the students of a quiz with the state of their attempts.
pub struct LiveQuizScreen {
    hw: AssignmentRef,
    list: LiveTable<Examinees, v1::Examinee>,
    questions: questions::Questions,
    section: Option<String>,
    /// Whether the table has the columns for a timed assignment.
    shows_submissions: bool,
}

impl LiveQuizScreen {
    pub fn new(hw: AssignmentRef) -> Self {
        let table = table(answer_columns());
        let list =
            LiveTable::with_rows(Examinees { hw: hw.clone(), section: String::new() }, table, "the students", |all| {
                all.examinees.clone()
            });
        Self { questions: questions::Questions::new(hw.clone()), hw, list, section: None, shows_submissions: false }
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
        self.list.table_mut().restrict(self.section.clone().map(restriction));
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

    fn on_answers(&mut self, cx: &mut Cx<'_>) {
        if let Some(loaded) = self.list.live().arrived() {
            cx.set_cluster_time(loaded.now_ms);
        }

        if !self.shows_submissions && self.room().any(submits_files) {
            let mut with_submissions = table(vec![submission_column()]);
            with_submissions.set_rows(self.list.table().rows().to_vec());
            *self.list.table_mut() = with_submissions;
            self.shows_submissions = true;
        }
    }
}

fn is_running(examinee: &v1::Examinee) -> bool {
    examinee.state() == ExamineeState::InProgress
}

impl Screen<Instructor> for LiveQuizScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&LIVE_QUIZ_SCOPE, format!("{} live", self.hw.assignment))
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        Selection::of_assignment(&self.hw).with_student(self.list.selected().and_then(|row| row.student.as_ref()))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            ANSWER_QUESTION if self.questions.of(self.room()).is_empty() => Some("No question is waiting.".into()),
            ADD_TIME if !self.list.selected().is_some_and(is_running) => Some("Select an attempt in progress.".into()),
            REOPEN if !self.list.selected().is_some_and(has_ended) => Some("Select an attempt that has ended.".into()),
            ADD_TIME_FOR_ALL if !self.room().any(is_running) => Some("No attempt is in progress.".into()),
            END_ATTEMPT if !self.list.selected().is_some_and(|it| is_running(it) || it.can_start_again) => {
                Some("Select an attempt in progress.".into())
            }
            REOPEN_ALL if !self.room().any(has_ended) => Some("No attempt has ended.".into()),
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.list, &mut self.questions.live]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => {
                // Poll, because the cluster sends staff no event when a student saves an answer or an outage ends.
                cx.request(Effect::Poll);
            }
            Event::Resumed => {
                self.list.live().reload();
                self.questions.live.reload();
            }
            Event::Answered => self.on_answers(cx),
            Event::Received(_, message) => {
                if matches!(message, Message::Paused) {
                    self.list.live().reload();
                    cx.request(Effect::Poll);
                }
            }
            Event::Changed(change) => {
                let is_small = self.list.table().rows().len() <= MAX_FOLLOWED_STUDENTS;
                if is_small && concerns(change, cx.model.course_id(&self.hw.course), &[EventKind::Quiz]) {
                    self.list.live().reload();
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            ADD_TIME | ADD_TIME_FOR_ALL => {
                let (selection, name) = self.selection(*action == ADD_TIME_FOR_ALL);
                cx.push(form::add_time(&self.hw, selection, &name));
            }
            END_ATTEMPT => {
                let (selection, name) = self.selection(false);
                cx.push(form::end(&self.hw, selection.users, name, !self.shows_submissions));
            }
            REOPEN | REOPEN_ALL => {
                let is_for_room = *action == REOPEN_ALL;
                let sees_results = |it: &v1::Examinee| it.sees_results;
                let warns = if is_for_room {
                    self.room().any(sees_results)
                } else {
                    self.list.selected().is_some_and(sees_results)
                };
                let (selection, name) = self.selection(is_for_room);
                cx.push(form::reopen(&self.hw, selection, &name, warns));
            }
            ANNOUNCE_DURING_QUIZ => correction::open(self.hw.clone(), self.section.clone(), cx),
            ANSWER_QUESTION => questions::answer(&self.questions.of(self.room()), self.list.selected(), cx),
            SECTION_FILTER => self.select_next_section(),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        self.room().any(|it| left_ms(it, now_ms).is_some()).then_some(now_ms + 1000)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &with_section(&self.hw.assignment, self.section.as_deref()), true);
        let counts = self.list.value().map(|_| Line::raw(summary(self.room())));
        let below = canvas.header(inner, counts);
        let below = self.questions.view(&self.questions.of(self.room()), below, canvas);
        self.list.view(below, canvas);
    }
}

/// Builds the table. `progress` has the columns that show how far each student is.
fn table(progress: Vec<Column<v1::Examinee>>) -> Table<v1::Examinee> {
    let username = |it: &v1::Examinee| labels::username(it.student.as_ref());
    let mut columns = time_columns();
    columns.extend(progress);
    Table::new(columns, username, NO_EXAMINEES).extra_filter_text(username)
}

fn time_columns() -> Vec<Column<v1::Examinee>> {
    type Row = v1::Examinee;
    let name = |it: &Row| labels::name(it.student.as_ref());
    vec![
        Column::text("student", Width::Fill(2), name).min_width(18),
        Column::new("section", Width::Fill(1), |it: &Row, _| Line::raw(it.sections.join(", "))).drop_order(2),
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
    ]
}

fn submission_column() -> Column<v1::Examinee> {
    Column::new("last submission", Width::Fixed(15), |it: &v1::Examinee, ctx| {
        let style = if it.last_submitted_at_ms.is_some() { ctx.theme.text } else { ctx.theme.warn };
        Line::styled(last_submission(it, |at_ms| ctx.time_of_day(at_ms)), style)
    })
    .sorted_by(|a, b| a.last_submitted_at_ms.cmp(&b.last_submitted_at_ms))
}

fn answer_columns() -> Vec<Column<v1::Examinee>> {
    type Row = v1::Examinee;
    vec![
        Column::new("answered", Width::Fixed(8), |it: &Row, _| Line::raw(answered(it))).right(),
        Column::new("last saved", Width::Fixed(17), |it: &Row, ctx| {
            Line::styled(it.last_saved_at_ms.map_or_default(|at| ctx.relative_time(at)), ctx.theme.dim)
        })
        .drop_order(3),
    ]
}
