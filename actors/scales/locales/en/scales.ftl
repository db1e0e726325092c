busy = The store server is busy just now: try again in a moment ({ $why }).

## Columns of tables
column-till = Till
column-line = Line
column-since = Since
column-prices = Prices
column-scale = Scale
column-department = Department
column-model = Model
column-state = State
column-goods = Goods
column-left-out = Left out
column-heard = Last heard
column-failure = Last failure
column-fact = Fact
column-value = Value
column-wanted = Should be
column-found = On the scale
column-plu = PLU
column-item = Item
column-name = Name
column-price = Price
column-price-before = Price before
column-price-now = Price now
column-quantity = Quantity
column-sum = Sum
column-labels = Labels
column-why = Why

## Prices
prices-menu = Prices
prices-note = The newest prices of the store, and what shows them: tills, label scales, and the labels on shelves that the last changes made outdated.
prices-same = Everything shows the same prices: tills { $tills }, scales { $scales }, labels { $labels }.
prices-differ = Not everywhere yet: tills { $tills }, scales { $scales }, labels { $labels }.
prices-tills = Tills with the newest prices
prices-scales = Scales with the newest prices
prices-labels = Labels replaced
share-whole = all of them
share-left = { $left } to go
tills-title = Tills
tills-caption = Tills and the prices that they have
tills-none = No till has linked since this server started.
till-online = online
till-offline = offline
till-newest = up to date
till-behind = { $n ->
    [one] { $changes } change behind
   *[other] { $changes } changes behind
}

## Scales
scales-menu = Scales
scales-caption = Label scales
scales-note = Each scale is kept up to date automatically with what its department sells; one that does not answer is tried again. Departments are set at the head office, in the section “Label scales” of the till settings.
scales-none = This store has no label scale. They are named in the store's settings, under [[server.scales]].
scales-all = All scales
scale-waiting = no contact yet
scale-no-plan = no plan for its department: it keeps what it has
scale-held = nothing of its department fits: it keeps what it has
scale-writing = loading, { $left } to go
scale-checking = reading back, { $left } to go
scale-equal = up to date
scale-equal-but = up to date except for { $left } that it refuses
scale-paused = emptied on purpose
scale-failing = failing

## One scale
scale-title = Scale { $name }
scale-unknown = There is no scale “{ $name }”.
scale-facts = The scale
scale-protocol = Protocol
scale-address = Address
scale-wanted = Goods that should be on it
scale-checked = Last checked
scale-differed = Different when it was read back
scale-goods = Its goods
scale-totals = What it sold
scale-do = Actions
do-load = Load now
do-check = Check and correct
do-write-all = Write everything again
do-set-time = Set the clock
do-clear = Remove everything
do-clear-sure = All goods are removed from the scale, and nothing can be weighed on it until it is loaded again. Are you sure?
scale-no-clock = The clock of this scale cannot be set from here.
do-unknown = “{ $given }” is not a scale command.
done-load = Noted: what is missing is sent now.
done-check = Noted: it is checked article by article.
done-write-all = Noted: every article is written again.
done-set-time = Noted: its clock is set.
done-clear = Noted: it is emptied, and stays empty until it is loaded.
set-aside-title = Refused by the scale
set-aside-none = It refused nothing.
goods-title = Goods of scale { $name }
goods-caption = What should be on the scale
goods-none = Nothing is planned for this scale.
goods-there = on the scale
goods-waiting = to be written
goods-refused = refused
totals-title = Totals of scale { $name }
totals-caption = Sold at the scale since its totals were cleared
totals-none = Nothing was sold at this scale.
totals-unread = The totals cannot be read: { $failure }.

## Why an item does not lie on a scale
left-out-note = Items of its department that cannot be on it.
left-out-none = No item of its department is left out.
left-out-open-price = the cashier enters its price
left-out-no-price = it has no price
left-out-no-sums = the labels of this scale cannot end with a sum
left-out-gift-card = it is a gift card
left-out-marked = its marking code is needed at the till
left-out-shared-number = another item has its scale number { $number } too, and the tills could not tell their labels apart
left-out-same-number = its number { $plu } at this scale is also the number of { $other }
left-out-no-room = the scale keeps { $max } articles, and those with smaller numbers come first
left-out-no-rule = the tills have no barcode rule for labels that begin with { $prefix }
left-out-other-kind = the tills take labels that begin with { $prefix } for { $kind }
word-weighed-goods = weighed goods
word-goods-with-their-sum = goods with their sum
word-pieces = pieces
word-coupons-or-cards = coupons or cards
left-out-other-item = the tills read the item's number { $read } where { $printed } is printed
left-out-other-value = the tills read { $read } from a label { $label }
left-out-too-much = even the smallest quantity costs more than a label has digits for
left-out-no-name = it has no name
left-out-plu = the PLU must be from 1 to { $max }
left-out-code = the goods code must be from 1 to { $max }
left-out-name = the name is longer than { $max } characters
left-out-text = the text is longer than { $max } characters
left-out-text-plu = only a PLU up to { $max } may carry a text
left-out-price = the price must be from 0.00 to { $max }
left-out-group = the group must not be above { $max }
left-out-tare = the tare must be from 0 to { $max } kg
left-out-shelf-life = the shelf life must not be longer than { $max } days
left-out-label = the label must be from 0 to { $max }
left-out-prefix = the barcode prefix must be { $max }
left-out-prefix-digits = the barcode prefix must have two digits

## An article of a scale
article-unknown = Nothing should be at number { $plu } of scale { $name }.
article-caption = The article
article-store = Store { $store }
article-unit = Sold by
article-kilogram = kilogram
article-piece = piece
article-code = Number in the barcode
article-prefix = Barcode begins with
article-tare = Tare, kg
article-shelf-life = Shelf life, days
article-text = Text
article-missing = nothing
article-unsaid = not reported
article-read = Ask the scale what it has
article-unread = The scale was asked: { $failure }.
article-goods = All goods
article-label = Its label
article-picture = The label that the scale will print, with the name, the price and the barcode
article-weighed = For half a kilogram or one piece, packed today.

## Labels on shelves
labels-menu = Price labels
labels-caption = Labels that must be replaced
labels-note = An item that is new, or whose price, name or barcode changed, needs a new label on its shelf. Of the labels that changed last, { $labels } hang.
labels-more = There are more; they follow once these hang.
labels-none = Every label shows what the tills charge.
labels-next = Print the next sheet
labels-all = All labels
labels-hung = Noted: they hang.
sheet-title = Sheet of labels
sheet-empty = Every label shows what the tills charge.
sheet-picture = { $n ->
    [one] A sheet of { $n } price label, to be printed and cut
   *[other] A sheet of { $n } price labels, to be printed and cut
}
sheet-alone = Only the sheet, for printing
sheet-hang = They hang
sheet-unversioned = The sheet does not say which prices it shows.
sheet-changed = A price on this sheet has changed since: print the next sheet.
