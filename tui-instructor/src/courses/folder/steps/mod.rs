//! Plans the requests that turn a course as it is on the server (the live course) into the course that the user wants
//! (the target). Nothing here talks to the server.
//!
//! The order of the requests matters. Each part of the course, such as a module or an assignment, is created before
//! anything refers to it, and deleted only after the last reference is gone. An assignment is published only once it is
//! fully set up.

mod assignments;
mod content;
mod questions;

use std::collections::BTreeMap;

use lectern_course::{Course, Kind, Part, PartId, Parts, Policy, StoredFile};
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::v1::rule_change::Request;
use lectern_proto::{DEFAULT_COURSE_QUOTA, DEFAULT_GRACE_SECONDS, DEFAULT_STUDENT_QUOTA, v1};

use super::live::Live;
use crate::rule_change::send_as_is;

/// The length of the filler text that is sent instead of an assignment's description when previewing grade changes.
const PREVIEW_TEXT_BYTES: usize = 400;

/// Declares [`Write`]. Each entry gives a variant's name and its request type. The `rules` block lists the writes that
/// can be sent to the server for a preview of their effect on grades.
macro_rules! writes {
    (rules { $($rule:ident, $rule_request:ident;)* } others { $($other:ident, $other_request:ident;)* }) => {
        /// A call that changes the course.
        #[derive(Clone, Debug, PartialEq)]
        #[allow(clippy::large_enum_variant, reason = "a plan is short-lived")]
        pub enum Write {
            $($rule(v1::$rule_request),)*
            $($other(v1::$other_request),)*
        }

        impl Write {
            fn to_rule_change(&self) -> Option<Request> {
                match self {
                    $(Self::$rule(request) => Some(Request::$rule(request.clone())),)*
                    _ => None,
                }
            }

            /// Makes the call, and discards the response. If the whole plan's effect on grades `is_shown` already, that
            /// of this step is not.
            pub async fn send(self, is_shown: bool, session: &Session) -> Result<()> {
                match self {
                    $(Self::$rule(request) if is_shown => Box::pin(send_as_is(request, session)).await.map(drop),)*
                    $(Self::$rule(request) => Box::pin(session.call(request)).await.map(drop),)*
                    $(Self::$other(request) => Box::pin(session.call(request)).await.map(drop),)*
                }
            }
        }
    };
}

writes! {
    rules {
        ArchiveItem, ArchiveItemRequest;
        CreateAssignment, CreateAssignmentRequest;
        CreateAssignmentGroup, CreateAssignmentGroupRequest;
        CreateItems, CreateItemsRequest;
        CreateSection, CreateSectionRequest;
        CreateTeamSet, CreateTeamSetRequest;
        DeleteAssignment, DeleteAssignmentRequest;
        DeleteAssignmentGroup, DeleteAssignmentGroupRequest;
        SetChecker, SetCheckerRequest;
        SetOverride, SetOverrideRequest;
        SetQuiz, SetQuizRequest;
        SetRubric, SetRubricRequest;
        UpdateAssignment, UpdateAssignmentRequest;
        UpdateAssignmentGroup, UpdateAssignmentGroupRequest;
        UpdateCourse, UpdateCourseRequest;
        UpdateGradingPolicy, UpdateGradingPolicyRequest;
        UpdateItem, UpdateItemRequest;
    }
    others {
        CreateAnnouncement, CreateAnnouncementRequest;
        CreateMaterial, CreateMaterialRequest;
        CreateModule, CreateModuleRequest;
        DeleteAnnouncement, DeleteAnnouncementRequest;
        DeleteComment, DeleteCommentRequest;
        DeleteMaterial, DeleteMaterialRequest;
        DeleteModule, DeleteModuleRequest;
        DeleteSection, DeleteSectionRequest;
        DeleteTeamSet, DeleteTeamSetRequest;
        ReleaseItems, ReleaseItemsRequest;
        SaveComment, SaveCommentRequest;
        SetQuotas, UpdateCourseRequest;
        UpdateAnnouncement, UpdateAnnouncementRequest;
        UpdateMaterial, UpdateMaterialRequest;
        UpdateModule, UpdateModuleRequest;
        UpdateTeamSet, UpdateTeamSetRequest;
    }
}

