# Refuses to drop a pod that was not drained, whoever lowers the replicas: an apply, kubectl scale or
# helm rollback. Such pods stop at once, and with them each group that has two of them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: silkkv-shrink-silkkv
spec:
  paramKind: {apiVersion: v1, kind: Pod}
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [silkkv]
  validations:
    # Stopping all pods loses none. A Scale leaves that number out.
    - expression: >-
        !has(object.spec.replicas) || object.spec.replicas == 0
        || int(params.metadata.name.substring(size('silkkv-'))) < object.spec.replicas
        || has(params.metadata.deletionTimestamp)
        || params.metadata.labels[?'silkkv.io/forgotten'].orValue('') == 'true'
      messageExpression: >-
        'this would drop ' + params.metadata.name + ', which may hold replicas. Keep the number of pods.'
        + ' Or first run "silkkv drain ' + params.metadata.name + ' --forget",'
        + ' and then label the pod silkkv.io/forgotten=true'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: silkkv-shrink-silkkv
spec:
  policyName: silkkv-shrink-silkkv
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: silkkv
  # Each pod of the StatefulSet must pass.
  paramRef:
    parameterNotFoundAction: Allow
    selector:
      matchLabels:
        app.kubernetes.io/name: silkkv
      matchExpressions:
        - {key: statefulset.kubernetes.io/pod-name, operator: Exists}
