right-ManageBusiness = управление компанией
