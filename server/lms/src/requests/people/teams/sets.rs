//! Manages team sets, teams and their members.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{AssignmentRecord, TeamJoin, TeamRecord, TeamSetRecord, Words};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::policy;
use crate::records::quizzes::draw::Draw;
use crate::records::team::{self, find_set, team, team_in_set, to_proto};
use crate::requests::people::teams::open_work::OpenWork;
use crate::requests::people::teams::unshared;
use crate::rules::quizzes::exams;
use crate::rules::{audit, deadline_sweep};
use crate::store::phrases::{Value, audit_messages, names};
use crate::store::refusal::check_revision;

/// Creates an empty team set.
pub(crate) fn create_team_set(
    tx: &mut Tx<'_, '_>,
    request: &v1::CreateTeamSetRequest,
) -> Result<v1::CreateTeamSetResponse> {
    let access = open_for_change(&tx.view(), &request.course)?;
    validate::slug("name", &request.name)?;
    let sets = team::sets(tx.store, access.course.id())?;
    if sets.iter().any(|set| set.name == request.name) {
        return refuse(because::team_set_exists(&access.course.slug, &request.name));
    }
    if sets.len() >= limits::TEAM_SETS {
        return refuse(because::too_many_team_sets(&limits::TEAM_SETS));
    }
    let set = TeamSetRecord {
        set_id: tx.ids.next_id(),
        course_id: access.course.course_id.clone(),
        name: request.name.clone(),
        max_size: checked_size(request.max_size)?,
        self_sign_up: request.self_sign_up,
        teams: 0,
    };
    put_set(tx, &set);
    write_audit(tx, &access, "team-set.create", &set.name, &"", &describe_set(&set));
    Ok(v1::CreateTeamSetResponse { team_set: Some(set_to_proto(&tx.view(), &access, set)?) })
}

/// Changes a set's maximum team size, or whether students can join teams themselves.
pub(crate) fn update_team_set(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateTeamSetRequest,
) -> Result<v1::UpdateTeamSetResponse> {
    let access = open_for_change(&tx.view(), &request.course)?;
    let before = find_set(tx.store, &access.course, &request.team_set)?;
    let mut set = before.clone();
    if let Some(size) = request.max_size {
        set.max_size = checked_size(size)?;
    }
    set.self_sign_up = request.self_sign_up.unwrap_or(before.self_sign_up);
    if set != before {
        put_set(tx, &set);
        write_audit(tx, &access, "team-set.update", &set.name, &describe_set(&before), &describe_set(&set));
    }
    Ok(v1::UpdateTeamSetResponse { team_set: Some(set_to_proto(&tx.view(), &access, set)?) })
}

/// Deletes a team set and its teams. Refuses if an assignment uses the set.
pub(crate) fn delete_team_set(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteTeamSetRequest,
) -> Result<v1::DeleteTeamSetResponse> {
    let access = open_for_change(&tx.view(), &request.course)?;
    let set = find_set(tx.store, &access.course, &request.team_set)?;
    let course_id = access.course.id();
    let assignments = tx.store.scan(tables::Assignments, course_id, usize::MAX)?;
    if let Some(assignment) = assignments.iter().find(|it| uses_team_set(it, &set) && !it.deleted) {
        return refuse(because::team_set_in_use(&assignment.slug, &set.name));
    }
    tx.delete_prefix(tables::Teams, &*set.set_id)?;
    tx.delete_prefix(tables::TeamsByName, &*set.set_id)?;
    tx.delete_prefix(tables::TeamsByMember, &*set.set_id)?;
    tx.delete(tables::TeamSets, (course_id, &set.set_id));
    emit_team_event(tx, &set);
    write_audit(tx, &access, "team-set.delete", &set.name, &describe_set(&set), &"");
    Ok(v1::DeleteTeamSetResponse {})
}

/// Returns the course's team sets, each with the caller's own team.
pub fn list_team_sets(view: &View<'_>, request: &v1::ListTeamSetsRequest) -> Result<v1::ListTeamSetsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let mut team_sets = Vec::new();
    for set in team::sets(view.store, access.course.id())? {
        let unshared_work = unshared::of_caller(view, &access, &set.set_id)?;
        team_sets.push(v1::TeamSet { unshared_work, ..set_to_proto(view, &access, set)? });
    }
    Ok(v1::ListTeamSetsResponse { team_sets })
}

