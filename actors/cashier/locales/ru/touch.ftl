# The texts of the touch screens.

## Pairing
role-till = Касса
role-display = Дисплей покупателя
role-self-checkout = Касса самообслуживания
role-attendant = Консультант
pair-title = Подключить этот экран
pair-hint = Получите код на странице кассы в разделе «Магазины и кассы» или командой store-node screen pair.
pair-code = Код подключения
pair-button = Подключить
pair-wrong = Код неверный, использован или устарел. Получите новый.
pair-wait = Слишком много неверных кодов. Подождите { $n } с.
trust-title = Доверять этой кассе
trust-why = Установите сертификат кассы один раз. Браузер перестанет предупреждать и сможет установить кассу как приложение.
trust-download = Скачать сертификат
trust-how = На Android установите его как сертификат ЦС в настройках безопасности. На iPad установите профиль и включите его в разделе «Доверие сертификатам». Сверьте отпечаток с выводом store-node screen list.

## The connection
tap-offline = Нет связи с кассой
tap-offline-hint = Чек сохранён в кассе. Экран подключится сам: проверьте Wi-Fi. Не сканируйте и не берите деньги дважды.
tap-offline-wait = Экран подключится сам. Если вы уже заплатили, не платите снова: позовите сотрудника.
tap-input-lost = Последнее сканирование или нажатие могло не дойти до кассы. Проверьте чек.
tap-taken = Кассой управляет другой экран
tap-taken-hint = Кассой управляет только один экран. Открытый чек перейдёт сюда.
tap-take-over = Работать на этом экране
tap-camera = Сканировать камерой
tap-no-camera = Камера недоступна. Разрешите её в браузере и откройте кассу по адресу https.

## The sale
tap-till = Касса { $n }
tap-sale = Продажа
tap-parked = Отложенные
tap-returns = Возвраты
tap-more = Ещё
tap-self-service = К самообслуживанию
tap-online = На связи
tap-no-server = Нет сервера: продавайте
tap-awaits-server = Ожидание сервера
tap-unsettled = Отложена оплата картой
tap-overdue = Закройте смену: ей больше 24 часов
tap-training = Обучение: всё это не по-настоящему
tap-search = Сканируйте или ищите по названию
tap-keypad = Цифры
tap-keyboard = Клавиатура
tap-space = Пробел
tap-erase = Стереть последний знак
tap-clear = Очистить
tap-times = × Количество
tap-enter = Ввод
tap-groups = Группы
tap-favourites = Избранное
tap-ungrouped = Прочие товары
tap-no-tiles = Здесь пока нет товаров.
tap-more-tiles = В этой группе есть ещё товары. Сканируйте их или ищите.
tap-in-sale = в чеке
tap-per = за { $unit }
tap-each = по { $price }
tap-cancel-sale = Отменить чек
tap-park = Отложить
tap-coupon = Купон
tap-discount = Скидка
tap-details = Детали
tap-remove = Убрать
tap-fewer = На один меньше: { $name }
tap-one-more = На один больше: { $name }
tap-repeat = Повторить последний товар
tap-percent = { $n } %
tap-whole-receipt = Весь чек
tap-find-by-name = Найти по названию
tap-dismiss = Скрыть
tap-receipt = Чек
tap-lines = Строки
tap-add-customer = Добавить покупателя
tap-remove-customer = Убрать покупателя
tap-points = Баллы: { $points }
tap-points-stale = Баллы: { $points }, не подтверждено
tap-earns = Начислим { $points }
tap-items = { $n ->
    [one] { $n } товар
    [few] { $n } товара
   *[many] { $n } товаров
}
tap-savings = Скидки
tap-tax-included = В том числе налог
tap-taken-back = Принято обратно
tap-exchange-needs-goods = Добавьте покупки. Чтобы только выдать деньги, отмените чек и оформите возврат в «Возвратах».
tap-total = Итого
tap-pay = Оплата
tap-refund = Вернуть

