phone-allergy = Алергія
phone-total = Разом
phone-cash-up = Мій звіт
phone-again = ще раз
