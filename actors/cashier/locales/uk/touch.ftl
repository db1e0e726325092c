# The texts of the touch screens.

## Pairing
role-till = Каса
role-display = Дисплей покупця
role-self-checkout = Каса самообслуговування
role-attendant = Консультант
pair-title = Підключити цей екран
pair-hint = Отримайте код на сторінці каси в розділі «Магазини та каси» або командою store-node screen pair.
pair-code = Код підключення
pair-button = Підключити
pair-wrong = Код хибний, використаний або застарів. Отримайте новий.
pair-wait = Забагато хибних кодів. Зачекайте { $n } с.
trust-title = Довіряти цій касі
trust-why = Установіть сертифікат каси один раз. Браузер перестане попереджати та зможе встановити касу як застосунок.
trust-download = Завантажити сертифікат
trust-how = На Android установіть його як сертифікат ЦС у налаштуваннях безпеки. На iPad установіть профіль і ввімкніть його в розділі «Довіра до сертифікатів». Звірте відбиток із виводом store-node screen list.

## The connection
tap-offline = Немає зв’язку з касою
tap-offline-hint = Чек збережено в касі. Екран підключиться сам: перевірте Wi-Fi. Не скануйте й не беріть гроші двічі.
tap-offline-wait = Екран підключиться сам. Якщо ви вже заплатили, не платіть знову: покличте працівника.
tap-input-lost = Останнє сканування чи дотик могли не дійти до каси. Перевірте чек.
tap-taken = Касою керує інший екран
tap-taken-hint = Касою керує лише один екран. Відкритий чек перейде сюди.
tap-take-over = Працювати на цьому екрані
tap-camera = Сканувати камерою
tap-no-camera = Камера недоступна. Дозвольте її у браузері та відкрийте касу за адресою https.

## The sale
tap-till = Каса { $n }
tap-sale = Продаж
tap-parked = Відкладені
tap-returns = Повернення
tap-more = Ще
tap-self-service = До самообслуговування
tap-online = На зв’язку
tap-no-server = Немає сервера: продавайте
tap-awaits-server = Очікування сервера
tap-unsettled = Відкладено оплату карткою
tap-overdue = Закрийте зміну: їй понад 24 години
tap-training = Навчання: усе це не насправді
tap-search = Скануйте або шукайте за назвою
tap-keypad = Цифри
tap-keyboard = Клавіатура
tap-space = Пробіл
tap-erase = Стерти останній знак
tap-clear = Очистити
tap-times = × Кількість
tap-enter = Ввести
tap-groups = Групи
tap-favourites = Обране
tap-ungrouped = Інші товари
tap-no-tiles = Тут поки немає товарів.
tap-more-tiles = У цій групі є ще товари. Скануйте їх або шукайте.
tap-in-sale = у чеку
tap-per = за { $unit }
tap-each = по { $price }
tap-cancel-sale = Скасувати чек
tap-park = Відкласти
tap-coupon = Купон
tap-discount = Знижка
tap-details = Деталі
tap-remove = Прибрати
tap-fewer = На один менше: { $name }
tap-one-more = На один більше: { $name }
tap-repeat = Повторити останній товар
tap-percent = { $n } %
tap-whole-receipt = Увесь чек
tap-find-by-name = Знайти за назвою
tap-dismiss = Сховати
tap-receipt = Чек
tap-lines = Рядки
tap-add-customer = Додати покупця
tap-remove-customer = Прибрати покупця
tap-points = Бали: { $points }
tap-points-stale = Бали: { $points }, не підтверджено
tap-earns = Нарахуємо { $points }
tap-items = { $n ->
    [one] { $n } товар
    [few] { $n } товари
   *[many] { $n } товарів
}
tap-savings = Знижки
tap-tax-included = У тому числі податок
tap-taken-back = Прийнято назад
tap-exchange-needs-goods = Додайте покупки. Щоб лише видати гроші, скасуйте чек і оформіть повернення в «Поверненнях».
tap-total = Разом
tap-pay = Оплата
tap-refund = Повернути

