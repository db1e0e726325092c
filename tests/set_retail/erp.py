"""An ERP that speaks Set Retail 10 through zeep, and prints what it saw as JSON.

Arguments: the port of the head office, and the port on which to receive reports.
"""

import datetime
import http.server
import json
import socket
import sys
import time

import requests
import zeep
from lxml import etree

HQ_PORT, OWN_PORT = map(int, sys.argv[1:])
DEADLINE = time.monotonic() + 90
DAY = datetime.date(2026, 6, 1)
REPORTS = ["Purchases", "Introductions", "Withdrawals", "ZReports"]
GOODS = """<goods-catalog><good marking-of-the-good="TEA">
<name>Чай &amp; мята</name><vat>22</vat><bar-code code="4600000000039"/></good></goods-catalog>"""
PRICES = '<goods-catalog><price-entry marking-of-the-good="TEA" price="210.49"/></goods-catalog>'
TRUNCATED = '<goods-catalog><price-entry marking-of-the-good="TEA" price="1.00"/>'
CARDS = '<cards-catalog><internal-card number="7700000000017" status="ACTIVE"/></cards-catalog>'


def wait_until(condition):
    while not condition():
        assert time.monotonic() < DEADLINE, "timed out"
        time.sleep(0.05)


def head_office_listens():
    with socket.socket() as connection:
        return connection.connect_ex(("127.0.0.1", HQ_PORT)) == 0


def client(service):
    session = requests.Session()
    session.auth = ("erp", "the password of the ERP")
    session.trust_env = False
    wsdl = f"http://127.0.0.1:{HQ_PORT}/SET-ERPIntegration/{service}?wsdl"
    return zeep.Client(wsdl, transport=zeep.Transport(session=session))


def sums(file):
    for document in etree.fromstring(file):
        if document.tag == "zreport":
            fields = map(document.findtext, ["shopNumber", "amountByPurchaseFiscal", "amountByReturnFiscal"])
            yield "{}: {} - {}".format(*fields)
        else:
            sign = "-" if document.get("operationType") == "false" else ""
            yield f"{document.get('shop')}: {sign}{document.get('amount')}"


class Receiver(http.server.BaseHTTPRequestHandler):
    """Reads a call and writes its answer by the WSDL."""

    def do_POST(self):
        report = next(report for report in REPORTS if self.path == "/" + report.lower())
        [binding] = client(f"Set10{report}Service").wsdl.bindings.values()
        operation = binding.get(f"process{report}WithTI")
        envelope = etree.fromstring(self.rfile.read(int(self.headers["Content-Length"])))
        assert envelope[0][0].tag == operation.input.body.qname
        call = operation.input.deserialize(envelope)
        assert call.ti
        pushed.setdefault(report, []).extend(sums(call[report.lower()]))
        answer = etree.tostring(operation.output.serialize(True).content)
        self.send_response(200)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        pass


def status(package):
    return feedback.getPackageStatus({"import": {"ti": package}}).status


pushed = {}
with http.server.HTTPServer(("127.0.0.1", OWN_PORT), Receiver) as server:
    server.timeout = 1
    wait_until(head_office_listens)
    wait_until(lambda: server.handle_request() or len(pushed) == len(REPORTS))

goods = client("SET/WSGoodsCatalogImport").service.getGoodsCatalogWithTi
cards = client("SET/WSCardsCatalogImport").service.getCardsCatalogWithTi
feedback = client("SET/FeedbackWS").service
packages = {"goods": (goods, GOODS), "prices": (goods, PRICES), "truncated": (goods, TRUNCATED), "cards": (cards, CARDS)}
for package, (send, text) in packages.items():
    assert send(text.encode(), TI=package) is True
wait_until(lambda: 2 not in map(status, packages))

export = client("FiscalInfoExport").service
pulled = {}
for report in REPORTS:
    file = export[f"get{report}ByParams"](dateOperDay=DAY, shopNumber=7, cashNumber=1)
    assert file == export[f"get{report}ByOperDay"](DAY)
    assert file == export[f"get{report}ByPeriod"](datetime.datetime(2026, 6, 1), datetime.datetime(2026, 6, 2))
    pulled[report] = list(sums(file))

print(json.dumps({"statuses": {package: status(package) for package in packages}, "pulled": pulled, "pushed": pushed}))
