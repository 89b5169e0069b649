//! The cluster that a class uses: three nodes on this machine, or the user's own test cluster.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_client::{Client, Secret, new_key, now_ms, v1};
use lectern_proto::internal::v1::command::Body;
use lectern_tests::{Class, Cluster};
use tokio::task::JoinSet;

use super::failure::{Failure, Frozen};
use crate::history::{HOUR_MS, Term};
use crate::release::{Release, client};
use crate::seeder::{Seeder, actor, roster_request};
use crate::system::NODES;
use crate::{BenchResult, print_line};

/// Hashing a password is deliberately slow, so only a few accounts are activated at once.
const CONCURRENT_ACTIVATIONS: usize = 8;

/// A running cluster with a class.
pub struct Site {
    /// The name in reports.
    pub name: &'static str,
    /// The frozen leader. It comes before `cluster`, so that it is dropped first.
    pub frozen: Option<Frozen>,
    /// The nodes, unless they belong to the user.
    pub cluster: Option<Cluster>,
    /// The address of each node. Students only know the first.
    pub endpoints: Vec<String>,
    pub admin: Client,
    pub term: Term,
    /// The token of each student.
    pub tokens: Vec<Secret>,
}

impl Site {
    /// Starts a cluster with TLS. The students have the test harness's password.
    pub fn local(release: &Release, term: Term, students: u32, max_connections: Option<u32>) -> BenchResult<Self> {
        print_line(&format!("{}, {students} students", release.name));
        let mut cluster = release.cluster(true);
        if let Some(limit) = max_connections {
            cluster.extra_config = format!("[limits]\nmax_connections = {limit}\n");
        }
        let Class { mut cluster, admin, .. } = Class::with_cluster(cluster);
        let token = Secret::new(admin.token("bench"));

        let mut seeder = Seeder::open(&mut cluster)?;
        seeder.share_password_of("admin")?;
        let people = term.write(&mut seeder, &actor(&token)?, students as usize)?;
        seeder.close(&cluster)?;
        for node in 1..=NODES {
            copy_folder(&cluster.data_dir(node), &seeded_copy(&cluster, node))?;
        }

        cluster.start_all();
        cluster.await_caught_up();
        Ok(Self {
            name: release.name,
            frozen: None,
            endpoints: (1..=NODES).map(|node| cluster.endpoint(node)).collect(),
            admin: client(&cluster.endpoint(1), &token)?,
            cluster: Some(cluster),
            term,
            tokens: people.into_iter().map(|person| person.token).collect(),
        })
    }

    /// Adds a course in its first week to a running cluster, through the API.
    pub async fn remote(endpoint: &str, token: &Secret, students: u32) -> BenchResult<Self> {
        let admin = client(endpoint, token)?;
        let term = Term::unique();
        let (course, _) = term.due_next();
        print_line(&format!("{students} students in the new course {course}"));
        for command in term.course_commands(&course, now_ms() + HOUR_MS) {
            match command {
                Body::CreateCourse(request) => drop(admin.call(request).await?),
                Body::UpdateCourse(request) => drop(admin.call(request).await?),
                Body::CreateAssignment(request) => drop(admin.call(request).await?),
                Body::CreateAnnouncement(request) => drop(admin.call(request).await?),
                _ => unreachable!("a course is made of the commands above"),
            }
        }

        let tokens = enrol(&admin, &course, students as usize).await?;
        Ok(Self {
            name: "your cluster",
            frozen: None,
            cluster: None,
            endpoints: vec![endpoint.into()],
            admin,
            term,
            tokens,
        })
    }

    /// Restarts the nodes with the data that they had before the first run. This is much quicker than seeding again.
    pub fn rewind(&mut self) -> BenchResult<()> {
        let cluster = self.cluster.as_mut().ok_or("only a local cluster can be rewound")?;
        for node in 1..=NODES {
            cluster.kill(node);
            fs::remove_dir_all(cluster.data_dir(node))?;
            copy_folder(&seeded_copy(cluster, node), &cluster.data_dir(node))?;
        }

        cluster.start_all();
        cluster.await_caught_up();
        Ok(())
    }

    /// Kills or freezes a node.
    pub fn fail(&mut self, node: u32, failure: Failure) -> BenchResult<()> {
        let cluster = self.cluster.as_mut().ok_or("only a local node can be made to fail")?;
        match failure {
            Failure::Kill => cluster.kill(node),
            Failure::Freeze => {
                let process = cluster.pid(node).ok_or("the node isn't running")?;
                self.frozen = Some(Frozen::freeze(process)?);
            }
        }
        Ok(())
    }

    /// Returns the process ids of the running nodes on this machine.
    pub fn processes(&self) -> Vec<u32> {
        (1..=NODES).filter_map(|node| self.cluster.as_ref()?.pid(node)).collect()
    }
}

/// Returns the folder that keeps a node's data as it was after seeding.
fn seeded_copy(cluster: &Cluster, node: u32) -> PathBuf {
    cluster.path(&format!("seeded{node}"))
}

fn copy_folder(from: &Path, to: &Path) -> BenchResult<()> {
    let status = Command::new("cp").arg("-a").args([from, to]).status()?;
    if !status.success() {
        return Err(format!("cannot copy {} to {}", from.display(), to.display()).into());
    }

    // Otherwise the kernel would write the copy during the run, and delay the nodes' syncs.
    rustix::fs::sync();
    Ok(())
}

/// Adds students to a course through the API, and returns their tokens.
pub async fn enrol(admin: &Client, course: &str, students: usize) -> BenchResult<Vec<Secret>> {
    let names: Vec<String> = (0..students).map(|number| format!("{course}-{number}")).collect();
    if !names.is_empty() {
        admin.call(roster_request(course, &names)).await?;
    }

    let mut tokens = Vec::new();
    for names in names.chunks(CONCURRENT_ACTIVATIONS) {
        tokens.extend(activate(admin, names).await?);
    }
    Ok(tokens)
}

/// Gives the accounts random passwords, and returns their tokens.
async fn activate(admin: &Client, names: &[String]) -> BenchResult<Vec<Secret>> {
    let mut activations = JoinSet::new();
    for issued in admin.call(v1::IssueCodesRequest { users: names.to_vec(), ..Default::default() }).await?.codes {
        let request = v1::ActivateRequest {
            username: issued.person.unwrap_or_default().username,
            code: issued.code,
            new_password: new_key(),
            device_label: "bench".into(),
        };
        let admin = admin.clone();
        activations.spawn(async move { admin.call(request).await });
    }
    activations.join_all().await.into_iter().map(|response| Ok(Secret::new(response?.token))).collect()
}
