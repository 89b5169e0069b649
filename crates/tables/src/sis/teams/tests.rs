use super::*;
use crate::testing::file;

fn course() -> Course {
    let student = |(username, name): (&str, &str)| Student {
        user_id: format!("id-{username}"),
        username: username.into(),
        name: name.into(),
        email: format!("{username}@example.org"),
        ..Student::default()
    };
    let people =
        [("ada", "Ada Lovelace"), ("bob", "Bob Floyd"), ("cy", "Cy Kay"), ("jo1", "Jo March"), ("jo2", "Jo March")];
    Course { slug: "cs101".into(), students: people.map(student).into(), ..Course::default() }
}

fn read(text: &str) -> Teams {
    read_teams(&file("teams.csv", text), &course(), EmptyTeam::NoTeam, "").unwrap()
}

fn rows(teams: &Teams) -> Vec<&str> {
    str::from_utf8(&teams.csv).unwrap().lines().skip(1).filter(|line| !line.is_empty()).collect()
}

fn notes(teams: &Teams) -> Vec<String> {
    teams.notes.iter().map(|note| format!("{} {}: {}", note.line, note.subject, note.message)).collect()
}

#[test]
fn ordinary_sheets_give_the_same_teams() {
    for sheet in [
        "team,login_id\nOwls,ada\nOwls,bob\nFoxes,cy\n",
        "Group,Email\nOwls,Ada@example.org\nOwls,bob@example.org\nFoxes,cy@example.org\n",
        "Group,First name,Last name\nOwls,Ada,Lovelace\nOwls,Bob,Floyd\nFoxes,Cy,Kay\n",
        "Name,Email,Team\nAda Lovelace,ada@example.org,Owls\nBob Floyd,,Owls\nCy Kay,cy@example.org,Foxes\n",
        "Team name,Member 1,Member 2,Member 3\nOwls,ada,\"Floyd, Bob\",\nFoxes,cy@example.org,-,\n",
        "Team number,Team leader,Team member 2 email address\nOwls,Ada Lovelace,bob@example.org\nFoxes,cy,\n",
        "Email Address,Team name,Team members\nada@example.org,Owls,Bob Floyd\ncy@example.org,Foxes,\n",
        "Team,Student ID,Partner student ID\nOwls,id-ada,id-bob\nFoxes,id-cy,\n",
        "Team,Student number,Partner's student number\nOwls,id-ada,id-bob\nFoxes,id-cy,\n",
        "Team,user_id,Teammates (separate with commas)\nOwls,id-ada,Bob Floyd\nFoxes,id-cy,\n",
        "Username,Team\nada@example.org,Owls\nbob@example.org,Owls\ncy@example.org,Foxes\n",
        "Username,Team name,Member 1,Member 2\nada@example.org,Owls,Ada Lovelace,Bob Floyd\ncy@example.org,Foxes,,\n",
        "Team,Member 1 [required],Member 2 (if you have one)\nOwls,ada,bob\nFoxes,cy,\n",
        "Team,First member's name,2nd member\nOwls,Ada Lovelace,bob\nFoxes,Cy Kay,\n",
        "Team,Name,Student ID,Name,Student ID\nOwls,Ada Lovelace,id-ada,Bob Floyd,id-bob\nFoxes,Cy Kay,id-cy,,\n",
        "Team,First name,Last name,First name,Last name\nOwls,Ada,Lovelace,Bob,Floyd\nFoxes,Cy,Kay,N/A,N/A\n",
        "Team,Member 1,Email,Member 2,Email\nOwls,Ada Lovelace,ada@example.org,,bob@example.org\nFoxes,Cy Kay,,,\n",
        "Email address,Groups\nada@example.org,Owls\nbob@example.org,Owls\ncy@example.org,Foxes\n",
        "ID number,Email address,Groups\n7,ada@example.org,Owls\n,bob@example.org,Owls\n9,cy@example.org,Foxes\n",
        "Vorname,Nachname,E-Mail-Adresse,Gruppen\n\
         Ada,Lovelace,ada@example.org,Owls\nBob,Floyd,bob@example.org,Owls\nCy,Kay,cy@example.org,Foxes\n",
        "Team,Name,Kennung\nOwls,Ada Lovelace,ada\nOwls,,bob\nFoxes,Cy Kay,cy\n",
        "Gruppe;Mitglied 1;Mitglied 2\nOwls;ada;Bob Floyd\nFoxes;cy;k.A.\n",
        "Équipe;Membre 1;Membre 2\nOwls;ada;Bob Floyd\nFoxes;cy;aucun\n",
        "Groupe;Membres\nOwls;Ada Lovelace, Bob Floyd\nFoxes;cy\n",
        "Team,Member,Member\nOwls,ada,bob\nFoxes,cy,\n",
        "Team;Student1;Student2\nOwls;Ada Lovelace;Bob Floyd\nFoxes;;Cy Kay\n",
        "Team,Members\nOwls,\"Ada Lovelace, Bob Floyd\"\nFoxes,Cy Kay\n",
        "Team,Team members\nOwls,\"Ada <ada@example.org>\nbob@example.org\"\nFoxes,cy\n",
        "Group,Student 1 name,Student 1 e-mail,Student 2 name,Student 2 e-mail\n\
         Owls,Ada Lovelace,ada@example.org,Bob Floyd,bob@example.org\nFoxes,Cy Kay,,,\n",
        "Team,Your email,Partner's email\n\
         Owls,ada@example.org,bob@example.org\nowls,bob@example.org,ada@example.org\nFoxes,cy@example.org,\n",
    ] {
        let teams = read(sheet);
        assert_eq!(rows(&teams), ["Owls,,ada", "Owls,,bob", "Foxes,,cy"], "{sheet}");
        assert!(teams.notes.is_empty(), "{sheet}: {:?}", teams.notes);
    }
}

