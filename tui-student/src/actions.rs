//! The actions of every screen. The key bar, help, finder and guides are all generated from these
//! declarations.

use lectern_tui_kit::action::{
    Action, BOTTOM, DOWN, EDITING, FIND, FORM, Group, LIST, NEXT_MATCH, OPEN, PANEL_KEYS, PREVIOUS_MATCH, READER,
    READER_MOVES, ROWS, SEND, Scope, TOP, UP,
};
pub use lectern_tui_kit::quiz::actions::*;
use lectern_tui_kit::shared::{account, calendar, discussion, material, notifications, search};
use lectern_tui_kit::widgets::file_picker::PICKER;

/// Shows the announcements of a running attempt in full.
pub const READ_ANNOUNCEMENTS: Action =
    Action::new("announcements", &["f4"], "announcements", "Read what the staff have announced during the attempt.")
        .in_text();
/// The actions of a real attempt that a trial by the staff lacks.
pub const DURING_AN_ATTEMPT: Group =
    Group { name: "running", title: "During an attempt", actions: &[READ_ANNOUNCEMENTS] };

/// Moves the focus into and out of the chat with the tutor.
pub const CHAT: Action = Action::new(
    "chat",
    &["ctrl-g"],
    "tutor",
    "Chat with the tutor beside any screen. Press it again to return to the screen.",
)
.in_bar()
.in_text();
/// Sends the typed line.
pub const CHAT_SEND: Action =
    Action::new("send", &["enter"], "send", "Send your message. With an empty line, ask again after an error.")
        .in_bar()
        .in_text();
/// Opens the sources of the last answer, one per key press.
pub const CHAT_SOURCE: Action =
    Action::new("source", &["ctrl-o"], "source", "Open the answer's source. Press it again for the next one.")
        .in_bar()
        .in_text();
/// Hands the chat over to the staff.
pub const CHAT_PERSON: Action =
    Action::new("person", &["ctrl-t"], "ask a person", "Send this chat to the course's staff.").in_bar().in_text();
/// Starts a new chat.
pub const CHAT_NEW: Action =
    Action::new("new", &["ctrl-n"], "new", "Start a new chat. The old one stays in the course's threads.")
        .in_bar()
        .in_text();
/// Switches the chat to the student's next course.
pub const CHAT_COURSE: Action =
    Action::new("course", &["tab"], "course", "Ask about your next course.").in_bar().in_text();
/// Scrolls the chat up.
pub const CHAT_UP: Action = Action::new("earlier", &["pageup"], "earlier", "Scroll up by a page.").in_text();
/// Scrolls the chat down.
pub const CHAT_DOWN: Action = Action::new("later", &["pagedown"], "later", "Scroll down by a page.").in_text();
const TUTOR_KEY: Group = Group { name: "tutor", title: "The tutor", actions: &[CHAT] };
const CHATTING: Group = Group {
    name: "chat",
    title: "In the chat",
    actions: &[CHAT_SEND, CHAT_SOURCE, CHAT_PERSON, CHAT_NEW, CHAT_COURSE, CHAT_UP, CHAT_DOWN],
};
/// The scope of the chat with the tutor.
pub const CHAT_SCOPE: Scope = Scope { name: "chat", title: "Chat", groups: &[&TUTOR_KEY, &CHATTING, &EDITING] };

/// Moves to the next section of the home screen.
pub const NEXT_SECTION: Action = Action::new("next-section", &["tab"], "next panel", "Go to the next panel.");
/// Moves to the previous section of the home screen.
pub const PREVIOUS_SECTION: Action =
    Action::new("previous-section", &["shift-tab"], "previous panel", "Go to the previous panel.");
