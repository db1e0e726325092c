## Reports
sales-title = Ticket sales
sales-report = Report
report-tickets-session = By session
report-tickets-tariff = By tariff
report-tickets-till = By till
report-tickets-box-office = Box-office export
report-tickets-incidents = Incidents
about-tickets-session = This report goes by the day of the session, so choose later days to see advance sales. The other reports go by the day of the sale.
sales-none = Nothing in this period.
bad-report-size = The report has more than { $max } rows: choose a shorter period.
