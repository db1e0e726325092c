right-AdmitGuests = контроль билетов
right-ManageTickets = управление билетами
right-ViewOnlineSales = просмотр онлайн-заказов билетов
right-ServeOnlineBuyers = возврат и повторная отправка онлайн-билетов
