//! Draws the time to each receipt against the time of its submission, as an SVG.

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::time::Duration;

use super::failure::Failure;
use super::report::Outcome;
use crate::BenchResult;

const WIDTH: f64 = 800.0;
const HEIGHT: f64 = 420.0;
/// The edges of the area within the axes.
const LEFT: f64 = 80.0;
const RIGHT: f64 = 776.0;
const TOP: f64 = 84.0;
const BOTTOM: f64 = 364.0;

const INK: &str = "#24292f";
const GRID: &str = "#d8dee4";
const BLUE: &str = "#0969da";
const RED: &str = "#cf222e";
const YELLOW: &str = "#fff1c2";

/// The labels of the logarithmic axis, one for each power of ten.
const DECADES: [&str; 7] = ["1 ms", "10 ms", "100 ms", "1 s", "10 s", "100 s", "1,000 s"];
/// The axis reaches at least ten seconds, so that most plots have the same scale.
const MIN_DECADES: f64 = 4.0;

/// Fails if a plot can't be saved at `path`. Leaves an existing file as it is.
pub fn check_writable(path: &Path) -> BenchResult<()> {
    let is_new = path.symlink_metadata().is_err();
    File::options().append(true).create(true).open(path).map_err(|error| cannot_write(path, &error))?;
    if is_new {
        fs::remove_file(path)?;
    }
    Ok(())
}

/// Saves the plot of a class whose leader was to fail with `failure`.
pub fn save(path: &Path, outcome: &Outcome, failure: Failure) -> BenchResult<()> {
    fs::write(path, svg(outcome, failure)).map_err(|error| cannot_write(path, &error))?;
    Ok(())
}

fn cannot_write(path: &Path, error: &io::Error) -> String {
    format!("cannot write the plot to {}: {error}", path.display())
}

fn svg(outcome: &Outcome, failure: Failure) -> String {
    let waits = &outcome.record.waits;
    let axes = Axes::fitting(outcome);
    let title = format!("Time to a receipt with {} students", outcome.students);

    let mut parts = vec![
        format!("<svg xmlns='http://www.w3.org/2000/svg' width='{WIDTH}' height='{HEIGHT}'"),
        format!(" viewBox='0 0 {WIDTH} {HEIGHT}' font-family='sans-serif' font-size='13' fill='{INK}'>"),
        format!("<title>{title}</title>"),
        // With its own background, the plot is readable on a dark page too.
        "<rect width='100%' height='100%' rx='6' fill='white'/>".to_owned(),
        format!("<text x='{LEFT}' y='28' font-size='17' font-weight='bold'>{title}</text>"),
        text(LEFT, 48.0, "start", &subtitle(outcome)),
    ];

    if let Some(squeeze) = &outcome.squeeze {
        let left = axes.x(squeeze.span.start);
        let right = axes.x(squeeze.span.end);
        parts.push(format!("<path d='M{left:.1} {TOP}H{right:.1}V{BOTTOM}H{left:.1}z' fill='{YELLOW}'/>"));

        let label = format!("{:.0}% of the CPU taken", squeeze.cpu_percent);
        parts.push(text(f64::midpoint(left, right), TOP - 8.0, "middle", &label));
    }

    parts.extend(axes.draw());
    parts.push(dots(BLUE, waits.receipts.iter().map(|wait| (axes.x(wait.began), axes.y(wait.took)))));
    parts.push(dots(RED, waits.unanswered.values().map(|began| (axes.x(*began), TOP))));

    if let Some(failed_after) = outcome.failed_after {
        let x = axes.x(failed_after);
        let label = match failure {
            Failure::Kill => "leader killed",
            Failure::Freeze => "leader frozen",
        };
        parts.push(format!("<path d='M{x:.1} {TOP}V{BOTTOM}' stroke='{INK}' stroke-dasharray='5 4'/>"));
        parts.push(text(x, TOP - 8.0, "middle", label));
    }

    parts.push("</svg>\n".to_owned());
    parts.join("\n")
}

fn subtitle(outcome: &Outcome) -> String {
    let receipts = outcome.receipts();
    let mut facts = vec![format!("{} of {} receipts", receipts.count, outcome.expected_receipts)];
    facts.extend(receipts.p99_ms().map(|ms| format!("p99 {ms:.0} ms")));
    facts.extend(receipts.slowest_ms().map(|ms| format!("slowest {ms:.0} ms")));

    let unanswered = outcome.record.waits.unanswered.len();
    if unanswered > 0 {
        facts.push(format!("{unanswered} unanswered in red"));
    }
    format!("{} ({})", facts.join(", "), outcome.release)
}

/// Maps times to positions.
struct Axes {
    /// The time at the right edge.
    length: Duration,
    /// The powers of ten between a millisecond and the top edge.
    decades: f64,
}

impl Axes {
    fn fitting(outcome: &Outcome) -> Self {
        let waits = &outcome.record.waits;
        let submitted = waits.receipts.iter().map(|wait| wait.began).chain(waits.unanswered.values().copied());
        let slowest = outcome.receipts().slowest.unwrap_or_default();
        Self { length: submitted.fold(outcome.length, Duration::max), decades: decade(slowest).ceil().max(MIN_DECADES) }
    }

