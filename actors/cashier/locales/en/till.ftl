# The cashier's screen. Lines are short: most of them have one row of 76 columns, or a part of it.

## Frame
till-number = till { $n }
nobody = signed off
shift-number = shift { $n }
shift-none = no shift
receipt-number = receipt { $n }
too-small = This window is too small for the till: make it at least 80 columns wide and 24 lines high.

## Modes
mode-sale = SALE
mode-payment = PAYMENT
mode-return = RETURN
mode-return-payment = RETURN: MONEY BACK
mode-waiting = PAID, WAITING
mode-closed = CLOSED
mode-training = TRAINING
mode-terminal = TERMINAL AT WORK
mode-locked = LOCKED
mode-expired = OVER 24 HOURS
mode-stopped = DOES NOT START
mode-exchange = EXCHANGE

## Receipt
column-number = No
column-item = Item
column-quantity = Quantity
column-price = Price
column-amount = Amount
voided = void
last-line = LAST LINE
selected-line = SELECTED LINE
total = TOTAL
total-return = RETURN TOTAL
total-small = total
subtotal = Subtotal
cash-rounding = Rounding
tax-unnamed = Tax
tax-exempt = Tax exempt: { $reason }
discount = discount
saves = saves
coupon-printed = a coupon is printed
lines = { $n ->
    [one] { $n } line
   *[other] { $n } lines
}
pieces = { $n ->
    [one] { $n } piece
   *[other] { $n } pieces
}
thousands = { $n } thousand
millions = { $n } million
billions = { $n } billion
change-before = last change
customer = card
parked = parked: { $n }
item-barcode = Barcode

## Payment
to-pay = TO PAY
to-give-back = TO GIVE BACK
given = GIVEN
change = CHANGE
still-to-pay = STILL TO PAY
closed = RECEIPT { $n } CLOSED
paid-by = paid:
refunded-by = refunded:
taken-back = taken back
gift-left = left on { $card }: { $amount }
tender-cash = cash
tender-card = card
tender-gift = gift card
tender-credit = credit
tender-points = points
in-cash = in cash
tip-by-card = tip by card
points-earned = points earned
points-taken-back = points taken back
points-now = points now
tender-qr = QR code
tender-prepaid = prepaid
tender-exchange = exchange

## Status
light-fiscal = fiscal
light-server = server
light-terminal = terminal
light-shift = shift
light-overdue = 24 h
light-none = none
unsent = { $n } unsent
unsent-none = all sent
disk = disk { $percent } %
busy = working… { $n } s
reason-paper-out = no paper
reason-offline = does not answer
reason-no-answer = does not answer
reason-cover-open = cover is open
reason-cancelled = cancelled
reason-declined = declined by the bank
reason-not-charged = the card was not charged
reason-none-here = not connected to this till

## Input line
hint-sale = scan, or key a code and Enter
hint-next-customer = next customer: scan, or any key
hint-payment = amount and Enter for cash; + alone is the exact amount
hint-payment-return = + gives all of it back in cash; F2 on the card
hint-waiting = R tries again
hint-sign-on = your number and Enter, then the PIN and Enter
hint-dialog = Esc goes back
hint-locked = your PIN and Enter, or a badge; ↑ for another operator

## Keys
key-total = total
key-void = void
key-quantity = quantity
key-return = return
key-menu = menu
key-help = help
key-cash = cash
key-card = card
key-to-receipt = to receipt
key-resume = try again
key-next = next
key-back = back
key-choose = choose
key-close = close
key-yes = yes
key-no = no
key-leave = leave the till
key-weigh = weigh
key-search = search
key-price = price check
key-customer = card, phone
key-no-customer = remove card
key-discount = discount, price
key-explain = why this price
key-repeat = once more
key-park = park, recall
key-quick = quick keys
key-copy = last copy
key-lock = lock
key-drawer = drawer
key-clear = clear, back
key-qr = QR
key-points = points
key-gift = gift card
key-credit = credit
key-prepaid = prepaid
key-give-back = undo payment
key-tip = tip by card
key-change-points = change: points
key-close-shift = close the shift
key-stop = stop the terminal
key-settle = supervisor
key-take-out = take out a line
key-give-up = cancel
key-all = all
key-none = leave out
key-percent = % off receipt
key-buy-back = empty bottles
key-correct = correct payment
key-recount = count again
key-exchange = exchange
key-as-paid = as it was paid

## Help
help-title = Keys
help-quantity = 3*code = three of it, keyed or scanned; 3* Enter = quantity of the line
help-cash = 500 Enter = cash given; + alone = the exact amount
foot-close = Esc closes
foot-menu = a digit, or ↑ ↓ and Enter; Esc goes back
foot-form = Enter goes on, Esc goes back
foot-ask = Enter = yes, Esc = no
help-weigh = code/ sells what is on the scale; 0.012*code/ with a tare of 12 g
help-quick = .5 Enter sells the fifth quick key
help-words = Words are typed and ended with Enter: VD 3 voids line 3, 10DI is 10 %
help-part = 300 F2 = a part by card, the rest in another way
help-percent = 5% = 5 % off the receipt; F5 also removes a discount; F8 also exchanges
help-undo = F8 undoes the last payment, such as 50 keyed for 500
foot-help = ↑ ↓ scroll, Esc closes

