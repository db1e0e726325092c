right-MailReceipts = надсилання чеків поштою
