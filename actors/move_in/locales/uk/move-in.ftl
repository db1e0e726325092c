## The page
move-title = Переїзд
move-title-from = Переїзд із { $name }
move-about = До переїзду нічого не змінюється. Поки що можна продавати на попередній касі.
move-about-done = Переїзд виконано. Можна додати новіші файли, а до першого продажу — усе скасувати.
move-about-final = Переїзд виконано. Файли можна додавати й далі: нічого не врахується двічі.
move-about-more = Ви переїхали. Додане відтоді нічого не змінить, доки ви не внесете зміни.
move-step-files = Додайте файли
move-step-columns = Перевірте стовпці
move-step-proof = Перегляньте звірку
move-step-move = Переїжджайте
move-go = Переїхати
move-go-as-it-is = Переїхати як є
move-go-on = Внести зміни
move-download = Завантажити звірку
move-fixes = { $n ->
   *[other] Виправлення ({ $count }) враховано у звірці нижче, і їх буде внесено під час переїзду.
}
move-drop-fixes = Відмовитися від виправлень
move-fixes-name = Переїзд
move-no-proof = Щоб побачити звірку, додайте товари й вивантаження продажів із рядком на кожен проданий товар. Переїхати можна й без неї.
move-without-item = Продажі без товару

## Files
move-add-files = Додати файли
move-add-file = Додати файл
move-files-help = Виберіть усе одразу: товари, залишки, покупців, подарункові картки й продажі в CSV або Excel, а зображення — у ZIP. Кожен файл — до 256 МБ.
move-too-large = Файл більший за 256 МБ: вивантажте його частинами.
move-which-kind = Що в цьому файлі?
move-choose = Виберіть…
move-kind-items = Товари, із залишками чи без
move-kind-stock = Лише залишки
move-kind-customers = Покупці або подарункові картки
move-kind-sales = Продажі
move-remove = Прибрати
move-where = Які файли вивантажити
move-where-square = Каталог (Item library), покупців (Customer directory) та операції з товарами (Item details).
move-where-shopify = Products, Customers і Orders. Якщо точок кілька, то й Inventory.
move-where-lightspeed = Товари, покупців, подарункові картки та історію продажів (Sales history).
move-where-loyverse = Список товарів, клієнтів і чеки за товарами.
move-where-any = Інша каса
move-where-other = Будь-які її таблиці. Про незрозумілі стовпці ми запитаємо.

## What moves in
move-contents = Що переїжджає
move-contents-done = Що переїхало
move-from-files = { $n ->
   *[other] Файлів: { $count }
}
move-what = Що
move-in-files = У ваших файлах
move-in-ours = В OpenStore
move-check = Перевірка
move-left-out = Пропущено
move-columns = Стовпці
move-settle = Розібратися
move-columns-title = Стовпці файлу { $name }
move-columns-done = Готово
move-content-items = Товари
move-content-stock = Залишки
move-content-customers = Покупці
move-content-gift-cards = Подарункові картки
move-content-sales = Історія продажів
move-content-pictures = Зображення
move-pieces = У наявності: { $count }
move-quantities = { $n ->
   *[other] Залишків: { $count }
}
move-terms = { $n ->
   *[other] Товарів із собівартістю або постачальником: { $count }
}
move-changed-items = { $n ->
   *[other] Зміниться ваших товарів: { $count }
}
move-store-prices = { $n ->
   *[other] Цін окремих магазинів: { $count }
}
move-points = Балів: { $count }
move-balances = Баланси на { $sum }
move-cards = { $n ->
   *[other] Карток: { $count }
}
move-receipts = { $n ->
   *[other] Чеків, як їх було оплачено: { $count }
}
move-agrees = Збігається
move-differs = Частину пропущено
move-warnings = { $n ->
   *[other] Попереджень: { $count }
}
move-joined = { $n ->
   *[other] Об’єднано повторів: { $count }
}
move-no-stock = Кількостей немає
move-asks = Потрібна відповідь
move-bad-rows = { $n ->
   *[other] Непридатних рядків: { $count }
}
move-unreadable = Не читається
move-is-in = Перенесено
move-linked-note = У файлах є їхні адреси в інтернеті
move-linked-left = Лише за вашою згодою
move-linked-wanted = Буде завантажено
move-fetch = Завантажити
move-do-not-fetch = Не завантажувати
move-history = Зараз в історії продажів чеків: { $count }, на { $sum }. Чек із двох файлів враховується один раз.
move-left-bad = { $n ->
   *[other] Непридатних рядків: { $count }
}
move-left-skipped = { $n ->
   *[other] Рядків, що не є товарами: { $count }
}
move-left-columns = { $n ->
   *[other] Стовпців: { $count }
}
move-left-no-item = { $n ->
   *[other] Без товару: { $count }
}
move-left-negative = { $n ->
   *[other] Менше нуля: { $count }
}
move-left-not-counted = { $n ->
   *[other] Без обліку залишків: { $count }
}
move-left-fraction = { $n ->
   *[other] Із частиною штуки: { $count }
}
move-left-shop = { $n ->
   *[other] Із пропущених магазинів: { $count }
}
move-left-kept-stock = { $n ->
   *[other] Товарів, що тут уже мають залишок: { $count }
}
move-left-kept-balances = { $n ->
   *[other] Залишків, які лишаться незмінними: { $count }
}
move-left-with-bad-row = { $n ->
   *[other] Чеків із непридатним рядком: { $count }
}
move-left-cancelled = { $n ->
   *[other] Скасованих чеків: { $count }
}
move-left-voided-lines = { $n ->
   *[other] Скасованих рядків: { $count }
}
move-left-no-money = { $n ->
   *[other] Чеків на нуль: { $count }
}
move-left-tips = { $n ->
   *[other] Чайових: { $count }
}
move-left-gift-cards = { $n ->
   *[other] Продажів подарункових карток: { $count }
}

