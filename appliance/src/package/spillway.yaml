# Configuration of Spillway. /usr/share/doc/spillway/docs/reference/configuration.md lists every key.
# After a change: systemctl restart spillway
data: /var/lib/spillway

# Clients on other machines need an address that they can reach, and TLS:
# s3:
#   address: 0.0.0.0:9320
#   tls: { certificate: /etc/spillway/tls.crt, key: /etc/spillway/tls.key }

# The dashboard, admin API and metrics for other machines. They get TLS with a generated certificate, admin-tls.crt:
# admin:
#   address: 0.0.0.0:9321

# One folder for each disk. Make them once: sudo -u spillway spillway node init --config /etc/spillway/spillway.yaml
# volumes: [/mnt/disk-1/spillway, /mnt/disk-2/spillway]
