# Three nodes at http://127.0.0.1:5001 to 5003. To open the dashboard, set SMR_TOKEN to at least 16 characters.
#
#   dotnet publish SmrApp --os linux -o publish
#   docker compose up --build --wait

x-node: &node
  build: .
  restart: unless-stopped
  stop_grace_period: 1m
  # The image has no curl. Do not let one node depend on another: none is ready on its own.
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/$$Node__PublicHost/8080 && printf 'GET /healthz/ready HTTP/1.0\r\n\r\n' >&3 && head -1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 5s
    start_period: 2m

x-settings: &settings
  ASPNETCORE_URLS: http://0.0.0.0:8080
  Members: n1=akka.tcp://bank@n1:4051,n2=akka.tcp://bank@n2:4051,n3=akka.tcp://bank@n3:4051
  Node__Host: 0.0.0.0
  Node__Port: 4051
  Node__DataFolder: /data/node
  Smr__Token: ${SMR_TOKEN:-}

services:
  n1:
    <<: *node
    environment: { <<: *settings, Node__PublicHost: n1 }
    ports: ["127.0.0.1:5001:8080"]
    volumes: ["n1:/data"]
  n2:
    <<: *node
    environment: { <<: *settings, Node__PublicHost: n2 }
    ports: ["127.0.0.1:5002:8080"]
    volumes: ["n2:/data"]
  n3:
    <<: *node
    environment: { <<: *settings, Node__PublicHost: n3 }
    ports: ["127.0.0.1:5003:8080"]
    volumes: ["n3:/data"]

volumes:
  n1:
  n2:
  n3:
