outside:
  bank: it plays the provider
