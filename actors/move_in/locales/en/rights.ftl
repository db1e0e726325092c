right-MoveIn = move in from another till
