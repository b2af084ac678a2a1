resource "aws_kinesis_stream" "changes" {
  name                = "changes"
  shard_count         = var.changed ? 2 : 1
  retention_period    = var.changed ? 72 : 48
  shard_level_metrics = var.changed ? ["IncomingBytes", "OutgoingRecords"] : ["IncomingBytes", "IncomingRecords"]
  tags                = local.tags
}

resource "aws_kinesis_stream" "on_demand" {
  name                   = "on-demand"
  max_record_size_in_kib = var.changed ? 4096 : 2048

  stream_mode_details {
    stream_mode = "ON_DEMAND"
  }
}

data "aws_kinesis_stream" "changes" {
  name = aws_kinesis_stream.changes.name

  lifecycle {
    postcondition {
      condition     = length(self.open_shards) == (var.changed ? 2 : 1) && length(self.shard_level_metrics) == 2
      error_message = "The stream's shards or metrics differ from the configuration."
    }
  }
}

resource "aws_lambda_event_source_mapping" "orders" {
  event_source_arn                   = aws_dynamodb_table.orders.stream_arn
  function_name                      = "changes"
  starting_position                  = "LATEST"
  enabled                            = !var.changed
  batch_size                         = var.changed ? 20 : 10
  bisect_batch_on_function_error     = !var.changed
  function_response_types            = var.changed ? [] : ["ReportBatchItemFailures"]
  maximum_batching_window_in_seconds = var.changed ? 2 : 1
  maximum_record_age_in_seconds      = var.changed ? 120 : 60
  maximum_retry_attempts             = var.changed ? 3 : 2
  parallelization_factor             = var.changed ? 1 : 2
  tags                               = local.tags

  destination_config {
    on_failure {
      destination_arn = "arn:aws:sqs:us-east-1:${data.aws_caller_identity.current.account_id}:lost"
    }
  }

  filter_criteria {
    filter {
      pattern = jsonencode({ eventName = [var.changed ? "MODIFY" : "INSERT"] })
    }
  }
}

resource "aws_lambda_event_source_mapping" "alias" {
  event_source_arn  = aws_dynamodb_table.orders.stream_arn
  function_name     = "arn:aws:lambda:us-east-1:${data.aws_caller_identity.current.account_id}:function:changes:${var.changed ? "next" : "live"}"
  starting_position = "TRIM_HORIZON"
}
