resource "aws_kms_key" "tables" {
  description             = var.changed ? "after" : "before"
  deletion_window_in_days = 7
  enable_key_rotation     = true
  rotation_period_in_days = var.changed ? 180 : 90
  tags                    = local.tags
}

resource "aws_kms_key" "secrets" {}

resource "aws_kms_key_policy" "secrets" {
  key_id = aws_kms_key.secrets.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Sid       = var.changed ? "After" : "Before"
      Effect    = "Allow"
      Principal = { AWS = "arn:aws:iam::${data.aws_caller_identity.current.account_id}:root" }
      Action    = "kms:*"
      Resource  = "*"
    }]
  })
}

resource "aws_kms_alias" "current" {
  name          = "alias/current"
  target_key_id = var.changed ? aws_kms_key.secrets.id : aws_kms_key.tables.id
}

resource "aws_kms_grant" "reader" {
  name              = "reader"
  key_id            = aws_kms_key.secrets.id
  grantee_principal = aws_iam_role.reader.arn
  operations        = ["Decrypt"]

  constraints {
    encryption_context_equals = { purpose = "test" }
  }
}

resource "aws_kms_ciphertext" "secret" {
  key_id    = aws_kms_key.secrets.id
  plaintext = "a secret"
}

data "aws_kms_key" "tables" {
  key_id = aws_kms_key.tables.arn
}

data "aws_kms_alias" "current" {
  name = aws_kms_alias.current.id
}

data "aws_kms_ciphertext" "secret" {
  key_id    = aws_kms_key.secrets.id
  plaintext = "another secret"
}

data "aws_kms_secrets" "secret" {
  secret {
    name    = "first"
    payload = aws_kms_ciphertext.secret.ciphertext_blob
  }

  lifecycle {
    postcondition {
      condition     = self.plaintext["first"] == "a secret"
      error_message = "The decrypted text differs from the encrypted one."
    }
  }
}
