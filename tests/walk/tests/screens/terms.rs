use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::{select, staff};

fn terms(server: &Server) -> Vec<String> {
    server.call("admin", &v1::ListTermsRequest::default()).unwrap().terms.into_iter().map(|it| it.name).collect()
}

#[test]
fn term_is_deleted_after_confirmation() {
    let server = class();
    server.run("admin term create Spring");

    let mut admin = staff(&server, "admin", "L t");
    select(&mut admin, "Spring");
    admin.press("x");
    assert_eq!(terms(&server).len(), 2);

    admin.press("y");
    admin.assert_shows("Term deleted.");
    assert_eq!(terms(&server), ["Autumn"]);
}
