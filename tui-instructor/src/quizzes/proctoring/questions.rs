//! The students' questions that wait for the proctor.

use lectern_frontend::features::messages::threads::ExamQuestions;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::operation::Live;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen};
use lectern_tui_kit::text;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::has_asked;
use crate::app::Cx;
use crate::quizzes::proctoring::keys::ANSWER_QUESTION;
use crate::ui::labels;

/// The number of questions shown above the students.
const MAX_SHOWN: usize = 3;

/// The unanswered questions about a quiz or an exam, oldest first.
pub(super) struct Questions {
    pub live: Live<ExamQuestions>,
}

impl Questions {
    pub fn new(exam: AssignmentRef) -> Self {
        Self { live: Live::new(ExamQuestions { exam, open_only: true }) }
    }

    /// Returns the questions of the students in `room`.
    pub fn of<'a>(&self, room: impl Iterator<Item = &'a v1::Examinee>) -> Vec<&v1::Thread> {
        let room: Vec<_> = room.collect();
        let is_from_room = |thread: &&v1::Thread| room.iter().any(|examinee| has_asked(examinee, thread));
        self.live.value().into_iter().flatten().filter(is_from_room).collect()
    }

    /// Draws `waiting` at the top of `area`, and returns the rest.
    pub fn view(&self, waiting: &[&v1::Thread], area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let ctx = canvas.ctx;
        let mut lines = Vec::new();
        if let Some(failure) = self.live.remote().failure() {
            let reason = failure.sentence();
            lines.push(Line::styled(format!("Can't load the questions: {reason}"), ctx.theme.bad));
        }

        if !waiting.is_empty() {
            let count = text::count(waiting.len() as u64, "unanswered question");
            let hint = ctx.key_hint(&format!("{count}. Press {ANSWER_QUESTION} to answer."));
            lines.push(Line::styled(hint, ctx.theme.title.patch(ctx.theme.warn)));
        }
        for thread in waiting.iter().take(MAX_SHOWN) {
            let time = ctx.time_of_day(thread.updated_at_ms);
            let line = format!("{time} {}: {}", labels::name(thread.author.as_ref()), thread.title);
            lines.push(Line::styled(text::fit(&line, area.width.into(), ctx.glyphs.ellipsis), ctx.theme.warn));
        }
        canvas.header(area, lines)
    }
}

/// Opens the selected student's question, or else the oldest one.
pub(super) fn answer(waiting: &[&v1::Thread], selected: Option<&v1::Examinee>, cx: &mut Cx<'_>) {
    let of_selected = waiting.iter().find(|it| selected.is_some_and(|selected| has_asked(selected, it)));
    if let Some(thread) = of_selected.or(waiting.first()) {
        cx.push(ThreadScreen::new(v1::Thread::clone(thread), Role::Staff).replying());
    }
}
