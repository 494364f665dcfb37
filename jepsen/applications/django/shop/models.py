from django.contrib.postgres import fields, indexes
from django.contrib.postgres.constraints import ExclusionConstraint
from django.contrib.postgres.search import SearchVector, SearchVectorField
from django.db import models
from django.db.models.functions import Lower


class Maker(models.Model):
    name = models.CharField(max_length=30, db_collation="de-x-icu")
    code = models.CharField(max_length=30, db_collation="caseless", null=True)
    email = fields.CIEmailField(unique=True)


class Product(models.Model):
    maker = models.ForeignKey(Maker, models.CASCADE)
    name = models.CharField(max_length=40)
    text = models.TextField(default="")
    stock = models.IntegerField(default=0)
    tags = fields.ArrayField(models.CharField(max_length=20), default=list)
    labels = fields.HStoreField(default=dict)
    details = models.JSONField(default=dict)
    ages = fields.IntegerRangeField(null=True)
    words = SearchVectorField(null=True)
    added = models.DateTimeField(auto_now_add=True)

    class Meta:
        indexes = [
            indexes.GinIndex(fields=["words"]),
            indexes.GinIndex(fields=["tags", "stock"], fastupdate=False),
            indexes.GinIndex(fields=["labels"]),
            indexes.GinIndex(fields=["details"], name="details", opclasses=["jsonb_path_ops"]),
            indexes.GinIndex(fields=["name"], name="trigrams", opclasses=["gin_trgm_ops"]),
            indexes.GinIndex(SearchVector("text", config="english"), name="english"),
            indexes.GistIndex(fields=["ages"], fillfactor=80),
            indexes.BrinIndex(fields=["added"], autosummarize=True),
            indexes.HashIndex(fields=["text"]),
            models.Index(Lower("name").desc(), name="lower_name", condition=models.Q(stock__gt=0)),
        ]
        constraints = [
            models.CheckConstraint(check=models.Q(stock__gte=0), name="in_stock"),
            models.UniqueConstraint(
                fields=["maker", "name"], name="one_name", deferrable=models.Deferrable.IMMEDIATE
            ),
        ]


class Booking(models.Model):
    room = models.IntegerField()
    during = fields.DateTimeRangeField()
    cancelled = models.BooleanField(default=False)

    class Meta:
        constraints = [
            ExclusionConstraint(
                name="no_overlap",
                expressions=[("room", "="), ("during", "&&")],
                condition=models.Q(cancelled=False),
            )
        ]
