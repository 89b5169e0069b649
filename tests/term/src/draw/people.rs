//! Draws changes to the roster and the teams.

use lectern_proto::v1::{EnrollmentState, EnrollmentType};

use super::Author;
use crate::class::{INSTRUCTOR, SECTIONS, STUDENTS, TEAM_SET};
use crate::client;
use crate::term::Term;

impl Author {
    pub(super) fn change_roster(&mut self, term: &Term) -> Option<()> {
        let section = self.dice.pick(&SECTIONS);
        let away: Vec<_> = STUDENTS.into_iter().filter(|user| !term.is_enrolled(user)).collect();
        if let Some(user) = self.dice.any(&away).filter(|_| self.dice.chance(55)) {
            self.focus.user = user;
            let body = match self.dice.below(4) {
                0 => client::roster(user, section, "active", false),
                1 => {
                    self.send(
                        INSTRUCTOR,
                        command!(Enroll { user, r#type: EnrollmentType::Student, section, invite: true }),
                    );
                    return self.send(user, command!(AnswerInvitation { accept: true }));
                }
                _ if term.enrollment(user).is_some_and(|it| it.state() != EnrollmentState::Deleted) => {
                    command!(UpdateEnrollment { user, state: EnrollmentState::Active as i32 })
                }
                _ => command!(Enroll { user, r#type: EnrollmentType::Student, section }),
            };
            return self.send(INSTRUCTOR, body);
        }
        let user = self.cell(term, |it| term.is_enrolled(it.user))?.user;
        let state = self.dice.pick(&[EnrollmentState::Inactive, EnrollmentState::Deleted, EnrollmentState::Completed]);
        let body = match self.dice.below(10) {
            0..3 => command!(UpdateEnrollment { user, state: state as i32, reason: "in hospital" }),
            3 => client::roster(user, section, self.dice.pick(&["active", "inactive", "deleted"]), false),
            4 => command!(UpdateEnrollment {
                user,
                section: SECTIONS[1].to_owned(),
                more_sections: [SECTIONS[0].to_owned()]
            }),
            5 => command!(UpdateEnrollment { user, extra_time_percent: 25_u32 }),
            _ => command!(UpdateEnrollment { user, section: section.to_owned() }),
        };
        self.send(INSTRUCTOR, body)
    }

    #[expect(clippy::similar_names, reason = "`team` and `term` are both the usual words")]
    pub(super) fn change_teams(&mut self, term: &Term) -> Option<()> {
        let user = self.cell(term, |_| true)?.user;
        let team_set = TEAM_SET;
        let team = self.dice.pick(&["red", "blue", "green"]);
        let body = match self.dice.below(8) {
            0 => command!(DeleteTeam { team_set, team }),
            1 => command!(DrawTeams { team_set, size: 2_u32 }),
            2 => command!(ImportTeams { team_set, csv: format!("team,login_id\n{team},{user}\n") }),
            3 | 4 => {
                let user = self.dice.pick(&STUDENTS);
                self.send(user, command!(JoinTeam { team_set, team }));
                return self.dice.chance(50).then(|| self.plan(user, command!(LeaveTeam { team_set })));
            }
            _ => {
                let members = term.students().into_iter().filter(|it| *it == user || self.dice.chance(25));
                command!(SetTeam { team_set, team, members: members.map(String::from).collect::<Vec<_>>() })
            }
        };
        self.send(INSTRUCTOR, body)
    }
}
