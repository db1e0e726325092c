right-AdmitGuests = контроль квитків
right-ManageTickets = керування квитками
