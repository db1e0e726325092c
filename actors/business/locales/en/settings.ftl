## Forms
bad-zone-differs = The last shifts of these stores were in another time zone: { $stores }. Give each its own zone on its page under Stores and tills, or save again to move them all into this one.
bad-not-chosen = Choose one from the list.
scope-label = Store
scope-all = All stores
scope-own = This store has settings of its own.
scope-follows = This store follows the business. Saving gives it settings of its own.
scope-reset = Follow the business again

## Business
business-title = Business
business-help = Every store uses these unless its own page says otherwise.
field-business-name = Business name
field-tax-number = Tax number
field-registered-address = Registered address
field-country = Country
field-country-apply = Fill in from this country
field-currency = Currency
field-zone = Time zone
field-language = Language of tills and receipts
day-end-hint = Sales before this hour count for the day before. Earlier receipts keep their days.
day-end-unset = Midnight, or 06:00 in a shift that is still open
bad-day-end = “{ $given }” is not an hour from 0 to 11.
bad-zone = “{ $given }” is not a time zone. Choose one from the list, such as Europe/London.
bad-currency-in-use = Sales have been made in { $currency }, so the currency cannot change. Amounts in two currencies would be added up.
law-device-partial = The law here requires a fiscal device. OpenStore works with Shtrih-M and ATOL in Russia, and with Checkbox in Ukraine. None of this is certified or has been tried against a live device, and some duties are not met, such as EGAIS. Read your country's page in the manual before you trade.
law-unknown = Many countries require a certified till or a fiscal device, among them Germany, Austria, France, Spain, Italy and Poland. OpenStore meets none of these laws. Ask your tax office before you trade.

## Taxes
taxes-title = Taxes
taxes-about = Each item belongs to a class. A new rate applies to all its items; returns keep the rate of their sale.
taxes-rates = Tax rates
taxes-class = Class of items
taxes-on-receipt = Its taxes, as the receipt names them
taxes-tax-name = Name of the tax
taxes-tax-rate = Rate in per cent
taxes-none = No tax
taxes-add-tax = Add a tax
taxes-add-class = Add a class
taxes-remove-class = Remove the class
taxes-expand = Add or rename
taxes-included = My shelf prices include tax
taxes-help = New items get the first class. To remove a tax, empty its name and its rate.
taxes-own-rates = These stores have rates of their own: { $stores }. A class that you add here has this page’s rates there too, until you choose the store and change them.
taxes-none-sent = The form has no tax classes.
taxes-class-in-use = The class “{ $class }” cannot be removed while items have it, such as “{ $item }”. Give them another class first.
bad-name-twice = “{ $given }” is there twice.
bad-rate-missing = Enter the rate of “{ $name }”, or 0.
bad-tax-rate = “{ $given }” is not a tax rate. Enter a percentage from 0 to 100 with up to four decimals, such as 8.875.

## Receipt
receipt-title = Receipt
receipt-about = The name, address and tax number come from the business and the store.
receipt-header = Lines under the name
receipt-footer = Lines at the end
receipt-logo = Logo
receipt-logo-help = A PNG or JPEG picture. It is printed in black and white.
receipt-logo-remove = Print no logo
receipt-paper = Paper
receipt-paper-roll = { $millimetres } mm, { $columns } letters in a line
receipt-paper-other = { $columns } letters in a line
receipt-own-template = These receipts have a template of their own in the till settings. It decides where these lines are printed, if at all.
bad-note-lines = At most { $max } lines fit here.
bad-logo-blank = The picture is so light that nothing would be printed. Use a dark logo on white.
preview-title = Your receipt
preview-help = It changes as you type. The items are examples.
preview-name = Your business
safeguards-title = Safeguards
safeguards-help = These hold in all stores.
safeguards-undecided = None of these is in force yet. Untick what you do not want, and save.
safeguards-saved = The safeguards are saved.
field-pin-after-restart = A till asks for the PIN after a restart
field-pin-after-restart-help = The open sale is kept. A self-checkout waits for its attendant.
field-chain-passwords-at-office = Passwords of the whole chain's users stay at the head office
field-chain-passwords-at-office-help = A stolen store server then gives none of them away. These users can sign in at a store only while it is online, and not at one that still runs version 0.1.
field-store-admins-need-stores = A new store administrator needs a store
field-store-admins-need-stores-help = The command "user add" then gives the whole chain only with --all-stores.