#[test]
fn names_each_entry_that_it_cannot_place() {
    let teams = read("Team,Member 1,Member 2,Reviewer\nOwls,ada,Jo March,cy\nFoxes,ada@example.org,bbo,cy\n");

    assert_eq!(rows(&teams), ["Owls,,ada"]);
    assert_eq!(
        notes(&teams),
        [
            "2 Jo March: is the name of several people in cs101; give an email address",
            "3 bbo: matches no student of cs101; check the spelling",
            "3 ada@example.org: is also in Owls, on line 2, and stays there",
            "0 : the column `Reviewer` was not read",
        ]
    );
}

#[test]
fn response_numbers_are_not_student_ids() {
    let teams = read("ID,Email,Team\n1,ada@example.org,Owls\n2,bob@example.org,Owls\n");
    assert_eq!(rows(&teams), ["Owls,,ada", "Owls,,bob"]);
    assert_eq!(notes(&teams), ["0 : the column `ID` was not read"]);
}

#[test]
fn given_name_is_not_taken_for_a_username() {
    for sheet in
        ["Group,First name,Last name\nOwls,Ada,Lovelace\nOwls,Bob,Smith\n", "Group,Name\nOwls,Ada Lovelace\nOwls,Bob\n"]
    {
        let teams = read(sheet);
        assert_eq!(rows(&teams), ["Owls,,ada"]);
        assert_eq!(teams.notes.len(), 1, "{:?}", teams.notes);
    }
}

#[test]
fn rows_lead_back_to_their_lines() {
    let teams = read("Team,Member 1,Member 2\nOwls,ada,bob\nFoxes,cy,jo1\n");
    assert_eq!([2, 3, 4, 5].map(|line| teams.file_line(line)), [2, 2, 3, 3]);
}

#[test]
fn every_unmatched_cell_gets_a_note() {
    for (header, is_left_out) in [("Email,First member", true), ("Email,Member", false), ("Email,Name", false)] {
        let teams = read(&format!("Team,{header}\nOwls,ada@example.org,Bob Flyod\nFoxes,eve@example.org,Eve\n"));

        let noted: Vec<_> = teams.notes.iter().map(|note| (&*note.subject, note.left_out)).collect();
        assert_eq!(noted, [("Bob Flyod", is_left_out), ("eve@example.org", true), ("Eve", true)], "{header}");
    }
}

