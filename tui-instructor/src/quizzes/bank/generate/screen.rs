//! The screen that generates practice drafts, and shows each with its answer for review.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::{Preview, content_width};
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Part, markdown};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::Line;

use super::keys::{APPROVE_ALL, DECLINE, GENERATE, PRACTICE_DRAFTS_SCOPE, VARIANTS};
use super::progress::Progress;
use super::review::{self, Decline, Family, PracticeDrafts};
use super::{Outcome, PER_DIFFICULTY, Plan};
use crate::app::{Cx, Instructor, Job, Model};
use crate::quizzes::bank::{self, Shelf, form};
use crate::ui::keys::EDIT;

fn no_drafts() -> String {
    format!("No practice drafts. Press {GENERATE} to generate some from the materials.")
}

/// The review of a course's practice drafts. Closing it stops generating after the current step.
pub struct PracticeDraftsScreen {
    course: String,
    list: LiveTable<PracticeDrafts, Family>,
    /// The number of the question whose variants are listed, instead of all drafts.
    original: Option<u32>,
    generates_on_opening: bool,
    planning: Ticket<Progress>,
    progress: Option<Progress>,
    step: Ticket<Outcome>,
    change: Ticket<()>,
}

impl PracticeDraftsScreen {
    pub fn new(course: &str) -> Self {
        let table = Table::new(columns(), |it: &Family| it.question.number.to_string(), no_drafts());
        Self {
            course: course.to_owned(),
            list: LiveTable::new(PracticeDrafts(course.to_owned()), table, "the drafts"),
            original: None,
            generates_on_opening: false,
            planning: Ticket::default(),
            progress: None,
            step: Ticket::default(),
            change: Ticket::default(),
        }
    }

    /// Creates a screen that starts generating as it opens.
    pub fn generating(course: &str) -> Self {
        Self { generates_on_opening: true, ..Self::new(course) }
    }

    /// Creates a screen that lists one question's variants.
    fn variants_of(course: &str, number: u32) -> Self {
        let mut screen = Self { original: Some(number), ..Self::new(course) };
        screen.list.table_mut().set_empty_message("No variants are left.");
        screen.list.rearrange(move |families: &Vec<Family>| {
            let family = families.iter().filter(|family| family.question.number == number);
            family.flat_map(|family| &family.variants).cloned().map(Family::of).collect()
        });
        screen
    }

    fn generate(&mut self, cx: &mut Cx<'_>) {
        self.progress = None;
        self.planning =
            cx.fetch(Plan { course: self.course.clone(), materials: Vec::new(), per_difficulty: PER_DIFFICULTY });
    }

    fn confirm_approve(&mut self, cx: &mut Cx<'_>) {
        let drafts: Vec<&v1::Item> = self.list.table().shown().flat_map(Family::drafts).collect();
        let contents = drafts.iter().filter_map(|item| item.content.as_ref());
        let warning = match contents.filter(|content| review::is_by_model(content)).count() {
            0 => String::new(),
            count => format!("A model wrote {count} of them, and its answers may be wrong. "),
        };
        let question = Confirm {
            question: format!("Approve and release {}?", review::count_drafts(&drafts)),
            consequence: format!(
                "{warning}Students of {} can practise them at once. Quizzes' pools stay as they are.",
                self.course
            ),
            yes: "release".into(),
        };

        let course = self.course.clone();
        let job = Job::change(review::approve(&self.course, &drafts), move |released, cx| {
            cx.toast(Tone::Good, bank::describe_release(&course, &released));
        });
        self.change = cx.start(job.confirm(question));
    }

    fn confirm_decline(&mut self, family: &Family, cx: &mut Cx<'_>) {
        let numbers: Vec<u32> = family.drafts().map(|draft| draft.number).collect();
        let consequence = if numbers.len() == 1 {
            "It goes to the archived questions, and isn't generated again."
        } else {
            "They go to the archived questions, and aren't generated again."
        };
        let name = family.name();
        let question =
            Confirm { question: format!("Decline {name}?"), consequence: consequence.into(), yes: "decline".into() };

        let job = Job::save(Decline { course: self.course.clone(), numbers });
        self.change = cx.start(job.confirm(question).saying(format!("Declined {name}.")));
    }