/// Returns a page of a set's teams. Anyone in the course can call this.
pub fn list_teams(view: &View<'_>, request: &v1::ListTeamsRequest) -> Result<v1::ListTeamsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let set = find_set(view.store, &access.course, &request.team_set)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let rows = (tables::Teams, &*set.set_id, Order::Ascending);
    let (teams, next_page_token) = paging::scan(view.store, rows, &page, |team: TeamRecord| {
        let shown = to_proto(view.store, &access, &team)?;
        // A TA who is limited to some sections only sees teams with a member in those sections.
        let hidden = access.is_limited() && shown.members.is_empty();
        Ok((!hidden).then_some(shown))
    })?;
    Ok(v1::ListTeamsResponse { teams, next_page_token })
}

/// Replaces a team's members, creating the team if it doesn't exist.
pub(crate) fn set_team(tx: &mut Tx<'_, '_>, request: &v1::SetTeamRequest) -> Result<v1::SetTeamResponse> {
    let access = open_for_change(&tx.view(), &request.course)?;
    let set = find_set(tx.store, &access.course, &request.team_set)?;
    if request.members.len() > limits::TEAM_SIZE as usize {
        return refuse(because::too_many_team_members(&limits::TEAM_SIZE));
    }
    let current = find(tx.store, &set, request.team.trim())?.unwrap_or_default();
    let mut members = BTreeSet::new();
    for name in &request.members {
        members.insert(resolve_member(tx.store, &access, &current, name)?);
    }
    let before = get_or_create_team(tx, &set, &request.team)?;
    require_revision(tx.store, &before, request.base_revision)?;
    let before_members = before.member_user_ids.iter();
    let mut moves: BTreeMap<String, Option<String>> =
        before_members.filter(|user_id| !members.contains(*user_id)).map(|user_id| (user_id.clone(), None)).collect();
    moves.extend(members.into_iter().map(|user_id| (user_id, Some(before.team_id.clone()))));
    move_members(tx, &access, &set, &moves)?;
    let after = team(tx.store, &set.set_id, &before.team_id)?.unwrap_or_default();
    let (old_members, new_members) = (member_names(tx.store, &before)?, member_names(tx.store, &after)?);
    write_audit(tx, &access, "team.set", &format!("{}/{}", set.name, after.name), &old_members, &new_members);
    Ok(v1::SetTeamResponse { team: Some(to_proto(tx.store, &access, &after)?) })
}

/// Resolves `name` to the user id of a student. Also accepts an existing member who has left the course, so that staff
/// can edit the team without removing that member.
fn resolve_member(store: &dyn Store, access: &CourseAccess, team: &TeamRecord, name: &str) -> Result<String> {
    let user_id = lookup::user(store, name)?.and_then(|record| record.user).unwrap_or_default().user_id;
    if team.member_user_ids.contains(&user_id) {
        return Ok(user_id);
    }
    Ok(enrollment::require_student(store, access, name)?.user_id)
}

/// Refuses the request if the team has changed since `base_revision`.
fn require_revision(store: &dyn Store, team: &TeamRecord, base_revision: Option<u64>) -> Result<()> {
    check_revision(base_revision, team.revision, || {
        let members =
            if team.member_user_ids.is_empty() { names::nobody() } else { member_names(store, team)?.to_words() };
        Ok(because::team_changed(&team.name, &members))
    })
}

/// Deletes a team. Refuses if the team has started working.
pub(crate) fn delete_team(tx: &mut Tx<'_, '_>, request: &v1::DeleteTeamRequest) -> Result<v1::DeleteTeamResponse> {
    let access = open_for_change(&tx.view(), &request.course)?;
    let set = find_set(tx.store, &access.course, &request.team_set)?;
    let team = require_team(tx.store, &set, &request.team)?;
    if team.began {
        return refuse(because::team_has_worked(&team.name));
    }
    move_members(tx, &access, &set, &team.member_user_ids.iter().map(|user_id| (user_id.clone(), None)).collect())?;
    tx.delete(tables::Teams, (&set.set_id, &team.team_id));
    tx.delete(tables::TeamsByName, (&set.set_id, &team.name.to_lowercase()));
    put_set(tx, &TeamSetRecord { teams: set.teams.saturating_sub(1), ..set.clone() });
    let old_members = member_names(tx.store, &team)?;
    write_audit(tx, &access, "team.delete", &format!("{}/{}", set.name, team.name), &old_members, &"");
    Ok(v1::DeleteTeamResponse {})
}

