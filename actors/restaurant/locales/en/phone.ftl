phone-allergy = Allergy
phone-total = Total
phone-cash-up = My cash-up
phone-again = once more
