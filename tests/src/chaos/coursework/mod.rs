//! Tests grades, course folders and git under faults.
//!
//! An instructor grades work, changes rules and applies a course folder (`instructor.rs`). The gradebook must match
//! `model.rs`, which calculates each grade from scratch. Meanwhile a student pushes from two clones (`pushes.rs`).

mod computer;
mod folder;
mod instructor;
mod model;
mod pushes;

use std::collections::BTreeMap;
use std::path::Path;

use lectern_client::{Call, Client};

pub use self::computer::Installation;
use self::instructor::Instructor;
use self::pushes::Pushes;
use crate::chaos::call::Nodes;
use crate::chaos::retry::call_with_retries;
use crate::chaos::school::School;
use crate::chaos::workload::World;

/// Counters for the run's report, such as the number of acknowledged grades or pushes, by name.
pub type Counts = BTreeMap<&'static str, usize>;

/// The workload that tests grades, course folders and git.
pub struct Coursework {
    instructor: Instructor,
    pushes: Pushes,
}

impl Coursework {
    /// Creates the instructor's course and the student's git clones. Both users' files go into `home`.
    pub async fn begin(
        school: &School,
        nodes: Nodes,
        installation: &Installation,
        home: &Path,
        seed: u64,
    ) -> Result<Self, String> {
        let computer = installation.computer(&home.join("instructor"), school.admin_token())?;
        let (instructor, pushes) = tokio::try_join!(
            Instructor::begin(school, nodes, computer, seed),
            Pushes::begin(school, installation, home)
        )?;
        Ok(Self { instructor, pushes })
    }

    /// Works until `world` is stopped, then verifies the results. Reports violations to `world`.
    pub async fn run(mut self, world: &World<School>) -> Counts {
        let grading = async { self.instructor.run(world).await.map_err(|why| world.report_violation("grades", why)) };
        let pushing = async { self.pushes.run(world).await.map_err(|why| world.report_violation("git", why)) };
        let (_, pushes) = tokio::join!(grading, pushing);
        let mut counts = self.instructor.counts;
        counts.extend(pushes.map(|count| ("pushes", count)));
        counts
    }
}

/// Sends a request, retrying transient errors. Prefixes any error message with the gRPC method's path.
async fn call<Q: Call>(client: &Client, request: Q) -> Result<Q::Response, String> {
    call_with_retries(client, request).await.map_err(|error| format!("{}: {error}", Q::PATH))
}
