//! Converts Canvas assignments, including the dates and points of quizzes and graded discussions.
//!
//! Assignments come in two formats. A course export has `assignment_settings.xml` and an HTML page with the
//! description. A download from Canvas Commons has a Common Cartridge `assignment.xml`, with the same settings inside
//! its `extensions` element.

use std::collections::{BTreeSet, HashMap};
use std::io::{Read, Seek};

use crate::questions::Element;

use super::Converter;
use super::cartridge::Resource;
use super::links::{Source, Target};
use super::materials::with_attachments;
use super::values::{self, flag};
use crate::{Assignment, Group, NEVER, Result, TeamSet};

/// The Canvas assignment settings that Lectern has no equivalent for, as (XML element, description for the user).
const UNSUPPORTED: [(&str, &str); 4] = [
    ("peer_reviews", "peer reviews"),
    ("moderated_grading", "moderated grading"),
    ("turnitin_enabled", "the Turnitin check; see `similar export`"),
    ("grade_group_students_individually", "the setting to grade team members individually"),
];

/// A Canvas assignment, quiz or graded discussion. Each of these becomes a Lectern assignment.
pub(super) struct Task {
    pub slug: String,
    /// Canvas's `assignment` XML element. For a quiz without that element, this is the `quiz` element.
    pub settings: Element,
    html: String,
    pub kind: TaskKind,
    /// The earliest release time of the modules that list this task.
    module_release: Option<i64>,
    /// When students can first see the task: 0 for immediately, or [`NEVER`] if it is hidden. Set during conversion.
    pub release: i64,
    /// The files that hold the task's quiz questions.
    pub question_files: Vec<String>,
}

pub(super) enum TaskKind {
    Assignment,
    Discussion,
    /// A quiz, with its `quiz` element and the path of its questions.
    Quiz(Box<Element>, String),
}

impl Task {
    pub(super) fn new(settings: Element, html: String, kind: TaskKind) -> Self {
        let (slug, question_files) = (String::new(), Vec::new());
        Self { slug, settings, html, kind, module_release: None, release: NEVER, question_files }
    }

    pub(super) fn add_module(&mut self, release: i64) {
        self.module_release = Some(self.module_release.map_or(release, |other| other.min(release)));
    }
}

impl<R: Read + Seek> Converter<R> {
    /// Adds a task and gives it a slug. If a task with the same resource or assignment identifier was already added,
    /// that task is reused.
    pub(super) fn add_task(&mut self, resource: &str, task: Task) {
        let id = task.settings.attribute("identifier").to_owned();
        let known = [resource, &*id].into_iter().find_map(|id| self.targets.by_id.get(id).copied());
        let target = known.unwrap_or_else(|| {
            let slug = self.names.assignments.slug(task.settings.value("title"), "assignment");
            self.tasks.push(Task { slug, ..task });
            Target::Task(self.tasks.len() - 1)
        });
        for id in [resource.to_owned(), id].into_iter().filter(|id| !id.is_empty()) {
            self.targets.by_id.insert(id, target);
        }
    }

    pub(super) fn add_assignment(&mut self, resource: &Resource) {
        let (settings, html) = if let Some(path) = resource.file_named("assignment_settings.xml") {
            let page = resource.files.iter().find(|other| *other != path);
            (self.xml(path), page.map_or_default(|page| self.text(page)))
        } else {
            let standard = self.xml(resource.main_file());
            let extension = standard.child("extensions").and_then(|it| it.child("assignment")).cloned();
            (extension.unwrap_or_else(|| canvas_settings(&standard)), with_attachments(&standard))
        };
        if !settings.name.is_empty() {
            self.add_task(&resource.id, Task::new(settings, html, TaskKind::Assignment));
        }
    }

