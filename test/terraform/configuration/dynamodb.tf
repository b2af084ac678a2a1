resource "aws_dynamodb_table" "orders" {
  name             = "Orders"
  billing_mode     = "PAY_PER_REQUEST"
  hash_key         = "customer"
  range_key        = "order"
  stream_enabled   = true
  stream_view_type = "NEW_AND_OLD_IMAGES"
  table_class      = var.changed ? "STANDARD_INFREQUENT_ACCESS" : "STANDARD"
  tags             = local.tags

  dynamic "attribute" {
    for_each = concat(["customer", "order", "date", "status"], var.changed ? ["product"] : [])
    content {
      name = attribute.value
      type = "S"
    }
  }

  local_secondary_index {
    name               = "byDate"
    range_key          = "date"
    projection_type    = "INCLUDE"
    non_key_attributes = ["total"]
  }

  dynamic "global_secondary_index" {
    for_each = concat(["status"], var.changed ? ["product"] : [])
    content {
      name            = "by-${global_secondary_index.value}"
      projection_type = "ALL"
      key_schema {
        attribute_name = global_secondary_index.value
        key_type       = "HASH"
      }
    }
  }

  on_demand_throughput {
    max_read_request_units  = var.changed ? 200 : 100
    max_write_request_units = 100
  }

  point_in_time_recovery {
    enabled                 = true
    recovery_period_in_days = var.changed ? 7 : 14
  }

  server_side_encryption {
    enabled     = true
    kms_key_arn = aws_kms_key.tables.arn
  }

  ttl {
    enabled        = true
    attribute_name = "expires"
  }
}

resource "aws_dynamodb_table" "provisioned" {
  name           = "Provisioned"
  hash_key       = "id"
  read_capacity  = var.changed ? 10 : 5
  write_capacity = 5
  tags           = local.tags

  attribute {
    name = "id"
    type = "S"
  }

  attribute {
    name = "rank"
    type = "N"
  }

  global_secondary_index {
    name            = "byRank"
    projection_type = "KEYS_ONLY"
    read_capacity   = 5
    write_capacity  = var.changed ? 8 : 5
    key_schema {
      attribute_name = "rank"
      key_type       = "HASH"
    }
  }
}

resource "aws_dynamodb_table" "warm" {
  name         = "Warm"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"

  attribute {
    name = "id"
    type = "S"
  }

  warm_throughput {
    read_units_per_second  = var.changed ? 13000 : 12100
    write_units_per_second = 4100
  }

  # aws_dynamodb_global_secondary_index manages the index.
  lifecycle {
    ignore_changes = [attribute, global_secondary_index]
  }
}

resource "aws_dynamodb_global_secondary_index" "separate" {
  table_name = aws_dynamodb_table.warm.name
  index_name = "byOwner"

  key_schema {
    attribute_name = "owner"
    attribute_type = "S"
    key_type       = "HASH"
  }

  projection {
    projection_type = "ALL"
  }

  on_demand_throughput {
    max_read_request_units  = var.changed ? 20 : 10
    max_write_request_units = 10
  }
}

resource "aws_dynamodb_table" "source" {
  name         = "Source"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"

  attribute {
    name = "id"
    type = "S"
  }

  point_in_time_recovery {
    enabled = true
  }
}

resource "aws_dynamodb_table" "restored" {
  name                   = "Restored"
  billing_mode           = "PAY_PER_REQUEST"
  restore_source_name    = aws_dynamodb_table.source.name
  restore_to_latest_time = true
  provider               = aws.untagged

  # An import cannot learn where the table came from.
  lifecycle {
    ignore_changes = [restore_source_name, restore_to_latest_time]
  }
}

resource "aws_dynamodb_table" "imported" {
  name         = "Imported"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  provider     = aws.untagged

  attribute {
    name = "id"
    type = "S"
  }

  import_table {
    input_format = "CSV"
    s3_bucket_source {
      bucket     = "files"
      key_prefix = "items"
    }
  }

  lifecycle {
    ignore_changes = [import_table]
  }
}

resource "aws_dynamodb_table_item" "first" {
  table_name = aws_dynamodb_table.source.name
  hash_key   = "id"
  item       = jsonencode({ id = { S = "first" }, count = { N = var.changed ? "2" : "1" } })
}

resource "aws_dynamodb_table_export" "source" {
  table_arn = aws_dynamodb_table.source.arn
  s3_bucket = "files"
  s3_prefix = "exports"
}

resource "aws_dynamodb_tag" "separate" {
  resource_arn = aws_dynamodb_table.source.arn
  key          = "separate"
  value        = var.changed ? "after" : "before"
}

resource "aws_dynamodb_resource_policy" "source" {
  resource_arn = aws_dynamodb_table.source.arn
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { AWS = aws_iam_role.reader.arn }
      Action    = var.changed ? ["dynamodb:GetItem", "dynamodb:Query"] : ["dynamodb:GetItem"]
      Resource  = [aws_dynamodb_table.source.arn]
    }]
  })
}

resource "aws_dynamodb_contributor_insights" "source" {
  table_name = aws_dynamodb_table.source.name
  mode       = "THROTTLED_KEYS"
}

resource "aws_dynamodb_kinesis_streaming_destination" "source" {
  table_name = aws_dynamodb_table.source.name
  stream_arn = aws_kinesis_stream.changes.arn

  approximate_creation_date_time_precision = "MICROSECOND"
}

data "aws_dynamodb_table" "orders" {
  name = aws_dynamodb_table.orders.id

  lifecycle {
    postcondition {
      condition     = self.range_key == "order" && self.tags["kept"] == local.tags.kept
      error_message = "The table's key or tags differ from the configuration."
    }
  }
}

data "aws_dynamodb_table_item" "first" {
  table_name = aws_dynamodb_table_item.first.table_name
  key        = jsonencode({ id = { S = "first" } })

  lifecycle {
    postcondition {
      condition     = jsondecode(self.item).count.N == (var.changed ? "2" : "1")
      error_message = "The item differs from the configuration."
    }
  }
}

data "aws_dynamodb_tables" "all" {
  depends_on = [aws_dynamodb_table.source]

  lifecycle {
    postcondition {
      condition     = contains(self.names, "Source")
      error_message = "The table Source is not listed."
    }
  }
}

data "aws_dynamodb_backups" "source" {
  table_name = aws_dynamodb_table.source.id
}
