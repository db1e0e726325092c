//! The kit of a till's screens: keys, scans, the view-model, and its view in a terminal.
//!
//! A screen takes [`input`] and fills a [`model`]. Both are plain data, so a screen can have more than one view. Only
//! [`draw`], [`display`] and [`events`] know the terminal. A product adds a screen of its own through [`plugin`],
//! and its touch pages through [`touch`].
//!
//! Must never: know a feature, or keep the state of a screen in a view.

pub mod display;
pub mod draw;
pub mod entry;
pub mod events;
pub mod formats;
pub mod input;
pub mod key;
pub mod key_names;
pub mod layout;
pub mod model;
pub mod navigation;
pub mod plugin;
pub mod tap;
pub mod touch;
pub mod wedge;
