//! The screen that lists a course's rules for late work. It has one form for editing a rule, and another for the
//! course's allowances (such as late days), weekends and holidays.

use lectern_grading::late_rule::LATE_DAYS;
use lectern_grading::late_text;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::balances::Balances;
use super::keys::{BALANCES, LATE_RULES_SCOPE, LATE_SETTINGS};
use crate::app::effects::{Change, Effect, Message, Read};
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::deadlines::late_rules::{LateRules, Owner, format_holidays, format_weekend, parse_holidays, parse_weekend};
use crate::legacy::form::{FieldError, FormScreen};
use crate::legacy::listing::{Listing, Rows, screen_of};
use crate::ui::fields::{check_number, number, reason, split_names};
use crate::ui::keys::DELETE;

/// Lists the course, its groups and its assignments, each with the late rule that applies.
pub struct LateRuleList {
    /// The course's short name.
    pub course: String,
}

/// A row for the course, an assignment group or an assignment.
pub struct Row {
    owner: Owner,
    /// Where the late rule is inherited from, such as `the course` or `group labs`. `None` if it isn't inherited.
    inherited_from: Option<String>,
    description: String,
}

impl Listing for LateRuleList {
    type Row = Row;
    type Value = Box<LateRules>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Assignment, v1::EventKind::Grading];
    const DELETED_MESSAGE: &'static str = "Late rule removed.";

    fn scope(&self) -> &'static Scope {
        &LATE_RULES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let columns = vec![
            Column::new("for", Width::Fixed(18), |row: &Row, _| Line::raw(row.owner.name())),
            Column::new("late work", Width::Fill(1), |row: &Row, ctx| match &row.inherited_from {
                Some(source) if row.owner.retake().is_some() => Line::raw(format!("as in {source}; a retake")),
                Some(source) => Line::styled(format!("as in {source}"), ctx.theme.dim),
                None => Line::raw(row.description.clone()),
            }),
        ];
        let table = Table::new(columns, |row: &Row| row.owner.name(), "No late rules.");
        List::with_rows(table, "the late rules", |rules: &Self::Value| {
            let row = |owner: Owner| {
                let inherited_from = Some(rules.rule(&owner).1).filter(|it| *it != owner).map(|it| it.name());
                Row { description: rules.describe(&owner), inherited_from, owner }
            };
            rules.owners().into_iter().map(row).collect()
        })
    }

    fn title(&self) -> String {
        "late rules".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Late rules of {}", self.course)
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::LateRules(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::LateRules(rules) = message { Some(rules) } else { None }
    }

    fn form(&self, row: Option<&Row>, rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        Some(rule_form(rows.value()?, &row?.owner))
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let owner = &rows.selected().filter(|_| *action == DELETE)?.owner;
        let consequence = match owner {
            Owner::Course => "Nothing is deducted, unless a group or assignment has its own rule.",
            Owner::Group(_) => "The course's rule applies again.",
            Owner::Assignment(_) => "The rule of its group or of the course applies again.",
        };
        let question = format!("Remove the late rule of {}?", owner.name());
        let confirm = Confirm { question, consequence: consequence.into(), yes: "remove".into() };
        Some((confirm, rows.value()?.set_rule(owner, None, String::new())))
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        match *action {
            LATE_SETTINGS if rows.value().is_none() => Some("The rules are not loaded yet.".into()),
            DELETE => rows.selected()?.inherited_from.as_ref().map(|source| format!("This is the rule of {source}.")),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.value()) {
            (LATE_SETTINGS, Some(rules)) => cx.push(settings_form(rules)),
            (BALANCES, _) => cx.push(screen_of(Balances { course: self.course.clone() })),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(row) = rows.selected() else { return rows.view(area, canvas) };
        let whole = format!("Late work in {}: {}.", row.owner.name(), row.description);
        let lines: Vec<Line<'static>> = text::wrapped(&whole, area.width, canvas.ctx.theme.info).collect();
        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height / 2);
        let table = Rect { height: area.height - height, ..area };
        rows.view(table, canvas);
        canvas.lines(Rect { y: table.bottom(), height, ..area }, lines);
    }
}

/// Builds the form for editing a late rule. Each of `late_text::OPTIONS` gets a form field with the same name.
fn rule_form(rules: &LateRules, owner: &Owner) -> FormScreen {
    let (before, source) = rules.rule(owner);
    let policy = rules.policy();
    let named: Vec<&str> = policy.allowances.iter().map(|allowance| &*allowance.name).collect();
    let mut fields: Vec<Field> =
        late_text::options(&before).into_iter().map(|(name, value)| option_field(name, &named).value(&value)).collect();
    if matches!(owner, Owner::Assignment(_)) && !named.is_empty() {
        let retake = owner.retake();
        let choices = ["none"].iter().chain(&named).map(|name| (*name, *name));
        fields.push(Field::choice("retake", "Retake uses", choices).value(retake.map_or("none", |it| &it.allowance)));
        let units = retake.map_or(1, |it| it.units).to_string();
        fields.push(Field::text("retake-units", "… units").value(&units).check(check_number));
    }
    fields.push(reason());
    let (read, name, has_retakes) = (Read::LateRules(rules.course.clone()), owner.name(), !named.is_empty());
    let note = if source == *owner {
        "Only the latest step reached applies.".to_owned()
    } else {
        format!("This is the rule of {}. If you change it here, {name} gets its own.", source.name())
    };
    let (rules, owner) = (rules.clone(), owner.clone());
    FormScreen::new(format!("Late rule of {name}"), "the changed rule", Form::new(fields), move |form| {
        let mut rule = before.clone();
        for field in late_text::OPTIONS {
            let value = if is_typed(field) { form.text(field) } else { form.choice(field).to_owned() };
            late_text::set_option(&mut rule, field, &value).map_err(|message| FieldError { field, message })?;
        }
        let rule = Some(rule).filter(|rule| source == owner || *rule != before);
        let mut change = rules.set_rule(&owner, rule, form.text("reason"));
        if let Change::UpdateAssignment(v1::UpdateAssignmentRequest { settings: Some(settings), .. }) = &mut change
            && has_retakes
        {
            let retake = v1::Retake { allowance: form.choice("retake").into(), units: number(form, "retake-units") };
            settings.retake = Some(retake).filter(|retake| retake.allowance != "none");
        }
        Ok(change.into())
    })
    .on_conflict(read, move |message, _, _| {
        let Message::LateRules(Ok(latest)) = message else { return None };
        Some(rule_form(latest, &latest.owners().into_iter().find(|owner| owner.name() == name)?))
    })
    .note(note)
    .on_success(|_, cx| cx.toast(Tone::Good, "Late rule saved."))
}

