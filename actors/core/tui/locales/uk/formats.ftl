age-seconds = { $n } с
age-minutes = { $n } хв
age-hours = { $n } год
age-days = { $n } дн