## Menu and forms
menu-title = Cashier's menu
menu-cash-in = Cash in
menu-cash-out = Cash out
menu-x = X report
menu-z = Close shift (Z)
menu-count = Count drawer
menu-cancel = Cancel receipt
menu-sign-off = Sign off
form-sign-on = Sign on
form-open-shift = Open the shift
form-drawer = Open the drawer
lead-open-shift = The shift is closed. Sign on and count the float.
lead-drawer = Opening the drawer without a sale is recorded.
field-operator = Operator number
field-pin = PIN
field-float = Cash in the drawer
field-amount = Amount
field-reason = Reason
field-counted = Counted
menu-loan = Float from the safe
menu-paid-in = Other cash in
menu-pickup = Pickup to the safe
menu-paid-out = Other cash out
menu-reprint = Copy of receipt
menu-journal = Journal
menu-train = Training
menu-train-end = End the training
menu-away = Lock or leave
menu-lock = Lock the till
menu-break = Break
menu-discounts = Discount or price
menu-line-percent = Discount on the line, %
menu-line-sum = Discount on the line, sum
menu-receipt-percent = Discount on the receipt, %
menu-receipt-sum = Discount on the receipt, sum
menu-line-price = Another price for the line
menu-returns = Return or exchange
menu-return-receipt = By the receipt: number or QR code
menu-return-no-receipt = Without a receipt (again: back to sale)
menu-return-fiscal = By the receipt's fiscal code
menu-settle = What does the slip or receipt say?
menu-settle-made = It went through: it is printed
menu-settle-not-made = It failed: declined or not printed
menu-line-remove = Remove the line's discount
menu-receipt-remove = Remove the receipt's discount
menu-exempt = Tax exemption, on or off
lead-exempt = Enter the number of the buyer's certificate.
key-buyer = e-receipt, INN
form-buyer = E-receipt, company
lead-buyer = Fill in what the buyer asks for, and skip the rest with Enter.
field-contact = Phone or mail
field-company = Company
field-tax-number = Its INN
menu-correction = Make this a correction receipt
lead-correction = The receipt reports trade of an earlier day. Leave the order empty unless the tax office gave one.
field-trade-day = Day, DD.MM.YYYY
field-order = Order no.
field-certificate = Certificate
menu-buy-back = Take back empty bottles
menu-correct = Correct how a sale was paid
menu-cancel-exchange = Cancel the exchange
form-locked = The till is locked
form-price = Price check
form-customer = Customer's card or phone
form-points = Pay with points
form-park = Put the receipt aside
lead-price = Scan the item or key its code. Nothing is sold.
lead-customer = Scan the card, or key its number or the phone.
lead-park = A name helps to find it again; it may be empty.
lead-find-sale = Scan the QR code of the receipt or a serial number, or key the number: 117, 2-117 (till 2), S1/2-117.
lead-fiscal-code = Scan the QR code of the receipt. Then enter the goods that come back.
lead-gift = Scan the gift card or key its number, then Enter.
lead-points = How many points to use? To change the receipt afterwards, undo them with F8.
lead-settle = A senior cashier checks the paper. For a card, type its RRN.
lead-buy-back = Scan the bottle or key its code. For several, key 6* first.
lead-close = Count the drawer. You can count again before the shift closes.
lead-count = This is only a check: the shift stays open.
locked-by = { $name }'s till was locked at { $at } ({ $age }). The receipt is kept.
locked-break = { $name } is on a break since { $at } ({ $age }). The receipt is kept.
field-code = Code
field-customer = Card or phone
field-percent = Discount, %
field-discount = Discount, sum
field-price = Price
field-name = Name
field-sale = Receipt
field-fiscal-code = QR code
field-gift = Gift card
field-points = Points
field-stamp = Excise stamp
field-mark = Marking code
field-weight = Weight, kg
field-grams = Weight, g
field-pounds = Weight, lb
field-ounces = Weight, oz
field-litres = Volume, l
field-metres = Length, m
field-quantity = Quantity
field-supervisor = Supervisor's number
field-search = Name or code

## Questions
ask-void = Void line { $n }?
ask-cancel = Cancel the receipt?
ask-cancel-what = All its lines are removed.
ask-cancel-paid = Give cash back. A connected terminal refunds its card.
ask-give-up = Cancel the paid receipt?
ask-give-up-what = If the fiscal device has not printed it, the payment is refunded.
ask-leave = Leave the till?
ask-leave-what = An open receipt is kept until the till is started again.
ask-leave-server = The web pages stop too, and other tills lose their server.

