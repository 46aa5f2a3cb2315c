require('@vendure/core')
  .bootstrapWorker(require('./vendure-config.cjs').config)
  .then((w) => w.startJobQueue())
  .catch((e) => {
    console.error(e);
    process.exit(1);
  });
