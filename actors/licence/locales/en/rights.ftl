right-ManageLicence = manage the licence
right-FreeSeats = free licensed seats
