//! The list of a course's topics, with the student's level and what is due. Practice starts here.

mod ask;
mod cards;
mod progress;
mod view;

pub use ask::PracticeScreen;
use lectern_frontend::features::quizzes::practice::{describe_coursework, describe_style};
use lectern_frontend::features::quizzes::rounds::{Topic, topic_name};
use lectern_proto::v1;
use lectern_proto::v1::ExplanationStyle;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::render_context::{Canvas, is_short};
use lectern_tui_kit::screen::{About, Cx, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::app::Rows;
use crate::app::program::Student;
use crate::practice::keys::{MASTERY_SCOPE, PRACTISE_ANY, TUTOR_STYLE};
use crate::practice::{Plan, PracticeSettings};

/// Lists a course's topics with the student's mastery level in each.
#[derive(Default)]
pub struct Mastery {
    course: String,
    /// The style that the student chose for the tutor's answers, once it is loaded.
    style: Option<ExplanationStyle>,
    settings: Ticket<v1::ListMasteryResponse>,
    style_change: Ticket<v1::SetExplanationStyleResponse>,
    /// True once the first list has arrived, and the next topic has been selected.
    has_selected: bool,
}

impl Mastery {
    pub fn new(course: &str) -> Self {
        Self { course: course.into(), ..Self::default() }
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
    type Row = Topic;
    type Query = Plan;

    const NO_SELECTION_MESSAGE: &'static str = "No topics yet.";

    fn about(&self) -> About {
        About::new(&MASTERY_SCOPE, "practice")
    }

    fn list(&self) -> Rows<Self> {
        LiveTable::new(Plan(self.course.clone()), table(), "your progress")
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.settings = cx.fetch(PracticeSettings(self.course.clone()));
    }

    fn answered(&mut self, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) {
        if !self.has_selected && rows.value().is_some() {
            self.has_selected = true;
            let next = rows.table().rows().iter().find(|topic| topic.is_next).map(|topic| topic.mastery.topic.clone());
            rows.table_mut().select_key(&next.unwrap_or_default());
        }

        if let Some(Ok(settings)) = self.settings.take() {
            self.style.get_or_insert(settings.chosen_style());
        }
        match self.style_change.take() {
            Some(Ok(set)) => self.style = Some(set.style()),
            Some(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
            None => {}
        }
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let lacks_questions = rows.selected().is_some_and(|topic| topic.practice.is_none());
        (*action == OPEN && lacks_questions).then(|| "This topic has no practice questions.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(topic)) => cx.push(PracticeScreen::new(&self.course, &topic.mastery.topic)),
            (PRACTISE_ANY, _) => cx.push(PracticeScreen::new(&self.course, "")),
            (TUTOR_STYLE, _) => self.choose_next_style(cx),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let hint = "Your levels come from quizzes, practice, test results and posted grades.";
        let lines = [(!is_short(area)).then_some(hint), self.style.map(describe_style)].into_iter().flatten();
        let dim = canvas.ctx.theme.dim;
        let lines: Vec<Line<'static>> = lines.flat_map(|line| text::wrapped(line, area.width, dim)).collect();
        let below = canvas.header(area, lines);
        rows.view(below, canvas);
    }
}

fn table() -> Table<Topic> {
    let columns = vec![
        Column::new("topic", Width::Fill(1), |topic: &Topic, _| Line::raw(topic_name(&topic.mastery.topic)))
            .min_width(12),
        Column::new("level", Width::Fixed(progress::LEVEL_WIDTH), |topic: &Topic, ctx| {
            progress::level(&topic.mastery, ctx)
        }),
        Column::new("practice", Width::Fixed(17), progress::state).drop_order(1),
        Column::new("right", Width::Fixed(9), |topic: &Topic, ctx| {
            Line::styled(format!("{} of {}", topic.mastery.right, topic.mastery.answers), ctx.theme.dim)
        })
        .drop_order(3),
        Column::new("assignments", Width::Fill(1), |topic: &Topic, ctx| {
            Line::styled(describe_coursework(&topic.mastery), ctx.theme.dim)
        })
        .min_width(14)
        .drop_order(2),
    ];
    let empty = format!("No topics yet. Press {PRACTISE_ANY} for the first question.");
    Table::new(columns, |topic: &Topic| topic.mastery.topic.clone(), empty)
}
