//! Regrade requests of a course: what is open and for whom it waits; grant, deny, give to somebody else.

use lectern_cli::format::regrade_state;
use lectern_cli::format::{parse_points, points};
use lectern_cli::regrade::{scores, team, waits_for};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::shared::talk::{Role, ThreadScreen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::form::{FormScreen, Refusal, Work};
use super::grading::GradingScreen;
use super::listing::{Listing, Rows};
use super::words;
use crate::actions::{self, DENY, GRANT, MINE_ONLY, ROUTE, SEE_WORK};
use crate::effects::{Change, Effect, Made, Message, Read};
use crate::model::AssignmentRef;
use crate::program::Cx;

/// The text of an empty list.
const NO_REQUESTS: &str = "No regrade requests in this course.";

/// The regrade requests of a course.
pub struct Regrades {
    course: String,
    mine_only: bool,
}

impl Regrades {
    /// Of the course `course`.
    pub fn new(course: &str) -> Self {
        Self { course: course.to_owned(), mine_only: false }
    }

    fn see_work(&self, thread: &v1::Thread, cx: &mut Cx<'_>) {
        let hw = AssignmentRef { course: self.course.clone(), assignment: thread.assignment_slug.clone() };
        let possible = thread.regrade.as_ref().map_or(0, |regrade| regrade.points_possible);
        let students = thread.author.iter().cloned().collect();
        cx.push(GradingScreen::new(hw, possible, students, 0));
    }
}

impl Listing for Regrades {
    type Row = v1::Thread;
    type Value = Vec<v1::Thread>;

    const EVENTS: &'static [v1::EventKind] =
        &[v1::EventKind::Enrollment, v1::EventKind::Grade, v1::EventKind::ReadState, v1::EventKind::Thread];
    const ON_A_ROW: &'static [Action] = &[OPEN, GRANT, DENY, ROUTE, SEE_WORK];
    const NO_ROW: &'static str = "No request is selected.";

    fn scope(&self) -> &'static Scope {
        &actions::REGRADES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Thread| it.number.to_string();
        List::new(Table::new(columns(), key, NO_REQUESTS), "the regrade requests")
    }

    fn title(&self) -> String {
        "regrades".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        let what = if self.mine_only { "Regrade requests that wait for you" } else { "Regrade requests" };
        format!("{what} in {}", self.course)
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Regrades(self.course.clone()))
    }

    fn answer(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Regrades(requests) = message { Some(requests) } else { None }
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let decided = rows.selected().filter(|thread| active(thread).is_none());
        let decided = decided.filter(|_| matches!(*action, GRANT | DENY | ROUTE));
        decided.map(|thread| {
            format!("This request is already {}.", regrade_state(&thread.regrade.clone().unwrap_or_default()))
        })
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let thread = rows.selected();
        match *action {
            SEE_WORK => {
                if let Some(thread) = thread {
                    self.see_work(thread, cx);
                }
            }
            GRANT | DENY => {
                if let Some(thread) = thread
                    && let Some(regrade) = active(thread)
                {
                    cx.push(decision(thread, regrade, *action == GRANT));
                }
            }
            ROUTE => {
                if let Some(thread) = thread {
                    cx.push(routing(thread));
                }
            }
            MINE_ONLY => {
                self.mine_only = !self.mine_only;
                let only = self.mine_only;
                let is_mine = |thread: &v1::Thread| thread.regrade.as_ref().is_some_and(|it| it.mine);
                let empty = if only { "No regrade request waits for you." } else { NO_REQUESTS };
                rows.keep_only(move |thread| !only || is_mine(thread), empty);
            }
            _ => return false,
        }
        true
    }

    fn open(&self, thread: &v1::Thread, cx: &mut Cx<'_>) -> bool {
        let id = cx.model.course_id(&self.course).map(ToOwned::to_owned);
        cx.push(ThreadScreen::new(thread.clone(), id, Role::Staff));
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(requests) = rows.value() else { return rows.view(area, canvas) };
        let regrades = || requests.iter().filter_map(|thread| thread.regrade.as_ref());
        let open = regrades().filter(|it| it.state() == v1::RegradeState::Active).count();
        let mine = regrades().filter(|it| it.mine).count();
        let theme = canvas.look.theme;
        let sums = [
            Span::styled(format!("{open} open"), if open > 0 { theme.warn } else { theme.good }),
            Span::styled(format!("{mine} for you"), if mine > 0 { theme.accent } else { theme.dim }),
        ];
        let below = canvas.above(area, canvas.look.facts(sums, area.width));
        rows.view(below, canvas);
    }
}

/// Returns what is asked for, while nothing is decided.
fn active(thread: &v1::Thread) -> Option<&v1::Regrade> {
    thread.regrade.as_ref().filter(|regrade| regrade.state() == v1::RegradeState::Active)
}

