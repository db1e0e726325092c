## Kinds of receipt
word-sale = Sale
word-return = Return
word-cancelled = Cancelled
word-parked = Parked
word-yes = Yes

## Ways to pay, and a rate
word-cash = Cash
word-card = Card
word-gift = Gift card
word-credit = Credit
word-points = Points
word-qr = QR code
word-prepaid = Prepaid
word-exchange = Exchange
word-none = None

## Cash of a shift
word-float = Float
word-loan = Loan
word-pickup = Pickup
word-paid-in = Paid in
word-paid-out = Paid out
word-counted = Counted
word-not-counted = Not counted
word-over-short = Over or short

## A shift against its receipts
word-ok = OK
word-missing = Missing

## What loss prevention looks at
word-approved = Approved
word-drawer-opened = Drawer opened
word-reprinted = Reprinted
word-declined = Declined
word-locked = Locked
word-unlocked = Unlocked
word-pin-blocked = PIN blocked
word-training-began = Training started
word-training-ended = Training ended
word-conflict-settled = Conflict settled
word-old-label = Old label
word-receipt-missing = Receipt missing
word-tender-corrected = Payment corrected
word-vat-rate-missing = VAT rate missing on the fiscal device
word-journal-broken = The till's journal was tampered with
word-transfer-short = Goods did not arrive
word-delivery-unposted = Goods receipt was not posted
word-clock-wrong = Wrong clock at the till

## What it was about
word-age = Age
word-break = Break
word-drawer = Drawer
word-made = Issued
word-not-made = Not issued
word-open-shift = Open shift
word-close-shift = Close shift
word-close-with-difference = Close with difference
word-see-expected-cash = See expected cash
word-move-cash = Move cash
word-open-drawer = Open drawer
word-void-lines = Void lines
word-cancel-receipt = Cancel receipt
word-discount = Discount
word-enter-price = Enter price
word-change-price = Change price
word-return-by-receipt = Return by receipt
word-return-without-receipt = Return without receipt
word-refund-in-cash = Refund in cash
word-return-by-fiscal-code = Return by fiscal code
word-sell-on-credit = Sell on credit
word-exempt-from-tax = Sell without tax
word-give-over-limit = Give over limit
word-reprint = Reprint
word-train = Training mode
word-resolve-conflict = Resolve conflict
word-approve = Approve

## Statuses of an actor, and orders to it
word-waiting = waiting
word-starting = starting
word-running = running
word-busy = busy
word-stuck = stuck
word-paused = paused
word-restarting = restarting
word-stopped = stopped
word-failed = failed
word-restart = restart
word-pause = pause
word-stop = stop
word-resume = resume
word-start = start
word-self-checkout = Self-checkout
word-archived = Archived
word-unarchived = Taken from the archive
