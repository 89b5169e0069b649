use proptest::prelude::*;

use super::*;
use crate::sis::read_people;
use crate::testing::{file, ods, zip};

const NOW: &str = "2026-10-01T12:00:00Z";

fn read(enrollments: &str) -> Roster {
    read_roster(&[file("enrollments.csv", enrollments)], &[], NOW.parse().unwrap()).unwrap()
}

/// Returns the person, section, role and status of each enrollment.
fn rows(roster: &Roster) -> Vec<(&str, &str, Option<Role>, &str)> {
    roster.enrollments.iter().map(|row| (row.identifier(), &*row.section_id, row.role, row.status)).collect()
}

fn skipped(roster: &Roster) -> Vec<(u64, &str)> {
    roster.notes.iter().filter(|note| note.left_out).map(|note| (note.line, &*note.subject)).collect()
}

#[test]
fn skips_unsupported_roles_and_statuses() {
    let roster = read(
        "course_id,user_id,role,section_id,status,associated_user_id\n\
         c1,s1,student,A,active,\nc1,p1,observer,A,active,s1\nc1,d1,designer,,active,\nc1,t1,Teacher,,,\n\
         c1,s2,student,A,deleted_last_completed,\nc1,s3,student,A,rejected,\nc1,,student,A,active,\nc1,s4,,A,active,\n",
    );
    assert_eq!(
        rows(&roster),
        [
            ("s1", "A", Some(Role::Student), "active"),
            ("t1", "", Some(Role::Teacher), "active"),
            ("s2", "A", Some(Role::Student), "deleted_last_completed"),
        ]
    );
    assert_eq!(skipped(&roster), [(3, "p1"), (4, "d1"), (7, "s3"), (8, "c1"), (9, "s4")]);
}

#[test]
fn end_date_applies_only_with_start_date() {
    let roster = read(
        "course_id,user_id,role,status,start_date,end_date\n\
         c1,s1,student,active,2026-01-07T00:00:00Z,2026-02-01T00:00:00Z\nc1,s2,student,active,2026-09-01,2027-01-31\n\
         c1,s3,student,active,,2026-02-01\nc1,s4,student,deleted,2026-01-07,2026-02-01\nc1,s5,student,active,2026-01-07,soon\n",
    );
    let states: Vec<_> = roster.enrollments.iter().map(|row| row.status).collect();
    assert_eq!(states, ["completed", "active", "active", "deleted", "active"]);
    assert_eq!(skipped(&roster), [(6, "s5")]);
    assert!(
        roster.notes.iter().any(|note| note.line == 4 && note.message.contains("only count together")),
        "{:?}",
        roster.notes
    );
}

/// The files in the archive are recognized by their columns, so their names don't matter.
#[test]
fn resolves_course_and_section_names_from_zip() {
    let packed = zip(&[
        ("sis/a.csv", "section_id,course_id,name,status\nS001,E41,Lab A,active\n"),
        ("sis/b.csv", "course_id,short_name,long_name,account_id,term_id,status\nE41,CS 101,Computing,,,active\n"),
        (
            "sis/c.csv",
            "user_id,login_id,first_name,last_name,short_name,email,status\ns1,ada,Ada,Lovelace,,ada@example.org,active\n",
        ),
        ("sis/d.csv", "course_id,user_id,role,section_id,status\n,s1,student,S001,active\n"),
        ("sis/terms.csv", "term_id,name,status\nT1,Autumn,active\n"),
        ("__MACOSX/sis/._d.csv", "\0\0\0"),
    ]);
    let roster = read_roster(&[file("sis.zip", packed)], &[], NOW.parse().unwrap()).unwrap();
    let row = &roster.enrollments[0];
    assert_eq!((&*row.section_name, &*row.course_id), ("Lab A", "E41"));
    assert_eq!(roster.names_of_course("e41").collect::<Vec<_>>(), ["e41", "CS 101"]);
    let ada = &roster.people.people[0];
    assert_eq!((&*ada.name, &*ada.sortable_name), ("Ada Lovelace", "Lovelace, Ada"));
    assert!(skipped(&roster).is_empty(), "{:?}", roster.notes);
}

#[test]
fn reads_class_list_with_title_row() {
    let text = "Class list;CS 101;Autumn 2026\n\nStudent ID;Name;E-mail address;Section;Registration status\n\
                s1;Lovelace, Ada;ada@example.org;1;Registered\ns2;King, Martin, Jr.;m@example.org;1;Withdrawn\n\nTotal;2\n";
    let roster = read(text);
    assert_eq!(rows(&roster)[..2], [("s1", "1", None, "active"), ("s2", "1", None, "deleted")]);
    assert_eq!(roster.people.people[0].sortable_name, "Lovelace, Ada");
    let people: Vec<_> = roster.people.people.iter().map(|it| (it.line, &*it.name, &*it.login)).collect();
    assert_eq!(people[..2], [(4, "Ada Lovelace", "ada@example.org"), (5, "King, Martin, Jr.", "m@example.org")]);
    assert!(roster.notes.iter().any(|note| note.message.contains("no column `role`")));
}

