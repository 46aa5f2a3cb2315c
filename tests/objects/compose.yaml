services:
  s3:
    build: .
    command: >-
      sh -c 'exec weed server -dir="$$DATA_DIR" -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=64
      -volume.max=40 -s3 -s3.ip.bind=0.0.0.0 -s3.domainName=s3'
    restart: unless-stopped
    environment: { AWS_ACCESS_KEY_ID: tester, AWS_SECRET_ACCESS_KEY: only-for-tests }
    networks: { default: { aliases: [files.s3] } }
    expose: [8333]
  api:
    build: .
    command: ${API:-node service.mjs}
    restart: unless-stopped
    depends_on: [s3]
    environment:
      AWS_ACCESS_KEY_ID: tester
      AWS_SECRET_ACCESS_KEY: only-for-tests
      AWS_DEFAULT_REGION: us-east-1
      AWS_EC2_METADATA_DISABLED: "true"
    expose: [8080]
