//! Converts TOML to JSON values with line numbers, and edits TOML without losing its comments.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use toml_edit::{Array, ArrayOfTables, DocumentMut, Item, Table, TableLike};

use crate::parts::Fields;

/// JSON has no dates, so a TOML date becomes an object with this key.
const DATE: &str = "$date";
/// A TOML array longer than this many characters is written with one element per line.
const MAX_LIST_CHARS: usize = 90;

/// Wraps `text` as `{"$date": text}`, so that it is written to TOML as a date or time instead of a string.
pub(super) fn date(text: &str) -> Value {
    json!({ DATE: text })
}

/// Returns the text of a TOML date or time.
pub(super) fn as_date(value: &Value) -> Option<&str> {
    value.get(DATE)?.as_str()
}

/// Maps each setting's JSON pointer, such as `/group/0/weight`, to its line number in the TOML file.
pub(super) type Lines = BTreeMap<String, usize>;

/// Parses TOML that starts at line `first_line` of its file. An error is a line number and a message.
pub(super) fn parse(text: &str, first_line: usize) -> Result<(Fields, Lines), (usize, String)> {
    let newlines = text.match_indices('\n').map(|(offset, _)| offset).collect();
    let mut parser = Parser { newlines, first_line, lines: Lines::new() };
    match toml_edit::Document::parse(text) {
        Ok(document) => {
            let fields = parser.table(document.as_table(), "");
            Ok((fields, parser.lines))
        }
        Err(error) => Err(match crate::questions::odd_space_in_toml(text) {
            Some(problem) => (first_line + problem.line - 1, problem.message),
            None => (parser.line(error.span().map_or(0, |span| span.start)), error.message().trim().to_owned()),
        }),
    }
}

struct Parser {
    newlines: Vec<usize>,
    first_line: usize,
    lines: Lines,
}

impl Parser {
    fn line(&self, offset: usize) -> usize {
        self.first_line + self.newlines.partition_point(|newline| *newline < offset)
    }

    fn remember(&mut self, pointer: &str, span: Option<std::ops::Range<usize>>) {
        if let Some(span) = span {
            let line = self.line(span.start);
            self.lines.insert(pointer.into(), line);
        }
    }

    fn table(&mut self, table: &dyn TableLike, pointer: &str) -> Fields {
        let mut fields = Fields::new();
        for (name, item) in table.iter() {
            let pointer = format!("{pointer}/{name}");
            self.remember(&pointer, table.key(name).and_then(toml_edit::Key::span));
            let value = match item {
                Item::None => continue,
                Item::Value(value) => self.value(value, &pointer),
                Item::Table(table) => Value::Object(self.table(table, &pointer)),
                Item::ArrayOfTables(tables) => {
                    let mut values = Vec::new();
                    for (index, table) in tables.iter().enumerate() {
                        let pointer = format!("{pointer}/{index}");
                        self.remember(&pointer, table.span());
                        values.push(Value::Object(self.table(table, &pointer)));
                    }
                    Value::Array(values)
                }
            };
            fields.insert(name.into(), value);
        }
        fields
    }

    fn value(&mut self, value: &toml_edit::Value, pointer: &str) -> Value {
        match value {
            toml_edit::Value::String(it) => Value::from(it.value().as_str()),
            toml_edit::Value::Integer(it) => Value::from(*it.value()),
            toml_edit::Value::Float(it) => Value::from(*it.value()),
            toml_edit::Value::Boolean(it) => Value::from(*it.value()),
            toml_edit::Value::Datetime(it) => date(&it.value().to_string()),
            toml_edit::Value::InlineTable(table) => Value::Object(self.table(table, pointer)),
            toml_edit::Value::Array(array) => {
                let mut values = Vec::new();
                for (index, value) in array.iter().enumerate() {
                    let pointer = format!("{pointer}/{index}");
                    self.remember(&pointer, value.span());
                    values.push(self.value(value, &pointer));
                }
                Value::Array(values)
            }
        }
    }
}

/// Edits the TOML `text` so that its settings change from `old` to `new`. Unchanged settings keep their formatting and
/// comments.
pub(super) fn patch(text: &str, old: &Fields, new: &Fields) -> Result<String, String> {
    let mut document: DocumentMut = text.parse().map_err(|error: toml_edit::TomlError| error.to_string())?;
    patch_table(document.as_table_mut(), old, new);
    Ok(document.to_string())
}

fn patch_table(table: &mut dyn TableLike, old: &Fields, new: &Fields) {
    for (name, value) in new.iter().filter(|(name, value)| old.get(name.as_str()) != Some(*value)) {
        match table.get_mut(name) {
            Some(item) => patch_item(item, name, old.get(name), value),
            None => drop(table.insert(name, to_item(name, value))),
        }
        // An absolute date replaces the relative one: setting `due` removes `due_in_days`.
        remove(table, &format!("{name}_in_days"));
    }
    for name in old.keys().filter(|name| !new.contains_key(name.as_str())) {
        remove(table, name);
    }
}

fn patch_item(item: &mut Item, name: &str, old: Option<&Value>, new: &Value) {
    if let (Some(new), Some(table)) = (as_table(new), item.as_table_like_mut()) {
        return patch_table(table, old.and_then(as_table).unwrap_or(&Fields::new()), new);
    }
    if let (Some(new), Some(tables)) = (as_tables(new), item.as_array_of_tables_mut()) {
        return patch_tables(tables, &old.and_then(as_tables).unwrap_or_default(), &new);
    }
    if let Some(current) = item.as_value_mut() {
        let decor = current.decor().clone();
        *current = to_value(new);
        *current.decor_mut() = decor;
    } else {
        *item = to_item(name, new);
    }
}

