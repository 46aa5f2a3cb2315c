ignore:
  pretixapi_apicall.response_headers*: the stored Content-Length grows when an id gets another digit
  pretixbase_event_settingsstore: only an event's first order writes to it
  "redis/quotas:*:availabilitycache.value": a cache of the tickets that are left
