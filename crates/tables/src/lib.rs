//! CSV files and workbooks, and the rosters and grades that other systems keep in them.

pub mod sis;
pub mod spreadsheet;
#[cfg(test)]
mod testing;
