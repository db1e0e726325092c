right-PlaceOnlineOrders = оформлять онлайн-заказы
right-BookTables = бронировать столы
