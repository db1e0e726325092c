//! The program of the head office.

use std::process::ExitCode;

use hq_node::commands::OfficeCommand;
use program::commands::Commands;

/// The system's allocator never releases the 19 MiB that each thread once needed to check a password.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let mut commands = vec![Commands::of::<OfficeCommand>()];
    commands.extend(hq_node::features::all().into_iter().filter_map(|feature| feature.commands));
    program::commands::main("hq-node", "The head office of a chain of shops", &commands, std::env::args_os())
}
