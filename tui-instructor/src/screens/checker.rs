//! The automatic tests of an assignment: their settings, the queue, and a switch for when a test is wrong.

use crossterm::event::MouseEvent;
use lectern_cli::format::points;
use lectern_proto::v1::{self, CheckScores};
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::program::{Change as Changed, concerns};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Screen, Tone};
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::fields::{Choice, check_number, choice, chosen, number, reason, toggle};
use super::form::{FormScreen, Refusal};
use super::import::one_path;
use crate::actions::{self, DELETE, EDIT, STOP};
use crate::cli::{CriterionArg, parse_total};
use crate::commands::checker;
use crate::effects::{Change, Effect, Made, Message, Read};
use crate::model::{AssignmentRef, Model};
use crate::program::{Cx, Instructor};

/// The uses of scores.
const SCORES: [Choice<CheckScores>; 3] = [
    ("grade", "become the grade", CheckScores::Grade),
    ("criteria", "fill the rubric", CheckScores::Criteria),
    ("shown", "are only shown", CheckScores::Shown),
];

/// The tests.
pub struct CheckerScreen {
    hw: AssignmentRef,
    checker: LiveQuery<Box<v1::GetCheckerResponse>>,
    change: ConfirmedChange<Change>,
    scroll: Scroll,
}

impl CheckerScreen {
    /// Of an assignment.
    pub fn new(hw: AssignmentRef) -> Self {
        Self { hw, checker: LiveQuery::default(), change: ConfirmedChange::default(), scroll: Scroll::default() }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.checker.ask(cx, Effect::Read(Read::Checker(self.hw.clone())));
    }

    fn known(&self) -> Option<&v1::Checker> {
        self.checker.value()?.checker.as_ref()
    }

    /// Stops the tests after a question, or starts them again.
    fn switch(&mut self, cx: &mut Cx<'_>) {
        let Some(known) = self.known() else { return };
        let stopped = !known.stopped;
        let request = checker::request(&self.hw, None, known.version, String::new());
        let change = Change::SetChecker(v1::SetCheckerRequest { stopped: Some(stopped), ..request });
        if !stopped {
            return self.change.send(change, cx);
        }
        let confirm = Confirm {
            question: format!("Stop the tests of {}?", self.hw.assignment),
            consequence: "Students no longer see results, and nothing is checked until you start them again.".into(),
            yes: "stop".into(),
        };
        self.change.ask(confirm, change, cx);
    }

    fn ask_remove(&mut self, cx: &mut Cx<'_>) {
        let confirm = Confirm {
            question: format!("Remove the tests of {}?", self.hw.assignment),
            consequence: "Grades are kept. Students no longer see results.".into(),
            yes: "remove".into(),
        };
        let version = self.known().map_or(0, |known| known.version);
        self.change.ask(confirm, Change::SetChecker(checker::request(&self.hw, None, version, String::new())), cx);
    }
}

impl Screen<Instructor> for CheckerScreen {
    fn scope(&self) -> &'static Scope {
        &actions::CHECKER_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "tests".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            EDIT | STOP | DELETE if self.checker.value().is_none() => Some("The tests are not loaded yet.".into()),
            STOP | DELETE if self.change.is_under_way() => Some("The last change is still being saved.".into()),
            STOP | DELETE if self.known().is_none() => Some("No tests yet. Press e to set them.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            EDIT => {
                let known = self.known().cloned();
                cx.push(form(&self.hw, known, cx.model));
            }
            STOP => self.switch(cx),
            DELETE => self.ask_remove(cx),
            REFRESH => self.load(cx),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_>) {
        self.scroll.mouse(event);
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Checker(result) => {
                self.checker.finish(request, result);
                if self.checker.is_stale() {
                    self.load(cx);
                }
            }
            Message::Changed(result) => {
                if let Some(Made::SetChecker(set)) = self.change.finish(request, result.map(|made| *made), cx) {
                    let words = match set.checker {
                        Some(checker) if checker.stopped => "The tests are stopped.",
                        Some(_) => "The tests are started.",
                        None => "The tests are removed.",
                    };
                    cx.toast(Tone::Good, words);
                    self.load(cx);
                }
            }
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        self.change.confirmed(request, cx);
    }

    fn changed(&mut self, change: &Changed, cx: &mut Cx<'_>) {
        let kinds = [v1::EventKind::Assignment, v1::EventKind::Submission, v1::EventKind::Grade];
        if concerns(change, cx.model.course_id(&self.hw.course), &kinds) {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &format!("Tests of {}", self.hw.assignment), true);
        let Some(room) = placeholders::room(self.checker.remote(), "the tests", inner, canvas) else { return };
        let Some(found) = self.checker.value() else { return };
        let theme = canvas.look.theme;
        let Some(known) = &found.checker else {
            let words = "No automatic tests yet. Press e to set them from a zip or a folder, as for Gradescope or \
                         GitHub Classroom.";
            return canvas.lines(room, text::wrapped(words, room.width, theme.dim));
        };
        let described = checker::describe(known, found);
        let lines: Vec<Line<'static>> =
            described.iter().flat_map(|line| text::wrapped(&text::clean(line), room.width, theme.text)).collect();
        self.scroll.view(lines.len(), |at| lines[at].clone(), room, canvas);
    }
}

