right-ViewOverview = просмотр сводки
right-CloseDays = закрытие операционных дней
