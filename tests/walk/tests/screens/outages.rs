use lectern_proto::v1;
use lectern_walk::class;

use super::{fill, staff};

#[test]
fn stated_period_is_previewed_and_audited() {
    let server = class();
    let request = v1::ListAuditRequest { course: "cs1".into(), action: "outage.extend".into(), ..Default::default() };
    let entries = || server.call("ines", &request).unwrap().entries;

    let mut ines = staff(&server, "ines", "enter O a");
    fill(&mut ines, "From", "2026-09-06 22:00");
    fill(&mut ines, "Until", "2026-12-07 01:00");
    fill(&mut ines, "Reason", "campus network");
    ines.press("ctrl-s");
    ines.assert_shows("must end after it begins");

    fill(&mut ines, "Until", "2026-09-07 01:00");
    ines.press("ctrl-s");
    ines.assert_shows("3 hours more");
    ines.assert_shows("closed");
    assert_eq!(entries(), []);

    ines.press("ctrl-s y");
    assert_eq!(entries()[0].before, "stated outage from 2026-09-06T22:00:00Z to 2026-09-07T01:00:00Z");
    assert_eq!(entries()[0].reason, "campus network");
}
