use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use lectern_frontend::lti::PrivateKey;
use lectern_test_kit::fake_moodle::{CLIENT_ID, Effect, Mistake};

use super::{Campus, assert_says};

#[test]
#[ignore = "slow"]
fn names_each_mistake_and_saves_no_link() {
    let campus = Campus::unlinked(&["bob"]);
    campus.link().refused(1, "NOT_LINKED");
    let file = campus.run("sync link cs101").json()["file"].as_str().expect("a path").to_owned();
    let before = fs::read(&file).unwrap();
    let refusal = || campus.link().refused(1, "MOODLE_REFUSED");

    campus.moodle.site().public_key = PrivateKey::generate().unwrap().public_pem();
    assert_says(&refusal(), "paste the whole key again");
    campus.paste_key();

    for (mistakes, advice) in [
        (vec![Mistake::NoGrades, Mistake::NoMembers], "column management\\\", and set Names and Role"),
        (vec![Mistake::NoGrades], "under Services, set Assignment and Grade Services"),
        (vec![Mistake::NoMembers], "under Services, set Names and Role Provisioning"),
    ] {
        campus.moodle.site().mistakes = mistakes;
        assert_says(&refusal(), advice);
    }
    campus.moodle.site().mistakes.clear();

    campus.moodle.site().fail("token.php", Effect::Status(302));
    assert_says(&refusal(), "redirects");
    campus.moodle.site().fail("token.php", Effect::Status(200));
    assert_says(&refusal(), "not what Moodle sends");

    let address = campus.moodle.site().address();
    let wrong_id = campus.run(&format!("sync link cs101 --address '{address}' --client-id other"));
    assert_says(&wrong_id.refused(1, "MOODLE_REFUSED"), "no tool with this client ID");

    for (part, wrong, problem) in [("course=2", "course=5", "not allowed in this"), ("/moodle", "/lms", "no Moodle at")]
    {
        let line = format!("sync link cs101 --address '{}' --client-id {CLIENT_ID}", address.replace(part, wrong));
        assert_says(&campus.run(&line).refused(1, "MOODLE_REFUSED"), problem);
    }

    assert_eq!(fs::read(&file).unwrap(), before);
    campus.sync().refused(1, "NOT_LINKED");

    campus.moodle.site().mistakes = vec![Mistake::Private];
    assert_says(&campus.link().json()["warning"], "under Privacy, choose Always");
    campus.moodle.site().mistakes.clear();
    assert_eq!(campus.link().json()["matched"], 1);
}

#[test]
#[ignore = "slow"]
fn link_is_a_private_file_that_instructors_can_share() {
    let campus = Campus::linked(&["bob"]);
    let shown = campus.run("sync show cs101").json();
    let file = shown["file"].as_str().expect("a path");
    assert_eq!(fs::metadata(file).unwrap().permissions().mode() & 0o777, 0o600);
    assert!(!shown.to_string().contains("PRIVATE"));

    let grace = campus.class.cluster.account(&campus.class.admin, "grace", "Grace Hopper");
    campus.run("roster add cs101 grace --role instructor").ok();
    let copy = std::path::PathBuf::from(grace.run_line("sync show cs101").json()["file"].as_str().expect("a path"));
    fs::create_dir_all(copy.parent().unwrap()).unwrap();
    fs::copy(file, &copy).unwrap();
    grace.run_line("sync grades cs101").ok();

    campus.run("roster role cs101 grace ta").ok();
    grace.run_line("sync grades cs101").refused(1, "WRONG_ROLE");

    // The message must not quote the key.
    fs::write(file, fs::read_to_string(file).unwrap().replacen("key =", "key", 1)).unwrap();
    let damaged = campus.sync().refused(1, "LOCAL_FILE");
    assert!(!damaged.to_string().contains("PRIVATE"), "{damaged}");

    campus.run("sync unlink cs101").refused(2, "USAGE");
    assert_eq!(campus.run("sync unlink cs101 --yes").json()["removed"], true);
    assert!(!fs::exists(file).unwrap());
}