## Reports
report-x = X report, shift { $n }
report-z = The shift is closed
report-sales = Sales: { $n }
report-returns = Returns: { $n }
report-cancelled = Cancelled: { $n }
report-float = Float
report-unpaid = Unpaid orders: { $n }
report-tips = Tips on top
report-cash-in = Cash in
report-cash-out = Cash out
cash-expected = Cash expected
cash-back = CASH TO GIVE BACK
counted = Counted
over = Over
short = Short
exact = Difference

## The receipt printer and the customer display
light-printer = printer
paper-receipt-missing = Receipt { $n } is not printed: { $why }.
paper-receipt-copy = Receipt { $n } is not printed. The printer works: you can print a copy.
paper-report-printed = The report is printed.
paper-report-no-printer = Not printed: this till has no printer.
paper-report-unconfirmed = The printer did not confirm the report.
paper-report-later = Not printed: { $why }. It will come out when the printer works.
paper-report-missing = Not printed: { $why }.
paper-unstored-title = Paid, but not closed yet
paper-unstored = The till could not store the receipt. Have its disk checked.
paper-close = This cannot be undone. The Z report cannot be printed now.
paper-close-expired = The drawer is marked as not counted. The Z report cannot be printed now.
display-total = TOTAL
display-due = DUE
display-change = CHANGE
display-refund = REFUND
display-card = CARD

## The fiscal device does not answer
waiting-title = Paid, but not fiscalised yet
waiting-what = The customer has paid. The fiscal device has not confirmed the receipt.
waiting-why = Reason: { $reason }.
waiting-safe = Nothing is lost: do not take the money and do not ring the goods again.
waiting-do-1 = 1. Check the device: power, cable, paper, cover.
waiting-do-2 = 2. Then press R. Nothing is printed twice.
waiting-operation-title = The fiscal device has not answered
waiting-operation = The device has not confirmed the shift or cash operation.
waiting-foot = R or Enter = try again

## Notices
done-cash-in = Cash in: { $amount }
done-cash-out = Cash out: { $amount }
done-cancelled = Receipt { $n } is cancelled
done-drawer = The drawer is open
done-signed-off = Signed off
screen-restarted = The screen failed and was started again; the receipt is as it was.
restored = The till has restarted; nothing is lost.
restored-open-receipt = The till has restarted; the open receipt is here.
restored-shift = An earlier shift is open. If this is a new drawer, close it first.
restored-finished-receipt = The till has restarted; the last receipt is closed.
restored-finished-operation = The till has restarted; the last operation is complete.
restored-waiting-for-fiscal = The till was started again; the fiscal device does not answer yet.
way-out = Esc Dismiss
way-out-of-several = Esc Dismiss all { $n }
refusal-unknown-code = not in the catalogue, key it by hand
refusal-bad-check-digit = misread code: scan it again
refusal-not-for-sale = this code is not for sale
refusal-label-quantity = the label has a quantity: scan each one
refusal-weight-needed = sold by weight: key 0.475* before it
refusal-ambiguous-name = several items have this name: choose by code
refusal-unknown-operator = no such operator number
refusal-wrong-pin = the PIN is wrong
refusal-not-signed-on = nobody is signed on
refusal-shift-closed = the shift is closed: open it first
refusal-shift-open = the shift is open already
refusal-shift-expired = the shift is older than 24 hours: close it (F9, 4)
refusal-amount-not-positive = an amount above zero is needed
refusal-amount-negative = an amount of zero or more is needed
refusal-amount-too-large = the amount is too large
refusal-not-enough-cash = not enough cash in the drawer
refusal-no-receipt = no receipt is open
refusal-receipt-open = a receipt is open: finish or cancel it first
refusal-payment-begun = partly paid: take the rest, undo (F8) or cancel (F9, 9)
refusal-too-many-lines = the receipt is full: close it and begin another
refusal-quantity-not-positive = a quantity above zero is needed
refusal-no-such-line = there is no such line
refusal-line-voided = the line is void already
refusal-void-too-much = that is more than the line has
refusal-fixed-sum = the sum is fixed by a label: void it and enter it again
refusal-has-tickets = tickets cannot be parked: reserve the seats instead
refusal-on-check = a check cannot change here: cancel the receipt (F9 9)
refusal-empty-receipt = the receipt has no lines to pay for
refusal-tender-not-taken = this till does not take this kind of payment
refusal-paid-elsewhere = already paid: take no money, and put it on credit
refusal-over-due = only { $amount } is due, and only cash gives change
refusal-no-tip-typed = key the amount of the tip first
refusal-tip-on-return = a return takes no tip
refusal-tip-too-large = a tip can be at most { $amount }, the total
refusal-not-covered = { $amount } is still to pay
refusal-already-paid = the receipt is paid already
refusal-unknown-receipt = there is no such receipt
refusal-store-unreachable = another till's receipt, and the store server is offline
refusal-not-a-sale = only a sale can be returned
refusal-not-on-receipt = none of this is left to return
refusal-return-too-much = that is more than is left to return
refusal-nothing-left = everything on this receipt is already returned
refusal-waiting-for-fiscal = the last receipt is waiting for the fiscal device
refusal-nothing-waits = there is nothing to finish
refusal-fiscal-conflict = the fiscal device holds another document: call for help
refusal-fiscal-device = the fiscal device: { $detail }

