## A store without its line
cut-off = The head office does not answer
cut-off-note = These are the last figures that the store has got. They lack later sales, and the deliveries that wait. All other stock pages need the line.
known-stock = Last known stock
known-at = As of
known-age = Age of the figures
waiting-link = Enter a delivery (waiting: { $count })
waiting-title = Deliveries without a line
waiting-enter = Enter a delivery
waiting-note = It waits here, and is posted with the time of its entry when the head office answers.
waiting-lines-help = An item is its code, barcode or whole name. Prices are without VAT; a line without one gets the agreed or the last price.
waiting-no-suppliers = The store knows no suppliers yet. They come from the head office.
waiting-save = Save for posting
waiting = Waiting
waiting-none = Nothing waits. What the head office has taken is among the documents.
waiting-sent = It was sent, and the answer has not come yet.
waiting-delete = Delete
done-waiting = Saved. It will be posted when the head office answers.
done-waiting-deleted = The delivery was deleted.
bad-waiting-full = { $max } deliveries are waiting already, and no more fit
bad-waiting-sent = it no longer waits, or the head office may have it already: look among the documents, and reverse it there
bad-store-restored = the store was restored from a backup while it waited: check that it was not deleted or entered again

## Reservations, and visitors who see no costs
column-reserved = Reserved
column-available = Available
notice-uncounted-items = Posting sets the goods that were not counted to zero. Items: { $count }.
bad-needs-prices = a price is missing or does not agree with the invoice. Save the draft, and ask somebody who sees costs to post it
