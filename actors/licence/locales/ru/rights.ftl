right-ManageLicence = управление лицензией
right-FreeSeats = освобождение мест лицензии
