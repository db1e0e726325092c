right-AdmitGuests = admit guests
right-ManageTickets = manage tickets
right-ViewOnlineSales = view online ticket orders
right-ServeOnlineBuyers = refund and resend online tickets
