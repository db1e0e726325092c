## Fields of an item
item-facets = Бренд, мітки й варіант
item-brand = Бренд
item-tags = Мітки
item-tags-help = Через кому або по одній у рядку. За міткою можна добирати товари у списках та акціях.
item-variant-of = Код моделі
item-variant-of-help = Товари з одним кодом моделі — її варіанти.
item-base-name = Назва моделі
item-variant-options = Властивості варіанта
item-variant-options-help = До трьох, по одній у рядку, наприклад «Розмір: M».
bad-no-product = він потрібен, якщо товар має властивості варіанта або назву моделі
bad-option-text = «{ $given }» не схоже на властивість на зразок «Розмір: M»
bad-option-twice = «{ $given }» вказано двічі
bad-bar = у «{ $given }» не має бути вертикальної риски
bad-tag = у мітці «{ $given }» не має бути коми, крапки з комою та вертикальної риски

## Lists and pickers
catalogue-brand = Бренд
catalogue-tag = Мітка
catalogue-product = Модель
product-size = Модель, варіантів: { $count }
brand-size = Бренд, товарів: { $count }
tag-size = Мітка, товарів: { $count }
products-menu = Моделі й варіанти
products-none-yet = Моделей поки немає. У моделі з розмірами чи кольорами кожен варіант — окремий товар.
product-add = Додати модель
product-unknown = У каталозі немає варіантів цієї моделі.
product-too-large = Ця модель має понад { $max } варіантів. Працюйте з ними у списку товарів.
product-all-variants = Усі варіанти
product-as-items = Показати у списку товарів
product-recode = Змінити код
product-recode-note = Варіанти ({ $count }) збережуть свої коди, штрихкоди й залишки. Звіти, акції та швидкі клавіші перейдуть на новий код.
product-new-code = Новий код
product-variant = Варіант

## The form of a product
product-new = Нова модель
product-heading = Модель
product-code = Код
product-code-help = Якщо ввести його на касі, вона запитає варіант.
product-name = Назва
product-price = Ціна
product-price-help = Вона діє для всіх варіантів без власної ціни. Тут показано найчастішу ціну.
product-option = Властивість { $number }
product-option-name = Назва
product-usual-option1 = Розмір
product-usual-option2 = Колір
product-new-values = Додати значення
product-new-values-help = Наприклад, «S, M, L». Якщо у значеннях є коми, розділяйте крапкою з комою: «7; 7,5; 8».
product-variants = Варіанти
product-variants-help = Кожне поєднання з новим значенням отримує рядок, а порожній код заповнюється сам. Щоб видалити варіант, очистіть увесь його рядок.
variant-code = Код
variant-barcodes = Штрихкоди
variant-price = Власна ціна
product-fill = Заповнити таблицю
product-there-already = Модель із кодом { $code } вже є.
product-save-again = Щоб підтвердити, натисніть «Зберегти» ще раз.
variants-removed = Цих варіантів більше немає в таблиці, і їх буде видалено ({ $count }): { $names }. Залишки збережуться під їхніми колишніми кодами. Звіти більше не зараховуватимуть їхні продажі до цієї моделі.
variant-code-taken = Код { $code } має товар «{ $name }». Виберіть інший або зробіть той товар варіантом на його сторінці.
variant-unusable = Не вдалося зберегти «{ $name }»: { $why }
bad-no-variants = модель ще не має варіантів: додайте значення властивості
bad-many-variants = модель може мати не більше ніж { $max } варіантів
bad-unnamed-option = властивість зі значенням «{ $given }» не має назви
bad-no-value = у рядку { $row } не заповнено властивість «{ $option }»
bad-variant-twice = у рядку { $row } ті самі значення, що й в одному з рядків вище
bad-variant-code-twice = у рядку { $row } повторюється код { $given }
bad-variant-price = «{ $given }» у рядку { $row } не схоже на ціну

## Imports
import-field-brand = { item-brand }
import-field-tags = { item-tags }
import-field-variant-of = { item-variant-of }
import-field-base-name = { item-base-name }
import-field-variant-options = { item-variant-options }
import-field-option-name = Назва властивості
import-field-option-value = Значення властивості
import-note-label-cut = Значення у стовпці «{ $field }» задовгі або їх забагато: їх скорочено ({ $count })

## Changing a product
product-change = Змінити модель
product-barcodes = Створити відсутні штрихкоди
variant-barcode-shared = { $code } отримає штрихкод, який має й { $other }, і каси питатимуть, що мається на увазі.
variant-new-price = Варіанти мають різні ціни, а новий { $code } коштуватиме { $price }.
