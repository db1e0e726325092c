right-ViewStock = перегляд залишків
right-KeepStock = складські документи
right-ManageStock = налаштування складу
right-ViewDebts = перегляд боргів постачальникам
right-ViewLevels = читання залишків програмами
right-ViewQuantities = перегляд складу без собівартості
right-HandleGoods = приймання, перерахунок і переміщення товарів