#[test]
fn other_people_in_a_row_are_not_members() {
    for sheet in
        ["Team,Email,Name (reviewer)\nOwls,ada@example.org,Bob Floyd\n", "team,login_id,name\nOwls,ada,Bob Floyd\n"]
    {
        assert_eq!(rows(&read(sheet)), ["Owls,,ada"], "{sheet}");
    }
}

#[test]
fn empty_team_is_filled_only_on_request() {
    let list = "Team,Username\nOwls,ada\n,bob\nFoxes,cy\n";
    let teams = read(list);
    assert_eq!(rows(&teams), ["Owls,,ada", "Foxes,,cy"]);
    assert!(notes(&teams)[0].contains("--fill-down"));

    let filled = read_teams(&file("teams.csv", list), &course(), EmptyTeam::SameAsAbove, "").unwrap();
    assert_eq!(rows(&filled), ["Owls,,ada", "Owls,,bob", "Foxes,,cy"]);
}

#[test]
fn student_without_a_team_joins_none() {
    for list in ["Owls,ada\n,bob\nOwls,cy", ",bob\nOwls,ada\n,jo1\nFoxes,cy", "Owls,ada\n,bob"] {
        let teams = read(&format!("Team,Username\n{list}\n"));
        assert!(notes(&teams)[0].ends_with("bob: has no team"), "{list}");
    }
}

#[test]
fn own_row_outranks_a_mention_as_partner() {
    let teams = read("team,login_id,Partner\nOwls,ada,cy\nOwls,bob,\nFoxes,cy,bob\n");

    assert_eq!(rows(&teams), ["Owls,,ada", "Owls,,bob", "Foxes,,cy"]);
    assert_eq!(notes(&teams)[0], "2 cy: has their own row, on line 4, and joins that team");
    assert!(teams.notes.iter().all(|note| !note.left_out), "{:?}", teams.notes);
}

#[test]
fn no_partner_is_not_an_error() {
    let teams = read("team,login_id,Partner\nOwls,ada,bob\nFoxes,cy,None\nCats,jo1,n/a\n");

    assert_eq!(rows(&teams), ["Owls,,ada", "Owls,,bob", "Foxes,,cy", "Cats,,jo1"]);
    assert!(teams.notes.is_empty(), "{:?}", teams.notes);
}

#[test]
fn no_team_is_not_a_team() {
    for word in ["N/A", "n/a", "-", "None", "TBD", "keine"] {
        let teams = read(&format!("Team,Username\nOwls,ada\n{word},bob\n{word},cy\n"));
        assert_eq!(rows(&teams), ["Owls,,ada"]);
        assert_eq!(notes(&teams)[0], format!("3 bob: has no team (`{word}`)"));
    }
}

#[test]
fn student_in_several_groups_needs_a_prefix() {
    let list = "Username,Groups\nada,\"Lab A, Team 1\"\nbob,Team 1\ncy,Lab A\n";
    let teams = read(list);
    assert_eq!(rows(&teams), ["Team 1,,bob", "Lab A,,cy"]);
    assert!(notes(&teams)[0].starts_with("2 ada: is in several groups (Lab A, Team 1)"));

    let teams = read_teams(&file("participants.csv", list), &course(), EmptyTeam::NoTeam, "team").unwrap();
    assert_eq!(rows(&teams), ["Team 1,,ada", "Team 1,,bob"]);
    assert_eq!(notes(&teams), ["4 cy: has no group that starts with `team`"]);
}

#[test]
fn name_of_a_team_can_have_a_comma() {
    assert_eq!(rows(&read("Username,Team\nada,\"Ready, Set\"\n")), ["\"Ready, Set\",,ada"]);
}

