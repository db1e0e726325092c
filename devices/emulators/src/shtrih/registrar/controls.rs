//! The rest of the simulated registrar: printing, drawer, tables, clock, X report.

use chrono::{NaiveDate, NaiveTime, Timelike};
use devices::text;

use super::{ParameterReader, Registrar, Roll, ShtrihErrorCode, TableCell, code, opcode};

/// The only table with named fields: device settings, one byte each except the last, which is text.
const SETTINGS_TABLE: u8 = 1;
const SETTINGS_NAME: &str = "ТИП И РЕЖИМ КАССЫ";
const TEXT_FIELD: u8 = 10;
/// The text table, one line per row. Its last four rows, where set, are the receipt header.
const TEXTS_TABLE: u8 = 4;
const TEXT_ROWS: u16 = 14;
const HEADER_ROWS: std::ops::RangeInclusive<u16> = 11..=TEXT_ROWS;
/// The longest value of a table.
const FIELD_BYTES_MAX: u8 = 40;
/// Tables and rows that accept a value; a real device has about as many, and they limit the memory.
const TABLES_MAX: u8 = 30;
const ROWS_MAX: u16 = 200;
/// Font 1: 576 dots a line, a character of 12 by 24, one font.
const FONT: [u8; 5] = [0x40, 0x02, 12, 24, 1];

impl Registrar {
    pub(super) fn answer_service(
        &mut self,
        command: u16,
        mut input: ParameterReader<'_>,
        out: &mut Vec<u8>,
    ) -> Result<(), ShtrihErrorCode> {
        match command {
            opcode::FACTORY_RESET => {}
            // These commands read or change the settings, the tables and the clock.
            0x14 | 0x1E..=0x24 | 0x26 | 0x27 | 0x2D | 0x2E => {
                self.administrator(&mut input)?;
                self.set_up(command, &mut input, out)?;
            }
            // Every report that leaves the shift open is printed as the X report.
            0x2C | 0x40 | 0x42..=0x45 => {
                out.push(self.administrator(&mut input)?);
                self.check_no_receipt()?;
                self.register.report_x();
            }
            opcode::PRINT_LINE | opcode::PRINT_LINE_IN_FONT => {
                out.push(self.operator(&mut input)?);
                input.bytes(if command == opcode::PRINT_LINE { 1 } else { 2 })?;
                self.register.print(text::printed(input.remainder()));
            }
            opcode::PRINT_TITLE => {
                out.push(self.operator(&mut input)?);
                self.register.print(text::printed(input.bytes(30)?));
                input.short()?;
                out.extend_from_slice(&self.register.memory.running.to_le_bytes());
            }
            opcode::OPEN_DRAWER => {
                out.push(self.operator(&mut input)?);
                input.byte()?;
                self.register.drawer_openings = self.register.drawer_openings.wrapping_add(1);
            }
            opcode::CONTINUE_PRINT => {
                out.push(self.operator(&mut input)?);
                if self.roll == Roll::Loaded {
                    self.roll = Roll::Fine;
                }
            }
            // Paper, cutter, graphics and bar codes leave no trace in the simulated roll.
            0x13 | 0x19 | 0x25 | 0x29 | 0x2B | 0x52..=0x54 | 0xC0..=0xC5 | 0xCB | 0xDD | 0xDE | 0xE1..=0xE3 => {
                out.push(self.operator(&mut input)?);
                input.remainder();
            }
            _ => return Err(code::UNKNOWN_COMMAND),
        }
        input.end()
    }

    pub(super) fn print_header(&mut self) {
        for row in HEADER_ROWS {
            let Some(value) = self.tables.get(&TableCell { table: TEXTS_TABLE, row, field: 1 }) else { continue };
            let line = text::printed(value);
            if !line.is_empty() {
                self.register.print(line);
            }
        }
    }

