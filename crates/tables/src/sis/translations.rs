//! The headers that Moodle and registrars write in other languages than English.
//!
//! Addresses and ids are [recognised by their cells](crate::sis::by_cells) in any language. Names and groups can't be, and
//! neither can the ids of people who have no account yet.

use crate::sis::columns::Column;

/// The [folded](lectern_tables::spreadsheet::fold) headers of each column. The first match in a list wins. The family name comes
/// before the given name, because `nom` is the former in French and the latter in Catalan.
#[rustfmt::skip]
const HEADERS: [(Column, &[&str]); 7] = [
    (Column::LastName, &[
        "nom de famille", "apellido s", "apellidos", "apellido", "cognoms", "cognome", "sobrenome", "apelido",
        "achternaam", "efternamn", "etternavn", "efternavn", "sukunimi", "nazwisko", "příjmení", "priezvisko",
        "vezetéknév", "soyadı", "фамилия", "прізвище", "επώνυμο", "επίθετο", "姓", "姓氏", "familienname",
        "שם משפחה", "nom",
    ]),
    (Column::FirstName, &[
        "prénom", "prenom", "nombre", "nombre s", "nombres", "nome", "voornaam", "förnamn", "fornavn", "etunimi", "imię",
        "křestní jméno", "krstné meno", "keresztnév", "adı", "ad", "имя", "ім я", "όνομα", "名", "名字", "imie",
        "שם פרטי", "nom",
    ]),
    (Column::FullName, &[
        "vollständiger name", "nom complet", "nombre completo", "nome completo", "volledige naam", "полное имя", "氏名",
        "姓名", "이름", "성명", "họ và tên", "ad soyad",
    ]),
    (Column::User, &[
        "id nummer", "numéro d identification", "número de id", "número id", "codice identificativo",
        "número de identificação", "numer id", "tunnistenumero", "индивидуальный номер", "idナンバー", "学号",
        "学籍番号", "학번", "מספר זיהוי",
    ]),
    (Column::Login, &[
        "anmeldename", "benutzername", "nom d utilisateur", "nombre de usuario", "gebruikersnaam", "användarnamn",
        "käyttäjätunnus", "nazwa użytkownika", "логин", "ユーザ名", "用户名",
    ]),
    (Column::Email, &[
        "e mail adresse", "adresse de courriel", "dirección de correo", "indirizzo email", "endereço de email",
        "endereço de e mail", "e mailadres", "e postadress", "sähköpostiosoite", "адрес электронной почты",
        "メールアドレス",
    ]),
    (Column::Team, &["gruppe", "groupe", "équipe", "grupo", "equipo", "gruppo", "groep", "grupp", "grupa", "группа"]),
];

/// The headers of the column in which Moodle's list of participants names all groups of a person.
#[rustfmt::skip]
pub(crate) const GROUPS: [&str; 17] = [
    "groups", "gruppen", "groupes", "grupos", "grups", "gruppi", "groepen", "grupper", "ryhmät", "grupy", "skupiny",
    "csoportok", "gruplar", "группы", "групи", "グループ", "קבוצות",
];

/// The headers of the maximum in Moodle's grading worksheet. The column before it holds the grade.
#[rustfmt::skip]
pub(crate) const MAXIMUM_GRADE: [&str; 8] = [
    "bestwertung", "note maximale", "calificación máxima", "qualificació màxima", "voto massimo", "nota máxima",
    "maximumcijfer", "максимальная оценка",
];

/// The first word in the header of that grade.
#[rustfmt::skip]
pub(crate) const GRADE: [&str; 10] = [
    "bewertung", "note", "calificación", "qualificació", "valutazione", "voto", "nota", "cijfer", "beoordeling", "оценка",
];

/// The headers of the two columns that Moodle adds to the scores in its gradebook export: the course total, and the time
/// of the export.
#[rustfmt::skip]
pub(crate) const MOODLE_EXTRAS: [&str; 6] = [
    "course total", "kurs gesamt", "total du cours",
    "last downloaded from this course", "zuletzt aus diesem kurs geladen", "dernier téléchargement depuis ce cours",
];

/// Returns the columns that a folded header names in another language, with their positions. A name that occurs twice
/// is ignored.
pub(crate) fn find(header: &[String]) -> Vec<(Column, usize)> {
    let mut found: Vec<(Column, usize)> = Vec::new();
    for (column, names) in HEADERS {
        let lists: &[&str] = if column == Column::Team { &GROUPS } else { &[] };
        let mut positions = names.iter().chain(lists).filter_map(|name| only_position(header, name));
        let position = positions.find(|at| found.iter().all(|(_, taken)| taken != at));
        found.extend(position.map(|at| (column, at)));
    }
    found
}

fn only_position(header: &[String], name: &str) -> Option<usize> {
    let first = header.iter().position(|head| head == name)?;
    header[first + 1..].iter().all(|head| head != name).then_some(first)
}

#[cfg(test)]
mod tests {
    use crate::spreadsheet::fold;

    use super::*;

    /// A header that isn't folded would never match.
    #[test]
    fn headers_are_folded() {
        for name in
            HEADERS.iter().flat_map(|(_, names)| *names).chain(&GROUPS).chain(&MAXIMUM_GRADE).chain(&MOODLE_EXTRAS)
        {
            assert_eq!(fold(name), *name);
        }
    }

    #[test]
    fn nom_depends_on_the_other_name() {
        let names = |header: [&str; 2]| find(&header.map(fold));
        assert_eq!(names(["Prénom", "Nom"]), [(Column::LastName, 1), (Column::FirstName, 0)]);
        assert_eq!(names(["Nom", "Cognoms"]), [(Column::LastName, 1), (Column::FirstName, 0)]);
    }
}
