# What the image does: the migrations, then the server.
# This is the command of @directus/api, because that of the package `directus` looks for updates.
cd installed
conda/bin/node node_modules/@directus/api/dist/cli/run.js bootstrap &&
  exec conda/bin/node node_modules/@directus/api/dist/cli/run.js start
