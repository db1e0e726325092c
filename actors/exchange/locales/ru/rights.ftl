right-OperateExchange = управление обменом
right-ConnectSystems = подключать другие системы
