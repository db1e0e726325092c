right-PlaceOnlineOrders = оформлювати онлайн-замовлення
right-BookTables = бронювати столи
