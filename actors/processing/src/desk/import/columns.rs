//! The columns of a file of customers, and the names that other programs give them.

use domain::validation::ValidationError;
use domain::{require, validation_error};
use sheets::{excerpt, find_column, is_named, key, stem};
use strum::VariantArray;

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::VariantArray, strum::IntoStaticStr, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum CustomerField {
    Name,
    FirstName,
    MiddleName,
    LastName,
    Card,
    Phone,
    Birthday,
    Blocked,
    CreditLimit,
    Points,
    Prepaid,
    GiftCard,
    GiftBalance,
    ValidUntil,
}

impl CustomerField {
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the names that the column may have, the likeliest first.
    fn aliases(self) -> Vec<&'static str> {
        let others = match self {
            CustomerField::Name => {
                "customer name|full name|display name|фио|піб|владелец карты|власник картки|клиент|клієнт|покупатель|покупець|контрагент|наименование|найменування|customer"
            }
            CustomerField::FirstName => "given name|billing first name|имя|ім'я",
            CustomerField::MiddleName => "отчество|по батькові",
            CustomerField::LastName => "surname|family name|billing last name|фамилия|прізвище",
            CustomerField::Card => {
                "cards|card number|card no|loyalty card|cards and phones|карта|номер карты|код карты|дисконтная карта|карта лояльности|картка|номер картки|дисконтна картка|barcode|штрихкод|customer code|reference id"
            }
            CustomerField::Phone => {
                "phones|phone number|mobile|mobile phone|telephone|telefon|tel|billing phone|телефон|тел|номер телефона|мобильный телефон|номер телефону|мобільний телефон"
            }
            CustomerField::Birthday => {
                "date of birth|birth date|dob|дата рождения|день рождения|дата народження|день народження"
            }
            CustomerField::Blocked => "заблокирован|заблокирована|заблоковано|заблокована",
            CustomerField::CreditLimit => "кредитный лимит|кредитний ліміт",
            CustomerField::Points => "points balance|loyalty points|bonus|баллы|бонусы|остаток баллов|бали|бонуси",
            CustomerField::Prepaid => "prepaid balance|store credit|предоплата|аванс|передоплата",
            CustomerField::GiftCard => {
                "gift card number|gift card code|подарочная карта|подарочный сертификат|сертификат|подарункова картка|сертифікат"
            }
            CustomerField::GiftBalance => "balance|current balance|остаток|баланс|залишок",
            CustomerField::ValidUntil => {
                "last day|expires|expires on|expiration date|действует до|срок действия|діє до|термін дії"
            }
        };
        [self.name()].into_iter().chain(others.split('|')).collect()
    }
}

#[derive(Debug, thiserror::Error)]
#[error("\"{0}\" is not like Column=field")]
pub struct ColumnMappingError(String);

/// Parse one pair of a mapping, written as `Column=field`.
pub fn column_and_field(text: &str) -> Result<(String, String), ColumnMappingError> {
    let (column, field) = text.rsplit_once('=').ok_or_else(|| ColumnMappingError(excerpt(text)))?;
    Ok((column.to_owned(), field.trim().to_owned()))
}

/// Tells whether a cell is the name of a column, ours or the user's.
pub(super) fn recogniser(mapping: &[(String, String)]) -> impl Fn(&str) -> bool {
    let ours = CustomerField::VARIANTS.iter().flat_map(|field| field.aliases()).map(key);
    let keys: Vec<String> = ours.chain(mapping.iter().map(|(column, _)| key(column))).collect();
    move |cell| keys.contains(&key(cell)) || keys.contains(&stem(cell))
}

/// The field of each column. The user's mapping goes first; in it, an empty field ignores the column.
pub(super) fn fields(
    header: &[String],
    mapping: &[(String, String)],
) -> Result<Vec<Option<CustomerField>>, ValidationError> {
    let mut fields = vec![None; header.len()];
    let mut unmapped = header.to_vec();
    for (name, field) in mapping {
        let column = unmapped.iter().position(|known| !known.is_empty() && key(known) == key(name));
        let column = column.ok_or_else(|| validation_error!(excerpt(name), "bad-column-missing"))?;
        unmapped[column].clear();
        if field.is_empty() {
            continue;
        }
        let known = || CustomerField::VARIANTS.iter().map(|field| field.name()).collect::<Vec<_>>().join(", ");
        let field: CustomerField =
            field.parse().map_err(|_| validation_error!(excerpt(field), "import-bad-field", known = known()))?;
        // A customer may have several cards and phones.
        let may_repeat = matches!(field, CustomerField::Card | CustomerField::Phone);
        require!(may_repeat || !fields.contains(&Some(field)), field.name(), "bad-column-twice");
        fields[column] = Some(field);
    }

    recognise_unmapped(&mut fields, &unmapped)?;
    Ok(fields)
}

/// Fills in `fields` by the usual names of columns. In `unmapped`, the names that the user has mapped are empty.
fn recognise_unmapped(fields: &mut [Option<CustomerField>], unmapped: &[String]) -> Result<(), ValidationError> {
    for &field in CustomerField::VARIANTS {
        // Without gift cards, "Balance" could be points or money.
        let is_doubtful = matches!(field, CustomerField::GiftBalance | CustomerField::ValidUntil)
            && !fields.contains(&Some(CustomerField::GiftCard));
        if !is_doubtful
            && !fields.contains(&Some(field))
            && let Some(column) = find_column(unmapped, &field.aliases())?
        {
            fields[column] = Some(field);
        }
    }

    // A customer may have only the second of "Phone" and "Mobile".
    for (field, name) in fields.iter_mut().zip(unmapped) {
        if field.is_none()
            && is_named(name, &["mobile", "mobil", "mobile phone", "мобильный телефон", "мобільний телефон"])
        {
            *field = Some(CustomerField::Phone);
        }
    }
    Ok(())
}
