//! Shortens the story of a finding, by removing steps for as long as the same violation remains.

use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::run::{Finding, Options, Report, Run};
use crate::story::Step;

/// Returns the finding with a story from which no further step could be removed.
pub fn shrink(finding: &Finding, options: Options) -> Finding {
    let mut best = finding.clone();
    let Some(last) = best.story.0.pop() else { return best };
    let mut steps = std::mem::take(&mut best.story.0);
    let mut still_fails = |start: &Run, rest: &[Step]| {
        let mut run = start.clone();
        if catch_unwind(AssertUnwindSafe(|| advance(&mut run, rest))).is_err() {
            return false;
        }
        let found = run.check(&last, Options { only: finding.violation.law, ..options }, false, &mut Report::default());
        found.into_iter().find(|it| it.title == finding.violation.title).map(|it| best.violation = it).is_some()
    };
    for size in [32, 8, 2, 1, 1] {
        // Working from the end keeps the states before each cut valid, and the part to replay short.
        let mut starts = vec![Run::new(options)];
        for chunk in steps.chunks(size) {
            let mut run = starts[starts.len() - 1].clone();
            advance(&mut run, chunk);
            starts.push(run);
        }
        starts.pop();
        for (chunk, start) in starts.iter().enumerate().rev() {
            let cut = chunk * size..steps.len().min((chunk + 1) * size);
            // Larger cuts keep the passage of time, because most later steps depend on it.
            let waits = steps[cut.clone()].iter().filter(|step| size > 1 && step.wait_hours > 0);
            let rest: Vec<Step> = waits.chain(&steps[cut.end..]).cloned().collect();
            if still_fails(start, &rest) {
                steps.splice(cut.start.., rest);
            }
        }
    }
    steps.push(last);
    best.story.0 = steps;
    best
}

fn advance(run: &mut Run, steps: &[Step]) {
    for step in steps {
        run.step(step);
    }
}
