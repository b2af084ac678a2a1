# The cluster that .ci/kubernetes creates: one worker in each of three zones.
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
  - role: control-plane
  - { role: worker, labels: { topology.kubernetes.io/zone: az-1 } }
  - { role: worker, labels: { topology.kubernetes.io/zone: az-2 } }
  - { role: worker, labels: { topology.kubernetes.io/zone: az-3 } }
