//! Decides how much help the tutor may give.

use serde::{Deserialize, Serialize};

/// The level of help, from least to most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Level {
    /// Points to the relevant place in the material.
    Hint,
    /// Asks a question that leads to the next step.
    GuidingQuestion,
    /// Explains the underlying concept.
    Concept,
    /// Works through a similar example.
    AnalogousExample,
    /// Explains everything. Only used for ungraded work, and for assignments to which the student is no longer expected
    /// to submit anything.
    FullExplanation,
}

impl Level {
    /// Returns the next higher level, or the same level if it is already the highest.
    fn next(self) -> Level {
        match self {
            Level::Hint => Level::GuidingQuestion,
            Level::GuidingQuestion => Level::Concept,
            Level::Concept => Level::AnalogousExample,
            Level::AnalogousExample | Level::FullExplanation => Level::FullExplanation,
        }
    }

    /// All levels, from least to most help.
    pub const ALL: [Level; 5] =
        [Level::Hint, Level::GuidingQuestion, Level::Concept, Level::AnalogousExample, Level::FullExplanation];

    /// Returns the name used in the configuration and in stored answers.
    pub fn name(self) -> &'static str {
        match self {
            Level::Hint => "hint",
            Level::GuidingQuestion => "guiding_question",
            Level::Concept => "concept",
            Level::AnalogousExample => "analogous_example",
            Level::FullExplanation => "full_explanation",
        }
    }

    /// Returns the level with the given name.
    pub fn from_name(name: &str) -> Option<Level> {
        Level::ALL.into_iter().find(|level| level.name() == name)
    }
}

/// The assignment that a question is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Work {
    /// The highest level that the instructor allows until the assignment is over. `None` turns the tutor off.
    pub ceiling: Option<Level>,
    /// Whether the assignment is over for this student, meaning that no more submissions are expected.
    pub over: bool,
    /// Whether the assignment is graded for this student.
    pub graded: bool,
    /// The number of this student's recorded attempts.
    pub attempts: u32,
    /// Whether the student asks for the next hint.
    pub wants_more: bool,
}

/// The reason the tutor is unavailable.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Off {
    /// The tutor is turned off for the course.
    #[error("the tutor is off in this course; ask your instructor")]
    ForCourse,
    /// The instructor turned the tutor off for this assignment.
    #[error("the tutor does not answer questions on this assignment while you can submit it; ask your instructor")]
    ForAssignment,
}

/// Returns the level of help for an answer. `work` is `None` for a question on the course material in general.
///
/// Help on graded work starts with a hint. If the student asks for the next hint, or has made another attempt since
/// the last answer, the help rises by one level, up to the ceiling. `previous` holds the level of the thread's last
/// answer, and the student's attempt count at that time.
pub fn level(work: Option<Work>, previous: Option<(Level, u32)>) -> Result<Level, Off> {
    let Some(Work { ceiling, over, graded, attempts, wants_more }) = work else {
        return Ok(Level::FullExplanation);
    };
    if !graded || over {
        return Ok(Level::FullExplanation);
    }
    // Regardless of the ceiling, graded work is never explained in full until the assignment is over.
    let max_level = ceiling.ok_or(Off::ForAssignment)?.min(Level::AnalogousExample);
    let level = match previous {
        // If the last answer was a full explanation, it was either about something else or given at a time when this
        // assignment counted as over. That explanation revealed nothing about the current work, so start with a hint.
        None | Some((Level::FullExplanation, _)) => Level::Hint,
        Some((level, recorded)) if wants_more || attempts > recorded => level.next(),
        Some((level, _)) => level,
    };
    Ok(level.min(max_level))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const OPEN: Work = Work { ceiling: Some(Level::Hint), over: false, graded: true, attempts: 0, wants_more: false };

    fn homework(ceiling: Level, attempts: u32) -> Work {
        Work { ceiling: Some(ceiling), attempts, ..OPEN }
    }

    #[test]
    fn level_rises_after_new_attempt() {
        let ceiling = Level::Concept;
        assert_eq!(level(Some(homework(ceiling, 3)), None), Ok(Level::Hint));
        assert_eq!(level(Some(homework(ceiling, 3)), Some((Level::Hint, 3))), Ok(Level::Hint));
        assert_eq!(level(Some(homework(ceiling, 4)), Some((Level::Hint, 3))), Ok(Level::GuidingQuestion));
        assert_eq!(level(Some(homework(ceiling, 5)), Some((Level::Concept, 4))), Ok(Level::Concept));
    }

    #[test]
    fn next_hint_stays_within_the_ceiling() {
        let next = |ceiling, last| {
            let work = Work { wants_more: true, ..homework(ceiling, 0) };
            level(Some(work), Some((last, 0))).unwrap()
        };
        assert_eq!(next(Level::Concept, Level::Hint), Level::GuidingQuestion);
        assert_eq!(next(Level::Hint, Level::Hint), Level::Hint);
        assert_eq!(next(Level::FullExplanation, Level::AnalogousExample), Level::AnalogousExample);
    }

    #[test]
    fn help_restarts_at_hint_after_an_earlier_full_explanation() {
        let before = Some((level(None, None).unwrap(), 3));
        let ceiling = Level::AnalogousExample;
        assert_eq!(level(Some(homework(ceiling, 3)), before), Ok(Level::Hint));
        assert_eq!(level(Some(homework(ceiling, 4)), before), Ok(Level::Hint));
    }

    #[test]
    fn finished_or_ungraded_work_gets_full_explanation() {
        let over = Work { over: true, ..OPEN };
        assert_eq!(level(Some(over), None), Ok(Level::FullExplanation));
        assert_eq!(level(Some(homework(Level::Hint, 0)), None), Ok(Level::Hint));
        assert_eq!(level(None, None), Ok(Level::FullExplanation));
        let ungraded = Work { ceiling: None, graded: false, ..OPEN };
        assert_eq!(level(Some(ungraded), None), Ok(Level::FullExplanation));
    }

    #[test]
    fn tutor_can_be_disabled_until_assignment_is_over() {
        let off = |over| Work { ceiling: None, over, attempts: 3, ..OPEN };
        assert_eq!(level(Some(off(false)), None), Err(Off::ForAssignment));
        assert_eq!(level(Some(off(true)), None), Ok(Level::FullExplanation));
    }

    proptest! {
        #[test]
        fn level_never_exceeds_ceiling(
            ceiling in 0usize..5, attempts in prop::collection::vec(0u32..5, 0..20),
        ) {
            let ceiling = Level::ALL[ceiling];
            let (mut given, mut recorded) = (None, 0);
            for more in attempts {
                recorded += more;
                let now = level(Some(homework(ceiling, recorded)), given).expect("the tutor is enabled");
                prop_assert!(now <= ceiling && now < Level::FullExplanation);
                given = Some((now, recorded));
            }
        }
    }
}
