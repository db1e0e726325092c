# Machine-translated. No speaker of French has checked it.
label-per-piece = l'unité
label-per-unit = par { $unit }
label-plus-deposit = consigne en sus