#[test]
fn reads_gradescope_export_as_class_list() {
    let text = "First Name,Last Name,SID,Email,Total Score,Status\nGreta,Sand,901,g@example.org,88.0,Graded\n\
                Hugo,Stein,902,h@example.org,,Missing\nIda,Berg,903,i@example.org,,Ungraded\n";
    let roster = read(text);
    assert_eq!(rows(&roster), ["901", "902", "903"].map(|id| (id, "", None, "active")));
}

#[test]
fn name_and_login_fall_back_to_other_columns() {
    let text = "user_id,login_id,sortable_name,short_name,email,status,password\n\
                s1,ada,\"Lovelace, Ada\",,,active,secret\ns2,,,,bob@example.org,active,\ns3,eve,,,,active,\n";
    let people = read_people(&[file("users.csv", text)]).unwrap();
    let logins_and_names: Vec<_> = people.people.iter().map(|it| (&*it.login, &*it.name)).collect();
    assert_eq!(logins_and_names, [("ada", "Ada Lovelace"), ("bob@example.org", "bob@example.org"), ("eve", "eve")]);
    assert!(!String::from_utf8(people.to_csv(|_| true)).unwrap().contains("secret"));
    assert!(read_people(&[file("users.csv", "user_id,full_name\ns1,Ada\n")]).unwrap_err().problem.contains("login"));
}

#[test]
fn ids_formatted_as_numbers_are_repaired_or_reported() {
    let roster = read("user_id,role,section_id\n1001.0,student,1.0\n1002.0,student,\n");
    let ids: Vec<_> = roster.enrollments.iter().map(|row| (row.identifier(), &*row.section_id)).collect();
    assert_eq!(ids, [("1001", "1"), ("1002", "")]);
    let roster = read("user_id,role,section_id\n1.23457E+11,student,1.0\n1002,student,1.1\n");
    assert_eq!((skipped(&roster), &*roster.enrollments[0].section_id), (vec![(2, "1.23457E+11")], "1.1"));
}

#[test]
fn generated_csv_preserves_line_numbers() {
    let roster = read("course_id;user_id;role;section_id\n\nc1;s1;student;A\nc1;x;dean;A\nc1;\"s\n2\";ta;A\n");
    let csv = String::from_utf8(Roster::enrollments_csv(&roster.enrollments)).unwrap();
    let lines: Vec<&str> = csv.lines().collect();
    assert_eq!((lines[2], lines[3], lines[4]), (",s1,,student,A,,active,", "", ",s 2,,ta,A,,active,"));
}

proptest! {
    #[test]
    fn csv_dialect_does_not_affect_roster(
        ids in proptest::collection::vec("[a-z][a-z0-9]{1,6}", 1..12),
        delimiter in prop::sample::select(vec![",", ";", "\t", "|"]),
        end in prop::sample::select(vec!["\n", "\r\n", "\r"]),
        title in any::<bool>(),
        names in prop::sample::select(vec![["user_id", "role", "section_id"], ["User ID", "ROLE", "Section Id "]]),
    ) {
        let row = |id: &String| [id.as_str(), "student", "Lab A"].join(delimiter);
        let head = if title { vec!["Autumn 2026".to_owned(), String::new()] } else { Vec::new() };
        let lines: Vec<String> = head.into_iter().chain([names.join(delimiter)]).chain(ids.iter().map(row)).collect();
        let roster = read(&lines.join(end));
        prop_assert_eq!(roster.enrollments.iter().map(Enrollment::identifier).collect::<Vec<_>>(), ids.iter().collect::<Vec<_>>());
        prop_assert!(roster.enrollments.iter().all(|row| row.section_id == "Lab A" && row.role == Some(Role::Student)));
    }

    #[test]
    fn arbitrary_input_does_not_panic(bytes in proptest::collection::vec(any::<u8>(), 0..200), text in "(user_id|role|course_id|[,;\n\"]|s1|student|2026|\\PC){0,60}") {
        for bytes in [bytes, text.into_bytes()] {
            let _ = read_roster(&[file("a.csv", bytes.clone())], &[file("b.csv", bytes)], NOW.parse().unwrap());
        }
    }
}

