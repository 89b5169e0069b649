//! The question bank screen. Questions are written in forms, or as TOML in the user's editor.

use std::collections::BTreeMap;

use lectern_client::WatchItem;
use lectern_items::{kind_name, read_items, write_items};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, DOWN, OPEN, REFRESH, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::program::{KitAnswer, concerns};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Screen, Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{
    ADD_TOML, APPROVE, ARCHIVE, ARCHIVED, BANK_SCOPE, DRAFTS, IMPORT_ITEMS, NEW_QUIZ, RELEASE, SELECT_QUESTION,
};
use crate::app::effects::{Change, Effect, Made, Message, QuestionUse, Read};
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::assignments::builder::question;
use crate::legacy::import;
use crate::quizzes::bank::command::first_line;
use crate::quizzes::quiz;
use crate::quizzes::quiz::form::SelectedQuestions;
use crate::ui::keys::{ADD, EDIT, EDIT_TOML};
use crate::ui::writing::ExternalEdit;

/// The initial editor text for a new question.
const TEMPLATE: &str = r#"# kind: choice, choices, numeric, short_text, ordering or essay
# Instead of options, numeric has: number = [{ value = 3.14, tolerance = 0.01 }]
# short_text has: accepted = ["Ada Lovelace"]. An ordering lists its options in the right order.
[[item]]
kind = "choice"
prompt = ""
points = 1
topics = []
difficulty = 1

[[item.option]]
text = ""
right = true

[[item.option]]
text = ""
"#;

/// The screen for browsing and editing a course's question bank.
pub struct BankScreen {
    course: String,
    filter: QuestionUse,
    list: List<v1::Item>,
    /// The unsaved editor texts, by question number. A new question uses number 0.
    editor_texts: BTreeMap<u32, ExternalEdit<v1::Item>>,
    /// The number of the most recently opened question. While this question is being saved, no other question can be
    /// opened.
    edited: u32,
    /// The questions selected for a new quiz.
    marked: SelectedQuestions,
    change: ConfirmedChange<Change>,
}

impl BankScreen {
    /// Creates the screen for the course with the given slug.
    pub fn new(course: &str) -> Self {
        let marked = SelectedQuestions::default();
        let columns = columns(SelectedQuestions::clone(&marked));
        let table = Table::new(columns, |it: &v1::Item| it.number.to_string(), "No questions yet. Press a to add one.");
        Self {
            course: course.to_owned(),
            filter: QuestionUse::Bank,
            list: List::new(table, "the question bank"),
            editor_texts: BTreeMap::new(),
            edited: 0,
            marked,
            change: ConfirmedChange::default(),
        }
    }

    /// Selects or deselects a question for a new quiz, and moves the cursor down.
    fn toggle_selection(&mut self, number: u32) {
        let is_marked = self.marked.borrow().contains(&number);
        if is_marked {
            self.marked.borrow_mut().retain(|other| *other != number);
        } else {
            self.marked.borrow_mut().push(number);
        }
        self.list.act(&DOWN);
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.list.ask(cx, Effect::Read(Read::Items(self.course.clone(), self.filter)));
    }

    fn current_text(&mut self) -> &mut ExternalEdit<v1::Item> {
        self.editor_texts.entry(self.edited).or_default()
    }

    fn edit(&mut self, item: v1::Item, cx: &mut Cx<'_>) {
        self.edited = item.number;
        let text_of = |item: &v1::Item| match &item.content {
            Some(content) => write_items(std::slice::from_ref(content)),
            None => TEMPLATE.into(),
        };
        self.current_text().open(item, text_of, cx);
    }

    /// Parses the editor's text and saves the questions in it. Invalid text is kept, so that the user can correct it.
    fn save_text(&mut self, item: v1::Item, text: String, cx: &mut Cx<'_>) {
        let (course, number, version) = (self.course.clone(), item.number, item.version);
        let mut items = match read_items(&text) {
            Ok(items) if number == 0 || items.len() == 1 => items,
            Ok(_) => return self.current_text().reject(item, text, "the text holds more than one [[item]]", cx),
            Err(problem) => return self.current_text().reject(item, text, &problem.to_string(), cx),
        };
        let change = if number == 0 {
            Change::CreateItems(v1::CreateItemsRequest { course, items, drafted: false })
        } else {
            let content = items.pop();
            if content == item.content {
                return;
            }
            Change::UpdateItem(v1::UpdateItemRequest { course, number, content, version })
        };
        self.current_text().keep_draft(item, text);
        self.change.send(change, cx);
    }

