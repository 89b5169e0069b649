//! Compares the rows that commands touch in classes of 300 and 3,000 students. Apply runs one command at a time, so a
//! command that grows with the class delays every other course.

use lectern_proto::POINT;
use lectern_proto::internal::v1::Advance;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, EnrollmentType, SubmissionType};

use crate::fixture::files::{declare, submit_body};
use crate::fixture::{Class, HOUR_MS};
use crate::jobs;
use crate::store::lookup;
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

/// Builds a command for the course `cs101`.
macro_rules! command {
    ($variant:ident, $request:ident { $($field:ident: $value:expr),* $(,)? }) => {{
        #[allow(clippy::needless_update, reason = "some commands set every field")]
        let request = v1::$request { course: "cs101".into(), $($field: $value.into(),)* ..Default::default() };
        Body::$variant(request)
    }};
}

/// Returns a class in which everybody has opened the material `notes`, and has a hidden grade for `hw1`.
fn class_of(students: usize) -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |_| {});
    class.assignment("hw2", 10, |settings| settings.submission_types.push(SubmissionType::Files.into()));
    let upload_id = class.upload("ines", &[("notes.md", b"Notes")]);
    let notes = command!(CreateMaterial, CreateMaterialRequest { slug: "notes", title: "Notes", upload_id: upload_id });
    class.world.run::<()>("ines", notes).unwrap();
    for number in 0..students {
        let name = format!("s{number}");
        class.add_student(&name);
        class.submit(&name, "hw1", "my work", "").unwrap();
        class.world.run::<()>(&name, command!(MarkOpened, MarkOpenedRequest { material: "notes" })).unwrap();
        let grade =
            command!(SetGrade, SetGradeRequest { assignment: "hw1", user: name, attempt: 1_u32, score: 7 * POINT });
        class.world.run::<()>("ines", grade).unwrap();
    }
    class.advance(0);
    class
}

fn update_assignment(class: &Class, slug: &str, change: impl FnOnce(&mut v1::AssignmentSettings)) -> Body {
    let record = lookup::assignment(&class.world.store, class.course_id(), slug).unwrap().unwrap();
    let mut settings = record.settings.unwrap();
    change(&mut settings);
    command!(
        UpdateAssignment,
        UpdateAssignmentRequest { assignment: slug, settings: settings, revision: record.revision }
    )
}

/// A class, and the rows of each command that was applied to it.
struct Meter {
    class: Class,
    rows: Vec<(&'static str, usize)>,
    refused: Vec<String>,
}

impl Meter {
    /// Applies a command, and then its jobs. Notes the most rows that any one of these entries touches.
    fn run(&mut self, name: &'static str, who: &str, body: Body) {
        let world = &mut self.class.world;
        world.store.probe.take_rows();
        self.refused.extend(world.run::<()>(who, body).err().map(|reason| format!("{name}: {reason}")));
        let mut rows = world.store.probe.take_rows();
        while jobs::next_due(&world.store).unwrap().is_some_and(|due_ms| due_ms <= world.now_ms) {
            world.send("", Advance::default()).unwrap();
            rows = rows.max(world.store.probe.take_rows());
        }
        self.rows.push((name, rows));
    }

    fn students(&mut self) {
        self.run("save a draft", "ada", command!(SaveDraft, SaveDraftRequest { assignment: "hw2", text: "so far" }));
        let files = vec![declare("a", b"one")];
        self.run("pledge", "ada", command!(Pledge, PledgeRequest { assignment: "hw2", files: files }));
        self.run("submit", "ada", submit_body("hw1", "my work", ""));
        self.run("open a material", "ada", command!(MarkOpened, MarkOpenedRequest { material: "notes" }));
        let everybody = v1::ThreadVisibility::Course;
        let thread = command!(CreateThread, CreateThreadRequest { title: "Why?", body: "Why?", visibility: everybody });
        self.run("ask", "ada", thread);
        self.run("reply", "tom", command!(ReplyThread, ReplyThreadRequest { number: 1_u64, body: "Because." }));
        self.run("mark all as read", "ada", command!(MarkRead, MarkReadRequest { everything: true }));
    }

