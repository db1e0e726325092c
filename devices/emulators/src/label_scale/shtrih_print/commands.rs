//! The commands of the simulated Shtrih-Print scale.

use chrono::{Datelike, Timelike};
use devices::label_scale::ItemUnit;
use devices::label_scale::shtrih_print::errors::*;
use devices::label_scale::shtrih_print::record::{self, ARTICLE_BYTES, TEXT_LINE_BYTES};
use devices::label_scale::shtrih_print::{
    CLEAR_ARTICLES, DELETE_ARTICLE, KEY_CALLS_PLU, MODE, READ_ARTICLE, READ_TEXT_LINE, READ_TOTAL, SET_DATE,
    SET_HOT_KEY, SET_PREFIX, SET_TIME, STATE, WRITE_ARTICLE, WRITE_TEXT_LINE,
};
use domain::money::Money;

use super::{EmulatedShtrihPrint, TEXT_LINES, TEXTS_MAX, WRONG_PASSWORDS_MAX};
use crate::fault::InjectedFault;
use crate::label_scale::{EmulatedScaleState, ScaleFrontEnd};

const LOCK_KEYBOARD: u8 = 0x09;
const BEEP: u8 = 0x13;
const SET_PASSWORD: u8 = 0x16;
const CLEAR_TOTALS: u8 = 0x19;
const TARE: u8 = 0x31;
const READ_WEIGHT: u8 = 0x38;
const READ_WEIGHER: u8 = 0x3A;
const WRITE_ARTICLE_SHORT: u8 = 0x50;
const READ_ARTICLE_SHORT: u8 = 0x51;
const READ_COMMON_TOTALS: u8 = 0x61;
const READ_PREFIXES: u8 = 0x76;
const READ_HOT_KEY: u8 = 0xB0;
const ARTICLES_MAX: u8 = 0xD0;
const MESSAGES_MAX: u8 = 0xD1;
const MESSAGE_LINES: u8 = 0xD2;
const DEVICE_TYPE: u8 = 0xFC;
/// The short form of an article has no date.
const SHORT_ARTICLE_BYTES: usize = ARTICLE_BYTES - 3;
/// Settings of one byte that are read by an even command and written by the odd one after it.
const SETTINGS: std::ops::RangeInclusive<u8> = 0x70..=0x89;
const MODE_MENU: u16 = 1 << 12;
/// Status bits: weight locked, initial zero found, platform stable.
const WEIGHER_AT_REST: u8 = 0x15;
const PAPER_AND_LABEL: u8 = 0x05;
const CODE_MAX: u32 = 999_999;
const PRICE_MAX: i64 = 999_999;
const FOUR_DIGITS_MAX: u16 = 9999;

/// Run one command; the answer is command, error and data.
pub(super) fn execute(scale: &mut EmulatedShtrihPrint, model: &mut EmulatedScaleState, body: &[u8]) -> Vec<u8> {
    let Some((command, data)) = body.split_first() else { return vec![0, BAD_LENGTH] };
    let reply = if scale.is_clearing(model) && *command != MODE {
        Err(NOT_IN_THIS_MODE)
    } else {
        run(scale, model, *command, data)
    };
    match reply {
        Ok(data) => [&[*command, 0], &data[..]].concat(),
        Err(error) => vec![*command, error],
    }
}

type CommandReply = Result<Vec<u8>, u8>;

