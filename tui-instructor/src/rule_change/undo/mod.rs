//! Names the commands that undo a change of rules. They are built from the stored rules, before the change is sent.

mod line;
mod settings;

use lectern_frontend::features::grading::rubric;
use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{OptionalRead as _, Result, Session};
use lectern_frontend::text::format::rfc3339;
use lectern_proto::v1::rule_change::Request;
use lectern_proto::v1::{self, RegradeRule};

use self::line::Line;
use super::Impact;
use crate::ui::names;

/// Says how to bring back the scores that `writes` will lower or hide. Returns nothing if there are none.
pub(super) async fn advice(writes: &[Request], impact: Option<&Impact>, session: &Session) -> Vec<String> {
    let Some(impact) = impact else { return Vec::new() };
    if (impact.down == 0 && impact.warnings.is_empty()) || session.screen().is_some() {
        return Vec::new();
    }

    let mut advice = Vec::new();
    for write in writes.iter().rev() {
        let lines =
            Box::pin(commands(write, session)).await.or_warn("the rules before this change").unwrap_or_default();
        if lines.is_empty() {
            advice.push(without_command(write));
        }

        // The scores that rise now would be frozen by the undo.
        let needs_consent = impact.up > 0 && !matches!(write, Request::GiveUnits(_));
        for (index, line) in lines.into_iter().enumerate() {
            let label = if index == 0 { "To undo this" } else { "    and then" };
            advice.push(format!("{label}: {}", if needs_consent { line.word("--lower") } else { line }));
        }
    }
    advice.dedup();
    advice
}

/// Returns the advice for a write that no single command undoes.
pub(super) fn without_command(write: &Request) -> String {
    match write {
        Request::RerunChecks(_) | Request::RecalculateGrades(_) => "To give a score back, use `grade set`.".into(),
        _ => format!(
            "To undo this, restore the earlier setting. `audit list {}` lists the changes.",
            super::course(write)
        ),
    }
}

async fn commands(write: &Request, session: &Session) -> Result<Vec<Line>> {
    let course = super::course(write);
    let line = match write {
        Request::UpdateAssignment(it) => return settings::of_assignment(it, session).await,
        Request::UpdateAssignmentGroup(it) => return settings::of_group(it, session).await,
        Request::UpdateGradingPolicy(it) => return settings::of_policy(it, session).await,
        Request::UpdateCourse(it) => return settings::of_course(it, session).await,
        Request::RegradeItem(it) => return of_regrade(it, session).await,
        Request::SetTeam(it) => return of_team(course, &it.team_set, &it.team, &it.members, session).await,
        Request::DeleteTeam(it) => return of_team(course, &it.team_set, &it.team, &[], session).await,
        Request::UpdateEnrollment(it) if it.section.is_some() => return of_move(it, session).await,
        Request::SetOverride(it) => of_extension(it, session).await?,
        Request::SetRubric(it) => of_rubric(&AssignmentRef::new(course, &it.assignment), session).await?,
        Request::SetQuiz(it) => of_quiz(&AssignmentRef::new(course, &it.assignment), session).await?,
        Request::GiveUnits(it) => {
            let units = it.units.saturating_neg().to_string();
            Line::new("allowance give", course).word(&it.user).word(&units).flag("allowance", &it.allowance)
        }
        _ => return Ok(Vec::new()),
    };
    Ok(vec![line.reason()])
}

async fn of_extension(request: &v1::SetOverrideRequest, session: &Session) -> Result<Line> {
    let hw = AssignmentRef::new(&request.course, &request.assignment);
    let is_target = |it: &v1::Override| {
        it.student.as_ref().map_or(it.section == request.section, |student| names::is_named(student, &request.user))
    };
    let extensions = session.list(hw.request::<v1::ListOverridesRequest>()).await?;
    let stored = extensions.into_iter().find(is_target);

    let (flag, name) = if request.user.is_empty() { ("section", &request.section) } else { ("student", &request.user) };
    let Some(old) = stored.and_then(|it| it.settings) else {
        return Ok(Line::new("extend delete", &hw.to_string()).flag(flag, name));
    };

    let present = extension_flags(&request.settings.unwrap_or_default());
    let changed = extension_flags(&old).into_iter().filter(|it| !present.contains(it));
    let line = Line::new("extend set", &hw.to_string()).flag(flag, name);
    Ok(changed.fold(line, |line, (name, value)| line.flag(name, &value)))
}

