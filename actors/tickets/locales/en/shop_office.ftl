## The frame
office-title = Online sales
office-orders = Orders
office-waiting = Waiting list
office-posters = Posters
office-venues = Venues
office-settings = Address and payment
office-done-saved = Saved.
office-no-action = The form does not say what to do. Open the page again.

## Address and payment
office-site = The shop's site
office-field-public-url = Public address
office-field-public-url-help = Such as https://example.com
office-field-terms-url = Link to your terms of sale
office-field-contact = Contact for buyers
office-field-contact-help = A phone number or a mail address
office-account = Payment through Stripe
office-account-help = Save the public address first. Then add a webhook in Stripe's dashboard, with the address and the events that are shown here, and enter both keys.
office-webhook = The webhook's address
office-events = Its events
office-mode = Test key
office-mode-test = No money is taken, but tickets and receipts are real.
office-field-secret-key = Secret key
office-field-secret-key-help = It begins with sk_ or rk_
office-field-webhook-secret = The webhook's signing secret
office-field-webhook-secret-help = It begins with whsec_
office-secret-stored = One is stored. Leave this empty to keep it.
office-emulator = For trying out
office-field-address = The emulator's address
office-field-address-help = Leave it empty for Stripe itself. When you change it, enter both keys again.
office-try = Save and try the key
office-done-tried = Saved. Stripe accepts the secret key.
office-try-early = The key is saved. To try it, the shop needs its public address, and the business a currency that Stripe takes.
office-try-failed = The key is saved, but did not work: { $reason }
office-forget = Remove the keys
office-forget-sure = Nobody can then pay, and refunds wait until you enter the keys again.
bad-office-public-url = type https:// and the site's name, with nothing behind it
bad-office-url = type a whole address that begins with https://
bad-office-text = type plain text of at most { $max } characters
bad-office-provider-address = type an address without a path; http:// is only for this computer, such as http://127.0.0.1:12111
bad-office-key = paste the key that begins with sk_ or rk_
bad-office-webhook-secret = paste the secret that begins with whsec_

## Venues
office-field-is-open = Sells online
office-field-till = Till for receipts
office-field-till-help = It opens and closes its shifts by itself.
office-receipts = Receipts
office-field-guests-may-refund = Buyers may return their tickets themselves
office-field-has-waiting-list = Sold-out sessions have a waiting list
office-field-offer-minutes = Minutes to take an offer from the waiting list
bad-office-no-till = an open shop needs one
bad-office-minutes = type a number from { $min } to { $max }
office-visit = Visit the shop
office-shop-address = Address for buyers
office-lacks = Still missing
office-lack-currency = No currency for online payments
office-lack-currency-advice = Nobody can pay until the business has a currency that Stripe takes.
office-lack-address = The online shop has no public address
office-lack-address-advice = Nobody can pay until you enter it.
office-lack-key = No key for Stripe
office-lack-key-advice = Payments and refunds need it.
office-lack-webhook = No secret for Stripe's webhook
office-lack-webhook-advice = Without it tickets may come late, and disputes and refunds made at Stripe go unnoticed.
office-lack-mail = No mail server for tickets
office-lack-mail-advice = Buyers see their tickets after paying, but get no mail.
office-lack-till = No till for online receipts
office-lack-till-advice = Choose one of the venue's tills, or add one at which nobody sells.
office-lack-line = The online shop cannot reach the venue
office-lack-line-advice = It sells only the seats that are allotted to it, and refunds wait. Check the venue's server and its line.

## Posters
office-poster = Poster
office-poster-choose = Choose a picture, PNG or JPEG
office-poster-remove = Remove the picture
office-about-show = What buyers read
office-field-description = Description
office-all-venues = All venues
office-no-shows = No shows yet. A venue's shows appear here once it has a till for receipts.