## Long work, and taking it back
move-may-leave = Сторінку можна закрити. Робота триватиме, зокрема після перезапуску.
move-progress = Хід роботи
move-look-again = Оновити
move-stage-waiting = Підготовка
move-stage-checking = Перевірка
move-stage-proving = Чеки пробиваються наново
move-stage-items = Перенесення товарів
move-stage-stock = Перенесення залишків
move-stage-customers = Перенесення покупців
move-stage-sales = Перенесення продажів
move-stage-pictures = Перенесення зображень
move-stage-undoing = Скасування
move-pictures-failed = Зображень, які не вдалося взяти: { $count }. { $first }
move-picture-no-item = немає товару з таким кодом, штрихкодом або назвою
move-undo = Скасувати переїзд
move-undo-help = Перенесені товари, залишки, покупці, баланси, історія продажів і зображення видаляються, а виправлення скасовуються. Ваші правки після переїзду лишаються. Файли знову чекатимуть тут.
move-undone = Переїзд скасовано.
move-history-stays = В історії продажів є чеки попереднього переїзду, тому вона лишається. Нижче її можна видалити повністю.
move-remove-history = Видалити історію продажів
move-remove-history-help = Усі чеки попередньої каси зникнуть зі звітів і зі сторінок покупців. Продажі через OpenStore лишаться.

## Refusals
move-busy = триває переїзд: дочекайтеся завершення
move-changed = після показу сторінки щось змінилося: перегляньте ще раз
move-not-ready = переносити поки нічого: додайте файли й дайте відповіді на запитання про них
move-no-undo = переїзд можна скасувати лише до першого продажу й протягом 30 днів
move-file-gone = цей файл прибрано або вже перенесено
move-many-fixes = забагато виправлень: переїжджайте з цими, а потім продовжте
move-many-files = тут може чекати не більше { $max } файлів загальним обсягом 2 ГБ: приберіть зайві або додайте решту після першого продажу
move-many-items = переїзд працює щонайбільше з { $max } товарами: скористайтеся «Товари → Завантажити файл»
move-loose-picture = складіть зображення в один ZIP і назвіть кожне кодом, штрихкодом або назвою товару
move-zip-damaged = ZIP пошкоджено або захищено паролем
move-zip-empty = у ZIP немає ні файлів CSV чи Excel, ні зображень JPEG чи PNG
move-zip-nested = усередині є ZIP-файл { $name }: додайте його окремо
move-zip-entries = у ZIP понад { $max } файлів: розділіть його
move-no-rows = у файлі немає таблиці: під першим рядком нічого немає
move-fetch-private = адреса не з відкритого інтернету
move-fetch-status = сервер відповів кодом { $status }
move-fetch-no-answer = сервер не відповідає
move-fetch-failed = не вдалося завантажити: { $why }
