//! The form of a promotion. The usual checks of its condition have fields of their own; the rest is typed as text.

use domain::promotion::{CombineMode, Condition, Promotion, PromotionGoods, PromotionLimits};
use domain::validation::ValidationError;
use domain::validation_error;
use domain::word::word_of;
use serde_json::{Value, json};
use strum::VariantArray;
use web::forms::lenient::Lenient;
use web::forms::{self, Field, FieldKind, Form, button, choice, text};
use web::http_error::HttpError;
use web::texts::Localizer;

use super::kinds::{self, OfferKind, OfferValues};
use super::record::{self, RecordForm};
use super::{PROMOTIONS, field, goods, label, refusal, typed};
use crate::book::{BookError, PromotionBook, RecordPeriod};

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
    let plain = |name: &str, kind: FieldKind| field(l10n, name, kind);
    let mut all = vec![Field::new("name", label(l10n, "name"), FieldKind::Text).help(l10n.tr("help-name"))];
    if kind.name != "kit" {
        all.extend([plain("goods", FieldKind::Texts), plain("except", FieldKind::Text)]);
    }
    all.extend(kinds::fields(l10n, kind.inputs));
    let mut group = |heading: &str, fields: Vec<Field>| {
        let start = all.len();
        all.extend(fields);
        all[start] = all[start].clone().heading(l10n.tr(heading));
    };
    group("heading-where", record::period_fields(l10n));
    let check = |(word, asked): (&str, ArgumentKind)| match asked {
        ArgumentKind::Flag => plain(word, FieldKind::Flag),
        ArgumentKind::Choices(all) => plain(
            word,
            FieldKind::Words(
                all.iter().map(|argument| choice(*argument, l10n.tr(&format!("{word}-{argument}")))).collect(),
            ),
        ),
        ArgumentKind::Text | ArgumentKind::List | ArgumentKind::Sum => plain(word, FieldKind::Text),
    };
    let more = [plain("when", FieldKind::Text), plain("line_time", FieldKind::Flag), plain("issue", FieldKind::Text)];
    group("heading-when", CHECKS.into_iter().map(check).chain(more).collect());
    let combines = CombineMode::VARIANTS.iter().map(|mode| choice(word_of(mode), combine(l10n, *mode))).collect();
    // A discount of the receipt usually goes on top of what is on the shelves.
    let usual = if kind.name == "threshold" { CombineMode::Stack } else { CombineMode::BestPrice };
    group(
        "heading-others",
        vec![plain("combine", FieldKind::Choice(combines)).with(word_of(&usual)), plain("priority", FieldKind::Text)],
    );
    let limits = LIMITS.into_iter().filter(|name| kind.name != "threshold" || *name != "limit_receipt");
    group(
        "heading-limits",
        limits.map(|name| plain(name, FieldKind::Text)).chain([plain("unchecked", FieldKind::Flag)]).collect(),
    );
    all[0] = all[0].clone().heading(l10n.tr("heading-offer"));
    all
}

pub(super) fn combine(l10n: &Localizer, combine: CombineMode) -> String {
    l10n.tr(&format!("combine-{}", word_of(&combine).replace('_', "-")))
}

fn empty_form(l10n: &Localizer, title: String, id: u32, kind: OfferKind) -> Form {
    let form = Form::post(title, format!("{PROMOTIONS}/{id}"), vec![button("save", l10n.tr("save-draft"))]);
    form.hidden("kind", kind.name).fields(fields(l10n, kind))
}

pub(super) fn new_form(l10n: &Localizer, kind: OfferKind) -> Form {
    empty_form(l10n, String::new(), 0, kind)
}

pub(super) fn edit_form(l10n: &Localizer, promotion: &Promotion) -> Form {
    let OfferValues { kind, values: offer } = kinds::values(l10n, &promotion.offer);
    let Promotion { goods, limits, .. } = promotion;
    let mut values = json!({
        "name": promotion.name,
        "goods": [goods::text(l10n, &goods.items, &goods.groups, "\n")],
        "except": goods::text(l10n, &goods.except_items, &goods.except_groups, "; "),
        "line_time": promotion.line_time,
        "issue": promotion.issue,
        "combine": promotion.combine,
        "priority": promotion.priority,
        "unchecked": limits.unchecked,
    });
    offer.into_iter().for_each(|(name, value)| values[name] = value);
    record::period_values(&mut values, promotion);
    LIMITS.into_iter().zip(limit_values(limits)).for_each(|(name, limit)| values[name] = json!(limit));
    let mut rest = Vec::new();
    for part in promotion.when.iter().flat_map(Condition::parts) {
        let own = part.as_check().filter(|(word, _)| values.get(word).is_none()).and_then(|(word, given)| {
            let value = match CHECKS.iter().find(|(known, _)| *known == word)?.1 {
                ArgumentKind::Flag => json!(true),
                ArgumentKind::Choices(all) => {
                    json!(given.iter().all(|argument| all.contains(&argument.as_str())).then_some(given)?)
                }
                _ if given.is_empty() || given.iter().any(|argument| argument.contains(',')) => return None,
                ArgumentKind::Text | ArgumentKind::List | ArgumentKind::Sum => json!(given.join(", ")),
            };
            Some((word, value))
        });
        match own {
            Some((word, value)) => values[word] = value,
            None if part.as_check().is_some() => rest.push(part.to_string()),
            None => rest.push(format!("({part})")),
        }
    }
    values["when"] = json!(rest.join(" and "));
    empty_form(l10n, l10n.tr("edit"), promotion.id, kind).editing(&values)
}

