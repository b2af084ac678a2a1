# An experiment in CloudFormation: calls from the application's tasks to DynamoDB are slow for five minutes.
Parameters:
  Delay: { Type: Number, Default: 300 }
  ExperimentRole: { Type: String }
Resources:
  SlowDynamoDb:
    Type: AWS::FIS::ExperimentTemplate
    Properties:
      Description: !Sub Calls to DynamoDB take ${Delay} ms longer.
      RoleArn: !Ref ExperimentRole
      StopConditions: [{ Source: none }]
      Targets:
        tasks: { ResourceType: "aws:ecs:task", ResourceTags: { team: checkout }, SelectionMode: ALL }
      Actions:
        delay:
          ActionId: aws:ecs:task-network-latency
          Parameters: { duration: PT5M, sources: DYNAMODB, delayMilliseconds: !Ref Delay, jitterMilliseconds: 50 }
          Targets: { Tasks: tasks }
