# Global tables in both modes, on a cluster with three regions. The cycle applies this configuration twice; the second
# time `changed` is true, which adds and removes replicas and changes shared and per-replica settings.
terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

variable "changed" {
  type    = bool
  default = false
}

provider "aws" {
  max_retries = 3
}

locals {
  tags = { stage = var.changed ? "two" : "one" }
}

resource "aws_dynamodb_table" "eventual" {
  name             = "Eventual"
  billing_mode     = "PAY_PER_REQUEST"
  hash_key         = "id"
  stream_enabled   = true
  stream_view_type = "NEW_AND_OLD_IMAGES"
  tags             = local.tags

  dynamic "attribute" {
    for_each = var.changed ? ["id", "owner"] : ["id"]
    content {
      name = attribute.value
      type = "S"
    }
  }

  dynamic "global_secondary_index" {
    for_each = var.changed ? ["owner"] : []
    content {
      name            = "ByOwner"
      projection_type = "ALL"
      key_schema {
        attribute_name = global_secondary_index.value
        key_type       = "HASH"
      }
    }
  }

  ttl {
    attribute_name = "expires"
    enabled        = true
  }

  dynamic "replica" {
    for_each = var.changed ? ["us-east-2", "us-west-2"] : ["us-west-2"]
    content {
      region_name            = replica.value
      propagate_tags         = true
      point_in_time_recovery = var.changed
    }
  }
}

resource "aws_dynamodb_table_item" "eventual" {
  table_name = aws_dynamodb_table.eventual.name
  hash_key   = "id"
  item       = jsonencode({ id = { S = "first" } })
}

resource "aws_kms_key" "regional" {
  for_each                = toset(["us-east-1", "us-east-2", "us-west-2"])
  region                  = each.value
  deletion_window_in_days = 7
}

resource "aws_dynamodb_table" "encrypted" {
  name             = "Encrypted"
  billing_mode     = "PAY_PER_REQUEST"
  hash_key         = "id"
  stream_enabled   = true
  stream_view_type = "KEYS_ONLY"

  attribute {
    name = "id"
    type = "S"
  }

  server_side_encryption {
    enabled     = true
    kms_key_arn = aws_kms_key.regional["us-east-1"].arn
  }

  dynamic "replica" {
    for_each = var.changed ? ["us-west-2"] : ["us-east-2", "us-west-2"]
    content {
      region_name = replica.value
      kms_key_arn = aws_kms_key.regional[replica.value].arn
    }
  }
}

resource "aws_dynamodb_table" "strong" {
  name         = "Strong"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  table_class  = var.changed ? "STANDARD_INFREQUENT_ACCESS" : "STANDARD"
  tags         = local.tags

  attribute {
    name = "id"
    type = "S"
  }

  dynamic "replica" {
    for_each = ["us-east-2", "us-west-2"]
    content {
      region_name            = replica.value
      consistency_mode       = "STRONG"
      propagate_tags         = true
      point_in_time_recovery = var.changed
    }
  }
}

resource "aws_dynamodb_table" "witnessed" {
  name         = "Witnessed"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  tags         = local.tags

  attribute {
    name = "id"
    type = "S"
  }

  on_demand_throughput {
    max_read_request_units  = 1000
    max_write_request_units = var.changed ? 2000 : 1000
  }

  replica {
    region_name      = "us-east-2"
    consistency_mode = "STRONG"
  }

  global_table_witness {
    region_name = "us-west-2"
  }
}

# A provisioned table needs auto scaling before its first replica, so the replica is a resource of its own.
resource "aws_dynamodb_table" "provisioned" {
  name             = "Provisioned"
  hash_key         = "id"
  read_capacity    = var.changed ? 10 : 5
  write_capacity   = 5
  stream_enabled   = true
  stream_view_type = "NEW_AND_OLD_IMAGES"

  attribute {
    name = "id"
    type = "S"
  }

  lifecycle {
    ignore_changes = [replica]
  }
}

resource "aws_appautoscaling_target" "writes" {
  service_namespace  = "dynamodb"
  resource_id        = "table/${aws_dynamodb_table.provisioned.name}"
  scalable_dimension = "dynamodb:table:WriteCapacityUnits"
  min_capacity       = 5
  max_capacity       = var.changed ? 50 : 20
}

resource "aws_appautoscaling_policy" "writes" {
  name               = "writes"
  policy_type        = "TargetTrackingScaling"
  service_namespace  = aws_appautoscaling_target.writes.service_namespace
  resource_id        = aws_appautoscaling_target.writes.resource_id
  scalable_dimension = aws_appautoscaling_target.writes.scalable_dimension

  target_tracking_scaling_policy_configuration {
    target_value = 70
    predefined_metric_specification {
      predefined_metric_type = "DynamoDBWriteCapacityUtilization"
    }
  }
}

resource "aws_dynamodb_table_replica" "provisioned" {
  region                 = "us-west-2"
  global_table_arn       = aws_dynamodb_table.provisioned.arn
  point_in_time_recovery = var.changed
  tags                   = local.tags
  depends_on             = [aws_appautoscaling_policy.writes]
}
