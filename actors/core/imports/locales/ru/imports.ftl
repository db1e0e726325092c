## Where an import stands
import-none = Сейчас ничего не загружается.
import-checking = { $name }: проверено строк: { $rows }
import-saving = { $name }: сохранено строк: { $changed }
import-asking = По файлу { $name } есть вопрос. Ничего не изменено.
import-previewed = { $name }: новых: { $new }, изменится: { $updated }, без изменений: { $unchanged }. Пока ничего не сохранено.
import-done = Файл { $name } загружен: добавлено или изменено: { $changed }, без изменений: { $unchanged }.
import-undone = Загрузка файла { $name } отменена: восстановлено или удалено: { $changed }.
import-left-out = Пропущено строк с ошибками: { $bad }.
import-refused = Файл { $name } не загружен: строк с ошибками: { $bad } из { $rows }. Ничего не изменено.
import-failed = { $name }: ничего не изменено.
import-stopped = { $name }: загрузка остановлена, сохранено строк: { $changed }.
import-interrupted = Загрузка { $name } или её отмена была прервана и могла выполниться частично. Продолжить или отменить её нельзя. Проверьте данные, затем загрузите файл ещё раз, чтобы завершить загрузку, или исправьте данные вручную.
import-more = И ещё { $n }.
import-line = Строка { $number }

## The page
import-discard = Отмена
import-skip-these = Пропустить строки с ошибками
import-skip-bad = Пропустить строки с ошибками и загрузить остальные
import-undo = Отменить загрузку файла { $name }
import-undo-sure = Добавленное файлом будет удалено, а изменённое восстановлено. Более поздние правки сохранятся.
import-recheck = Проверить снова
import-options = Кодировка, лист и строки с ошибками
import-options-note = Ваш выбор запомнится для следующего такого файла.
import-encoding = Кодировка
import-sheet = Лист
import-notes = На что обратить внимание
import-remarks = Как прочитан файл
import-meanings = Что означает каждый столбец
import-file-rows = Первые строки файла
import-column-meaning = Значение столбца { $name }
import-ignore = Не читать
import-source = Прочитан как
import-system = Выгрузка из
import-used = Прочитанные столбцы
import-ignored = Пропущенные столбцы
import-line-questions = Строки, по которым нужно решение
import-in-file = В файле
import-what-to-do = Что сделать
import-choose-answer = Выберите…
import-new = Новые
import-updated = Изменённые
import-row = Название и код
import-other-fields = Другие поля

## Totals
import-totals = Итоги
import-total-in-file = Итог в файле
import-total-ours = Наш итог
import-difference = Разница
import-totals-agree = Итоги совпадают.
import-totals-accepted = Итоги не совпадают, в учёт пойдёт наш итог.
import-no-total = В файле нет итога. Сверьте наш итог с документом или отчётом, из которого он получен.
import-note-guessed-encoding = В файле не указана кодировка. Если этот текст выглядит неверно, выберите ниже другую кодировку или сохраните файл как «CSV UTF-8»

## Questions and notes. Examples follow each note.
import-which-column = В каком столбце «{ $field }»?
import-which-sheet = Таблица есть на нескольких листах. Какой из них читать?
import-no-column = Нет, продолжить без него
import-note-remembered = Столбцы прочитаны так, как вы выбрали раньше
import-note-rival-columns = Используется столбец «{ $about }», а не
import-note-other-sheets = Другие листы не прочитаны; чтобы загрузить лист, укажите его название ({ $count })

## Refusals
import-gone = этот файл уже применён или заменён, либо время ожидания вышло: загрузите его снова
import-stale = данные изменились после показа: посмотрите ещё раз и затем примените
import-no-undo = отменять нечего: отменить можно только применённую загрузку и только один раз
import-not-flag = параметр `{ $name }` должен быть true или false
import-unknown-parameter = неизвестный параметр `{ $name }`, допустимы: { $known }
import-bad-answer = ответ «{ $given }» должен иметь вид КЛЮЧ=ЗНАЧЕНИЕ
import-many-choices = допускается не больше { $max } выбранных столбцов и ответов, каждый не длиннее { $max } байт
bad-map = «{ $given }» должно иметь вид СТОЛБЕЦ=ПОЛЕ с одним из полей: { $known }

## Uploads and long steps
import-busy = Уже загружается файл { $file }: дождитесь окончания.
import-broken-off = Отправка файла прервалась: { $why }.
import-too-large = Файл больше { $limit } МиБ: разделите его.
import-empty = Файл пустой.
import-no-preview = Этот файл отклонён, уже применён, заменён другим или ждал слишком долго. Загрузите его снова.
import-storage-failed = Сбой хранилища: { $why }
import-step-broken-off = Загрузка прервалась: загрузите файл снова.

## Columns that are missing
import-suspect-column = Ни один заголовок не опознан как «{ $field }». Это один из этих столбцов?
import-lacks-column = Похоже, в файле нет столбца «{ $field }». Если он есть, выберите это значение над ним.
