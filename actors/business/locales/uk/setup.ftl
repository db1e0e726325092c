## The frame
setup-menu = Початок роботи
setup-title = Налаштування компанії
setup-later = Ці відповіді можна згодом змінити в налаштуваннях.
setup-pending = Налаштування не завершено.
setup-back = Назад
setup-store-slow = Магазин іще запускається. Повторіть за хвилину.
setup-restart-for-kind = Касу запущено для попереднього виду бізнесу. Зупиніть OpenStore і запустіть знову; нічого не буде втрачено.
step-setup-business = Ваша компанія
step-setup-business-hint = Назва, валюта, податки
step-setup-items = Товари
step-setup-items-hint = З файлу або приклади
step-setup-cashier = Перший касир
step-setup-cashier-hint = Ім’я та PIN-код
step-setup-till = Перша каса
step-setup-till-hint = Принтер і пристрої

## The one-time link
claim-title = Вітаємо в OpenStore
claim-help = Виберіть ім’я та пароль, з якими ви входитимете як власник. Після цього посилання перестане працювати.
claim-name = Ваше ім’я
claim-password = Пароль
claim-password-help = не коротший за { $min } знаків
claim-repeated = Пароль іще раз
claim-begin = Почати
claim-dead-title = Це посилання більше не працює
claim-dead-help = Посилання працює один раз і лише до перезапуску OpenStore. Якщо ви вже вибрали пароль, увійдіть. Якщо ні, візьміть останнє посилання в терміналі, де запущено OpenStore.
bad-owner-bracket = В імені не може бути дужки.
bad-password = У паролі має бути від { $min } до { $max } знаків.
bad-password-differs = Паролі не збігаються. Введіть обидва ще раз.

## Your business
setup-business-title = Розкажіть про свою компанію
setup-business-help = Виберіть країну, і ми підставимо валюту, часовий пояс і податки.
field-kind = Що у вас?
field-first-address = Адреса першого магазину
kind-store = Магазин
kind-store-hint = Штрихкоди, ваги та склад
kind-service = Ресторан або кафе
kind-service-hint = Столи, меню та кухня
kind-show = Кіно або театр
kind-show-hint = Квитки, місця та вхід
setup-receipt-fold = Логотип, текст і мова чека
setup-to-items = Далі: товари

## Items
setup-items-title = Додайте товари
setup-items-help = Додавати та змінювати товари можна будь-коли.
setup-items-yours = Ваші товари
setup-items-first = Перші з ваших товарів
setup-items-open = Відкрити каталог
setup-item-name = Товар
setup-item-code = Код на касі
setup-item-price = Ціна
setup-file-title = З файлу
setup-file-help = Файл CSV або Excel із назвою та ціною кожного товару, наприклад вивантаження з попередньої каси. Перед збереженням ви побачите, що зміниться.
setup-samples-title = Приклади
setup-samples-store = Дюжина продуктів і господарських товарів, частина з них вагові.
setup-samples-service = Коротке меню та зала з вісьмома столами.
setup-samples-show = Зала, фільм із сеансами на тиждень і закуски.
setup-samples-add = Додати приклади
samples-not-empty = У вас уже є товари, тому приклади не додано.
setup-items-skip = Додати товари пізніше
setup-to-cashier = Далі: касир

## First cashier
setup-cashier-title = Хто працює за касою?
setup-cashier-help = Ця людина входить у касу з номером { $number } і PIN-кодом та може робити все. Інших, із меншими правами, можна додати в розділі «Працівники».
setup-cashier-name = Ім’я в чеках
setup-cashier-pin = PIN-код
setup-cashier-pin-help = цифр: { $min } або більше
bad-first-pin = У PIN-коді має бути від { $min } до { $max } цифр і нічого більше.
setup-to-till = Далі: каса

## First till
setup-till-title = Що стоїть на прилавку?
setup-till-help = Цей комп’ютер — ваша перша каса. Вона продає і без пристроїв, а сканер, що працює як клавіатура, налаштовувати не потрібно.
setup-devices-invalid = Нічого не збережено. Виправте позначений пристрій.
setup-test-print = Надрукувати пробний чек
setup-finish = Готово
ready-title = «{ $name }» може починати роботу
ready-help = Ось як зробити перший продаж.
ready-first-sale = Перший продаж
ready-plan-first = Намалюйте зал, введіть захід із цінами та заплануйте сеанс.
ready-screen = Перейдіть у термінал, де запущено OpenStore: там відкрито касу.
ready-no-screen = OpenStore запущено без термінала, тому каса не має екрана. Зупиніть його й запустіть у терміналі або додайте касу на іншому комп’ютері.
ready-sign-on = Введіть номер касира { $number }, PIN-код і суму готівки в скриньці, щоразу натискаючи Enter.
ready-sell-store = Відскануйте товар або введіть його код і натисніть Enter.
ready-sell-service = Введіть номер столу, кількість гостей і страву, щоразу натискаючи Enter.
ready-sell-show = Відкрийте сеанс клавішею Enter, введіть кількість місць і двічі натисніть Enter.
ready-pay = Натисніть +, щоб побачити підсумок, і ще раз +, щоб прийняти готівку без решти. F1 покаже всі клавіші.
ready-close = Наприкінці дня натисніть F9 і закрийте зміну: так буде зроблено Z-звіт.
ready-next = Що можна зробити далі
ready-link-home = Переглянути продажі за сьогодні
ready-link-items = Додати та змінити товари
ready-link-menu = Змінити меню та столи
ready-link-sessions = Налаштувати зали, ціни та сеанси
ready-link-tills = Додати касу або магазин
ready-link-cashiers = Додати касирів

## Samples
sample-group-groceries = Продукти
sample-group-produce = Фрукти та овочі
sample-group-household = Госптовари
sample-group-drinks = Напої
sample-group-kitchen = Кухня
sample-group-desserts = Десерти
sample-group-snacks = Закуски
sample-bread = Хліб на заквасці
sample-milk = Молоко
sample-towels = Паперові рушники
sample-batteries = Батарейки, 4 шт.
sample-bananas = Банани
sample-apples = Яблука
sample-tomatoes = Помідори
sample-eggs = Яйця
sample-rice = Рис
sample-cola = Кола
sample-soap = Мило
sample-toothpaste = Зубна паста
sample-cappuccino = Капучино
sample-soup = Суп дня
sample-cheesecake = Чизкейк
sample-espresso = Еспресо
sample-tea = Чай
sample-burger = Бургер
sample-salad = Салат «Цезар»
sample-croissant = Круасан
sample-popcorn = Попкорн
sample-nachos = Начос
sample-programme = Програмка
sample-room = Основна зала
sample-hall = Зала 1
sample-zone = Стандарт
sample-show = Пробний фільм
sample-adult = Дорослий
sample-child = Дитячий
setup-advice = Пройдіть решту кроків, щоб на касі з’явилися товари, податки й касир.
