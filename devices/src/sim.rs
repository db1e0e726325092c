//! Simulators: they speak the bytes of the real device over TCP, a pseudo-terminal or memory.
//!
//! A simulator is a pure state machine (bytes and the time in, bytes out) inside a thin shell that moves the bytes. It
//! can be given faults, so a test or a demonstration can show what happens when paper runs out or an answer is lost.
//!
//! The emulator of a fiscal or label-scale protocol lives beside its driver; only what they share is here.

pub mod cd5220;
pub mod control;
pub mod emulator;
pub mod escpos;
pub mod fault;
pub mod label_scale;
pub mod listen;
pub mod scale;
pub mod zvt;

mod journal;
mod link;
pub(crate) mod register;

// The registrar that demos, training mode and tests of the till use.
pub use crate::fiscal::shtrih::emulator as shtrih;
pub use register::EmulatorSettings;