/// Edits a TOML array of tables to match `new`. `old[i]` holds the previous settings of `tables[i]`.
fn patch_tables(tables: &mut ArrayOfTables, old: &[&Fields], new: &[&Fields]) {
    let identity = |fields: &Fields, index: usize| {
        ["key", "name", "item", "file"]
            .iter()
            .find_map(|name| fields.get(*name))
            .map_or(index.to_string(), Value::to_string)
    };
    let old_indexes: BTreeMap<String, usize> =
        old.iter().enumerate().map(|(index, fields)| (identity(fields, index), index)).collect();
    let (mut patched, mut is_same_order) = (Vec::new(), tables.len() == new.len());
    for (index, fields) in new.iter().enumerate() {
        let old_index = old_indexes.get(&identity(fields, index)).copied().filter(|_| old.len() == tables.len());
        is_same_order &= old_index == Some(index);
        let Some((mut table, before)) = old_index.and_then(|it| Some((tables.get(it)?.clone(), old[it]))) else {
            patched.push(to_table(fields));
            continue;
        };
        patch_table(&mut table, before, fields);
        // A table without a `key` setting gets its key from its title or file name. The patch above may have changed
        // those, so add a `key` setting to keep the key the same.
        if let Some(key) = fields.get("key").filter(|_| before != *fields && !table.contains_key("key")) {
            table.insert("key", to_item("key", key));
        }
        patched.push(table);
    }
    if !is_same_order {
        // `toml_edit` prints tables in the order of their stored positions, and a table without a position follows its
        // predecessor. To get the new order, give only the first table a position.
        let first = tables.get(0).and_then(Table::position);
        patched.iter_mut().for_each(clear_positions);
        if let Some(table) = patched.first_mut() {
            table.set_position(first);
        }
    }
    *tables = patched.into_iter().collect();
}

fn clear_positions(table: &mut Table) {
    table.set_position(None);
    for (_, item) in table.iter_mut() {
        match item {
            Item::Table(table) => clear_positions(table),
            Item::ArrayOfTables(tables) => tables.iter_mut().for_each(clear_positions),
            Item::None | Item::Value(_) => {}
        }
    }
}

/// Removes a setting. Any comments above it move to the next setting, because they may describe a whole group of
/// settings.
fn remove(table: &mut dyn TableLike, name: &str) {
    let prefix = |table: &dyn TableLike, name: &str| {
        table.key(name).and_then(|key| key.leaf_decor().prefix()?.as_str().map(str::to_owned)).unwrap_or_default()
    };
    let comments = prefix(&*table, name);
    let next = table.iter().skip_while(|(other, _)| *other != name).skip(1).find(|(_, item)| item.is_value());
    if let Some(next) = next.map(|(next, _)| next.to_owned()).filter(|_| comments.contains('#')) {
        let joined = comments + &prefix(&*table, &next);
        if let Some(mut key) = table.key_mut(&next) {
            key.leaf_decor_mut().set_prefix(joined);
        }
    }
    table.remove(name);
}

fn as_table(value: &Value) -> Option<&Fields> {
    value.as_object().filter(|_| as_date(value).is_none())
}

fn as_tables(value: &Value) -> Option<Vec<&Fields>> {
    value.as_array().filter(|values| !values.is_empty())?.iter().map(as_table).collect()
}

fn to_item(name: &str, value: &Value) -> Item {
    if let Some(tables) = as_tables(value) {
        return Item::ArrayOfTables(tables.into_iter().map(to_table).collect());
    }
    match as_table(value) {
        Some(fields) if name == "policy" || fields.values().any(|value| as_table(value).is_some()) => {
            Item::Table(to_table(fields))
        }
        _ => Item::Value(to_value(value)),
    }
}

fn to_table(fields: &Fields) -> Table {
    fields.iter().map(|(name, value)| (name, to_item(name, value))).collect()
}

/// Converts a JSON value to an inline TOML value, such as `{ a = 1 }`.
pub(super) fn to_value(value: &Value) -> toml_edit::Value {
    if let Some(text) = as_date(value) {
        return text.parse::<toml_edit::Datetime>().map_or_else(|_| text.into(), Into::into);
    }
    match value {
        Value::Null => toml_edit::Value::from("none"),
        Value::Bool(flag) => toml_edit::Value::from(*flag),
        Value::String(text) => toml_edit::Value::from(text.as_str()),
        Value::Number(number) => match number.as_i64() {
            Some(integer) => toml_edit::Value::from(integer),
            None => toml_edit::Value::from(number.as_f64().unwrap_or_default()),
        },
        Value::Object(fields) => {
            toml_edit::Value::InlineTable(fields.iter().map(|(name, value)| (name, to_value(value))).collect())
        }
        Value::Array(values) => {
            let mut array: Array = values.iter().map(to_value).collect();
            if array.to_string().len() > MAX_LIST_CHARS {
                array.iter_mut().for_each(|value| value.decor_mut().set_prefix("\n    "));
                array.set_trailing_comma(true);
                array.set_trailing("\n");
            }
            toml_edit::Value::Array(array)
        }
    }
}
