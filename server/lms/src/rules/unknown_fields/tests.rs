use super::*;
use crate::fixture::{Class, cs101, on};
use crate::records::quizzes::bank;
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::requests::grading::rubrics::fixture::criterion;
use crate::requests::quizzes::fixture::{Exam, add_items, item};
use lectern_proto::v1::{self, Criterion, ItemContent, ItemKind, ItemOption, RatingLevel, Scoring};
use lectern_proto::{POINT, contract};
use prost_reflect::MessageDescriptor;
use std::collections::BTreeSet;

/// The request fields on which handlers call [`keep`]. The call also protects all nested fields, at any depth.
/// `handlers_keep_all_fields` tests each listed field.
const KEPT: [&str; 9] = [
    "SetCheckerRequest.settings",
    "SetOverrideRequest.settings",
    "SetQuizRequest.settings",
    "SetRubricRequest.criteria",
    "UpdateAssignmentGroupRequest.settings",
    "UpdateAssignmentRequest.settings",
    "UpdateGradingPolicyRequest.policy",
    "UpdateItemRequest.content",
    "UpdateUserRequest.rights",
];

/// Requests in which omitting an `optional` field leaves its stored value unchanged.
const PATCHES: [&str; 9] = [
    "SetCheckerRequest",
    "SetRetentionRequest",
    "UpdateAnnouncementRequest",
    "UpdateCourseRequest",
    "UpdateEnrollmentRequest",
    "UpdateMaterialRequest",
    "UpdateModuleRequest",
    "UpdateTeamSetRequest",
    "UpdateUserRequest",
];

/// Requests that only add data, so an omitted field can't erase anything. `Create…` requests needn't be listed.
const ADDITIONS: [&str; 8] = [
    "AnswerAsTutorRequest",
    "BeginUploadRequest",
    "EnrollRequest",
    "LeaseChecksRequest",
    "PledgeRequest",
    "ReplyThreadRequest",
    "ReportCheckRequest",
    "SubmitRequest",
];

/// Newer fields that an older client can safely omit, each with the reason why that erases nothing.
const EXEMPT: &[(&str, &str)] = &[
    ("SetCheckerRequest.setup_digest", "describes the uploaded files"),
    ("UpdateAssignmentRequest.attachment_notes", "describes the uploaded files"),
    ("ChangeGradesRequest.clear", "another kind of change"),
    ("ChangeGradesRequest.excuses", "only adds excuses"),
    ("ChangeGradesRequest.keep_curve", "an option of the action"),
    ("ChangeGradesRequest.may_be_raw", "an option of the action"),
    ("ChangeGradesRequest.raw_scores", "an option of the action"),
    ("ChooseAttemptRequest.reason", "goes to the audit trail"),
    ("ChooseAttemptRequest.user", "names the student"),
    ("CommentOnLineRequest.cell", "an edit keeps the comment's place"),
    ("DecideRegradeRequest.entered_score", "another way to give the score"),
    ("DecideRegradeRequest.keep_curve", "an option of the action"),
    ("DecideRegradeRequest.marks", "another way to give the score"),
    ("EraseUserRequest.with_work", "an option of the action"),
    ("FileDeclaration.executable", "describes a new file"),
    ("GiveFeedbackRequest.keep_curve", "an option of the action"),
    ("GradeRule.again", "an option of the action"),
    ("GradeRule.except_users", "an option of the action"),
    ("GradeRule.like_class", "another kind of rule"),
    ("GradeRule.scale_from", "another kind of rule"),
    ("GradeRule.section", "an option of the action"),
    ("GradeRule.skip_zeros", "an option of the action"),
    ("ImportRosterRequest.by_hand", "an option of the action"),
    ("ImportRosterRequest.lower", "an option of the action"),
    ("ImportRosterRequest.partial", "an option of the action"),
    ("ImportTeamsRequest.lower", "an option of the action"),
    ("ImportTeamsRequest.partial", "an option of the action"),
    ("ImportUsersRequest.partial", "an option of the action"),
    ("OutageExtension.ended_at_ms", "an option of the action"),
    ("PutChunkRequest.more", "only adds chunks"),
    ("RegradeItemRequest.lower", "an option of the action"),
    ("RegradeItemRequest.topic", "names the questions"),
    ("ReleaseItemsRequest.approve", "an option of the action"),
    ("ReopenQuizAttemptsRequest.skip_earlier_sittings", "an option of the action"),
    ("ReopenQuizAttemptsRequest.skip_finished", "an option of the action"),
    ("EndQuizAttemptsRequest.no_more_attempts", "an option of the action"),
    ("SetFinalGradeRequest.label", "a percentage is meant to replace it"),
    ("SetFinalGradeRequest.levels", "a percentage is meant to replace it"),
    ("SetGradeRequest.is_final", "an option of the action"),
    ("SetGradeRequest.keep_curve", "an option of the action"),
    ("SetOverrideRequest.lower", "an option of the action"),
    ("SetQuizRequest.lower", "an option of the action"),
    ("SetRubricRequest.lower", "an option of the action"),
    ("SetTeamRequest.lower", "an option of the action"),
    ("StartQuizAttemptRequest.timed_assignment", "an option of the action"),
    ("UpdateAssignmentGroupRequest.lower", "an option of the action"),
    ("UpdateAssignmentRequest.forget_starters", "an option of the action"),
    ("UpdateAssignmentRequest.lower", "an option of the action"),
    ("UpdateAssignmentRequest.scale_scores", "an option of the action"),
    ("UpdateCourseRequest.bind_formulas_like", "an option of the action"),
    ("UpdateCourseRequest.keep_times", "an option of the action"),
    ("UpdateCourseRequest.lower", "an option of the action"),
    ("UpdateCourseRequest.with_work", "an option of the action"),
    ("UpdateEnrollmentRequest.lower", "an option of the action"),
    ("UpdateEnrollmentRequest.more_sections", "the handler asks `is_unknown`"),
    ("UpdateGradingPolicyRequest.lower", "an option of the action"),
];

