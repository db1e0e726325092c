## The reports at the head office
chain-sales-title = All restaurants
column-store = Restaurant
column-table-waiter = Whose table
report-chain-waiter = { report-restaurant-waiter }
report-chain-table = { report-restaurant-table }
report-chain-hour = { report-restaurant-hour }
report-chain-day = { report-restaurant-day }
report-chain-dish = { report-restaurant-dish }
report-chain-incidents = { report-restaurant-incidents }
report-chain-modifier = { report-restaurant-modifier }
report-chain-losses = { report-restaurant-losses }
report-chain-cash-up = { report-restaurant-cash-up }
about-chain-dish = { about-restaurant-dish }
about-chain-modifier = { about-restaurant-modifier }
about-chain-losses = { about-restaurant-losses }
about-chain-cash-up = { about-restaurant-cash-up }
