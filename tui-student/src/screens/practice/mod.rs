//! The student's mastery of each topic of a course, and the way to practise it.

mod ask;

use lectern_cli::practice::level;
use lectern_proto::v1::{self, TopicMastery};
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::listing::Listing;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::actions::{MASTERY_SCOPE, PRACTISE_ANY};
use crate::effects::{Effect, Message, Read};
use crate::program::Student;

pub use ask::Ask;

/// Columns of the bar.
const BAR: u32 = 10;
/// Below so many answers nothing is said of a topic.
const ENOUGH: u32 = 5;

/// The topics of a course.
pub struct Mastery {
    course: String,
}

impl Mastery {
    /// Of a course, by its slug.
    pub fn new(course: &str) -> Self {
        Self { course: course.into() }
    }
}

impl Listing<Student> for Mastery {
    type Row = TopicMastery;
    type Value = Vec<TopicMastery>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Quiz, v1::EventKind::Grade];
    const NO_ROW: &'static str = "No topics yet. Press a to practise.";

    fn scope(&self) -> &'static Scope {
        &MASTERY_SCOPE
    }

    fn list(&self) -> List<TopicMastery> {
        List::new(table(), "your progress")
    }

    fn title(&self) -> String {
        "practice".into()
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Mastery(self.course.clone()))
    }

    fn received(
        &mut self,
        _request: RequestId,
        message: Message,
        _rows: &mut List<TopicMastery>,
        _cx: &mut Cx<'_, Student>,
    ) -> Option<Result<Vec<TopicMastery>, Failure>> {
        if let Message::Mastery(topics) = message { Some(topics) } else { None }
    }

    fn act(&mut self, action: &Action, rows: &mut List<TopicMastery>, cx: &mut Cx<'_, Student>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(topic)) => cx.push(Ask::new(&self.course, &topic.topic)),
            (PRACTISE_ANY, _) => cx.push(Ask::new(&self.course, "")),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &List<TopicMastery>, area: Rect, canvas: &mut Canvas<'_>) {
        let words =
            "Your levels come from your first answers in quizzes and practice. Press a to practise what you need most.";
        let below = canvas.above(area, text::wrapped(words, area.width, canvas.look.theme.dim));
        rows.view(below, canvas);
    }
}

/// Ten columns, filled as far as the topic is mastered.
fn bar(percent: u32, look: &RenderContext) -> String {
    let filled = ((percent * BAR + 50) / 100).min(BAR) as usize;
    let (full, empty) = if look.plain { ("#", ".") } else { ("█", "░") };
    full.repeat(filled) + &empty.repeat(BAR as usize - filled)
}

fn table() -> Table<TopicMastery> {
    let solves = |topic: &TopicMastery, look: &RenderContext| match topic.percent {
        Some(percent) => {
            let style = match level(topic) {
                "beginning" => look.theme.warn,
                "secure" => look.theme.good,
                _ => look.theme.info,
            };
            Line::from(vec![Span::styled(bar(percent, look), style), Span::raw(format!(" {percent:>3} %"))])
        }
        None => Line::styled(
            format!("{} needed", text::count(ENOUGH.saturating_sub(topic.answers), "more answer")),
            look.theme.dim,
        ),
    };
    let columns = vec![
        Column::new("topic", Width::Fill(1), |topic: &TopicMastery, _| Line::raw(text::clean(&topic.topic))).least(12),
        Column::new("level", Width::Fixed(15), |topic: &TopicMastery, look| {
            let style = if topic.percent.is_some() { look.theme.text } else { look.theme.dim };
            Line::styled(level(topic), style)
        }),
        Column::new("you solve", Width::Fixed(21), solves).keep(2),
        Column::new("right", Width::Fixed(9), |topic: &TopicMastery, look| {
            Line::styled(format!("{} of {}", topic.right, topic.answers), look.theme.dim)
        })
        .keep(1),
    ];
    let nothing = "No answers yet. Press a for the first question.";
    Table::new(columns, |topic: &TopicMastery| topic.topic.clone(), nothing)
}
