<?php
// Nothing calls out by HTTP.
add_filter('pre_http_request', fn () => new WP_Error('off', 'no outside calls'));
// No mail is sent.
add_filter('pre_wp_mail', '__return_true');
// All journeys come from one address, which could otherwise comment only every 15 s.
add_filter('comment_flood_filter', '__return_false', 99);
