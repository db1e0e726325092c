//! Turns one input of a part into fields, and converts between their values and the stored one.

use domain::hours::Hours;
use domain::money::Money;
use messages::v1::scales::SCALE_MODELS;
use serde_json::{Map, Value, json};
use web::forms::picker::{GROUP_OPTIONS, ITEM_OPTIONS};
use web::forms::{Choice, Field, FieldKind, choice, rows_of};
use web::http_error::HttpError;
use web::texts::Localizer;

use super::shapes::{PartKind, SettingInput, SettingKind};

const FORMULAS: [&str; 5] = ["percent", "per_step", "per_quantity", "receipt", "referral"];
const EXPIRIES: [&str; 7] = [
    "inherited",
    "never",
    "after_days",
    "after_activity_days",
    "end_of_month_after",
    "end_of_year_after",
    "calendar_day",
];
const WEEKDAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

fn choices(l10n: &Localizer, values: &[&str]) -> Vec<Choice> {
    let label = |value: &str| l10n.tr(&format!("part-choice-{value}").to_lowercase().replace('_', "-"));
    values.iter().map(|value| choice(*value, label(value))).collect()
}

fn refusal(l10n: &Localizer, name: &str, label: String, key: &str, given: &str) -> HttpError {
    let why = l10n.tr_with(key, [("given", sheets::excerpt(given).into())]);
    HttpError::invalid_field(l10n, name, &label, &why)
}

pub(super) fn name_of(part: &Value) -> &str {
    part["name"].as_str().unwrap_or_default()
}

impl SettingInput {
    /// Inputs that mean the same in several parts share a text, which is named after the end of their path.
    pub(super) fn label(self, l10n: &Localizer, part: PartKind) -> String {
        let last = self.path.rsplit('.').next().unwrap_or_default();
        l10n.find(&part.key(self.path)).unwrap_or_else(|| l10n.tr(&format!("part-{last}").replace('_', "-")))
    }

    /// Names a further field of an input that has several.
    fn extra(self, name: &str) -> String {
        format!("{}.{name}", self.path)
    }

    /// `parent` is the part whose list has this one.
    pub(super) fn fields(self, l10n: &Localizer, part: PartKind, parent: &Value, stores: &[Choice]) -> Vec<Field> {
        let is_required = matches!(self.path, "name" | "from" | "asset" | "address") && part != PartKind::Department;
        let field = |kind| {
            let help = l10n.find(&format!("{}-help", part.key(self.path))).unwrap_or_default();
            let field = Field::new(self.path, self.label(l10n, part), kind).help(help);
            if is_required { field } else { field.optional() }
        };
        let extra = |name, label, kind| Field::new(self.extra(name), l10n.tr(label), kind);
        match self.kind {
            SettingKind::Text => vec![field(FieldKind::Text)],
            SettingKind::Hours => vec![field(FieldKind::Texts)],
            SettingKind::Whole => vec![field(FieldKind::Whole)],
            SettingKind::Amount => vec![field(FieldKind::Amount)],
            SettingKind::Hundredths => vec![field(FieldKind::Percent)],
            SettingKind::Day => vec![field(FieldKind::Day)],
            SettingKind::Flag => vec![field(FieldKind::Flag)],
            SettingKind::OneOf(values) => vec![field(FieldKind::Choice(choices(l10n, values)))],
            SettingKind::Items => vec![field(FieldKind::Texts).picks(ITEM_OPTIONS, '\n')],
            SettingKind::Groups => vec![field(FieldKind::Texts).picks(GROUP_OPTIONS, '\n')],
            SettingKind::Weekdays => vec![field(FieldKind::Words(choices(l10n, &WEEKDAYS)))],
            SettingKind::Campaign => {
                let campaigns = rows_of(parent, "campaigns").map(|each| choice(each["id"].to_string(), name_of(each)));
                vec![field(FieldKind::Choice(campaigns.collect()))]
            }
            SettingKind::Tiers => {
                let tiers =
                    Vec::from_iter(rows_of(&parent["tiers"], "levels").map(name_of).map(|name| choice(name, name)));
                if tiers.is_empty() { Vec::new() } else { vec![field(FieldKind::Words(tiers))] }
            }
            SettingKind::Department => {
                let named = rows_of(parent, "departments").map(name_of).filter(|name| !name.is_empty());
                let choices =
                    named.map(|name| choice(name, name)).chain([choice("", l10n.tr("part-scale-no-department"))]);
                vec![field(FieldKind::Choice(choices.collect()))]
            }
            SettingKind::Store => {
                vec![field(FieldKind::Choice([stores, &[choice("", l10n.tr("part-scale-every-store"))]].concat()))]
            }
            SettingKind::ScaleModel => {
                vec![field(FieldKind::Choice(choices(l10n, &SCALE_MODELS.map(|model| model.protocol))))]
            }
            SettingKind::Formula => vec![
                field(FieldKind::Choice(choices(l10n, &FORMULAS))),
                extra("points", "part-formula-points", FieldKind::Amount),
                extra("step", "part-formula-step", FieldKind::Price).optional().help(l10n.tr("part-formula-step-help")),
            ],
            SettingKind::Expiry => vec![
                field(FieldKind::Choice(choices(
                    l10n,
                    if part == PartKind::Rule { &EXPIRIES } else { &EXPIRIES[1..] },
                ))),
                extra("count", "part-expiry-count", FieldKind::Whole).optional(),
                extra("month", "part-expiry-month", FieldKind::Whole).optional(),
            ],
            SettingKind::NumberedItems(number) => {
                let number = choice(number, l10n.tr(&format!("part-column-{number}")));
                let columns = vec![number, choice("item", l10n.tr("quick-keys-item"))];
                vec![field(FieldKind::Rows(columns)).suggests_in("item", ITEM_OPTIONS)]
            }
        }
    }