fn extension_flags(settings: &v1::OverrideSettings) -> [(&'static str, String); 7] {
    let date = |date: Option<v1::OverriddenDate>| match date {
        None => "assignment".to_owned(),
        Some(date) => date.at_ms.map_or_else(|| "none".to_owned(), rfc3339),
    };
    [
        ("opens", date(settings.unlock)),
        ("due", date(settings.due)),
        ("closes", date(settings.lock)),
        ("extra-attempts", settings.extra_attempts.to_string()),
        ("extra-time", format!("{}s", settings.extra_seconds)),
        ("excused", settings.excused.to_string()),
        ("admitted", settings.admitted.to_string()),
    ]
}

async fn of_rubric(hw: &AssignmentRef, session: &Session) -> Result<Line> {
    let criteria = rubric::get(hw, session).await?.criteria;
    if criteria.is_empty() {
        return Ok(Line::new("rubric delete", &hw.to_string()));
    }
    Ok(Line::new("rubric set", &hw.to_string()).word("-").input(lectern_course::questions::write_rubric(&criteria)))
}

async fn of_quiz(hw: &AssignmentRef, session: &Session) -> Result<Line> {
    let settings = quiz::get(hw, session).await?.quiz.and_then(|quiz| quiz.settings).unwrap_or_default();
    Ok(Line::new("quiz edit", &hw.to_string())
        .flag("file", "-")
        .input(lectern_course::questions::write_quiz(&settings)))
}

/// Takes back all regrades of the question, and repeats the earlier ones.
async fn of_regrade(request: &v1::RegradeItemRequest, session: &Session) -> Result<Vec<Line>> {
    let hw = AssignmentRef::new(&request.course, &request.assignment);
    let earlier = quiz::get(&hw, session).await?.quiz.unwrap_or_default().regrades;
    let line = || Line::new("quiz regrade", &hw.to_string());
    if !request.topic.is_empty() {
        let reset = line().flag("topic", &request.topic).word("--as-it-says").reason();
        return Ok(if earlier.is_empty() { vec![reset] } else { Vec::new() });
    }

    let item = request.regrade.as_ref().map_or(0, |regrade| regrade.item);
    let line = || line().word(&item.to_string());
    let mut lines = vec![line().word("--as-it-says")];
    for regrade in earlier.iter().filter(|regrade| regrade.item == item) {
        let options: Vec<String> = regrade.options.iter().map(u32::to_string).collect();
        lines.push(match regrade.rule() {
            RegradeRule::FullPoints => line().word("--full-points"),
            RegradeRule::Drop => line().word("--drop"),
            // The question may have changed since, and `--new-key` takes only its current key.
            RegradeRule::NewKey => return Ok(Vec::new()),
            _ if options.is_empty() => line().flag("also-accept", &regrade.text),
            _ => line().flag("also-right", &options.join(",")),
        });
    }
    Ok(lines.into_iter().map(Line::reason).collect())
}

/// Restores the team called `name`, and the teams that its new `members` leave.
async fn of_team(course: &str, team_set: &str, name: &str, members: &[String], session: &Session) -> Result<Vec<Line>> {
    let is_named = |team: &v1::Team| team.team_id == name || team.name.eq_ignore_ascii_case(name);
    let is_moved = |person: &v1::PersonRef| members.iter().any(|member| names::is_named(person, member));

    let request = v1::ListTeamsRequest { course: course.into(), team_set: team_set.into(), ..Default::default() };
    let mut stored = session.list(request).await?;
    stored.retain(|team| is_named(team) || team.members.iter().any(is_moved));
    if !stored.iter().any(is_named) {
        stored.push(v1::Team { name: name.into(), ..Default::default() });
    }
    stored.sort_by_key(|team| !is_named(team));

    let restore = |team: &v1::Team| {
        let line = Line::new("team set", course).word(team_set).word(&team.name);
        team.members.iter().fold(line, |line, member| line.word(&member.username))
    };
    Ok(stored.iter().map(restore).collect())
}

async fn of_move(request: &v1::UpdateEnrollmentRequest, session: &Session) -> Result<Vec<Line>> {
    let student = v1::GetStudentRequest { course: request.course.clone(), user: request.user.clone() };
    let old = session.call(student).await?.enrollment.unwrap_or_default();
    if old.section.is_empty() {
        return Ok(Vec::new());
    }

    let line = Line::new("roster move", &request.course).word(&request.user).word(&old.section);
    Ok(vec![old.more_sections.iter().fold(line, |line, section| line.word(section)).reason()])
}
