//! The form for one input/output test.

use lectern_frontend::text::format::points;
use lectern_proto::v1::CheckScores;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::{FormScreen, Job};
use crate::assignments::blueprint::{Blueprint, IoTest};
use crate::ui::fields::toggle;
use crate::ui::slots::text_field;

const COMPARISONS: [(&str, &str); 3] =
    [("exact", "equal it"), ("included", "contain it"), ("regex", "match it as a regex")];

/// Builds the form for the test at `index`, or for a new one.
pub fn form(blueprint: &Blueprint, index: Option<usize>) -> FormScreen {
    let before = index.map_or_else(|| template(blueprint), |at| blueprint.io_tests()[at].clone());
    let has_work = blueprint.assignment.counts.is_some_and(|counts| counts.submitted > 0);
    let fields = fields(blueprint, &before);
    let blueprint = blueprint.clone();
    FormScreen::new(if index.is_some() { "Test" } else { "New test" }, "the test", fields, move |form| {
        let test = read(form, &before);
        let refuse = |field, message: &str| Err(FieldError { field, message: message.into() });
        if test.points() == 0 {
            return refuse("points", "A test needs more than 0 points.");
        }
        if blueprint.io_tests().iter().enumerate().any(|(at, other)| Some(at) != index && other.name() == test.name()) {
            return refuse("name", "Another test has this name.");
        }
        let mut change = blueprint.change_tests(|tests| match index {
            Some(at) => tests[at] = test,
            None => tests.push(test),
        });
        if let Some(settings) = change.request.settings.as_mut().filter(|it| it.scores() == CheckScores::Grade)
            && blueprint.checker.is_none()
            && !form.toggle("grades")
        {
            settings.set_scores(CheckScores::Shown);
        }
        Ok(Job::save(change).saying("Test saved."))
    })
    .warning(has_work.then(|| "Work that was already tested keeps its result until you rerun the tests.".into()))
}

/// Returns a new test, which starts with the command and settings of the last one. It is never public by default.
fn template(blueprint: &Blueprint) -> IoTest {
    let mut test = blueprint.io_tests().last().cloned().unwrap_or_else(|| IoTest {
        fields: [("comparison".into(), "exact".into()), ("points".into(), 1.into())].into_iter().collect(),
        criterion: blueprint.rubric.criteria.first().map_or_default(|it| it.key.clone()),
        is_public: false,
    });
    test.fields.retain(|name, _| !["name", "input", "output"].contains(&name.as_str()));
    IoTest { is_public: false, ..test }
}

fn fields(blueprint: &Blueprint, test: &IoTest) -> Form {
    let criteria = blueprint.rubric.criteria.iter().map(|it| (it.key.as_str(), it.title.as_str()));
    let has_rubric = !blueprint.rubric.criteria.is_empty();
    let is_first = blueprint.checker.is_none();
    Form::new([
        Field::text("name", "Name").required().value(&test.name()),
        text_field("run", "Command", &test.get("run")).required().hint("such as: python3 sum.py"),
        Field::body("input", "Input").rows(3).value(&test.get("input")),
        Field::body("output", "Expected output").rows(3).value(&test.get("output")),
        Field::points("points", "Points").required().hint("its weight among the tests").value(&points(test.points())),
        Field::choice("criterion", "Fills criterion", [("", "no criterion")].into_iter().chain(criteria))
            .value(&test.criterion)
            .shown_if(move |_| has_rubric),
        toggle("grades", "Tests give the grade", true)
            .suggested()
            .hint("if not, students see the results and you grade")
            .shown_if(move |form| is_first && form.text("criterion").is_empty()),
        toggle("public", "Public", test.is_public).hint("students can run it before they submit"),
        // A test without a known comparison looks for the text anywhere in the output.
        Field::choice("comparison", "Output must", COMPARISONS).value("included").value(&test.get("comparison")),
        text_field("setup", "Build command", &test.get("setup")).hint("runs first, such as: cc -o sum sum.c"),
    ])
}

fn read(form: &Form, before: &IoTest) -> IoTest {
    let mut fields = before.fields.clone();
    // Untouched text stays as it is in the file, even if the form can't show all of its characters.
    for name in
        ["name", "run", "input", "output", "comparison", "setup"].into_iter().filter(|name| form.is_edited(name))
    {
        fields.insert(name.into(), form.text(name).into());
    }
    fields.insert("points".into(), points(form.points("points").unwrap_or(0)).parse().unwrap_or_default());
    IoTest { fields, is_public: form.toggle("public"), criterion: form.text("criterion") }
}
