right-ViewStock = view stock
right-KeepStock = keep stock
right-ManageStock = manage stock
right-ViewDebts = view debts to suppliers
right-ViewLevels = read stock levels
right-ViewQuantities = view stock without costs
right-HandleGoods = receive, count and move goods
