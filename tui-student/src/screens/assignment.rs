//! One assignment: what is asked, until when, and what was submitted.

use crossterm::event::{MouseEvent, MouseEventKind};
use lectern_cli::rubric;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, REFRESH, Scope, TOP};
use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::program::{Change, KitAnswer, concerns};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Confirm, Cx, Screen, Tone};
use lectern_tui_kit::shared::material::Saver;
use lectern_tui_kit::shared::talk::{Role, WriteScreen};
use lectern_tui_kit::shared::{self, check};
use lectern_tui_kit::widgets::markdown::MarkdownView;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::actions::{ASK, ASSIGNMENT_SCOPE, CHOOSE, PICK_FILES, SWITCH, TEAM, WITHDRAW, WRITE};
use crate::effects::{Effect, Message, Read};
use crate::model::{AssignmentRef, Attempts, Model};
use crate::program::Student;
use crate::screens::assignments::EVENTS;
use crate::screens::attempt::Attempt;
use crate::screens::check::CheckScreen;
use crate::screens::checking::Checking;
use crate::screens::draft::Draft;
use crate::screens::files::{Files, Then};
use crate::screens::header;
use crate::screens::mark_read::mark_read;
use crate::screens::quiz::QuizScreen;
use crate::screens::team::TeamSignUp;
use crate::words;

/// Lines with tests above the text. The whole result has all of them.
const TEST_LINES: usize = 3;
/// The attempt whose check is shown.
const LATEST: u32 = 0;

/// Something that belongs to the assignment.
#[derive(Clone, Debug)]
enum Item {
    Attempt {
        submission: Box<v1::Submission>,
        /// It is the one that counts, of several.
        counts: bool,
    },
    /// The results of automatic tests for the latest attempt.
    Check(Box<v1::Check>),
    Pledge(v1::Pledge),
    Request(Box<v1::ExtensionRequest>),
    Attachment(v1::FileRef),
}

/// The assignment.
pub struct AssignmentScreen {
    place: AssignmentRef,
    assignment: LiveQuery<v1::Assignment>,
    attempts: LiveQuery<Attempts>,
    check: Checking,
    description: MarkdownView,
    items: Table<Item>,
    /// The list has the keyboard, not the text.
    in_list: bool,
    saver: Saver,
    withdrawing: Option<(RequestId, String)>,
    withdrawal: Mutation<String>,
    choosing: Option<(RequestId, u32)>,
    choice: Mutation<u32>,
}

