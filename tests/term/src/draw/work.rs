//! Draws the passage of time, submissions and extensions.

use lectern_grading::calendar::DAY_SECONDS;
use lectern_proto::internal::v1::{Advance, command::Body};
use lectern_proto::v1::{self, SubmissionType};

use super::Author;
use crate::book::Cell;
use crate::class::{ADMIN, COURSE, HOUR_MS, INSTRUCTOR, Name, SECTIONS};
use crate::client::{self, LATEST};
use crate::term::Term;

impl Author {
    pub(super) fn wait(&mut self, _: &Term) -> Option<()> {
        // A real outage starts no earlier than the last command, so it can't cover a wait that is already planned.
        let planned_ms: i64 = self.planned.iter().map(|step| i64::from(step.wait_hours) * HOUR_MS).sum();
        let leaderless_since_ms = self.dice.chance(6).then_some(self.now_ms + planned_ms);
        // The disks are full after about every fourth wait.
        let disks_full = Some((self.now_ms + planned_ms) / HOUR_MS % 4 == 0);
        self.plan(ADMIN, Body::Advance(Advance { leaderless_since_ms, disks_full, receipt_key: None }));
        self.planned.back_mut()?.wait_hours = self.dice.pick(&[1, 6, 13, 24, 24, 49]);
        leaderless_since_ms?;
        let extension =
            message!(OutageExtension { course: COURSE, reach_seconds: 3600_u32, extra_seconds: DAY_SECONDS + 1800 });
        self.send(INSTRUCTOR, Body::ExtendForOutage(message!(ExtendForOutageRequest { extension, reason: "outage" })))
    }

    pub(super) fn submit(&mut self, term: &Term) -> Option<()> {
        let most = self.dice.pick(&[0, 0, 1, 3]);
        let Cell { assignment, user } =
            self.cell(term, |it| term.takes(it.assignment, SubmissionType::Text) && term.attempts(it).len() <= most)?;
        let text = self.dice.below(20).to_string();
        match self.dice.below(20) {
            0..3 => {
                let submitted_at_ms =
                    self.dice.chance(60).then(|| self.now_ms - self.dice.pick(&[1, 24, 48]) * HOUR_MS);
                self.send_as_staff(command!(SubmitForStudent {
                    assignment,
                    user,
                    text,
                    submitted_at_ms,
                    reason: "in hospital"
                }))
            }
            3 => {
                self.upload(user, &["work.txt"], |files| command!(Pledge { assignment, files }));
                match self.dice.below(4) {
                    0 => self.send(user, Body::WithdrawPledge(v1::WithdrawPledgeRequest::default())),
                    1 => self.wait(term),
                    _ => self.send(user, command!(Submit { assignment, pledge_id: LATEST })),
                }
            }
            4 | 5 => {
                let digest = *blake3::hash(text.as_bytes()).as_bytes();
                let file = message!(FileDeclaration { name: "work.txt", size: text.len() as u64, digest });
                let content = v1::PledgedContent { files: vec![text.into()], ..Default::default() };
                self.send(user, command!(Pledge { assignment, files: [file], content }))
            }
            _ => self.send(user, command!(Submit { assignment, text })),
        }
    }

    /// Plans an upload. `begin` builds the command that declares the files.
    pub(super) fn upload(&mut self, who: Name, names: &[&str], begin: impl FnOnce(Vec<v1::FileDeclaration>) -> Body) {
        let data = self.dice.below(1000).to_string().into_bytes();
        let digest = *blake3::hash(&data).as_bytes();
        let files = names.iter().map(|&name| message!(FileDeclaration { name, size: data.len() as u64, digest }));
        self.plan(who, begin(files.collect()));
        for (file_index, _) in (0_u32..).zip(names) {
            self.plan(who, Body::PutChunk(message!(PutChunkRequest { file_index, data: data.clone(), digest })));
        }
    }

    /// Decides a late-work request, or chooses the attempt that counts.
    pub(super) fn handle_work(&mut self, term: &Term) -> Option<()> {
        if !read!(term, INSTRUCTOR, list_extension_requests { pending_only: true })?.requests.is_empty() {
            let accept = self.dice.chance(80);
            return self.send_as_staff(command!(DecideExtensionRequest { accept, reason: "in hospital" }));
        }
        let Cell { assignment, user } = self.cell(term, |it| term.attempts(it).len() > 1)?;
        let attempt = self.dice.below(3);
        if self.dice.chance(50) {
            return self.send(user, command!(ChooseAttempt { assignment, attempt }));
        }
        self.send_as_staff(command!(ChooseAttempt { assignment, attempt, user, reason: "wrong file" }))
    }

    pub(super) fn extend(&mut self, term: &Term) -> Option<()> {
        let Cell { assignment, user: student } = self.cell(term, |_| true)?;
        let (user, section) = if self.dice.chance(75) { (student, "") } else { ("", self.dice.pick(&SECTIONS)) };
        let seconds = self.dice.pick(&[1, 2, 3]) * DAY_SECONDS;
        let reason = "in hospital";
        let mut settings =
            client::extension(term, assignment, user, section).and_then(|it| it.settings).unwrap_or_default();
        let is_upcoming = term.settings(assignment)?.due_at_ms > Some(self.now_ms);
        match self.dice.below(12) {
            0..4 if settings != v1::OverrideSettings::default() => settings = v1::OverrideSettings::default(),
            0..5 if is_upcoming => {
                self.send(student, command!(RequestTime { assignment, seconds, reason }));
                if self.dice.chance(30) {
                    self.wait(term);
                }
                let grant = self.dice.chance(80);
                return self.send(
                    INSTRUCTOR,
                    command!(DecideTimeRequest { assignment, user: student, grant, answer: "get well" }),
                );
            }
            5 | 6 => {
                return self.send(
                    INSTRUCTOR,
                    command!(PostponeDates { assignments: [assignment.to_owned()], user, section, seconds, reason }),
                );
            }
            7..10 => settings.excused = !settings.excused,
            10 => {
                settings.extra_attempts = 1;
                settings.admitted = self.dice.chance(50);
            }
            _ => {
                settings.due =
                    Some(v1::OverriddenDate { at_ms: self.dice.chance(90).then(|| self.date(&[-2, -1, 1, 3])) });
            }
        }
        self.send(INSTRUCTOR, command!(SetOverride { assignment, user, section, settings, reason }))
    }

    pub(super) fn give_units(&mut self, term: &Term) -> Option<()> {
        let user = self.cell(term, |_| true)?.user;
        let allowance = self.dice.pick(&["late-days", "late-days", "tokens"]);
        let units: i32 = self.dice.pick(&[1, 2, -1]);
        self.send(INSTRUCTOR, command!(GiveUnits { user, allowance, units, reason: "in hospital" }))
    }
}
