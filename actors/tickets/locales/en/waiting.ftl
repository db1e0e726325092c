## The guest's pages and mail
waiting-title = Waiting list
waiting-help = When enough seats come free and it is your turn, we hold them for up to { $minutes } minutes and mail you a link to pay. They may not be side by side. Joining costs nothing.
waiting-email = Email
waiting-join = Join the waiting list
waiting-leave = Leave the waiting list
waiting-leave-sure = You lose your place, and any seats that are held for you.
waiting-to-session = Back to the session
waiting-place = You are number { $place } in line. We will write to you when seats come free.
waiting-offered = Seats are held for you. Open the link in our mail to pay for them.
waiting-bought = You have bought your tickets. They are in our mail.
waiting-missed = The seats that we held were not paid for in time. You can join again.
waiting-left = You are no longer on the waiting list.
waiting-closed = This session has no open waiting list.
waiting-gone = This waiting list has ended: the session is over or was cancelled.
waiting-seats-are-free = These tickets are on sale now. Go back to the session to buy them.
waiting-already-listed = This address is on the list already. To change the tickets, leave by the link in our mail and join again.
waiting-line-full = The waiting list is full.
waiting-too-often = There were too many entries from you today. Try again tomorrow.
waiting-mail-subject = You are on the waiting list: { $name }
waiting-mail-link = See your place in line, or leave the list:

## The staff's page
waiting-staff-help = Seats that come free are offered by mail to the first guest whose wish they meet. A list is deleted after its session.
waiting-nobody = Nobody is waiting.
waiting-remove = Take off the list
waiting-remove-note = Seats that are held for them go to the next in line. They are not told.
waiting-state-waiting = Waiting
waiting-state-offered = Seats offered
waiting-state-bought = Bought
waiting-state-missed = Offer ran out
waiting-state-left = Left the list
column-still-waiting = Waiting
column-joined-in-all = Joined in all
column-joined-at = Joined
column-waiting-state = State
