//! The Moodle course that belongs to `cs1`.

use std::fs;
use std::sync::LazyLock;

use lectern_frontend::lti::PrivateKey;
use lectern_proto::v1;
use lectern_test_kit::fake_moodle::{CLIENT_ID, Person, Role, Site};

use crate::machine::Machine;

/// Generating a key for each walk would slow it down.
static KEY: LazyLock<PrivateKey> = LazyLock::new(|| PrivateKey::generate().expect("there are random numbers"));

/// Returns a site that lacks fay, and has a new student. Nothing connects to its address.
pub(crate) fn site() -> Site {
    let mut people = vec![Person::new("ines", Role::Teacher), Person::new("tom", Role::Assistant)];
    people.extend(["ada", "bob", "cleo", "dan", "eva", "hana"].map(|username| Person::new(username, Role::Student)));
    Site { origin: "https://moodle.invalid".into(), people, ..Site::default() }
}

impl Machine {
    /// Gives `username` a copy of the link between `cs1` and Moodle.
    pub(crate) fn link_moodle(&self, username: &str) {
        let course = self.server.call(username, &v1::GetCourseRequest { course: "cs1".into() });
        let course_id = course.expect("the user sees the course").course.unwrap_or_default().course_id;

        let moodle = self.server.moodle();
        moodle.site().public_key = KEY.public_pem();
        let key = String::from(KEY.clone());
        let address = moodle.site().address();
        let link = format!("key = '''{key}'''\n[tool]\naddress = '{address}'\nclient_id = '{CLIENT_ID}'\n");

        let folder = self.session(username).profiles().dirs().config.join("moodle");
        fs::create_dir_all(&folder).expect("a temporary folder can be created");
        fs::write(folder.join(format!("{course_id}.toml")), link).expect("a temporary file can be written");
    }
}
