//! Reads and writes a late penalty in a syllabus's words, such as `10% per day, up to 50%; after 1 week, no credit`.

use lectern_frontend::text;
use lectern_grading::late_text;
use lectern_grading::points::{self, POINT};
use lectern_proto::v1::{self, DeductionBasis, LateStep};

/// The words that start a part of a step, each with its name in [`late_text`]'s syntax.
const PHRASES: [(&str, &str); 11] = [
    ("after ", "after"),
    ("per ", "every"),
    ("every ", "every"),
    ("each ", "every"),
    ("a ", "every"),
    ("an ", "every"),
    ("plus ", "base"),
    ("up to ", "max"),
    ("never below ", "floor"),
    ("score at most ", "cap"),
    ("no credit", "cap"),
];
const OF_SCORE: &str = " of the score";
const UNITS: [(u32, &str); 4] = [(86_400, "day"), (3_600, "hour"), (60, "minute"), (1, "second")];

/// Why a penalty can't be read. The text is for the user.
#[derive(Debug, PartialEq, Eq)]
pub struct Unreadable(pub String);

/// Reads steps that are separated by semicolons. The syntax of `late set --steps` works too.
pub fn parse(typed: &str) -> Result<Vec<LateStep>, Unreadable> {
    let steps = typed.split(';').map(str::trim).filter(|step| !step.is_empty() && *step != "none");
    let steps: Vec<String> = steps.map(to_options).collect::<Result<_, _>>()?;

    let mut rule = v1::LateRule::default();
    late_text::set_option(&mut rule, "steps", &steps.join(";")).map_err(Unreadable)?;
    Ok(rule.steps)
}

/// Translates one step into [`late_text`]'s syntax.
fn to_options(step: &str) -> Result<String, Unreadable> {
    if step.contains('=') {
        return Ok(step.to_owned());
    }
    let step = step.to_lowercase().replace('/', " per ");
    let mut options = Vec::new();
    let is_in_points = step.contains("point");
    if step.contains(OF_SCORE) {
        options.push("of=earned".to_owned());
    } else if is_in_points {
        options.push("of=points".to_owned());
    }

    for part in step.replace(OF_SCORE, "").split(',') {
        for (name, value) in phrases(part) {
            let amount = value.trim_end_matches(" once").trim_end_matches(" off");
            let number = amount.trim_end_matches("points").trim_end_matches("point").trim_end();
            let has_unit = amount.ends_with('%') || number != amount;

            options.push(match name {
                "after" | "every" => format!("{name}={value}"),
                "cap" if value.is_empty() => "cap=0".into(),
                "deduct" | "base" | "max" if is_in_points && amount.ends_with('%') => return Err(mixed_units()),
                "floor" | "cap" if !amount.ends_with('%') => {
                    return Err(Unreadable(format!("`{value}` must be a percentage")));
                }
                _ if has_unit => format!("{name}={number}"),
                _ => {
                    return Err(Unreadable(format!(
                        "`{value}` is not an amount. Write it like 10% per day, or 5 points"
                    )));
                }
            });
        }
    }

    if options.iter().all(|option| !["deduct", "base", "cap"].iter().any(|name| option.starts_with(name))) {
        return Err(Unreadable("This takes nothing off. Add an amount such as 10%, or `no credit`".into()));
    }
    Ok(options.join(","))
}

fn mixed_units() -> Unreadable {
    Unreadable("One step takes off either percentages or points".into())
}

/// Splits text at the [`PHRASES`]. The words before the first one are the deduction.
fn phrases(part: &str) -> Vec<(&'static str, String)> {
    let words = part.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut found = vec![("deduct", String::new())];
    let mut rest = words.as_str();

    while !rest.is_empty() {
        // In `after a week`, the article belongs to the duration.
        let wants_duration = matches!(found.last(), Some(("after", value)) if value.is_empty());
        let phrase = PHRASES.iter().find(|(start, _)| rest.starts_with(start)).filter(|_| !wants_duration);
        if let Some((start, name)) = phrase {
            found.push((name, String::new()));
            rest = rest[start.len()..].trim_start();
        } else if let Some((_, value)) = found.last_mut() {
            let (word, after) = rest.split_once(' ').unwrap_or((rest, ""));
            *value = format!("{value} {word}").trim_start().into();
            rest = after;
        }
    }

    found.retain(|(name, value)| *name != "deduct" || !value.is_empty());
    found
}

