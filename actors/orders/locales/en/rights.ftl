right-ViewOrders = view customers' orders
right-KeepOrders = keep customers' orders
right-RefundOrders = refund deposits
right-IssueInvoices = issue invoices
