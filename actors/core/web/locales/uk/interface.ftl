interface-title = Інтерфейс для програм
interface-about = Програми передають токен у заголовку «Authorization: Bearer …». Опис для генерації клієнтів:
interface-operations = Запити
interface-schemas = Дані (* — обов’язкове поле)
interface-right = Право
interface-note = Примітка
interface-body = Тіло