/// Randomly assigns all students who have no team to new teams.
pub(crate) fn draw_teams(tx: &mut Tx<'_, '_>, request: &v1::DrawTeamsRequest) -> Result<v1::DrawTeamsResponse> {
    let access = open_for_change(&tx.view(), &request.course)?;
    let set = find_set(tx.store, &access.course, &request.team_set)?;
    if !(1..=limits::TEAM_SIZE).contains(&request.size) {
        return refuse(because::bad_team_size(&limits::TEAM_SIZE));
    }
    let (mut unassigned, course_id) = (Vec::new(), access.course.id());
    paging::each(&*tx.store, tables::Enrollments, course_id, usize::MAX, |enrollment| {
        let has_team = tx.store.contains(tables::TeamsByMember, (&set.set_id, enrollment.user_id()))?;
        if enrollment::is_current_student(&enrollment) && !has_team {
            unassigned.push(enrollment.user_id);
        }
        Ok(())
    })?;
    Draw::new(&*tx.store, &tx.context, &set.set_id, UserId::EMPTY, 0)?.shuffle(&mut unassigned);
    let count = unassigned.len().div_ceil(request.size as usize);
    let (mut team_ids, mut number) = (Vec::with_capacity(count), set.teams);
    while team_ids.len() < count {
        number += 1;
        let name = format!("Team {number}");
        if find(tx.store, &set, &name)?.is_none() {
            team_ids.push(get_or_create_team(tx, &set, &name)?.team_id);
        }
    }
    // Assign students round-robin, so that team sizes differ by at most one.
    let moves =
        unassigned.iter().zip(team_ids.iter().cycle()).map(|(user_id, team)| (user_id.clone(), Some(team.clone())));
    move_members(tx, &access, &set, &moves.collect())?;
    let (teams, students) = (saturating_u32(count), saturating_u32(unassigned.len()));
    write_audit(tx, &access, "team.draw", &set.name, &"", &audit_messages::teams_drawn(&students, &teams));
    Ok(v1::DrawTeamsResponse { teams, students })
}

pub(crate) fn saturating_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// Adds the calling student to a team, creating the team if it doesn't exist.
///
/// Once a team has submitted, only staff can add members. Students can still join a team that has only saved a draft.
/// They can't leave again, because they may have read the draft.
pub(crate) fn join_team(tx: &mut Tx<'_, '_>, request: &v1::JoinTeamRequest) -> Result<v1::JoinTeamResponse> {
    let (access, set) = open_for_sign_up(tx, &request.course, &request.team_set)?;
    let user_id = tx.actor.user_id().to_owned();
    exams::require_no_running_exam(&*tx.store, &user_id)?;
    let team = get_or_create_team(tx, &set, &request.team)?;
    if !team.member_user_ids().any(|member| member == user_id) {
        if !team.only_drafts {
            require_not_started(&team)?;
        }
        let max_size = if set.max_size == 0 { limits::TEAM_SIZE } else { set.max_size };
        if active_member_count(tx.store, &set, &team)? >= max_size as usize {
            return refuse(because::team_full(&team.name, &set.name, &max_size));
        }
        if let Some(previous_team) = team_in_set(tx.store, &set.set_id, &user_id)? {
            require_not_started(&previous_team)?;
        }
        move_members(tx, &access, &set, &BTreeMap::from([(user_id.into(), Some(team.team_id.clone()))]))?;
    }
    let team = crate::records::team::team(tx.store, &set.set_id, &team.team_id)?.unwrap_or_default();
    Ok(v1::JoinTeamResponse { team: Some(to_proto(tx.store, &access, &team)?) })
}

/// Returns the number of members who count towards the set's maximum team size. Members who have left the course don't
/// count.
fn active_member_count(store: &dyn Store, set: &TeamSetRecord, team: &TeamRecord) -> Result<usize> {
    let mut taken = team.member_user_ids.len();
    for user_id in team.member_user_ids() {
        let enrollment = enrollment::find(store, set.course_id(), user_id)?;
        taken -= usize::from(!enrollment.as_ref().is_some_and(enrollment::is_graded_student));
    }
    Ok(taken)
}

