//! The form of a promotion. The usual checks of its condition have fields of their own; the rest is typed as text.

use domain::promotion::{CombineMode, Condition, Promotion, PromotionLimits};
use domain::validation::ValidationError;
use domain::word::word_of;
use domain::{require, validation_error};
use serde::Deserialize;
use serde_json::{Value, json};
use strum::VariantArray;
use web::forms::lenient::{self, Lenient};
use web::forms::picker::GOODS_OPTIONS;
use web::forms::{self, Field, FieldKind, Form, button, choice, text};
use web::http_error::HttpError;
use web::texts::Localizer;

use super::kinds::{self, OfferKind, OfferValues};
use super::record::{self, RecordForm};
use super::{AUDIENCE_OPTIONS, PREVIEW, PROMOTIONS, field, goods, places, refusal, typed};
use crate::book::{BookError, PromotionBook, RecordPeriod};
use crate::wording::label;

#[derive(Clone, Copy)]
enum ArgumentKind {
    Flag,
    Text,
    /// Commas separate its values.
    List,
    Sum,
    /// Each has the text `CHECK-ARGUMENT`.
    Choices(&'static [&'static str]),
}

pub(super) const TENDERS: &[&str] = &["cash", "card", "qr", "gift", "prepaid", "credit"];
const CHECKS: [(&str, ArgumentKind); 11] = [
    ("sum", ArgumentKind::Sum),
    ("hours", ArgumentKind::List),
    ("weekdays", ArgumentKind::Choices(&["mon", "tue", "wed", "thu", "fri", "sat", "sun"])),
    ("member", ArgumentKind::Flag),
    ("customers", ArgumentKind::List),
    ("birthday", ArgumentKind::Text),
    ("code", ArgumentKind::List),
    ("coupon", ArgumentKind::Flag),
    ("tender", ArgumentKind::Choices(TENDERS)),
    ("points", ArgumentKind::Sum),
    ("expires", ArgumentKind::Text),
];
const LIMITS: [&str; 5] = ["limit_receipt", "limit_customer", "limit_customer_day", "limit_day", "limit_total"];

fn fields(l10n: &Localizer, kind: OfferKind) -> Vec<Field> {
    let mut fields = offer_fields(l10n, kind);
    fields[0] = fields[0].clone().heading(l10n.tr("heading-offer"));
    fields.extend(folded(l10n.tr("heading-where"), record::period_fields(l10n)));
    fields.extend(folded(l10n.tr("heading-when"), condition_fields(l10n)));
    fields.extend(folded(l10n.tr("heading-others"), combination_fields(l10n, kind)));
    fields.extend(folded(l10n.tr("heading-limits"), limit_fields(l10n, kind)));
    fields
}

fn folded(heading: String, mut fields: Vec<Field>) -> Vec<Field> {
    fields[0] = fields[0].clone().folded(heading);
    fields
}

fn offer_fields(l10n: &Localizer, kind: OfferKind) -> Vec<Field> {
    let mut fields = vec![Field::new("name", label(l10n, "name"), FieldKind::Text).help(l10n.tr("help-name"))];
    if kind.name != "kit" {
        fields.push(field(l10n, "goods", FieldKind::Texts).picks(GOODS_OPTIONS, '\n'));
        fields.push(field(l10n, "except", FieldKind::Text).picks(GOODS_OPTIONS, ';'));
    }
    fields.extend(kinds::fields(l10n, kind.inputs));
    fields
}

fn condition_fields(l10n: &Localizer) -> Vec<Field> {
    let mut fields = Vec::new();
    for (check, argument_kind) in CHECKS {
        let kind = match argument_kind {
            ArgumentKind::Flag => FieldKind::Flag,
            ArgumentKind::Choices(arguments) => {
                let choices =
                    arguments.iter().map(|argument| choice(*argument, l10n.tr(&format!("{check}-{argument}"))));
                FieldKind::Words(choices.collect())
            }
            ArgumentKind::Text | ArgumentKind::List | ArgumentKind::Sum => FieldKind::Text,
        };
        let input = field(l10n, check, kind);
        fields.push(if check == "customers" { input.picks(AUDIENCE_OPTIONS, ',') } else { input });
    }
    fields.push(field(l10n, "when", FieldKind::Text));
    fields.push(field(l10n, "after_discounts", FieldKind::Flag));
    fields.push(field(l10n, "line_time", FieldKind::Flag));
    fields.push(field(l10n, "issue", FieldKind::Text));
    fields
}

