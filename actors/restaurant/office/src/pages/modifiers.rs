//! The groups of modifiers, and the page of one. A store can only change their prices or leave some out.

use actix_web::web::Query;
use domain::money::Money;
use domain::validation::ValidationError;
use restaurant::chain::menus::{ChainMenus, ModifierOverride};
use restaurant::setup::cells::number;
use restaurant::setup::{Modifier, ModifierGroup};
use serde_json::{Value, json};
use web::body::FormBody;
use web::components::PageLink;
use web::forms::lenient::{ActionForm, EditAction, Lenient};
use web::forms::picker::ITEM_OPTIONS;
use web::forms::{self, Field, FieldKind, Form, button, choice, rows_of};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section};
use web::table::{Cell, TableOf};

use super::{EditorPage, GROUP, MODIFIERS, MenuQuery, MenuScope};

pub(super) async fn list(page: EditorPage, query: Query<Lenient<MenuQuery>>) -> HttpResult {
    let scope = MenuScope::open(page.erase_right(), &query.store).await?;
    let page = &scope.page;
    let priced = |Modifier { name, price, .. }: &Modifier| {
        if *price == Money::ZERO { name.clone() } else { format!("{name} {}", page.amount(*price)) }
    };
    let table = TableOf::new(page.tr("tab-modifiers"), &scope.menus.chain.groups)
        .text(page.tr("column-group"), |group| {
            Cell::link(&group.name, scope.address(GROUP, &group.name)).note(group.rule(&page.l10n))
        })
        .text(page.tr("tab-modifiers"), |group| {
            let offered = scope.content.group(&group.name).into_iter().flat_map(|group| &group.modifiers);
            Cell::text(Vec::from_iter(offered.map(priced)).join(" · ")).tone("wide")
        });
    let layout = PageLayout {
        flash: scope.flash(&query),
        actions: vec![PageLink::new(page.tr("chain-add-group"), GROUP)],
        sections: vec![Section::of(table.or(page.tr("chain-no-groups"))).note(page.tr("chain-groups-note"))],
        ..PageLayout::default()
    };
    scope.render(&page.tr("menu-title"), MODIFIERS, layout)
}

struct GroupEditor {
    scope: MenuScope,
    /// This is the chain's group. A new one has no name.
    group: ModifierGroup,
}

/// Inputs are named after their modifiers, so that a price never lands on another one when the group has changed.
fn input_name(prefix: &str, modifier: &Modifier) -> String {
    format!("{prefix}-{}", web::address::escaped(&modifier.name))
}

impl GroupEditor {
    async fn open(page: EditorPage, query: &MenuQuery) -> Result<GroupEditor, HttpError> {
        let scope = MenuScope::open(page.erase_right(), &query.store).await?;
        let group = match scope.menus.chain.group(&query.name) {
            Some(group) => group.clone(),
            None if query.name.is_empty() && scope.store.is_none() => {
                ModifierGroup { most: 1, ..ModifierGroup::default() }
            }
            None => return Err(HttpError::no_such_page()),
        };
        Ok(GroupEditor { scope, group })
    }

    fn fields(&self) -> Vec<Field> {
        let page = &self.scope.page;
        if self.scope.store.is_some() {
            return self.group.modifiers.iter().flat_map(|modifier| self.override_fields(modifier)).collect();
        }
        let label = |name: &str| page.tr(&format!("column-{name}"));
        let count = |name| Field::new(name, label(name), FieldKind::Text).optional();
        let columns = ["name", "price", "item", "apart", "nested"].map(|name| choice(name, label(name)));
        vec![
            Field::new("group", label("name"), FieldKind::Text).heading(label("group")),
            count("least"),
            count("most"),
            count("free").help(page.tr("chain-free-help")),
            Field::new("modifiers", page.tr("tab-modifiers"), FieldKind::Rows(columns.into()))
                .heading(page.tr("tab-modifiers"))
                .help(page.tr("setup-modifiers-help"))
                .with_decimals_in(["price"])
                .suggests_in("item", ITEM_OPTIONS),
        ]
    }

