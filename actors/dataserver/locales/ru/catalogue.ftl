## Изменения
catalogue-busy = Каталог сейчас нельзя изменить ({ $why }). Обновите страницу, проверьте, что сохранилось, и попробуйте снова.
edit-look-only = Вы можете посмотреть эти настройки, но не изменить

## Поиск
catalogue-menu = Каталог
catalogue-search = Поиск товара
catalogue-code = Начало кода
catalogue-name = Часть названия
catalogue-items = Товары
catalogue-unit = Единица
catalogue-barcode = Штрихкод
catalogue-empty = Таких товаров нет.
catalogue-version = Версия каталога { $version }. Кассы получают каждое изменение по связи, обычно за несколько секунд.
catalogue-cut-short = Просмотрена только часть каталога: откройте следующую страницу или уточните код.
catalogue-back = Вернуться в каталог
word-pc = шт
word-kg = кг

## Карточка товара
item-add = Добавить товар
item-new = Новый товар
item-code = Код
item-name = Название
item-price = Цена
item-vat = НДС, %
item-vat-help = Процент, а без НДС — слово none.
item-unit = Продаётся
item-unit-piece = поштучно
item-unit-kilogram = на вес, кг
item-barcodes = Штрихкоды
item-barcodes-help = Каждый с новой строки.
item-plu = Номер на весах (PLU)
item-group = Группа
item-marked = Маркированный товар: касса просит код упаковки
item-min-age = Продаётся с возраста, лет
item-discountable = Скидки разрешены
item-no-sale = Часы, когда не продаётся
item-no-sale-help = Например, 22:00-08:00.
item-open-price-from = Наименьшая цена, которую может ввести кассир
item-open-price-to = Наибольшая цена, которую может ввести кассир
item-open-price-to-help = Если оба поля пустые, цена постоянная.
item-deposit = Код залоговой тары
item-deposit-help = Добавляется в чек к каждой штуке.
item-tare = Вес упаковки (тара), кг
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
item-facts = Карточка товара
item-change = Изменить
fact-price-per-unit = { $price } за { $unit }
fact-vat = НДС
fact-marked = Маркировка
fact-marked-yes = касса просит код упаковки
fact-marked-no = код не нужен
fact-discountable = Скидки
fact-discountable-yes = разрешены
fact-discountable-no = запрещены
fact-no-sale = Не продаётся
fact-no-sale-none = продаётся круглосуточно
fact-open-price = Свободная цена
fact-open-price-range = вводит кассир, от { $from } до { $to }
fact-open-price-none = нет
fact-deposit = Залоговая тара
fact-tare = Упаковка (тара)
fact-shelf-life-days = Срок годности
fact-shelf-life-days-some = { $n ->
    [one] { $n } день
    [few] { $n } дня
   *[many] { $n } дней
}
fact-shelf-life-days-none = дата не печатается
fact-ingredients = Состав
fact-gift-card = Подарочная карта
fact-gift-card-yes = пополняет проданную карту
fact-past-prices = Прежние цены
fact-past-price = { $price } до { $until }
fact-past-prices-none = за последние 30 дней не менялись

## Загрузка
import-title = Загрузка товаров
import-file = Загрузить из файла
import-file-title = Файл с товарами
import-file-note = CSV в кодировке UTF-8. В первой строке — названия столбцов; несколько штрихкодов одного товара разделяются знаком |. Файл проверяется до конца, и только потом каталог меняется.
import-columns = Обязательные столбцы
import-more-columns = Необязательные столбцы
import-choose = Файл
import-skip-bad = Пропустить строки с ошибками и загрузить остальные
import-begin = Загрузить
import-needs-script = Для отправки файла нужен JavaScript. Без него выполните в центральном офисе команду:
import-last = Последняя загрузка
import-none = После запуска системы загрузок не было.
import-running = { $name }, строк: { $rows }
import-done = Файл { $name } загружен. Изменено товаров: { $changed }, без изменений: { $unchanged }.
import-left-out = Пропущено строк с ошибками: { $bad }.
import-refused = Файл { $name } не загружен. Строк с ошибками: { $bad } из { $rows }. Каталог не изменился.
import-failed = Файл { $name } не загружен.
import-more-bad = И ещё { $n }.
import-busy = Уже загружается файл { $file }: дождитесь окончания.
import-broken-off = Отправка файла прервалась: { $why }.
import-too-large = Файл больше { $limit } МиБ: разделите его.
import-empty = Файл пустой.

## Проверка товаров и файлов
item-open-price = Свободная цена
csv-row = строка
bad-empty = поле пустое
bad-spaces = «{ $given }» начинается или заканчивается пробелом
bad-control = есть перенос строки, табуляция или другой управляющий символ
bad-length = символов должно быть не больше { $max }
bad-line = нужно от 1 до { $max } символов в одну строку, без пробелов по краям
bad-range = нужно значение от { $min } до { $max }, а не { $given }
bad-count = указано { $given }, а можно не больше { $max }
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
bad-tare = нужен вес от 0 до { $max } кг, а не { $given }
bad-amount = «{ $given }» — не сумма: нужно число, не больше двух знаков в дробной части
bad-quantity = «{ $given }» — не вес: нужно число, не больше трёх знаков в дробной части
bad-vat = «{ $given }» — не ставка НДС: нужен процент от 0 до 100 (до двух знаков после точки) или слово none
bad-times = «{ $given }» — не промежуток времени: укажите его как 22:00-08:00
bad-unit = «{ $given }» — не единица измерения: укажите pc или kg
bad-whole = «{ $given }» — не целое число в допустимых пределах
bad-flag = вместо «{ $given }» укажите yes или no
bad-half-range = поле пустое, хотя { $other } заполнено
bad-encoding = текст не в кодировке UTF-8
bad-width = столбцов должно быть { $expected }, а не { $given }
bad-row = не удалось прочитать ({ $why })
bad-code-twice = { $given } уже есть в строке { $line }
bad-column = неизвестный столбец; в первой строке допустимы { $known }
bad-column-twice = столбец указан дважды
bad-column-missing = в первой строке нет этого столбца