## The list of orders
office-set-up = Set up online sales
office-order = Order { $number }
office-field-find = Number, name, mail or payment
office-field-only = Orders
office-field-from = Placed from
office-field-to = Until
office-field-store = Venue
office-field-session = Session number
office-only-all = All
office-only-paid = Paid
office-only-unpaid = Not paid
office-only-trouble = Need attention
office-bad-filter = The list cannot be narrowed by “{ $given }”.
office-too-many = A file holds at most { $max } orders. Choose a shorter period.
office-no-orders = No orders.
office-no-order = This venue has no order with that number.
office-buyer = Buyer
office-state = State
office-paid = Paid
office-stage-awaiting = Awaits payment
office-stage-lapsed = Not paid
office-stage-paid-without-tickets = Paid, without tickets
office-stage-issued = Issued
office-stage-refunding = Refund under way
office-stage-partly-refunded = Partly refunded
office-stage-refunded = Refunded

## An order
office-placed = Placed
office-held-until = Seats held until
office-payment = Payment at Stripe
office-receipt = Receipt
office-same-session = Orders for this session
office-ending-expired = The time to pay ran out
office-ending-abandoned = The buyer gave it up
office-ending-too-late = The payment came when the seats could no longer be had
office-ending-unknown-payment = Only the payment is known
office-no-tickets = It has no tickets.
office-ticket-exchanged = Exchanged
office-ticket-unissued = Not issued
office-ticket-valid = Valid
office-ticket-blocked = Blocked
office-ticket-session-cancelled = Session cancelled
office-ticket-seat-lost = The seat went to somebody else
office-ticket-refunded-online = Refunded
office-ticket-returned-at-venue = Returned at the venue
office-resend = Send the tickets again
office-field-email = Mail address
office-field-email-help = Later mails about this order go there too.
office-send = Send
office-done-sent = The mail is on its way.
office-personal = Personal data
office-personal-note = The tickets stay valid without a name. Erasing a customer on their own page does this to all their orders.
office-customer = Open the customer
office-erase = Erase the buyer from this order
office-erase-sure = The buyer will hear of no change or cancellation. This cannot be undone. Erase them?

## Refunds
office-refund = Refund tickets
office-field-tickets = Tickets to refund
office-refund-terms = Refund by the terms
office-refund-terms-sure = The chosen tickets will no longer admit. If the terms keep a fee, you see the sum first.
office-refund-full = Refund in full
office-refund-full-sure = The chosen tickets will no longer admit, and all that was paid for them goes back.
office-refund-payment-sure = The whole payment goes back to the buyer.
office-offer = The terms give { $amount } for { $tickets }. Nothing has been refunded yet.
office-offer-agree = Refund this sum
office-done-refunded = Refunded.
office-done-refunding = The refund has been asked for. This page will show how it ends.
office-refund-repeated = This form or key was already used for another refund. Check the order, and ask again.
office-other-ticket = One of these tickets is not in this order.
office-by-shop = Automatic
office-refund-asked = Waits for the venue
office-refund-granted = Waits for Stripe
office-refund-paid = Paid back
office-refund-failed = Failed

## Troubles
office-settle = Mark as settled
office-settle-sure = It leaves the inbox. No money moves, and no ticket changes.
office-backlog = Receipts of online sales are waiting
office-trouble-unknown-payment = An online payment has no order
office-advice-unknown-payment = A restore may have lost the order. Ask the buyer whether tickets came, and then give them seats or refund the payment.
office-trouble-refund-failed = An online refund has failed
office-advice-refund-failed = The buyer has not got the money. Look at the payment in Stripe, and refund again or pay in another way.
office-trouble-refund-refused = The venue has refused an online refund
office-advice-refund-refused = The tickets are as they were. Remove the cause, and refund again.
office-trouble-refunded-outside = Money was refunded at Stripe
office-advice-refunded-outside = The tickets still admit. Refund those that were meant: this sum counts, and is not paid twice.
office-trouble-disputed = A buyer disputes an online payment
office-advice-disputed = Answer the dispute at Stripe. The tickets admit until you block them at the venue, or lose the dispute.
office-trouble-provider-fails = Requests to Stripe have failed
office-advice-provider-fails = Buyers may be unable to pay. Try the key under “Address and payment”.
office-trouble-mail-failed = A mail to a buyer was not sent
office-advice-mail-failed = Check the mail server and the address, and send the tickets again.
office-ticket-used = Used
office-ending-payment-failed = The bank did not make the payment
office-ending-session-cancelled = The session was cancelled first
office-trouble-refunded-beyond-tickets = Stripe has refunded tickets that were already returned
office-advice-refunded-beyond-tickets = No receipt shows this sum. Check whether the buyer has been paid twice.