/// Removes the calling student from their team. Refuses if the team has started working.
pub(crate) fn leave_team(tx: &mut Tx<'_, '_>, request: &v1::LeaveTeamRequest) -> Result<v1::LeaveTeamResponse> {
    let (access, set) = open_for_sign_up(tx, &request.course, &request.team_set)?;
    let user_id = tx.actor.user_id().to_owned();
    let Some(team) = team_in_set(tx.store, &set.set_id, &user_id)? else {
        return refuse(because::in_no_team(&set.name));
    };
    require_not_started(&team)?;
    move_members(tx, &access, &set, &BTreeMap::from([(user_id.into(), None)]))?;
    Ok(v1::LeaveTeamResponse {})
}

fn require_not_started(team: &TeamRecord) -> Result<()> {
    if !team.began {
        return Ok(());
    }
    refuse(because::team_has_begun(&team.name))
}

/// Checks that the caller may change the course's teams. This requires a staff member who can see all sections.
pub(super) fn open_for_change(view: &View<'_>, course: &str) -> Result<CourseAccess> {
    let access = view.course(course, Role::Staff)?;
    access.require_open()?;
    if access.is_limited() {
        return refuse(because::teams_need_all_sections());
    }
    Ok(access)
}

fn open_for_sign_up(tx: &Tx<'_, '_>, course: &str, set: &str) -> Result<(CourseAccess, TeamSetRecord)> {
    let access = tx.course(course, Role::Student)?;
    let set = find_set(&*tx.store, &access.course, set)?;
    if !set.self_sign_up {
        return refuse(because::teams_by_staff(&set.name));
    }
    Ok((access, set))
}

fn checked_size(size: u32) -> Result<u32> {
    if size <= limits::TEAM_SIZE {
        return Ok(size);
    }
    refuse(because::team_size_limit(&limits::TEAM_SIZE))
}

pub(crate) fn find(store: &dyn Store, set: &TeamSetRecord, name: &str) -> StoreResult<Option<TeamRecord>> {
    match store.get_raw(tables::TeamsByName, (&set.set_id, &name.to_lowercase()))? {
        Some(team_id) => team(store, &set.set_id, &String::from_utf8_lossy(&team_id)),
        None => Ok(None),
    }
}

fn require_team(store: &dyn Store, set: &TeamSetRecord, name: &str) -> Result<TeamRecord> {
    find(store, set, name)?.ok_or_else(|| because::no_team(&name, &set.name).into())
}

/// Returns the team with the given name, creating it if it doesn't exist.
pub(crate) fn get_or_create_team(tx: &mut Tx<'_, '_>, set: &TeamSetRecord, name: &str) -> Result<TeamRecord> {
    let name = validate::line(&names::the_team_name(), name)?;
    if let Some(team) = find(tx.store, set, &name)? {
        return Ok(team);
    }
    let mut set: TeamSetRecord =
        tx.store.get(tables::TeamSets, (set.course_id(), &set.set_id))?.unwrap_or_else(|| set.clone());
    if set.teams >= limits::TEAMS_PER_SET {
        return refuse(because::too_many_teams(&limits::TEAMS_PER_SET));
    }
    set.teams += 1;
    put_set(tx, &set);
    let team = TeamRecord { team_id: tx.ids.next_id(), name, ..TeamRecord::default() };
    tx.put_raw(tables::TeamsByName, (&set.set_id, &team.name.to_lowercase()), team.team_id.clone().into_bytes());
    tx.put(tables::Teams, (&set.set_id, &team.team_id), &team);
    Ok(team)
}

