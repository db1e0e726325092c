<?xml version="1.0" encoding="UTF-8"?>
<POSLog xmlns="http://www.nrf-arts.org/IXRetail/namespace/" xmlns:os="urn:openstore:poslog:1" MajorVersion="6" MinorVersion="0" FixVersion="0">
	<Transaction os:Shift="1">
		<BusinessUnit>
			<UnitID>12</UnitID>
		</BusinessUnit>
		<WorkstationID>1</WorkstationID>
		<TransactionID>64ec9e02-fa8d-5fa6-9d36-099d143e045a</TransactionID>
		<POSLogDateTime>2026-03-14T09:01:00+03:00</POSLogDateTime>
		<OperatorID>101</OperatorID>
		<CurrencyCode>EUR</CurrencyCode>
		<BusinessDayDate>2026-03-14</BusinessDayDate>
		<ControlTransaction>
			<Shift>1</Shift>
			<TillSOD>
				<StartDateTimestamp>2026-03-14T09:01:00+03:00</StartDateTimestamp>
				<SessionSettle>
					<TenderSummary>
						<Beginning TenderType="Cash">
							<Amount Currency="EUR">1000.00</Amount>
						</Beginning>
					</TenderSummary>
				</SessionSettle>
			</TillSOD>
		</ControlTransaction>
	</Transaction>
	<Transaction os:Shift="1">
		<BusinessUnit>
			<UnitID>12</UnitID>
		</BusinessUnit>
		<WorkstationID>1</WorkstationID>
		<SequenceNumber>9</SequenceNumber>
		<TransactionID>019ceb30-35f2-7789-a367-ccfb582f9812</TransactionID>
		<POSLogDateTime>2026-03-14T10:12:11.250+03:00</POSLogDateTime>
		<OperatorID>101</OperatorID>
		<CurrencyCode>EUR</CurrencyCode>
		<RetailTransaction TransactionStatus="Finished">
			<LineItem>
				<Sale>
					<ItemID>1001</ItemID>
					<Description>Молоко «Ласка» 3,2%</Description>
					<RegularSalesUnitPrice Currency="EUR">89.90</RegularSalesUnitPrice>
					<ExtendedAmount Currency="EUR">239.52</ExtendedAmount>
					<ExtendedDiscountAmount Currency="EUR">30.18</ExtendedDiscountAmount>
					<Quantity UnitOfMeasureCode="EA">3</Quantity>
					<RetailPriceModifier MethodCode="RewardProgram">
						<SequenceNumber>1</SequenceNumber>
						<Amount Action="Subtract" Currency="EUR">20.00</Amount>
					</RetailPriceModifier>
					<RetailPriceModifier MethodCode="GeneralDiscount">
						<SequenceNumber>2</SequenceNumber>
						<Amount Action="Subtract" Currency="EUR">10.01</Amount>
					</RetailPriceModifier>
					<RetailPriceModifier MethodCode="os:Rounding">
						<SequenceNumber>3</SequenceNumber>
						<Amount Action="Subtract" Currency="EUR">0.17</Amount>
					</RetailPriceModifier>
					<Tax TaxType="VAT" TypeCode="Sale">
						<TaxableAmount TaxIncludedInTaxableAmountFlag="true" Currency="EUR">239.52</TaxableAmount>
						<Amount Currency="EUR">21.77</Amount>
						<Percent>10</Percent>
					</Tax>
					<TaxIncludedInPriceFlag>true</TaxIncludedInPriceFlag>
				</Sale>
				<SequenceNumber>1</SequenceNumber>
			</LineItem>
			<LineItem>
				<Sale>
					<ItemID>1005</ItemID>
					<Description>=SUM(A1) Crème brûlée 🍮 寿司</Description>
					<RegularSalesUnitPrice Currency="EUR">120.07</RegularSalesUnitPrice>
					<ExtendedAmount Currency="EUR">226.98</ExtendedAmount>
					<ExtendedDiscountAmount Currency="EUR">13.16</ExtendedDiscountAmount>
					<Quantity UnitOfMeasureCode="EA">2</Quantity>
					<RetailPriceModifier MethodCode="RewardProgram">
						<SequenceNumber>1</SequenceNumber>
						<Amount Action="Subtract" Currency="EUR">13.00</Amount>
					</RetailPriceModifier>
					<RetailPriceModifier MethodCode="os:Rounding">
						<SequenceNumber>2</SequenceNumber>
						<Amount Action="Subtract" Currency="EUR">0.16</Amount>
					</RetailPriceModifier>
					<Tax TaxType="VAT" TypeCode="Sale">
						<TaxableAmount TaxIncludedInTaxableAmountFlag="true" Currency="EUR">226.98</TaxableAmount>
						<Amount Currency="EUR">17.78</Amount>
						<Percent>8.5</Percent>
					</Tax>
					<TaxIncludedInPriceFlag>true</TaxIncludedInPriceFlag>
				</Sale>
				<SequenceNumber>2</SequenceNumber>
			</LineItem>
			<LineItem>
				<Tender TypeCode="Sale" TenderType="Cash">
					<Amount Currency="EUR">500.00</Amount>
					<TenderChange TenderType="Cash">
						<Amount Currency="EUR">33.50</Amount>
					</TenderChange>
				</Tender>
				<SequenceNumber>3</SequenceNumber>
			</LineItem>
			<Total TotalType="TransactionGrandAmount">466.50</Total>
			<Total TotalType="TransactionNetAmount">426.95</Total>
			<Total TotalType="TransactionTaxAmount">39.55</Total>
			<Total TotalType="DiscountAmount">43.34</Total>
			<LoyaltyAccount>
				<CustomerID>7700000000017</CustomerID>
			</LoyaltyAccount>
			<os:IncludedRounding>-0.33</os:IncludedRounding>
			<os:Points Earned="0.00" Burned="33.00"/>
			<os:Fiscal Device="9999078900021660" Number="10" Sign="1773472331"/>
		</RetailTransaction>
		<BusinessDayDate>2026-03-14</BusinessDayDate>
		<EndDateTime>2026-03-14T10:12:11.250+03:00</EndDateTime>
	</Transaction>
	<Transaction os:Shift="1">
		<BusinessUnit>
			<UnitID>12</UnitID>
		</BusinessUnit>
		<WorkstationID>1</WorkstationID>
		<SequenceNumber>5</SequenceNumber>
		<TransactionID>019ceb0f-9fa9-7e3d-99e5-0ccf532e80d4</TransactionID>
		<POSLogDateTime>2026-03-14T09:36:35.625+03:00</POSLogDateTime>
		<OperatorID>101</OperatorID>
		<CurrencyCode>EUR</CurrencyCode>
		<RetailTransaction TransactionStatus="Finished">
			<LineItem>
				<Return>
					<ItemID>1001</ItemID>
					<Description>Молоко «Ласка» 3,2%</Description>
					<RegularSalesUnitPrice Currency="EUR">89.90</RegularSalesUnitPrice>
					<ExtendedAmount Currency="EUR">179.80</ExtendedAmount>
					<Quantity UnitOfMeasureCode="EA">2</Quantity>
					<Tax TaxType="VAT" TypeCode="Refund">
						<TaxableAmount TaxIncludedInTaxableAmountFlag="true" Currency="EUR">179.80</TaxableAmount>
						<Amount Currency="EUR">16.35</Amount>
						<Percent>10</Percent>
					</Tax>
					<TransactionLink>
						<TransactionID>019ceb09-1b34-7008-9c2b-225b565ebf2e</TransactionID>
						<LineItemSequenceNumber>1</LineItemSequenceNumber>
					</TransactionLink>
					<TaxIncludedInPriceFlag>true</TaxIncludedInPriceFlag>
				</Return>
				<SequenceNumber>1</SequenceNumber>
			</LineItem>
			<LineItem>
				<Tender TypeCode="Refund" TenderType="os:Exchange">
					<Amount Currency="EUR">179.80</Amount>
				</Tender>
				<SequenceNumber>2</SequenceNumber>
			</LineItem>
			<Total TotalType="TransactionGrandAmount">-179.80</Total>
			<Total TotalType="TransactionNetAmount">-163.45</Total>
			<Total TotalType="TransactionTaxAmount">-16.35</Total>
			<Total TotalType="DiscountAmount">0.00</Total>
			<TransactionLink ReasonCode="Return">
				<TransactionID>019ceb09-1b34-7008-9c2b-225b565ebf2e</TransactionID>
			</TransactionLink>
			<os:Fiscal Device="9999078900021660" Number="6" Sign="1773470195"/>
		</RetailTransaction>
		<BusinessDayDate>2026-03-14</BusinessDayDate>
		<EndDateTime>2026-03-14T09:36:35.625+03:00</EndDateTime>
	</Transaction>
	<Transaction os:Shift="1">
		<BusinessUnit>
			<UnitID>12</UnitID>
		</BusinessUnit>
		<WorkstationID>1</WorkstationID>
		<TransactionID>13749d28-c6dc-54c8-9210-cafc7516d30d</TransactionID>
		<POSLogDateTime>2026-03-14T09:50:49.875+03:00</POSLogDateTime>
		<OperatorID>101</OperatorID>
		<CurrencyCode>EUR</CurrencyCode>
		<TenderControlTransaction>
			<Shift>1</Shift>
			<TenderLoan TenderType="Cash">
				<Totals>
					<Amount Currency="EUR">500.00</Amount>
					<Reason>Coins &amp; &quot;small&quot; notes</Reason>
				</Totals>
			</TenderLoan>
		</TenderControlTransaction>
	</Transaction>
	<Transaction os:Shift="1">
		<BusinessUnit>
			<UnitID>12</UnitID>
		</BusinessUnit>
		<WorkstationID>1</WorkstationID>
		<TransactionID>95cc2634-dd7b-5127-b5cd-b4582619ee69</TransactionID>
		<POSLogDateTime>2026-03-14T11:37:36.750+03:00</POSLogDateTime>
		<OperatorID>101</OperatorID>
		<CurrencyCode>EUR</CurrencyCode>
		<BusinessDayDate>2026-03-14</BusinessDayDate>
		<ControlTransaction>
			<Shift>1</Shift>
			<TillEOD>
				<StartDateTimestamp>2026-03-14T09:01:00+03:00</StartDateTimestamp>
				<EndDateTimestamp>2026-03-14T11:37:36.750+03:00</EndDateTimestamp>
				<SessionSettle>
					<TransactionCount>17</TransactionCount>
					<TotalTaxAmount Currency="EUR">995.95</TotalTaxAmount>
					<GrossPositiveAmount Currency="EUR">8267.84</GrossPositiveAmount>
					<GrossNegativeAmount Currency="EUR">458.38</GrossNegativeAmount>
					<TenderSummary>
						<Beginning TenderType="Cash">
							<Amount Currency="EUR">1000.00</Amount>
						</Beginning>
					</TenderSummary>
					<TenderSummary>
						<Sales TenderType="Cash">
							<Amount Currency="EUR">6221.50</Amount>
						</Sales>
					</TenderSummary>
					<TenderSummary>
						<Returns TenderType="Cash">
							<Amount Currency="EUR">278.58</Amount>
						</Returns>
					</TenderSummary>
					<TenderSummary>
						<Sales TenderType="CreditDebit">
							<Amount Currency="EUR">1257.14</Amount>
						</Sales>
					</TenderSummary>
					<TenderSummary>
						<Returns TenderType="CreditDebit">
							<Amount Currency="EUR">0.00</Amount>
						</Returns>
					</TenderSummary>
					<TenderSummary>
						<Sales TenderType="GiftCard">
							<Amount Currency="EUR">35.00</Amount>
						</Sales>
					</TenderSummary>
					<TenderSummary>
						<Returns TenderType="GiftCard">
							<Amount Currency="EUR">0.00</Amount>
						</Returns>
					</TenderSummary>
					<TenderSummary>
						<Sales TenderType="Mobile">
							<Amount Currency="EUR">574.40</Amount>
						</Sales>
					</TenderSummary>
					<TenderSummary>
						<Returns TenderType="Mobile">
							<Amount Currency="EUR">0.00</Amount>
						</Returns>
					</TenderSummary>
					<TenderSummary>
						<Sales TenderType="os:Exchange">
							<Amount Currency="EUR">179.80</Amount>
						</Sales>
					</TenderSummary>
					<TenderSummary>
						<Returns TenderType="os:Exchange">
							<Amount Currency="EUR">179.80</Amount>
						</Returns>
					</TenderSummary>
					<TenderSummary>
						<PaidIn TenderType="Cash">
							<Amount Currency="EUR">500.00</Amount>
						</PaidIn>
					</TenderSummary>
					<TenderSummary>
						<PaidOut TenderType="Cash">
							<Amount Currency="EUR">1220.49</Amount>
						</PaidOut>
					</TenderSummary>
					<TenderSummary>
						<Ending TenderType="Cash">
							<Amount Currency="EUR">6221.93</Amount>
						</Ending>
					</TenderSummary>
					<TenderSummary>
						<Short TenderType="Cash">
							<Amount Currency="EUR">0.50</Amount>
						</Short>
					</TenderSummary>
				</SessionSettle>
			</TillEOD>
		</ControlTransaction>
	</Transaction>
</POSLog>
