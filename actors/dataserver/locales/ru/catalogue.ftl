## Изменения
catalogue-busy = Каталог сейчас нельзя изменить ({ $why }). Обновите страницу, проверьте, что сохранилось, и попробуйте снова.
edit-look-only = Вы можете посмотреть эти настройки, но не изменить

## Поиск
catalogue-menu = Все товары
catalogue-code = Начало кода
catalogue-name = Название или штрихкод
catalogue-items = Товары
catalogue-empty = Товары не найдены.
catalogue-back = Вернуться в каталог

## Карточка товара
item-add = Добавить товар
item-new = Новый товар
item-code = Код
item-name = Название
item-price = Цена
item-vat = НДС, %
item-vat-help = Процент или «Без НДС».
item-tax-class = Налоговая группа
item-tax-class-help = Группа задаёт налоги товара в каждом магазине. Ставку ниже оставьте пустой.
item-tax-class-none = Без группы: ставка ниже
item-tax-class-removed = { $id } (удалена: кассы не продадут товар)
item-tax-class-or-rate = Выберите налоговую группу или введите ставку, но не то и другое сразу.
item-unit = Продаётся
item-unit-pc = поштучно
item-unit-kg = на вес, кг
item-unit-g = на вес, г
item-unit-lb = на вес, фунты
item-unit-oz = на вес, унции
item-unit-l = на разлив, л
item-unit-m = на отрез, м
item-barcodes = Штрихкоды
item-barcodes-help = Каждый с новой строки.
item-plu = Номер на весах (PLU)
item-group = Группа
item-marked = Маркированный товар: касса просит код упаковки
item-min-age = Минимальный возраст
item-discountable = Скидки разрешены
item-no-sale = Часы, когда не продаётся
item-no-sale-help = Например, 22:00-08:00.
item-open-price-from = Наименьшая цена, которую может ввести кассир
item-open-price-to = Наибольшая цена, которую может ввести кассир
item-open-price-to-help = Если оба поля пустые, цена постоянная.
item-deposit = Код залоговой тары
item-deposit-help = Добавляется в чек к каждой штуке.
item-tare = Вес упаковки (тара), в единицах товара
item-shelf-life-days = Срок годности, дней
item-shelf-life-days-help = Дату печатают весы с этикетками.
item-ingredients = Состав для этикеток весов
item-gift-card = Это подарочная карта
item-gift-card-help = Цена зачисляется на карту, номер которой спросит касса.
item-remove = Удалить товар
item-remove-sure = Кассы больше не смогут его продать. Чеки и отчёты с ним останутся.
item-half-a-range = Для свободной цены укажите и наименьшую, и наибольшую.
item-unusable = Карточка товара заполнена неверно: { $why }.
item-there-already = Товар с кодом { $code } уже есть.
item-unknown = Такого товара в каталоге нет.

## Что известно о товаре
item-facts = Сведения
item-change = Изменить товар
fact-price-per-unit = { $price } за { $unit }
fact-vat = НДС
fact-marked = Маркировка
fact-marked-yes = касса просит код упаковки
fact-discountable = Скидки
fact-discountable-no = запрещены
fact-no-sale = Не продаётся
fact-open-price = Свободная цена
fact-open-price-range = вводит кассир, от { $from } до { $to }
fact-deposit = Залоговая тара
fact-tare = Упаковка (тара)
fact-shelf-life-days = Срок годности
fact-shelf-life-days-some = { $n ->
    [one] { $n } день
    [few] { $n } дня
   *[many] { $n } дней
}
fact-ingredients = Состав
fact-gift-card = Подарочная карта
fact-gift-card-yes = пополняет проданную карту
fact-past-prices = Прежние цены
fact-past-price = { $price } до { $until }

## Проверка товаров и файлов
item-open-price = Свободная цена
csv-row = строка
bad-line = нужно от 1 до { $max } символов в одну строку, без пробелов по краям
bad-hours = часов должно быть не больше { $max }, а указано { $given }
bad-days = дней должно быть не больше { $max }, а указано { $given }
bad-months = месяцев должно быть не больше { $max }, а указано { $given }
bad-years = лет должно быть не больше { $max }, а указано { $given }
bad-check-digit = у { $given } неверная контрольная цифра: должна быть { $expected }
bad-plu = номера на весах начинаются с 1
bad-prices = цены { $from } и { $to } должны быть в пределах от 0 до { $max }
bad-price-order = наименьшая цена { $from } больше наибольшей, { $to }
bad-own-deposit = товар не может быть собственной залоговой тарой
bad-item-code = «{ $given }» не может быть кодом товара
bad-tare = нужен вес от 0 до { $max }, а не { $given }
bad-times = «{ $given }» — не промежуток времени: укажите его как 22:00-08:00
bad-half-range = поле пустое, хотя { $other } заполнено
bad-code-twice = { $given } уже есть в строке { $line }

## Prices in force, the search and the checklist
item-rules = Правила продажи и этикетки
fact-price = Обычная цена
price-now = Цена сейчас
price-at-till = Цена на кассе
price-usually = Обычная цена { $price }
catalogue-none-yet = Товаров пока нет. Добавьте товар или загрузите таблицу.
checklist-items = Добавьте товары
checklist-cashier = Добавьте кассира

## The list, bulk actions and pictures
catalogue-group = Группа
catalogue-after = После кода
catalogue-all-groups = Все группы
catalogue-by-price = Сортировка по обычной цене
group-size = Группа, товаров: { $count }
item-overridden = Действует переоценка, и на кассах цена { $price }. Там, где она действует, новая цена из этой формы вступит в силу только после её окончания.
item-picture = Картинка
item-picture-choose = Загрузите PNG или JPEG
item-picture-remove = Удалить картинку
bulk-prices = Изменить цены
bulk-group = Перенести в группу
bulk-remove = Удалить товары
bulk-prices-note = Обычная цена изменится сразу во всех магазинах. Подарочные карты и свободные цены не меняются.
bulk-group-note = Выберите группу или введите новую. Акции, баллы и весы, где указана прежняя группа, перестанут учитывать эти товары.
bulk-remove-note = Кассы перестанут продавать эти товары. Чеки и отчёты сохранятся.
bulk-prices-apply = Применить эти цены ({ $count })
bulk-group-apply = Перенести эти товары ({ $count })
bulk-remove-apply = Удалить эти товары ({ $count })
bulk-mode-raise = Повысить на процент
bulk-mode-lower = Снизить на процент
bulk-mode-set = Установить одну цену
bulk-value = Процент или цена
bulk-new-group = Новая группа
bulk-new-price = Новая цена
bulk-overridden = Сейчас вместо неё действует переоценка
bulk-selected = Выбрано товаров: { $count }
bulk-first-shown = Показаны только первые { $count }.
bulk-done = Готово. Затронуто товаров: { $count }.
bulk-none = Товары не выбраны, или их уже нет в этом списке.
bulk-too-many = За один раз можно изменить до { $max } товаров. Сузьте список или загрузите файл.
bulk-outdated = После предпросмотра товары изменились: возможно, вы его уже применили. На этот раз ничего не сделано.
bad-bulk-percent = «{ $given }» — не процент больше 0 и меньше { $max }.
bad-bulk-price = «{ $given }» — не цена.
groups-menu = Группы
groups-none = Группы не найдены. Чтобы создать группу, отметьте товары в списке и выберите «Перенести в группу».
bulk-undo = Отменить
