phone-allergy = Аллергия
phone-total = Итого
phone-cash-up = Мой отчёт
phone-again = ещё раз
