//! A student pushes from two clones at once. In the end, a new clone must have every commit whose push succeeded.

use std::collections::HashSet;
use std::path::Path;
use std::time::Duration;

use lectern_client::v1;

use super::call;
use super::computer::{Computer, Installation};
use crate::chaos::retry::until_ok;
use crate::chaos::school::{COURSE, School};
use crate::chaos::workload::World;

const ASSIGNMENT: &str = "pushed";
const PUSH_INTERVAL: Duration = Duration::from_secs(4);

/// The computers of the student who pushes.
pub struct Pushes {
    laptop: Computer,
    desktop: Computer,
    /// A third computer, which clones the repository at the end to check that no pushed commit was lost.
    verifier: Computer,
}

impl Pushes {
    /// Creates the assignment and clones it twice.
    pub async fn begin(school: &School, installation: &Installation, home: &Path) -> Result<Self, String> {
        let settings = Some(v1::AssignmentSettings {
            title: ASSIGNMENT.into(),
            submission_types: vec![v1::SubmissionType::Directory.into()],
            published: true,
            ..Default::default()
        });
        let (course, slug) = (COURSE.into(), ASSIGNMENT.into());
        call(school.admin(), v1::CreateAssignmentRequest { course, slug, settings, ..Default::default() }).await?;
        // Use student 1. Another workload uploads drafts as student 0 to fill the disks, which may exhaust that
        // student's storage quota.
        let computer = |name| installation.computer(&home.join(name), school.student(1));
        let pushes = Self { laptop: computer("laptop")?, desktop: computer("desktop")?, verifier: computer("clone")? };
        // Check that git is installed. Otherwise the clones below would be retried for minutes before failing.
        pushes.laptop.run("git --version").await?;
        tokio::try_join!(clone(&pushes.laptop), clone(&pushes.desktop))?;
        Ok(pushes)
    }

    /// Pushes until `world` is stopped, then verifies a new clone. Returns the number of successful pushes.
    pub async fn run(&self, world: &World<School>) -> Result<usize, String> {
        let (first, second) = tokio::try_join!(
            push_loop(&self.laptop, "laptop.txt", world),
            push_loop(&self.desktop, "desktop.txt", world)
        )?;
        let pushed = [first, second].concat();
        clone(&self.verifier).await?;
        verify(&self.verifier, &pushed).await?;
        Ok(pushed.len())
    }
}

async fn clone(computer: &Computer) -> Result<(), String> {
    let line = format!("git clone lectern::{COURSE}/{ASSIGNMENT} .");
    until_ok(|| computer.run(&line)).await.map(drop)
}

/// Commits and pushes changes to `file`, at least once. Returns the ids of the pushed commits.
async fn push_loop(computer: &Computer, file: &str, world: &World<School>) -> Result<Vec<String>, String> {
    let mut pushed = Vec::new();
    while pushed.is_empty() || !world.is_stopped() {
        commit(computer, file, pushed.len()).await?;
        // Check the server's history before pushing. If the server has lost a commit, the push would restore it and
        // hide the bug.
        until_ok(|| computer.run("git fetch")).await?;
        verify(computer, &pushed).await?;
        pushed.push(until_ok(|| merge_and_push(computer)).await?);
        if !world.is_stopped() {
            tokio::time::sleep(PUSH_INTERVAL).await;
        }
    }
    Ok(pushed)
}

async fn commit(computer: &Computer, file: &str, version: usize) -> Result<(), String> {
    computer.write(file, &format!("version {version}\n"))?;
    computer.run("git add --all").await?;
    computer.run("git commit --message work").await.map(drop)
}

/// Merges the other clone's work and pushes. Returns the id of the pushed commit. If the push fails, fetches for the
/// next attempt.
async fn merge_and_push(computer: &Computer) -> Result<String, String> {
    computer.run("git merge --no-edit origin/main").await?;
    if let Err(failure) = computer.run("git push").await {
        computer.run("git fetch").await?;
        return Err(failure);
    }
    computer.run("git rev-parse HEAD").await
}

/// Fails if the fetched branch lacks one of the `pushed` commits.
async fn verify(computer: &Computer, pushed: &[String]) -> Result<(), String> {
    let history = computer.run("git rev-list origin/main").await?;
    let history: HashSet<&str> = history.lines().collect();
    match pushed.iter().find(|commit| !history.contains(commit.as_str())) {
        Some(commit) => Err(format!("the push of {commit} succeeded, but the server's history lacks it")),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn verification_detects_lost_commit() {
        let home = tempfile::tempdir().unwrap();
        let installation = Installation { bin: home.path().into(), endpoints: Vec::new(), ca: None };
        let computer = installation.computer(home.path(), "").unwrap();
        computer.run("git init").await.unwrap();
        let mut pushed = Vec::new();
        for version in 0..2 {
            commit(&computer, "a.txt", version).await.unwrap();
            pushed.push(computer.run("git rev-parse HEAD").await.unwrap());
        }
        computer.run("git update-ref refs/remotes/origin/main HEAD").await.unwrap();
        assert_eq!(verify(&computer, &pushed).await, Ok(()));
        computer.run("git update-ref refs/remotes/origin/main HEAD~").await.unwrap();
        assert!(verify(&computer, &pushed).await.unwrap_err().contains(&pushed[1]));
    }
}
