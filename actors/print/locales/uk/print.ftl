## Tickets
place-table = Стіл { $place }
place-counter = Замовлення { $place }
place-takeaway = З собою { $place }
ticket-repeat = ПОВТОР, можливий дубль { $number }
ticket-rerouted = ПЕРЕАДРЕСОВАНО: { $station }
ticket-moved = ПЕРЕСІЛИ з місця { $from }
ticket-cancel = СКАСОВАНО
ticket-course = курс { $course }
ticket-seat = гість { $seat }
ticket-end = -- кінець { $number } --

## Kinds of orders, states of tickets, troubles of outlets
word-table = стіл
word-counter = стійка
word-takeaway = з собою
word-ready = готово
word-confirmed = надруковано
word-shown = на екрані
word-assumed = надіслано, без підтвердження
word-discarded = відкинуто
word-sending = надсилається
word-queued = у черзі
word-unknown = не підтверджено
word-failed = не надруковано
word-stale = застаріло
word-works = працює
word-no-answer = не відповідає
word-paper-out = немає паперу
word-cover-open = відкрита кришка
word-fault = збій принтера
word-screen-silent = екран кухні не підтвердив
alarm-flagged = Марки, яких може не бути на кухні: { $count }.

## Columns
column-ticket = Марка
column-state = Стан
column-time = Час
column-place = Для
column-station = Цех
column-outlet = Принтер або екран
column-items = Страви
column-name = Назва
column-address = Адреса
column-protocol = Протокол
column-columns = Знаків у рядку
column-backup = Резервний
column-kind = Вид замовлення
column-hours = Години
column-stale = Застаріває через, хв

## Screens
screens-title = Кухня
screens = Екрани кухні
screens-none = Екранів немає. Додайте екран на сторінці принтерів.
screen-lost = Немає зв’язку із сервером: нові марки сюди не надходять. Скажіть офіціантам.
screen-needs-script = Екрану кухні потрібен JavaScript.
screen-empty = Готувати нічого.
screen-minutes = хв
screen-bump = Готово
screen-more = Ще марок у черзі:
screen-recall = Повернути

## The list of tickets
tickets-title = Марки
tickets-flagged = Не надруковано
tickets-flagged-note = Запитайте кухню. Марка «не надруковано» вийде сама, коли запрацює принтер, якщо на той час не застаріє.
tickets-none-flagged = Усі марки на кухні.
tickets-chosen = Марки
tickets-print = Надрукувати
tickets-discard = Відкинути
tickets-discard-all = Відкинути всі
tickets-discard-all-sure = Жодна з цих марок не потрапить на кухню.
tickets-latest = Останні марки
tickets-none = Марок ще немає.
tickets-again = Надрукувати марку ще раз
tickets-again-note = На копії буде позначка «повтор».
no-such-button = У формі немає такої кнопки.

## Printers and routes
printers-title = Принтери
outlets-now = Зараз
outlets-none = Принтерів і екранів ще немає.
a-screen = екран
test-print = Пробний друк
no-such-outlet = Немає такого принтера чи екрана.
set-up = Налаштування
outlets = Принтери та екрани
outlets-help = Адреса: 192.168.1.50, tcp://192.168.1.50:9100 або /dev/ttyUSB0; рядок без адреси — це екран. Протоколи: { $protocols }. Друк підтверджує лише escpos-epson.
routes = Маршрути
routes-help = Діє перший відповідний рядок, порожня клітинка підходить усім. Види: стіл, стійка, з собою. Години: 22:00-06:00. Цех «bill» отримує пречеки з телефонів.
tickets-language = Мова марок
bad-many-printers = Принтерів може бути не більше { $max }.
bad-many-rows = У таблиці може бути не більше { $max } рядків.
bad-no-outlet = Немає принтера чи екрана «{ $name }».
bad-backup = { $backup } не може бути резервним для { $name }: резервний не повинен мати власного резервного.
bad-minutes = Марка застаріває через 1–{ $max } хвилин.
bad-name = «{ $name }» — не назва: потрібно від 1 до { $max } знаків.
bad-twice = «{ $name }» трапляється двічі.
bad-address = Адреса { $name } має виглядати як 192.168.1.50, tcp://192.168.1.50:9100 або /dev/ttyUSB0.
bad-protocol = Протокол { $name } має бути одним із: { $known }.
bad-columns = У { $name } має бути від 24 до 64 знаків у рядку.
bad-hours = «{ $given }» — не години вигляду 22:00-06:00.
bad-kind = «{ $given }» — не вид замовлення: потрібно «стіл», «стійка» або «з собою».
alarm-advice = Страви можуть не приготувати. Перевірте папір, кришку й кабель принтера, запитайте кухарів і надрукуйте відсутні марки знову.
