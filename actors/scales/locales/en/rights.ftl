right-OperateScales = operate scales
