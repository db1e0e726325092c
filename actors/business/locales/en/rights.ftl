right-ManageBusiness = manage the business
