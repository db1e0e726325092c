interface-title = Interface for programs
interface-about = Programs send a token in the header “Authorization: Bearer …”. The description for generating clients:
interface-operations = Requests
interface-schemas = Data (* marks a required field)
interface-right = Right
interface-note = Note
interface-body = Body
