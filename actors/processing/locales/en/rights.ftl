right-ChangeAccounts = change accounts
right-UseAccounts = pay with accounts