/// Opens the outbox, which lists the submissions queued on this machine.
pub const OUTBOX: Action = Action::new("outbox", &["Q"], "outbox", "Show unsent work that is queued on this machine.");
/// Sends the selected outbox entry now.
pub const SEND_NOW: Action = Action::new("send-now", &["ctrl-s"], "retry", "Send the selected work now.").in_bar();
/// Deletes the selected outbox entry without submitting it.
pub const WITHDRAW_QUEUED: Action = Action::new(
    "withdraw-queued",
    &["x"],
    "withdraw",
    "Delete the selected work from the outbox without submitting it.",
)
.in_bar();
const OUTBOX_GROUP: Group = Group { name: "outbox", title: "The outbox", actions: &[SEND_NOW, WITHDRAW_QUEUED] };
/// The outbox screen.
pub const OUTBOX_SCOPE: Scope = Scope { name: "outbox", title: "Outbox", groups: &[&OUTBOX_GROUP, &LIST] };
/// Opens the list of the user's ssh keys.
pub const SSH_KEYS: Action =
    Action::new("ssh-keys", &["K"], "ssh keys", "Show your public keys for ssh, to add or remove one.");
/// Adds an ssh key.
pub const ADD_KEY: Action = Action::new("add", &["a", "+"], "add", "Add a public key by pasting it.").in_bar();
/// Removes the selected ssh key.
pub const REMOVE_KEY: Action = Action::new("remove", &["x"], "remove", "Remove the selected key.").in_bar();
const KEYS_GROUP: Group = Group { name: "ssh-keys", title: "Ssh keys", actions: &[ADD_KEY, REMOVE_KEY] };
/// The screen that lists the user's ssh keys.
pub const KEYS_SCOPE: Scope = Scope { name: "ssh-keys", title: "Ssh keys", groups: &[&KEYS_GROUP, &ROWS] };
const ADD_KEY_GROUP: Group = Group { name: "add-key", title: "Adding a key", actions: &[SEND] };
/// The screen for adding an ssh key.
pub const ADD_KEY_SCOPE: Scope = Scope { name: "add-key", title: "Add an ssh key", groups: &[&ADD_KEY_GROUP] };
/// Signs the user out on this machine.
pub const SIGN_OUT: Action = Action::new("sign-out", &["O"], "sign out", "Sign out on this machine.");

/// The actions on the home screen.
pub const HOME: Group = Group {
    name: "home",
    title: "Home",
    actions: &[
        TESTS,
        NEXT_SECTION,
        PREVIOUS_SECTION,
        notifications::NOTIFICATIONS,
        search::SEARCH,
        calendar::CALENDAR,
        OUTBOX,
        ATTEND,
        account::JOIN,
        account::DECLINE,
        account::TOKENS,
        SSH_KEYS,
        account::CHANGE_PASSWORD,
        account::TIME_ZONE,
        SIGN_OUT,
    ],
};

/// Opens a course's assignments tab.
pub const TAB_1: Action = Action::new("tab-1", &["1"], "assignments", "Go to the assignments.");
/// Opens a course's materials tab.
pub const TAB_2: Action = Action::new("tab-2", &["2"], "materials", "Go to the materials.");
/// Opens a course's threads tab.
pub const TAB_3: Action = Action::new("tab-3", &["3"], "threads", "Go to the questions and answers.");
/// Opens a course's announcements tab.
pub const TAB_4: Action = Action::new("tab-4", &["4"], "announcements", "Go to the announcements.");
/// Opens a course's grades tab.
pub const TAB_5: Action = Action::new("tab-5", &["5"], "grades", "Go to your grades.");
/// Switches to the next course tab.
pub const NEXT_TAB: Action =
    Action::new("next-tab", &["tab", "l", "right"], "next tab", "Go to the next tab.").in_bar();
/// Switches to the previous course tab.
pub const PREVIOUS_TAB: Action =
    Action::new("previous-tab", &["shift-tab", "h", "left"], "previous tab", "Go to the previous tab.");

/// Opens the practice screen, which shows the student's mastery of each topic.
pub const PRACTISE: Action =
    Action::new("practise", &["p"], "practise", "See how well you know each topic, and practise it.").in_bar();