    fn status_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let (status, style) = match &self.progress {
            None if self.planning.is_running() => ("Reading the materials.".into(), ctx.theme.info),
            None => return Vec::new(),
            Some(progress) if self.step.is_running() => {
                (format!("{}. Leaving stops it.", progress.status()), ctx.theme.info)
            }
            Some(progress) => match &progress.problem {
                Some(problem) => (format!("Not finished. {problem}. {}", progress.status()), ctx.theme.warn),
                None => (progress.summary(), ctx.theme.text),
            },
        };
        text::wrapped(&status, width, style).collect()
    }

    fn on_answers(&mut self, cx: &mut Cx<'_>) {
        match self.planning.take() {
            Some(Ok(progress)) => self.progress = Some(progress),
            Some(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
            None => {}
        }

        let Some(progress) = &mut self.progress else { return };
        match self.step.take() {
            Some(Ok(outcome)) => progress.finish(outcome),
            Some(Err(failure)) => progress.fail(&failure.reason, &failure.sentence()),
            None => {}
        }

        if !self.step.is_running()
            && let Some(step) = progress.step()
        {
            self.step = cx.apply(step);
        }
        let empty = if self.step.is_running() { "No drafts yet." } else { &no_drafts() };
        self.list.table_mut().set_empty_message(empty);
    }
}

impl Screen<Instructor> for PracticeDraftsScreen {
    fn about(&self, _model: &Model) -> About {
        let title: String =
            self.original.map_or_else(|| "practice drafts".into(), |number| format!("variants of {number}"));
        About::new(&PRACTICE_DRAFTS_SCOPE, title)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let reason = match *action {
            APPROVE_ALL | GENERATE | VARIANTS if self.original.is_some() => "Go back to all drafts for that.",
            OPEN | EDIT | DECLINE | APPROVE_ALL | VARIANTS if self.list.selected().is_none() => "No draft is listed.",
            VARIANTS if self.list.selected().is_some_and(|it| it.variants.is_empty()) => "This draft has no variants.",
            DECLINE | APPROVE_ALL if self.change.is_running() => "The last change is still being saved.",
            GENERATE if self.planning.is_running() || self.step.is_running() => "Drafts are being generated.",
            _ => return None,
        };
        Some(reason.into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.list]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => {
                if self.generates_on_opening {
                    self.generate(cx);
                }
            }
            Event::Resumed | Event::Saved => self.list.live().reload(),
            Event::Answered => self.on_answers(cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match (*action, self.list.selected().cloned()) {
            (GENERATE, _) => self.generate(cx),
            (APPROVE_ALL, Some(_)) => self.confirm_approve(cx),
            (DECLINE, Some(family)) => self.confirm_decline(&family, cx),
            (VARIANTS, Some(family)) => cx.push(Self::variants_of(&self.course, family.question.number)),
            (EDIT | OPEN, Some(family)) => {
                let place = if family.is_approved { Shelf::Active } else { Shelf::Drafts };
                cx.push(form::edit(&self.course, family.question, place));
            }
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let mut area = canvas.header(area, self.status_lines(area.width, ctx));

        // Unlike other previews, the draft is shown at every size, because reading it is the screen's purpose.
        if let Some(family) = self.list.selected() {
            let [list, pane] = Layout::horizontal([Constraint::Percentage(40), Constraint::Fill(1)]).areas(area);
            let lines = markdown::lines(&family.markdown(), content_width(pane), ctx);
            Preview { title: family.title(), lines }.view(pane, canvas);
            area = list;
        }

        let inner = canvas.pane(area, if self.original.is_some() { "Variants" } else { "Practice drafts" }, true);
        self.list.view(inner, canvas);
    }
}

fn columns() -> Vec<Column<Family>> {
    let difficulty = |family: &Family| family.question.content.as_ref().map_or(0, |it| it.difficulty);
    vec![
        Column::new("no.", Width::Fixed(4), |it: &Family, _| Line::raw(it.question.number.to_string()))
            .right()
            .sorted_by(|a, b| a.question.number.cmp(&b.question.number)),
        Column::new("", Width::Fixed(2), |it: &Family, ctx| {
            let variants = if it.variants.is_empty() { String::new() } else { format!("+{}", it.variants.len()) };
            Line::styled(variants, ctx.theme.dim)
        }),
        Column::new("topic", Width::Fill(1), |it: &Family, _| {
            let topics = it.question.content.as_ref().map(|content| content.topics.join(", "));
            Line::raw(topics.unwrap_or_default())
        }),
        Column::new("level", Width::Fixed(5), move |it: &Family, _| Line::raw(difficulty(it).to_string())).right(),
    ]
}