## The payment
tap-back-to-sale = К чеку
tap-left-to-pay = Осталось оплатить
tap-to-give-back = К возврату
tap-cash = Наличные
tap-exact = Без сдачи
tap-change-of = Сдача { $amount }
tap-amount-keyed = Получено или часть
tap-change-due = Сдача
tap-amount = { $amount }
tap-card-send = Отправить { $amount } на терминал
tap-card-tip = Чаевые картой
tap-tip-other = Своя
tap-card-vouch = Нажмите, когда терминал одобрит { $amount }
tap-points-up-to = До { $points }
tap-change-to-points = Сдача баллами
tap-split = Разделить оплату
tap-split-in = На { $n }
tap-undo = Отменить
tap-print = Печать
tap-copy = Копия
tap-mail = Почта
tap-qr = QR-код
tap-no-receipt = Не нужен
tap-qr-label = Чек в виде QR-кода
tap-qr-more = … и другие товары
tap-take-cash = Принять
tap-back-as-paid = Разница вернётся тем же способом, каким платили, а за онлайн-заказ — наличными. Сначала нажмите «Завершить».
tap-nothing-due = Платить ничего не нужно.
tap-finish = Завершить
tap-give-cash = Выдать наличными
tap-card-wait = Ожидание карты
tap-card-hint = Попросите покупателя оплатить на терминале
tap-on-terminal = На терминале
tap-card-cancel = Отменить на терминале
tap-paid = Оплачено
tap-refunded = Возврат оформлен
tap-give-change = Выдайте сдачу
tap-refund-on-terminal = Верните через свой терминал
tap-next-sale = Следующий чек

## The buttons of sheets
tap-back = Назад
tap-close = Закрыть
tap-next = Далее
tap-done = Готово
tap-ok = Понятно
tap-yes = Да
tap-no = Нет
tap-no-change = Нет, исправить
tap-yes-right = Да, верно
tap-other-operator = Другой кассир
tap-to-sum = К сумме
tap-weigh = Взвесить
tap-ask-again = Спросить снова
tap-by-slip = Решить по слипу
tap-park-sale = Отложить чек
tap-try-again = Повторить
tap-by-printout = Решить по распечатке
tap-take-out = Убрать строку
tap-close-uncounted = Закрыть без пересчёта
tap-recount = Пересчитать
tap-close-shift = Закрыть смену
tap-all = Всё
tap-exchange = Обменять
tap-in-cash = Всё наличными
tap-as-paid = Как было оплачено
tap-back-left = Можно вернуть { $left }; за { $sold } уплачено { $paid }

## For customers
tap-welcome = Добро пожаловать
tap-till-closed = Касса закрыта
tap-to-pay-for = { $n ->
    [one] К оплате за { $n } товар
    [few] К оплате за { $n } товара
   *[many] К оплате за { $n } товаров
}
tap-use-terminal = Оплатите на терминале
tap-you-get = Вам возвращается
tap-your-change = Ваша сдача
tap-you-save = Экономия { $amount }
tap-hello = Здравствуйте, { $name }
tap-you-earn = Баллы за покупку: { $points }
tap-thanks = Спасибо
tap-thanks-hint = Оплата прошла. Заберите покупки и чек.
tap-thanks-no-paper = Покупка оплачена. Чек можно получить как QR-код.
tap-scan-first = Отсканируйте первый товар
tap-scan-next = Отсканируйте следующий товар
tap-no-barcode = Нет штрихкода? Найдите товар ниже. Оплата только картой.
tap-cards-only = Оплата только картой.
tap-find-item = Выберите товар. Весовой товар сначала положите на весы.
tap-remove-item = Убрать: { $name }
tap-not-added = Товар не добавлен. Отложите его или позовите сотрудника.
tap-too-young = Товары с возрастным ограничением убраны из чека. Оставьте их здесь.
tap-card-failed = Оплата не прошла. Попробуйте другую карту или позовите сотрудника.
tap-awaits-age = Ждёт проверки возраста
tap-help = Помощь
tap-no-help = Не нужно
tap-help-coming = Сотрудник уже идёт
tap-call-age = Нужно проверить ваш возраст. Можно сканировать дальше.
tap-call-void = Сотрудник уберёт товар «{ $name }». Можно сканировать дальше.
tap-call-help = Дождитесь сотрудника.
tap-stuck = Дождитесь сотрудника и не платите повторно.
tap-closed-hint = Пройдите на другую кассу.
tap-closed-no-terminal = На ней нет терминала для карт. Пройдите на другую кассу.
tap-still-there = Вы ещё здесь?
tap-still-there-hint = Если нет, покупка будет отменена через полминуты.
tap-still-here = Да, продолжить

