## Reports
sales-title = Продажі квитків
sales-report = Звіт
report-tickets-session = За сеансами
report-tickets-tariff = За тарифами
report-tickets-till = За касами
report-tickets-box-office = Вивантаження касових зборів
report-tickets-incidents = Інциденти
about-tickets-session = Цей звіт складається за днем сеансу, тому для попередніх продажів виберіть пізніші дні. Інші звіти складаються за днем продажу.
sales-none = За цей період нічого немає.
bad-report-size = У звіті понад { $max } рядків: оберіть коротший період.
