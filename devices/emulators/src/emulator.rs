//! Any simulated device as a trait object, so that the `emulator` program can pick one from a list of protocols.

use std::io;
use std::net::SocketAddr;
use std::path::Path;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;

use super::control::{self, ControlError, Controllable};
use super::listen::{DeviceListener, Emulated, listen_pty, listen_tcp};

/// The bound address of a control port, and the future that serves it until it fails.
pub type ControlPort = (SocketAddr, BoxFuture<'static, io::Error>);

/// The dyn-compatible form of [`Emulated`] and [`Controllable`]. Every device that has both implements it.
pub trait Emulator: Send + Sync {
    /// `None` if the device does not use datagrams.
    fn udp(&self, address: SocketAddr) -> BoxFuture<'_, io::Result<Option<DeviceListener>>>;
    fn tcp(&self, address: SocketAddr) -> BoxFuture<'_, io::Result<DeviceListener>>;
    fn pty(&self, link: &Path) -> io::Result<DeviceListener>;
    fn control(&self, address: SocketAddr) -> BoxFuture<'_, io::Result<ControlPort>>;
    /// Set a fault given as text, such as `slow 5s`.
    fn inject(&self, fault: &str) -> Result<(), ControlError>;
}

impl<D: Emulated + Controllable> Emulator for D {
    fn udp(&self, address: SocketAddr) -> BoxFuture<'_, io::Result<Option<DeviceListener>>> {
        self.listen_datagrams(address).boxed()
    }

    fn tcp(&self, address: SocketAddr) -> BoxFuture<'_, io::Result<DeviceListener>> {
        listen_tcp(self, address).boxed()
    }

    fn pty(&self, link: &Path) -> io::Result<DeviceListener> {
        listen_pty(self, Some(link))
    }

    fn control(&self, address: SocketAddr) -> BoxFuture<'_, io::Result<ControlPort>> {
        async move { control::listen(self.clone(), address).await.map(|(bound, work)| (bound, work.boxed())) }.boxed()
    }

    fn inject(&self, fault: &str) -> Result<(), ControlError> {
        self.run_control("fault", fault).ok_or(ControlError::NoFaults)?.map(drop)
    }
}
