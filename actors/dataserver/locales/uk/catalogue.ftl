## Зміни
catalogue-busy = Каталог зараз не можна змінити ({ $why }). Оновіть сторінку, перевірте, що збереглося, і спробуйте знову.
edit-look-only = Ви можете переглянути ці налаштування, але не змінити

## Пошук
catalogue-menu = Усі товари
catalogue-code = Початок коду
catalogue-name = Назва або штрихкод
catalogue-items = Товари
catalogue-empty = Товарів не знайдено.
catalogue-back = Повернутися до каталогу

## Картка товару
item-add = Додати товар
item-new = Новий товар
item-code = Код
item-name = Назва
item-price = Ціна
item-vat = ПДВ, %
item-vat-help = Відсоток або «Без ПДВ».
item-tax-class = Податкова група
item-tax-class-help = Група задає податки товару в кожному магазині. Ставку нижче залиште порожньою.
item-tax-class-none = Без групи: ставка нижче
item-tax-class-removed = { $id } (видалена: каси не продадуть товар)
item-tax-class-or-rate = Оберіть податкову групу або введіть ставку, але не те й інше разом.
item-unit = Продається
item-unit-pc = поштучно
item-unit-kg = на вагу, кг
item-unit-g = на вагу, г
item-unit-lb = на вагу, фунти
item-unit-oz = на вагу, унції
item-unit-l = на розлив, л
item-unit-m = на відріз, м
item-barcodes = Штрихкоди
item-barcodes-help = Кожен з нового рядка.
item-plu = Номер на вагах (PLU)
item-group = Група
item-marked = Маркований товар: каса просить код упаковки
item-min-age = Мінімальний вік
item-discountable = Знижки дозволено
item-no-sale = Години, коли не продається
item-no-sale-help = Наприклад, 22:00-08:00.
item-open-price-from = Найменша ціна, яку може ввести касир
item-open-price-to = Найбільша ціна, яку може ввести касир
item-open-price-to-help = Якщо обидва поля порожні, ціна стала.
item-deposit = Код заставної тари
item-deposit-help = Додається до чека з кожною штукою.
item-tare = Вага упаковки (тара), в одиницях товару
item-shelf-life-days = Термін придатності, днів
item-shelf-life-days-help = Дату друкують ваги з етикетками.
item-ingredients = Склад для етикеток ваг
item-gift-card = Це подарункова картка
item-gift-card-help = Ціна зараховується на картку, номер якої спитає каса.
item-remove = Видалити товар
item-remove-sure = Каси більше не зможуть його продати. Чеки та звіти з ним залишаться.
item-half-a-range = Для вільної ціни вкажіть і найменшу, і найбільшу.
item-unusable = Картку товару заповнено неправильно: { $why }.
item-there-already = Товар із кодом { $code } вже є.
item-unknown = Такого товару в каталозі немає.

## Що відомо про товар
item-facts = Відомості
item-change = Змінити товар
fact-price-per-unit = { $price } за { $unit }
fact-vat = ПДВ
fact-marked = Маркування
fact-marked-yes = каса просить код упаковки
fact-discountable = Знижки
fact-discountable-no = заборонено
fact-no-sale = Не продається
fact-open-price = Вільна ціна
fact-open-price-range = вводить касир, від { $from } до { $to }
fact-deposit = Заставна тара
fact-tare = Упаковка (тара)
fact-shelf-life-days = Термін придатності
fact-shelf-life-days-some = { $n ->
    [one] { $n } день
    [few] { $n } дні
   *[many] { $n } днів
}
fact-ingredients = Склад
fact-gift-card = Подарункова картка
fact-gift-card-yes = поповнює продану картку
fact-past-prices = Попередні ціни
fact-past-price = { $price } до { $until }

## Перевірка товарів і файлів
item-open-price = Вільна ціна
csv-row = рядок
bad-line = потрібно від 1 до { $max } символів в один рядок, без пробілів по краях
bad-hours = годин має бути не більше ніж { $max }, а вказано { $given }
bad-days = днів має бути не більше ніж { $max }, а вказано { $given }
bad-months = місяців має бути не більше ніж { $max }, а вказано { $given }
bad-years = років має бути не більше ніж { $max }, а вказано { $given }
bad-check-digit = у { $given } неправильна контрольна цифра: має бути { $expected }
bad-plu = номери на вагах починаються з 1
bad-prices = ціни { $from } і { $to } мають бути в межах від 0 до { $max }
bad-price-order = найменша ціна { $from } більша за найбільшу, { $to }
bad-own-deposit = товар не може бути власною заставною тарою
bad-item-code = «{ $given }» не може бути кодом товару
bad-tare = потрібна вага від 0 до { $max }, а не { $given }
bad-times = «{ $given }» — не проміжок часу: вкажіть його як 22:00-08:00
bad-half-range = поле порожнє, хоча { $other } заповнено
bad-code-twice = { $given } уже є в рядку { $line }

## Prices in force, the search and the checklist
item-rules = Правила продажу й етикетки
fact-price = Звичайна ціна
price-now = Ціна зараз
price-at-till = Ціна на касі
price-usually = Звичайна ціна { $price }
catalogue-none-yet = Товарів поки немає. Додайте товар або завантажте таблицю.
checklist-items = Додайте товари
checklist-cashier = Додайте касира

## The list, bulk actions and pictures
catalogue-group = Група
catalogue-after = Після коду
catalogue-all-groups = Усі групи
catalogue-by-price = Сортування за звичайною ціною
group-size = Група, товарів: { $count }
item-overridden = Діє переоцінка, і на касах ціна { $price }. Там, де вона діє, нова ціна з цієї форми набуде чинності лише після її завершення.
item-picture = Зображення
item-picture-choose = Завантажте PNG або JPEG
item-picture-remove = Видалити зображення
bulk-prices = Змінити ціни
bulk-group = Перенести до групи
bulk-remove = Видалити товари
bulk-prices-note = Звичайна ціна зміниться одразу в усіх магазинах. Подарункові картки та вільні ціни не змінюються.
bulk-group-note = Виберіть групу або введіть нову. Акції, бали й ваги, де вказано попередню групу, більше не враховуватимуть ці товари.
bulk-remove-note = Каси більше не продаватимуть ці товари. Чеки та звіти збережуться.
bulk-prices-apply = Застосувати ці ціни ({ $count })
bulk-group-apply = Перенести ці товари ({ $count })
bulk-remove-apply = Видалити ці товари ({ $count })
bulk-mode-raise = Підвищити на відсоток
bulk-mode-lower = Знизити на відсоток
bulk-mode-set = Установити одну ціну
bulk-value = Відсоток або ціна
bulk-new-group = Нова група
bulk-new-price = Нова ціна
bulk-overridden = Зараз замість неї діє переоцінка
bulk-selected = Вибрано товарів: { $count }
bulk-first-shown = Показано лише перші { $count }.
bulk-done = Готово. Оброблено товарів: { $count }.
bulk-none = Товари не вибрано, або їх уже немає в цьому списку.
bulk-too-many = За один раз можна змінити до { $max } товарів. Звузьте список або завантажте файл.
bulk-outdated = Після попереднього перегляду товари змінилися: можливо, ви його вже застосували. Цього разу нічого не зроблено.
bad-bulk-percent = «{ $given }» — не відсоток, більший за 0 і менший за { $max }.
bad-bulk-price = «{ $given }» — не ціна.
groups-menu = Групи
groups-none = Груп не знайдено. Щоб створити групу, позначте товари у списку та виберіть «Перенести до групи».
bulk-undo = Скасувати
