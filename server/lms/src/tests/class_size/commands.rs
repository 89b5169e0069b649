//! Compares the largest log entry of everyday commands in classes of 300 and 3,000 students.

use lectern_proto::POINT;
use lectern_proto::internal::v1::Advance;
use lectern_proto::v1::{self, EnrollmentType, SubmissionType};

use super::{add_students, curve, largest_entry};
use crate::fixture::files::declare;
use crate::fixture::send::Command;
use crate::fixture::{Class, HOUR_MS, cs101, on};
use crate::store::tables::Table;

/// The commands that still grow. Each changes the whole class in one step, or answers with a count over the class.
const GROWING: [&str; 8] = [
    "edit an opened material",
    "edit an assignment with work",
    "delete a section",
    "draw teams",
    "delete a team set",
    "assign graders",
    "curve",
    "post grades",
];

/// A class, and the rows of each command that was applied to it.
struct Meter {
    class: Class,
    rows: Vec<(&'static str, usize)>,
}

impl Meter {
    /// Returns a class in which everybody has opened the material `notes`, and has a hidden grade for `hw1`.
    fn new(students: usize) -> Self {
        let mut class = Class::with_hw1();
        class.assignment("hw2", 10, |settings| settings.submission_types.push(SubmissionType::Files.into()));
        let upload_id = class.upload("ines", &[("notes.md", b"Notes")]);
        let notes = v1::CreateMaterialRequest { slug: "notes".into(), title: "Notes".into(), upload_id, ..cs101() };
        class.send("ines", notes).unwrap();

        for name in add_students(&mut class, students) {
            class.by(&name).submit("hw1", "my work").unwrap();
            class.send(&name, v1::MarkOpenedRequest { material: "notes".into(), ..cs101() }).unwrap();
            class.by("ines").grade_attempt("hw1", &name, 1, 7).unwrap();
        }
        class.advance(0);
        Self { class, rows: Vec::new() }
    }

    fn run(&mut self, name: &'static str, who: &str, command: impl Command) {
        self.rows.push((name, largest_entry(&mut self.class, who, command)));
    }

    fn edit(&mut self, name: &'static str, slug: &str, change: impl FnOnce(&mut v1::AssignmentSettings)) {
        let v1::Assignment { mut settings, revision, .. } = self.class.seen_by("ines", slug);
        change(settings.as_mut().unwrap());
        self.run(name, "ines", v1::UpdateAssignmentRequest { settings, revision, ..on(slug) });
    }

    fn students(&mut self) {
        self.run("save a draft", "ada", v1::SaveDraftRequest { text: "so far".into(), ..on("hw2") });
        self.run("pledge", "ada", v1::PledgeRequest { files: vec![declare("a", b"one")], ..on("hw2") });
        self.run("submit", "ada", v1::SubmitRequest { text: "my work".into(), ..on("hw1") });
        self.run("open a material", "ada", v1::MarkOpenedRequest { material: "notes".into(), ..cs101() });

        let visibility = v1::ThreadVisibility::Course.into();
        let thread = v1::CreateThreadRequest { title: "Why?".into(), body: "Why?".into(), visibility, ..cs101() };
        self.run("ask", "ada", thread);
        self.run("reply", "tom", v1::ReplyThreadRequest { number: 1, body: "Because.".into(), ..cs101() });
        self.run("mark all as read", "ada", v1::MarkReadRequest { everything: true, ..cs101() });
    }

