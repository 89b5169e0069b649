//! Withholds a score that says nothing about the student's work, and names the starter files that were tested.
//!
//! Names alone never withhold a score, because students may be free to choose them. The result must also be no better
//! than that of an empty submission.

use std::collections::BTreeSet;
use std::time::Instant;

use lectern_diagnosis::is_archive;
use lectern_frontend::bundle::test_files::name_some;
use lectern_frontend::session::Result;
use lectern_frontend::text;

use crate::contracts::bundle::Bundle;
use crate::contracts::student_files::{Presence, StudentFiles};
use crate::contracts::workspace::Work;
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::fingerprint::Fingerprint;
use crate::outcome::results::{Origin, Outcome, Report};
use crate::sandbox::limits::Limits;

/// The number of renamed files that a result names.
const MAX_RENAMED: usize = 3;

impl Runner {
    /// Takes the score out of a student's `outcome` if none of their work was tested. `began` is the start of the check.
    pub fn require_evidence(
        &self,
        outcome: Outcome,
        bundle: &Bundle,
        environment: &Environment,
        work: &Work,
        limits: &Limits,
        began: Instant,
    ) -> Result<Outcome> {
        // A script decides itself what a submission needs.
        if bundle.contract.is_script() {
            return Ok(outcome);
        }

        let files = StudentFiles::of(bundle, work.solution);
        let presence = files.find_in(work.folder, bundle);
        let suspicion = Suspicion::of(files, &presence);

        let Outcome::Checked(mut report) = outcome else {
            return Ok(suspicion.filter(|it| it.is_plain).map_or(outcome, |it| it.into_outcome(&presence)));
        };

        if let Some(suspicion) = suspicion.filter(|_| !is_full(&report)) {
            let work = Work { timeout: work.timeout.saturating_sub(began.elapsed()), ..work.clone() };
            let starter = self.starter_fingerprint(bundle, environment, &work, limits)?;
            if suspicion.is_confirmed(&Fingerprint::of(&report), &starter, &presence) {
                return Ok(suspicion.into_outcome(&presence));
            }
        }

        if bundle.contract.project().is_some()
            && report.origin == Origin::NoTests
            && let Some(limit) = report.limit_reached
        {
            return Ok(Outcome::Unreadable {
                reason: format!("{limit} No test had a result yet."),
                output: report.log,
            });
        }

        if files.is_exact || !is_full(&report) {
            report.output = format!("{}\n{}", describe_stand_ins(&presence, &report), report.output).trim().into();
        }
        Ok(Outcome::Checked(report))
    }

    /// Returns what the tests say about an empty submission. They run once for each bundle.
    fn starter_fingerprint(
        &self,
        bundle: &Bundle,
        environment: &Environment,
        work: &Work,
        limits: &Limits,
    ) -> Result<Fingerprint> {
        if let Some(known) = bundle.starter_fingerprint.get() {
            return Ok(known.clone());
        }

        let empty = self.state().create_scratch()?;
        let work = Work { folder: empty.path(), history: None, ..work.clone() };
        Ok(match self.check(bundle, environment, &work, limits)? {
            // A limit may come from a busy machine, or from the little time that this check has left.
            Outcome::Checked(report) if report.limit_reached.is_some() => Fingerprint::of(&report),
            Outcome::Checked(report) => bundle.starter_fingerprint.get_or_init(|| Fingerprint::of(&report)).clone(),
            Outcome::Failed { .. } | Outcome::Unreadable { .. } => Fingerprint::default(),
        })
    }
}

/// A sign that the tests never saw the student's work.
struct Suspicion {
    /// One line for the student and the staff.
    reason: String,
    /// True if the names show where the work is instead.
    is_plain: bool,
}

impl Suspicion {
    fn of(files: &StudentFiles, presence: &Presence) -> Option<Self> {
        if presence.has_work || presence.submitted.is_empty() {
            return None;
        }
        if !presence.renamed.is_empty() {
            return Some(Self { reason: describe_renamed(presence).join(" "), is_plain: true });
        }
        if presence.has_any {
            return None;
        }

        let expected: Vec<&String> = files.starter.iter().chain(&files.new).collect();
        let need = describe_need(files);
        if let [only] = &presence.submitted[..]
            && is_archive(only)
        {
            let reason =
                format!("{need}, but the submission is the archive {}, which isn't unpacked.", text::clean(only));
            return Some(Self { reason, is_plain: !expected.is_empty() && !expected.iter().any(|it| is_archive(it)) });
        }

        let reason = format!("{need}, but the submission has only {}.", name_some(&presence.submitted));
        (!expected.is_empty()).then_some(Self { reason, is_plain: false })
    }

    /// Returns true if the result of the submission agrees with the suspicion.
    fn is_confirmed(&self, own: &Fingerprint, starter: &Fingerprint, presence: &Presence) -> bool {
        if !self.is_plain {
            return own == starter;
        }

        // Without the starter code, only the student's own files can have passed a test.
        let passed_anyway = if presence.replaces_starter { &BTreeSet::new() } else { &starter.passed };
        own.passed.is_subset(passed_anyway)
    }

    fn into_outcome(self, presence: &Presence) -> Outcome {
        Outcome::Unreadable { reason: self.reason, output: format!("Submitted: {}", name_some(&presence.submitted)) }
    }
}

fn is_full(report: &Report) -> bool {
    report.max_score > 0 && report.score >= report.max_score
}

/// Says which files the tests need. Of several files that only the solution has, some may be its own secret.
fn describe_need(files: &StudentFiles) -> String {
    let named = if files.starter.is_empty() && files.new.len() == 1 { &files.new } else { &files.starter };
    if named.is_empty() {
        return "The tests need the files that the task names".into();
    }
    format!("The tests use {}", name_some(&named.iter().collect::<Vec<_>>()))
}

fn describe_renamed(presence: &Presence) -> Vec<String> {
    let describe = |(expected, found): &(String, String)| {
        text::clean(&format!("The tests use {expected}, but the work seems to be in {found}."))
    };
    presence.renamed.iter().take(MAX_RENAMED).map(describe).collect()
}

/// Tells the student which of the failures may be about code that they didn't submit.
fn describe_stand_ins(presence: &Presence, report: &Report) -> String {
    let mut lines = Vec::new();
    if !presence.stand_ins.is_empty() && !presence.submitted.is_empty() {
        lines.push(format!("You didn't submit {}, so the starter code was used.", name_some(&presence.stand_ins)));
    }
    if !is_full(report) && !presence.replaces_starter {
        lines.extend(describe_renamed(presence));
    }
    lines.join("\n")
}
