//! The limit on open files. Each link and each live page takes one.

use nix::sys::resource::{Resource, getrlimit, setrlimit};

/// Raise the soft limit to the hard one. Services start with 1,024, too few for a large chain.
pub fn allow_all() {
    let raised = getrlimit(Resource::RLIMIT_NOFILE).and_then(|(soft, hard)| {
        setrlimit(Resource::RLIMIT_NOFILE, hard, hard)?;
        Ok((soft, hard))
    });
    match raised {
        Ok((soft, hard)) => tracing::debug!(soft, hard, "open files are limited by the system alone"),
        Err(error) => tracing::warn!(%error, "the limit on open files could not be raised"),
    }
}