/// One planned call, with the data needed to complete its request just before it is sent.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// The part of the course that the call changes, such as one assignment.
    pub part: PartId,
    pub write: Write,
    /// The files to upload. For a checker, these are its tests.
    pub files: Option<Vec<StoredFile>>,
    /// A checker's public tests.
    pub public: Vec<StoredFile>,
    /// The key of the module that the request refers to. The module's id is filled in just before sending, because a
    /// new module has no id until it is created.
    pub module: Option<String>,
    /// If the call creates questions, the number that the server must assign to the first one. Later steps already
    /// refer to the new questions by their predicted numbers.
    pub first_number: u32,
    /// A note to show the user after the call succeeds.
    pub note: Option<String>,
}

impl Step {
    /// Returns the request that previews this step's effect on grades, or `None` if the step isn't previewed.
    /// For example, a step needs no preview if no grade or later step depends on it.
    pub fn to_rule_change(&self) -> Option<Request> {
        let mut request = self.write.to_rule_change()?;
        let settings = match &mut request {
            // A new checker can't be previewed, because its tests aren't uploaded yet.
            Request::SetChecker(it) if it.base_version == 0 => return None,
            Request::ArchiveItem(it) if it.archived => return None,
            Request::CreateAssignment(it) => it.settings.as_mut(),
            Request::UpdateAssignment(it) => it.settings.as_mut(),
            _ => None,
        };
        // Replace the description with filler, because the real descriptions might not all fit in one request. The
        // filler can't be empty: the server refuses a request that needs too much memory relative to its encoded size,
        // which a long preview without any text would (see `lectern_proto::growth`).
        if let Some(settings) = settings {
            settings.description = "-".repeat(PREVIEW_TEXT_BYTES);
        }
        Some(request)
    }
}

/// Options that apply to all planned changes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Options {
    /// Whether the changes may lower grades that students can already see.
    pub lower: bool,
    /// Whether to scale manually entered scores when an assignment's maximum points change.
    pub scale: bool,
    /// The reason for the changes, which is recorded in the audit trail.
    pub reason: &'static str,
}

/// Returns the steps that turn the course on the server (`live`) into `target`. `parts` is `target` split into its
/// assignments, modules and so on.
pub fn plan(target: &Course, parts: &Parts, live: &Live, options: Options) -> Result<Vec<Step>> {
    let mut planner = Planner {
        course: target.about.slug.clone(),
        target,
        live,
        wanted: parts.by_id(),
        current: live.parts.by_id(),
        options,
        revisions: live.revisions.clone(),
        policy: live.course.policy.clone(),
        settings: BTreeMap::new(),
        steps: Vec::new(),
    };
    planner.run().map_err(Error::local_file)?;
    Ok(planner.steps)
}

/// The result of a `Planner` method. The error message says what is invalid in the target course.
type Planned<T = ()> = std::result::Result<T, String>;

struct Planner<'a> {
    course: String,
    target: &'a Course,
    live: &'a Live,
    wanted: BTreeMap<&'a PartId, &'a Part>,
    current: BTreeMap<&'a PartId, &'a Part>,
    options: Options,
    // The next three fields track the state that the course will have after the steps planned so far.
    revisions: BTreeMap<PartId, u64>,
    policy: Policy,
    /// The assignments' settings, by slug.
    settings: BTreeMap<String, v1::AssignmentSettings>,
    steps: Vec<Step>,
}