pub(super) fn limit_values(limits: &PromotionLimits) -> [Option<u32>; 5] {
    [limits.receipt, limits.customer, limits.customer_day, limits.day, limits.total]
}

pub(super) fn limit_labels(l10n: &Localizer) -> [String; 5] {
    LIMITS.map(|name| label(l10n, name))
}

fn read_condition(values: &Value) -> Result<Option<Condition>, ValidationError> {
    let mut parts = Vec::new();
    for (word, asked) in CHECKS {
        let value = &values[word];
        let given = values[word].as_str().unwrap_or_default();
        let arguments: Vec<String> = match asked {
            ArgumentKind::Flag if value == &json!(true) => Vec::new(),
            ArgumentKind::Choices(_) if value != &json!([]) => {
                serde_json::from_value(value.clone()).unwrap_or_default()
            }
            _ if given.is_empty() => continue,
            ArgumentKind::Sum => vec![typed::money(word, given)?.to_string()],
            ArgumentKind::List if word == "hours" => typed::list(given, &[',', ';'])
                .map(|argument| argument.replace(['–', '—'], "-").replace(' ', "").replace('.', ":"))
                .collect(),
            ArgumentKind::List => typed::list(given, &[',', ';']).map(str::to_owned).collect(),
            _ => typed::list(given, &[',', ' ']).map(str::to_owned).collect(),
        };
        domain::require!(
            arguments.iter().all(|argument| !argument.contains('"')),
            word,
            "bad-check",
            check = word,
            given = given
        );
        parts.push(
            arguments.iter().fold(word.to_owned(), |part, argument| format!("{part} {}", Condition::quoted(argument))),
        );
    }
    if let Some(more) = values["when"].as_str() {
        parts.extend(Condition::read(more)?.parts().iter().map(|part| format!("({part})")));
    }
    (!parts.is_empty()).then(|| Condition::read(&parts.join(" and "))).transpose()
}

pub(super) async fn read(
    book: &PromotionBook,
    l10n: &Localizer,
    id: u32,
    form: &Lenient<RecordForm>,
) -> Result<Promotion, HttpError> {
    let sent = &form.pairs;
    let kind = kinds::find(&form.kind).ok_or_else(HttpError::no_such_page)?;
    let values = Value::Object(forms::read(l10n, &fields(l10n, kind), sent).map_err(HttpError::against_rules)?);
    let promotion = async {
        let offer = json!({ kind.name: kinds::read(book, l10n, kind.inputs, &values).await? });
        let offer =
            serde_json::from_value(offer).map_err(|error| validation_error!("", "bad-number", given = error))?;
        let goods = goods::read(book, "goods", text(sent, "goods")).await?;
        let except = goods::read(book, "except", text(sent, "except")).await?;
        let [receipt, customer, customer_day, day, total] = LIMITS.map(|name| typed::whole(name, text(sent, name)));
        let limits = PromotionLimits {
            receipt: receipt?,
            customer: customer?,
            customer_day: customer_day?,
            day: day?,
            total: total?,
            unchecked: values["unchecked"] == json!(true),
        };
        let issue = values["issue"].as_str().map(Condition::read).transpose();
        let RecordPeriod { from, until } = form.period()?;
        let stores = goods::stores(book, &form.stores).await?;
        Ok::<_, BookError>(Promotion {
            from,
            until,
            stores,
            goods: PromotionGoods { except_items: except.items, except_groups: except.groups, ..goods },
            when: read_condition(&values)?,
            combine: serde_json::from_value(values["combine"].clone()).unwrap_or_default(),
            priority: typed::whole("priority", text(sent, "priority"))?.unwrap_or(0),
            line_time: values["line_time"] == json!(true),
            limits,
            issue: issue.map_err(|invalid| ValidationError { field: "issue".to_owned(), ..invalid })?,
            ..Promotion::new(id, form.name.as_str(), offer)
        })
    };
    promotion.await.map_err(|error| refusal(l10n, error))
}
