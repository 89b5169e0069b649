use lectern_test_kit::fake_moodle::{Effect, FakeMoodle, Person, Role};

use super::{Campus, assert_says};

/// Returns each member's username, role, state and section.
fn roster(campus: &Campus) -> Vec<String> {
    let list = campus.run("roster list cs101").json();
    let describe = |it: &serde_json::Value| {
        [&it["person"]["username"], &it["role"], &it["state"], &it["section"]].map(|it| it.as_str().unwrap()).join(" ")
    };
    list["enrollments"].as_array().expect("a list").iter().map(describe).collect()
}

#[test]
#[ignore = "slow"]
fn enrols_everybody_or_nobody() {
    let campus = Campus::linked(&["bob"]);
    campus.run("roster move cs101 bob 'Lab B'").ok();
    campus.run("roster add cs101 tom --role ta --name Tom --email tom@example.org").ok();
    {
        let people = &mut campus.moodle.site().people;
        people.extend([Person::new("tom", Role::Assistant), Person::new("gone", Role::Suspended)]);
        people.extend((0..227).map(|number| Person::new(&format!("new{number}"), Role::Student)));
        people[4].name = "R&D, \"Jr\" Núñez".into();
    }
    let before = roster(&campus);

    campus.moodle.site().fail("memberships", Effect::Status(500));
    assert_says(&campus.run("sync roster cs101 --yes").refused(1, "MOODLE_REFUSED"), "500");
    assert_eq!(campus.run("sync roster cs101 --preview").json()["enrolled"], 227);
    campus.run("sync roster cs101").refused(2, "USAGE");
    campus.run("sync roster cs101 --yes --skip nobody@example.org").refused(2, "USAGE");
    assert_eq!(roster(&campus), before);

    let done = campus.run("sync roster cs101 --yes --skip NEW1@example.org").json();
    assert_eq!([&done["enrolled"], &done["unchanged"]], [226, 1]);
    let after = roster(&campus);
    assert_eq!(after.len(), before.len() + 226);
    assert!(before.iter().all(|member| after.contains(member)), "a role or a section changed");
    assert!(campus.run("roster list cs101").column("enrollments", "person/name").contains(&"R&D, \"Jr\" Núñez".into()));

    assert_says(&done["notes"], "1 student here is not listed: ada");
    let again = campus.run("sync roster cs101 --yes --skip new1 --remove-missing").json();
    assert_eq!([&again["enrolled"], &again["removed"]], [0, 1]);
}

/// With pages, each later member would move up by one, and the first of the second page would be missed.
#[test]
#[ignore = "slow"]
fn misses_nobody_if_a_member_leaves_meanwhile() {
    let campus = Campus::linked(&["bob"]);
    campus.moodle.site().people.extend((0..150).map(|number| Person::new(&format!("new{number}"), Role::Student)));

    campus.moodle.site().fail("memberships", Effect::Suspend("bob".into()));
    assert_eq!(campus.run("sync roster cs101 --preview").json()["enrolled"], 150);
}

#[test]
#[ignore = "slow"]
fn follows_no_link_to_another_site() {
    let campus = Campus::linked(&[]);
    let other = FakeMoodle::start();
    let other_origin = other.site().origin.clone();

    for (target, problem) in [(format!("{other_origin}/page"), "another site"), ("memberships".into(), "never end")] {
        campus.moodle.site().fail("memberships", Effect::Link(format!("<{target}>; rel=\"next\"")));
        assert_says(&campus.run("sync roster cs101 --yes").refused(1, "MOODLE_REFUSED"), problem);
    }
    assert!(other.site().log.is_empty());
}

#[test]
#[ignore = "slow"]
fn never_matches_by_name_or_by_contradicting_ids() {
    let campus = Campus::linked(&[]);
    for (username, id) in [("kim1", "s1"), ("kim2", "s2"), ("lee", "s3"), ("max", "s4")] {
        let line =
            format!("roster add cs101 {username} --name 'Kim Park' --email {username}@example.org --sis-id {id}");
        campus.run(&line).ok();
    }
    let member = |username: &str, id: &str| Person {
        name: "Kim Park".into(),
        student_id: id.into(),
        ..Person::new(username, Role::Student)
    };
    // kim2 is absent, max has lee's id, and this ada is somebody else.
    campus.moodle.site().people.extend([member("kpark", "s1"), member("max", "s3"), member("ada", "s9")]);

    let before = roster(&campus);
    let synced = campus.run("sync roster cs101 --yes --remove-missing").json();
    assert_says(&synced["notes"], "matches lee and max here");
    assert_says(&synced["notes"], "ada here has another ID number");
    assert_eq!(roster(&campus), before);

    campus.post("hw1", &[("kim1", "1"), ("kim2", "2"), ("lee", "3"), ("max", "4"), ("ada", "5")]);
    assert_says(&campus.sync().json()["notes"], "their scores stay here: ada, kim2");
    assert_eq!(campus.gradebook(), ["hw1 of 10: kpark 1"]);
}

#[test]
#[ignore = "slow"]
fn id_with_another_name_and_address_is_a_conflict() {
    let campus = Campus::linked(&["bob"]);
    campus.run("roster add cs101 kim --name 'Kim Park' --email kim@example.org --sis-id s1").ok();
    campus.moodle.site().people.push(Person { student_id: "s1".into(), ..Person::new("otto", Role::Student) });
    let conflict = "kim here has their ID number, but another name";

    let before = roster(&campus);
    assert_says(&campus.run("sync roster cs101 --yes --remove-missing").json()["notes"], conflict);
    assert_eq!(roster(&campus), before);

    campus.post("hw1", &[("bob", "1"), ("kim", "2")]);
    assert_says(&campus.sync().json()["notes"], conflict);
    assert_eq!(campus.gradebook(), ["hw1 of 10: bob 1"]);
}

#[test]
#[ignore = "slow"]
fn removed_student_stays_out() {
    let campus = Campus::linked(&["bob", "cleo"]);
    campus.run("roster remove cs101 cleo").ok();
    campus.moodle.site().people.push(Person::new("dan", Role::Student));

    // Keeping cleo out must not keep ada, whom Moodle doesn't list, in.
    let synced = campus.run("sync roster cs101 --yes --remove-missing").json();
    assert_eq!([&synced["enrolled"], &synced["removed"]], [1, 1]);
    assert_says(&synced["notes"], "removed here: cleo");
    assert!(roster(&campus).iter().all(|member| !member.starts_with("cleo")));

    campus.run("roster add cs101 cleo").ok();
    assert_eq!(campus.run("sync roster cs101 --yes").json()["unchanged"], 3);
}
