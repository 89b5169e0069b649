//! Exports the submissions, runs the plagiarism detector JPlag on them, and reads its result. Used by the full-screen
//! interface.

use std::path::PathBuf;

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::EventKind;

use super::export::{self, RESULT};
use super::identical::{self, IdenticalFile};
use super::jplag::Jplag;
use super::pairs;
use super::report::Pair;
use super::work::ComparedWork;
use crate::ui::records::summaries;

const MAX_PAIRS: usize = 1_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompareOptions {
    pub assignment: AssignmentRef,
    /// The folder for the exported submissions and JPlag's result.
    pub dir: PathBuf,
    /// Assignments from earlier terms, whose submissions are included in the comparison.
    pub with: Vec<AssignmentRef>,
    /// The path of JPlag's jar file. If `None`, an installed JPlag is used, or the user must run it by hand.
    pub jar: Option<PathBuf>,
    /// Whether to export the submissions and compare them. If false, only reads an existing result from `dir`.
    pub export: bool,
}

impl CompareOptions {
    /// Returns the path of JPlag's result.
    pub fn result(&self) -> PathBuf {
        self.dir.join(RESULT)
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Comparison {
    /// The shell command that runs JPlag on the exported submissions. `None` if nothing was exported.
    pub command: Option<String>,
    /// The pairs of similar submissions, most similar first. `None` if JPlag hasn't produced a result yet.
    pub pairs: Option<Vec<ListedPair>>,
    /// The files that several submissions have. Empty if nothing was exported.
    pub identical: Vec<IdenticalFile>,
    /// What went wrong with JPlag.
    pub warning: Option<String>,
}

/// Two submissions that JPlag found to be similar.
#[derive(Clone, Debug, PartialEq)]
pub struct ListedPair {
    /// The pair's position in JPlag's result, starting at 1.
    pub number: u32,
    /// The names of the two authors.
    pub labels: [String; 2],
    /// JPlag's similarity scores for the two submissions.
    pub pair: Pair,
}

impl Query for CompareOptions {
    type Output = Comparison;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Comparison> {
        compare(self, session).await
    }
}

/// Exports the submissions and runs JPlag, if `options` asks for that. Then reads JPlag's result, if there is one.
async fn compare(options: &CompareOptions, session: &Session) -> Result<Comparison> {
    let mut comparison = Comparison::default();
    if options.export {
        // Look for JPlag before exporting, because exporting moves its previous result away.
        let jplag = Jplag::find(options.jar.as_deref())?;
        let work = Box::pin(ComparedWork::fetch(&options.assignment, &options.with, session)).await?;
        work.require_two()?;
        comparison.identical = identical::find(&work.submissions);

        let exported = Box::pin(export::export(&work, &options.dir, session)).await?;
        if let Some(jplag) = jplag {
            comparison.warning = match jplag.run(&exported.arguments, &options.result()).await {
                // The identical files are still worth showing.
                Err(error) if !comparison.identical.is_empty() => Some(error.to_string()),
                outcome => outcome?,
            };
        }
        comparison.command = Some(export::shell_command(&exported.arguments));
    }
    let result = options.result();
    if result.exists() {
        let rows = summaries(&options.assignment, false, session).await?;
        let report = pairs::open(&result)?;
        let labels = pairs::Labels::new(&rows);
        let listed = |(number, pair): (u32, Pair)| ListedPair { number, labels: labels.of(&pair), pair };
        comparison.pairs = Some(matching_pairs(report.pairs()).map(listed).collect());
    }
    Ok(comparison)
}

/// Numbers the pairs of submissions from 1, and then drops those with nothing in common, which JPlag also lists.
fn matching_pairs(pairs: impl Iterator<Item = Pair>) -> impl Iterator<Item = (u32, Pair)> {
    (1..).zip(pairs).filter(|(_, pair)| pair.highest > 0.0).take(MAX_PAIRS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pairs_with_zero_similarity_are_omitted() {
        let pairs = [0.5, 0.0, 0.2].map(|share| Pair {
            names: ["ada", "bob"].map(String::from),
            average: share,
            highest: share,
        });
        let numbers: Vec<u32> = matching_pairs(pairs.into_iter()).map(|(number, _)| number).collect();
        assert_eq!(numbers, [1, 3]);
    }
}