refusal-no-line = there is no line for this: scan something first
refusal-bad-quantity = this is not a quantity: for example 3*
refusal-quantity-before-star = key the quantity first, then *: for example 3*
refusal-finish-entry-first = finish the code with Enter, or clear it with Esc
refusal-bad-amount = this is not an amount of money: for example 500 or 99.90
refusal-scan-while-paying = NOT added: finish the payment first
refusal-scan-while-waiting = NOT added: finish the last receipt first
refusal-scan-not-here = NOT added: close this box, scan again
refusal-not-stored = nothing was stored: do the same again
refusal-till-restarting = NOT done, the till restarts: do it again
refusal-till-busy = NOT done, the till is busy: try again
refusal-outcome-unknown = no answer: look at the receipt before doing it again
refusal-too-fast = Too fast. Scan again.
done-parked = Receipt { $n } is put aside
done-reprinted = A copy of receipt { $n } is printed
done-customer = Customer added
done-no-customer = Customer removed
done-taken = { $amount } paid from the account
done-given-back = Given back to the account
done-training = Training: nothing of this is real (F9, 8 ends it)
done-training-ended = The training is over
done-points = { $amount } points used
done-undone = The last payment is undone
done-no-discount = Discount removed
done-exempt = The buyer pays no tax
done-not-exempt = The buyer pays tax again
done-past-date = Added, but the date on the pack has passed: tell the customer
done-buyer = The buyer goes on the fiscal receipt
done-no-buyer = The fiscal receipt names no buyer
done-correction = This is now a correction receipt
done-part-approved = The bank approved only { $amount }. Take the rest
done-found-charged = The card was charged { $amount }
done-exchange = Taken back. Scan what the customer buys, then +
restored-waiting-for-terminal = The till was started again; the payment terminal does not answer yet.

## Lists
list-parked = Parked receipts
list-take-out = Take a line out; its money goes back
foot-list = digit, or ↑ ↓ and Enter; Esc goes back
foot-take-out = digit or ↑ ↓, then Enter takes it out; Esc goes back
back-title = Return of receipt { $n }
back-heads = back / left           paid
back-how = How does the money go back?
back-withheld = kept for points already spent
back-as-paid = as listed above
back-in-cash = all in cash
back-exchange = exchange for other goods
foot-back = scan the item, or Enter = whole line; * = everything; + = go on
foot-back-pay = Esc goes back to the lines
search-title = Search
search-nothing = nothing found
foot-search = type at least two letters; ↓ or Enter = to the list; Esc goes back
foot-search-list = digit or Enter sells; Esc = back to the text
quick-title = Quick keys
foot-quick = digit sells; Esc goes back
foot-count = ↓ count notes, + back to the sum, Enter finishes
notes-title = Please note
explain-title = Why this price
explain-none = No promotion is for these goods.
done-code = The coupon or code is accepted.
notes-price = { $name }: the price was { $old } and is now { $new }
notes-left-out = { $name } is left out: scan it again

## Questions of the till
asks-age-title = Age { $years }+
asks-clock-title = Check the clock
asks-clock-till = This till: { $time }
asks-clock-store = The store: { $time }
asks-clock-last = Last entry: { $time }
asks-clock-harm = Receipts will carry this till's time.
asks-clock = Open the shift all the same?
asks-age = Is the buyer { $years } or older? Check their ID.
foot-age = + or Y = yes, Esc = no
asks-stamp-title = Excise goods
asks-stamp = Scan the barcode of the excise stamp on the bottle.
asks-expired = These goods have expired. A supervisor must allow the sale.
asks-mark-title = Marked goods
asks-mark = Scan the square marking code on the pack.
asks-price-title = Enter the price
asks-price = From { $from } to { $to }.
asks-quantity-title = Sold by weight
asks-quantity = Key the weight (350 g is 0.350), or press / to weigh (with a tare: 0.012/).
asks-weight = Key the weight, or press / to weigh (with a tare: key it, then /).
asks-measure-title = Sold by measure
asks-measure = Key the quantity (one and a half is 1.5).
asks-gift-title = Gift card
asks-pin-title = PIN of the card
asks-pin = Let the customer key the PIN, then Enter.
asks-approval-title = A supervisor must allow this
asks-approval = To approve: { $right }.
asks-item-title = Which item is { $code }?
asks-over-limit = Over your limit of { $limit }: a supervisor is needed
foot-answer = Enter = done, Esc = do not sell
foot-approval = scan the badge, or key number and PIN; Esc cancels
foot-number = * or Y = yes, Esc = key it again
foot-close-shift = Z = close, R = count again, Esc = back
foot-recount = R = count again, Esc closes
foot-item = digit or ↑ ↓, then Enter; Esc = none of them
ask-close-expired = Close the shift without counting?
ask-close-expired-what = The Z report is printed, with the drawer marked as not counted.
ask-number = Check the number
ask-cash = Did the customer really give { $number }?
ask-cash-in = Really put { $number } into the drawer?
ask-cash-out = Really take { $number } out of the drawer?
ask-float = Is there really { $number } in the drawer?
ask-price = Is the price really { $number }?
ask-pieces = Really { $number } pieces?
ask-weight = Really { $number } kilograms?
ask-weight-grams = If you meant grams, press Esc and key { $number }.
ask-measure = Really { $number }?
ask-close = Close the shift?
ask-close-what = The Z report is printed. This cannot be undone.
ask-cancel-exchange-what = The customer keeps the goods that were to come back. The sale stays.
ask-correct-what = The sale is returned and rung up again. How is it to be paid?

