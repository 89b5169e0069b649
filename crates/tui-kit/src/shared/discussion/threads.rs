//! The list of a course's threads, with their states and unread markers.

use lectern_frontend::features::messages::threads::ThreadList;
use lectern_proto::v1;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::{Role, ThreadScreen, WriteScreen, labels};
use crate::action::{Action, Group, OPEN, Scope};
use crate::list_screen::{Listing, Rows};
use crate::render_context::RenderContext;
use crate::screen::{About, Cx};
use crate::shared::SharedScreens;
use crate::widgets::live_table::LiveTable;
use crate::widgets::table::{Column, Table, Width};

/// Opens the screen for writing a question.
pub const ASK: Action = Action::new("ask", &["a"], "ask", "Ask a question in this course.").in_bar();
/// Toggles between all threads and only those waiting for an answer.
pub const OPEN_ONLY: Action =
    Action::new("open-only", &["."], "open/all", "Show only unanswered threads, or all of them.").in_bar();

/// Toggles between the usual threads and the chats with the tutor.
pub const CHATS_ONLY: Action =
    Action::new("tutor-chats", &["t"], "tutor chats", "Show only the chats with the tutor, or the other threads.")
        .in_bar();

/// The actions of the thread list.
pub const THREADS: Group = Group { name: "threads", title: "Threads", actions: &[ASK, OPEN_ONLY, CHATS_ONLY] };

fn no_questions() -> String {
    format!("No questions yet. Press {ASK} to ask one.")
}

/// Lists the threads of a course.
pub struct Threads {
    course: String,
    role: Role,
    scope: &'static Scope,
    open_only: bool,
    chats_only: bool,
}

impl Threads {
    /// Creates the list for the course with the slug `course`.
    pub fn new(course: &str, role: Role, scope: &'static Scope) -> Self {
        Self { course: course.to_owned(), role, scope, open_only: false, chats_only: false }
    }

    /// Sets whether the list starts with only the unanswered threads.
    #[must_use]
    pub fn open_only(self, open_only: bool) -> Self {
        Self { open_only, ..self }
    }

    fn filter(&self, rows: &mut LiveTable<ThreadList, v1::Thread>) {
        let role = self.role;
        if self.chats_only {
            rows.keep_only(is_chat, "No chats with the tutor yet.");
        } else if self.open_only {
            rows.keep_only(move |thread| needs_answer(thread, role), "No unanswered questions.");
        } else {
            // A class's chats would bury its questions.
            let is_listed =
                move |thread: &v1::Thread| role != Role::Staff || !is_chat(thread) || needs_answer(thread, role);
            rows.keep_only(is_listed, &no_questions());
        }
    }
}

fn is_chat(thread: &v1::Thread) -> bool {
    thread.asked_of() == v1::AskedOf::Tutor
}

/// For the staff, these are the threads that the home screen counts. Regrade requests have their own list.
fn needs_answer(thread: &v1::Thread, role: Role) -> bool {
    let is_open = thread.state() == v1::ThreadState::Open && thread.asked_of() != v1::AskedOf::Tutor;
    if role == Role::Staff { thread.held_answers > 0 || (is_open && thread.regrade.is_none()) } else { is_open }
}

impl<P: SharedScreens> Listing<P> for Threads {
    type Row = v1::Thread;
    type Query = ThreadList;

    const NO_SELECTION_MESSAGE: &'static str = "No thread is selected.";

    fn about(&self) -> About {
        About::new(self.scope, "threads")
    }

    fn list(&self) -> Rows<P, Self> {
        let key = |thread: &v1::Thread| thread.number.to_string();
        let query = ThreadList { course: self.course.clone(), open_only: false };
        let mut rows =
            LiveTable::new(query, Table::new(columns(), key, no_questions()).row_style(row_style), "the threads");
        self.filter(&mut rows);
        rows
    }

    fn heading(&self, _rows: &Rows<P, Self>) -> String {
        match (self.chats_only, self.open_only) {
            (true, _) => format!("Chats with the tutor ({CHATS_ONLY} goes back)"),
            (false, true) => "Unanswered threads (. shows all)".into(),
            (false, false) => "Threads".into(),
        }
    }

    fn wakes_at(&self, rows: &Rows<P, Self>, now_ms: i64) -> Option<i64> {
        rows.table().shown().map(|thread| age(thread, now_ms).1).min()
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<P, Self>, cx: &mut Cx<'_, P>) -> bool {
        match (*action, rows.selected()) {
            (ASK, _) => cx.push(WriteScreen::question(&self.course, "", self.role)),
            (OPEN_ONLY, _) => {
                self.open_only = !self.open_only;
                self.chats_only = false;
                self.filter(rows);
            }
            (CHATS_ONLY, _) => {
                self.chats_only = !self.chats_only;
                self.filter(rows);
            }
            (OPEN, Some(thread)) => {
                let unanswered = rows.table().following().filter(|it| needs_answer(it, self.role));
                cx.push(ThreadScreen::new(thread.clone(), self.role).followed_by(unanswered.cloned().collect()));
            }
            _ => return false,
        }
        true
    }
}

