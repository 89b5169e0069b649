//! The screen for an assignment's automatic tests. It shows the tests' settings and the queue. If a test is faulty, the
//! instructor can stop all tests here.

use crossterm::event::MouseEvent;
use lectern_client::WatchItem;
use lectern_proto::v1::{self, CheckScores};
use lectern_text::format::points;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Screen, Tone};
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{CHECKER_SCOPE, RERUN, RESULTS, STOP_TESTS};
use super::rerun::RerunScreen;
use super::results::TestResults;
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::{AssignmentRef, Model, WorkRef};
use crate::app::program::{Cx, Instructor};
use crate::assignments::builder;
use crate::assignments::builder::BuilderScreen;
use crate::autograding::args::{CriterionArg, parse_total};
use crate::autograding::command;
use crate::legacy::form::{FieldError, FormScreen};
use crate::legacy::import::one_path;
use crate::legacy::listing::screen_of;
use crate::ui::fields::{Choice, check_number, choice, chosen, number, reason, toggle};
use crate::ui::keys::{ADD, DELETE, EDIT};

/// The options for how test scores are used.
const SCORE_CHOICES: [Choice<CheckScores>; 3] = [
    ("grade", "become the grade", CheckScores::Grade),
    ("criteria", "fill the rubric", CheckScores::Criteria),
    ("shown", "are only shown", CheckScores::Shown),
];

/// Shows an assignment's automatic tests, and lets the instructor edit, stop or remove them.
pub struct CheckerScreen {
    hw: AssignmentRef,
    checker: LiveQuery<Box<v1::GetCheckerResponse>>,
    change: ConfirmedChange<Change>,
    scroll: Scroll,
}

impl CheckerScreen {
    /// Creates the screen for the assignment `hw`.
    pub fn new(hw: AssignmentRef) -> Self {
        Self { hw, checker: LiveQuery::default(), change: ConfirmedChange::default(), scroll: Scroll::default() }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.checker.load(cx, Effect::Read(Read::Checker(self.hw.clone())));
    }

    fn loaded_checker(&self) -> Option<&v1::Checker> {
        self.checker.value()?.checker.as_ref()
    }

    /// If the tests are running, asks for confirmation and stops them. If they are stopped, restarts them.
    fn toggle_stopped(&mut self, cx: &mut Cx<'_>) {
        let Some(current) = self.loaded_checker() else { return };
        let stopped = !current.stopped;
        let request = command::request(&self.hw, None, current.version, String::new());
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
        let version = self.loaded_checker().map_or(0, |current| current.version);
        self.change.ask(confirm, Change::SetChecker(command::request(&self.hw, None, version, String::new())), cx);
    }
}

impl Screen<Instructor> for CheckerScreen {
    fn scope(&self) -> &'static Scope {
        &CHECKER_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "tests".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            EDIT | STOP_TESTS | DELETE | RESULTS | RERUN if self.checker.value().is_none() => {
                Some("The tests are not loaded yet.".into())
            }
            STOP_TESTS | DELETE if self.change.is_under_way() => Some("The last change is still being saved.".into()),
            STOP_TESTS | DELETE | RESULTS | RERUN if self.loaded_checker().is_none() => {
                Some("No tests yet. Press e to set them.".into())
            }
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        cx.run(Effect::Read(Read::Rubric(self.hw.clone())));
        self.load(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            EDIT => {
                let current = self.loaded_checker().cloned();
                cx.push(form(&self.hw, current, cx.model));
            }
            ADD => cx.push(BuilderScreen::new(self.hw.clone(), builder::Part::NewTest)),
            RESULTS => cx.push(screen_of(TestResults::new(self.hw.clone()))),
            RERUN => cx.push(RerunScreen::new(self.hw.clone())),
            STOP_TESTS => self.toggle_stopped(cx),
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
                    let notice = match set.checker {
                        Some(checker) if checker.stopped => "The tests are stopped.",
                        Some(_) => "The tests are started.",
                        None => "The tests are removed.",
                    };
                    cx.toast(Tone::Good, notice);
                    self.load(cx);
                }
            }
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        self.change.confirmed(request, cx);
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        let kinds = [v1::EventKind::Assignment, v1::EventKind::Submission, v1::EventKind::Grade];
        if concerns(change, cx.model.course_id(&self.hw.course), &kinds) {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &format!("Tests of {}", self.hw.assignment), true);
        let Some(content_area) = placeholders::draw_load_state(self.checker.remote(), "the tests", inner, canvas)
        else {
            return;
        };
        let Some(response) = self.checker.value() else { return };
        let theme = canvas.ctx.theme;
        let Some(current) = &response.checker else {
            let notice = "No automatic tests yet. Press a to write input/output tests, or e to upload a zip or a \
                          folder, as for Gradescope or GitHub Classroom.";
            return canvas.lines(content_area, text::wrapped(notice, content_area.width, theme.dim));
        };
        let described = command::describe(current, response);
        let lines: Vec<Line<'static>> = described
            .iter()
            .flat_map(|line| text::wrapped(&text::clean(line), content_area.width, theme.text))
            .collect();
        self.scroll.view(lines.len(), |at| lines[at].clone(), content_area, canvas);
    }
}

