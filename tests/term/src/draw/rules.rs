//! Draws changes to the rules in the middle of a term.

use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::grade_rule::How;

use super::syllabus::{GROUPS, WORK};
use super::{Author, Feature};
use crate::class::{DAY_MS, INSTRUCTOR, SECTIONS, TEAM_SET};
use crate::client;
use crate::term::Term;

impl Author {
    pub(super) fn edit_assignment(&mut self, term: &Term) -> Option<()> {
        if let Some(draft) = self.dice.any(&term.assignments(|it| !it.published)).filter(|_| self.dice.chance(25)) {
            let publishes = self.dice.chance(70);
            let body = client::edit(term, draft, false, |it| {
                if publishes { it.published = true } else { it.points_possible += 10 * POINT }
            })?;
            return self.send(INSTRUCTOR, body);
        }
        let assignment = self.cell(term, |_| true)?.assignment;
        let former = term.settings(assignment)?.points_possible;
        let kind = self.dice.below(20);
        let mut body = client::edit(term, assignment, false, |it| match kind {
            0..4 => it.points_possible = self.dice.pick(&[0, 10, 50, 50, 100, 100, 200]) * POINT,
            4 => it.points_for_submitting = !it.points_for_submitting,
            5 => it.post_manually = !it.post_manually,
            6 => it.published = false,
            7 => it.group = self.dice.pick(&GROUPS).into(),
            8 => it.lock_at_ms = self.dice.chance(60).then(|| self.date(&[-1, 1, 3])),
            9 | 10 if self.has(Feature::Sections) => {
                it.sections = Vec::from_iter(self.dice.chance(70).then(|| self.dice.pick(&SECTIONS).into()));
            }
            11 if self.has(Feature::Teams) => {
                it.team_set = if it.team_set.is_empty() { TEAM_SET.into() } else { String::new() }
            }
            12 if self.has(Feature::Formulas) => {
                it.prerequisite = self.dice.pick(&["count(homework >= 50) >= 1", "total < 60", ""]).into();
            }
            13 if self.has(Feature::Anonymous) => {
                it.anonymous_grading = true;
                it.post_manually = true;
            }
            14 if self.has(Feature::Retakes) => {
                it.retake = it.retake.is_none().then(|| message!(Retake { allowance: "tokens", units: 1_u32 }));
            }
            9..16 => it.late_rule = self.dice.chance(80).then(|| self.late_rule()),
            _ => {
                let moved = it.due_at_ms.unwrap_or(self.date(&[0])) + self.dice.pick(&[-2, -1, 1, 2, 5]) * DAY_MS;
                it.due_at_ms = self.dice.chance(93).then_some(moved);
            }
        })?;
        if let Body::UpdateAssignment(update) = &mut body
            && kind == 0
        {
            update.scale_scores = true;
            return self.send(INSTRUCTOR, body);
        }

        self.send(INSTRUCTOR, body);
        (kind < 3).then(|| self.plan(INSTRUCTOR, client::curve(assignment, How::ScaleFrom(former))))
    }

    pub(super) fn edit_policy(&mut self, term: &Term) -> Option<()> {
        let mut policy = term.policy();
        match self.dice.below(14) {
            0 | 1 => return self.edit_group(term),
            2 | 3 => {
                let assignment = self.dice.pick(&["", self.focus.assignment]);
                let users = Vec::from_iter(self.dice.chance(30).then(|| self.focus.user.to_owned()));
                return self.send(INSTRUCTOR, command!(RecalculateGrades { assignment, users }));
            }
            4 | 5 if self.has(Feature::Allowances) => policy.late_days = self.dice.below(5),
            6 | 7 if self.has(Feature::Missing) => {
                policy.missing_percent = self.dice.pick(&[None, Some(0), Some(2500), Some(5000)]);
            }
            8..11 if self.has(Feature::Formulas) => self.add_recipe(&mut policy),
            11 if self.dice.chance(50) => policy.allowances.first_mut()?.units = 1 + self.dice.below(3),
            11 => policy.days_off = Some(message!(DaysOff { weekend: [1 + self.dice.below(7)] })),
            _ => policy.late_rule = Some(self.late_rule()),
        }
        self.send(INSTRUCTOR, command!(UpdateGradingPolicy { policy }))
    }

    fn edit_group(&mut self, term: &Term) -> Option<()> {
        let group = self.dice.any(&term.groups())?;
        let mut settings = group.settings?;
        settings.never_drop.clear();
        match self.dice.below(6) {
            0 => settings.weight = self.dice.pick(&[0, 1000, 5000]),
            1 => settings.drop_lowest = self.dice.below(2),
            2 => settings.drop_highest = self.dice.below(2),
            3 => settings.never_drop = vec![self.dice.any(&term.assignments(|it| it.group == group.group_id))?.into()],
            _ => settings.late_rule = self.dice.chance(80).then(|| self.late_rule()),
        }
        self.send(INSTRUCTOR, command!(UpdateAssignmentGroup { group: group.slug, settings }))
    }

    pub(super) fn edit_course(&mut self, term: &Term) -> Option<()> {
        let (slug, group, _) = self.dice.pick(&WORK);
        let body = match self.dice.below(8) {
            0 => command!(UpdateCourse { grace_seconds: self.dice.pick(&[0_u32, 900, 3000]) }),
            1 => command!(UpdateCourse {
                time_zone: self.dice.pick(&["Asia/Tokyo", "America/Santiago"]).to_owned(),
                keep_times: self.dice.chance(50)
            }),
            2 => {
                self.send(
                    INSTRUCTOR,
                    command!(CreateAssignmentGroup {
                        slug: group,
                        settings: message!(AssignmentGroupSettings { name: group })
                    }),
                );
                command!(DeleteAssignmentGroup { group })
            }
            _ if term.settings(slug).is_some() => command!(DeleteAssignment { assignment: slug }),
            _ => return term.groups().iter().any(|it| it.slug == group).then(|| self.create(slug, group)),
        };
        self.send(INSTRUCTOR, body)
    }
}
