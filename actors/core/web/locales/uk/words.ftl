## Kinds of receipt
word-sale = Продаж
word-return = Повернення
word-cancelled = Скасовано
word-parked = Відкладено
word-yes = Так

## Види оплати й ставка
word-cash = Готівка
word-card = Картка
word-gift = Подарункова картка
word-credit = У кредит
word-points = Бали
word-qr = QR-код
word-prepaid = Особовий рахунок
word-exchange = Обмін
word-none = Без ПДВ

## Готівка зміни
word-float = Розмін
word-loan = Розмін із сейфа
word-pickup = Інкасація до сейфа
word-paid-in = Інше внесення
word-paid-out = Інша видача
word-counted = Перераховано
word-not-counted = Не перераховано
word-over-short = Розбіжність

## Звірка зміни з чеками
word-ok = Збігається
word-missing = Не отримано

## Контроль касирів
word-approved = Дозволив старший
word-drawer-opened = Відкрито скриньку
word-reprinted = Надруковано копію чека
word-declined = Відмовлено в продажу
word-locked = Касу заблоковано
word-unlocked = Касу розблоковано
word-pin-blocked = Пароль заблоковано
word-training-began = Почато навчання
word-training-ended = Закінчено навчання
word-conflict-settled = Старший вирішив, що зробив пристрій
word-old-label = Старий цінник на товарі
word-receipt-missing = Чек втрачено
word-tender-corrected = Виправлено оплату
word-vat-rate-missing = У РРО немає ставки ПДВ
word-journal-broken = Журнал каси змінено
word-transfer-short = Нестача під час переміщення
word-delivery-unposted = Прихід не проведено
word-clock-wrong = Неправильний годинник каси

## Чого це стосується
word-age = Вік покупця
word-break = Перерва
word-drawer = Скринька
word-made = Зроблено
word-not-made = Не зроблено
word-open-shift = Відкриття зміни
word-close-shift = Закриття зміни
word-close-with-difference = Закриття зміни з розбіжністю
word-see-expected-cash = Перегляд суми в скриньці
word-move-cash = Внесення й вилучення готівки
word-open-drawer = Відкриття скриньки без продажу
word-void-lines = Сторно
word-cancel-receipt = Скасування чека
word-discount = Знижка
word-enter-price = Введення ціни
word-change-price = Зміна ціни
word-return-by-receipt = Повернення за чеком
word-return-without-receipt = Повернення без чека
word-refund-in-cash = Повернення готівкою за оплату карткою
word-return-by-fiscal-code = Повернення за реквізитами чека
word-sell-on-credit = Продаж у кредит
word-exempt-from-tax = Продаж без податку
word-give-over-limit = Нарахування понад денну межу касира
word-reprint = Копія чека
word-train = Навчання на касі
word-resolve-conflict = Рішення, що зробив пристрій
word-approve = Підтвердження дій касирів

## Statuses of an actor, and orders to it
word-waiting = очікує
word-starting = запускається
word-running = працює
word-busy = зайнятий
word-stuck = завис
word-paused = призупинений
word-restarting = перезапускається
word-stopped = зупинений
word-failed = збій
word-restart = перезапустити
word-pause = пауза
word-stop = зупинити
word-resume = продовжити
word-start = запустити
word-self-checkout = Самообслуговування
word-archived = Прибрано до архіву
word-unarchived = Повернуто з архіву