    /// Adds the groups, assignments, rubrics, questions and quizzes to the course.
    pub(super) fn convert_assignments(&mut self, course_settings: &Element) -> Result<()> {
        let groups = self.read_groups(course_settings);
        let rubrics = self.settings_file("rubrics.xml");
        let rubrics_by_id: HashMap<&str, &Element> =
            rubrics.children.iter().map(|rubric| (rubric.attribute("identifier"), rubric)).collect();
        let bank = self.read_questions()?;
        let mut uncounted_group = None;
        for index in 0..self.tasks.len() {
            let settings = self.tasks[index].settings.clone();
            let subject = self.subject(&Source::Task(index));
            let mut assignment = self.convert_task(index, &settings, &subject);
            assignment.group = groups.get(settings.value("assignment_group_identifierref")).cloned();
            if matches!(self.tasks[index].kind, TaskKind::Quiz(..)) {
                self.convert_quiz(index, &bank, &mut assignment)?;
            } else {
                self.convert_submission(&settings, &subject, &mut assignment);
            }
            if let Some(id) = Some(settings.value("rubric_identifierref")).filter(|id| !id.is_empty()) {
                self.convert_rubric(rubrics_by_id.get(id).copied(), &assignment, &subject)?;
            }
            let is_practice = matches!(settings.value("quiz_type"), "practice_quiz" | "survey");
            if assignment.points > 0 && (is_practice || flag(&settings, "omit_from_final_grade")) {
                self.exclude_from_grade(&mut assignment, &mut uncounted_group, &subject);
            }
            self.tasks[index].release = if assignment.published { assignment.unlock_at.unwrap_or(0) } else { NEVER };
            self.course.assignments.push(assignment);
        }
        self.course.assignments.sort_by_key(|assignment| assignment.due_at.unwrap_or(i64::MAX));
        let used: BTreeSet<&str> = self.tasks.iter().map(|task| task.settings.value("rubric_identifierref")).collect();
        for rubric in rubrics.children.iter().filter(|rubric| !used.contains(rubric.attribute("identifier"))) {
            self.notes.left_out(&values::quoted(rubric.value("title")), "no assignment uses this rubric");
        }
        Ok(())
    }

    /// Converts the settings that assignments, quizzes and graded discussions share, such as title, points and dates.
    fn convert_task(&mut self, index: usize, settings: &Element, subject: &str) -> Assignment {
        let title = values::title(settings.value("title"), "Untitled");
        let html = std::mem::take(&mut self.tasks[index].html);
        let is_graded = settings.value("grading_type") != "not_graded";
        let mut assignment = Assignment {
            slug: self.tasks[index].slug.clone(),
            description: self.convert_body(&html, &Source::Task(index), &title),
            title,
            points: if is_graded { values::points(settings.value("points_possible")) } else { 0 },
            unlock_at: values::date(settings.value("unlock_at")),
            due_at: values::date(settings.value("due_at")),
            lock_at: values::date(settings.value("lock_at")),
            allowed_attempts: settings.value("allowed_attempts").parse().unwrap_or(0),
            post_manually: settings.child("post_policy").is_some_and(|policy| flag(policy, "post_manually"))
                || flag(settings, "muted"),
            published: !values::is_unpublished(settings.value("workflow_state")),
            anonymous_grading: flag(settings, "anonymous_grading"),
            ..Assignment::default()
        };
        let module_release = self.tasks[index].module_release.unwrap_or(0);
        if module_release == NEVER && assignment.published {
            assignment.published = false;
            self.notes.changed(subject, "unpublished, because its module was");
        } else if module_release != NEVER && module_release > assignment.unlock_at.unwrap_or(0) {
            assignment.unlock_at = Some(module_release);
        }
        if flag(settings, "only_visible_to_overrides") {
            assignment.published = false;
            self.notes
                .changed(subject, "unpublished, because only some students had it, and the export doesn't say who");
        } else if !settings.descendants("override").is_empty() {
            self.notes.left_out(subject, "the other dates that some students had");
        }
        if ![assignment.unlock_at, assignment.due_at, assignment.lock_at].into_iter().flatten().is_sorted() {
            let kept = assignment.due_at.or(assignment.lock_at);
            assignment.unlock_at = assignment.unlock_at.filter(|unlock| Some(*unlock) <= kept);
            assignment.lock_at = assignment.lock_at.filter(|lock| Some(*lock) >= kept);
            assignment.published = false;
            self.notes.changed(subject, "unpublished, because its dates were out of order; check them");
        }
        for (_, feature) in UNSUPPORTED.iter().filter(|(name, _)| flag(settings, name)) {
            self.notes.left_out(subject, feature);
        }
        if matches!(settings.value("grading_type"), "pass_fail" | "letter_grade" | "gpa_scale") {
            self.notes.changed(subject, "it is graded in points, instead of letters or complete/incomplete");
        }
        assignment
    }

