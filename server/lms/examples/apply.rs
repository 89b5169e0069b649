//! Measures how long it takes to apply a submission to in-memory tables, without disk or network I/O.
//!
//! ```text
//! cargo run --release -p lectern-lms --example apply -- [COMMANDS]
//! ```

#![allow(clippy::print_stdout)]

use std::process::ExitCode;
use std::time::Instant;

use lectern_lms::testing::{World, token};
use lectern_lms::{Overlay, apply};
use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::v1::{Command, command::Body};
use lectern_proto::v1::{self, AccountRights, EnrollmentType, SubmissionType};
use prost::Message as _;

const STUDENTS: usize = 64;
const BATCH_SIZE: usize = 16;

fn main() -> ExitCode {
    let commands = std::env::args().nth(1).map_or(Ok(100_000), |text| text.parse());
    let Ok(commands) = commands else {
        eprintln!("give the number of commands");
        return ExitCode::from(2);
    };
    let mut world = setup_world();
    let start = Instant::now();
    let mut applied = 0_usize;
    while applied < commands {
        let batch: Vec<Vec<u8>> =
            (applied..applied + BATCH_SIZE).map(|number| submit_command(&mut world, number)).collect();
        let mut overlay = Overlay::new(&world.store);
        for command in &batch {
            world.index += 1;
            apply(world.index, 1, command, &mut overlay).expect("the command applies");
        }
        let changes = overlay.into_changes();
        world.store.commit(changes);
        applied += BATCH_SIZE;
    }
    println!("{applied} submissions, {:?} each", start.elapsed() / u32::try_from(applied).unwrap_or(u32::MAX));
    ExitCode::SUCCESS
}

/// Creates a course with an instructor, `STUDENTS` students and one assignment.
fn setup_world() -> World {
    let mut world = World::new();
    let course = world.course("cs101");
    let ines = world.person("ines", AccountRights::default());
    world.enroll(&course, &ines, EnrollmentType::Instructor);
    for number in 0..STUDENTS {
        let student = world.person(&format!("student{number}"), AccountRights::default());
        world.enroll(&course, &student, EnrollmentType::Student);
    }
    let settings = v1::AssignmentSettings {
        title: "Homework".into(),
        description: "Write about what you have learnt. ".repeat(20),
        points_possible: 100_000,
        due_at_ms: Some(world.now_ms + 1_000_000_000),
        submission_types: vec![SubmissionType::Text.into()],
        published: true,
        ..v1::AssignmentSettings::default()
    };
    let request = v1::CreateAssignmentRequest {
        course: "cs101".into(),
        slug: "hw1".into(),
        settings: Some(settings),
        ..v1::CreateAssignmentRequest::default()
    };
    let created: Result<v1::CreateAssignmentResponse, _> = world.run("ines", Body::CreateAssignment(request));
    created.expect("the assignment is created");
    world
}

fn submit_command(world: &mut World, number: usize) -> Vec<u8> {
    world.now_ms += 1;
    let request = v1::SubmitRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        text: format!("{number:0256}"),
        ..v1::SubmitRequest::default()
    };
    let command = Command {
        version: COMMAND_VERSION,
        stamped_at_ms: world.now_ms,
        token_id: token(&format!("student{}", number % STUDENTS)),
        idempotency_key: world.id(),
        request_hash: blake3::hash(&number.to_be_bytes()).as_bytes().to_vec(),
        id_seed: world.id(),
        body: Some(Body::Submit(request)),
        ..Command::default()
    };
    command.encode_to_vec()
}
