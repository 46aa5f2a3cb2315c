require('@vendure/core')
  .bootstrap(require('./vendure-config.cjs').config)
  .catch((e) => {
    console.error(e);
    process.exit(1);
  });
