//! Writes stock documents as CommerceML 2.09. Kinds for which it has no operation are "other", named by a property.

use chrono::NaiveDateTime;
use domain::money::Money;
use domain::stock::document::StockDocumentKind;
use domain::word::word_of;
use messages::v1::exchange::ExchangedStockDocument;
use messages::v1::receipt::VatSum;

use super::write::{DATE_TIME, list, properties, taxes, unit};
use super::{CommerceMl, ROOT, id_of};
use crate::xml::XmlWriter;

pub fn stock_documents(documents: &[ExchangedStockDocument], currency: &str, now: NaiveDateTime) -> String {
    let mut xml = XmlWriter::new();
    xml.open(ROOT).attribute("xmlns", "urn:1C.ru:commerceml_2").attribute("ВерсияСхемы", "2.09");
    xml.attribute("ДатаФормирования", now.format(DATE_TIME));
    documents.iter().for_each(|document| write(&mut xml, document, currency));
    xml.finish()
}

fn write(
    xml: &mut XmlWriter,
    ExchangedStockDocument { document, supplier_name, tax_number, lines }: &ExchangedStockDocument,
    currency: &str,
) {
    let (operation, name) = match document.kind {
        StockDocumentKind::Order => ("Заказ товара", "Заказ поставщику"),
        StockDocumentKind::Delivery => ("Отпуск товара", "Поступление товаров"),
        StockDocumentKind::SupplierReturn => ("Возврат товара", "Возврат поставщику"),
        StockDocumentKind::Count => ("Прочие", "Инвентаризация"),
        StockDocumentKind::WriteOff => ("Прочие", "Списание товаров"),
        StockDocumentKind::Transfer => ("Прочие", "Отправка в другой магазин"),
        StockDocumentKind::Arrival => ("Прочие", "Приемка из другого магазина"),
        StockDocumentKind::Move => ("Прочие", "Перемещение внутри магазина"),
        StockDocumentKind::Production => ("Прочие", "Производство"),
    };
    let at = document.at.unwrap_or_default();
    let store = &document.store;
    let is_bought = document.kind.has_supplier();
    let vat = |nth: usize| {
        let line = &document.lines[nth];
        Vec::from_iter(line.vat.filter(|_| is_bought).map(|rate| VatSum { rate, amount: line.vat_amount() }))
    };
    let total: Money =
        lines.iter().map(|line| line.3).chain((0..lines.len()).flat_map(vat).map(|sum| sum.amount)).sum();
    xml.open("Документ").leaf("Ид", format!("stock-{}", document.id));
    xml.leaf("Номер", format!("{store}-{}", document.number)).leaf("Дата", at.date_naive());
    xml.leaf("ХозОперация", operation).leaf("Роль", "Покупатель");
    xml.leaf("Валюта", currency).leaf("Курс", 1).leaf("Сумма", total);
    let other = if matches!(document.kind, StockDocumentKind::Transfer | StockDocumentKind::Arrival) || is_bought {
        &document.party
    } else {
        store
    };
    let called = if is_bought { supplier_name } else { other };
    xml.open("Контрагенты").open("Контрагент").leaf("Ид", other).leaf("Наименование", called);
    xml.leaf("ПолноеНаименование", called)
        .leaf("Роль", if is_bought { "Продавец" } else { "Получатель" })
        .close()
        .close();
    xml.leaf("Время", at.format("%H:%M:%S"));
    xml.open("Склады").open("Склад").leaf("Ид", store).leaf("Наименование", store).close().close();
    list(
        xml,
        ["Товары", "Товар"],
        lines.iter().enumerate(),
        |xml, (nth, (name, measure, quantity, amount))| {
            xml.leaf("Ид", format!("{:.80}", id_of(&document.lines[nth].item)))
                .leaf("Наименование", format!("{name:.255}"));
            unit(xml, *measure);
            if let Some(price) = document.lines[nth].price.filter(|_| is_bought) {
                xml.leaf("ЦенаЗаЕдиницу", price.rounded());
            }
            xml.leaf("Количество", quantity).leaf("Сумма", amount);
            taxes(xml, &CommerceMl::default(), &vat(nth), true);
        },
    );
    let filled = |text: &str| Some(text.to_owned()).filter(|text| !text.is_empty());
    properties(
        xml,
        [
            ("Вид документа", filled(name)),
            ("ИНН контрагента", filled(tax_number)),
            ("Номер входящего документа", filled(&document.reference)),
            ("Причина", filled(word_of(&document.reason)).filter(|_| document.kind == StockDocumentKind::WriteOff)),
        ],
    );
    xml.close();
}
