## The floor
tap-tables = Tables
tap-orders = Orders
tap-kitchen = Kitchen
tap-shop = Shop
tap-not-printed = Tickets not printed: { $value }
tap-rooms = Rooms
tap-mine = Mine
tap-table = Table { $value }
tap-seats = { $value ->
    [one] { $value } seat
   *[other] { $value } seats
  }
tap-guests = { $value ->
    [one] { $value } guest
   *[other] { $value } guests
  }
tap-minutes = { $minutes } min
tap-hours = { $hours } h { $minutes } min
tap-needs-you = Needs you
tap-urgent-first = Most urgent first
tap-nobody-waits = Nobody is waiting
tap-without-table = Takeaway and tabs
tap-open-orders = Open orders: { $value }
tap-due = Due at { $value }
tap-tab = Bar tab
tap-takeaway = Takeaway
table-free = Free
table-seated = No order yet
table-ordered = Ordered
table-held = Course held
tap-held-for = Course { $course } for { $minutes } min
table-ready = Food ready
table-billed = Bill printed

## The kitchen's signs
sign-no-ticket = No ticket
sign-ready = Ready
sign-has = Kitchen has it
sign-probably = Sent, no proof
sign-held = Held
sign-on-its-way = Sending
sign-new = Not sent
sign-discarded = Ticket discarded
sign-lacks = Not printed
tap-print-again = Print again
tap-discard = Discard ticket

## The menu and the check
tap-find = Find a dish
tap-nothing-found = No dish has that name.
tap-more-dishes = Search for the other dishes.
tap-sections = Groups
tap-other = Other
tap-not-now = Not at this hour
tap-next-seat = Seat of the next dishes
tap-seat = Seat
tap-seat-number = Seat { $number }
tap-shared = Shared
tap-add-guest = Add a guest
tap-check = Check
tap-empty-check = Nothing is ordered yet.
tap-course-number = Course { $value }
tap-fire = Fire course { $value }
tap-allergy = Allergy
tap-fewer = One fewer: { $value }
tap-one-more = One more: { $value }
tap-change = Change
tap-remove = Remove
tap-line-more = More…
tap-other-actions = Other actions
tap-add-dishes = Add dishes
tap-split = Split
tap-bill = Bill
tap-total = Total
tap-send = { $value ->
    [one] Send { $value } dish
   *[other] Send { $value } dishes
  }
tap-pay = Pay

## Sheets
tap-close = Close
tap-back = Back
tap-ok = OK
tap-portion = Portion
tap-whole = Whole
tap-half = Half
tap-choose = Choose: { $value }
tap-add = Add
tap-save = Save
tap-changes-portions = Portions that change: { $value }
tap-none = None
tap-no-limit = No limit
tap-who-shares = Who shares one portion?

## Splitting and paying
tap-back-to-check = Back to the check
tap-all = All
tap-by-seat = By seat
tap-by-line = By line
tap-equally = Equally
tap-whole-check = The whole check
tap-part = Part { $number } of { $parts }
tap-paid = Paid
tap-paying-now = Paying now
tap-to-pay = To pay
tap-left-to-pay = Left to pay
tap-print-bill = Print this bill
tap-pay-next = Pay this next
tap-move-hint = Tap a line to move it to another check, or to share it.
tap-tip-for = Add a tip by card for { $value }?
tap-no-tip = No tip
tap-cash = Cash or other
tap-card = Card
tap-card-taken = Paid by card
tap-online-order = Online order to accept
tap-expected = Expected
tap-hand-over = Hand over (already paid)
tap-to-hand-over = Hand over
split-prepaid = Already paid
## A counter
counter-eat-in = Eat in
counter-take-away = Take away
counter-order = Order { $value }
counter-card = Pay by card
counter-cash = { $value } cash
counter-other-ways = Other ways
counter-tip-asked = The guest is choosing a tip on the display.
counter-paid = Order { $number } is paid and sent.
counter-paid-change = Change: { $change }. Order { $number } is paid and sent.
guest-number = Thank you. Your number is
guest-change = Your change is { $value }
guest-tip = Would you like to add a tip?
## A waiter's own page
tap-my-shift = My shift
shift-tabs-and-tips = Tabs and tips
shift-cash-up = Cash-up
shift-new-tab = New tab
shift-tabs = Open tabs on cards
shift-waiting = Paid, waiting for the tip
shift-entered = Tips that can be changed until the shift closes
shift-settled = Settled: a tip can only be refunded
shift-nothing-held = This till holds no card now.
shift-choose = Choose a tab or a slip.
shift-erase = Erase
card-since = Since { $value }
card-open = Open
card-unwanted = Its tab has ended
card-to-release = To release
card-pay-part = Pay a part
slip-number = Receipt { $value }
slip-tip = Tip on the slip
slip-total = Total with tip
slip-percent = Tip, { $value }% before tax
slip-save = Save tip
slip-print = Print the slip
shift-sales = Sales
shift-tips = Tips
shift-payments = Payments
shift-dishes = Dishes, less refunds
shift-service = Service charges
shift-sales-total = Total, before added tax
shift-cards = Cards, without tips
shift-cash = Cash, less refunds
shift-other-tenders = Other ways
shift-taken = Taken
shift-card-tips = Tips on cards
shift-cash-tips = Tips in cash
shift-to-pool = To the tip pool
shift-own-tips = Your tips on cards
shift-earned = Earned
shift-hand-in = To hand in
shift-you-owe = You owe the house
shift-house-owes = The house owes you
shift-orders = Orders today: { $value }
shift-still-open = Still open, or without a tip: { $value }
shift-all-closed = All your orders are closed, and all tips are entered.
shift-unsent = The latest receipts are still on their way. Tap Cash-up again.
shift-reading = Adding up…
shift-unreachable = The cash-up needs the server, which does not answer.
shift-print = Print the cash-up
