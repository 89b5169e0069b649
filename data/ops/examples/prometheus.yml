# Prometheus settings for watching a Lectern cluster from another machine.
#
# 1. On the machine with the CA, create a certificate that can only read metrics:
#      lectern-server certs collector --dir /var/lib/lectern/tls --name prometheus
# 2. Copy ca.pem, collector-prometheus.pem and collector-prometheus.key to the folder of this file.
# 3. Set metrics_listen = "0.0.0.0:7602" in each node's server.toml, and "0.0.0.0:7652" in each tutor.toml. Restart them.
# 4. List the targets below by a name that is in their certificates.
#
# To check a node's health without Prometheus:
#   grpcurl -cacert ca.pem n1.example.org:7600 grpc.health.v1.Health/Check

rule_files:
  - lectern-alerts.yml

scrape_configs:
  - job_name: lectern
    scheme: https
    tls_config:
      ca_file: ca.pem
      cert_file: collector-prometheus.pem
      key_file: collector-prometheus.key
    static_configs:
      - targets:
          - n1.example.org:7602
          - n2.example.org:7602
          - n3.example.org:7602

  - job_name: lectern-tutor
    scheme: https
    tls_config:
      ca_file: ca.pem
      cert_file: collector-prometheus.pem
      key_file: collector-prometheus.key
    static_configs:
      - targets:
          - tutor.example.org:7652