impl Planner<'_> {
    fn run(&mut self) -> Planned {
        self.about()?;
        self.sections_and_team_sets();
        let policy = Policy { allowances: self.all_allowances(), ..self.target.policy.clone() };
        if policy.allowances.len() > self.policy.allowances.len() {
            self.set_policy(Policy { allowances: policy.allowances.clone(), ..self.policy.clone() });
        }
        self.create_groups();
        self.modules();
        self.materials();
        let numbers = self.questions()?;
        self.assignments(&numbers)?;
        self.update_groups();
        self.set_policy(policy.clone());
        self.archive_and_release(&numbers);
        self.finish_assignments()?;
        self.deletions();
        let mut allowances = policy.allowances.clone();
        allowances.retain(|it| self.wanted.contains_key(&PartId::new(Kind::Allowance, &it.allowance)));
        self.set_policy(Policy { allowances, ..policy });
        self.comments_and_announcements();
        let mut steps = std::mem::take(&mut self.steps);
        steps.sort_by_cached_key(|step| self.waits_for_texts(&step.part));
        self.steps = steps;
        Ok(())
    }

    fn push(&mut self, part: &PartId, write: Write) -> &mut Step {
        let (index, part) = (self.steps.len(), part.clone());
        self.steps.push(Step {
            part,
            write,
            files: None,
            public: Vec::new(),
            module: None,
            first_number: 0,
            note: None,
        });
        &mut self.steps[index]
    }

    fn is_new(&self, part: &PartId) -> bool {
        !self.current.contains_key(part)
    }

    fn differs(&self, part: &PartId) -> bool {
        self.wanted.get(part) != self.current.get(part)
    }

    /// Returns true if `field` of `part` differs between the server's course and the target course. If the part is new,
    /// every field that it has counts as different.
    fn differs_in(&self, part: &PartId, field: &str) -> bool {
        self.wanted.get(part).and_then(|it| it.fields.get(field))
            != self.current.get(part).and_then(|it| it.fields.get(field))
    }

    /// Returns the course parts of one kind, such as modules, that exist on the server but not in the target course.
    fn removed(&self, kind: Kind) -> Vec<PartId> {
        self.live.parts.of_kind(kind).filter(|it| !self.wanted.contains_key(&it.id)).map(|it| it.id.clone()).collect()
    }

    fn id(&self, part: &PartId) -> String {
        self.live.ids.get(part).cloned().unwrap_or_default()
    }

    /// Returns the base revision to send with the next update of `part`. Also increments the planner's copy of the
    /// revision, as the server will when it applies that update.
    fn next_revision(&mut self, part: &PartId) -> u64 {
        let revision = self.revisions.entry(part.clone()).or_default();
        *revision += 1;
        *revision - 1
    }

    fn about(&mut self) -> Planned {
        let (part, target) = (PartId::single(Kind::Course), self.target);
        let about = &target.about;
        let changed = |field: &str| self.differs_in(&part, field);
        let tutor_mode = about.tutor_mode()?.unwrap_or(v1::TutorMode::On);
        let unchanged = v1::UpdateCourseRequest { course: self.course.clone(), ..Default::default() };
        let mut settings = v1::UpdateCourseRequest {
            code: changed("code").then(|| about.code.clone()),
            title: changed("title").then(|| about.title.clone()),
            term: changed("term").then(|| about.term.clone()),
            time_zone: changed("time_zone").then(|| about.time_zone.clone()),
            syllabus: changed("syllabus").then(|| about.syllabus.clone()),
            grace_seconds: changed("grace_seconds").then_some(about.grace_seconds.unwrap_or(DEFAULT_GRACE_SECONDS)),
            tutor_notes: changed("tutor_notes").then(|| about.tutor_notes.clone()),
            tutor_mode: changed("tutor_mode").then_some(tutor_mode.into()),
            ..unchanged.clone()
        };
        // Set the quotas in a separate call, because an instructor may not be allowed to change them.
        let (student, course) = (about.student_quota_bytes, about.course_quota_bytes);
        let quotas = v1::UpdateCourseRequest {
            student_quota_bytes: changed("student_quota_bytes").then_some(student.unwrap_or(DEFAULT_STUDENT_QUOTA)),
            course_quota_bytes: changed("course_quota_bytes").then_some(course.unwrap_or(DEFAULT_COURSE_QUOTA)),
            ..unchanged.clone()
        };
        if settings != unchanged {
            (settings.base_revision, settings.lower) = (Some(self.next_revision(&part)), self.options.lower);
            self.push(&part, Write::UpdateCourse(settings));
        }
        if quotas != unchanged {
            self.push(&part, Write::SetQuotas(quotas));
        }
        Ok(())
    }

    fn sections_and_team_sets(&mut self) {
        let target = self.target;
        for section in &target.sections {
            let part = PartId::new(Kind::Section, &section.name);
            if self.is_new(&part) {
                let request = v1::CreateSectionRequest { course: self.course.clone(), name: section.name.clone() };
                self.push(&part, Write::CreateSection(request));
            }
        }
        for set in &target.team_sets {
            let (part, course, name) = (PartId::new(Kind::TeamSet, &set.name), self.course.clone(), set.name.clone());
            if self.is_new(&part) {
                let request =
                    v1::CreateTeamSetRequest { course, name, max_size: set.max_size, self_sign_up: set.sign_up };
                self.push(&part, Write::CreateTeamSet(request));
            } else if self.differs(&part) {
                let (max_size, self_sign_up) = (Some(set.max_size), Some(set.sign_up));
                let request = v1::UpdateTeamSetRequest { course, team_set: name, max_size, self_sign_up };
                self.push(&part, Write::UpdateTeamSet(request));
            }
        }
    }

    /// Returns the target course's allowances (per-student budgets, such as two retakes), plus those that only the
    /// current policy has. Existing allowances keep their order.
    fn all_allowances(&self) -> Vec<lectern_course::Units> {
        let mut all = self.policy.allowances.clone();
        for wanted in &self.target.policy.allowances {
            match all.iter_mut().find(|it| it.allowance == wanted.allowance) {
                Some(existing) => existing.units = wanted.units,
                None => all.push(wanted.clone()),
            }
        }
        all
    }

    fn set_policy(&mut self, policy: Policy) {
        if policy == self.policy {
            return;
        }
        let part = PartId::single(Kind::Policy);
        let request = v1::UpdateGradingPolicyRequest {
            course: self.course.clone(),
            policy: Some(policy.to_message()),
            revision: self.next_revision(&part),
            reason: self.options.reason.into(),
            lower: self.options.lower,
        };
        self.push(&part, Write::UpdateGradingPolicy(request));
        self.policy = policy;
    }

    /// Creates the new assignment groups. Their `never_drop` lists are set later, once the listed assignments exist.
    fn create_groups(&mut self) {
        let target = self.target;
        for group in &target.groups {
            let part = PartId::new(Kind::Group, &group.slug);
            if self.is_new(&part) {
                let settings = Some(v1::AssignmentGroupSettings { never_drop: Vec::new(), ..group.settings() });
                let request = v1::CreateAssignmentGroupRequest {
                    course: self.course.clone(),
                    slug: group.slug.clone(),
                    settings,
                };
                self.push(&part, Write::CreateAssignmentGroup(request));
                self.next_revision(&part);
            }
        }
    }

    fn update_groups(&mut self) {
        let target = self.target;
        for group in &target.groups {
            let part = PartId::new(Kind::Group, &group.slug);
            let needs_update = if self.is_new(&part) { !group.never_drop.is_empty() } else { self.differs(&part) };
            if needs_update {
                let request = v1::UpdateAssignmentGroupRequest {
                    course: self.course.clone(),
                    group: group.slug.clone(),
                    settings: Some(group.settings()),
                    revision: self.next_revision(&part),
                    reason: self.options.reason.into(),
                    lower: self.options.lower,
                };
                self.push(&part, Write::UpdateAssignmentGroup(request));
            }
        }
    }

    fn deletions(&mut self) {
        let kinds = [
            Kind::Announcement,
            Kind::Comment,
            Kind::Assignment,
            Kind::Material,
            Kind::Module,
            Kind::Group,
            Kind::TeamSet,
            Kind::Section,
        ];
        let removed: Vec<PartId> = kinds.into_iter().flat_map(|kind| self.removed(kind)).collect();
        for part in removed {
            let (course, id, reason) = (self.course.clone(), self.id(&part), self.options.reason.to_owned());
            let write = match part.kind {
                Kind::Announcement => {
                    Write::DeleteAnnouncement(v1::DeleteAnnouncementRequest { course, announcement_id: id })
                }
                Kind::Comment => Write::DeleteComment(v1::DeleteCommentRequest { course, comment_id: id }),
                Kind::Assignment => {
                    Write::DeleteAssignment(v1::DeleteAssignmentRequest { course, assignment: id, reason })
                }
                Kind::Material => Write::DeleteMaterial(v1::DeleteMaterialRequest { course, material: id }),
                Kind::Module => Write::DeleteModule(v1::DeleteModuleRequest { course, module_id: id }),
                Kind::Group => {
                    Write::DeleteAssignmentGroup(v1::DeleteAssignmentGroupRequest { course, group: id, reason })
                }
                Kind::TeamSet => Write::DeleteTeamSet(v1::DeleteTeamSetRequest { course, team_set: id }),
                _ => Write::DeleteSection(v1::DeleteSectionRequest { course, section: id }),
            };
            self.push(&part, write);
        }
    }
}

#[cfg(test)]
mod tests;