    fn content(&mut self) {
        self.run("announce", "ines", v1::CreateAnnouncementRequest { title: "Welcome".into(), ..cs101() });
        self.run("edit the course", "ines", v1::UpdateCourseRequest { title: Some("New".into()), ..cs101() });
        self.run("create a module", "ines", v1::CreateModuleRequest { name: "Week 1".into(), ..cs101() });

        let upload_id = self.class.upload("ines", &[("more.md", b"More")]);
        let more = v1::CreateMaterialRequest { slug: "more".into(), title: "More".into(), upload_id, ..cs101() };
        self.run("create a material", "ines", more);
        let edit = v1::UpdateMaterialRequest { material: "notes".into(), title: Some("New".into()), ..cs101() };
        self.run("edit an opened material", "ines", edit);
        self.run("delete a material", "ines", v1::DeleteMaterialRequest { material: "notes".into(), ..cs101() });
        assert_eq!(self.class.world.store.len(Table::MaterialsOpened), 0);

        let settings = self.class.seen_by("ines", "hw1").settings;
        let create = v1::CreateAssignmentRequest { slug: "hw3".into(), settings, ..cs101() };
        self.run("create an assignment", "ines", create);
        self.edit("edit a new assignment", "hw3", |settings| settings.title = "New".into());
        self.run("delete an assignment", "ines", v1::DeleteAssignmentRequest { ..on("hw3") });
        self.edit("edit an assignment with work", "hw1", |settings| settings.title = "New".into());
    }

    fn people(&mut self) {
        self.run("create a section", "ines", v1::CreateSectionRequest { name: "B".into(), ..cs101() });
        self.run("delete a section", "ines", v1::DeleteSectionRequest { section: "B".into(), ..cs101() });

        let enroll = v1::EnrollRequest { user: "eve".into(), r#type: EnrollmentType::Student.into(), ..cs101() };
        self.run("enrol", "root", enroll);
        let moved = v1::UpdateEnrollmentRequest { user: "s1".into(), section: Some("C".into()), ..cs101() };
        self.run("move a student", "ines", moved);
        let state = Some(v1::EnrollmentState::Inactive.into());
        self.run("drop a student", "ines", v1::UpdateEnrollmentRequest { user: "s2".into(), state, ..cs101() });

        self.run("create a team set", "ines", v1::CreateTeamSetRequest { name: "labs".into(), ..cs101() });
        self.run("draw teams", "ines", v1::DrawTeamsRequest { team_set: "labs".into(), size: 3, ..cs101() });
        self.run("delete a team set", "ines", v1::DeleteTeamSetRequest { team_set: "labs".into(), ..cs101() });
        self.run("assign graders", "ines", v1::AssignGradersRequest { graders: vec!["tom".into()], ..on("hw1") });
    }

    fn grades(&mut self) {
        self.run("grade", "ines", v1::SetGradeRequest { user: "ada".into(), attempt: 1, score: POINT, ..on("hw1") });
        let assignments = vec!["hw1".into()];
        let postpone = v1::PostponeDatesRequest { assignments, user: "s3".into(), seconds: 60, ..cs101() };
        self.run("extend for a student", "ines", postpone);
        let due_at_ms = Some(self.class.world.now_ms + 2 * HOUR_MS);
        self.edit("move a due date", "hw2", |settings| settings.due_at_ms = due_at_ms);

        self.run("curve", "ines", curve());
        self.run("post grades", "ines", v1::PostGradesRequest { ..on("hw1") });
        self.run("recalculate", "ines", v1::RecalculateGradesRequest { ..on("hw1") });

        self.class.world.now_ms += 24 * HOUR_MS;
        self.run("pass a deadline", "", Advance::default());
        let state = Some(v1::CourseState::Completed.into());
        self.run("complete the course", "ines", v1::UpdateCourseRequest { state, ..cs101() });
    }
}

fn rows_by_command(students: usize) -> Vec<(&'static str, usize)> {
    let mut meter = Meter::new(students);
    meter.students();
    meter.content();
    meter.people();
    meter.grades();
    meter.rows
}

#[test]
#[ignore = "slow"]
fn only_known_commands_grow_with_the_class() {
    let rows: Vec<_> = rows_by_command(300).into_iter().zip(rows_by_command(3_000)).collect();
    let growing = rows.iter().filter(|((_, small), (_, large))| *large > 2 * small);
    assert_eq!(growing.map(|((name, _), _)| *name).collect::<Vec<_>>(), GROWING, "{rows:?}");
}
