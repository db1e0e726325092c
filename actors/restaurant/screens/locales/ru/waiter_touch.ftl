## The floor
tap-tables = Столы
tap-orders = Заказы
tap-kitchen = Кухня
tap-shop = Товары
tap-not-printed = Не напечатано марок: { $value }
tap-rooms = Залы
tap-mine = Мои
tap-table = Стол { $value }
tap-seats = { $value ->
    [one] { $value } место
    [few] { $value } места
   *[other] { $value } мест
  }
tap-guests = { $value ->
    [one] { $value } гость
    [few] { $value } гостя
   *[other] { $value } гостей
  }
tap-minutes = { $minutes } мин
tap-hours = { $hours } ч { $minutes } мин
tap-needs-you = Вас ждут
tap-urgent-first = Сначала срочное
tap-nobody-waits = Никто не ждёт
tap-without-table = С собой и без стола
tap-open-orders = Открытых заказов: { $value }
tap-due = К { $value }
tap-tab = На имя
tap-takeaway = С собой
table-free = Свободен
table-seated = Нет заказа
table-ordered = Заказано
table-held = Курс ждёт
tap-held-for = Курс { $course } ждёт { $minutes } мин
table-ready = Блюда готовы
table-billed = Пречек

## The kitchen's signs
sign-no-ticket = Без марки
sign-ready = Готово
sign-has = На кухне
sign-probably = Не подтверждено
sign-held = Ждёт подачи
sign-on-its-way = В пути
sign-new = Не отправлено
sign-discarded = Марка отброшена
sign-lacks = Не напечатано
tap-print-again = Напечатать
tap-discard = Отбросить марку

## The menu and the check
tap-find = Найти блюдо
tap-nothing-found = Такого блюда нет.
tap-more-dishes = Остальные блюда найдёт поиск.
tap-sections = Группы
tap-other = Другое
tap-not-now = Не в это время
tap-next-seat = Гость для следующих блюд
tap-seat = Гость
tap-seat-number = Гость { $number }
tap-shared = На всех
tap-add-guest = Добавить гостя
tap-check = Счёт
tap-empty-check = Пока ничего не заказано.
tap-course-number = Курс { $value }
tap-fire = Подавать курс { $value }
tap-allergy = Аллергия
tap-fewer = Меньше: { $value }
tap-one-more = Больше: { $value }
tap-change = Изменить
tap-remove = Убрать
tap-line-more = Ещё…
tap-other-actions = Другие действия
tap-add-dishes = Добавить
tap-split = Разделить
tap-bill = Пречек
tap-total = Итого
tap-send = На кухню: { $value }
tap-pay = Оплата

## Sheets
tap-close = Закрыть
tap-back = Назад
tap-ok = Готово
tap-portion = Порция
tap-whole = Целая
tap-half = Половина
tap-choose = Выберите: { $value }
tap-add = Добавить
tap-save = Сохранить
tap-changes-portions = Меняется порций: { $value }
tap-none = Нет
tap-no-limit = Без ограничения
tap-who-shares = Кто делит одну порцию?

## Splitting and paying
tap-back-to-check = Назад к счёту
tap-all = Вместе
tap-by-seat = По гостям
tap-by-line = По блюдам
tap-equally = Поровну
tap-whole-check = Весь счёт
tap-part = Часть { $number } из { $parts }
tap-paid = Оплачено
tap-paying-now = Платит сейчас
tap-to-pay = К оплате
tap-left-to-pay = Осталось
tap-print-bill = Напечатать пречек
tap-pay-next = Оплатить этот
tap-move-hint = Коснитесь строки, чтобы перенести её или поделить.
tap-tip-for = Чаевые картой ({ $value })?
tap-no-tip = Без чаевых
tap-cash = Наличные и др.
tap-card = Карта
tap-card-taken = Оплачено картой
tap-online-order = Примите онлайн-заказ
tap-expected = Ожидаются
tap-hand-over = Выдать (уже оплачен)
tap-to-hand-over = Выдать
split-prepaid = Уже оплачен
## A counter
counter-eat-in = В зале
counter-take-away = С собой
counter-order = Заказ { $value }
counter-card = Оплата картой
counter-cash = { $value } наличными
counter-other-ways = Другие способы
counter-tip-asked = Гость выбирает чаевые на дисплее.
counter-paid = Заказ { $number } оплачен и отправлен.
counter-paid-change = Сдача: { $change }. Заказ { $number } оплачен и отправлен.
guest-number = Спасибо. Ваш номер
guest-change = Ваша сдача: { $value }
guest-tip = Оставите чаевые?
## A waiter's own page
tap-my-shift = Моя смена
shift-tabs-and-tips = Счета и чаевые
shift-cash-up = Расчёт
shift-new-tab = Новый счёт
shift-tabs = Открытые счета на картах
shift-waiting = Оплачено, ждёт чаевых
shift-entered = Чаевые можно менять до закрытия смены
shift-settled = Списано: чаевые можно только вернуть
shift-nothing-held = Касса сейчас не держит карт.
shift-choose = Выберите счёт или слип.
shift-erase = Стереть
card-since = С { $value }
card-open = Открыт
card-unwanted = Счёт закрыт
card-to-release = Снять блокировку
card-pay-part = Оплатить часть
slip-number = Чек { $value }
slip-tip = Чаевые на слипе
slip-total = Итого с чаевыми
slip-percent = Чаевые, { $value }% без налога
slip-save = Сохранить
slip-print = Печать слипа
shift-sales = Продажи
shift-tips = Чаевые
shift-payments = Оплаты
shift-dishes = Блюда за вычетом возвратов
shift-service = Обслуживание
shift-sales-total = Итого без начисляемого налога
shift-cards = Карты без чаевых
shift-cash = Наличные за вычетом возвратов
shift-other-tenders = Другие способы
shift-taken = Принято
shift-card-tips = Чаевые картой
shift-cash-tips = Чаевые наличными
shift-to-pool = В общий фонд чаевых
shift-own-tips = Ваши чаевые по картам
shift-earned = Всего
shift-hand-in = Сдать
shift-you-owe = Вы сдаёте
shift-house-owes = Вам причитается
shift-orders = Заказов сегодня: { $value }
shift-still-open = Ещё открыто или без чаевых: { $value }
shift-all-closed = Все ваши заказы закрыты, чаевые введены.
shift-unsent = Последние чеки ещё в пути. Нажмите «Расчёт» ещё раз.
shift-reading = Считаем…
shift-unreachable = Для расчёта нужен сервер, а он не отвечает.
shift-print = Печать расчёта
