# Resources of services that a cluster does not have. With `azimuth env --all-services` they must fail at the cluster.
terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

resource "aws_s3_bucket" "other" {
  bucket = "other"
}

resource "aws_sqs_queue" "other" {
  name = "other"
}