impl AssignmentScreen {
    /// An assignment by its place.
    pub fn new(place: AssignmentRef) -> Self {
        Self {
            place,
            assignment: LiveQuery::default(),
            attempts: LiveQuery::default(),
            check: Checking::default(),
            description: MarkdownView::new(""),
            items: table(),
            in_list: false,
            saver: Saver::default(),
            withdrawing: None,
            withdrawal: Mutation::default(),
            choosing: None,
            choice: Mutation::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.assignment.ask(cx, Effect::Read(Read::Assignment(self.place.clone())));
        self.attempts.ask(cx, Effect::Read(Read::Attempts(self.place.clone())));
    }

    /// Asks what automatic tests say, where there are some and there is work.
    fn ask_check(&mut self, cx: &mut Cx<'_, Student>) {
        let has_tests = self.assignment.value().is_some_and(|assignment| assignment.has_checker);
        if has_tests && self.attempts.value().is_some_and(|known| !known.attempts.is_empty()) {
            self.check.ask(&self.place, LATEST, cx);
        }
    }

    fn settings(&self) -> Option<&v1::AssignmentSettings> {
        self.assignment.value()?.settings.as_ref()
    }

    fn arrange(&mut self) {
        if let Some(settings) = self.settings().cloned() {
            let takes_files = words::accepts(&settings, &[v1::SubmissionType::Files, v1::SubmissionType::Directory]);
            let how = match (words::refuses_text(&settings), takes_files) {
                (None, true) if lectern_cli::guest::is_on() => " Press e to write. Files: ssh me@HOST submit",
                (Some(_), true) if lectern_cli::guest::is_on() => " To send files: ssh me@HOST submit",
                (None, true) => " Press e to write, or f to choose files.",
                (None, false) => " Press e to write.",
                (Some(_), true) => " Press f to choose files.",
                (Some(_), false) => "",
            };
            self.items.when_empty(&format!("No submissions yet.{how}"));
            let mut description = settings.description;
            if let Some(judged_by) = self.assignment.value().and_then(|it| it.rubric.as_ref()) {
                description = format!("{description}\n\n{}", rubric::in_markdown(judged_by));
            }
            self.description.set(description.trim_start());
        }
        let known = self.attempts.value().cloned().unwrap_or_default();
        let attachments = self.assignment.value().map(|it| it.attachments.clone()).unwrap_or_default();
        let mut items: Vec<Item> = known.pledges.into_iter().map(Item::Pledge).collect();
        // The latest attempt is what one looks for.
        let several = known.attempts.len() > 1;
        let mut attempts = known.attempts.into_iter().rev().map(|attempt| {
            let counts = several && attempt.attempt == known.counted.attempt;
            Item::Attempt { submission: Box::new(attempt), counts }
        });
        items.extend(attempts.next());
        items.extend(self.check.value().map(|check| Item::Check(Box::new(check.clone()))));
        items.extend(attempts);
        items.extend(known.requests.into_iter().map(|request| Item::Request(Box::new(request))));
        items.extend(attachments.into_iter().map(Item::Attachment));
        self.items.set_rows(items);
        if !self.in_list {
            // No row was chosen yet, and the first one is the latest.
            self.items.act(&TOP);
        }
    }

    fn file(&self) -> Option<&v1::FileRef> {
        match self.items.selected() {
            Some(Item::Attachment(file)) => Some(file),
            _ => None,
        }
    }

    fn open(&mut self, cx: &mut Cx<'_, Student>) {
        if !self.in_list {
            self.in_list = true;
            return;
        }
        match self.items.selected() {
            Some(Item::Attempt { submission, .. }) => {
                cx.push(Attempt::new(self.place.clone(), (**submission).clone()));
            }
            Some(Item::Check(check)) => cx.push(CheckScreen::new(self.place.clone(), (**check).clone())),
            Some(Item::Attachment(file)) => self.saver.ask(file, cx),
            Some(Item::Pledge(_)) => {
                cx.toast(Tone::Plain, "This upload is unfinished. Submit the same files again to continue it.");
            }
            Some(Item::Request(request)) => cx.toast(Tone::Plain, request_words(request)),
            None => {}
        }
    }

    fn ask_to_choose(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(Item::Attempt { submission, .. }) = self.items.selected() else { return };
        let late = if submission.late { "It is late. " } else { "" };
        let question = Confirm {
            question: format!("Make attempt {} of {} count?", submission.attempt, self.place),
            consequence: format!("{late}All attempts are kept. You can choose again."),
            yes: "make it count".into(),
        };
        let attempt = submission.attempt;
        self.choosing = Some((cx.confirm(question), attempt));
    }

    /// Why an action is not possible now.
    fn objection(&self, action: &Action, model: &Model) -> Option<String> {
        let settings = self.settings()?;
        let takes_files = words::accepts(settings, &[v1::SubmissionType::Files, v1::SubmissionType::Directory]);
        match *action {
            WRITE => words::refuses_text(settings),
            PICK_FILES if !takes_files => {
                Some(format!("This assignment accepts {}, not files.", words::accepted(settings)))
            }
            PICK_FILES if model.sending.contains(&self.place) => Some("It is being submitted.".into()),
            PICK_FILES => {
                let mine = self.assignment.value()?.mine?;
                words::used_up(mine.attempts_used, mine.allowed_attempts)
            }
            _ => None,
        }
    }

    /// The name of the set whose teams work on it; empty for none.
    fn team_set(&self) -> String {
        self.assignment.value().map(|assignment| assignment.team_set.clone()).unwrap_or_default()
    }

    /// Returns what to know before one begins.
    fn facts(&self, model: &Model, area: Rect, look: &RenderContext) -> Vec<Line<'static>> {
        let theme = look.theme;
        let Some(assignment) = self.assignment.value() else { return Vec::new() };
        let settings = assignment.settings.clone().unwrap_or_default();
        let most = header::lines_each(area);
        let beside = |facts: Vec<Span<'static>>| look.facts(facts, area.width).into_iter().take(most);
        let points = Span::styled(lectern_cli::text::with_points(settings.points_possible), theme.dim);
        let mut lines: Vec<Line<'static>> =
            beside(vec![Span::styled(text::clean(&settings.title), theme.title), points]).collect();
        lines.extend(beside(Self::dates(assignment, look)));
        if let Some(cost) = words::cost_of_lateness(assignment) {
            lines.extend(text::wrapped(&format!("late: {cost}"), area.width, theme.dim).take(most));
        }
        lines.extend(beside(self.standing(assignment, &settings, model, look)));
        if let Some(found) = self.check.value() {
            lines.push(Line::from(check::standing(found, look)));
            if area.height > header::LOW {
                lines.extend(check::tests(found, area.width, look).into_iter().take(TEST_LINES));
            }
        }
        if !assignment.team_set.is_empty() {
            let with = match &assignment.team {
                Some(team) => format!("{}: {}", team.name, lectern_cli::team::members(team)),
                None => format!("for the teams of {}. You aren't in one: press t.", assignment.team_set),
            };
            lines.push(Line::styled(text::clean(&with), theme.info));
        }
        lines
    }

