## Business days of a store
days-menu = Business days
days-note = Close a day after its tills have closed their shifts. An offline till does not hold it up: its receipts are posted to their own day when they arrive, and are listed here as a correction.
days-close = Close the day
days-close-sure = A closed day cannot be reopened. Close it?
days-tills-unknown = The state of the tills is unknown: try again in a moment.
days-all-closed = Every day is closed.
days-done = Business day { $day } is closed.
days-closed-already = Business day { $day } is closed already.
days-not-begun = Business day { $day } has not begun.
days-long-ago = { $given } was more than twenty years ago: check the year.
days-shift-open = Till { $till } has a shift of { $day } open: close it there first, or switch the till off.
days-till-sending = Till { $till } is still sending what it sold: try again in a moment.
days-caption = Closed days, newest first
days-empty = No closed days yet.
days-closed = Closed
days-closed-by = By
days-tills-reported = Tills reported
days-all-tills = all
days-without-tills = missing: { $tills }
days-net = Net at closing
days-corrected-by = Correction

## What came to a day after it was closed
corrections-caption = Corrections of closed days
corrections-empty = No corrections.
corrections-at-closing = At closing
days-reported = reported
days-not-reported = not reported
corrections-receipts-then = Receipts at closing
corrections-receipts-now = Receipts now
corrections-net-then = Net at closing
corrections-net-now = Net now
corrections-difference = Difference
