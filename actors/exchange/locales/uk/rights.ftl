right-OperateExchange = керування обміном
right-ConnectSystems = підключати інші системи
