#!/usr/bin/env bash
# Copies Debian's WordPress to installed/, and adds our settings. README.md lists the packages that it needs.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
grep -qs "wp_version = '6.1.17'" /usr/share/wordpress/wp-includes/version.php ||
  { echo 'This needs the package wordpress 6.1.17 of Debian 12.' >&2 && exit 1; }
rm -rf installed/html
mkdir -p installed/html/wp-content/mu-plugins
# Links are followed, and those that lead nowhere are left out.
(cd /usr/share/wordpress && find -L . -type f -print0 | tar -ch --null -T -) | tar -x -C installed/html
cp wp-config.php installed/html/
cp test-site.php installed/html/wp-content/mu-plugins/
chmod -R a+rX installed/html