/// Opens the course's syllabus.
pub const SYLLABUS: Action = Action::new("syllabus", &["S"], "syllabus", "Read the syllabus of the course.").in_bar();

/// The actions available on every course tab.
pub const TABS: Group = Group {
    name: "tabs",
    title: "Tabs of a course",
    actions: &[NEXT_TAB, PREVIOUS_TAB, TAB_1, TAB_2, TAB_3, TAB_4, TAB_5, PRACTISE, SYLLABUS, search::SEARCH_COURSE],
};

/// Opens the draft editor.
pub const WRITE: Action = Action::new("write", &["e"], "write", "Write your answer as a draft.").in_bar();
/// Opens the file picker to choose files to submit.
pub const PICK_FILES: Action =
    Action::new("files", &["f"], "submit files", "Choose files or a directory to submit.").in_bar();
/// Asks a question about the assignment.
pub const ASK: Action = Action::new("ask", &["a"], "ask", "Ask a question about this assignment.").in_bar();
/// Moves the focus between the assignment's text and its list of attempts and files.
pub const SWITCH_FOCUS: Action = Action::new(
    "switch",
    &["tab", "shift-tab"],
    "next panel",
    "Switch between the text and the list of attempts and files.",
);
/// Cancels an unfinished upload.
pub const WITHDRAW: Action = Action::new("withdraw", &["x"], "withdraw", "Cancel an unfinished upload.");

/// Chooses the selected attempt as the one that counts for the grade.
pub const CHOOSE_ATTEMPT: Action = Action::new(
    "choose",
    &["*"],
    "make it count",
    "Make the selected attempt count instead of your latest on-time attempt.",
);

/// Opens the teams screen for the assignment.
pub const TEAM: Action = Action::new("team", &["M"], "team", "Show your team, or join one.");

/// Opens the form that asks for an extension.
pub const MORE_TIME: Action = Action::new("more-time", &["m"], "extension …", "Ask for an extension.");

/// Creates the working folder, and opens the workbench.
pub const START: Action =
    Action::new("start", &["b"], "start", "Create a folder for this work, with your latest or the starter files.")
        .in_bar();
/// Opens the workbench.
pub const TESTS: Action =
    Action::new("tests", &["t"], "tests", "Show the test results, and run the public tests on your folder.").in_bar();
/// Opens the grade and its feedback.
pub const FEEDBACK: Action =
    Action::new("feedback", &["v"], "feedback", "View the grade, the rubric and the comments on your work.").in_bar();

/// Moves to the next panel.
pub const NEXT_PANEL: Action = Action::new("next-panel", &["tab"], "next panel", "Go to the next panel.");
/// Opens a file of the working folder in the user's editor.
pub const EDIT_FILE: Action = Action::new(
    "edit",
    &["e"],
    "edit",
    "Edit the selected file, or the one that the test is about ($VISUAL, $EDITOR).",
)
.in_bar();
/// Creates a file in the working folder.
pub const NEW_FILE: Action =
    Action::new("new-file", &["a", "n"], "add file", "Create a file, and open it in your editor.").in_bar();
/// Asks why the selected test failed.
pub const WHY: Action = Action::new("why", &["w"], "why", "Explain why the selected test failed.").in_bar();
/// Sends a failed test and the student's code to the tutor.
pub const ASK_TUTOR_ABOUT_TEST: Action =
    Action::new("ask", &["a"], "ask the tutor", "Ask the tutor, with the test's result and your code.").in_bar();
/// Sends a failed test and the student's code to the staff.
pub const ASK_STAFF_ABOUT_TEST: Action =
    Action::new("hand-over", &["i"], "instructor", "Send the test's result and your code to your instructor.").in_bar();
/// The actions on the explanation of a failed test.
pub const DIAGNOSIS: Group =
    Group { name: "why", title: "Why a test failed", actions: &[ASK_TUTOR_ABOUT_TEST, ASK_STAFF_ABOUT_TEST] };
