"""Sells, ships and invoices a product, through the library that Tryton has for scripts."""
import os
from decimal import Decimal

from proteus import Model, config
from trytond.modules.account.tests.tools import create_chart, create_fiscalyear, get_accounts
from trytond.modules.account_invoice.tests.tools import set_fiscalyear_invoice_sequences
from trytond.modules.company.tests.tools import create_company, get_company

config.set_trytond("postgresql:///" + os.environ["PGDATABASE"])
create_company()
company = get_company()
set_fiscalyear_invoice_sequences(create_fiscalyear(company)).click("create_period")
create_chart(company)
accounts = get_accounts(company)


def create(model, **fields):
    record = Model.get(model)(**fields)
    record.save()
    return record


customer = create("party.party", name="Café Zoë")
assert Model.get("party.party").find([("rec_name", "ilike", "%cafe zoe%")]) == [customer]
category = create("product.category", name="Goods", accounting=True,
                  account_revenue=accounts["revenue"], account_expense=accounts["expense"])
(unit,) = Model.get("product.uom").find([("name", "=", "Unit")])
template = create("product.template", name="Rope", type="goods", default_uom=unit, salable=True,
                  list_price=Decimal(10), account_category=category)

sale = Model.get("sale.sale")(party=customer)
line = sale.lines.new()
line.product, line.quantity = template.products[0], 3
sale.click("quote")
sale.click("confirm")
(shipment,) = sale.shipments
for step in ("assign_force", "pick", "pack", "done"):
    shipment.click(step)
sale.reload()
sale.invoices[0].click("post")

assert (sale.shipment_state, sale.total_amount) == ("sent", 30), sale.shipment_state
assert Model.get("party.party")(customer.id).receivable == 30
(storage,) = Model.get("stock.location").find([("code", "=", "STO")])
with config.get_config().set_context(locations=[storage.id]):
    assert Model.get("product.product")(template.products[0].id).quantity == -3
