//! The practice screen, which shows the student's mastery of each topic in a course and starts practice sessions.

mod ask;

use lectern_features::quizzes::practice::{describe_coursework, describe_style, level};
use lectern_proto::v1;
use lectern_proto::v1::{ExplanationStyle, TopicMastery};
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Cx, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::app::Rows;
use crate::app::program::Student;
use crate::practice::keys::{MASTERY_SCOPE, PRACTISE_ANY, TUTOR_STYLE};
use crate::practice::{ChosenStyle, Topics};

pub use ask::PracticeScreen;

/// The width of the mastery bar, in columns.
const BAR_WIDTH: u32 = 10;
/// The number of answers needed before a topic's mastery is shown.
const MIN_ANSWERS: u32 = 5;

/// Lists a course's topics with the student's mastery level in each.
pub struct Mastery {
    course: String,
    /// The style that the student chose for the tutor's answers, once it is loaded.
    style: Option<ExplanationStyle>,
    chosen_style: Ticket<ExplanationStyle>,
    style_change: Ticket<v1::SetExplanationStyleResponse>,
}

impl Mastery {
    /// Creates the list for the course with the given slug.
    pub fn new(course: &str) -> Self {
        Self { course: course.into(), style: None, chosen_style: Ticket::default(), style_change: Ticket::default() }
    }

    fn choose_next_style(&mut self, cx: &mut Cx<'_, Student>) {
        let style = match self.style.unwrap_or_default() {
            ExplanationStyle::Unspecified => ExplanationStyle::WorkedExample,
            ExplanationStyle::WorkedExample => ExplanationStyle::Hints,
            ExplanationStyle::Hints => ExplanationStyle::Questions,
            ExplanationStyle::Questions => ExplanationStyle::Unspecified,
        };
        self.style_change =
            cx.apply(v1::SetExplanationStyleRequest { course: self.course.clone(), style: style.into() });
    }
}

impl Listing<Student> for Mastery {
    type Row = TopicMastery;
    type Query = Topics;

    const NO_SELECTION_MESSAGE: &'static str = "No topics yet. Press p to practise.";

    fn scope(&self) -> &'static Scope {
        &MASTERY_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        LiveTable::new(Topics(self.course.clone()), table(), "your progress")
    }

    fn title(&self) -> String {
        "practice".into()
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.chosen_style = cx.fetch(ChosenStyle(self.course.clone()));
    }

    fn answered(&mut self, _rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) {
        self.style = self.style.or(self.chosen_style.take().and_then(Result::ok));
        match self.style_change.take() {
            Some(Ok(set)) => self.style = Some(set.style()),
            Some(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
            None => {}
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(topic)) => cx.push(PracticeScreen::new(&self.course, &topic.topic)),
            (PRACTISE_ANY, _) => cx.push(PracticeScreen::new(&self.course, "")),
            (TUTOR_STYLE, _) => self.choose_next_style(cx),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let hint = "Your levels come from quizzes, practice, test results and posted grades.";
        let lines = [Some(hint), self.style.map(describe_style)].into_iter().flatten();
        let dim = canvas.ctx.theme.dim;
        let lines: Vec<Line<'static>> = lines.flat_map(|line| text::wrapped(line, area.width, dim)).collect();
        let below = canvas.header(area, lines);
        rows.view(below, canvas);
    }
}

/// Returns a bar that is filled in proportion to `percent`.
fn bar(percent: u32, ctx: &RenderContext) -> String {
    let filled = ((percent * BAR_WIDTH + 50) / 100).min(BAR_WIDTH) as usize;
    let (full, empty) = if ctx.plain { ("#", ".") } else { ("█", "░") };
    full.repeat(filled) + &empty.repeat(BAR_WIDTH as usize - filled)
}

fn table() -> Table<TopicMastery> {
    let success_rate = |topic: &TopicMastery, ctx: &RenderContext| match topic.percent {
        Some(percent) => {
            let style = match level(topic) {
                "beginning" => ctx.theme.warn,
                "secure" => ctx.theme.good,
                _ => ctx.theme.info,
            };
            Line::from(vec![Span::styled(bar(percent, ctx), style), Span::raw(format!(" {percent:>3}%"))])
        }
        None => Line::styled(
            format!("{} needed", text::count(MIN_ANSWERS.saturating_sub(topic.answers), "more answer")),
            ctx.theme.dim,
        ),
    };
    let columns = vec![
        Column::new("topic", Width::Fill(1), |topic: &TopicMastery, _| Line::raw(text::clean(&topic.topic)))
            .min_width(12),
        Column::new("level", Width::Fixed(15), |topic: &TopicMastery, ctx| {
            let style = if topic.percent.is_some() { ctx.theme.text } else { ctx.theme.dim };
            Line::styled(level(topic), style)
        }),
        Column::new("you solve", Width::Fixed(21), success_rate).drop_order(2),
        Column::new("right", Width::Fixed(9), |topic: &TopicMastery, ctx| {
            Line::styled(format!("{} of {}", topic.right, topic.answers), ctx.theme.dim)
        })
        .drop_order(3),
        Column::new("assignments", Width::Fill(1), |topic: &TopicMastery, ctx| {
            Line::styled(describe_coursework(topic), ctx.theme.dim)
        })
        .min_width(14)
        .drop_order(1),
    ];
    let empty = "No answers yet. Press p for the first question.";
    Table::new(columns, |topic: &TopicMastery| topic.topic.clone(), empty)
}
