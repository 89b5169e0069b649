//! Validates requests before they enter the log. These are the checks that the state machine can't perform.
//!
//! The state machine must not read the time zone database, which may differ between nodes. The state machine must also
//! treat a command identically in every release.

use lectern_lms::Reason;
use lectern_proto::v1;
use tonic::Status;

use super::errors;

/// The substring that identifies a password column, such as `password` or `ssha_password`.
const PASSWORD: &[u8] = b"password";

/// Checks that `name` is an IANA time zone name or empty.
pub fn time_zone(name: &str) -> Result<(), Status> {
    if name.is_empty() || jiff::tz::TimeZone::get(name).is_ok() {
        return Ok(());
    }
    let shown: String = name.chars().take(64).collect();
    Err(errors::refused(
        Reason::InvalidArgument,
        format!("there is no time zone `{shown}`; use an IANA name such as Europe/Berlin or UTC"),
    ))
}

/// Rejects a `CreateThread` request whose visibility is unknown. Such a value could otherwise be mistaken for a known
/// visibility.
pub fn create_thread(request: &v1::CreateThreadRequest) -> Result<(), Status> {
    match v1::ThreadVisibility::try_from(request.visibility) {
        Ok(_) => Ok(()),
        Err(_) => Err(errors::refused(
            Reason::InvalidArgument,
            format!("there is no visibility {}; use COURSE or PRIVATE", request.visibility),
        )),
    }
}

/// Rejects a CSV file with a password column, for `ImportUsers` and `ImportRoster`.
///
/// Imported files enter the log verbatim, even if the import is then refused. So this function also checks invalid
/// files, such as files that aren't separated by commas.
pub fn no_passwords(users_csv: &[u8]) -> Result<(), Status> {
    let lines = users_csv.split(|byte| matches!(byte, b'\n' | b'\r'));
    // Keep only ASCII letters and digits. This also handles spreadsheets saved as UTF-16, because the filter removes
    // the zero bytes between the characters.
    let normalize = |line: &[u8]| -> Vec<u8> {
        line.iter().filter(|byte| byte.is_ascii_alphanumeric()).map(u8::to_ascii_lowercase).collect()
    };
    let header = lines.map(normalize).find(|line| !line.is_empty()).unwrap_or_default();
    if header.windows(PASSWORD.len()).any(|part| part == PASSWORD) {
        let message = "the file has a password column; remove it: people set their passwords with one-time codes";
        return Err(errors::refused(Reason::InvalidArgument, message));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_csv_with_password_column() {
        assert!(no_passwords(b"user_id,login_id,password\nx,y,secret\n").is_err());
        assert!(no_passwords(b"user_id,\"Password\"\r\nx,secret\n").is_err());
        assert!(no_passwords(b",,\r\nuser_id,login_id,password\r\nx,y,secret\r\n").is_err());
        assert!(no_passwords(b"user_id;login_id;password\nx;y;secret\n").is_err());
        assert!(no_passwords(b"user_id,ssha_password\nx,{SSHA}c2VjcmV0\n").is_err());
        let utf16 = |text: &str| -> Vec<u8> { text.encode_utf16().flat_map(u16::to_le_bytes).collect() };
        assert!(no_passwords(&utf16("\u{feff}user_id\tPassword\r\nx\tsecret\r\n")).is_err());
        assert!(no_passwords(&utf16("\u{feff}user_id\tlogin_id\r\nx\tpassword\r\n")).is_ok());
        assert!(no_passwords(b"user_id,login_id\nx,password\n").is_ok());
        assert!(no_passwords(b"").is_ok());
    }

    #[test]
    fn accepts_only_iana_time_zones() {
        for name in ["", "UTC", "Europe/Berlin", "America/Argentina/Buenos_Aires"] {
            assert!(time_zone(name).is_ok(), "{name}");
        }
        for name in ["Berlin", "Europe/Berlinn", "../../etc/passwd", "+02:00"] {
            assert!(time_zone(name).is_err(), "{name}");
        }
    }
}
