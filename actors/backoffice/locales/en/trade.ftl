## Overview
overview-menu = Overview
overview-net = Net sales today
overview-days = { $first } to { $last }, by each store's clock
overview-returned = returned { $amount }
overview-online = Stores online
overview-online-of = { $online } of { $stores }
overview-offline = { $n } offline
overview-all-linked = all online
overview-unsent = Documents on the way
overview-not-here = not received yet
overview-no-contact = not all stores and tills are reporting
overview-tills-offline = tills offline: { $n }
overview-parked = { $n ->
    [one] { $n } document parked
   *[other] { $n } documents parked
}
overview-none-parked = no parked documents
overview-hours = Today by hour
overview-hours-caption = Net sales by hour today
overview-hours-empty = No sales received today.
overview-numbers = Show the figures
overview-stores = Stores today
overview-stores-caption = Stores by net sales today
overview-all-stores = All stores and tills
overview-sales = Sales report

## Sales
sales-menu = Sales
sales-by = Sales by
sales-by-what = Sales by { $by }
by-day = Day
by-store = Store
by-till = Till
by-product = Item
by-hour = Hour
by-tender = Tender
by-vat = VAT rate
sales-empty = Nothing was sold on these days.
sales-note = Amounts include VAT. Net is sales less returns. Days are business days.
chart = Chart
chart-title = Net sales
chart-largest = The chart shows the { $shown } largest of { $all }.
chart-last = The chart shows the last { $days } days.

## Reports
reports-menu = Reports
report-sales = Sales
report-store-sales = Sales of a store
report-shifts = Shifts
report-cash = Cash
report-returns = Returns
report-cancelled = Cancelled receipts
report-voids = Voided lines
report-voids-by-cashier = Voids by cashier
report-audit = Audit
report-reconcile = Shift reconciliation
report-from = From
report-to = To
report-all-stores = All stores
report-all = All
report-cut = Only the first { $rows } rows are shown; the total and the files include all.
report-empty = There is nothing to report for these days.
report-note = Times are those of the till. Days are business days.
report-too-long = The report has more than { $rows } rows: choose fewer days or one store.

## Stores and tills
stores-menu = Links
stores-title = Stores
stores-caption = Stores and their links
stores-empty = No store is known yet. Add one with “hq-node store add”.
stores-compare = Verify the data of all stores
column-link = Link
column-since = Since
column-tills = Tills online
column-unsent = Unsent
column-documents = Documents
column-received = Received
column-catalogue = Catalogue
column-compared = Compared
column-mended = Corrected
column-net-today = Net today
link-online = online
link-offline = offline
link-closed = closed
link-cut = disconnected manually
link-never = no contact yet
state-unknown = unknown
state-at-least = at least { $n }
state-stale = This data is out of date. Last update: { $time }. Check the Operations page.
state-incomplete = Stores offline: { $n }. Their latest sales are not included yet.
stores-not-compared = The comparison did not start: the link service is not responding.
tills-title = Tills
tills-empty = No till has sent anything yet.
column-last-receipt = Last receipt
shift-none = none yet
shift-open = { $n }, open
shift-closed = { $n }, closed

## Incidents
incidents-menu = Incidents
incidents-title = Incidents, newest first
incidents-to-look-at = To review
incidents-when = When
incidents-what = What
incidents-details = Details
incidents-none = No incidents.
word-shift-abandoned = A shift was never closed
word-returned-more-than-sold = More returned than sold
word-parked-recalled-twice = Parked receipt recalled twice
word-mark-sold-twice = Marked unit sold twice
word-promotion-overused = Coupon or promotion used past its limit
word-dataset-mended = Data repaired on a node
word-dataset-went-back = This database was restored from a backup
parked-title = Parked documents
parked-note = These documents are stored but could not be applied, so no total includes them. They are retried at each start.
parked-document = Document
parked-tries = Attempts
parked-why = Reason
parked-none = No parked documents.

## Wrong report arguments
report-unknown = There is no report “{ $given }”: choose one of { $known }.
report-not-a-day = “{ $given }” is not a day: write it as 2026-11-25.
report-not-a-choice = This report cannot be made by “{ $given }”: choose one of { $known }.
report-not-taken = This report takes no “{ $given }”.
report-part = This page ends with store { $store } on { $day }. The files have the whole period.
report-last-part = This is the last page. The files have the whole period.
report-part-total = This page
report-next = Next page
report-part-empty = Nothing so far. There are more pages.
