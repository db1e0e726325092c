## Import of customers and cards
tab-import = Import
import-title = Import of customers and cards
import-file = File
import-note = CSV or Excel with a column of names, cards, phones, email addresses or gift cards. It may also have company, address, birthday, points, prepaid money and credit limit. You see a preview before anything changes.
import-again = Preview again
import-apply = Import
import-programme-title = Programme of points
import-programme-note = New customers get their points in this programme. Leave it empty if exactly one is published.
import-row = Name and number
import-undo-sure = New customers and cards are closed and their opening balances taken back; changed ones are restored. Any that were used or edited since stay as they are.

## Fields
import-field-name = Name
import-field-first-name = First name
import-field-middle-name = Middle name
import-field-last-name = Last name
import-field-card = Card
import-field-phone = Phone
import-field-birthday = Birthday
import-field-credit-limit = Credit limit
import-field-wants-offers = Wants news and offers
import-field-note = Note
import-field-address = Address, or a part of it
import-field-company = Company
import-field-email = Email
import-field-gift-card = Gift card
import-field-gift-balance = Gift card balance
import-field-gift-status = Gift card status
import-field-gift-disabled = Gift card disabled
import-field-valid-until = Gift card valid until
import-field-blocked = Blocked
import-field-points = Points
import-field-prepaid = Prepaid money

## Questions
import-ask-balance = What is in the column “{ $name }”?
import-ask-programme = The file has points. Which is their programme?
import-programme = Programme { $number }
import-ask-total = The totals do not agree: the file says { $theirs }, and the money in its rows comes to { $ours }. Check the columns, and that no rows are missing.
import-take-ours = Go on with our figure
import-ask-balances = Customers and cards that have another balance here than in the file: { $count }. Which balances are right?
import-balances-file = Those of the file, which is newer
import-balances-ours = Ours, which have been used since

## Totals
import-no-total = The file has no total. Compare ours with that of the program that made it.
import-sum-usable = Opening money that can be spent: { $amount }.
import-sum-blocked = Blocked: { $amount }.
import-sum-expired = Expired: { $amount }.
import-sum-ignored = Not imported, since the customers are known: { $amount }.

## Notes. Examples follow each.
import-note-opening-points = Opening points
import-note-balances-ignored = Existing customers whose balance stays as it is
import-note-balance-unread = This column may hold points or money, and is not read until you say which
import-note-contact-unread = These cells are left out, because they are too long or are no email address or consent (row: column)
import-note-phone-unread = These cells have no whole phone number, so the customers come in without it (row: cell)
import-note-money-blocked = Opening money on blocked cards and accounts, which cannot be spent until they are unblocked
import-note-money-expired = Opening money on expired gift cards, which is written off at once
import-note-other-points = The file's total of points is not the sum of its rows
import-note-kept = Left as they are, because they were used or edited after the import ({ $count })

## Refusals
import-bad-balance = { $given } is not between 0 and { $max }
import-bad-number = "{ $given }" is not a card or phone number; separate several with semicolons
import-bad-status = "{ $given }" does not say whether the gift card may be used: write active or blocked, or ignore the column
import-gift-mixed = a gift card needs a row of its own, with one number and its balance
import-no-number = the row has no name, card, phone or email
import-no-number-column = no column of cards, phones, emails or gift cards was found: rename or map one
import-number-twice = { $given } is already in row { $row }
import-too-many-rows = the file has more than { $max } rows: split it
import-one-programme = points need exactly one published programme
import-which-programme = the file has points: give the number of their programme
import-note-shared-contact = Customers who come in without a phone or mail address that somebody else has ({ $count })
import-note-unread-phones = These columns have phones that are not read, since they may be somebody else’s. To take them, choose Phone for the column
import-note-joined = Rows that repeat a customer and were joined with them ({ $count })
import-note-no-programme = The points are kept, and can be spent once you have set up a programme of points (Customers → Loyalty).
import-note-balances-held = A store that is not online holds a part of these balances, so they are still higher than in the file. Bring it online, and make the changes again ({ $count })
import-note-absent = These came with an earlier file, are not in this one, and keep their balances. If your old till has merged or removed them, correct that on their pages ({ $count })
import-note-expired-left-out = The gift cards in these rows have expired, so they come in without their money ({ $count })
import-note-no-person = Rows that name nobody, such as headings, were skipped ({ $count })
import-note-second-email = These rows were joined with a customer who has another email address, so theirs is left out ({ $count })
import-note-joined-names = These have both the phone and the email address of a customer with another name, and were joined with them ({ $count })