    fn confirm_archive(&mut self, item: &v1::Item, cx: &mut Cx<'_>) {
        // A drafted question is declined by archiving it.
        let (number, archived) = (item.number, item.drafted || !item.archived);
        let prompt = item.content.as_ref().map(|content| first_line(&content.prompt)).unwrap_or_default();
        let (verb, consequence) = if archived {
            ("Archive", "New quizzes cannot use it. Existing quizzes and attempts keep it.")
        } else {
            ("Restore", "New quizzes can use it again.")
        };
        let question = Confirm {
            question: format!("{verb} question {number} ({prompt})?"),
            consequence: consequence.into(),
            yes: verb.to_lowercase(),
        };
        let request = v1::ArchiveItemRequest { course: self.course.clone(), number, archived };
        self.change.ask(question, Change::ArchiveItem(request), cx);
    }

    /// Switches to the given list of questions, or back to the active questions if that list is already shown.
    fn toggle_filter(&mut self, filter: QuestionUse, cx: &mut Cx<'_>) {
        self.filter = if self.filter == filter { QuestionUse::Bank } else { filter };
        self.load(cx);
    }

    fn toggle_practice(&mut self, item: &v1::Item, cx: &mut Cx<'_>) {
        let (course, items, withdraw) = (self.course.clone(), vec![item.number], item.practice);
        let change = Change::ReleaseItems(v1::ReleaseItemsRequest { course, items, withdraw });
        if withdraw {
            return self.change.send(change, cx);
        }
        let prompt = item.content.as_ref().map(|content| first_line(&content.prompt)).unwrap_or_default();
        let question = Confirm {
            question: format!("Release question {} ({prompt}) for practice?", item.number),
            consequence: "Students who practise it will see its answer.".into(),
            yes: "release".into(),
        };
        self.change.ask(question, change, cx);
    }

    fn confirm_approve(&mut self, item: &v1::Item, cx: &mut Cx<'_>) {
        let prompt = item.content.as_ref().map(|content| first_line(&content.prompt)).unwrap_or_default();
        let question = Confirm {
            question: format!("Approve question {} ({prompt})?", item.number),
            consequence:
                "A language model wrote it. Check the question and its answers first. Quizzes can then use it.".into(),
            yes: "approve".into(),
        };
        let request = v1::ArchiveItemRequest { course: self.course.clone(), number: item.number, archived: false };
        self.change.ask(question, Change::ArchiveItem(request), cx);
    }

    fn on_change_saved(&mut self, made: &Made, cx: &mut Cx<'_>) {
        if matches!(made, Made::CreateItems(_) | Made::UpdateItem(_)) {
            self.editor_texts.remove(&self.edited);
        }

        cx.toast(Tone::Good, describe_change(made));
        self.load(cx);
    }
}

