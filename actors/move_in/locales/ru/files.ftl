## Where a file stands
import-previewed-sales = { $name }: чеков { $new }, строк { $rows }. До переезда ничего не сохраняется.
import-previewed-opening-stock = { $name }: остатков { $new }, товаров с себестоимостью или поставщиком { $updated }. До переезда ничего не сохраняется.
import-sales-total = Чеков: { $count }; с налогом, за вычетом возвратов, без чаевых и отменённых
import-line-questions = Магазины и строки, по которым нужно решение

## Questions
import-ask-store = Какой из ваших магазинов — «{ $name }»? Новый добавляется в разделе «Магазины».
import-ask-store-unnamed = К какому магазину относятся строки без магазина?
import-leave-out = Пропустить
import-ask-recount = Магазин «{ $name }» уже продавал в OpenStore. В файле его нынешние остатки?
import-recount-yes = Да, продажи были пробными: заменить остатки
import-recount-no = Нет, учесть только товары, которых в нём не было
import-ask-which-item = { $row }: код, штрихкод и название ведут к разным товарам. Какой из них?
import-ask-date = Какой это день: { $given }?
import-ask-status = Что означают строки со словом «{ $word }»?
import-is-sale = Учесть как есть
import-is-refund = Это возвраты
import-ask-tax-included = Входит ли налог в цены и суммы этого файла?
import-tax-included-yes = Да, входит
import-tax-included-no = Нет, начислялся сверху
import-ask-own-rates = В файле не указан налог. Был ли он в суммах?
import-own-rates-yes = Да, по ставке каждого товара
import-own-rates-no = Нет, считать без налога
import-ask-usual-rate = У вас ещё нет товаров и налогов. Какая ставка была в этих суммах? Если их было несколько, сначала добавьте товары.

## Warnings and remarks. Examples follow each.
import-note-odd-amounts = Чеки, где сумма после скидки не равна сумме до неё за вычетом скидки; проверьте значение этих столбцов ({ $count })
import-note-no-numbers = Нет столбца с номером чека, поэтому каждая строка считается чеком
import-note-unknown-till = Эта касса нам незнакома. Сверьте с ней первые чеки: время, номер, итог (и налог в нём) и строки
import-note-other-total = Чеки, итог которых не равен сумме строк; остаток сохранён как сумма без товара ({ $count })
import-note-rows-apart = Чеки, строки которых стоят врозь, собраны вместе ({ $count })
import-note-total-rows = Строки итогов пропущены ({ $count })
import-note-column-sums = Суммы столбцов файла, включая пропущенные строки
import-note-no-item = Остатки строк, которых нет среди товаров, например архивных, пропущены ({ $count })
import-note-negative = Отрицательные остатки пропущены: эти товары начинают с нуля ({ $count })
import-note-not-counted = Услуги, подарочные карты и количества больше 99 999 остатков не получают ({ $count })
import-note-fraction = У штучных товаров дробный остаток, он пропущен; сначала укажите их единицу ({ $count })
import-note-no-cost = Остатки без себестоимости не имеют стоимости до первой поставки ({ $count })

## Refusals
move-no-store = магазинов ещё нет: настройте бизнес или добавьте магазин
move-no-dates = в файле нет дат, то есть это сводка, а не список продаж: выгрузите сами чеки или операции
move-no-amounts = в файле нет столбца с суммами
move-many-rows = в файле больше { $max } чеков или остатков: выгрузите его по частям
move-many-places = в столбце больше { $max } разных значений, это не магазины: пропустите его
move-many-words = в столбце больше { $max } разных слов, это не статус: пропустите его
move-many-lines = в одном чеке больше { $max } строк: проверьте, в каком столбце его номер
move-unsorted = строки слишком многих чеков стоят врозь: отсортируйте файл по дате или чеку
move-bad-day = «{ $given }» — в будущем или раньше 1990 года
move-rival-items = код, штрихкод и название ведут к разным товарам

## The meanings of columns
import-field-number = Номер чека
import-field-date = Дата
import-field-time = Время
import-field-place = Магазин
import-field-register = Касса
import-field-line-type = Вид строки: продажа, позиция или оплата
import-field-status = Статус, продажа или возврат
import-field-cancelled = Отменён (да или дата)
import-field-customer = Покупатель
import-field-code = Код товара
import-field-barcode = Штрихкод
import-field-handle = Идентификатор модели
import-field-name = Название товара
import-field-variant = Вариант
import-field-option = Вариант
import-field-modifiers = Модификаторы
import-field-taxable = Облагается (да/нет)
import-field-quantity = Количество
import-field-price = Цена за единицу
import-field-gross = Сумма до скидки
import-field-discount = Скидка
import-field-discount-rate = Скидка в процентах
import-field-net = Сумма после скидки
import-field-tax = Сумма налога
import-field-tax-rate = Ставка налога
import-field-total = Всего оплачено
import-field-shipping = Доставка
import-field-refunded = Возвращено позже
import-field-tip = Чаевые
import-field-gift-cards = Продано подарочных карт
import-field-currency = Валюта
import-field-least = Точка заказа
import-field-cost = Себестоимость единицы
import-field-shop-price = Цена в одном магазине
import-field-supplier = Поставщик
import-field-picture = Картинка
import-field-own-picture = Картинка варианта
