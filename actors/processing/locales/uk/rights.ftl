right-ChangeAccounts = зміна рахунків
right-UseAccounts = оплата з рахунків