fn columns() -> Vec<Column<v1::Thread>> {
    vec![
        Column::new("", Width::Fixed(1), |thread: &v1::Thread, ctx| {
            labels::unread_marker(thread.unread_count > 0, ctx)
        }),
        Column::new("#", Width::Fixed(4), |thread: &v1::Thread, _| Line::raw(thread.number.to_string()))
            .right()
            .sorted_by(|a, b| a.number.cmp(&b.number)),
        Column::new("question", Width::Fill(3), title).min_width(26).sorted_by(|a, b| a.title.cmp(&b.title)),
        Column::new("state", Width::Fixed(8), |thread: &v1::Thread, ctx| state(thread, ctx))
            .sorted_by(|a, b| a.state.cmp(&b.state)),
        Column::new("age", Width::Fixed(6), |thread: &v1::Thread, ctx| Line::raw(age(thread, ctx.now_ms).0))
            .right()
            .drop_order(1)
            .sorted_by(|a, b| b.created_at_ms.cmp(&a.created_at_ms)),
        Column::new("asked by", Width::Fixed(14), |thread: &v1::Thread, _| Line::raw(labels::asker(thread)))
            .drop_order(2),
        Column::new("on", Width::Fixed(10), |thread: &v1::Thread, ctx| {
            let on = if thread.assignment_slug.is_empty() { ctx.glyphs.dash } else { &thread.assignment_slug };
            Line::raw(on.to_owned())
        })
        .drop_order(4),
        Column::new("for", Width::Fixed(7), |thread: &v1::Thread, _| Line::raw(audience(thread))).drop_order(5),
        Column::time("last post", Width::Fixed(18), |thread: &v1::Thread| Some(thread.updated_at_ms)).drop_order(3),
    ]
}

/// Returns how long ago a thread was started, in its largest unit, and the time at which that text changes.
fn age(thread: &v1::Thread, now_ms: i64) -> (String, i64) {
    const MINUTE_MS: i64 = 60_000;
    const HOUR_MS: i64 = 60 * MINUTE_MS;
    const DAY_MS: i64 = 24 * HOUR_MS;

    let age_ms = now_ms.saturating_sub(thread.created_at_ms).max(0);
    let (unit, unit_ms) = match age_ms {
        ..HOUR_MS => ("min", MINUTE_MS),
        HOUR_MS..DAY_MS => ("h", HOUR_MS),
        _ => ("d", DAY_MS),
    };
    (format!("{} {unit}", age_ms / unit_ms), now_ms + unit_ms - age_ms % unit_ms)
}

fn row_style(thread: &v1::Thread, ctx: &RenderContext) -> Style {
    if thread.unread_count > 0 { ctx.theme.title } else { ctx.theme.text }
}

/// Renders the thread's state as one styled word.
pub(super) fn state(thread: &v1::Thread, ctx: &RenderContext) -> Line<'static> {
    let word = lectern_frontend::features::messages::threads::describe_state(thread);
    let style = match word {
        "open" => ctx.theme.warn,
        "answered" => ctx.theme.good,
        _ => ctx.theme.dim,
    };
    Line::from(Span::styled(word, style))
}

/// Renders the title behind a label that says who reads it, which no lack of width can then hide.
fn title(thread: &v1::Thread, ctx: &RenderContext) -> Line<'static> {
    let label = match privacy(thread) {
        _ if is_chat(thread) => Some("tutor"),
        _ if thread.from_staff => Some("from staff"),
        label => label,
    };
    let label = label.map(|label| Span::styled(format!("[{label}] "), ctx.theme.info));
    label.into_iter().chain([Span::raw(thread.title.clone())]).collect()
}

/// Returns the label of a thread that the course can't read.
pub(super) fn privacy(thread: &v1::Thread) -> Option<&'static str> {
    (thread.visibility() == v1::ThreadVisibility::Private || thread.awaits_exam_end).then_some("private")
}

fn audience(thread: &v1::Thread) -> &'static str {
    match privacy(thread) {
        _ if thread.asked_of() == v1::AskedOf::Tutor => "tutor",
        Some(_) => "staff",
        None => "course",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::render;
    use crate::widgets::testing::mono;

    #[test]
    fn age_has_one_unit_and_says_when_it_changes() {
        let at = |seconds: i64| age(&v1::Thread::default(), seconds * 1_000);
        assert_eq!(at(3_599), ("59 min".into(), 3_600_000));
        assert_eq!(at(3_600), ("1 h".into(), 7_200_000));
        assert_eq!(at(200_000), ("2 d".into(), 259_200_000));
    }

    #[test]
    fn private_thread_is_labelled_at_every_width() {
        let thread = |number, visibility: v1::ThreadVisibility| v1::Thread {
            number,
            title: "Why? ".repeat(30),
            visibility: visibility.into(),
            ..Default::default()
        };
        let mut table = Table::new(columns(), |thread: &v1::Thread| thread.number.to_string(), "");
        table.set_rows(vec![thread(1, v1::ThreadVisibility::Private), thread(2, v1::ThreadVisibility::Course)]);

        for width in [38, 78, 123] {
            let screen = render(width, 3, &mono(), |area, canvas| table.view(area, canvas, false));
            assert_eq!(screen.matches("[private]").count(), 1, "{screen}");
        }
    }
}
