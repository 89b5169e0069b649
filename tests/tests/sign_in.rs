//! Tests sign-in with university accounts against a real LDAP directory, including directory outages.

use lectern_tests::cluster::PASSWORD;
use lectern_tests::slapd::{BASE, LOCKED_AFTER};
use lectern_tests::{Class, Cluster, Person, RunResult, Slapd, wait};

/// Returns the LDAP section of a node's config.
fn ldap_config(slapd: &Slapd) -> String {
    format!(
        "[sign_in.ldap]\nurl = '{}'\nbind_dn = 'uid={{username}},ou=people,{BASE}'\ntimeout_seconds = 2\n\
         course_creators = ['cn=staff,{BASE}']\nattributes.sis_id = 'employeeNumber'\n",
        slapd.url()
    )
}

fn sign_in(person: &Person, username: &str, password: &str) -> RunResult {
    person.run_with_input(&["sign-in", username, "--password-stdin"], &format!("{password}\n"))
}

#[test]
#[ignore = "needs slapd"]
fn ldap_sign_in_handles_directory_outage() {
    let mut slapd = Slapd::start(None);
    let mut class = Class::with_config(3, &ldap_config(&slapd));
    let users = "user_id,login_id,full_name,status\n4711,z.zhang,Zoe Zhang,active\n4712,yan,Yan Yu,active\n";
    let users = class.file("users.csv", users);
    let enrollments = "course_id,user_id,role,status\ncs101,4711,student,active\ncs101,4712,student,active\n";
    let enrollments = class.file("enrollments.csv", enrollments);
    class.instructor.run(&["roster", "import", "cs101", "--enrollments", &enrollments, "--users", &users]).ok();

    // Zoe's account is matched by its SIS id from the roster file. Signing in accepts her invitation to the course.
    let zoe = class.cluster.person("lectern-student");
    let signed_in = sign_in(&zoe, "zoe", "zoe's password").json();
    assert_eq!(signed_in["user"]["username"], "z.zhang", "{signed_in}");
    zoe.run(&["course", "show", "cs101"]).ok();
    // Ines is in the directory's staff group, but can't sign in until she has a Lectern account.
    let ines = class.cluster.person("lectern-instructor");
    sign_in(&ines, "ines", "ines's password").refused(1, "NOT_FOUND");
    class.admin.run(&["account", "create", "ines", "--name", "Ines Ito"]).ok();
    sign_in(&ines, "ines", "ines's password").ok();
    ines.run(&["course", "create", "law1", "--title", "Law"]).ok();
    for (username, password) in [("zoe", ""), ("zoe", "yan's password"), ("*", "zoe's password")] {
        let answer = sign_in(&class.cluster.person("lectern-student"), username, password);
        assert!(answer.stdout.is_empty() && !answer.stderr.contains("PROVIDER"), "{username}: {answer:?}");
    }

    slapd.kill();
    let yan = class.cluster.person("lectern-student");
    let refused = sign_in(&yan, "yan", "yan's password").refused(1, "PROVIDER_UNREACHABLE");
    assert!(refused.to_string().contains("one-time code"), "{refused}");
    zoe.run(&["course", "show", "cs101"]).ok();
    sign_in(&class.cluster.person("lectern-student"), "ada", PASSWORD).ok();
    let code = class.admin.issue_code("yan");
    class.cluster.activate("yan", &code).with_program("lectern-student").run(&["course", "show", "cs101"]).ok();
    slapd.resume();

    // A new leader also checks passwords against the directory. When Yan signs in through the directory, the password
    // that Yan set during the outage stops working.
    let killed = class.cluster.fail_over();
    sign_in(&yan, "yan", "yan's password").ok();
    sign_in(&class.cluster.person("lectern-student"), "yan", PASSWORD).refused(1, "BAD_CREDENTIALS");
    class.cluster.start_node(killed);
    class.cluster.assert_none_stopped();
    for node in 1..=3 {
        let log = class.cluster.log(node);
        assert!(!log.contains("'s password") && !log.contains(PASSWORD), "node {node} logs a password");
    }
}

/// Lectern throttles wrong passwords before the directory would lock the account.
#[test]
#[ignore = "needs slapd"]
fn wrong_guesses_cannot_lock_an_account_in_the_directory() {
    let slapd = Slapd::start(None);
    let class = Class::with_config(1, &ldap_config(&slapd));
    class.admin.run(&["account", "create", "zoe", "--name", "Zoe Zhang"]).ok();
    let guesser = class.cluster.person("lectern-student");
    let mut guesses_checked = 0;
    wait::until_true("guesses to be throttled", || {
        let answer = sign_in(&guesser, "zoe", "a guess");
        guesses_checked += u32::from(answer.stderr.contains("BAD_CREDENTIALS"));
        answer.stderr.contains("TOO_MANY_ATTEMPTS")
    });
    assert!((1..LOCKED_AFTER).contains(&guesses_checked), "{guesses_checked} guesses reached the directory");
    let settings = class.file("check.toml", full_node_config(&slapd));
    let check = ["sign-in", "check", "zoe", "--config", &settings];
    let output = lectern_tests::program::server_with_input(&check, "zoe's password\n").ok().stdout;
    assert!(output.contains("The password is right") && output.contains("4711"), "{output}");
    let refused = lectern_tests::program::server_with_input(&check, "a guess\n");
    assert!(refused.stderr.contains("invalidCredentials"), "{refused:?}");

    class.file("check.toml", full_node_config(&slapd).replace("attributes.sis_id", "# attributes.sis_id"));
    let output = lectern_tests::program::server_with_input(&check, "zoe's password\n").ok().stdout;
    assert!(output.contains("sis_id is not set, and has no default") && !output.contains("SIS id    4711"), "{output}");
}