fn run(scale: &mut EmulatedShtrihPrint, model: &mut EmulatedScaleState, command: u8, data: &[u8]) -> CommandReply {
    match command {
        STATE => return exactly::<0>(data).map(|_| state(scale, model)),
        MODE => return exactly::<0>(data).map(|_| mode(scale, model)),
        BEEP => return exactly::<0>(data).map(|_| Vec::new()),
        DEVICE_TYPE => {
            // Protocol 1.3 of device type 1.1, in Russian, with its name.
            return exactly::<0>(data)
                .map(|_| b"\x01\x01\x01\x03\x00\x00\xD8\xF2\xF0\xE8\xF5-\xCF\xF0\xE8\xED\xF2".to_vec());
        }
        _ => {}
    }

    if !is_known(command) {
        return Err(UNKNOWN_COMMAND);
    }
    let Some((password, data)) = data.split_first_chunk::<4>() else { return Err(BAD_LENGTH) };
    check_password(scale, password)?;

    if is_change(command) {
        if model.is_busy {
            return Err(NOT_IN_THIS_MODE);
        }
        if let InjectedFault::Refuse(code) = model.fault {
            return Err(code);
        }
        let reply = run_change(scale, model, command, data)?;
        model.committed = true;
        return Ok(reply);
    }
    run_query(scale, model, command, data)
}

fn check_password(scale: &mut EmulatedShtrihPrint, password: &[u8; 4]) -> Result<(), u8> {
    if scale.wrong_passwords >= WRONG_PASSWORDS_MAX {
        return Err(TOO_MANY_PASSWORDS);
    }
    if *password != scale.password {
        scale.wrong_passwords += 1;
        return Err(WRONG_PASSWORD);
    }
    scale.wrong_passwords = 0;
    Ok(())
}

fn is_known(command: u8) -> bool {
    let is_query = matches!(
        command,
        READ_WEIGHT
            | READ_WEIGHER
            | READ_ARTICLE_SHORT
            | READ_ARTICLE
            | READ_TEXT_LINE
            | READ_TOTAL
            | READ_COMMON_TOTALS
            | READ_HOT_KEY
            | ARTICLES_MAX
            | MESSAGES_MAX
            | MESSAGE_LINES
    );
    is_query || is_change(command) || SETTINGS.contains(&command)
}

fn is_change(command: u8) -> bool {
    let is_listed = matches!(
        command,
        LOCK_KEYBOARD
            | SET_PASSWORD
            | CLEAR_ARTICLES
            | CLEAR_TOTALS
            | SET_TIME
            | SET_DATE
            | TARE
            | WRITE_ARTICLE_SHORT
            | WRITE_ARTICLE
            | WRITE_TEXT_LINE
            | DELETE_ARTICLE
            | SET_HOT_KEY
    );
    is_listed || SETTINGS.contains(&command) && command % 2 == 1
}

fn run_change(
    scale: &mut EmulatedShtrihPrint,
    model: &mut EmulatedScaleState,
    command: u8,
    data: &[u8],
) -> CommandReply {
    match command {
        LOCK_KEYBOARD => exactly::<1>(data).map(drop)?,
        TARE => exactly::<0>(data).map(drop)?,
        SET_PASSWORD => scale.password = exactly(data)?,
        CLEAR_ARTICLES => {
            exactly::<0>(data)?;
            scale.clearing = Some(model.instant + model.settings.clear_time);
        }
        CLEAR_TOTALS => {
            exactly::<0>(data)?;
            model.totals.clear();
        }
        SET_TIME => model.set_time(exactly(data)?).ok_or(BAD_VALUE)?,
        SET_DATE => model.set_date(exactly(data)?).ok_or(BAD_VALUE)?,
        WRITE_ARTICLE_SHORT => {
            let record = exactly::<{ 2 + SHORT_ARTICLE_BYTES }>(data)?;
            store(scale, model, &record[..2], &[&record[2..], &[0; 3]].concat())?;
        }
        WRITE_ARTICLE => {
            let record = exactly::<{ 2 + ARTICLE_BYTES }>(data)?;
            store(scale, model, &record[..2], &record[2..])?;
        }
        WRITE_TEXT_LINE => {
            let record = exactly::<{ 3 + TEXT_LINE_BYTES }>(data)?;
            let address = text_address(&record[..3])?;
            let mut line = [0; TEXT_LINE_BYTES];
            line.copy_from_slice(&record[3..]);
            scale.texts.insert(address, line);
        }
        DELETE_ARTICLE => {
            let plu = plu(model, exactly(data)?)?;
            check(model.selected != Some(plu.into()), PLU_SELECTED)?;
            scale.articles.remove(&plu).ok_or(PLU_EMPTY)?;
        }
        SET_PREFIX => {
            let [kind, prefix] = exactly(data)?;
            *scale.prefixes.get_mut(usize::from(kind)).ok_or(BAD_VALUE)? = prefix;
        }
        SET_HOT_KEY => {
            let [key, function, a, b, c, d] = exactly(data)?;
            if key == 0 || key > 90 {
                return Err(BAD_VALUE);
            }
            if function == KEY_CALLS_PLU {
                model.hot_keys.insert(key.into(), u32::from_le_bytes([a, b, c, d]));
            } else {
                model.hot_keys.remove(&key.into());
            }
        }
        command => {
            let [value] = exactly(data)?;
            scale.settings.insert(command, value);
        }
    }
    Ok(Vec::new())
}

