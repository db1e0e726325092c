//! When a promotion applies: checks joined by `and`, `or`, `not` and brackets, as in
//! `member and (weekdays sat sun or hours 18:00-20:00) and not with "Gift cards"`. It is stored as this text.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::checks::{self, CheckScope, LineContext, Predicate};
use super::{Basket, Promotion, PromotionVerdict};
use crate::validation::ValidationError;
use crate::{require, validation_error};

const CHARS_MAX: usize = 2_000;
const DEPTH_MAX: usize = 16;

#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Condition(ConditionNode);

#[derive(Clone)]
enum ConditionNode {
    Check { word: &'static str, given: Vec<String>, of: CheckScope, test: Predicate },
    Not(Box<ConditionNode>),
    All(Vec<ConditionNode>),
    Any(Vec<ConditionNode>),
}

/// The answers of the checks that are the same for all lines, in the order in which they stand.
#[derive(Default)]
pub(super) struct CachedChecks(Vec<bool>);

impl Condition {
    /// The words that begin checks.
    pub fn check_names() -> impl Iterator<Item = &'static str> {
        checks::ALL.iter().map(|(word, ..)| *word)
    }

    pub fn read(text: &str) -> Result<Condition, ValidationError> {
        require!(text.chars().count() <= CHARS_MAX, "when", "bad-length", max = CHARS_MAX);
        let mut tokens = tokens(text)?.into_iter().peekable();
        let node = joined(&mut tokens, "or", 0)?;
        // The stored text has spaces around quotes and brackets, so it may be longer, and it must be read again.
        require!(node.to_string().chars().count() <= CHARS_MAX, "when", "bad-length", max = CHARS_MAX);
        tokens
            .next()
            .map_or(Ok(Condition(node)), |token| Err(validation_error!("when", "bad-condition", given = token.text)))
    }

    /// An argument as it is written in a condition.
    pub fn quoted(text: &str) -> String {
        let is_plain = !text.is_empty() && !is_joiner(text) && !text.contains(ends_word);
        if is_plain { text.to_owned() } else { format!("\"{text}\"") }
    }

    /// The conditions that must all hold; this one alone if it is not joined by `and`.
    pub fn parts(&self) -> Vec<Condition> {
        match &self.0 {
            ConditionNode::All(nodes) => nodes.iter().cloned().map(Condition).collect(),
            _ => vec![self.clone()],
        }
    }

    /// Its word and arguments, if it is a single check.
    pub fn as_check(&self) -> Option<(&'static str, &[String])> {
        if let ConditionNode::Check { word, given, .. } = &self.0 { Some((word, given)) } else { None }
    }

    pub(super) fn checks(&self) -> impl Iterator<Item = (&'static str, &[String])> {
        let mut all = Vec::new();
        self.0.visit(&mut |node| {
            if let ConditionNode::Check { word, given, .. } = node {
                all.push((*word, given.as_slice()));
            }
        });
        all.into_iter()
    }

    /// Whether it holds for any line.
    pub(super) fn holds(&self, promotion: &Promotion, basket: &Basket) -> bool {
        let mut known = CachedChecks::default();
        let case =
            |article| LineContext { promotion, basket, article, at: basket.time_of(article, promotion.line_time) };
        basket.articles.iter().any(|article| self.unmet(&case(article), &mut known).is_none())
    }

    /// The part that fails. `known` is kept from line to line of one basket.
    pub(super) fn unmet(&self, case: &LineContext<'_>, known: &mut CachedChecks) -> Option<UnmetCondition<'_>> {
        self.0.unmet(case, known, &mut 0).map(UnmetCondition)
    }
}

#[derive(Clone, Copy)]
pub(super) struct UnmetCondition<'a>(&'a ConditionNode);

impl PartialEq for UnmetCondition<'_> {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

impl UnmetCondition<'_> {
    pub(super) fn verdict(self) -> PromotionVerdict {
        match self.0 {
            ConditionNode::Check { word, given, .. } => {
                PromotionVerdict::Unmet { check: (*word).to_owned(), given: given.join(", ") }
            }
            other => PromotionVerdict::Unmet { check: String::new(), given: other.to_string() },
        }
    }
}

impl ConditionNode {
    fn visit<'a>(&'a self, see: &mut impl FnMut(&'a ConditionNode)) {
        match self {
            ConditionNode::Check { .. } => see(self),
            ConditionNode::Not(node) => node.visit(see),
            ConditionNode::All(nodes) | ConditionNode::Any(nodes) => nodes.iter().for_each(|node| node.visit(see)),
        }
    }

    /// Asks every check, so that `place` counts those of the receipt in the same way for each line.
    fn unmet(&self, case: &LineContext<'_>, known: &mut CachedChecks, place: &mut usize) -> Option<&ConditionNode> {
        let holds = match self {
            ConditionNode::Check { of: CheckScope::Line, test, .. } => test(case),
            ConditionNode::Check { of: CheckScope::Receipt, test, .. } => {
                if known.0.len() == *place {
                    known.0.push(test(case));
                }
                *place += 1;
                known.0[*place - 1]
            }
            ConditionNode::Not(node) => node.unmet(case, known, place).is_some(),
            ConditionNode::All(nodes) => {
                return nodes.iter().map(|node| node.unmet(case, known, place)).fold(None, Option::or);
            }
            ConditionNode::Any(nodes) => {
                nodes.iter().filter(|node| node.unmet(case, known, place).is_none()).count() > 0
            }
        };
        (!holds).then_some(self)
    }
}

