right-AdmitGuests = контроль билетов
right-ManageTickets = управление билетами
