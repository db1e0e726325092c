## Reports
sales-title = Продажи билетов
sales-report = Отчёт
report-tickets-session = По сеансам
report-tickets-tariff = По тарифам
report-tickets-till = По кассам
report-tickets-box-office = Выгрузка кассовых сборов
report-tickets-incidents = Происшествия
about-tickets-session = Этот отчёт строится по дню сеанса, поэтому для предварительных продаж выберите более поздние дни. Остальные отчёты строятся по дню продажи.
sales-none = За этот период ничего нет.
bad-report-size = В отчёте больше { $max } строк: выберите период короче.
