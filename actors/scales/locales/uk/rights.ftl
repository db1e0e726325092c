right-OperateScales = робота з вагами
