//! Grading schemes, which map percentages to letter grades.

use crate::Percent;

/// The maximum number of levels in a scheme.
pub const MAX_LEVELS: usize = 30;
/// The maximum length of a level's name, in characters.
pub const MAX_NAME: usize = 20;

/// A letter grade and the percentage at which it starts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Level {
    /// The grade's name, such as `B+`.
    pub name: String,
    /// The lowest percentage that earns this grade.
    pub from: Percent,
}

/// The reason why a list of levels is not a valid scheme.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SchemeError {
    /// A name is empty, too long or duplicated.
    #[error("each level needs its own name of 1 to {MAX_NAME} characters, such as B+")]
    Name,
    /// The percentages are out of order or out of range.
    #[error("levels go from high to low, and each starts at another percentage from 0 to 1000")]
    Order,
    /// The lowest level doesn't start at 0.
    #[error("the last level must start at 0, so that every percentage has a name")]
    Bottom,
    /// There are more than `MAX_LEVELS` levels.
    #[error("a scheme has at most {MAX_LEVELS} levels")]
    TooMany,
}

/// A grading scheme: a list of levels from highest to lowest. Empty if the course doesn't use letter grades.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scheme(Vec<Level>);

impl Scheme {
    /// Validates the levels and creates a scheme. The levels must be ordered from highest to lowest.
    pub fn new(levels: Vec<Level>) -> Result<Self, SchemeError> {
        if levels.len() > MAX_LEVELS {
            return Err(SchemeError::TooMany);
        }
        let has_valid_name = |(at, level): (usize, &Level)| {
            let length = level.name.chars().count();
            (1..=MAX_NAME).contains(&length) && levels[..at].iter().all(|other| other.name != level.name)
        };
        if !levels.iter().enumerate().all(has_valid_name) {
            return Err(SchemeError::Name);
        }
        let is_descending = levels.windows(2).all(|pair| pair[0].from > pair[1].from);
        if !is_descending || levels.iter().any(|level| !(0..=10 * Percent::FULL.0).contains(&level.from.0)) {
            return Err(SchemeError::Order);
        }
        if levels.last().is_some_and(|last| last.from != Percent(0)) {
            return Err(SchemeError::Bottom);
        }
        Ok(Self(levels))
    }

    /// Parses a scheme such as `A=90 B=80 F=0`, with the highest level first.
    pub fn parse(text: &str) -> Result<Self, String> {
        let level = |word: &str| {
            let (name, from) =
                word.rsplit_once('=').ok_or_else(|| format!("`{word}` is not a level; write it as A=90"))?;
            let from =
                Percent::parse(from).map_err(|_| format!("`{from}` is not a percentage; write it as 90 or 89.5"))?;
            Ok(Level { name: name.into(), from })
        };
        let levels: Result<Vec<Level>, String> = text.split_whitespace().map(level).collect();
        Self::new(levels?).map_err(|error| error.to_string())
    }

    /// Returns the levels, highest first.
    pub fn levels(&self) -> &[Level] {
        &self.0
    }

    /// Returns the letter grade for a percentage, or `None` if the scheme is empty.
    pub fn level(&self, percent: Percent) -> Option<&str> {
        self.0.iter().find(|level| level.from <= percent).or(self.0.last()).map(|level| &*level.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn level_threshold_is_inclusive() {
        let scheme = Scheme::parse("A=90 B+=87.5 B=80 F=0").unwrap();
        let level = |hundredths| scheme.level(Percent(hundredths)).unwrap();
        assert_eq!([level(12_000), level(9_000), level(8_999), level(8_750), level(0)], ["A", "A", "B+", "B+", "F"]);
        assert_eq!(Scheme::default().level(Percent(5_000)), None);
    }

    #[test]
    fn rejects_invalid_schemes() {
        for (text, why) in [
            ("A=80 B=90 F=0", SchemeError::Order),
            ("A=90 A=0", SchemeError::Name),
            ("=90 F=0", SchemeError::Name),
            ("A=90 B=10", SchemeError::Bottom),
            ("A=90 B=90 F=0", SchemeError::Order),
        ] {
            assert_eq!(Scheme::parse(text), Err(why.to_string()), "{text}");
        }
        assert!(Scheme::parse("A").is_err() && Scheme::parse("A=x").is_err());
        assert_eq!(Scheme::parse(""), Ok(Scheme::default()));
    }
}