    pub(super) fn fill(self, stored: &Value, form: &mut Map<String, Value>) {
        let variant = stored.as_object().and_then(|object| object.iter().next());
        let main = match (self.kind, variant) {
            (SettingKind::Formula, Some((name, terms))) => {
                let percent = terms["hundredths"].as_i64().map(|hundredths| json!(Money::from_minor(hundredths)));
                form.insert(self.extra("points"), percent.unwrap_or_else(|| terms["points"].clone()));
                form.insert(self.extra("step"), terms.get("every").unwrap_or(&terms["step"]).clone());
                json!(name)
            }
            (SettingKind::Expiry, Some((name, terms))) => {
                form.insert(self.extra("count"), terms.get("day").unwrap_or(terms).clone());
                form.insert(self.extra("month"), terms["month"].clone());
                json!(name)
            }
            _ => stored.clone(),
        };
        form.insert(self.path.to_owned(), main);
    }

    /// Returns null for an input that was left empty.
    pub(super) fn read(self, l10n: &Localizer, part: PartKind, form: &Value) -> Result<Value, HttpError> {
        let main = &form[self.path];
        let chosen = main.as_str().unwrap_or_default();
        let refused = |key, given: &str| refusal(l10n, self.path, self.label(l10n, part), key, given);
        let needed = |name, label| {
            let value = Some(&form[self.extra(name)]).filter(|value| !value.is_null());
            value.ok_or_else(|| refusal(l10n, "", l10n.tr(label), "form-empty", ""))
        };
        Ok(match self.kind {
            SettingKind::Store if chosen.is_empty() => Value::Null,
            SettingKind::Campaign => json!(chosen.parse::<u32>().ok()),
            SettingKind::Hours => {
                let lines = rows_of(form, self.path).filter_map(Value::as_str);
                let hours = lines.map(|line| line.parse::<Hours>().map_err(|_| refused("bad-times", line)));
                json!(hours.collect::<Result<Vec<_>, _>>()?)
            }
            SettingKind::Formula => {
                let points: Money = serde_json::from_value(form[self.extra("points")].clone()).unwrap_or_default();
                let step = || needed("step", "part-formula-step");
                let terms = match chosen {
                    "percent" => json!({ "hundredths": points.minor().clamp(0, u32::MAX.into()) }),
                    "per_step" => json!({ "points": points, "step": step()? }),
                    "per_quantity" => json!({ "points": points, "every": step()? }),
                    _ => json!({ "points": points }),
                };
                json!({ chosen: terms })
            }
            SettingKind::Expiry => {
                let count = || needed("count", "part-expiry-count");
                match chosen {
                    "inherited" => Value::Null,
                    "never" => main.clone(),
                    "calendar_day" => {
                        json!({ chosen: { "day": count()?, "month": needed("month", "part-expiry-month")? } })
                    }
                    _ => json!({ chosen: count()? }),
                }
            }
            SettingKind::NumberedItems(name) => {
                let row = |row: &Value| {
                    let typed = row[name].as_str().unwrap_or_default();
                    let number: u32 = typed.parse().map_err(|_| refused("form-not-whole", typed))?;
                    Ok(json!({ name: number, "item": row["item"] }))
                };
                rows_of(form, self.path).map(row).collect::<Result<Value, HttpError>>()?
            }
            _ => main.clone(),
        })
    }
}
