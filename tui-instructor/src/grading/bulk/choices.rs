//! Refuses an import whose scores can be read in two ways, until the user chooses one.

use std::collections::BTreeMap;

use lectern_client::{BadRow, Code, Reason};
use lectern_frontend::session::{Error, Result};
use lectern_frontend::text;
use lectern_proto::v1::{self, GradeChange};

const MAX_LISTED: usize = 10;

/// What a file's scores already include.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ScoreKind {
    /// The user hasn't said.
    #[default]
    Unstated,
    /// Neither late penalties nor curves.
    Raw,
    /// Late penalties and curves.
    Final,
}

/// What the user has said about a file's scores.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Choices {
    pub kind: ScoreKind,
    /// Whether the scores are before curves, whatever `kind` says.
    pub keep_curve: bool,
    /// Whether scores may be far above the maximum.
    pub extra_credit: bool,
}

/// What a file's columns say about its scores.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Layout {
    /// Whether the scores are before late penalties.
    pub before_deductions: bool,
    /// Whether the file is an export, which holds curved scores.
    pub may_include_curves: bool,
}

/// Where the user makes the choices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Controls {
    Options,
    Form,
}

impl Choices {
    /// Tells the server how to read the request's file.
    pub fn add_to(self, request: &mut v1::ChangeGradesRequest) {
        request.raw_scores = self.kind == ScoreKind::Raw;
        request.may_be_raw = self.kind == ScoreKind::Unstated;
        request.keep_curve = self.keep_curve || self.kind != ScoreKind::Final;
    }

    /// Fails if a previewed change depends on a choice that the user hasn't made.
    pub fn require_made(self, layout: Layout, changes: &[GradeChange], controls: Controls) -> Result<()> {
        let open = [Doubt::Late, Doubt::Resubmitted, Doubt::Curved, Doubt::High]
            .into_iter()
            .filter(|doubt| self.is_open(*doubt, layout));
        let found: Vec<Doubt> = open.filter(|doubt| changes.iter().any(|change| doubt.applies_to(change))).collect();
        if found.is_empty() {
            return Ok(());
        }

        let mut sentences = Vec::new();
        for doubt in &found {
            sentences.push(doubt.describe(changes.iter().filter(|change| doubt.applies_to(change)).count()));
        }
        let mut remedies: Vec<&str> = found.iter().map(|doubt| doubt.remedy(controls)).collect();
        remedies.dedup();

        let mut rows = Vec::new();
        if controls == Controls::Options {
            rows.extend(changes.iter().filter_map(|change| bad_row(change, &found)).take(MAX_LISTED));
        }

        let message = format!("nothing was imported: {}. {}", sentences.join(", and "), remedies.join(". "));
        let reason = Reason::NeedsChoice.as_str().to_owned();
        Err(Error::Refused { code: Code::FailedPrecondition, reason, message, metadata: BTreeMap::new(), rows })
    }

    fn is_open(self, doubt: Doubt, layout: Layout) -> bool {
        let is_unstated = self.kind == ScoreKind::Unstated;
        match doubt {
            Doubt::Late | Doubt::Resubmitted => is_unstated && !layout.before_deductions,
            Doubt::Curved => is_unstated && layout.may_include_curves && !self.keep_curve,
            Doubt::High => !self.extra_credit,
        }
    }
}

/// A reason why a changed score can be read in two ways.
#[derive(Clone, Copy)]
enum Doubt {
    Late,
    Resubmitted,
    Curved,
    High,
}

impl Doubt {
    fn applies_to(self, change: &GradeChange) -> bool {
        match self {
            Self::Late => change.late_penalty > 0,
            Self::Resubmitted => change.is_resubmission,
            Self::Curved => change.curve_points != 0,
            Self::High => change.far_above_maximum,
        }
    }

    fn state(self) -> &'static str {
        match self {
            Self::Late => "for late work",
            Self::Resubmitted => "for resubmitted work",
            Self::Curved => "for curved work",
            Self::High => "far above the maximum",
        }
    }

    fn describe(self, count: usize) -> String {
        format!("{} {}", text::count(count, "score is", "scores are"), self.state())
    }

    fn remedy(self, controls: Controls) -> &'static str {
        match (self, controls) {
            (Self::High, Controls::Options) => "Convert percentages to points, or add --extra-credit",
            (Self::High, Controls::Form) => "Convert percentages to points, or turn on Extra credit",
            (_, Controls::Options) => {
                "Add --raw to apply late penalties and curves, or --final if the file already includes them"
            }
            (_, Controls::Form) => "Say whether the scores are raw or final",
        }
    }
}

fn bad_row(change: &GradeChange, doubts: &[Doubt]) -> Option<BadRow> {
    let doubt = doubts.iter().find(|doubt| doubt.applies_to(change))?;
    let username = &change.student.as_ref()?.username;
    let location = format!("line {} ({username} {})", change.line, change.assignment_slug);
    Some(BadRow { location, message: format!("is {}", doubt.state()) })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_refused(choices: Choices, layout: Layout, change: &GradeChange) -> bool {
        choices.require_made(layout, std::slice::from_ref(change), Controls::Options).is_err()
    }

    fn of_kind(kind: ScoreKind) -> Choices {
        Choices { kind, ..Choices::default() }
    }

    #[test]
    fn late_work_needs_raw_or_final() {
        let late = GradeChange { late_penalty: 1, ..GradeChange::default() };
        assert!(is_refused(Choices::default(), Layout::default(), &late));
        assert!(!is_refused(of_kind(ScoreKind::Raw), Layout::default(), &late));
        assert!(!is_refused(of_kind(ScoreKind::Final), Layout::default(), &late));
        assert!(!is_refused(Choices::default(), Layout { before_deductions: true, ..Layout::default() }, &late));
    }

    #[test]
    fn only_an_export_asks_about_curves() {
        let curved = GradeChange { curve_points: -1, ..GradeChange::default() };
        let export = Layout { may_include_curves: true, ..Layout::default() };
        assert!(is_refused(Choices::default(), export, &curved));
        assert!(!is_refused(Choices::default(), Layout::default(), &curved));
        assert!(!is_refused(Choices { keep_curve: true, ..Choices::default() }, export, &curved));
    }

    #[test]
    fn one_refusal_names_every_open_choice() {
        let change = GradeChange { late_penalty: 1, far_above_maximum: true, ..GradeChange::default() };
        let refusal = Choices::default().require_made(Layout::default(), &[change], Controls::Options).unwrap_err();
        for option in ["--raw", "--final", "--extra-credit"] {
            assert!(refusal.to_string().contains(option), "{refusal}");
        }
    }
}