fn run_query(scale: &EmulatedShtrihPrint, model: &EmulatedScaleState, command: u8, data: &[u8]) -> CommandReply {
    let article = |data: &[u8]| -> Result<&[u8; ARTICLE_BYTES], u8> {
        scale.articles.get(&plu(model, exactly(data)?)?).ok_or(PLU_EMPTY)
    };
    Ok(match command {
        READ_ARTICLE => article(data)?.to_vec(),
        READ_ARTICLE_SHORT => {
            let record = article(data)?;
            let mut record = record[..SHORT_ARTICLE_BYTES].to_vec();
            // The short form does not tell pieces from weight.
            record[72] &= 0x7F;
            record
        }
        READ_TEXT_LINE => {
            let address = text_address(&exactly::<3>(data)?)?;
            scale.texts.get(&address).unwrap_or(&[b' '; TEXT_LINE_BYTES]).to_vec()
        }
        READ_TOTAL => read_total(scale, model, data)?,
        READ_COMMON_TOTALS => {
            exactly::<0>(data)?;
            let sum: Money = model.totals.values().filter_map(|total| total.sum).sum();
            [&[0; 8][..], &(sum.minor() as u32).to_le_bytes()].concat()
        }
        READ_WEIGHT => exactly::<0>(data).map(|_| model.grams.to_le_bytes().to_vec())?,
        READ_WEIGHER => {
            exactly::<0>(data)?;
            let [low, high] = model.grams.to_le_bytes();
            vec![WEIGHER_AT_REST, low, high, 0, 0, 0]
        }
        READ_PREFIXES => exactly::<0>(data).map(|_| scale.prefixes.to_vec())?,
        READ_HOT_KEY => {
            let [key] = exactly(data)?;
            match model.hot_keys.get(&key.into()) {
                Some(plu) => [&[KEY_CALLS_PLU][..], &plu.to_le_bytes()].concat(),
                None => vec![0xFF, 0, 0, 0, 0],
            }
        }
        ARTICLES_MAX => exactly::<0>(data).map(|_| articles_max(model).to_le_bytes().to_vec())?,
        MESSAGES_MAX => exactly::<0>(data).map(|_| TEXTS_MAX.to_le_bytes().to_vec())?,
        MESSAGE_LINES => exactly::<0>(data).map(|_| vec![TEXT_LINES])?,
        command => exactly::<0>(data).map(|_| vec![scale.settings.get(&(command + 1)).copied().unwrap_or(0)])?,
    })
}

fn read_total(scale: &EmulatedShtrihPrint, model: &EmulatedScaleState, data: &[u8]) -> CommandReply {
    let plu = u32::from(plu(model, exactly(data)?)?);
    let total = model.totals.get(&plu);
    let is_piece = scale.item(plu).is_some_and(|item| item.unit == ItemUnit::Piece);
    let thousandths = total.map_or(0, |total| total.quantity.thousandths());
    let quantity = if is_piece { thousandths / 1000 } else { thousandths };
    let sum = total.and_then(|total| total.sum).unwrap_or(Money::ZERO);

    let mut bytes = (sum.minor() as u32).to_le_bytes().to_vec();
    bytes.extend((quantity as u32).to_le_bytes());
    bytes.extend((total.map_or(0, |total| total.labels) as u16).to_le_bytes());
    Ok(bytes)
}