/// Writes steps so that [`parse`] reads them again.
pub fn format(steps: &[LateStep]) -> String {
    steps.iter().map(format_step).collect::<Vec<_>>().join("; ")
}

fn format_step(step: &LateStep) -> String {
    let number = |hundredths: u32| points::format(i64::from(hundredths) * (POINT / 100));
    let amount = |hundredths: u32| match step.basis() {
        DeductionBasis::Points => text::with_points(i64::from(hundredths) * (POINT / 100)),
        DeductionBasis::Earned => format!("{}%{OF_SCORE}", number(hundredths)),
        DeductionBasis::Unspecified => format!("{}%", number(hundredths)),
    };

    let mut parts = Vec::new();
    if step.after_seconds > 0 {
        parts.push(format!("after {}", format_duration(step.after_seconds)));
    }
    if step.every_seconds > 0 {
        let interval = format_duration(step.every_seconds);
        parts.push(format!("{} per {}", amount(step.deduct), interval.strip_prefix("1 ").unwrap_or(&interval)));
    } else if step.deduct > 0 || step.cap.is_none() || step.basis() != DeductionBasis::Unspecified {
        parts.push(amount(step.deduct));
    }

    let limits = [
        (step.base, format!("plus {} once", amount(step.base))),
        (step.maximum, format!("up to {}", amount(step.maximum))),
        (step.floor, format!("never below {}%", number(step.floor))),
    ];
    parts.extend(limits.into_iter().filter(|(value, _)| *value > 0).map(|(_, words)| words));
    parts.extend(
        step.cap.map(|cap| if cap == 0 { "no credit".into() } else { format!("score at most {}%", number(cap)) }),
    );
    parts.join(", ")
}

fn format_duration(seconds: u32) -> String {
    let (length, unit) = UNITS.into_iter().find(|(length, _)| seconds.is_multiple_of(*length)).unwrap_or(UNITS[3]);
    text::count(seconds / length, unit, &format!("{unit}s"))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;
    use crate::ui::late_example::example;

    #[test]
    fn reads_the_words_of_a_syllabus() {
        for (words, options) in [
            ("10% per day", "deduct=10,every=1d"),
            ("10 % off a day up to 50%", "deduct=10,every=1d,max=50"),
            ("0.5 Points/hour", "deduct=0.5,every=1h,of=points"),
            ("after a week, no credit; 20% once", "deduct=20; after=7d,cap=0"),
            ("5% of the score every 12 hours, never below 40%", "deduct=5,every=12h,of=earned,floor=40"),
            ("after 2 days, 1 point per day, plus 3 points once", "after=2d,deduct=1,every=1d,base=3,of=points"),
            ("score at most 60%", "cap=60"),
            ("", "none"),
        ] {
            let steps = parse(words).unwrap();
            assert_eq!(steps, parse(options).unwrap(), "{words}");
            assert_eq!(parse(&format(&steps)).unwrap(), steps, "{}", format(&steps));
        }
    }

    #[test]
    fn unclear_penalty_is_refused() {
        for (words, cause) in [
            ("10", "not an amount"),
            ("ten percent", "not an amount"),
            ("after 2 days", "takes nothing off"),
            ("10% per moon", "not a duration"),
            ("10% of the score, up to 5 points", "percentages or points"),
            ("10% per day, up to 5 points", "percentages or points"),
        ] {
            let Unreadable(error) = parse(words).unwrap_err();
            assert!(error.contains(cause), "{error}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        /// The form shows a stored rule in words, and saving it unchanged must keep the rule.
        #[test]
        fn any_penalty_reads_back(
            words in "((plus |up to |never below |score at most )?[0-9]{1,2}(\\.5)?(%| points|% of the score),? \
                      |(per|after|a) ([0-9] )?(day|hours),? |no credit |[;/=é]){1,5}",
        ) {
            if let Ok(steps) = parse(&words) {
                prop_assert_eq!(parse(&format(&steps)), Ok(steps));
            }
        }
    }

    #[test]
    fn example_prices_two_delays() {
        assert_eq!(example(parse("10% per day").unwrap()), "90 of 100 becomes 80 after 1 day, and 60 after 3 days");
    }
}
