//! The form for one criterion of a rubric.

use lectern_course::questions::key_from;
use lectern_frontend::features::grading::rubric::to_markdown;
use lectern_frontend::text::format::points;
use lectern_proto::v1::{self, Scoring};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::markdown;

use crate::app::FormScreen;
use crate::assignments::blueprint::Blueprint;
use crate::grading::rubrics;
use crate::ui::fields::{Choice, choice, chosen, toggle};
use crate::ui::slots::{Slots, in_list, text_field};

const SCORINGS: [Choice<Scoring>; 3] =
    [("one", "pick one", Scoring::One), ("add", "add up", Scoring::Add), ("deduct", "deduct", Scoring::Deduct)];

/// Builds the form for the criterion at `index`, or for a new one.
pub fn form(blueprint: &Blueprint, index: Option<usize>) -> FormScreen {
    let before = index.map_or_default(|at| blueprint.rubric.criteria[at].clone());
    let shown = before.clone();
    let blueprint = blueprint.clone();
    FormScreen::new(
        if index.is_some() { "Criterion" } else { "New criterion" },
        "the criterion",
        fields(&before),
        move |form| {
            let mut criterion = read(form, &before);
            if let Some(level) = criterion
                .levels
                .iter()
                .find(|level| criterion.scoring() == Scoring::One && level.points > criterion.points)
            {
                return Err(FieldError {
                    field: "points",
                    message: format!("The level \"{}\" gives more than this.", level.title),
                });
            }
            let request = blueprint.change_rubric(|criteria| {
                if let Some(at) = index {
                    criteria[at] = criterion;
                } else {
                    criterion.key = key_from(&criterion.title, "part", |key| criteria.iter().any(|it| it.key == key));
                    criteria.push(criterion);
                }
            });
            Ok(rubrics::screen::save(request))
        },
    )
    .note("The assignment's points are the sum of its criteria.")
    .preview(move |form, width, ctx| {
        let rubric = v1::Rubric { criteria: vec![read(form, &shown)], ..Default::default() };
        if form.text("title").is_empty() { Vec::new() } else { markdown::lines(&to_markdown(&rubric), width, ctx) }
    })
}

fn fields(before: &v1::Criterion) -> Form {
    let levels = Slots::new("level", before.levels.len());
    let worth = if before.key.is_empty() { String::new() } else { points(before.points) };
    let mut main = vec![
        Field::text("title", "Title").required().value(&before.title),
        Field::points("points", "Points").required().value(&worth),
    ];
    let mut more = vec![
        text_field("description", "Description", &before.description),
        toggle("extra", "Extra credit", before.extra),
    ];
    for row in levels.rows() {
        let level = before.levels.get(row);
        let label = format!("Level {}", row + 1);
        let is_filled = move |form: &Form| levels.is_filled(form, row);
        let hint = if row == 0 { "such as Mostly right; without levels, graders type points" } else { "" };
        let title = Field::text(levels.field(row, ""), &label)
            .value(level.map_or("", |it| &it.title))
            .hint(hint)
            .shown_if(move |form| levels.is_shown(form, row));
        main.extend([
            in_list(row, title),
            Field::points(levels.field(row, "points"), "  its points")
                .continuing()
                .required()
                .hint("")
                .value(&level.map_or_default(|it| points(it.points)))
                .shown_if(is_filled),
        ]);
        more.push(
            text_field(levels.field(row, "about"), format!("{label} means"), level.map_or("", |it| &it.description))
                .shown_if(is_filled),
        );
    }
    main.push(
        choice("scoring", "Levels", &SCORINGS, before.scoring())
            .shown_if(move |form| levels.filled(form).next().is_some()),
    );
    Form::folded(main, more)
}

/// Reads the criterion. Keys stay when titles change, because scores refer to them.
fn read(form: &Form, before: &v1::Criterion) -> v1::Criterion {
    let slots = Slots::new("level", before.levels.len());
    let mut levels: Vec<v1::RatingLevel> = Vec::new();
    for row in slots.filled(form) {
        let title = slots.text(form, row, "");
        let is_taken = |key: &str| before.levels.iter().chain(&levels).any(|it| it.key == key);
        let key = before.levels.get(row).map_or_else(|| key_from(&title, "level", is_taken), |it| it.key.clone());
        let points = form.points(&slots.field(row, "points")).unwrap_or(0);
        levels.push(v1::RatingLevel { key, title, description: slots.text(form, row, "about"), points });
    }
    let scoring = if levels.is_empty() { Scoring::One } else { chosen(form, "scoring", &SCORINGS) };
    v1::Criterion {
        key: before.key.clone(),
        title: form.text("title"),
        description: form.text("description"),
        points: form.points("points").unwrap_or(0),
        scoring: scoring.into(),
        levels,
        extra: form.toggle("extra"),
    }
}
