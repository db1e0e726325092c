## Where a file stands
import-previewed-sales = { $name }: чеків { $new }, рядків { $rows }. До переїзду нічого не зберігається.
import-previewed-opening-stock = { $name }: залишків { $new }, товарів із собівартістю або постачальником { $updated }. До переїзду нічого не зберігається.
import-sales-total = Чеків: { $count }; з податком, без повернень, чайових і скасованих
import-line-questions = Магазини й рядки, щодо яких потрібне рішення

## Questions
import-ask-store = Який із ваших магазинів — «{ $name }»? Новий додається в розділі «Магазини».
import-ask-store-unnamed = До якого магазину належать рядки без магазину?
import-leave-out = Пропустити
import-ask-recount = Магазин «{ $name }» уже продавав в OpenStore. У файлі його теперішні залишки?
import-recount-yes = Так, продажі були пробними: замінити залишки
import-recount-no = Ні, врахувати лише товари, яких у ньому не було
import-ask-which-item = { $row }: код, штрихкод і назва ведуть до різних товарів. Який із них?
import-ask-date = Який це день: { $given }?
import-ask-status = Що означають рядки зі словом «{ $word }»?
import-is-sale = Врахувати як є
import-is-refund = Це повернення
import-ask-tax-included = Чи входить податок у ціни й суми цього файлу?
import-tax-included-yes = Так, входить
import-tax-included-no = Ні, нараховувався зверху
import-ask-own-rates = У файлі не вказано податок. Чи був він у сумах?
import-own-rates-yes = Так, за ставкою кожного товару
import-own-rates-no = Ні, рахувати без податку
import-ask-usual-rate = У вас ще немає товарів і податків. Яка ставка була в цих сумах? Якщо їх було кілька, спершу додайте товари.

## Warnings and remarks. Examples follow each.
import-note-odd-amounts = Чеки, де сума після знижки не дорівнює сумі до неї мінус знижка; перевірте значення цих стовпців ({ $count })
import-note-no-numbers = Немає стовпця з номером чека, тому кожен рядок вважається чеком
import-note-unknown-till = Ця каса нам незнайома. Звірте з нею перші чеки: час, номер, підсумок (і податок у ньому) та рядки
import-note-other-total = Чеки, підсумок яких не дорівнює сумі рядків; решту збережено як суму без товару ({ $count })
import-note-rows-apart = Чеки, рядки яких стоять нарізно, зібрано разом ({ $count })
import-note-total-rows = Рядки підсумків пропущено ({ $count })
import-note-column-sums = Суми стовпців файлу, разом із пропущеними рядками
import-note-no-item = Залишки рядків, яких немає серед товарів, наприклад архівних, пропущено ({ $count })
import-note-negative = Від’ємні залишки пропущено: ці товари починають із нуля ({ $count })
import-note-not-counted = Послуги, подарункові картки й кількості понад 99 999 залишків не отримують ({ $count })
import-note-fraction = У штучних товарів дробовий залишок, його пропущено; спершу вкажіть їхню одиницю ({ $count })
import-note-no-cost = Залишки без собівартості не мають вартості до першої поставки ({ $count })

## Refusals
move-no-store = магазинів ще немає: налаштуйте бізнес або додайте магазин
move-no-dates = у файлі немає дат, тобто це зведення, а не список продажів: вивантажте самі чеки або операції
move-no-amounts = у файлі немає стовпця із сумами
move-many-rows = у файлі понад { $max } чеків або залишків: вивантажте його частинами
move-many-places = у стовпці понад { $max } різних значень, це не магазини: пропустіть його
move-many-words = у стовпці понад { $max } різних слів, це не статус: пропустіть його
move-many-lines = в одному чеку понад { $max } рядків: перевірте, у якому стовпці його номер
move-unsorted = рядки надто багатьох чеків стоять нарізно: відсортуйте файл за датою або чеком
move-bad-day = «{ $given }» — у майбутньому або раніше 1990 року
move-rival-items = код, штрихкод і назва ведуть до різних товарів

## The meanings of columns
import-field-number = Номер чека
import-field-date = Дата
import-field-time = Час
import-field-place = Магазин
import-field-register = Каса
import-field-line-type = Вид рядка: продаж, позиція або оплата
import-field-status = Статус, продаж або повернення
import-field-cancelled = Скасовано (так або дата)
import-field-customer = Покупець
import-field-code = Код товару
import-field-barcode = Штрихкод
import-field-handle = Ідентифікатор моделі
import-field-name = Назва товару
import-field-variant = Варіант
import-field-option = Варіант
import-field-modifiers = Модифікатори
import-field-taxable = Оподатковується (так/ні)
import-field-quantity = Кількість
import-field-price = Ціна за одиницю
import-field-gross = Сума до знижки
import-field-discount = Знижка
import-field-discount-rate = Знижка у відсотках
import-field-net = Сума після знижки
import-field-tax = Сума податку
import-field-tax-rate = Ставка податку
import-field-total = Усього сплачено
import-field-shipping = Доставка
import-field-refunded = Повернуто пізніше
import-field-tip = Чайові
import-field-gift-cards = Продано подарункових карток
import-field-currency = Валюта
import-field-least = Точка замовлення
import-field-cost = Собівартість одиниці
import-field-shop-price = Ціна в одному магазині
import-field-supplier = Постачальник
import-field-picture = Зображення
import-field-own-picture = Зображення варіанта
