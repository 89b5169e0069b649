//! The list of a course's topics, starting with those that students find hardest.

use lectern_proto::v1::TopicStanding;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::{Line, Span};

use super::keys::TOPICS_SCOPE;
use super::stuck::StuckStudents;
use super::{NO_TOPICS, Topics, stuck_screen};
use crate::app::{Cx, Instructor, Rows};

const BAR_WIDTH: usize = 12;

pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned() })
}

struct List {
    course: String,
}

impl Listing<Instructor> for List {
    type Row = TopicStanding;
    type Query = Topics;

    const HEADING: &'static str = "Difficult topics";

    fn about(&self) -> About {
        About::new(&TOPICS_SCOPE, "topics")
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |it: &TopicStanding| it.topic.clone(), NO_TOPICS);
        LiveTable::new(Topics::of(&self.course), table, "the topics")
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let (OPEN, Some(topic)) = (*action, rows.selected()) else { return false };
        let query = StuckStudents { course: self.course.clone(), topic: topic.topic.clone(), asked_since_ms: None };
        cx.push(stuck_screen::list(query, topic.struggling));
        true
    }
}

/// Renders a stacked bar for a topic. It shows the proportions of students who are struggling, who have mastered the
/// topic, and who are in between.
fn bar(topic: &TopicStanding, ctx: &RenderContext) -> Line<'static> {
    let students = topic.students as usize;
    if students == 0 {
        return Line::styled("not enough data", ctx.theme.dim);
    }
    let columns = |part: u32| (part as usize * BAR_WIDTH + students / 2) / students;
    let (low, high) = (columns(topic.struggling).min(BAR_WIDTH), columns(topic.secure));
    let high = high.min(BAR_WIDTH - low);
    let signs = if ctx.plain { ["!", "-", "+"] } else { ["▓", "▒", "█"] };
    Line::from(vec![
        Span::styled(signs[0].repeat(low), ctx.theme.bad),
        Span::styled(signs[1].repeat(BAR_WIDTH - low - high), ctx.theme.dim),
        Span::styled(signs[2].repeat(high), ctx.theme.good),
    ])
}

fn columns() -> Vec<Column<TopicStanding>> {
    vec![
        Column::text("topic", Width::Fill(1), |row: &TopicStanding| row.topic.clone()).min_width(12),
        Column::new("mean", Width::Fixed(5), |row: &TopicStanding, ctx| match row.percent {
            Some(percent) => Line::raw(format!("{percent}%")),
            None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
        })
        .right(),
        Column::new("students", Width::Fixed(15), bar).drop_order(2),
        Column::new("struggling", Width::Fixed(10), |row: &TopicStanding, _| {
            Line::raw(format!("{} of {}", row.struggling, row.students))
        })
        .right(),
        Column::new("answers", Width::Fixed(10), |row: &TopicStanding, ctx| {
            Line::styled(format!("{}/{}", row.right, row.answers), ctx.theme.dim)
        })
        .right()
        .drop_order(1),
    ]
}