/// Opens the submission screen with the working folder's files.
pub const SUBMIT_FOLDER: Action =
    Action::new("submit", &["ctrl-s"], "submit …", "Review and submit the files in your folder.").in_bar();
/// Switches between the results of the working folder and of the latest attempt.
pub const SWITCH_RESULTS: Action = Action::new(
    "results",
    &["t"],
    "other results",
    "Switch between the results of your folder and your latest attempt.",
)
.in_bar();
/// Runs the public tests on one of the cluster's runners.
pub const RUN_ON_SERVER: Action =
    Action::new("run-on-server", &["r"], "run on server", "Run the public tests on the server, without submitting.");
const WORKBENCH: Group = Group {
    name: "workbench",
    title: "Tests",
    actions: &[EDIT_FILE, WHY, START, SUBMIT_FOLDER, NEW_FILE, SWITCH_RESULTS, RUN_ON_SERVER, NEXT_PANEL],
};

/// Scrolls to the next line comment.
pub const NEXT_COMMENT: Action =
    Action::new("next-comment", &["]"], "next comment", "Go to the next comment.").in_bar();
/// Scrolls to the previous line comment.
pub const PREVIOUS_COMMENT: Action =
    Action::new("previous-comment", &["["], "previous comment", "Go to the previous comment.");
const COMMENTS: Group = Group { name: "comments", title: "Comments", actions: &[NEXT_COMMENT, PREVIOUS_COMMENT] };

/// The actions on the assignment screen.
pub const ASSIGNMENT: Group = Group {
    name: "assignment",
    title: "An assignment",
    actions: &[
        FEEDBACK,
        WRITE,
        PICK_FILES,
        TESTS,
        START,
        OPEN,
        SWITCH_FOCUS,
        ASK,
        TEAM,
        MORE_TIME,
        CHOOSE_ATTEMPT,
        WITHDRAW,
        FIND,
        NEXT_MATCH,
        PREVIOUS_MATCH,
    ],
};

/// Opens the submission screen with the draft's text.
pub const SUBMIT_DRAFT: Action =
    Action::new("hand-in", &["ctrl-s"], "submit …", "Review and submit this text.").in_bar().in_text();
/// Edits the draft in the user's external editor.
pub const EXTERNAL_EDITOR: Action =
    Action::new("external-editor", &["e", "alt-e", "ctrl-e"], "editor", "Write in your own editor ($VISUAL, $EDITOR).")
        .in_bar()
        .in_text();
/// Opens the draft's version history.
pub const SHOW_VERSIONS: Action = Action::new(
    "other-version",
    &["ctrl-t"],
    "versions",
    "Read earlier versions of this draft, and those of your other devices.",
)
.in_text();
/// Resumes typing in the draft editor.
pub const TYPE: Action = Action::new("type", &["enter", "i"], "type", "Continue typing.").in_bar();

/// The actions in the draft editor.
pub const DRAFT: Group =
    Group { name: "draft", title: "A draft", actions: &[SUBMIT_DRAFT, EXTERNAL_EDITOR, SHOW_VERSIONS, TYPE] };

/// Replaces the editor's text with the version being viewed.
pub const USE_VERSION: Action =
    Action::new("take", &["enter"], "restore", "Restore this version. You can undo that.").in_bar();

/// The actions available while viewing another version of a draft.
pub const VERSION: Group = Group { name: "version", title: "Another version", actions: &[USE_VERSION] };

/// Submits the work shown on the submission screen.
pub const SUBMIT: Action = Action::new("submit", &["ctrl-s"], "submit", "Submit this work.").in_bar().in_text();
/// Adds files to the submission.
pub const ADD_FILES: Action = Action::new("add-files", &["a", "f"], "add files", "Add files or a directory.").in_bar();
/// Toggles whether the submission includes the draft's text.
pub const ADD_DRAFT: Action =
    Action::new("add-draft", &["d"], "with draft", "Include or leave out the text of your draft.").in_bar();
