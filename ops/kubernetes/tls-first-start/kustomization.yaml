# As ../first-start, for ../tls.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../tls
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
