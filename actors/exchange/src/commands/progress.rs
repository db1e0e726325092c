//! Progress on standard error: a bar in a terminal, otherwise a line every few seconds.

use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};

const DRAW_INTERVAL: Duration = Duration::from_millis(200);
const DRAWS_PER_LINE: u64 = 10;

/// Begin a stage that has `total` steps, if that is known.
pub(super) fn stage(bar: &ProgressBar, what: String, total: Option<u64>) {
    let template = if total.is_some() { "{msg} {wide_bar} {percent}%" } else { "{spinner} {msg}: {human_pos}" };
    bar.set_style(ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar()));
    bar.set_length(total.unwrap_or(0));
    bar.reset();
    bar.set_message(what);
}

/// Show `bar` while `work` runs. `refresh` may move it before each drawing.
pub(super) async fn show<T>(bar: &ProgressBar, refresh: impl Fn(), work: impl Future<Output = T>) -> T {
    let mut work = std::pin::pin!(work);
    let mut draws = 0_u64;
    loop {
        if let Ok(done) = tokio::time::timeout(DRAW_INTERVAL, &mut work).await {
            bar.finish_and_clear();
            return done;
        }
        refresh();
        bar.tick();
        draws += 1;
        if bar.is_hidden() && draws.is_multiple_of(DRAWS_PER_LINE) {
            match bar.length().and_then(|total| (bar.position() * 100).checked_div(total)) {
                Some(percent) => eprintln!("{}: {percent}%", bar.message()),
                None => eprintln!("{}: {}", bar.message(), bar.position()),
            }
        }
    }
}
