right-OperateExchange = operate the exchange
right-ConnectSystems = connect other systems
