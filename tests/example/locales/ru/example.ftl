large-title = Крупные чеки
large-none = Таких крупных чеков нет.
column-store = Магазин
column-total = Сумма