#[test]
fn namesake_takes_nobodys_place() {
    for (header, other, own) in
        [("E-Mail-Adresse", "other@example.org", "ada@example.org"), ("ID-Nummer", "7", "id-ada")]
    {
        let teams =
            read(&format!("Vorname,Nachname,{header},Gruppen\nAda,Lovelace,{other},Foxes\nAda,Lovelace,{own},Owls\n"));
        assert_eq!(rows(&teams), ["Owls,,ada"]);
        assert!(notes(&teams)[0].starts_with(&format!("2 {other}: may be a namesake of ada")));
    }
}

/// `--all-or-nothing` must take this sheet.
#[test]
fn private_address_of_a_teammate_is_no_namesake() {
    let teams = read(
        "Team,Name 1,Email 1,Name 2,Email 2\nOwls,Ada Lovelace,ada@example.org,Bob Floyd,bob@example.com\n\
         Owls,Bob Floyd,bob@example.org,Ada Lovelace,ada@example.com\n",
    );

    assert_eq!(rows(&teams), ["Owls,,ada", "Owls,,bob"]);
    assert!(teams.notes.iter().all(|note| !note.left_out), "{:?}", notes(&teams));
}

#[test]
fn unknown_member_is_not_replaced_from_another_column() {
    assert_eq!(rows(&read("team,login_id,Buddy\nOwls,gone,cy\n")), ["Owls,,gone"]);
}

#[test]
fn long_name_is_not_filled_down() {
    let list = format!("Team,Username\n{},ada\n,bob\nOwls,cy\n", "x".repeat(100_000));
    let teams = read_teams(&file("teams.csv", list), &course(), EmptyTeam::SameAsAbove, "").unwrap();
    assert_eq!(rows(&teams), ["Owls,,cy"]);
    assert_eq!(notes(&teams)[1], "3 bob: has a team whose name is longer than 200 bytes");
}

#[test]
fn unusable_sheets_are_refused() {
    let refusal = |text| read_teams(&file("teams.csv", text), &course(), EmptyTeam::NoTeam, "").unwrap_err().problem;

    assert_eq!(
        refusal("Group,Email\nOwls,eve@example.org\n"),
        "has nobody to put into a team; on line 2, eve@example.org matches no student of cs101; check the spelling"
    );
    assert!(refusal("Team,Topic\nOwls,Sorting\n").contains("columns for its members"));
    assert!(refusal("Gruppe,Kennung,Gutachter\nOwls,ada,bob\n").contains("`Kennung` and `Gutachter`"));

    let several = refusal("Username,Groups\nada,\"Lab A, Team 1\"\n");
    assert!(several.starts_with("has nobody to put into a team; on line 2, ada is in several groups"), "{several}");
    assert!(rows(&read("Username,Group\nada,\n")).is_empty());
}

#[test]
fn recognised_column_adds_no_second_student_to_a_row() {
    let teams =
        read("Team,Member,Submitted by\nOwls,ada,ada\nOwls,bob,bob\nFoxes,cy,cy\nFoxes,jo1,jo1\nFoxes,jo1,jo2\n");

    assert_eq!(rows(&teams), ["Owls,,ada", "Owls,,bob", "Foxes,,cy", "Foxes,,jo1"]);
    assert_eq!(notes(&teams), ["6 jo2: is another student than the rest of the row names, and was not read"]);
}

#[test]
fn accents_only_decide_between_students() {
    let mut course = course();
    let names = ["İpek Balcıoğlu", "Łucja Rævdal", "Zoë Kay", "René Roy", "Rene Roy"];
    for (student, name) in course.students.iter_mut().zip(names) {
        student.name = name.into();
    }

    let sheet =
        "Team,Member 1,Member 2\nOwls,Ipek Balcioglu,\"Raevdal, Lucja\"\nFoxes,Zoé Kay,Rene Roy\nCats,Renè Roy,\n";
    let teams = read_teams(&file("teams.csv", sheet), &course, EmptyTeam::NoTeam, "").unwrap();

    assert_eq!(rows(&teams), ["Owls,,ada", "Owls,,bob", "Foxes,,cy", "Foxes,,jo2"]);
    assert_eq!(notes(&teams), ["4 Renè Roy: is the name of several people in cs101; give an email address"]);
}
