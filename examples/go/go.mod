// `go mod tidy` adds the AWS SDK.
module example.com/visits

go 1.19
