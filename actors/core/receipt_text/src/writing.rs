//! Renders a template and a receipt into lines to print.

use devices::printer::PrintLine;

use super::fields::{ListItem, SlipData};
use super::heading::{write_logo, write_note};
use super::layout::SlipLayout;
use super::template::{RowPart, TemplateNode, TemplateRow};

pub(crate) fn write(template: &[TemplateNode], slip: &SlipData<'_>) -> Vec<PrintLine> {
    let mut sheet = slip.paper.sheet(slip.settings);
    write_nodes(template, slip, None, &mut sheet);
    sheet.lines
}

fn write_nodes(nodes: &[TemplateNode], slip: &SlipData<'_>, item: Option<ListItem<'_>>, sheet: &mut SlipLayout) {
    for node in nodes {
        match node {
            TemplateNode::Row(row) => write_row(row, slip, item, sheet),
            TemplateNode::Rule(letter) => sheet.rule(*letter),
            TemplateNode::Logo => write_logo(slip.settings, sheet),
            TemplateNode::Header => write_note(&slip.settings.header, sheet),
            TemplateNode::Footer => write_note(&slip.settings.footer, sheet),
            TemplateNode::Barcode => {
                if slip.qr().is_none() && !slip.paper.training {
                    sheet.barcode(slip.receipt.full_number());
                }
            }
            TemplateNode::Qr => sheet.lines.extend(slip.qr().map(PrintLine::Qr)),
            TemplateNode::Cut => sheet.lines.push(PrintLine::Cut),
            TemplateNode::If { field, then, otherwise } => {
                let has_value = !field.read(slip, item).trim().is_empty();
                write_nodes(if has_value { then } else { otherwise }, slip, item, sheet);
            }
            TemplateNode::Each { list, body } => {
                for item in slip.items(*list) {
                    write_nodes(body, slip, Some(item), sheet);
                }
            }
        }
    }
}

/// A row with an empty field is left out.
fn write_row(row: &TemplateRow, slip: &SlipData<'_>, item: Option<ListItem<'_>>, sheet: &mut SlipLayout) {
    let Some(left) = fill_column(&row.left, slip, item) else { return };
    match &row.right {
        None => sheet.text(&left, row.indent, row.style),
        Some(right) => {
            let Some(right) = fill_column(right, slip, item) else { return };
            sheet.columns(&left, row.indent, &right, row.style);
        }
    }
}

/// Returns `None` if a field that must have a value has none.
fn fill_column(parts: &[RowPart], slip: &SlipData<'_>, item: Option<ListItem<'_>>) -> Option<String> {
    let mut text = String::new();
    for part in parts {
        match part {
            RowPart::Text(plain) => text.push_str(plain),
            RowPart::Field { field, may_be_empty } => {
                let value = field.read(slip, item);
                if value.trim().is_empty() && !may_be_empty {
                    return None;
                }
                text.push_str(&value);
            }
        }
    }
    Some(text)
}
