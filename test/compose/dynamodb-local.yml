# Ways in which projects run DynamoDB Local, with only the image's name changed. check-dynamodb-local.ts starts them.
services:
  # No command, and a health check in Bash's syntax that expects status 400.
  defaults:
    image: azimuth-local
    ports: ["127.0.0.1::8000"]
    healthcheck:
      test: '[ "$$(curl --silent --head --output /dev/null --write-out "%{http_code}" localhost:8000)" == 400 ]'
      interval: 1s
      retries: 120

  # A relative path on a named volume. The default image accepts the command line, too.
  stored:
    image: azimuth
    command: -jar DynamoDBLocal.jar -sharedDb -optimizeDbBeforeStartup -dbPath ./data
    user: dynamodblocal
    working_dir: /home/dynamodblocal
    volumes: ["stored:/home/dynamodblocal/data"]
    ports: ["127.0.0.1::8000"]

  # An entry point of its own, options for Java, and the port that Azimuth's console usually has.
  overridden:
    image: azimuth-local
    entrypoint: ["/bin/sh", "-c", "exec java -Xmx1G -jar DynamoDBLocal.jar -port 8080 -dbPath /var/dynamodb"]
    user: root
    ports: ["127.0.0.1::8080"]

volumes:
  stored:
