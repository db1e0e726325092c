## The guest's pages and mail
waiting-title = Лист ожидания
waiting-help = Когда освободятся места и подойдёт ваша очередь, мы придержим их на срок до { $minutes } мин и пришлём ссылку для оплаты. Места могут быть не рядом. Запись бесплатна.
waiting-email = Электронная почта
waiting-join = Записаться в лист ожидания
waiting-leave = Выйти из листа ожидания
waiting-leave-sure = Вы потеряете очередь и придержанные для вас места.
waiting-to-session = Вернуться к сеансу
waiting-place = Ваш номер в очереди: { $place }. Мы напишем, когда освободятся места.
waiting-offered = Мы придержали для вас места. Чтобы оплатить их, откройте ссылку в нашем письме.
waiting-bought = Вы купили билеты. Они в нашем письме.
waiting-missed = Придержанные места не были оплачены вовремя. Можно записаться снова.
waiting-left = Вас больше нет в листе ожидания.
waiting-closed = Лист ожидания на этот сеанс закрыт.
waiting-gone = Этого листа ожидания больше нет: сеанс прошёл или отменён.
waiting-seats-are-free = Такие билеты сейчас есть в продаже. Вернитесь к сеансу, чтобы купить их.
waiting-already-listed = Этот адрес уже записан. Чтобы изменить билеты, выйдите по ссылке из нашего письма и запишитесь снова.
waiting-line-full = Лист ожидания заполнен.
waiting-too-often = Сегодня от вас было слишком много записей. Попробуйте завтра.
waiting-mail-subject = Вы в листе ожидания: { $name }
waiting-mail-link = Узнать свою очередь или выйти из листа ожидания:

## The staff's page
waiting-staff-help = Освободившиеся места предлагаются по почте первому в очереди, кому они подходят. После сеанса лист удаляется.
waiting-nobody = Никто не ждёт.
waiting-remove = Убрать из листа
waiting-remove-note = Придержанные для них места перейдут следующим в очереди. Письма об этом не будет.
waiting-state-waiting = Ждёт
waiting-state-offered = Места предложены
waiting-state-bought = Билеты куплены
waiting-state-missed = Предложение истекло
waiting-state-left = Больше не ждёт
column-still-waiting = Ждут
column-joined-in-all = Всего записалось
column-joined-at = Время записи
column-waiting-state = Состояние
