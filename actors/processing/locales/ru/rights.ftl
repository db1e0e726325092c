right-ChangeAccounts = изменение счетов
right-UseAccounts = оплата со счетов
