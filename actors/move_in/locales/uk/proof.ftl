## The figures
proof-headline = Збігається чеків: { $agreeing } із { $count }
proof-note = Ми наново пробили продажі за ваші останні 90 днів за правилами OpenStore і порівняли кожен до копійки.
proof-as-entered = { $n ->
   *[other] Чеків, де знижку касира або ціну іншого дня взято як є: { $count }.
}
proof-unsold = { $n ->
   *[other] Товарів, яких немає в цих чеках: { $count }. Перевірте їхні ціни й податки самі.
}
proof-old-total = Попередня каса взяла
proof-our-total = OpenStore взяв би
proof-difference = Різниця
proof-days = { $from } — { $to }
proof-same-baskets = За ті самі покупки
proof-differing = { $n ->
   *[other] Чеків із відмінностями: { $count }
}
proof-why = { $n ->
   *[other] Чому відрізняються чеки ({ $count })
}
proof-on-receipts = { $n ->
   *[other] Чеків: { $count }
}
proof-and-more = { $n ->
   *[other] і ще { $count }
}
proof-of-tax = податок { $sum }
proof-percent = { $number } %
proof-no-tax = без податку
proof-see-them = Переглянути
proof-to-promotions = Відкрити акції
proof-to-taxes = Відкрити податки

## One receipt
proof-receipt = Чек { $number }, { $day }
proof-less = На { $sum } менше
proof-more = На { $sum } більше
proof-same-total = Підсумок той самий
proof-line = Рядок
proof-old = Попередня каса
proof-ours = У нас
proof-tax = Увесь податок
proof-total = Разом
proof-position = { $number } із { $count } з цією причиною
proof-previous = Попередній чек
proof-next = Наступний чек

## Causes and their fixes
proof-tax-added = Попередня каса нараховувала податок зверху, а тут він входить у ціну
proof-tax-added-fix = Нараховувати зверху
proof-tax-included = На попередній касі податок входив у ціну, а тут нараховується зверху
proof-tax-included-fix = Включати в ціну
proof-untaxed = Попередня каса взагалі не враховувала податок
proof-untaxed-note = Якщо ви його не берете, змініть податки. Інакше виправляти нічого.
proof-class = Податкова група «{ $name }»: тут { $ours }, на попередній касі { $old }
proof-class-fix = Установити { $old }
proof-group = Група «{ $name }»: тут { $ours }, на попередній касі { $old }
proof-group-fix = Установити: { $old }
proof-item-tax = Окремі товари: тут { $ours }, на попередній касі { $old }
proof-item-tax-fix = Установити: { $old }
proof-price = «{ $name }» коштує { $ours }, а останнім часом продавався за { $old }
proof-price-fix = Установити { $old }
proof-prices = Багато товарів останнім часом продавалися за іншими цінами
proof-prices-note = Якщо ви відтоді їх змінили, виправляти нічого.
proof-prices-fix = Узяти ціни з продажів
proof-store-prices = Багато товарів в окремих магазинах продавалися за іншими цінами
proof-store-prices-fix = Задати магазинам їхні ціни
proof-missing = Проданих товарів немає серед ваших товарів
proof-missing-note = Якщо ви їх більше не продаєте, виправляти нічого.
proof-missing-fix = Додати їх
proof-weighed = Товари, що продавалися частками, тут штучні
proof-weighed-fix = Продавати на вагу
proof-no-discounts = На товари, що продавалися зі знижкою, тут знижки заборонено
proof-no-discounts-fix = Дозволити знижки
proof-standing = На окремі товари завжди була знижка { $number } %, а тут такої акції немає
proof-promotion = Акція «{ $name }» дає не ту знижку, що попередня каса
proof-round-line = Попередня каса округлювала податок у кожному рядку
proof-round-line-fix = Округлювати так само
proof-round-group = Попередня каса округлювала кожен податок один раз на чек
proof-round-group-fix = Округлювати так само
proof-round-combined = Попередня каса округлювала всі податки разом, один раз на чек
proof-round-combined-fix = Округлювати так само
proof-half-cents = Пів копійки округлено в інший бік
proof-half-cents-note = Виправляти нічого.
proof-tax-free = Деякі продажі були без податку
proof-tax-free-note = Тут касир теж так може. Виправляти нічого.
proof-other = Відрізняється щось інше
proof-other-note = Порівняйте ці чеки з нашими.
