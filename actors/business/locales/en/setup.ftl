## The frame
setup-menu = Getting started
setup-title = Set up your business
setup-later = You can change these answers later in Settings.
setup-pending = Set-up is not finished.
setup-back = Back
setup-store-slow = The store is still starting. Try again in a minute.
setup-restart-for-kind = The till is running as the kind of business that you chose before. Stop OpenStore and start it again to switch; nothing is lost.
step-setup-business = Your business
step-setup-business-hint = Name, money, taxes
step-setup-items = Items
step-setup-items-hint = From a file, or samples
step-setup-cashier = First cashier
step-setup-cashier-hint = A name and a PIN
step-setup-till = First till
step-setup-till-hint = Its printer and devices

## The one-time link
claim-title = Welcome to OpenStore
claim-help = Choose the name and password with which you will sign in as the owner. This link then stops working.
claim-name = Your name
claim-password = Password
claim-password-help = at least { $min } characters
claim-repeated = Password again
claim-begin = Begin
claim-dead-title = This link no longer works
claim-dead-help = A link works once, and only until OpenStore is restarted. If you have chosen a password, sign in. If not, use the newest link in the terminal where OpenStore runs.
bad-owner-bracket = A name cannot contain a bracket.
bad-password = A password has from { $min } to { $max } characters.
bad-password-differs = The two passwords differ. Type both again.

## Your business
setup-business-title = Tell us about your business
setup-business-help = Choose the country, and we fill in the currency, time zone and taxes.
field-kind = What do you run?
field-first-address = Address of your first store
kind-store = Shop
kind-store-hint = Barcodes, scales and stock
kind-service = Restaurant or café
kind-service-hint = Tables, menu and kitchen
kind-show = Venue
kind-show-hint = Tickets, seats and gates
setup-receipt-fold = Logo, text and language of the receipt
setup-to-items = Continue to items

## Items
setup-items-title = Add what you sell
setup-items-help = You can add and change items at any time.
setup-items-yours = Your items
setup-items-first = The first of your items
setup-items-open = Open the catalogue
setup-item-name = Item
setup-item-code = Code at the till
setup-item-price = Price
setup-file-title = From a file
setup-file-help = A CSV or Excel file with a name and a price for each item, such as the export of your last till. You see what it would change before anything is saved.
setup-samples-title = Samples
setup-samples-store = A dozen groceries and household goods, some of them sold by weight.
setup-samples-service = A short menu and a room with eight tables.
setup-samples-show = A hall, a film with sessions for a week, and snacks.
setup-samples-add = Add the samples
samples-not-empty = You have items already, so no samples were added.
setup-items-skip = Add items later
setup-to-cashier = Continue to the cashier

## First cashier
setup-cashier-title = Who works at the till?
setup-cashier-help = This person signs on with the number { $number } and a PIN, and may do everything at the till. You can add others with fewer rights under Team.
setup-cashier-name = Name on receipts
setup-cashier-pin = PIN
setup-cashier-pin-help = { $min } digits or more
bad-first-pin = A PIN has from { $min } to { $max } digits, and nothing else.
setup-to-till = Continue to the till

## First till
setup-till-title = What stands on your counter?
setup-till-help = This computer is your first till. It sells without any device, and a scanner that types like a keyboard needs no setting.
setup-devices-invalid = Nothing was saved. Correct the marked device.
setup-test-print = Print a test receipt
setup-finish = Finish
ready-title = { $name } is open for business
ready-help = Here is how to make your first sale.
ready-first-sale = Your first sale
ready-plan-first = Draw a hall, enter a show with its prices, and plan a session.
ready-screen = Go to the terminal in which you started OpenStore. The till is open there.
ready-no-screen = OpenStore runs without a terminal, so its till has no screen. Stop it and start it in a terminal, or add a till on another computer.
ready-sign-on = Type the cashier’s number { $number }, the PIN and the cash in the drawer, each with Enter.
ready-sell-store = Scan an item, or type its code and press Enter.
ready-sell-service = Type a table’s number, the number of guests and a dish, each with Enter.
ready-sell-show = Open a session with Enter, type the number of seats, and press Enter twice.
ready-pay = Press + for the total, and + again to take exact cash. F1 lists all keys.
ready-close = At the end of the day, press F9 and close the shift. That makes the Z report.
ready-next = What you can do next
ready-link-home = See today’s sales
ready-link-items = Add and change items
ready-link-menu = Change the menu and the tables
ready-link-sessions = Plan halls, prices and sessions
ready-link-tills = Add a till or a store
ready-link-cashiers = Add cashiers

## Samples
sample-group-groceries = Groceries
sample-group-produce = Fruit and vegetables
sample-group-household = Household
sample-group-drinks = Drinks
sample-group-kitchen = Kitchen
sample-group-desserts = Desserts
sample-group-snacks = Snacks
sample-bread = Sourdough loaf
sample-milk = Whole milk
sample-towels = Paper towels
sample-batteries = Batteries, 4 pack
sample-bananas = Bananas
sample-apples = Apples
sample-tomatoes = Tomatoes
sample-eggs = Eggs
sample-rice = Rice
sample-cola = Cola
sample-soap = Soap
sample-toothpaste = Toothpaste
sample-cappuccino = Cappuccino
sample-soup = Soup of the day
sample-cheesecake = Cheesecake
sample-espresso = Espresso
sample-tea = Tea
sample-burger = Burger
sample-salad = Caesar salad
sample-croissant = Croissant
sample-popcorn = Popcorn
sample-nachos = Nachos
sample-programme = Programme
sample-room = Main room
sample-hall = Screen 1
sample-zone = Standard
sample-show = Sample film
sample-adult = Adult
sample-child = Child
setup-advice = Go through the remaining steps, so that your till has items, taxes and a cashier.
