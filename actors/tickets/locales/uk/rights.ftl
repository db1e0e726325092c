right-AdmitGuests = контроль квитків
right-ManageTickets = керування квитками
right-ViewOnlineSales = перегляд онлайн-замовлень квитків
right-ServeOnlineBuyers = повернення та повторне надсилання онлайн-квитків
