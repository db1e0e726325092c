## The figures
proof-headline = Сходится чеков: { $agreeing } из { $count }
proof-note = Мы заново пробили продажи за ваши последние 90 дней по правилам OpenStore и сравнили каждую до копейки.
proof-as-entered = { $n ->
   *[other] Чеков, где скидка кассира или цена другого дня взята как есть: { $count }.
}
proof-unsold = { $n ->
   *[other] Товаров, которых нет в этих чеках: { $count }. Проверьте их цены и налоги сами.
}
proof-old-total = Прежняя касса взяла
proof-our-total = OpenStore взял бы
proof-difference = Разница
proof-days = { $from } — { $to }
proof-same-baskets = За те же покупки
proof-differing = { $n ->
   *[other] Чеков с отличиями: { $count }
}
proof-why = { $n ->
   *[other] Почему отличаются чеки ({ $count })
}
proof-on-receipts = { $n ->
   *[other] Чеков: { $count }
}
proof-and-more = { $n ->
   *[other] и ещё { $count }
}
proof-of-tax = налог { $sum }
proof-percent = { $number } %
proof-no-tax = без налога
proof-see-them = Посмотреть
proof-to-promotions = Открыть акции
proof-to-taxes = Открыть налоги

## One receipt
proof-receipt = Чек { $number }, { $day }
proof-less = На { $sum } меньше
proof-more = На { $sum } больше
proof-same-total = Итог тот же
proof-line = Строка
proof-old = Прежняя касса
proof-ours = У нас
proof-tax = Весь налог
proof-total = Итого
proof-position = { $number } из { $count } с этой причиной
proof-previous = Предыдущий чек
proof-next = Следующий чек

## Causes and their fixes
proof-tax-added = Прежняя касса начисляла налог сверху, а здесь он входит в цену
proof-tax-added-fix = Начислять сверху
proof-tax-included = На прежней кассе налог входил в цену, а здесь начисляется сверху
proof-tax-included-fix = Включать в цену
proof-untaxed = Прежняя касса вообще не учитывала налог
proof-untaxed-note = Если вы его не берёте, измените налоги. Иначе исправлять нечего.
proof-class = Налоговая группа «{ $name }»: здесь { $ours }, на прежней кассе { $old }
proof-class-fix = Поставить { $old }
proof-group = Группа «{ $name }»: здесь { $ours }, на прежней кассе { $old }
proof-group-fix = Поставить: { $old }
proof-item-tax = Отдельные товары: здесь { $ours }, на прежней кассе { $old }
proof-item-tax-fix = Поставить: { $old }
proof-price = «{ $name }» стоит { $ours }, а в последнее время продавался за { $old }
proof-price-fix = Поставить { $old }
proof-prices = Многие товары в последнее время продавались по другим ценам
proof-prices-note = Если вы с тех пор их изменили, исправлять нечего.
proof-prices-fix = Взять цены из продаж
proof-store-prices = Многие товары в отдельных магазинах продавались по другим ценам
proof-store-prices-fix = Задать магазинам их цены
proof-missing = Проданных товаров нет среди ваших товаров
proof-missing-note = Если вы их больше не продаёте, исправлять нечего.
proof-missing-fix = Добавить их
proof-weighed = Товары, которые продавались долями, здесь штучные
proof-weighed-fix = Продавать на вес
proof-no-discounts = На товары, которые продавались со скидкой, здесь скидки запрещены
proof-no-discounts-fix = Разрешить скидки
proof-standing = На отдельные товары всегда была скидка { $number } %, а здесь такой акции нет
proof-promotion = Акция «{ $name }» даёт не ту скидку, что прежняя касса
proof-round-line = Прежняя касса округляла налог в каждой строке
proof-round-line-fix = Округлять так же
proof-round-group = Прежняя касса округляла каждый налог один раз на чек
proof-round-group-fix = Округлять так же
proof-round-combined = Прежняя касса округляла все налоги вместе, один раз на чек
proof-round-combined-fix = Округлять так же
proof-half-cents = Полкопейки округлено в другую сторону
proof-half-cents-note = Исправлять нечего.
proof-tax-free = Некоторые продажи были без налога
proof-tax-free-note = Здесь кассир тоже так может. Исправлять нечего.
proof-other = Отличается что-то другое
proof-other-note = Сравните эти чеки с нашими.
