//! The keys that sentences name although they work only on another screen, or after another step.

use lectern_tui_kit::hint::DistantKey;

use crate::admin::accounts::keys::{ACCOUNTS_SCOPE, CODE};
use crate::assignments::assignment::keys::{ADD_QUIZ, ASSIGNMENTS_SCOPE};
use crate::courses::course::keys::{COURSE_AUDIT, COURSES_SCOPE};
use crate::grading::marking::keys::{GRADING_SCOPE, QUEUE_SCOPE, REVERT, RUBRIC, SAVE};
use crate::people::roster::keys::{PEOPLE_SCOPE, TEAM_SETS};
use crate::results::gradebook::keys::{CHANGES, FINAL_GRADES, GRADEBOOK_SCOPE, GROUPS};
use crate::ui::keys::{ADD, BUILD, OVERRIDE, PUBLISH};

pub const CODE_IN_ACCOUNTS: DistantKey = DistantKey::new(&ACCOUNTS_SCOPE, &CODE);
pub const AUDIT_IN_COURSES: DistantKey = DistantKey::new(&COURSES_SCOPE, &COURSE_AUDIT);
pub const ADD_IN_ASSIGNMENTS: DistantKey = DistantKey::new(&ASSIGNMENTS_SCOPE, &ADD);
pub const QUIZ_IN_ASSIGNMENTS: DistantKey = DistantKey::new(&ASSIGNMENTS_SCOPE, &ADD_QUIZ);
pub const BUILD_IN_ASSIGNMENTS: DistantKey = DistantKey::new(&ASSIGNMENTS_SCOPE, &BUILD);
pub const PUBLISH_IN_ASSIGNMENTS: DistantKey = DistantKey::new(&ASSIGNMENTS_SCOPE, &PUBLISH);
pub const RUBRIC_IN_SUBMISSIONS: DistantKey = DistantKey::new(&QUEUE_SCOPE, &RUBRIC);
pub const REVERT_IN_GRADING: DistantKey = DistantKey::new(&GRADING_SCOPE, &REVERT);
pub const SAVE_IN_GRADING: DistantKey = DistantKey::new(&GRADING_SCOPE, &SAVE);
pub const TEAM_SETS_IN_PEOPLE: DistantKey = DistantKey::new(&PEOPLE_SCOPE, &TEAM_SETS);
pub const CHANGES_IN_GRADEBOOK: DistantKey = DistantKey::new(&GRADEBOOK_SCOPE, &CHANGES);
pub const FINAL_GRADES_IN_GRADEBOOK: DistantKey = DistantKey::new(&GRADEBOOK_SCOPE, &FINAL_GRADES);
pub const GROUPS_IN_GRADEBOOK: DistantKey = DistantKey::new(&GRADEBOOK_SCOPE, &GROUPS);
pub const OVERRIDE_IN_GRADEBOOK: DistantKey = DistantKey::new(&GRADEBOOK_SCOPE, &OVERRIDE);

pub const ALL: &[DistantKey] = &[
    CODE_IN_ACCOUNTS,
    AUDIT_IN_COURSES,
    ADD_IN_ASSIGNMENTS,
    QUIZ_IN_ASSIGNMENTS,
    BUILD_IN_ASSIGNMENTS,
    PUBLISH_IN_ASSIGNMENTS,
    RUBRIC_IN_SUBMISSIONS,
    REVERT_IN_GRADING,
    SAVE_IN_GRADING,
    TEAM_SETS_IN_PEOPLE,
    CHANGES_IN_GRADEBOOK,
    FINAL_GRADES_IN_GRADEBOOK,
    GROUPS_IN_GRADEBOOK,
    OVERRIDE_IN_GRADEBOOK,
];
