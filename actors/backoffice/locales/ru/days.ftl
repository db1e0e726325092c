## Операционные дни магазина
days-menu = Операционные дни
days-note = День закрывают, когда на кассах закрыты смены. Выключенная касса или касса без связи этому не мешает: её чеки придут позже, попадут в свой день и будут показаны здесь как исправление.
days-close = Закрыть день
days-close-sure = Закрытый день нельзя открыть снова. Закрыть?
days-tills-unknown = Состояние касс неизвестно: повторите чуть позже.
days-all-closed = Все дни закрыты.
days-done = Операционный день { $day } закрыт.
days-closed-already = Операционный день { $day } уже закрыт.
days-not-begun = Операционный день { $day } ещё не начался.
days-long-ago = { $given } — это больше двадцати лет назад: проверьте год.
days-shift-open = На кассе { $till } открыта смена за { $day }: сначала закройте её там или выключите кассу.
days-till-sending = Касса { $till } ещё передаёт свои чеки: повторите чуть позже.
days-caption = Закрытые дни, сначала новые
days-empty = Ещё ни один день не закрыт.
days-closed = Закрыт
days-closed-by = Кто закрыл
days-tills-reported = Данные касс
days-all-tills = все
days-without-tills = нет от касс: { $tills }
days-net = Выручка при закрытии
days-corrected-by = Исправление

## Что пришло после закрытия дня
corrections-caption = Исправления закрытых дней
corrections-empty = Исправлений нет.
corrections-at-closing = При закрытии
days-reported = данные были
days-not-reported = данных не было
corrections-receipts-then = Чеков было
corrections-receipts-now = Чеков стало
corrections-net-then = Выручка была
corrections-net-now = Выручка стала
corrections-difference = Разница