## Rights
right-open-shift = open a shift
right-close-shift = close a shift
right-close-with-difference = close the shift with a cash difference
right-see-expected-cash = see what the drawer should hold
right-move-cash = take cash in and out
right-open-drawer = open the drawer without a sale
right-void-lines = void lines
right-cancel-receipt = cancel a receipt
right-discount = give a discount
right-enter-price = enter a price
right-change-price = change a price
right-return-by-receipt = take goods back by a receipt
right-return-without-receipt = take goods back without a receipt
right-refund-in-cash = give cash for a card payment
right-return-by-fiscal-code = take goods back by a fiscal code
right-sell-on-credit = sell on credit
right-exempt-from-tax = sell without tax
right-give-over-limit = top up accounts over the daily limit
right-reprint = print a copy
right-train = start training
right-resolve-conflict = settle it by the slip or printout
right-approve = unblock an operator

## Waiting
waiting-do-t = T = take out the line that the device refuses.
waiting-do-9 = 9 = cancel the receipt and refund it.
waiting-do-s = S = a supervisor settles it by the printout.
terminal-title = The terminal takes the payment
terminal-back-title = The terminal gives the money back
terminal-waits = Waiting for the terminal
terminal-nothing-else = Only the terminal decides. No key confirms the payment.
terminal-cancelling = Cancelling: wait for the terminal's answer.
terminal-foot = Esc = cancel the payment
terminal-lost-title = The terminal's answer was lost
terminal-lost = It is not known whether the money was taken.
terminal-do-r = R = ask the terminal what it did. It does not charge twice.
terminal-do-s = S = a senior cashier settles it by the slip.
terminal-lost-foot = R = ask again, S = by the slip, F7 = park
terminal-held-foot = R = ask again, S = by the slip
terminal-do-park = F7 = park this receipt and go on selling for cash.
expired-title = The shift is over 24 hours old
expired-what = Close this shift and open a new one to go on selling.
expired-cancel = A sale moves to the new shift. Cancel any other receipt: F9, 9.
expired-z = Z = close it without counting the drawer.
expired-count = F9, 4 = count the drawer and close it.
expired-foot = Z closes, F9 = menu
stopped-title = The till cannot start
stopped-what = No receipt is lost. The till keeps trying to start.
stopped-do-1 = 1. Look at the disk and the devices: power, cables, free space.
stopped-do-2 = 2. Leave with Ctrl+Q and start the till again.
stopped-do-3 = 3. If that does not help, call support and read them the reason.
stopped-foot = Ctrl+Q = leave

