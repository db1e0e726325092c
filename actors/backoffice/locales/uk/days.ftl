## Операційні дні магазину
days-menu = Операційні дні
days-note = День закривають, коли на касах закрито зміни. Вимкнена каса або каса без зв’язку цьому не заважає: її чеки надійдуть пізніше, потраплять до свого дня й будуть показані тут як виправлення.
days-close = Закрити день
days-close-sure = Закритий день не можна відкрити знову. Закрити?
days-tills-unknown = Стан кас невідомий: повторіть трохи згодом.
days-all-closed = Усі дні закрито.
days-done = Операційний день { $day } закрито.
days-closed-already = Операційний день { $day } уже закрито.
days-not-begun = Операційний день { $day } ще не почався.
days-long-ago = { $given } — це понад двадцять років тому: перевірте рік.
days-shift-open = На касі { $till } відкрито зміну за { $day }: спершу закрийте її там або вимкніть касу.
days-till-sending = Каса { $till } ще передає свої чеки: повторіть трохи згодом.
days-caption = Закриті дні, спочатку нові
days-empty = Ще жодного дня не закрито.
days-closed = Закрито
days-closed-by = Хто закрив
days-tills-reported = Дані кас
days-all-tills = усі
days-without-tills = немає від кас: { $tills }
days-net = Виторг на момент закриття
days-corrected-by = Виправлення

## Що надійшло після закриття дня
corrections-caption = Виправлення закритих днів
corrections-empty = Виправлень немає.
corrections-at-closing = На момент закриття
days-reported = дані були
days-not-reported = даних не було
corrections-receipts-then = Чеків було
corrections-receipts-now = Чеків стало
corrections-net-then = Виторг був
corrections-net-now = Виторг став
corrections-difference = Різниця
