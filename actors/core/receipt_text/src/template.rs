//! Parses receipt templates: one row, rule or command per line. The syntax is in `docs/reference/receipt-template.md`.
//!
//! Names and blocks are resolved here, so rendering a parsed template cannot fail.

use super::fields::{FIELDS, TemplateField, TemplateList};
use super::layout::Style;

/// Most lines of a template: more than a receipt needs, and each may be repeated for every receipt line.
const LINES_MAX: usize = 500;
/// Deepest nesting of blocks; more would be unreadable.
const DEPTH_MAX: usize = 8;
/// A line of at least this many identical characters is a horizontal rule.
const RULE_LETTERS_MIN: usize = 3;

pub(crate) enum TemplateNode {
    Row(TemplateRow),
    Rule(char),
    Logo,
    Header,
    Footer,
    Barcode,
    Qr,
    Cut,
    If { field: &'static TemplateField, then: Vec<TemplateNode>, otherwise: Vec<TemplateNode> },
    Each { list: TemplateList, body: Vec<TemplateNode> },
}

pub(crate) struct TemplateRow {
    pub(crate) style: Style,
    pub(crate) indent: usize,
    pub(crate) left: Vec<RowPart>,
    pub(crate) right: Option<Vec<RowPart>>,
}

pub(crate) enum RowPart {
    Text(String),
    Field { field: &'static TemplateField, may_be_empty: bool },
}

/// Why a template cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {problem}")]
pub struct TemplateError {
    /// From 1.
    pub line: usize,
    pub problem: Problem,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Problem {
    #[error("\"{0}\" is not a field of a receipt: docs/reference/receipt-template.md lists the fields")]
    NoField(String),
    #[error("{{{field}}} can only be used between {lists} and @end")]
    OutsideList { field: &'static str, lists: String },
    #[error(
        "\"{0}\" is not a command: @lines, @all_lines, @discounts, @taxes, @vat, @tenders, @approvals, \
         @if, @else, @end, @logo, @header, @footer, @barcode, @qr or @cut is expected"
    )]
    NoCommand(String),
    #[error("{0} must be alone on its line")]
    Surplus(String),
    #[error("@if needs the name of one field, such as \"@if customer\"")]
    IfWhat,
    #[error("@end has no matching block")]
    EndsNothing,
    #[error("@else can only be used once between @if and @end")]
    ElseOfNothing,
    #[error("{0} has no matching @end")]
    NotEnded(String),
    #[error("{0} cannot be used inside another list")]
    ListInList(String),
    #[error("this is block {} inside another: at most {DEPTH_MAX} are allowed", DEPTH_MAX + 1)]
    TooDeep,
    #[error("a template has at most {LINES_MAX} lines")]
    TooLong,
    #[error("the template prints nothing")]
    Empty,
    #[error("a {{ has no }} after it: write \\{{ for the character itself")]
    NotClosed,
    #[error("a }} has no {{ before it: write \\}} for the character itself")]
    NotOpened,
    #[error("there is more than one |: a row has two columns, write \\| for the character itself")]
    ThirdColumn,
    #[error("{0} is given twice: write \\{0} for the character itself")]
    StyleTwice(char),
    #[error("a row with two columns cannot be centred")]
    CentredColumns,
    #[error("a \\ ends the line: write \\\\ for the character itself")]
    EscapesNothing,
}

/// A block whose `@end` has not been read yet.
struct OpenBlock {
    line: usize,
    kind: BlockKind,
    nodes: Vec<TemplateNode>,
}

enum BlockKind {
    If(&'static TemplateField),
    Else(&'static TemplateField, Vec<TemplateNode>),
    Each(&'static str, TemplateList),
}

struct TemplateParser {
    line: usize,
    top: Vec<TemplateNode>,
    open: Vec<OpenBlock>,
}

pub(crate) fn parse(template: &str) -> Result<Vec<TemplateNode>, TemplateError> {
    let mut parser = TemplateParser { line: 0, top: Vec::new(), open: Vec::new() };
    for line in template.lines() {
        parser.line += 1;
        let read = if parser.line > LINES_MAX { Err(Problem::TooLong) } else { parser.read(line) };
        read.map_err(|problem| TemplateError { line: parser.line, problem })?;
    }
    if let Some(block) = parser.open.pop() {
        let name = match block.kind {
            BlockKind::If(_) | BlockKind::Else(..) => "@if".to_owned(),
            BlockKind::Each(name, _) => format!("@{name}"),
        };
        return Err(TemplateError { line: block.line, problem: Problem::NotEnded(name) });
    }
    if parser.top.is_empty() {
        return Err(TemplateError { line: parser.line.max(1), problem: Problem::Empty });
    }
    Ok(parser.top)
}

impl TemplateParser {
    fn read(&mut self, line: &str) -> Result<(), Problem> {
        let line = line.trim_end();
        let trimmed = line.trim_start();
        if trimmed.starts_with(';') {
            return Ok(());
        }
        if trimmed.starts_with('@') {
            return self.read_command(trimmed);
        }
        let node = match rule(line) {
            Some(letter) => TemplateNode::Rule(letter),
            None => TemplateNode::Row(self.read_row(line)?),
        };
        self.put(node);
        Ok(())
    }

    fn put(&mut self, node: TemplateNode) {
        match self.open.last_mut() {
            Some(block) => block.nodes.push(node),
            None => self.top.push(node),
        }
    }

    fn read_command(&mut self, command: &str) -> Result<(), Problem> {
        let (name, rest) = command.split_once(char::is_whitespace).unwrap_or((command, ""));
        let rest = rest.trim();
        if name == "@if" {
            if rest.is_empty() || rest.contains(char::is_whitespace) {
                return Err(Problem::IfWhat);
            }
            let field = self.field(rest)?;
            return self.begin(BlockKind::If(field));
        }

        let list = TemplateList::ALL.into_iter().find(|(list, _)| name[1..] == **list);
        let known = list.is_some()
            || matches!(name, "@else" | "@end" | "@logo" | "@header" | "@footer" | "@barcode" | "@qr" | "@cut");
        if !known {
            return Err(Problem::NoCommand(name.to_owned()));
        }
        if !rest.is_empty() {
            return Err(Problem::Surplus(name.to_owned()));
        }

        match (name, list) {
            (_, Some((list_name, list))) => {
                if self.list().is_some() {
                    return Err(Problem::ListInList(name.to_owned()));
                }
                return self.begin(BlockKind::Each(list_name, list));
            }
            ("@else", _) => match self.open.pop() {
                Some(OpenBlock { line, kind: BlockKind::If(field), nodes }) => {
                    self.open.push(OpenBlock { line, kind: BlockKind::Else(field, nodes), nodes: Vec::new() });
                }
                _ => return Err(Problem::ElseOfNothing),
            },
            ("@end", _) => {
                let OpenBlock { kind, nodes, .. } = self.open.pop().ok_or(Problem::EndsNothing)?;
                self.put(match kind {
                    BlockKind::If(field) => TemplateNode::If { field, then: nodes, otherwise: Vec::new() },
                    BlockKind::Else(field, then) => TemplateNode::If { field, then, otherwise: nodes },
                    BlockKind::Each(_, list) => TemplateNode::Each { list, body: nodes },
                });
            }
            ("@logo", _) => self.put(TemplateNode::Logo),
            ("@header", _) => self.put(TemplateNode::Header),
            ("@footer", _) => self.put(TemplateNode::Footer),
            ("@barcode", _) => self.put(TemplateNode::Barcode),
            ("@qr", _) => self.put(TemplateNode::Qr),
            _ => self.put(TemplateNode::Cut),
        }
        Ok(())
    }

    fn begin(&mut self, kind: BlockKind) -> Result<(), Problem> {
        if self.open.len() == DEPTH_MAX {
            return Err(Problem::TooDeep);
        }
        self.open.push(OpenBlock { line: self.line, kind, nodes: Vec::new() });
        Ok(())
    }

    /// Returns the enclosing list, if any.
    fn list(&self) -> Option<TemplateList> {
        self.open.iter().find_map(|block| match block.kind {
            BlockKind::Each(_, list) => Some(list),
            _ => None,
        })
    }

    fn field(&self, name: &str) -> Result<&'static TemplateField, Problem> {
        let known = FIELDS.iter().find(|(known, _)| *known == name);
        let (name, field) = known.ok_or_else(|| Problem::NoField(name.to_owned()))?;
        let lists = field.lists();
        if lists.is_empty() || self.list().is_some_and(|list| lists.contains(&list)) {
            return Ok(field);
        }
        let names = TemplateList::ALL.into_iter().filter(|(_, list)| lists.contains(list));
        let names: Vec<String> = names.map(|(name, _)| format!("@{name}")).collect();
        Err(Problem::OutsideList { field: name, lists: names.join(" or ") })
    }

    fn read_row(&self, line: &str) -> Result<TemplateRow, Problem> {
        let mut style = Style::default();
        let mut text = line;
        while let Some(mark) = text.chars().next().filter(|mark| matches!(mark, '^' | '!' | '#')) {
            let switch = match mark {
                '^' => &mut style.centre,
                '!' => &mut style.bold,
                _ => &mut style.double,
            };
            if *switch {
                return Err(Problem::StyleTwice(mark));
            }
            *switch = true;
            text = &text[1..];
        }

        let words = text.trim_start_matches([' ', '\t']);
        let indent = text.len() - words.len();
        let (left, right) = self.read_parts(words)?;
        if style.centre && right.is_some() {
            return Err(Problem::CentredColumns);
        }
        Ok(TemplateRow { style, indent, left, right })
    }

    fn read_parts(&self, text: &str) -> Result<(Vec<RowPart>, Option<Vec<RowPart>>), Problem> {
        let mut left = Vec::new();
        let mut right = None;
        let mut plain = String::new();
        let mut rest = text.chars();
        while let Some(letter) = rest.next() {
            let column = right.as_mut().unwrap_or(&mut left);
            match letter {
                '\\' => match rest.next().ok_or(Problem::EscapesNothing)? {
                    ' ' => plain.push('\u{A0}'),
                    escaped => plain.push(escaped),
                },
                '{' => {
                    let (name, behind) = rest.as_str().split_once('}').ok_or(Problem::NotClosed)?;
                    rest = behind.chars();
                    let may_be_empty = name.ends_with('?');
                    let field = self.field(name.strip_suffix('?').unwrap_or(name))?;
                    end_text(column, &mut plain);
                    column.push(RowPart::Field { field, may_be_empty });
                }
                '}' => return Err(Problem::NotOpened),
                '|' => {
                    end_text(column, &mut plain);
                    if right.replace(Vec::new()).is_some() {
                        return Err(Problem::ThirdColumn);
                    }
                }
                _ => plain.push(letter),
            }
        }
        end_text(right.as_mut().unwrap_or(&mut left), &mut plain);
        Ok((left, right))
    }
}

fn end_text(column: &mut Vec<RowPart>, plain: &mut String) {
    if !plain.is_empty() {
        column.push(RowPart::Text(std::mem::take(plain)));
    }
}

/// Returns the character of a line that is a rule.
fn rule(line: &str) -> Option<char> {
    let first = line.chars().next().filter(|letter| matches!(letter, '-' | '=' | '*' | '_'))?;
    (line.len() >= RULE_LETTERS_MIN && line.chars().all(|letter| letter == first)).then_some(first)
}
