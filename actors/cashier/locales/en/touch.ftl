# The texts of the touch screens.

## Pairing
role-till = Till
role-display = Customer's display
role-self-checkout = Self-checkout
role-attendant = Attendant
pair-title = Pair this screen
pair-hint = Get a code on the till's page under “Stores and tills”, or with the command store-node screen pair.
pair-code = Pairing code
pair-button = Pair
pair-wrong = This code is wrong, used or too old. Get a new one.
pair-wait = Too many wrong codes were tried. Wait { $n } s.
trust-title = Trust this till
trust-why = Install the till's certificate once. The browser then stops warning, and can install the till as an app.
trust-download = Download the certificate
trust-how = On Android, install it as a CA certificate in the security settings. On an iPad, install the profile, and turn it on under Certificate Trust Settings. Compare its fingerprint with that of store-node screen list.

## The connection
tap-offline = Not connected to the till
tap-offline-hint = The receipt is safe in the till. This screen connects again by itself: check the Wi-Fi. Do not scan, and do not take money twice.
tap-input-lost = The last scan or tap may not have reached the till. Check the receipt.
tap-taken = Another screen has this till
tap-taken-hint = One screen controls a till at a time. The open receipt comes along.
tap-take-over = Use this screen
tap-camera = Scan with the camera
tap-no-camera = The camera cannot be used. Allow it in the browser, and open the till by an https address.

## The sale
tap-till = Till { $n }
tap-sale = Sale
tap-parked = Parked
tap-returns = Returns
tap-more = More
tap-self-service = Back to self-checkout
tap-online = Online
tap-no-server = No server: keep selling
tap-unsettled = A card payment is parked
tap-training = Training: nothing of this is real
tap-search = Scan, or search by name or code
tap-keypad = Keypad
tap-keyboard = Keyboard
tap-space = Space
tap-erase = Delete the last character
tap-clear = Clear
tap-times = × Quantity
tap-enter = Enter
tap-groups = Groups
tap-favourites = Favourites
tap-ungrouped = Other goods
tap-no-tiles = There are no goods to show here yet.
tap-more-tiles = This group has more goods. Scan them, or search.
tap-in-sale = in the sale
tap-per = per { $unit }
tap-each = { $price } each
tap-cancel-sale = Cancel sale
tap-park = Park
tap-coupon = Coupon
tap-discount = Discount
tap-details = Details
tap-remove = Remove
tap-fewer = One fewer: { $name }
tap-one-more = One more: { $name }
tap-repeat = The last item once more
tap-percent = { $n }%
tap-whole-receipt = The whole receipt
tap-find-by-name = Find by name
tap-dismiss = Dismiss
tap-receipt = Receipt
tap-lines = Lines
tap-add-customer = Add a customer
tap-points = { $points } points
tap-points-stale = { $points } points, not confirmed
tap-earns = Earns { $points }
tap-items = { $n ->
    [one] { $n } item
   *[other] { $n } items
}
tap-savings = Savings
tap-tax-included = Tax included
tap-taken-back = Taken back
tap-total = Total
tap-pay = Pay
tap-refund = Refund

## The payment
tap-back-to-sale = Back to the sale
tap-left-to-pay = Left to pay
tap-to-give-back = To give back
tap-cash = Cash
tap-exact = Exact
tap-change-of = Change { $amount }
tap-amount-keyed = Cash given, or a part
tap-change-due = Change due
tap-amount = { $amount }
tap-card-send = Send { $amount } to the terminal
tap-card-vouch = Tap when your terminal has approved { $amount }
tap-points-up-to = Up to { $points }
tap-change-to-points = Change as points
tap-split = Split the payment
tap-split-in = In { $n }
tap-undo = Undo
tap-print = Print
tap-copy = Print a copy
tap-mail = Email
tap-qr = QR code
tap-no-receipt = None
tap-qr-label = The receipt as a QR code
tap-qr-more = … and further goods
tap-take-cash = Take cash
tap-give-cash = Give back in cash
tap-card-wait = Waiting for the card
tap-card-hint = Ask the customer to use the terminal
tap-on-terminal = On the terminal
tap-card-cancel = Cancel on the terminal
tap-paid = Paid
tap-refunded = Refunded
tap-give-change = Give change
tap-next-sale = Next sale

## The buttons of sheets
tap-back = Back
tap-close = Close
tap-next = Next
tap-done = Done
tap-ok = OK
tap-yes = Yes
tap-no = No
tap-no-change = No, change it
tap-yes-right = Yes, it is right
tap-other-operator = Another operator
tap-to-sum = To the sum
tap-weigh = Weigh
tap-ask-again = Ask again
tap-by-slip = Go by the slip
tap-park-sale = Park the sale
tap-try-again = Try again
tap-by-printout = Go by the printout
tap-take-out = Take out a line
tap-close-uncounted = Close without a count
tap-recount = Count again
tap-close-shift = Close the shift
tap-all = Everything
tap-exchange = Exchange
tap-in-cash = All in cash
tap-as-paid = As it was paid
tap-back-left = { $left } can come back; paid { $paid }