/// Adds a note for the grader to the submission.
pub const NOTE: Action = Action::new("note", &["e"], "note", "Write a note to the grader.").in_bar();

/// Toggles whether the submission includes junk such as `node_modules`.
pub const TOGGLE_JUNK: Action =
    Action::new("junk", &["."], "junk files", "Leave out or include `node_modules`, caches and files with passwords.");

/// The actions on the submission screen.
pub const SUBMISSION: Group =
    Group { name: "hand-in", title: "Submitting", actions: &[SUBMIT, ADD_FILES, ADD_DRAFT, NOTE, TOGGLE_JUNK] };

/// Picks the marked files, or the selected file if none is marked.
pub const CONFIRM_FILES: Action =
    Action::new("take", &["ctrl-s"], "choose", "Choose the marked files, or else the selected one.").in_bar();
/// Picks a whole directory, except for its ignored files.
pub const CONFIRM_DIRECTORY: Action = Action::new(
    "take-directory",
    &["D"],
    "directory",
    "Choose the selected or current directory, without its ignored files.",
)
.in_bar();

/// The actions that confirm a choice in the file picker.
pub const CONFIRM_PICK: Group =
    Group { name: "taking", title: "Choosing files", actions: &[CONFIRM_FILES, CONFIRM_DIRECTORY] };

/// Copies an attempt's number, time and digests to the clipboard.
pub const COPY: Action =
    Action::new("copy", &["y"], "copy digests", "Copy attempt, time and digests to the clipboard.").in_bar();

/// Saves an attempt's signed receipt on this machine.
pub const SAVE_RECEIPT: Action = Action::new(
    "keep-receipt",
    &["R"],
    "receipt",
    "Save the signed receipt of this attempt on this machine. It can be verified without a server.",
)
.in_bar();

/// Returns from the receipt screen to the assignment.
pub const DONE: Action = Action::new("done", &["enter"], "done", "Close the receipt.").in_bar();

/// The actions on the receipt screen, which is shown after submitting.
pub const RECEIPT: Group = Group { name: "receipt", title: "Receipt", actions: &[DONE, COPY] };

/// The actions on the attempt screen.
pub const ATTEMPT: Group = Group { name: "attempt", title: "An attempt", actions: &[COPY, SAVE_RECEIPT] };

/// Opens the assignment that a grade belongs to.
pub const TO_ASSIGNMENT: Action = Action::new("assignment", &["enter"], "assignment", "Open the assignment.").in_bar();

/// Starts a quiz attempt, or continues the current one.
pub const START_ATTEMPT: Action = Action::new("begin", &["b"], "start", "Start or continue an attempt.").in_bar();

/// The actions on a quiz's overview screen.
pub const QUIZ: Group = Group { name: "quiz", title: "A quiz", actions: &[START_ATTEMPT, MORE_TIME] };

/// Starts practising the topic that the student needs most.
pub const PRACTISE_ANY: Action = Action::new("any", &["p"], "any topic", "Practise the topic you need most.").in_bar();
/// Switches to the next style for the tutor's answers.
pub const TUTOR_STYLE: Action = Action::new(
    "tutor-style",
    &["Y"],
    "tutor's style",
    "Choose how the tutor answers: by your level, with an example, in full or short.",
)
.in_bar();
/// The actions on the mastery screen.
pub const MASTERY: Group = Group { name: "mastery", title: "What you can do", actions: &[PRACTISE_ANY, TUTOR_STYLE] };
/// Submits the answer to a practice question.
pub const SUBMIT_ANSWER: Action =
    Action::new("give", &["ctrl-s", "enter"], "answer", "Answer, and see the right answer.").in_bar().in_text();
/// Selects an option in a practice question without submitting the answer.
pub const SELECT_OPTION: Action =
    Action::new("mark", &["space"], "pick or type", "Select the option under the cursor, or type.").in_bar();
