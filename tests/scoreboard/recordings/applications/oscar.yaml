source: django-oscar 4.2.1 (BSD-3-Clause), in a small shop of ours
labels:
  a26927:
    is: real
    why: >-
      The stock is checked before the order is placed, with no lock, so the last item is sold twice. Confirmed without
      the harness. The headline names the basket, although the harm is the second order.
  thumbnail_kvstore:
    is: noise
    why: A cache of thumbnails, which is filled on first use.
