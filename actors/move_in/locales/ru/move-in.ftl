## The page
move-title = Переезд
move-title-from = Переезд из { $name }
move-about = До переезда ничего не меняется. Пока можно продавать на прежней кассе.
move-about-done = Переезд выполнен. Можно добавить более свежие файлы, а до первой продажи — всё отменить.
move-about-final = Переезд выполнен. Файлы можно добавлять и дальше: ничего не учтётся дважды.
move-about-more = Вы переехали. Добавленное с тех пор ничего не изменит, пока вы не внесёте изменения.
move-step-files = Добавьте файлы
move-step-columns = Проверьте столбцы
move-step-proof = Посмотрите сверку
move-step-move = Переезжайте
move-go = Переехать
move-go-as-it-is = Переехать как есть
move-go-on = Внести изменения
move-download = Скачать сверку
move-fixes = { $n ->
   *[other] Исправления ({ $count }) учтены в сверке ниже и будут внесены при переезде.
}
move-drop-fixes = Отказаться от исправлений
move-fixes-name = Переезд
move-no-proof = Чтобы увидеть сверку, добавьте товары и выгрузку продаж со строкой на каждый проданный товар. Переехать можно и без неё.
move-without-item = Продажи без товара

## Files
move-add-files = Добавить файлы
move-add-file = Добавить файл
move-files-help = Выберите всё сразу: товары, остатки, покупателей, подарочные карты и продажи в CSV или Excel, а картинки — в ZIP. Каждый файл — до 256 МБ.
move-too-large = Файл больше 256 МБ: выгрузите его по частям.
move-which-kind = Что в этом файле?
move-choose = Выберите…
move-kind-items = Товары, с остатками или без
move-kind-stock = Только остатки
move-kind-customers = Покупатели или подарочные карты
move-kind-sales = Продажи
move-remove = Убрать
move-where = Какие файлы выгрузить
move-where-square = Каталог (Item library), покупателей (Customer directory) и операции с товарами (Item details).
move-where-shopify = Products, Customers и Orders. Если точек несколько, то и Inventory.
move-where-lightspeed = Товары, покупателей, подарочные карты и историю продаж (Sales history).
move-where-loyverse = Список товаров, клиентов и чеки по товарам.
move-where-any = Другая касса
move-where-other = Любые её таблицы. О непонятных столбцах мы спросим.

## What moves in
move-contents = Что переезжает
move-contents-done = Что переехало
move-from-files = { $n ->
   *[other] Файлов: { $count }
}
move-what = Что
move-in-files = В ваших файлах
move-in-ours = В OpenStore
move-check = Проверка
move-left-out = Пропущено
move-columns = Столбцы
move-settle = Разобраться
move-columns-title = Столбцы файла { $name }
move-columns-done = Готово
move-content-items = Товары
move-content-stock = Остатки
move-content-customers = Покупатели
move-content-gift-cards = Подарочные карты
move-content-sales = История продаж
move-content-pictures = Картинки
move-pieces = В наличии: { $count }
move-quantities = { $n ->
   *[other] Остатков: { $count }
}
move-terms = { $n ->
   *[other] Товаров с себестоимостью или поставщиком: { $count }
}
move-changed-items = { $n ->
   *[other] Изменится ваших товаров: { $count }
}
move-store-prices = { $n ->
   *[other] Цен отдельных магазинов: { $count }
}
move-points = Баллов: { $count }
move-balances = Балансы на { $sum }
move-cards = { $n ->
   *[other] Карт: { $count }
}
move-receipts = { $n ->
   *[other] Чеков, как они были оплачены: { $count }
}
move-agrees = Сходится
move-differs = Часть пропущена
move-warnings = { $n ->
   *[other] Предупреждений: { $count }
}
move-joined = { $n ->
   *[other] Объединено повторов: { $count }
}
move-no-stock = Количеств нет
move-asks = Нужен ответ
move-bad-rows = { $n ->
   *[other] Негодных строк: { $count }
}
move-unreadable = Не читается
move-is-in = Перенесено
move-linked-note = В файлах есть их адреса в интернете
move-linked-left = Только с вашего согласия
move-linked-wanted = Будут скачаны
move-fetch = Скачать
move-do-not-fetch = Не скачивать
move-history = Сейчас в истории продаж чеков: { $count }, на { $sum }. Чек из двух файлов учитывается один раз.
move-left-bad = { $n ->
   *[other] Негодных строк: { $count }
}
move-left-skipped = { $n ->
   *[other] Строк, которые не товары: { $count }
}
move-left-columns = { $n ->
   *[other] Столбцов: { $count }
}
move-left-no-item = { $n ->
   *[other] Без товара: { $count }
}
move-left-negative = { $n ->
   *[other] Меньше нуля: { $count }
}
move-left-not-counted = { $n ->
   *[other] Без учёта остатков: { $count }
}
move-left-fraction = { $n ->
   *[other] С частью штуки: { $count }
}
move-left-shop = { $n ->
   *[other] Из пропущенных магазинов: { $count }
}
move-left-kept-stock = { $n ->
   *[other] Товаров, у которых здесь уже есть остаток: { $count }
}
move-left-kept-balances = { $n ->
   *[other] Остатков, которые останутся прежними: { $count }
}
move-left-with-bad-row = { $n ->
   *[other] Чеков с негодной строкой: { $count }
}
move-left-cancelled = { $n ->
   *[other] Отменённых чеков: { $count }
}
move-left-voided-lines = { $n ->
   *[other] Отменённых строк: { $count }
}
move-left-no-money = { $n ->
   *[other] Чеков на ноль: { $count }
}
move-left-tips = { $n ->
   *[other] Чаевых: { $count }
}
move-left-gift-cards = { $n ->
   *[other] Продаж подарочных карт: { $count }
}

