"""Does what pgcli's prompt does with a line, and with the Tab key."""
import os
import threading

from pgcli.main import PGCli
from prompt_toolkit.document import Document

cli = PGCli()
cli.connect_uri(os.environ["DATABASE_URL"])

for line, wanted in {
    "select name from customers": "Ann",
    r"\d orders": "orders_customer_id_fkey",
    r"\d+ customers": "customers_name_key",
    r"\d+ totals": "GROUP BY orders.customer_id" if os.environ["version"] == "15" else "GROUP BY customer_id",
    r"\dt+": "What was bought",
    r"\di+": "orders_pkey",
    r"\dv": "totals",
    r"\dm": "names",
    r"\ds": "orders_id_seq",
    r"\df+ doubled": "n integer DEFAULT 1",
    r"\sf doubled": "select 2 * n",
    r"\dT+ shop.*": "large",
    r"\dD+ shop.*": "VALUE >= 0",
    r"\dn+": "shop",
    r"\du+": os.environ["PGUSER"],
    r"\dx": "plpgsql",
    r"\db": "pg_default",
    r"\l+": "template0",
}.items():
    printed = "\n".join(cli._evaluate_command(line)[0])
    assert wanted in printed, (line, printed)

refreshed = threading.Event()
completers = []
cli.completion_refresher.refresh(
    cli.pgexecute, cli.pgspecial, lambda new: (completers.append(new), refreshed.set()))
assert refreshed.wait(240)
for typed, wanted in {
    "select * from ord": "orders",
    "select * from orders o where o.": "customer_id",
    "select * from orders join ": "customers ON customers.id = orders.customer_id",
    "select doub": "doubled(",
    "select 1::shop.": "price",
}.items():
    offered = [each.text for each in completers[0].get_completions(Document(typed), None)]
    assert any(each.startswith(wanted) for each in offered), (typed, offered)
