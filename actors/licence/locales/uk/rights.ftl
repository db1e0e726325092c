right-ManageLicence = керування ліцензією
right-FreeSeats = звільнення місць ліцензії
