right-ViewOrders = перегляд замовлень покупців
right-KeepOrders = ведення замовлень покупців
right-RefundOrders = повернення авансів
right-IssueInvoices = виставлення рахунків
