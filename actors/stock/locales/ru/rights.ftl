right-ViewStock = просмотр остатков
right-KeepStock = складские документы
right-ManageStock = настройка склада
right-ViewDebts = просмотр долгов поставщикам
right-ViewLevels = чтение остатков программами
right-ViewQuantities = просмотр склада без себестоимости
right-HandleGoods = приёмка, пересчёт и перемещение товаров
