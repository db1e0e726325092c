//! Reads the lines of a document without the copies that a growing list leaves behind.

use serde::de::{Deserializer, SeqAccess, Visitor};

use super::{DocumentLine, LINES_MAX};

/// A longer list gets room for the most lines at once. Room that stays unused takes no memory.
const GROWING_LINES_MAX: usize = 4_096;

struct LinesVisitor;

impl<'de> Visitor<'de> for LinesVisitor {
    type Value = Vec<DocumentLine>;

    fn expecting(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("a sequence")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut sequence: A) -> Result<Vec<DocumentLine>, A::Error> {
        let mut lines = Vec::new();
        while let Some(line) = sequence.next_element()? {
            if lines.len() == GROWING_LINES_MAX {
                lines.reserve_exact(LINES_MAX);
            }
            lines.push(line);
        }
        Ok(lines)
    }
}

pub(super) fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<DocumentLine>, D::Error> {
    deserializer.deserialize_seq(LinesVisitor)
}
