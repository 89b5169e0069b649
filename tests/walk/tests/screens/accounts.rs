use std::time::Duration;

use lectern_proto::v1;
use lectern_walk::{Outage, Server, class};

use super::{class_file, fill, select, staff};

/// Returns the account whose username starts with `prefix`.
fn account(server: &Server, prefix: &str) -> Option<v1::User> {
    let all = server.call("admin", &v1::ListUsersRequest::default()).unwrap().users;
    all.into_iter().find(|it| it.username.starts_with(prefix))
}

#[test]
fn accounts_are_imported_after_the_preview() {
    let server = class();
    let mut admin = staff(&server, "admin", "A i");
    admin.paste(&class_file("people.csv"));
    admin.press("ctrl-s");
    admin.assert_shows("gus");
    assert_eq!(account(&server, "gus"), None);

    admin.press("ctrl-s");
    admin.assert_shows("Done: 1 created, 0 unchanged.");
    assert_eq!(account(&server, "gus").unwrap().name, "Gus Gale");
}

#[test]
fn form_saves_only_edited_fields() {
    let server = class();
    let mut admin = staff(&server, "admin", "A");
    select(&mut admin, "cleo");
    admin.press("e");

    let request = v1::UpdateUserRequest {
        user: "cleo".into(),
        name: Some("Cleo King".into()),
        email: Some("king@example.org".into()),
        time_zone: Some("Europe/London".into()),
        sis_user_id: Some("m-1".into()),
        rights: Some(v1::AccountRights { course_creator: true, ..Default::default() }),
        ..Default::default()
    };
    let theirs = server.call("admin", &request).unwrap().user;
    admin.press("ctrl-s");
    admin.assert_shows("cleo is active.");
    assert_eq!(account(&server, "cleo"), theirs);

    admin.press("e");
    fill(&mut admin, "SIS id", "m-1815");
    admin.press("ctrl-s");
    assert_eq!(account(&server, "cleo").unwrap().sis_user_id, "m-1815");
}

#[test]
fn account_is_erased_after_typing_its_username() {
    let server = class();
    let mut admin = staff(&server, "admin", "A");
    select(&mut admin, "cleo");
    admin.press("X");
    fill(&mut admin, "Username", "cleo");
    fill(&mut admin, "Reason", "asked for it");
    admin.press("ctrl-s");

    admin.assert_shows("Account deleted.");
    assert_eq!(account(&server, "cleo"), None);
    admin.assert_shows(&format!("Its work is kept under {}.", account(&server, "deleted-").unwrap().username));
}

#[test]
fn account_is_unlinked_after_confirmation() {
    let server = class();
    let links = || server.call("admin", &v1::ListLinksRequest::default()).unwrap().links;

    let mut admin = staff(&server, "admin", "A L x");
    admin.assert_shows("Unlink eva from e-17?");
    assert_eq!(links().len(), 1);

    admin.press("y");
    admin.assert_shows("Unlinked.");
    assert_eq!(links(), []);
}

#[test]
fn signing_out_works_during_an_outage() {
    for applies_writes in [false, true] {
        let server = class();
        let mut ines = staff(&server, "ines", "O");
        server.set_outage(Some(Outage { after_calls: 0, applies_writes }));
        ines.press("y");
        ines.wait(Duration::from_secs(5));

        ines.assert_shows("Signed out on this computer");
        ines.assert_hides("Computing");
    }
}
