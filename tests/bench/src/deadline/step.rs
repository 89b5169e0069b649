//! The steps that a student takes, and their keys.

use std::path::Path;

use lectern_student::simulation::Simulation;

/// Something that a student does.
#[derive(Clone, Copy, Debug)]
pub enum Step<'a> {
    /// Opens the assignment that is due first, from the home.
    OpenAssignment,
    OpenDraft,
    CloseDraft,
    /// Closes any other screen.
    Back,
    OpenFilePicker,
    EnterFolder(&'a Path),
    ChooseFolder,
    Submit,
}

impl Step<'_> {
    pub fn press_keys(self, program: &mut Simulation) {
        match self {
            Self::OpenAssignment => program.press("enter"),
            Self::OpenDraft => program.press("e"),
            // The first key only leaves the text field.
            Self::CloseDraft => program.press("esc esc"),
            Self::Back => program.press("esc"),
            Self::OpenFilePicker => program.press("f"),
            Self::EnterFolder(folder) => {
                program.press("p ctrl-u");
                program.paste(&format!("{}/", folder.display()));
                program.press("enter");
            }
            Self::ChooseFolder => program.press("D"),
            Self::Submit => program.press("ctrl-s y"),
        }
    }
}
