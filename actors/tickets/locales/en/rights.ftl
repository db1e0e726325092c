right-AdmitGuests = admit guests
right-ManageTickets = manage tickets
