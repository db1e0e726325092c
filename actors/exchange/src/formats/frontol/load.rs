//! Reads a load file: `$$$COMMAND` lines, each followed by its data.
//!
//! A line may refer to a group or a client further down, so a first pass collects those.

use std::fs::File;

use domain::ids::OperatorNumber;
use messages::v1::exchange::{CashierChange, ImportRecord, ImportWarning, ItemChange};
use sheets::excerpt;

use super::clients::ClientReader;
use super::goods::GoodsReader;
use super::lines::{FrontolLine, FrontolLineError, LineReader, LineResult};
use super::{Frontol, LOAD_FILE, NEW, PROCESSED};
use crate::format::FormatSink;

/// Memory for taxes and clients: about half a million clients with a card each.
const KEPT_BYTES_MAX: usize = 256 << 20;

/// Call `visit` with each command and no line, and then with each of the command's lines.
fn walk(
    options: &Frontol,
    file: &File,
    mut visit: impl FnMut(&str, u64, Option<&FrontolLine>) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let mut lines = LineReader::from_start(file, options.encoding())?;
    let mut command = String::new();
    while let Some(line) = lines.next()? {
        if let Some(name) = line.field(1).strip_prefix("$$$") {
            // These differ only in what they do to the stock.
            let is_goods = name.to_uppercase().starts_with("REPLACEQUANTITY");
            command = if is_goods { "ADDQUANTITY".to_owned() } else { name.to_uppercase() };
            visit(&command, line.number, None)?;
        } else if ![LOAD_FILE, NEW, PROCESSED].contains(&line.field(1)) {
            visit(&command, line.number, Some(&line))?;
        }
    }
    Ok(())
}

pub(super) fn read(options: &Frontol, file: &File, sink: &mut dyn FormatSink) -> anyhow::Result<()> {
    let mut goods = GoodsReader::new(options);
    let mut clients = ClientReader::default();
    let mut kept_bytes = 0;
    walk(options, file, |command, number, line| {
        let Some(line) = line else { return Ok(()) };
        let kept = match command {
            "ADDQUANTITY" if line.field(17) == "0" => match line.text(1).zip(line.text(3)) {
                Some((id, name)) => return sink.record(number, ImportRecord::Group { id, name }),
                None => Err(FrontolLineError::IncompleteGroup),
            },
            "ADDTAXRATES" => goods.add_rate(line),
            "ADDTAXGROUPRATES" => goods.add_tax_group(line),
            "ADDCLIENTDISCS" => clients.add_client(line, sink),
            "ADDCLIENTCCARDS" => clients.add_link(line),
            _ => return Ok(()),
        };
        kept.unwrap_or_else(|reason| sink.oddity(number, format!("{reason}; line skipped")));
        kept_bytes += 200 + [3, 16].iter().map(|field| line.field(*field).len()).sum::<usize>();
        anyhow::ensure!(
            kept_bytes <= KEPT_BYTES_MAX,
            ImportWarning::new(number, "too many clients or taxes: split the file")
        );
        Ok(())
    })?;

    let mut handler: Option<Handler> = Some(|_, _| Err(FrontolLineError::NoCommand));
    let mut load = LoadFileReader { goods, clients, sink };
    walk(options, file, |command, number, line| {
        let Some(line) = line else {
            handler = handler_of(command);
            match command {
                "DELETEALLWARES" => {
                    load.sink.record(number, ImportRecord::ReplaceItems)?;
                    load.sink.record(number, ImportRecord::ReplaceBarcodes)?;
                }
                "DELETEALLBARCODES" => load.sink.record(number, ImportRecord::ReplaceBarcodes)?,
                "DELETEALLPRICES" => load.sink.record(number, ImportRecord::CancelFuturePrices)?,
                _ if handler.is_some() => {}
                _ => load
                    .sink
                    .oddity(number, format!("$$${} is not supported; skipped with its lines", excerpt(command))),
            }
            return Ok(());
        };
        let record = handler.map_or(Ok(None), |handle| handle(&mut load, line)).unwrap_or_else(|reason| {
            load.sink.oddity(number, format!("{reason}; line skipped"));
            GoodsReader::unchanged(line).filter(|_| command == "ADDQUANTITY")
        });
        record.map_or(Ok(()), |record| load.sink.record(number, record))
    })?;
    load.clients.finish(load.sink)
}

struct LoadFileReader<'a> {
    goods: GoodsReader<'a>,
    clients: ClientReader,
    sink: &'a mut dyn FormatSink,
}

type Handler = fn(&mut LoadFileReader<'_>, &FrontolLine) -> LineResult<Option<ImportRecord>>;

/// What reads the lines of a command in the second pass.
fn handler_of(command: &str) -> Option<Handler> {
    let handler: Handler = match command {
        "ADDQUANTITY" => |load, line| load.goods.item(line, load.sink),
        "ADDPRICES" => |load, line| load.goods.price(line, load.sink),
        "DELETEPRICESBYWARE" => |load, line| load.goods.deleted_price(line, load.sink),
        "ADDBARCODES" => |_, line| GoodsReader::barcode(line).map(Some),
        "DELETEWARESBYWARECODE" => |_, line| Ok(Some(ImportRecord::RemoveItem { code: line.required(1, "item")? })),
        "DELETEBARCODESBYWARECODE" => |_, line| {
            let remove_barcodes = Vec::from_iter(line.text(2));
            let item = ItemChange::of(line.required(1, "item")?);
            Ok(Some(ItemChange { barcodes: remove_barcodes.is_empty().then(Vec::new), remove_barcodes, ..item }.into()))
        },
        "ADDCCARDDISCS" => |load, line| load.clients.card(line),
        "DELETECCARDDISCSBYVALUE" => |_, line| Ok(Some(ClientReader::lone_card(line.required(1, "card")?, Some(true)))),
        "ADDUSERS" => |_, line| {
            let number = line.required(1, "user")?;
            let name = line.text(2);
            let pin = line.text(5);
            let card = line.text(6);
            Ok(Some(ImportRecord::Cashier(Box::new(CashierChange { number, name, role: None, pin, card }))))
        },
        "DELETEUSERSBYCODE" => {
            |_, line| Ok(Some(ImportRecord::RemoveCashier { number: OperatorNumber(line.required(1, "user")?) }))
        }
        // Read in the first pass, or about lists that do not outlive a file.
        "ADDTAXRATES"
        | "ADDTAXGROUPS"
        | "ADDTAXGROUPRATES"
        | "DELETEALLTAXRATES"
        | "DELETEALLTAXGROUPS"
        | "DELETEALLTAXGROUPRATES"
        | "ADDCLIENTDISCS"
        | "ADDCLIENTCCARDS"
        | "DELETEALLASPECTREMAINS"
        | "ADDCCARDTYPES"
        | "ADDENTERPRISES" => |_, _| Ok(None),
        _ => return None,
    };
    Some(handler)
}
