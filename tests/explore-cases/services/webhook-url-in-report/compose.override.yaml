services:
  api:
    environment:
      SLACK_WEBHOOK_URL: https://hooks.chat.example/services/T0AAAA111/B0BBBB222/MadeUpHookZx9Qw8Er7Ty6Ui5
      API_KEY_MAPS: MadeUpMapsKeyLk3Jh4Gf5Ds6
