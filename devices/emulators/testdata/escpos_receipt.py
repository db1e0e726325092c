"""A receipt by python-escpos 3.1, an independent client, on the printer at the host and port given as arguments.

The first output line is what the printer says about itself.
"""

import sys

from escpos.printer import Network

printer = Network(sys.argv[1], int(sys.argv[2]), timeout=10)
print(printer.is_online(), printer.paper_status())
printer.set(align="center", bold=True, double_width=True, double_height=True)
printer.textln("TOTAL 89.90")
printer.set(align="left", bold=False, normal_textsize=True)
printer.textln("Cheese, 1 pc")
printer.barcode("4601234567893", "EAN13", width=2, height=64, function_type="A")
printer.qr("t=20261123T1200&s=89.90", native=True)
printer.cut()
printer.cashdraw(2)
printer.close()
