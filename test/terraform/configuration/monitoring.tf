resource "aws_appautoscaling_target" "table" {
  service_namespace  = "dynamodb"
  resource_id        = "table/${aws_dynamodb_table.provisioned.name}"
  scalable_dimension = "dynamodb:table:WriteCapacityUnits"
  min_capacity       = 5
  max_capacity       = var.changed ? 200 : 100
  tags               = local.tags

  suspended_state {
    dynamic_scaling_in_suspended = var.changed
  }
}

resource "aws_appautoscaling_target" "index" {
  service_namespace  = "dynamodb"
  resource_id        = "table/${aws_dynamodb_table.provisioned.name}/index/byRank"
  scalable_dimension = "dynamodb:index:ReadCapacityUnits"
  min_capacity       = 5
  max_capacity       = 100
}

resource "aws_appautoscaling_policy" "table" {
  name               = "writes"
  policy_type        = "TargetTrackingScaling"
  service_namespace  = aws_appautoscaling_target.table.service_namespace
  resource_id        = aws_appautoscaling_target.table.resource_id
  scalable_dimension = aws_appautoscaling_target.table.scalable_dimension

  target_tracking_scaling_policy_configuration {
    target_value       = var.changed ? 50 : 70
    scale_in_cooldown  = 60
    scale_out_cooldown = 30
    disable_scale_in   = var.changed

    predefined_metric_specification {
      predefined_metric_type = "DynamoDBWriteCapacityUtilization"
    }
  }
}

resource "aws_cloudwatch_metric_alarm" "latency" {
  alarm_name          = "latency"
  alarm_description   = var.changed ? "after" : "before"
  namespace           = "AWS/DynamoDB"
  metric_name         = "SuccessfulRequestLatency"
  dimensions          = { TableName = "Orders", Operation = "GetItem" }
  extended_statistic  = "p99"
  unit                = "Milliseconds"
  period              = 60
  evaluation_periods  = 3
  datapoints_to_alarm = 2
  comparison_operator = "GreaterThanThreshold"
  threshold           = var.changed ? 20 : 10.5
  treat_missing_data  = "notBreaching"
  actions_enabled     = !var.changed
  alarm_actions       = ["arn:aws:sns:us-east-1:${data.aws_caller_identity.current.account_id}:alerts"]
  tags                = local.tags

  evaluate_low_sample_count_percentiles = var.changed ? "evaluate" : "ignore"
}

resource "aws_cloudwatch_metric_alarm" "math" {
  alarm_name          = "math"
  evaluation_periods  = 1
  comparison_operator = "GreaterThanOrEqualToThreshold"
  threshold           = 80

  metric_query {
    id          = "rate"
    expression  = var.changed ? "FILL(units, 0) / PERIOD(units)" : "units / PERIOD(units)"
    label       = "Units per second"
    return_data = true
  }

  metric_query {
    id = "units"
    metric {
      namespace   = "AWS/DynamoDB"
      metric_name = "ConsumedWriteCapacityUnits"
      dimensions  = { TableName = "Orders" }
      stat        = "Sum"
      unit        = "Count"
      period      = 60
    }
  }
}

resource "aws_cloudtrail" "items" {
  name                          = "items"
  s3_bucket_name                = "files"
  s3_key_prefix                 = var.changed ? "after" : "before"
  enable_logging                = !var.changed
  is_multi_region_trail         = !var.changed
  include_global_service_events = !var.changed
  enable_log_file_validation    = !var.changed
  kms_key_id                    = aws_kms_key.secrets.arn
  sns_topic_name                = var.changed ? null : "trail"
  cloud_watch_logs_group_arn    = "arn:aws:logs:us-east-1:${data.aws_caller_identity.current.account_id}:log-group:trail:*"
  cloud_watch_logs_role_arn     = aws_iam_role.reader.arn
  tags                          = local.tags

  event_selector {
    read_write_type = var.changed ? "WriteOnly" : "All"
    data_resource {
      type   = "AWS::DynamoDB::Table"
      values = ["arn:aws:dynamodb"]
    }
  }
}

resource "aws_cloudtrail" "advanced" {
  name           = "advanced"
  s3_bucket_name = "files"

  advanced_event_selector {
    name = var.changed ? "after" : "before"
    field_selector {
      field  = "eventCategory"
      equals = ["Management"]
    }
  }
}
