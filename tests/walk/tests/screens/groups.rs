use lectern_walk::class;

use super::{fill, focus, select, staff, stored};

#[test]
fn new_group_takes_the_ticked_assignments() {
    let server = class();
    let slugs = ["hw1", "hw2", "hw3"];
    for slug in slugs {
        server.run(&format!("tom assignment create cs2/{slug} --title {slug} --points 10"));
    }

    let mut tom = staff(&server, "tom", "j enter 6 w a");
    fill(&mut tom, "Name", "Lab work");
    fill(&mut tom, "Weight", "60");
    focus(&mut tom, "Contains");
    tom.assert_shows("The weights add up to 60%, so this counts as 100%.");
    tom.assert_shows("3 assignments would stop counting");

    tom.press("down space down space");
    tom.assert_shows("1 assignment would stop counting");

    tom.press("ctrl-s");
    tom.assert_shows("Group lab-work added.");
    let id = stored::group(&server, "cs2", "lab-work").unwrap().group_id;
    assert_eq!(slugs.map(|slug| stored::assignment(&server, "cs2", slug).group), [&id, &id, ""]);
}

#[test]
fn new_group_is_filled_although_its_assignments_are_edited_meanwhile() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter 6 w a");
    fill(&mut ines, "Name", "Writing");
    fill(&mut ines, "Weight", "20");
    fill(&mut ines, "Contains", "essay report");

    // An edit before the review stops the form, and nothing is saved yet.
    server.run("tom assignment edit cs1/report --title Findings");
    ines.press("ctrl-s");
    ines.assert_shows("The form has both changes.");

    ines.press("ctrl-s");
    ines.assert_shows("current grade");
    assert_eq!(stored::group(&server, "cs1", "writing"), None);

    // An edit during the review is noticed only when the group exists.
    server.run("tom assignment edit cs1/essay --title Argument");
    ines.press("y");
    ines.assert_shows("Group writing added.");
    let id = stored::group(&server, "cs1", "writing").unwrap().group_id;
    let [essay, report] = ["essay", "report"].map(|slug| stored::assignment(&server, "cs1", slug));
    assert_eq!([essay.group, report.group], [id.as_str(); 2]);
    assert_eq!([essay.title, report.title], ["Argument", "Findings"]);
}

#[test]
fn group_is_deleted_after_confirmation() {
    let server = class();
    server.run("ines group create cs1/spare --name Spare");

    let mut ines = staff(&server, "ines", "enter 6 w");
    select(&mut ines, "spare");
    ines.press("x");
    assert!(stored::group(&server, "cs1", "spare").is_some());

    ines.press("y");
    ines.assert_shows("Group deleted.");
    assert_eq!(stored::group(&server, "cs1", "spare"), None);
}

#[test]
fn form_merges_concurrent_changes() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter 6 w");
    select(&mut ines, "homework");
    ines.press("e end !");

    server.run("admin group edit cs1/homework --weight 50 --yes");
    ines.press("ctrl-s ctrl-s");

    ines.assert_shows("Group homework saved.");
    let saved = stored::group(&server, "cs1", "homework").unwrap().settings.unwrap();
    assert_eq!((&*saved.name, saved.weight), ("Homework!", 5_000));
}