    /// Converts an assignment's submission types, allowed file extensions and team set.
    fn convert_submission(&mut self, settings: &Element, subject: &str, assignment: &mut Assignment) {
        let mut types = BTreeSet::new();
        for name in settings.value("submission_types").split(',') {
            let (kind, change) = match name.trim() {
                "online_text_entry" | "online_url" => ("text", ""),
                "online_upload" => ("files", ""),
                "on_paper" => ("on_paper", ""),
                "media_recording" => ("files", "students upload their recording as a file"),
                "student_annotation" => ("files", "students upload a file instead of annotating one"),
                "discussion_topic" => {
                    ("text", "it was a graded discussion; students submit a text that only staff see")
                }
                "external_tool" => {
                    ("none", "it used an external tool (LTI); choose what students submit, or type grades")
                }
                "online_quiz" => ("none", "it was a quiz whose questions are not in the export"),
                _ => ("none", ""),
            };
            types.insert(kind);
            if !change.is_empty() {
                self.notes.changed(subject, change);
            }
        }
        let online: Vec<String> =
            ["text", "files"].into_iter().filter(|it| types.contains(it)).map(Into::into).collect();
        let offline = if types.contains("on_paper") { "on_paper" } else { "none" };
        assignment.submission_types = if online.is_empty() { vec![offline.into()] } else { online };
        if settings.value("submission_types").contains("online_upload") {
            assignment.allowed_extensions = extensions(settings.value("allowed_extensions"));
        }
        if flag(settings, "has_group_category") {
            let name = values::slug(settings.value("group_category"), "teams");
            if !self.course.team_sets.iter().any(|set| set.name == name) {
                self.course.team_sets.push(TeamSet { name: name.clone(), ..TeamSet::default() });
                self.notes.left_out("course.toml", format!("the teams of the set {name}, which Canvas doesn't export"));
            }
            assignment.team_set = Some(name);
        }
    }

    /// Keeps an assignment out of the course grade by moving it to a "Not counted" group with zero weight. That group
    /// is created on first use, and `group` caches its slug. If the course has no weighted groups, the assignment is
    /// unpublished instead.
    fn exclude_from_grade(&mut self, assignment: &mut Assignment, group: &mut Option<String>, subject: &str) {
        if self.course.groups.iter().all(|group| group.weight == 0) {
            assignment.published = false;
            let message =
                "unpublished, because it didn't count in Canvas, and would count here without weighted groups";
            return self.notes.changed(subject, message);
        }
        let slug = group.get_or_insert_with(|| {
            let slug = self.names.groups.slug("Not counted", "group");
            self.course.groups.push(Group { slug: slug.clone(), name: "Not counted".into(), ..Group::default() });
            slug
        });
        assignment.group = Some(slug.clone());
        self.notes.changed(subject, "it didn't count in Canvas, so it is in a group without weight");
    }
}

/// Translates an assignment that has only Common Cartridge fields into Canvas's settings format.
fn canvas_settings(standard: &Element) -> Element {
    let formats = standard.descendants("format");
    let types =
        formats.iter().map(|it| if it.attribute("type") == "file" { "online_upload" } else { "online_text_entry" });
    let fields = [
        ("title", standard.value("title").to_owned()),
        ("points_possible", standard.child("gradable").map_or("", |it| it.attribute("points_possible")).to_owned()),
        ("submission_types", types.collect::<Vec<_>>().join(",")),
    ];
    let children = fields.map(|(name, text)| Element { name: name.into(), text, ..Element::default() });
    Element { name: standard.name.clone(), children: children.into(), ..Element::default() }
}

/// Parses a list of file extensions, and skips those that the cluster would refuse.
fn extensions(list: &str) -> Vec<String> {
    let is_valid = |it: &String| {
        (1..=20).contains(&it.len()) && it.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+-_.".contains(&byte))
    };
    let all = list.split([',', ' ']).map(|it| it.trim_start_matches(['*', '.']).to_lowercase());
    all.filter(is_valid).collect::<BTreeSet<_>>().into_iter().take(50).collect()
}
