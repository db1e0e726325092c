## The frame
setup-menu = Начало работы
setup-title = Настройка компании
setup-later = Эти ответы можно потом изменить в настройках.
setup-pending = Настройка не завершена.
setup-back = Назад
setup-store-slow = Магазин ещё запускается. Повторите через минуту.
setup-restart-for-kind = Касса запущена для прежнего вида бизнеса. Остановите OpenStore и запустите снова; ничего не потеряется.
step-setup-business = Ваша компания
step-setup-business-hint = Название, валюта, налоги
step-setup-items = Товары
step-setup-items-hint = Из файла или примеры
step-setup-cashier = Первый кассир
step-setup-cashier-hint = Имя и PIN-код
step-setup-till = Первая касса
step-setup-till-hint = Принтер и устройства

## The one-time link
claim-title = Добро пожаловать в OpenStore
claim-help = Выберите имя и пароль, с которыми вы будете входить как владелец. После этого ссылка перестанет работать.
claim-name = Ваше имя
claim-password = Пароль
claim-password-help = не короче { $min } знаков
claim-repeated = Пароль ещё раз
claim-begin = Начать
claim-dead-title = Эта ссылка больше не работает
claim-dead-help = Ссылка работает один раз и только до перезапуска OpenStore. Если вы уже выбрали пароль, войдите. Если нет, возьмите последнюю ссылку в терминале, где запущен OpenStore.
bad-owner-bracket = В имени не может быть скобки.
bad-password = В пароле должно быть от { $min } до { $max } знаков.
bad-password-differs = Пароли не совпадают. Введите оба ещё раз.

## Your business
setup-business-title = Расскажите о своей компании
setup-business-help = Выберите страну, и мы подставим валюту, часовой пояс и налоги.
field-kind = Что у вас?
field-first-address = Адрес первого магазина
kind-store = Магазин
kind-store-hint = Штрихкоды, весы и склад
kind-service = Ресторан или кафе
kind-service-hint = Столы, меню и кухня
kind-show = Кино или театр
kind-show-hint = Билеты, места и вход
setup-receipt-fold = Логотип, текст и язык чека
setup-to-items = Далее: товары

## Items
setup-items-title = Добавьте товары
setup-items-help = Добавлять и менять товары можно в любое время.
setup-items-yours = Ваши товары
setup-items-first = Первые из ваших товаров
setup-items-open = Открыть каталог
setup-item-name = Товар
setup-item-code = Код на кассе
setup-item-price = Цена
setup-file-title = Из файла
setup-file-help = Файл CSV или Excel с названием и ценой каждого товара, например выгрузка из прежней кассы. Перед сохранением вы увидите, что изменится.
setup-samples-title = Примеры
setup-samples-store = Дюжина продуктов и хозяйственных товаров, часть из них весовые.
setup-samples-service = Короткое меню и зал с восемью столами.
setup-samples-show = Зал, фильм с сеансами на неделю и закуски.
setup-samples-add = Добавить примеры
samples-not-empty = У вас уже есть товары, поэтому примеры не добавлены.
setup-items-skip = Добавить товары позже
setup-to-cashier = Далее: кассир

## First cashier
setup-cashier-title = Кто работает за кассой?
setup-cashier-help = Этот человек входит в кассу с номером { $number } и PIN-кодом и может делать всё. Других, с меньшими правами, можно добавить в разделе «Сотрудники».
setup-cashier-name = Имя в чеках
setup-cashier-pin = PIN-код
setup-cashier-pin-help = цифр: { $min } или больше
bad-first-pin = В PIN-коде должно быть от { $min } до { $max } цифр и ничего больше.
setup-to-till = Далее: касса

## First till
setup-till-title = Что стоит на прилавке?
setup-till-help = Этот компьютер — ваша первая касса. Она продаёт и без устройств, а сканер, работающий как клавиатура, настраивать не нужно.
setup-devices-invalid = Ничего не сохранено. Исправьте отмеченное устройство.
setup-test-print = Напечатать пробный чек
setup-finish = Готово
ready-title = «{ $name }» может начинать работу
ready-help = Вот как сделать первую продажу.
ready-first-sale = Первая продажа
ready-plan-first = Нарисуйте зал, введите мероприятие с ценами и запланируйте сеанс.
ready-screen = Перейдите в терминал, где запущен OpenStore: там открыта касса.
ready-no-screen = OpenStore запущен без терминала, поэтому у кассы нет экрана. Остановите его и запустите в терминале или добавьте кассу на другом компьютере.
ready-sign-on = Введите номер кассира { $number }, PIN-код и сумму наличных в ящике, каждый раз нажимая Enter.
ready-sell-store = Отсканируйте товар или введите его код и нажмите Enter.
ready-sell-service = Введите номер стола, число гостей и блюдо, каждый раз нажимая Enter.
ready-sell-show = Откройте сеанс клавишей Enter, введите число мест и дважды нажмите Enter.
ready-pay = Нажмите +, чтобы увидеть итог, и ещё раз +, чтобы принять наличные без сдачи. F1 покажет все клавиши.
ready-close = В конце дня нажмите F9 и закройте смену: так получится Z-отчёт.
ready-next = Что можно сделать дальше
ready-link-home = Посмотреть продажи за сегодня
ready-link-items = Добавить и изменить товары
ready-link-menu = Изменить меню и столы
ready-link-sessions = Настроить залы, цены и сеансы
ready-link-tills = Добавить кассу или магазин
ready-link-cashiers = Добавить кассиров

## Samples
sample-group-groceries = Продукты
sample-group-produce = Фрукты и овощи
sample-group-household = Хозтовары
sample-group-drinks = Напитки
sample-group-kitchen = Кухня
sample-group-desserts = Десерты
sample-group-snacks = Закуски
sample-bread = Хлеб на закваске
sample-milk = Молоко
sample-towels = Бумажные полотенца
sample-batteries = Батарейки, 4 шт.
sample-bananas = Бананы
sample-apples = Яблоки
sample-tomatoes = Помидоры
sample-eggs = Яйца
sample-rice = Рис
sample-cola = Кола
sample-soap = Мыло
sample-toothpaste = Зубная паста
sample-cappuccino = Капучино
sample-soup = Суп дня
sample-cheesecake = Чизкейк
sample-espresso = Эспрессо
sample-tea = Чай
sample-burger = Бургер
sample-salad = Салат «Цезарь»
sample-croissant = Круассан
sample-popcorn = Попкорн
sample-nachos = Начос
sample-programme = Программка
sample-room = Основной зал
sample-hall = Зал 1
sample-zone = Стандарт
sample-show = Пробный фильм
sample-adult = Взрослый
sample-child = Детский
setup-advice = Пройдите оставшиеся шаги, чтобы на кассе появились товары, налоги и кассир.
