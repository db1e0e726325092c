## The calendar
schedule-previous = Previous week
schedule-today = Today
schedule-every = In a range, every … minutes
schedule-changed = Sessions changed: { $count }.
calendar-help = Tick sessions to change them, or drag one to another hall or day.
calendar-all = The whole week
calendar-ticked = Ticked:
calendar-cancelled = Cancelled
calendar-draft = Not on sale
calendar-opens = On sale from { $time }
calendar-same = As it is
calendar-days = Days later, as 7 or -1
calendar-minutes = Minutes later
calendar-change = Move or change
calendar-copy = Copy
calendar-publish = Publish
calendar-withdraw = Take off sale
calendar-cancel = Cancel the sessions
calendar-remove = Delete
calendar-remove-sure = The ticked sessions will be gone for good.

## Moving sessions
move-title = Change these sessions?
move-summary = Sessions to change: { $count }. Seats sold or reserved: { $guests }.
move-counts-lag = The venue may have sold more since its last report.
move-mails = Mails and refunds to online buyers wait for ten minutes. Until then you can undo this.
move-admissions = Used tickets stay used. If guests were sent home, press "Admit them again" on the session's page at the venue afterwards.
move-agree = Change the sessions
move-decline = Leave them as they are
move-sessions = What will change
move-before = Now
move-after = After the change
move-guests = Sold or reserved
move-cancel-title = Cancel these sessions?
move-paid = Paid
move-owed = You will owe the guests { $amount }.
move-have-entered = Guests who have come in already, and get their money too: { $count }.
move-online-orders = Orders whose guests get a mail: { $count }.
move-other-parties = Sales and reservations whose guests are not told: { $count }.
move-reseated = Guests who get other seats, as listed below: { $count }. Their tickets still admit, and keep their prices.
move-may-reseat = If the new hall lacks a guest's seat, that party gets other seats.
move-new-seats = New seats
calendar-swap = Swap their halls
session-readmit-title = Guests who have already come in
session-readmit-help = Guests who came in before the session was put off: { $count }. Their tickets count as used.
session-readmit = Admit them again
session-readmit-sure = Their tickets will admit once more, and can be refunded like unused ones. Moving the session back does not undo this.

## One session
session-sales-from = Sales open, if not at once
session-is-draft = Draft: not on sale
session-pretix-date = Id of its date in pretix
session-edit-help = Tickets follow the session. After another show, an earlier start, a delay of over 30 minutes or a move into a cheaper zone, guests can have all their money back.
session-always = In every session of this hall
session-rule = { $count } in every session: { $name }

## Details of shows, tariffs and passes
details-of-prices = Rules of tariffs
details-of-seasons = Rules of passes
details-distributor = Distributor
details-share = Usual share, %
grid-shares = Shares by week
grid-shares-help = Each share holds from its day on, such as 2027-01-15, in place of the one above. A day that has passed corrects the statement.
column-from = From
details-times = Timed entry, doors and break, in minutes
details-entry-minutes = Timed entry
details-entry-help = Guests come in for this long from the start. Empty: until the end.
details-doors-minutes = Doors open before the start
details-doors-help = Empty: as under Gates, or 0 with timed entry.
details-break-minutes = Break before the next session
details-note = Who it is for, as "under 16"
details-session-max = Most tickets in a session
details-is-box-office-only = Only at the box office
details-needs-approval = Needs the right to give 100 % off
details-daily-visits = Most visits in a day
details-daily-help = Empty: no limit, or 1 for a pass with unlimited visits.
details-visit-value = A visit credits its show with
details-value-help = Empty: the price divided by the visits.

## Mistakes
bad-every = A range such as 10:00-17:00 and the minutes between its sessions go together.
bad-shift = "{ $name }" is not a whole number such as 15 or -1.
bad-moment = "{ $name }" is not a day with a time.
bad-none-chosen = Tick at least one session.
bad-session-gone = One of these sessions has been deleted.
bad-session-over = The session of { $name } is over or cancelled.
bad-session-moved = A session has just been moved to { $name }, and was not moved again. Check the calendar.
bad-session-sold = The session of { $name } has had tickets or has reservations. Cancel it instead.
bad-session-held = A till or the online shop still holds seats for { $name }: it is cut off, or somebody is paying. Take the session off sale, and try again when they are given back.
bad-hall-lacks = The other hall lacks seats that guests have for { $name } ({ $count }): { $given }. Move the session in the calendar, which proposes other seats.
bad-hall-small = The guests of { $name } ({ $count }) do not fit the other hall, or it lacks their wheelchair places.
bad-swap = To swap halls, tick sessions in just two halls.
bad-sales-late = Sales would open only after the session of { $name }.
bad-nobody-to-readmit = Nobody came in for an earlier time of this session, or it is over.

## The timeline, and the latest changes
calendar-days-of-week = Days of the week
calendar-all-day = The whole day
calendar-copy-week = Copy this week
calendar-copy-drafts = Copy as drafts
calendar-taken = { $sold } of { $all }
calendar-places = { $count ->
    [one] { $count } place
   *[other] { $count } places
}
calendar-no-prices = No prices for this hall
changes-title = Changes this week
changes-and-others = { $name } and { $count } more
changes-time = Moved: { $name }
changes-hall = In another hall: { $name }
changes-show = Replaced by another show: { $name }
changes-cancelled = Cancelled: { $name }
changes-open = The change can be undone until { $time }.
changes-mails-wait = Until { $time }, { $count ->
    [one] one mail
   *[other] { $count } mails
} and any refunds wait.
changes-mails-sent = Orders whose guests get a mail: { $count }.
changes-undone = It was undone.
changes-undo = Undo
changes-send-now = Send now
schedule-undone = The change is undone, and nobody was mailed about it.
schedule-told = The mails and refunds are on their way.
bad-undo-late = That change can no longer be undone.
bad-undo-changed = The session of { $name } has been changed again since. Undo that change first.
bad-hall-unpriced = "{ $name }" has no price for any zone of "{ $given }", so no seat could be sold.
bad-slots-unmeant = At { $name }, "{ $given }" would overlap another of its sessions in this hall. If these are time slots, set "Timed entry" on the show's page first.
session-label = Label
session-label-example = Captioned, 3D
session-guests = Guests
session-order = Order
column-contact = Mail and phone
sales-send-to = Send the tickets of this sale to
sales-send-help = They become an order, whose guest hears of changes.
schedule-shares-hall = Time slots that overlap share the places of the hall
session-sharers = Time slots that share the hall
