right-ViewOrders = view customer orders
right-KeepOrders = keep customer orders
right-RefundOrders = refund deposits
right-IssueInvoices = issue invoices
