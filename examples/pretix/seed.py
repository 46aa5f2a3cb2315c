# An organizer with an event, a ticket, an API token and a webhook. The update check is off.
import os, datetime, django
os.environ['DJANGO_SETTINGS_MODULE'] = 'pretix.settings'
django.setup()
from django_scopes import scopes_disabled
from pretix.base.models import Event, Organizer
from pretix.base.settings import GlobalSettingsObject

with scopes_disabled():
    GlobalSettingsObject().settings.update_check_perform = False
    organizer = Organizer.objects.create(name='Club', slug='club')
    event = Event.objects.create(organizer=organizer, name='Gig', slug='gig', currency='EUR', live=True, plugins='pretix.plugins.banktransfer',
                                 date_from=datetime.datetime(2035, 1, 1, tzinfo=datetime.timezone.utc))
    item = event.items.create(name='Ticket', default_price=23, admission=True)
    event.quotas.create(name='All', size=100000).items.add(item)
    team = organizer.teams.create(name='API', all_events=True, all_event_permissions=True, all_organizer_permissions=True)
    team.tokens.create(name='test', token='test-only')
    hook = organizer.webhooks.create(target_url='http://crm.example/hook', all_events=True, enabled=True)
    for action in ['pretix.event.order.placed', 'pretix.event.order.paid']:
        hook.listeners.create(action_type=action)
