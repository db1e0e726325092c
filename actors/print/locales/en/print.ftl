## Tickets
place-table = Table { $place }
place-counter = Order { $place }
place-takeaway = Takeaway { $place }
ticket-repeat = REPEAT, possible duplicate of { $number }
ticket-rerouted = REROUTED from { $station }
ticket-moved = MOVED from { $from }
ticket-cancel = CANCEL
ticket-course = course { $course }
ticket-seat = seat { $seat }
ticket-end = -- end of { $number } --

## Kinds of orders, states of tickets, troubles of outlets
word-table = table
word-counter = counter
word-takeaway = takeaway
word-ready = ready
word-confirmed = printed
word-shown = on the screen
word-assumed = sent, not confirmed
word-discarded = discarded
word-sending = being sent
word-queued = waiting
word-unknown = not confirmed
word-failed = not printed
word-stale = too old to print
word-works = works
word-no-answer = does not answer
word-paper-out = out of paper
word-cover-open = cover open
word-fault = printer fault
word-screen-silent = kitchen screen has not confirmed
alarm-flagged = Tickets that the kitchen may not have: { $count }.

## Columns
column-ticket = Ticket
column-state = State
column-time = Time
column-place = For
column-station = Station
column-outlet = Printer or screen
column-items = Items
column-name = Name
column-address = Address
column-protocol = Protocol
column-columns = Characters per line
column-backup = Backup
column-kind = Kind of order
column-hours = Hours
column-stale = Too old after, min

## Screens
screens-title = Kitchen
screens = Kitchen screens
screens-none = No screen is set up. Add one on the page of printers.
screen-lost = No connection to the server: new tickets do not appear here. Tell the waiters.
screen-needs-script = A kitchen screen needs JavaScript.
screen-empty = Nothing to cook.
screen-minutes = min
screen-bump = Ready
screen-more = More tickets wait:
screen-recall = Recall

## The list of tickets
tickets-title = Tickets
tickets-flagged = Not printed
tickets-flagged-note = Ask the kitchen. A ticket that is "not printed" comes out by itself when its printer is back, unless it is too old by then.
tickets-none-flagged = The kitchen has every ticket.
tickets-chosen = Tickets
tickets-print = Print
tickets-discard = Discard
tickets-discard-all = Discard all
tickets-discard-all-sure = None of these tickets will reach the kitchen.
tickets-latest = Latest tickets
tickets-none = There are no tickets yet.
tickets-again = Print a ticket again
tickets-again-note = The copy is marked as a repeat.
no-such-button = The form has no such button.

## Printers and routes
printers-title = Printers
outlets-now = Now
outlets-none = No printer or screen is set up yet.
a-screen = a screen
test-print = Test print
no-such-outlet = There is no such printer or screen.
set-up = Set-up
outlets = Printers and screens
outlets-help = An address is 192.168.1.50, tcp://192.168.1.50:9100 or /dev/ttyUSB0; a row without one is a screen. Protocols: { $protocols }. Only escpos-epson proves that a ticket is on paper.
routes = Routes
routes-help = The first row that fits a ticket counts, and an empty cell fits all. Kinds: table, counter, takeaway. Hours: 22:00-06:00. The station "bill" gets pre-bills from phones.
tickets-language = Language of printed tickets
bad-many-printers = At most { $max } printers are possible.
bad-many-rows = A table has at most { $max } rows.
bad-no-outlet = No printer or screen is named "{ $name }".
bad-backup = { $backup } cannot be the backup of { $name }: a backup must have no backup of its own.
bad-minutes = A ticket becomes too old after 1 to { $max } minutes.
bad-name = "{ $name }" is not a name: 1 to { $max } characters are expected.
bad-twice = "{ $name }" is there twice.
bad-address = The address of { $name } must look like 192.168.1.50, tcp://192.168.1.50:9100 or /dev/ttyUSB0.
bad-protocol = The protocol of { $name } must be one of { $known }.
bad-columns = { $name } must have 24 to 64 characters per line.
bad-hours = "{ $given }" are not hours such as 22:00-06:00.
bad-kind = "{ $given }" is not a kind of order: table, counter or takeaway is expected.
alarm-advice = Dishes may not get cooked. Check the paper, cover and cable of the printer, ask the cooks, and print missing tickets again.
