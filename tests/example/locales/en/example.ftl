large-title = Large receipts
large-none = No receipt is this large.
column-store = Store
column-total = Total
