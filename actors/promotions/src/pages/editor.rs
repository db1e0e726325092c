//! The form of a promotion. The usual checks of its condition have fields of their own; the rest is typed as text.

use domain::promotion::{CombineMode, Condition, Promotion, PromotionGoods, PromotionLimits};
use domain::validation::ValidationError;
use domain::validation_error;
use domain::word::word_of;
use serde_json::{Value, json};
use strum::VariantArray;
use web::forms::{self, Field, FieldKind, Form, FormData, button, choice, text};
use web::http_error::HttpError;
use web::texts::Localizer;

use super::kinds::{self, InputKind};
use super::{PROMOTIONS, goods, label, record, refusal, typed};
use crate::book::{BookError, PromotionBook};

#[derive(Clone, Copy)]
enum ArgumentKind {
    Flag,
    Text,
    /// Several, between commas.
    List,
    Sum,
    /// Each has the text `CHECK-ARGUMENT`.
    Some(&'static [&'static str]),
}

pub(super) const TENDERS: &[&str] = &["cash", "card", "qr", "gift", "prepaid", "credit"];
const CHECKS: [(&str, ArgumentKind); 11] = [
    ("sum", ArgumentKind::Sum),
    ("hours", ArgumentKind::List),
    ("weekdays", ArgumentKind::Some(&["mon", "tue", "wed", "thu", "fri", "sat", "sun"])),
    ("member", ArgumentKind::Flag),
    ("customers", ArgumentKind::List),
    ("birthday", ArgumentKind::Text),
    ("code", ArgumentKind::List),
    ("coupon", ArgumentKind::Flag),
    ("tender", ArgumentKind::Some(TENDERS)),
    ("points", ArgumentKind::Sum),
    ("expires", ArgumentKind::Text),
];
const LIMITS: [&str; 5] = ["limit_receipt", "limit_customer", "limit_customer_day", "limit_day", "limit_total"];

pub(super) fn field(l10n: &Localizer, name: &str, kind: FieldKind) -> Field {
    let help = l10n.find(&format!("help-{}", name.replace('_', "-"))).unwrap_or_default();
    Field::new(name, label(l10n, name), kind).optional().help(help)
}

