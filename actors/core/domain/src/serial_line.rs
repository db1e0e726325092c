//! Says which serial lines a page may name for a device.

/// A number follows each of these.
const NUMBERED_LINES: [&str; 4] = ["/dev/ttyS", "/dev/ttyUSB", "/dev/ttyACM", "/dev/ttyAMA"];
/// These folders have names that stay the same when an adapter is plugged in again.
const LINK_FOLDERS: [&str; 2] = ["/dev/serial/by-id/", "/dev/serial/by-path/"];

/// Tells whether Linux offers a serial adapter under such a path, so that it cannot be a file or somebody's console.
pub fn is_adapter(path: &str) -> bool {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let is_name = |text: &str| text.starts_with(char::is_alphanumeric) && !text.contains(['/', '?']);
    let is_numbered = NUMBERED_LINES.iter().filter_map(|start| path.strip_prefix(start)).any(is_number);
    is_numbered || LINK_FOLDERS.iter().filter_map(|folder| path.strip_prefix(folder)).any(is_name)
}