/// Granting and denying takes words for the student.
fn decision(thread: &v1::Thread, regrade: &v1::Regrade, grant: bool) -> FormScreen {
    let who = words::name(thread.author.as_ref());
    let mut fields = Vec::new();
    if grant {
        let before = regrade.score_before.map(points).unwrap_or_default();
        let hint = format!("it is {before} of {}", points(regrade.points_possible));
        fields.push(Field::points("score", "New score").required().hint(hint));
    }
    fields.push(Field::body("body", "Words").required().hint("for the student (Markdown)").rows(6));
    let (course, number, revision) = (thread.course_slug.clone(), thread.number, regrade.grade_revision);
    let verb = if grant { "Grant" } else { "Deny" };
    FormScreen::new(format!("{verb}: {} of {who}", thread.assignment_slug), "this", Form::new(fields), move |form| {
        let score = if grant {
            Some(parse_points(&form.text("score")).map_err(|why| Refusal { field: "score", why })?)
        } else {
            None
        };
        let (course, body) = (course.clone(), form.text("body"));
        let request = v1::DecideRegradeRequest { course, number, grant, body, score, grade_revision: revision };
        Ok(Work::from(Change::DecideRegrade(request)))
    })
    .about(Read::Regrades(thread.course_slug.clone()), move |message, _, _| {
        let Message::Regrades(Ok(now)) = message else { return None };
        let thread = now.iter().find(|it| it.number == number)?;
        Some(decision(thread, active(thread)?, grant))
    })
    .note(match team(regrade) {
        team if grant && !team.is_empty() => format!("A decision is final. The new score is also that of {team}."),
        _ => "A decision is final. The student sees it with the score before and after.".into(),
    })
    .done(|made, cx| {
        if let Made::DecideRegrade(v1::DecideRegradeResponse { thread: Some(thread) }) = made {
            let regrade = thread.regrade.clone().unwrap_or_default();
            cx.toast(Tone::Good, format!("{}: {}.", text::clean(&thread.title), regrade_state(&regrade)));
        }
    })
}

/// To whom a request goes instead.
fn routing(thread: &v1::Thread) -> FormScreen {
    let field = Field::text("user", "To").hint("a username of the staff; empty: the course's instructors");
    let (course, number) = (thread.course_slug.clone(), thread.number);
    FormScreen::new(format!("Pass on: {}", thread.title), "this", Form::new([field]), move |form| {
        let request = v1::RouteRegradeRequest { course: course.clone(), number, user: form.text("user") };
        Ok(Work::from(Change::RouteRegrade(request)))
    })
    .done(|made, cx| {
        if let Made::RouteRegrade(v1::RouteRegradeResponse { thread: Some(thread) }) = made {
            let regrade = thread.regrade.clone().unwrap_or_default();
            cx.toast(Tone::Good, format!("Passed on to {}.", waits_for(&regrade)));
        }
    })
}

/// Returns who asked, and how many of their team have the same grade.
fn students(thread: &v1::Thread) -> String {
    let who = words::name(thread.author.as_ref());
    match thread.regrade.as_ref().map_or(0, |regrade| regrade.team.len()) {
        0 => who,
        others => format!("{who} +{others}"),
    }
}

fn columns() -> Vec<Column<v1::Thread>> {
    let regrade = |it: &v1::Thread| it.regrade.clone().unwrap_or_default();
    vec![
        Column::new("#", Width::Fixed(4), |it: &v1::Thread, _| Line::raw(it.number.to_string()))
            .right()
            .sorted_by(|a, b| a.number.cmp(&b.number)),
        Column::new("student", Width::Fill(2), |it: &v1::Thread, _| Line::raw(students(it)))
            .least(16)
            .sorted_by(|a, b| words::name(a.author.as_ref()).cmp(&words::name(b.author.as_ref()))),
        Column::new("about", Width::Fill(2), move |it: &v1::Thread, _| match &*regrade(it).criterion {
            "" => Line::raw(it.assignment_slug.clone()),
            criterion => Line::raw(format!("{}: {}", it.assignment_slug, text::clean(criterion))),
        })
        .least(12)
        .sorted_by(|a, b| a.assignment_slug.cmp(&b.assignment_slug)),
        Column::new("state", Width::Fixed(9), move |it: &v1::Thread, look| {
            let regrade = regrade(it);
            let active = regrade.state() == v1::RegradeState::Active;
            Line::styled(regrade_state(&regrade), if active { look.theme.warn } else { look.theme.dim })
        }),
        Column::new("score", Width::Fixed(16), move |it: &v1::Thread, _| Line::raw(scores(&regrade(it)))).keep(1),
        Column::new("waits for", Width::Fill(1), move |it: &v1::Thread, look| {
            let regrade = regrade(it);
            let style = if regrade.mine { look.theme.accent } else { look.theme.text };
            Line::styled(if regrade.mine { "you".into() } else { waits_for(&regrade) }, style)
        })
        .least(11)
        .keep(2),
        Column::new("new", Width::Fixed(3), |it: &v1::Thread, look| words::count(it.unread_count, look))
            .right()
            .keep(3),
    ]
}