    /// Returns how far the person is, how often they may submit, and what.
    fn standing(
        &self,
        assignment: &v1::Assignment,
        settings: &v1::AssignmentSettings,
        model: &Model,
        look: &RenderContext,
    ) -> Vec<Span<'static>> {
        let theme = look.theme;
        let mine = assignment.mine.unwrap_or_default();
        let state = if model.queued.contains(&self.place) {
            Span::styled("queued here, NOT submitted", theme.bad)
        } else if model.sending.contains(&self.place) {
            Span::styled("being submitted", theme.info)
        } else {
            words::state(assignment, look)
        };
        let used = match mine.allowed_attempts {
            0 => text::count(mine.attempts_used, "attempt"),
            allowed => format!("{} of {}", mine.attempts_used, text::count(allowed, "attempt")),
        };
        let takes = format!("accepts {}", words::accepted(settings));
        vec![state, Span::styled(used, theme.dim), Span::styled(takes, theme.dim)]
    }

    fn dates(assignment: &v1::Assignment, look: &RenderContext) -> Vec<Span<'static>> {
        let theme = look.theme;
        let mine = assignment.mine.unwrap_or_default();
        let done = words::is_done(&mine);
        let due = words::due_of(assignment);
        let mut facts = Vec::new();
        if let Some(opens) = mine.unlock_at_ms.filter(|at| *at > look.now_ms) {
            facts.push(Span::styled(format!("opens {}", look.distance(opens)), theme.warn));
        }
        match due {
            Some(at) => {
                let words = if at < look.now_ms { "was due " } else { "due " };
                let style = words::due_style(due, done, look);
                facts.push(Span::styled(format!("{words}{}", look.distance(at)), style));
                facts.push(Span::styled(look.time_and_zone(at), theme.dim));
            }
            None => facts.push(Span::styled("no due date", theme.dim)),
        }
        if let Some(lock) = mine.lock_at_ms {
            let words = if lock < look.now_ms { "closed" } else { "closes" };
            facts.push(Span::styled(format!("{words} {}", look.time(lock)), theme.dim));
        }
        facts
    }

    fn view_list(&self, area: Rect, framed: bool, canvas: &mut Canvas<'_>) {
        let inner = if framed { canvas.pane(area, "Attempts and files", self.in_list) } else { area };
        if let Some(inner) = placeholders::room(self.attempts.remote(), "your attempts", inner, canvas) {
            self.items.view(inner, canvas, self.in_list);
        }
    }

    fn view_text(&self, area: Rect, framed: bool, canvas: &mut Canvas<'_>) {
        let inner = if framed { canvas.pane(area, "What to do", !self.in_list) } else { area };
        if self.description.is_empty() {
            let hidden = self.assignment.value().is_some_and(|it| it.content_hidden);
            let words = if hidden { words::HIDDEN } else { "There is no description." };
            canvas.line(inner, Line::styled(words, canvas.look.theme.dim));
        } else {
            self.description.view(inner, canvas, !self.in_list);
        }
    }

    fn view_below(&self, area: Rect, canvas: &mut Canvas<'_>) {
        if area.height < 10 {
            // One of the two at a time.
            return if self.in_list {
                self.view_list(area, false, canvas);
            } else {
                self.view_text(area, false, canvas);
            };
        }
        let rows = u16::try_from(self.items.rows().len()).unwrap_or(u16::MAX).saturating_add(3);
        let list = rows.clamp(4, area.height / 2);
        let text = Rect { height: area.height - list, ..area };
        self.view_text(text, true, canvas);
        self.view_list(Rect { y: text.bottom(), height: list, ..area }, true, canvas);
    }
}

