apiVersion: v2
name: silkkv
description: SilkKV, a sharded and replicated key-value store
type: application
version: 0.7.0
appVersion: 0.7.0