    fn x(&self, time: Duration) -> f64 {
        LEFT + (RIGHT - LEFT) * time.div_duration_f64(self.length)
    }

    fn y(&self, took: Duration) -> f64 {
        self.y_of_decade(decade(took))
    }

    fn y_of_decade(&self, power: f64) -> f64 {
        BOTTOM - (BOTTOM - TOP) * power / self.decades
    }

    /// Draws the grid and the labels.
    fn draw(&self) -> Vec<String> {
        let mut parts = Vec::new();
        let powers = (0..=u8::MAX).map(f64::from).take_while(|power| *power <= self.decades);
        for (power, label) in powers.zip(DECADES) {
            let y = self.y_of_decade(power);
            parts.push(format!("<path d='M{LEFT} {y:.1}H{RIGHT}' stroke='{GRID}'/>"));
            parts.push(text(LEFT - 8.0, y + 4.0, "end", label));
        }

        let seconds = self.length.as_secs();
        for second in (0..=seconds).step_by(if seconds < 100 { 10 } else { 30 }) {
            let x = self.x(Duration::from_secs(second));
            parts.push(format!("<path d='M{x:.1} {BOTTOM}v5' stroke='{INK}'/>"));
            parts.push(text(x, BOTTOM + 20.0, "middle", &second.to_string()));
        }

        parts.push(format!("<path d='M{LEFT} {TOP}V{BOTTOM}H{RIGHT}' fill='none' stroke='{INK}'/>"));
        parts.push(text(f64::midpoint(LEFT, RIGHT), BOTTOM + 42.0, "middle", "Submitted at (seconds after the start)"));

        let label = text(-f64::midpoint(TOP, BOTTOM), 20.0, "middle", "Time to the receipt (log scale)");
        parts.push(format!("<g transform='rotate(-90)'>{label}</g>"));
        parts
    }
}

/// Returns the logarithm of a time in milliseconds, or 0 if it is under a millisecond.
fn decade(time: Duration) -> f64 {
    (time.as_secs_f64() * 1_000.0).max(1.0).log10()
}

fn text(x: f64, y: f64, anchor: &str, content: &str) -> String {
    format!("<text x='{x:.1}' y='{y:.1}' text-anchor='{anchor}'>{content}</text>")
}

/// Draws each point as a line of no length with round ends. That takes a third of the bytes of a circle.
fn dots(colour: &str, points: impl Iterator<Item = (f64, f64)>) -> String {
    let moves: Vec<String> = points.map(|(x, y)| format!("M{x:.1} {y:.1}h0")).collect();
    format!("<path stroke='{colour}' stroke-width='2.5' stroke-linecap='round' d='{}'/>", moves.concat())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::deadline::squeeze::Squeeze;
    use crate::deadline::waits::Wait;

    const SECOND: Duration = Duration::from_secs(1);

    fn class(receipts: u32) -> Outcome {
        let mut outcome = Outcome { length: SECOND * 300, ..Outcome::default() };
        let wait = |number: u32| Wait { began: SECOND * 300 * number / receipts, took: SECOND * number / 40 };
        outcome.record.waits.receipts.extend((0..receipts).map(wait));
        outcome
    }

    #[test]
    fn large_class_makes_a_small_file() {
        let plot = svg(&class(5_000), Failure::Kill);
        assert_eq!(plot.matches("h0").count(), 5_000);
        assert!(plot.len() < 100_000, "{} bytes", plot.len());
    }

    #[test]
    fn axes_fit_every_receipt() {
        let mut outcome = class(5_000);
        outcome.record.waits.receipts.push(Wait { began: SECOND * 340, took: SECOND });

        let axes = Axes::fitting(&outcome);
        for wait in &outcome.record.waits.receipts {
            assert!((LEFT..=RIGHT).contains(&axes.x(wait.began)));
            assert!((TOP..=BOTTOM).contains(&axes.y(wait.took)));
        }
    }

    #[test]
    fn marks_only_what_happened() {
        let mut outcome = class(0);
        let marks = ["leader frozen", "50% of the CPU", "1 unanswered"];
        let plain = svg(&outcome, Failure::Freeze);
        assert!(!marks.into_iter().any(|mark| plain.contains(mark)));

        outcome.failed_after = Some(SECOND * 150);
        outcome.squeeze = Some(Squeeze { span: SECOND * 15..SECOND * 35, cpu_percent: 49.8 });
        outcome.record.waits.unanswered.insert(7, SECOND * 151);
        let marked = svg(&outcome, Failure::Freeze);
        assert!(marks.into_iter().all(|mark| marked.contains(mark)));
    }

    #[test]
    fn checking_a_path_changes_nothing() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("plot.svg");
        assert!(check_writable(folder.path()).is_err());
        assert!(check_writable(&path.join("below")).is_err());

        check_writable(&path).unwrap();
        assert!(!path.exists());

        fs::write(&path, "earlier").unwrap();
        check_writable(&path).unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "earlier");
    }
}