## Refusals
refusal-missing-right = { $name } may not do this. Ask a supervisor.
refusal-pin-wait = too many wrong PINs: wait { $number } s
refusal-pin-blocked = too many wrong PINs: a supervisor must unlock
refusal-locked = the till is locked by another operator
refusal-own-approval = you cannot approve your own request
refusal-nothing-asked = nothing was asked
refusal-clock-set-back = the clock went back: set it right, or close the shift
refusal-turned-out = this till was revoked: join it with a new code
refusal-upgrading = the till is being upgraded: try again in a minute
refusal-store-is-older = the store's program is older: update the store first
refusal-record-missing = wait, or save this till's devices on its web page
refusal-till-closed = the head office has closed this till
refusal-disk-full = the disk is full, sales are stopped: call support
refusal-not-compared = the till sells once its store server admits it
refusal-does-not-add-up = a receipt does not add up: call support
refusal-training = finish training first
refusal-no-training = training is not available at this till
refusal-nothing-to-print = there is no receipt yet
refusal-printer = printer: { $detail }
refusal-not-counted = count the drawer before closing the shift
refusal-one-unit = sold one at a time: scan each one
refusal-mark-twice = this unit is on the receipt already
refusal-coupon-twice = this coupon or code is on the receipt already
refusal-coupon-unknown = coupon not recognised: check the code and scan again
refusal-coupon-not-now = this promotion is not running in this store now
refusal-coupon-used = this coupon was used, or its sale was returned
refusal-coupon-unchecked = no link: the coupon cannot be checked; give it back
refusal-mark-sold = this unit was sold already: take another
refusal-mark-returned = this unit was returned already
refusal-mark-refused = this unit may not be sold: put it aside, take another
refusal-mark-unknown = the marking system does not know this code
refusal-mark-blocked = sale blocked by an authority: put it aside
refusal-mark-price-low = may not be sold for less than { $amount }
refusal-mark-price-high = may not be sold for more than { $amount }
refusal-no-permit = no permit: { $detail }
refusal-mark-not-kept = its code was not kept: scan it again
refusal-whole-unit = a marked unit comes back only as a whole
refusal-goods-expired = expired: put it aside
refusal-not-a-stamp = an excise stamp has 4 letters and 6 digits
refusal-stamp-twice = this stamp is on the receipt already
refusal-stamp-sold = a bottle with this stamp was sold already
refusal-egais-stamp = EGAIS stamp: this till cannot sell such alcohol
refusal-not-the-mark = not this unit's code; or check the scanner (GS, Caps Lock)
refusal-marks-unchecked = marked goods cannot be checked: not sold now
refusal-no-sale-now = not sold at this hour
refusal-too-young = not sold to a buyer of that age
refusal-price-out-of-range = the price is outside its limits
refusal-nothing-to-repeat = nothing was sold that could be repeated
refusal-scale = scale: { $detail }
refusal-weight-unstable = the weight has not settled: weigh again
refusal-no-weight = there is nothing on the scale
refusal-scale-overload = the scale is overloaded
refusal-not-weighed = not sold by weight
refusal-not-discountable = this item cannot be discounted
refusal-discount-too-large = the discount is more than the price
refusal-too-many-discounts = the receipt has too many discounts
refusal-not-a-customer = not the number of a card or a phone
refusal-no-customer = whose points? Enter the card or the phone first
refusal-points-burned = points are already used: undo them first (F8)
refusal-nothing-to-burn = nothing here may be paid with points
refusal-burn-too-much = too many points: at most { $amount }
refusal-no-programme = this shop has no loyalty programme today
refusal-no-change-to-keep = there is no change that may be taken in points
refusal-not-of-a-return = accounts pay for sales only
refusal-account-asked = checking the account: please wait
refusal-accounts-unreachable = the store server is offline: take another payment
refusal-nothing-taken = nothing was taken from an account
refusal-too-many-releases = offline limit reached: take another payment
refusal-no-gift-card = enter or scan the number of the gift card
refusal-not-a-gift-card = this is not the number of a gift card
refusal-load-not-returned = a sold gift card cannot be returned
refusal-put-back-too-much = only { $amount } can be refunded this way
refusal-unknown-card = the card is not known
refusal-card-not-checked = the card cannot be checked without the head office
refusal-card-blocked = the card is blocked
refusal-account-closed = the account is closed
refusal-no-such-wallet = there is no such account on this card
refusal-not-enough = the balance is only { $amount }
refusal-not-enough-here = only { $amount } can be used while offline
refusal-operation-differs = the amount has changed: start the payment again
refusal-operation-refused = this payment was already declined
refusal-operation-ended = this payment was undone or timed out: start again
refusal-pin-locked = too many wrong PINs: the card is locked
refusal-card-limit = the daily limit of the card is reached
refusal-cashier-limit = your daily limit is reached: call a supervisor
refusal-not-ready = accounts are not ready: wait, or take another payment
refusal-busy = the server is busy: try again
refusal-return-not-parked = a return is not put aside: finish or cancel it
refusal-nothing-parked = nothing is put aside
refusal-choose-parked = several receipts are put aside: choose one
refusal-parked-taken = that receipt was recalled at another till
refusal-parked-unreachable = that receipt is on the store server, which is offline
refusal-too-many-tenders = the receipt has too many payments
refusal-terminal-asked = the terminal has not answered: wait for it
refusal-terminal = terminal: { $detail }
refusal-no-terminal = there is no payment terminal at this till
refusal-payment-not-reversed = the terminal did not give the money back
refusal-last-line = this is the last line: cancel the receipt
refusal-not-fiscal-code = this is not the QR code of a receipt
refusal-sale-not-found = there is no such receipt
refusal-sale-unreachable = not found while offline: scan the receipt's QR code
refusal-return-too-late = the sale is too old: over { $number } days
refusal-return-over-sale = only { $amount } of this sale can still be refunded

