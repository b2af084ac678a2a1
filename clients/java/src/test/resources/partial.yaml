Resources:
  Orders: { Type: 'AWS::Serverless::SimpleTable' }
  Fn::Transform: { Name: 'AWS::Include', Parameters: { Location: 's3://bucket/more.yaml' } }