fn store(scale: &mut EmulatedShtrihPrint, model: &EmulatedScaleState, number: &[u8], record: &[u8]) -> Result<(), u8> {
    let number = plu(model, exactly(number)?)?;
    let record: [u8; ARTICLE_BYTES] = exactly(record)?;
    if model.fault == InjectedFault::MemoryFull && !scale.articles.contains_key(&number) {
        return Err(BAD_PLU);
    }
    let (item, message) = record::article(number.into(), &record).ok_or(BAD_LENGTH)?;
    check(model.selected != Some(number.into()), PLU_SELECTED)?;
    check((1..=CODE_MAX).contains(&item.code), BAD_CODE)?;
    check((0..=PRICE_MAX).contains(&item.price.minor()), BAD_PRICE)?;
    check(item.shelf_life_days <= FOUR_DIGITS_MAX, BAD_SHELF_LIFE)?;
    check(item.group <= FOUR_DIGITS_MAX, BAD_GROUP)?;
    check(message <= TEXTS_MAX, BAD_MESSAGE)?;
    scale.articles.insert(number, record);
    Ok(())
}

fn check(good: bool, error: u8) -> Result<(), u8> {
    if good { Ok(()) } else { Err(error) }
}

fn plu(model: &EmulatedScaleState, number: [u8; 2]) -> Result<u16, u8> {
    let number = u16::from_le_bytes(number);
    if (1..=articles_max(model)).contains(&number) { Ok(number) } else { Err(BAD_PLU) }
}

fn articles_max(model: &EmulatedScaleState) -> u16 {
    u16::try_from(model.settings.items_max).unwrap_or(u16::MAX)
}

fn text_address(address: &[u8]) -> Result<(u16, u8), u8> {
    let [low, high, line] = exactly(address)?;
    let message = u16::from_le_bytes([low, high]);
    if !(1..=TEXTS_MAX).contains(&message) {
        return Err(BAD_MESSAGE);
    }
    if (1..=TEXT_LINES).contains(&line) { Ok((message, line)) } else { Err(BAD_LINE) }
}

fn exactly<const N: usize>(data: &[u8]) -> Result<[u8; N], u8> {
    data.try_into().map_err(|_| BAD_LENGTH)
}

fn mode(scale: &EmulatedShtrihPrint, model: &EmulatedScaleState) -> Vec<u8> {
    let mode = if model.is_busy { MODE_MENU } else { 0 };
    [&mode.to_le_bytes()[..], &[u8::from(scale.clearing.is_some())]].concat()
}

fn state(scale: &EmulatedShtrihPrint, model: &EmulatedScaleState) -> Vec<u8> {
    let clock = model.clock();
    let has_paper = model.fault != InjectedFault::PaperOut;
    let mut state = b"45\0\0\x01\x06\x0C".to_vec();
    state.extend(articles_max(model).to_le_bytes());
    state.extend(TEXTS_MAX.to_le_bytes());
    // 15 kg by 2 and 5 g, scale number 1.
    state.extend([TEXT_LINES, 15, 0b110, 1]);
    state.extend((model.label_number as u16).to_le_bytes());
    state.extend(mode(scale, model));
    state.push(0);
    state.extend([clock.day() as u8, clock.month() as u8, (clock.year() % 100) as u8]);
    state.extend([clock.hour() as u8, clock.minute() as u8, clock.second() as u8]);
    // Date DD MM YY, 24 hours, Russian, two decimals, no packing, sound, printing on, from 20 g.
    state.extend([0, 1, 0, 2, 0, 1, 1, 20, 0]);
    state.push(if has_paper { PAPER_AND_LABEL } else { 0 });
    state.push(WEIGHER_AT_REST);
    state.extend(model.grams.to_le_bytes());
    state.resize(record::STATE_BYTES - 1, 0);
    state.push(1);
    state
}
