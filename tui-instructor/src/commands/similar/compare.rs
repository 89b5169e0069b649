//! Exports the submissions, runs JPlag and reads its result, all in one step. Used by the full-screen interface.

use std::path::{Path, PathBuf};
use std::process::Stdio;

use lectern_cli::args::AssignmentRef;
use lectern_cli::{Error, Result, Session, text};

use super::export::{self, RESULT};
use super::report::Pair;
use super::show;
use crate::cli::ExportSimilarArgs;
use crate::commands::submission::summaries;

/// The maximum number of pairs that a screen lists.
const MAX_PAIRS: usize = 1_000;

/// Says what to compare, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompareOptions {
    /// The assignment.
    pub assignment: AssignmentRef,
    /// The folder for the work and the result.
    pub dir: PathBuf,
    /// The assignments of earlier terms.
    pub with: Vec<AssignmentRef>,
    /// JPlag's jar file. Without it, the user runs JPlag.
    pub jar: Option<PathBuf>,
    /// If false, only the result that the folder already has is read.
    pub export: bool,
}

impl CompareOptions {
    /// Returns the path of JPlag's result.
    pub fn result(&self) -> PathBuf {
        self.dir.join(RESULT)
    }
}

/// The outcome of a comparison.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Comparison {
    /// The command that runs JPlag, if the work was exported.
    pub command: Option<String>,
    /// The pairs, most similar first. `None` if there is no result yet.
    pub pairs: Option<Vec<ListedPair>>,
}

/// A pair in the list of a result.
#[derive(Clone, Debug, PartialEq)]
pub struct ListedPair {
    /// Its position in the result, starting at 1.
    pub number: u32,
    /// The names of the two authors.
    pub labels: [String; 2],
    /// The similarities.
    pub pair: Pair,
}

/// Runs the steps that the options ask for, and lists the result.
pub async fn compare(options: &CompareOptions, session: &Session) -> Result<Comparison> {
    let mut comparison = Comparison::default();
    if options.export {
        if let Some(jar) = &options.jar {
            // Check this first, because an export sets the last result aside.
            std::fs::metadata(jar).map_err(|error| Error::io(jar, error))?;
        }
        let CompareOptions { assignment, dir, with, .. } = options.clone();
        let exported = export::export(&ExportSimilarArgs { assignment, dir, with }, session).await?;
        if exported.submissions == 0 || (exported.submissions == 1 && options.with.is_empty()) {
            return Err(Error::usage("a comparison needs at least two submissions"));
        }
        if let Some(jar) = &options.jar {
            run_jplag(jar, &exported.arguments, &options.result()).await?;
        }
        comparison.command = Some(export::shell_command(&exported.arguments));
    }
    let result = options.result();
    if result.exists() {
        let rows = summaries(&options.assignment, false, session).await?;
        let report = show::open(&result)?;
        let labels = show::Labels::new(&rows);
        let listed = |(number, pair): (u32, Pair)| ListedPair { number, labels: labels.of(&pair), pair };
        comparison.pairs = Some(matching_pairs(report.pairs()).map(listed).collect());
    }
    Ok(comparison)
}

/// Numbers the pairs, and keeps those that share a passage. JPlag also lists pairs that have nothing in common.
fn matching_pairs(pairs: impl Iterator<Item = Pair>) -> impl Iterator<Item = (u32, Pair)> {
    (1..).zip(pairs).filter(|(_, pair)| pair.highest > 0.0).take(MAX_PAIRS)
}

/// Runs JPlag and waits for it. Dropping the future stops JPlag.
async fn run_jplag(jar: &Path, arguments: &[String], result: &Path) -> Result<()> {
    let mut command = tokio::process::Command::new("java");
    command.arg("-jar").arg(jar).args(arguments).stdin(Stdio::null()).kill_on_drop(true);
    let output = command.output().await;
    let output = output.map_err(|error| Error::local_file(format!("JPlag needs Java, but `java` failed: {error}")))?;
    if output.status.success() && result.exists() {
        return Ok(());
    }
    let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    Err(Error::local_file(format!("JPlag failed: {}", failure_reason(&printed))))
}

/// Picks the line of JPlag's output that explains a failure.
fn failure_reason(printed: &str) -> String {
    if printed.contains("UnsupportedClassVersionError") {
        return "it needs a newer version of Java".into();
    }
    let mut lines = printed.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with("at "));
    let error = lines.clone().rfind(|line| line.contains("ERROR"));
    text::clean(error.or_else(|| lines.next_back()).unwrap_or("it wrote no result"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn omits_pairs_without_passages() {
        let pairs = [0.5, 0.0, 0.2].map(|share| Pair {
            names: ["ada", "bob"].map(String::from),
            average: share,
            highest: share,
        });
        let numbers: Vec<u32> = matching_pairs(pairs.into_iter()).map(|(number, _)| number).collect();
        assert_eq!(numbers, [1, 3]);
    }

    #[test]
    fn failure_names_its_cause() {
        assert_eq!(
            failure_reason("[ERROR] Not enough submissions\n\tat de.jplag\ndone\n"),
            "[ERROR] Not enough submissions"
        );
        assert_eq!(failure_reason("Error: Invalid or corrupt jarfile x\n"), "Error: Invalid or corrupt jarfile x");
        assert!(failure_reason("java.lang.UnsupportedClassVersionError: x").contains("newer version of Java"));
    }
}
