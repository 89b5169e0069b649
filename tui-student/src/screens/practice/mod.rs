//! The practice screen, which shows the student's mastery of each topic in a course and starts practice sessions.

mod ask;

use lectern_cli::quizzes::practice::{describe_coursework, describe_style, level};
use lectern_proto::v1::{self, ExplanationStyle, TopicMastery};
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::listing::Listing;
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Cx, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::actions::{MASTERY_SCOPE, PRACTISE_ANY, TUTOR_STYLE};
use crate::effects::{Effect, Message, Read};
use crate::program::Student;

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
    style_change: Mutation<ExplanationStyle>,
}

impl Mastery {
    /// Creates the list for the course with the given slug.
    pub fn new(course: &str) -> Self {
        Self { course: course.into(), style: None, style_change: Mutation::default() }
    }

    fn choose_next_style(&mut self, cx: &mut Cx<'_, Student>) {
        let style = match self.style.unwrap_or_default() {
            ExplanationStyle::Unspecified => ExplanationStyle::WorkedExample,
            ExplanationStyle::WorkedExample => ExplanationStyle::Hints,
            ExplanationStyle::Hints => ExplanationStyle::Questions,
            ExplanationStyle::Questions => ExplanationStyle::Unspecified,
        };
        let key = self.style_change.key(&style);
        self.style_change.start(cx.request(Effect::SetStyle { key, course: self.course.clone(), style }));
    }
}

impl Listing<Student> for Mastery {
    type Row = TopicMastery;
    type Value = Vec<TopicMastery>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Quiz, v1::EventKind::Grade];
    const NO_SELECTION_MESSAGE: &'static str = "No topics yet. Press p to practise.";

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

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        cx.request(Effect::Read(Read::ChosenStyle(self.course.clone())));
    }

    fn received(
        &mut self,
        request: RequestId,
        message: Message,
        _rows: &mut List<TopicMastery>,
        cx: &mut Cx<'_, Student>,
    ) -> Option<Result<Vec<TopicMastery>, Failure>> {
        match message {
            Message::Mastery(topics) => return Some(topics),
            Message::ChosenStyle(style) => self.style = self.style.or(style.ok()),
            Message::StyleSet(result) => {
                if let Err(failure) = &result {
                    cx.toast(Tone::Bad, failure.sentence());
                }
                self.style = self.style_change.finish(request, result).or(self.style);
            }
            _ => {}
        }
        None
    }

    fn act(&mut self, action: &Action, rows: &mut List<TopicMastery>, cx: &mut Cx<'_, Student>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(topic)) => cx.push(PracticeScreen::new(&self.course, &topic.topic)),
            (PRACTISE_ANY, _) => cx.push(PracticeScreen::new(&self.course, "")),
            (TUTOR_STYLE, _) => self.choose_next_style(cx),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &List<TopicMastery>, area: Rect, canvas: &mut Canvas<'_>) {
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
            Line::from(vec![Span::styled(bar(percent, ctx), style), Span::raw(format!(" {percent:>3} %"))])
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
