right-ViewOrders = просмотр заказов покупателей
right-KeepOrders = ведение заказов покупателей
right-RefundOrders = возврат авансов
right-IssueInvoices = выставление счетов
