right-PlaceOnlineOrders = place online orders
right-BookTables = book tables
