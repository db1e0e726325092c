## Invoices
column-invoice-day = Invoice date
column-pay-by = Pay by
help-pay-by = If it is empty, the supplier's terms decide.
column-invoice-total = Total on the invoice
help-invoice-total = With VAT. If you enter it, the lines are checked against it.
bad-invoice-total = the lines come to { $sum } with VAT, and not to { $given }
bad-before-invoice = it is before the date of the invoice

## Suppliers
column-email = Email for orders
column-address = Address
column-payment-days = Days from invoice to payment
help-payment-days = If it is empty, invoices are due at once, and the home page does not remind you of them.
offers = Suppliers of this item
offers-note = An order or a delivery takes the agreed price of its supplier. Deliveries add to this list by themselves.
offers-of-supplier = Items and prices
offer-edit = Add or change a supplier
offer-remove = Remove this supplier from the item
column-buying-unit = Units in the supplier's pack
column-agreed-price = Agreed price
help-agreed-price = For one of our units, without VAT.
bad-buying-unit = it must be above zero, and needs the supplier's code
bad-article-taken = this supplier uses it for the item { $given }

## Debts
tab-debts = Owed to suppliers
word-debts = { tab-debts }
report-stock-debts = { tab-debts }
about-stock-debts = What is unpaid at the end of the last day, with VAT, by days overdue. A payment that names no invoice pays those that are due first.
debts-none = Nothing is owed to any supplier.
debts-on-day = At the end of
debts-account = Account and payments
debts-supplier = Supplier's details and documents
debts-unpaid = Unpaid invoices
debts-statement = Statement
debts-closing = Owed at the end
debts-enter = Enter a payment
debts-enter-note = This only records it: no money is sent. Enter what you owed before you began here as another debt.
debts-pay-by-help = Only for another debt.
debts-void = Take an entry back
debts-void-sure = It will no longer count, and stays listed with your name.
debts-voided = Entries that were taken back
debts-due = Due to suppliers
debts-due-on = due on { $day }
debts-overdue-since = was due on { $day }
settles-oldest = The invoices that are due first
word-payment = Payment
word-refund = Refund from the supplier
word-other-debt = Another debt
word-other-credit = Discount or other credit
word-opening-balance = Owed at the start
column-owed = Owed
column-overdue = Overdue
column-advance = Paid in advance
column-not-due = Not due yet
column-overdue-30 = 1–30 days
column-overdue-60 = 31–60 days
column-overdue-90 = 61–90 days
column-overdue-longer = Over 90 days
column-days-overdue = Days overdue
column-unpaid = Unpaid
column-charged = Charged
column-paid-or-credited = Paid or credited
column-paper = Reference
column-entry-kind = Kind
column-settles = For
column-voided-by = Taken back by
bad-not-above-zero = it must be above zero
bad-from-document = such an entry is made and taken back by its stock document
bad-only-for-debts = only another debt has such a day
bad-only-for-payments = only a payment or a credit can be for an invoice
bad-no-invoice = this supplier has no such invoice
# An order as a PDF
order-pdf = PDF
order-mail = Mail to the supplier
order-mail-sure = Mail this order to the supplier now?
done-mailed = The order is on its way to the supplier.
word-mailed = mailed
order-title = Purchase order { $number }
order-title-draft = Purchase order (draft)
order-title-cancelled = Purchase order { $number } (cancelled)
order-page = Page
order-mail-subject = Purchase order { $number } from { $buyer }
order-mail-text = Our purchase order { $number } is attached. Please confirm it, and quote its number on the invoice.

    { $buyer }
column-order-day = Date
column-order-total = Total
column-our-code = Our code
column-cases = Cases
bad-no-email = { $supplier } has no email address; add one on the page Suppliers
bad-pdf-long = a PDF holds at most { $most } lines; download the order as a table
bad-pdf-large = the order does not fit a PDF; download it as a table
## Questions about an entry
column-is-amount-right = The amount is right
bad-overpaid = only { $owed } is owed. If you are paying in advance, tick “The amount is right” and save again
bad-credit-claimed = it is exactly the sum of goods that were missing or damaged. They were never owed, so their credit would count twice. If it is for something else, tick “The amount is right” and save again
bad-claimed-by-program = this credit is for goods that were missing or damaged. They were never owed, so it would count twice. If it is for something else, send it again with kept_goods=true in the address
