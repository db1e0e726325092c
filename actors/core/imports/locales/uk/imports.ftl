## Where an import stands
import-none = Зараз нічого не завантажується.
import-checking = { $name }: перевірено рядків: { $rows }
import-saving = { $name }: збережено рядків: { $changed }
import-asking = Щодо файлу { $name } є запитання. Нічого не змінено.
import-previewed = { $name }: нових: { $new }, зміниться: { $updated }, без змін: { $unchanged }. Поки нічого не збережено.
import-done = Файл { $name } завантажено: додано або змінено: { $changed }, без змін: { $unchanged }.
import-undone = Завантаження файлу { $name } скасовано: відновлено або видалено: { $changed }.
import-left-out = Пропущено рядків із помилками: { $bad }.
import-refused = Файл { $name } не завантажено: рядків із помилками: { $bad } з { $rows }. Нічого не змінено.
import-failed = { $name }: нічого не змінено.
import-stopped = { $name }: завантаження зупинено, збережено рядків: { $changed }.
import-interrupted = Завантаження { $name } або його скасування було перервано, і воно могло виконатися частково. Продовжити чи скасувати його не можна. Перевірте дані, потім завантажте файл ще раз, щоб завершити завантаження, або виправте дані вручну.
import-more = І ще { $n }.
import-line = Рядок { $number }

## The page
import-discard = Скасувати
import-skip-these = Пропустити рядки з помилками
import-skip-bad = Пропустити рядки з помилками й завантажити решту
import-undo = Скасувати завантаження файлу { $name }
import-undo-sure = Додане файлом буде видалено, а змінене відновлено. Пізніші правки збережуться.
import-recheck = Перевірити знову
import-options = Кодування, аркуш і рядки з помилками
import-options-note = Ваш вибір буде збережено для наступного такого файлу.
import-encoding = Кодування
import-sheet = Аркуш
import-notes = На що звернути увагу
import-remarks = Як прочитано файл
import-meanings = Що означає кожен стовпець
import-file-rows = Перші рядки файлу
import-column-meaning = Значення стовпця { $name }
import-ignore = Не читати
import-source = Прочитано як
import-system = Вивантаження з
import-used = Прочитані стовпці
import-ignored = Пропущені стовпці
import-line-questions = Рядки, щодо яких потрібне рішення
import-in-file = У файлі
import-what-to-do = Що зробити
import-choose-answer = Виберіть…
import-new = Нові
import-updated = Змінені
import-row = Назва та код
import-other-fields = Інші поля

## Totals
import-totals = Підсумки
import-total-in-file = Підсумок у файлі
import-total-ours = Наш підсумок
import-difference = Різниця
import-totals-agree = Підсумки збігаються.
import-totals-accepted = Підсумки не збігаються, в облік піде наш підсумок.
import-no-total = У файлі немає підсумку. Звірте наш підсумок із документом або звітом, з якого його отримано.
import-note-guessed-encoding = У файлі не вказано кодування. Якщо цей текст має неправильний вигляд, виберіть нижче інше кодування або збережіть файл як «CSV UTF-8»

## Questions and notes. Examples follow each note.
import-which-column = У якому стовпці «{ $field }»?
import-which-sheet = Таблиця є на кількох аркушах. Який із них читати?
import-no-column = Ні, продовжити без нього
import-note-remembered = Стовпці прочитано так, як ви вибрали раніше
import-note-rival-columns = Використовується стовпець «{ $about }», а не
import-note-other-sheets = Інші аркуші не прочитано; щоб завантажити аркуш, укажіть його назву ({ $count })

## Refusals
import-gone = цей файл уже застосовано чи замінено, або час очікування минув: завантажте його знову
import-stale = дані змінилися після показу: перегляньте ще раз і тоді застосуйте
import-no-undo = скасовувати нічого: скасувати можна лише застосоване завантаження і лише один раз
import-not-flag = параметр `{ $name }` має бути true або false
import-unknown-parameter = невідомий параметр `{ $name }`, дозволені: { $known }
import-bad-answer = відповідь «{ $given }» повинна мати вигляд КЛЮЧ=ЗНАЧЕННЯ
import-many-choices = дозволено не більше { $max } вибраних стовпців і відповідей, кожна не довша за { $max } байтів
bad-map = «{ $given }» повинно мати вигляд СТОВПЕЦЬ=ПОЛЕ з одним із полів: { $known }

## Uploads and long steps
import-busy = Уже завантажується файл { $file }: дочекайтеся завершення.
import-broken-off = Надсилання файлу перервалося: { $why }.
import-too-large = Файл більший за { $limit } МіБ: розділіть його.
import-empty = Файл порожній.
import-no-preview = Цей файл відхилено, уже застосовано, замінено іншим або він чекав надто довго. Завантажте його знову.
import-storage-failed = Збій сховища: { $why }
import-step-broken-off = Завантаження перервалося: завантажте файл знову.

## Columns that are missing
import-suspect-column = Жоден заголовок не розпізнано як «{ $field }». Це один із цих стовпців?
import-lacks-column = Схоже, у файлі немає стовпця «{ $field }». Якщо він є, виберіть це значення над ним.