struct Token {
    text: String,
    is_quoted: bool,
}

impl Token {
    fn is(&self, word: &str) -> bool {
        !self.is_quoted && self.text.eq_ignore_ascii_case(word)
    }
}

type Tokens = std::iter::Peekable<std::vec::IntoIter<Token>>;

fn ends_word(letter: char) -> bool {
    letter.is_whitespace() || ['(', ')', ',', '"'].contains(&letter)
}

fn is_joiner(text: &str) -> bool {
    ["and", "or", "not", "(", ")"].iter().any(|word| text.eq_ignore_ascii_case(word))
}

fn tokens(text: &str) -> Result<Vec<Token>, ValidationError> {
    let mut tokens = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let (token, after) = match first {
            '"' => rest[1..].split_once('"').ok_or_else(|| validation_error!("when", "bad-condition", given = rest))?,
            '(' | ')' => rest.split_at(1),
            _ if ends_word(first) => ("", &rest[first.len_utf8()..]),
            _ => rest.split_at(rest.find(ends_word).unwrap_or(rest.len())),
        };
        tokens.extend((!token.is_empty()).then(|| Token { text: token.to_owned(), is_quoted: first == '"' }));
        rest = after;
    }
    Ok(tokens)
}

/// `and` binds more tightly than `or`.
fn joined(tokens: &mut Tokens, by: &str, depth: usize) -> Result<ConditionNode, ValidationError> {
    let operand = |tokens: &mut Tokens| if by == "or" { joined(tokens, "and", depth) } else { single(tokens, depth) };
    let mut nodes = vec![operand(tokens)?];
    while tokens.next_if(|token| token.is(by)).is_some() {
        nodes.push(operand(tokens)?);
    }
    Ok(match (nodes.len(), by) {
        (1, _) => nodes.remove(0),
        (_, "or") => ConditionNode::Any(nodes),
        _ => ConditionNode::All(nodes),
    })
}

fn single(tokens: &mut Tokens, depth: usize) -> Result<ConditionNode, ValidationError> {
    require!(depth < DEPTH_MAX, "when", "bad-condition-depth", max = DEPTH_MAX);
    let first = tokens.next().ok_or_else(|| validation_error!("when", "bad-condition-end"))?;
    if first.is("not") {
        return Ok(ConditionNode::Not(Box::new(single(tokens, depth + 1)?)));
    }
    if first.is("(") {
        let node = joined(tokens, "or", depth + 1)?;
        require!(tokens.next_if(|token| token.is(")")).is_some(), "when", "bad-condition-end");
        return Ok(node);
    }
    let check = checks::ALL.iter().find(|(word, ..)| first.is(word));
    let &(word, of, read) = check.ok_or_else(|| validation_error!("when", "bad-condition", given = first.text))?;
    let arguments = std::iter::from_fn(|| tokens.next_if(|token| token.is_quoted || !is_joiner(&token.text)));
    let given: Vec<String> = arguments.map(|token| token.text).collect();
    let test =
        read(&given).ok_or_else(|| validation_error!(word, "bad-check", check = word, given = given.join(" ")))?;
    Ok(ConditionNode::Check { word, given, of, test })
}

impl fmt::Display for ConditionNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let inner = |node: &ConditionNode| match node {
            ConditionNode::All(_) | ConditionNode::Any(_) => format!("({node})"),
            _ => node.to_string(),
        };
        match self {
            ConditionNode::Check { word, given, .. } => {
                f.write_str(word)?;
                given.iter().try_for_each(|text| write!(f, " {}", Condition::quoted(text)))
            }
            ConditionNode::Not(node) => write!(f, "not {}", inner(node)),
            ConditionNode::All(nodes) => f.write_str(&nodes.iter().map(inner).collect::<Vec<_>>().join(" and ")),
            ConditionNode::Any(nodes) => {
                f.write_str(&nodes.iter().map(ConditionNode::to_string).collect::<Vec<_>>().join(" or "))
            }
        }
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Debug for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.to_string().fmt(f)
    }
}

impl PartialEq for Condition {
    fn eq(&self, other: &Condition) -> bool {
        self.to_string() == other.to_string()
    }
}

impl Eq for Condition {}

impl FromStr for Condition {
    type Err = String;
    fn from_str(text: &str) -> Result<Condition, String> {
        Condition::read(text).map_err(|invalid| {
            let at: Vec<&str> = invalid.args.iter().map(|(_, value)| value.as_str()).collect();
            format!("the condition \"{text}\" cannot be read at \"{}\"", at.join(" "))
        })
    }
}

impl TryFrom<String> for Condition {
    type Error = String;
    fn try_from(text: String) -> Result<Condition, String> {
        text.parse()
    }
}

impl From<Condition> for String {
    fn from(condition: Condition) -> String {
        condition.to_string()
    }
}
