Resources:
  Pages:
    Type: AWS::Serverless::SimpleTable
    Properties:
      TableName: Pages
      PrimaryKey: { Name: id, Type: String }
