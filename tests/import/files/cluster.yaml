apiVersion: v1
kind: NodeList
items:
  - metadata: {name: n1, labels: &labels {topology.kubernetes.io/region: north, topology.kubernetes.io/zone: north-1}}
  - metadata: {name: n2, labels: {<<: *labels, topology.kubernetes.io/zone: north-2}}
  - metadata: {name: n3, labels: {<<: *labels, topology.kubernetes.io/zone: north-3}}
  - metadata: {name: master, labels: *labels}
    spec: {taints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop, annotations: {note: hunter2}}
spec:
  template:
    metadata: {labels: {app: web}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {labelSelector: {matchLabels: {app: web}}, topologyKey: kubernetes.io/hostname}
      containers:
        - envFrom: [{configMapRef: {name: shared}}]
          env:
            - {name: PAYMENTS, value: "https://key:hunter2@hunter2.example/pay"}
            - {name: DB_USER, value: search}
            - {name: MAIL_URL, valueFrom: {secretKeyRef: {name: mail, key: url}}}
          readinessProbe: {periodSeconds: 5, timeoutSeconds: 2, failureThreshold: 4, successThreshold: 2, initialDelaySeconds: 45}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: api, namespace: shop}
spec:
  replicas: 2
  template:
    metadata: {labels: {app: api}}
    spec:
      containers:
        - envFrom: [{configMapRef: {name: shared}}]
          args: [--password=hunter2, --bootstrap=events-kafka-bootstrap.data.svc.cluster.local:9092]
          env: [{name: DB, value: "postgres://search:hunter2@orders-rw.data/orders"}]
---
apiVersion: v1
kind: List
items:
  - kind: ConfigMap
    metadata: {name: shared, namespace: shop}
    data: {WEB_URL: "http://web", API_HOST: api, TOKEN: hunter2}
  - {kind: Secret, metadata: {name: mail, namespace: shop}, stringData: {url: hunter2}}
  - kind: HorizontalPodAutoscaler
    metadata: {name: web, namespace: shop}
    spec: {minReplicas: 3, scaleTargetRef: {kind: Deployment, name: web}}
  - kind: PodDisruptionBudget
    metadata: {name: web, namespace: shop}
    spec: {minAvailable: 30%, selector: {matchLabels: {app: web}}}
  - kind: Ingress
    metadata: {name: shop, namespace: shop}
    spec: {rules: [{http: {paths: [{backend: {service: {name: web}}}]}}]}
  - {kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}}}
  - {kind: Service, metadata: {name: api, namespace: shop}, spec: {selector: {app: api}}}
  - {kind: Service, metadata: {name: search, namespace: shop}, spec: {selector: {app: search}}}
  - {kind: Service, metadata: {name: web, namespace: blog}, spec: {type: NodePort, selector: {app: web}}}
  - kind: ReplicaSet
    metadata: {name: api-5d9c, namespace: shop, ownerReferences: [{kind: Deployment, name: api}]}
    spec: {replicas: 2}
  - kind: Pod
    metadata: &pod {name: api-5d9c-a, namespace: shop, ownerReferences: [{kind: ReplicaSet, name: api-5d9c}]}
    spec: &placed
      nodeName: n2
      tolerations: [{key: node.kubernetes.io/unreachable, effect: NoExecute, tolerationSeconds: 30}]
  - {kind: Pod, metadata: {<<: *pod, name: api-5d9c-b}, spec: *placed}
  - {kind: Pod, metadata: {<<: *pod, name: api-5d9c-evicted}, spec: *placed, status: {phase: Failed}}
  - kind: StatefulSet
    metadata: {name: search, namespace: shop}
    spec: {template: {metadata: {labels: {app: search}}, spec: {volumes: [{name: index, emptyDir: {}}]}}}
  - kind: Deployment
    metadata: {name: web, namespace: blog}
    spec: {template: {metadata: {labels: {app: web}}, spec: {nodeSelector: {topology.kubernetes.io/zone: north-3}}}}
  - {kind: Deployment, metadata: {name: paused}, spec: {replicas: 0}}
  - {kind: DaemonSet, metadata: {name: logs}, spec: {template: {}}}
  - {apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: thumbnails}, spec: {token: hunter2}}
  - apiVersion: postgresql.cnpg.io/v1
    kind: Cluster
    metadata: {name: orders, namespace: data}
    spec: {instances: 3, postgresql: {synchronous: {number: 1}}}
  - apiVersion: kafka.strimzi.io/v1
    kind: Kafka
    metadata: {name: events, namespace: data}
    spec: {kafka: {config: {default.replication.factor: 3, min.insync.replicas: 2}}}
  - apiVersion: kafka.strimzi.io/v1
    kind: KafkaNodePool
    metadata: {name: all, namespace: data, labels: {strimzi.io/cluster: events}}
    spec: {replicas: 3, roles: [broker, controller]}
