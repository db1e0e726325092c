## The page
move-title = Move in
move-title-from = Move in from { $name }
move-about = Nothing changes until you move in. You can go on selling at your old till meanwhile.
move-about-done = You have moved in. You can add newer files, and undo it all until your first sale.
move-about-final = You have moved in. You can still add files, and nothing will be counted twice.
move-about-more = You have moved in. What you have added since changes nothing until you make the changes.
move-step-files = Add your files
move-step-columns = Check the columns
move-step-proof = See the proof
move-step-move = Move in
move-go = Move in
move-go-as-it-is = Move in as it is
move-go-on = Make the changes
move-download = Download the proof
move-fixes = { $n ->
    [one] One fix is in the proof below, and will be made when you move in.
   *[other] { $count } fixes are in the proof below, and will be made when you move in.
}
move-drop-fixes = Drop the fixes
move-fixes-name = Move in
move-no-proof = To see the proof, add your items and an export of sales with a row for each item sold. You can move in without it.
move-without-item = Sales without an item

## Files
move-add-files = Add files
move-add-file = Add a file
move-files-help = Choose them all at once: items, stock, customers, gift cards and sales as CSV or Excel, and pictures as a ZIP. Each may have 256 MB.
move-too-large = The file is larger than 256 MB: export it in parts.
move-which-kind = What does this file list?
move-choose = Choose…
move-kind-items = Items, with or without stock
move-kind-stock = Only stock
move-kind-customers = Customers or gift cards
move-kind-sales = Sales
move-remove = Remove
move-where = Which files to export
move-where-square = The item library, the customer directory, and the transactions with their item details.
move-where-shopify = Products, customers and orders. With several locations, the inventory too.
move-where-lightspeed = Products or items, customers, gift cards, and the sales history.
move-where-loyverse = The item list, customers, and receipts by item.
move-where-any = Any other till
move-where-other = Whatever tables it gives. You will be asked about columns that are not clear.

## What moves in
move-contents = What moves in
move-contents-done = What has moved in
move-from-files = { $n ->
    [one] From one file
   *[other] From { $count } files
}
move-what = What
move-in-files = In your files
move-in-ours = In OpenStore
move-check = Check
move-left-out = Left out
move-columns = Columns
move-settle = Look at it
move-columns-title = The columns of { $name }
move-columns-done = Done
move-content-items = Items
move-content-stock = Stock
move-content-customers = Customers
move-content-gift-cards = Gift cards
move-content-sales = Sales history
move-content-pictures = Pictures
move-pieces = { $count } in stock
move-quantities = { $n ->
    [one] One quantity
   *[other] { $count } quantities
}
move-terms = { $n ->
    [one] The cost or supplier of one item
   *[other] Costs or suppliers of { $count } items
}
move-changed-items = { $n ->
    [one] Changes one item that you have
   *[other] Changes { $count } items that you have
}
move-store-prices = { $n ->
    [one] One price of a single store
   *[other] { $count } prices of single stores
}
move-points = { $count } points
move-balances = Balances of { $sum }
move-cards = { $n ->
    [one] One card
   *[other] { $count } cards
}
move-receipts = { $n ->
    [one] One receipt, as it was charged
   *[other] { $count } receipts, as they were charged
}
move-agrees = Agrees
move-differs = Some are left out
move-warnings = { $n ->
    [one] One warning
   *[other] { $count } warnings
}
move-joined = { $n ->
    [one] One duplicate joined
   *[other] { $count } duplicates joined
}
move-no-stock = No quantities
move-asks = Needs an answer
move-bad-rows = { $n ->
    [one] One row cannot be used
   *[other] { $count } rows cannot be used
}
move-unreadable = Cannot be read
move-is-in = Moved in
move-linked-note = Your files have their addresses on the internet
move-linked-left = Only if you agree
move-linked-wanted = Will be downloaded
move-fetch = Download them
move-do-not-fetch = Leave them
move-history = The sales history now has { $count } receipts for { $sum }. A receipt that is in two files counts once.
move-left-bad = { $n ->
    [one] One bad row
   *[other] { $count } bad rows
}
move-left-skipped = { $n ->
    [one] One row that is no item for sale
   *[other] { $count } rows that are no items for sale
}
move-left-columns = { $n ->
    [one] One column
   *[other] { $count } columns
}
move-left-no-item = { $n ->
    [one] One without an item
   *[other] { $count } without an item
}
move-left-negative = { $n ->
    [one] One below zero
   *[other] { $count } below zero
}
move-left-not-counted = { $n ->
    [one] One that is not counted
   *[other] { $count } that are not counted
}
move-left-fraction = { $n ->
    [one] One with part of a piece
   *[other] { $count } with part of a piece
}
move-left-shop = { $n ->
    [one] One of a shop that stays out
   *[other] { $count } of shops that stay out
}
move-left-kept-stock = { $n ->
    [one] One item that has stock here already
   *[other] { $count } items that have stock here already
}
move-left-kept-balances = { $n ->
    [one] One balance that stays as it is here
   *[other] { $count } balances that stay as they are here
}
move-left-with-bad-row = { $n ->
    [one] One receipt with a bad row
   *[other] { $count } receipts with a bad row
}
move-left-cancelled = { $n ->
    [one] One cancelled receipt
   *[other] { $count } cancelled receipts
}
move-left-voided-lines = { $n ->
    [one] One voided line
   *[other] { $count } voided lines
}
move-left-no-money = { $n ->
    [one] One receipt for nothing
   *[other] { $count } receipts for nothing
}
move-left-tips = { $n ->
    [one] One tip
   *[other] { $count } tips
}
move-left-gift-cards = { $n ->
    [one] One sale of a gift card
   *[other] { $count } sales of gift cards
}

