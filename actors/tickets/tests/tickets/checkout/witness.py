"""Stripe's library compares recorded exchanges and webhooks with its types, and then drives the emulator of Checkout.

It prints good and bad webhooks, each with the library's verdict.
"""

import json
import re
import sys
import time
from collections.abc import Callable
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

import stripe
from stripe_witness import fits, is_object, takes

ROUTES = {
    "POST checkout/sessions": stripe.params.checkout.SessionCreateParams,
    "GET checkout/sessions": stripe.params.checkout.SessionListParams,
    "GET checkout/sessions/ID": stripe.params.checkout.SessionRetrieveParams,
    "POST checkout/sessions/ID/expire": stripe.params.checkout.SessionExpireParams,
    "POST refunds": stripe.params.RefundCreateParams,
    "GET refunds": stripe.params.RefundListParams,
}


def raises(error: type[Exception], call: Callable, *arguments: object) -> bool:
    try:
        call(*arguments)
    except error:
        return True
    return False


def check_exchanges(exchanges: list[dict]) -> None:
    seen = set()
    for exchange in exchanges:
        path, _, query = exchange["path"].removeprefix("/v1/").partition("?")
        route = exchange["method"] + " " + re.sub(r"\bcs_\w+", "ID", path)
        seen.add(route)
        for name, text in parse_qsl(query or exchange["request"]):
            assert takes(ROUTES[route], re.findall(r"\w+", name), text), (route, name, text)
        assert exchange["status"] == 200 and is_object(json.loads(exchange["response"])), exchange
    assert seen == set(ROUTES), seen
    assert not takes(ROUTES["POST checkout/sessions"], ["locale"], "uk"), "the driver can now ask for Ukrainian"


def check_webhooks(webhooks: list[dict], secret: str, events: list[str]) -> None:
    seen = set()
    for webhook in webhooks:
        seen.add(stripe.Webhook.construct_event(webhook["body"], webhook["signature"], secret).type)
        event = json.loads(webhook["body"])
        assert is_object(event.pop("data")["object"]) and fits(event, stripe.Event), webhook
    assert seen == set(events), seen


def pay(url: str) -> str | None:
    """Presses the page's button, and returns where the buyer is sent."""
    page = urlsplit(url)
    connection = HTTPConnection(page.netloc, timeout=60)
    connection.request("POST", page.path, "action=pay")
    return connection.getresponse().getheader("Location")


def drive(account: dict[str, str]) -> None:
    api = stripe.StripeClient(account["secret_key"], base_addresses={"api": account["address"]}).v1
    sessions = api.checkout.sessions
    line = {"quantity": 2, "price_data": {"currency": "eur", "unit_amount": 1234, "product_data": {"name": "Adult"}}}
    order = {"mode": "payment", "line_items": [line], "success_url": "https://tickets.example/paid"}
    once = {"idempotency_key": "order"}
    session = sessions.create(order, once)
    assert sessions.create(order, once).id == session.id
    assert raises(stripe.IdempotencyError, sessions.create, order | {"locale": "en"}, once)
    assert (session.status, session.amount_total, session.payment_intent) == ("open", 2468, None)

    assert pay(session.url) == order["success_url"]
    paid = sessions.retrieve(session.id, {"expand": ["payment_intent"]})
    assert (paid.status, paid.payment_status, paid.payment_intent.status) == ("complete", "paid", "succeeded")
    assert raises(stripe.InvalidRequestError, sessions.expire, session.id)
    left = sessions.create(order)
    assert sessions.expire(left.id).status == "expired" and pay(left.url) is None
    assert [listed.id for listed in sessions.list({"limit": 1}).auto_paging_iter()] == [left.id, session.id]

    payment = {"payment_intent": paid.payment_intent.id}
    for _ in range(2):
        api.refunds.create(payment | {"amount": 234}, {"idempotency_key": "refund"})
    assert raises(stripe.InvalidRequestError, api.refunds.create, payment | {"amount": 2468})
    assert [refund.amount for refund in api.refunds.list(payment).auto_paging_iter()] == [234]


def verdicts(body: str, secret: str) -> list[dict]:
    now = int(time.time())

    def sign(at: int = now, key: str = secret, text: str = body) -> str:
        return stripe.WebhookSignature._compute_signature(f"{at}.{text}", key)

    def verdict(case: str, header: str) -> dict:
        is_refused = raises(stripe.SignatureVerificationError, stripe.Webhook.construct_event, body, header, secret)
        return {"case": case, "signature": header, "body": body, "is_valid": not is_refused}

    other = sign(key="whsec_other")
    return [
        verdict("plain", f"t={now},v1={sign()}"),
        verdict("first of two", f"t={now},v1={sign()},v1={other}"),
        verdict("second of two", f"t={now},v1={other},v1={sign()}"),
        verdict("beside v0", f"t={now},v1={sign()},v0={other}"),
        verdict("four minutes old", f"t={now - 240},v1={sign(now - 240)}"),
        verdict("from the future", f"t={now + 3600},v1={sign(now + 3600)}"),
        verdict("too old", f"t={now - 301},v1={sign(now - 301)}"),
        verdict("another time", f"t={now},v1={sign(now - 1)}"),
        verdict("old with a new time added", f"t={now - 900},t={now},v1={sign(now - 900)}"),
        verdict("another secret", f"t={now},v1={other}"),
        verdict("an empty secret", f"t={now},v1={sign(key='')}"),
        verdict("another body", f"t={now},v1={sign(text=json.dumps(json.loads(body)))}"),
        verdict("only v0", f"t={now},v0={sign()}"),
        verdict("cut short", f"t={now},v1={sign()[:32]}"),
        verdict("in capitals", f"t={now},v1={sign().upper()}"),
        verdict("no signature", f"t={now},v1="),
        verdict("no time", f"v1={sign()}"),
        verdict("empty", ""),
    ]


task = json.loads(Path(sys.argv[1]).read_text(encoding="utf-8"))
check_exchanges(task["exchanges"])
check_webhooks(task["webhooks"], task["account"]["webhook_secret"], task["events"])
drive(task["account"])
print(json.dumps(verdicts(task["webhooks"][0]["body"], task["account"]["webhook_secret"])))
