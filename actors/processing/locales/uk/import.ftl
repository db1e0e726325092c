## Import of customers and cards
tab-import = Імпорт
import-title = Імпорт покупців і карток
import-file = Файл
import-note = CSV або Excel зі стовпцем імен, карток, телефонів, адрес пошти чи подарункових карток. У ньому також можуть бути компанія, адреса, день народження, бали, аванс і кредитний ліміт. Перед змінами ви побачите попередній перегляд.
import-again = Перевірити знову
import-apply = Імпортувати
import-programme-title = Програма балів
import-programme-note = Нові покупці отримають бали в цій програмі. Якщо опубліковано рівно одну, залиште поле порожнім.
import-row = Ім’я та номер
import-undo-sure = Нових покупців і картки буде закрито, їхні початкові залишки списано, змінених — відновлено. Ті, кого відтоді обслуговували або змінювали, залишаться як є.

## Fields
import-field-name = ПІБ
import-field-first-name = Ім’я
import-field-middle-name = По батькові
import-field-last-name = Прізвище
import-field-card = Картка
import-field-phone = Телефон
import-field-birthday = День народження
import-field-credit-limit = Кредитний ліміт
import-field-wants-offers = Згода на розсилку
import-field-note = Нотатка
import-field-address = Адреса або її частина
import-field-company = Організація
import-field-email = Ел. пошта
import-field-gift-card = Подарункова картка
import-field-gift-balance = Залишок подарункової картки
import-field-gift-status = Статус подарункової картки
import-field-gift-disabled = Подарункову картку вимкнено
import-field-valid-until = Строк подарункової картки
import-field-blocked = Заблоковано
import-field-points = Бали
import-field-prepaid = Передоплата

## Questions
import-ask-balance = Що у стовпці «{ $name }»?
import-ask-programme = У файлі є бали. До якої програми вони належать?
import-programme = Програма { $number }
import-ask-total = Підсумки не збігаються: у файлі { $theirs }, а за рядками виходить { $ours }. Перевірте стовпці та чи всі рядки на місці.
import-take-ours = Продовжити з нашою сумою
import-ask-balances = Покупців і карток, у яких тут інший залишок, ніж у файлі: { $count }. Які залишки правильні?
import-balances-file = З файлу: він новіший
import-balances-ours = Наші: ними вже користувалися

## Totals
import-no-total = У файлі немає підсумку. Звірте нашу суму з програмою, з якої його вивантажено.
import-sum-usable = Початкові гроші, які можна витрачати: { $amount }.
import-sum-blocked = Заблоковано: { $amount }.
import-sum-expired = Прострочено: { $amount }.
import-sum-ignored = Не завантажується, бо покупці вже є: { $amount }.

## Notes. Examples follow each.
import-note-opening-points = Початкові бали
import-note-balances-ignored = Уже є в базі, залишок не змінюється
import-note-balance-unread = У цьому стовпці можуть бути бали або гроші; його не буде прочитано, доки ви не вкажете, що саме
import-note-contact-unread = Ці клітинки пропущено: задовгий текст, не адреса пошти або не згода (рядок: стовпець)
import-note-phone-unread = У цих клітинках немає повного номера телефону, тому покупці завантажуються без нього (рядок: клітинка)
import-note-money-blocked = Початкові гроші на заблокованих картках і рахунках; їх не можна витрачати до розблокування
import-note-money-expired = Початкові гроші на прострочених подарункових картках; їх одразу буде списано
import-note-other-points = Підсумок балів у файлі не дорівнює сумі рядків
import-note-kept = Залишено як є, бо після імпорту їх обслуговували або змінювали ({ $count })

## Refusals
import-bad-balance = { $given } — поза межами від 0 до { $max }
import-bad-number = «{ $given }» — не номер картки чи телефону; кілька номерів розділяйте крапкою з комою
import-bad-status = зі значення «{ $given }» не зрозуміло, чи діє подарункова картка: напишіть «активна» або «заблокована» чи пропустіть стовпець
import-gift-mixed = подарунковій картці потрібен окремий рядок з одним номером і залишком
import-no-number = у рядку немає ні імені, ні картки, ні телефону, ні пошти
import-no-number-column = не знайдено стовпця з картками, телефонами, поштою або подарунковими картками: перейменуйте або зіставте його
import-number-twice = { $given } уже є в рядку { $row }
import-too-many-rows = у файлі понад { $max } рядків: розділіть його на частини
import-one-programme = для балів потрібна рівно одна опублікована програма
import-which-programme = у файлі є бали: укажіть номер програми
import-note-shared-contact = Покупці, перенесені без телефону чи пошти, які має хтось інший ({ $count })
import-note-unread-phones = У цих стовпцях є телефони, які не читаються, бо можуть бути чужими. Щоб узяти їх, виберіть для стовпця «Телефон»
import-note-joined = Рядки, що повторюють покупця й об’єднані з ним ({ $count })
import-note-no-programme = Бали зберігаються, і їх можна буде витрачати, коли ви налаштуєте бонусну програму (Покупці → Лояльність).
import-note-balances-held = Частину цих залишків утримує магазин, з яким немає зв’язку, тому вони поки вищі, ніж у файлі. Підключіть його та внесіть зміни ще раз ({ $count })
import-note-absent = Ці покупці були в попередньому файлі, а в цьому їх немає; їхні залишки зберігаються. Якщо попередня каса об’єднала або видалила їх, виправте це на їхніх сторінках ({ $count })
import-note-expired-left-out = Термін подарункових карток у цих рядках минув, тому вони завантажуються без грошей ({ $count })
import-note-no-person = Пропущено рядки без покупця, наприклад заголовки ({ $count })
import-note-second-email = Ці рядки об’єднано з покупцем, який має іншу адресу пошти, тому їхню адресу пропущено ({ $count })
import-note-joined-names = У цих рядків і телефон, і адреса пошти збігаються з покупцем під іншим іменем, тому їх об’єднано з ним ({ $count })
