//! The form that uploads an assignment's tests or changes their settings.

use jiff::tz::TimeZone;
use lectern_frontend::bundle::Choices;
use lectern_proto::v1::{self, CheckScores};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::{Checker, SetTests, request};
use crate::app::model::AssignmentRef;
use crate::app::{FormScreen, Job, Model};
use crate::ui::detail::DetailScreen;
use crate::ui::fields::{reason, toggle};
use crate::ui::import::one_path;
use crate::ui::settings::fields;

const FIRST_FIELDS: [&str; 5] = ["scores", "total", "criteria", "results_per_day", "runs_per_day"];

/// Builds the form. `criteria` are the keys of the rubric's criteria.
pub fn edit(hw: &AssignmentRef, current: Option<&v1::Checker>, criteria: Vec<String>, model: &Model) -> FormScreen {
    let mut before = current.cloned().unwrap_or_default();
    let settings = before.settings.get_or_insert_default();
    if !criteria.is_empty() && settings.scores() != CheckScores::Shown {
        settings.set_scores(CheckScores::Criteria);
    }
    let (is_shown, is_approved) = (settings.scores() == CheckScores::Shown, settings.setup_approved);
    let mut fields = vec![
        tests_field(current),
        Field::paths("solution", "Solution").hint("a folder. Its run defines the tests of a project"),
        Field::text("run", "Test command").hint("empty: as before, or that of npm, cargo, Go, CMake or make"),
    ];
    fields.extend(fields::build(&before, &TimeZone::UTC, &FIRST_FIELDS, |name, field| {
        match (name, criteria.first()) {
            ("total", _) if current.is_none() => field.hint("the score that earns all points; empty: the assignment's"),
            // With a rubric, scores can't become the grade.
            ("scores", Some(_)) => {
                Field::choice(name, "Scores", [("criteria", "fill the rubric"), ("shown", "are only shown")])
                    .value(if is_shown { "shown" } else { "criteria" })
            }
            ("criteria", Some(first)) => field
                .hint(format!("such as: {first}: test1, test2. Separate criteria with ; ({})", criteria.join(", "))),
            _ => field,
        }
    }));
    fields.push(Field::text("build", "Build command").hint("runs before the test command; empty: as before"));
    fields.push(
        Field::paths("starter", "Starter code").hint("a folder with wrong code that builds. It must fail a test"),
    );
    let is_admin = model.rights().admin;
    fields.extend(is_admin.then(|| toggle("setup", "Allow network", is_approved)));
    fields.push(reason());
    let target = hw.clone();
    let hw = hw.clone();
    FormScreen::new(format!("Tests of {}", hw.assignment), "the changed tests", Form::new(fields), move |form| {
        let tests = if form.paths("tests").is_empty() { None } else { Some(one_path(form, "tests")?) };
        let choices = read_choices(form)?;
        if tests.is_none() && choices != Choices::default() {
            return Err(FieldError { field: "tests", message: "A solution and commands need their tests too.".into() });
        }

        let wanted = fields::read(form, &before)?;
        let mut settings = wanted.settings.unwrap_or_default();
        // The server decides whether new files keep an earlier approval.
        settings.setup_approved =
            if is_admin { form.toggle("setup") } else { settings.setup_approved && tests.is_none() };
        let request = v1::SetCheckerRequest {
            total: Some(wanted.total).filter(|total| *total != before.total),
            ..request(&target, Some(settings), before.version, form.text("reason"))
        };
        Ok(Job::change(SetTests { request, tests, choices }, |warnings, cx| {
            if warnings.is_empty() {
                cx.toast(Tone::Good, "The tests are set.");
            } else {
                let facts = vec![("Tests", "are set. Go back to see what a runner's trial finds.".to_owned())];
                cx.push(DetailScreen::new("Notes on the tests", facts, warnings.join("\n\n")));
            }
        }))
    })
    .file_fields(&["tests", "solution", "starter"])
    .on_conflict(hw.request::<Checker>(), move |latest, _, model| {
        Some(edit(&hw, latest.checker.as_ref(), criteria.clone(), model))
    })
    .note("The autograder tests each submission from now on. Manual scores are kept.")
}

fn read_choices(form: &Form) -> Result<Choices, FieldError> {
    let command = |name| Some(form.text(name)).filter(|command| !command.trim().is_empty());
    let folder =
        |name: &'static str| if form.paths(name).is_empty() { Ok(None) } else { one_path(form, name).map(Some) };
    let solution = folder("solution")?;
    let starter = folder("starter")?;
    Ok(Choices { run: command("run"), build: command("build"), solution, starter, ..Choices::default() })
}

fn tests_field(current: Option<&v1::Checker>) -> Field {
    let field = Field::paths("tests", "Tests");
    match current {
        None => field.required().hint("your repository, or another folder or zip with tests"),
        Some(_) => field.hint("a zip or a folder; empty: they stay"),
    }
}
