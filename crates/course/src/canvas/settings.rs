//! Converts the course's settings: its title, time zone, grading scheme, late policy and assignment groups.

use std::collections::HashMap;
use std::io::{Read, Seek};

use crate::questions::Element;
use lectern_grading::Percent;
use lectern_grading::scheme::{self, Scheme};
use serde_json::Value;

use super::links::Target;
use super::values::{self, flag};
use super::{Converter, zones};
use crate::{Group, LatePolicy, Level, MAX_TITLE_BYTES};

const SUBJECT: &str = "course.toml";
/// The grading scheme that Canvas uses if a course enables letter grades but doesn't choose a scheme
/// (`default_grading_standard`).
const DEFAULT_SCHEME: &str = r#"[["A",0.94],["A-",0.9],["B+",0.87],["B",0.84],["B-",0.8],["C+",0.77],["C",0.74],
    ["C-",0.7],["D+",0.67],["D",0.64],["D-",0.61],["F",0]]"#;

impl<R: Read + Seek> Converter<R> {
    pub(super) fn read_settings(&mut self, manifest: &Element, settings: &Element) {
        let titles = manifest.child("metadata").map_or_default(|metadata| metadata.descendants("title"));
        let listed = values::title(titles.first().map_or("", |title| title.value("string")), "Course");
        let about = &mut self.course.about;
        about.title = values::title(settings.value("title"), &listed);
        about.code = values::title(settings.value("course_code"), &about.title);
        about.slug = values::slug(&about.code, "course");
        let zone = settings.value("time_zone");
        match zones::iana_name(zone) {
            Some(name) => about.time_zone = name,
            None if zone.is_empty() => {}
            None => self.notes.left_out(SUBJECT, format!("the time zone {} is unknown", values::quoted(zone))),
        }
        let tabs: Vec<Value> = serde_json::from_str(settings.value("tab_configuration")).unwrap_or_default();
        self.hidden_tabs =
            tabs.iter().filter(|tab| tab["hidden"] == true).filter_map(|tab| tab["id"].as_i64()).collect();
        self.read_scheme(settings);
        self.read_late_policy();
    }

    fn read_scheme(&mut self, settings: &Element) {
        let standards = self.settings_file("grading_standards.xml");
        let is_enabled = flag(settings, "grading_standard_enabled");
        let chosen = settings.value("grading_standard_identifier_ref");
        let mut data = None;
        for standard in &standards.children {
            if is_enabled && standard.attribute("identifier") == chosen {
                data = Some(standard.value("data"));
            } else {
                let subject = values::quoted(standard.value("title"));
                self.notes.left_out(&subject, "the course grade doesn't use this grading scheme");
            }
        }
        if !is_enabled {
            return;
        }
        let is_default = chosen.is_empty() && matches!(settings.value("grading_standard_id"), "" | "0");
        match data.or(is_default.then_some(DEFAULT_SCHEME)).map(parse_scheme) {
            Some(Ok(levels)) => self.course.policy.levels = levels,
            Some(Err(error)) => self.notes.left_out(SUBJECT, format!("the grading scheme is not valid: {error}")),
            None => self.notes.left_out(SUBJECT, "the grading scheme belongs to the institution, and was not exported"),
        }
    }

    fn read_late_policy(&mut self) {
        let late = self.settings_file("late_policy.xml");
        let value = |name: &str| flag(&late, &format!("{name}_enabled")).then(|| values::percent(late.value(name)));
        let policy = &mut self.course.policy;
        policy.missing = value("missing_submission_deduction").map(|deduction| 10_000 - deduction);
        policy.late = value("late_submission_deduction").filter(|deduct| *deduct > 0).map(|deduct| LatePolicy {
            deduct,
            every: if late.value("late_submission_interval") == "hour" { "hour" } else { "day" }.into(),
            floor: value("late_submission_minimum_percent").unwrap_or(0),
        });
    }

    /// Converts the assignment groups. Returns a map from each group's Canvas identifier to its new slug.
    pub(super) fn read_groups(&mut self, settings: &Element) -> HashMap<String, String> {
        let file = self.settings_file("assignment_groups.xml");
        let mut listed: Vec<&Element> = file.children.iter().collect();
        listed.sort_by_key(|group| group.value("position").parse::<u32>().unwrap_or(u32::MAX));
        // Canvas exports group weights even if weighting is turned off. A partial export lacks that setting, so assume
        // that weighting is on.
        let is_weighted = settings.children.is_empty() || settings.value("group_weighting_scheme") == "percent";
        let mut slugs = HashMap::new();
        for element in listed {
            let name = values::title(element.value("title"), "Assignments");
            let mut group = Group { slug: self.names.groups.slug(&name, "group"), name, ..Group::default() };
            let weight = values::percent(element.value("group_weight"));
            if is_weighted {
                group.weight = weight;
            } else if weight > 0 {
                self.notes.left_out(SUBJECT, "the groups' weights, because weighting was turned off in Canvas");
            }
            for rule in element.descendants("rule") {
                let count = rule.value("drop_count").parse::<u32>().unwrap_or(0).min(1_000);
                match (rule.value("drop_type"), self.targets.by_id.get(rule.value("identifierref"))) {
                    ("drop_lowest", _) => group.drop_lowest = count,
                    ("drop_highest", _) => group.drop_highest = count,
                    ("never_drop", Some(Target::Task(task))) => group.never_drop.push(self.tasks[*task].slug.clone()),
                    _ => {}
                }
            }
            slugs.insert(element.attribute("identifier").to_owned(), group.slug.clone());
            self.course.groups.push(group);
        }
        let total: u64 = self.course.groups.iter().map(|group| u64::from(group.weight)).sum();
        if total > 10_000 {
            let message = "the weights add up to more than 100 %, and Lectern scales them to 100 %; set `bonus = true` \
                           on a group that is extra credit";
            self.notes.changed(SUBJECT, message);
        }
        slugs
    }
}

/// Parses a grading scheme: a list of grade names, each with its minimum score as a fraction.
fn parse_scheme(data: &str) -> Result<Vec<Level>, String> {
    let rows: Vec<(String, serde_json::Number)> = serde_json::from_str(data).map_err(|error| error.to_string())?;
    // `values::points` parses 0.94 as 9400 ten-thousandths. `Percent` stores 94 % as 9400 too, so no scaling is needed.
    let level = |(name, from): &(String, serde_json::Number)| scheme::Level {
        name: values::line(name, MAX_TITLE_BYTES),
        from: Percent(values::points(&from.to_string())),
    };
    let mut levels: Vec<scheme::Level> = rows.iter().map(level).collect();
    if let Some(lowest) = levels.last_mut() {
        lowest.from = Percent(0);
    }
    let scheme = Scheme::new(levels).map_err(|error| error.to_string())?;
    let level = |it: &scheme::Level| Level { name: it.name.clone(), from: u32::try_from(it.from.0).unwrap_or(0) };
    Ok(scheme.levels().iter().map(level).collect())
}
