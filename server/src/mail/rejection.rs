//! Decides whether an SMTP rejection concerns the sender, the recipient's address, or only one email.
//!
//! The three-digit reply code is ambiguous. For example, Postfix answers `RCPT TO` with 550 both for a bad recipient
//! and for a bad sender. So this module reads the enhanced status code (RFC 3463). Lectern only stops sending to an
//! address if the reply clearly says that the address is bad.

#[derive(Debug, PartialEq, Eq)]
pub(super) enum DeliveryError {
    /// The server is unavailable or rejects the sender, so all emails have to wait.
    Server(String),
    /// The server rejected this email, but may accept it later.
    Temporary(String),
    /// The recipient's address doesn't exist.
    Refused(String),
}

/// Enhanced status codes meaning that the recipient's address doesn't exist or is disabled (RFC 3463, sections 3.2 and
/// 3.3; RFC 7505).
const BAD_ADDRESS_CODES: [&str; 6] = ["5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"];
/// Phrases that indicate a bad recipient address. Used for servers that send no enhanced status codes, such as Exim.
const BAD_ADDRESS_PHRASES: [&str; 6] =
    ["no such user", "unknown user", "user unknown", "unrouteable address", "no such mailbox", "does not exist"];
/// Enhanced status codes that indicate a problem with the sender: a bad sender address, Gmail's daily quota, Exchange's
/// rate limit, or a missing "Send As" permission in Exchange.
const SENDER_CODES: [&str; 7] = ["5.1.7", "5.1.8", "4.1.7", "4.1.8", "5.4.5", "4.4.2", "5.7.60"];
const SENDER_PHRASES: [&str; 4] =
    ["sender address rejected", "sender verify failed", "submissionquotaexceeded", "sendasdenied"];
/// Reply codes for "closing the connection" and for missing or failed authentication (RFC 5321, RFC 4954).
const SESSION_REPLIES: [u16; 3] = [421, 530, 535];

/// Classifies an SMTP error reply. `answers_recipient` is true for a reply to `RCPT TO`. Only such a reply can mark the
/// recipient's address as bad.
pub(super) fn classify(reply_code: u16, text: &str, answers_recipient: bool) -> DeliveryError {
    let problem = format!("{reply_code} {text}");
    let lowercase = text.to_lowercase();
    let mentions = |phrases: &[&str]| phrases.iter().any(|phrase| lowercase.contains(phrase));
    let status = text.split_whitespace().next().filter(|word| is_enhanced_code(word));
    let has_status = |codes: &[&str]| status.is_some_and(|status| codes.contains(&status));
    if SESSION_REPLIES.contains(&reply_code) || has_status(&SENDER_CODES) || mentions(&SENDER_PHRASES) {
        return DeliveryError::Server(problem);
    }
    let blames_address = has_status(&BAD_ADDRESS_CODES) || (status.is_none() && mentions(&BAD_ADDRESS_PHRASES));
    let names_sender = lowercase.split_whitespace().any(|word| word == "sender");
    if answers_recipient && reply_code >= 500 && blames_address && !names_sender {
        DeliveryError::Refused(problem)
    } else {
        DeliveryError::Temporary(problem)
    }
}

fn is_enhanced_code(word: &str) -> bool {
    word.split('.').count() == 3 && word.split('.').all(|part| part.parse::<u16>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejection_of_sender_pauses_all_mail() {
        for (code, text) in [
            (550, "5.1.0 <lectern@uni.example>: Sender address rejected: User unknown in local recipient table"),
            (550, "5.4.5 Daily user sending limit exceeded."),
            (421, "4.4.2 Message submission rate for this client has exceeded the configured limit"),
            (554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException"),
            (550, "Sender verify failed"),
            (530, "5.7.0 Authentication required"),
        ] {
            assert!(matches!(classify(code, text, true), DeliveryError::Server(_)), "{text}");
        }
    }

    #[test]
    fn unknown_recipient_is_refused() {
        for text in [
            "5.1.1 <sender@uni.example>: Recipient address rejected: User unknown",
            "5.1.10 RESOLVER.ADR.RecipientNotFound",
            "Unrouteable address",
        ] {
            assert!(matches!(classify(550, text, true), DeliveryError::Refused(_)), "{text}");
            assert!(matches!(classify(550, text, false), DeliveryError::Temporary(_)), "{text}");
        }
    }

    #[test]
    fn unclear_rejections_are_retried() {
        for (code, text) in [
            (554, "5.7.1 <zoe@uni.example>: Relay access denied"),
            (552, "5.2.2 Mailbox full"),
            (450, "4.1.1 <zoe@uni.example>: Recipient address rejected: User unknown"),
            (550, "5.1.1 The sender is unknown here"),
            (550, "Administrative prohibition"),
        ] {
            assert!(matches!(classify(code, text, true), DeliveryError::Temporary(_)), "{text}");
        }
    }
}
