right-ManageBusiness = керування компанією
