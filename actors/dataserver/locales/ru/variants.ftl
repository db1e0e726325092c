## Fields of an item
item-facets = Бренд, метки и вариант
item-brand = Бренд
item-tags = Метки
item-tags-help = Через запятую или по одной в строке. По метке можно отбирать товары в списках и акциях.
item-variant-of = Код модели
item-variant-of-help = Товары с одним кодом модели — её варианты.
item-base-name = Название модели
item-variant-options = Свойства варианта
item-variant-options-help = До трёх, по одному в строке, например «Размер: M».
bad-no-product = он нужен, если у товара есть свойства варианта или название модели
bad-option-text = «{ $given }» не похоже на свойство вида «Размер: M»
bad-option-twice = «{ $given }» указано дважды
bad-bar = в «{ $given }» не должно быть вертикальной черты
bad-tag = в метке «{ $given }» не должно быть запятой, точки с запятой и вертикальной черты

## Lists and pickers
catalogue-brand = Бренд
catalogue-tag = Метка
catalogue-product = Модель
product-size = Модель, вариантов: { $count }
brand-size = Бренд, товаров: { $count }
tag-size = Метка, товаров: { $count }
products-menu = Модели и варианты
products-none-yet = Моделей пока нет. У модели с размерами или цветами каждый вариант — отдельный товар.
product-add = Добавить модель
product-unknown = В каталоге нет вариантов этой модели.
product-too-large = У этой модели больше { $max } вариантов. Работайте с ними в списке товаров.
product-all-variants = Все варианты
product-as-items = Показать в списке товаров
product-recode = Изменить код
product-recode-note = Варианты ({ $count }) сохранят свои коды, штрихкоды и остатки. Отчёты, акции и быстрые клавиши перейдут на новый код.
product-new-code = Новый код
product-variant = Вариант

## The form of a product
product-new = Новая модель
product-heading = Модель
product-code = Код
product-code-help = Если ввести его на кассе, она спросит вариант.
product-name = Название
product-price = Цена
product-price-help = Она действует для всех вариантов без своей цены. Здесь показана самая частая цена.
product-option = Свойство { $number }
product-option-name = Название
product-usual-option1 = Размер
product-usual-option2 = Цвет
product-new-values = Добавить значения
product-new-values-help = Например, «S, M, L». Если в значениях есть запятые, разделяйте точкой с запятой: «7; 7,5; 8».
product-variants = Варианты
product-variants-help = Каждое сочетание с новым значением получает строку, а пустой код заполняется сам. Чтобы удалить вариант, очистите всю его строку.
variant-code = Код
variant-barcodes = Штрихкоды
variant-price = Своя цена
product-fill = Заполнить таблицу
product-there-already = Модель с кодом { $code } уже есть.
product-save-again = Чтобы подтвердить, нажмите «Сохранить» ещё раз.
variants-removed = Этих вариантов больше нет в таблице, и они будут удалены ({ $count }): { $names }. Остатки сохранятся под их прежними кодами. Отчёты перестанут относить их продажи к этой модели.
variant-code-taken = Код { $code } занят товаром «{ $name }». Выберите другой или сделайте тот товар вариантом на его странице.
variant-unusable = Не удалось сохранить «{ $name }»: { $why }
bad-no-variants = у модели ещё нет вариантов: добавьте значения свойства
bad-many-variants = у модели может быть не больше { $max } вариантов
bad-unnamed-option = у свойства со значением «{ $given }» нет названия
bad-no-value = в строке { $row } не заполнено свойство «{ $option }»
bad-variant-twice = в строке { $row } те же значения, что и в одной из строк выше
bad-variant-code-twice = в строке { $row } повторяется код { $given }
bad-variant-price = «{ $given }» в строке { $row } не похоже на цену

## Imports
import-field-brand = { item-brand }
import-field-tags = { item-tags }
import-field-variant-of = { item-variant-of }
import-field-base-name = { item-base-name }
import-field-variant-options = { item-variant-options }
import-field-option-name = Название свойства
import-field-option-value = Значение свойства
import-note-label-cut = Значения в столбце «{ $field }» слишком длинные или их слишком много: они сокращены ({ $count })

## Changing a product
product-change = Изменить модель
product-barcodes = Создать недостающие штрихкоды
variant-barcode-shared = { $code } получит штрихкод, который есть и у { $other }, и кассы будут спрашивать, что имеется в виду.
variant-new-price = У вариантов разные цены, а новый { $code } будет стоить { $price }.