fn combination_fields(l10n: &Localizer, kind: OfferKind) -> Vec<Field> {
    let modes = CombineMode::VARIANTS.iter().map(|mode| choice(word_of(mode), combine_label(l10n, *mode))).collect();
    // A discount of the receipt usually goes on top of what is on the shelves.
    let usual = if kind.name == "threshold" { CombineMode::Stack } else { CombineMode::BestPrice };
    vec![
        field(l10n, "combine", FieldKind::Choice(modes)).with(word_of(&usual)),
        field(l10n, "priority", FieldKind::Text),
    ]
}

fn limit_fields(l10n: &Localizer, kind: OfferKind) -> Vec<Field> {
    let limits = LIMITS.into_iter().filter(|name| kind.name != "threshold" || *name != "limit_receipt");
    let mut fields: Vec<Field> = limits.map(|name| field(l10n, name, FieldKind::Text)).collect();
    fields.push(field(l10n, "unchecked", FieldKind::Flag));
    fields
}

pub(super) fn combine_label(l10n: &Localizer, combine: CombineMode) -> String {
    l10n.tr(&format!("combine-{}", word_of(&combine).replace('_', "-")))
}

fn empty_form(l10n: &Localizer, title: String, id: u32, kind: OfferKind) -> Form {
    let mut buttons = vec![button("save", l10n.tr("save-draft"))];
    // The page of a stored draft has its own button for this.
    if id == 0 {
        buttons.push(button("save_and_publish", l10n.tr("publish")).asks(l10n.tr("publish-question")));
    }
    let form = Form::post(title, format!("{PROMOTIONS}/{id}"), buttons);
    form.hidden("kind", kind.name).hidden("checks_names", "true").fields(fields(l10n, kind)).previewed_by(PREVIEW)
}

pub(super) fn new_form(l10n: &Localizer, kind: OfferKind) -> Form {
    empty_form(l10n, String::new(), 0, kind)
}

pub(super) fn edit_form(l10n: &Localizer, promotion: &Promotion) -> Form {
    let OfferValues { kind, values: offer } = kinds::values(l10n, &promotion.offer);
    let Promotion { goods, limits, .. } = promotion;
    let mut values = json!({
        "name": promotion.name,
        "goods": [goods::text(l10n, goods, "\n")],
        "except": goods::text(l10n, &goods.exceptions(), "; "),
        "line_time": promotion.line_time,
        "after_discounts": promotion.after_discounts,
        "issue": promotion.issue,
        "combine": promotion.combine,
        "priority": promotion.priority,
        "unchecked": limits.unchecked,
    });
    for (name, value) in offer {
        values[name] = value;
    }
    record::period_values(&mut values, promotion);
    for (name, limit) in LIMITS.into_iter().zip(limit_values(limits)) {
        values[name] = json!(limit);
    }
    add_condition_values(&mut values, promotion);

    empty_form(l10n, l10n.tr("edit"), promotion.id, kind).editing(&values)
}

/// Puts each check into its own field if that is still free. The other parts go into the text field `when`.
fn add_condition_values(values: &mut Value, promotion: &Promotion) {
    let mut rest = Vec::new();
    for part in promotion.when.iter().flat_map(Condition::parts) {
        let Some((check, arguments)) = part.as_check() else {
            rest.push(format!("({part})"));
            continue;
        };
        if values.get(check).is_none()
            && let Some(value) = field_value(check, arguments)
        {
            values[check] = value;
        } else {
            rest.push(part.to_string());
        }
    }
    values["when"] = json!(rest.join(" and "));
}

/// Returns `None` if the check has no field, or its field cannot show these arguments.
fn field_value(check: &str, arguments: &[String]) -> Option<Value> {
    let (_, kind) = CHECKS.into_iter().find(|(name, _)| *name == check)?;
    match kind {
        ArgumentKind::Flag => Some(json!(true)),
        ArgumentKind::Choices(choices) => {
            let are_offered = arguments.iter().all(|argument| choices.contains(&argument.as_str()));
            are_offered.then(|| json!(arguments))
        }
        ArgumentKind::Text | ArgumentKind::List | ArgumentKind::Sum => {
            let has_comma = arguments.iter().any(|argument| argument.contains(','));
            if arguments.is_empty() || has_comma { None } else { Some(json!(arguments.join(", "))) }
        }
    }
}

pub(super) fn limit_values(limits: &PromotionLimits) -> [Option<u32>; 5] {
    [limits.receipt, limits.customer, limits.customer_day, limits.day, limits.total]
}

pub(super) fn limit_labels(l10n: &Localizer) -> [String; 5] {
    LIMITS.map(|name| label(l10n, name))
}