/// Returns true if the option is edited in a text field, and false if it is picked from a list of choices.
fn is_typed(option: &str) -> bool {
    matches!(option, "steps" | "closes" | "unit" | "max-units" | "auto-extend")
}

fn option_field(name: &'static str, allowances: &[&str]) -> Field {
    let typed = |label: &str, hint: &str| {
        let check = move |typed: &str| late_text::set_option(&mut v1::LateRule::default(), name, typed);
        Field::list(name, label).hint(hint).check(check)
    };
    let allowance = |label: &str| {
        Field::choice(name, label, ["none", LATE_DAYS].iter().chain(allowances).map(|name| (*name, *name)))
    };
    let either = |label: &str, choices: [(&str, &str); 2]| Field::choice(name, label, choices);
    let yes_or_no = |label: &str| either(label, [("false", "no"), ("true", "yes")]);
    match name {
        "steps" => typed("Steps", "such as deduct=10,every=1d,floor=50; after=3d,cap=0"),
        "closes" => typed("Closes after", "from the due date: 0, 48h, 5wd (working days) or never"),
        "days" => either("Days", [("calendar", "all days"), ("working", "working days")]),
        "allowance" => allowance("Allowance"),
        "unit" => typed("… unit covers", "such as 1d or 1h"),
        "max-units" => typed("… at most", "units for one assignment; none: no limit"),
        "when-empty" => either("… when empty", [("deduct", "deduct"), ("refuse", "refuse the work")]),
        "team" => either("… in teams", [("each", "each pays alone"), ("all", "all must pay")]),
        "paid-on-time" => yes_or_no("… is on time").hint("paid work counts as on time in calculated columns"),
        "latest-counts" => yes_or_no("Latest counts").hint("a late attempt replaces one that was on time"),
        "requests" => yes_or_no("Students can ask").hint("for an extension, before the due date"),
        "auto-extend" => typed("… grant at once", "up to this much for each assignment, such as 24h, or none"),
        "auto-allowance" => allowance("… paid by"),
        _ => either("… a unit for", [("extension", "each extension"), ("day", "each day")]),
    }
}

/// Builds the form for editing the course's per-student allowances (such as late days), weekends and holidays.
fn settings_form(rules: &LateRules) -> FormScreen {
    let policy = rules.policy();
    let days = policy.days_off.clone().unwrap_or_default();
    let allowances: Vec<String> = policy.allowances.iter().map(|it| format!("{}={}", it.name, it.units)).collect();
    let form = Form::new([
        Field::text("days", "Late days").value(&policy.late_days.to_string()).check(check_number),
        Field::list("allowances", "Other allowances").value(&allowances.join(" ")).hint("such as retakes=2 tokens=4"),
        Field::list("weekend", "Weekend").value(&format_weekend(&days.weekend)),
        Field::list("holidays", "Holidays")
            .value(&format_holidays(&days.holidays))
            .hint("such as 2026-11-26 2026-12-21..2027-01-03"),
        reason(),
    ]);
    let (read, rules) = (Read::LateRules(rules.course.clone()), rules.clone());
    FormScreen::new("Allowances and days off", "the changed settings", form, move |form| {
        let error = |field| move |message| FieldError { field, message };
        let mut weekend = parse_weekend(&form.text("weekend")).map_err(error("weekend"))?;
        if weekend == [6, 7] {
            weekend.clear();
        }
        let holidays = parse_holidays(&form.text("holidays")).map_err(error("holidays"))?.into_iter().collect();
        let policy = v1::GradingPolicy {
            late_days: number(form, "days"),
            allowances: parse_allowances(&form.text("allowances")).map_err(error("allowances"))?,
            days_off: Some(v1::DaysOff { weekend, holidays }).filter(|days| *days != v1::DaysOff::default()),
            ..rules.policy()
        };
        Ok(Change::UpdateGradingPolicy(rules.set_policy(policy, form.text("reason"))).into())
    })
    .on_conflict(
        read,
        |message, _, _| {
            if let Message::LateRules(Ok(latest)) = message { Some(settings_form(latest)) } else { None }
        },
    )
    .note("Every student has these units. Weekends and holidays matter only to rules with working days.")
    .on_success(|_, cx| cx.toast(Tone::Good, "Allowances and days off saved."))
}

fn parse_allowances(typed: &str) -> Result<Vec<v1::Allowance>, String> {
    let allowance = |part: String| {
        let parsed = part.split_once('=').and_then(|(name, units)| Some((name.to_owned(), units.parse().ok()?)));
        let (name, units) = parsed.ok_or_else(|| format!("Write `{part}` as a name and a number: retakes=2."))?;
        Ok(v1::Allowance { name, units })
    };
    split_names(typed).into_iter().map(allowance).collect()
}
