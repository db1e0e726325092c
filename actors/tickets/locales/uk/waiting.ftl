## The guest's pages and mail
waiting-title = Список очікування
waiting-help = Коли звільняться місця й надійде ваша черга, ми притримаємо їх на строк до { $minutes } хв і надішлемо посилання для оплати. Місця можуть бути не поруч. Запис безплатний.
waiting-email = Електронна пошта
waiting-join = Записатися до списку очікування
waiting-leave = Вийти зі списку очікування
waiting-leave-sure = Ви втратите чергу й притримані для вас місця.
waiting-to-session = Повернутися до сеансу
waiting-place = Ваш номер у черзі: { $place }. Ми напишемо, коли звільняться місця.
waiting-offered = Ми притримали для вас місця. Щоб оплатити їх, відкрийте посилання в нашому листі.
waiting-bought = Ви купили квитки. Вони в нашому листі.
waiting-missed = Притримані місця не було оплачено вчасно. Можна записатися знову.
waiting-left = Вас більше немає у списку очікування.
waiting-closed = Список очікування на цей сеанс закрито.
waiting-gone = Цього списку очікування більше немає: сеанс минув або його скасовано.
waiting-seats-are-free = Такі квитки зараз є в продажу. Поверніться до сеансу, щоб купити їх.
waiting-already-listed = Цю адресу вже записано. Щоб змінити квитки, вийдіть за посиланням із нашого листа й запишіться знову.
waiting-line-full = Список очікування заповнено.
waiting-too-often = Сьогодні від вас було забагато записів. Спробуйте завтра.
waiting-mail-subject = Ви у списку очікування: { $name }
waiting-mail-link = Дізнатися свою чергу або вийти зі списку:

## The staff's page
waiting-staff-help = Звільнені місця пропонуються поштою першому в черзі, кому вони підходять. Після сеансу список видаляється.
waiting-nobody = Ніхто не чекає.
waiting-remove = Прибрати зі списку
waiting-remove-note = Притримані для них місця перейдуть наступним у черзі. Листа про це не буде.
waiting-state-waiting = Чекає
waiting-state-offered = Місця запропоновано
waiting-state-bought = Квитки куплено
waiting-state-missed = Пропозиція минула
waiting-state-left = Більше не чекає
column-still-waiting = Чекають
column-joined-in-all = Усього записалося
column-joined-at = Час запису
column-waiting-state = Стан
