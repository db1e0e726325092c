## Where a file stands
import-previewed-sales = { $name }: { $new } receipts in { $rows } rows. Nothing is saved until you move in.
import-previewed-opening-stock = { $name }: { $new } quantities, and costs or suppliers of { $updated } items. Nothing is saved until you move in.
import-sales-total = { $count } receipts with tax, less refunds, without tips and cancelled ones
import-line-questions = Shops and rows to decide on

## Questions
import-ask-store = Which of your stores is “{ $name }”? A new one is added under Stores.
import-ask-store-unnamed = Which store do the rows without a shop belong to?
import-leave-out = Leave it out
import-ask-recount = { $name } has already sold with OpenStore. Are the file’s quantities what it has now?
import-recount-yes = Yes, those were only test sales: replace its stock
import-recount-no = No, count only items that it has never had
import-ask-which-item = { $row }: its code, barcode and name lead to different items. Which one is it?
import-ask-date = Which day is { $given }?
import-ask-status = What are the rows that say “{ $word }”?
import-is-sale = They count as they stand
import-is-refund = They are refunds
import-ask-tax-included = Do the prices and sales in this file include the tax?
import-tax-included-yes = Yes, it is in them
import-tax-included-no = No, it came on top
import-ask-own-rates = The file names no tax. Was there tax in its amounts?
import-own-rates-yes = Yes, at each item’s rate
import-own-rates-no = No, count them without tax
import-ask-usual-rate = You have no items or taxes yet. Which rate was in these amounts? If there were several, add your items first.

## Warnings and remarks. Examples follow each.
import-note-odd-amounts = Receipts whose amount after the discount is not the amount before it less the discount; check what these columns mean ({ $count })
import-note-no-numbers = No column has the receipt’s number, so each row counts as a receipt
import-note-unknown-till = We do not know this till. Check these first receipts against it: the time, the number, the total (with its tax) and the lines
import-note-other-total = Receipts whose total is not the sum of their lines; the rest is kept as a charge without an item ({ $count })
import-note-rows-apart = Receipts whose rows stand apart were put together ({ $count })
import-note-total-rows = Rows of totals were skipped ({ $count })
import-note-column-sums = The sums of the file’s columns, with the rows that are left out
import-note-no-item = Stock of rows that are none of your items, such as archived ones, is left out ({ $count })
import-note-negative = Stock below zero is left out, so these items begin with none ({ $count })
import-note-not-counted = Services, gift cards and quantities above 99,999 get no stock ({ $count })
import-note-fraction = Items that are sold by the piece have part of a piece, which is left out; give them their unit first ({ $count })
import-note-no-cost = Stock without a cost has no value until a delivery gives it one ({ $count })

## Refusals
move-no-store = there is no store yet: set the business up, or add one under Stores
move-no-dates = the file has no dates, so it is a summary and no list of sales: export the receipts or transactions themselves
move-no-amounts = the file has no column of amounts
move-many-rows = the file has more than { $max } receipts or quantities: export it in parts
move-many-places = the column has more than { $max } different values, so it names no shops: ignore it
move-many-words = the column has more than { $max } different words, so it is no status: ignore it
move-many-lines = one receipt has more than { $max } lines: check which column has its number
move-unsorted = the rows of too many receipts stand apart: sort the file by date or by receipt
move-bad-day = "{ $given }" is in the future, or before 1990
move-rival-items = its code, barcode and name lead to different items

## The meanings of columns
import-field-number = Receipt number
import-field-date = Date
import-field-time = Time
import-field-place = Shop
import-field-register = Register
import-field-line-type = Kind of row: sale, sale line or payment
import-field-status = Status, or sale or refund
import-field-cancelled = Cancelled (yes, or a date)
import-field-customer = Customer
import-field-code = Item code
import-field-barcode = Barcode
import-field-handle = Product ID
import-field-name = Item name
import-field-variant = Variant
import-field-option = Variant
import-field-modifiers = Modifiers
import-field-taxable = Taxable (yes/no)
import-field-quantity = Quantity
import-field-price = Price of one
import-field-gross = Amount before discount
import-field-discount = Discount
import-field-discount-rate = Discount in per cent
import-field-net = Amount after discount
import-field-tax = Amount of tax
import-field-tax-rate = Tax rate
import-field-total = Total paid
import-field-shipping = Shipping
import-field-refunded = Amount refunded later
import-field-tip = Tip
import-field-gift-cards = Gift cards sold
import-field-currency = Currency
import-field-least = Reorder point
import-field-cost = Cost of one
import-field-shop-price = Price in one shop
import-field-supplier = Supplier
import-field-picture = Picture
import-field-own-picture = Picture of the variant
