right-ViewOverview = перегляд зведення
right-CloseDays = закриття операційних днів