## The payment
tap-back-to-sale = До чека
tap-left-to-pay = Залишилося сплатити
tap-to-give-back = До повернення
tap-cash = Готівка
tap-exact = Без решти
tap-change-of = Решта { $amount }
tap-amount-keyed = Отримано або частина
tap-change-due = Решта
tap-amount = { $amount }
tap-card-send = Надіслати { $amount } на термінал
tap-card-tip = Чайові карткою
tap-tip-other = Своя
tap-card-vouch = Натисніть, коли термінал схвалить { $amount }
tap-points-up-to = До { $points }
tap-change-to-points = Решта балами
tap-split = Розділити оплату
tap-split-in = На { $n }
tap-undo = Скасувати
tap-print = Друк
tap-copy = Копія
tap-mail = Пошта
tap-qr = QR-код
tap-no-receipt = Не треба
tap-qr-label = Чек у вигляді QR-коду
tap-qr-more = … та інші товари
tap-take-cash = Прийняти
tap-back-as-paid = Різниця повернеться тим самим способом, яким платили, а за онлайн-замовлення — готівкою. Спершу натисніть «Завершити».
tap-nothing-due = Платити нічого не потрібно.
tap-finish = Завершити
tap-give-cash = Видати готівкою
tap-card-wait = Очікування картки
tap-card-hint = Попросіть покупця сплатити на терміналі
tap-on-terminal = На терміналі
tap-card-cancel = Скасувати на терміналі
tap-paid = Сплачено
tap-refunded = Повернення оформлено
tap-give-change = Видайте решту
tap-refund-on-terminal = Поверніть через свій термінал
tap-next-sale = Наступний чек

## The buttons of sheets
tap-back = Назад
tap-close = Закрити
tap-next = Далі
tap-done = Готово
tap-ok = Зрозуміло
tap-yes = Так
tap-no = Ні
tap-no-change = Ні, виправити
tap-yes-right = Так, правильно
tap-other-operator = Інший касир
tap-to-sum = До суми
tap-weigh = Зважити
tap-ask-again = Запитати знову
tap-by-slip = Вирішити за сліпом
tap-park-sale = Відкласти чек
tap-try-again = Повторити
tap-by-printout = Вирішити за роздруком
tap-take-out = Прибрати рядок
tap-close-uncounted = Закрити без підрахунку
tap-recount = Перерахувати
tap-close-shift = Закрити зміну
tap-all = Усе
tap-exchange = Обміняти
tap-in-cash = Усе готівкою
tap-as-paid = Як було сплачено
tap-back-left = Можна повернути { $left }; за { $sold } сплачено { $paid }

## For customers
tap-welcome = Ласкаво просимо
tap-till-closed = Каса зачинена
tap-to-pay-for = { $n ->
    [one] До сплати за { $n } товар
    [few] До сплати за { $n } товари
   *[many] До сплати за { $n } товарів
}
tap-use-terminal = Сплатіть на терміналі
tap-you-get = Вам повертається
tap-your-change = Ваша решта
tap-you-save = Економія { $amount }
tap-hello = Вітаємо, { $name }
tap-you-earn = Бали за покупку: { $points }
tap-thanks = Дякуємо
tap-thanks-hint = Оплата пройшла. Заберіть покупки та чек.
tap-thanks-no-paper = Покупку сплачено. Чек можна отримати як QR-код.
tap-scan-first = Відскануйте перший товар
tap-scan-next = Відскануйте наступний товар
tap-no-barcode = Немає штрихкоду? Знайдіть товар нижче. Оплата лише карткою.
tap-cards-only = Оплата лише карткою.
tap-find-item = Виберіть товар. Ваговий товар спершу покладіть на ваги.
tap-remove-item = Прибрати: { $name }
tap-not-added = Товар не додано. Відкладіть його або покличте працівника.
tap-too-young = Товари з віковим обмеженням прибрано з чека. Залиште їх тут.
tap-card-failed = Оплата не пройшла. Спробуйте іншу картку або покличте працівника.
tap-awaits-age = Чекає на перевірку віку
tap-help = Допомога
tap-no-help = Не потрібно
tap-help-coming = Працівник уже йде
tap-call-age = Потрібно перевірити ваш вік. Можна сканувати далі.
tap-call-void = Працівник прибере товар «{ $name }». Можна сканувати далі.
tap-call-help = Дочекайтеся працівника.
tap-stuck = Дочекайтеся працівника й не платіть повторно.
tap-closed-hint = Пройдіть до іншої каси.
tap-closed-no-terminal = На ній немає термінала для карток. Пройдіть до іншої каси.
tap-still-there = Ви ще тут?
tap-still-there-hint = Якщо ні, покупку буде скасовано за пів хвилини.
tap-still-here = Так, продовжити

