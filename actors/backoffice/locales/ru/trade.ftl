## Обзор
overview-menu = Обзор
overview-net = Выручка сегодня
overview-days = с { $first } по { $last }, по часам каждого магазина
overview-returned = возвращено { $amount }
overview-online = Магазины на связи
overview-online-of = { $online } из { $stores }
overview-offline = без связи: { $n }
overview-all-linked = все на связи
overview-unsent = Документы в пути
overview-not-here = ещё не получены
overview-no-contact = данные есть не от всех магазинов и касс
overview-tills-offline = касс без связи: { $n }
overview-parked = { $n ->
    [one] { $n } документ отложен
    [few] { $n } документа отложено
   *[many] { $n } документов отложено
}
overview-none-parked = отложенных документов нет
overview-hours = Сегодня по часам
overview-hours-caption = Выручка по часам сегодня
overview-hours-empty = Продажи за сегодня ещё не поступали.
overview-numbers = Показать цифры
overview-stores = Магазины сегодня
overview-stores-caption = Магазины по выручке за сегодня
overview-all-stores = Все магазины и кассы
overview-sales = Отчёт о продажах

## Продажи
sales-menu = Продажи
sales-by = Как показать продажи
sales-by-what = Продажи. { $by }
by-day = По дням
by-store = По магазинам
by-till = По кассам
by-product = По товарам
by-hour = По часам
by-tender = По видам оплаты
by-vat = По ставкам НДС
sales-empty = В эти дни ничего не продано.
sales-note = Суммы включают НДС. Выручка — это продажи за вычетом возвратов. Дни — операционные.
chart = Диаграмма
chart-title = Выручка
chart-largest = На диаграмме показаны только самые крупные: { $shown } из { $all }.
chart-last = { $days ->
    [one] На диаграмме показан последний { $days } день.
    [few] На диаграмме показаны последние { $days } дня.
   *[many] На диаграмме показаны последние { $days } дней.
}

## Отчёты
reports-menu = Отчёты
report-sales = Продажи
report-store-sales = Продажи магазина
report-shifts = Смены
report-cash = Наличные
report-returns = Возвраты
report-cancelled = Отменённые чеки
report-voids = Сторно
report-voids-by-cashier = Сторно по кассирам
report-audit = Контроль кассиров
report-reconcile = Сверка смен с чеками
report-from = С
report-to = По
report-all-stores = Все магазины
report-all = Все
report-cut = Показаны первые { $rows } строк; итог и файлы — по всем.
report-empty = За эти дни ничего нет.
report-note = Время — по часам кассы. Дни — операционные.
report-too-long = В отчёте больше { $rows } строк: выберите меньше дней или один магазин.

## Магазины и кассы
stores-menu = Связь
stores-title = Магазины
stores-caption = Магазины и связь с ними
stores-empty = Магазинов пока нет. Добавьте магазин командой «hq-node store add».
stores-compare = Сверить данные всех магазинов
column-link = Связь
column-since = С какого времени
column-tills = Кассы на связи
column-unsent = Не отправлено
column-documents = Документы
column-received = Получено
column-catalogue = Каталог
column-compared = Сверено
column-mended = Исправлено
column-net-today = Выручка сегодня
link-online = на связи
link-offline = нет связи
link-closed = закрыт
link-cut = связь отключена вручную
link-never = ещё не подключался
state-unknown = неизвестно
state-at-least = не менее { $n }
state-stale = Данные устарели. Последнее обновление: { $time }. Проверьте страницу «Обслуживание».
state-incomplete = Магазинов без связи: { $n }. Их последние продажи ещё не учтены.
stores-not-compared = Сверка не началась: служба связи не отвечает.
tills-title = Кассы
tills-empty = Кассы пока ничего не передали.
column-last-receipt = Последний чек
shift-none = ещё не было
shift-open = { $n }, открыта
shift-closed = { $n }, закрыта

## Происшествия
incidents-menu = Происшествия
incidents-title = Происшествия, сначала новые
incidents-to-look-at = Требует внимания
incidents-when = Когда
incidents-what = Что случилось
incidents-details = Подробности
incidents-none = Происшествий нет.
word-shift-abandoned = Смена не была закрыта
word-returned-more-than-sold = Возвращено больше, чем продано
word-parked-recalled-twice = Отложенный чек поднят дважды
word-mark-sold-twice = Маркированный товар продан дважды
word-promotion-overused = Купон или акция использованы сверх лимита
word-dataset-mended = Данные узла исправлены
word-dataset-went-back = Эта база данных восстановлена из старой копии
parked-title = Отложенные документы
parked-note = Эти документы получены и сохранены, но не входят в итоги, пока их нельзя провести. После каждого запуска система пробует снова.
parked-document = Документ
parked-tries = Попытки
parked-why = Причина
parked-none = Все полученные документы проведены.

## Неверные параметры отчёта
report-unknown = Отчёта «{ $given }» нет. Есть такие: { $known }.
report-not-a-day = «{ $given }» — не дата: укажите её как 2026-11-25.
report-not-a-choice = Значение «{ $given }» не подходит для этого отчёта. Допустимы: { $known }.
report-not-taken = У этого отчёта нет параметра «{ $given }».
report-part = Эта страница заканчивается магазином { $store } за { $day }. В файлах — весь период.
report-last-part = Это последняя страница. В файлах — весь период.
report-part-total = На странице
report-next = Следующая страница
report-part-empty = Пока ничего. Есть ещё страницы.
