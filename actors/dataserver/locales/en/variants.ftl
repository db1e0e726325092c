## Fields of an item
item-facets = Brand, tags and variant
item-brand = Brand
item-tags = Tags
item-tags-help = Separate them by commas or lines. Lists and promotions can select items by tag.
item-variant-of = Code of its product
item-variant-of-help = Items with the same code here are variants of one product.
item-base-name = Name of its product
item-variant-options = Options
item-variant-options-help = Up to three, one on each line, such as “Size: M”.
bad-no-product = it is needed for an item that has options or the name of a product
bad-option-text = “{ $given }” is not an option such as “Size: M”
bad-option-twice = “{ $given }” is there twice
bad-bar = “{ $given }” must not contain a vertical bar
bad-tag = the tag “{ $given }” must not contain a comma, a semicolon or a vertical bar

## Lists and pickers
catalogue-brand = Brand
catalogue-tag = Tag
catalogue-product = Product
product-size = Product, variants: { $count }
brand-size = Brand, items: { $count }
tag-size = Tag, items: { $count }
products-menu = Products with variants
products-none-yet = There are none yet. A product that comes in sizes or colours has an item for each of them.
product-add = Add a product
product-unknown = No item of the catalogue is a variant of this product.
product-too-large = This product has more than { $max } variants. Work with them in the list of items.
product-all-variants = All variants
product-as-items = Show in the list of items
product-recode = Change the code
product-recode-note = Its { $count } variants keep their own codes, barcodes and stock. Reports, promotions and quick keys follow.
product-new-code = New code
product-variant = Variant

## The form of a product
product-new = New product
product-heading = Product
product-code = Code
product-code-help = A cashier who types it is asked for the variant.
product-name = Name
product-price = Price
product-price-help = Every variant without a price of its own has this one. The form shows the commonest price here.
product-option = Option { $number }
product-option-name = Name
product-usual-option1 = Size
product-usual-option2 = Colour
product-new-values = Values to add
product-new-values-help = Such as “S, M, L”. Use semicolons if the values have commas: “7; 7,5; 8”.
product-variants = Variants
product-variants-help = Each combination with a new value gets a row, and an empty code is made for you. Clear a whole row to remove its variant.
variant-code = Code
variant-barcodes = Barcodes
variant-price = Own price
product-fill = Fill the table
product-there-already = There is a product with the code { $code } already.
product-save-again = Press Save again to confirm.
variants-removed = These variants are no longer in the table and will be removed ({ $count }): { $names }. Stock stays under their old codes. Reports no longer count their sales with this product.
variant-code-taken = The code { $code } belongs to “{ $name }”. Choose another, or make that item a variant on its own page.
variant-unusable = “{ $name }” cannot be saved: { $why }
bad-no-variants = the product has no variants yet: add the values of an option
bad-many-variants = a product may have at most { $max } variants
bad-unnamed-option = the option with the value “{ $given }” has no name
bad-no-value = row { $row } has no value for “{ $option }”
bad-variant-twice = row { $row } has the same values as an earlier row
bad-variant-code-twice = row { $row } has the code { $given } of an earlier row
bad-variant-price = “{ $given }” in row { $row } is not a price

## Imports
import-field-brand = { item-brand }
import-field-tags = { item-tags }
import-field-variant-of = { item-variant-of }
import-field-base-name = { item-base-name }
import-field-variant-options = { item-variant-options }
import-field-option-name = Name of an option
import-field-option-value = Value of an option
import-note-label-cut = Values in "{ $field }" were too long or too many, and were shortened ({ $count })

## Changing a product
product-change = Edit product
product-barcodes = Make missing barcodes
variant-barcode-shared = { $code } gets a barcode that { $other } has too, so tills will ask which is meant.
variant-new-price = The variants have different prices, and the new { $code } will cost { $price }.
