right-OperateScales = работа с весами
