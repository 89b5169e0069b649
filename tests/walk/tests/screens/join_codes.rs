use lectern_proto::v1;
use lectern_walk::class;

use super::staff;

#[test]
fn revoking_asks_first_and_reloads_the_list() {
    let server = class();
    let request = v1::ListJoinCodesRequest { course: "cs1".into(), ..Default::default() };
    let works = || server.call("ines", &request).unwrap().join_codes[0].works;

    let mut ines = staff(&server, "ines", "enter 2 J x");
    ines.assert_shows("active");
    assert!(works());

    ines.press("y");
    ines.assert_shows("Code revoked.");
    ines.assert_hides("active");
    assert!(!works());
}
