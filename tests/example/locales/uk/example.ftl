large-title = Великі чеки
large-none = Таких великих чеків немає.
column-store = Магазин
column-total = Сума