/// Writes the value of a check's field as a part of a condition. Returns `None` if the field was left empty.
fn read_check(check: &str, kind: ArgumentKind, value: &Value) -> Result<Option<String>, ValidationError> {
    let input = value.as_str().unwrap_or_default();
    let arguments: Vec<String> = match kind {
        ArgumentKind::Flag if value == &json!(true) => Vec::new(),
        ArgumentKind::Choices(_) if value != &json!([]) => serde_json::from_value(value.clone()).unwrap_or_default(),
        _ if input.is_empty() => return Ok(None),
        ArgumentKind::Sum => vec![typed::money(check, input)?.to_string()],
        ArgumentKind::List if check == "hours" => typed::list(input, &[',', ';'])
            .map(|argument| argument.replace(['–', '—'], "-").replace(' ', "").replace('.', ":"))
            .collect(),
        ArgumentKind::List => typed::list(input, &[',', ';']).map(str::to_owned).collect(),
        _ => typed::list(input, &[',', ' ']).map(str::to_owned).collect(),
    };
    let has_quote = arguments.iter().any(|argument| argument.contains('"'));
    require!(!has_quote, check, "bad-check", check = check, given = input);

    let mut part = check.to_owned();
    for argument in &arguments {
        part = format!("{part} {}", Condition::quoted(argument));
    }
    Condition::read(&part).map_err(|invalid| ValidationError { field: check.to_owned(), ..invalid })?;
    Ok(Some(part))
}

fn read_condition(values: &Value) -> Result<Option<Condition>, ValidationError> {
    let mut parts = Vec::new();
    for (check, kind) in CHECKS {
        parts.extend(read_check(check, kind, &values[check])?);
    }
    if let Some(more) = values["when"].as_str() {
        parts.extend(Condition::read(more)?.parts().iter().map(|part| format!("({part})")));
    }
    if parts.is_empty() {
        return Ok(None);
    }
    Condition::read(&parts.join(" and ")).map(Some)
}

pub(super) async fn read(
    book: &PromotionBook,
    l10n: &Localizer,
    id: u32,
    form: &Lenient<RecordForm>,
) -> Result<Promotion, HttpError> {
    let kind = kinds::find(&form.kind).ok_or_else(HttpError::no_such_page)?;
    let values = forms::read(l10n, &fields(l10n, kind), &form.pairs)?;
    read_promotion(book, l10n, id, kind, form, &Value::Object(values)).await.map_err(|error| refusal(l10n, error))
}

#[derive(Deserialize)]
struct PromotionLists {
    /// Only the page asks for this. A program may name a group that it makes later.
    checks_names: bool,
    customers: String,
    goods: String,
    except: String,
}

async fn read_promotion(
    book: &PromotionBook,
    l10n: &Localizer,
    id: u32,
    kind: OfferKind,
    form: &Lenient<RecordForm>,
    values: &Value,
) -> Result<Promotion, BookError> {
    let pairs = &form.pairs;
    let lists: PromotionLists = lenient::read(pairs);
    if lists.checks_names && !lists.customers.is_empty() {
        let known = places::audiences(book).await?;
        if let Some(name) = typed::list(&lists.customers, &[',']).find(|name| !known.contains(*name)) {
            return Err(validation_error!("customers", "bad-audience", given = name).into());
        }
    }
    let offer = json!({ kind.name: kinds::read(book, l10n, kind.inputs, values).await? });
    let offer = serde_json::from_value(offer).map_err(|error| validation_error!("", "bad-number", given = error))?;
    let goods = goods::read(book, "goods", &lists.goods).await?;
    let except = goods::read(book, "except", &lists.except).await?;

    let whole_number = |name| typed::whole(name, text(pairs, name));
    let limits = PromotionLimits {
        receipt: whole_number("limit_receipt")?,
        customer: whole_number("limit_customer")?,
        customer_day: whole_number("limit_customer_day")?,
        day: whole_number("limit_day")?,
        total: whole_number("limit_total")?,
        unchecked: values["unchecked"] == json!(true),
    };
    let issue = values["issue"].as_str().map(Condition::read).transpose();
    let RecordPeriod { from, until } = form.period()?;
    let stores = goods::stores(book, &form.stores).await?;

    Ok(Promotion {
        from,
        until,
        stores,
        goods: goods.except(except),
        when: read_condition(values)?,
        combine: serde_json::from_value(values["combine"].clone()).unwrap_or_default(),
        priority: whole_number("priority")?.unwrap_or(0),
        line_time: values["line_time"] == json!(true),
        after_discounts: values["after_discounts"] == json!(true),
        limits,
        issue: issue.map_err(|invalid| ValidationError { field: "issue".to_owned(), ..invalid })?,
        ..Promotion::new(id, form.name.as_str(), offer)
    })
}