## Own refusals
refusal-bad-percent = this is not a percentage: for example 10 or 7.5
refusal-code-before-slash = key the code first, then /: for example 456/
refusal-no-quick-keys = the shop has no quick keys
refusal-no-such-quick-key = there is no such quick key
refusal-nothing-chosen = choose a line first: Enter, or * for all
refusal-scan-while-asked = NOT added: answer first
refusal-card-declined = The bank declined the card. Ask for another or for cash
refusal-may-not-discount = { $name } may not give { $percent } %. Ask a supervisor.
refusal-code-not-number = a barcode? Not taken. Key a very large amount with .00
refusal-not-an-answer = that was a code, not an answer: press Esc, then answer
refusal-scan-in-parts = the code was read only in part: scan it again
refusal-vat-rate-missing = the fiscal device lacks its VAT rate: put it aside
refusal-several-taxes = the fiscal device takes one tax per item: put it aside
refusal-unknown-tax-class = its tax class is not set up here: put it aside
refusal-exemption-reason = enter the certificate number, up to 80 characters
refusal-not-exempt = this receipt is not exempt from tax
refusal-not-a-contact = enter a mail address or a whole phone number
refusal-not-a-company = enter both the company and its INN of 10 or 12 digits
refusal-not-a-correction = the day cannot be right, or the number is too long
refusal-not-on-this-device = this till has no fiscal device that can do this
refusal-correction-open = a correction receipt takes only cash or a card
refusal-bad-date = enter the day as DD.MM.YYYY
refusal-slip-not-printed = the terminal's slip was not printed
refusal-not-settled = the terminal's day is not closed: check the terminal
refusal-no-discount = there is no discount to remove
refusal-nothing-to-undo = nothing to undo; for a card, cancel the receipt (F9, 9)
refusal-payment-parked = first settle the parked card payment (F7)
refusal-exchange-open = first finish the exchange, or cancel it (F8, 6)
refusal-no-exchange = there is no exchange on this receipt
refusal-not-bought-back = { $name } is returned only by its receipt
refusal-not-correctable = this receipt cannot be corrected: make a return
refusal-same-tender = the sale was already paid this way
refusal-gift-card-sold = this gift card is already sold: take another
refusal-gift-card-expired = this gift card has expired
refusal-gift-load-too-small = a gift card needs at least { $amount }
refusal-gift-balance-too-high = a gift card holds at most { $amount }
refusal-paper-ran-out = the receipt is closed, but the paper ran out: load more
refusal-not-added-earlier = an earlier scan, NOT added
refusal-short-barcode = that is an item's code. If you mean the number, add .00

