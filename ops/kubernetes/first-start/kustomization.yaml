# Lets nodes found the cluster on empty volumes. After that ops/kubernetes alone is right: a node whose
# volume was lost must not come back empty under its old name.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
patches:
  - target:
      kind: StatefulSet
      name: silkkv
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: silkkv
      spec:
        template:
          spec:
            containers:
              - name: node
                env:
                  - name: SILKKV_CLUSTER_BOOTSTRAP
                    value: "true"
