"""The least that a web shop needs: it shows what is available, and places a paid order.

    web_shop.py available ITEM
    web_shop.py sell CART ITEM QUANTITY

It reads OPENSTORE_URL, OPENSTORE_TOKEN and OPENSTORE_STORE from the environment.
"""

import json
import os
import sys
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

STORE = os.environ["OPENSTORE_STORE"]
TIMEOUT_S = 30


def call(path: str, body: object = None, key: str | None = None) -> Any:
    """Sends a GET, or a POST if there is a body. A POST with the same key may be sent again at any time."""
    headers = {"Authorization": f"Bearer {os.environ['OPENSTORE_TOKEN']}", "Content-Type": "application/json"}
    if key is not None:
        headers["Idempotency-Key"] = key
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"{os.environ['OPENSTORE_URL']}/api/v1{path}", data, headers)
    try:
        with urllib.request.urlopen(request, timeout=TIMEOUT_S) as answer:
            return json.load(answer)
    except urllib.error.HTTPError as refusal:
        sys.exit(json.load(refusal)["text"])


def available(item: str) -> str:
    levels = call("/stock/levels?" + urllib.parse.urlencode({"store": STORE, "item": item}))["levels"]
    return str(levels[0]["available"]) if levels else "0"


def sell(cart: str, item: str, quantity: str) -> str:
    # The goods are reserved first, so that nobody is charged for what has just been sold.
    lines = [{"item": item, "quantity": quantity}]
    wanted = {"store": STORE, "customer": {"name": "Web customer"}, "reference": cart, "lines": lines}
    order = call("/customer-orders", wanted, key=f"{cart}-order")

    # A real shop charges the card here, and cancels the order if that fails.
    payment = {"amount": order["total"], "reference": f"card payment for {cart}"}
    order = call(f"/customer-orders/{order['id']}/deposits", payment, key=f"{cart}-payment")
    return f"Order {order['number']} is paid: {order['deposit']}"


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["available", item]:
            print(available(item))
        case ["sell", cart, item, quantity]:
            print(sell(cart, item, quantity))
        case _:
            sys.exit(__doc__)
