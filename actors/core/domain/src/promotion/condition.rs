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
    Check { word: &'static str, arguments: Vec<String>, scope: CheckScope, predicate: Predicate },
    Not(Box<ConditionNode>),
    All(Vec<ConditionNode>),
    Any(Vec<ConditionNode>),
}

/// The answers of the checks that are the same for all lines, in the order in which they stand.
#[derive(Default)]
pub(super) struct CachedChecks {
    answers: Vec<bool>,
}

impl Condition {
    /// The words that begin checks.
    pub fn check_names() -> impl Iterator<Item = &'static str> {
        checks::ALL.iter().map(|(word, ..)| *word)
    }

    pub fn read(text: &str) -> Result<Condition, ValidationError> {
        require!(text.chars().count() <= CHARS_MAX, "when", "bad-length", max = CHARS_MAX);
        let mut tokens = tokenize(text)?.into_iter().peekable();
        let node = parse_or(&mut tokens, 0)?;
        // The stored text has spaces around quotes and brackets, so it may be longer, and it must be read again.
        require!(node.to_string().chars().count() <= CHARS_MAX, "when", "bad-length", max = CHARS_MAX);
        if let Some(token) = tokens.next() {
            return Err(validation_error!("when", "bad-condition", given = token.text));
        }
        Ok(Condition(node))
    }

    /// An argument as it is written in a condition.
    pub fn quoted(text: &str) -> String {
        let is_plain = !text.is_empty() && !is_joiner(text) && !text.contains(ends_word);
        if is_plain { text.to_owned() } else { format!("\"{text}\"") }
    }

    /// Returns it with `new` in place of `old` among the arguments of the checks called `check`.
    pub fn with_renamed(&self, check: &str, old: &str, new: &str) -> Result<Condition, ValidationError> {
        let mut node = self.0.clone();
        node.rename(check, old, new);
        Condition::read(&node.to_string())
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
        if let ConditionNode::Check { word, arguments, .. } = &self.0 { Some((word, arguments)) } else { None }
    }

    pub(super) fn checks(&self) -> impl Iterator<Item = (&'static str, &[String])> {
        let mut all = Vec::new();
        self.0.visit(&mut |node| {
            if let ConditionNode::Check { word, arguments, .. } = node {
                all.push((*word, arguments.as_slice()));
            }
        });
        all.into_iter()
    }

    /// Whether it holds for any line.
    pub(super) fn holds(&self, promotion: &Promotion, basket: &Basket) -> bool {
        let mut cache = CachedChecks::default();
        let context =
            |article| LineContext { promotion, basket, article, at: basket.time_of(article, promotion.line_time) };
        basket.articles.iter().any(|article| self.unmet(&context(article), &mut cache).is_none())
    }

    /// The part that fails. `cache` is kept from line to line of one basket.
    pub(super) fn unmet(&self, context: &LineContext<'_>, cache: &mut CachedChecks) -> Option<UnmetCondition<'_>> {
        self.0.unmet(context, cache, &mut 0).map(UnmetCondition)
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
            ConditionNode::Check { word, arguments, .. } => {
                PromotionVerdict::Unmet { check: (*word).to_owned(), given: arguments.join(", ") }
            }
            other => PromotionVerdict::Unmet { check: String::new(), given: other.to_string() },
        }
    }
}

impl ConditionNode {
    /// It changes only the text, and not the predicate.
    fn rename(&mut self, check: &str, old: &str, new: &str) {
        match self {
            ConditionNode::Check { word, arguments, .. } if *word == check => {
                arguments.iter_mut().filter(|name| *name == old).for_each(|name| new.clone_into(name));
            }
            ConditionNode::Check { .. } => {}
            ConditionNode::Not(node) => node.rename(check, old, new),
            ConditionNode::All(nodes) | ConditionNode::Any(nodes) => {
                nodes.iter_mut().for_each(|node| node.rename(check, old, new));
            }
        }
    }

    fn visit<'a>(&'a self, visitor: &mut impl FnMut(&'a ConditionNode)) {
        match self {
            ConditionNode::Check { .. } => visitor(self),
            ConditionNode::Not(node) => node.visit(visitor),
            ConditionNode::All(nodes) | ConditionNode::Any(nodes) => nodes.iter().for_each(|node| node.visit(visitor)),
        }
    }

