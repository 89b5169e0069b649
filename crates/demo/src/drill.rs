//! `scripts/cluster drill`: students submit as fast as they can while the leader is killed and started again.

use std::time::Duration;

use lectern_client::{Client, Secret, new_key, v1};
use serde::Serialize;

use crate::cluster::Cluster;
use crate::demo::Demo;
use crate::error::{Error, Result};
use crate::load::{self, Load, Outcome};
use crate::output::{self, print, say};
use crate::wait::{self, block_on};

const STUDENTS: usize = 4;
/// How long students submit before the leader is killed, while it is down, and after it is back.
const PHASE: Duration = Duration::from_secs(3);

#[derive(Serialize)]
struct Report {
    #[serde(flatten)]
    outcome: Outcome,
    killed: u64,
}

/// Runs the drill. A cluster that isn't running is started for it, and stopped afterwards.
pub fn run(cluster: &Cluster, size: u64, tls: bool, json: bool) -> Result {
    wait::catch_interrupts();
    if cluster.is_running() {
        say(format!("The cluster in {} is running, and continues after the drill.", cluster.dir.display()));
        return report(cluster, json);
    }
    let result = cluster.start(size, tls).and_then(|()| report(cluster, json));
    result.and(cluster.stop_nodes())
}

fn report(cluster: &Cluster, json: bool) -> Result {
    cluster.lead_here()?;
    // Exit code 1 would say that work was lost.
    let report = measure(cluster).map_err(|error| {
        output::error(format!("the drill could not be run: {error}"));
        Error::Reported(error.exit_code().max(2))
    })?;
    if json {
        print(serde_json::json!(report));
    } else {
        print(format!("Node {} led and was killed. {}", report.killed, report.outcome));
    }
    report.outcome.check()
}

fn measure(cluster: &Cluster) -> Result<Report> {
    let demo = Demo::new(cluster)?;
    let admin = demo.admin().sign_in().or_else(|_| demo.activate_admin().and_then(|()| demo.admin().sign_in()))?;
    let students = (0..STUDENTS).map(|_| create_student(cluster, &admin)).collect::<Result<_>>()?;
    let load = Load::start(&admin, students, Duration::ZERO)?;
    wait::pause(PHASE)?;
    let killed = cluster.failover(PHASE)?;
    wait::pause(PHASE)?;
    load.await_more(1)?;
    Ok(Report { outcome: load.finish()?, killed })
}

fn create_student(cluster: &Cluster, admin: &Client) -> Result<Client> {
    let student = cluster.client()?;
    let username = load::unique_name();
    block_on(async {
        let name = "Drill Student".into();
        admin.call(v1::CreateUserRequest { username: username.clone(), name, ..Default::default() }).await?;
        let issued = admin.call(v1::IssueCodesRequest { users: vec![username.clone()], ..Default::default() }).await?;
        let code = issued.codes.into_iter().next().unwrap_or_default().code;
        let activate = v1::ActivateRequest { username, code, new_password: new_key(), device_label: "drill".into() };
        student.set_token(Some(Secret::new(student.call(activate).await?.token)));
        Ok(student)
    })
}