## Fees, donations and looks
office-extras = Beside the tickets
office-field-booking-fee = Booking fee for each paid ticket
office-field-booking-fee-help = Buyers see prices with it. It bears the tax of its ticket.
office-field-takes-donations = Buyers may add a donation
office-looks = Looks
office-field-colour = Colour of pages and mails
office-field-colour-help = A pale one is darkened until text can be read.
office-logo = Logo
office-logo-link = Logo and advice for visitors
office-about-visit = Advice for visitors, in every mail with tickets
office-add-description = Add a description
office-edit-description = Change
bad-office-fee = Enter a fee from 0 to { $max }.
bad-office-colour = Write the colour as # and six digits or letters from a to f.
office-at-box-office = at the box office
office-order-of = { $name }, order { $number }
office-print = Tickets as PDF
office-guest = Guest
office-phone = Phone
office-wants-offers = News and offers
office-ticket-count = { $count ->
    [one] { $count } ticket
   *[other] { $count } tickets
}
office-bought = Bought
office-bought-online = Online
office-bought-exchange = By an exchange
office-bought-box-office = Box office
office-bill = Online order
office-payments = Payments
office-no-payments = Nothing was paid.
office-gift-card = Gift card ending { $digits }
office-log = Log of changes
office-other-address = Send to another address
office-exposed = A stranger may have the earlier mail
office-exposed-help = The old link and codes stop working, and new ones are sent.
office-reseat = Change seats or date
office-reseat-help = Tick the tickets above. They keep their prices, and the guest gets new codes by mail. For another show or price, exchange them at a till.
office-reseat-session = Session
office-reseat-seats = Seats, with commas between them
office-reseat-best = The same, or else the best at the same price
office-reseat-do = Move the ticked tickets
office-no-such-seat = “{ $given }” does not name one seat of that hall. Write it like “{ $name }”.
office-done-reseated = The seats are changed.
office-done-reseating = The venue has yet to answer. Open the page again in a moment.
office-refund-at-till = A till has taken the money, so a till refunds it.
office-repeat-refund = Try the refund again
office-advice-till-refund = A till has taken the tickets back, but the money has not reached the card. Try again, or pay the guest in another way.
office-history-placed = Ordered online
office-history-sold = { $count ->
    [one] One ticket sold
   *[other] { $count } tickets sold
} at the box office
office-history-exchanged = Exchanged at the box office for { $count ->
    [one] one ticket
   *[other] { $count } tickets
}
office-history-reseated = New seats for { $count ->
    [one] one ticket
   *[other] { $count } tickets
}
office-history-mailed = Mail sent
office-history-session-changed = The session was changed
office-history-session-cancelled = The tickets became void
office-history-codes-renewed = The link and the codes were replaced
office-field-has-gift-cards = Gift cards can be bought, and can pay
office-embed = To show what’s on in your own site
office-field-sells-seasons = Seasons can be bought
office-history-former = Before: { $before }
office-refunded-to-card = Refunded to the card
office-refunded-to-gift = Refunded to the gift card
office-gift-cards = Gift cards
office-gift-about = Only the buyer has its number. To refund it, take this order’s receipt back at a till.
office-resend-gift-card = Send the gift card again
