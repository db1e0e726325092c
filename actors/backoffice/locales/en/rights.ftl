right-ViewOverview = view the overview
right-CloseDays = close business days
