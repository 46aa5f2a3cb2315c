source: miguelgrinberg/microblog, commit a975ef6, without Elasticsearch. The whole plan of 134 faults
labels:
  3d5523:
    is: real
    why: >-
      export_posts (app/tasks.py) catches every error, logs it, and marks the task as complete. The job has no retries,
      so the email never comes.
  7fc288:
    is: wrong
    why: >-
      RQ prunes its list of finished jobs after 500 s. A run now leaves that list out, but this recording compares it.
  0ab4ae:
    is: by design
    why: RQ's worker ends when a request to Redis fails outside its wait for a job, and relies on a supervisor.
  "402823":
    is: by design
    why: The same end of the worker, with another error.
  "689247":
    is: by design
    why: The application mails each unhandled error to its administrator (app/__init__.py).
  987b41:
    is: real
    why: >-
      RQ moves a job whose worker has ended to the failed ones, and nothing retries it. The task stays incomplete, so
      the route refuses every later export of that user.
