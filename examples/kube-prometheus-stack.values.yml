# Values for the chart kube-prometheus-stack. Trireme's components are not pods: the members and the kubelets serve their series.
kubeControllerManager:
  jobNameOverride: apiserver
  service: { enabled: false }
  serviceMonitor: { enabled: false }
kubeScheduler:
  jobNameOverride: apiserver
  service: { enabled: false }
  serviceMonitor: { enabled: false }
kubeProxy:
  jobNameOverride: kubelet
  service: { enabled: false }
  serviceMonitor: { enabled: false }
coreDns:
  service: { enabled: false }
  serviceMonitor: { enabled: false }
kubeEtcd:
  service: { enabled: false }
  serviceMonitor: { enabled: false }

defaultRules:
  # These would only repeat the alerts on members and kubelets. TriremeControllersDown and TriremeProxyDown replace them.
  rules: { kubeControllerManager: false, kubeSchedulerAlerting: false, kubeProxy: false }
  # The store frees its space by itself.
  disabled: { etcdDatabaseHighFragmentationRatio: true }

prometheus:
  prometheusSpec:
    # Also load PrometheusRules without the label of this release, such as Trireme's.
    ruleSelectorNilUsesHelmValues: false
    # The chart's alerts and dashboard for the store need a job with "etcd" in its name.
    additionalScrapeConfigs:
      - job_name: kube-etcd
        scheme: https
        authorization: { credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token }
        tls_config: { ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt, server_name: kubernetes }
        kubernetes_sd_configs:
          - { role: endpointslice, namespaces: { names: [default] } }
        relabel_configs:
          - { action: keep, source_labels: [__meta_kubernetes_service_name], regex: kubernetes }
        metric_relabel_configs:
          - {
              action: keep,
              source_labels: [__name__],
              regex: "etcd_(server|disk|mvcc|network)_.*|process_resident_memory_bytes",
            }

prometheus-node-exporter:
  # The mounts of pods also appear below Trireme's own directories.
  extraArgs:
    - --collector.filesystem.mount-points-exclude=^/(dev|proc|sys|run/.+|var/lib/(docker|kubelet|trireme/agent/nodes)/.+)($|/)