    /// Asks every check, so that `position` counts those of the receipt in the same way for each line.
    fn unmet(
        &self,
        context: &LineContext<'_>,
        cache: &mut CachedChecks,
        position: &mut usize,
    ) -> Option<&ConditionNode> {
        let holds = match self {
            ConditionNode::Check { scope: CheckScope::Line, predicate, .. } => predicate(context),
            ConditionNode::Check { scope: CheckScope::Receipt, predicate, .. } => {
                if cache.answers.len() == *position {
                    cache.answers.push(predicate(context));
                }
                *position += 1;
                cache.answers[*position - 1]
            }
            ConditionNode::Not(node) => node.unmet(context, cache, position).is_some(),
            ConditionNode::All(nodes) => {
                return nodes.iter().map(|node| node.unmet(context, cache, position)).fold(None, Option::or);
            }
            ConditionNode::Any(nodes) => {
                nodes.iter().filter(|node| node.unmet(context, cache, position).is_none()).count() > 0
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

fn tokenize(text: &str) -> Result<Vec<Token>, ValidationError> {
    let mut tokens = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let (token, after) = match first {
            '"' => rest[1..].split_once('"').ok_or_else(|| validation_error!("when", "bad-condition", given = rest))?,
            '(' | ')' => rest.split_at(1),
            _ if ends_word(first) => ("", &rest[first.len_utf8()..]),
            _ => rest.split_at(rest.find(ends_word).unwrap_or(rest.len())),
        };
        if !token.is_empty() {
            tokens.push(Token { text: token.to_owned(), is_quoted: first == '"' });
        }
        rest = after;
    }
    Ok(tokens)
}

/// `and` binds more tightly than `or`.
fn parse_or(tokens: &mut Tokens, depth: usize) -> Result<ConditionNode, ValidationError> {
    let mut nodes = vec![parse_and(tokens, depth)?];
    while tokens.next_if(|token| token.is("or")).is_some() {
        nodes.push(parse_and(tokens, depth)?);
    }
    Ok(if nodes.len() == 1 { nodes.remove(0) } else { ConditionNode::Any(nodes) })
}

fn parse_and(tokens: &mut Tokens, depth: usize) -> Result<ConditionNode, ValidationError> {
    let mut nodes = vec![parse_operand(tokens, depth)?];
    while tokens.next_if(|token| token.is("and")).is_some() {
        nodes.push(parse_operand(tokens, depth)?);
    }
    Ok(if nodes.len() == 1 { nodes.remove(0) } else { ConditionNode::All(nodes) })
}

fn parse_operand(tokens: &mut Tokens, depth: usize) -> Result<ConditionNode, ValidationError> {
    require!(depth < DEPTH_MAX, "when", "bad-condition-depth", max = DEPTH_MAX);
    let first = tokens.next().ok_or_else(|| validation_error!("when", "bad-condition-end"))?;
    if first.is("not") {
        return Ok(ConditionNode::Not(Box::new(parse_operand(tokens, depth + 1)?)));
    }
    if first.is("(") {
        let node = parse_or(tokens, depth + 1)?;
        require!(tokens.next_if(|token| token.is(")")).is_some(), "when", "bad-condition-end");
        return Ok(node);
    }

    let check = checks::ALL.iter().find(|(word, ..)| first.is(word));
    let &(word, scope, parse) = check.ok_or_else(|| validation_error!("when", "bad-condition", given = first.text))?;
    let mut arguments = Vec::new();
    while let Some(token) = tokens.next_if(|token| token.is_quoted || !is_joiner(&token.text)) {
        arguments.push(token.text);
    }
    let predicate = parse(&arguments)
        .ok_or_else(|| validation_error!(word, "bad-check", check = word, given = arguments.join(" ")))?;
    Ok(ConditionNode::Check { word, arguments, scope, predicate })
}

impl fmt::Display for ConditionNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let bracketed = |node: &ConditionNode| match node {
            ConditionNode::All(_) | ConditionNode::Any(_) => format!("({node})"),
            _ => node.to_string(),
        };
        match self {
            ConditionNode::Check { word, arguments, .. } => {
                f.write_str(word)?;
                arguments.iter().try_for_each(|text| write!(f, " {}", Condition::quoted(text)))
            }
            ConditionNode::Not(node) => write!(f, "not {}", bracketed(node)),
            ConditionNode::All(nodes) => f.write_str(&nodes.iter().map(bracketed).collect::<Vec<_>>().join(" and ")),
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