    fn set_up(
        &mut self,
        command: u16,
        input: &mut ParameterReader<'_>,
        out: &mut Vec<u8>,
    ) -> Result<(), ShtrihErrorCode> {
        match command {
            opcode::WRITE_TABLE => {
                let cell = read_cell(input)?;
                let value = input.remainder();
                if !(1..=usize::from(FIELD_BYTES_MAX)).contains(&value.len()) {
                    return Err(code::BAD_LENGTH);
                }
                self.tables.insert(cell, value.to_vec());
            }
            opcode::READ_TABLE => match self.tables.get(&read_cell(input)?) {
                Some(value) => out.extend_from_slice(value),
                None => out.push(0),
            },
            opcode::SET_TIME => {
                let time = read_time(input)?;
                let current = self.register.clock().time().with_nanosecond(0).expect("zero nanoseconds is valid");
                self.register.clock_offset += time - current;
            }
            opcode::SET_DATE => self.unconfirmed_date = Some(read_date(input)?),
            opcode::CONFIRM_DATE => {
                let date = read_date(input)?;
                if self.unconfirmed_date.take_if(|waiting| *waiting == date).is_none() {
                    return Err(code::DATE_DIFFERS);
                }
                self.register.clock_offset += date - self.register.clock().date();
            }
            opcode::RESET_TABLES => self.tables.clear(),
            opcode::DESCRIBE_FONT => {
                input.byte()?;
                out.extend(FONT);
            }
            opcode::DESCRIBE_TABLE => {
                let (name, rows, fields) = match input.byte()? {
                    SETTINGS_TABLE => (SETTINGS_NAME, 1, TEXT_FIELD),
                    TEXTS_TABLE => ("ТЕКСТ В ЧЕКЕ", TEXT_ROWS, 1),
                    _ => return Err(code::NO_TABLE),
                };
                text::put_padded(name, 40, out);
                out.extend_from_slice(&rows.to_le_bytes());
                out.push(fields);
            }
            opcode::DESCRIBE_FIELD => {
                let field = match (input.byte()?, input.byte()?) {
                    (SETTINGS_TABLE, field) => field,
                    (TEXTS_TABLE, 1) => TEXT_FIELD,
                    _ => return Err(code::NO_TABLE),
                };
                put_field(field, out)?;
            }
            // The speed of a simulated line and the general reset change nothing.
            _ => {
                input.remainder();
            }
        }
        Ok(())
    }
}

/// Name, type (0 number, 1 text), size, least and largest value.
fn put_field(field: u8, out: &mut Vec<u8>) -> Result<(), ShtrihErrorCode> {
    match field {
        TEXT_FIELD => {
            text::put_padded("ЗАГОЛОВОК", 40, out);
            out.extend([1, FIELD_BYTES_MAX]);
            out.resize(out.len() + usize::from(FIELD_BYTES_MAX), 0);
            out.resize(out.len() + usize::from(FIELD_BYTES_MAX), 0xFF);
        }
        1..TEXT_FIELD => {
            text::put_padded(&format!("НАСТРОЙКА {field}"), 40, out);
            out.extend([0, 1, 0, 99]);
        }
        _ => return Err(code::NO_TABLE),
    }
    Ok(())
}

/// Reads the address of a value in the tables.
fn read_cell(input: &mut ParameterReader<'_>) -> Result<TableCell, ShtrihErrorCode> {
    let table = input.byte()?;
    let row = input.short()?;
    let field = input.byte()?;
    let exists = (1..=TABLES_MAX).contains(&table) && (1..=ROWS_MAX).contains(&row) && field > 0;
    if exists { Ok(TableCell { table, row, field }) } else { Err(code::NO_TABLE) }
}

fn read_time(input: &mut ParameterReader<'_>) -> Result<NaiveTime, ShtrihErrorCode> {
    let hour = input.byte()?;
    let minute = input.byte()?;
    let second = input.byte()?;
    NaiveTime::from_hms_opt(hour.into(), minute.into(), second.into()).ok_or(code::BAD_VALUE)
}

fn read_date(input: &mut ParameterReader<'_>) -> Result<NaiveDate, ShtrihErrorCode> {
    let day = input.byte()?;
    let month = input.byte()?;
    let year = input.byte()?;
    NaiveDate::from_ymd_opt(2000 + i32::from(year), month.into(), day.into()).ok_or(code::BAD_DATE)
}
