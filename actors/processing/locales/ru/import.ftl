## Import of customers and cards
tab-import = Импорт
import-title = Импорт покупателей и карт
import-file = Файл
import-note = CSV или Excel со столбцом имён, карт, телефонов, адресов почты или подарочных карт. В нём также могут быть компания, адрес, день рождения, баллы, аванс и кредитный лимит. Перед изменениями вы увидите предпросмотр.
import-again = Проверить снова
import-apply = Импортировать
import-programme-title = Программа баллов
import-programme-note = Новые покупатели получат баллы в этой программе. Если опубликована ровно одна, оставьте поле пустым.
import-row = Имя и номер
import-undo-sure = Новые покупатели и карты будут закрыты, их начальные остатки списаны, изменённые — восстановлены. Те, кого с тех пор обслуживали или изменяли, останутся как есть.

## Fields
import-field-name = ФИО
import-field-first-name = Имя
import-field-middle-name = Отчество
import-field-last-name = Фамилия
import-field-card = Карта
import-field-phone = Телефон
import-field-birthday = День рождения
import-field-credit-limit = Кредитный лимит
import-field-wants-offers = Согласие на рассылку
import-field-note = Заметка
import-field-address = Адрес или его часть
import-field-company = Организация
import-field-email = Эл. почта
import-field-gift-card = Подарочная карта
import-field-gift-balance = Остаток подарочной карты
import-field-gift-status = Статус подарочной карты
import-field-gift-disabled = Подарочная карта отключена
import-field-valid-until = Срок подарочной карты
import-field-blocked = Заблокирован
import-field-points = Баллы
import-field-prepaid = Предоплата

## Questions
import-ask-balance = Что в столбце «{ $name }»?
import-ask-programme = В файле есть баллы. К какой программе они относятся?
import-programme = Программа { $number }
import-ask-total = Итоги не совпадают: в файле { $theirs }, а по строкам выходит { $ours }. Проверьте столбцы и все ли строки на месте.
import-take-ours = Продолжить с нашей суммой
import-ask-balances = Покупателей и карт, у которых здесь другой остаток, чем в файле: { $count }. Какие остатки верны?
import-balances-file = Из файла: он новее
import-balances-ours = Наши: ими уже пользовались

## Totals
import-no-total = В файле нет итога. Сверьте нашу сумму с программой, из которой он выгружен.
import-sum-usable = Начальные деньги, которые можно тратить: { $amount }.
import-sum-blocked = Заблокировано: { $amount }.
import-sum-expired = Просрочено: { $amount }.
import-sum-ignored = Не загружается, так как покупатели уже есть: { $amount }.

## Notes. Examples follow each.
import-note-opening-points = Начальные баллы
import-note-balances-ignored = Уже есть в базе, остаток не меняется
import-note-balance-unread = В этом столбце могут быть баллы или деньги; он не читается, пока вы не укажете, что именно
import-note-contact-unread = Эти ячейки пропущены: слишком длинный текст, не адрес почты или не согласие (строка: столбец)
import-note-phone-unread = В этих ячейках нет полного номера телефона, поэтому покупатели загружаются без него (строка: ячейка)
import-note-money-blocked = Начальные деньги на заблокированных картах и счетах; их нельзя тратить до разблокировки
import-note-money-expired = Начальные деньги на просроченных подарочных картах; они сразу списываются
import-note-other-points = Итог баллов в файле не равен сумме строк
import-note-kept = Оставлены как есть, так как после импорта их обслуживали или изменяли ({ $count })

## Refusals
import-bad-balance = { $given } — вне диапазона от 0 до { $max }
import-bad-number = «{ $given }» — не номер карты или телефона; несколько номеров разделяйте точкой с запятой
import-bad-status = по значению «{ $given }» не понять, действует ли подарочная карта: напишите «активна» или «заблокирована» либо пропустите столбец
import-gift-mixed = подарочной карте нужна отдельная строка с одним номером и остатком
import-no-number = в строке нет ни имени, ни карты, ни телефона, ни почты
import-no-number-column = не найден столбец с картами, телефонами, почтой или подарочными картами: переименуйте или сопоставьте его
import-number-twice = { $given } уже есть в строке { $row }
import-too-many-rows = в файле больше { $max } строк: разделите его на части
import-one-programme = для баллов нужна ровно одна опубликованная программа
import-which-programme = в файле есть баллы: укажите номер программы
import-note-shared-contact = Покупатели, перенесённые без телефона или почты, которые есть у другого ({ $count })
import-note-unread-phones = В этих столбцах есть телефоны, которые не читаются, так как могут быть чужими. Чтобы взять их, выберите для столбца «Телефон»
import-note-joined = Строки, которые повторяют покупателя и объединены с ним ({ $count })
import-note-no-programme = Баллы сохраняются, и их можно будет тратить, когда вы настроите бонусную программу (Покупатели → Лояльность).
import-note-balances-held = Часть этих остатков удерживает магазин, с которым нет связи, поэтому они пока выше, чем в файле. Подключите его и внесите изменения ещё раз ({ $count })
import-note-absent = Эти покупатели были в прежнем файле, а в этом их нет; их остатки сохраняются. Если прежняя касса объединила или удалила их, исправьте это на их страницах ({ $count })
import-note-expired-left-out = Срок подарочных карт в этих строках истёк, поэтому они загружаются без денег ({ $count })
import-note-no-person = Пропущены строки без покупателя, например заголовки ({ $count })
import-note-second-email = Эти строки объединены с покупателем, у которого другой адрес почты, поэтому их адрес пропущен ({ $count })
import-note-joined-names = У этих строк и телефон, и адрес почты совпадают с покупателем под другим именем, поэтому они объединены с ним ({ $count })
