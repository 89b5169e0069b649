//! The handlers of all commands and queries, in one namespace.
//!
//! Generated code finds a handler here by its name. For example, `apply` calls `update_announcement` for the command
//! `UpdateAnnouncement`, and the server calls `list_announcements` for the method `ListAnnouncements`. A new file in
//! `requests/` needs an entry below. A new function in a listed file does not.

// The glob re-exports also pick up helper functions, some of which have the same name. Allowing that is safe: an
// ambiguous handler name still fails to compile where the handler is called.
#![allow(ambiguous_glob_reexports)]
// Some modules contain only `pub(crate)` command handlers, so the compiler reports their `pub use` as unused.
#![allow(unused_imports)]

pub(crate) use crate::clock::{advance, raise_feature_level};
// `mark_read` is imported by name below, because other modules have helper functions with the same name.
pub use crate::requests::admin::{
    accounts::*, auth::*, codes::*, erasure::*, gates::*, identities::*, links::*, own_records::*, retention::*,
    ssh_keys::*, terms::*, time_correction::*, tutors::*, workers::*,
};
#[doc(no_inline)]
pub use crate::requests::course::course_base::*;
pub use crate::requests::course::{calendar::*, courses::*, home::*, materials::*};
#[doc(no_inline)]
pub use crate::requests::coursework::activity::*;
#[doc(no_inline)]
pub use crate::requests::coursework::attendance::*;
#[doc(no_inline)]
pub use crate::requests::coursework::files::read_files;
pub use crate::requests::coursework::{
    assignments::*, attempts::*, drafts::*, history::*, receipts::*, submissions::*, uploads::*,
};
#[doc(no_inline)]
pub use crate::requests::deadlines::{allowances::*, extension_requests::*, postponing::*};
pub use crate::requests::deadlines::{extensions::*, late_work::*, outages::*};
#[doc(no_inline)]
pub use crate::requests::grading::{
    accesses::*, audit::*, bulk::*, comments::*, feedback::*, graders::*, grades::*, recalculation::*, regrades::*,
    rubrics::*,
};
pub(crate) use crate::requests::messages::notifications::mark_read;
pub use crate::requests::messages::{announcements::*, mail::*, notifications::*, threads::*};
pub use crate::requests::people::{enrollments::*, invitations::*, join_codes::*, roster::*, sections::*, teams::*};
pub use crate::requests::quizzes::proctoring::*;
pub use crate::requests::results::{
    course_grade::*, final_grades::*, gradebook::*, grading_policy::*, groups::*, registrar::*, statistics::*,
};
pub use crate::requests::{checks::*, quizzes::*};
