right-OperateExchange = управление обменом
