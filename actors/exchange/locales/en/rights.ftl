right-OperateExchange = operate the exchange
