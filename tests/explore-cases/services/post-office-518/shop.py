# After ui/django-post_office#518. The library publishes a mail's Celery task before the COMMIT. If that is slow, the
# worker finds nothing to send.
import json
import os
os.environ['DJANGO_SETTINGS_MODULE'] = 'settings'
from celery import Celery
from django.http import HttpResponse
from django.urls import path

app = Celery('shop', broker='redis://redis', include=['post_office.tasks'])
app.set_default()


def order(request):
    from post_office import mail
    address = json.loads(request.body)['id'] + '@customer.example'
    mail.send(address, 'shop@shop.example', subject='Thanks', message='Thanks')
    return HttpResponse(status=201)


urlpatterns = [path('orders', order)]

if __name__ == '__main__':
    from wsgiref.simple_server import make_server
    from django.core.wsgi import get_wsgi_application
    make_server('', 8080, get_wsgi_application()).serve_forever()