    fn content(&mut self) {
        self.run("announce", "ines", command!(CreateAnnouncement, CreateAnnouncementRequest { title: "Welcome" }));
        self.run("edit the course", "ines", command!(UpdateCourse, UpdateCourseRequest { title: "New".to_owned() }));
        self.run("create a module", "ines", command!(CreateModule, CreateModuleRequest { name: "Week 1" }));
        let upload_id = self.class.upload("ines", &[("more.md", b"More")]);
        let more =
            command!(CreateMaterial, CreateMaterialRequest { slug: "more", title: "More", upload_id: upload_id });
        self.run("create a material", "ines", more);
        let edit = command!(UpdateMaterial, UpdateMaterialRequest { material: "notes", title: "New".to_owned() });
        self.run("edit an opened material", "ines", edit);
        self.run("delete a material", "ines", command!(DeleteMaterial, DeleteMaterialRequest { material: "notes" }));
        assert_eq!(self.class.world.store.len(Table::MaterialsOpened), 0);
        let record = lookup::assignment(&self.class.world.store, self.class.course_id(), "hw1").unwrap().unwrap();
        let create = command!(CreateAssignment, CreateAssignmentRequest { slug: "hw3", settings: record.settings });
        self.run("create an assignment", "ines", create);
        let edit = update_assignment(&self.class, "hw3", |settings| settings.title = "New".into());
        self.run("edit a new assignment", "ines", edit);
        self.run(
            "delete an assignment",
            "ines",
            command!(DeleteAssignment, DeleteAssignmentRequest { assignment: "hw3" }),
        );
        let edit = update_assignment(&self.class, "hw1", |settings| settings.title = "New".into());
        self.run("edit an assignment with work", "ines", edit);
    }

    fn people(&mut self) {
        self.run("create a section", "ines", command!(CreateSection, CreateSectionRequest { name: "B" }));
        self.run("delete a section", "ines", command!(DeleteSection, DeleteSectionRequest { section: "B" }));
        self.run("enrol", "root", command!(Enroll, EnrollRequest { user: "eve", r#type: EnrollmentType::Student }));
        let moved = command!(UpdateEnrollment, UpdateEnrollmentRequest { user: "s1", section: "C".to_owned() });
        self.run("move a student", "ines", moved);
        let inactive = i32::from(v1::EnrollmentState::Inactive);
        let drop = command!(UpdateEnrollment, UpdateEnrollmentRequest { user: "s2", state: inactive });
        self.run("drop a student", "ines", drop);
        self.run("create a team set", "ines", command!(CreateTeamSet, CreateTeamSetRequest { name: "labs" }));
        self.run("draw teams", "ines", command!(DrawTeams, DrawTeamsRequest { team_set: "labs", size: 3_u32 }));
        self.run("delete a team set", "ines", command!(DeleteTeamSet, DeleteTeamSetRequest { team_set: "labs" }));
        let graders = vec!["tom".to_owned()];
        let assign = command!(AssignGraders, AssignGradersRequest { assignment: "hw1", graders: graders });
        self.run("assign graders", "ines", assign);
    }

    fn grades(&mut self) {
        self.run(
            "grade",
            "ines",
            command!(SetGrade, SetGradeRequest { assignment: "hw1", user: "ada", attempt: 1_u32, score: POINT }),
        );
        let postpone = |user: &str| {
            let assignments = vec!["hw1".to_owned()];
            command!(PostponeDates, PostponeDatesRequest { assignments: assignments, user: user, seconds: 60_u32 })
        };
        self.run("extend for a student", "ines", postpone("s3"));
        let due_at_ms = Some(self.class.world.now_ms + 2 * HOUR_MS);
        let later = update_assignment(&self.class, "hw2", |settings| settings.due_at_ms = due_at_ms);
        self.run("move a due date", "ines", later);
        let how = Some(v1::grade_rule::How::Add(POINT));
        let what = v1::change_grades_request::What::Rule(v1::GradeRule { how, ..Default::default() });
        self.run("curve", "ines", command!(ChangeGrades, ChangeGradesRequest { assignment: "hw1", what: what }));
        self.run("post grades", "ines", command!(PostGrades, PostGradesRequest { assignment: "hw1" }));
        self.run("recalculate", "ines", command!(RecalculateGrades, RecalculateGradesRequest { assignment: "hw1" }));
        self.class.world.now_ms += 24 * HOUR_MS;
        self.run("pass a deadline", "", Body::Advance(Advance::default()));
        let completed = i32::from(v1::CourseState::Completed);
        self.run("complete the course", "ines", command!(UpdateCourse, UpdateCourseRequest { state: completed }));
    }
}

fn rows_by_command(students: usize) -> Vec<(&'static str, usize)> {
    let mut meter = Meter { class: class_of(students), rows: Vec::new(), refused: Vec::new() };
    meter.students();
    meter.content();
    meter.people();
    meter.grades();
    assert!(meter.refused.is_empty(), "refused: {:?}", meter.refused);
    meter.rows
}

#[test]
#[ignore = "slow"]
fn only_known_commands_grow_with_the_class() {
    let rows: Vec<_> = rows_by_command(300).into_iter().zip(rows_by_command(3_000)).collect();
    let growing = rows.iter().filter(|((_, small), (_, large))| *large > 2 * small);
    assert_eq!(growing.map(|((name, _), _)| *name).collect::<Vec<_>>(), GROWING, "{rows:?}");
}
