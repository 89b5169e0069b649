use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::{staff, stored};

/// Returns a student's current and final letter.
fn letters(server: &Server, username: &str) -> [String; 2] {
    let request = v1::GetGradebookRequest { course: "cs2".into(), ..Default::default() };
    let rows = server.call("tom", &request).unwrap().rows;
    let row = rows.into_iter().find(|it| it.student.as_ref().unwrap().username == username).unwrap();

    let total = row.total.unwrap();
    [total.current_level, total.final_level]
}

/// Returns what the review shows for a student under a heading.
fn cell(screen: &str, username: &str, heading: &str) -> String {
    let headings = screen.lines().find(|line| line.contains("student  ")).expect(screen);
    let column = headings[..headings.find(heading).expect(screen)].chars().count();
    let row = screen.lines().find(|line| line.contains(&format!("{username}  "))).expect(screen);

    let rest: String = row.chars().skip(column).collect();
    rest.split("  ").next().unwrap().into()
}

#[test]
fn form_merges_concurrent_changes() {
    let server = class();
    let mut tom = staff(&server, "tom", "j enter 6 w S tab tab 1 2");

    server.run("admin policy set cs2 --late-days 3");
    tom.press("ctrl-s ctrl-s");

    let saved = stored::grading(&server, "cs2").policy.unwrap();
    assert_eq!((saved.late_days, saved.late.map(|late| late.deduct)), (3, Some(1_200)), "{}", tom.screen());
}

#[test]
fn review_tells_current_from_final_letters() {
    let server = class();
    server.run("admin roster add cs2 bob");
    server.run("admin roster add cs2 dan");
    server.run("tom policy set cs2 --scheme 'A=90 B=75 C=50 F=0'");
    for slug in ["graded", "ungraded"] {
        server.run(&format!("tom assignment create cs2/{slug} --title Test --points 100 --types on-paper"));
    }
    server.run("tom grade set cs2/graded bob 72");
    server.run("tom grade set cs2/graded dan 96");

    let mut tom = staff(&server, "tom", "j enter 6 w S ctrl-u");
    tom.paste("A=90 B=70 C=45 F=0");
    tom.press("ctrl-s");

    let row = |username| ["current grade", "final grade"].map(|heading| cell(tom.screen(), username, heading));
    assert_eq!([row("bob"), row("dan")], [["C to B", ""], ["96%", "F to C"]]);
    assert_eq!([letters(&server, "bob"), letters(&server, "dan")], [["C", "F"], ["A", "F"]]);

    tom.press("y");
    assert_eq!([letters(&server, "bob"), letters(&server, "dan")], [["B", "F"], ["A", "C"]]);
}
