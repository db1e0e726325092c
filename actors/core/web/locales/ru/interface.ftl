interface-title = Интерфейс для программ
interface-about = Программы передают токен в заголовке «Authorization: Bearer …». Описание для генерации клиентов:
interface-operations = Запросы
interface-schemas = Данные (* — обязательное поле)
interface-right = Право
interface-note = Примечание
interface-body = Тело