/// Reveals the right answer to a practice question without answering it.
pub const REVEAL_ANSWER: Action =
    Action::new("show-me", &["s"], "show me", "See the right answer without answering. It does not count.").in_bar();
/// Moves to the next practice question.
pub const NEXT_PRACTICE: Action = Action::new("next", &["n"], "next", "Go to the next question.").in_bar();
/// Opens the page that explains a missed practice question.
pub const OPEN_PASSAGE: Action =
    Action::new("open-page", &["o"], "open page", "Open the page that explains a question you missed.").in_bar();
/// The actions available while answering practice questions.
pub const PRACTISING: Group = Group {
    name: "practice",
    title: "Practising",
    actions: &[SUBMIT_ANSWER, SELECT_OPTION, NEXT_PRACTICE, REVEAL_ANSWER, OPEN_PASSAGE, UP, DOWN, TOP, BOTTOM],
};

/// Tries a hypothetical score for the selected assignment.
pub const WHAT_IF: Action = Action::new(
    "what-if",
    &["="],
    "what if …",
    "Try a score for the selected assignment, and see what your grade would be. Nothing is saved.",
)
.in_bar();
/// Clears all hypothetical scores.
pub const CLEAR_WHAT_IF: Action = Action::new("what-is", &["x"], "clear", "Clear the scores that you tried.");

/// Explains the course grade.
pub const EXPLAIN_GRADE: Action = Action::new(
    "explain",
    &["E"],
    "explain",
    "See how your course grade is calculated, and what the next grade needs.",
)
.in_bar();

/// The actions on the grades tab.
pub const GRADES: Group = Group { name: "grades", title: "Grades", actions: &[WHAT_IF, CLEAR_WHAT_IF, EXPLAIN_GRADE] };

/// Requests a regrade, or shows the reply to the request.
pub const REGRADE: Action =
    Action::new("regrade", &["r"], "regrade …", "Ask for a regrade of the selected criterion, or read the answer.")
        .in_bar();

/// Selects the next feedback file of a grade.
pub const NEXT_FILE: Action =
    Action::new("next-file", &["f"], "next file", "Show the next file of your work or of the grader.").in_bar();

/// The actions on the grade screen.
pub const GRADE: Group =
    Group { name: "grade", title: "A grade", actions: &[REGRADE, NEXT_FILE, TO_ASSIGNMENT, NEXT_PANEL] };

/// Creates a new team.
pub const CREATE_TEAM: Action =
    Action::new("begin-team", &["a", "+"], "new team", "Create a team of your own.").in_bar();
/// Leaves the student's current team.
pub const LEAVE_TEAM: Action = Action::new("leave-team", &["x"], "leave", "Leave your team.").in_bar();
const TEAM_GROUP: Group = Group { name: "team", title: "Teams", actions: &[CREATE_TEAM, LEAVE_TEAM] };
/// The teams screen.
pub const TEAM_SCOPE: Scope = Scope { name: "team", title: "Teams", groups: &[&TEAM_GROUP, &LIST] };

/// The home screen.
pub const HOME_SCOPE: Scope = Scope { name: "home", title: "Home", groups: &[&TUTOR_KEY, &HOME, &PANEL_KEYS, &LIST] };
/// A course's assignments tab.
pub const ASSIGNMENTS_SCOPE: Scope =
    Scope { name: "assignments", title: "Course: assignments", groups: &[&TABS, &LIST] };
/// A course's materials tab.
pub const MATERIALS_SCOPE: Scope =
    Scope { name: "materials", title: "Course: materials", groups: &[&material::FILES, &TABS, &LIST] };
/// A course's threads tab.
pub const THREADS_SCOPE: Scope =
    Scope { name: "threads", title: "Course: threads", groups: &[&discussion::THREADS, &TABS, &LIST] };