/// Starts a one-node cluster that checks passwords against `slapd`.
fn cluster_with(slapd: &Slapd) -> Cluster {
    Cluster::bootstrap(1).with_config(&ldap_config(slapd)).started()
}

#[test]
#[ignore = "needs slapd"]
fn only_the_owner_links_an_account_in_use() {
    let slapd = Slapd::start(None);
    let cluster = cluster_with(&slapd);
    let owner = cluster.account(&cluster.admin(), "zoe", "Zoltan Oelze");
    let elsewhere = cluster.person("lectern-student");
    sign_in(&elsewhere, "zoe", "zoe's password").refused(1, "WRONG_STATE");
    sign_in(&owner, "zoe", "zoe's password").ok();
    sign_in(&elsewhere, "zoe", "zoe's password").ok();
}

#[test]
#[ignore = "needs slapd"]
fn admin_corrects_a_wrong_link() {
    let slapd = Slapd::start(None);
    let cluster = cluster_with(&slapd);
    let admin = cluster.admin();
    // By mistake, Yan's account has Zoe's SIS id and name.
    admin.run(&["account", "create", "yan", "--name", "Zoe Zhang", "--sis-id", "4711"]).ok();
    let [zoe, yan] = [(); 2].map(|()| cluster.person("lectern-student"));
    assert_eq!(sign_in(&zoe, "zoe", "zoe's password").json()["user"]["username"], "yan");
    assert_eq!(admin.run(&["account", "show", "yan"]).json()["links"][0]["username"], "zoe");

    admin.run(&["account", "unlink", "yan"]).ok();
    zoe.run(&["whoami"]).refused(3, "NOT_SIGNED_IN");
    sign_in(&zoe, "zoe", "zoe's password").refused(1, "NOT_FOUND");

    let holder = cluster.activate("yan", &admin.issue_code("yan"));
    sign_in(&yan, "yan", "yan's password").refused(1, "WRONG_STATE");
    admin.run(&["account", "link", "yan", "--username", "yan"]).ok();
    sign_in(&yan, "yan", "yan's password").ok();
    holder.run(&["whoami"]).refused(3, "NOT_SIGNED_IN");

    admin.run(&["account", "unlink", "--all", "--provider", "lpad", "--yes"]).refused(1, "NOT_FOUND");
    assert_eq!(admin.run(&["account", "unlink", "--all", "--provider", "ldap", "--yes"]).json()["accounts"], 1);
    yan.run(&["whoami"]).refused(3, "NOT_SIGNED_IN");
}

#[test]
#[ignore = "needs slapd"]
fn operator_can_recover_when_ids_in_directory_have_changed() {
    let slapd = Slapd::start(None);
    let mut cluster = cluster_with(&slapd);
    let admin = cluster.admin();
    admin.run(&["account", "create", "z.zhang", "--name", "Zoe Zhang", "--sis-id", "4711"]).ok();
    admin.run(&["account", "link", "admin", "--username", "ines"]).ok();
    let device = cluster.person("lectern-instructor");
    let people = [("zoe", "z.zhang"), ("ines", "admin")];
    let sign_in_as = |username: &str| sign_in(&device, username, &format!("{username}'s password"));
    for (username, account) in people {
        assert_eq!(sign_in_as(username).json()["user"]["username"], account);
    }

    // A rebuilt directory gives everybody a new entryUUID.
    let rebuilt = Slapd::start(None);
    cluster.terminate(1);
    cluster.extra_config = ldap_config(&rebuilt);
    cluster.start_node(1);
    cluster.await_leader();
    sign_in_as("zoe").refused(1, "WRONG_STATE");
    sign_in_as("ines").refused(1, "WRONG_STATE");

    let issued = cluster.retry_as_operator(&["admin-code", "admin"]);
    let admin = cluster.activate("admin", issued["code"].as_str().expect("a code"));
    assert_eq!(admin.run(&["account", "link", "--all", "--yes"]).json()["accounts"], 2);
    for (username, account) in people {
        assert_eq!(sign_in_as(username).json()["user"]["username"], account);
    }
}

fn full_node_config(slapd: &Slapd) -> String {
    let node = "data_dir = 'data'\nclient_listen = '127.0.0.1:7600'\npeer_listen = '127.0.0.1:7601'\n";
    format!("{node}{}", ldap_config(slapd))
}