#[test]
fn error_says_which_zip_limit_was_exceeded() {
    let refusal = |count: usize, content: &str| {
        let files: Vec<_> = (0..count).map(|number| (format!("{number}.csv"), content)).collect();
        read_people(&[file("sis.zip", zip(&files))]).unwrap_err().to_string()
    };
    assert!(refusal(1_001, "login_id").starts_with("sis.zip has more than 1000 files"));
    assert!(refusal(3, &"a\n".repeat(200_000)).starts_with("sis.zip has more than 500000 rows"));
}

#[test]
fn reads_banner_class_list() {
    let roster = read(
        "Course Information,,\nCRN,10101,\nSummary Class List,,\nStudent Name,ID,Registration Status\n\
         \"A, B\",1,**Web Registered**\n\"C, D\",2,Drop (Web)\n\"E, F\",3,Withdrawn-WF\n\"G, H\",4,Wait Listed\n\
         \"I, J\",5,Not Registered\n",
    );
    assert_eq!(rows(&roster), [("1", "", None, "active"), ("2", "", None, "deleted"), ("3", "", None, "deleted")]);
    assert_eq!(skipped(&roster), [(9, "5")]);
}

#[test]
fn reads_exam_sheet_in_german_his_format() {
    let roster = read("Exam;;\nstartHISsheet;;endHISsheet\nmtknr;nachname;vorname\n7;A;B\nendHISsheet;;\nSigned;;\n");
    assert_eq!((rows(&roster), skipped(&roster)), (vec![("7", "", None, "active")], vec![]));
}

#[test]
fn normalizes_canvas_truth_values() {
    let roster = read("user_id,limit_section_privileges\na,Yes\nb,off\nc,1\nd,maybe\n");
    assert_eq!(roster.enrollments.iter().map(|row| &*row.limited).collect::<Vec<_>>(), ["true", "false", "1", "maybe"]);
}

#[test]
fn workbook_reads_like_csv() {
    let text = "Class list,,\nStudent ID,Name,Email\n007,\"Bond, James\",jb@example.org\n";
    let rows: Vec<Vec<String>> = crate::spreadsheet::split(text, b',').flatten().map(|line| line.cells).collect();
    let workbook = file("enrollments.csv", crate::spreadsheet::to_xlsx(&rows, |_| false).unwrap());
    assert_eq!(read_roster(&[workbook], &[], NOW.parse().unwrap()).unwrap(), read(text));
}

#[test]
fn picks_sheet_with_people() {
    let sheet = |name: &str, cells: [&str; 2]| {
        let rows = cells.map(|cell| {
            format!("<table:table-row><table:table-cell><text:p>{cell}</text:p></table:table-cell></table:table-row>")
        });
        format!("<table:table table:name=\"{name}\">{}</table:table>", rows.concat())
    };
    let content = sheet("Help", ["Read", "this"]) + &sheet("Class", ["username", "ada"]);
    let workbook = file("class.ods", ods(&content));
    let roster = read_roster(&[workbook], &[], NOW.parse().unwrap()).unwrap();
    assert_eq!(rows(&roster), [("ada", "", None, "active")]);
    assert_eq!(roster.notes[0].message, "only the sheet `Class` was read, not `Help`");
}

#[test]
fn names_everybody_who_shares_an_id() {
    for (text, name) in [
        ("ID,Email,Name\n0,a@example.org,Ada King\n0,b@example.org,Bert Other\n", "Bert Other"),
        ("ID,Name\n0,Ada King\n0,Bert King\n", "Bert King"),
        ("ID,Username\n0,ada\n0,bert\n", "bert"),
        ("Email,Name\nnone@example.org,Ada King\nNone@example.org,Bert Other\n", "Bert Other"),
    ] {
        let roster = read(text);
        assert_eq!((roster.enrollments.len(), skipped(&roster)), (1, vec![(3, name)]), "{text}");
    }
}

#[test]
fn person_can_have_a_row_for_each_section() {
    let roster = read("ID,Username,Name,Section\n1,ada,Ada King,A\n1,Ada,\"King, Ada M.\",B\n1,,,C\n");
    assert_eq!((roster.enrollments.len(), skipped(&roster)), (3, vec![]));
}

#[test]
fn names_everybody_on_the_waiting_list() {
    let roster = read("ID,Role,Status\n1,student,Waitlisted\n2,student,Waitlisted\n");
    let notes: Vec<_> = roster.notes.iter().map(|note| (&*note.subject, note.left_out)).collect();
    assert_eq!(notes, [("1", false), ("2", false)]);
}

fn people(roster: &Roster) -> Vec<[&str; 3]> {
    roster.people.people.iter().map(|it| [&*it.user_id, &*it.login, &*it.name]).collect()
}