/// Builds the form that uploads an assignment's tests or changes their settings.
fn form(hw: &AssignmentRef, current: Option<v1::Checker>, model: &Model) -> FormScreen {
    let is_new = current.is_none();
    let before = current.unwrap_or_default();
    let settings = before.settings.clone().unwrap_or_default();
    let limits = settings.limits.unwrap_or_default();
    let limit = |name: &'static str, label: &str, value: u32| {
        let value = if value == 0 { String::new() } else { value.to_string() };
        Field::text(name, label).value(&value).hint("empty: the runner's default").check(check_number)
    };
    let tests = Field::paths("tests", "Tests");
    let tests = if is_new {
        tests.required().hint("a zip or a folder, as for Gradescope or GitHub Classroom")
    } else if before.files.iter().any(|file| file.name == lectern_proto::PUBLIC_TESTS) {
        tests.hint("empty: they stay. New ones remove the public tests")
    } else {
        tests.hint("a zip or a folder; empty: they stay")
    };
    let results_per_day =
        if settings.results_per_day == 0 { String::new() } else { settings.results_per_day.to_string() };
    let total = if before.total == 0 { String::new() } else { points(before.total) };
    let [scores, criteria] = score_fields(hw, &settings, model);
    let mut fields = vec![
        tests,
        scores,
        Field::text("total", "Total")
            .value(&total)
            .hint(if is_new {
                "the score that earns all points; empty: the assignment's"
            } else {
                "the score that earns all points"
            })
            .check(|typed| parse_total(typed).map(drop)),
        criteria,
        Field::text("results", "Results a day")
            .value(&results_per_day)
            .hint("that a student sees; empty: all")
            .check(check_number),
        Field::text("runs", "Public runs a day")
            .value(&settings.runs_per_day.map(|runs| runs.to_string()).unwrap_or_default())
            .hint("on a runner, for each student; empty: 20; 0: none")
            .check(check_number),
        toggle("best", "Best attempt counts", settings.best_counts),
        toggle("history", "Read git history", settings.history),
        Field::text("image", "Image").value(&settings.image).hint("such as python:3.12; empty: the runner's default"),
        limit("cpu", "Processor time, s", limits.cpu_seconds),
        limit("wall", "Time, s", limits.wall_seconds),
        limit("memory", "Memory, MiB", limits.memory_mib),
        limit("processes", "Processes", limits.processes),
    ];
    let is_admin = model.rights().admin;
    if is_admin {
        fields.push(toggle("setup", "Allow network", settings.setup_approved));
    }
    fields.push(reason());
    let (assignment_ref, version) = (hw.clone(), before.version);
    FormScreen::new(format!("Tests of {}", hw.assignment), "the changed tests", Form::new(fields), move |form| {
        let settings = v1::CheckerSettings {
            setup_approved: if is_admin { form.toggle("setup") } else { settings.setup_approved },
            ..parse_settings(form, &settings)?
        };
        let request = command::request(&assignment_ref, Some(settings), version, form.text("reason"));
        let total = parse_total(&form.text("total")).ok().filter(|total| *total != before.total);
        let request = v1::SetCheckerRequest { total, ..request };
        Ok(match form.paths("tests") {
            paths if paths.is_empty() => Change::SetChecker(request),
            _ => Change::SetTests { tests: one_path(form, "tests")?, request },
        }
        .into())
    })
    .file_fields(&["tests"])
    .on_conflict(Read::Checker(hw.clone()), {
        let hw = hw.clone();
        move |message, _, model| {
            let Message::Checker(Ok(latest)) = message else { return None };
            Some(self::form(&hw, latest.checker.clone(), model))
        }
    })
    .note("Each submission is checked by the tests from now on. Scores that a person gave stay.")
    .on_success(|made, cx| match made {
        Made::SetTests(warnings) if !warnings.is_empty() => cx.toast(Tone::Plain, warnings.join(" ")),
        _ => cx.toast(Tone::Good, "The tests are set."),
    })
}

/// Builds the fields for what the scores do. With a rubric they can't become the grade, so that isn't offered.
fn score_fields(hw: &AssignmentRef, settings: &v1::CheckerSettings, model: &Model) -> [Field; 2] {
    let rubric = model.grading.rubric_of(&WorkRef { hw: hw.clone(), user: String::new() });
    let keys: Vec<&str> = rubric.iter().flat_map(|it| &it.criteria).map(|it| it.key.as_str()).collect();
    let hint = match keys.first() {
        Some(first) => format!("such as: {first}=test1,test2. Separate criteria with ; ({})", keys.join(", ")),
        None => "tests that fill the rubric, such as: style=pep8,names; right=hours".into(),
    };
    [
        choice("scores", "Scores", &SCORE_CHOICES[usize::from(!keys.is_empty())..], settings.scores()),
        Field::list("criteria", "Criteria").value(&format_criteria(&settings.criteria)).hint(hint),
    ]
}

fn parse_settings(form: &Form, before: &v1::CheckerSettings) -> Result<v1::CheckerSettings, FieldError> {
    let scores = chosen(form, "scores", &SCORE_CHOICES);
    let criteria_error = |message: String| FieldError { field: "criteria", message };
    let mut criteria = Vec::new();
    for typed in form.text("criteria").split(';').map(str::trim).filter(|typed| !typed.is_empty()) {
        let CriterionArg { criterion, tests } = typed.parse().map_err(criteria_error)?;
        criteria.push(v1::CriterionTests { criterion, tests });
    }
    if scores == CheckScores::Criteria && criteria.is_empty() {
        return Err(criteria_error("Name the tests of each criterion.".into()));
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
        runs_per_day: form.text("runs").trim().parse().ok(),
        best_counts: form.toggle("best"),
        history: form.toggle("history"),
        setup_approved: before.setup_approved,
        has_setup: before.has_setup,
        image: form.text("image").trim().to_owned(),
        reads_metadata: before.reads_metadata,
    })
}

fn format_criteria(criteria: &[v1::CriterionTests]) -> String {
    let criterion = |it: &v1::CriterionTests| format!("{}={}", it.criterion, it.tests.join(","));
    criteria.iter().map(criterion).collect::<Vec<_>>().join("; ")
}
