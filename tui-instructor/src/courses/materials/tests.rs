use lectern_features::courses::material::Materials;

use super::{Openings, title_of};
use crate::tests::fake::data::{library, openings};
use crate::tests::fake::{Call, Fake};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Materials| fake.if_busy(library));
    call.query(|_: &Openings| fake.if_busy(openings));
}

#[test]
fn title_is_the_first_heading_or_the_name() {
    let dir = tempfile::tempdir().unwrap();
    let title = |name: &str, text: &str| {
        std::fs::write(dir.path().join(name), text).unwrap();
        title_of(&dir.path().join(name))
    };
    assert_eq!(title("week4.md", "# Week 4: Dictionaries\n"), "Week 4: Dictionaries");
    assert_eq!([title("plain.md", "No heading."), title("loop.py", "# a comment")], ["plain", "loop"]);
}
