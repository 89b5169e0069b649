use super::Download;
use crate::tests::start_and_press;

#[test]
fn submission_list_can_download_all_work() {
    let (program, _) = start_and_press("enter enter E enter");
    assert!(program.last::<Download>().dir.ends_with("cs101-hw1"));
}
