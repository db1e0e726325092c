## The figures
proof-headline = { $agreeing } of { $count } receipts agree
proof-note = We rang up the sales of your last 90 days again by OpenStore’s rules, and compared each to the cent.
proof-as-entered = { $n ->
    [one] On one, a cashier’s discount or another day’s price was taken as it was.
   *[other] On { $count }, a cashier’s discount or another day’s price was taken as it was.
}
proof-unsold = { $n ->
    [one] One item is on none of these receipts, so check its price and tax yourself.
   *[other] { $count } items are on none of these receipts, so check their prices and taxes yourself.
}
proof-old-total = Your old till charged
proof-our-total = OpenStore would charge
proof-difference = Difference
proof-days = { $from } to { $to }
proof-same-baskets = For the same baskets
proof-differing = { $n ->
    [one] One receipt differs
   *[other] { $count } receipts differ
}
proof-why = { $n ->
    [one] Why one differs
   *[other] Why { $count } differ
}
proof-on-receipts = { $n ->
    [one] One receipt
   *[other] { $count } receipts
}
proof-and-more = { $n ->
    [one] and one more
   *[other] and { $count } more
}
proof-of-tax = { $sum } of tax
proof-percent = { $number }%
proof-no-tax = no tax
proof-see-them = See them
proof-to-promotions = Open Promotions
proof-to-taxes = Open Taxes

## One receipt
proof-receipt = Receipt { $number }, { $day }
proof-less = { $sum } less
proof-more = { $sum } more
proof-same-total = Same total
proof-line = Line
proof-old = Old till
proof-ours = Ours
proof-tax = All tax
proof-total = Total
proof-position = { $number } of { $count } with this cause
proof-previous = Previous receipt
proof-next = Next receipt

## Causes and their fixes
proof-tax-added = Your old till added tax to its prices, and here they include it
proof-tax-added-fix = Add tax to prices
proof-tax-included = Your old till’s prices included tax, and here it is added
proof-tax-included-fix = Include tax in prices
proof-untaxed = Your old till recorded no tax at all
proof-untaxed-note = If you charge none, change your taxes. Otherwise there is nothing to fix.
proof-class = The tax class { $name } has { $ours }, and your old till charged { $old }
proof-class-fix = Make it { $old }
proof-group = The group { $name } has { $ours }, and your old till charged { $old }
proof-group-fix = Charge { $old }
proof-item-tax = Some items have { $ours }, and your old till charged { $old }
proof-item-tax-fix = Charge { $old }
proof-price = { $name } costs { $ours }, and was last sold for { $old }
proof-price-fix = Make it { $old }
proof-prices = Many items were last sold at other prices
proof-prices-note = If you have changed them since, there is nothing to fix.
proof-prices-fix = Take the prices they sold at
proof-store-prices = Many items were sold at other prices in single stores
proof-store-prices-fix = Give the stores their prices
proof-missing = Items that were sold are not among your items
proof-missing-note = If you no longer sell them, there is nothing to fix.
proof-missing-fix = Add them
proof-weighed = Items that were sold in fractions are sold by the piece here
proof-weighed-fix = Sell them by weight
proof-no-discounts = Items that were sold at a discount allow none here
proof-no-discounts-fix = Allow discounts
proof-standing = Some items always had { $number }% off, and no promotion gives that here
proof-promotion = The promotion { $name } gives another discount than your old till did
proof-round-line = Your old till rounded the tax of each line
proof-round-line-fix = Round the same way
proof-round-group = Your old till rounded each tax once on a receipt
proof-round-group-fix = Round the same way
proof-round-combined = Your old till rounded all taxes together, once on a receipt
proof-round-combined-fix = Round the same way
proof-half-cents = Half a cent was rounded the other way
proof-half-cents-note = There is nothing to fix.
proof-tax-free = Some sales were free of tax
proof-tax-free-note = A cashier can do that here too. There is nothing to fix.
proof-other = Something else differs
proof-other-note = Look at these receipts beside ours.