    fn override_fields(&self, modifier: &Modifier) -> [Field; 2] {
        let page = &self.scope.page;
        let price = Field::new(input_name("price", modifier), page.tr("column-price"), FieldKind::Amount).optional();
        let usual = format!("{}: {}", page.tr("chain-as-chain"), page.amount(modifier.price));
        [
            price.heading(&modifier.name).help(usual),
            Field::new(input_name("off", modifier), page.tr("import-field-off"), FieldKind::Flag),
        ]
    }

    fn form(&self) -> Form {
        let GroupEditor { scope, group } = self;
        let page = &scope.page;
        let mut values = group.cells();
        values["modifiers"] = group.modifier_rows().collect();
        for modifier in &group.modifiers {
            if let Some(own) = scope.overrides.modifier(&group.name, &modifier.name) {
                values[input_name("price", modifier)] = json!(own.price);
                values[input_name("off", modifier)] = own.is_off.into();
            }
        }

        let mut buttons = vec![button("save", page.tr("save"))];
        if scope.store.is_none() && !group.name.is_empty() {
            buttons.push(button("remove", page.tr("chain-remove-group")).asks(page.tr("chain-remove-group-sure")));
        }
        Form::post("", scope.address(GROUP, &group.name), buttons)
            .fields(self.fields())
            .editing(&values)
            .offering_names("apart", scope.content.stations())
            .offering_names("nested", scope.content.groups.iter().map(|group| &group.name))
    }

    fn render(&self, flash: Flash) -> HttpResult {
        let title =
            if self.group.name.is_empty() { self.scope.page.tr("chain-add-group") } else { self.group.name.clone() };
        let mut section = Section::new(&title);
        section.forms.push(self.form());
        self.scope.render(&title, MODIFIERS, PageLayout { flash, sections: vec![section], ..PageLayout::default() })
    }

    fn apply(&self, values: &Value, menus: &mut ChainMenus) -> Result<(), ValidationError> {
        let group = &self.group.name;
        let Some(store) = &self.scope.store else {
            let modifiers = rows_of(values, "modifiers").map(Modifier::of_cells).collect::<Result<_, _>>()?;
            menus.put_group(group, &ModifierGroup::of_cells(values, modifiers)?);
            return Ok(());
        };

        let overrides = &mut menus.store_mut(store).overrides.modifiers;
        overrides.retain(|own| own.group != *group);
        for modifier in &self.group.modifiers {
            let price = number(values, &input_name("price", modifier))?;
            let is_off = values[input_name("off", modifier)] == true;
            if price.is_some() || is_off {
                overrides.push(ModifierOverride { group: group.clone(), name: modifier.name.clone(), price, is_off });
            }
        }
        Ok(())
    }

    async fn store(&self, form: &ActionForm<EditAction>) -> Result<(), HttpError> {
        let l10n = &self.scope.page.l10n;
        let mut edit = self.scope.edit().await?;
        if form.action == EditAction::Remove && self.scope.store.is_none() {
            edit.menus.remove_group(&self.group.name);
        } else {
            let values = forms::read(l10n, &self.fields(), &form.pairs)?.into();
            self.apply(&values, &mut edit.menus).map_err(|invalid| forms::refuse_value(l10n, &invalid))?;
            edit.check_new_parts().await.map_err(|error| error.refusal(l10n))?;
        }
        self.scope.commit(edit).await
    }
}

pub(super) async fn page(page: EditorPage, query: Query<Lenient<MenuQuery>>) -> HttpResult {
    GroupEditor::open(page, &query).await?.render(Flash::default())
}

pub(super) async fn save(
    page: EditorPage,
    query: Query<Lenient<MenuQuery>>,
    FormBody(form): FormBody<ActionForm<EditAction>>,
) -> HttpResult {
    let editor = GroupEditor::open(page, &query).await?;
    if let Some(stale) = editor.form().stale(&editor.scope.page.l10n, &form.pairs) {
        return editor.render(stale);
    }
    match editor.store(&form).await {
        Ok(()) => Ok(editor.scope.back_to(MODIFIERS)),
        Err(refusal) => editor.render(Flash::refused(refusal, form.pairs)),
    }
}
