"""A country to ship to, and one book, of which one copy is left."""
import django

django.setup()
from oscar.core.loading import get_model


def create(app, model, **fields):
    return get_model(app, model).objects.create(**fields)


create("address", "Country", iso_3166_1_a2="GB", printable_name="United Kingdom", is_shipping_country=True)
book = create("catalogue", "Product", title="Last", product_class=create("catalogue", "ProductClass", name="Book"))
store = create("partner", "Partner", name="Store")
create("partner", "StockRecord", product=book, partner=store, partner_sku="last", price=12, num_in_stock=1)
