//! Edits a deep section one part at a time. A part's address is its path, such as `programmes.0.earn.new`.

use std::collections::BTreeSet;

use chrono::NaiveDate;
use domain::loyalty::days_after;
use domain::money::Money;
use domain::validation::ValidationError;
use messages::v1::scales::ScaleDepartment;
use serde_json::{Map, Value, json};
use web::components::{PageLink, Panel, PanelRow, dotted};
use web::forms::{Choice, Field, explain, rows_of};
use web::http_error::HttpError;
use web::texts::Localizer;

use super::inputs::name_of;
use super::shapes::{InputGroup, ONLY_RULE, PartKind, PartList, PartShape, SettingInput, SettingKind};

/// It stands in place of the index of a part that is being added.
const NEW: &str = "new";

fn joined(path: &str, more: &str) -> String {
    if path.is_empty() { more.to_owned() } else { format!("{path}.{more}") }
}

fn pointer(path: &str) -> String {
    if path.is_empty() { String::new() } else { format!("/{}", path.replace('.', "/")) }
}

fn value_at<'a>(value: &'a Value, path: &str) -> &'a Value {
    value.pointer(&pointer(path)).unwrap_or(&Value::Null)
}

fn list_at<'a>(value: &'a Value, path: &str) -> &'a [Value] {
    value_at(value, path).as_array().map(Vec::as_slice).unwrap_or_default()
}

/// Null removes the value, and any object that is empty without it, so that the defaults apply.
fn set_at(value: &mut Value, path: &str, new: Value) {
    if path.is_empty() {
        *value = new;
        return;
    }
    let (key, rest) = path.split_once('.').unwrap_or((path, ""));
    if let Ok(index) = key.parse::<usize>() {
        return set_at(&mut value[index], rest, new);
    }
    set_at(&mut value[key], rest, new);
    if let Some(object) = value.as_object_mut()
        && (object[key].is_null() || object[key] == json!({}))
    {
        object.remove(key);
    }
}

/// Says where a part stands in a list of its parent.
struct ListPlace {
    parent_path: String,
    list_path: String,
    /// It is `None` for a new part.
    index: Option<usize>,
}

pub(super) struct SectionPart {
    shape: &'static PartShape,
    path: String,
    /// It is `None` for the section itself.
    place: Option<ListPlace>,
    section: Value,
    value: Value,
    stores: Vec<Choice>,
}

impl SectionPart {
    /// Returns `None` if the section has no such part. A new scale stands in the first of `stores`.
    pub(super) fn find(
        l10n: &Localizer,
        shape: &'static PartShape,
        section: &Value,
        path: &str,
        today: NaiveDate,
        stores: Vec<Choice>,
    ) -> Option<SectionPart> {
        let mut part = SectionPart {
            shape,
            path: String::new(),
            place: None,
            section: section.clone(),
            value: section.clone(),
            stores,
        };
        let mut rest = path;
        while !rest.is_empty() {
            let list = part.shape.lists.iter().find(|list| rest.starts_with(list.path) && !part.is_new())?;
            let behind = rest[list.path.len()..].strip_prefix('.')?;
            let (step, further) = behind.split_once('.').unwrap_or((behind, ""));
            let index: Option<usize> = if step == NEW { None } else { Some(step.parse().ok()?) };
            let list_path = joined(&part.path, list.path);
            part.value = match index {
                Some(index) => list_at(section, &list_path).get(index)?.clone(),
                None => new_value(l10n, list.shape.kind, section, today, &part.stores),
            };
            let step = index.map_or_else(|| NEW.to_owned(), |index| index.to_string());
            let parent_path = std::mem::replace(&mut part.path, joined(&list_path, &step));
            part.place = Some(ListPlace { parent_path, list_path, index });
            part.shape = list.shape;
            rest = further;
        }
        Some(part)
    }

    pub(super) fn is_new(&self) -> bool {
        self.place.as_ref().is_some_and(|place| place.index.is_none())
    }

    /// Returns `None` for the section itself.
    pub(super) fn parent_path(&self) -> Option<&str> {
        self.place.as_ref().map(|place| place.parent_path.as_str())
    }

    pub(super) fn title(&self, l10n: &Localizer) -> String {
        if self.is_new() { l10n.tr(&self.shape.kind.key("add")) } else { shown_name(l10n, &self.value) }
    }

    pub(super) fn about(&self, l10n: &Localizer) -> String {
        l10n.find(&self.shape.kind.key("about")).filter(|_| !self.is_new()).unwrap_or_default()
    }