## For the attendant
tap-staff = Працівник
tap-task-age = Є { $years }
tap-task-too-young = Немає віку: прибрати товари
tap-task-dismiss = Нічого не змінювати
tap-task-take-over = Відкрити екран касира
tap-asks-void = Покупець хоче прибрати товар «{ $name }».
tap-go-to-till = Покупцеві потрібна допомога біля каси.
tap-no-kiosks = На цьому комп’ютері немає відкритих кас самообслуговування.
tap-state-calls = Кличе вас
tap-state-staffed = З працівником
tap-state-closed = Зачинена
tap-state-free = Вільна
tap-state-busy = Зайнята

## These stand in for the terminal's texts that name keys. An empty one leaves its row out.
touch-lead-buyer = Заповніть те, що просить покупець, решту залиште порожньою.
touch-waiting-safe = Нічого не втрачено. Не беріть гроші вдруге й не пробивайте товари знову.
touch-tender-qr = оплата за QR
touch-cause-correct = Виправити ›
touch-lead-gift = Відскануйте подарункову картку або введіть її номер.
touch-lead-points = Скільки балів списати? Щоб потім змінити чек, скасуйте списання.
touch-lead-buy-back = Відскануйте пляшку або введіть код. Якщо їх кілька, спершу наберіть 6 ×.
touch-lead-find-order = Відскануйте бланк або введіть номер, ім’я чи телефон. Порожнє поле покаже відкриті замовлення.
touch-menu-return-no-receipt = Без чека або назад до продажу
touch-asks-quantity = Введіть вагу: 350 г — це 0.350.
touch-asks-weight = Введіть вагу.
touch-asks-pin = Нехай покупець уведе PIN-код.
touch-ask-weight-grams = Якщо це грами, введіть { $number }.
touch-waiting-do-2 = 2. Потім повторіть. Нічого не надрукується двічі.
touch-waiting-do-t = { "" }
touch-waiting-do-9 = { "" }
touch-waiting-do-s = { "" }
touch-terminal-do-r = Повторний запит до термінала не спише гроші двічі.
touch-terminal-do-s = { "" }
touch-terminal-do-park = { "" }
touch-expired-cancel = Продаж перейде в нову зміну. Повернення, рахунок, замовлення чи квитки спершу скасуйте в меню «Ще».
touch-expired-z = { "" }
touch-expired-count = Щоб спершу перерахувати скриньку, закрийте зміну в меню «Ще».
touch-stopped-do-2 = 2. Перезапустіть комп’ютер каси.
touch-ask-leave-what = Зупинити касу можна лише на її комп’ютері.
touch-done-training = Навчання почалося. Завершити його можна в меню «Ще».
touch-done-exchange = Товар прийнято. Додайте покупки та перейдіть до оплати.
touch-refusal-weight-needed = товар ваговий: спершу введіть вагу
touch-refusal-shift-expired = зміні понад 24 години: закрийте її в меню «Ще»
touch-refusal-payment-begun = чек сплачено частково: прийміть решту, скасуйте оплату або скасуйте чек у меню «Ще»
touch-refusal-on-check = рахунок тут не змінити: скасуйте чек
touch-refusal-bad-quantity = це не кількість
touch-refusal-quantity-before-star = спершу введіть кількість, потім ×
touch-refusal-finish-entry-first = спершу введіть або зітріть набране
touch-refusal-points-burned = бали вже списано: спершу скасуйте списання
touch-refusal-nothing-chosen = спершу виберіть, що повертають
touch-refusal-not-an-answer = це був код, а не відповідь
touch-refusal-nothing-to-undo = скасовувати нічого; для картки скасуйте чек у меню «Ще»
touch-refusal-payment-parked = спершу завершіть оплату карткою у «Відкладених»
touch-refusal-exchange-open = спершу завершіть обмін або скасуйте його в «Поверненнях»
tap-revoked = Касу не допущено: потрібен новий код
tap-clock-in-doubt = Перевірте дату