fn fields(l10n: &Localizer, kind: &str, inputs: &'static [InputKind]) -> Vec<Field> {
    let plain = |name: &str, kind: FieldKind| field(l10n, name, kind);
    let mut all = vec![Field::new("name", label(l10n, "name"), FieldKind::Text).help(l10n.tr("help-name"))];
    if kind != "kit" {
        all.extend([plain("goods", FieldKind::Texts), plain("except", FieldKind::Text)]);
    }
    all.extend(kinds::fields(l10n, inputs));
    let mut group = |heading: &str, fields: Vec<Field>| {
        let start = all.len();
        all.extend(fields);
        all[start] = all[start].clone().heading(l10n.tr(heading));
    };
    group("heading-where", record::period_fields(l10n));
    let check = |(word, asked): (&str, ArgumentKind)| match asked {
        ArgumentKind::Flag => plain(word, FieldKind::Flag),
        ArgumentKind::Some(all) => {
            plain(word, FieldKind::Words(all.iter().map(|it| choice(*it, l10n.tr(&format!("{word}-{it}")))).collect()))
        }
        ArgumentKind::Text | ArgumentKind::List | ArgumentKind::Sum => plain(word, FieldKind::Text),
    };
    let more = [plain("when", FieldKind::Text), plain("line_time", FieldKind::Flag), plain("issue", FieldKind::Text)];
    group("heading-when", CHECKS.into_iter().map(check).chain(more).collect());
    let combines = CombineMode::VARIANTS.iter().map(|mode| choice(word_of(mode), combine(l10n, *mode))).collect();
    // A discount of the receipt usually goes on top of what is on the shelves.
    let usual = if kind == "threshold" { CombineMode::Stack } else { CombineMode::BestPrice };
    group(
        "heading-others",
        vec![plain("combine", FieldKind::Choice(combines)).with(word_of(&usual)), plain("priority", FieldKind::Text)],
    );
    let limits = LIMITS.into_iter().filter(|name| kind != "threshold" || *name != "limit_receipt");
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

fn bare(l10n: &Localizer, title: String, id: u32, kind: &'static str, inputs: &'static [InputKind]) -> Form {
    let form = Form::post(title, format!("{PROMOTIONS}/{id}"), vec![button("save", l10n.tr("save-draft"))]);
    form.hidden("kind", kind).fields(fields(l10n, kind, inputs))
}

pub(super) fn new(l10n: &Localizer, kind: &'static str, inputs: &'static [InputKind]) -> Form {
    bare(l10n, String::new(), 0, kind, inputs)
}

pub(super) fn of(l10n: &Localizer, promotion: &Promotion) -> Form {
    let (kind, inputs, offer) = kinds::values(l10n, &promotion.offer);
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
    record::period_values(&mut values, promotion.from, promotion.until, &promotion.stores);
    LIMITS.into_iter().zip(numbers(limits)).for_each(|(name, limit)| values[name] = json!(limit));
    let mut rest = Vec::new();
    for part in promotion.when.iter().flat_map(Condition::parts) {
        let own = part.as_check().filter(|(word, _)| values.get(word).is_none()).and_then(|(word, given)| {
            let value = match CHECKS.iter().find(|(known, _)| *known == word)?.1 {
                ArgumentKind::Flag => json!(true),
                ArgumentKind::Some(all) => json!(given.iter().all(|it| all.contains(&it.as_str())).then_some(given)?),
                _ if given.is_empty() || given.iter().any(|it| it.contains(',')) => return None,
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
    bare(l10n, l10n.tr("edit"), promotion.id, kind, inputs).editing(&values)
}

pub(super) fn numbers(limits: &PromotionLimits) -> [Option<u32>; 5] {
    [limits.receipt, limits.customer, limits.customer_day, limits.day, limits.total]
}

pub(super) fn limit_labels(l10n: &Localizer) -> [String; 5] {
    LIMITS.map(|name| label(l10n, name))
}

fn condition(values: &Value) -> Result<Option<Condition>, ValidationError> {
    let mut parts = Vec::new();
    for (word, asked) in CHECKS {
        let value = &values[word];
        let given = values[word].as_str().unwrap_or_default();
        let arguments: Vec<String> = match asked {
            ArgumentKind::Flag if value == &json!(true) => Vec::new(),
            ArgumentKind::Some(_) if value != &json!([]) => serde_json::from_value(value.clone()).unwrap_or_default(),
            _ if given.is_empty() => continue,
            ArgumentKind::Sum => vec![typed::money(word, given)?.to_string()],
            ArgumentKind::List if word == "hours" => typed::list(given, &[',', ';'])
                .map(|it| it.replace(['–', '—'], "-").replace(' ', "").replace('.', ":"))
                .collect(),
            ArgumentKind::List => typed::list(given, &[',', ';']).map(str::to_owned).collect(),
            _ => typed::list(given, &[',', ' ']).map(str::to_owned).collect(),
        };
        domain::require!(arguments.iter().all(|it| !it.contains('"')), word, "bad-check", check = word, given = given);
        parts.push(arguments.iter().fold(word.to_owned(), |part, it| format!("{part} {}", Condition::quoted(it))));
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
    sent: &FormData,
) -> Result<Promotion, HttpError> {
    let (kind, inputs) = kinds::of(text(sent, "kind")).ok_or_else(HttpError::no_such_page)?;
    let values = Value::Object(forms::read(l10n, &fields(l10n, kind, inputs), sent).map_err(HttpError::against_rules)?);
    let promotion = async {
        let offer = json!({ kind: kinds::read(book, l10n, inputs, &values).await? });
        let offer =
            serde_json::from_value(offer).map_err(|error| validation_error!("", "bad-number", given = error))?;
        let goods = goods::read(book, "goods", text(sent, "goods")).await?;
        let except = text(sent, "except");
        let except = goods::read(book, "except", except).await?;
        let [receipt, customer, customer_day, day, total] = LIMITS.map(|name| typed::whole(name, text(sent, name)));
        let receipt = receipt?;
        let customer = customer?;
        let customer_day = customer_day?;
        let day = day?;
        let total = total?;
        let issue = values["issue"].as_str().map(Condition::read).transpose();
        let (from, until, stores) = record::read_period(book, sent).await?;
        Ok::<_, BookError>(Promotion {
            from,
            until,
            stores,
            goods: PromotionGoods { except_items: except.items, except_groups: except.groups, ..goods },
            when: condition(&values)?,
            combine: serde_json::from_value(values["combine"].clone()).unwrap_or_default(),
            priority: typed::whole("priority", text(sent, "priority"))?.unwrap_or(0),
            line_time: values["line_time"] == json!(true),
            limits: PromotionLimits {
                receipt,
                customer,
                customer_day,
                day,
                total,
                unchecked: values["unchecked"] == json!(true),
            },
            issue: issue.map_err(|invalid| ValidationError { field: "issue".to_owned(), ..invalid })?,
            ..Promotion::new(id, text(sent, "name"), offer)
        })
    };
    promotion.await.map_err(|error| refusal(l10n, error))
}
