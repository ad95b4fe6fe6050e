from django.db import models


class Sale(models.Model):
    """A row for the accountants."""

    show = models.TextField()
    seat = models.TextField()


class Product(models.Model):
    name = models.TextField(primary_key=True)
    cents = models.IntegerField()
    stock = models.IntegerField()

    class Meta:
        db_table = "product"


class Account(models.Model):
    customer = models.TextField(primary_key=True)
    cents = models.IntegerField()

    class Meta:
        db_table = "account"


class Purchase(models.Model):
    id = models.TextField(primary_key=True)
    account = models.ForeignKey(Account, models.PROTECT)
    product = models.ForeignKey(Product, models.PROTECT)
    status = models.TextField(default="placed")

    class Meta:
        db_table = "purchase"


class Payment(models.Model):
    purchase = models.ForeignKey(Purchase, models.PROTECT)
    cents = models.IntegerField()

    class Meta:
        db_table = "payment"