    fn inputs_of(&self, group: &InputGroup) -> impl Iterator<Item = SettingInput> {
        let has_one_rule = list_at(&self.value, "earn").len() == 1;
        group.inputs.iter().copied().filter(move |input| input.path != ONLY_RULE || has_one_rule)
    }

    fn inputs(&self) -> impl Iterator<Item = SettingInput> {
        self.shape.groups.iter().flat_map(|group| self.inputs_of(group))
    }

    pub(super) fn fields(&self, l10n: &Localizer) -> Vec<Field> {
        let kind = self.shape.kind;
        let parent = value_at(&self.section, self.parent_path().unwrap_or_default());
        let mut all = Vec::new();
        for group in self.shape.groups {
            let heading = l10n.tr(&kind.key(&format!("group-{}", group.name)));
            let mut fields = self.inputs_of(group).flat_map(|input| input.fields(l10n, kind, parent, &self.stores));
            let first =
                fields.next().map(|first| if all.is_empty() { first.heading(heading) } else { first.folded(heading) });
            all.extend(first.into_iter().chain(fields));
        }
        all
    }

    pub(super) fn form_values(&self) -> Value {
        let mut form = Map::new();
        self.inputs().for_each(|input| input.fill(value_at(&self.value, input.path), &mut form));
        Value::Object(form)
    }

    /// Lists what the form adds to the part's items or groups.
    pub(super) fn added_names(&self, form: &Value, wanted: SettingKind) -> Vec<String> {
        let name = |entry: &Value| entry.get("item").unwrap_or(entry).as_str().map(str::to_owned);
        let mut added = Vec::new();
        for input in self.inputs() {
            let kind =
                if matches!(input.kind, SettingKind::NumberedItems(_)) { SettingKind::Items } else { input.kind };
            if kind == wanted {
                let known = BTreeSet::from_iter(list_at(&self.value, input.path).iter().filter_map(name));
                added.extend(rows_of(form, input.path).filter_map(name).filter(|name| !known.contains(name)));
            }
        }
        added
    }

    /// Returns the whole section with the form's values in this part.
    pub(super) fn saved(&self, l10n: &Localizer, form: &Value) -> Result<Value, HttpError> {
        let mut value = self.value.clone();
        for input in self.inputs() {
            set_at(&mut value, input.path, input.read(l10n, self.shape.kind, form)?);
        }
        let Some(place) = &self.place else { return Ok(value) };

        let mut section = self.section.clone();
        let mut list = list_at(&section, &place.list_path).to_vec();
        let name = value["name"].clone();
        match place.index {
            Some(index) => list[index] = value,
            None => list.push(value),
        }
        if self.shape.kind == PartKind::Tier {
            list.sort_by_key(|tier| tier["from"].as_str().and_then(|from| from.parse::<Money>().ok()));
            rename_tier(&mut section, &place.parent_path, &self.value["name"], &name);
        }
        if self.shape.kind == PartKind::Department && !self.is_new() {
            rename_department(&mut section, name_of(&self.value), name.as_str().unwrap_or_default());
        }
        set_at(&mut section, &place.list_path, list.into());
        Ok(section)
    }

    /// Returns the whole section without this part, or `None` if the part is the section.
    pub(super) fn removed(&self) -> Option<Value> {
        let place = self.place.as_ref()?;
        let mut section = self.section.clone();
        if let Some(index) = place.index {
            section.pointer_mut(&pointer(&place.list_path))?.as_array_mut()?.remove(index);
        }
        Some(section)
    }

    /// Names the input by its label, where the rules name it by its path.
    pub(super) fn refusal(&self, l10n: &Localizer, invalid: &ValidationError) -> HttpError {
        let is_meant = |input: &SettingInput| {
            let is_term = ["hundredths", "points", "step", "every"]
                .iter()
                .any(|term| invalid.field.ends_with(&format!(" {term}")));
            invalid.field.ends_with(input.path) || (is_term && input.kind == SettingKind::Formula)
        };
        let input = self.inputs().filter(is_meant).max_by_key(|input| input.path.len());
        let field = input.map_or_else(|| self.title(l10n), |input| input.label(l10n, self.shape.kind));
        // The rules count in hundredths, which nobody has typed.
        let why =
            if invalid.field.contains("hundredths") { l10n.tr("part-bad-hundredths") } else { explain(l10n, invalid) };
        HttpError::invalid_field(l10n, input.map_or("", |input| input.path), &field, &why)
    }

    /// Says where a scale stands. The text is empty for other parts.
    fn place_text(&self, part: &Value) -> String {
        let text = |name: &str| part[name].as_str().unwrap_or_default();
        let store = self.stores.iter().find(|store| store.value == text("in_store"));
        dotted(&[store.map_or(text("in_store"), |store| &store.label), text("department"), text("address")])
    }

