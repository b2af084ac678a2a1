data "aws_iam_policy_document" "read" {
  statement {
    actions   = var.changed ? ["dynamodb:GetItem", "dynamodb:Query"] : ["dynamodb:GetItem"]
    resources = ["arn:aws:dynamodb:*:*:table/Orders"]
  }
}

data "aws_iam_policy" "read_only" {
  name = "AmazonDynamoDBReadOnlyAccess"
}

resource "aws_iam_policy" "read" {
  name        = "read"
  path        = "/orders/"
  description = "Reads orders"
  policy      = data.aws_iam_policy_document.read.json
  tags        = local.tags
}

resource "aws_iam_policy" "shared" {
  name   = "shared"
  policy = data.aws_iam_policy_document.read.json
}

resource "aws_iam_user" "reader" {
  name                 = "reader"
  path                 = var.changed ? "/after/" : "/before/"
  permissions_boundary = var.changed ? null : data.aws_iam_policy.read_only.arn
  force_destroy        = true
  tags                 = local.tags
}

resource "aws_iam_user" "member" {
  name = "member"
}

resource "aws_iam_access_key" "reader" {
  user   = aws_iam_user.reader.name
  status = var.changed ? "Inactive" : "Active"
}

resource "aws_iam_group" "reader" {
  name = "readers"
  path = var.changed ? "/after/" : "/before/"
}

resource "aws_iam_group" "members" {
  name = "members"
}

resource "aws_iam_user_group_membership" "reader" {
  user   = aws_iam_user.reader.name
  groups = [aws_iam_group.reader.name]
}

resource "aws_iam_group_membership" "members" {
  name  = "members"
  group = aws_iam_group.members.name
  users = var.changed ? [] : [aws_iam_user.member.name]
}

resource "aws_iam_policy_attachment" "shared" {
  name       = "shared"
  policy_arn = aws_iam_policy.shared.arn
  users      = [aws_iam_user.member.name]
  groups     = var.changed ? [aws_iam_group.members.name] : []
}

resource "aws_iam_role" "reader" {
  name                 = "reader"
  description          = var.changed ? "after" : "before"
  max_session_duration = var.changed ? 7200 : 3600
  permissions_boundary = var.changed ? data.aws_iam_policy.read_only.arn : null
  tags                 = local.tags
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { Service = var.changed ? "ecs-tasks.amazonaws.com" : "lambda.amazonaws.com" }
      Action    = "sts:AssumeRole"
    }]
  })
}

resource "aws_iam_user_policy" "reader" {
  name   = "inline"
  user   = aws_iam_user.reader.name
  policy = data.aws_iam_policy_document.read.json
}

resource "aws_iam_user_policies_exclusive" "reader" {
  user_name    = aws_iam_user.reader.name
  policy_names = [aws_iam_user_policy.reader.name]
}

resource "aws_iam_user_policy_attachment" "reader" {
  user       = aws_iam_user.reader.name
  policy_arn = aws_iam_policy.read.arn
}

resource "aws_iam_user_policy_attachments_exclusive" "reader" {
  user_name   = aws_iam_user.reader.name
  policy_arns = [aws_iam_user_policy_attachment.reader.policy_arn]
}

resource "aws_iam_group_policy" "reader" {
  name   = "inline"
  group  = aws_iam_group.reader.name
  policy = data.aws_iam_policy_document.read.json
}

resource "aws_iam_group_policies_exclusive" "reader" {
  group_name   = aws_iam_group.reader.name
  policy_names = [aws_iam_group_policy.reader.name]
}

resource "aws_iam_group_policy_attachment" "reader" {
  group      = aws_iam_group.reader.name
  policy_arn = aws_iam_policy.read.arn
}

resource "aws_iam_group_policy_attachments_exclusive" "reader" {
  group_name  = aws_iam_group.reader.name
  policy_arns = [aws_iam_group_policy_attachment.reader.policy_arn]
}

resource "aws_iam_role_policy" "reader" {
  name   = "inline"
  role   = aws_iam_role.reader.name
  policy = data.aws_iam_policy_document.read.json
}

resource "aws_iam_role_policies_exclusive" "reader" {
  role_name    = aws_iam_role.reader.name
  policy_names = [aws_iam_role_policy.reader.name]
}

resource "aws_iam_role_policy_attachment" "reader" {
  role       = aws_iam_role.reader.name
  policy_arn = aws_iam_policy.read.arn
}

resource "aws_iam_role_policy_attachments_exclusive" "reader" {
  role_name   = aws_iam_role.reader.name
  policy_arns = [aws_iam_role_policy_attachment.reader.policy_arn]
}

data "aws_iam_user" "reader" {
  user_name = aws_iam_user.reader.id
}

data "aws_iam_users" "reader" {
  depends_on = [aws_iam_user.reader]

  lifecycle {
    postcondition {
      condition     = contains(self.names, "reader")
      error_message = "The user is not listed."
    }
  }
}

data "aws_iam_access_keys" "reader" {
  user       = aws_iam_user.reader.name
  depends_on = [aws_iam_access_key.reader]

  lifecycle {
    postcondition {
      condition     = length(self.access_keys) == 1
      error_message = "The access key is not listed."
    }
  }
}

data "aws_iam_group" "reader" {
  group_name = aws_iam_group.reader.id
}

data "aws_iam_role" "reader" {
  name = aws_iam_role.reader.id
}

data "aws_iam_roles" "reader" {
  depends_on = [aws_iam_role.reader]

  lifecycle {
    postcondition {
      condition     = contains(self.names, "reader")
      error_message = "The role is not listed."
    }
  }
}

data "aws_iam_role_policies" "reader" {
  role_name = aws_iam_role_policy.reader.role
}

data "aws_iam_role_policy_attachments" "reader" {
  role_name = aws_iam_role_policy_attachment.reader.role
}

data "aws_iam_session_context" "reader" {
  arn = "arn:aws:sts::${data.aws_caller_identity.current.account_id}:assumed-role/${aws_iam_role.reader.id}/session"
}

data "aws_iam_principal_policy_simulation" "reader" {
  policy_source_arn = aws_iam_role.reader.arn
  action_names      = ["dynamodb:GetItem"]
  resource_arns     = ["arn:aws:dynamodb:us-east-1:${data.aws_caller_identity.current.account_id}:table/Orders"]
  depends_on        = [aws_iam_role_policy.reader]

  lifecycle {
    postcondition {
      condition     = self.all_allowed
      error_message = "The role may not read the table."
    }
  }
}
