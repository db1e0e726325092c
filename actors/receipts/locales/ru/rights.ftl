right-MailReceipts = отправка чеков по почте
