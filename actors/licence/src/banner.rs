//! Licence trouble in words, for pages and commands.

use web::sheet::Section;
use web::site::Banner;
use web::texts::Words;

use crate::grace::{Stage, Trouble};
use crate::reason::Reason;

/// What is wrong and what follows from it.
pub(crate) fn banner(words: &Words, trouble: Trouble) -> Banner {
    let consequence = match (trouble.reason, trouble.stage, trouble.days_left) {
        (Reason::Expiring, _, Some(days)) => words.with("licence-days-left", [("days", days.into())]),
        (_, _, Some(days)) => words.with("licence-grace-left", [("days", days.into())]),
        (_, Stage::Marked, _) => words.say("licence-tills-marked"),
        (_, Stage::Refused, _) => words.say("licence-shifts-refused"),
        _ => String::new(),
    };
    let text = format!("{} {consequence}", headline(words, trouble.reason)).trim_end().to_owned();
    Banner { text, href: crate::pages::STATUS, is_urgent: matches!(trouble.stage, Stage::Supervisor | Stage::Refused) }
}

pub(crate) fn advice(words: &Words, trouble: Trouble) -> Section {
    Section::new(words.say("licence-what-to-do")).note(remedy(words, trouble.reason))
}

/// Why a licence file was refused, and what to do.
pub(crate) fn refusal(words: &Words, reason: Reason) -> String {
    format!("{} {}", headline(words, reason), remedy(words, reason))
}

fn headline(words: &Words, reason: Reason) -> String {
    format!("{} ({}).", words.say(&format!("licence-{}", reason.name())), reason.code())
}

pub(crate) fn remedy(words: &Words, reason: Reason) -> String {
    words.say(&format!("remedy-{}", reason.name()))
}
