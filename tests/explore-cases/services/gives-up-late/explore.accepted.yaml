ignore:
  jobs.attempts: it only counts tries