banner-days = { $n ->
    [one] Last day of grace
   *[other] { $n } days of grace left
}
banner-message = Message: { $text }
banner-unlicensed = UNLICENSED
banner-refused = No new shifts
banner-returns-only = RETURNS ONLY
banner-reopen = RETURNS ONLY: close this shift and open a new one to sell
banner-ask = tell your administrator
banner-correction = CORRECTION RECEIPT for { $day }
banner-buyer = Buyer: { $buyer }
banner-fiscal-blocks = No link to the tax office: sales stop on { $when }
banner-storage-expires = The fiscal storage expires on { $day }: tell your administrator
banner-fiscal-service = The fiscal device needs service: tell your administrator
reason-licence-removed = the licence was removed
reason-licence-expired = the licence has expired
reason-licence-overdue = licence not confirmed by head office
reason-licence-too-many-stores = the licence does not cover this store
reason-licence-no-product = the licence does not include this product
reason-licence-no-module = the licence does not include this module
reason-licence-no-seat = no licensed seat is free for this till
reason-licence-unlicensed = more than one store or two tills
asks-licence = The licence needs attention.
asks-comp = Allow dishes worth { $amount } to be given free.
asks-walk-out = Allow an unpaid check of { $amount } to be written off.
asks-others-table = Allow dishes worth { $amount } to be taken off another waiter's table.
asks-take-over = Allow an order of { $amount } to be taken over.
asks-full-refund = Allow a full refund of the ticket, whatever the venue's rules say.
asks-licence-confirm = A supervisor must confirm this shift.
refusal-not-licensed = not licensed to sell: open again for returns only
refusal-returns-only = this shift is for returns only
asks-variant-title = { $name }: which one?
foot-variant = digit or ↑ ↓, then Enter; Esc goes back
## Customers' orders and debts, stock and serial numbers
mode-order = ORDER
key-orders = orders
key-stock = stock
menu-orders = Customers' orders
menu-find-order = Find an order
menu-new-order = Make an order of this sale
menu-new-layaway = Put this sale on layaway
menu-new-quote = Make a quote of this sale
menu-pay-debt = Pay off a debt
menu-stock = Stock of an item
lead-find-order = Scan the slip, or key a number, a name or a phone. Enter alone lists the open orders.
lead-new-order = The goods are kept at these prices. Only the name is needed. Key a day as 31.12.2027.
lead-new-quote = A quote promises these prices and keeps no goods. Key a day as 31.12.2027.
lead-stock = Scan the item or key its code. Nothing is sold.
field-phone = Phone
field-valid-until = Valid until
field-collect-by = Collect by
field-serial = Serial number
deposit = Deposit
order-kind-quote = Quote
order-kind-order = Order
order-kind-layaway = Layaway
order-collected = Handed over
order-cancelled = Cancelled
order-until = until { $day }
order-taken = { $n } taken
order-more = and { $n } more lines
order-balance = Left to pay
order-collect-all = Hand over all that is left
order-collect-part = Hand over a part
order-take-deposit = Take a deposit
order-spend = Use the deposit for other goods or a fee
order-refund = Refund the deposit
order-print = Print the slip
order-cancel = Cancel the order
order-to-scan = Scan these goods of the order
ask-cancel-order = Its goods are freed. You refund a deposit in the next step.
done-order = It is saved under the customer's name, and its slip is printed.
done-order-unprinted = It is saved under the customer's name. No slip was printed.
done-order-printed = The slip is printed.
done-collect = Scan what the customer takes.
asks-serial-title = Serial number
asks-serial = Scan or key the number of this piece, or - if it has none.
asks-debt = The debt is { $amount }. How much is paid now?
stock-here = Here
stock-age = The figures are { $age } old.
stock-last-known = No line to the head office: the figures are { $age } old.
stock-reserved = { $free } free, { $reserved } reserved
refusal-stock-unknown = the store does not answer, or has no stock figures yet
refusal-not-a-serial = not the serial number: scan the other code on the box
refusal-serial-twice = this serial number is on the receipt already
refusal-order-without-goods = scan the goods first, then make the order
refusal-no-such-order = no order was found
refusal-orders-unreachable = the head office does not answer: orders must wait
refusal-order-held = receipt { $name } is being paid for this order
refusal-order-changed = the order has changed: cancel this receipt, and open it again
refusal-order-ended = this order is cancelled, or was handed over
refusal-quote-expired = this quote has expired
refusal-order-elsewhere = this order is kept at another store: { $name }
refusal-order-open = this receipt belongs to an order: finish or cancel it first
refusal-not-an-order = an order needs a name, and its day cannot be in the past
refusal-not-orderable = { $name } cannot be put on an order
refusal-order-with-coupon = a coupon or a limited promotion cannot be used for an order
refusal-order-too-long = an order has at most 200 lines
refusal-more-than-ordered = the order has less of it left: enter the rest separately
refusal-deposit-too-large = only { $amount } is left to pay
refusal-too-many-deposits = no more deposits: the rest is paid with the goods
refusal-refund-over-deposit = the deposit of this order is { $amount }
refusal-only-money = a deposit or a debt is paid alone, in cash or by card
refusal-no-debt = this customer owes nothing
refusal-over-debt = the customer owes only { $amount }
field-customer-name = Customer's name
refusal-money-not-returned = this receipt has no goods: refund a deposit from its order
report-less-deposits = Less deposits
report-less-debts = Less debts paid
report-sold = Sold
refusal-serial-sold = receipt { $name } has sold this number: return it, or key -
## Mailed receipts, self-checkout and touch screens
key-mail = mail receipt
form-mail = Mail the last receipt
field-mail = Mail address
done-mailed = Receipt { $n } is on its way by mail
refusal-mail-unreachable = not mailed: no line to the head office. Print a copy
refusal-mail-not-set-up = not mailed: the head office has no mail server
refusal-bad-mail-address = this is not a mail address
refusal-age-not-checked = an attendant must check the buyer's age first
form-attend = For staff
lead-attend = Scan your badge, or key your number and PIN.
banner-touch = A touch screen has this till. Esc takes it over

## Why the drawer differs
causes-title = The likeliest causes. Check one before you correct it.
cause-correct = correct
cause-receipts = { $n ->
    [1] See receipt { $numbers }.
   *[other] See receipts { $numbers }.
}
cause-cash-was-card = { $amount } was keyed as cash, but paid by card
cause-card-was-cash = { $amount } was keyed as card, but paid in cash
cause-wrong-note = Change was given for { $amount }, but the note was { $other }
cause-change-kept = The change of { $amount } was not handed over
cause-refund-kept = A refund of { $amount } was not paid out
cause-sale-twice = A sale of { $amount } was rung up twice: return one
cause-cancelled-paid = A sale of { $amount } was paid, but cancelled
cause-pickup-twice = A pickup of { $amount } was keyed twice
cause-loan-twice = Cash in of { $amount } was keyed twice
cause-in-as-out = { $amount } was put in, but keyed as cash out
cause-out-as-in = { $amount } was taken out, but keyed as cash in
cause-move-mistyped = { $other } was moved, but { $amount } was keyed
cause-float-mistyped = The float was { $other }, but { $amount } was keyed
cause-out-not-keyed = { $amount } was taken out, but not keyed
cause-in-not-keyed = { $amount } was put in, but not keyed
cause-miscounted = The notes or coins of { $amount } were miscounted
cause-count-mistyped = The count was { $amount }, and was mistyped
cause-no-correction = No entry corrects this. Tell your manager what you found
cause-books-only = This corrects only the books: move no cash
ask-retender = Was receipt { $n } really paid by { $tender }? It is then returned and rung up again.
ask-retender-other = No, it was receipt { $n }
light-revoked = needs a new code
light-clock = clock
