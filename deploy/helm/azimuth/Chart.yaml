apiVersion: v2
name: azimuth
description: DynamoDB's architecture in three zones, for resilience experiments, chaos drills and teaching
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.27.0-0"
keywords: [dynamodb, resilience, chaos-engineering]