#[test]
fn reads_class_list_in_another_language() {
    for header in [
        "Vorname,Nachname,ID-Nummer,E-Mail-Adresse",
        "Prénom,Nom de famille,Numéro d’identification,Adresse de courriel",
        "Nombre,Apellido(s),Número de ID,Dirección de correo",
        "Vorname,Name,Matrikelnummer,E-Mail",
        "Etunimi,Sukunimi,Student ID,Posti",
    ] {
        let roster = read(&format!("{header}\nAda,Lovelace,7,ada@example.org\n"));
        assert_eq!(people(&roster), [["7", "ada@example.org", "Ada Lovelace"]], "{header}");
    }
}

/// A second import must find the accounts that exist under their addresses.
#[test]
fn translated_header_changes_no_username() {
    let roster = read("Name,Anmeldename,ID-Nummer,Email\nAda Lovelace,ada,7,ada@example.org\n");
    assert_eq!(people(&roster), [["", "ada@example.org", "Ada Lovelace"]]);
}

#[test]
fn finds_addresses_below_unknown_headers() {
    let roster = read("Nimekiri,,\nNimi,Meiliaadress,Roll\nAda Lovelace,ada@example.org,Student\n");

    assert_eq!(people(&roster), [["", "ada@example.org", "ada@example.org"]]);
    assert_eq!(roster.notes[0].message, "the column `Meiliaadress` was read as `email`");
    assert!(roster.notes[1].message.contains("named by their address"));
}

#[test]
fn other_peoples_addresses_are_not_read() {
    for header in ["user_id", "login_id"] {
        let roster = read(&format!("{header},name,Adviser\na,Ada,x@example.org\nb,Bob,x@example.org\n"));
        assert!(roster.people.people.iter().all(|person| person.email.is_empty()), "{header}");
        assert_eq!((roster.enrollments.len(), skipped(&roster)), (2, vec![]));
    }
}

#[test]
fn no_account_is_made_for_a_parent_or_an_adviser() {
    for title in ["Parent email", "Advisor email"] {
        let roster = read(&format!("Student ID,Name,{title}\n1,Ada,x@example.org\n2,Bob,y@example.org\n"));
        assert!(roster.people.people.is_empty(), "{title}");
        assert_eq!(roster.enrollments.len(), 2, "{title}");
    }
}

#[test]
fn english_list_of_ids_has_no_guessed_addresses() {
    let roster = read("Student ID,Name,Home contact\n1,Ada,x@example.org\n2,Bob,y@example.org\n");

    assert!(roster.people.people.is_empty());
    assert_eq!((roster.enrollments.len(), skipped(&roster)), (2, vec![]));
}

#[test]
fn refuses_unclear_addresses() {
    for (text, problem) in [
        ("Name,Privat,Uni\nAda,a@example.com,a@example.org\n", "columns `Privat` and `Uni`"),
        ("Ada,ada@example.org\nBob,bob@example.org\n", "has no header"),
    ] {
        let refusal = read_roster(&[file("list.csv", text)], &[], NOW.parse().unwrap()).unwrap_err();
        assert!(refusal.problem.contains(problem), "{refusal}");
    }
}

#[test]
fn id_can_be_a_classmates_username() {
    let roster = read("user_id,login_id,name\n1,2,Ida Sample\n2,3,Jon Other\n");
    assert_eq!(people(&roster), [["1", "2", "Ida Sample"], ["2", "3", "Jon Other"]]);
}

#[test]
fn groups_become_sections_on_request() {
    let list = "Username,Groups\nada,\"Lab A, Team 1\"\nbob,Lab B\ncy,\n";
    let with = |title: &str, prefix: &str| {
        let sections = SectionColumn { title: title.into(), group_prefix: prefix.into() };
        read_roster_with_sections(&[file("list.csv", list)], &[], &sections, NOW.parse().unwrap())
    };
    let sections = |roster: &Roster| roster.enrollments.iter().map(|row| row.section_id.clone()).collect::<Vec<_>>();

    assert_eq!(sections(&read(list)), ["", "", ""]);
    assert!(read(list).notes[0].message.contains("--section-column Groups"));

    let all = with("groups", "").unwrap();
    assert_eq!(sections(&all), ["", "Lab B", ""]);
    assert_eq!(skipped(&all), [(2, "ada")]);

    assert_eq!(sections(&with("Groups", "Lab").unwrap()), ["Lab A", "Lab B", ""]);
    assert_eq!(with("Lab", "").unwrap_err().problem, "has no column `Lab`; its columns are `Username`, `Groups`");
}