/// A course's announcements tab.
pub const ANNOUNCEMENTS_SCOPE: Scope =
    Scope { name: "announcements", title: "Course: announcements", groups: &[&TABS, &LIST] };
/// A course's grades tab.
pub const GRADES_SCOPE: Scope = Scope { name: "grades", title: "Course: grades", groups: &[&GRADES, &TABS, &LIST] };
/// The screen that explains the course grade.
pub const COURSE_GRADE_SCOPE: Scope = Scope { name: "course-grade", title: "Course grade", groups: &[&READER_MOVES] };
/// The syllabus screen.
pub const SYLLABUS_SCOPE: Scope = Scope { name: "syllabus", title: "Syllabus", groups: &[&material::LINKS, &READER] };
/// The screen that shows one assignment.
pub const ASSIGNMENT_SCOPE: Scope = Scope {
    name: "assignment",
    title: "Assignment",
    groups: &[&ASSIGNMENT, &material::LINKS, &material::FILES, &PANEL_KEYS, &READER_MOVES],
};
/// Opens the form for a room code.
pub const ATTEND: Action =
    Action::new("attend", &["H"], "attend …", "Check in to a lecture or lab with its room code.");
/// The form for a room code.
pub const ATTEND_SCOPE: Scope = Scope { name: "attend", title: "Checking in", groups: &[&FORM, &EDITING] };
/// The form that asks for an extension.
pub const MORE_TIME_SCOPE: Scope =
    Scope { name: "more-time", title: "Asking for an extension", groups: &[&FORM, &EDITING] };
/// The draft editor.
pub const DRAFT_SCOPE: Scope = Scope { name: "draft", title: "Draft", groups: &[&DRAFT, &EDITING] };
/// The screen that lists a draft's versions.
pub const HISTORY_SCOPE: Scope = Scope { name: "history", title: "Versions of a draft", groups: &[&LIST] };
/// The screen that shows one version of a draft. It is used for any version except the current one.
pub const VERSION_SCOPE: Scope =
    Scope { name: "version", title: "Another version", groups: &[&VERSION, &READER_MOVES] };
/// The screen that shows the text or a file of an attempt.
pub const ATTEMPT_TEXT_SCOPE: Scope =
    Scope { name: "attempt-text", title: "A submitted text or file", groups: &[&COMMENTS, &READER_MOVES] };
/// The screen for reviewing work before submitting it.
pub const SUBMISSION_SCOPE: Scope = Scope { name: "hand-in", title: "Submitting", groups: &[&SUBMISSION] };
/// The receipt screen, which is shown after submitting.
pub const RECEIPT_SCOPE: Scope = Scope { name: "receipt", title: "Receipt", groups: &[&RECEIPT] };
/// The file picker.
pub const FILES_SCOPE: Scope = Scope { name: "pick", title: "Choosing files", groups: &[&CONFIRM_PICK, &PICKER] };
/// The screen that shows one attempt.
pub const ATTEMPT_SCOPE: Scope =
    Scope { name: "attempt", title: "Attempt", groups: &[&ATTEMPT, &material::FILES, &LIST] };
/// The screen that shows the results of the automatic tests.
pub const WORKBENCH_SCOPE: Scope =
    Scope { name: "check", title: "Automatic tests", groups: &[&WORKBENCH, &PANEL_KEYS, &READER_MOVES] };
/// The screen that explains a failed test.
pub const DIAGNOSIS_SCOPE: Scope =
    Scope { name: "why", title: "Why a test failed", groups: &[&DIAGNOSIS, &READER_MOVES] };
/// A quiz's overview screen.
pub const QUIZ_SCOPE: Scope = Scope { name: "quiz", title: "Quiz", groups: &[&QUIZ, &LIST] };
/// The screen for taking a quiz.
pub const TAKE_QUIZ_SCOPE: Scope = Scope {
    name: "take",
    title: "Taking a quiz",
    groups: &[&TAKING_A_QUIZ, &DURING_AN_ATTEMPT, &OPTIONS_BY_NUMBER, &EDITING],
};
/// The screen that shows the announcements of a running attempt.
pub const QUIZ_ANNOUNCEMENTS_SCOPE: Scope =
    Scope { name: "quiz-announcements", title: "Announcements during a quiz", groups: &[&READER_MOVES] };
