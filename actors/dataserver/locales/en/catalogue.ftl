## Changes
catalogue-busy = The catalogue cannot be changed now: { $why }.
edit-look-only = You may view these, but not change them

## Search
catalogue-menu = All items
catalogue-code = Code begins with
catalogue-name = Name or barcode
catalogue-items = Items
catalogue-empty = No items found.
catalogue-back = Back to the catalogue

## An item in a form
item-add = Add an item
item-new = New item
item-code = Code
item-name = Name
item-price = Price
item-vat = VAT, %
item-vat-help = A percentage, or “No VAT”.
item-tax-class = Tax class
item-tax-class-help = The class gives the item its taxes in each store. Leave the rate below empty.
item-tax-class-none = No class: the rate below
item-tax-class-removed = { $id } (removed: tills refuse the item)
item-tax-class-or-rate = Choose a tax class or enter a rate, but not both.
item-unit = Sold by the
item-unit-pc = piece
item-unit-kg = kilogram
item-unit-g = gram
item-unit-lb = pound
item-unit-oz = ounce
item-unit-l = litre
item-unit-m = metre
item-barcodes = Barcodes
item-barcodes-help = One per line.
item-plu = Scale number (PLU)
item-group = Group
item-marked = A marking code is needed at the till
item-min-age = Minimum age
item-discountable = Discounts are allowed
item-no-sale = Hours when it is not sold
item-no-sale-help = For example 22:00-08:00.
item-open-price-from = Lowest price that a cashier may enter
item-open-price-to = Highest price that a cashier may enter
item-open-price-to-help = Both empty: the price is fixed.
item-deposit = Code of its deposit
item-deposit-help = Added with each piece.
item-tare = Weight of its wrapping, in its unit
item-shelf-life-days = Shelf life, days
item-shelf-life-days-help = Label scales print the date.
item-ingredients = Ingredients, for scale labels
item-gift-card = It is a gift card
item-gift-card-help = Its price goes onto the card whose number the till asks for.
item-remove = Remove this item
item-remove-sure = Tills will no longer sell it. Its receipts and reports stay.
item-half-a-range = An open price needs its lowest and its highest price.
item-unusable = The item cannot be used: { $why }.
item-there-already = There is an item with the code { $code } already.
item-unknown = There is no such item in the catalogue.

## What is known of an item
item-facts = Details
item-change = Edit item
fact-price-per-unit = { $price } per { $unit }
fact-vat = VAT
fact-marked = Marking code
fact-marked-yes = needed at the till
fact-discountable = Discounts
fact-discountable-no = not allowed
fact-no-sale = Not sold
fact-open-price = Open price
fact-open-price-range = entered at the till, { $from } to { $to }
fact-deposit = Deposit
fact-tare = Wrapping (tare)
fact-shelf-life-days = Shelf life
fact-shelf-life-days-some = { $n ->
    [one] { $n } day
   *[other] { $n } days
}
fact-ingredients = Ingredients
fact-gift-card = Gift card
fact-gift-card-yes = loads the card that is sold
fact-past-prices = Past prices
fact-past-price = { $price } until { $until }

## Validation of items and files. The REST API and commands answer with these texts too.
item-open-price = Open price
csv-row = row
bad-line = 1 to { $max } characters in one line, without spaces at the ends, are expected
bad-hours = { $given } hours are more than { $max }
bad-days = { $given } days are more than { $max }
bad-months = { $given } months are more than { $max }
bad-years = { $given } years are more than { $max }
bad-check-digit = { $given } has a wrong check digit: { $expected } is expected
bad-plu = 0 is not a number that scales can use
bad-prices = { $from } to { $to } is not between 0 and { $max }
bad-price-order = { $from } to { $to } is no range: the lower price comes first
bad-own-deposit = an item cannot be the deposit of itself
bad-item-code = "{ $given }" cannot be the code of an item
bad-tare = { $given } is not between 0 and { $max }
bad-times = "{ $given }" are not hours of a day: two times such as 22:00-08:00 are expected
bad-half-range = it is empty, but { $other } is not
bad-code-twice = { $given } is already on line { $line }

## Prices in force, the search and the checklist
item-rules = Selling rules and labels
fact-price = Regular price
price-now = Price now
price-at-till = Price at the till
price-usually = Regular price { $price }
catalogue-none-yet = You have no items yet. Add one, or import a spreadsheet.
checklist-items = Add your items
checklist-cashier = Add a cashier

## The list, bulk actions and pictures
catalogue-group = Group
catalogue-after = After the code
catalogue-all-groups = All groups
catalogue-by-price = Sorted by the regular price
group-size = Group, items: { $count }
item-overridden = A price change is in force, and the tills charge { $price }. Where it applies, a new price from this form counts only after it has ended.
item-picture = Picture
item-picture-choose = Upload a PNG or JPEG
item-picture-remove = Remove the picture
bulk-prices = Change prices
bulk-group = Move to a group
bulk-remove = Remove items
bulk-prices-note = This changes the regular price in all stores at once. Gift cards and open prices stay as they are.
bulk-group-note = Choose a group or type a new one. Promotions, points and scales that name the old group will no longer include these items.
bulk-remove-note = Tills will no longer sell these items. Their receipts and reports stay.
bulk-prices-apply = Apply these prices ({ $count })
bulk-group-apply = Move these items ({ $count })
bulk-remove-apply = Remove these items ({ $count })
bulk-mode-raise = Raise by a percentage
bulk-mode-lower = Lower by a percentage
bulk-mode-set = Set to one price
bulk-value = Percentage or price
bulk-new-group = New group
bulk-new-price = New price
bulk-overridden = A price change overrides it now
bulk-selected = Selected items: { $count }
bulk-first-shown = Only the first { $count } are shown.
bulk-done = Done. Items affected: { $count }.
bulk-none = No items are selected, or they are no longer in this list.
bulk-too-many = Up to { $max } items can be changed at once. Narrow the list, or import a file.
bulk-outdated = These items have changed since the preview, perhaps because you have already applied it. Nothing was done this time.
bad-bulk-percent = “{ $given }” is not a percentage above 0 and below { $max }.
bad-bulk-price = “{ $given }” is not a price.
groups-menu = Groups
groups-none = No groups were found. To make one, tick items in their list and choose “Move to a group”.
bulk-undo = Undo