/// Adds to `found` each field of `message` that an older client doesn't know and could erase by omitting it.
fn unprotected(message: &MessageDescriptor, added: &[contract::AddedField], found: &mut BTreeSet<String>) {
    for field in message.fields() {
        let name = format!("{}.{}", message.name(), field.name());
        if KEPT.contains(&name.as_str()) || EXEMPT.iter().any(|(exempt, _)| *exempt == name) {
            continue;
        }
        let is_patch = PATCHES.contains(&message.name()) && field.supports_presence();
        if !is_patch && added.iter().any(|added| added.name == name) {
            found.insert(name);
        } else if let Kind::Message(inner) = field.kind() {
            unprotected(&inner, added, found);
        }
    }
}

#[test]
fn older_clients_cannot_erase_newer_fields() {
    let command = POOL.get_message_by_name("lectern.internal.v1.Command").unwrap();
    let mut found = BTreeSet::new();
    for service in POOL.services() {
        for method in service.methods() {
            let request = method.input();
            let is_write = command.fields().any(|field| field.kind() == Kind::Message(request.clone()));
            if is_write && !request.name().starts_with("Create") && !ADDITIONS.contains(&request.name()) {
                let path = format!("/{}/{}", service.full_name(), method.name());
                unprotected(&request, contract::added_fields(&path), &mut found);
            }
        }
    }
    assert!(
        found.is_empty(),
        "Released programs omit {found:?}. If that erases a stored value, call unknown_fields::keep in the handler and \
         extend KEPT. Otherwise extend EXEMPT."
    );
}

/// Simulates an old client for the following commands. It knows none of the fields inside `kept`, which names a request
/// field such as `SetQuizRequest.settings`.
fn forget_all(class: &mut Class, kept: &str, tested: &mut Vec<String>) {
    let (request, field) = kept.split_once('.').unwrap();
    let request = POOL.get_message_by_name(&format!("lectern.v1.{request}")).unwrap();
    let Kind::Message(settings) = request.get_field_by_name(field).unwrap().kind() else { panic!("{kept}") };
    let names = settings.fields().map(|field| format!("{}.{}", settings.name(), field.name()));
    class.world.unknown_fields = names.collect();
    tested.push(kept.to_owned());
}

/// Makes later commands come from a client running release 0.1.0.
fn use_first_release(class: &mut Class, method: &str) {
    class.world.unknown_fields = contract::unknown_fields(&format!("/lectern.v1.{method}"), Some("0.1.0")).unwrap();
}

fn create_group(class: &mut Class) -> v1::AssignmentGroupSettings {
    let settings = v1::AssignmentGroupSettings { name: "Extra".into(), weight: 500, bonus: true, ..Default::default() };
    let request =
        v1::CreateAssignmentGroupRequest { slug: "extra".into(), settings: Some(settings.clone()), ..cs101() };
    class.send("ines", request).unwrap();
    settings
}

fn update_group(class: &mut Class, settings: v1::AssignmentGroupSettings) -> v1::AssignmentGroupSettings {
    let (group, settings) = ("extra".into(), Some(settings));
    let request = v1::UpdateAssignmentGroupRequest { group, settings, revision: 1, ..cs101() };
    class.send("ines", request).unwrap().group.unwrap().settings.unwrap()
}

/// Updates question `number`, and returns its new content.
fn update_item(class: &mut Class, number: u32, content: ItemContent) -> ItemContent {
    class.send("ines", v1::UpdateItemRequest { number, content: Some(content), version: 1, ..cs101() }).unwrap();
    let item = bank::read(&class.world.store, class.course_id(), number).unwrap().unwrap();
    bank::version(&class.world.store, &item.item_id, 2).unwrap()
}

fn set_rubric(class: &mut Class, criteria: Vec<Criterion>, base_revision: u64) -> Vec<Criterion> {
    class.send("ines", v1::SetRubricRequest { criteria, base_revision, ..on("hw1") }).unwrap().rubric.unwrap().criteria
}

/// A client that knows no setting at all sends empty settings. Every update must then change nothing.
#[test]
#[allow(clippy::default_trait_access, reason = "the type of the empty settings doesn't matter")]
fn handlers_keep_all_fields() {
    let mut tested = Vec::new();
    let mut checked = CheckFixture::new(v1::CheckerSettings { best_counts: true, results_per_day: 3, ..graded() });
    let before = checked.checker("ines").checker.unwrap().settings;
    forget_all(&mut checked.class, "SetCheckerRequest.settings", &mut tested);
    assert_eq!(checked.change("ines", Default::default()).unwrap().settings, before);

    let mut class = Class::with_hw1();
    let before = v1::OverrideSettings { extra_attempts: 2, ..Default::default() };
    class.set_override("hw1", "ada", before);
    forget_all(&mut class, "SetOverrideRequest.settings", &mut tested);
    let (user, base_revision) = ("ada".into(), 1);
    let response = class.send("ines", v1::SetOverrideRequest { user, base_revision, ..on("hw1") }).unwrap();
    assert_eq!(response.r#override.unwrap().settings, Some(before));

    let mut exam = Exam::new();
    let before = exam.quiz("ines").settings;
    forget_all(&mut exam.class, "SetQuizRequest.settings", &mut tested);
    exam.set(Default::default()).unwrap();
    assert_eq!(exam.quiz("ines").settings, before);

    let before = set_rubric(&mut class, vec![criterion("style", 10, Scoring::One, &[10, 5])], 0);
    forget_all(&mut class, "SetRubricRequest.criteria", &mut tested);
    assert_eq!(set_rubric(&mut class, vec![Criterion { key: "style".into(), ..Default::default() }], 1), before);

    let before = create_group(&mut class);
    forget_all(&mut class, "UpdateAssignmentGroupRequest.settings", &mut tested);
    assert_eq!(update_group(&mut class, Default::default()), before);

    let before = class.assignment_record("hw1");
    forget_all(&mut class, "UpdateAssignmentRequest.settings", &mut tested);
    let request =
        v1::UpdateAssignmentRequest { settings: Some(Default::default()), revision: before.revision, ..on("hw1") };
    let response = class.send("ines", request).unwrap();
    assert_eq!(response.assignment.unwrap().settings, before.settings);

    let before = class.set_policy(v1::GradingPolicy { missing_percent: Some(0), ..Default::default() }).unwrap();
    forget_all(&mut class, "UpdateGradingPolicyRequest.policy", &mut tested);
    assert_eq!(class.set_policy(Default::default()).unwrap().policy, before.policy);

    add_items(&mut class, vec![item(ItemKind::Choices)]).unwrap();
    forget_all(&mut class, "UpdateItemRequest.content", &mut tested);
    assert_eq!(update_item(&mut class, 1, Default::default()), item(ItemKind::Choices));

    let before = v1::AccountRights { course_creator: true, ..Default::default() };
    class.world.person("carl", before);
    forget_all(&mut class, "UpdateUserRequest.rights", &mut tested);
    let request = v1::UpdateUserRequest { user: "carl".into(), rights: Some(Default::default()), ..Default::default() };
    let response = class.send("root", request).unwrap();
    assert_eq!(response.user.unwrap().rights, Some(before));

    assert_eq!(tested, KEPT);
}

#[test]
fn only_fields_unknown_to_client_are_preserved() {
    for (release, bonus) in [("0.1.0", true), ("0.2.0", false)] {
        let mut class = Class::new();
        create_group(&mut class);
        let path = "/lectern.v1.GradingService/UpdateAssignmentGroup";
        class.world.unknown_fields = contract::unknown_fields(path, Some(release)).unwrap();
        let sent = v1::AssignmentGroupSettings { name: "More".into(), ..Default::default() };
        let expected = v1::AssignmentGroupSettings { bonus, ..sent.clone() };
        assert_eq!(update_group(&mut class, sent), expected, "{release} ");
    }
}

#[test]
fn unknown_enum_value_is_kept() {
    let mut class = Class::new();
    let essay = item(ItemKind::Essay);
    add_items(&mut class, vec![essay.clone()]).unwrap();
    use_first_release(&mut class, "QuizService/UpdateItem");
    let sent = ItemContent { points: POINT, kind: 0, ..essay.clone() };
    assert_eq!(update_item(&mut class, 1, sent), ItemContent { points: POINT, ..essay });
}

#[test]
fn older_client_does_not_erase_additional_sections() {
    let mut class = Class::new();
    let more_sections = |class: &mut Class, section: Option<&str>, more: &[&str]| {
        let request = v1::UpdateEnrollmentRequest {
            user: "ada".into(),
            section: section.map(Into::into),
            more_sections: more.iter().map(|&name| name.to_owned()).collect(),
            ..cs101()
        };
        class.send("ines", request).unwrap().enrollment.unwrap().more_sections
    };
    more_sections(&mut class, Some("Lab A"), &["Lecture"]);
    use_first_release(&mut class, "CourseService/UpdateEnrollment");
    assert_eq!(more_sections(&mut class, Some("Lab B"), &[]), ["Lecture"]);

    use_first_release(&mut class, "CourseService/ImportRoster");
    let enrollments_csv = b"course_id,user_id,role,section_id,status\ncs101,sis-ada,student,lab-c,active\n".to_vec();
    class.send("ines", v1::ImportRosterRequest { enrollments_csv, ..cs101() }).unwrap();
    assert_eq!(more_sections(&mut class, None, &[]), ["Lecture"]);

    class.world.unknown_fields.clear();
    assert!(more_sections(&mut class, Some("Lab B"), &[]).is_empty());
}

fn merged<M: Name + Default>(unknown: &str, sent: &M, stored: &M) -> Option<M> {
    Unknown(&[unknown.to_owned()]).keep(sent, stored).ok()
}

#[test]
fn sent_value_overrides_stored_value() {
    let pool = |draw| v1::ItemPool { draw, ..Default::default() };
    assert_eq!(merged("ItemPool.draw", &pool(1), &pool(2)), Some(pool(1)));
}

#[test]
fn unknown_field_in_nested_message_is_kept() {
    let policy = |late: Option<(u32, u32)>| v1::GradingPolicy {
        late: late.map(|(deduct, floor)| v1::LatePolicy { deduct, floor, ..Default::default() }),
        ..Default::default()
    };
    for (stored, sent, expected) in [
        (Some((10, 50)), Some((20, 0)), Some((20, 50))),
        // The client removes the late policy.
        (Some((10, 50)), None, None),
        // Only the unknown `floor` is set, so the late policy looked empty to the client. Omitting it removes nothing.
        (Some((0, 50)), None, Some((0, 50))),
    ] {
        assert_eq!(merged("LatePolicy.floor", &policy(sent), &policy(stored)), Some(policy(expected)));
    }
}

#[test]
fn list_entries_are_matched_by_key() {
    // Each criterion has one rating level. The client doesn't know the level's `description` field.
    let rubric = |entries: &[(&str, i64, &str)]| {
        let criteria = entries.iter().map(|&(key, points, description)| Criterion {
            key: key.into(),
            points,
            levels: vec![RatingLevel { key: "ok".into(), description: description.into(), ..Default::default() }],
            ..Default::default()
        });
        v1::SetRubricRequest { criteria: criteria.collect(), ..Default::default() }
    };
    let stored = rubric(&[("a", 1, "A"), ("b", 2, "B"), ("c", 3, "C")]);
    let sent = rubric(&[("c", 9, ""), ("new", 2, ""), ("a", 1, "")]);
    let expected = rubric(&[("c", 9, "C"), ("new", 2, ""), ("a", 1, "A")]);
    assert_eq!(merged("RatingLevel.description", &sent, &stored), Some(expected));
}

#[test]
fn keyless_entries_are_matched_by_content_or_position() {
    let question = |options: &[&str]| {
        let options = options.iter().map(|&option| {
            let (text, feedback) = option.split_once(':').unwrap_or((option, ""));
            ItemOption { text: text.into(), feedback: feedback.into(), ..ItemOption::default() }
        });
        ItemContent { options: options.collect(), ..Default::default() }
    };
    let merge = |sent: &[&str]| merged("ItemOption.feedback", &question(sent), &question(&["a:A", "b:B"]));
    assert_eq!(merge(&["b", "new", "a"]), Some(question(&["b:B", "new", "a:A"])));
    assert_eq!(merge(&["b"]), Some(question(&["b:B"])));
    assert_eq!(merge(&["a", "edited"]), Some(question(&["a:A", "edited:B"])));
    assert_eq!(merge(&["a", "edited", "new"]), None, "either entry could be b");
}
