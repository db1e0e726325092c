## Kinds of receipt
word-sale = Продажа
word-return = Возврат
word-cancelled = Отменён
word-parked = Отложен
word-yes = Да

## Виды оплаты и ставка
word-cash = Наличные
word-card = Карта
word-gift = Подарочная карта
word-credit = В кредит
word-points = Баллы
word-qr = СБП (QR-код)
word-prepaid = Лицевой счёт
word-exchange = Обмен
word-none = Без НДС

## Наличные смены
word-float = Размен
word-loan = Размен из сейфа
word-pickup = Инкассация в сейф
word-paid-in = Прочее внесение
word-paid-out = Прочая выдача
word-counted = Пересчитано
word-not-counted = Не пересчитано
word-over-short = Расхождение

## Сверка смены с чеками
word-ok = Сходится
word-missing = Не получено

## Контроль кассиров
word-approved = Разрешил старший
word-drawer-opened = Открыт ящик
word-reprinted = Напечатана копия чека
word-declined = Отказано в продаже
word-locked = Касса заблокирована
word-unlocked = Касса разблокирована
word-pin-blocked = Пароль заблокирован
word-training-began = Включён режим обучения
word-training-ended = Закончена учёба
word-conflict-settled = Старший решил, что сделало устройство
word-old-label = Старый ценник на товаре
word-receipt-missing = Чек утерян
word-tender-corrected = Исправлена оплата
word-vat-rate-missing = В ККТ нет ставки НДС
word-journal-broken = Журнал кассы изменён
word-transfer-short = Недостача при перемещении
word-delivery-unposted = Приход не проведён
word-clock-wrong = Неверные часы кассы

## К чему это относится
word-age = Возраст покупателя
word-break = Перерыв
word-drawer = Ящик
word-made = Сделано
word-not-made = Не сделано
word-open-shift = Открытие смены
word-close-shift = Закрытие смены
word-close-with-difference = Закрытие смены с расхождением
word-see-expected-cash = Просмотр суммы в ящике
word-move-cash = Внесение и изъятие наличных
word-open-drawer = Открытие ящика без продажи
word-void-lines = Сторно
word-cancel-receipt = Отмена чека
word-discount = Скидка
word-enter-price = Ввод цены
word-change-price = Изменение цены
word-return-by-receipt = Возврат по чеку
word-return-without-receipt = Возврат без чека
word-refund-in-cash = Возврат наличными за оплату картой
word-return-by-fiscal-code = Возврат по реквизитам чека
word-sell-on-credit = Продажа в кредит
word-exempt-from-tax = Продажа без налога
word-give-over-limit = Начисление сверх дневного предела кассира
word-reprint = Копия чека
word-train = Режим обучения
word-resolve-conflict = Подтверждение операции по слипу или ленте
word-approve = Разрешение другим

## Statuses of an actor, and orders to it
word-waiting = ожидает
word-starting = запускается
word-running = работает
word-busy = занят
word-stuck = завис
word-paused = приостановлен
word-restarting = перезапускается
word-stopped = остановлен
word-failed = сбой
word-restart = перезапустить
word-pause = пауза
word-stop = остановить
word-resume = продолжить
word-start = запустить
word-self-checkout = Самообслуживание
word-archived = Убрано в архив
word-unarchived = Возвращено из архива