## For the attendant
tap-staff = Сотрудник
tap-task-age = Есть { $years }
tap-task-too-young = Нет возраста: убрать товары
tap-task-dismiss = Ничего не менять
tap-task-take-over = Открыть экран кассира
tap-asks-void = Покупатель хочет убрать товар «{ $name }».
tap-go-to-till = Покупателю нужна помощь у кассы.
tap-no-kiosks = На этом компьютере нет открытых касс самообслуживания.
tap-state-calls = Зовёт вас
tap-state-staffed = С сотрудником
tap-state-closed = Закрыта
tap-state-free = Свободна
tap-state-busy = Занята

## These stand in for the terminal's texts that name keys. An empty one leaves its row out.
touch-lead-buyer = Заполните то, что просит покупатель, остальное оставьте пустым.
touch-waiting-safe = Ничего не потеряно. Не берите деньги второй раз и не пробивайте товары заново.
touch-tender-qr = оплата по QR
touch-cause-correct = Исправить ›
touch-lead-gift = Отсканируйте подарочную карту или введите её номер.
touch-lead-points = Сколько баллов списать? Чтобы потом изменить чек, отмените списание.
touch-lead-buy-back = Отсканируйте бутылку или введите код. Если их несколько, сначала наберите 6 ×.
touch-lead-find-order = Отсканируйте бланк или введите номер, имя или телефон. Пустое поле покажет открытые заказы.
touch-menu-return-no-receipt = Без чека или обратно к продаже
touch-asks-quantity = Введите вес: 350 г — это 0.350.
touch-asks-weight = Введите вес.
touch-asks-pin = Пусть покупатель введёт PIN-код.
touch-ask-weight-grams = Если это граммы, введите { $number }.
touch-waiting-do-2 = 2. Затем повторите. Ничего не напечатается дважды.
touch-waiting-do-t = { "" }
touch-waiting-do-9 = { "" }
touch-waiting-do-s = { "" }
touch-terminal-do-r = Повторный запрос к терминалу не спишет деньги дважды.
touch-terminal-do-s = { "" }
touch-terminal-do-park = { "" }
touch-expired-cancel = Продажа перейдёт в новую смену. Возврат, счёт, заказ или билеты сначала отмените в меню «Ещё».
touch-expired-z = { "" }
touch-expired-count = Чтобы сначала пересчитать ящик, закройте смену в меню «Ещё».
touch-stopped-do-2 = 2. Перезапустите компьютер кассы.
touch-ask-leave-what = Остановить кассу можно только на её компьютере.
touch-done-training = Обучение началось. Завершить его можно в меню «Ещё».
touch-done-exchange = Товар принят. Добавьте покупки и перейдите к оплате.
touch-refusal-weight-needed = товар весовой: сначала введите вес
touch-refusal-shift-expired = смене больше 24 часов: закройте её в меню «Ещё»
touch-refusal-payment-begun = чек оплачен частично: примите остаток, отмените оплату или отмените чек в меню «Ещё»
touch-refusal-on-check = счёт здесь не изменить: отмените чек
touch-refusal-bad-quantity = это не количество
touch-refusal-quantity-before-star = сначала введите количество, затем ×
touch-refusal-finish-entry-first = сначала введите или сотрите набранное
touch-refusal-points-burned = баллы уже списаны: сначала отмените списание
touch-refusal-nothing-chosen = сначала выберите, что возвращают
touch-refusal-not-an-answer = это был код, а не ответ
touch-refusal-nothing-to-undo = отменять нечего; для карты отмените чек в меню «Ещё»
touch-refusal-payment-parked = сначала завершите оплату картой в «Отложенных»
touch-refusal-exchange-open = сначала завершите обмен или отмените его в «Возвратах»
tap-revoked = Касса не допущена: нужен новый код
tap-clock-in-doubt = Проверьте дату
