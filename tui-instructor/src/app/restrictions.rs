//! The screens' own actions that only some roles may use. An action that runs an entry follows that entry's `only`.

use lectern_proto::v1;
use lectern_tui_kit::action::OPEN;
use lectern_tui_kit::catalogue::Restriction;

use super::Instructor;
use crate::autograding::keys::{CHECKER_SCOPE, STOP_TESTS};
use crate::deadlines::extensions::keys::EXTENSIONS_SCOPE;
use crate::deadlines::late_rules::keys::{BALANCES_SCOPE, LATE_RULES_SCOPE, LATE_SETTINGS};
use crate::grading::graders::keys::GRADERS_SCOPE;
use crate::grading::rubrics::keys::RUBRIC_SCOPE;
use crate::people::teams::keys::{ASSIGN_RANDOM_TEAMS, IMPORT_TEAMS, MOVE_MEMBER, TEAM_SETS_SCOPE, TEAMS_SCOPE};
use crate::quizzes::bank::keys::{APPROVE, ARCHIVE, BANK_SCOPE, NEW_QUIZ, SELECT_QUESTION};
use crate::quizzes::quiz::keys::{QUIZ_SCOPE, REGRADE_ITEM};
use crate::requests::keys::{DECLINE, GRANT, REQUEST_SCOPE};
use crate::results::formulas::keys::{BEST_OF, CAP, FORMULAS_SCOPE, HURDLE, RESULT_TABLE};
use crate::results::groups::keys::GROUPS_SCOPE;
use crate::ui::keys::{ADD, DELETE, EDIT, EDIT_TOML};
use crate::ui::roles;

pub const RESTRICTIONS: &[Restriction<Instructor>] = &[
    (&EXTENSIONS_SCOPE, &[OPEN, EDIT, DELETE], roles::senders_of::<v1::SetOverrideRequest>),
    (&LATE_RULES_SCOPE, &[OPEN, EDIT, DELETE, LATE_SETTINGS], roles::senders_of::<v1::UpdateGradingPolicyRequest>),
    (&BALANCES_SCOPE, &[OPEN], roles::senders_of::<v1::GiveUnitsRequest>),
    (&REQUEST_SCOPE, &[GRANT, DECLINE], roles::senders_of::<v1::DecideExtensionRequestRequest>),
    (&CHECKER_SCOPE, &[EDIT, DELETE, STOP_TESTS], roles::senders_of::<v1::SetCheckerRequest>),
    (&GRADERS_SCOPE, &[OPEN, EDIT], roles::senders_of::<v1::AssignGradersRequest>),
    (&RUBRIC_SCOPE, &[DELETE, EDIT_TOML], roles::rubric_editors),
    (&TEAM_SETS_SCOPE, &[EDIT, DELETE], roles::senders_of::<v1::UpdateTeamSetRequest>),
    (&TEAMS_SCOPE, &[OPEN, ADD, EDIT, DELETE, MOVE_MEMBER], roles::senders_of::<v1::SetTeamRequest>),
    (&TEAMS_SCOPE, &[ASSIGN_RANDOM_TEAMS, IMPORT_TEAMS], roles::senders_of::<v1::DrawTeamsRequest>),
    (&BANK_SCOPE, &[OPEN, EDIT, EDIT_TOML, ARCHIVE, APPROVE], roles::question_editors),
    (&BANK_SCOPE, &[NEW_QUIZ, SELECT_QUESTION], roles::staff_of_all_sections),
    (&QUIZ_SCOPE, &[EDIT, EDIT_TOML], roles::assignment_editors),
    (&QUIZ_SCOPE, &[REGRADE_ITEM], roles::senders_of::<v1::RegradeItemRequest>),
    (
        &FORMULAS_SCOPE,
        &[OPEN, ADD, EDIT, DELETE, RESULT_TABLE, CAP, BEST_OF, HURDLE],
        roles::senders_of::<v1::UpdateGradingPolicyRequest>,
    ),
    (&GROUPS_SCOPE, &[OPEN, EDIT, DELETE], roles::senders_of::<v1::UpdateAssignmentGroupRequest>),
];