/// Sets the tests of an assignment, or changes how they are used.
fn form(hw: &AssignmentRef, known: Option<v1::Checker>, model: &Model) -> FormScreen {
    let is_new = known.is_none();
    let before = known.unwrap_or_default();
    let settings = before.settings.clone().unwrap_or_default();
    let limits = settings.limits.unwrap_or_default();
    let limit = |name: &'static str, label: &str, now: u32| {
        let now = if now == 0 { String::new() } else { now.to_string() };
        Field::text(name, label).value(&now).hint("empty: the runner's default").check(check_number)
    };
    let tests = Field::paths("tests", "Tests");
    let tests = if is_new {
        tests.required().hint("a zip or a folder, as for Gradescope or GitHub Classroom")
    } else if before.files.iter().any(|file| file.name == lectern_proto::PUBLIC_TESTS) {
        tests.hint("empty: they stay. New ones remove the public tests")
    } else {
        tests.hint("a zip or a folder; empty: they stay")
    };
    let shown = if settings.results_per_day == 0 { String::new() } else { settings.results_per_day.to_string() };
    let total = if before.total == 0 { String::new() } else { points(before.total) };
    let mut fields = vec![
        tests,
        choice("scores", "Scores", &SCORES, settings.scores()),
        Field::text("total", "Total")
            .value(&total)
            .hint(if is_new {
                "the score that earns all points; empty: the assignment's"
            } else {
                "the score that earns all points"
            })
            .check(|typed| parse_total(typed).map(drop)),
        Field::text("criteria", "Criteria")
            .value(&criteria_in_words(&settings.criteria))
            .hint("tests that fill the rubric, such as: style=pep8,names; right=hours"),
        Field::text("results", "Results a day")
            .value(&shown)
            .hint("that a student sees; empty: all")
            .check(check_number),
        toggle("best", "Best attempt counts", settings.best_counts),
        limit("cpu", "Processor time, s", limits.cpu_seconds),
        limit("wall", "Time, s", limits.wall_seconds),
        limit("memory", "Memory, MiB", limits.memory_mib),
        limit("processes", "Processes", limits.processes),
    ];
    let is_admin = model.rights().admin;
    if is_admin {
        fields.push(toggle("setup", "Allow setup.sh", settings.setup_approved));
    }
    fields.push(reason());
    let (place, version) = (hw.clone(), before.version);
    FormScreen::new(format!("Tests of {}", hw.assignment), "the changed tests", Form::new(fields), move |form| {
        let settings = v1::CheckerSettings {
            setup_approved: if is_admin { form.toggle("setup") } else { settings.setup_approved },
            ..typed(form, &settings)?
        };
        let request = checker::request(&place, Some(settings), version, form.text("reason"));
        let total = parse_total(&form.text("total")).ok().filter(|total| *total != before.total);
        let request = v1::SetCheckerRequest { total, ..request };
        Ok(match form.paths("tests") {
            paths if paths.is_empty() => Change::SetChecker(request),
            _ => Change::SetTests { tests: one_path(form, "tests")?, request },
        }
        .into())
    })
    .files(&["tests"])
    .about(Read::Checker(hw.clone()), {
        let hw = hw.clone();
        move |message, _, model| {
            let Message::Checker(Ok(now)) = message else { return None };
            Some(self::form(&hw, now.checker.clone(), model))
        }
    })
    .note("Each submission is checked by the tests from now on. Scores that a person gave stay.")
    .done(|made, cx| match made {
        Made::SetTests(warnings) if !warnings.is_empty() => cx.toast(Tone::Plain, warnings.join(" ")),
        _ => cx.toast(Tone::Good, "The tests are set."),
    })
}

/// Reads the settings out of the form.
fn typed(form: &Form, before: &v1::CheckerSettings) -> Result<v1::CheckerSettings, Refusal> {
    let scores = chosen(form, "scores", &SCORES);
    let refusal = |why: String| Refusal { field: "criteria", why };
    let mut criteria = Vec::new();
    for typed in form.text("criteria").split(';').map(str::trim).filter(|typed| !typed.is_empty()) {
        let CriterionArg { criterion, tests } = typed.parse().map_err(refusal)?;
        criteria.push(v1::CriterionTests { criterion, tests });
    }
    if scores == CheckScores::Criteria && criteria.is_empty() {
        return Err(refusal("Name the tests of each criterion.".into()));
    }
    if scores != CheckScores::Criteria {
        criteria.clear();
    }
    let limits = v1::CheckLimits {
        cpu_seconds: number(form, "cpu"),
        wall_seconds: number(form, "wall"),
        memory_mib: number(form, "memory"),
        processes: number(form, "processes"),
    };
    Ok(v1::CheckerSettings {
        upload_id: String::new(),
        limits: Some(limits).filter(|limits| *limits != v1::CheckLimits::default()),
        scores: scores.into(),
        criteria,
        results_per_day: number(form, "results"),
        best_counts: form.toggle("best"),
        setup_approved: before.setup_approved,
        has_setup: before.has_setup,
    })
}

fn criteria_in_words(criteria: &[v1::CriterionTests]) -> String {
    let criterion = |it: &v1::CriterionTests| format!("{}={}", it.criterion, it.tests.join(","));
    criteria.iter().map(criterion).collect::<Vec<_>>().join("; ")
}
