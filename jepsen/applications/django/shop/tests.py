from datetime import datetime, timezone

from django.contrib.postgres import aggregates, search
from django.contrib.postgres.functions import RandomUUID
from django.db import IntegrityError, connection, transaction
from django.db.models import F, Sum, Window
from django.test import TestCase, TransactionTestCase

from .models import Booking, Maker, Product


def day(number):
    return datetime(2030, 1, number, tzinfo=timezone.utc)


class Queries(TestCase):
    @classmethod
    def setUpTestData(cls):
        maker = Maker.objects.create(name="Zeiss", code="ZS", email="Sales@Zeiss.test")
        Maker.objects.create(name="Ärmel", email="post@aermel.test")
        Product.objects.bulk_create([
            Product(maker=maker, name="Café grinder", text="Grinds roasted beans quietly", stock=3,
                    tags=["kitchen", "steel"], labels={"colour": "red"}, ages=(12, 99),
                    details={"size": {"cm": 20}}),
            Product(maker=maker, name="Telescope", text="Shows the running stars", stock=4,
                    tags=["optics"], labels={"colour": "black", "lens": None}, ages=(6, 12)),
        ])

    def finds(self, name, **conditions):
        self.assertEqual([p.name for p in Product.objects.filter(**conditions)], [name])

    def test_containers(self):
        self.finds("Café grinder", tags__contains=["steel"])
        self.finds("Telescope", tags__overlap=["optics", "toys"], tags__len=1, tags__0="optics")
        self.finds("Café grinder", labels__colour="red", labels__contains={"colour": "red"})
        self.finds("Telescope", labels__has_key="lens", labels__keys__contains=["lens"])
        self.finds("Café grinder", details__size__cm__gt=10, details__contains={"size": {}})
        self.finds("Telescope", ages__contains=7, ages__adjacent_to=(12, 20))
        self.assertEqual(Product.objects.get(stock=4).labels, {"colour": "black", "lens": None})

    def test_text_search(self):
        Product.objects.update(words=search.SearchVector("name", weight="A", config="english")
                               + search.SearchVector("text", config="english"))
        query = search.SearchQuery("run -bean", search_type="websearch", config="english")
        self.finds("Telescope", words=query)
        found = Product.objects.annotate(
            rank=search.SearchRank(F("words"), search.SearchQuery("star", config="english")),
            headline=search.SearchHeadline("text", query, config="english"),
        ).latest("rank")
        self.assertEqual(found.headline, "Shows the <b>running</b> stars")
        self.finds("Café grinder", text__search="bean")

    def test_similar_text(self):
        self.finds("Telescope", name__trigram_similar="telescop")
        self.finds("Café grinder", name__unaccent__istartswith="cafe")
        nearest = Product.objects.order_by(search.TrigramDistance("name", "grindr")).first()
        self.assertEqual(nearest.name, "Café grinder")

    def test_case_and_order(self):
        self.assertEqual(Maker.objects.get(email="sales@zeiss.TEST", code="zs").name, "Zeiss")
        self.assertEqual([m.name for m in Maker.objects.order_by("name")], ["Ärmel", "Zeiss"])

    def test_aggregates(self):
        self.assertEqual(
            Product.objects.aggregate(
                a=aggregates.ArrayAgg("stock", ordering="-stock"),
                s=aggregates.StringAgg("name", "/", ordering="name"),
                j=aggregates.JSONBAgg("stock", ordering="stock"),
                b=aggregates.BitOr("stock"),
                r=aggregates.RegrCount("stock", "id"),
            ),
            {"a": [4, 3], "s": "Café grinder/Telescope", "j": [3, 4], "b": 7, "r": 2},
        )
        totals = Product.objects.annotate(
            total=Window(Sum("stock"), order_by=F("stock").asc()), key=RandomUUID())
        self.assertEqual([p.total for p in totals.order_by("stock")], [3, 7])

    def test_explain(self):
        products = Product.objects.filter(stock=3)
        self.assertIn("Execution Time", products.explain(
            analyze=True, verbose=True, buffers=True, timing=False, settings=True, wal=True))
        self.assertIn("Node Type", products.explain(format="json"))
        self.assertIn("Node Type", products.explain(format="yaml"))
        self.assertIn("Node-Type", products.explain(format="xml"))

    def test_introspection(self):
        with connection.cursor() as cursor:
            found = connection.introspection.get_constraints(cursor, "shop_product")
        kinds = {each["type"] for each in found.values() if each["index"]}
        self.assertEqual(kinds, {"idx", "gin", "gist", "brin", "hash"})


class Transactions(TransactionTestCase):
    def test_bookings_cannot_overlap(self):
        Booking.objects.create(room=1, during=(day(1), day(5)))
        Booking.objects.create(room=2, during=(day(1), day(5)))
        Booking.objects.create(room=1, during=(day(2), day(3)), cancelled=True)
        with self.assertRaisesMessage(IntegrityError, "no_overlap"):
            Booking.objects.create(room=1, during=(day(4), day(6)))

    def test_foreign_keys_are_checked_at_commit(self):
        with self.assertRaises(IntegrityError), transaction.atomic():
            Product.objects.create(maker_id=-1, name="orphan")
            self.assertEqual(len(Product.objects.select_for_update(skip_locked=True)), 1)

    def test_cursor_outlives_its_transaction(self):
        Booking.objects.bulk_create(Booking(room=n, during=(day(1), None)) for n in range(500))
        self.assertEqual(sum(1 for _ in Booking.objects.iterator(chunk_size=50)), 500)
