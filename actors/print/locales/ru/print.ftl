## Tickets
place-table = Стол { $place }
place-counter = Заказ { $place }
place-takeaway = С собой { $place }
ticket-repeat = ПОВТОР, возможен дубль { $number }
ticket-rerouted = ПЕРЕАДРЕСОВАНО: { $station }
ticket-moved = ПЕРЕСЕЛИ с места { $from }
ticket-cancel = ОТМЕНА
ticket-course = курс { $course }
ticket-seat = гость { $seat }
ticket-end = -- конец { $number } --

## Kinds of orders, states of tickets, troubles of outlets
word-table = стол
word-counter = стойка
word-takeaway = с собой
word-ready = готово
word-confirmed = напечатано
word-shown = на экране
word-assumed = отправлено, без подтверждения
word-discarded = отброшено
word-sending = отправляется
word-queued = в очереди
word-unknown = не подтверждено
word-failed = не напечатано
word-stale = устарело
word-works = работает
word-no-answer = не отвечает
word-paper-out = нет бумаги
word-cover-open = открыта крышка
word-fault = сбой принтера
word-screen-silent = экран кухни не подтвердил
alarm-flagged = Марки, которых может не быть на кухне: { $count }.

## Columns
column-ticket = Марка
column-state = Состояние
column-time = Время
column-place = Для
column-station = Цех
column-outlet = Принтер или экран
column-items = Блюда
column-name = Название
column-address = Адрес
column-protocol = Протокол
column-columns = Знаков в строке
column-backup = Резервный
column-kind = Вид заказа
column-hours = Часы
column-stale = Устаревает через, мин

## Screens
screens-title = Кухня
screens = Экраны кухни
screens-none = Экранов нет. Добавьте экран на странице принтеров.
screen-lost = Нет связи с сервером: новые марки сюда не приходят. Скажите официантам.
screen-needs-script = Экрану кухни нужен JavaScript.
screen-empty = Готовить нечего.
screen-minutes = мин
screen-bump = Готово
screen-more = Ещё марок в очереди:
screen-recall = Вернуть

## The list of tickets
tickets-title = Марки
tickets-flagged = Не напечатано
tickets-flagged-note = Спросите кухню. Марка «не напечатано» выйдет сама, когда заработает принтер, если к тому времени не устареет.
tickets-none-flagged = Все марки на кухне.
tickets-chosen = Марки
tickets-print = Напечатать
tickets-discard = Отбросить
tickets-discard-all = Отбросить все
tickets-discard-all-sure = Ни одна из этих марок не попадёт на кухню.
tickets-latest = Последние марки
tickets-none = Марок ещё нет.
tickets-again = Напечатать марку ещё раз
tickets-again-note = На копии будет пометка «повтор».
no-such-button = В форме нет такой кнопки.

## Printers and routes
printers-title = Принтеры
outlets-now = Сейчас
outlets-none = Принтеров и экранов ещё нет.
a-screen = экран
test-print = Пробная печать
no-such-outlet = Нет такого принтера или экрана.
set-up = Настройка
outlets = Принтеры и экраны
outlets-help = Адрес: 192.168.1.50, tcp://192.168.1.50:9100 или /dev/ttyUSB0; строка без адреса — это экран. Протоколы: { $protocols }. Печать подтверждает только escpos-epson.
routes = Маршруты
routes-help = Действует первая подходящая строка, пустая ячейка подходит всем. Виды: стол, стойка, с собой. Часы: 22:00-06:00. Цех «bill» получает пречеки с телефонов.
tickets-language = Язык марок
bad-many-printers = Принтеров может быть не больше { $max }.
bad-many-rows = В таблице может быть не больше { $max } строк.
bad-no-outlet = Нет принтера или экрана «{ $name }».
bad-backup = { $backup } не может быть резервным для { $name }: у резервного не должно быть своего резервного.
bad-minutes = Марка устаревает через 1–{ $max } минут.
bad-name = «{ $name }» — не название: нужно от 1 до { $max } знаков.
bad-twice = «{ $name }» встречается дважды.
bad-address = Адрес { $name } должен выглядеть как 192.168.1.50, tcp://192.168.1.50:9100 или /dev/ttyUSB0.
bad-protocol = Протокол { $name } должен быть одним из: { $known }.
bad-columns = У { $name } должно быть от 24 до 64 знаков в строке.
bad-hours = «{ $given }» — не часы вида 22:00-06:00.
bad-kind = «{ $given }» — не вид заказа: нужно «стол», «стойка» или «с собой».
alarm-advice = Блюда могут не приготовить. Проверьте бумагу, крышку и кабель принтера, спросите поваров и напечатайте недостающие марки снова.