## Long work, and taking it back
move-may-leave = Страницу можно закрыть. Работа продолжится, в том числе после перезапуска.
move-progress = Ход работы
move-look-again = Обновить
move-stage-waiting = Подготовка
move-stage-checking = Проверка
move-stage-proving = Чеки пробиваются заново
move-stage-items = Перенос товаров
move-stage-stock = Перенос остатков
move-stage-customers = Перенос покупателей
move-stage-sales = Перенос продаж
move-stage-pictures = Перенос картинок
move-stage-undoing = Отмена
move-pictures-failed = Картинок, которые не удалось взять: { $count }. { $first }
move-picture-no-item = нет товара с таким кодом, штрихкодом или названием
move-undo = Отменить переезд
move-undo-help = Перенесённые товары, остатки, покупатели, балансы, история продаж и картинки удаляются, а исправления отменяются. Ваши правки после переезда остаются. Файлы снова будут ждать здесь.
move-undone = Переезд отменён.
move-history-stays = В истории продаж есть чеки прошлого переезда, поэтому она остаётся. Ниже её можно удалить целиком.
move-remove-history = Удалить историю продаж
move-remove-history-help = Все чеки прежней кассы исчезнут из отчётов и со страниц покупателей. Продажи через OpenStore останутся.

## Refusals
move-busy = идёт переезд: дождитесь окончания
move-changed = после показа страницы что-то изменилось: посмотрите ещё раз
move-not-ready = переносить пока нечего: добавьте файлы и ответьте на вопросы о них
move-no-undo = переезд можно отменить только до первой продажи и в течение 30 дней
move-file-gone = этот файл убран или уже перенесён
move-many-fixes = слишком много исправлений: переезжайте с этими, а затем продолжите
move-many-files = здесь может ждать не больше { $max } файлов общим объёмом 2 ГБ: уберите лишние или добавьте остальные после первой продажи
move-many-items = переезд работает не больше чем с { $max } товарами: используйте «Товары → Загрузить файл»
move-loose-picture = сложите картинки в один ZIP и назовите каждую кодом, штрихкодом или названием товара
move-zip-damaged = ZIP повреждён или защищён паролем
move-zip-empty = в ZIP нет ни файлов CSV или Excel, ни картинок JPEG или PNG
move-zip-nested = внутри есть ZIP-файл { $name }: добавьте его отдельно
move-zip-entries = в ZIP больше { $max } файлов: разделите его
move-no-rows = в файле нет таблицы: под первой строкой ничего нет
move-fetch-private = адрес не из открытого интернета
move-fetch-status = сервер ответил кодом { $status }
move-fetch-no-answer = сервер не отвечает
move-fetch-failed = не удалось скачать: { $why }
