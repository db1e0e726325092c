right-MailReceipts = mail receipts
