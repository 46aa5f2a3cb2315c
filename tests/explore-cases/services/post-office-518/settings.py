SECRET_KEY = 'only-a-test'
ALLOWED_HOSTS = ['*']
ROOT_URLCONF = 'shop'
INSTALLED_APPS = ['post_office']
TEMPLATES = [{'BACKEND': 'django.template.backends.django.DjangoTemplates'}]
DATABASES = {'default': {
    'ENGINE': 'django.db.backends.postgresql',
    'HOST': 'db', 'NAME': 'shop', 'USER': 'shop', 'PASSWORD': 'secret',
    'ATOMIC_REQUESTS': True,
}}
POST_OFFICE = {'CELERY_ENABLED': True, 'BACKENDS': {'default': 'mailer.Backend'}}