impl Screen<Student> for AssignmentScreen {
    fn scope(&self) -> &'static Scope {
        &ASSIGNMENT_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        self.place.to_string()
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            WITHDRAW if !matches!(self.items.selected(), Some(Item::Pledge(_))) => {
                Some("Select an unfinished upload.".into())
            }
            CHOOSE if self.attempts.value().is_some_and(|attempts| attempts.counted.locked) => {
                Some("After closing or posting, only the staff can change which attempt counts.".into())
            }
            CHOOSE => match self.items.selected() {
                Some(Item::Attempt { counts: false, .. })
                    if self.attempts.value().is_some_and(Attempts::are_several) =>
                {
                    None
                }
                Some(Item::Attempt { .. }) => Some("This attempt counts already.".into()),
                _ => Some("Select an attempt in the list.".into()),
            },
            OPEN if self.items.selected().is_none() => Some("There is nothing to open.".into()),
            TEAM if self.team_set().is_empty() => Some("This assignment has no teams.".into()),
            _ => self.objection(action, model).or_else(|| self.saver.disabled(action, self.file())),
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.assignment = LiveQuery::known(cx.model.assignment(&self.place).cloned());
        self.attempts = LiveQuery::known(cx.model.attempts.get(&self.place).cloned());
        self.arrange();
        self.load(cx);
        let kinds = [v1::NotificationKind::Assignment, v1::NotificationKind::Dates, v1::NotificationKind::Extension];
        mark_read(&self.place, &kinds, cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_, Student>) {
        if cx.model.take_over(&self.place).is_some() {
            self.in_list = true;
            self.items.act(&TOP);
        }
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        let file = self.file().cloned();
        if self.saver.file_act(action, file.as_ref(), cx) {
            return true;
        }
        match *action {
            WRITE => cx.push(Draft::new(self.place.clone())),
            PICK_FILES => cx.push(Files::new(self.place.clone(), Then::HandIn)),
            ASK => cx.push(WriteScreen::question(&self.place.course, &self.place.assignment, Role::Student)),
            TEAM => cx.push(ListingScreen::new(TeamSignUp::new(&self.place.course, &self.team_set()))),
            SWITCH => self.in_list = !self.in_list,
            OPEN => self.open(cx),
            REFRESH => self.load(cx),
            WITHDRAW => {
                if let Some(Item::Pledge(pledge)) = self.items.selected() {
                    let question = Confirm {
                        question: format!("Cancel the unfinished upload to {}?", self.place),
                        consequence: "Nothing that you submitted changes.".into(),
                        yes: "cancel the upload".into(),
                    };
                    self.withdrawing = Some((cx.confirm(question), pledge.pledge_id.clone()));
                }
            }
            CHOOSE => self.ask_to_choose(cx),
            _ if self.in_list => return self.items.act(action),
            _ => return self.description.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(if self.saver.text_focus() { &self.saver } else { &self.description })
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(if self.saver.text_focus() { &mut self.saver } else { &mut self.description })
    }

    fn used(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        self.saver.used(outcome, cx);
    }

    fn mouse(&mut self, event: MouseEvent, cx: &mut Cx<'_, Student>) {
        let wheel = matches!(event.kind, MouseEventKind::ScrollDown | MouseEventKind::ScrollUp);
        if wheel && !self.in_list {
            self.description.mouse(event);
            return;
        }
        match self.items.mouse(event) {
            Outcome::Chosen if self.in_list => self.open(cx),
            Outcome::Changed | Outcome::Chosen => self.in_list = true,
            Outcome::Ignored | Outcome::Left => self.in_list = false,
        }
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::Assignment(answer) => {
                if let Ok((_, now_ms)) = &answer {
                    cx.set_cluster_time(*now_ms);
                }
                if self.assignment.finish(request, answer.map(|(assignment, _)| assignment))
                    && let Some(assignment) = self.assignment.value()
                {
                    cx.model.learn(&self.place, assignment);
                    if lectern_cli::quiz::is_quiz(assignment) {
                        // It is taken, and not handed in.
                        return cx.replace(QuizScreen::new(self.place.clone()));
                    }
                    if self.check.is_unasked() {
                        self.ask_check(cx);
                    }
                }
            }
            Message::Attempts(attempts) => {
                if self.attempts.finish(request, attempts)
                    && let Some(attempts) = self.attempts.value()
                {
                    cx.model.attempts.insert(self.place.clone(), attempts.clone());
                    self.ask_check(cx);
                }
            }
            Message::Withdrawn(answer) => match self.withdrawal.finish(request, answer) {
                Some(()) => cx.toast(Tone::Good, "The upload is cancelled."),
                None => {
                    if let Some(failure) = self.withdrawal.failure() {
                        cx.toast(Tone::Bad, format!("Not cancelled: {}", placeholders::sentence(failure)));
                    }
                }
            },
            Message::Chosen(answer) => match self.choice.finish(request, answer) {
                Some(counted) => {
                    cx.toast(Tone::Good, lectern_cli::submission::which_counts(&counted, "you"));
                    self.load(cx);
                }
                None => {
                    if let Some(failure) = self.choice.failure() {
                        cx.toast(Tone::Bad, format!("No attempt was chosen: {}", placeholders::sentence(failure)));
                    }
                }
            },
            Message::Shared(shared::Message::Material(message)) => self.saver.received(request, message, cx),
            other => {
                if !self.check.received(request, other, &self.place, LATEST, cx) {
                    return;
                }
            }
        }
        self.arrange();
        // Each by itself: an answer to one that asked for the other again would go on for ever.
        if self.assignment.is_stale() {
            self.assignment.ask(cx, Effect::Read(Read::Assignment(self.place.clone())));
        }
        if self.attempts.is_stale() {
            self.attempts.ask(cx, Effect::Read(Read::Attempts(self.place.clone())));
        }
    }

