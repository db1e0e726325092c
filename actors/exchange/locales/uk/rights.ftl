right-OperateExchange = керування обміном
