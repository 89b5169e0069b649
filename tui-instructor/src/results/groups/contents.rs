//! What a group contains and what its weight does: the facts behind the form's live examples, and the change that creates
//! a group together with its assignments.

use lectern_client::Reason;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Query, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::format::percent_number;
use lectern_proto::v1::{self, EventKind};

use crate::results::policy::Policy;
use crate::rule_change::{self, Consent, ConsentArgs, RuleWrite, send_as_is};

/// 100%, in hundredths of a percent.
const WHOLE: i64 = 10_000;
/// The result in a group that the example starts from.
const EXAMPLE_PERCENT: i64 = 80;

#[derive(Clone, Debug, PartialEq)]
pub struct LoadContents {
    pub course: String,
}

/// A course's groups and assignments.
#[derive(Clone, Debug, Default)]
pub struct Contents {
    pub groups: Vec<v1::AssignmentGroup>,
    /// The assignments, each of which names its group.
    pub assignments: Vec<v1::Assignment>,
}

impl Query for LoadContents {
    type Output = Contents;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Contents> {
        let groups = Policy::of(&self.course).run(session).await?.groups;
        Ok(Contents { groups, assignments: session.list(v1::ListAssignmentsRequest::of(&self.course)).await? })
    }
}

impl Contents {
    /// Returns the groups that share the course grade, each with its weight.
    fn weighted(&self) -> impl Iterator<Item = (&str, i64)> {
        let all = self.groups.iter().filter_map(|group| Some((&*group.group_id, group.settings.as_ref()?)));
        all.filter(|(_, it)| it.weight > 0 && !it.bonus).map(|(id, it)| (id, it.weight.into()))
    }

    /// Says what a weight does to the course grade. `group_id` is empty for a new group.
    pub fn weight_example(&self, group_id: &str, weight: i64, is_bonus: bool) -> String {
        let earned = |share: i64| percent_number(share * EXAMPLE_PERCENT / 100);
        if is_bonus {
            return format!("{EXAMPLE_PERCENT}% in this group adds {}% to the course grade.", earned(weight));
        }

        let total = weight + self.weighted().filter(|(id, _)| *id != group_id).map(|(_, it)| it).sum::<i64>();
        let share = (weight * WHOLE + total / 2) / total;
        let example = format!("{EXAMPLE_PERCENT}% in this group earns {}% of the course grade.", earned(share));
        if total == WHOLE {
            return example;
        }
        format!(
            "The weights add up to {}%, so this counts as {}%.\n{example}",
            percent_number(total),
            percent_number(share)
        )
    }

    /// Says how many assignments would stop counting, if a new group with these settings took those in `picked`.
    pub fn uncounted_warning(&self, settings: &v1::AssignmentGroupSettings, picked: &[String]) -> Option<String> {
        let has_weights = self.weighted().next().is_some();
        let gets_weights = has_weights || (settings.weight > 0 && !settings.bonus);
        let is_weighted = |id: &str| {
            self.groups.iter().any(|it| it.group_id == id && it.settings.as_ref().is_some_and(|it| it.weight > 0))
        };
        let stops_counting = |assignment: &&v1::Assignment| {
            let Some(current) = assignment.settings.as_ref().filter(|it| it.points_possible > 0) else { return false };
            let counts = !has_weights || is_weighted(&current.group);
            let keeps_weight =
                if picked.contains(&assignment.slug) { settings.weight > 0 } else { is_weighted(&current.group) };
            counts && gets_weights && !keeps_weight
        };

        let count = self.assignments.iter().filter(stops_counting).count();
        let assignments = text::count(count as u64, "assignment", "assignments");
        (count > 0).then(|| format!("{assignments} would stop counting: only groups with a weight count."))
    }
}

/// Creates a group, and moves assignments into it.
#[derive(Clone, Debug, PartialEq)]
pub struct CreateFilled {
    pub create: v1::CreateAssignmentGroupRequest,
    /// An update for each of its assignments.
    pub moves: Vec<v1::UpdateAssignmentRequest>,
}

impl Change for CreateFilled {
    type Output = ();

    /// The writes are reviewed together, because the empty group alone would change other grades.
    async fn apply(self, session: &Session) -> Result<()> {
        let mut writes = vec![self.create.to_request()];
        writes.extend(self.moves.iter().map(RuleWrite::to_request));

        let user = rule_change::user(ConsentArgs::default(), session);
        let review = async {
            rule_change::review(&writes, Consent::default(), &user, session).await?.ok_or_else(rule_change::cancelled)
        };
        let plan = session.once(format!("review {writes:?}"), Box::pin(review)).await?;

        send_as_is(self.create, session).await?;
        for mut request in self.moves {
            request.set_lower(plan.lower);
            let advice = format!("the group was added, but {} and the rest are not in it yet", request.assignment);
            move_assignment(request, session).await.map_err(|error| error.if_refused(&advice))?;
        }
        Ok(())
    }
}

/// Puts an assignment into a group. If somebody has edited it meanwhile, keeps their edit, because the group exists
/// already and must get its contents.
async fn move_assignment(request: v1::UpdateAssignmentRequest, session: &Session) -> Result<()> {
    match send_as_is(request.clone(), session).await {
        Err(error) if error.has_reason(Reason::StaleRevision) => {}
        other => return other.map(drop),
    }

    let latest = assignment::get(&AssignmentRef::new(&request.course, &request.assignment), session).await?;
    let group = request.settings.as_ref().map_or_default(|settings| settings.group.clone());
    let settings = v1::AssignmentSettings { group, ..latest.settings.unwrap_or_default() };
    let request = v1::UpdateAssignmentRequest { settings: Some(settings), revision: latest.revision, ..request };
    send_as_is(request, session).await.map(drop)
}