/// The screen that shows the student's mastery of each topic.
pub const MASTERY_SCOPE: Scope = Scope { name: "mastery", title: "Practice", groups: &[&MASTERY, &LIST] };
/// The screen that shows a practice question.
pub const PRACTICE_SCOPE: Scope =
    Scope { name: "practice", title: "Practising", groups: &[&PRACTISING, &OPTIONS_BY_NUMBER] };
/// The screen that shows a grade and its feedback.
pub const GRADE_SCOPE: Scope = Scope {
    name: "grade",
    title: "Grade and feedback",
    groups: &[&GRADE, &COMMENTS, &material::FILES, &PANEL_KEYS, &READER],
};

const NO_FILES_OVER_SSH: &str =
    "Files can't be chosen over ssh. Add a key (K at home), then: ssh me@HOST submit ASSIGNMENT < FILE";
/// The actions that are unavailable over ssh because they need the user's own machine. Each action is paired with the
/// message to show if the user tries that action.
pub const NOT_FOR_GUESTS: &[(Action, &str)] = &[
    (PICK_FILES, NO_FILES_OVER_SSH),
    (ADD_FILES, NO_FILES_OVER_SSH),
    (START, "Folders can't be created over ssh. Get the files with: git clone me@HOST:COURSE/ASSIGNMENT"),
    (OUTBOX, "There is no outbox over ssh. Work is submitted at once, or not at all."),
    (SAVE_RECEIPT, "Files can't be saved over ssh. To print the receipt: ssh me@HOST receipt show ASSIGNMENT"),
];

/// The key scopes of all screens.
pub const SCOPES: &[Scope] = &[
    account::CONNECT_SCOPE,
    account::SIGN_IN_SCOPE,
    account::BROWSER_SCOPE,
    account::ACTIVATE_SCOPE,
    account::PASSWORD_SCOPE,
    account::ZONE_SCOPE,
    account::TOKENS_SCOPE,
    account::JOIN_SCOPE,
    HOME_SCOPE,
    OUTBOX_SCOPE,
    KEYS_SCOPE,
    ADD_KEY_SCOPE,
    ASSIGNMENTS_SCOPE,
    MATERIALS_SCOPE,
    THREADS_SCOPE,
    ANNOUNCEMENTS_SCOPE,
    GRADES_SCOPE,
    COURSE_GRADE_SCOPE,
    SYLLABUS_SCOPE,
    material::READER_SCOPE,
    material::LINKS_SCOPE,
    ASSIGNMENT_SCOPE,
    MORE_TIME_SCOPE,
    ATTEND_SCOPE,
    TEAM_SCOPE,
    DRAFT_SCOPE,
    HISTORY_SCOPE,
    VERSION_SCOPE,
    ATTEMPT_TEXT_SCOPE,
    SUBMISSION_SCOPE,
    RECEIPT_SCOPE,
    FILES_SCOPE,
    ATTEMPT_SCOPE,
    WORKBENCH_SCOPE,
    DIAGNOSIS_SCOPE,
    GRADE_SCOPE,
    QUIZ_SCOPE,
    TAKE_QUIZ_SCOPE,
    QUIZ_ANNOUNCEMENTS_SCOPE,
    calendar::SCOPE,
    search::SCOPE,
    notifications::SCOPE,
    MASTERY_SCOPE,
    PRACTICE_SCOPE,
    CHAT_SCOPE,
    discussion::THREAD_SCOPE,
    discussion::ANNOUNCEMENT_SCOPE,
    discussion::WRITE_SCOPE,
];
