services:
  api:
    build: .
    ports: ["3000:3000"]