    fn answered(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_, Student>) {
        self.saver.answered(request, &answer, cx);
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        if let Some((_, pledge)) = self.withdrawing.take_if(|(asked, _)| *asked == request) {
            let key = self.withdrawal.key(&pledge);
            let request = cx.request(Effect::Withdraw { key, pledge });
            self.withdrawal.start(request);
        }
        if let Some((_, attempt)) = self.choosing.take_if(|(asked, _)| *asked == request) {
            let key = self.choice.key(&attempt);
            let request = cx.request(Effect::Choose { key, place: self.place.clone(), attempt });
            self.choice.start(request);
        }
        self.saver.confirmed(request, cx);
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_, Student>) {
        if concerns(change, None, EVENTS) {
            self.load(cx);
        }
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        let assignment = self.assignment.value()?;
        let mine = assignment.mine.unwrap_or_default();
        let dates = [words::due_of(assignment), mine.unlock_at_ms].into_iter().flatten();
        dates.map(|at| text::distance_changes_at(at, now_ms)).min()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.saver.view(area, canvas);
        let Some(area) = placeholders::room(self.assignment.remote(), "the assignment", area, canvas) else {
            // Without a server, too, one can write.
            let words = if lectern_cli::guest::is_on() {
                ""
            } else {
                "Press e to write your draft. It is saved on this machine."
            };
            let below = Rect { y: area.bottom().saturating_sub(1), height: area.height.min(1), ..area };
            return canvas.line(below, Line::styled(words, canvas.look.theme.dim));
        };
        let below = header::draw(self.facts(model, area, canvas.look), area, canvas);
        self.view_below(below, canvas);
    }
}

/// Returns how late work stands.
fn request_words(request: &v1::ExtensionRequest) -> String {
    let reason = text::clean(&request.reason);
    let because = if reason.is_empty() { String::new() } else { format!(": {reason}") };
    match request.state() {
        v1::ExtensionState::Accepted => format!("Your late work was accepted{because}"),
        v1::ExtensionState::Declined => format!("Your late work was declined{because}"),
        v1::ExtensionState::Pending | v1::ExtensionState::Unspecified => {
            "Your work came after closing. Your instructor has not decided yet.".into()
        }
    }
}

fn name(item: &Item) -> String {
    match item {
        Item::Attempt { submission, .. } => format!("Attempt {}", submission.attempt),
        Item::Check(_) => "Automatic tests".into(),
        Item::Pledge(_) => "Unfinished upload".into(),
        Item::Request(_) => "Late work".into(),
        Item::Attachment(file) => file.name.clone(),
    }
}

fn state(item: &Item, look: &RenderContext) -> Span<'static> {
    let theme = look.theme;
    match item {
        Item::Attempt { submission, counts } => {
            let (words, style) = if submission.late { ("late", theme.warn) } else { ("on time", theme.good) };
            Span::styled(if *counts { format!("{words}, counts") } else { words.into() }, style)
        }
        Item::Check(check) => match &check.report {
            Some(report) => Span::raw(lectern_cli::check::score(report)),
            None if lectern_cli::check::is_under_way(check) => Span::styled("under way", theme.info),
            None => Span::styled("no result", theme.dim),
        },
        Item::Pledge(_) => Span::styled("NOT submitted", theme.warn),
        Item::Request(request) => match request.state() {
            v1::ExtensionState::Accepted => Span::styled("accepted", theme.good),
            v1::ExtensionState::Declined => Span::styled("declined", theme.bad),
            v1::ExtensionState::Pending | v1::ExtensionState::Unspecified => Span::styled("not decided", theme.info),
        },
        Item::Attachment(file) => Span::styled(text::size(file.size), theme.dim),
    }
}

fn when(item: &Item) -> Option<i64> {
    match item {
        Item::Attempt { submission, .. } => Some(submission.submitted_at_ms),
        Item::Check(check) => Some(check.ended_at_ms.unwrap_or(check.queued_at_ms)),
        Item::Pledge(pledge) => Some(pledge.pledged_at_ms),
        Item::Request(request) => Some(request.offered_at_ms),
        Item::Attachment(_) => None,
    }
}

/// The beginning of a digest that names the whole: of the text, else of the first file.
fn digest(item: &Item) -> String {
    match item {
        Item::Attempt { submission, .. } if !submission.text_digest.is_empty() => {
            words::short_digest(&submission.text_digest)
        }
        Item::Attempt { submission, .. } => {
            submission.files.first().map(|file| words::short_digest(&file.digest)).unwrap_or_default()
        }
        Item::Attachment(file) => words::short_digest(&file.digest),
        Item::Check(_) | Item::Pledge(_) | Item::Request(_) => String::new(),
    }
}

fn table() -> Table<Item> {
    let columns = vec![
        Column::new("attempt or file", Width::Fill(1), |item: &Item, _| Line::raw(name(item))).least(26),
        Column::new("when", Width::Fixed(17), |item: &Item, look| {
            Line::raw(when(item).map(|at| look.time(at)).unwrap_or_default())
        })
        .keep(1),
        Column::new("state", Width::Fixed(15), |item: &Item, look| Line::from(state(item, look))),
        Column::new("digest", Width::Fixed(16), |item: &Item, look| Line::styled(digest(item), look.theme.dim)).keep(2),
    ];
    let key = |item: &Item| match item {
        // Its time changes with the result.
        Item::Check(_) => name(item),
        _ => format!("{} {}", name(item), when(item).unwrap_or(0)),
    };
    Table::new(columns, key, "No submissions yet.")
}