impl Screen<Instructor> for BankScreen {
    fn scope(&self) -> &'static Scope {
        &BANK_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "question bank".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            OPEN | EDIT | EDIT_TOML | SELECT_QUESTION | ARCHIVE | RELEASE | APPROVE
                if self.list.selected().is_none() =>
            {
                Some("No question is selected.".into())
            }
            APPROVE if self.filter != QuestionUse::Drafts => {
                Some("Only drafts can be approved. Press D to show them.".into())
            }
            RELEASE if self.filter != QuestionUse::Bank => {
                Some("Archived questions and drafts cannot be practised.".into())
            }
            SELECT_QUESTION if self.filter != QuestionUse::Bank => {
                Some("Quizzes cannot use archived questions or drafts.".into())
            }
            ADD_TOML | EDIT_TOML | ARCHIVE | RELEASE | APPROVE if self.change.is_under_way() => {
                Some("The last change is still being saved.".into())
            }
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
        // The form for a new quiz needs the course's assignment groups.
        if !cx.model.cache.policies.contains_key(&self.course) {
            cx.run(Effect::Read(Read::Policy(self.course.clone())));
        }
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match (*action, self.list.selected().cloned()) {
            (ADD, _) => cx.push(question::in_bank(&self.course, v1::Item::default(), self.filter)),
            (ADD_TOML, _) => self.edit(v1::Item::default(), cx),
            (EDIT | OPEN, Some(item)) => cx.push(question::in_bank(&self.course, item, self.filter)),
            (EDIT_TOML, Some(item)) => self.edit(item, cx),
            (ARCHIVE, Some(item)) => self.confirm_archive(&item, cx),
            (RELEASE, Some(item)) => self.toggle_practice(&item, cx),
            (APPROVE, Some(item)) => self.confirm_approve(&item, cx),
            (SELECT_QUESTION, Some(item)) => self.toggle_selection(item.number),
            (NEW_QUIZ, _) if self.marked.borrow().is_empty() => {
                cx.push(crate::assignments::assignment::form::create_quiz(&self.course, cx.model));
            }
            (NEW_QUIZ, _) => cx.push(quiz::form::create(&self.course, &self.marked, cx.model)),
            (IMPORT_ITEMS, _) => cx.push(import::items(&self.course)),
            (ARCHIVED, _) => self.toggle_filter(QuestionUse::Archive, cx),
            (DRAFTS, _) => self.toggle_filter(QuestionUse::Drafts, cx),
            (REFRESH, _) => self.load(cx),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.list)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Items(result) => {
                self.list.finish(request, result);
                if self.list.is_stale() {
                    self.load(cx);
                }
            }
            Message::Changed(result) => {
                if let Some(made) = self.change.finish(request, result.map(|made| *made), cx) {
                    self.on_change_saved(&made, cx);
                }
                if let Some(text) = self.editor_texts.get_mut(&self.edited) {
                    text.handle_failure(self.change.failure());
                }
            }
            _ => {}
        }
    }

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_>) {
        if let Some((item, text)) = self.current_text().finish(request, answer, cx) {
            self.save_text(item, text, cx);
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.editor_texts.values().find_map(|text| text.unsaved(&self.change))
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        self.change.confirmed(request, cx);
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        if concerns(change, cx.model.course_id(&self.course), &[v1::EventKind::Quiz]) {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let title = match self.filter {
            QuestionUse::Bank => "Question bank",
            QuestionUse::Archive => "Archived questions",
            QuestionUse::Drafts => "AI drafts to approve",
        };
        let inner = canvas.pane(area, title, true);
        self.list.view(inner, canvas);
    }
}

/// Describes a saved change to the question bank.
pub fn describe_change(made: &Made) -> String {
    match made {
        Made::CreateItems(it) if it.count == 1 => format!("Question {} added.", it.first_number),
        Made::CreateItems(it) => format!("Added {} questions, starting at number {}.", it.count, it.first_number),
        Made::UpdateItem(it) if !it.old_key_quizzes.is_empty() => {
            format!("Saved as version {}. Not regraded: {}.", it.version, it.old_key_quizzes.join(", "))
        }
        Made::UpdateItem(it) => format!("Saved as version {}. Earlier attempts keep their version.", it.version),
        Made::ReleaseItems(it) => match it.held_back.first() {
            Some(held) => {
                format!("Students can practise it once {} closes.", held.assignment_slug)
            }
            None => format!("{} of the course can be practised.", text::count(it.released, "question")),
        },
        _ => "Saved.".into(),
    }
}

/// Returns the columns of a list of questions.
pub fn columns(marked: SelectedQuestions) -> Vec<Column<v1::Item>> {
    let content = |item: &v1::Item| item.content.clone().unwrap_or_default();
    vec![
        Column::new("no.", Width::Fixed(5), move |it: &v1::Item, ctx| {
            if marked.borrow().contains(&it.number) {
                Line::styled(format!("*{}", it.number), ctx.theme.accent)
            } else {
                Line::raw(it.number.to_string())
            }
        })
        .right()
        .sorted_by(|a, b| a.number.cmp(&b.number)),
        Column::new("kind", Width::Fixed(10), move |it: &v1::Item, _| {
            Line::raw(kind_name(content(it).kind()).replace('_', " "))
        })
        .drop_order(2),
        Column::new("asks", Width::Fill(2), move |it: &v1::Item, _| Line::raw(first_line(&content(it).prompt)))
            .min_width(27),
        Column::new("topics", Width::Fill(1), move |it: &v1::Item, ctx| {
            Line::styled(text::clean(&content(it).topics.join(", ")), ctx.theme.dim)
        })
        .drop_order(3),
        Column::new("practice", Width::Fixed(8), |it: &v1::Item, ctx| {
            Line::raw(if it.practice { ctx.glyphs.done } else { "" })
        })
        .drop_order(1),
        Column::new("level", Width::Fixed(5), move |it: &v1::Item, _| Line::raw(content(it).difficulty.to_string()))
            .right()
            .drop_order(4),
        Column::new("points", Width::Fixed(6), move |it: &v1::Item, _| Line::raw(text::points(content(it).points)))
            .right(),
    ]
}