## For customers
tap-welcome = Welcome
tap-till-closed = This till is closed
tap-to-pay-for = { $n ->
    [one] To pay for { $n } item
   *[other] To pay for { $n } items
}
tap-use-terminal = Please use the terminal
tap-you-get = You get back
tap-your-change = Your change
tap-you-save = You save { $amount }
tap-hello = Hello, { $name }
tap-you-earn = You earn { $points } points today
tap-thanks = Thank you
tap-thanks-hint = You have paid. Please take your shopping and your receipt.
tap-scan-first = Scan your first item
tap-scan-next = Scan your next item
tap-no-barcode = No barcode? Find it with the pictures below. Cards only.
tap-cards-only = This till takes cards only.
tap-find-item = Choose your item. Put it on the scale first if it is sold by weight.
tap-remove-item = Remove { $name }
tap-not-added = An item was not added. Put it aside, or ask for help.
tap-awaits-age = Waiting for an age check
tap-help = Help
tap-no-help = Never mind
tap-help-coming = Help is on the way
tap-call-age = We need to check your age. You can keep scanning.
tap-call-void = An attendant will remove { $name }. You can keep scanning.
tap-call-help = Please wait for an attendant.
tap-stuck = Please wait for an attendant, and do not pay again.
tap-closed-hint = Please use another till.
tap-closed-no-terminal = It has no card terminal. Please use another till.
tap-still-there = Are you still there?
tap-still-there-hint = If not, this shopping is cancelled in half a minute.
tap-still-here = Yes, go on

## For the attendant
tap-staff = Staff
tap-task-age = Is { $years } or older
tap-task-too-young = Too young: remove the goods
tap-task-dismiss = Change nothing
tap-task-take-over = Open the cashier's screen
tap-asks-void = The customer wants to remove { $name }.
tap-go-to-till = The customer needs you at the till.
tap-no-kiosks = No self-checkout is open on this machine.
tap-state-calls = Calls you
tap-state-staffed = With staff
tap-state-closed = Closed
tap-state-free = Free
tap-state-busy = In use

## These stand in for the terminal's texts that name keys. An empty one leaves its row out.
touch-lead-buyer = Fill in what the buyer asks for, and leave the rest empty.
touch-lead-gift = Scan the gift card, or key its number.
touch-lead-points = How many points to use? To change the receipt afterwards, undo them.
touch-lead-buy-back = Scan the bottle, or key its code.
touch-lead-find-order = Scan the slip, or key a number, a name or a phone. Leave it empty to list the open orders.
touch-menu-return-no-receipt = Without a receipt, or back to selling
touch-asks-quantity = Key the weight: 350 g is 0.350.
touch-asks-weight = Key the weight.
touch-asks-pin = Let the customer key the PIN.
touch-ask-weight-grams = If you meant grams, key { $number }.
touch-waiting-do-2 = 2. Then try again. Nothing is printed twice.
touch-waiting-do-t = { "" }
touch-waiting-do-9 = { "" }
touch-waiting-do-s = { "" }
touch-terminal-do-r = Asking the terminal again does not charge twice.
touch-terminal-do-s = { "" }
touch-terminal-do-park = { "" }
touch-expired-cancel = First cancel the open receipt, under More.
touch-expired-z = { "" }
touch-expired-count = To count the drawer first, close the shift under More.
touch-stopped-do-2 = 2. Restart the till's computer.
touch-ask-leave-what = The till can be stopped only at its own computer.
touch-done-training = Training has begun. End it under More.
touch-done-exchange = Taken back. Add what the customer buys, and pay.
touch-refusal-weight-needed = it is sold by weight: key the weight first
touch-refusal-shift-expired = the shift is older than 24 hours: close it under More
touch-refusal-payment-begun = it is partly paid: take the rest, undo the payment, or cancel under More
touch-refusal-on-check = a check cannot change here: cancel the receipt
touch-refusal-bad-quantity = this is not a quantity
touch-refusal-quantity-before-star = key the quantity first, then ×
touch-refusal-finish-entry-first = first enter or clear what is keyed
touch-refusal-points-burned = points are already used: undo them first
touch-refusal-nothing-chosen = choose what comes back first
touch-refusal-not-an-answer = that was a code, not an answer
touch-refusal-nothing-to-undo = there is nothing to undo; for a card, cancel the receipt under More
touch-refusal-payment-parked = first settle the card payment under Parked
touch-refusal-exchange-open = first finish the exchange, or cancel it under Returns