## Long work, and taking it back
move-may-leave = You can leave this page. The work goes on, also after a restart.
move-progress = Progress
move-look-again = Look again
move-stage-waiting = Getting ready
move-stage-checking = Checking
move-stage-proving = Ringing your receipts up again
move-stage-items = Moving items
move-stage-stock = Moving stock
move-stage-customers = Moving customers
move-stage-sales = Moving sales
move-stage-pictures = Moving pictures
move-stage-undoing = Taking it back
move-pictures-failed = Pictures that could not be taken: { $count }. { $first }
move-picture-no-item = no item has this code, barcode or name
move-undo = Undo the move
move-undo-help = The items, stock, customers, balances, sales history and pictures that came in are removed, and the fixes are taken back. What you have edited since stays. Your files wait here again.
move-undone = The move was undone.
move-history-stays = The sales history has receipts of an earlier move, so it stays. You can remove all of it below.
move-remove-history = Remove the sales history
move-remove-history-help = All receipts of your old till leave the reports and the customers' pages. Sales made with OpenStore stay.

## Refusals
move-busy = the move is at work: wait until it has ended
move-changed = something has changed since this page was shown: look at it again
move-not-ready = nothing can be moved yet: add files, and answer what they ask
move-no-undo = the move can be undone only until the first sale, and for 30 days
move-file-gone = this file was removed or has moved in
move-many-fixes = there are too many fixes: move in with these, and then go on fixing
move-many-files = at most { $max } files with 2 GB in all can wait here: remove some, or add the rest after your first sale
move-many-items = moving in works with at most { $max } items: use Items → Import a file
move-loose-picture = put the pictures into one ZIP file, each named after its item's code, barcode or name
move-zip-damaged = the ZIP file is damaged, or has a password
move-zip-empty = the ZIP file has no CSV or Excel file, and no JPEG or PNG picture
move-zip-nested = it has the ZIP file { $name } in it: add that one by itself
move-zip-entries = the ZIP file has more than { $max } files: split it
move-no-rows = the file has no table: there is nothing below its first line
move-fetch-private = the address is not a public one
move-fetch-status = the server has answered { $status }
move-fetch-no-answer = the server does not answer
move-fetch-failed = it could not be downloaded: { $why }
