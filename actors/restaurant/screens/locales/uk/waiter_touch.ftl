## The floor
tap-tables = Столи
tap-orders = Замовлення
tap-kitchen = Кухня
tap-shop = Товари
tap-not-printed = Не надруковано марок: { $value }
tap-rooms = Зали
tap-mine = Мої
tap-table = Стіл { $value }
tap-seats = { $value ->
    [one] { $value } місце
    [few] { $value } місця
   *[other] { $value } місць
  }
tap-guests = { $value ->
    [one] { $value } гість
    [few] { $value } гості
   *[other] { $value } гостей
  }
tap-minutes = { $minutes } хв
tap-hours = { $hours } год { $minutes } хв
tap-needs-you = На вас чекають
tap-urgent-first = Спочатку термінове
tap-nobody-waits = Ніхто не чекає
tap-without-table = З собою та без столу
tap-open-orders = Відкритих замовлень: { $value }
tap-due = На { $value }
tap-tab = На ім’я
tap-takeaway = З собою
table-free = Вільний
table-seated = Без замовлення
table-ordered = Замовлено
table-held = Курс чекає
tap-held-for = Курс { $course } чекає { $minutes } хв
table-ready = Страви готові
table-billed = Пречек

## The kitchen's signs
sign-no-ticket = Без марки
sign-ready = Готово
sign-has = На кухні
sign-probably = Не підтверджено
sign-held = Чекає подачі
sign-on-its-way = У дорозі
sign-new = Не надіслано
sign-discarded = Марку відкинуто
sign-lacks = Не надруковано
tap-print-again = Надрукувати
tap-discard = Відкинути марку

## The menu and the check
tap-find = Знайти страву
tap-nothing-found = Такої страви немає.
tap-more-dishes = Решту страв знайде пошук.
tap-sections = Групи
tap-other = Інше
tap-not-now = Не в цей час
tap-next-seat = Гість для наступних страв
tap-seat = Гість
tap-seat-number = Гість { $number }
tap-shared = На всіх
tap-add-guest = Додати гостя
tap-check = Рахунок
tap-empty-check = Поки нічого не замовлено.
tap-course-number = Курс { $value }
tap-fire = Подавати курс { $value }
tap-allergy = Алергія
tap-fewer = Менше: { $value }
tap-one-more = Більше: { $value }
tap-change = Змінити
tap-remove = Прибрати
tap-line-more = Ще…
tap-other-actions = Інші дії
tap-add-dishes = Додати
tap-split = Розділити
tap-bill = Пречек
tap-total = Разом
tap-send = На кухню: { $value }
tap-pay = Оплата

## Sheets
tap-close = Закрити
tap-back = Назад
tap-ok = Готово
tap-portion = Порція
tap-whole = Ціла
tap-half = Половина
tap-choose = Виберіть: { $value }
tap-add = Додати
tap-save = Зберегти
tap-changes-portions = Змінюється порцій: { $value }
tap-none = Немає
tap-no-limit = Без обмеження
tap-who-shares = Хто ділить одну порцію?

## Splitting and paying
tap-back-to-check = Назад до рахунку
tap-all = Разом
tap-by-seat = За гостями
tap-by-line = За стравами
tap-equally = Порівну
tap-whole-check = Увесь рахунок
tap-part = Частина { $number } із { $parts }
tap-paid = Сплачено
tap-paying-now = Платить зараз
tap-to-pay = До сплати
tap-left-to-pay = Залишилось
tap-print-bill = Надрукувати пречек
tap-pay-next = Сплатити цей
tap-move-hint = Торкніться рядка, щоб перенести його або поділити.
tap-tip-for = Чайові карткою ({ $value })?
tap-no-tip = Без чайових
tap-cash = Готівка та ін.
tap-card = Картка
tap-card-taken = Сплачено карткою
tap-online-order = Прийміть онлайн-замовлення
tap-expected = Очікуються
tap-hand-over = Видати (уже оплачено)
tap-to-hand-over = Видати
split-prepaid = Уже оплачено
## A counter
counter-eat-in = У залі
counter-take-away = Із собою
counter-order = Замовлення { $value }
counter-card = Оплата карткою
counter-cash = { $value } готівкою
counter-other-ways = Інші способи
counter-tip-asked = Гість обирає чайові на дисплеї.
counter-paid = Замовлення { $number } сплачено й надіслано.
counter-paid-change = Решта: { $change }. Замовлення { $number } сплачено й надіслано.
guest-number = Дякуємо. Ваш номер
guest-change = Ваша решта: { $value }
guest-tip = Залишите чайові?
## A waiter's own page
tap-my-shift = Моя зміна
shift-tabs-and-tips = Рахунки й чайові
shift-cash-up = Розрахунок
shift-new-tab = Новий рахунок
shift-tabs = Відкриті рахунки на картках
shift-waiting = Сплачено, чекає на чайові
shift-entered = Чайові можна змінювати до закриття зміни
shift-settled = Списано: чайові можна лише повернути
shift-nothing-held = Каса зараз не тримає карток.
shift-choose = Оберіть рахунок або сліп.
shift-erase = Стерти
card-since = З { $value }
card-open = Відкритий
card-unwanted = Рахунок закрито
card-to-release = Зняти блокування
card-pay-part = Сплатити частину
slip-number = Чек { $value }
slip-tip = Чайові на сліпі
slip-total = Разом із чайовими
slip-percent = Чайові, { $value }% без податку
slip-save = Зберегти
slip-print = Друк сліпа
shift-sales = Продажі
shift-tips = Чайові
shift-payments = Оплати
shift-dishes = Страви за вирахуванням повернень
shift-service = Обслуговування
shift-sales-total = Разом без нараховуваного податку
shift-cards = Картки без чайових
shift-cash = Готівка за вирахуванням повернень
shift-other-tenders = Інші способи
shift-taken = Прийнято
shift-card-tips = Чайові карткою
shift-cash-tips = Чайові готівкою
shift-to-pool = До спільного фонду чайових
shift-own-tips = Ваші чайові з карток
shift-earned = Усього
shift-hand-in = Здати
shift-you-owe = Ви здаєте
shift-house-owes = Вам належить
shift-orders = Замовлень сьогодні: { $value }
shift-still-open = Ще відкрито або без чайових: { $value }
shift-all-closed = Усі ваші замовлення закрито, чайові введено.
shift-unsent = Останні чеки ще в дорозі. Натисніть «Розрахунок» ще раз.
shift-reading = Рахуємо…
shift-unreachable = Для розрахунку потрібен сервер, а він не відповідає.
shift-print = Друк розрахунку