    /// Makes a card for each of its lists. `address` gives the page of a part.
    pub(super) fn panels(&self, l10n: &Localizer, address: &dyn Fn(&str) -> String) -> Vec<Panel> {
        let panel = |list: &PartList| {
            let kind = list.shape.kind;
            let path = joined(&self.path, list.path);
            let entries = list_at(&self.value, list.path);
            let rows = entries.iter().enumerate().map(|(index, entry)| PanelRow {
                title: shown_name(l10n, entry),
                href: address(&format!("{path}.{index}")),
                note: period_text(l10n, entry).unwrap_or_else(|| self.place_text(entry)),
                ..PanelRow::default()
            });
            let add = l10n.find(&kind.key("add-more")).filter(|_| !entries.is_empty());
            let add = add.unwrap_or_else(|| l10n.tr(&kind.key("add")));
            Panel {
                title: l10n.tr(&kind.key("list")),
                link: Some(PageLink::new(add, address(&joined(&path, NEW)))),
                rows: rows.collect(),
                empty: l10n.tr(&kind.key("none")),
                ..Panel::default()
            }
        };
        self.shape.lists.iter().filter(|_| !self.is_new()).map(panel).collect()
    }
}

fn shown_name(l10n: &Localizer, part: &Value) -> String {
    if name_of(part).is_empty() { l10n.tr("part-unnamed") } else { name_of(part).to_owned() }
}

fn day_of(value: &Value) -> Option<NaiveDate> {
    value.as_str()?.parse().ok()
}

fn period_text(l10n: &Localizer, part: &Value) -> Option<String> {
    let until = day_of(&part["until"]).map_or_else(|| "…".to_owned(), |day| l10n.day(day));
    Some(format!("{} – {until}", l10n.day(day_of(&part["from"])?)))
}

/// Rules refer to tiers by name.
fn rename_tier(section: &mut Value, programme_path: &str, old: &Value, new: &Value) {
    let rules = section.pointer_mut(&pointer(&joined(programme_path, "earn"))).and_then(Value::as_array_mut);
    let tiers = rules.into_iter().flatten().filter_map(|rule| rule.pointer_mut("/when/tiers")?.as_array_mut());
    for tier in tiers.flatten().filter(|tier| *tier == old) {
        tier.clone_from(new);
    }
}

/// Scales refer to departments by name.
fn rename_department(section: &mut Value, old: &str, new: &str) {
    let scales = section.get_mut("devices").and_then(Value::as_array_mut);
    for scale in scales.into_iter().flatten().filter(|scale| scale["department"] == old) {
        scale["department"] = new.into();
    }
}

/// Returns what the form of a new part begins with.
fn new_value(l10n: &Localizer, kind: PartKind, section: &Value, today: NaiveDate, stores: &[Choice]) -> Value {
    let programmes = list_at(section, "programmes");
    let one_percent = json!({ "percent": { "hundredths": 100 } });
    match (kind, programmes.last()) {
        (PartKind::Programme, Some(latest)) => {
            let mut next = latest.clone();
            let taken = [day_of(&latest["from"]), day_of(&latest["until"])].into_iter().flatten();
            next["from"] = json!(days_after(taken.fold(today, NaiveDate::max), 1));
            next["until"] = Value::Null;
            next
        }
        (PartKind::Programme, None) => json!({
            "asset": 1,
            "name": l10n.tr("part-programme-group-main"),
            "from": today,
            // One per cent of a small purchase would be nothing in whole points.
            "decimals": 2,
            "campaigns": [{ "id": 1, "name": l10n.tr("part-starter-rule") }],
            "earn": [{ "name": l10n.tr("part-starter-rule"), "campaign": 1, "give": one_percent }],
            "burn": { "worth": "1.00", "share_hundredths_max": 5_000 },
        }),
        (PartKind::Campaign, _) => {
            let campaigns = programmes.iter().flat_map(|programme| list_at(programme, "campaigns"));
            json!({ "id": campaigns.filter_map(|campaign| campaign["id"].as_u64()).max().unwrap_or_default() + 1 })
        }
        (PartKind::Rule, _) => json!({ "give": one_percent }),
        (PartKind::Tier, _) => json!({ "multiplier_hundredths": 100 }),
        (PartKind::Department, _) => json!(ScaleDepartment::default()),
        (PartKind::Scale, _) => json!({
            "in_store": stores.first().map(|store| &store.value),
            "department": section["departments"][0]["name"],
        }),
        (PartKind::Loyalty | PartKind::Scales, _) => json!({}),
    }
}
