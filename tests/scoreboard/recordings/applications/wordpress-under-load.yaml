source: WordPress 6.1.17 (GPL-2.0-or-later), with nginx and PHP-FPM. 18 of 36 trials, on a busy machine
labels:
  2b0058:
    is: real
    why: wpdb::query sends any statement again after error 2006, so a comment is stored twice. Confirmed without the harness.
  e94825:
    is: by design
    why: The count of comments is computed anew with the next comment.
  1738b1:
    is: by design
    why: The mail to the author is best effort.
  "517773":
    is: noise
    why: A transient in wp_options, which is a cache.
  wp_options:
    is: noise
    why: The same transients.
  requests:web>php:
    is: noise
    why: FastCGI is not read.