/// Moves students between the teams of a set. `moves` maps each user id to the new team's id, or to `None` for no team.
/// A student is in at most one team per set.
pub(crate) fn move_members(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    set: &TeamSetRecord,
    moves: &BTreeMap<String, Option<String>>,
) -> Result<()> {
    let has_extensions = |it: &AssignmentRecord| it.overrides > 0 && uses_team_set(it, set);
    let mut former_members = BTreeSet::new();
    for user_id in moves.keys() {
        let former_team = team_in_set(tx.store, &set.set_id, UserId::new(user_id))?.unwrap_or_default();
        former_members.extend(former_team.member_user_ids().map(UserId::to_owned));
    }
    let open_work = OpenWork::read(tx, &access.course, &former_members, has_extensions)?;
    let mut changed: BTreeMap<String, TeamRecord> = BTreeMap::new();
    let mut students: BTreeSet<UserIdBuf> = BTreeSet::new();
    for (user_id, to) in moves {
        let key = (&*set.set_id, UserId::new(user_id));
        let from = tx.store.get_raw(tables::TeamsByMember, key)?.map(|id| String::from_utf8_lossy(&id).into_owned());
        if from == *to {
            continue;
        }
        students.insert(UserIdBuf::new(user_id.clone()));
        for team_id in [&from, to].into_iter().flatten() {
            if !changed.contains_key(team_id) {
                let team = team(tx.store, &set.set_id, team_id)?.unwrap_or_default();
                changed.insert(team_id.clone(), team);
            }
        }
        if let Some(team) = from.as_ref().and_then(|id| changed.get_mut(id)) {
            team.member_user_ids.retain(|member| member != user_id);
            team.joins.retain(|join| join.user_id != *user_id);
        }
        match to.as_ref().and_then(|id| changed.get_mut(id)) {
            Some(team) => {
                team.member_user_ids.push(user_id.clone());
                team.member_user_ids.sort();
                team.joins.push(TeamJoin { user_id: user_id.clone(), at_ms: tx.now_ms() });
                tx.put_raw(tables::TeamsByMember, key, team.team_id.clone().into_bytes());
            }
            None => tx.delete(tables::TeamsByMember, key),
        }
    }
    for (team_id, mut team) in changed {
        if team.member_user_ids.len() > limits::TEAM_SIZE as usize {
            return refuse(because::team_would_be_too_large(&team.name, &limits::TEAM_SIZE));
        }
        team.revision += 1;
        tx.put(tables::Teams, (&set.set_id, &team_id), &team);
        students.extend(team.member_user_ids().map(UserId::to_owned));
    }
    emit_team_event(tx, set);
    // A member's extension applies to the whole team, so moving members can change deadlines.
    open_work.keep_open(tx, access)?;

    // Whether work is missing also depends on the team, if it submitted while a member was away.
    let scores_missing =
        policy::read(&*tx.store, set.course_id())?.policy.is_some_and(|it| it.missing_percent.is_some());
    let is_affected = |it: &AssignmentRecord| has_extensions(it) || (scores_missing && uses_team_set(it, set));
    deadline_sweep::sweep_assignments(tx, set.course_id(), Some(&students), is_affected)
}

fn uses_team_set(assignment: &AssignmentRecord, set: &TeamSetRecord) -> bool {
    assignment.settings.as_ref().is_some_and(|settings| settings.team_set == set.set_id)
}

fn put_set(tx: &mut Tx<'_, '_>, set: &TeamSetRecord) {
    tx.put(tables::TeamSets, (set.course_id(), &set.set_id), set);
    emit_team_event(tx, set);
}

/// Emits a team event. A command emits at most one, even if it changes many teams.
fn emit_team_event(tx: &mut Tx<'_, '_>, set: &TeamSetRecord) {
    if !tx.events.iter().any(|event| event.kind == EventKind::Team) {
        tx.event(EventKind::Team, set.course_id(), &set.set_id, Audience::Course);
    }
}

fn set_to_proto(view: &View<'_>, access: &CourseAccess, set: TeamSetRecord) -> StoreResult<v1::TeamSet> {
    let mine = team_in_set(view.store, &set.set_id, view.actor.user_id())?;
    Ok(v1::TeamSet {
        mine: mine.map(|team| to_proto(view.store, access, &team)).transpose()?,
        set_id: set.set_id,
        name: set.name,
        max_size: set.max_size,
        self_sign_up: set.self_sign_up,
        teams: set.teams,
        unshared_work: Vec::new(),
    })
}

fn member_names(store: &dyn Store, team: &TeamRecord) -> StoreResult<String> {
    let names = team.member_user_ids().map(|user_id| Ok(lookup::person(store, user_id)?.username));
    Ok(names.collect::<StoreResult<Vec<_>>>()?.join(", "))
}

fn describe_set(set: &TeamSetRecord) -> Words {
    match (set.self_sign_up, set.max_size) {
        (true, 0) => audit_messages::students_sign_up(),
        (false, 0) => audit_messages::made_by_staff(),
        (true, max_size) => audit_messages::students_sign_up_to(&max_size),
        (false, max_size) => audit_messages::made_by_staff_to(&max_size),
    }
}

pub(crate) fn write_audit(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    action: &str,
    name: &str,
    before: &dyn Value,
    after: &dyn Value,
) {
    let (course_id, subject) = (access.course.id(), format!("{} {name}", access.course.slug));
    audit::Entry::new(course_id, action, &subject).before(before).after(after).write(tx);
}
